// The report on loss prevention, and the list of its newest hits on Today.
import { html } from '../libraries.js'
import { said, t, word, wordOptions } from '../language.js'
import { count, day, money, signed } from '../format.js'
import { cardName } from '../members/marks.js'
import { DataTable } from '../parts/data-table.js'
import { storeColumn } from '../parts/marks.js'
import { TransactionsLink } from './transactions/words.js'
import { present } from './filters.js'
import { Compared, GroupChart, Groups, column, reportScreen } from './frame.js'
import { StaffLog } from '../stores/staff-log.js'

const FIRST_DAY_PRICES = 10

const cashier = hit => hit.cashier_name ?? hit.cashier ?? t('未提供', 'not given')

const approver = hit => hit.approver_name ?? hit.approved_by ?? t('未提供', 'not given')

const unpaid = (zh, en) => hit =>
  t(
    `离线收单的 ${money(hit.amount)} ${zh}，收银员 ${cashier(hit)}，授权人 ${approver(hit)}`,
    `A queued order of ${money(hit.amount)} was ${en}; cashier ${cashier(hit)}, approved by ${approver(hit)}`,
  )

/* What has happened, for each kind of hit. */
const KINDS = {
  cashier_refunds: hit =>
    t(
      `收银员 ${cashier(hit)}：退款和撤销 ${hit.count} 笔，共 ${money(hit.amount)}；当天消费 ${money(hit.sales)}`,
      `Cashier ${cashier(hit)}: ${hit.count} refunds and cancellations of ${money(hit.amount)}, ` +
        `with sales of ${money(hit.sales)}`,
    ),
  top_up_cancelled: hit =>
    t(
      `充值单 ${hit.order_no}（${money(hit.amount)}）在 ${count(hit.minutes)} 分钟后被撤销，收银员 ${cashier(hit)}`,
      `Top-up ${hit.order_no} of ${money(hit.amount)} was cancelled after ${count(hit.minutes)} minutes; ` +
        `cashier ${cashier(hit)}`,
    ),
  queued_cancelled: unpaid('被撤销', 'cancelled'),
  queued_written_off: unpaid('作为坏账核销', 'written off'),
  free_days: hit =>
    t(
      `免费延期 ${hit.count} 天${hit.amount ? `，价值 ${money(hit.amount)}` : ''}，经办人 ${cashier(hit)}`,
      `${hit.count} free days${hit.amount ? `, worth ${money(hit.amount)}` : ''}; given by ${cashier(hit)}`,
    ),
  account_sales: hit => t(`同一账户一天内消费 ${hit.count} 笔`, `One account has ${hit.count} sales on one day`),
}

const WITHOUT_TRANSACTION = ['queued_cancelled', 'free_days']

/* Only a user who may see accounts gets the account of a hit. */
const Card = ({ hit }) =>
  hit.account && html`<a class="inline" href=${'#/cards?account=' + hit.account}>${cardName(hit.card_no_masked)}</a>`

/* An account's sales may be in several stores. */
function filtersOf({ kind, day, store, cashier, order_no: number, account }) {
  if (number) return { store, number }
  return present({ from: day, to: day, ...(kind === 'account_sales' && account ? { account } : { store, cashier }) })
}

const hitColumns = () => [
  column(t('营业日', 'Day'), 'text', 'day'),
  storeColumn(hit => hit.store),
  {
    title: t('预警', 'Hit'),
    kind: 'text',
    value: hit => KINDS[hit.kind](hit),
    show: hit => html`<span>
      ${word('hit', hit.kind)}
      <small>${KINDS[hit.kind](hit)} <${Card} hit=${hit} /></small>
      ${!WITHOUT_TRANSACTION.includes(hit.kind) && html`<${TransactionsLink} filters=${filtersOf(hit)} />`}
    </span>`,
    saved: [
      { title: t('预警', 'Hit'), kind: 'text', value: hit => word('hit', hit.kind) },
      { title: t('收银员', 'Cashier'), kind: 'text', value: hit => hit.cashier_name ?? hit.cashier },
      { title: t('授权人', 'Approved by'), kind: 'text', value: hit => hit.approver_name ?? hit.approved_by },
      column(t('订单号', 'Order'), 'text', 'order_no'),
      column(t('卡号', 'Card'), 'text', 'card_no_masked'),
      column(t('笔数', 'Count'), 'count', 'count'),
      column(t('金额', 'Amount'), 'money', 'amount'),
      column(t('当天消费', 'Sales that day'), 'money', 'sales'),
      column(t('间隔分钟', 'Minutes'), 'count', 'minutes'),
    ],
  },
]

const Hits = ({ report }) => html`<section class="card hits">
  <h2>${t('预警明细', 'Hits')}</h2>
  <${DataTable}
    id=${hit => report.hits.indexOf(hit)}
    rows=${report.hits}
    columns=${hitColumns()}
    file=${`loss-prevention-hits-${report.from}-${report.to}`}
    empty=${t('这段时间没有预警。', 'No hits in these days.')}
  />
  <p class="hint">
    ${report.total.hit_count > report.hits.length && t('只列出了最新的预警。', 'Only the newest hits are listed. ')}
    ${t('预警只是线索，不代表确有问题。判定标准见', 'A hit is a reason to look, and no proof. The limits are in')}${' '}
    <a class="inline" href="#/quotas">${t('限额', 'Quotas')}</a>
  </p>
</section>`

