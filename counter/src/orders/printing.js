// Prints a refund or a cancel when its result appears, and prints any receipt or bar's slip again.
import { call } from '../api.js'
import { warn } from '../parts/notice.js'
import { creditOf } from '../parts/staff.js'
import { asCancel, barSlipOf, cancelAtBar, reprintForBar } from '../print/bar.js'
import { pickupNoOf } from '../print/pickup.js'
import { printOrder, printing } from '../print/print.js'
import { shallowRef, watch } from '../shared.js'
import { undoing } from './payout.js'
import { opened, slot } from './refund.js'

/* An answer numbers its lines, but only the sale's receipt has their articles. */
const withSkus = (answer, sale) =>
  answer.lines?.map(line => {
    const { sku, sku_name, unit, option } = sale?.lines?.[line.line - 1] ?? {}
    return { ...line, sku, sku_name, unit, option }
  })

const result = () => opened.cancelled ?? slot.order.result

export function printResult(options) {
  const { txn, receipt, member } = opened
  printOrder(
    { ...result(), item_name: receipt.item_name, lines: withSkus(result(), receipt), of_txn: txn },
    { member, ...options },
  )
}

watch(
  () => opened.receipt && result(),
  answer => answer && printResult(),
)

/* The bar's slip of the open receipt, if it has one. */
export const barSlip = shallowRef(null)

const openSaleNo = () => opened.receipt?.verb === 'sale' && opened.receipt.order_no

watch(openSaleNo, async no => {
  barSlip.value = null
  const slip = no && (await barSlipOf(no).catch(warn))
  if (no === openSaleNo()) barSlip.value = slip
})

watch(
  () => opened.cancelled && barSlip.value,
  slip => slip && cancelAtBar(openSaleNo(), slip),
)

export const reprintBarSlip = () =>
  reprintForBar(opened.receipt.state === 'cancelled' ? asCancel(barSlip.value) : barSlip.value)

/* The order's first answer, with the balance of that time. No look-up gives the answer to a cancel. */
async function answerOf(receipt) {
  const { txn, at, amount, verb, cancels, cause, order_no: no, order_lane: lane, order_day: day, tenders } = receipt
  if (cancels) return { ...undoing({ ...receipt, verb: cancels }), txn, at, amount, cause, reversed: true }
  const { orders } = await call('GET', `/orders/${encodeURIComponent(no)}${day ? `?lane=${lane}&day=${day}` : ''}`)
  const answer = orders.find(one => one.verb === verb)
  if (verb === 'top_up') return { ...answer, tenders }
  if (verb === 'sale') return { ...answer, lines: receipt.lines }
  const sale = answer.lines && (await call('GET', `/receipts/${receipt.of}`).catch(() => null))
  return { ...answer, lines: withSkus(answer, sale) }
}

export async function reprint() {
  const { receipt, member } = opened
  try {
    const { operator, item_name, of } = receipt
    const answer = await answerOf(receipt)
    const pickupNo =
      receipt.pickup_no ?? barSlip.value?.pickupNo ?? pickupNoOf(answer, receipt.lines ?? [], printing.pickup)
    printOrder(
      { ...answer, operator, ...creditOf(receipt), item_name, of_txn: of },
      { isReprint: true, member, pickupNo },
    )
  } catch (error) {
    warn(error)
  }
}
