// The names of transactions' kinds, and the link by which other pages lead to the list.
import { html } from '../../libraries.js'
import { t, word } from '../../language.js'

export const KINDS = ['sale', 'refund', 'top_up', 'refund_top_up', 'points_redeemed']

export const isStorePayment = tender => /^SP\d{7}[\dA-F]{20}$/.test(tender.payment_ref)

export const cancellationName = kind => word('entry', kind) + t('撤销', ' cancelled')

const isCancelOntoCard = item =>
  item.kind === 'refund_top_up' && item.tenders.some(tender => tender.type === 'stored_value')

const orderName = item =>
  (item.is_cancellation ? cancellationName(item.kind) : word('entry', item.kind)) +
  (item.package ? t('（次卡）', ' (package)') : '') +
  (item.pickup_no ? t('（线上点单）', ' (ordered online)') : '') +
  (item.walk_in ? t('（散客）', ' (walk-in)') : '')

export const kindName = item => (isCancelOntoCard(item) ? word('package_entry', 'cancel_onto_card') : orderName(item))

/* `filters` has the names of the API's parameters. */
export const TransactionsLink = ({ filters }) =>
  html`<a class="inline" href=${'#/transactions?' + new URLSearchParams(filters)}>
    ${t('查看交易明细', 'View transactions')}
  </a>`
