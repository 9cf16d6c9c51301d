// The names of transactions' kinds, and the link by which other pages lead to the list.
import { html } from '../libraries.js'
import { t } from '../language.js'

export const KINDS = {
  sale: ['消费', 'Sale'],
  refund: ['退款', 'Refund'],
  top_up: ['充值', 'Top-up'],
  refund_top_up: ['充值退款', 'Top-up refund'],
  points_redeemed: ['积分兑换', 'Redemption'],
}

const named = kind => (KINDS[kind] ? t(...KINDS[kind]) : kind)

export const cancellationName = kind => named(kind) + t('撤销', ' cancelled')
export const kindName = item =>
  (item.is_cancellation ? cancellationName(item.kind) : named(item.kind)) +
  (item.package ? t('（次卡）', ' (package)') : '') +
  (item.walk_in ? t('（散客）', ' (walk-in)') : '')

/* `filters` has the names of the API's parameters. */
export const TransactionsLink = ({ filters }) =>
  html`<a class="inline" href=${'#/transactions?' + new URLSearchParams(filters)}>
    ${t('查看交易明细', 'View transactions')}
  </a>`
