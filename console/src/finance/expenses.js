// The Expenses screen: what each store and HQ have spent in a month, against their budgets. Finance enters one row, or
// uploads a file.
import { ElButton, html, watch } from '../libraries.js'
import { codesOf, t, word } from '../language.js'
import { getAll, load, post } from '../api.js'
import { count, local, moment, money } from '../format.js'
import { readAmount } from '../parts/amounts.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { State, storeColumn } from '../parts/marks.js'
import { allStores, storeLabel, storeName, userName, withNames } from '../parts/names.js'
import { notify, notifyError } from '../parts/notify.js'
import { Page } from '../parts/page.js'
import { saveXlsx } from '../parts/save.js'
import { StorePicker } from '../parts/store-picker.js'
import { Choice, MONTHS_AHEAD, Month, change, present, thisMonth } from '../reports/filters.js'
import { route } from '../route.js'
import { ActionError, FileField, encodeUpload, useAction } from './inputs.js'
import { mayChangeBooks } from './words.js'

const FIRST_ROWS = 100
const FIRST_CHANGES = 5

const categories = () => codesOf('expense_category')
const categoryName = code => word('expense_category', code)
const keyOf = row => `${row.store} ${row.expense_category}`
const labelOf = store => (store === 'HQ' ? storeName(store) : storeLabel(store))

/* An upload takes a file with these columns. */
const fileColumns = month => [
  { title: t('月份', 'Month'), kind: 'text', value: () => month },
  { title: t('门店', 'Store'), kind: 'text', value: row => labelOf(row.store) },
  { title: t('费用类别', 'Category'), kind: 'text', value: row => categoryName(row.expense_category) },
  { title: t('金额', 'Amount'), kind: 'money', value: row => row.amount },
  { title: t('预算', 'Budget'), kind: 'money', value: row => row.budget_amount || null },
]

function columns(month) {
  const [period, store, category, amount, budget] = fileColumns(month)
  return [
    { ...storeColumn(row => row.store), saved: [period, store] },
    category,
    { ...amount, total: true },
    { ...budget, total: true, minor: true },
    {
      title: t('超支', 'Over budget'),
      kind: 'money',
      total: true,
      value: row => row.excess,
      show: row => (row.excess > 0 ? html`<${State} of="warning" as=${money(row.excess)} />` : '—'),
    },
  ]
}

function changeColumns(month) {
  const [, store, category, amount, budget] = fileColumns(month)
  return [
    { title: t('时间', 'Time'), kind: 'text', minor: true, value: row => local(row.at), show: row => moment(row.at) },
    { title: t('经办人', 'User'), kind: 'text', value: row => userName(row.user) },
    { ...storeColumn(row => row.store), saved: [store] },
    category,
    amount,
    { ...budget, minor: true },
    { title: t('原因', 'Reason'), kind: 'text', minor: true, value: row => row.reason },
  ]
}

/* It has a row for each store and category, with what was entered so far. */
function saveTemplate({ month, store, items }) {
  const entered = new Map(items.map(row => [keyOf(row), row]))
  const rows = (store ? [store] : [...allStores(), 'HQ'])
    .flatMap(code => categories().map(category => ({ store: code, expense_category: category })))
    .map(row => entered.get(keyOf(row)) ?? row)
  saveXlsx(`expenses-template-${month}`, fileColumns(month), rows).catch(() =>
    notifyError(mistake('下载失败，请刷新页面后重试。', 'The download failed. Reload the page and try again.')),
  )
}

const inField = fen => (fen ? (fen / 100).toFixed(2) : '')

function readFen(text, mayBeNegative) {
  if (mayBeNegative && text.startsWith('-')) return -readAmount(text.slice(1), 'fen')
  return text === '' ? undefined : readAmount(text, 'fen')
}

