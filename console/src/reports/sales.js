// The reports on orders: sales, top-ups and promotions.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { count, money, percent } from '../format.js'
import { Metric } from '../parts/marks.js'
import { route } from '../route.js'
import { lastMonth, present } from './filters.js'
import {
  Compared,
  GroupChart,
  Groups,
  USUAL_GROUPINGS,
  column,
  comparedColumns,
  lacksOrders,
  reportScreen,
  ruleName,
} from './frame.js'
import { CampaignRewards } from './rewards.js'

/* Only a whole list has a sum. */
const summed = report => ({
  total: report.groups.length === report.group_count,
  isLowerBound: row => report.by !== 'region' && lacksOrders(report, row),
})

const hasWalkIns = report => report.groups.some(row => row.walk_in_orders || row.walk_in_net)
const hasOnlineOrders = report => report.groups.some(row => row.online_orders || row.online_net)
const has = (report, field) => report.groups.some(row => field in row)
const marginRate = x => (x.costed_net > 0 ? x.margin / x.costed_net : null)

const sales = () => t('销售额', 'Sales')
const received = () => t('实收', 'Received')
const margin = () => t('毛利', 'Gross margin')
const refunded = () => t('销售退款', 'Sales refunded')

/* A file has these columns in their place. The page leaves them out, so that the comparison fits. */
const listAmounts = sum => [
  column(t('原价金额', 'Gross'), 'money', 'gross', sum),
  column(t('优惠', 'Discounts'), 'money', 'discounts', { total: sum.total }),
]

function salesColumns(report) {
  const sum = summed(report)
  const part = { total: sum.total, minor: true }
  // An order with several tenders or articles counts once for each.
  const isAdditive = !['tender', 'category', 'sku'].includes(report.by)
  const own = column(sales(), 'money', 'sales', sum)
  return [
    column(t('订单数', 'Orders'), 'count', 'orders', { total: sum.total && isAdditive, minor: true }),
    has(report, 'check_ins') && {
      title: t('其中签到', 'Check-ins'),
      kind: 'count',
      total: sum.total,
      value: row => row.check_ins ?? 0,
    },
    has(report, 'qty') && {
      title: t('数量', 'Quantity'),
      kind: 'count',
      minor: true,
      value: row => row.qty / 1000,
      show: row => `${count(row.qty / 1000)} ${row.qty_unit ?? ''}`.trim(),
    },
    has(report, 'gross') ? { ...own, saved: [...listAmounts(sum), own] } : own,
    ...comparedColumns(report, 'money', 'sales', t('上期销售额', 'Previous period')),
    column(refunded(), 'money', 'refunds', part),
    column(t('净销售额', 'Net sales'), 'money', 'net', { ...sum, minor: true }),
    hasWalkIns(report) && column(t('其中散客', 'Walk-in'), 'money', 'walk_in_net', { ...sum, minor: true }),
    hasOnlineOrders(report) && column(t('其中线上点单', 'Ordered online'), 'money', 'online_net', part),
    has(report, 'margin') && { title: margin(), kind: 'money', ...part, value: row => row.margin ?? null },
    has(report, 'received') && column(received(), 'money', 'received', { ...sum, minor: report.by !== 'tender' }),
    isAdditive && column(t('客单价', 'Average order'), 'money', 'average_order', { minor: true }),
  ].filter(Boolean)
}

/* The usual questions. Each keeps the chosen stores. */
function Shortcuts() {
  const { store, region, from, to } = route.query
  const links = [
    [
      t('上月哪家门店下降最多', 'Which store fell most last month?'),
      { ...lastMonth(), region, by: 'store', sort: 'change' },
    ],
    [t('哪些商品卖得最好', 'What sells best?'), { from, to, store, region, by: 'sku' }],
    [t('哪些时段最忙', 'Which hours are busiest?'), { from, to, store, region, by: 'hour' }],
  ]
  const address = query => '#/reports/sales?' + new URLSearchParams(present(query))
  return html`<p class="shortcuts">
    ${links.map(([text, query]) => html`<a href=${address(query)}>${text}</a>`)}
  </p>`
}

function Margin({ of: total }) {
  const rate = percent(marginRate(total))
  const scope =
    total.costed_net + (total.costed_vat ?? 0) === total.net
      ? ''
      : t(`，仅含有成本的 ${money(total.costed_net)}`, ` of the ${money(total.costed_net)} with a cost`)
  const basis = total.costed_vat ? t('（不含增值税）', ', without VAT') : ''
  const hint =
    'margin' in total
      ? t(`毛利率 ${rate}`, rate) + scope + basis
      : t('商品目录中填写成本后显示', 'Needs the articles’ costs in the catalog')
  return html`<${Metric} title=${margin()} value=${money(total.margin)} hint=${hint} />`
}

