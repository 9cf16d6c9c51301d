// Describes a line of a sale's draft, and turns it into the lines that the host gets.
//
//   sku
//   pieces    1 if the line has a weight or a label
//   weight?   in thousandths of the article's unit
//   price?    of one piece or unit, if the cashier has entered it
//   label?    `{code, qty, amount, listed?, price?, isDayPrice?, hasWeight}`: a scale's label, as the host has read it,
//             and the store's amount and price at that time
//   options?  SKUs; each piece gets each of them. A new line has the preset of each group
//   note?     for the bar's slip; the host's entry never has it
//   appointment?  the id of the appointment that has added it
//   forSku?   the line is an option of this article, which a package pays
//   staff?    the employee who is credited with it, perhaps with the other fields of `creditOf()`
import { articleOfSku, presetsOf } from '../catalog.js'
import { creditKey, creditOf } from '../parts/staff.js'

export const PIECE = 1000
export const MAX_PIECES = 9999

export const piecePrice = line => line.price ?? articleOfSku(line.sku).price ?? 0

export const qtyOf = line => line.label?.qty ?? line.weight ?? line.pieces * PIECE

/* At the shelf price, without the options. */
export const amountOf = line => (line.label ? labelAmount(line) : Math.round((piecePrice(line) * qtyOf(line)) / PIECE))

/* CG9: a label with a weight costs no more than the present price. */
function labelAmount({ sku, label }) {
  return Math.min(label.amount, (label.hasWeight ? listedNow({ sku, label }) : undefined) ?? Infinity)
}

function listedNow({ sku, label }) {
  const { price } = articleOfSku(sku)
  return price === undefined || price === label.price ? label.listed : Math.round((price * label.qty) / PIECE)
}

/* `[the catalog's, the line's]` if their prices differ. For a label, these are the amounts. */
export function priceChange({ sku, price, label }) {
  const [from, to] = label ? [listedNow({ sku, label }), labelAmount({ sku, label })] : [articleOfSku(sku).price, price]
  return from !== undefined && to !== undefined && from !== to ? [from, to] : null
}

/* Whether the line stands for one weighing, so that it cannot have more pieces. */
export const isMeasured = line => Boolean(line.weight || line.label)

const sorted = (skus = []) => [...skus].sort().join('\n')

/* Whether the customer has no wish: the line has only its presets. */
export const isPlain = line => !isMeasured(line) && sorted(line.options) === sorted(presetsOf(line.sku)) && !line.note

/* Whether two lines may become one. */
export const canMerge = (one, other) =>
  isPlain(one) &&
  isPlain(other) &&
  one.sku === other.sku &&
  one.appointment === other.appointment &&
  one.price === other.price &&
  creditKey(one) === creditKey(other)

export const optionLines = ({ options = [], pieces, ...line }) =>
  options.map(sku => ({ sku, pieces, ...creditOf(line), option: true }))

/* What is left to sell of pieces that a package pays: the options that cost something, or that leave the stock. */
export const optionsAlone = (line, pieces) =>
  (line.options ?? [])
    .filter(sku => articleOfSku(sku).price > 0 || articleOfSku(sku).stocked)
    .map(sku => ({ sku, pieces, ...creditOf(line), forSku: line.sku }))

const withOptions = lines => lines.flatMap(line => [line, ...optionLines(line)])

export const shelfTotal = lines => withOptions(lines).reduce((total, line) => total + amountOf(line), 0)

/* The `lines` of a quote or a sale. Each option is a line there. */
export const requestLines = lines =>
  withOptions(lines).map(line => {
    const { sku, label, price, forSku } = line
    if (label) return { label: label.code, qty: label.qty, ...creditOf(line) }
    return {
      sku,
      for_sku: forSku,
      ...creditOf(line),
      qty: qtyOf(line),
      amount: price === undefined ? undefined : amountOf(line),
    }
  })

/* The same lines as a receipt has them. */
export const receiptLines = lines =>
  withOptions(lines).map(line => {
    const { weighed, unit } = articleOfSku(line.sku)
    return { ...line, qty: qtyOf(line), amount: amountOf(line), unit: weighed && unit }
  })