const discountColumns = ({ from, to }) => [
  storeColumn(row => row.store),
  {
    title: t('收银员', 'Cashier'),
    kind: 'text',
    value: cashier,
    show: row => html`<span>
      ${cashier(row)}${' '}
      <${TransactionsLink} filters=${present({ from, to, store: row.store, cashier: row.cashier })} />
    </span>`,
  },
  column(t('笔数', 'Count'), 'count', 'count', { total: true, minor: true }),
  column(t('整单优惠', 'Order discounts'), 'money', 'manual_off', { total: true }),
  column(t('其中经授权', 'Of these, approved'), 'money', 'approved_off', { total: true, minor: true }),
  column(t('抹零', 'Rounding'), 'money', 'rounding', { total: true, minor: true }),
]

const OrderDiscounts = ({ report }) =>
  report.order_discounts.length > 0 &&
  html`<section class="card order-discounts">
    <h2>${t('各收银员的整单优惠', 'Order discounts by cashier')}</h2>
    <${DataTable}
      id=${row => report.order_discounts.indexOf(row)}
      rows=${report.order_discounts}
      columns=${discountColumns(report)}
      file=${`order-discounts-${report.from}-${report.to}`}
    />
  </section>`

const dayPriceColumns = sums => {
  const summed = (title, key, more) =>
    column(title, 'money', key, { total: true, totalOfAll: money(sums[key]), ...more })
  return [
    storeColumn(row => row.store),
    column(t('营业日', 'Day'), 'text', 'day', { minor: true }),
    { title: t('商品', 'Article'), kind: 'text', value: row => row.sku_name && said(row.sku_name) },
    column(t('门店定价', "Store's price"), 'money', 'price', { minor: true }),
    { title: t('数量', 'Quantity'), kind: 'count', minor: true, value: row => row.qty / 1000 },
    summed(t('目录金额', 'At catalog price'), 'catalog_amount', { minor: true }),
    summed(t('售出金额', 'Sold for'), 'amount', { minor: true }),
    summed(t('差额', 'Difference'), 'difference', { show: row => signed(row.difference) }),
    { title: t('定价人', 'Set by'), kind: 'text', value: row => row.setter_name ?? row.set_by },
  ]
}

function DayPrices({ report: { day_prices: sums, from, to } }) {
  const isPartial = sums.item_count > sums.items.length
  if (sums.item_count === 0) return null
  return html`<section class="card day-prices">
    <h2>${t('按今日价售出的商品和临时商品', 'Sold at day prices, or as local articles')}</h2>
    <${DataTable}
      id=${row => sums.items.indexOf(row)}
      rows=${sums.items}
      columns=${dayPriceColumns(sums)}
      isPartial=${isPartial}
      firstRows=${FIRST_DAY_PRICES}
      file=${`day-prices-${from}-${to}`}
    />
    ${
      isPartial &&
      html`<p class="hint">
        ${t('只列出了降价最多的，合计包含全部。', 'Only the largest markdowns are listed. The totals include all.')}
      </p>`
    }
  </section>`
}

const allHits = () => t('预警总数', 'All hits')

const countColumns = () => [
  column(allHits(), 'count', 'hit_count', { total: true }),
  ...wordOptions('hit').map(([kind, title]) => column(title(), 'count', kind, { total: true, minor: true })),
]

export const LossPrevention = reportScreen({
  name: 'loss-prevention',
  title: () => t('防损报表', 'Loss prevention'),
  Body: ({ report }) => html`
    <dl class="card metrics">
      <${Compared} title=${allHits()} kind="count" report=${report} of=${x => x.hit_count} isCost />
      ${wordOptions('hit').map(
        ([kind, title]) =>
          html`<${Compared} title=${title()} kind="count" report=${report} of=${x => x[kind]} isCost />`,
      )}
    </dl>
    <${Hits} report=${report} />
    <${OrderDiscounts} report=${report} />
    <${DayPrices} report=${report} />
    <${Groups} report=${report} name="loss-prevention" columns=${countColumns()}>
      ${() => html`<${GroupChart} report=${report} title=${allHits()} kind="count" of=${x => x.hit_count} />`}
    <//>
    <${StaffLog} report=${report} />
  `,
})

/* `of` is `loss_prevention` of Today's answer. */
export const RecentHits = ({ of: { hits, hit_count: all } }) =>
  all > 0 &&
  html`<section class="card recent-hits">
    <h2>${t('最近 7 天的防损预警', 'Loss prevention: the last 7 days')}<span class="badge">${count(all)}</span></h2>
    <ul>
      ${hits.map(
        hit => html`<li>
          <b>${day(hit.day)} · ${said(hit.name)}</b>${' '}
          ${KINDS[hit.kind](hit)} <${Card} hit=${hit} />
        </li>`,
      )}
    </ul>
    <p class="save"><a href="#/reports/loss-prevention">${t('查看防损报表', 'Open the report')}</a></p>
  </section>`
