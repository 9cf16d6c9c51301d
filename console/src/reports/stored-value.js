// The report on stored value and points: from the opening balance to the closing balance.
import { html } from '../libraries.js'
import { codesOf, t, word } from '../language.js'
import { count, money } from '../format.js'
import { SaveButtons } from '../parts/data-table.js'
import { route } from '../route.js'
import { Choice, change } from './filters.js'
import { Compared, GroupChart, Groups, reportScreen } from './frame.js'

const kindOf = part => (part === 'points' ? 'count' : 'money')

/* A chain that has never sold a package lacks their parts. */
const partsOf = report => codesOf('balance_part').filter(part => part in report.total)

/* Only points have the steps `earned` and `debt`, and only money has `kept` and `converted`. */
const STEPS = {
  opening: () => t('期初余额', 'Opening'),
  top_ups: () => t('＋ 充值', '+ Top-ups'),
  earned: () => t('＋ 消费得积分', '+ Earned'),
  spent: () => t('－ 消费', '− Spent'),
  refunds: () => t('＋ 退款回卡', '+ Refunds to cards'),
  top_up_refunds: () => t('－ 充值退款', '− Top-ups refunded'),
  package_cancels: () => t('－ 退卡转余额', '− Packages cancelled onto cards'),
  kept: () => t('－ 退款时扣回', '− Kept at refunds'),
  expired: () => t('－ 过期', '− Expired'),
  converted: () => t('± 余额购次卡', '± Balance into packages'),
  adjustments: () => t('± 调整', '± Adjustments'),
  imports: () => t('± 旧系统导入', '± Imports'),
  rewards: () => t('＋ 活动奖励', '+ Campaign rewards'),
  debt: () => t('± 欠积分', '± Points debt'),
  closing: () => t('期末余额', 'Closing'),
}
const isBalance = step => step === 'opening' || step === 'closing'
/* A spreadsheet would take a sign at the beginning for a formula. */
const unsigned = step => STEPS[step]().replace(/^\S /, '')

/* Its lines have an order, so it is no table to sort. */
function Statement({ report }) {
  const columns = partsOf(report).map(part => ({
    title: word('balance_part', part),
    kind: kindOf(part),
    value: step => report.total[part][step],
  }))
  const item = { title: t('项目', 'Item'), kind: 'text', value: unsigned }
  const cell = ({ kind, value }, step) =>
    html`<td class="number">${(kind === 'money' ? money : count)(value(step))}</td>`
  return html`<section class="card movement">
    <h2>${t('余额变动', 'From opening to closing')}</h2>
    <div class="table-scroll" tabindex="0">
      <table class="data statement">
        <thead>
          <tr>
            <th scope="col">${item.title}</th>
            ${columns.map(column => html`<th scope="col" class="number">${column.title}</th>`)}
          </tr>
        </thead>
        <tbody>
          ${Object.keys(STEPS).map(
            step => html`<tr key=${step} class=${step === 'closing' && step}>
              <th scope="row">${STEPS[step]()}</th>
              ${columns.map(column => cell(column, step))}
            </tr>`,
          )}
        </tbody>
      </table>
    </div>
    <${SaveButtons}
      file=${`stored-value-${report.from}-${report.to}`}
      columns=${[item, ...columns]}
      rows=${Object.keys(STEPS)}
    />
  </section>`
}

function ByGroup({ report }) {
  const part = partsOf(report).includes(route.query.part) ? route.query.part : 'principal'
  const kind = kindOf(part)
  const columns = Object.keys(STEPS)
    .filter(step => step in report.total[part])
    .map(step => ({
      title: unsigned(step),
      kind,
      value: row => row[part][step],
      minor: !isBalance(step),
      total: report.groups.length === report.group_count && (!isBalance(step) || !report.groups[0]?.from),
    }))
  return html`<${Groups} report=${report} name=${'stored-value-' + part} columns=${columns}>
    ${() => html`
      <${Choice}
        label=${t('余额类型', 'Balance')}
        value=${part}
        options=${partsOf(report).map(name => [name, word('balance_part', name)])}
        choose=${chosen => change({ part: chosen })}
      />
      <${GroupChart} report=${report} title=${STEPS.closing()} kind=${kind} of=${x => x[part].closing} />
    `}
  <//>`
}

const METRICS = [
  [() => t('期末本金', 'Closing principal'), 'principal', 'closing'],
  [() => t('期末赠送金', 'Closing bonus'), 'bonus', 'closing'],
  [() => t('消费本金', 'Principal spent'), 'principal', 'spent'],
  [() => t('期末积分', 'Closing points'), 'points', 'closing'],
]

export const StoredValue = reportScreen({
  name: 'stored-value',
  title: () => t('储值报表', 'Stored value'),
  Body: ({ report }) => html`
    <dl class="card metrics">
      ${METRICS.map(
        ([title, part, step]) =>
          html`<${Compared} title=${title()} kind=${kindOf(part)} report=${report} of=${x => x[part][step]} />`,
      )}
    </dl>
    <${Statement} report=${report} />
    <${ByGroup} report=${report} />
    <p class="hint">
      ${t(
        '储值计入收款的发行门店，不论在哪里消费；积分计入发生变动的门店。',
        'Stored value counts in the store that issued it, wherever it is spent. Points count where they change.',
      )}
    </p>
  `,
})
