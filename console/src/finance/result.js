// The report on each legal entity's profit by month, with the rates of output VAT and the form that sets one.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { post } from '../api.js'
import { Chart } from '../parts/charts.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { entityName } from '../parts/names.js'
import { notify } from '../parts/notify.js'
import { route } from '../route.js'
import { may } from '../session.js'
import { Choice, MONTHS_AHEAD, MONTHS_BACK, Month, change, months, thisMonth } from '../reports/filters.js'
import { Compared, column, reportScreen } from '../reports/frame.js'

function MonthFilters({ report }) {
  const { from = report?.from ?? months(-11, 0)[0], to = report?.to ?? thisMonth(), entity = '' } = route.query
  const entities = new Set([...(report?.vat_rates ?? []).map(rate => rate.entity), entity].filter(Boolean))
  const options = [
    ['', t('所有法人主体', 'All legal entities')],
    ...[...entities].map(name => [name, entityName(name)]),
  ]
  return html`<div class="report-filters">
    <${Month} label=${t('起始月份', 'First month')} value=${from} choose=${month => change({ from: month, to })} />
    <${Month} label=${t('结束月份', 'Last month')} value=${to} choose=${month => change({ from, to: month })} />
    <${Choice}
      label=${t('法人主体', 'Legal entity')}
      value=${entity}
      options=${options}
      choose=${name => change({ entity: name })}
    />
  </div>`
}

const rateInWords = percent => (percent > 0 ? `${percent}%` : t('不计税', 'None'))
const entityColumn = () => ({
  title: t('法人主体', 'Legal entity'),
  kind: 'text',
  value: row => entityName(row.entity),
})
const rateColumn = more => ({
  title: t('税率', 'VAT rate'),
  kind: 'text',
  value: row => rateInWords(row.vat_percent),
  ...more,
})
const sum = (title, field, minor = true) => column(title, 'money', field, { total: true, minor })

const monthColumn = () =>
  column(t('月份', 'Month'), 'text', 'period', {
    show: row => html`<span>
      ${row.period}
      <small>${row.state === 'closed' ? t('已月结', 'Closed') : t('未月结', 'Open')}</small>
    </span>`,
  })

const deferredColumns = ({ groups }) =>
  groups.some(row => row.deferred_revenue !== 0) ? [sum(t('递延收入', 'Deferred revenue'), 'deferred_revenue')] : []

const resultColumns = report => [
  monthColumn(),
  entityColumn(),
  sum(t('收入', 'Revenue'), 'revenue'),
  ...deferredColumns(report),
  sum(t('促销费用', 'Promotion cost'), 'promotion_cost'),
  sum(t('沉淀资金', 'Breakage'), 'breakage'),
  sum(t('损失', 'Losses'), 'losses'),
  sum(t('渠道手续费', 'Channel fees'), 'channel_fees'),
  sum(t('净额', 'Net'), 'net', false),
]

const profitColumns = () => [
  monthColumn(),
  entityColumn(),
  sum(t('净额', 'Net'), 'net'),
  sum(t('商品成本', 'Cost of goods'), 'cost_of_goods'),
  sum(t('经营费用', 'Expenses'), 'expenses'),
  sum(t('利润', 'Profit'), 'profit', false),
]

const vatColumns = () => [
  monthColumn(),
  entityColumn(),
  sum(t('含税销售额', 'Taxable sales'), 'taxable'),
  rateColumn({ minor: true }),
  sum(t('销项税额', 'Output VAT'), 'output_vat', false),
]

function setRate(entity, report, reload) {
  const open = months(-MONTHS_BACK, MONTHS_AHEAD).filter(month => month >= (report.first_open_period ?? ''))
  openForm({
    title: () => t(`${entityName(entity)}的增值税税率`, `VAT rate of ${entityName(entity)}`),
    effect: () =>
      t(
        '税率自所选月份起适用，直到该主体的下一个税率。这些月份的报表和凭证随之改变，已月结的月份不变。',
        'The rate holds from this month until the entity’s next rate. It changes the report and the vouchers of ' +
          'these months. Closed months stay as they are.',
      ),
    fields: [
      {
        name: 'period',
        label: () => t('起始月份', 'From month'),
        value: thisMonth(),
        options: open.map(month => [month, () => month]),
      },
      { name: 'percent', label: () => t('税率（%，0 为不计税）', 'Rate (%, or 0 for none)') },
    ],
    async submit({ period, percent, reason }) {
      const [, number] = /^(0|[1-9]\d?(?:\.\d\d?)?) ?%?$/.exec(percent) ?? []
      if (number === undefined)
        throw mistake('税率请写成 13 或 6 这样的数字，不计税请写 0。', 'Write the rate as 13 or 6, or 0 for none.')
      await post('/vat-rates', { entity, period, vat_percent: Number(number), reason })
      reload()
      notify(t('已修改。', 'Saved.'))
    },
  })
}

