// Renewals 自动续费: their screen, one member's subscriptions with their notices and attempts, and the cancellation.
import { html } from '../libraries.js'
import { nameIn, t, word } from '../language.js'
import { get, load } from '../api.js'
import { local, money } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { NO_DATA, Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { Choice } from '../reports/filters.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { stateColumn } from '../marketing/messages.js'
import {
  MINOR,
  accountColumn,
  change,
  column,
  loadList,
  openCrmForm,
  section,
  timeColumn,
  withoutEmpty,
} from '../parts/crm.js'
import { RenewalSetup } from './renewal-setup.js'

const outcomeOf = row => (row.outcome ? word('renewal_outcome', row.outcome) : '—')
const reasonOf = row => (row.reason ? word('renewal_reason', row.reason) : '—')

const listColumns = () => [
  accountColumn(),
  column(t('方案', 'Plan'), 'text', row => nameIn(row, 'plan'), MINOR),
  column(t('扣款方式', 'Method'), 'text', row => word('renewal_method', row.method), MINOR),
  column(t('价格', 'Price'), 'money', row => row.amount, MINOR),
  column(t('状态', 'State'), 'text', row => word('renewal_state', row.state)),
  column(t('下次扣款日', 'Next charge'), 'text', row => row.due_on ?? '—'),
  timeColumn(t('最近扣款', 'Last attempt'), row => row.attempted_at, MINOR),
  column(t('扣款结果', 'Outcome'), 'text', outcomeOf, MINOR),
  column(t('原因', 'Reason'), 'text', reasonOf),
]

/* Only a whole list can be saved, because a file would not show that rows are missing. */
const RenewalList = {
  props: ['view'],
  setup({ view }) {
    const { state, more } = loadList('/crm/renewals?' + new URLSearchParams(withoutEmpty({ view, limit: 1000 })))
    const table = ({ items, next }) => html`
      <${DataTable}
        id=${row => row.id}
        rows=${items}
        isPartial=${Boolean(next)}
        file=${next ? null : 'renewals-' + (view || 'all')}
        columns=${listColumns()}
        empty=${t('暂无这类自动续费。', 'No such renewals.')}
      />
      ${more()}
    `

    return () => html`<${Part} of=${state}>${{ default: table }}<//>`
  },
}

export function Renewals() {
  const { view } = route.query
  const filters = html`<div class="entries">
    <${Choice}
      label=${t('显示', 'Show')}
      options=${[
        ['', t('全部', 'All')],
        ['due', t('7 天内扣款', 'Due in 7 days')],
        ['paid', t('已扣款', 'Paid')],
        ['failed', t('扣款失败', 'Failed')],
        ['pending', t('处理中', 'Pending')],
        ['cancelled', t('已取消或终止', 'Cancelled or ended')],
      ]}
      value=${view}
      choose=${one => go('/renewals', withoutEmpty({ view: one }))}
    />
  </div>`
  const list = () => html`<${RenewalSetup} />
  <section class="card crm">
    ${filters}
    <${RenewalList} key=${view} view=${view} />
  </section>`

  return html`<${Page} title=${t('自动续费', 'Renewals')} of=${NO_DATA}>${{ default: list }}<//>`
}

const cancel = ({ account, id }, reload) =>
  openCrmForm({
    title: () => t('取消自动续费', 'Cancel the renewal'),
    effect: () =>
      t(
        '此后不再扣款，已付费的期限不变，也不退款。只有会员本人才能重新开通。',
        'Nothing more is charged. The paid period stays, and is not refunded. Only the member can subscribe again.',
      ),
    submit: () =>
      change(`/crm/accounts/${encodeURIComponent(account)}/renewals/${encodeURIComponent(id)}/cancel`, {}, reload),
  })

function Subscription(one) {
  const facts = [
    [
      t('状态', 'State'),
      [word('renewal_state', one.state), one.reason && reasonOf(one), one.ended_by].filter(Boolean).join(' · '),
    ],
    [t('方案', 'Plan'), `${nameIn(one, 'plan')} · ${money(one.amount)} · ${word('renewal_method', one.method)}`],
    [t('开通时间', 'Agreed at'), local(one.agreed_at)],
    one.ended_at ? [t('终止时间', 'Ended at'), local(one.ended_at)] : [t('下次扣款日', 'Next charge'), one.due_on],
  ]
  const attempts = [
    timeColumn(t('扣款时间', 'Attempt'), row => row.at),
    column(t('商户单号', 'Number'), 'text', row => row.number ?? '—', MINOR),
    column(t('金额', 'Amount'), 'money', row => row.amount),
    column(t('扣款结果', 'Outcome'), 'text', outcomeOf),
    column(t('原因', 'Reason'), 'text', reasonOf),
  ]
  const notices = [
    timeColumn(t('通知时间', 'Notice'), row => row.ended_at ?? row.created_at),
    column(t('内容', 'About'), 'text', row => word('renewal_notice', row.template)),
    stateColumn(),
  ]
  const table = (rows, columns, empty) =>
    html`<${DataTable} id=${row => rows.indexOf(row)} rows=${rows} columns=${columns} firstRows=${6} empty=${empty} />`

  return html`<div key=${one.id}>
    <dl class="facts wide">
      ${facts.map(([name, value]) => html`<dt>${name}</dt><dd>${value || '—'}</dd>`)}
    </dl>
    ${table(one.attempts, attempts, t('暂无扣款记录。', 'No attempts.'))}
    ${table(one.notices, notices, t('暂无通知。', 'No notices.'))}
  </div>`
}

/* Returns the member's three newest subscriptions, with one that has not ended first. */
async function readSubscriptions(account, options) {
  const { items } = await get('/crm/renewals?' + new URLSearchParams({ account, limit: 1000 }), options)
  const key = one => `${Number(one.state !== 'ended')} ${one.agreed_at}`
  const newest = items.sort((a, b) => key(b).localeCompare(key(a))).slice(0, 3)
  return Promise.all(newest.map(one => get('/crm/renewals/' + encodeURIComponent(one.id), options)))
}

export const MemberRenewals = {
  props: ['account'],
  setup({ account }) {
    const state = load(options => readSubscriptions(account, options), { isCostly: true })
    const content = all =>
      all.length > 0 ? all.map(Subscription) : html`<p class="nothing">${t('未开通。', 'No subscription.')}</p>`

    return () => {
      const open = may('change_cards') && state.data?.find(one => one.state !== 'ended')
      return section(
        t('自动续费', 'Automatic renewal'),
        [open && [t('取消自动续费', 'Cancel the renewal'), () => cancel(open, state.reload)]],
        html`<${Part} of=${state}>${{ default: content }}<//>`,
      )
    }
  },
}
