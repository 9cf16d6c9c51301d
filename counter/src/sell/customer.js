// Sends the sale's lines and total to the customer's window (display.js). It sends nothing about the member.
import { articleName, articleOfSku } from '../catalog.js'
import { Button } from '../parts/controls.js'
import { qtyInWords } from '../parts/weight.js'
import { isQueued } from '../queued/words.js'
import { html, money, onUnmounted, t, watch } from '../shared.js'
import { payableOf } from './cart.js'
import { extrasTotal, moneyOf } from './extras.js'
import { qtyOf, shelfTotal } from './line.js'
import { pickupNo } from './receipt.js'
import { draft, hasItems, isOtherOrder, outcomes, remainder, slot } from './sale.js'
import { listedExtras } from './visit.js'

const channel = new BroadcastChannel('customer')

function lineRow(line) {
  const article = articleOfSku(line.sku)
  const options = (line.options ?? []).map(sku => articleName(articleOfSku(sku)))
  const qty = qtyInWords(qtyOf(line), article.weighed && article.unit)
  return { name: articleName(article), detail: [qty, ...options].join(' · '), fen: shelfTotal([line]) }
}

/* The last row has all that lowers the shelf prices: offers, points, rounding and a package's uses. */
function rowsOf(data, total) {
  const rows = [
    ...data.earlier.map(one => ({ name: one.name ?? t('商品', 'Articles'), fen: moneyOf([one]) })),
    ...data.lines.map(lineRow),
    ...listedExtras(data).map(extra => ({ name: extra.name, fen: extrasTotal([extra]) })),
  ]
  const off = rows.reduce((rest, { fen }) => rest - fen, total)
  return off < 0 ? [...rows, { name: t('优惠及抵扣', 'Discounts'), fen: off }] : rows
}

function view() {
  if (!hasItems()) return null
  const isDone = slot.order.result && !remainder()
  const total = isDone ? moneyOf(outcomes()) : moneyOf(draft().earlier) + payableOf(draft())
  const change = isDone && outcomes().reduce((fen, one) => fen + sumOfChange(one.received), 0)
  const figures = [
    [isDone && !outcomes().some(isQueued) ? t('已付', 'Paid') : t('合计', 'Total'), money(total)],
    change > 0 && [t('找零', 'Change'), money(change)],
    isDone && pickupNo() && [t('取餐号', 'Pick-up number'), pickupNo()],
  ]
  const rows = isOtherOrder() ? [] : rowsOf(draft(), total)
  return { rows: rows.map(({ fen, ...row }) => ({ ...row, amount: money(fen) })), figures: figures.filter(Boolean) }
}

const sumOfChange = received => received.reduce((fen, { change = 0 }) => fen + change, 0)

const clear = () => channel.postMessage(null)
addEventListener('pagehide', clear)

/* The window shows the sale while the calling component is mounted. */
export function useCustomerDisplay() {
  watch(view, shown => channel.postMessage(shown), { immediate: true })
  channel.onmessage = ({ data }) => data === 'ask' && channel.postMessage(view())
  onUnmounted(() => {
    channel.onmessage = null
    clear()
  })
}

const openWindow = () => window.open('/display.html', 'customer', 'width=800,height=600')

export const DisplaySettings = () => html`<section class="panel stack">
  <h2>${t('顾客显示屏', "Customer's display")}</h2>
  <p class="hint">
    ${t(
      '向顾客显示明细和合计。把窗口拖到第二块屏幕上，双击即可全屏。',
      'It shows the lines and the total. Drag its window to the second screen, and double-click to fill that.',
    )}
  </p>
  <${Button} text=${t('打开窗口', 'Open the window')} act=${openWindow} />
</section>`
