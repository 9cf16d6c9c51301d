// What the form of one article edits, and the rows that this makes.
import { t } from '../language.js'
import { storeNow } from '../offers/sentences.js'
import { FLAGS, categoriesIn, categoryName, isYes, storesIn } from './catalog-file.js'
import { checkGroup, groupRows, groupsIn, numberOptions, optionsFor } from './option-group.js'
import {
  YUAN_MISTAKE,
  bytesOf,
  canBeOnline,
  categoryCells,
  following,
  isOnSale,
  nameOf,
  readText,
  readYuan,
  withCells,
} from './rows.js'

const AMOUNTS = ['price_yuan', 'member_price_yuan', 'cost_yuan']
const NUMBERS = ['points', 'min_stock', 'lead_hours']
const MAX_BYTES = { name: 200, name_en: 200, category: 64, unit: 64, sku: 64 }

/* The headings of the fields that are folded under "More". */
export const RARE = ['sku', 'barcodes', 'unit', 'name_en', 'points', 'min_stock']

const storeDraft = row => ({
  key: row.name.stores,
  stores: storesIn(row.name.stores),
  price_yuan: row.cells.price_yuan ?? '',
  isOnSale: isOnSale(row),
  keepsNextPrice: true,
  mistakes: {},
})

export const newStoreDraft = () => ({ stores: [], price_yuan: '', isOnSale: true, mistakes: {} })

/* `article` is one of the catalog's, or undefined for a new one. `options` is null while it has those of its category.
 * `from` is the day on which a new price begins, or null for now. */
export function articleDraft(catalog, article) {
  const { sku = '', cells = {}, rows = [] } = article ?? {}
  const texts = ['name', 'name_en', 'unit', 'barcodes', ...AMOUNTS, ...NUMBERS].map(key => [key, cells[key] ?? ''])
  const stores = storesIn(rows[0]?.name.stores ?? '')
  return {
    ...Object.fromEntries(texts),
    ...Object.fromEntries(Object.keys(FLAGS).map(key => [key, isYes(key, cells[key] ?? '')])),
    sku,
    category: categoryName(catalog.categories, cells.category ?? ''),
    from: null,
    keepsNextPrice: true,
    options: cells.options ? categoriesIn(cells.options).filter(one => one !== '-') : null,
    newGroups: [],
    isEverywhere: stores.length === 0,
    stores,
    storeRows: rows.slice(1).map(storeDraft),
    mistakes: {},
  }
}

const barcodesIn = text => storesIn(text.normalize('NFKC'))

function checkCodes(draft, catalog, article) {
  const [sku, codes] = [readText(draft.sku), barcodesIn(draft.barcodes)]
  const isOther = row =>
    row.name.sku !== article?.sku && storesIn(row.cells.barcodes ?? '').some(one => codes.includes(one))
  const other = draft.barcodes !== (article?.cells.barcodes ?? '') && catalog.rows.find(isOther)
  if (other) draft.mistakes.barcodes = t(`“${nameOf(other)}”已在使用这个条码。`, `“${nameOf(other)}” has this barcode.`)
  const same = !article && catalog.articles.get(sku)
  if (same) draft.mistakes.sku = t(`“${nameOf(same)}”已在使用这个编码。`, `“${nameOf(same)}” has this SKU.`)
}

function checkStores(draft) {
  const taken = new Set(draft.isEverywhere ? [] : draft.stores)
  const none = t('请选择门店。', 'Choose the stores.')
  if (!draft.isEverywhere && draft.stores.length === 0) draft.mistakes.stores = none
  for (const row of draft.storeRows) {
    row.mistakes = {}
    if (row.stores.length === 0) row.mistakes.stores = none
    if (row.stores.some(store => taken.has(store))) row.mistakes.stores = t('门店重复。', 'A store is named twice.')
    if (readYuan(row.price_yuan) === null || (!row.price_yuan.trim() && row.isOnSale && !row.key))
      row.mistakes.price_yuan = YUAN_MISTAKE()
    row.stores.forEach(store => taken.add(store))
  }
}

const hasNewAmount = (part, key, old = {}) => ![null, old[key] ?? ''].includes(readYuan(part[key], old[key]))

export const rowOfStores = (article, { key }) => key && article.rows.find(row => row.name.stores === key)

function checkDay(draft, article) {
  const { mistakes } = draft
  const prices = [[draft, article], ...draft.storeRows.map(part => [part, rowOfStores(article, part)])]
  const changed = prices.filter(([part, row]) => hasNewAmount(part, 'price_yuan', row?.cells))
  if (!(draft.from > storeNow().slice(0, 10)))
    mistakes.from = t('请选择明天或以后的日期。', 'Choose tomorrow or a later day.')
  if (changed.length === 0 || changed.some(([part]) => !part.price_yuan.trim()))
    mistakes.price_yuan ??= t('请填写届时的新售价。', 'Enter the price that begins on that day.')
  if (hasNewAmount(draft, 'member_price_yuan', article.cells))
    mistakes.member_price_yuan = t(
      '会员价不能指定日期，请另行修改。',
      'A member price cannot wait. Change it separately.',
    )
}

