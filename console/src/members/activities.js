// An account's transactions on its page, each with the balance after it.
import { html } from '../libraries.js'
import { nameIn, t, word } from '../language.js'
import { count, local, signed } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { State } from '../parts/marks.js'
import { storeName } from '../parts/names.js'
import { go } from '../route.js'
import { KINDS as ORDER_KINDS, cancellationName } from '../reports/transactions/words.js'

const booked = (item, ...units) =>
  item.quarantined || !item.change ? null : units.reduce((sum, unit) => sum + item.change[unit], 0)

/* A package is no part of the balance. Without this mark, its orders would look like orders of ¥0.00. */
function activityName(item) {
  if (item.is_check_in) return word('order', 'check_in')
  if (item.action) return word('card_change', item.action)
  const kind = item.cancelled_kind ? cancellationName(item.cancelled_kind) : word('entry', item.kind)
  return item.package ? kind + t('（次卡）', ' (package)') : kind
}

const hasReceipt = item => !item.quarantined && (ORDER_KINDS.includes(item.kind) || item.kind === 'reversal')

function contents(item) {
  if (item.line_count > 1)
    return nameIn(item, 'sku') + t(`等 ${item.line_count} 件`, ` and ${item.line_count - 1} more`)
  if (item.package) return `${nameIn(item, 'package')} × ${count(Math.abs(item.uses ?? 0))}`
  return ['sku', 'membership', 'redeemed', 'coupon', 'tier'].map(field => nameIn(item, field)).find(Boolean) ?? ''
}

function change(item) {
  if (item.quarantined) return html`<${State} of="incomplete" as=${t('未入账', 'Not booked')} />`
  return booked(item, 'principal', 'bonus') ? html`<b>${signed(booked(item, 'principal', 'bonus'))}</b>` : '–'
}

const text = (title, value, more) => ({ title, kind: 'text', value, ...more })

function columns() {
  const receipt = text(t('小票', 'Receipt'), item => (hasReceipt(item) ? item.txn : ''), { minor: true })
  const time = text(t('时间', 'Time'), item => (item.at ? local(item.at) : ''))
  const store = text(t('门店', 'Store'), item => storeName(item.store))
  return [
    {
      ...time,
      show: item => [time.value(item), html`<small>${store.value(item)}</small>`],
      saved: [time, store],
    },
    text(t('类型', 'Type'), activityName, {
      show: item => html`<span class=${['tag', item.kind === 'top_up' && 'warm']}>${activityName(item)}</span>`,
    }),
    text(t('内容', 'What'), contents, {
      minor: true,
      show: item => html`<span class="wraps">${contents(item)}</span>`,
    }),
    { title: t('订单金额', 'Amount'), kind: 'money', value: item => (item.order_no && item.amount) || null },
    { title: t('积分', 'Points'), kind: 'count', minor: true, value: item => booked(item, 'points') },
    { title: t('余额变动', 'Change'), kind: 'money', value: item => booked(item, 'principal', 'bonus'), show: change },
    {
      title: t('余额', 'Balance'),
      kind: 'money',
      minor: true,
      value: ({ balance }) => balance.principal + balance.bonus,
    },
    {
      ...receipt,
      show: item => html`<span class="receipt-number">${receipt.value(item)}</span>`,
      saved: [
        receipt,
        text(t('订单号', 'Order no.'), item => item.order_no ?? ''),
        text(t('收银员', 'Cashier'), item => nameIn(item, 'operator')),
      ],
    },
  ]
}

export const Activities = ({ account, items }) =>
  html`<${DataTable}
    id=${item => item.txn}
    rows=${items}
    file="activities"
    open=${item => hasReceipt(item) && go('/transactions', { account, txn: item.txn })}
    empty=${t('暂无交易记录。', 'No transactions yet.')}
    columns=${columns()}
  />`
