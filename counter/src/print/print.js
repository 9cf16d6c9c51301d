// Prints receipts and slips as this device is set to: by its browser, by the host's printer, or not at all.
// Printing follows the order, so nothing here throws or has to be awaited. A failure only shows a notice.
import { call, mistake, randomId } from '../api.js'
import { Button } from '../parts/controls.js'
import { warn } from '../parts/notice.js'
import { isQueued } from '../queued/words.js'
import { html, reactive, t, watch } from '../shared.js'
import { drawSheets } from './paper.js'
import { receiptRows, slipRows } from './receipt.js'

const SETTING = 'printing'
const PRINTED = 'printed'
const PRINTED_KEPT = 50
const DOTS_A_MM = 8
const HOST_TIMEOUT_MS = 65_000 // the host gives up after a minute
const DRAWER_FOR_MAX = 16
const TITLE_MAX = 30

const NOT_SET = mistake(
  '本机未设置打印方式，请到“设置”中选择。',
  'This device is not set to print. Choose how under Settings.',
)
const NOT_DRAWN = mistake('小票未能打印，请刷新页面后补打。', 'Nothing was printed. Reload the page, and print again.')

/* `by` is 'none', 'browser' or 'host', and `width` is in dots. `pickup` says which sales get a pick-up number and
 * a bar's slip: 'options', 'always' or 'never'. `online` says whether starting an online order prints its slip. */
export const printing = reactive({
  by: 'none',
  width: 384,
  pickup: 'options',
  ...JSON.parse(localStorage.getItem(SETTING)),
})
watch(printing, () => localStorage.setItem(SETTING, JSON.stringify(printing)))

export const canPrint = () => printing.by !== 'none'

const pageStyle = new CSSStyleSheet()
document.adoptedStyleSheets = [...document.adoptedStyleSheets, pageStyle]

/* Otherwise the browser's own command would print a copy without the mark. */
function removePaper() {
  document.querySelector('.paper')?.remove()
  document.body.classList.remove('with-paper')
  pageStyle.replaceSync('')
}
addEventListener('afterprint', removePaper)

/* A page that is wider than long would be printed sideways. */
function printByBrowser(sheets) {
  const canvases = sheets.map(({ canvas }) => canvas)
  const width = canvases[0].width / DOTS_A_MM
  const height = Math.ceil(Math.max(width, ...canvases.map(canvas => canvas.height / DOTS_A_MM))) + 1
  const paper = Object.assign(document.createElement('div'), { className: 'paper' })
  removePaper()
  paper.append(...canvases)
  paper.style.width = `${width}mm`
  document.body.append(paper)
  document.body.classList.add('with-paper')
  pageStyle.replaceSync(`@page { size: ${width}mm ${height}mm; margin: 0 }`)
  window.print()
}

export const callPrinter = body => call('POST', '/print', body, { timeoutMs: HOST_TIMEOUT_MS })

/* A sheet as the host takes it. */
export const imageOf = ({ canvas, bits }) => ({
  width: canvas.width,
  image: btoa(Array.from(bits, byte => String.fromCharCode(byte)).join('')),
})

/* The host opens the drawer only for this lane's new entries that have moved cash, and once (PT4). If the printer
 * fails, the host keeps the sheets that have a `title`. */
async function printByHost(sheets, txns, title) {
  let hasFailed = false
  for (const image of sheets.map(imageOf)) {
    try {
      if (!hasFailed) await callPrinter({ ...image, drawer_for: txns.slice(-DRAWER_FOR_MAX) })
    } catch (error) {
      if (!title || error.code !== 'printer_unavailable') throw error
      hasFailed = true
    }
    if (hasFailed) await call('PUT', `/slips/${randomId()}`, { ...image, title: title.slice(0, TITLE_MAX) })
  }
}

/* One receipt follows the other, so that a slow printer cannot take all of the browser's connections. */
let last = Promise.resolve()

export function print(makeRows, txns = [], title) {
  const { by, width } = printing
  function fail(error) {
    warn(error instanceof Error ? NOT_DRAWN : error)
    if (error instanceof Error) reportError(error)
  }
  async function send(rows) {
    await new Promise(resolve => setTimeout(resolve, 30)) // the result is on the screen first
    const sheets = drawSheets(rows, width)
    await (by === 'browser' ? printByBrowser(sheets) : printByHost(sheets, txns.filter(Boolean), title))
  }
  try {
    if (!canPrint()) throw NOT_SET
    const rows = makeRows()
    last = last.then(() => send(rows)).catch(fail)
  } catch (error) {
    fail(error)
  }
}

/* A result comes back after a reload (CT3), but its receipt must not come a second time without the mark. */
export function isFirstTime(txns) {
  const printed = JSON.parse(localStorage.getItem(PRINTED)) ?? []
  localStorage.setItem(PRINTED, JSON.stringify([...new Set([...printed, ...txns])].slice(-PRINTED_KEPT)))
  return txns.some(txn => txn && !printed.includes(txn))
}

/* Prints the host's answer about any order, or a list of one customer's answers, as one receipt. Call it whenever a
 * result appears: without `isReprint`, a device prints an order once. The caller adds what an answer lacks:
 * `operator`, each line's `sku`, `qty` and `staff`, a top-up's `tenders`, and a refund's `of_txn`.
 *
 *   member     the account, whose masked phone number or card is printed
 *   pickupNo   is printed large
 *   bar        the bar's slip, if it is to follow; see bar.js
 *   received   `{type, amount, change?}` of each tender that the cashier has collected */
export function printOrder(answer, options = {}) {
  const orders = [answer].flat()
  const txns = orders.map(({ txn }) => txn)
  const names = orders.map(order => (isQueued(order) ? order.order_no : order.txn))
  if (options.isReprint || (canPrint() && isFirstTime(names))) print(() => receiptRows(orders, options), txns)
}

/* Prints `{title, rows, txn?}`. The rows are those of paper.js, and `txn` is the entry that the slip is about.
 * Unlike a receipt, it waits on the host for a printer that has failed. */
export const printSlip = (slip, options = {}) =>
  print(() => slipRows(slip, options), [slip.txn], options.isTest ? undefined : slip.title)

/* For an order with cash whose receipt comes later. */
export function openDrawerFor(txn) {
  if (printing.by === 'host') callPrinter({ drawer_for: [txn] }).catch(warn)
}

/* The button of a result. `print(options)` calls one of the functions above. */
export const Reprint = ({ print }) =>
  canPrint() &&
  html`<${Button} text=${t('补打小票', 'Print again')} shortcut="F10" act=${() => print({ isReprint: true })} />`
