// Shows the store's recent deliveries, counts and write-offs, which only HQ can list.
import { callHq, mistake, refusal } from '../api.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { Refusal } from '../parts/notice.js'
import { health } from '../session.js'
import { html, pieces, shallowReactive, signedPieces, t, word } from '../shared.js'

const ROWS = 50 // with the longest names and reasons, these still fit into HQ's answer of 64 KiB

const OFFLINE = mistake(
  '连不上总部，暂时无法查看库存变动。入库、盘点和报损不受影响。',
  'HQ cannot be reached, so the movements cannot be shown. You can still record deliveries, counts and write-offs.',
)

const title = () => t('近期变动', 'Recent movements')

/* HQ's times are in UTC. The host's clock has the store's offset, so the device's zone plays no part. */
function storeTime(time) {
  const [, sign, hours, minutes] = /([+-])(\d\d):(\d\d)$/.exec(health.value.clock.at) ?? ['', '+', 0, 0]
  const offsetMs = Number(`${sign}1`) * (60 * Number(hours) + Number(minutes)) * 60_000
  return new Date(Date.parse(time) + offsetMs).toISOString().slice(5, 16).replace('T', ' ')
}

function Change({ row }) {
  if (['off_sale', 'on_sale'].includes(row.action)) return null
  if (row.change === 0) return html`<b>${t('无差异', 'No difference')}</b>`
  return html`<b class=${{ off: row.change < 0 }}>${signedPieces(row.change, row.qty_unit)}</b>`
}

function Movement({ row }) {
  const counted = row.counted !== null && pieces(row.counted, row.qty_unit)
  const what = [word('stock_action', row.action), counted && t(`实盘 ${counted}`, `found ${counted}`), row.reason]
  const when = [storeTime(row.at), row.operator_name ?? row.operator, row.txn]
  return html`<li>
    <span>
      ${t(row.name, row.name_en ?? row.name) ?? row.sku}
      <small>${what.filter(Boolean).join(' · ')}</small>
      <small>${when.filter(Boolean).join(' · ')}</small>
    </span>
    <${Change} row=${row} />
  </li>`
}

const List = ({ rows }) => html`<p class="hint">${t('最近 30 天，不含销售。', 'The last 30 days, without sales.')}</p>
  <ul class="movements" tabindex="0" aria-label=${title()}>
    ${[...rows].map(([key, row]) => html`<${Movement} key=${key} row=${row} />`)}
  </ul>`

function Status({ state }) {
  const { rows, next, error, isReading } = state
  if (isReading) return html`<p class="hint" aria-busy="true">${t('正在向总部查询…', 'Asking HQ…')}</p>`
  if (error)
    return html`<${Refusal} of=${error.code === 'hq_unreachable' ? OFFLINE : error} />
      <${Button} text=${t('重试', 'Try again')} act=${() => readPage(state)} />`
  if (next) return html`<${Button} text=${t('查看更早的', 'Show earlier ones')} act=${() => readPage(state)} />`
  if (rows.size > 0) return null
  return html`<p class="hint">${t('最近 30 天没有库存变动。', 'No stock has moved in the last 30 days.')}</p>`
}

/* Adds the next page. A record that HQ has booked meanwhile shifts the pages, so a row may come twice. */
async function readPage(state) {
  Object.assign(state, { isReading: true, error: null })
  try {
    const page = await callHq('GET', `/stock/movements?limit=${ROWS}${state.next ? `&cursor=${state.next}` : ''}`)
    state.rows = new Map([...state.rows, ...page.items.map(row => [`${row.txn} ${row.sku}`, row])])
    state.next = page.next
  } catch (error) {
    state.error = refusal(error)
  } finally {
    state.isReading = false
  }
}

function scroll(screens) {
  const list = document.querySelector('.movements')
  list?.scrollBy(0, screens * list.clientHeight)
}

export function showMovements() {
  const state = shallowReactive({ rows: new Map(), next: null, error: null, isReading: false })
  readPage(state)
  const body = () => html`<div class="stack">
    ${state.rows.size > 0 && html`<${List} rows=${state.rows} />`}
    <${Status} state=${state} />
  </div>`
  return ask({ title, body, keys: () => ({ PageDown: () => scroll(1), PageUp: () => scroll(-1) }) })
}

export const MovementsButton = () => html`<${Button} text=${title()} shortcut="F7" act=${showMovements} />`
