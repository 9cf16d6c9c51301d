// Imports a spreadsheet of articles. It adds and updates them, and removes the others only if the user says so.
import { ElButton, computed, html, reactive } from '../libraries.js'
import { t } from '../language.js'
import { count } from '../format.js'
import { askToChange } from '../offers/change-list.js'
import { askBeforeLeaving } from '../parts/leaving.js'
import { errorInWords } from '../parts/reasons.js'
import { columnTitles, isYes, storesIn, tableOf } from './catalog-file.js'
import { Imported, convertCatalog } from './catalog-sheet.js'
import { savePictures } from './details.js'
import { Check } from './fields.js'
import { catalogChanges, catalogIn, categoryCells, following, keyOf, readRows, withCells } from './rows.js'

/* Columns that only a file has. The converter merges them into others. */
const mergedTitles = () => ({
  variant: t('规格（并入名称）', 'Variation (joins the name)'),
  more_barcodes: t('扩展条码', 'More barcodes'),
  scale_code: t('秤编码', 'PLU'),
  weighed: t('是否称重', 'Sold by weight'),
})

/* Returns a function that finds the catalog's row for one of the file. A file without SKUs has got its barcodes or
 * names as SKUs. Those identify an article too, unless several have the name. A file without stores means an article's
 * first row, also if that is only for some stores. */
function finderOf({ rows, articles }, keys) {
  const byKey = new Map(rows.map(row => [keyOf(row), row]))
  const [byBarcode, byName] = [new Map(), new Map()]
  for (const article of keys.includes('sku') ? [] : articles.values()) {
    for (const code of storesIn(article.cells.barcodes ?? '')) byBarcode.set(code, article)
    byName.set(article.cells.name, byName.has(article.cells.name) ? undefined : article)
  }
  return ({ name, cells }) => {
    const named = byName.get(cells.name)
    const mayBeNamed = !cells.barcodes || !named?.cells.barcodes
    const article = articles.get(name.sku) ?? byBarcode.get(name.sku) ?? (mayBeNamed ? named : undefined)
    return keys.includes('stores') ? byKey.get(keyOf({ name: { ...name, sku: article?.sku } })) : article?.rows[0]
  }
}

/* The converter fills in some columns that the file lacks. These must not replace what the article `old` has. */
function keptCells(old, cells, keys, isUnitAssumed) {
  const codes = [...new Set([old.barcodes, cells.barcodes].flatMap(cell => storesIn(cell ?? '')))]
  const hasNewCode = codes.length > storesIn(old.barcodes ?? '').length
  const isStocked = isYes('stocked', old.stocked ?? '')
  return {
    ...(!keys.includes('barcodes') && { barcodes: hasNewCode ? codes.join(' ') : old.barcodes }),
    ...(isUnitAssumed && /^(斤|市斤|公斤|千克|kg)$/i.test(old.unit) && { unit: old.unit }),
    ...(!keys.includes('stocked') &&
      (old.stocked || isYes('service', old.service ?? '')) && {
        stocked: old.stocked,
        ...(!isStocked && { first_count: '' }),
      }),
  }
}

/* The catalog's rows after the import of a converted file. A column that the file lacks stays as it is. */
function importedRows(catalog, { catalog: text, columns, assumed_units: assumed }, replaces) {
  const keys = columns?.map(column => column.key) ?? tableOf(text).headings
  const cleared = Object.fromEntries(keys.filter(key => key in columnTitles()).map(key => [key, '']))
  const [find, assumedUnits, updated, homes] = [finderOf(catalog, keys), new Set(assumed), new Map(), new Map()]
  const homeOf = category =>
    homes.get(category) ?? homes.set(category, categoryCells(catalog.categories, category)).get(category)
  const added = []
  for (const row of readRows(text)) {
    const found = find(row)
    const old = updated.has(found) ? undefined : found
    const { category = '', category_name: label } = row.cells
    const isMoved = keys.includes('category') && !label && homeOf(category).category !== old?.cells.category
    const home = category && !label && { category: homeOf(category).category }
    const kept = old && keptCells(old.cells, row.cells, keys, assumedUnits.has(row.name.sku))
    const next = withCells(old ?? row, { ...cleared, ...row.cells, ...kept, ...home, ...(isMoved && homeOf(category)) })
    const storeRows = old && !keys.includes('stores') ? catalog.articles.get(old.name.sku).rows.slice(1) : []
    for (const storeRow of storeRows) updated.set(storeRow, following(storeRow, old, next))
    if (old) updated.set(old, next)
    else added.push(next)
  }
  const staying = replaces ? catalog.rows.filter(row => updated.has(row)) : catalog.rows
  return [...staying.map(row => updated.get(row) ?? row), ...added]
}

function countsInWords(changes) {
  const n = isCounted =>
    count(new Set(changes.filter(change => change.sku && isCounted(change)).map(name => keyOf({ name }))).size)
  const [added, changed, removed] = [n(c => c.old === null), n(c => c.column), n(c => c.new === null)]
  return t(
    `新增 ${added} 个，修改 ${changed} 个，删除 ${removed} 个。`,
    `Added: ${added}. Changed: ${changed}. Removed: ${removed}.`,
  )
}