export const Sales = reportScreen({
  name: 'sales',
  title: () => t('销售报表', 'Sales'),
  groupings: [...USUAL_GROUPINGS, 'hour', 'tender', 'cashier', 'category', 'sku'],
  Body: ({ report }) => html`
    <${Shortcuts} />
    <dl class="card metrics">
      <${Compared} title=${sales()} kind="money" report=${report} of=${x => x.sales} todayField="sales" />
      <${Compared} title=${t('订单数', 'Orders')} kind="count" report=${report} of=${x => x.orders} />
      <${Compared} title=${t('客单价', 'Average order')} kind="money" report=${report} of=${x => x.average_order} />
      <${Compared} title=${refunded()} kind="money" report=${report} of=${x => x.refunds} isCost />
    </dl>
    <dl class="card metrics">
      <${Compared} title=${t('净销售额', 'Net sales')} kind="money" report=${report} of=${x => x.net} />
      <${Margin} of=${report.total} />
      <${Compared} title=${received()} kind="money" report=${report} of=${x => x.received} />
      <${Compared} title=${t('优惠', 'Discounts')} kind="money" report=${report} of=${x => x.discounts} isCost />
    </dl>
    <${Groups}
      report=${report}
      name="sales"
      kinds="sale,refund"
      columns=${salesColumns(report)}
      inStore=${{ by: 'sku', sort: 'difference' }}
    >
      ${() => html`<${GroupChart} report=${report} title=${sales()} kind="money" of=${x => x.sales} />`}
    <//>
  `,
})

/* The part of that report that a rule author may see. */
export const ArticleSales = reportScreen({
  name: 'sales',
  title: () => t('商品销售', 'Sales by article'),
  by: 'sku',
  groupings: ['sku', 'category'],
  Body: ({ report }) => html`<${Groups} report=${report} name="sales" columns=${salesColumns(report)}>
    ${() => html`<${GroupChart} report=${report} title=${sales()} kind="money" of=${x => x.sales} />`}
  <//>`,
})

const topUps = () => t('充值金额', 'Top-ups')
const topUpsRefunded = () => t('充值退款', 'Top-ups refunded')

function topUpColumns(report) {
  const sum = summed(report)
  return [
    column(t('笔数', 'Orders'), 'count', 'orders', { total: sum.total }),
    column(topUps(), 'money', 'amount', sum),
    column(t('赠送金', 'Bonus'), 'money', 'bonus', { total: sum.total, minor: true }),
    column(topUpsRefunded(), 'money', 'refunds', { total: sum.total, minor: true }),
    column(t('净充值', 'Net'), 'money', 'net', { ...sum, minor: true }),
    report.groups.some(row => row.online) &&
      column(t('本店会员线上充值', 'Own members online'), 'money', 'online', { total: sum.total }),
    ...comparedColumns(report, 'money', 'amount', t('上期充值金额', 'Previous period')),
  ].filter(Boolean)
}

export const TopUps = reportScreen({
  name: 'top-ups',
  title: () => t('充值报表', 'Top-ups'),
  groupings: [...USUAL_GROUPINGS, 'tender'],
  Body: ({ report }) => html`
    <dl class="card metrics">
      <${Compared} title=${topUps()} kind="money" report=${report} of=${x => x.amount} todayField="top_ups" />
      <${Compared} title=${t('笔数', 'Orders')} kind="count" report=${report} of=${x => x.orders} />
      <${Compared} title=${t('赠送金', 'Bonus')} kind="money" report=${report} of=${x => x.bonus} />
      <${Compared} title=${topUpsRefunded()} kind="money" report=${report} of=${x => x.refunds} isCost />
    </dl>
    <${Groups} report=${report} name="top-ups" kinds="top_up,refund_top_up" columns=${topUpColumns(report)}>
      ${() => html`<${GroupChart} report=${report} title=${topUps()} kind="money" of=${x => x.amount} />`}
    <//>
  `,
})

const COSTS = {
  cost: () => t('成本', 'Cost'),
  cost_hq: () => t('总部承担', 'Borne by HQ'),
  cost_store: () => t('本店承担', 'By the order’s store'),
  cost_where_spent: () => t('消费门店承担', 'Where bonus is spent'),
}

const promotionColumns = report =>
  [
    report.by !== 'rule' && { title: t('规则', 'Rule'), kind: 'text', value: ruleName },
    column(t('订单数', 'Orders'), 'count', 'orders'),
    column(t('会员数', 'Accounts'), 'count', 'accounts', { minor: true }),
    column(t('订单金额', 'Order value'), 'money', 'amount', { minor: true }),
    ...Object.entries(COSTS).map(([field, title]) =>
      column(title(), 'money', field, { total: summed(report).total, minor: field !== 'cost' }),
    ),
    ...comparedColumns(report, 'money', 'cost', t('上期成本', 'Previous period'), true),
  ].filter(Boolean)

export const Promotions = reportScreen({
  name: 'promotions',
  title: () => t('促销报表', 'Promotions'),
  groupings: ['rule', ...USUAL_GROUPINGS],
  Body: ({ report }) => html`
    <dl class="card metrics">
      ${Object.entries(COSTS).map(
        ([field, title]) =>
          html`<${Compared} title=${title()} kind="money" report=${report} of=${x => x[field]} isCost />`,
      )}
    </dl>
    <${Groups} report=${report} name="promotions" columns=${promotionColumns(report)}>
      ${() =>
        report.by === 'rule' &&
        html`<${GroupChart} report=${report} title=${COSTS.cost()} kind="money" of=${x => x.cost} />`}
    <//>
    <${CampaignRewards} report=${report} />
  `,
})
