// The list "To be added": the stores' local articles that the catalog still lacks. Each fills the form of an article.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { count, day } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { storeName } from '../parts/names.js'
import { Part } from '../parts/part.js'
import { may } from '../session.js'
import { storesIn } from './catalog-file.js'
import { Link } from './fields.js'

const FIRST_ROWS = 5

/* UPC-A and GTIN-14 differ from EAN-13 by leading zeros. */
const withoutZeros = code => code.replace(/^0+/, '')

/* HQ's answer leaves out only the SKUs of the catalog, and not its barcodes. */
export function unlisted(items, catalog) {
  const codesOf = ({ name, cells }) => [name.sku, ...storesIn(cells.barcodes ?? '')]
  const codes = new Set(items.length > 0 ? catalog.rows.flatMap(codesOf).map(withoutZeros) : [])
  return items.filter(({ sku }) => !codes.has(withoutZeros(sku)))
}

/* The barcode stays the SKU, so that the reports have one row for the article. */
export const fieldsOfLocal = ({ sku, name, price }) => ({ sku, barcodes: sku, name, price_yuan: String(price / 100) })

const columns = open =>
  [
    {
      title: t('商品', 'Article'),
      kind: 'text',
      value: row => row.name,
      show: row => html`<span>${row.name}<small>${row.sku}</small></span>`,
    },
    { title: t('售价', 'Price'), kind: 'money', value: row => row.price },
    { title: t('门店', 'Stores'), kind: 'text', value: row => row.stores.map(storeName).join(t('、', ', ')) },
    { title: t('添加日期', 'Added on'), kind: 'text', minor: true, value: row => row.day, show: row => day(row.day) },
    may('propose') && {
      title: t('操作', 'Action'),
      kind: 'text',
      value: () => '',
      show: row => html`<${Link} text=${t('建档', 'Add')} act=${() => open(row.sku)} />`,
    },
  ].filter(Boolean)

/* `of` is the state of the call, and open(sku) opens the form. */
export function LocalArticles({ of, rows, open }) {
  if (rows.length === 0 && !of.error) return null
  const table = () =>
    html`<${DataTable} id=${row => row.sku} rows=${rows} columns=${columns(open)} firstRows=${FIRST_ROWS} />`
  return html`<section class="card local-articles">
    <h2>${t('待建档', 'To be added')}${rows.length > 0 && html`<span class="badge">${count(rows.length)}</span>`}</h2>
    <p class="hint">
      ${t(
        '门店为未知条码添加的临时商品，只能销售 30 天。建档后即按目录销售。',
        'Stores have entered these for unknown barcodes, and can sell them for 30 days. Add them to the catalog.',
      )}
    </p>
    <${Part} of=${of}>${{ default: table }}<//>
  </section>`
}
