// The catalog of a draft as a table whose cells the user edits, with the counter's other settings.
import { ElButton, computed, html, ref } from '../libraries.js'
import { t } from '../language.js'
import { count } from '../format.js'
import {
  FLAGS,
  NEW_CATALOG,
  catalogName,
  categoriesOf,
  columns,
  isYes,
  rowOf,
  tableOf,
  textOf,
  withCell,
} from './catalog-file.js'
import { Labels, Settings } from './counter-settings.js'
import { Remove } from './fields.js'
import { isObject } from './sentences.js'
import { save } from './source.js'

const PAGE_ROWS = 20

/* Make the text the catalog of the draft's file. */
export function setCatalog({ file, lists }, text) {
  const name = catalogName(file) ?? 'catalog.csv'
  file.counter = { ...(isObject(file.counter) ? file.counter : {}), catalog: name }
  lists[name] = text
}

/* Excel reads a file as UTF-8 only if it begins with a byte order mark. */
export const saveCatalog = text => save('catalog.csv', text.replace(/^\ufeff?/, '\ufeff'))

function Row({ table, index, set, remove }) {
  const cell = rowOf(table, index),
    line = t(`第 ${index + 1} 行`, `line ${index + 1}`)
  const input = (key, label) =>
    key in FLAGS
      ? html`<input
          type="checkbox"
          aria-label=${label}
          checked=${isYes(key, cell(key))}
          onChange=${({ target }) => set(key, target.checked ? 'yes' : 'no')}
        />`
      : html`<input aria-label=${label} value=${cell(key)} onInput=${({ target }) => set(key, target.value)} />`
  return html`<tr>
    <th scope="row">${index + 1}</th>
    ${Object.entries(columns()).map(
      ([key, title]) => html`<td key=${key} class=${'cell-' + key}>${input(key, `${title}, ${line}`)}</td>`,
    )}
    <td><${Remove} what=${line} remove=${remove} /></td>
  </tr>`
}

const Table = ({ table, shown, edit, remove }) => html`<div class="table-scroll">
  <table class="data">
    <thead>
      <tr>
        <th scope="col">${t('行', 'Line')}</th>
        ${Object.values(columns()).map(title => html`<th key=${title} scope="col">${title}</th>`)}
        <th scope="col">${t('删除', 'Remove')}</th>
      </tr>
    </thead>
    <tbody>
      ${shown.map(
        index =>
          html`<${Row}
            key=${index}
            table=${table}
            index=${index}
            set=${(key, value) => edit(index, key, value)}
            remove=${() => remove(index)}
          />`,
      )}
    </tbody>
  </table>
</div>`

const button = (words, onClick, disabled = false) =>
  html`<${ElButton} disabled=${disabled} onClick=${onClick}>${{ default: () => words }}<//>`

export const Catalog = {
  props: ['draft'],
  setup(props) {
    const search = ref(''),
      page = ref(0),
      edited = ref(new Set()) // lines that stay shown, although they may no longer match the search
    const text = computed(() => {
      const name = catalogName(props.draft.file)
      return props.draft.lists[name] ?? props.draft.source.lists[name] ?? NEW_CATALOG
    })
    const table = computed(() => tableOf(text.value))
    const categories = computed(() => categoriesOf(table.value))
    const found = computed(() => {
      const { lines } = table.value,
        words = search.value.trim().toLowerCase(),
        kept = edited.value
      const isFound = i => lines[i].toLowerCase().includes(words) || String(i + 1) === words || kept.has(i)
      return [...lines.keys()].slice(1).filter(isFound)
    })

    function find(words) {
      search.value = words
      page.value = 0
      edited.value = new Set()
    }

    function edit(index, key, value) {
      edited.value = new Set([...edited.value, index])
      setCatalog(props.draft, withCell(table.value, index, key, value))
    }

    function add() {
      const { lines, headings } = table.value
      setCatalog(props.draft, textOf({ ...table.value, lines: [...lines, ','.repeat(headings.length - 1)] }))
      find('')
      page.value = Math.floor((lines.length - 1) / PAGE_ROWS)
    }

    /* The server refuses a catalog without articles, so the last row takes the catalog with it. */
    function remove(index) {
      const { file, lists } = props.draft,
        lines = table.value.lines.filter((_, i) => i !== index)
      edited.value = new Set()
      if (lines.length > 1) return setCatalog(props.draft, textOf({ ...table.value, lines }))
      delete lists[catalogName(file)]
      delete file.counter.catalog
      if (Object.keys(file.counter).length === 0) delete file.counter
    }

    return () => {
      const { file } = props.draft,
        n = found.value.length
      const last = Math.max(Math.ceil(n / PAGE_ROWS) - 1, 0),
        at = Math.min(page.value, last)
      const shown = found.value.slice(at * PAGE_ROWS, (at + 1) * PAGE_ROWS)
      const turn = by => () => {
        page.value = at + by
      }
      const searchLabel = t('按名称、编码、条码或行号查找', 'Find a name, code or line')
      return html`<div class="catalog">
        <${Settings} file=${file} />
        <p class="clauses">
          <input
            type="search"
            aria-label=${searchLabel}
            placeholder=${searchLabel}
            value=${search.value}
            onInput=${({ target }) => find(target.value)}
          />
          ${button(t('添加商品', 'Add an article'), add)}
          <button type="button" class="link" onClick=${() => saveCatalog(text.value)}>
            ${t('下载商品目录', 'Download catalog')}
          </button>
        </p>
        ${n > 0 && html`<${Table} table=${table.value} shown=${shown} edit=${edit} remove=${remove} />`}
        <p class="clauses">
          ${t(`共 ${count(n)} 行`, `Rows: ${count(n)}`)}
          ${last > 0 && button(t('上一页', 'Previous'), turn(-1), at === 0)}
          ${last > 0 && button(t('下一页', 'Next'), turn(1), at === last)}
        </p>
        <p class="hint">
          ${t(
            '售价留空则由收银员输入金额。填了门店的行，在这些门店取代同一编码的通用行。也可以在 Excel 中编辑后导入。',
            'Without a price, the cashier enters the amount. In the stores that it names, a row replaces the general ' +
              'row of its SKU. You can also edit the catalog in Excel, and import it.',
          )}
        </p>
        <${Labels} file=${file} categories=${categories.value} />
      </div>`
    }
  },
}
