// Prints one receipt for a customer's orders, when the result of the last one appears.
import { pickupNoOf } from '../print/pickup.js'
import { openDrawerFor, printOrder, printing } from '../print/print.js'
import { watch } from '../shared.js'
import { receiptLines } from './line.js'
import { isOtherOrder, outcome, remainder, sale, slot, sum } from './sale.js'

const cashOf = tenders => sum(tenders.filter(({ type }) => type === 'cash'))

/* The lines that a package has paid have left the draft, but the bar must prepare them too. */
function barLines() {
  const { earlier, lines } = slot.order.data
  return receiptLines([...earlier.flatMap(one => one.usedLines ?? []), ...lines.filter(line => !line.forSku)])
}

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
  printOrder(orders, {
    member: sale.member,
    pickupNo: pickupNo(),
    bar: { lines: barLines(), note: slot.order.data.note },
    received: orders.flatMap(({ received, tenders }) => (cashOf(received) === cashOf(tenders) ? received : [])),
    ...options,
  })
}

watch(
  () => slot.order.result,
  result => {
    if (!result) return
    if (!remainder()) printSale()
    else if (cashOf(outcome().tenders) > 0) openDrawerFor(result.txn)
  },
)
