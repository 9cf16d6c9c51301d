// Describes the extras: what a customer takes besides goods. Each is an order of its own.
//
//   {kind: 'membership', id, name, price, isAgreed?}   without `isAgreed`, the host sets the price
//   {kind: 'package', id, name, price}
//   {kind: 'use', id, name, uses, most, sku?, lot?}   without `lot`, it is a use of a package that is being bought;
//                                                     with `isOffered`, Payment has proposed it
//
// Each has a `key`, by which its tenders name it. It may also have the fields of `creditOf()`.
import { creditOf } from '../parts/staff.js'
import { t } from '../shared.js'

/* They are paid in this order, and the goods last. So a new membership's prices hold at once, and a new package can be
 * used. */
const KINDS = ['membership', 'package', 'use']

export const inTurn = extras => [...extras].sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind))

export const extrasTotal = extras => extras.reduce((total, { price = 0 }) => total + price, 0)

export const kindInWords = kind =>
  ({
    membership: t('办理付费会员', 'New membership'),
    package: t('购买次卡', 'New package'),
    use: t('次卡扣次', 'Use of a package'),
    goods: t('商品', 'Articles'),
  })[kind]

export const usesInWords = uses => t(`${uses} 次`, uses === 1 ? '1 use' : `${uses} uses`)

/* The call that makes the order of an extra, or of the goods if there is none. */
export const callOf = extra =>
  extra?.kind === 'package' ? { verb: 'top_up', path: '/top-ups' } : { verb: 'sale', path: '/sales' }

/* The fields of that call which name the extra. */
export function fieldsOf(extra) {
  const { kind, id, price, uses, lot, isAgreed } = extra
  const credit = creditOf(extra)
  if (kind === 'membership') return { membership: id, price: isAgreed ? price : undefined, ...credit }
  return kind === 'package' ? { package: id, paid: price, ...credit } : { package: id, uses, lot, ...credit }
}

/* The fields that say how a package is paid: `stored` fen by the card, and the rest by the tender. */
export function packagePayment(price, stored, { type: tender, payment_ref } = {}) {
  if (stored === price) return { from_balance: stored, paid: undefined }
  return { from_balance: stored || undefined, paid: price - stored, tender, payment_ref }
}

/* The `kind` and `id` of the extra that an order's answer is about, or null if it is about goods. */
export function extraOf({ membership, package: id, gives }) {
  if (membership) return { kind: 'membership', id: membership.membership }
  return id ? { kind: gives ? 'package' : 'use', id } : null
}

export const isAnswerTo = (answer, extra) => extra.kind === extraOf(answer)?.kind && extra.id === extraOf(answer).id

/* An order's answer with the amounts that a sale has. A top-up's answer names no tender, so that is the draft's. */
export function asSale(answer, received) {
  if (!answer.gives) return answer
  const { principal: amount, points } = answer.gives
  const stored = answer.paid_from ? answer.paid_from.principal + answer.paid_from.bonus : 0
  const others = received.slice(0, 1).map(({ type, payment_ref }) => ({ type, amount: amount - stored, payment_ref }))
  const tenders = [{ type: 'stored_value', amount: stored }, ...others].filter(tender => tender.amount > 0)
  return { list_amount: amount, payable: amount, discounts: [], points_earned: points, tenders, ...answer }
}

export const isUse = answer => extraOf(answer)?.kind === 'use'

/* The money that orders have taken. A use was paid with its package. */
export const moneyOf = answers => answers.reduce((total, one) => total + (isUse(one) ? 0 : one.payable), 0)
