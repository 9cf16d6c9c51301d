// The receipt that is open, what the cashier has chosen to refund of it, and the host's quote for that.
import { call, isHostDown, mistake, refusal } from '../api.js'
import { lineName } from '../catalog.js'
import { createSlot } from '../drafts.js'
import { withApproval } from '../parts/approval.js'
import { askWeight, readWeight } from '../parts/weight.js'
import { isStorePayment } from '../payments/wallets.js'
import { employee, session } from '../session.js'
import { pieces, reactive, t, watch } from '../shared.js'
import { askProof } from './proof.js'
import { kindOf } from './words.js'

export const PIECE = 1000

export const FINISH_FIRST = mistake('请先处理完这笔退款。', 'Finish this refund first.')

const noChoice = () => ({ lines: [], amount: null, isAll: false, isCancel: false })

/* A refund's draft has the receipt's `txn`, its `cause`, `toCard`, `isNotRestocked`, and one of these choices:
 *
 *   lines      `{line, qty}` for the goods that come back
 *   amount     money without goods, or uses of a package
 *   isAll      what the host pays if nothing is named: the rest of a sale, of a top-up, or of a membership's days
 *   isCancel   no refund: the lane may have cancelled the receipt's order, and nobody has dismissed that result
 *
 * `quoted` is the amount of the last attempt. */
export const slot = createSlot({
  verb: 'refund',
  path: '/refunds',
  screen: () => '/orders',
  blank: () => ({ txn: null, ...noChoice(), cause: 'customer', toCard: false, isNotRestocked: false, quoted: null }),
  isBlank: data => data.lines.length === 0 && data.amount === null && !data.isAll && !data.isCancel,
})

export const draft = () => slot.order.data

export const hasChoice = () => draft().lines.length > 0 || draft().amount !== null || draft().isAll

const closed = () => ({ txn: null, receipt: null, member: null, line: 0, quote: null, error: null, cancelled: null })

/* What only this page knows. `line` is the one that keys change, and `cancelled` the answer to a cancel. */
export const opened = reactive({ ...closed(), isConfirmed: false, isBusy: false })

/* Two receipts may have this number, and the cashier has not yet confirmed that the open one is the customer's. */
export const isInDoubt = () => Boolean(opened.receipt?.ambiguous) && !opened.isConfirmed

export const isOwn = txn => txn.startsWith(`${session.value.store}-`)

/* A top-up, or money that a refund has put onto the card. It is paid back whole, and only by IC1. */
export const isTopUp = receipt => receipt.verb === 'top_up' || receipt.credited > 0

export const canRefund = receipt => receipt.state === 'done' && (receipt.verb === 'sale' || isTopUp(receipt))

/* What the cashier can return piece by piece: `{line, sku, qty, returned_qty, net}`. Another store's receipt has no
 * SKUs. The uses of a package are one line without a number. */
export function returnable(receipt) {
  if (kindOf(receipt) !== 'use') return receipt.lines?.filter(line => line.sku) ?? []
  const { uses, amount, refunded } = receipt
  return [{ qty: uses * PIECE, returned_qty: ((refunded * uses) / amount) * PIECE, net: amount }]
}

/* `{line, qty}` for the services that are left of another store's sale, if goods are left too. The host refunds these
 * apart, because the seller loses their revenue. */
export function servicesApart({ txn, lines = [] }) {
  const left = lines.filter(one => one.returned_qty < one.qty)
  if (isOwn(txn) || left.every(one => one.service)) return []
  return left.filter(one => one.service).map(one => ({ line: one.line, qty: one.qty - one.returned_qty }))
}

export function chosenQty({ line, qty, returned_qty: returned, net }) {
  const { lines, amount, isAll } = draft()
  if (isAll) return qty - returned
  return line ? (lines.find(one => one.line === line)?.qty ?? 0) : Math.round((amount / net) * qty)
}

export const returnsStocked = () => returnable(opened.receipt).some(line => line.stocked && chosenQty(line) > 0)

export function edit(change) {
  if (slot.order.phase !== 'open' || opened.isBusy || !canRefund(opened.receipt) || isInDoubt()) return
  Object.assign(draft(), { txn: opened.txn, ...change })
  slot.save()
}

export const choose = choice => edit({ ...noChoice(), ...choice })

/* Returns so many thousandths more of a line, or fewer. */
export function addQty(at, more) {
  const all = returnable(opened.receipt)
  const quantities = all.map(chosenQty)
  const { line, qty, returned_qty: returned, net } = all[at]
  quantities[at] = Math.max(0, Math.min(qty - returned, quantities[at] + more))
  opened.line = at
  if (line) choose({ lines: all.map((one, i) => ({ line: one.line, qty: quantities[i] })).filter(one => one.qty > 0) })
  else choose({ amount: (net * quantities[at]) / qty || null })
}

async function chooseWeight(at, line) {
  const [{ txn }, left] = [opened, line.qty - line.returned_qty]
  function read(text) {
    const most = pieces(left, line.unit)
    if (readWeight(text) > left) throw mistake(`最多可退 ${most}。`, `At most ${most} can come back.`)
    return readWeight(text)
  }
  const name = lineName(line)
  const weight = await askWeight({ name, unit: line.unit, placeholder: pieces(left), read })
  if (weight && opened.txn === txn) addQty(at, weight - chosenQty(line))
}

/* Returns one piece more or fewer of a line. For weighed goods, more asks for the weight, and fewer means none. */
export function step(at, by) {
  const line = returnable(opened.receipt)[at]
  if (!line.unit) return addQty(at, by * PIECE)
  return by > 0 ? chooseWeight(at, line) : addQty(at, -line.qty)
}

