// Groups of options, such as sizes or toppings: how a catalog has them, and the fields that edit one.
//
// The options of one `option_group` exclude each other. Options without one are toppings, and their category groups
// them.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { inserted } from '../lists.js'
import { categoriesIn, categoryName, inLanguage } from './catalog-file.js'
import { Amount, Check, Link, Mistake, Text } from './fields.js'
import { YUAN_MISTAKE, bytesOf, categoryCells, following, isOption, readText, readYuan, withCells } from './rows.js'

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

/* An option that `isOwn` is for no category, although others of its group are: only articles that list it get it. */
const optionDraft = ({ sku, cells }, group) => ({
  sku,
  column: cells.name_en ? t('name', 'name_en') : 'name',
  name: inLanguage(cells.name, cells.name_en) ?? '',
  price: cells.price_yuan ?? '',
  isOwn: group?.categories.length > 0 && !cells.option_for,
  mistakes: {},
})

/* What the fields edit. Without a group, it is a new one. */
export const groupDraft = group => ({
  name: group?.name ?? '',
  isSingle: group?.isSingle ?? true,
  categories: [...(group?.categories ?? [])],
  options: (group?.options ?? [{ cells: {} }, { cells: {} }]).map(option => optionDraft(option, group)),
  mistakes: {},
})

const filledOptions = draft => draft.options.filter(option => option.sku || (option.name + option.price).trim())

const isAlike = (one, other) =>
  readText(one.name) === readText(other.name) && Number(readYuan(one.price)) === Number(readYuan(other.price))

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
    if (options.slice(0, i).some(other => isAlike(other, option)))
      option.mistakes.name = t('名称和加价都与另一项相同。', 'Another option has this name and surcharge.')
    if (readYuan(option.price) === null) option.mistakes.price = YUAN_MISTAKE()
  }
  return [draft, ...options].every(part => Object.keys(part.mistakes).length === 0)
}

/* Gives each new option its SKU, and returns the SKUs of all. */
export const numberOptions = (draft, newSku) => filledOptions(draft).map(option => (option.sku ??= newSku()))

/* The cells of the category that an option of the group has, or null if a saved one keeps its own. */
function newHome(draft, group, categories) {
  const name = readText(draft.name)
  const keepsHome = group && (draft.isSingle || (!group.isSingle && name === group.name))
  return keepsHome ? null : categoryCells(categories, draft.isSingle ? t('做法', 'Options') : name)
}

/* The options of one group may be for different categories. Each gains and loses those that the user has changed. A
 * topping must be for some category, so it may name its own. */
function optionFor(draft, group, option, { category, option_for: old = '' }) {
  const has = categoriesIn(old)
  const kept = has.filter(id => draft.categories.includes(id) || !group.categories.includes(id))
  const gained = draft.categories.filter(id => !group?.categories.includes(id) || (has.length === 0 && !option.isOwn))
  const ids = option.isOwn ? [] : [...kept, ...gained]
  if (ids.length === 0) return draft.isSingle ? '' : (category ?? readText(draft.name))
  return String(ids) === String(has) ? old : ids.join(';')
}

/* The rows of a checked and numbered draft. `group` is what it was, or undefined. */
export function groupRows(draft, group, categories) {
  const home = newHome(draft, group, categories)
  const inGroup = (option, row) =>
    withCells(row, {
      ...home,
      option_group: draft.isSingle ? readText(draft.name) : '',
      option_for: optionFor(draft, group, option, { ...row.cells, ...home }),
    })
  return filledOptions(draft).flatMap(option => {
    const old = group?.options.find(({ sku }) => sku === option.sku)
    const own = { [option.column]: readText(option.name), price_yuan: readYuan(option.price, old?.cells.price_yuan) }
    const first = withCells(old?.rows[0] ?? { name: { sku: option.sku } }, {
      category: (old ?? group?.options[0])?.cells.category,
      ...own,
    })
    return [first, ...(old?.rows.slice(1) ?? []).map(row => following(row, old, first))].map(row =>
      inGroup(option, row),
    )
  })
}

