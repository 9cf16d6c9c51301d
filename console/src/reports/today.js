// The Today screen: today's figures, the stores by their sales, the best sellers, and what the user has to do.
import { ElButton, html } from '../libraries.js'
import { nameIn, t } from '../language.js'
import { get, load } from '../api.js'
import { LastCheck } from '../ledger/books-check.js'
import { atLeast, count, money, weekday } from '../format.js'
import { pieces } from '../numbers.js'
import { Chart } from '../parts/charts.js'
import { mayPlan } from '../parts/crm.js'
import { DataTable } from '../parts/data-table.js'
import { examine, mayExamine, troublesOf } from '../parts/findings.js'
import { Metric, versusLastWeek } from '../parts/marks.js'
import { allStores, withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { go, route } from '../route.js'
import { may, user } from '../session.js'
import { StoresToday, refundedAtTills } from '../stores/stores.js'
import { StoreChoice, present } from './filters.js'
import { FirstSteps } from './first-steps.js'
import { RecentHits } from './loss-prevention.js'
import { Tasks } from './tasks.js'

const PROPOSALS_READ = 10 // some may be the user's own

const orders = n => t(`${count(n)} 笔`, n === 1 ? '1 order' : `${count(n)} orders`)

/* A chain without stores has no business day. */
const weekAgo = day => (day ? t('上周' + weekday(day).at(-1), 'last ' + weekday(day)) : t('上周', 'last week'))
const versus = day => t('较' + weekAgo(day), 'vs ' + weekAgo(day))

/* While a store is offline, each figure is only a lower bound. The money received is not even that, because the store
 * may have made refunds. */
function Metrics({ today }) {
  const { sales, top_ups: topUps, walk_in_sales: walkIns } = today
  const isWhole = today.coverage.behind.every(store => store.state === 'online')
  const amount = isWhole ? money : atLeast
  const atLeastCount = n => (n > 0 ? '≥ ' + count(n) : t('未知', 'Unknown'))
  const number = isWhole ? count : atLeastCount
  const [refunds, average, owed] = [today.refunds.amount, today.average_order, today.liability.amount].map(money)
  const share = sales.amount > 0 && Math.round((100 * (sales.amount - walkIns.amount)) / sales.amount)
  const received = isWhole
    ? t(`含充值 · 今日退款 ${refunds}`, `With top-ups · Refunds today: ${refunds}`)
    : t('不含离线门店未上传的部分', 'Without what offline stores have not sent')
  return html`<dl class="card metrics today">
    <${Metric}
      title=${t('销售额', 'Sales')}
      value=${amount(sales.amount)}
      hint=${versusLastWeek(today.comparison, 'sales', versus(today.business_day))}
    />
    <${Metric} title=${t('实收', 'Received')} value=${money(today.received)} hint=${received} />
    <${Metric}
      title=${t('订单', 'Orders')}
      value=${number(sales.count)}
      hint=${today.average_order !== null && t(`客单价 ${average}`, `Average order ${average}`)}
    />
    <${Metric}
      title=${t('充值', 'Top-ups')}
      value=${amount(topUps.amount)}
      hint=${t(`储值余额 ${owed}`, `Liability ${owed}`)}
    />
    <${Metric}
      title=${t('新会员', 'New members')}
      value=${number(today.new_member_count)}
      hint=${share !== false && t(`会员消费占 ${share}%`, `Members make ${share}% of sales`)}
    />
  </dl>`
}

/* A relay has no books. While it lacks entries of a store, its sums are only lower bounds. */
function RelayMetrics({ of: { sales, top_ups: topUps, refunds, coverage } }) {
  const isWhole = coverage.behind.length === 0
  const metric = (title, { amount, count: n }) => html`<${Metric}
    title=${title}
    hint=${isWhole || n > 0 ? orders(n) : ''}
    value=${isWhole ? money(amount) : atLeast(amount)}
  />`
  return html`<dl class="card metrics">
    ${metric(t('销售额', 'Sales'), sales)}
    ${metric(t('充值', 'Top-ups'), topUps)}
    ${metric(refundedAtTills(), refunds)}
    <${Metric}
      title=${t('储值余额', 'Liability')}
      value=${t('未知', 'Unknown')}
      hint=${t('请在总部后台查看', 'See HQ’s console')}
    />
  </dl>`
}

const AtRelay = ({ today }) => html`
  <${RelayMetrics} of=${today} />
  <${Tasks} today=${today} />
  <section class="card">
    <h2>${t('各门店今日数据', 'Today by store')}</h2>
    <${StoresToday} today=${today} />
    <p class="hint">
      ${t(
        '以上数据来自本区域的中继，未经总部核对。分时段销售额和上周对比请在总部后台查看。',
        'These figures come from your region’s relay, and HQ has not checked them. ' +
          'See HQ’s console for sales by hour and the comparison with last week.',
      )}
    </p>
  </section>
`

/* The sums at the beginning of the first hour, and at the end of each. An hour that is still to come has null. */
function runningSums(amounts) {
  let sum = 0
  return [0, ...amounts].map(amount => {
    sum += amount
    return amount === null ? null : sum
  })
}

function Curve({ today: { by_hour: hours, business_day: day } }) {
  const title = t('累计销售额', 'Sales so far')
  if (hours.length === 0)
    return html`<section class="card">
      <h2>${title}</h2>
      <p class="nothing">${t('今日暂无消费。', 'No sales yet today.')}</p>
    </section>`
  const series = [
    { name: t('今天', 'Today'), values: runningSums(hours.map(hour => hour.sales)) },
    { name: weekAgo(day), values: runningSums(hours.map(hour => hour.last_week)) },
  ]
  return html`<section class="card curve">
    <div class="section-head">
      <h2>${title}</h2>
      <small>━ ${series[0].name} ┅ ${series[1].name}</small>
    </div>
    <${Chart}
      title=${title}
      heading=${t('截至', 'Until')}
      kind="money"
      hasLines=${true}
      labels=${[hours[0].hour, ...hours.map(({ hour }) => hour + 1)].map(hour => `${hour}:00`)}
      series=${series}
    />
  </section>`
}

function BestSellers({ today: { best_sellers: rows, business_day: day }, store }) {
  const report = '#/reports/sales?' + new URLSearchParams(present({ from: day, to: day, store, by: 'sku' }))
  return html`<section class="card wrapping best-sellers">
    <div class="section-head">
      <h2>${t('今日热销', 'Best sellers')}</h2>
      ${rows.length > 0 && html`<a href=${report}>${t('全部', 'All')}</a>`}
    </div>
    <${DataTable}
      id=${row => row.sku}
      rows=${rows}
      empty=${t('今日还没有卖出商品。', 'No article was sold yet today.')}
      columns=${[
        { title: t('商品', 'Article'), kind: 'text', value: row => nameIn(row, 'sku') },
        { title: t('销量', 'Sold'), kind: 'count', value: row => row.qty, show: row => pieces(row.qty, row.qty_unit) },
        { title: t('净销售额', 'Net sales'), kind: 'money', value: row => row.net },
      ]}
    />
  </section>`
}

const AtHq = ({ today, store, troubles, reload }) => html`
  <${Metrics} today=${today} />
  <div class="today-columns">
    <div class="stack">
      <${Curve} today=${today} />
      <section class="card ranking">
        <h2>${t('门店排行', 'Stores by sales')}</h2>
        <${StoresToday} today=${today} versus=${versus(today.business_day)} />
      </section>
    </div>
    <div class="stack">
      <${Tasks} today=${today} troubles=${troubles} reload=${reload} />
      <${BestSellers} today=${today} store=${store} />
    </div>
  </div>
  ${may('books') && html`<${LastCheck} />`}
  <${RecentHits} of=${today.loss_prevention} />
`

/* Without the proposals, the to-do list only counts them. */
async function readToday(store, options) {
  if (user.value.is_relay) return get('/today', options)
  const today = await withNames(get(store ? '/today?' + new URLSearchParams({ store }) : '/today', options), options)
  if (!today.tasks.some(task => task.kind === 'proposal')) return today
  const waiting = await get('/proposals?limit=' + PROPOSALS_READ, options).catch(() => ({}))
  return { ...today, proposals: waiting.items }
}

const Actions = ({ store }) => [
  (store || allStores().length > 1) &&
    html`<${StoreChoice} value=${store} choose=${code => go('/today', present({ store: code }))} />`,
  mayPlan() && [
    html`<${ElButton} onClick=${() => go('/articles', { new: 1 })}>${t('新建商品', 'New article')}<//>`,
    html`<${ElButton} onClick=${() => go('/offers', { new: 1 })}>${t('新建优惠', 'New offer')}<//>`,
  ],
]

const Screen = {
  props: ['store'],
  setup({ store }) {
    const state = load(options => readToday(store, options))
    // It loads by itself, so that it also names the cause when the figures cannot be read.
    const doctor = mayExamine() ? load(examine) : {}
    const troubles = () => troublesOf(doctor.data)

    const filters = today => [
      may('approve') && html`<${FirstSteps} />`,
      !today && state.error && troubles().length > 0 && html`<${Tasks} troubles=${troubles()} />`,
    ]
    const actions = today => !today.hq && html`<${Actions} store=${store} />`
    const content = today =>
      today.hq
        ? html`<${AtRelay} today=${today} />`
        : html`<${AtHq} today=${today} store=${store} troubles=${troubles()} reload=${state.reload} />`
    return () => html`<${Page} title=${t('今日', 'Today')} of=${state}>${{ filters, actions, default: content }}<//>`
  },
}

export const Today = () => html`<${Screen} key=${route.query.store ?? ''} store=${route.query.store} />`
