// Refunds to payers 原路退款: their list, and the dialogs by which finance ends those that wait.
import { html } from '../libraries.js'
import { t, word } from '../language.js'
import {
  MINOR,
  NO_DATA,
  NumberSearch,
  change,
  column,
  freeText,
  loadList,
  paymentColumn,
  receiptLink,
  section,
  timeColumn,
  withoutEmpty,
} from '../parts/crm.js'
import { local, money } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { storeName, userName } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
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

const stateName = ({ state }) => word('refund_state', state)
const storeOf = ({ store }) => storeName(store ?? 'HQ')

const decide = (action, rows, reload) =>
  openForm({
    title: () => word('refund_action', action),
    effect: EFFECTS[action],
    details: () => html`<ul class="listed-stores" tabindex="0">
      ${rows.map(row => html`<li>${storeOf(row)} · ${money(row.amount)} · ${freeText(row.payment_ref)}</li>`)}
    </ul>`,
    submit: ({ reason }) => change('/crm/refunds/decide', { ids: rows.map(row => row.id), action, reason }, reload),
  })

/* The buttons stand below the state, so that they fit on a phone. */
function Status({ of: row, reload }) {
  const button = action => html`<button type="button" class="link" onClick=${() => decide(action, [row], reload)}>
    ${word('refund_action', action)}
  </button>`
  return html`<span>
    <${State} of=${row.actions.length > 0 ? 'problem' : (MARKS[row.state] ?? 'open')} as=${stateName(row)} />
    ${row.reason && html`<small>${freeText(word('refund_reason', row.reason))}</small>`}
    ${row.decided_by && html`<small>${userName(row.decided_by)}${' '}${freeText(row.note)}</small>`}
    ${may('propose') && html`<span class="row-actions">${row.actions.map(button)}</span>`}
  </span>`
}

function Origin({ txn, kind }) {
  const name = word('refund_kind', kind)
  return txn ? receiptLink(txn, name) : name
}

const Store = row => html`${storeOf(row)}
  <small class="phone-only">${local(row.at)}</small>
  <small class="phone-only">${Origin(row)}</small>
  <small class="phone-only">…${row.payment_ref.slice(-6)}</small>`

const columns = reload => [
  timeColumn(t('时间', 'Time'), row => row.at, MINOR),
  column(t('门店', 'Store'), 'text', storeOf, { show: Store }),
  column(t('来源', 'Origin'), 'text', row => word('refund_kind', row.kind), { ...MINOR, show: Origin }),
  paymentColumn(row => row.payment_ref),
  column(t('金额', 'Amount'), 'money', row => row.amount),
  column(t('状态', 'State'), 'text', stateName, { show: row => html`<${Status} of=${row} reload=${reload} />` }),
]

const RefundList = {
  props: ['filters'],
  setup({ filters }) {
    const { state, more } = loadList('/crm/refunds?' + new URLSearchParams({ ...filters, limit: DECIDED_MAX }))

    function table({ items, next }) {
      const held = items.filter(row => row.state === 'held' && row.kind !== 'online').slice(0, DECIDED_MAX)
      const n = held.length
      const together = [
        [t(`放行暂缓的 ${n} 笔`, `Release the ${n} held`), () => decide('release', held, state.reload)],
        [t(`驳回暂缓的 ${n} 笔`, `Decline the ${n} held`), () => decide('decline', held, state.reload)],
      ]
      const list = html`
        <${DataTable}
          id=${row => row.id}
          rows=${items}
          isPartial=${Boolean(next)}
          columns=${columns(state.reload)}
          empty=${t('没有符合条件的退款。', 'No such refunds.')}
        />
        ${more()}
      `
      return section(t('微信和支付宝退款', 'By WeChat Pay and Alipay'), n > 1 && may('propose') ? together : [], list)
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

  return html`<${Page} title=${t('原路退款', 'Refunds to payers')} of=${NO_DATA}>${{ filters, default: list }}<//>`
}
