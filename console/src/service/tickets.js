// Tickets 工单: members' feedback and complaints, with support's replies. Also each store's scores in surveys.
import { html } from '../libraries.js'
import { t, word, wordOptions } from '../language.js'
import { local, percent } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { State } from '../parts/marks.js'
import { storeName, userName } from '../parts/names.js'
import { NO_DATA, Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { actionsColumn } from '../parts/row-actions.js'
import { Choice, StoreChoice } from '../reports/filters.js'
import { go, route } from '../route.js'
import { may, user } from '../session.js'
import { MINOR, accountColumn, change, column, loadList, openCrmForm, section, withoutEmpty } from '../parts/crm.js'

const LATE_MS = 48 * 3_600_000

/* What to do about a ticket that has no text. */
const ADVICE = {
  access: ({ messages }) =>
    messages[0]?.author !== null &&
    t(
      '提交人只验证了手机号，未能登录，也看不到回复。号码可能已换了机主，请致电核实身份后再重设密码。',
      'Its author has only shown that they have the number, and cannot sign in or read a reply. ' +
        'The number may have a new owner, so call it and check who answers before you reset the PIN.',
    ),
  not_my_account: () =>
    t(
      '此手机号的现任机主表示这不是其账户。请联系会员，更正或删除手机号。',
      'The number’s owner says that this account is not theirs. Reach the member, and correct or clear the number.',
    ),
  erasure: () =>
    t(
      '会员申请删除个人信息。请先核对余额，再在卡页面删除会员资料。',
      'The member asks us to delete their data. Check the balance, and then forget the member on the card’s page.',
    ),
}

const refundAdvice = ({ payment }) =>
  t(
    `会员申请退回在线支付 ${payment}，但无法自助退款。请在卡页面的支付记录中办理。`,
    `The member wants the online payment ${payment} back, and cannot refund it alone. ` +
      'Refund it among the payments on the card’s page.',
  )

const subject = ({ kind, score }) => word('ticket', kind) + (score ? t(`：${score} 分`, `: ${score} of 5`) : '')

const Conversation = ({ of: ticket }) => html`<div class="free-text">
  <b>${subject(ticket)}</b>
  <small>#${ticket.id} · ${local(ticket.opened_at)}</small>
  <p>${ticket.payment ? refundAdvice(ticket) : ADVICE[ticket.kind]?.(ticket)}</p>
  ${ticket.messages.map(
    ({ at, author, text }) => html`<p>
      <small>${local(at)} · ${author ? userName(author) : t('会员', 'Member')}</small>
      ${text ?? t('（无法解密）', '(cannot be decrypted)')}
    </p>`,
  )}
</div>`

function TicketState({ of: ticket }) {
  const isLate = ticket.state === 'open' && Date.now() - Date.parse(ticket.waits_since) > LATE_MS
  const look = { open: isLate ? 'late' : 'open', answered: 'online', closed: 'resolved' }[ticket.state]
  const notes = [isLate && t('超过 48 小时', 'over 48 hours'), ticket.owner && userName(ticket.owner)]
  return html`<span>
    <${State} of=${look} as=${word('ticket_state', ticket.state)} />
    <small>${notes.filter(Boolean).join(' · ')}</small>
  </span>`
}

const pathOf = ticket => `/crm/tickets/${encodeURIComponent(ticket.id)}`

const reply = (ticket, reload) =>
  openCrmForm({
    title: () => t('回复工单', 'Reply to the ticket'),
    effect: () =>
      t(
        '会员可在会员中心看到回复，但看不到您的姓名。回复不能修改。',
        'The member reads the reply on the member’s page, without your name. A reply cannot be changed.',
      ),
    details: () => html`<${Conversation} of=${ticket} />`,
    fields: [
      {
        name: 'text',
        label: () => t('回复', 'Reply'),
        type: 'textarea',
        maxLength: 500,
        isVerbatim: true,
        isRequired: true,
      },
    ],
    submit: ({ text }) => change(`${pathOf(ticket)}/replies`, { text }, reload),
  })

const take = (ticket, reload) =>
  openCrmForm({
    title: () => t('认领工单', 'Take the ticket'),
    effect: () => t('您将成为该工单的负责人。', 'You become the owner of this ticket.'),
    submit: () => change(`${pathOf(ticket)}/take`, {}, reload),
  })

const close = (ticket, reload) =>
  openCrmForm({
    title: () => t('关闭工单', 'Close the ticket'),
    effect: () => t('关闭后，双方都不能再回复。', 'Neither you nor the member can then add to it.'),
    submit: () => change(`${pathOf(ticket)}/close`, {}, reload),
  })

function actions(ticket, reload) {
  if (ticket.state === 'closed') return []
  return [
    ticket.kind !== 'not_my_account' && [t('回复', 'Reply'), () => reply(ticket, reload)],
    ticket.owner !== user.value.name && [t('认领', 'Assign to me'), () => take(ticket, reload)],
    [t('关闭', 'Close'), () => close(ticket, reload)],
  ]
}

const columns = reload => [
  column(t('内容', 'Messages'), 'text', subject, { show: ticket => html`<${Conversation} of=${ticket} />` }),
  column(t('门店', 'Store'), 'text', ticket => (ticket.store ? storeName(ticket.store) : '—'), MINOR),
  column(t('状态', 'State'), 'text', ticket => ticket.state, { show: ticket => html`<${TicketState} of=${ticket} />` }),
  ...(may('change_cards') ? [actionsColumn(subject, ticket => actions(ticket, reload))] : []),
]

export const TicketList = {
  props: ['filters'],
  setup({ filters }) {
    const { state, more } = loadList('/crm/tickets?' + new URLSearchParams(withoutEmpty(filters)))
    const table = ({ items, next }) => html`
      <${DataTable}
        id=${ticket => ticket.id}
        rows=${items}
        isPartial=${Boolean(next)}
        columns=${[...(filters.account || !may('cards') ? [] : [accountColumn()]), ...columns(state.reload)]}
        empty=${t('暂无工单。会员可在会员中心提交意见和投诉。', 'No tickets. Members open them on the member’s page.')}
      />
      ${more()}
    `
    return () => html`<${Part} of=${state}>${{ default: table }}<//>`
  },
}

const Scores = {
  setup() {
    const { state } = loadList('/crm/survey-scores?days=30')
    const table = ({ items }) =>
      html`<${DataTable}
        id=${row => row.store}
        rows=${items}
        firstRows=${10}
        columns=${[
          column(t('门店', 'Store'), 'text', row => storeName(row.store)),
          column(t('评价数', 'Answers'), 'count', row => row.answer_count),
          column(t('满意率（4 分和 5 分）', 'Share of 4 and 5'), 'count', row => row.satisfied_percent, {
            show: row => percent(row.satisfied_count / row.answer_count),
          }),
        ]}
        empty=${t('暂无评价。可用营销活动发起满意度调查。', 'No answers yet. A campaign can send a survey.')}
      />`
    return () =>
      section(
        t('最近 30 天的满意度', 'Surveys of the last 30 days'),
        [],
        html`<${Part} of=${state}>${{ default: table }}<//>`,
      )
  },
}

function Filters({ state, store }) {
  const choose = changed => go('/tickets', withoutEmpty({ state, store, ...changed }))
  const states = wordOptions('ticket_state').map(([name, label]) => [name, label()])
  return html`<div class="entries">
    <${StoreChoice} value=${store} choose=${code => choose({ store: code })} />
    <${Choice}
      label=${t('状态', 'State')}
      options=${[['', t('全部状态', 'All states')], ...states]}
      value=${state}
      choose=${one => choose({ state: one })}
    />
  </div>`
}

export function Tickets() {
  const { state, store } = route.query
  const list = html`
    <${Filters} state=${state} store=${store} />
    <${TicketList} key=${[state, store].join()} filters=${{ state, store }} />
  `
  const content = () => html`
    ${may('stores') && html`<${Scores} />`}
    ${section(t('工单', 'Tickets'), [], list)}
  `
  return html`<${Page} title=${t('会员反馈', 'Feedback')} of=${NO_DATA}>${{ default: content }}<//>`
}

/* The tickets that wait for a reply, under To do. */
export function Complaints() {
  const content = () => html`<section class="card crm"><${TicketList} filters=${{ state: 'open' }} /></section>`
  const actions = () => html`<a href="#/tickets">${t('全部反馈', 'All feedback')}</a>`
  return html`<${Page} title=${t('投诉与反馈', 'Complaints')} of=${NO_DATA}>${{ default: content, actions }}<//>`
}
