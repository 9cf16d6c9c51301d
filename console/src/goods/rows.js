// A catalog as rows, and the changes for `POST /v1/rule-changes` that lead from some rows to others.
//
// A row is `{name, cells}`. Its name is `{sku, stores?}`, and its cells are the others that are not empty, by heading.
import { cellsOf } from '../csv.js'
import { t } from '../language.js'
import { grouped } from '../lists.js'
import { plainNumber } from '../parts/amounts.js'
import { newId } from '../parts/new-id.js'
import {
  NEW_CATALOG,
  catalogIndex,
  catalogName,
  catalogOf,
  categoryName,
  inLanguage,
  isYes,
  tableOf,
} from './catalog-file.js'

export const keyOf = ({ name }) => `${name.sku}\n${name.stores ?? ''}`

/* HQ drops only these blanks. */
const trimmed = cell => (/^[ \t]|[ \t]$/.test(cell) ? cell.replace(/^[ \t]+|[ \t]+$/g, '') : cell)

export function readRows(text = NEW_CATALOG) {
  const { lines, headings } = tableOf(text)
  const rows = lines.slice(1).map(line => {
    const row = { name: {}, cells: {} }
    for (const [i, cell] of cellsOf(line).map(trimmed).entries())
      if (cell) row[['sku', 'stores'].includes(headings[i]) ? 'name' : 'cells'][headings[i]] = cell
    return row
  })
  return rows.filter(row => row.name.sku)
}

/* A copy of the row with these cells. An empty one is removed. */
export const withCells = ({ name, cells }, changed) => ({
  name,
  cells: Object.fromEntries(Object.entries({ ...cells, ...changed }).filter(([, cell]) => cell)),
})

const catalogs = new WeakMap()

/* The catalog of a published source: its `rows`, its `articles` by SKU, and its `categories` as catalogIndex() has
 * them. An article is `{sku, rows, cells}`. Its first row is the general one, if there is one, and has those cells. */
export function catalogIn(source) {
  if (catalogs.has(source)) return catalogs.get(source)
  const [rows, articles] = [readRows(catalogOf(source)), new Map()]
  for (const row of rows) {
    const { sku, stores } = row.name
    const others = articles.get(sku)?.rows ?? []
    const all = stores ? [...others, row] : [row, ...others]
    articles.set(sku, { sku, rows: all, cells: all[0].cells })
  }
  catalogs.set(source, { rows, articles, categories: catalogIndex(catalogOf(source)).categories })
  return catalogs.get(source)
}

export const nameOf = ({ cells }) => inLanguage(cells.name, cells.name_en)
export const isOption = ({ cells }) => Boolean(cells.option_for || cells.option_group)
export const isOnline = ({ cells }) => isYes('online', cells.online ?? '')
export const canBeOnline = ({ price_yuan: price = '', unit = '' }) =>
  price.trim() !== '' && !/^(kg|公斤|千克|斤|市斤)$/i.test(unit.trim())
export const isOnSale = ({ cells }) => isYes('on_sale', cells.on_sale ?? '')

/* The cells of a row in the category that the user has typed: one that has this name in either language or this id, or
 * else a new one. */
export function categoryCells(categories, typed) {
  const all = typed ? [...categories] : []
  const [id, names] = all.find(([other]) => categoryName(categories, other) === typed) ??
    all.find(([, { name, nameEn }]) => [name, nameEn].includes(typed)) ?? [typed]
  const known = names ?? categories.get(id)
  return { category: id, category_name: known?.isNamed ? known.name : '', category_name_en: known?.nameEn ?? '' }
}

const OWN_CELLS = ['price_yuan', 'next_price_yuan', 'next_from', 'on_sale']

/* A store's row is a whole one. It follows each change of the first row's cells that it shared, except for its own. */
export function following(row, oldFirst, first) {
  // One that only excludes its stores follows the price too, and is recognised by that.
  const isOwn = key => OWN_CELLS.includes(key) && !(key === 'price_yuan' && !isOnSale(row))
  const shared = Object.keys({ ...oldFirst.cells, ...first.cells }).filter(
    key => !isOwn(key) && row.cells[key] === oldFirst.cells[key],
  )
  return withCells(row, Object.fromEntries(shared.map(key => [key, first.cells[key]])))
}

const cellChanges = (name, before, after) =>
  Object.keys({ ...before, ...after })
    .filter(column => before[column] !== after[column])
    .map(column => ({ ...name, column, old: before[column] ?? '', new: after[column] ?? '' }))

