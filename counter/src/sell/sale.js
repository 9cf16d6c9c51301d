// The sale in progress: its draft and its member. plan.js asks the host for its price.
import { call, isHostDown, mistake, refusal } from '../api.js'
import { presetsOf } from '../catalog.js'
import { createSlot } from '../drafts.js'
import { codeForSale, forgetCode } from '../members/member-code.js'
import { warn } from '../parts/notice.js'
import { creditOf } from '../parts/staff.js'
import { isUnused, pendingOf } from '../payments/wallets.js'
import { isOffline } from '../session.js'
import { reactive, watch } from '../shared.js'
import { discountFields, includedOff } from './discount.js'
import { asSale, callOf, extraOf, fieldsOf, isAnswerTo, isUse } from './extras.js'
import { MAX_PIECES, canMerge, isMeasured, requestLines, shelfTotal } from './line.js'
import { leftAfter, orderOf, ordersOf } from './visit.js'

const MAX_LINES = 500

const OTHER_MEMBER = mistake(
  '这位会员还有项目没有收款。请先收款或清空，再换会员。',
  "Some of this member's orders are paid. Charge or clear the rest before you change the member.",
)

export const HAS_RECEIVED = mistake(
  '这一单已经收了钱。请先完成收款，或在收款页点“退还”。',
  'Money was received for this order. Complete the payment first, or hand the money back there.',
)

/* A sale's draft has all that the customer takes. Its own order is the first of the visit (visit.js).
 *
 *   lines      the goods (line.js)
 *   paysPackages  stored value also pays for new packages
 *   extras     memberships, packages and uses, in the order in which they are paid (extras.js)
 *   declined   the articles for which the member wants to use no package
 *   coupons    the rules of the coupons that are chosen for the lines
 *   discount   the order discount on the lines (discount.js), or null
 *   earlier    the customer's orders that are paid already, each as `outcome()` has returned it
 *   account    the member's account, which is no secret
 *   staff      the employee whom new lines and extras credit, if one was chosen for the whole order; see `creditOf()`
 *   stored     the most that stored value shall pay; null: all that it can
 *   points     the most points that shall pay
 *   received   `{id, key?, type, amount, payment_ref?, change?}` for each other tender that the cashier has collected;
 *              `key` names the extra that it pays, and those of the goods have none
 *   note       a few words that tell this order from others
 *   missed     the scans that have added nothing (missed.js)
 *   asked      the highest total that Payment has shown
 *   payable    the price of the last attempt
 *   isAltered  what is sold, or to whom, has changed since an attempt */
const blank = () => ({
  lines: [],
  extras: [],
  declined: [],
  coupons: [],
  discount: null,
  earlier: [],
  account: null,
  stored: null,
  points: 0,
  received: [],
  note: '',
  missed: [],
  asked: 0,
  payable: null,
  isAltered: false,
})

export const slot = createSlot({
  verb: 'sale',
  callOf: data => callOf(data.extras[0]),
  blank,
  isBlank: data => [data.lines, data.extras, data.earlier, data.received].every(list => list.length === 0),
  collected: data => data.received,
  carried: data => data.received.filter(({ key }) => key !== data.extras[0]?.key),
  asked: data => data.asked,
  ownFields: data => ({ key: data.extras[0]?.key }),
})

const unsaved = () => ({
  member: null,
  cardNo: null,
  proof: {},
  unknownCodes: [],
  wasOutOfReach: false,
  searches: [],
  failedSearches: [],
  hasPaymentCode: false,
  isPaying: false,
  isBooking: false,
  edits: 0,
  tender: null,
  selected: -1,
  plan: null,
  shown: null,
  error: null,
})

/* What only this page knows of the sale.
 *
 *   cardNo            stays in the page's memory (CT5)
 *   proof             has the `pin` that the customer has entered, until Payment is left or the visit is paid
 *   unknownCodes      the codes that an offline store has not found; each may be another store's card
 *   wasOutOfReach     the host has refused the sale because it could not reach the card's value or PIN
 *   searches          the numbers of the searches that may still change the member
 *   failedSearches    the texts of those that have failed since the member was last set
 *   hasPaymentCode    the cashier has scanned a payment code, and may think that this has collected the money
 *   isBooking         the cashier has confirmed the plan, and its orders are being submitted
 *   edits             counts this page's changes of the draft
 *   plan, error       the result of `planOf()`, or the reason why there is none
 *   shown             the plan that Payment showed before a change which the cashier has yet to confirm */
