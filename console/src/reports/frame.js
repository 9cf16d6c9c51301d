// What all reports share: loading, the filters, what the figures lack, and the chart and the table of the groups.
import { html, watch } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load } from '../api.js'
import { change, count, day, local, money, percent } from '../format.js'
import { Chart } from '../parts/charts.js'
import { DataTable } from '../parts/data-table.js'
import { Metric, storeColumn } from '../parts/marks.js'
import { regionName, storeName, withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { TransactionsLink } from '../transactions/words.js'
import { Filters, filterQuery, groupedBy, present } from './filters.js'

export const USUAL_GROUPINGS = ['day', 'week', 'month', 'region', 'store']
const BARS_MAX = 20 // of a chart whose groups are no periods

const FORMATS = { money, count, percent }

export const ruleName = rule => (rule === 'points_pay' ? t('积分抵现', 'Paid with points') : rule)
const dates = ({ from, to }) => (from === to ? from : `${from} – ${to}`)
const isPeriod = by => ['day', 'week', 'month'].includes(by)

/* The name of a group, without its rule. */
function groupName(by, row) {
  if (isPeriod(by)) return dates(row)
  if (by === 'store') return storeName(row.store)
  if (by === 'region') return regionName(row.region, row.region_name)
  if (by === 'tender') return word('tender', row.tender)
  if (by === 'rule') return ruleName(row.rule)
  return row[by] ?? t('未提供', 'Not given')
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
  return { store: [store], cashier: [own, store], staff }[by] ?? [own]
}

/* A column for a field of the groups. `more` is as in DataTable. */
export const column = (title, kind, field, more) => ({ title, kind, value: row => row[field], ...more })

/* A main figure, with its change since the preceding range. `of(figures)` returns it. */
export function Compared({ title, kind, report, of }) {
  const [now, before] = [of(report.total), of(report.previous)]
  const shown = FORMATS[kind](before)
  const growth = kind !== 'percent' && before > 0 && now != null ? change(now, before) : null
  const hint = growth
    ? t(`较上期 ${growth}（${shown}）`, `${growth} vs ${shown} before`)
    : t(`上期 ${shown}`, `${shown} before`)
  return html`<${Metric} title=${title} value=${FORMATS[kind](now)} hint=${hint} />`
}

/* Whether a row may lack the latest orders of a store that is offline. If very many are, `behind` names only some. */
export function lacksOrders(report, row) {
  const { stores, complete, behind } = report.coverage
  const store = row.store ?? route.query.store
  const hasUnnamed = stores - complete > behind.length && behind.every(late => late.state !== 'online')
  if (hasUnnamed && !behind.some(late => late.store === store)) return true
  return behind.some(
    late =>
      late.state !== 'online' &&
      (!store || store === late.store) &&
      (!late.since || local(late.since).slice(0, 10) <= (row.to ?? report.to)),
  )
}

/* One figure of each group beside that of the preceding range. `of(figures)` returns it. */
export function GroupChart({ report: { by, groups }, title, kind, of }) {
  const rows = isPeriod(by) ? groups : groups.toSorted((a, b) => of(b) - of(a)).slice(0, BARS_MAX)
  const series = [{ name: title, values: rows.map(of) }]
  if (rows.some(row => row.previous))
    series.push({ name: t('上期', 'Preceding range'), values: rows.map(row => row.previous && of(row.previous)) })
  const labels = rows.map(row => barName(by, row))
  if (rows.length === 0) return null
  return html`<${Chart} title=${title} labels=${labels} series=${series} kind=${kind} hasNames=${!isPeriod(by)} />`
}

/* The filters of the transactions behind a report, or behind one of its groups. */
function transactionsOf(report, kind, row = {}) {
  const { from = report.from, to = report.to, store = route.query.store, cashier, tender } = row
  return present({ from, to, store, region: !store && (row.region ?? route.query.region), cashier, tender, kind })
}

/* Transactions cannot be filtered by an article. */
function opener(report, kind) {
  if (!kind || ['category', 'sku'].includes(report.by)) return null
  return row => go('/transactions', transactionsOf(report, kind, row))
}

/* The table of the groups, below the chart in its slot. With `kinds`, it leads to the transactions of these kinds. */
export const Groups = ({ report, name, columns, kinds }, { slots }) => html`<section class="card groups">
  <h2>${groupedBy(report.by)}</h2>
  ${slots.default?.()}
  <${DataTable}
    id=${row => JSON.stringify([row.from, row.region, row.store, row[report.by], row.rule])}
    rows=${report.groups}
    columns=${[...groupColumns(report.by), ...columns]}
    open=${opener(report, kinds)}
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

async function read(name, options) {
  const [report, regions] = await Promise.all([
    withNames(get(`/reports/${name}?${filterQuery()}`, options), options),
    may('stores') ? get('/regions', options) : { items: [] },
  ])
  return { ...report, regions: regions.items }
}

/* Makes the screen of a report. `name` is the end of its path, and `Body` is a component that gets it as `report`,
 * and a function `reload`. `OwnFilters` replaces the usual filters. */
export const reportScreen = ({ name, title, groupings = USUAL_GROUPINGS, OwnFilters = Filters, Body }) => ({
  setup() {
    const path = route.path
    const state = load(options => read(name, options), { isCostly: true })
    watch(filterQuery, () => {
      if (route.path !== path) return
      // The old figures must not stand below the new filters.
      Object.assign(state, { data: null, error: null })
      state.reload()
    })
    const compared = ({ previous_from: from, previous_to: to }) =>
      t(`上期：${dates({ from, to })}`, `Compared with ${dates({ from, to })}`)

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
