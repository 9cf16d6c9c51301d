// Finds articles by a part of their name, SKU or barcode, for their list and for the header's search.
import { get } from '../api.js'
import { sourceReader } from '../offers/source.js'
import { unlessLost } from '../offers/versions.js'
import { yuanInWords } from './article-parts.js'
import { catalogIn, isOption, nameOf } from './rows.js'

const folded = text => text.normalize('NFKC').toLowerCase()

/* Options have their own page, so the result has them only if the user asks for them. */
export function matching(articles, { category, search }) {
  const words = folded(search.trim())
  const has = ({ sku, cells }) =>
    [sku, cells.name, cells.name_en, cells.barcodes].join('\n').toLowerCase().includes(words)
  return articles.filter(
    article =>
      (category ? article.cells.category === category : words || !isOption(article)) &&
      (!words || has(article) || folded(article.cells.name).includes(words)),
  )
}

/* The rules of the last search, which may have megabytes. */
let kept = {}

/* Resolves to the first articles of the rules in force that match, each as `{sku, name, price}` in words. One that
 * `isExact` has the text as its SKU or barcode. The text is not sent to the server, so it may be a phone number. */
export async function findArticles(search, limit) {
  const { in_force: version } = await get('/rules')
  if (version && version !== kept.version) kept = { version, source: await unlessLost(sourceReader().version(version)) }
  const articles = kept.source ? [...catalogIn(kept.source).articles.values()] : []
  return matching(articles, { search })
    .slice(0, limit)
    .map(({ sku, cells }) => ({
      sku,
      isExact: [sku, ...(cells.barcodes?.split(/\W+/) ?? [])].includes(search),
      name: nameOf({ cells }),
      price: cells.price_yuan ? yuanInWords(cells.price_yuan) : '',
    }))
}
