// Payments 支付记录: the screen of online and store payments, the list of one member's, and their dialogs.
import { ElButton, html } from '../libraries.js'
import { nameIn, t, word } from '../language.js'
import { get } from '../api.js'
import { money } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { storeName } from '../parts/names.js'
import { notifyError } from '../parts/notify.js'
import { NO_DATA, Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { actionsColumn } from '../parts/row-actions.js'
import { Choice } from '../reports/filters.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { checkMerchant, checkTitle } from './merchant-check.js'
import {
  MINOR,
  NumberSearch,
  accountColumn,
  change,
  column,
  loadList,
  paymentColumn,
  receiptLink,
  timeColumn,
  withoutEmpty,
} from '../parts/crm.js'

/* The mark of each state. */
const MARKS = {
  created: 'open',
  paid: 'open',
  credited: 'ok',
  unused: 'warning',
  used: 'ok',
  reversing: 'open',
  refunding: 'open',
  refunded: 'ok',
  closed: 'not_compared',
}

/* A void ends without money if finance declines its refund. */
const isDeclined = row => !row.account && row.state === 'refunded' && row.paid_out === 0

const stateName = row => (isDeclined(row) ? t('退款已驳回', 'Refund declined') : word('payment_state', row.state))
const markOf = row => MARKS[isDeclined(row) ? 'closed' : row.state]

/* A store payment has its reason in words. Its code matters only if the merchant must act. */
const showsCode = row => row.reason && (row.account || row.is_overdue || row.refusal === 'merchant_refused')

/* A merchant check voids its own payment, which is no failure. */
const showsRefusal = row => row.refusal && (row.store || row.refusal !== 'voided')

const Status = ({ of: row }) => html`<span>
  <${State} of=${row.is_overdue ? 'problem' : markOf(row)} as=${stateName(row)} />
  ${row.paid_out !== null && html`<small>${t('退回', 'Paid out')} ${money(row.paid_out)}</small>`}
  ${row.is_refunded_by_member && html`<small>${t('会员自助退款', 'By the member')}</small>`}
  ${showsRefusal(row) && html`<small>${word('payment_refusal', row.refusal)}</small>`}
  ${showsCode(row) && html`<small>${word('payment_reason', row.reason)}</small>`}
  ${row.txn && html`<small class="phone-only">${receiptLink(row.txn)}</small>`}
</span>`

/* What would go back for each cause. That includes what a membership's cancellation has put onto the card. */
async function refundsOf({ number, account, membership }) {
  const { items } = await get('/transactions?' + new URLSearchParams({ number, account, kind: 'top_up,sale' }))
  const order = items.find(item => !item.is_cancellation)
  if (!order)
    throw mistake('这笔支付尚未记入总部账目，请稍后再试。', 'HQ has not booked this payment yet. Try again soon.')
  if (order.kind === 'top_up') return get(`/transactions/${encodeURIComponent(order.txn)}/refundable`)
  const { memberships } = await get('/accounts/' + encodeURIComponent(account))
  const due = memberships.find(one => one.txn === order.txn)?.refund ?? 0
  return { customer: due + (membership?.store_credit ?? 0), merchant: membership?.merchant_refund ?? due }
}

const topUpTexts = ({ amount }) => ({
  effect: t(
    `这笔 ${money(amount)} 的剩余部分将从卡内扣除并原路退回，赠送金一并收回。`,
    `What is left of these ${money(amount)} leaves the card with its bonus, and returns to the payer.`,
  ),
  customer: t('（已消费部分按原价扣除）', ' (what was used is deducted in full)'),
  merchant: t('（按实付比例退还）', ' (the unused part, pro rata)'),
})

const membershipTexts = () => ({
  effect: t(
    '这一期付费会员随即终止，退款原路退回。会员已退到卡内且未用完的钱，也一并扣除并退回。',
    'This period ends, and its refund returns to the payer. So does what is left of a refund onto the card.',
  ),
  customer: t('（扣除已用天数或已享优惠，取较多者）', ' (less the days used or the savings, whichever is more)'),
  merchant: t('（不扣已享优惠）', ' (savings are not deducted)'),
})

const textsOf = row => (row.membership ? membershipTexts() : topUpTexts(row))

const confirmRefund = (row, { customer, merchant }, reload) =>
  openForm({
    title: () => t('退回在线支付', 'Refund the online payment'),
    effect: () => textsOf(row).effect + t('此操作不能撤销。', ' This cannot be undone.'),
    details: () => html`<dl class="proposal-facts">
      <dt>${t('顾客原因可退', 'Customer’s wish')}</dt>
      <dd>${money(customer)}${textsOf(row).customer}</dd>
      <dt>${t('商家原因可退', 'Our fault')}</dt>
      <dd>${money(merchant)}${textsOf(row).merchant}</dd>
    </dl>`,
    fields: [
      {
        name: 'cause',
        label: () => t('退款原因', 'Cause'),
        options: [
          ['customer', () => t('顾客原因：', 'Customer’s wish: ') + money(customer)],
          ['merchant', () => t('商家原因：', 'Our fault: ') + money(merchant)],
        ],
      },
    ],
    submit: values =>
      change(
        `/crm/accounts/${encodeURIComponent(row.account)}/payments/${encodeURIComponent(row.number)}/refund`,
        values,
        reload,
      ),
  })

const refund = (row, reload) => refundsOf(row).then(sums => confirmRefund(row, sums, reload), notifyError)

const voidPayment = (row, reload) =>
  openForm({
    title: () => t('撤销扫码收款', 'Void the store payment'),
    effect: () =>
      t(
        `${money(row.amount)} 将原路退回，不能恢复。订单可能随旧主机一起丢失，请先向${storeName(row.store)}核实顾客没有拿走商品。`,
        `${money(row.amount)} return to the payer for good. Its order may have been lost with the old host, ` +
          `so first ask ${storeName(row.store)} whether the customer has got the goods.`,
      ),
    submit: values => change(`/crm/payments/${encodeURIComponent(row.number)}/void`, values, reload),
  })

const isFinance = () => may('books') && may('propose')

function originColumn() {
  const member = accountColumn()
  const place = row => (row.store ? storeName(row.store) : word('refund_kind', 'check'))
  return column(t('会员或门店', 'Member or store'), 'text', row => (row.account ? member.value(row) : place(row)), {
    show: row => (row.account ? member.show(row) : place(row)),
  })
}

const purchase = row => row.txn || nameIn(row, 'package') || nameIn(row, 'plan') || '—'

function columns(hasAccount, reload) {
  const actions = row => [
    may('change_cards') && row.state === 'credited' && [t('退款', 'Refund'), () => refund(row, reload)],
    isFinance() && row.may_void && [t('撤销收款', 'Void the payment'), () => voidPayment(row, reload)],
  ]
  return [
    timeColumn(t('时间', 'Time'), row => row.at),
    hasAccount && originColumn(),
    paymentColumn(row => row.number),
    column(t('小票、次卡或方案', 'Purchase'), 'text', purchase, {
      ...MINOR,
      show: row => (row.txn ? receiptLink(row.txn) : purchase(row)),
    }),
    column(t('金额', 'Amount'), 'money', row => row.amount),
    column(t('状态', 'State'), 'text', stateName, { show: row => html`<${Status} of=${row} />` }),
    (may('change_cards') || (hasAccount && isFinance())) && actionsColumn(row => row.number, actions),
  ].filter(Boolean)
}

export const PaymentList = {
  props: ['filters'],
  setup({ filters }) {
    const { state, more } = loadList('/crm/payments?' + new URLSearchParams(withoutEmpty({ ...filters, limit: 50 })))
    const table = ({ items, next }) => html`
      <${DataTable}
        id=${row => row.number}
        rows=${items}
        isPartial=${Boolean(next)}
        columns=${columns(!filters.account, state.reload)}
        empty=${t('暂无支付记录。', 'No payments.')}
      />
      ${more()}
    `

    return () => html`<${Part} of=${state}>${{ default: table }}<//>`
  },
}

export function Payments() {
  const { only, number } = route.query
  const filters = () => html`<div class="entries">
    <${Choice}
      label=${t('显示', 'Show')}
      options=${[
        ['', t('全部支付', 'All payments')],
        ['online', t('在线支付', 'Online payments')],
        ['store', t('门店扫码收款', 'Store payments')],
        ['unused', word('payment_state', 'unused')],
        ['waiting', t('尚未入账或退款', 'Not yet credited or refunded')],
      ]}
      value=${only}
      choose=${one => go('/payments', withoutEmpty({ only: one }))}
    />
    <${NumberSearch}
      label=${t('商户单号或交易单号', 'Our number, or the gateway’s')}
      value=${number}
      choose=${one => go('/payments', withoutEmpty({ number: one }))}
    />
    ${isFinance() && html`<${ElButton} onClick=${checkMerchant}>${checkTitle}<//>`}
  </div>`
  const list = () => html`<section class="card crm">
    <${PaymentList} key=${`${only} ${number}`} filters=${{ only, number }} />
  </section>`

  return html`<${Page} title=${t('支付记录', 'Payments')} of=${NO_DATA}>${{ filters, default: list }}<//>`
}
