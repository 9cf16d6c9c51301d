// Stock: each store's levels with their value, and the deliveries, counts and write-offs that have changed them.
import { html, watch } from '../libraries.js'
import { t, word, wordOptions } from '../language.js'
import { get, load } from '../api.js'
import { count, local, money } from '../format.js'
import { pieces, signedPieces } from '../numbers.js'
import { DataTable } from '../parts/data-table.js'
import { ExportButton } from '../parts/export-button.js'
import { Metric, State, storeColumn } from '../parts/marks.js'
import { withNames } from '../parts/names.js'
import { notifyError } from '../parts/notify.js'
import { More, Page } from '../parts/page.js'
import { go, route } from '../route.js'
import { Choice, Range, Scope, change, present } from '../reports/filters.js'
import { column } from '../reports/frame.js'

const MOVEMENTS = '/stock/movements'
const OF_ORDERS = ['sale', 'redemption', 'return']

const articleName = row => t(row.name, row.name_en ?? row.name) ?? row.sku

/* A screen for a list whose path is that of its call. `filters` names the parameters of its address. */
function listScreen({ path, file, title, filters, Filters, Body }) {
  const query = () =>
    new URLSearchParams(present(Object.fromEntries(filters.map(name => [name, route.query[name]])))).toString()

  async function read(options) {
    const asked = query()
    const [page, regions] = await Promise.all([
      withNames(get(`${path}?${asked}`, options), options),
      get('/regions', options),
    ])
    return { ...page, query: asked, regions: regions.items }
  }

  async function readMore(list) {
    const cursor = list.next
    const page = await get(`${path}?${list.query}${list.query && '&'}cursor=${cursor}`).catch(
      error => void notifyError(error),
    )
    if (page && list.next === cursor) Object.assign(list, { items: list.items.concat(page.items), next: page.next })
  }

  const unsummed = list => html`<p class="note warning">
    ${t(
      `还有 ${count(list.unsummed_count)} 条流水尚未计入，请稍后刷新。`,
      `Entries that are not in these figures yet: ${count(list.unsummed_count)}. Reload in a moment.`,
    )}
  </p>`

  return {
    setup() {
      const state = load(read, { isCostly: true })
      watch(query, () => {
        if (route.path !== path) return
        Object.assign(state, { data: null, error: null })
        state.reload()
      })
      return () => html`<${Page} title=${title()} of=${state}>
        ${{
          filters: list => html`<${Filters} list=${list} />`,
          actions: list =>
            list.items.length > 0 && html`<${ExportButton} path=${`${path}/export?${list.query}`} file=${file} />`,
          default: list => html`
            ${list.unsummed_count > 0 && unsummed(list)}
            <${Body} list=${list} more=${list.next && html`<${More} show=${() => readMore(list)} />`} />
          `,
        }}
      <//>`
    },
  }
}

const TextFilter = ({ name, label }) => html`<input
  key=${route.query[name]}
  name=${name}
  class="choose"
  maxlength="64"
  aria-label=${label}
  placeholder=${label}
  defaultValue=${route.query[name] ?? ''}
  onChange=${({ target }) => change({ [name]: target.value.trim(), action: '' })}
/>`

const runningOut = () => t('库存不足', 'Running out')

const remarks = row =>
  [
    row.is_low && runningOut(),
    row.is_off_sale && t('本店下架', 'Off sale here'),
    row.needs_count && t('需要盘点', 'Needs a count'),
  ]
    .filter(Boolean)
    .join(t('，', ', '))

const level = row => pieces(row.level, row.qty_unit)

const levelColumns = () => [
  { title: t('商品', 'Article'), kind: 'text', value: articleName },
  column(t('编码', 'SKU'), 'text', 'sku', { minor: true }),
  storeColumn(row => row.store),
  column(t('库存数量', 'Level'), 'count', 'level', {
    show: row => (row.is_low ? html`<${State} of="late" as=${level(row)} />` : level(row)),
  }),
  column(t('最低库存', 'Minimum'), 'count', 'min_level', { show: row => pieces(row.min_level) }),
  column(t('单件成本', 'Cost'), 'money', 'cost', { minor: true }),
  column(t('库存金额', 'Value'), 'money', 'value', { minor: true }),
  {
    title: t('上次盘点', 'Last count'),
    kind: 'text',
    minor: true,
    value: row => (row.counted_at ? local(row.counted_at) : '—'),
  },
  { title: t('状态', 'Status'), kind: 'text', minor: true, value: remarks },
]

const Doubts = ({ n }) => html`<p class="note warning">
  ${t(
    `${count(n)} 项库存可能不准：上次盘点之后，门店更换过主机或有流水被隔离。请门店盘点这些商品。`,
    `Levels that may be wrong: ${count(n)}. Since their last count, a host was replaced or an entry quarantined. ` +
      'Ask the store to count these articles.',
  )}
</p>`

