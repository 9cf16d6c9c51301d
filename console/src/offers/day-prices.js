// The part of the counter's settings that says in which categories, and how far, stores may set day prices.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { soldCategories } from '../goods/article-form.js'
import { categoryName } from '../goods/catalog-file.js'
import { Amount, Link, Mistake } from '../goods/fields.js'
import { catalogIn } from '../goods/rows.js'
import { dayPricesTitle, isObject } from './sentences.js'

const PERCENTS = { min_percent: [1, 100], max_percent: [100, 500] }

const rowOf = ({ category, min_percent: min, max_percent: max }) => ({
  category,
  min_percent: String(min),
  max_percent: String(max),
  mistakes: {},
})

const readPercent = text => Number(/^\s*(\d+)\s*%?\s*$/.exec(text.normalize('NFKC'))?.[1])

export const dayPriceRows = setting => [setting ?? []].flat().filter(isObject).map(rowOf)

/* The setting, which is null without rows. */
export const dayPricesOf = rows =>
  rows.length === 0
    ? null
    : rows.map(({ category, min_percent: min, max_percent: max }) => ({
        category,
        min_percent: readPercent(min),
        max_percent: readPercent(max),
      }))

/* Sets the rows' `mistakes`, and returns whether they have none. */
export function checkDayPrices(rows) {
  for (const row of rows) {
    row.mistakes = {}
    for (const [key, [min, max]] of Object.entries(PERCENTS))
      if (!(readPercent(row[key]) >= min && readPercent(row[key]) <= max))
        row.mistakes[key] = t(`请填写 ${min} 到 ${max} 的整数。`, `Enter a whole number from ${min} to ${max}.`)
  }
  return rows.every(row => Object.keys(row.mistakes).length === 0)
}

const hint = () =>
  t(
    '店长可以为这些分类的商品设当天的售价，范围按目录价的百分比计算。',
    "A manager may set these categories' prices for one day, within these percentages of the catalog's price.",
  )

function Row({ row, name, remove }) {
  const [min, max] = [t('最低（%）', 'Lowest (%)'), t('最高（%）', 'Highest (%)')]
  return html`<div class="field-row" role="group" aria-label=${name}>
    <span class="text-field">
      <b>${name}</b>
      <span><${Link} text=${t('移除', 'Remove')} label=${t(`移除${name}`, `Remove ${name}`)} act=${remove} /></span>
    </span>
    <${Amount} of=${row} name="min_percent" label=${min} />
    <${Amount} of=${row} name="max_percent" label=${max} />
  </div>`
}

/* Edits `draft.day_prices`. */
export function DayPrices({ draft, source }) {
  const catalog = catalogIn(source)
  const nameOf = id => categoryName(catalog.categories, id)
  const others = soldCategories(catalog).filter(id => !draft.day_prices.some(row => row.category === id))
  const remove = row => () => (draft.day_prices = draft.day_prices.filter(other => other !== row))
  function add({ target }) {
    draft.day_prices.push(rowOf({ category: target.value, min_percent: 50, max_percent: 100 }))
    target.value = ''
  }
  return [
    html`<label class="text-field">
      <span>${dayPricesTitle()}</span>
      <select class="choose" aria-label=${dayPricesTitle()} disabled=${others.length === 0} onChange=${add}>
        <option value="">${t('添加分类…', 'Add a category…')}</option>
        ${others.map(id => html`<option key=${id} value=${id}>${nameOf(id)}</option>`)}
      </select>
      <${Mistake} text=${draft.mistakes.day_prices} />
    </label>`,
    html`<small>${hint()}</small>`,
    draft.day_prices.map(
      row => html`<${Row} key=${row.category} row=${row} name=${nameOf(row.category)} remove=${remove(row)} />`,
    ),
  ]
}
