// The report on what each employee is credited with. A chain computes its commission from the exported table.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { Compared, Groups, USUAL_GROUPINGS, column, lacksOrders, reportScreen } from './frame.js'

const SUMS = {
  sales: () => t('商品和服务', 'Goods and services'),
  uses: () => t('扣次原价', 'Uses at list price'),
  uses_paid: () => t('扣次实耗', 'Uses as paid'),
  memberships: () => t('付费会员', 'Memberships'),
  top_ups: () => t('充值（不含次卡）', 'Top-ups of value'),
  packages: () => t('售次卡', 'Packages sold'),
  from_balance: () => t('其中卡扣', 'Of these, by balance'),
}

const columns = report =>
  Object.entries(SUMS).map(([field, title]) =>
    column(title(), 'money', field, {
      total: report.groups.length === report.group_count,
      isLowerBound: row => report.by !== 'region' && lacksOrders(report, row),
    }),
  )

export const StaffCredit = reportScreen({
  name: 'staff',
  title: () => t('员工业绩', 'Sales by employee'),
  groupings: ['staff', ...USUAL_GROUPINGS],
  Body: ({ report }) => html`
    <dl class="card metrics">
      ${['sales', 'uses', 'top_ups', 'packages'].map(
        field => html`<${Compared} title=${SUMS[field]()} kind="money" report=${report} of=${x => x[field]} />`,
      )}
    </dl>
    <${Groups} report=${report} name="staff-credit" columns=${columns(report)} />
    <p class="hint">
      ${t(
        '只统计指定了员工的订单。退款和撤销从原员工的业绩中扣除，记在退款当天。',
        'Only orders that name an employee count. A refund or cancellation reduces that employee’s sum on its own day.',
      )}
    </p>
  `,
})
