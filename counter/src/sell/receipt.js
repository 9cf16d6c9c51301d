// Prints one receipt for a customer's orders, when the result of the last one appears.
import { announceToBar, isBarByHost, reprintForBar } from '../print/bar.js'
import { pickupNoOf } from '../print/pickup.js'
import { openDrawerFor, printOrder, printing } from '../print/print.js'
import { watch } from '../shared.js'
import { receiptLines } from './line.js'
import { isOtherOrder, outcome, remainder, sale, slot, sum } from './sale.js'

const cashOf = tenders => sum(tenders.filter(({ type }) => type === 'cash'))

/* `[order_no, lines]` of each order. The lines that a package has paid have left the draft, but the bar must prepare
 * them too. */
function barOrders() {
  const { earlier, lines } = slot.order.data
  const own = lines.filter(line => !line.forSku)
  return [...earlier.map(one => [one.order_no, receiptLines(one.usedLines ?? [])]), [slot.order.no, receiptLines(own)]]
}

const barLines = () => barOrders().flatMap(([, lines]) => lines)

export const pickupNo = () => (remainder() ? undefined : pickupNoOf(outcome(), barLines(), printing.pickup))

/* The answer has no articles and no change. They are the draft's, unless an earlier attempt has won (CT1). */
export function printSale(options) {
  const [answer, { earlier, extras, lines }] = [outcome(), slot.order.data]
  const priced = (line, at) => {
    const included = answer.lines?.[at]?.included
    return included ? { ...line, included, amount: line.amount - included.amount } : line
  }
  const last = extras.length > 0 || isOtherOrder() ? answer : { ...answer, lines: receiptLines(lines).map(priced) }
  const orders = [...earlier, last]
  const at = answer.at ?? answer.queued_at
  const bar = pickupNo() && { pickupNo: pickupNo(), at, lines: barLines(), note: slot.order.data.note }
  printOrder(orders, {
    member: sale.member,
    pickupNo: pickupNo(),
    bar: !isBarByHost() && bar,
    received: orders.flatMap(({ received, tenders }) => (cashOf(received) === cashOf(tenders) ? received : [])),
    ...options,
  })
  if (bar && !options?.isReprint) announceToBar(bar, barOrders())
  else if (bar && isBarByHost()) reprintForBar(bar)
}

watch(
  () => slot.order.result,
  result => {
    if (!result) return
    if (!remainder()) printSale()
    else if (cashOf(outcome().tenders) > 0) openDrawerFor(result.txn)
  },
)
