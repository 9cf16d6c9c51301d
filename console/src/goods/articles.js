// The Articles screen: the catalog of the rules in force, and its editor.
import { ElButton, html, ref } from '../libraries.js'
import { t } from '../language.js'
import { load } from '../api.js'
import { money } from '../format.js'
import { saveCatalog } from './catalog-sheet.js'
import {
  NEW_CATALOG,
  catalogIndex,
  catalogOf,
  categoryName,
  inLanguage,
  isYes,
  rowOf,
  tableOf,
} from './catalog-file.js'
import { beginChanges, draft } from '../offers/draft.js'
import { Editor } from '../offers/editor.js'
import { scaled } from '../offers/fields.js'
import { Pending } from '../offers/list.js'
import { sourceReader } from '../offers/source.js'
import { readRules } from '../offers/versions.js'
import { DataTable } from '../parts/data-table.js'
import { State } from '../parts/marks.js'
import { storeName } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { go, route } from '../route.js'
import { may } from '../session.js'

const SHOWN_MAX = 100 // articles; the search finds the others

function columnsOf(categories) {
  const text = (title, value, minor) => ({ title, kind: 'text', value: ({ cell }) => value(cell), minor })
  const perUnit = cell => (cell('unit') ? `/${cell('unit')}` : '')
  const yuan = (title, key, otherwise, minor) => ({
    title,
    kind: 'money',
    minor,
    value: ({ cell }) => scaled(cell(key), 2),
    show: ({ cell }) => (cell(key) ? money(scaled(cell(key), 2)) + perUnit(cell) : otherwise),
  })
  const stores = cell =>
    cell('stores')
      .split(/[ ,;|，；、]+/)
      .filter(Boolean)
      .map(storeName)
      .join(t('、', ', '))
  const isOnSale = ({ cell }) => isYes('on_sale', cell('on_sale'))
  const state = row => (isOnSale(row) ? t('在售', 'On sale') : t('已下架', 'Off sale'))
  return [
    text(t('名称', 'Name'), cell => inLanguage(cell('name'), cell('name_en'))),
    text(t('编码', 'SKU'), cell => cell('sku'), true),
    text(t('类别', 'Category'), cell => categoryName(categories, cell('category'))),
    yuan(t('售价', 'Price'), 'price_yuan', t('收银时输入', 'Entered at the sale')),
    yuan(t('成本', 'Cost'), 'cost_yuan', '—', true),
    text(t('门店', 'Stores'), cell => stores(cell) || t('全部', 'All'), true),
    {
      title: t('状态', 'Status'),
      kind: 'text',
      value: state,
      show: row => html`<${State} of=${isOnSale(row) ? 'active' : 'disabled'} as=${state(row)} />`,
    },
  ]
}

function Table({ text = NEW_CATALOG, search }) {
  const table = tableOf(text)
  const words = search.trim().toLowerCase()
  const found = [...table.lines.keys()].filter(
    i => i > 0 && /[^,\s]/.test(table.lines[i]) && table.lines[i].toLowerCase().includes(words),
  )
  const rows = found.slice(0, SHOWN_MAX).map(index => ({ index, cell: key => rowOf(table, index)(key).trim() }))
  const empty = words
    ? t('没有找到商品。', 'No article was found.')
    : t(
        '还没有商品。可以逐个添加，也可以导入 Excel 表格或其他收银系统导出的商品资料。',
        'No articles yet. Add them, or import a spreadsheet or the export of another till.',
      )
  return html`<${DataTable}
      id=${row => row.index}
      rows=${rows}
      columns=${columnsOf(catalogIndex(text).categories)}
      isPartial=${found.length > rows.length}
      empty=${empty}
    />
    ${
      found.length > rows.length &&
      html`<p class="hint">
        ${t(`共 ${found.length} 行，这里列出前 ${SHOWN_MAX} 行。`, `These are the first ${SHOWN_MAX} of ${found.length} rows.`)}
      </p>`
    }`
}

const List = {
  setup() {
    const sources = sourceReader()
    const state = load(options => readRules(sources, options))
    const search = ref('')

    function edit(data) {
      beginChanges(data.inForce)
      go('/articles', { edit: 1 })
    }

    return () => {
      const searchLabel = t('按名称、编码或条码查找', 'Find a name, SKU or barcode')
      return html`<${Page} title=${t('商品', 'Articles')} of=${state}>
        ${{
          actions: data => [
            html`<${ElButton} onClick=${() => saveCatalog(catalogOf(data.inForce) ?? NEW_CATALOG)}>
              ${t('下载商品目录', 'Download catalog')}
            <//>`,
            may('propose') &&
              html`<${ElButton} type="primary" onClick=${() => edit(data)}>${t('添加或修改商品', 'Add or edit articles')}<//>`,
          ],
          default: data => html`
            <${Pending} of=${data} />
            <section class="card catalog articles">
              <input
                type="search"
                aria-label=${searchLabel}
                placeholder=${searchLabel}
                value=${search.value}
                onInput=${({ target }) => (search.value = target.value)}
              />
              <${Table} text=${catalogOf(data.inForce)} search=${search.value} />
            </section>
          `,
        }}
      <//>`
    }
  },
}

export const Articles = () =>
  route.query.edit && draft.value ? html`<${Editor} isCatalog=${true} />` : html`<${List} />`
