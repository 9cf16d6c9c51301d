// Refunds 顾客退款: the list of what HQ owes to customers, and the dialogs by which finance ends those that wait.
import { html } from '../libraries.js'
import { t, word } from '../language.js'
import {
  MINOR,
  NumberSearch,
  accountLink,
  column,
  freeText,
  loadList,
  receiptLink,
  section,
  timeColumn,
  withoutEmpty,
} from '../parts/crm.js'
import { load, post } from '../api.js'
import { day, local, money } from '../format.js'
import { accountName } from '../members/marks.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { storeName, userName } from '../parts/names.js'
import { notify, notifyWarning } from '../parts/notify.js'
import { NO_DATA, Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { unfinishedProposals } from '../parts/permits.js'
import { Proposal } from '../parts/proposal.js'
import { StorePicker } from '../parts/store-picker.js'
import { Choice } from '../reports/filters.js'
import { go, route } from '../route.js'
import { may } from '../session.js'

const DECIDED_MAX = 100
const MARKS = { refunded: 'ok', paid_by_hand: 'ok', declined: 'not_compared' }

const EFFECTS = {
  release: () =>
    t(
      '立即提交支付网关，把钱退给付款人，不能撤销。请先向门店核实。',
      'The gateway is asked to pay the payer now. This cannot be undone, so check with the store first.',
    ),
  pay_by_hand: () =>
    t(
      '系统不再提交这笔退款。请先在商户平台确认尚未退款，登记后再付款给顾客，并在原因中写明付款方式。',
      'Tributary stops requesting this refund. Check on the merchant platform that it is unpaid, mark it here, ' +
        'and only then pay the customer. Give the way of payment as the reason.',
    ),
  decline: () =>
    t(
      '付款人不会收到这笔钱，不能撤销。仅用于伪造或重复的退款。账目不变，差异请在渠道对账中说明。',
      'The payer gets nothing, and this cannot be undone. It is for forged or duplicate refunds. ' +
        'The books do not change: explain the difference under Bills.',
    ),
}

const payMember = () =>
  t(
    '请先登记，显示“已保存”后再付款给顾客，并在原因中写明付款方式。登记不能撤销。',
    'Mark it first, and pay the customer only when that is saved. Give the way of payment as the reason. ' +
      'This cannot be undone.',
  )

const lookUpFirst = () =>
  t(
    '这笔钱可能已经付过，请先查银行流水或现金日记账。无论是否付过都要登记，但只有尚未付过的才付款。登记不能撤销。',
    'This may have been paid already, so look in the bank statement or cash book first. Mark it in both cases, ' +
      'but pay only if you have not paid it yet. This cannot be undone.',
  )

function effectOf(action, { account, state }) {
  if (!account) return EFFECTS[action]
  return state === 'held' ? lookUpFirst : payMember
}

const stateName = ({ state }) => word('refund_state', state)
const storeOf = ({ store }) => storeName(store ?? 'HQ')
const nameOf = row => (row.account ? accountName(row.account) : storeOf(row))

function billedInWords({ at, amount, is_listed: isListed }) {
  const line = t(`账单：${local(at)} 已退 ${money(amount)}`, `Bill: ${money(amount)} refunded on ${local(at)}`)
  return isListed ? line : line + t('，不在本列表中', ', which is not in this list')
}

/* Only the bills know a refund that a restore has lost. */
function Billed({ of: { bill_refunds: lines, bills_until: until, reason } }) {
  if (!lines || (lines.length === 0 && reason !== 'machine_restored')) return null
  const extent = until
    ? t(
        `账单截至 ${day(until)}，这笔支付共有 ${lines.length} 笔退款`,
        `Refunds of this payment on the bills until ${day(until)}: ${lines.length}`,
      )
    : t('该商户号还没有账单', 'This merchant has no bill yet')
  return [extent, ...lines.map(billedInWords)].map(text => html`<small>${freeText(text)}</small>`)
}

const needsWarning = ({ state, reason }) => state === 'held' || reason === 'may_be_paid'

const Named = row => html`<li>
  ${[nameOf(row), money(row.amount), word('tender', row.tender)].join(' · ')}${' '}${freeText(row.payment_ref)}
  ${needsWarning(row) && html`<div><b>${word('refund_reason', row.reason)}</b></div>`}
  <div><${Billed} of=${row} /></div>
</li>`

async function send(body, reload) {
  const answer = await post('/refunds/decide', body).finally(reload)
  if (answer.subject)
    notifyWarning(
      t(
        '已提交审批，请勿付款。批准后，请在一天内回到本页完成。',
        'Submitted for approval, so do not pay yet. Then finish it on this page within a day.',
      ),
    )
  else notify(t('已保存。', 'Saved.'))
}

const decide = (action, rows, reload) =>
  openForm({
    title: () => word('refund_action', action),
    effect: effectOf(action, rows[0]),
    details: () => html`<ul class="listed-stores" tabindex="0">${rows.map(Named)}</ul>`,
    submit: ({ reason }) => send({ ids: rows.map(row => row.id), action, reason }, reload),
  })

/* The buttons stand below the state, so that they fit on a phone. */
function Status({ of: row, reload }) {
  const button = action => html`<button type="button" class="link" onClick=${() => decide(action, [row], reload)}>
    ${word('refund_action', action)}
  </button>`
  return html`<span>
    <${State} of=${row.actions.length > 0 ? 'problem' : (MARKS[row.state] ?? 'open')} as=${stateName(row)} />
    ${row.reason && html`<small>${freeText(word('refund_reason', row.reason))}</small>`}
    <${Billed} of=${row} />
    ${row.decided_by && html`<small>${userName(row.decided_by)}${' '}${freeText(row.note)}</small>`}
    ${may('propose') && html`<span class="row-actions">${row.actions.map(button)}</span>`}
  </span>`
}

function Origin({ txn, kind }) {
  const name = word('refund_kind', kind)
  return txn ? receiptLink(txn, name) : name
}

const shortPayment = ({ payment_ref: ref, tender }) => (ref ? '…' + ref.slice(-6) : word('tender', tender))

const Name = row => html`${row.account ? accountLink(row) : storeOf(row)}
  <small class="phone-only">${local(row.at)}</small>
  <small class="phone-only">${Origin(row)}</small>
  <small class="phone-only">${shortPayment(row)}</small>`

const Tender = row => html`${word('tender', row.tender)}<small class="free-text">${row.payment_ref}</small>`

const columns = reload => [
  timeColumn(t('时间', 'Time'), row => row.at, MINOR),
  column(t('门店或会员', 'Store or member'), 'text', nameOf, { show: Name }),
  column(t('来源', 'Origin'), 'text', row => word('refund_kind', row.kind), { ...MINOR, show: Origin }),
  column(t('支付方式', 'Paid by'), 'text', row => row.payment_ref ?? word('tender', row.tender), {
    ...MINOR,
    show: Tender,
  }),
  column(t('金额', 'Amount'), 'money', row => row.amount),
  column(t('状态', 'State'), 'text', stateName, { show: row => html`<${Status} of=${row} reload=${reload} />` }),
]

/* After a restore, finance compares each held refund with the bills. */
const isDecidedWithOthers = ({ state, actions, reason }) =>
  state === 'held' && actions.includes('decline') && reason !== 'machine_restored'

const RefundList = {
  props: ['filters'],
  setup({ filters }) {
    const { state, more } = loadList('/refunds?' + new URLSearchParams({ ...filters, limit: DECIDED_MAX }))
    const proposals = load(options => unfinishedProposals(['refund_decision'], options))
    const reload = () => Promise.all([state.reload(), proposals.reload()])

    function table({ items, next }) {
      const held = items.filter(isDecidedWithOthers).slice(0, DECIDED_MAX)
      const n = held.length
      const together = [
        [t(`放行暂缓的 ${n} 笔`, `Release the ${n} held`), () => decide('release', held, reload)],
        [t(`驳回暂缓的 ${n} 笔`, `Decline the ${n} held`), () => decide('decline', held, reload)],
      ]
      const list = html`
        ${proposals.data?.map(p => html`<${Proposal} key=${p.id} of=${p} reload=${reload} />`)}
        <${DataTable}
          id=${row => row.id}
          rows=${items}
          isPartial=${Boolean(next)}
          columns=${columns(reload)}
          empty=${t('没有符合条件的退款。', 'No such refunds.')}
        />
        ${more()}
      `
      return section(
        t('原路退回和总部支付的退款', 'Paid by a gateway or by finance'),
        n > 1 && may('propose') ? together : [],
        list,
      )
    }

    return () => html`<${Part} of=${state}>${{ default: table }}<//>`
  },
}

export function Refunds() {
  const { only, store, number } = route.query
  const chosen = withoutEmpty({ only, store, number })
  const choose = more => go('/refunds', withoutEmpty({ ...chosen, ...more }))
  const filters = () => html`<div class="entries">
    <${Choice}
      label=${t('显示', 'Show')}
      options=${[
        ['', t('全部退款', 'All refunds')],
        ['waiting', t('待财务处理', 'Waiting for finance')],
      ]}
      value=${only}
      choose=${one => choose({ only: one })}
    />
    <${StorePicker}
      label=${t('门店', 'Store')}
      others=${[['', t('全部门店', 'All stores')]]}
      value=${store ?? ''}
      choose=${one => choose({ store: one })}
    />
    <${NumberSearch}
      label=${t('商户单号或小票号', 'Payment or receipt number')}
      value=${number}
      choose=${one => go('/refunds', withoutEmpty({ number: one }))}
    />
  </div>`
  const list = () => html`<${RefundList} key=${JSON.stringify(chosen)} filters=${chosen} />`

  return html`<${Page} title=${t('顾客退款', 'Refunds')} of=${NO_DATA}>${{ filters, default: list }}<//>`
}