const keyFields = ({ store }) => [
  {
    name: 'store',
    param: 'rows',
    label: () => t('门店', 'Store'),
    isStore: true,
    others: [['HQ', storeName('HQ')]],
    isRequired: true,
    value: store,
  },
  {
    name: 'category',
    label: () => t('费用类别', 'Category'),
    value: route.query.category,
    options: categories().map(code => [code, () => categoryName(code)]),
  },
]

/* Without a row, the form asks for the store and the category, and an empty field leaves its amount as it is. */
function edit(state, row) {
  const { month, items } = state.data
  function entered({ store, category }) {
    const amount = items.find(other => keyOf(other) === `${store} ${category}`)?.amount
    return amount
      ? t(`已录入 ${money(amount)}，提交后将被取代。`, `This replaces the ${money(amount)} that was entered before.`)
      : ''
  }
  openForm({
    title: () =>
      row
        ? `${month} ${storeName(row.store)} · ${categoryName(row.expense_category)}`
        : t(`录入 ${month} 的费用`, `Enter an expense for ${month}`),
    effect: () =>
      t(
        '请填写该月这一类费用的总额，它会取代此前录入的金额，并计入损益。',
        'Enter the month’s whole amount of this category. It replaces the earlier one, and counts in profit and loss.',
      ),
    fields: [
      ...(row ? [] : keyFields(state.data)),
      { name: 'amount', label: () => t('金额（元）', 'Amount (yuan)'), value: inField(row?.amount), hint: entered },
      {
        name: 'budget',
        label: () => t('预算（元，选填）', 'Budget (yuan, optional)'),
        value: inField(row?.budget_amount),
      },
    ],
    async submit({ store = row.store, category = row.expense_category, amount, budget, reason }) {
      if (!row && !amount && !budget) throw mistake('请填写金额或预算。', 'Enter an amount or a budget.')
      const emptied = row ? 0 : undefined
      const figures = { amount: readFen(amount, true) ?? emptied, budget_amount: readFen(budget) ?? emptied }
      await post('/expenses', { rows: [{ period: month, store, expense_category: category, ...figures }], reason })
      state.reload()
      notify(t('已保存。', 'Saved.'))
    },
  })
}

async function upload(state, file) {
  const { rows } = await post('/expense-files', { file: await encodeUpload(file) })
  const periods = [...new Set(rows.map(row => row.period))].sort()
  openForm({
    isRoutine: true,
    reason: t('导入费用', 'Upload of expenses'), // a file's name may have a phone number
    title: () => t(`导入 ${file.name}`, `Upload ${file.name}`),
    effect: () =>
      t(
        `共 ${count(rows.length)} 行，月份：${periods.join('、')}。文件中的金额和预算将取代此前录入的，留空的保持不变。`,
        `Rows: ${count(rows.length)}, for ${periods.join(', ')}. ` +
          'Their amounts and budgets replace the earlier ones. An empty cell changes nothing.',
      ),
    async submit({ reason }) {
      const { changed_count: n } = await post('/expenses', { rows, reason })
      notify(t(`已导入，${count(n)} 行有变动。`, `Uploaded. Rows that have changed: ${count(n)}.`))
      if (periods.includes(state.data?.month)) state.reload()
      else setTimeout(() => change({ month: periods.at(-1) })) // after the form has closed
    },
  })
}

const Upload = {
  props: ['state'],
  setup(props) {
    const action = useAction()
    return () => html`<section class="card expense-upload" aria-busy=${action.isBusy}>
      <h2>${t('从 Excel 导入', 'Upload from Excel')}</h2>
      <div class="entries">
        <${ElButton} onClick=${() => saveTemplate(props.state.data)}>${t('下载模板', 'Download the template')}<//>
        <${FileField}
          label=${t('费用文件', 'File of expenses')}
          accept=".xlsx,.csv"
          choose=${file => action.run(() => upload(props.state, file))}
        />
      </div>
      <p class="hint">
        ${t(
          '下载模板，填好金额和预算后上传，XLSX 或 CSV 均可。只要有一行出错，就全部不导入。',
          'Download the template, fill in amounts and budgets, and upload it as XLSX or CSV. ' +
            'If one row is wrong, none is saved.',
        )}
      </p>
      <${ActionError} of=${action} />
    </section>`
  },
}

