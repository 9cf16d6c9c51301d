// Describes the order discount of a sale's draft, and turns it into the field that the host gets. It is one of:
//
//   {percent}         that come off
//   {total, shelf}    the cashier has agreed `total` for goods that cost `shelf` at shelf prices
//   {carried, shelf}  an exchange: the returned goods cost `shelf`, and had discounts of `carried`
import { shelfTotal } from './line.js'

/* An agreed total does not hold for other goods. */
export const hasExpired = (discount, lines) => discount?.total !== undefined && discount.shelf !== shelfTotal(lines)

export const isEvenExchange = (discount, lines) => discount?.carried > 0 && discount.shelf === shelfTotal(lines)

export function discountFields(discount, lines) {
  if (!discount || hasExpired(discount, lines)) return {}
  const { percent, total, carried, shelf } = discount
  if (!carried) return { manual_percent: percent, manual_total: total }
  const now = shelfTotal(lines)
  return { manual_total: now - Math.min(carried, Math.floor((carried * now) / shelf)) }
}

/* The discount that makes an exchange even, or null. Points and coupons that have come back can be used again. */
export function discountOfExchange(receipt, refund) {
  const discount = { carried: 0, shelf: 0 }
  for (const { line, qty, amount } of refund.lines ?? []) {
    const sold = receipt.lines?.[line - 1]
    if (!sold || !qty) continue
    const listed = sold.is_day_price ? sold.amount : (sold.catalog_amount ?? sold.amount)
    const shelf = Math.round((listed * qty) / sold.qty)
    discount.shelf += shelf
    // An earlier refund by amount lowers this one, but was no discount.
    discount.carried += shelf - Math.max(amount, Math.floor((sold.net * qty) / sold.qty))
  }
  return discount.carried > 0 && !refund.restored.points && !refund.coupons_returned ? discount : null
}

/* What the rule with this id takes off a quote or a sale. */
export const offBy = (priced, id) => priced.discounts.find(({ rule }) => rule === id)?.amount ?? 0

/* The shelf price of the pieces that a membership includes, which a quote's or a sale's `list_amount` lacks. */
export const includedOff = priced => (priced?.lines ?? []).reduce((fen, line) => fen + (line.included?.amount ?? 0), 0)
