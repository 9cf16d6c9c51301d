// The Settlement screen: who owes whom for a month. If a customer tops up at one store and spends at another, the first
// store owes the second.
import { ElButton, html } from '../libraries.js'
import { said, t } from '../language.js'
import { get, load, post } from '../api.js'
import { count, day, moment, money } from '../format.js'
import { LastCheck } from '../ledger/books-check.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { storeColumn } from '../parts/marks.js'
import { entityName, storeName, withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { Proposal, notifyProposed, waitingFor, whenDone } from '../parts/proposal.js'
import { go, route } from '../route.js'
import { may, user } from '../session.js'
import { MonthChoice, MonthState, Statement } from './statement.js'

/* Nobody can pass over these. */
const isObstacle = ({ kind }) => kind.startsWith('period_')

const closingInWords = ({ by, approved_by: approver, at }) =>
  ` · ${t(`${by} 申请，${approver} 批准，`, `proposed by ${by}, approved by ${approver}, `)}${moment(at)}`

/* Each kind once, since a month may lack thousands of days. */
const Blockers = ({ data: { blockers, state, period } }) => html`<section class="card blockers">
  <h2>
    ${state === 'open' ? t('待处理事项', 'Open items') : t('月结时的待处理事项', 'Open items at month close')}
  </h2>
  <ul class="checklist">
    ${[...new Set(blockers.map(({ kind }) => kind))].map(kind => {
      const all = blockers.filter(blocker => blocker.kind === kind)
      const { text, store, business_day: date } = all[0]
      const link =
        kind === 'quarantined'
          ? '/exceptions'
          : '/days?' + new URLSearchParams({ month: period, ...(kind.startsWith('day_') && { store, day: date }) })
      return isObstacle(all[0])
        ? html`<li key=${kind}>${said(text)}</li>`
        : html`<li key=${kind}>
            <a href=${'#' + link}>${said(text)}</a>
            <p class="hint">
              ${count(all.reduce((sum, blocker) => sum + (blocker.count ?? 1), 0))}
              ${t(' 项，最早：', ' in total; earliest: ')}
              ${store && storeName(store)} ${day(date)}
            </p>
          </li>`
    })}
  </ul>
</section>`

/* Returns what each party owes and is owed. `partyOf` groups stores into one party, and debts within a party are
 * left out. */
function parties(cells, partyOf = store => store) {
  const all = new Map()
  const row = party => all.get(party) ?? all.set(party, { party, owes: 0, is_owed: 0 }).get(party)
  for (const { debtor, creditor, principal, bonus } of cells) {
    if (partyOf(debtor) === partyOf(creditor)) continue
    row(partyOf(debtor)).owes += principal + bonus
    row(partyOf(creditor)).is_owed += principal + bonus
  }
  return [...all.values()].sort((a, b) => (a.party > b.party ? 1 : -1))
}

const sums = () => [
  { title: t('应付', 'Payable'), kind: 'money', minor: true, total: true, value: row => row.owes },
  { title: t('应收', 'Receivable'), kind: 'money', minor: true, total: true, value: row => row.is_owed },
  { title: t('净应付', 'Net payable'), kind: 'money', total: true, value: row => row.owes - row.is_owed },
]

const entityColumn = entityOf => ({
  title: t('法人主体', 'Legal entity'),
  kind: 'text',
  value: row => entityName(entityOf(row)),
})

const Debts = ({ data: { period, entities, stores, cells } }) => {
  const entityOf = new Map(stores.map(storeInfo => [storeInfo.store, storeInfo.entity.en]))
  const byEntity = parties(cells, store => entityOf.get(store))
  if (cells.length === 0)
    return html`<p class="card nothing">
      ${t('本月没有跨店消费，无须结算。', 'No cross-store sales this month, so there is nothing to settle.')}
    </p>`
  return html`
    <section class="card between">
      <h2>${t('法人主体之间', 'Between legal entities')}</h2>
      <${DataTable}
        id=${row => JSON.stringify([row.debtor.id, row.creditor.id])}
        rows=${entities}
        file=${'settlement-' + period}
        empty=${t(
          '这些门店属于同一个法人主体，无须划款。',
          'These stores belong to one legal entity, so no payment is needed.',
        )}
        columns=${[
          { title: t('付款方', 'Payer'), kind: 'text', value: row => entityName(row.debtor.name.en) },
          { title: t('收款方', 'Payee'), kind: 'text', value: row => entityName(row.creditor.name.en) },
          { title: t('应付', 'Payable'), kind: 'money', minor: true, value: row => row.owes },
          { title: t('应收', 'Receivable'), kind: 'money', minor: true, value: row => row.is_owed },
          {
            title: t('净额', 'Net'),
            kind: 'money',
            value: row => row.net,
            show: row => html`<b>${money(row.net)}</b>`,
          },
          { title: t('其中赠送金和优惠', 'Of which bonuses'), kind: 'money', minor: true, value: row => row.bonus },
        ]}
      />
    </section>
    ${
      byEntity.length > 0 &&
      html`<section class="card by-entity">
        <h2>
          ${t('各法人主体', 'By legal entity')} <small>${t('点击查看结算单', 'Select a row for its statement')}</small>
        </h2>
        <${DataTable}
          id=${row => row.party}
          rows=${byEntity}
          file=${'entities-' + period}
          open=${row => go('/settlements', { period, entity: row.party })}
          columns=${[entityColumn(row => row.party), ...sums()]}
        />
      </section>`
    }
    <section class="card by-store">
      <h2>
        ${t('各门店', 'By store')} <small>${t('含同一法人主体内的往来', 'Includes amounts within one legal entity')}</small>
      </h2>
      <${DataTable}
        id=${row => row.party}
        rows=${parties(cells)}
        file=${'stores-' + period}
        open=${row => go('/settlements', { period, store: row.party })}
        columns=${[
          storeColumn(row => row.party),
          { ...entityColumn(row => entityOf.get(row.party)), minor: true },
          ...sums(),
        ]}
      />
    </section>
  `
}

const Prepaid = ({ data: { prepaid, period } }) => html`<section class="card prepaid">
  <h2>
    ${t('线上订单预收', 'Online orders paid in advance')}${' '}
    <small>${t('已计入销售额，但取货日在本月之后', 'They count as sales, but are due after this month')}</small>
  </h2>
  <${DataTable}
    id=${row => row.store}
    rows=${prepaid}
    columns=${[
      storeColumn(row => row.store),
      { title: t('预收金额', 'Amount'), kind: 'money', total: true, value: row => row.amount },
    ]}
  />
</section>`

const Month = {
  props: ['period'],
  setup(props) {
    const state = load(async options => {
      const { items: months, as_of: now } = await withNames(get('/settlements', options), options)
      const period = props.period || (months[0]?.period ?? now.slice(0, 7))
      const [month, proposals] = await Promise.all([
        get('/settlements/' + encodeURIComponent(period), options),
        waitingFor(['period'], period, options),
      ])
      return Object.freeze({
        ...month,
        proposals,
        months: months.some(other => other.period === period) ? months : [...months, month],
      })
    })

    const propose = ({ period, blockers }) =>
      openForm({
        title: () => t(`申请 ${period} 月结`, `Close month ${period}`),
        effect: () =>
          (blockers.length > 0 ? t('本月仍有待处理事项。', 'This month still has open items. ') : '') +
          t(
            '月结后本月账目、商品成本和费用将锁定，且不可撤销。',
            'A closed month is locked, with its cost of goods and its expenses. This cannot be undone.',
          ) +
          whenDone(),
        submit: async ({ reason }) =>
          notifyProposed(
            await post('/proposals', { subject: { kind: 'period', id: period }, action: 'close', reason }).finally(
              state.reload,
            ),
          ),
      })

    return () =>
      html`<${Page} title=${t('月结与跨店结算', 'Settlement') + (state.data ? ' ' + state.data.period : '')} of=${state}>
        ${{
          actions: data => html`
            <${MonthChoice} months=${data.months} period=${data.period} />
            ${
              data.state === 'open' &&
              may('propose') &&
              data.proposals.length === 0 &&
              html`<${ElButton}
                type="primary"
                disabled=${data.blockers.some(isObstacle)}
                onClick=${() => propose(data)}
              >
                ${t('申请月结', 'Close month')}
              <//>`
            }
          `,
          default: data => html`
            <p class="status-line">
              <${MonthState} of=${data.state} />
              ${data.closed && closingInWords(data.closed)}
            </p>
            ${data.proposals.map(p => html`<${Proposal} key=${p.id} of=${p} reload=${state.reload} />`)}
            ${data.state === 'open' && may('books') && html`<${LastCheck} />`}
            ${data.blockers.length > 0 && html`<${Blockers} data=${data} />`}
            <${Debts} data=${data} />
            ${data.prepaid.length > 0 && html`<${Prepaid} data=${data} />`}
          `,
        }}
      <//>`
  },
}

export const Settlement = () => {
  const { period = '', entity, store } = route.query
  if (user.value.entity)
    return html`<${Statement} key=${period} period=${period} party=${{ entity: user.value.entity }} />`
  return period && (entity || store)
    ? html`<${Statement} key=${location.hash} period=${period} party=${entity ? { entity } : { store }} />`
    : html`<${Month} key=${period} period=${period} />`
}