const Rates = ({ report, reload }) => html`<section class="card vat-rates">
  <h2>${t('增值税税率', 'VAT rates')}</h2>
  ${may('propose') && html`<p class="hint">${t('点击一行即可设置税率。', 'Select a row to set a rate.')}</p>`}
  <${DataTable}
    id=${row => `${row.period} ${row.entity}`}
    rows=${report.vat_rates.filter(row => row.entity === (route.query.entity ?? row.entity))}
    columns=${[
      entityColumn(),
      { title: t('起始月份', 'From month'), kind: 'text', value: row => row.period ?? '—' },
      rateColumn(),
      column(t('原因', 'Reason'), 'text', 'reason', { minor: true }),
    ]}
    open=${may('propose') ? row => setRate(row.entity, report, reload) : null}
  />
</section>`

function ProfitChart({ report: { groups } }) {
  const labels = [...new Set(groups.map(row => row.period))]
  const profitOf = month => groups.reduce((all, row) => all + (row.period === month ? row.profit : 0), 0)
  const series = [{ name: t('利润', 'Profit'), values: labels.map(profitOf) }]
  return labels.length > 0 && html`<${Chart} title=${series[0].name} labels=${labels} series=${series} kind="money" />`
}

const Months = ({ report, name, columns }) => html`<${DataTable}
  id=${row => `${row.period} ${row.entity}`}
  rows=${report.groups}
  columns=${columns}
  file=${`${name}-${report.from}-${report.to}`}
  empty=${t('这些月份没有数据，请换一个范围或法人主体。', 'Nothing in these months. Choose other months or entities.')}
/>`

export const Result = reportScreen({
  name: 'result',
  title: () => t('损益报表', 'Profit and loss'),
  OwnFilters: MonthFilters,
  Body: ({ report, reload }) => html`
    <dl class="card metrics">
      <${Compared} title=${t('收入', 'Revenue')} kind="money" report=${report} of=${x => x.revenue} />
      <${Compared}
        title=${t('商品成本', 'Cost of goods')}
        kind="money"
        report=${report}
        of=${x => x.cost_of_goods}
        isCost
      />
      <${Compared} title=${t('经营费用', 'Expenses')} kind="money" report=${report} of=${x => x.expenses} isCost />
      <${Compared} title=${t('利润', 'Profit')} kind="money" report=${report} of=${x => x.profit} />
    </dl>
    <section class="card profit">
      <h2>${t('利润', 'Profit')}</h2>
      <p class="hint">
        ${t(
          '商品成本只含商品目录中填有成本的商品，月结后不再随目录变动。',
          'The cost of goods has only the articles with a cost in the catalog. A closed month keeps its costs.',
        )}
      </p>
      <${ProfitChart} report=${report} />
      <${Months} report=${report} name="profit" columns=${profitColumns()} />
      <p class="save"><a href="#/expenses">${t('查看费用与收支', 'See the expenses and budgets')}</a></p>
    </section>
    <section class="card groups">
      <h2>${t('净额的构成', 'What the net is made of')}</h2>
      <p class="hint">
        ${t(
          '只含已入账的订单，不含销项税额。手续费来自已上传的渠道账单。',
          'Only booked orders, without output VAT. Fees come from uploaded bills.',
        )}
      </p>
      <${Months} report=${report} name="result" columns=${resultColumns(report)} />
    </section>
    <section class="card output-vat">
      <h2>${t('销项税额', 'Output VAT')}</h2>
      <${Months} report=${report} name="output-vat" columns=${vatColumns()} />
    </section>
    <${Rates} report=${report} reload=${reload} />
  `,
})
