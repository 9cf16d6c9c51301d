// Keeps the host's board of online orders, sorts them into its lists, and says what an order has.
import { call, clock } from '../api.js'
import { articleOfSku } from '../catalog.js'
import { health, hostTime } from '../session.js'
import { computed, shallowRef, t } from '../shared.js'

/* The answer of `GET /v1/board`, or null. */
export const board = shallowRef(null)

let reads = 0

/* It does not keep the employee signed in, because a customer's order causes it too. */
export async function readBoard() {
  const mine = ++reads
  const answer = await call('GET', '/board', undefined, { isPoll: true })
  if (mine === reads) board.value = answer
}

/* An inherited order counts as `preparing` before anybody has started it here (OD7). */
export const awaitsStart = ({ state, started_lane: lane }) => state === 'placed' || (state === 'preparing' && !lane)

export function listOf(order) {
  if (awaitsStart(order)) return order.is_later && order.due_ms > hostTime() ? 'later' : 'due'
  return ['unpaid', 'preparing', 'ready'].includes(order.state) ? order.state : 'ended'
}

export const lists = computed(() => {
  const all = { unpaid: [], due: [], later: [], preparing: [], ready: [], ended: [] }
  for (const order of board.value?.orders ?? []) all[listOf(order)].push(order)
  return all
})

export const pickupNo = ({ pickup_no: no }) => (no ? `W${String(no).padStart(3, '0')}` : t('未付款', 'Unpaid'))

/* A time as the host writes it, in the store's zone. */
export function storeTime(ms) {
  const zone = health.value.clock.at.slice(-6)
  const offsetMs = -Date.parse(`1970-01-01T00:00:00${zone}`)
  return new Date(ms + offsetMs).toISOString().slice(0, -1) + zone
}

/* It has a date only if that is not today's. */
export function timeInWords(ms) {
  const time = storeTime(ms)
  return time.slice(0, 10) === health.value.clock.at.slice(0, 10) ? clock(time) : `${time.slice(5, 10)} ${clock(time)}`
}

/* An unpaid order has only the cart's lines, which do not say what an option is. */
const isOption = (order, line) => (order.txn ? line.option : articleOfSku(line.sku).option_for)

/* The order's articles, each with its `options`. */
export function itemsOf(order) {
  const items = []
  for (const line of order.lines ?? []) {
    if (items.length > 0 && isOption(order, line)) items.at(-1).options.push(line)
    else items.push({ ...line, options: [] })
  }
  return items
}

/* The bar's slip, as print/bar.js takes it. It lacks what was refunded. */
export const slipOf = order => ({
  pickupNo: pickupNo(order),
  pickupAt: storeTime(order.pickup_ms),
  digits: order.digits,
  note: order.note,
  lines: itemsOf(order)
    .filter(({ qty, refunded = 0 }) => qty > refunded)
    .flatMap(item => [item, ...item.options])
    .filter(({ qty, refunded = 0 }) => qty > refunded)
    .map(({ sku, qty, refunded = 0, option }) => ({ sku, qty: (qty - refunded) * 1000, option })),
})
