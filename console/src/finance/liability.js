// The Liability screen: how much the chain owes its customers, and how that amount has changed.
import { html } from '../libraries.js'
import { said, t } from '../language.js'
import { load } from '../api.js'
import { count, day, money, percent } from '../format.js'
import { DataTable, SaveButtons } from '../parts/data-table.js'
import { Metric } from '../parts/marks.js'
import { cardTypeName, entityName, regionName } from '../parts/names.js'
import { Page } from '../parts/page.js'

const NOTHING = () => t('暂无储值余额。', 'No outstanding balances.')

const amounts = total => [
  { title: t('本金', 'Principal'), kind: 'money', value: row => row.principal, total },
  { title: t('赠送金', 'Bonus'), kind: 'money', value: row => row.bonus, total },
]

const cards = n => t(`${count(n)} 张卡`, n === 1 ? '1 card' : `${count(n)} cards`)

const age = ({ from_days: from, to_days: to }) =>
  to === null ? t(`${from} 天以上`, `${from} days ago or more`) : t(`${from}–${to} 天`, `${from}–${to} days ago`)

/* One of the lists that each add up to all that is owed. */
const Split = ({ title, all, by, heading, name, order = name }) => html`<section class=${['card', by]}>
  <h2>${title}</h2>
  <${DataTable}
    id=${order}
    rows=${all[by]}
    file=${'liability-' + by.replaceAll('_', '-')}
    empty=${NOTHING()}
    columns=${[
      { title: heading, kind: 'text', value: order, show: name, saved: { title: heading, kind: 'text', value: name } },
      ...amounts(true),
      {
        title: t('占比', 'Share'),
        kind: 'count',
        minor: true,
        saved: [],
        value: row => row.principal,
        show: row => percent(row.principal / (all.principal || 1)),
      },
    ]}
  />
</section>`

/* Its lines have an order, so it is no table to sort. */
const Movement = ({ rows }) => {
  const columns = [{ title: t('项目', 'Item'), kind: 'text', value: row => said(row.name) }, ...amounts(false)]
  return html`<section class="card movement">
    <h2>${t('本月变动', 'Movement this month')}</h2>
    <table class="data statement">
      <thead>
        <tr>${columns.map((column, i) => html`<th scope="col" class=${i > 0 && 'number'}>${column.title}</th>`)}</tr>
      </thead>
      <tbody>
        ${rows.map(
          row =>
            html`<tr key=${row.kind} class=${row.kind}>
              <th scope="row">${said(row.name)}</th>
              <td class="number">${money(row.principal)}</td>
              <td class="number">${money(row.bonus)}</td>
            </tr>`,
        )}
      </tbody>
    </table>
    <${SaveButtons} file="liability-movement" columns=${columns} rows=${rows} />
  </section>`
}

/* Each legal entity keeps its own custody, so one may be short although the sums look well. */
const Custody = ({
  of: { basis, basis_day: basisDay, percent, required, short, deposited, statement_day: statementDay },
}) => html`<section class="card custody">
  <h2>${t('资金存管', 'Funds in custody')}</h2>
  ${short > 0 && html`<p class="note warning"><b>${t(`存管资金缺口 ${money(short)}`, `${money(short)} short`)}</b></p>`}
  <dl class="facts">
    <dt>${t(`上季末本金（${day(basisDay)}）`, `Principal at the quarter’s end (${day(basisDay)})`)}</dt>
    <dd>${money(basis)}</dd>
    <dt>${t('应存', 'Required')}${percent !== null && ` ${percent}%`}</dt>
    <dd>${money(required)}</dd>
    <dt>
      ${t('已存及担保', 'Deposited or guaranteed')}
      ${statementDay && t(`（${day(statementDay)}）`, ` (${day(statementDay)})`)}
    </dt>
    <dd>${money(deposited)}</dd>
  </dl>
  ${
    required === null &&
    basis > 0 &&
    html`<p class="hint">
      ${t('尚未设置存管比例。', 'The custody rate is not set.')}
    </p>`
  }
  <p class="save"><a href="#/custody">${t('各法人主体的存管报告', 'Report for each legal entity')}</a></p>
</section>`

