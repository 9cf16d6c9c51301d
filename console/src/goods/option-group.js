// Groups of options, such as sizes or toppings: how a catalog has them, and the fields that edit one.
//
// The options of one `option_group` exclude each other. Options without one are toppings, and their category groups them.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { categoriesIn, categoryName } from './catalog-file.js'
import { Amount, Check, Link, Mistake, Text } from './fields.js'
import { YUAN_MISTAKE, bytesOf, categoryCells, isOption, readText, readYuan, withCells } from './rows.js'

const GROUP_MAX_BYTES = 64
const NAME_MAX_BYTES = 200

/* `[{key, name, isSingle, options, categories}]`, where the options are articles of catalogIn(). */
export function groupsIn({ articles, categories }) {
  const groups = new Map()
  for (const option of [...articles.values()].filter(isOption)) {
    const { option_group: group, category = '', option_for: optionFor = '' } = option.cells
    const key = group ? 'group:' + group : 'category:' + category
    const name = group ?? (categoryName(categories, category) || t('加料', 'Toppings'))
    if (!groups.has(key)) groups.set(key, { key, name, isSingle: Boolean(group), options: [], categories: [] })
    const found = groups.get(key)
    found.options.push(option)
    found.categories = [...new Set([...found.categories, ...categoriesIn(optionFor)])]
  }
  return [...groups.values()]
}

/* The SKUs of the options that the articles of a category get. */
export const optionsFor = (groups, category) =>
  groups
    .flatMap(group => group.options)
    .filter(({ cells }) => categoriesIn(cells.option_for ?? '').includes(category))
    .map(option => option.sku)

const optionDraft = ({ sku, cells }) => ({ sku, name: cells.name ?? '', price: cells.price_yuan ?? '', mistakes: {} })

/* What the fields edit. Without a group, it is a new one. */
export const groupDraft = group => ({
  name: group?.name ?? '',
  isSingle: group?.isSingle ?? true,
  categories: [...(group?.categories ?? [])],
  options: (group?.options ?? [{ cells: {} }, { cells: {} }]).map(optionDraft),
  mistakes: {},
})

const filledOptions = draft => draft.options.filter(option => option.sku || (option.name + option.price).trim())

/* Sets the draft's `mistakes`, and returns whether it has none. `otherNames` are those of the other groups. */
export function checkGroup(draft, otherNames) {
  const [name, options] = [readText(draft.name), filledOptions(draft)]
  draft.mistakes = {}
  if (!name) draft.mistakes.name = t('请填写组名，如“杯型”。', 'Enter a name, such as “Size”.')
  if (bytesOf(name) > GROUP_MAX_BYTES) draft.mistakes.name = t('组名太长。', 'This name is too long.')
  if (otherNames.includes(name)) draft.mistakes.name = t('已有同名的做法组。', 'Another group has this name.')
  if (options.length === 0) draft.mistakes.options = t('请至少填写一项。', 'Enter at least one option.')
  for (const [i, option] of options.entries()) {
    const text = readText(option.name)
    option.mistakes = {}
    if (!text || bytesOf(text) > NAME_MAX_BYTES) option.mistakes.name = t('请填写简短的名称。', 'Enter a short name.')
    if (options.slice(0, i).some(other => readText(other.name) === text))
      option.mistakes.name = t('名称重复。', 'Another option has this name.')
    if (readYuan(option.price) === null) option.mistakes.price = YUAN_MISTAKE()
  }
  return [draft, ...options].every(part => Object.keys(part.mistakes).length === 0)
}

/* Gives each new option its SKU, and returns the SKUs of all. */
export const numberOptions = (draft, newSku) => filledOptions(draft).map(option => (option.sku ??= newSku()))

/* The cells that the group's options get: those that are `changed`, and all of one that is `added`. Options of one group
 * may be for different categories, which stay unless the user edits them. A topping must be for some category, so it may
 * name its own. */
function groupCells(draft, group, categories) {
  const name = readText(draft.name)
  const { category, category_name: label, category_name_en: labelEn } = group?.options[0].cells ?? {}
  const keepsHome = group && (draft.isSingle || (!group.isSingle && name === group.name))
  const home = keepsHome
    ? { category, category_name: label, category_name_en: labelEn }
    : categoryCells(categories, draft.isSingle ? t('做法', 'Options') : name)
  const optionFor = { option_for: draft.categories.join(';') || (draft.isSingle ? '' : (home.category ?? name)) }
  const keepsUse = group?.isSingle === draft.isSingle && String(draft.categories) === String(group.categories)
  const always = { option_group: draft.isSingle ? name : '' }
  return {
    changed: { ...always, ...(!keepsHome && home), ...(!keepsUse && optionFor) },
    added: { ...always, ...home, ...optionFor },
  }
}

/* The rows of a checked and numbered draft. `group` is what it was, or undefined. */
export function groupRows(draft, group, categories) {
  const { changed, added } = groupCells(draft, group, categories)
  return filledOptions(draft).flatMap(({ sku, name, price }) => {
    const old = group?.options.find(option => option.sku === sku)
    const own = { name: readText(name), price_yuan: readYuan(price, old?.cells.price_yuan) }
    if (!old) return [withCells({ name: { sku }, cells: added }, own)]
    const isRenamed = own.name !== old.cells.name
    return old.rows.map((row, i) =>
      withCells(row, { ...changed, ...(i === 0 ? own : isRenamed && { name: own.name }) }),
    )
  })
}

function OptionRow({ draft, option, at }) {
  const n = at + 1
  const remove = () => draft.options.splice(at, 1)
  const preset = () => draft.options.unshift(...draft.options.splice(at, 1))
  return html`<div class="option-row">
    <${Text} of=${option} name="name" label=${t(`第 ${n} 项名称`, `Name of option ${n}`)} isBare=${true} more=${{ placeholder: t('名称', 'Name') }} />
    <${Amount} of=${option} name="price" label=${t(`第 ${n} 项加价（元）`, `Surcharge of option ${n} (yuan)`)} isBare=${true} placeholder=${t('加价', 'Surcharge')} />
    <span>
      ${draft.isSingle && at === 0 && html`<span class="tag">${t('默认', 'Preset')}</span>`}
      ${draft.isSingle && at > 0 && html`<${Link} text=${t('设为默认', 'Preset')} label=${t(`设为默认：第 ${n} 项`, `Preset option ${n}`)} act=${preset} />`}
    </span>
    <${Link} text=${t('删除', 'Remove')} label=${t(`删除第 ${n} 项`, `Remove option ${n}`)} act=${remove} />
  </div>`
}

export const GroupFields = ({ draft }) => html`<div class="group-fields">
  <${Text} of=${draft} name="name" label=${t('组名', 'Name of the group')} more=${{ placeholder: t('如：杯型、温度、加料', 'Size, milk, toppings') }} />
  <div class="checks">
    <${Check} type="radio" label=${t('只能选一项', 'One choice')} isChecked=${draft.isSingle} set=${() => (draft.isSingle = true)} />
    <${Check} type="radio" label=${t('可选多项（加料）', 'Any number (toppings)')} isChecked=${!draft.isSingle} set=${() => (draft.isSingle = false)} />
  </div>
  ${draft.options.map((option, at) => html`<${OptionRow} ...${{ draft, option, at }} />`)}
  <${Mistake} text=${draft.mistakes.options} />
  <p><${Link} text=${t('＋ 增加一项', '+ Add an option')} act=${() => draft.options.push(optionDraft({ cells: {} }))} /></p>
</div>`
