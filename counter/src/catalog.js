// Keeps this store's articles, and finds them by code or name. They are not reactive, because there may be 20,000.
import { refusal, request } from './api.js'
import { indexInInitials, initialsOf, normalCode } from './article-search.js'
import { health as hostHealth, session } from './session.js'
import { language, said, shallowRef, t, watch } from './shared.js'

/* The answer of `GET /v1/catalog` with its indexes, or null. */
export const catalog = shallowRef(null)

const folded = text => text.normalize('NFKC').toLowerCase()

function indexed(answer) {
  const bySku = new Map()
  const byBarcode = new Map()
  for (const article of answer.articles) {
    bySku.set(article.sku, article)
    for (const code of article.barcodes ?? []) byBarcode.set(normalCode(code), article)
  }
  const byNormalSku = new Map(answer.articles.map(article => [normalCode(article.sku), article]))
  const onSale = answer.articles.filter(article => article.on_sale !== false)
  const options = onSale.filter(article => article.option_for)
  const soldAlone = onSale.filter(article => !article.option_for)
  const categories = [...new Set(soldAlone.map(article => article.category).filter(Boolean))]
  return { ...answer, bySku, byBarcode, byNormalSku, onSale, options, soldAlone, categories }
}

let version = null

/* Reads the catalog unless the host's health says that it is unchanged. After a failure, the old one stays. */
export async function readCatalog(health) {
  const present = `${health.rules_version} ${health.off_sale_rev} ${health.business_day}`
  if (present === version) return
  try {
    const answer = await request('GET', '/catalog', undefined, { isPoll: true, timeoutMs: 30_000 })
    catalog.value = indexed(answer)
    version = present
  } catch (error) {
    refusal(error)
  }
}

// A package or a plan goes on sale at its `starts_at`, under the same rules. So the catalog is read again each hour.
watch(
  () => hostHealth.value?.clock.at.slice(0, 13),
  () => (version = null),
)

/* A barcode may equal another article's SKU, and then it wins. Some catalogs have their barcodes as SKUs. */
export function articleOfCode(code) {
  const { byBarcode, bySku, byNormalSku } = catalog.value
  return byBarcode.get(normalCode(code)) ?? bySku.get(code) ?? byNormalSku.get(normalCode(code))
}

/* `{name, name_en}` by SKU, as resumed orders had them. */
export const formerNames = new Map()

/* A draft may name an article that the catalog no longer has. */
export const articleOfSku = sku =>
  catalog.value.bySku.get(sku) ?? { sku, name: sku, ...formerNames.get(sku), on_sale: false }

/* The options that are on sale for an article: its own, or else those for its category. */
export function optionsOf(sku) {
  const { options, category } = articleOfSku(sku)
  if (options) return options.map(articleOfSku).filter(one => one.option_for && one.on_sale !== false)
  return catalog.value.options.filter(one => one.option_for.includes(category))
}

/* The SKUs of the first option on sale in each of the article's groups. */
export const presetsOf = sku =>
  optionsOf(sku)
    .filter((one, i, all) => one.option_group && all.findIndex(other => other.option_group === one.option_group) === i)
    .map(one => one.sku)

export const articleName = article => t(article.name, article.name_en ?? article.name)

/* A receipt's line has the name at the time of the sale. */
export const lineName = ({ sku, sku_name: name }) => (name ? said(name) : articleName(articleOfSku(sku)))

/* Returns a function that finds the articles whose names, codes or pinyin initials contain a text. Those that have it
 * only in the middle of their initials come last. A scan has only digits, and so never waits for the initials. */
export function searchOf(articles, codesOf = () => []) {
  const texts = articles.map(one => folded([one.name, one.name_en ?? '', one.sku, ...codesOf(one)].join('\n')))
  let initials
  return text => {
    const [wanted, coded] = [folded(text), articleOfCode(text)]
    const letters = /[a-z]/.test(wanted) && wanted.replace(/[ ']/g, '')
    const [first, last] = [[], []]
    if (letters) initials ??= articles.map(({ name }) => initialsOf(folded(name)))
    articles.forEach((article, i) => {
      const at = letters ? indexInInitials(initials[i], letters) : -1
      if (at === 0 || article === coded || texts[i].includes(wanted)) first.push(article)
      else if (at > 0) last.push(article)
    })
    return first.concat(last)
  }
}

/* The articles on sale that the text may mean. */
export function articlesNamed(text) {
  catalog.value.search ??= searchOf(catalog.value.onSale)
  return catalog.value.search(text)
}

/* The discounts that no rule gives. */
const RESERVED_RULES = {
  manual_off: { zh: '整单优惠', en: 'Order discount' },
  rounding: { zh: '抹零', en: 'Rounding' },
}

/* What to call something of the kind `rule`, `tier`, `account_type` or `category`. */
export function nameOf(kind, id) {
  const all = kind === 'rule' && Object.hasOwn(RESERVED_RULES, id) ? RESERVED_RULES : (catalog.value.names[kind] ?? {})
  return Object.hasOwn(all, id) ? all[id][language.value] : id
}