/* The changes from one list of rows to another. Both may be a part of the catalog. A row keeps its place if it was
 * behind all rows that have kept theirs. New rows at the end need no place. */
export function rowChanges(before, after) {
  const positions = new Map(before.map((row, i) => [keyOf(row), i]))
  const kept = new Set(after.map(keyOf))
  const last = after.findLastIndex(row => positions.has(keyOf(row)))
  let reached = -1
  const others = after.flatMap((row, i) => {
    const [{ name, cells }, at, place] = [row, positions.get(keyOf(row)), { after: after[i - 1]?.name ?? null }]
    if (at === undefined) return [{ ...name, old: null, new: cells, ...(i < last && place) }]
    reached = Math.max(reached, at)
    return [...cellChanges(name, before[at].cells, cells), ...(at < reached ? [{ ...name, ...place }] : [])]
  })
  const removed = before.filter(row => !kept.has(keyOf(row)))
  return [...removed.map(({ name, cells }) => ({ ...name, old: cells, new: null })), ...others]
}

const hasMemberPrice = row => Number(row.cells.member_price_yuan) > 0

/* An article's `options` may name only options that exist. */
function withoutOptions(row, gone) {
  const listed = row.cells.options?.split(/\s*[,;|，；、]\s*/) ?? []
  if (!listed.some(sku => gone.has(sku))) return row
  return withCells(row, { options: listed.filter(sku => !gone.has(sku)).join(';') || '-' })
}

export const namesCategory = ({ cells }) => Boolean(cells.category_name || cells.category_name_en)

/* One row is enough to name a category. Returns a Map from each row that must take that over to the cells it gets. */
function heirsOfNames(before, after, others) {
  const categories = new Map(after.map(row => [keyOf(row), row.cells.category]))
  const leaving = before.filter(row => namesCategory(row) && categories.get(keyOf(row)) !== row.cells.category)
  const staying = grouped(leaving.length > 0 ? [...after, ...others] : [], row => row.cells.category)
  const heirs = new Map()
  for (const [category, [{ cells }]] of grouped(leaving, row => row.cells.category))
    if (staying.get(category)?.every(row => !namesCategory(row)))
      heirs.set(staying.get(category)[0], {
        category_name: cells.category_name,
        category_name_en: cells.category_name_en,
      })
  return heirs
}

/* As rowChanges() for some rows of a source's catalog, with what follows from them: other articles lose the options
 * that are removed, categories keep their names, the first member price brings the rule that applies it, and that rule
 * ends with the last row. */
export function catalogChanges(source, before, after) {
  const { rows } = catalogIn(source)
  const [edited, staying] = [new Set(before.map(keyOf)), new Set(after.map(row => row.name.sku))]
  const gone = new Set(before.filter(row => isOption(row) && !staying.has(row.name.sku)).map(row => row.name.sku))
  const unedited = rows.filter(row => !edited.has(keyOf(row)))
  const heirs = heirsOfNames(before, after, unedited)
  const settle = row => withoutOptions(heirs.has(row) ? withCells(row, heirs.get(row)) : row, gone)
  const others = unedited.filter(row => settle(row) !== row)
  const changes = [...rowChanges(before, after.map(settle)), ...rowChanges(others, others.map(settle))]
  const list = catalogName(source.file) ?? 'catalog.csv'
  const rules = (source.file.prices ?? []).filter(rule => rule.list === list)
  const rule = { id: newId('price'), name: '会员价', name_en: 'Member price', list }
  if (rules.length === 0 && after.some(hasMemberPrice) && !rows.some(hasMemberPrice))
    return [...changes, { section: 'prices', id: rule.id, old: null, new: rule }]
  if (after.length > 0 || before.length < rows.length) return changes
  return [...changes, ...rules.map(old => ({ section: 'prices', id: old.id, old, new: null }))]
}

export const YUAN_MISTAKE = () => t('请填写金额，如 26 或 26.50。', 'Enter an amount such as 26 or 26.50.')

/* The cell for a typed amount, which is `old` if that is the same amount; or null. */
export function readYuan(typed, old) {
  const text = plainNumber(typed)
  if (text && !/^\d{1,7}(\.\d{1,2})?$/.test(text)) return null
  return text && old && Number(text) === Number(old) ? old : text
}

/* A typed name as a cell. */
export const readText = typed => typed.replace(/[\s\p{Cc}]+/gu, ' ').trim()

export const bytesOf = text => new TextEncoder().encode(text).length
