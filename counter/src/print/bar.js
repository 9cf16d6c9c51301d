// Gets the bar's slips to the bar, and has the host keep what they say, because no entry has the notes.
// A slip is `{pickupNo, at, lines, note?, isReprint?, isCancel?}`. That of an online order has `pickupAt` and `digits`.
import { call, randomId } from '../api.js'
import { catalog } from '../catalog.js'
import { warn } from '../parts/notice.js'
import { employee, health, session } from '../session.js'
import { t, watch } from '../shared.js'
import { drawSheets } from './paper.js'
import { barRows, barTitle } from './pickup.js'
import { canPrint, imageOf, isFirstTime, print, printing } from './print.js'

const UNSENT = 'unsent slips'
const PASSING = ['unreachable', 'rate_limited', 'disk_low', 'sign_in_required', 'staff_disabled', 'approval_required']

/* The bar's printer also serves the devices that print their receipts themselves, or not at all. */
export const isBarByHost = () => printing.by === 'host' || Boolean(session.value.has_bar_printer)

const pathOf = name => `/slips/${encodeURIComponent(name)}`
const readUnsent = () => JSON.parse(localStorage.getItem(UNSENT)) ?? []
const changeUnsent = change => localStorage.setItem(UNSENT, JSON.stringify(change(readUnsent())))

async function send({ name, slip, data, isPrinted }) {
  const title = `${barTitle(slip)} ${slip.pickupNo}`
  const images = isPrinted ? drawSheets(barRows(slip), printing.width).map(imageOf) : [{}]
  for (const [i, image] of images.entries())
    await call('PUT', pathOf(i > 0 ? `${name}+${i}` : name), { ...image, title, data, bar: true }, { isPoll: true })
}

let isSending = false

/* A slip stays in the browser's storage until the host has answered. The host takes each name once. */
async function sendUnsent() {
  if (isSending || !employee.value || !catalog.value) return
  isSending = true
  for (let [one] = readUnsent(); one; [one] = readUnsent()) {
    const error = await send(one).catch(error => error)
    if (PASSING.includes(error?.code)) break
    changeUnsent(all => all.filter(({ name }) => name !== one.name))
    if (error) Promise.resolve(error).then(warn)
  }
  isSending = false
}
watch(health, sendUnsent)

function toHost(one) {
  changeUnsent(all => [...all, one])
  sendUnsent()
}

const brief = lines => lines.map(({ sku, qty, unit, option, note }) => ({ sku, qty, unit, option, note }))

/* Call it whenever a visit's result appears. `orders` has `[order_no, lines]` for each of the visit's orders, the last
 * one last. Unless `isBarByHost()`, the caller prints the slip with the receipt. */
export function announceToBar({ lines, ...head }, orders) {
  const slip = { ...head, lines: brief(lines) }
  orders.forEach(([name, own], i) => {
    const isLast = i === orders.length - 1
    const data = { ...slip, ownLines: orders.length > 1 ? brief(own) : undefined }
    if (isLast || own.length > 0) toHost({ name, slip, data, isPrinted: isLast && isBarByHost() })
  })
}

/* Resolves to the slip of an order, or to undefined if it has none. */
export const barSlipOf = async orderNo => (await call('GET', pathOf(orderNo))).data

/* A cancel undoes one order of the visit. */
export const asCancel = slip => ({ ...slip, lines: slip.ownLines ?? slip.lines, isCancel: true })

export function reprintForBar(slip) {
  const again = { ...slip, isReprint: true }
  if (isBarByHost()) toHost({ name: randomId(), slip: again, isPrinted: true })
  else print(() => barRows(again))
}

export function testBar() {
  toHost({ name: randomId(), slip: { pickupNo: '000', lines: [], note: t('打印测试', 'Test print') }, isPrinted: true })
}

/* Prints the slip that says that the order is cancelled, once. */
export function cancelAtBar(orderNo, slip) {
  const name = `${orderNo}+cancel`
  if (isBarByHost()) toHost({ name, slip: asCancel(slip), isPrinted: true })
  else if (canPrint() && isFirstTime([name])) print(() => barRows(asCancel(slip)))
}
