// Splits a sale's draft into the orders of the visit, and says which lines a package pays for.
//
// All of this follows from what the draft has, so the order of the cashier's steps plays no part.
import { creditKey, creditOf } from '../parts/staff.js'
import { extraOf, isAnswerTo } from './extras.js'
import { isMeasured, optionsAlone, piecePrice } from './line.js'

const byPreference = (a, b) => piecePrice(b) - piecePrice(a) || creditKey(a).localeCompare(creditKey(b))

const piecesOf = marks => marks.reduce((total, { pieces }) => total + pieces, 0)

export const unmarkedPieces = (line, marks) => line.pieces - piecesOf(marks.filter(mark => mark.line === line))

export const unmarkedUses = (use, marks) => use.uses - piecesOf(marks.filter(mark => mark.use === use))

/* Returns `{use, line, pieces}` for the pieces that uses pay for. Each use pays for one piece of its package's article,
 * the dearest first. */
export function marksOf({ lines, extras }) {
  const marks = []
  for (const use of extras.filter(({ kind }) => kind === 'use'))
    for (const line of lines.filter(line => line.sku === use.sku && !isMeasured(line)).sort(byPreference)) {
      const pieces = Math.min(unmarkedUses(use, marks), unmarkedPieces(line, marks))
      if (pieces > 0) marks.push({ use, line, pieces })
    }
  return marks
}

const unmarkedLines = (lines, marks) =>
  lines
    .flatMap(line => {
      const pieces = unmarkedPieces(line, marks)
      return [{ ...line, pieces }, ...optionsAlone(line, line.pieces - pieces)]
    })
    .filter(({ pieces }) => pieces > 0)

/* The lines that the customer pays with money. */
export const linesToPay = data => unmarkedLines(data.lines, marksOf(data))

/* The extras that have a row of their own in the cart. */
export const listedExtras = data =>
  data.extras.filter(extra => extra.kind !== 'use' || unmarkedUses(extra, marksOf(data)) > 0)

/* An order of uses has one credit, so the uses of each employee or pair are an order. */
function ordersOfUse(use, allMarks) {
  const own = allMarks.filter(mark => mark.use === use)
  const credits = new Map([...own.map(({ line }) => line), use].map(one => [creditKey(one), creditOf(one)]))
  return [...credits]
    .map(([key, credit]) => {
      const marks = own.filter(({ line }) => creditKey(line) === key)
      const unmarked = key === creditKey(use) ? unmarkedUses(use, own) : 0
      return { ...use, ...credit, marks, uses: piecesOf(marks) + unmarked }
    })
    .filter(({ uses }) => uses > 0)
}

/* The orders that are left, as they will be booked: the extras, and then `{kind: 'goods', lines}`. Each has the
 * tenders that were `received` for it. */
export function ordersOf(data) {
  const marks = marksOf(data)
  const lines = unmarkedLines(data.lines, marks)
  return [
    ...data.extras.flatMap(extra => (extra.kind === 'use' ? ordersOfUse(extra, marks) : [extra])),
    ...(lines.length > 0 ? [{ kind: 'goods', lines }] : []),
  ].map(order => ({ ...order, received: data.received.filter(({ key }) => key === order.key) }))
}

/* The order that an answer is about. It need not be the first, because an earlier attempt may have won (CT1). */
export const orderOf = (data, answer) =>
  ordersOf(data).find(order => (extraOf(answer) ? isAnswerTo(answer, order) : order.kind === 'goods'))

const afterUses = (use, uses) => ({ ...use, uses: use.uses - uses, most: use.most - uses })

/* The `lines`, `extras` and `received` tenders that are left after an answer. */
export function leftAfter(data, answer) {
  const served = orderOf(data, answer)
  const isUse = served?.kind === 'use'
  const extras = data.extras.flatMap(extra => {
    if (extra.key !== served?.key) return [extra]
    return isUse && extra.uses > answer.uses ? [afterUses(extra, answer.uses)] : []
  })
  let lines = marksOf(data).map(({ line, pieces }) => ({ ...line, pieces }))
  if (extraOf(answer)) lines = unmarkedLines(data.lines, isUse ? served.marks : [])
  const received = ordersOf({ ...data, lines, extras }).flatMap(order => order.received)
  return { lines, extras, received }
}
