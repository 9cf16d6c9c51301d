// The Today screen: today's sales and top-ups, and the tasks that need the user's attention.
import { html } from '../libraries.js'
import { said, t, word } from '../language.js'
import { load } from '../api.js'
import { LastCheck } from '../ledger/books-check.js'
import { atLeast, count, lasting, money, signed } from '../format.js'
import { Chart } from '../parts/charts.js'
import { Troubles, mayExamine } from '../parts/findings.js'
import { Metric, versusLastWeek } from '../parts/marks.js'
import { regionName } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { RecentHits } from './loss-prevention.js'
import { may } from '../session.js'
import { FirstSteps } from './first-steps.js'
import { StoresToday, refundedAtTills, relayAdvice } from '../stores/stores.js'

/* Title and detail of each kind of task. `store` is the first store or article that the task is about. */
const TASKS = {
  proof_failed: n => [
    t(`账目核对发现 ${n} 处差异`, `The books check found differences: ${n}`),
    t('请暂停月结，并通知运维人员', 'Close no month, and notify the sysadmin'),
  ],
  proof_unfinished: () => [t('账目核对未能完成', 'The books check did not finish'), t('请重新核对', 'Run it again')],
  proof_overdue: () => [t('账目核对已逾期', 'The books check is overdue'), t('请立即核对', 'Run it now')],
  proof_full_overdue: () => [
    t('全量账目核对已逾期', 'The full books check is overdue'),
    t('请点“全量核对”', 'Click “Full check”'),
  ],
  exception: n => [t(`${n} 个异常待处理`, `Open exceptions: ${n}`), t('请优先处理最早的异常', 'Start with the oldest')],
  relay_offline(n, name, link) {
    const region = regionName(new URLSearchParams(link.split('?')[1]).get('region'), name)
    return [
      t(`${region}：中继离线，影响 ${n} 家门店`, `The relay of ${region} is offline; stores affected: ${n}`),
      relayAdvice(),
    ]
  },
  store_offline: (n, store) => [
    n === 1
      ? t(`${store}离线`, `${store} is offline`)
      : t(`${store}等 ${n} 家门店离线`, `${n} stores are offline, including ${store}`),
    t('门店可照常收银，今日数据暂不完整', 'Stores can keep selling; today’s figures are incomplete'),
  ],
  host_off: (n, store) => [
    t(`${store}的主机曾关机，请保持夜间开机`, `The host of ${store} was switched off: leave it on at night`),
    t(`近 7 天，其他门店因此拒绝了 ${n} 笔消费`, `Sales that other stores refused its customers in 7 days: ${n}`),
  ],
  queued_refused: (n, store) => [
    t(`${n} 笔离线收单扣款失败`, `Queued orders that could not be charged: ${n}`),
    t(`请店长在收银端处理，如${store}`, `The store’s manager must settle them, as in ${store}`),
  ],
  day_late: (n, store) => [t(`${n} 个营业日未日结`, `Days not closed: ${n}`), t(`最早：${store}`, `Oldest: ${store}`)],
  day_differs: (n, store) => [
    t(`${n} 个营业日有差异`, `Days with differences: ${n}`),
    t(`最早：${store}`, `Oldest: ${store}`),
  ],
  day_incomplete: (n, store) => [
    t(`${n} 个营业日流水不全`, `Days with missing entries: ${n}`),
    t(`最早：${store}`, `Oldest: ${store}`),
  ],
  bill_open: n => [
    t(`${n} 笔渠道账单差异待处理`, `Open bill items: ${n}`),
    t('支付渠道的账单与账面不符，或缺少账单', 'A payment channel’s bill differs from the books, or is missing'),
  ],
  bill_missing(n, merchant, link) {
    const query = new URLSearchParams(link.split('?')[1])
    return [
      t(`${n} 份渠道账单未能自动获取`, `Bills that were not fetched: ${n}`),
      `${word('tender', query.get('channel'))} ${merchant} · ${word('bill_evidence', query.get('because'))}`,
    ]
  },
  refund_waiting: n => [
    t(`${n} 笔顾客退款待处理`, `Refunds that wait for finance: ${n}`),
    t('付款前，请先看每一笔的说明', 'Read the note on each one before you pay'),
  ],
  ticket_late: n => [
    t(`${n} 个工单超过 48 小时未回复`, `Tickets without a reply for 48 hours: ${n}`),
    t('会员正在等待回复', 'Members are waiting'),
  ],
  stock_low: (n, article) => [
    t(`${n} 项库存不足`, `Articles running out: ${n}`),
    t(`缺口最大：${article}`, `Furthest below its minimum: ${article}`),
  ],
  expense_exceeded(n, store, link) {
    const query = new URLSearchParams(link.split('?')[1])
    const most = `${store} · ${word('expense_category', query.get('most'))} · ${query.get('month')}`
    return [t(`${n} 项费用超出预算`, `Expenses over budget: ${n}`), t(`超支最多：${most}`, `Furthest over: ${most}`)]
  },
  proposal: n => [
    t(`${n} 项申请待您审批`, `Awaiting your approval: ${n}`),
    t('批准后才会生效', 'They take effect only after approval'),
  ],
}