const noLevels = () =>
  t(
    '没有库存记录。请在商品目录中把商品设为管理库存，再由门店在收银端入库或盘点。',
    'No stock was found. Mark articles as stocked in the catalog. Stores then record deliveries at the counter.',
  )

const nothingLow = () =>
  t(
    '没有库存不足的商品。最低库存在商品目录中设置。',
    'Nothing is running out. An article’s minimum is set in the catalog.',
  )

const Levels = ({ list, more }) => html`
  ${list.doubtful_count > 0 && html`<${Doubts} n=${list.doubtful_count} />`}
  <dl class="card metrics">
    <${Metric} title=${t('库存金额', 'Value')} value=${money(list.value)} hint=${t('按成本价', 'At cost')} />
    <${Metric} title=${t('库存项数', 'Levels')} value=${count(list.item_count)} />
    <${Metric} title=${runningOut()} value=${count(list.low_count)} />
    <${Metric} title=${t('负库存', 'Below zero')} value=${count(list.negative_count)} />
  </dl>
  <section class="card">
    <${DataTable}
      id=${row => `${row.store} ${row.sku}`}
      rows=${list.items}
      columns=${levelColumns()}
      isPartial=${Boolean(list.next)}
      open=${row => go(MOVEMENTS, { store: row.store, sku: row.sku })}
      empty=${route.query.show === 'low' ? nothingLow() : noLevels()}
    />
    ${more}
  </section>
`

export const Stock = listScreen({
  path: '/stock',
  file: 'stock',
  title: () => t('库存', 'Stock'),
  filters: ['store', 'region', 'search', 'show'],
  Filters: ({ list }) => html`<div class="report-filters">
    <${Scope} regions=${list?.regions ?? []} />
    <${Choice}
      label=${t('显示', 'Show')}
      value=${route.query.show ?? ''}
      options=${[
        ['', t('全部商品', 'All articles')],
        ['low', runningOut()],
      ]}
      choose=${show => change({ show })}
    />
    <${TextFilter} name="search" label=${t('商品名称或编码', 'Name or SKU')} />
  </div>`,
  Body: Levels,
})

const movementColumns = () => [
  { title: t('时间', 'Time'), kind: 'text', minor: true, value: row => local(row.at) },
  { title: t('商品', 'Article'), kind: 'text', value: articleName },
  { ...storeColumn(row => row.store), minor: true },
  { title: t('类型', 'Type'), kind: 'text', value: row => word('stock_action', row.action) },
  column(t('变动数量', 'Change'), 'count', 'change', { show: row => signedPieces(row.change, row.qty_unit) }),
  column(t('实盘数量', 'Counted'), 'count', 'counted', { minor: true, show: row => pieces(row.counted) }),
  column(t('变动金额', 'Value'), 'money', 'value'),
  { title: t('操作员', 'Operator'), kind: 'text', minor: true, value: row => row.operator_name ?? row.operator },
  column(t('原因或备注', 'Reason'), 'text', 'reason', { minor: true }),
]

/* The API lists sales, redemptions and returns only for one article. A store's price is no movement. */
const actionOptions = () => [
  ['', t('所有类型', 'All types')],
  ...wordOptions('stock_action')
    .filter(([action]) => action !== 'price' && (route.query.sku || !OF_ORDERS.includes(action)))
    .map(([action, name]) => [action, name()]),
]

const Movements = ({ list, more }) => html`
  <dl class="card metrics">
    <${Metric} title=${t('入库金额', 'Delivered')} value=${money(list.delivered_value)} />
    <${Metric} title=${t('报损金额', 'Written off')} value=${money(list.written_off_value)} />
    <${Metric} title=${t('盘亏金额', 'Missing at counts')} value=${money(list.missing_value)} />
    <${Metric} title=${t('盘盈金额', 'Found at counts')} value=${money(list.found_value)} />
  </dl>
  <section class="card">
    <${DataTable}
      id=${row => `${row.txn} ${row.sku}`}
      rows=${list.items}
      columns=${movementColumns()}
      isPartial=${Boolean(list.next)}
      empty=${t('这些日期没有库存变动，请放宽筛选条件。', 'No stock has moved on these days. Choose wider filters.')}
    />
    ${more}
  </section>
`

export const StockMovements = listScreen({
  path: MOVEMENTS,
  file: 'stock-movements',
  title: () => t('库存变动', 'Stock movements'),
  filters: ['from', 'to', 'store', 'region', 'sku', 'action'],
  Filters: ({ list }) => html`<div class="report-filters">
    <${Range} report=${list} />
    <${Scope} regions=${list?.regions ?? []} />
    <${Choice}
      label=${t('类型', 'Type')}
      value=${route.query.action ?? ''}
      options=${actionOptions()}
      choose=${action => change({ action })}
    />
    <${TextFilter} name="sku" label=${t('商品编码', 'SKU')} />
  </div>`,
  Body: Movements,
})
