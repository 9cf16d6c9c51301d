// The Audit log screen: who has done what, newest first. The address has its filters.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { get, getPages, load } from '../api.js'
import { local } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { callInWords, detailsInWords, outcome } from '../parts/log-words.js'
import { State } from '../parts/marks.js'
import { ADMIN, userName, withNames } from '../parts/names.js'
import { More, Page } from '../parts/page.js'
import { Choice, StoreChoice } from '../reports/filters.js'
import { go, route } from '../route.js'
import { may } from '../session.js'

const PAGE_ITEMS = 100
const PERIODS = [1, 7, 30, 90, 365]

/* The filters that have a value. */
const filters = changes =>
  Object.entries({ ...route.query, ...changes }).filter(
    ([name, value]) => ['user', 'store', 'days'].includes(name) && value,
  )

/* The value and the handler of one filter's list. */
const filter = name => ({ value: route.query[name], choose: value => go('/log', filters({ [name]: value })) })

const period = days => (days === 1 ? t('最近 24 小时', 'Last 24 hours') : t(`最近 ${days} 天`, `Last ${days} days`))

const Filters = ({ users }) => html`<${Choice}
    ...${filter('user')}
    label=${t('用户', 'User')}
    options=${[['', t('所有用户', 'All users')], ...[ADMIN, ...users].map(name => [name, userName(name)])]}
  />
  <${StoreChoice} ...${filter('store')} />
  <${Choice}
    ...${filter('days')}
    label=${t('时间范围', 'Period')}
    options=${[['', t('全部时间', 'All time')], ...PERIODS.map(days => [String(days), period(days)])]}
  />`

function accountsInWords({ accounts }) {
  if (accounts.length === 1) return t('账户 ', 'Account ') + accounts[0].slice(0, 8)
  return accounts.length > 1 ? t(`${accounts.length} 个账户`, `${accounts.length} accounts`) : ''
}

const details = row => [detailsInWords(row), accountsInWords(row)].filter(Boolean).join(' · ')

const Action = ({ row }) => html`<span>
  ${callInWords(row)}
  <small>
    ${
      row.accounts.length === 1 && may('cards')
        ? html`<a class="inline" href=${'#/cards?account=' + row.accounts[0]}>${details(row)}</a>`
        : details(row)
    }
  </small>
  ${row.reason && html`<small class="phone-only">${row.reason}</small>`}
</span>`

const columns = () => [
  { title: t('时间', 'Time'), kind: 'text', value: row => local(row.at) },
  { title: t('用户', 'User'), kind: 'text', value: row => userName(row.by, row.staff_name) },
  { title: t('IP 地址', 'IP address'), kind: 'text', minor: true, value: row => row.from },
  {
    title: t('操作', 'Action'),
    kind: 'text',
    value: callInWords,
    show: row => html`<${Action} row=${row} />`,
    saved: [
      { title: t('操作', 'Action'), kind: 'text', value: callInWords },
      { title: t('详情', 'Details'), kind: 'text', value: details },
    ],
  },
  {
    title: t('结果', 'Result'),
    kind: 'text',
    value: outcome,
    show: row => (row.status >= 400 ? html`<${State} of="warning" as=${outcome(row)} />` : outcome(row)),
  },
  { title: t('原因', 'Reason'), kind: 'text', minor: true, value: row => row.reason ?? '' },
]

/* HQ logs a read before it answers, so the answer has its own call, which has no result yet. */
const isThisRead = (row, log) => row === log.items[0] && row.call === 'GET /v1/log' && row.status === null

const List = {
  props: ['query'],
  setup(props) {
    let pages = 1

    async function read(options) {
      const path = `/log?order=newest&limit=${PAGE_ITEMS}` + (props.query && '&' + props.query)
      const [log, users] = await Promise.all([getPages(path, pages, options), get('/users', options)])
      return {
        ...log,
        items: log.items.filter(row => !isThisRead(row, log)),
        users: users.items.map(({ name }) => name),
      }
    }

    // Each read is logged itself, so the page does not refresh.
    const state = load(options => withNames(read(options), options), { isCostly: true })

    function showMore() {
      pages++
      state.reload()
    }

    return () =>
      html`<${Page} title=${t('操作日志', 'Audit log')} of=${state}>
        ${{
          actions: ({ users }) => html`<${Filters} users=${users} />`,
          default: ({ items, next }) => html`<section class="card log">
            <${DataTable}
              id=${row => row.id}
              rows=${items}
              columns=${columns()}
              file="log"
              empty=${t('没有符合条件的记录。', 'No records match.')}
            />
            ${next && html`<${More} show=${showMore} />`}
          </section>`,
        }}
      <//>`
  },
}

export function AuditLog() {
  const query = new URLSearchParams(filters()).toString()
  return html`<${List} key=${query} query=${query} />`
}
