// The catalog of a draft as a table whose cells the user edits.
import { ElButton, computed, html, ref } from '../libraries.js'
import { t } from '../language.js'
import { count } from '../format.js'
import {
  FLAGS,
  NEW_CATALOG,
  catalogIndex,
  catalogName,
  categoriesIn,
  categoryName,
  columns,
  isYes,
  rowOf,
  shownCell,
  tableOf,
  textOf,
  withCells,
} from './catalog-file.js'
import { saveCatalog } from './catalog-sheet.js'
import { categoryCells } from './rows.js'
import { addRule, removeRule } from '../offers/draft.js'
import { Remove } from '../offers/fields.js'
import { isObject, rulesOf, sections } from '../offers/sentences.js'

const PAGE_ROWS = 20
const FIRST_SKU = 100001

function hasMemberPrices(text = NEW_CATALOG) {
  const table = tableOf(text)
  const key = 'member_price_yuan'
  return table.headings.includes(key) && table.lines.some((_, i) => Number(rowOf(table, i)(key)) > 0)
}

const memberRules = file => rulesOf(file, { key: 'prices' }).filter(rule => rule.list === catalogName(file))

/* Make the text the catalog of the draft's file. Its first member price brings the rule that applies it. */
export function setCatalog({ file, lists, source }, text) {
  const name = catalogName(file) ?? 'catalog.csv'
  const prices = sections().find(section => section.key === 'prices')
  file.counter = { ...(isObject(file.counter) ? file.counter : {}), catalog: name }
  if (memberRules(file).length === 0 && hasMemberPrices(text) && !hasMemberPrices(lists[name] ?? source.lists[name]))
    addRule(file, prices, { name: '会员价', name_en: 'Member price', list: name })
  lists[name] = text
}

/* A number after all numeric SKUs of up to eight digits. Longer ones are probably barcodes. */
function newSku(articles) {
  const numbers = [...articles.keys()].filter(sku => /^\d{1,8}$/.test(sku)).map(Number)
  return String(numbers.reduce((next, n) => Math.max(next, n + 1), FIRST_SKU))
}

/* Choosing a category adds it to the cell, or removes it. */
function OptionFor({ label, row, categories, set }) {
  const chosen = categoriesIn(row('option_for'))
  function toggle({ target }) {
    const id = target.value
    target.value = ''
    set('option_for', (chosen.includes(id) ? chosen.filter(one => one !== id) : [...chosen, id]).join(';'))
  }
  return html`<select class="field" aria-label=${label} onChange=${toggle}>
    <option value="">${shownCell(row, 'option_for', categories) || '—'}</option>
    ${[...new Set([...categories.keys(), ...chosen])].map(
      id =>
        html`<option key=${id} value=${id}>${chosen.includes(id) ? '−' : '+'} ${categoryName(categories, id)}</option>`,
    )}
  </select>`
}

function Row({ table, categories, index, edit, remove }) {
  const row = rowOf(table, index),
    line = t(`第 ${index + 1} 行`, `line ${index + 1}`)
  const cell = key => shownCell(row, key, categories)
  const set = (key, text) => edit(key === 'category' ? categoryCells(categories, text) : { [key]: text })
  const input = (key, label) =>
    key in FLAGS
      ? html`<input
          type="checkbox"
          aria-label=${label}
          checked=${isYes(key, cell(key))}
          onChange=${({ target }) => set(key, target.checked ? 'yes' : 'no')}
        />`
      : html`<input
          aria-label=${label}
          list=${key === 'category' ? 'categories' : null}
          value=${cell(key)}
          onInput=${({ target }) => set(key, target.value)}
        />`
  const control = (key, label) =>
    key === 'option_for' ? html`<${OptionFor} ...${{ label, row, categories, set }} />` : input(key, label)
  return html`<tr>
    <th scope="row">${index + 1}</th>
    ${Object.entries(columns()).map(
      ([key, title]) => html`<td key=${key} class=${'cell-' + key}>${control(key, `${title}, ${line}`)}</td>`,
    )}
    <td><${Remove} what=${line} remove=${remove} /></td>
  </tr>`
}

const Table = ({ table, categories, shown, edit, remove }) => html`<div class="table-scroll">
  <datalist id="categories">
    ${[...categories.keys()].map(id => html`<option key=${id} value=${categoryName(categories, id)} />`)}
  </datalist>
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
            categories=${categories}
            index=${index}
            edit=${cells => edit(index, cells)}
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
    const categories = computed(() => catalogIndex(text.value).categories)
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

    function edit(index, cells) {
      edited.value = new Set([...edited.value, index])
      setCatalog(props.draft, withCells(table.value, [index], cells))
    }

    function add() {
      const { lines } = table.value
      const sku = newSku(catalogIndex(text.value).articles)
      setCatalog(props.draft, withCells({ ...table.value, lines: [...lines, ''] }, [lines.length], { sku }))
      find('')
      page.value = Math.floor((lines.length - 1) / PAGE_ROWS)
    }

    /* The server refuses a catalog without articles, so the last row takes the catalog with it. */
    function remove(index) {
      const { file, lists } = props.draft,
        lines = table.value.lines.filter((_, i) => i !== index)
      edited.value = new Set()
      if (lines.length > 1) return setCatalog(props.draft, textOf({ ...table.value, lines }))
      for (const rule of memberRules(file)) removeRule(file, { key: 'prices' }, rule)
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
        ${n > 0 && html`<${Table} table=${table.value} categories=${categories.value} ...${{ shown, edit, remove }} />`}
        <p class="clauses">
          ${t(`共 ${count(n)} 行`, `Rows: ${count(n)}`)}
          ${last > 0 && button(t('上一页', 'Previous'), turn(-1), at === 0)}
          ${last > 0 && button(t('下一页', 'Next'), turn(1), at === last)}
        </p>
        <p class="hint">
          ${t(
            '单位填 kg 或“斤”即按重量销售。售价留空则由收银员输入金额。填了门店的行，在这些门店取代同一编码的通用行。',
            'The unit kg sells by weight. ' +
              'Without a price, the cashier enters the amount. In the stores that it names, a row replaces the ' +
              'general row of its SKU.',
          )}
        </p>
      </div>`
    }
  },
}