export const sale = reactive(unsaved())

export const draft = () => slot.order.data

/* A sale without a member is a walk-in sale (CT8). */
export const isWalkIn = () => !draft().account

export const hasItems = () => draft().lines.length > 0 || draft().extras.length > 0

export const sum = list => list.reduce((total, { amount }) => total + amount, 0)

export const valueOf = balance => balance.principal + balance.bonus

/* What the draft's order sells. A package's tender counts too, because its answer does not show it. */
function contents(data) {
  const { kind, lines, received, ...extra } = ordersOf(data)[0] ?? {}
  const tenders = kind === 'package' && received.map(({ type }) => type)
  return JSON.stringify([
    data.account,
    lines ? [lines, data.coupons, data.discount] : fieldsOf({ kind, ...extra }),
    tenders,
  ])
}

/* Whether the order that has succeeded may be another than the draft's (CT1). A result has a `state` only if it was
 * looked up. Otherwise it answers the draft's own request. */
export function isOtherOrder() {
  const { result, data } = slot.order
  if (!result?.state) return false
  if (data.isAltered) return true
  if (data.extras.length > 0) return !isAnswerTo(result, data.extras[0])
  return (
    result.list_amount + includedOff(result) !== shelfTotal(data.lines) ||
    result.lines?.length !== requestLines(data.lines).length
  )
}

/* The answer of the order that has succeeded, with the amounts of a sale, the `name` and credit of its extra, and the
 * tenders that were `received` for no later order. `usedLines` are those that a use has paid. */
export function outcome() {
  const { result, data } = slot.order
  const { name = extraOf(result)?.id, marks, ...order } = orderOf(data, result) ?? {}
  const later = leftAfter(data, result).received
  const received = data.received.filter(tender => !later.includes(tender))
  const usedLines = marks?.map(({ line, pieces }) => ({ ...line, pieces }))
  return { ...creditOf(order), ...asSale(result, received), name, received, usedLines }
}

/* The outcomes of the visit's orders that have succeeded. */
export const outcomes = () => [...draft().earlier, ...(slot.order.result ? [outcome()] : [])]

/* The data of the customer's next order, or null if the one that has succeeded was the last. */
export function remainder() {
  const { result, data } = slot.order
  const left = leftAfter(data, result)
  if (left.extras.length === 0 && left.lines.length === 0) return null
  const { account, note, missed } = data
  const spent = isUse(result) ? 0 : sum(outcome().tenders.filter(({ type }) => type === 'stored_value'))
  return {
    ...(extraOf(result) ? data : { ...blank(), account, ...creditOf(data), note, missed }),
    ...left,
    stored: data.stored && Math.max(0, data.stored - spent),
    earlier: outcomes(),
    asked: 0,
    payable: null,
    isAltered: false,
  }
}

/* Dismisses the result, and opens Payment for the rest of the visit if there is one. */
export async function goOn() {
  const rest = remainder()
  if (!rest) return slot.dismiss()
  await readMember()
  if (slot.order.result?.txn === rest.earlier.at(-1).txn) await slot.goOn(rest)
}

/* Changes the draft, unless it is on its way to the host. */
export function edit(change) {
  if (slot.order.phase !== 'open') return
  const before = slot.order.sent && contents(draft())
  const hadItems = hasItems()
  change(draft())
  // The next article may be another customer's.
  if (hadItems && !hasItems()) Object.assign(draft(), { discount: null, note: '', declined: [] })
  if (!hasItems() && draft().asked > 0) {
    slot.noteCleared(draft().asked)
    draft().asked = 0
  }
  sale.edits++
  if (before && before !== contents(draft())) draft().isAltered = true
  slot.save()
}

/* `more` has the line's other fields. */
export function addLine(sku, more) {
  const options = presetsOf(sku)
  const line = { sku, pieces: 1, ...(options.length > 0 && { options }), ...creditOf(draft()), ...more }
  const at = draft().lines.findIndex(other => canMerge(line, other))
  if (at >= 0) return setPieces(at, draft().lines[at].pieces + line.pieces)
  if (requestLines([...draft().lines, line]).length > MAX_LINES)
    throw mistake('一单最多 500 行，请先收款。', 'A sale has at most 500 lines. Charge these first.')
  edit(({ lines }) => (sale.selected = lines.push(line) - 1))
}

