// Keeps the store's levels, finds articles for the Stock screen, and takes an article off sale or puts it on sale.
import { call, randomId } from '../api.js'
import { bell } from '../board/bell.js'
import { articleName, articleOfSku, catalog, readCatalog, searchOf } from '../catalog.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { askDayPrice, askLocalArticle, hasDayPrice, mayHaveDayPrice } from '../parts/store-prices.js'
import { health, readSession } from '../session.js'
import { computed, html, money, pieces, shallowRef, t } from '../shared.js'

/* `{complete, bySku, awaiting, needsCount}`, or null before the host's first answer. It is not reactive inside. */
export const levels = shallowRef(null)

/* In thousandths. It is null or undefined while the level is unknown. */
export const levelOf = sku => levels.value?.bySku.get(sku)?.level

/* Changes whenever a level may have changed. */
const hostState = () =>
  `${health.value.seq.stored} ${health.value.rules_version} ${health.value.history} ${bell.value?.open}`

let stateRead = null
let reads = 0

/* Also returns the answer. The host may first have to sum the sales since the last call. */
export async function readLevels() {
  const [state, mine] = [hostState(), ++reads]
  const { complete, items } = await call('GET', '/stock', undefined, { isPoll: true, timeoutMs: 120_000 })
  if (mine !== reads) return { complete, items }
  stateRead = state
  levels.value = {
    complete,
    bySku: new Map(items.map(item => [item.sku, item])),
    awaiting: items.filter(item => item.awaiting_pickup),
    needsCount: items.filter(item => item.needs_count).length,
  }
  return { complete, items }
}

export const areLevelsStale = () => stateRead !== hostState()

/* It finds all articles, the stocked ones first, and also by a part of a barcode. */
const search = computed(() => {
  const { articles } = catalog.value
  const sorted = [...articles.filter(one => one.stocked), ...articles.filter(one => !one.stocked)]
  return searchOf(sorted, article => article.barcodes ?? [])
})

export const articlesWith = (text, isOnlyStocked) => search.value(text).filter(one => one.stocked || !isOnlyStocked)

/* The level lacks these pieces already, so a count that included them would put them on sale again. */
export function AwaitingPickup() {
  const all = (levels.value?.awaiting ?? [])
    .map(({ sku, awaiting_pickup: qty }) => `${articleName(articleOfSku(sku))} × ${pieces(qty)}`)
    .join(t('、', ', '))
  const words = t(`线上已售、尚未取走，盘点时请勿计入：${all}`, `Sold online, but not collected. Do not count: ${all}`)
  return all ? html`<p class="banner limited awaiting">${words}</p>` : null
}

/* Why the article is not on sale, if it is not. */
export function saleState(article) {
  if (article.off_sale_here) return t('本店已下架', 'Off sale here')
  return article.on_sale === false ? t('总部已下架', 'Off sale by HQ') : null
}

/* The store's own price, if the article has one. */
export function ownPrice(article) {
  if (article.local_until) return `${t('临时商品', 'Local article')} ${money(article.price)}`
  return hasDayPrice(article) && `${t('今日价', 'Day price')} ${money(article.price)}`
}

function levelInWords({ sku, stocked, unit }) {
  if (!stocked) return t('这件商品不管理库存。', 'No stock is kept of this article.')
  const counted = levels.value?.bySku.get(sku)?.counted_at?.slice(0, 10)
  const count = counted ? t(`上次盘点 ${counted}`, `last counted on ${counted}`) : t('未盘点过', 'never counted')
  return t(`库存 ${pieces(levelOf(sku), unit)}，${count}。`, `Level ${pieces(levelOf(sku), unit)}, ${count}.`)
}

function saleInWords(article) {
  if (article.off_sale_here) return t('本店已将它下架。', 'This store has taken it off sale.')
  return article.on_sale === false
    ? t('总部已将它下架，门店不能上架。', 'HQ has taken it off sale, so the store cannot put it on sale.')
    : t('下架后，本店的收银端不能再销售它。', "Once it is off sale, this store's counters cannot sell it.")
}

/* Shows an article. Each try has the same number, so a retry after a lost answer records nothing twice. */
export async function showArticle(article) {
  if (article.local_until) return askLocalArticle(article.sku)
  const isOff = article.off_sale_here
  const body = { order_no: randomId(), action: isOff ? 'on_sale' : 'off_sale', lines: [{ sku: article.sku }] }
  const action = () => (isOff ? t('上架', 'Put on sale') : t('下架', 'Take off sale'))
  const pricing = () => ownPrice(article) || t('设今日价', 'Set a day price')
  const answered = await ask({
    title: () => articleName(article),
    action: (isOff || article.on_sale !== false) && action,
    isRisky: true, // the Enter that has chosen the article may come twice
    body: (_, answer) => html`<div class="stack">
      <p>${levelInWords(article)}</p>
      <p class="hint">${saleInWords(article)}</p>
      ${mayHaveDayPrice(article) && html`<${Button} text=${pricing()} act=${() => answer('price')} />`}
    </div>`,
    async submit() {
      await call('POST', '/stock', body)
      await readSession()
      await readCatalog(health.value)
      return true
    },
  })
  return answered === 'price' ? askDayPrice(article) : answered
}
