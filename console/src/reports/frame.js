// What all reports share: loading, the filters, what the figures lack, and the chart and the table of the groups.
import { html, watch } from '../libraries.js'
import { said, t, word } from '../language.js'
import { get, load } from '../api.js'
import { count, day, local, money, percent, signed } from '../format.js'
import { Chart } from '../parts/charts.js'
import { DataTable } from '../parts/data-table.js'
import { Change, Metric, storeColumn, versusLastWeek } from '../parts/marks.js'
import { regionName, storeName, withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { TransactionsLink } from './transactions/words.js'
import { Filters, change, filterQuery, groupedBy, present } from './filters.js'

export const USUAL_GROUPINGS = ['day', 'week', 'month', 'region', 'store']
const BARS_MAX = 20 // of a chart whose groups are no periods

const FORMATS = { money, count, percent }

export const ruleName = row => (row.rule_name ? said(row.rule_name) : notGiven())
const notGiven = () => t('未提供', 'Not given')
const previousPeriod = () => t('上期', 'Previous period')
const dates = ({ from, to }) => (from === to ? from : `${from} – ${to}`)
const isPeriod = by => ['day', 'week', 'month'].includes(by)

/* The name of a group, without its rule. */
function groupName(by, row) {
  if (isPeriod(by)) return dates(row)
  if (by === 'store') return storeName(row.store)
  if (by === 'region') return regionName(row.region, row.region_name)
  if (by === 'tender') return word('tender', row.tender)
  if (by === 'rule') return ruleName(row)
  if (by === 'hour') return `${String(row.hour).padStart(2, '0')}:00`
  if (by === 'staff') return row.staff
  if (by === 'cashier') return row.cashier_name ?? row.cashier ?? notGiven()
  return row[by] ? said(row[`${by}_name`]) : notGiven()
}

function barName(by, row) {
  if (by === 'month') return row.from.slice(0, 7)
  return isPeriod(by) ? day(row.from) : groupName(by, row)
}

/* The first columns of a table of groups. */
export function groupColumns(by) {
  const own = { title: word('grouping', by), kind: 'text', value: row => groupName(by, row) }
  const store = storeColumn(row => row.store)
  const staff = [column(t('姓名', 'Name'), 'text', 'staff_name'), { ...own, title: t('工号', 'Staff no.') }, store]
  const sku = [{ ...own, saved: [own, column(t('编码', 'SKU'), 'text', 'sku')] }]
  return { store: [store], cashier: [own, store], staff, sku }[by] ?? [own]
}

/* A column for a field of the groups. `more` is as in DataTable. */
export const column = (title, kind, field, more) => ({ title, kind, value: row => row[field], ...more })

/* A main figure, with its change since the compared range. `of(figures)` returns it. An unfinished day is not set
 * against a whole one. `todayField` names the figure in the API's `comparison`, if Today has it too. */
export function Compared({ title, kind, report, of, isCost, todayField }) {
  const [now, before] = [of(report.total), of(report.previous)]
  const isFair = !report.is_unfinished || report.previous_until || report.from < report.to
  const hasChange = isFair && kind !== 'percent' && before > 0 && now != null
  const hint =
    report.comparison && todayField
      ? versusLastWeek(report.comparison, todayField)
      : [
          hasChange && html`<${Change} now=${now} before=${before} isCost=${isCost} />`,
          before != null && ` ${previousPeriod()} ${FORMATS[kind](before)}`,
        ]
  return html`<${Metric} title=${title} value=${FORMATS[kind](now)} hint=${hint} />`
}

/* The columns that compare a `field` of the groups, if these are compared. They sort from the largest fall. The
 * parameter `sort` of the page's address may name one of them. */
export function comparedColumns(report, kind, field, title, isCost) {
  const before = row => row.previous?.[field]
  const growth = row => (before(row) > 0 ? (row[field] - before(row)) / before(row) : null)
  const inPercent = row => growth(row) && Math.round(1000 * growth(row)) / 10
  if (!report.groups.some(row => row.previous)) return []
  return [
    { title, kind, minor: true, value: before },
    kind === 'money' && {
      title: t('增减额', 'Difference'),
      sort: 'difference',
      kind,
      minor: true,
      isAscending: true,
      value: row => difference(report, row, x => x[field]),
      show: row => signed(difference(report, row, x => x[field])),
    },
    {
      title: t('增减', 'Change'),
      sort: 'change',
      kind: 'count',
      isAscending: true,
      value: growth,
      show: row => html`<${Change} now=${row[field]} before=${before(row)} isCost=${isCost} />`,
      saved: [{ title: t('增减（%）', 'Change (%)'), kind: 'count', value: inPercent }],
    },
  ].filter(Boolean)
}

/* A period without a comparison is not compared. Any other group then had nothing. */
function difference({ by }, row, of) {
  if (row.previous) return of(row) - of(row.previous)
  return isPeriod(by) ? null : of(row)
}

const offlineDays = new WeakMap()

/* Maps each offline store of a report's coverage to its first day that may lack orders, or to '' for all days. Each
 * cell of a table asks for it, so it is computed once. */
function offlineSince(coverage) {
  if (!offlineDays.has(coverage)) {
    const offline = coverage.behind.filter(late => late.state !== 'online')
    const days = offline.map(({ store, since }) => [store, since ? local(since).slice(0, 10) : ''])
    offlineDays.set(coverage, new Map(days))
  }
  return offlineDays.get(coverage)
}

/* Whether a row may lack the latest orders of a store that is offline. If very many are, `behind` names only some. */
export function lacksOrders(report, row) {
  const { stores, complete, behind } = report.coverage
  const store = row.store ?? route.query.store
  const lastDay = row.to ?? report.to
  const since = offlineSince(report.coverage)
  if (since.has(store)) return since.get(store) <= lastDay
  if (stores - complete > behind.length && since.size === behind.length) return true
  return !store && [...since.values()].some(day => day <= lastDay)
}

/* Of too many groups, those that have fallen and risen most; or the largest, if there is nothing to compare. */
function charted(report, of) {
  const { by, groups } = report
  if (isPeriod(by) || by === 'hour') return { rows: groups }
  const largest = [...groups].sort((a, b) => of(b) - of(a))
  if (groups.length <= BARS_MAX) return { rows: largest }
  if (!groups.some(row => row.previous && of(row.previous)))
    return { rows: largest.slice(0, BARS_MAX), note: t(`最大的 ${BARS_MAX} 项`, `The ${BARS_MAX} largest`) }
  const rising = [...groups].sort((a, b) => difference(report, a, of) - difference(report, b, of))
  const half = BARS_MAX / 2
  return {
    rows: [...rising.slice(0, half), ...rising.slice(-half)],
    note: t(`较上期最差和最好的各 ${half} 项`, `The ${half} lowest and the ${half} highest changes`),
  }
}

/* One figure of each group beside that of the compared range. `of(figures)` returns it. */
export function GroupChart({ report, title, kind, of }) {
  const { by } = report
  const { rows, note } = charted(report, of)
  const series = [{ name: title, values: rows.map(of) }]
  const name = by === 'day' ? t('上期（星期相同）', 'Same weekday before') : previousPeriod()
  if (rows.some(row => row.previous)) series.push({ name, values: rows.map(row => row.previous && of(row.previous)) })
  const labels = rows.map(row => barName(by, row))
  const hasNames = !isPeriod(by) && by !== 'hour'
  if (rows.length === 0) return null
  return html`<div>
    <${Chart} title=${title} labels=${labels} series=${series} kind=${kind} hasNames=${hasNames} />
    ${note && html`<p class="hint">${note}</p>`}
  </div>`
}

/* The filters of the transactions behind a report, or behind one of its groups. */
function transactionsOf(report, kind, row = {}) {
  const { from = report.from, to = report.to, store = route.query.store, cashier, tender } = row
  return present({ from, to, store, region: !store && (row.region ?? route.query.region), cashier, tender, kind })
}

/* A region's row opens its stores, and a store's row that store's report with the filters `inStore`. Other rows open
 * their transactions, but these cannot be filtered by an hour or an article. */
function opener(report, kind, inStore) {
  if (report.by === 'region') return row => row.region && change({ region: row.region, by: 'store' })
  if (report.by === 'store') return row => change({ store: row.store, region: '', by: '', sort: '', ...inStore })
  if (!kind || ['hour', 'category', 'sku'].includes(report.by)) return null
  return row => go('/transactions', transactionsOf(report, kind, row))
}

/* An address that sorts the table asks for its first rows, which are below the figures and the chart. */
const showAnswer = ({ el }) => route.query.sort && el.querySelector('.data')?.scrollIntoView({ block: 'start' })

/* The table of the groups, below the chart in its slot. With `kinds`, it leads to the transactions of these kinds. */
export const Groups = ({ report, name, columns, kinds, inStore }, { slots }) => html`<section
  class="card groups"
  onVnodeMounted=${showAnswer}
>
  <h2>${groupedBy(report.by)}</h2>
  ${slots.default?.()}
  <${DataTable}
    id=${row => JSON.stringify([row.from, row.region, row.store, row[report.by], row.rule])}
    rows=${report.groups}
    columns=${[...groupColumns(report.by), ...columns]}
    open=${opener(report, kinds, inStore)}
    sortedBy=${route.query.sort}
    file=${`${name}-${report.from}-${report.to}`}
    empty=${t('这段时间没有数据，请换一个日期范围或门店。', 'Nothing in these days. Choose other days or stores.')}
  />
  ${kinds && html`<p class="save"><${TransactionsLink} filters=${transactionsOf(report, kinds)} /></p>`}
</section>`

function Gaps({ report: { unsummed_count: unsummed, quarantined_count: quarantined, group_count: all, groups } }) {
  const notes = [
    unsummed > 0 &&
      t(
        `还有 ${count(unsummed)} 条已入账流水正在汇总，尚未计入。请稍后刷新。`,
        `HQ is still summing booked entries, so the figures lack ${count(unsummed)} of them. Reload in a while.`,
      ),
    quarantined > 0 &&
      t(
        `有 ${count(quarantined)} 条流水被隔离，处理后才会计入。`,
        `Entries in quarantine, which count only once they are repaired: ${count(quarantined)}.`,
      ),
    all > groups.length &&
      t(
        `共 ${count(all)} 行，表格只列出前 ${count(groups.length)} 行。请缩小范围，或用 tribctl report 导出全部。`,
        `The table has the first ${count(groups.length)} of ${count(all)} rows. ` +
          'Narrow the filters, or export all with tribctl report.',
      ),
  ]
  return notes.filter(Boolean).map(note => html`<p class="note warning">${note}</p>`)
}

/* What the report is compared with, and how much of the last of those days counts. */
function compared({ previous_from: from, previous_to: to, previous_until: until, is_unfinished: isUnfinished, by }) {
  const range = t(`上期：${dates({ from, to })}`, `Compared with ${dates({ from, to })}`)
  if (!isUnfinished) return range
  if (!until) return range + t('（最后一天按全天计）', ', including all of the last day')
  const rows = ['tender', 'cashier', 'category', 'sku'].includes(by)
    ? t('；表中各行按全天计', '; the rows have all of that day')
    : ''
  return range + t(`（最后一天计至 ${until}${rows}）`, `, until ${until} on the last day${rows}`)
}

async function read(name, by, options) {
  const query = new URLSearchParams(filterQuery())
  if (by && !query.has('by')) query.set('by', by)
  const [report, regions] = await Promise.all([
    withNames(get(`/reports/${name}?${query}`, options), options),
    may('stores') ? get('/regions', options) : { items: [] },
  ])
  return { ...report, regions: regions.items }
}

/* Makes the screen of a report. `name` is the end of its path, and `Body` is a component that gets it as `report`,
 * and a function `reload`. `OwnFilters` replaces the usual filters. `by` replaces the API's default grouping. */
export const reportScreen = ({ name, title, by, groupings = USUAL_GROUPINGS, OwnFilters = Filters, Body }) => ({
  setup() {
    const path = route.path
    const state = load(options => read(name, by, options), { isCostly: true })
    watch(filterQuery, () => {
      if (route.path !== path) return
      // The old figures must not stand below the new filters.
      Object.assign(state, { data: null, error: null })
      state.reload()
    })

    return () =>
      html`<${Page} title=${title()} of=${state}>
        ${{
          filters: report => html`<${OwnFilters} report=${report} groupings=${groupings} />`,
          default: report => html`
            <${Gaps} report=${report} />
            <p class="hint">${compared(report)}</p>
            <${Body} report=${report} reload=${state.reload} />
          `,
        }}
      <//>`
  },
})
