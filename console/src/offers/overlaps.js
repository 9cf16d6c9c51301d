// Shows what a top-up gets if several top-up rules apply to it. The server has computed the steps.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { money } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { ruleNames } from './sentences.js'

const listOf = names => names.join(t('、', ', '))

function Overlap({ of: { rule, meets, steps }, nameOf }) {
  const names = listOf([...meets, rule].map(id => `“${nameOf(id)}”`))
  const columns = [
    { title: t('充值金额', 'Top-up'), kind: 'money', value: step => step.paid },
    { title: t('实际赠送', 'Bonus given'), kind: 'money', value: step => step.bonus },
    steps.some(step => step.points > 0) && { title: t('积分', 'Points'), kind: 'count', value: step => step.points },
    { title: t('来自', 'Given by'), kind: 'text', value: step => step.rules.map(nameOf).join(' + ') },
  ]
  return html`<div class="wrapping">
    <h3>${t(`${names}同时适用时`, `Where ${names} all apply`)}</h3>
    <${DataTable} id=${step => step.paid} rows=${steps} columns=${columns.filter(Boolean)} />
  </div>`
}

/* For the form of one rule: what its steps change. */
function Effect({ of: { rule, meets, steps }, nameOf, isBusy }) {
  const names = listOf(meets.map(id => `“${nameOf(id)}”`))
  const isAdded = steps.some(step => step.rules.length > 1 && step.rules.includes(rule))
  const amount = (title, value, show) => ({ title, kind: 'money', value, show })
  const given = ({ bonus, bonus_without: without }) => (bonus === without ? money(bonus) : html`<b>${money(bonus)}</b>`)
  const columns = [
    amount(t('充值', 'Top-up'), step => step.paid),
    amount(t('没有本活动', 'Without it'), step => step.bonus_without),
    amount(t('活动期间', 'With it'), step => step.bonus, given),
  ]
  const how = isAdded
    ? t(`与${names}同时适用时，叠加的规则另外再送。`, `It meets ${names}. A rule that adds to others gives on top.`)
    : t(`与${names}不叠加，按多的送。`, `It does not add to ${names}. The larger bonus applies.`)
  return html`<section class="card overlaps" aria-busy=${isBusy}>
    <h2>${t('活动期间实际赠送', 'What a top-up gets')}</h2>
    <${DataTable} id=${step => step.paid} rows=${steps} columns=${columns} />
    <p class="hint">${how + t('上表以同时符合这些活动条件的充值为例。', ' The table is for a top-up that meets all of them.')}</p>
  </section>`
}

/* `check` is what keepTrying() has returned. With `only`, the id of a rule, it shows what that rule changes. */
export function Overlaps({ check, source, only }) {
  const all = check.answer?.top_up_overlaps ?? []
  const own = all.find(one => one.rule === only)
  if (only) return own && html`<${Effect} of=${own} nameOf=${ruleNames(source)} isBusy=${check.isBusy} />`
  const distinct = new Map(all.map(one => [JSON.stringify([one.rule, ...one.meets].sort()), one]))
  const nameOf = distinct.size > 0 && ruleNames(source)
  return (
    distinct.size > 0 &&
    html`<section class="card overlaps" aria-busy=${check.isBusy}>
      <h2>${t('充值赠送合计', 'Top-up bonuses together')}</h2>
      <p class="hint">
        ${t(
          '多条充值赠送同时适用时只送最多的一条；设为叠加的规则另外再送。',
          'Of several bonuses only the largest applies. A rule that adds to others gives its bonus on top.',
        )}
      </p>
      ${[...distinct].map(([key, one]) => html`<${Overlap} key=${key} of=${one} nameOf=${nameOf} />`)}
    </section>`
  )
}
