// The articles' pictures and descriptions. HQ keeps them outside the rules, so saving one needs no approval.
import { html, reactive } from '../libraries.js'
import { t } from '../language.js'
import { get, post } from '../api.js'
import { readImage, readUrl, shrink } from '../parts/image-file.js'
import { notify, notifyWarning } from '../parts/notify.js'
import { errorInWords } from '../parts/reasons.js'

const attempts = sizes => sizes.flatMap(pixels => [0.85, 0.7, 0.5].map(quality => [pixels, 'image/jpeg', quality]))
const SMALL = { attempts: attempts([240, 160]), maxBytes: 15 * 1024, fills: true }
const LARGE = { attempts: attempts([750, 560, 400]), maxBytes: 80 * 1024, fills: true }

/* `{description?, picture?}` by SKU, for the articles that were looked up. */
export const details = reactive(new Map())

/* The data URLs of small pictures, by hash. */
const urls = reactive(new Map())

export const urlOf = jpeg => 'data:image/jpeg;base64,' + jpeg

/* At most 40 SKUs. A list works without its pictures, so a failure of one is left to the next look-up. */
export async function readDetails(skus, options) {
  const { items } = await post('/article-lookups', { skus }, options)
  for (const sku of skus) details.set(sku, items.find(item => item.sku === sku) ?? {})
  for (const { picture } of items.filter(item => item.picture && !urls.has(item.picture)))
    get('/article-pictures/' + picture, options).then(
      ({ jpeg }) => urls.set(picture, urlOf(jpeg)),
      () => {},
    )
}

/* Returns the API's `small` and `large`. Throws a mistake(). */
export async function readPicture(file) {
  const image = await readImage(file)
  const base64 = async size => (await readUrl(await shrink(image, size))).split(',')[1]
  return { small: await base64(SMALL), large: await base64(LARGE) }
}

/* `fields` are those of `POST /v1/article-details`. */
export async function saveDetails(sku, fields) {
  const saved = await post('/article-details', { sku, ...fields })
  if (fields.small) urls.set(saved.picture, urlOf(fields.small))
  details.set(sku, saved)
}

export const pictureOf = sku => urls.get(details.get(sku)?.picture)

/* Without a picture, it shows the name's first character. */
export const Picture = ({ url, name }) =>
  url
    ? html`<img class="picture" src=${url} alt="" />`
    : html`<span class="picture" aria-hidden="true" data-letter=${[...(name ?? '')][0] ?? '+'}></span>`

/* Saves each file as the picture of the article whose SKU or name it has. `articles` is a Map by SKU. */
export async function savePictures(files, articles) {
  const failures = []
  for (const file of files) {
    const stem = file.name.replace(/\.[^.]*$/, '').normalize('NFC')
    const named = articles.has(stem)
      ? [articles.get(stem)]
      : [...articles.values()].filter(({ cells }) => [cells.name, cells.name_en].includes(stem))
    let why = named.length === 0 && t('没有这个名称或编码的商品。', 'No article has this name or SKU.')
    if (named.length > 1) why = t('多个商品同名，请用编码命名。', 'Several articles have this name. Use the SKU.')
    if (!why)
      why = await readPicture(file)
        .then(picture => saveDetails(named[0].sku, picture))
        .catch(errorInWords)
    if (why) failures.push(file.name + t('：', ': ') + why)
  }
  const n = files.length - failures.length
  if (n > 0) notify(t(`已保存 ${n} 张图片。`, `Pictures saved: ${n}.`))
  if (failures.length > 0)
    notifyWarning(
      t(`${failures.length} 张未保存。`, `Not saved: ${failures.length}. `) + failures.slice(0, 5).join(' '),
    )
}
