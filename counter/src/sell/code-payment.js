// Lets one scan of a payment code pay the visit's next order that takes money, and books what is then paid.
//
// A payment belongs to one order number (SP2), and only the draft's own order has one. So the orders before it, for
// which nothing is due, are booked before the charge.
import { mistake, refusal } from '../api.js'
import { articleOfCode } from '../catalog.js'
import { beep } from '../keys.js'
import { readYuan } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { mayBeLabel, readLabel } from '../parts/weight.js'
import { ALREADY_PAID, IN_PROGRESS, charge, isPaidInTheEnd, refuseSpent } from '../payments/collect.js'
import { paymentInWords } from '../payments/slip.js'
import { isOutOfReach } from '../payments/state.js'
import { asTender, canCollect, isUnused, pendingOf, walletOf } from '../payments/wallets.js'
import { html, nextTick, t, word } from '../shared.js'
import {
  LABEL,
  NEW_TOTAL,
  areMeantAgain,
  askPin,
  attempt,
  book,
  check,
  clearEntry,
  entry,
  needPin,
  setTender,
  tenderFor,
  withTenders,
} from './checkout.js'
import { refuseWhileOffered } from './entitlements.js'
import { planned, replan } from './plan.js'
import { draft, hasItems, sale, slot } from './sale.js'
import { findMember, isCardNumber, labelsInProgress } from './search.js'

const CASH_FIRST = mistake(
  '没有扣款。已输入现金金额：请先点“先收这些，其余另付”，或清除金额，再扫付款码。',
  'Nothing was charged. Take the cash that you have entered as a part, or erase it. Then scan again.',
)
const CHANGED = mistake(
  '这一单刚有变动，没有扣款。请核对后重新扫码。',
  'The order has just changed, and nothing was charged. Check it, and scan again.',
)
const NOT_ALL = mistake(
  '这笔付款与本单还需支付的金额不一致。请等待结果，或撤销收款。',
  'This payment is not what is due for the order. Wait for its result, or void it.',
)

/* The cashier confirms the new total by a key, because a scanner may repeat its scan by itself. */
function otherPrice(before) {
  const name = word('tender', sale.tender)
  sale.shown = { ...before, orders: [] }
  return mistake(
    `没有扣款：用${name}付款，金额不同。请告知顾客，确认新金额后再扫一次。`,
    `Nothing was charged, because ${name} has another total. Tell the customer, confirm it, and scan again.`,
  )
}

/* Whether the text is a code that shall pay the sale. A barcode, a label or a card's number may have the same form. */
export const isCodeToCollect = text =>
  canCollect(text) && hasItems() && !articleOfCode(text) && text !== sale.cardNo && (sale.isPaying || !mayBeLabel(text))

/* Resolves to the plan of the sale as it is now. Throws if there is none, or the cashier must confirm it first. */
async function presentPlan() {
  const { order } = slot
  await nextTick()
  await planned()
  if (slot.order !== order || order.phase !== 'open' || !sale.isPaying) throw CHANGED
  if (sale.shown) throw NEW_TOTAL
  if (!sale.plan) throw sale.error ?? IN_PROGRESS
  return sale.plan
}

/* Opens Payment with the code's wallet as its tender. Resolves to that plan, if its total is the one that was shown. */
async function planWith(code) {
  await Promise.all(labelsInProgress)
  await nextTick()
  await planned()
  sale.isPaying = true
  const before = await presentPlan()
  if (sale.searches.length > 0) throw IN_PROGRESS
  refuseWhileOffered()
  if (before.due === 0 && (before.stored === 0 || draft().received.length > 0)) throw ALREADY_PAID
  if (sale.tender === 'cash' && entry.amount) throw CASH_FIRST
  refuseSpent(code)
  if (sale.tender === walletOf(code)) replan() // an offer may have begun or ended by the clock
  setTender(walletOf(code))
  entry.reference = ''
  const plan = await presentPlan()
  check(plan)
  if (plan.payable !== before.payable) throw otherPrice(before)
  if (plan.due === 0) throw ALREADY_PAID
  return plan
}