export function setPieces(at, pieces) {
  edit(({ lines }) => {
    if (pieces > 0) lines[at].pieces = Math.min(pieces, isMeasured(lines[at]) ? 1 : MAX_PIECES)
    else lines.splice(at, 1)
    sale.selected = Math.min(at, lines.length - 1)
  })
}

/* `member` is an account, or null. `cardNo` is given if the customer has shown the card. */
export function setMember(member, cardNo = null) {
  const account = member?.account ?? null
  if (account !== draft().account && draft().earlier.length > 0) return warn(OTHER_MEMBER)
  if (account !== draft().account && draft().received.some(({ key }) => key)) return warn(HAS_RECEIVED)
  if (!member) forgetCode()
  edit(data => {
    if (account !== data.account)
      Object.assign(data, { account, stored: null, points: 0, extras: [], declined: [], coupons: [] })
    Object.assign(sale, { unknownCodes: [], wasOutOfReach: false, proof: {} })
    Object.assign(sale, { member, cardNo, failedSearches: [], tender: null, isPaying: sale.isPaying && hasItems() })
  })
}

/* Reads the member's balance anew. A search by phone may have shown a name that the account itself lacks here. */
export async function readMember() {
  const { account } = draft()
  const found = account && (await call('GET', `/accounts/${account}`).catch(error => void refusal(error)))
  if (found && account === draft().account) sale.member = { ...found, member: found.member ?? sale.member?.member }
}

/* Without the card, only the PIN shows that the customer owns the account. */
export const maySpend = () => Boolean(sale.cardNo || sale.member?.has_pin)

/* The part of a card's total that is here, or that HQ can fetch from its holders. */
export function reachable(total, here, holders) {
  const offline = sum(holders.filter(holder => holder.offline_since && holder.amount))
  return isOffline() ? here : Math.max(here, total - offline)
}

/* The stored value that the host can get hold of now. */
export function spendable() {
  if (!maySpend()) return 0
  const { balance, available_here: here, held_elsewhere: elsewhere } = sale.member
  return reachable(valueOf(balance), valueOf(here), elsewhere)
}

const goods = lines => ({
  lines: requestLines(lines),
  ...discountFields(draft().discount, lines),
  coupons: draft().coupons.length > 0 ? draft().coupons : undefined,
  use_points: (maySpend() && draft().points) || undefined,
})

function customer() {
  if (isWalkIn()) return { walk_in: true }
  const shown = codeForSale(draft().account) ?? sale.cardNo
  return shown ? { card_no: shown } : { account: draft().account }
}

/* What an order of the visit and its quote have in common. */
export const bodyOf = order => ({ ...customer(), ...(order.kind === 'goods' ? goods(order.lines) : fieldsOf(order)) })

// The visit's next order keeps the member, the card and the PIN.
watch(
  () => slot.order,
  ({ data }, { result }) => {
    const isNext = result?.txn && data.earlier.at(-1)?.txn === result.txn
    const { member, cardNo, proof, isBooking } = sale
    if (!isNext) forgetCode()
    Object.assign(sale, unsaved(), isNext && { member, cardNo, proof, isBooking, isPaying: true })
  },
  { flush: 'sync' },
)

watch(
  () => sale.isPaying && !sale.isBooking && hasItems() && slot.order.phase === 'open' && sale.plan?.payable,
  payable => {
    if (!(payable > draft().asked)) return
    draft().asked = payable
    slot.save()
  },
)

// Payment shows each store payment that appears, also that of a resumed draft.
watch(
  () => slot.order.payments.findLast(isUnused)?.payment_ref,
  number => number && (sale.isPaying = true),
)

// The cashier has waited for this result, so what it leaves due needs no confirmation (plan.js).
watch(
  () => Boolean(pendingOf(slot.order)),
  () => sale.edits++,
  { flush: 'sync' },
)

// A draft that comes from the host names its account, but not its card.
watch([() => slot.order, () => draft().account], () => {
  if (draft().account === sale.member?.account) return
  Object.assign(sale, { member: null, cardNo: null, proof: {} })
  readMember()
})

watch(isHostDown, isDown => !isDown && !sale.member && readMember())
