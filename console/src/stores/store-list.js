// The form that enrols a list of stores from a CSV file. `chain` is as in store-forms.js.
import { html, ref } from '../libraries.js'
import { t } from '../language.js'
import { cellsOf, decode } from '../csv.js'
import { FileField } from '../finance/inputs.js'
import { mistake, openForm } from '../parts/form.js'
import { allStores } from '../parts/names.js'
import { submitChange, whenPermitted } from '../parts/permits.js'
import { hostedIn, isUnusual, whereField } from './store-forms.js'

const FILE_MAX_BYTES = 1 << 20

/* Each heading in English and in Chinese. ctl/import/store_list.c has the same columns. */
const COLUMNS = {
  store: '门店编号',
  region: '区域',
  entity: '法人主体',
  name: '店名',
  name_en: '英文店名',
  phone: '电话',
  time_zone: '时区',
  cutoff: '营业日开始时间',
  manager: '店长',
  manager_staff: '店长工号',
}

const inLine = (line, zh, en) => mistake(`第 ${line} 行：${zh}`, `Line ${line}: ${en}`)

function readHeadings({ line, cells }) {
  const columns = cells.map(text => Object.keys(COLUMNS).find(en => en === text.toLowerCase() || COLUMNS[en] === text))
  const wrong = cells.find((text, i) => text && (!columns[i] || columns.indexOf(columns[i]) < i))
  if (wrong)
    throw inLine(line, `无法识别“${wrong}”列，或该列重复。`, `The column “${wrong}” is unknown, or there twice.`)
  return columns
}

function readStore({ line, cells }, columns) {
  if (cells.some((text, i) => text && !columns[i]))
    throw inLine(line, '有一项内容没有对应的列名。', 'A value has no heading.')
  const { cutoff, ...store } = Object.fromEntries(cells.map((text, i) => [columns[i], text]).filter(([, text]) => text))
  const time = /^([01]?\d|2[0-3]):([0-5]\d)(:00)?$/.exec(cutoff ?? '')
  if (!store.store || !/^\d{1,4}$/.test(store.region ?? ''))
    throw inLine(line, '须填写门店编号和区域编号。', 'It needs a store’s code and a region’s number.')
  if (cutoff && !time) throw inLine(line, '营业日开始时间请写成 04:30 的形式。', 'Write the cutoff as 04:30.')
  return { ...store, region: Number(store.region), ...(time && { cutoff_min: 60 * time[1] + Number(time[2]) }) }
}

async function readStores(file) {
  if (!file) throw mistake('请选择文件。', 'Choose a file.')
  if (file.size > FILE_MAX_BYTES)
    throw mistake('文件太大，不是门店清单。', 'This file is too large for a list of stores.')
  const bytes = await file.arrayBuffer().catch(() => {
    throw mistake('无法读取文件，请重新选择。', 'The file cannot be read. Choose it again.')
  })
  const [headings, ...rows] = decode(bytes)
    .split(/\r\n?|\n/)
    .map((text, i) => ({ line: i + 1, cells: cellsOf(text).map(cell => cell.trim()) }))
    .filter(row => row.cells.some(Boolean))
  if (rows.length === 0) throw mistake('文件中没有门店。', 'The file lists no store.')
  const columns = readHeadings(headings)
  const lines = new Map()
  return rows.map(row => {
    const store = readStore(row, columns)
    const earlier = lines.get(store.store)
    if (earlier)
      throw inLine(
        row.line,
        `门店 ${store.store} 与第 ${earlier} 行重复。`,
        `Store ${store.store} is in line ${earlier} too.`,
      )
    lines.set(store.store, row.line)
    return store
  })
}

/* HQ names a wrong field as `stores[3].phone`. */
function inStore(error, stores) {
  const [, index, column] = /^stores\[(\d+)\]\.(\w+)$/.exec(error.param ?? '') ?? []
  if (!COLUMNS[column]) return error
  const { store, [column]: value } = stores[index]
  return mistake(
    `门店 ${store} 的“${COLUMNS[column]}”不能是“${value}”。`,
    `Store ${store} cannot have “${value}” as its ${column}.`,
  )
}

export function addStores(chain) {
  const file = ref(null)
  let confirmedFile = null

  /* A spreadsheet program turns 0101 into 101. */
  function checkCodes(stores) {
    const known = allStores().length > 0 ? allStores() : [stores[0]?.store ?? '']
    const unusual = stores.find(({ store }) => isUnusual(store, known))?.store
    if (!unusual || confirmedFile === file.value) return
    confirmedFile = file.value
    throw mistake(
      `编号 ${unusual} 的格式与其他门店不同，是否丢失了开头的 0？确认无误请再次提交。`,
      `The code ${unusual} is unlike the others. Has it lost a leading 0? If it is correct, submit again.`,
    )
  }

  openForm({
    isRoutine: true,
    title: () => t('批量添加门店', 'Add a list of stores'),
    effect: () =>
      t(
        '清单中尚未入网的门店都会获得新的入网令牌和店长码，原有的随即失效。已入网的门店不受影响。',
        'Each listed store that has not enrolled gets a new token and manager’s code, and its earlier ones stop ' +
          'working. Enrolled stores stay as they are.',
      ) + whenPermitted(),
    details: () => html`<${FileField}
        label=${t('门店清单（CSV）', 'List of stores (CSV)')}
        name=${file.value?.name}
        accept=".csv"
        choose=${chosen => (file.value = chosen)}
      />
      <p class="hint">
        ${t(
          `第一行为列名，前两项必填：${Object.values(COLUMNS).join('、')}。`,
          `The first line names the columns, of which the first two are required: ${Object.keys(COLUMNS).join(', ')}.`,
        )}
      </p>`,
    fields: [
      whereField(chain),
      { name: 'days', label: () => t('有效天数（最多 30 天）', 'Valid for days (at most 30)'), value: '7' },
    ],
    async submit(values) {
      const { days, reason } = values
      if (!/^([1-9]|[12]\d|30)$/.test(days)) throw mistake('有效天数须为 1 至 30。', 'Enter 1 to 30 days.')
      const stores = await readStores(file.value)
      checkCodes(stores)
      const body = { stores, days: Number(days), reason, ...hostedIn(values) }
      return submitChange('/enrollments', body, chain.reload).catch(error => {
        throw inStore(error, stores)
      })
    },
  })
}