const Expiring = ({ rows }) => html`<section class="card expiring">
  <h2>${t('即将到期', 'Expiring soon')}</h2>
  <${DataTable}
    id=${row => row.within_days}
    rows=${rows}
    file="liability-expiring"
    columns=${[
      {
        title: t('期限', 'Within'),
        kind: 'text',
        value: row => row.within_days,
        show: row => t(`${row.within_days} 天内`, `${row.within_days} days`),
      },
      { title: t('卡数', 'Cards'), kind: 'count', value: row => row.cards },
      ...amounts(false),
    ]}
  />
</section>`

const Elsewhere = ({ all }) =>
  (all.in_transit > 0 || all.stranded > 0) &&
  html`<p class="hint">
    ${t(
      `合计已包含在途的 ${money(all.in_transit)}，以及留在已停用主机中的 ${money(all.stranded)}。`,
      `The total includes ${money(all.in_transit)} in transit to stores, ` +
        `and ${money(all.stranded)} held by deactivated hosts.`,
    )}
  </p>`

const Unearned = ({ amount }) =>
  amount > 0 &&
  html`<section class="card unearned">
    <h2>${t('付费会员', 'Paid memberships')}</h2>
    <dl class="facts">
      <dt>${t('尚未履约的金额', 'Not yet earned')}</dt>
      <dd>${money(amount)}</dd>
    </dl>
    <p class="hint">
      ${t('即今天之后各天的会费，不计入储值余额合计。', 'The price of the days after today. It is not in the total.')}
    </p>
  </section>`

export const Liability = {
  setup() {
    const liability = load('/liability', { isCostly: true })
    return () =>
      html`<${Page} title=${t('储值余额', 'Liability')} of=${liability}>
        ${{
          default: all => html`
            <dl class="card metrics">
              <${Metric}
                title=${t('储值余额合计', 'Total liability')}
                value=${money(all.principal + all.bonus)}
                hint=${cards(all.cards)}
              />
              <${Metric}
                title=${t('本金', 'Principal')}
                value=${money(all.principal)}
                hint=${t('顾客实付的金额', 'paid by customers')}
              />
              <${Metric}
                title=${t('赠送金', 'Bonus')}
                value=${money(all.bonus)}
                hint=${t('充值时赠送的金额', 'added to top-ups')}
              />
              <${Metric} title=${t('积分', 'Points')} value=${count(all.points)} hint=${t('未兑换', 'not redeemed')} />
            </dl>
            <${Elsewhere} all=${all} />
            <div class="columns even">
              <div class="stack">
                <${Movement} rows=${all.movement} />
                <${Split}
                  all=${all}
                  by="by_age"
                  title=${t('按充值时间', 'By age')}
                  heading=${t('账龄', 'Topped up')}
                  name=${age}
                  order=${row => row.from_days}
                />
                <${Split}
                  all=${all}
                  by="by_card_type"
                  title=${t('按卡种', 'By card type')}
                  heading=${t('卡种', 'Card type')}
                  name=${row => cardTypeName(said(row.name))}
                />
                ${
                  all.by_package.length > 0 &&
                  html`<${Split}
                  all=${all}
                  by="by_package"
                  title=${t('其中次卡', 'Of which packages')}
                  heading=${t('次卡', 'Package')}
                  name=${row => said(row.name)}
                  order=${row => row.package}
                />`
                }
              </div>
              <div class="stack">
                <${Custody} of=${all.custody} />
                <${Unearned} amount=${all.unearned} />
                <${Expiring} rows=${all.expiring} />
                <${Split}
                  all=${all}
                  by="by_region"
                  title=${t('按发卡区域', 'By issuing region')}
                  heading=${t('区域', 'Region')}
                  name=${row => regionName(row.region, row.name)}
                  order=${row => row.region}
                />
                <${Split}
                  all=${all}
                  by="by_entity"
                  title=${t('按法人主体', 'By legal entity')}
                  heading=${t('法人主体', 'Legal entity')}
                  name=${row => entityName(row.entity)}
                />
              </div>
            </div>
          `,
        }}
      <//>`
  },
}
