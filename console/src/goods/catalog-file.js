// Reads and changes the text of a catalog. A change rewrites only its own line, so the rest of the owner's file stays
// as it is, and stores get little. The server judges the cells.
import { cellsOf } from '../csv.js'
import { t } from '../language.js'

export const NEW_CATALOG = 'sku,name,category,price_yuan\n'

export const columns = () => ({
  sku: t('编码', 'SKU'),
  name: t('名称', 'Name'),
  name_en: t('英文名称', 'English name'),
  category: t('分类', 'Category'),
  price_yuan: t('售价（元）', 'Price (yuan)'),
  next_price_yuan: t('新售价（元）', 'Next price (yuan)'),
  next_from: t('调价日期', 'Next price from'),
  member_price_yuan: t('会员价（元）', 'Member price (yuan)'),
  unit: t('单位', 'Unit'),
  barcodes: t('条码', 'Barcodes'),
  points: t('兑换积分', 'Points'),
  cost_yuan: t('成本（元）', 'Cost (yuan)'),
  stores: t('仅限门店', 'Only in stores'),
  option_for: t('做法适用分类', 'Option for'),
  option_group: t('做法组', 'Option group'),
  options: t('专用做法编码', 'Own options'),
  service: t('是否服务项目', 'Is a service'),
  stocked: t('管理库存', 'Stocked'),
  min_stock: t('最低库存', 'Minimum stock'),
  first_count: t('期初库存', 'First count'),
  online: t('线上点单', 'Order online'),
  lead_hours: t('提前预订小时数', 'Hours of notice'),
  on_sale: t('在售', 'On sale'),
})

/* Also those that the table has no column for. `catalog_columns.c` must know each of these titles. */
export const columnTitles = () => ({
  ...columns(),
  category_name: t('分类显示名', 'Category label'),
  category_name_en: t('分类英文名', 'English category label'),
})

/* The columns that say yes or no, and what an empty cell means. */
export const FLAGS = { service: false, stocked: false, online: false, on_sale: true }
export const isYes = (key, cell) => (cell.trim() === '' ? FLAGS[key] : /^(yes|y|是|1|true)$/i.test(cell.trim()))

/* The name of a rule file's catalog, or undefined. */
export const catalogName = file => (typeof file?.counter?.catalog === 'string' ? file.counter.catalog : undefined)

/* The text of a source's catalog, or undefined. */
export const catalogOf = source => source?.lists[catalogName(source.file)]

