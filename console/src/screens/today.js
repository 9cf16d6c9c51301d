// The Today screen: today's sales and top-ups, and the tasks that need the user's attention.
import { html } from '../libraries.js'
import { said, t } from '../language.js'
import { load } from '../api.js'
import { change, count, lasting, money, signed } from '../format.js'
import { HourBars } from '../parts/charts.js'
import { Metric } from '../parts/marks.js'
import { Page } from '../parts/page.js'
import { StoresToday, atLeast } from './stores.js'

/* Title and detail of each kind of task. `store` is the first store that the task is about. */
const TASKS = {
  exception: n => [t(`${n} 个异常待处理`, `Open exceptions: ${n}`), t('先看最早的一个', 'Begin with the oldest')],
  store_silent: (n, store) => [
    n === 1
      ? t(`${store}离线`, `${store} is offline`)
      : t(`${store}等 ${n} 家店离线`, `${n} stores are offline, including ${store}`),
    t('门店照常营业，今天的数字还不全', 'Stores keep selling, so today’s figures are not complete'),
  ],
  day_late: (n, store) => [
    t(`${n} 个营业日没有日结`, `Days that are not closed: ${n}`),
    t(`最早的是${store}`, `The oldest is of ${store}`),
  ],
  day_differs: (n, store) => [
    t(`${n} 个营业日有差异`, `Days that differ: ${n}`),
    t(`最早的是${store}`, `The oldest is of ${store}`),
  ],
  day_incomplete: (n, store) => [
    t(`${n} 个营业日缺流水`, `Days that lack entries: ${n}`),
    t(`最早的是${store}`, `The oldest is of ${store}`),
  ],
  proposal: n => [
    t(`${n} 项提议等您审批`, `Proposals that wait for you: ${n}`),
    t('批准前不会生效', 'Nothing changes until they are approved'),
  ],
}

const Task = ({ task, now }) => {
  const [title, detail] = TASKS[task.kind](task.count, said(task.name))
  return html`<li class=${task.level}>
    <a href=${'#' + task.link}>
      <b>${title}</b>
      <span>${detail}</span>
      <time>${task.since && lasting(task.since, now)}</time>
    </a>
  </li>`
}

const Tasks = ({ tasks, now }) => html`<section class="card tasks">
  <h2>${t('需要处理', 'Needs you')}${tasks.length > 0 && html`<span class="badge">${tasks.length}</span>`}</h2>
  ${tasks.length === 0 && html`<p class="nothing">${t('没有要您处理的事。', 'Nothing needs you.')}</p>`}
  <ul>${tasks.map(task => html`<${Task} key=${task.kind} task=${task} now=${now} />`)}</ul>
</section>`

const orders = n => t(`${count(n)} 笔`, n === 1 ? '1 order' : `${count(n)} orders`)

/* While a store is offline, the sum is only a lower bound, and cannot be compared with last week's. */
function Sum({ title, of: { amount, count: n, last_week: before }, coverage, isCompared }) {
  const isWhole = coverage.behind.every(store => store.state === 'online')
  const compared =
    isWhole && isCompared && before
      ? t(`，比上周同时段 ${change(amount, before)}`, `, ${change(amount, before)} on last week`)
      : ''
  return html`<${Metric}
    title=${title}
    value=${isWhole ? money(amount) : atLeast(amount)}
    hint=${isWhole || n > 0 ? orders(n) + compared : ''}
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
    ${metric(t('持卡消费', 'Sales with a card'), sales)}
    ${metric(t('充值', 'Top-ups'), topUps)}
    ${metric(t('退款', 'Refunds'), refunds)}
    <${Metric}
      title=${t('欠顾客的余额', 'Owed to customers')}
      value=${t('未知', 'Not known')}
      hint=${t('只有总部知道', 'Only HQ knows it')}
    />
  </dl>`
}

const AtRelay = ({ today }) => html`
  <${RelayMetrics} of=${today} />
  <${Tasks} tasks=${today.tasks} now=${today.as_of} />
  <section class="card">
    <h2>${t('各店今日', 'Stores today')}</h2>
    <${StoresToday} stores=${today.stores} />
    <p class="hint">
      ${t(
        '这些数字来自本区域的中继，未经总部核对。每小时消费和上周对比只在总部的页面上。',
        'These figures are from your region’s relay, and HQ has not checked them. ' +
          'Only HQ’s page shows the hours and last week.',
      )}
    </p>
  </section>
`

export const Today = {
  setup() {
    const today = load('/today')
    return () =>
      html`<${Page} title=${t('今日', 'Today')} of=${today}>
        ${{
          default: ({
            as_of: now,
            sales,
            top_ups: topUps,
            refunds,
            owed,
            by_hour: hours,
            tasks,
            stores,
            coverage,
            hq,
          }) =>
            hq
              ? html`<${AtRelay} today=${today.data} />`
              : html`
                  <dl class="card metrics">
                    <${Sum} title=${t('持卡消费', 'Sales with a card')} of=${sales} coverage=${coverage} isCompared />
                    <${Sum} title=${t('充值', 'Top-ups')} of=${topUps} coverage=${coverage} isCompared />
                    <${Sum} title=${t('退款', 'Refunds')} of=${refunds} coverage=${coverage} />
                    <${Metric}
                      title=${t('欠顾客的余额', 'Owed to customers')}
                      value=${money(owed.amount)}
                      hint=${t(
                        `比昨天 ${signed(owed.amount - owed.yesterday)}`,
                        `${signed(owed.amount - owed.yesterday)} since yesterday`,
                      )}
                    />
                  </dl>
                  <div class="columns">
                    <${Tasks} tasks=${tasks.filter(task => task.kind in TASKS)} now=${now} />
                    <section class="card">
                      <h2>${t('每小时消费', 'Sales by hour')}</h2>
                      ${
                        hours.length > 0
                          ? html`<${HourBars} hours=${hours} />`
                          : html`<p class="nothing">${t('今天还没有消费。', 'Nothing was sold yet today.')}</p>`
                      }
                    </section>
                  </div>
                  <section class="card">
                    <h2>${t('各店今日', 'Stores today')}</h2>
                    <${StoresToday} stores=${stores} />
                  </section>
                `,
        }}
      <//>`
  },
}
