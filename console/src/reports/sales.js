// The reports on orders: sales, top-ups and promotions.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { Compared, GroupChart, Groups, USUAL_GROUPINGS, column, lacksOrders, reportScreen, ruleName } from './frame.js'

/* Only a whole list has a sum. */
const summed = report => ({
  total: report.groups.length === report.group_count,
  isLowerBound: row => report.by !== 'region' && lacksOrders(report, row),
})

const before = (title, field) => ({ title, kind: 'money', minor: true, value: row => row.previous?.[field] })
const isCompared = report => report.groups.some(row => row.previous)
const hasWalkIns = report => report.groups.some(row => row.walk_in_orders || row.walk_in_net)

function salesColumns(report) {
  const sum = summed(report)
  // An order with several tenders or articles counts once for each.
  const isAdditive = !['tender', 'category', 'sku'].includes(report.by)
  return [
    column(t('订单数', 'Orders'), 'count', 'orders', { total: sum.total && isAdditive }),
    ['category', 'sku'].includes(report.by) && {
      title: t('数量', 'Quantity'),
      kind: 'count',
      value: row => row.qty / 1000,
    },
    column(t('原价金额', 'Gross'), 'money', 'gross', { ...sum, minor: true }),
    column(t('优惠', 'Discounts'), 'money', 'discounts', { total: sum.total, minor: true }),
    column(t('退款', 'Refunds'), 'money', 'refunds', { total: sum.total, minor: true }),
    column(t('净销售额', 'Net sales'), 'money', 'net', sum),
    hasWalkIns(report) && column(t('其中散客', 'Of that, walk-in'), 'money', 'walk_in_net', { ...sum, minor: true }),
    column(t('客单价', 'Average order'), 'money', 'average_order', { minor: true }),
    isCompared(report) && before(t('上期净销售额', 'Net before'), 'net'),
  ].filter(Boolean)
}

export const Sales = reportScreen({
  name: 'sales',
  title: () => t('销售报表', 'Sales'),
  groupings: [...USUAL_GROUPINGS, 'tender', 'cashier', 'category', 'sku'],
  Body: ({ report }) => html`
    <dl class="card metrics">
      <${Compared} title=${t('净销售额', 'Net sales')} kind="money" report=${report} of=${x => x.net} />
      <${Compared} title=${t('订单数', 'Orders')} kind="count" report=${report} of=${x => x.orders} />
      <${Compared} title=${t('客单价', 'Average order')} kind="money" report=${report} of=${x => x.average_order} />
      <${Compared} title=${t('退款', 'Refunds')} kind="money" report=${report} of=${x => x.refunds} />
    </dl>
    <${Groups} report=${report} name="sales" kinds="sale,refund" columns=${salesColumns(report)}>
      ${() => html`<${GroupChart} report=${report} title=${t('净销售额', 'Net sales')} kind="money" of=${x => x.net} />`}
    <//>
  `,
})

function topUpColumns(report) {
  const sum = summed(report)
  return [
    column(t('笔数', 'Orders'), 'count', 'orders', { total: sum.total }),
    column(t('充值金额', 'Top-ups'), 'money', 'amount', sum),
    column(t('赠送金', 'Bonus'), 'money', 'bonus', { total: sum.total, minor: true }),
    column(t('充值退款', 'Refunded'), 'money', 'refunds', { total: sum.total, minor: true }),
    column(t('净充值', 'Net'), 'money', 'net', { ...sum, minor: true }),
    isCompared(report) && before(t('上期充值金额', 'Top-ups before'), 'amount'),
  ].filter(Boolean)
}

export const TopUps = reportScreen({
  name: 'top-ups',
  title: () => t('充值报表', 'Top-ups'),
  groupings: [...USUAL_GROUPINGS, 'tender'],
  Body: ({ report }) => html`
    <dl class="card metrics">
      <${Compared} title=${t('充值金额', 'Top-ups')} kind="money" report=${report} of=${x => x.amount} />
      <${Compared} title=${t('笔数', 'Orders')} kind="count" report=${report} of=${x => x.orders} />
      <${Compared} title=${t('赠送金', 'Bonus')} kind="money" report=${report} of=${x => x.bonus} />
      <${Compared} title=${t('充值退款', 'Refunded')} kind="money" report=${report} of=${x => x.refunds} />
    </dl>
    <${Groups} report=${report} name="top-ups" kinds="top_up,refund_top_up" columns=${topUpColumns(report)}>
      ${() => html`<${GroupChart} report=${report} title=${t('充值金额', 'Top-ups')} kind="money" of=${x => x.amount} />`}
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
    report.by !== 'rule' && { title: t('规则', 'Rule'), kind: 'text', value: row => ruleName(row.rule) },
    column(t('订单数', 'Orders'), 'count', 'orders'),
    column(t('会员数', 'Accounts'), 'count', 'accounts', { minor: true }),
    column(t('订单金额', 'Their amount'), 'money', 'amount', { minor: true }),
    ...Object.entries(COSTS).map(([field, title]) =>
      column(title(), 'money', field, { total: summed(report).total, minor: field !== 'cost' }),
    ),
    isCompared(report) && before(t('上期成本', 'Cost before'), 'cost'),
  ].filter(Boolean)

export const Promotions = reportScreen({
  name: 'promotions',
  title: () => t('促销报表', 'Promotions'),
  groupings: ['rule', ...USUAL_GROUPINGS],
  Body: ({ report }) => html`
    <dl class="card metrics">
      ${Object.entries(COSTS).map(
        ([field, title]) => html`<${Compared} title=${title()} kind="money" report=${report} of=${x => x[field]} />`,
      )}
    </dl>
    <${Groups} report=${report} name="promotions" columns=${promotionColumns(report)}>
      ${() =>
        report.by === 'rule' &&
        html`<${GroupChart} report=${report} title=${COSTS.cost()} kind="money" of=${x => x.cost} />`}
    <//>
  `,
})
