// How the amounts of quotas and the changes of their limits are written.
import { t, word } from '../language.js'
import { count, money } from '../format.js'
import { storeName } from './names.js'

/* The quotas that count money. A proposal does not name the unit. */
const IN_FEN = [
  'fetched',
  'fetched_own',
  'refilled',
  'queued',
  'queued_per_card',
  'online_orders',
  'ordered_per_account',
  'issued',
  'unverifiable',
  'paid_out',
  'cash_refunds',
  'gateway_refunds',
  'order_refunds',
  'subsidies',
  'small_changes',
  'revived',
  'awards',
  'cancelled_packages',
  'paid_by_hand',
  'page_packages',
]

export const inUnit = (amount, unit) => (unit === 'fen' ? money(amount) : count(amount))

/* `limit` is a number, "default", or else means that there is no limit. */
export function limitInWords(limit, unit) {
  if (typeof limit === 'number') return inUnit(limit, unit)
  return limit === 'default' ? t('默认值', 'the default') : t('不限', 'no limit')
}

/* Whom a row of the list or a proposal is about. */
export function quotaSubject({ store, user, scope }) {
  if (store) return storeName(store)
  if (user) return t(`用户 ${user}`, `user ${user}`)
  if (!scope) return t('整个连锁', 'the whole chain')
  return scope === 'store' ? t('每家门店', 'each store') : t('每个用户', 'each user')
}

export const untilInWords = until => (until ? t(`，至 ${until} 止`, `, until ${until}`) : '')

export function describeQuotaChange(p) {
  const name = p.quota ? word('quota', p.quota) : t('所有限额', 'All quotas')
  const limit = limitInWords(p.limit, IN_FEN.includes(p.quota) ? 'fen' : 'count') + untilInWords(p.until)
  return t(`${name}（${quotaSubject(p)}）：${limit}`, `${name}, for ${quotaSubject(p)}: ${limit}`)
}
