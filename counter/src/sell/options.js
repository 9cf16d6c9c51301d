// Lets the cashier choose a line's options, and write its note.
import { mistake } from '../api.js'
import { articleName, articleOfSku, nameOf, optionsOf } from '../catalog.js'
import { Field, Key, writeYuan } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { html, t } from '../shared.js'
import { readNote } from './held.js'
import { isPlain } from './line.js'
import { draft, edit, sale } from './sale.js'

const selectedLine = () => draft().lines.at(sale.selected)

/* The list with this option, which takes the place of another one of its group. */
function withOption(list = [], sku) {
  const group = articleOfSku(sku).option_group
  const isRival = other => Boolean(group) && articleOfSku(other).option_group === group
  const at = list.findIndex(isRival)
  if (at < 0) return [...list, sku]
  return list.flatMap((other, i) => (isRival(other) ? (i === at && [sku]) || [] : [other]))
}

/* A tap removes a topping that is chosen. A group keeps its choice, unless the line may no longer have that option. */
function toggled(line, list = [], sku) {
  const stays = articleOfSku(sku).option_group && optionsOf(line.sku).some(one => one.sku === sku)
  return list.includes(sku) && !stays ? list.filter(one => one !== sku) : withOption(list, sku)
}

/* Plain cups of a kind have become one line. The first option is for the last of them, which gets its own line. */
function change(line, fields) {
  edit(({ lines }) => {
    const at = lines.indexOf(line)
    if (line.pieces > 1 && isPlain(line) && !isPlain({ ...line, options: fields.options })) {
      line.pieces--
      lines.splice(at + 1, 0, { ...line, ...fields, pieces: 1 })
      sale.selected = at + 1
    } else {
      Object.assign(line, fields)
    }
  })
}

/* An option that was scanned or searched goes onto the selected line. A second time is a double portion of a
 * topping. */
export function addOption({ sku, name, name_en: nameEn = name }) {
  const line = selectedLine()
  if (!line || !optionsOf(line.sku).some(one => one.sku === sku))
    throw mistake(
      `“${name}”不能单独销售，请先点选它适用的商品。`,
      `“${nameEn}” is not sold alone. First choose an article that it is for.`,
    )
  change(line, { options: withOption(line.options, sku) })
}

/* A row for each group, and then one for each category of toppings. An option that has gone off sale stays here while
 * the line has it, so that the cashier can remove it. */
function optionRows(line, chosen = [], toggle) {
  const skus = new Set([...optionsOf(line.sku).map(({ sku }) => sku), ...(line.options ?? [])])
  const options = [...skus].map(articleOfSku)
  const keyOf = one => (one.option_group ? 'group ' + one.option_group : 'category ' + one.category)
  const titleOf = one => one.option_group ?? (one.category ? nameOf('category', one.category) : t('加料', 'Toppings'))
  const firsts = options.filter(one => options.find(other => keyOf(other) === keyOf(one)) === one)
  const button =
    one => html`<button type="button" aria-pressed=${chosen.includes(one.sku)} onClick=${() => toggle(one.sku)}>
    <span>${articleName(one)}</span>
    ${one.price > 0 && ` +¥${writeYuan(one.price)}`}
  </button>`
  return [...firsts.filter(one => one.option_group), ...firsts.filter(one => !one.option_group)].map(
    first => html`<div class="option-row" key=${keyOf(first)} role="group" aria-label=${titleOf(first)}>
      <small>${titleOf(first)}</small>
      <div class="choices">${options.filter(one => keyOf(one) === keyOf(first)).map(button)}</div>
    </div>`,
  )
}

export async function changeOptions(line) {
  const fields = await ask({
    title: () => articleName(articleOfSku(line.sku)),
    action: () => t('确定', 'OK'),
    fields: { note: line.note ?? '', options: line.options ?? [] },
    body: form => html`<div class="stack">
      <${Field} form=${form} name="note" label=${t('备注', 'Note')} inputmode="text" kind="" />
      ${optionRows(line, form.options, sku => (form.options = toggled(line, form.options, sku)))}
    </div>`,
    submit: form => ({ options: [...form.options], note: readNote(form) }),
  })
  if (fields && draft().lines.includes(line)) change(line, fields)
}

/* Stands below the tiles, so that no tile moves when it appears. */
export function OptionBar() {
  const line = selectedLine()
  const rows =
    line && optionRows(line, line.options, sku => change(line, { options: toggled(line, line.options, sku) }))
  if (!rows?.length) return null
  return html`<div class="option-bar" role="group" aria-label=${t('做法和加料', 'Options')}>
    <div class="choices option-head">
      <b>${articleName(articleOfSku(line.sku))}</b>
      <button type="button" onClick=${() => changeOptions(line)}>
        <span>${t('备注', 'Note')}</span>
        <${Key} name="F2" />
      </button>
    </div>
    ${rows}
  </div>`
}