/* Asks all that the orders need, and then charges. Resolves to the payment, or to undefined if none was made. */
async function begin(code) {
  if (mayBeLabel(code) && (await readLabel(code).catch(() => null))) throw LABEL
  const { orders } = await planWith(code)
  const [data, { edits }] = [draft(), sale]
  const [next, later] = orders.filter(({ due }) => due > 0)
  const { amount } = tenderFor(next, entry.amount ? readYuan(entry.amount) : next.due)
  const firstUnpaid = amount < next.due ? next : later
  const toBook = firstUnpaid ? orders.slice(0, orders.indexOf(firstUnpaid)) : orders
  if (!(await areMeantAgain(toBook))) return undefined
  if (!sale.proof.pin && (await needPin(toBook))) {
    const { proof } = sale
    proof.pin = await askPin()
    if (!proof.pin) return undefined
  }
  if (draft() !== data || sale.edits !== edits) throw CHANGED
  if (next !== orders[0]) {
    if (!(await book(orders))) return undefined
    sale.tender = walletOf(code)
  }
  const [head] = (await presentPlan()).orders
  if (head.refusal) throw head.refusal
  if (head.key !== next.key || head.due !== next.due) throw CHANGED
  const payment = await charge(slot, code, amount)
  sale.edits++
  return payment
}

function endEntry() {
  clearEntry()
  Object.assign(sale, { tender: null, hasPaymentCode: false })
}

async function complete() {
  endEntry()
  const plan = await presentPlan()
  if (plan.orders[0].due === 0) await book(plan.orders)
}

/* The gateway does not know the code, so it may be the card of a chain whose numbers look like payment codes. */
async function tryAsCard(text) {
  const { order } = slot
  if ((await isCardNumber(text)) && slot.order === order && !entry.isBusy) await findMember(text)
}

export async function payByCode(code) {
  entry.isCharging = true
  const payment = await attempt(() => begin(code)).finally(() => (entry.isCharging = false))
  if (!slot.order.payments.some(isUnused) || sale.plan?.due !== 0) sale.hasPaymentCode = true
  if (!payment) return beep()
  if (payment.reason === 'code_invalid' && !sale.cardNo) tryAsCard(code).catch(refusal)
  if (await isPaidInTheEnd(slot, payment)) await attempt(complete)
}

const isRiskTaken = payment =>
  ask({
    title: () => t('按已付款完成这一单？', 'Sell without the result?'),
    action: () => t('已核对，完成收款', 'I have checked it: sell'),
    isRisky: true,
    body: () => html`<div class="stack">
      <p>
        ${t(
          '请店长在顾客手机的账单里核对金额和商户单号，不要只看截图。如果实际没有付款，损失由本店承担。',
          "A manager checks the amount and this number in the customer's wallet, not on a screenshot. " +
            'If it was not paid, this store bears the loss.',
        )}
      </p>
      <p class="banner limited"><b>${paymentInWords(payment)}</b></p>
      <p class="hint">${payment.payment_ref}</p>
    </div>`,
  })

/* A top-up or a package would turn money that may never arrive into a balance. */
export const mayAcceptPending = () =>
  slot.order.verb === 'sale' && pendingOf(slot.order) && isOutOfReach(pendingOf(slot.order))

/* Books the sale with its pending payment, which needs `manage` (SP9). */
export const acceptPending = () =>
  attempt(async () => {
    const payment = pendingOf(slot.order)
    if (!(await isRiskTaken(payment)) || !pendingOf(slot.order)) return
    Object.assign(sale, { tender: payment.tender, shown: null })
    const [head, ...rest] = (await presentPlan()).orders
    if (head.due !== payment.amount) throw NOT_ALL
    const paid = withTenders(head, [{ ...asTender(payment), key: head.key }])
    endEntry()
    await book([{ ...paid, body: { ...paid.body, accept_pending: true } }, ...rest])
  })
