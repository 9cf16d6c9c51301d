// Lets a manager set the store's own prices: an article's day price, or a local article for an unknown barcode.
import { call, mistake, randomId } from '../api.js'
import { isGtin } from '../article-search.js'
import { articleName, articleOfCode, catalog, readCatalog } from '../catalog.js'
import { health, readSession } from '../session.js'
import { html, money, t } from '../shared.js'
import { withApproval } from './approval.js'
import { Button, Field, Keypad, readYuan, writeYuan } from './controls.js'
import { ask } from './dialog.js'
import { warning } from './notice.js'
import { mayBeLabel } from './weight.js'

const NAME_BYTES = 120

/* Each try has its own number, because the manager may have changed the price. A repeated record does no harm. */
async function record(line, name) {
  const body = { order_no: randomId(), action: 'price', lines: [line] }
  const about = () => `${name} → ${line.price ? money(line.price) : t('取消门店价格', "End of the store's price")}`
  await withApproval(approval => call('POST', '/stock', { ...body, approval }), about, ['stock', 'manage'])
  await readSession()
  await readCatalog(health.value)
  return true
}

function readPrice(text, min, max) {
  const price = readYuan(text)
  if (price < min || price > max)
    throw mistake(
      `售价须在 ${money(min)} 至 ${money(max)} 之间。`,
      `The price must be from ${money(min)} to ${money(max)}.`,
    )
  return price
}

const priceLabel = unit => (unit ? t(`售价（元/${unit}）`, `Price (yuan/${unit})`) : t('售价（元）', 'Price (yuan)'))

/* The button that ends the article's own price. It closes the dialog first, since a refusal shows as a notice. */
function End({ text, article, answer }) {
  function end() {
    answer()
    return record({ sku: article.sku }, articleName(article))
  }
  return html`<${Button} text=${text} kind="link" act=${warning(end)} />`
}

export const hasDayPrice = article => article.catalog_price !== undefined

export const mayHaveDayPrice = article => article.day_price_min !== undefined && article.on_sale !== false

export function askDayPrice(article) {
  const { sku, unit, price, catalog_price: listed = price, day_price_min: min, day_price_max: max } = article
  const hint = () =>
    t(
      `目录价 ${money(listed)}，可设 ${money(min)} 至 ${money(max)}。本营业日结束后恢复目录价。`,
      `The catalog has ${money(listed)}. It may be ${money(min)} to ${money(max)}, until this business day ends.`,
    ) + (article.weighed ? t('不带重量的秤码须重新打印。', ' Print labels without a weight again.') : '')
  const ending = () => t('恢复目录价', "Back to the catalog's price")
  return ask({
    title: () => `${t('今日价', 'Day price')} · ${articleName(article)}`,
    action: () => t('确定', 'OK'),
    fields: { price: '' },
    body: (form, answer) => html`<div class="pad">
      <p class="hint">${hint()}</p>
      <${Field} form=${form} name="price" label=${priceLabel(unit)} placeholder=${writeYuan(price)} />
      <${Keypad} form=${form} name="price" hasPoint />
      ${hasDayPrice(article) && html`<${End} text=${ending()} article=${article} answer=${answer} />`}
    </div>`,
    submit: form => record({ sku, price: readPrice(form.price, min, max) }, articleName(article)),
  })
}

export const mayBeLocalArticle = text =>
  Boolean(catalog.value.local_price_max) && isGtin(text) && !articleOfCode(text) && !mayBeLabel(text)

function readName(text) {
  const name = text.replace(/\s+/g, ' ').trim()
  if (!name) throw mistake('请填写商品名称。', "Enter the article's name.")
  if (new TextEncoder().encode(name).length > NAME_BYTES)
    throw mistake('名称太长，请写得简短些。', 'This name is too long. Write it shorter.')
  return name
}

/* Adds a local article for this barcode, or changes the one that has it. Resolves to true if it has. */
export function askLocalArticle(code) {
  const [article, max] = [articleOfCode(code), catalog.value.local_price_max]
  const hint = () =>
    article
      ? t(`条码 ${code}，有效至 ${article.local_until}。`, `Barcode ${code}, valid until ${article.local_until}.`)
      : t(
          `目录中没有条码 ${code}。临时商品只在本店销售 30 天，售价最高 ${money(max)}。`,
          `The catalog lacks ${code}. This store can sell it for 30 days, for at most ${money(max)}.`,
        )
  function submit(form) {
    const name = readName(form.name)
    return record({ sku: code, name, price: readPrice(form.price, 1, max) }, name)
  }
  return ask({
    title: () => t('临时商品', 'Local article'),
    action: () => t('保存', 'Save'),
    fields: { name: article?.name ?? '', price: article ? writeYuan(article.price) : '' },
    body: (form, answer) => html`<div class="pad">
      <p class="hint">${hint()}</p>
      <div class="pair">
        <${Field} form=${form} name="name" label=${t('名称', 'Name')} inputmode="text" kind="" />
        <${Field} form=${form} name="price" label=${priceLabel()} kind="" />
      </div>
      <${Keypad} form=${form} name="price" hasPoint />
      ${article && html`<${End} text=${t('删除', 'Remove')} article=${article} answer=${answer} />`}
    </div>`,
    submit,
  })
}