/* The host adds a drink's options to what the cashier has chosen (CT20). */
export function comingQty(line) {
  const quoted = line.option && draft().lines.length > 0 && opened.quote?.lines?.find(one => one.line === line.line)
  return quoted ? quoted.qty : chosenQty(line)
}

/* The cause changes a membership's quote. A top-up's has the amounts of both causes. */
export function request() {
  const { txn, lines, amount, toCard, cause } = draft()
  return {
    of: { txn, confirmed: opened.isConfirmed || undefined },
    lines: lines.length > 0 ? lines : undefined,
    amount: amount ?? undefined,
    to: toCard ? 'stored_value' : undefined,
    cause: kindOf(opened.receipt) === 'membership' ? cause : undefined,
  }
}

/* The quote for the chosen cause, or null. */
export function outcome() {
  const { quote, receipt } = opened
  if (!quote?.by_cause) return quote
  const amount = quote.by_cause[draft().cause]
  const tender = quote.paid_out[0]?.tender ?? receipt.tenders.at(-1)?.type ?? 'cash'
  const isToPayer = quote.refunded_to_payer || (quote.paid_out.length === 0 && receipt.tenders.some(isStorePayment))
  return { ...quote, amount, [isToPayer ? 'refunded_to_payer' : 'paid_out']: amount > 0 ? [{ tender, amount }] : [] }
}

async function askQuote(body) {
  const about = () => t(`从别处调取 ${body.of.txn}，以计算退款。`, `Fetch ${body.of.txn} to calculate its refund.`)
  const send = proof => withApproval(approval => call('POST', '/refund-quotes', { ...body, ...proof, approval }), about)
  try {
    return await send()
  } catch (error) {
    const proof = error.code === 'pin_required' && (await askProof({ ...opened.member, has_pin: true }))
    if (!proof) throw error
    return send(proof)
  }
}

/* Another store's receipt is here only after a quote has fetched it. */
async function readReceipt(txn) {
  const read = () => call('GET', `/receipts/${txn}`)
  try {
    return await read()
  } catch (error) {
    if (error.code !== 'unknown_order' || isOwn(txn)) throw error
  }
  const refused = await askQuote({ of: { txn } }).then(() => null, refusal)
  return read().catch(error => Promise.reject(refused ? { ...refused, other_txn: error.other_txn } : error))
}

let reads = 0

/* Reads the open receipt anew, and then its member. */
export async function refresh() {
  const [{ txn }, mine] = [opened, ++reads]
  const isWanted = () => mine === reads && txn === opened.txn
  try {
    const receipt = await readReceipt(txn)
    if (!isWanted()) return
    opened.receipt = receipt
    const member = receipt.account && (await call('GET', `/accounts/${receipt.account}`).catch(e => void refusal(e)))
    if (isWanted()) opened.member = member ?? null
  } catch (error) {
    if (isWanted()) opened.error = refusal(error)
  }
}

function show(txn) {
  Object.assign(opened, closed(), { txn, isConfirmed: false })
  if (txn) return refresh()
}

export const isAtResult = () => ['done', 'unknown'].includes(slot.order.phase) || Boolean(opened.cancelled)

/* Opens the receipt, or closes the open one if `txn` is null. What was chosen of another receipt is discarded. */
export async function open(txn) {
  const isHeldUp = () => slot.order.phase !== 'open' || opened.isBusy || opened.cancelled
  if (!isHeldUp() && draft().txn && draft().txn !== txn) await slot.discard()
  if (isHeldUp()) throw FINISH_FIRST
  const isSame = txn && txn === opened.txn && opened.receipt
  await (isSame ? refresh() : show(txn))
}

/* The other refunds of this receipt whose result nobody has seen yet. */
export const inProgress = txn =>
  slot.others().filter(({ state, data }) => data.order.txn === txn && (state === 'done' || data.isPending))

/* One of them at another lane. Until the next poll, the list may still have a draft that this lane has dismissed. */
export const unsettled = txn => inProgress(txn).find(one => one.lane !== session.value.lane)

let quoting = Promise.resolve()
let quotes = 0

const question = () => hasChoice() && !isInDoubt() && opened.receipt?.txn === draft().txn && JSON.stringify(request())

/* Quotes run one after another, because each may ask for an approval. */
export function requote() {
  const [asked, mine] = [question(), ++quotes]
  Object.assign(opened, { quote: null, error: null })
  quoting = quoting.then(async () => {
    if (!asked || mine !== quotes) return
    const answer = await askQuote(JSON.parse(asked)).then(
      quote => ({ quote }),
      error => ({ error: refusal(error) }),
    )
    if (mine !== quotes || asked !== question()) return
    Object.assign(opened, answer)
    if (opened.receipt.elsewhere) await refresh()
  })
}

// A result keeps the quote that led to it, and needs no new one.
watch([question, () => isAtResult()], ([asked, isOver], [before, wasOver]) => {
  if (!isOver && (asked !== before || wasOver) && opened.receipt) requote()
})

watch(isHostDown, isDown => {
  if (isDown || opened.error?.code !== 'unreachable') return
  if (opened.receipt) requote()
  else show(opened.txn)
})

// A draft that comes from the host opens its receipt (CT3).
watch(
  () => draft().txn,
  txn => txn && txn !== opened.txn && show(txn),
)

// A result that has ended, here or in another tab, has changed the receipt.
watch(
  () => slot.order,
  (_, before) => {
    opened.cancelled = null
    if (before.phase === 'done' && opened.txn) refresh()
  },
)

watch(
  () => employee.value?.staff,
  () => show(null),
  { flush: 'sync' },
)
