// What to call an order, its customer and its tenders. An order is a row of the day's list, or a receipt.
import { articleName, articleOfSku, catalog } from '../catalog.js'
import { isStorePayment, tenderName } from '../payments/wallets.js'
import { count, money, said, t, word } from '../shared.js'

const ONLINE_ORDER_LANE = 10000

/* A code of the kind `order` in api/words.json. */
export function kindOf(order) {
  if (order.verb === 'sale' && order.package) return 'use'
  if (order.verb === 'top_up' && order.package) return 'package'
  return order.membership ? 'membership' : order.verb
}

export const kindName = order => word('order', order.is_check_in ? 'check_in' : kindOf(order))

/* Whether the customer gets the amount. Undoing a refund brings money in again. */
export const isMoneyOut = ({ verb, cancels }) => verb === 'refund' || (verb === 'cancel' && cancels !== 'refund')

export function amountInWords(order) {
  if (order.points) return t(`${count(order.points)} 积分`, `${count(order.points)} points`)
  return money(isMoneyOut(order) ? -order.amount : order.amount)
}

export const customerName = ({ walk_in, name, card }) =>
  walk_in ? t('散客', 'Walk-in') : (name ?? card ?? t('会员', 'Member'))

/* False unless the order is an online order's sale, or its cancel before the start. */
export const onlineName = ({ lane, pickup_no: no = '' }) =>
  lane === ONLINE_ORDER_LANE && `${t('线上点单', 'Online order')} ${no}`.trim()

/* Uses of a package are stored value only in the books. */
export const tenderWord = (order, tender) =>
  order.package && !order.by_balance && tender.type === 'stored_value' ? t('次卡', 'Package') : tenderName(tender)

export const paidBy = order => [...new Set(order.tenders.map(one => tenderWord(order, one)))].join(' + ')

/* The name of the order's package, membership or redeemed article; undefined if it has none. */
export function subjectName({ package: sold, membership, item, item_name: name }) {
  const { packages, memberships } = catalog.value
  if (name) return said(name)
  if (sold) return packages.find(one => one.id === sold)?.name ?? sold
  if (membership) return memberships.find(one => one.id === membership)?.name ?? membership
  return item && articleName(articleOfSku(item))
}

export function stateInWords({ state, refunded, amount, verb, tenders }) {
  if (state === 'cancelled') return word('order_state', state)
  if (refunded === 0) return ''
  if (verb === 'sale' && refunded < amount) return t('部分退款', 'Partly refunded')
  // Only the receipt asks HQ whether the payer has the money.
  return tenders.some(isStorePayment) ? t('已办退款', 'Refund booked') : t('已退款', 'Refunded')
}