function Columns({ columns, choose }) {
  const titles = Object.entries({ '': t('忽略此列', 'Ignore it'), ...columnTitles(), ...mergedTitles() })
  return html`<fieldset class="field-row columns-of-file">
    <legend>${t('各列的含义', 'What each column means')}</legend>
    ${columns.map(
      ({ heading, key = '' }) => html`<label class="text-field">
        <span>${heading}</span>
        <select class="choose" aria-label=${heading} onChange=${({ target }) => choose(heading, target.value)}>
          ${titles.map(
            ([value, title]) => html`<option
            key=${value}
            value=${value}
            selected=${value === key}
          >${title}</option>`,
          )}
        </select>
      </label>`,
    )}
  </fieldset>`
}

const LacksColumn = () => html`<p class="note warning imported" role="status">
  ${t('请在下面选择哪一列是名称、哪一列是售价。', 'Choose below which column has the name, and which the price.')}
</p>`

const Choices = ({ chooseSheet, choosePictures }) => html`<div class="stack">
  <p>
    <label class="file">
      ${t('选择表格…', 'Choose a spreadsheet…')}
      <input type="file" accept=".csv,.xlsx,.xls" onChange=${chooseSheet} />
    </label>
    <small>${t(
      'Excel、CSV 或其他收银系统导出的商品资料，至少要有名称和售价两列。',
      'Excel, CSV or another till’s export, with at least a name and a price.',
    )}</small>
  </p>
  <p>
    <label class="file">
      ${t('选择图片…', 'Choose pictures…')}
      <input type="file" multiple accept="image/*" onChange=${choosePictures} />
    </label>
    <small>${t(
      '以商品名称或编码命名，如“拿铁.jpg”。可以多选，也可以直接拖到本页。',
      'Named by the article’s name or SKU, such as Latte.jpg. You can also drop them on this page.',
    )}</small>
  </p>
</div>`

export const ArticleImport = {
  props: ['source', 'done', 'cancel'],
  setup({ source, done, cancel }) {
    const catalog = catalogIn(source)
    const view = reactive({ file: null, chosen: {}, read: null, replaces: false, isBusy: false, error: null })
    const changes = computed(() =>
      view.read?.catalog ? catalogChanges(source, catalog.rows, importedRows(catalog, view.read, view.replaces)) : [],
    )
    askBeforeLeaving(() => changes.value.length > 0)

    async function convert() {
      const [{ file }, chosen] = [view, JSON.stringify(view.chosen)]
      Object.assign(view, { isBusy: true, error: null })
      const read = await convertCatalog(file, '', view.chosen)
      if (view.file === file && JSON.stringify(view.chosen) === chosen)
        Object.assign(view, { read: Object.freeze(read), isBusy: false })
    }

    /* The file is copied, because the browser cannot read one again that was saved meanwhile. */
    async function chooseSheet({ target }) {
      const [file] = target.files
      if (!file) return
      Object.assign(view, { file: new File([await file.arrayBuffer()], file.name) })
      target.value = ''
      await convert()
    }

    async function choosePictures({ target }) {
      await savePictures([...target.files], catalog.articles)
      target.value = ''
    }

    function choose(heading, key) {
      view.chosen[heading] = key
      convert()
    }

    function finish() {
      view.read = null
      done()
    }

    async function submit() {
      Object.assign(view, { isBusy: true, error: null })
      const reason = t('导入商品', 'Import of articles')
      await askToChange({ changes: changes.value, source, reason, done: finish }).catch(error => (view.error = error))
      view.isBusy = false
    }

    return () => {
      const keys = view.read?.columns?.map(column => column.key)
      const lacksColumn = keys && !(keys.includes('name') && keys.includes('price_yuan'))
      const replaceLabel = t('删除表格中没有的商品', 'Remove the articles that the file lacks')
      return html`<section class="card object-form import" aria-busy=${view.isBusy}>
        <h2>${t('导入', 'Import')}</h2>
        <${Choices} ...${{ chooseSheet, choosePictures }} />
        ${
          view.read &&
          (lacksColumn
            ? html`<${LacksColumn} />`
            : html`<${Imported}
          of=${view.read}
          effect=${countsInWords(changes.value)}
        />`)
        }
        ${view.read?.columns && html`<${Columns} columns=${view.read.columns} choose=${choose} />`}
        ${
          view.read?.catalog &&
          catalog.rows.length > 0 &&
          html`<${Check}
          label=${replaceLabel}
          isChecked=${view.replaces}
          set=${isChecked => (view.replaces = isChecked)}
        />`
        }
        ${view.error && html`<p class="note danger" role="alert">${errorInWords(view.error)}</p>`}
        <div class="buttons">
          <${ElButton} onClick=${cancel}>${t('取消', 'Cancel')}<//>
          <${ElButton} type="primary" disabled=${view.isBusy || changes.value.length === 0} onClick=${submit}>
            ${{ default: () => t('提交…', 'Submit…') }}
          <//>
        </div>
      </section>`
    }
  },
}
