// The counters' shifts: what each drawer should have had, what was counted, and the cash that was put in or taken out.
import { html, ref } from '../libraries.js'
import { t, word } from '../language.js'
import { getAll, load } from '../api.js'
import { local, moment, money, signed } from '../format.js'
import { CareFilter } from '../parts/care-filter.js'
import { DataTable } from '../parts/data-table.js'
import { State, storeColumn } from '../parts/marks.js'
import { withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { Range, StoreChoice, change, present } from '../reports/filters.js'
import { route } from '../route.js'

const FIRST_ROWS = 100
const WEEK_MS = 6 * 86_400_000

/* The host has shown the cashier another amount than HQ has computed from the booked entries. */
const isDisputed = row => row.state === 'closed' && row.host_expected !== row.expected

const isRecounted = row => row.first_counted !== null

const needsCare = row => row.state === 'abandoned' || isDisputed(row) || isRecounted(row) || Boolean(row.difference)

/* A state of marks.js for its look, and the words. */
function stateOf(row) {
  if (row.state === 'open') return ['open', word('shift_state', row.state)]
  if (row.state === 'abandoned') return ['late', word('shift_state', row.state)]
  if (isDisputed(row)) return ['incomplete', t('与主机不符', 'Host disagrees')]
  if (row.difference === 0) return ['matched', t('账实相符', 'No difference')]
  return ['differs', row.difference < 0 ? t('短款', 'Short') : t('长款', 'Over')]
}

const text = (title, value, more) => ({ title, kind: 'text', value, ...more })
const time = (title, name) => text(title, row => row[name] && local(row[name]), { show: row => moment(row[name]) })
const employee = (title, name) => text(title, row => row[`${name}_name`] ?? row[name], { minor: true })
const amount = (title, name, more) => ({ title, kind: 'money', value: row => row[name], ...more })
const lane = () => text(t('收银台', 'Lane'), row => String(row.lane), { minor: true })

/* A file has all parts of the expected amount. */
const expectedParts = () => [
  amount(t('备用金', 'Float'), 'float'),
  amount(t('现金消费', 'Cash sales'), 'sales', { total: true }),
  amount(t('现金充值', 'Cash top-ups'), 'top_ups', { total: true }),
  amount(t('现金退款', 'Cash refunds'), 'refunds', { total: true }),
  amount(t('存入', 'Cash in'), 'cash_in', { total: true }),
  amount(t('取出', 'Cash out'), 'cash_out', { total: true }),
  amount(t('应有现金', 'Expected'), 'expected'),
  amount(t('主机显示的应有现金', 'Expected by the host'), 'host_expected'),
]

const recountColumns = () => [
  amount(t('首次清点', 'First count'), 'first_counted'),
  employee(t('重新清点人', 'Recounted by'), 'recounted_by'),
]

const shiftColumns = rows => [
  storeColumn(row => row.store),
  lane(),
  time(t('开班', 'Opened'), 'opened_at'),
  employee(t('开班人', 'Opened by'), 'opened_by'),
  { ...time(t('交班', 'Closed'), 'closed_at'), minor: true },
  employee(t('交班人', 'Closed by'), 'closed_by'),
  text(t('状态', 'Status'), row => stateOf(row)[1], {
    show: row => html`<${State} of=${stateOf(row)[0]} as=${stateOf(row)[1]} />`,
  }),
  amount(t('应有现金', 'Expected'), 'expected', { minor: true, saved: expectedParts() }),
  ...(rows.some(isRecounted) ? recountColumns() : []),
  amount(t('实点现金', 'Counted'), 'counted', { minor: true }),
  amount(t('差额', 'Difference'), 'difference', { total: true, show: row => signed(row.difference) }),
]

const movementColumns = () => [
  storeColumn(row => row.store),
  lane(),
  time(t('时间', 'Time'), 'at'),
  employee(t('员工', 'Employee'), 'staff'),
  employee(t('授权人', 'Approved by'), 'approved_by'),
  text(t('原因', 'Reason'), row => row.reason),
  {
    title: t('金额', 'Amount'),
    kind: 'money',
    total: true,
    value: row => (row.action === 'cash_in' ? row.amount : -row.amount),
  },
]

const Disputes = ({ rows }) =>
  rows.map(
    row => html`<p class="note warning">
      ${t(
        `班次 ${row.shift}：主机显示应有 ${money(row.host_expected)}，按已入账流水应为 ${money(row.expected)}。` +
          '请检查该店是否有被隔离或迟到的流水。',
        `Shift ${row.shift}: the host expected ${money(row.host_expected)}, but the booked entries give ` +
          `${money(row.expected)}. Look for quarantined or late entries of this store.`,
      )}
    </p>`,
  )

const Tables = ({ shifts, movements }) => html`
  <${Disputes} rows=${shifts.filter(isDisputed).slice(0, 3)} />
  <section class="card shifts">
    <h2>${t('班次', 'Shifts')}</h2>
    <p class="hint">
      ${t(
        '应有现金由总部根据流水计算，导出的文件中有各项明细。交班前更换了主机的班次显示为“已中断”。',
        'HQ computes the expected cash from the entries; an export has its parts. ' +
          'A shift is abandoned if its host was replaced before the count.',
      )}
    </p>
    <${DataTable}
      id=${row => row.shift}
      rows=${shifts}
      firstRows=${FIRST_ROWS}
      file="shifts"
      empty=${t('没有符合条件的班次。', 'No shift matches.')}
      columns=${shiftColumns(shifts)}
    />
  </section>
  <section class="card cash-movements">
    <h2>${t('现金存取', 'Cash in and out')}</h2>
    <${DataTable}
      id=${row => row.txn}
      rows=${movements}
      firstRows=${FIRST_ROWS}
      file="cash-movements"
      empty=${t('这段时间没有现金存取。', 'No cash was put in or taken out on these days.')}
      columns=${movementColumns()}
    />
  </section>
`

const List = {
  props: ['filters'],
  setup({ filters }) {
    const care = ref(false)
    const lists = load(async options => {
      const read = path => getAll(`${path}?${new URLSearchParams(filters)}`, options)
      const [shifts, movements] = await withNames(Promise.all(['/shifts', '/cash-movements'].map(read)), options)
      return Object.freeze({ ...shifts, movements: movements.items })
    })
    return () => html`<${Page} title=${t('交班', 'Shifts')} of=${lists}>
      ${{
        filters: () => html`<div class="report-filters">
          <${Range} report=${filters} />
          <${StoreChoice} value=${filters.store ?? ''} choose=${store => change({ store })} />
          <${CareFilter} care=${care} />
        </div>`,
        default: ({ items, movements }) =>
          html`<${Tables} shifts=${care.value ? items.filter(needsCare) : items} movements=${movements} />`,
      }}
    <//>`
  },
}

export function Shifts() {
  const dayAt = ms => local(new Date(ms).toISOString()).slice(0, 10)
  const { from = dayAt(Date.now() - WEEK_MS), to = dayAt(Date.now()), store } = route.query
  const filters = present({ from, to, store })
  return html`<${List} key=${JSON.stringify(filters)} filters=${filters} />`
}