/* Returns `[before, after]`: the rows of the articles that list options of this group, and must follow its checked and
 * numbered draft. They get its new order, and its new options if they have all its others. */
export function listingRows(draft, group, { rows }) {
  const [old, options] = [group?.options.map(option => option.sku) ?? [], filledOptions(draft)]
  const skus = options.map(option => option.sku)
  const isReordered = String(skus.filter(sku => old.includes(sku))) !== String(old.filter(sku => skus.includes(sku)))
  const usual = options.filter(option => !option.isOwn).map(option => option.sku)
  function follow(row) {
    const listed = categoriesIn(row.cells.options)
    const hasAll = usual.every(sku => listed.includes(sku) || !old.includes(sku))
    const added = hasAll ? usual.filter(sku => !old.includes(sku)) : []
    const at = listed.findIndex(sku => skus.includes(sku))
    if (at < 0 || (!isReordered && added.length === 0)) return row
    const own = [...listed.filter(sku => skus.includes(sku)), ...added]
    const ordered = isReordered || added.includes(skus[0]) ? skus.filter(sku => own.includes(sku)) : own
    const others = listed.filter(sku => !skus.includes(sku))
    return withCells(row, { options: inserted(others, at, ...ordered).join(';') })
  }
  const before = rows.filter(row => row.cells.options && follow(row) !== row)
  return [before, before.map(follow)]
}

function OptionRow({ draft, option, at }) {
  const n = at + 1
  const isTwin = draft.options.slice(0, at).some(other => other.name && readText(other.name) === readText(option.name))
  const hasOwn = draft.isSingle && (option.isOwn || isTwin)
  const remove = () => draft.options.splice(at, 1)
  const preset = () => draft.options.unshift(...draft.options.splice(at, 1))
  return html`<div class="option-row">
    <${Text}
      of=${option}
      name="name"
      label=${t(`第 ${n} 项名称`, `Name of option ${n}`)}
      isBare=${true}
      more=${{ placeholder: t('名称', 'Name') }}
    />
    <${Amount}
      of=${option}
      name="price"
      label=${t(`第 ${n} 项加价（元）`, `Surcharge of option ${n} (yuan)`)}
      isBare=${true}
      placeholder=${t('加价', 'Surcharge')}
    />
    <span>
      ${draft.isSingle && at === 0 && html`<span class="tag">${t('默认', 'Preset')}</span>`}
      ${
        at > 0 &&
        hasOwn &&
        html`<${Check}
        label=${t('仅指定商品', 'Chosen articles only')}
        isChecked=${option.isOwn}
        set=${isOwn => (option.isOwn = isOwn)}
      />`
      }
      ${
        draft.isSingle &&
        at > 0 &&
        !hasOwn &&
        html`<${Link}
        text=${t('设为默认', 'Make first')}
        label=${t(`设为默认：第 ${n} 项`, `Make first: option ${n}`)}
        act=${preset}
      />`
      }
    </span>
    <${Link} text=${t('删除', 'Remove')} label=${t(`删除第 ${n} 项`, `Remove option ${n}`)} act=${remove} />
  </div>`
}

export const GroupFields = ({ draft }) => html`<div class="group-fields">
  <${Text}
    of=${draft}
    name="name"
    label=${t('组名', 'Name of the group')}
    more=${{ placeholder: t('如：杯型、温度、加料', 'Size, milk, toppings') }}
  />
  <div class="checks">
    <${Check}
      type="radio"
      label=${t('只能选一项', 'One choice')}
      isChecked=${draft.isSingle}
      set=${() => (draft.isSingle = true)}
    />
    <${Check}
      type="radio"
      label=${t('可选多项（加料）', 'Any number (toppings)')}
      isChecked=${!draft.isSingle}
      set=${() => (draft.isSingle = false)}
    />
  </div>
  ${draft.options.map((option, at) => html`<${OptionRow} ...${{ draft, option, at }} />`)}
  <${Mistake} text=${draft.mistakes.options} />
  <p><${Link} text=${t('＋ 增加一项', '+ Add an option')} act=${() => draft.options.push(optionDraft({ cells: {} }))} /></p>
</div>`