/* Sets the `mistakes` of the draft and of its parts, and returns whether it has none. HQ checks the rest. */
export function checkArticle(draft, catalog, article) {
  const mistakes = {}
  if (!readText(draft.name)) mistakes.name = t('请填写名称。', 'Enter a name.')
  for (const [key, most] of Object.entries(MAX_BYTES))
    if (bytesOf(readText(draft[key])) > most) mistakes[key] = t('内容太长。', 'This is too long.')
  for (const key of AMOUNTS) if (readYuan(draft[key]) === null) mistakes[key] = YUAN_MISTAKE()
  for (const key of NUMBERS)
    if (!/^\d{0,7}$/.test(draft[key].normalize('NFKC').trim()))
      mistakes[key] = t('请填写整数。', 'Enter a whole number.')
  if (draft.online && !canBeOnline(draft))
    mistakes.online = t('称重商品和未定价的商品不能线上点单。', 'It needs a price, and must not be sold by weight.')
  draft.mistakes = mistakes
  if (draft.from !== null) checkDay(draft, article)
  checkCodes(draft, catalog, article)
  checkStores(draft)
  const names = groupsIn(catalog).map(group => group.name)
  const areGroupsSound = draft.newGroups
    .map((group, i) => checkGroup(group, [...names, ...draft.newGroups.slice(0, i).map(other => readText(other.name))]))
    .every(Boolean)
  return areGroupsSound && [draft, ...draft.storeRows].every(part => Object.keys(part.mistakes).length === 0)
}

/* The SKUs of the options that the draft has, besides those of its new groups. */
export const chosenOptions = (draft, catalog, groups) =>
  draft.options ?? optionsFor(groups, categoryCells(catalog.categories, readText(draft.category)).category)

/* `part` is the draft or one of its `storeRows`, whose row has the cells `old`. */
function priceCells(part, from, old) {
  const price = readYuan(part.price_yuan, old.price_yuan) ?? old.price_yuan
  if (from && hasNewAmount(part, 'price_yuan', old)) return { next_price_yuan: price, next_from: from }
  return { price_yuan: price, ...(!part.keepsNextPrice && { next_price_yuan: '', next_from: '' }) }
}

/* Only what the user has changed, so that the file's own spelling of the other cells stays. */
function editedCells(draft, first, catalog, old) {
  const cells = priceCells(draft, draft.from, old)
  const isEdited = key => JSON.stringify(draft[key]) !== JSON.stringify(first[key])
  for (const key of ['name', 'name_en', 'unit'].filter(isEdited)) cells[key] = readText(draft[key])
  for (const key of ['member_price_yuan', 'cost_yuan']) cells[key] = readYuan(draft[key], old[key]) ?? old[key]
  for (const key of NUMBERS.filter(isEdited)) cells[key] = draft[key].normalize('NFKC').trim()
  for (const key of Object.keys(FLAGS).filter(isEdited)) cells[key] = draft[key] ? 'yes' : 'no'
  if (isEdited('barcodes')) cells.barcodes = barcodesIn(draft.barcodes).join(' ')
  if (isEdited('options')) cells.options = draft.options && (draft.options.join(';') || '-')
  const home = categoryCells(catalog.categories, readText(draft.category))
  return { ...cells, ...(isEdited('category') && home.category !== old.category && home) }
}

const storesCell = (stores, old) => (old && String(storesIn(old)) === String(stores) ? old : stores.join(' '))

/* A new one begins as a copy of the first row. */
function storeRow(part, from, article, first) {
  const old = rowOfStores(article, part)
  const { cells } = old ? following(old, article, first) : first
  const isSwitched = part.isOnSale !== isOnSale({ cells })
  const isPriced = old ? hasNewAmount(part, 'price_yuan', old.cells) || isSwitched : part.price_yuan.trim()
  const priced = isPriced ? part : { ...part, price_yuan: cells.price_yuan ?? '' }
  return withCells(
    { name: { sku: first.name.sku, stores: storesCell(part.stores, part.key) }, cells },
    { ...priceCells(priced, from, cells), ...(isSwitched && { on_sale: part.isOnSale ? 'yes' : 'no' }) },
  )
}

/* How many SKUs articleRows() will ask for, at most. */
export const countUnnumbered = draft =>
  [draft, ...draft.newGroups.flatMap(group => group.options)].filter(part => !part.sku?.trim()).length

/* The rows of the article and of its new options. newSku() numbers whatever is new, once; without it, new groups are
 * left out. */
export function articleRows(draft, catalog, article, newSku) {
  if (newSku && !readText(draft.sku)) draft.sku = newSku()
  const [sku, old] = [article?.sku ?? readText(draft.sku), article?.rows ?? []]
  const cells = editedCells(draft, articleDraft(catalog, article), catalog, article?.cells ?? {})
  const groups = newSku ? draft.newGroups : []
  const added = groups.flatMap(group => numberOptions(group, newSku))
  if (added.length > 0) cells.options = [...chosenOptions(draft, catalog, groupsIn(catalog)), ...added].join(';')
  const stores = draft.isEverywhere ? undefined : storesCell(draft.stores, old[0]?.name.stores)
  const first = withCells({ name: { sku, stores }, cells: article?.cells }, cells)
  return [
    first,
    ...draft.storeRows.filter(row => row.stores.length > 0).map(row => storeRow(row, draft.from, article, first)),
    ...groups.flatMap(group => groupRows(group, undefined, catalog.categories)),
  ]
}