const Task = ({ task, now }) => {
  const [title, detail] = TASKS[task.kind](task.count, said(task.name), task.link)
  return html`<li class=${task.level}>
    <a href=${'#' + task.link}>
      <b>${title}</b>
      <span>${detail}</span>
      <time>${task.since && lasting(task.since, now)}</time>
    </a>
  </li>`
}

const Tasks = ({ tasks, now }) => html`<section class="card tasks">
  <h2>${t('待办', 'To do')}${tasks.length > 0 && html`<span class="badge">${tasks.length}</span>`}</h2>
  ${tasks.length === 0 && html`<p class="nothing">${t('暂无待办事项。', 'Nothing to do.')}</p>`}
  <ul>${tasks.map(task => html`<${Task} key=${task.kind + task.link} task=${task} now=${now} />`)}</ul>
</section>`

const orders = n => t(`${count(n)} 笔`, n === 1 ? '1 order' : `${count(n)} orders`)

const ofWhichWalkIns = ({ amount, count: n }) =>
  n > 0 ? t(`（其中散客 ${count(n)} 笔，${money(amount)}）`, ` (${count(n)} walk-in, ${money(amount)})`) : ''

/* While a store is offline, the sum is only a lower bound. */
function Sum({ title, of: { amount, count: n }, coverage, compared, more = '' }) {
  const isWhole = coverage.behind.every(store => store.state === 'online')
  return html`<${Metric}
    title=${title}
    value=${isWhole ? money(amount) : atLeast(amount)}
    hint=${[compared, isWhole || n > 0 ? orders(n) + more : '']}
  />`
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
  <${Tasks} tasks=${today.tasks} now=${today.as_of} />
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

const HourBars = ({ hours }) => html`<${Chart}
  title=${t('每小时销售额', 'Sales by hour')}
  heading=${t('时段', 'Hour')}
  kind="money"
  labels=${hours.map(({ hour }) => `${hour}:00`)}
  series=${[
    { name: t('今天', 'Today'), values: hours.map(({ sales }) => sales) },
    { name: t('上周同日', 'Same day last week'), values: hours.map(({ last_week: before }) => before) },
  ]}
/>`

export const Today = {
  setup() {
    const today = load('/today')
    return () =>
      html`<${Page} title=${t('今日', 'Today')} of=${today}>
        ${{
          filters: () => [may('approve') && html`<${FirstSteps} />`, mayExamine() && html`<${Troubles} />`],
          default: ({
            as_of: now,
            sales,
            walk_in_sales: walkIns,
            top_ups: topUps,
            refunds,
            liability,
            by_hour: hours,
            tasks,
            coverage,
            comparison,
            loss_prevention: hits,
            hq,
          }) =>
            hq
              ? html`<${AtRelay} today=${today.data} />`
              : html`
                  <dl class="card metrics">
                    <${Sum}
                      title=${t('销售额', 'Sales')}
                      of=${sales}
                      coverage=${coverage}
                      compared=${versusLastWeek(comparison, 'sales')}
                      more=${ofWhichWalkIns(walkIns)}
                    />
                    <${Sum}
                      title=${t('充值', 'Top-ups')}
                      of=${topUps}
                      coverage=${coverage}
                      compared=${versusLastWeek(comparison, 'top_ups')}
                    />
                    <${Sum} title=${t('退款', 'Refunds')} of=${refunds} coverage=${coverage} />
                    <${Metric}
                      title=${t('储值余额', 'Liability')}
                      value=${money(liability.amount)}
                      hint=${t(
                        `较昨日 ${signed(liability.amount - liability.yesterday)}`,
                        `${signed(liability.amount - liability.yesterday)} since yesterday`,
                      )}
                    />
                  </dl>
                  ${may('books') && html`<${LastCheck} />`}
                  <div class="columns">
                    <${Tasks} tasks=${tasks.filter(task => task.kind in TASKS)} now=${now} />
                    <section class="card">
                      <h2>${t('每小时销售额', 'Sales by hour')}</h2>
                      ${
                        hours.length > 0
                          ? html`<${HourBars} hours=${hours} />`
                          : html`<p class="nothing">${t('今日暂无消费。', 'No sales yet today.')}</p>`
                      }
                    </section>
                  </div>
                  <${RecentHits} of=${hits} />
                  <section class="card">
                    <h2>${t('各门店今日数据', 'Today by store')}</h2>
                    <${StoresToday} today=${today.data} />
                  </section>
                `,
        }}
      <//>`
  },
}