const lineOf = cells => cells.map(cell => (/[",]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)).join(',')
const headingsOf = line => cellsOf(line.replace(/^\ufeff/, '')).map(cell => cell.trim().toLowerCase())

/* A price list has two columns, and its headings are optional. */
export const isPriceList = text => /^\s*(sku,price|("[^"]*"|[^,\n]*),\s*"?\d+"?)\s*$/i.test(/^.*/.exec(text)[0])

/* lines[0] has the headings, so the server's line n is lines[n - 1]. */
export function tableOf(text) {
  const lines = text.replace(/[\r\n]+$/, '').split(/\r\n|\r|\n/)
  return { lines, headings: headingsOf(lines[0]), end: /\r\n|\r|\n/.exec(text)?.[0] ?? '\n' }
}

export const textOf = ({ lines, end }) => lines.join(end) + end

/* Returns a function from a heading to the line's cell. */
export function rowOf({ lines, headings }, index) {
  const cells = cellsOf(lines[index])
  return key => cells[headings.indexOf(key)] ?? ''
}

/* The name in the page's language, or else the other one. */
export const inLanguage = (name, nameEn) => t(name || nameEn, nameEn || name)

function indexOf(text) {
  const table = tableOf(text)
  const [articles, categories] = [new Map(), new Map()]
  for (let i = 1; i < table.lines.length; i++) {
    const row = rowOf(table, i)
    const [sku, category, name, nameEn] = ['sku', 'category', 'category_name', 'category_name_en'].map(key =>
      row(key).trim(),
    )
    if (sku && (!articles.has(sku) || !row('stores').trim())) articles.set(sku, row)
    if (category && !categories.get(category)?.isNamed)
      categories.set(category, { name: name || category, nameEn, isNamed: Boolean(name || nameEn) })
  }
  return { articles, categories }
}

const INDEXES_MAX = 3 // of a draft, and of the versions before and after it
const indexes = new Map()

/* Returns `{articles, categories}`: Maps from an SKU to its row, and from a category to `{name, nameEn, isNamed}`. */
export function catalogIndex(text = NEW_CATALOG) {
  const index = indexes.get(text) ?? indexOf(text)
  indexes.delete(text)
  indexes.set(text, index)
  if (indexes.size > INDEXES_MAX) indexes.delete(indexes.keys().next().value)
  return index
}

export function categoryName(categories, id) {
  const names = categories.get(id)
  return names ? inLanguage(names.name, names.nameEn) : id
}

export const categoriesIn = cell =>
  cell
    .split(/[,;|，；、]/)
    .map(one => one.trim())
    .filter(Boolean)

export const storesIn = cell => cell.split(/[ ,;|，；、\u3000]+/).filter(Boolean)

/* A row's cell, with categories by their names. */
export function shownCell(row, key, categories) {
  if (key === 'category') return categoryName(categories, row(key))
  return key === 'option_for'
    ? categoriesIn(row(key))
        .map(id => categoryName(categories, id))
        .join('; ')
    : row(key)
}

/* Returns the new text, in which the lines with these indexes have the cells `{heading: text}`. A column that the file
 * lacks is added at its end, unless the cell is empty. */
export function withCells(table, indexes, cells) {
  const lines = [...table.lines]
  const added = Object.keys(cells).filter(key => cells[key] !== '' && !table.headings.includes(key))
  const all = [...table.headings, ...added]
  lines[0] = [lines[0], ...added].join(',')
  for (const index of indexes) {
    const old = cellsOf(lines[index])
    const length = Math.max(all.length, old.length)
    lines[index] = lineOf(
      Array.from({ length }, (_, i) => (Object.hasOwn(cells, all[i]) ? cells[all[i]] : (old[i] ?? ''))),
    )
  }
  return textOf({ ...table, lines })
}

/* CG5 The text in which each next price that has begun by `today` is the row's price. HQ does the same to a row before
 * it changes it. */
export function settled(text, today) {
  const table = tableOf(text)
  if (!table.headings.includes('next_from')) return text
  const lines = table.lines.map((line, i) => {
    const row = i > 0 && /\d{4}-/.test(line) && rowOf(table, i)
    if (!row || !row('next_from').trim() || row('next_from').trim() > today) return line
    const cells = { price_yuan: row('next_price_yuan'), next_price_yuan: '', next_from: '' }
    return lineOf(table.headings.map(key => cells[key] ?? row(key)))
  })
  return textOf({ ...table, lines })
}

/* The text as the pieces that the server joins: new lines, and ranges of the bytes of `base`, which it has. */
export function piecesOf(text, base) {
  const linesOf = whole => whole.split(/(?<=\n)/),
    encoder = new TextEncoder(),
    ranges = new Map(),
    pieces = []
  let at = 0
  for (const line of linesOf(base)) {
    const from = at
    at += encoder.encode(line).length
    ranges.set(line, [from, at])
  }
  for (const line of linesOf(text)) {
    const range = ranges.get(line),
      last = pieces.at(-1)
    if (range && Array.isArray(last) && last[1] === range[0]) last[1] = range[1]
    else if (!range && typeof last === 'string') pieces[pieces.length - 1] += line
    else pieces.push(range ? [...range] : line)
  }
  return pieces
}

/* The rows of `table` whose lines `other` lacks, by SKU and stores. Under other headings, all differ. */
function differingRows(table, other) {
  const same = new Set(table.headings.join() === other.headings.join() ? other.lines : [])
  const rows = new Map()
  for (let i = 1; i < table.lines.length; i++) {
    if (same.has(table.lines[i])) continue
    const cell = rowOf(table, i)
    if (cell('sku')) rows.set(`${cell('sku')}\n${cell('stores')}`, cell) // no other row can have this key, and hide it
  }
  return rows
}

function cellInWords(key, cell) {
  if (!(key in FLAGS)) return cell.trim()
  if (isYes(key, cell) === FLAGS[key]) return ''
  return FLAGS[key] ? t('否', 'no') : t('是', 'yes')
}

function inWords(row, { categories }) {
  const cell = key => shownCell(other => row(other).trim(), key, categories)
  return Object.entries(columns())
    .filter(([key]) => key !== 'sku' && key !== 'stores' && cellInWords(key, cell(key)))
    .map(([key, title]) => `${title} ${cellInWords(key, cell(key))}`)
    .join(' · ')
}

function articleLabel(row) {
  const stores = row('stores').trim()
  return `${inLanguage(row('name'), row('name_en'))} ${row('sku')}${stores && ` (${stores})`}`
}

function categoryChanges(text, textBefore) {
  const [now, before] = [text, textBefore].map(one => catalogIndex(one).categories)
  const names = ({ name, nameEn }) => [name, nameEn].filter(Boolean).join(' / ')
  return [...now]
    .filter(([id, category]) => before.has(id) && names(category) !== names(before.get(id)))
    .map(([id, category]) => ({
      id: '\n' + id,
      label: () => t('分类', 'Category'),
      text: () => names(category),
      was: () => names(before.get(id)),
      change: 'changed',
    }))
}

/* One row of the list of changes for each article and category that differs, as `compare` in changes.js makes them. */
export function articleChanges(text, textBefore) {
  const table = tableOf(text ?? NEW_CATALOG),
    tableBefore = tableOf(textBefore ?? NEW_CATALOG)
  const now = differingRows(table, tableBefore),
    before = differingRows(tableBefore, table)
  const keys = Object.keys(columns())
  const articles = [...new Set([...before.keys(), ...now.keys()])]
    .filter(id => !now.has(id) || !before.has(id) || keys.some(key => now.get(id)(key) !== before.get(id)(key)))
    .map(id => ({
      id,
      label: () => articleLabel(now.get(id) ?? before.get(id)),
      text: now.has(id) ? () => inWords(now.get(id), catalogIndex(text)) : undefined,
      was: before.has(id) ? () => inWords(before.get(id), catalogIndex(textBefore)) : undefined,
      change: (!now.has(id) && 'removed') || (before.has(id) ? 'changed' : 'added'),
    }))
  const hasNames = [table, tableBefore].some(({ headings }) => headings.some(key => key.startsWith('category_name')))
  return [...(hasNames ? categoryChanges(text, textBefore) : []), ...articles]
}