const Filters = () => html`<div class="report-filters">
  <${Month}
    label=${t('月份', 'Month')}
    value=${route.query.month ?? thisMonth()}
    ahead=${MONTHS_AHEAD}
    choose=${month => change({ month })}
  />
  <${StorePicker}
    label=${t('门店', 'Store')}
    value=${route.query.store ?? ''}
    others=${[
      ['', t('所有门店和总部', 'All stores and HQ')],
      ['HQ', storeName('HQ')],
    ]}
    choose=${store => change({ store })}
  />
  <${Choice}
    label=${t('费用类别', 'Category')}
    value=${route.query.category ?? ''}
    options=${[['', t('所有类别', 'All categories')], ...categories().map(code => [code, categoryName(code)])]}
    choose=${category => change({ category })}
  />
</div>`

const isChosen = row => row.expense_category === (route.query.category ?? row.expense_category)
const mayEdit = data => mayChangeBooks() && data.state === 'open'

/* What exceeds its budget comes first. */
const inOrder = (a, b) =>
  b.excess - a.excess ||
  a.store.localeCompare(b.store) ||
  categories().indexOf(a.expense_category) - categories().indexOf(b.expense_category)

function Hint({ data }) {
  if (data.state !== 'open')
    return t(
      '该月已月结，费用和预算不再变动。请在未月结的月份中更正。',
      'This month is closed. Correct it in an open month.',
    )
  return mayEdit(data)
    ? t('请在月结前录完。点击一行即可修改。', 'Enter all before the month is closed. Select a row to edit it.')
    : t('该月尚未月结，费用还可能变动。', 'This month is open, so its expenses may still change.')
}

const Lists = ({ state, data }) => html`
  <section class="card expenses">
    <p class="hint"><${Hint} data=${data} /></p>
    <${DataTable}
      id=${keyOf}
      rows=${data.items.filter(isChosen).sort(inOrder)}
      columns=${columns(data.month)}
      firstRows=${FIRST_ROWS}
      file=${`expenses-${data.month}`}
      open=${mayEdit(data) ? row => edit(state, row) : null}
      empty=${t('尚未录入费用或预算。', 'No expense or budget has been entered.')}
    />
  </section>
  ${mayEdit(data) && html`<${Upload} state=${state} />`}
  <section class="card expense-changes">
    <h2>${t('修改记录', 'Changes')}</h2>
    <${DataTable}
      id=${row => `${row.at} ${keyOf(row)}`}
      rows=${data.changes.filter(isChosen)}
      columns=${changeColumns(data.month)}
      firstRows=${FIRST_CHANGES}
      file=${`expense-changes-${data.month}`}
      empty=${t('暂无记录。', 'None yet.')}
    />
  </section>
`

async function read(options) {
  const { month = thisMonth(), store } = route.query
  const [path, query] = [`/expenses/${encodeURIComponent(month)}`, new URLSearchParams(present({ store }))]
  const [list, changes] = await Promise.all([
    withNames(getAll(`${path}?${query}`, options), options),
    getAll(`${path}/changes?${query}`, options),
  ])
  return { ...list, month, store, changes: changes.items }
}

export const Expenses = {
  setup() {
    const state = load(read)
    watch([() => route.query.month, () => route.query.store], () => {
      if (route.path !== '/expenses') return
      // A form must not change the old month below the new filters.
      Object.assign(state, { data: null, error: null })
      state.reload()
    })
    return () =>
      html`<${Page} title=${t('费用与收支', 'Expenses and budgets')} of=${state}>
        ${{
          actions: data =>
            mayEdit(data) &&
            html`<${ElButton} type="primary" onClick=${() => edit(state)}>${t('录入费用', 'Enter an expense')}<//>`,
          filters: () => html`<${Filters} />`,
          default: data => html`<${Lists} state=${state} data=${data} />`,
        }}
      <//>`
  },
}
