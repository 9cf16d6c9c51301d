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

function Movement({ row }) {
  const counted = row.counted !== null && pieces(row.counted, row.qty_unit)
  const what = [word('stock_action', row.action), counted && t(`实盘 ${counted}`, `found ${counted}`), row.reason]
  const when = [storeTime(row.at), row.operator_name ?? row.operator]
  const hasChange = !['off_sale', 'on_sale'].includes(row.action)
  return html`<li>
    <span>
      ${t(row.name, row.name_en ?? row.name) ?? row.sku}
      <small>${what.filter(Boolean).join(' · ')}</small>
      <small>${when.filter(Boolean).join(' · ')}</small>
    </span>
    ${hasChange && html`<b class=${{ off: row.change < 0 }}>${signedPieces(row.change, row.qty_unit)}</b>`}
  </li>`
}

function Movements({ page, error }) {
  if (error) return html`<${Refusal} of=${error.code === 'hq_unreachable' ? OFFLINE : error} />`
  if (!page) return html`<p class="hint" aria-busy="true">${t('正在向总部查询…', 'Asking HQ…')}</p>`
  if (page.items.length === 0)
    return html`<p class="hint">${t('最近 30 天没有库存变动。', 'No stock has moved in the last 30 days.')}</p>`
  const hint = page.next
    ? t(`最近 ${ROWS} 条，不含销售。`, `The latest ${ROWS}, without sales.`)
    : t('最近 30 天，不含销售。', 'The last 30 days, without sales.')
  return html`<div class="stack">
    <p class="hint">${hint}</p>
    <ul class="movements" tabindex="0" aria-label=${title()}>
      ${page.items.map(row => html`<${Movement} key=${`${row.txn} ${row.sku}`} row=${row} />`)}
    </ul>
  </div>`
}

export function showMovements() {
  const state = shallowReactive({ page: null, error: null })
  callHq('GET', `/stock/movements?limit=${ROWS}`).then(
    page => (state.page = page),
    error => (state.error = refusal(error)),
  )
  return ask({ title, body: () => html`<${Movements} page=${state.page} error=${state.error} />` })
}

export const MovementsButton = () => html`<${Button} text=${title()} shortcut="F7" act=${showMovements} />`
