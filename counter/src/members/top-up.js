// The top-up in progress: what the cashier chooses, what the host says it gives, and its draft.
//
// Once the cashier has confirmed the money, the top-up cannot be changed, but only sent again or discarded. So all
// attempts under one order number are the same, and it does not matter which of them succeeds.
import { call, isHostDown, mistake, randomId, refusal } from '../api.js'
import { createSlot } from '../drafts.js'
import { beep } from '../keys.js'
import { readYuan, writeYuan } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { warn } from '../parts/notice.js'
import { charge, isPaidInTheEnd, isSpent, refuseSpent } from '../payments/collect.js'
import { isPaidAgain, mayBeReturned } from '../payments/slip.js'
import {
  SCAN_FIRST,
  canCollect,
  isStorePayment,
  mayBePaymentCode,
  pendingOf,
  walletOf,
  wallets,
} from '../payments/wallets.js'
import { hasArrived, isRepeatMeant, readReference, refuseCardNumber, withoutSpaces } from '../sell/checkout.js'
import { readMember } from '../sell/sale.js'
import { session } from '../session.js'
import { go, html, money, nextTick, reactive, t, watch, word } from '../shared.js'
import { showMember, shown } from './member.js'

const NO_TOP_UPS = mistake(
  '本店不办理充值，请顾客到其他门店充值。',
  'This store sells no top-ups. The customer can top up in another store.',
)
const FINISH_FIRST = mistake('请先处理完这笔充值。', 'Finish this top-up first.')
const OTHER_BONUS = mistake(
  '没有扣款。赠送内容有变化，请告知顾客，再扫一次付款码。',
  'Nothing was charged. What the top-up gives has changed. Tell the customer, and scan again.',
)

/* A top-up's draft has:
 *
 *   account    the member's account
 *   isInSale   whether it has interrupted a sale, to which the page then returns
 *   isDeposit  whether it is a deposit for a later sale, which gets no bonus, points or tier
 *   received   `{id, type, amount, payment_ref?}`, once the cashier has confirmed the money
 *   payable    that amount
 *   staff      the employee who is credited with it */
export const slot = createSlot({
  verb: 'top_up',
  path: '/top-ups',
  screen: () => '/members',
  blank: () => ({ account: null, isInSale: false, isDeposit: false, received: [], payable: null, staff: null }),
  isBlank: data => !data.account,
  collected: data => data.received,
  asked: data => data.payable,
})

const unsaved = () => ({
  amount: '',
  tender: null,
  reference: '',
  staff: null,
  isDeposit: false,
  hasPaymentCode: false,
  refusedCode: null,
  hasKeypad: false,
  steps: null,
  quote: null,
  error: null,
  isBusy: false,
  isCharging: false,
})

/* What the cashier has entered, and the host's `steps` and `quote` for that. */
export const entry = reactive(unsaved())

/* The payment code that is being charged. */
let charging = null

export const isUnused = () => !isConfirmed() && !charging

export const allowsTopUps = () => session.value.allows_top_ups !== false

export const isConfirmed = () => slot.order.data.received.length > 0 || Boolean(pendingOf(slot.order))

/* The received tenders, of which the top-up uses the first. It must not leave a store payment out (SP2). */
export const tenders = () => [...slot.order.data.received].sort((a, b) => isStorePayment(b) - isStorePayment(a))

export const amountField = () => document.querySelector('.top-up [name=amount]')

/* The entered amount, or undefined. */
export function amount() {
  try {
    return readYuan(entry.amount) || undefined
  } catch (error) {
    return void refusal(error)
  }
}

export const awaitsSteps = () => entry.steps === null && Boolean(slot.order.data.account) && !isConfirmed()

/* What the entered amount gives, if the host has said so. */
export const outcome = () => amount() && [entry.quote, ...(entry.steps ?? [])].find(one => one?.paid === amount())

/* Opens a top-up for the member. One that was not yet confirmed gives way. */
export async function beginTopUp(member, cardNo, isInSale = false) {
  if (!allowsTopUps()) throw NO_TOP_UPS
  if (isConfirmed() || charging) {
    go('/members')
    throw FINISH_FIRST
  }
  showMember(member, cardNo)
  Object.assign(entry, unsaved())
  Object.assign(slot.order.data, { account: member.account, isInSale })
  slot.save()
  requote()
  go('/members')
}

/* Goes back to the sale that the top-up has interrupted. */
export function returnToSale({ isInSale }) {
  readMember()
  if (isInSale) go('/sell')
}

export async function leave() {
  const { data } = slot.order
  if (entry.isBusy) return
  await slot.discard()
  if (slot.order.phase !== 'done') returnToSale(data)
}

export function dismiss() {
  const { data } = slot.order
  slot.dismiss()
  returnToSale(data)
}

/* The reason is part of the order, so a retry in another language must have the same. */
const termsOf = ({ isDeposit }) => isDeposit && { with_bonus: false, reason: '定金 (deposit)' }

let quoting = Promise.resolve()
let quotes = 0

/* An amount that is refused leaves the steps as they are. */
function requote() {
  const [{ account }, mine] = [slot.order.data, ++quotes]
  if (!account || isConfirmed()) return
  const body = { account, paid: amount(), tender: entry.tender ?? undefined, ...termsOf(entry) }
  quoting = call('POST', '/top-up-quotes', body).then(
    quote => mine === quotes && Object.assign(entry, { quote, steps: quote.steps, error: null }),
    error => mine === quotes && Object.assign(entry, { quote: null, steps: entry.steps ?? [], error: refusal(error) }),
  )
}

watch(
  () => slot.order,
  () => Object.assign(entry, unsaved()),
  { flush: 'sync' },
)
watch(
  [() => slot.order, () => slot.order.data.account, amount, () => entry.tender, () => entry.isDeposit, isConfirmed],
  requote,
)
watch(
  () => slot.order.result,
  result => result && readMember(),
)
watch(isHostDown, isDown => !isDown && !entry.quote && requote())

/* The focus returns to the amount, so that Enter confirms instead of pressing the same button again, and a digit
 * begins another amount. */
export function choose(choice) {
  if (entry.isBusy) return
  Object.assign(entry, choice)
  if (entry.quote) entry.error = null
  nextTick(() => {
    amountField()?.focus()
    amountField()?.select()
  })
}

export const toggleDeposit = () => choose({ isDeposit: !entry.isDeposit, quote: null, steps: null })

export const chooseStep = step => choose({ amount: writeYuan(step.paid), hasKeypad: false })

/* Chooses the next step above the amount, or below it. */
export function moveStep(by) {
  const steps = by > 0 ? entry.steps : [...(entry.steps ?? [])].reverse()
  const next = steps?.find(({ paid }) => !amount() || (paid - amount()) * by > 0)
  if (next) chooseStep(next)
}

export async function takeScan(text) {
  if (text === charging || (isConfirmed() && isSpent(text))) return
  if (isConfirmed() || entry.isBusy) throw FINISH_FIRST
  if (canCollect(text) && text !== shown.cardNo) return payByCode(text)
  entry.hasPaymentCode ||= mayBePaymentCode(text)
  const reference = readReference(text)
  if (!entry.tender || entry.tender === 'cash')
    throw mistake('扫码不能输入金额，已忽略。', 'A scan cannot enter an amount, and was ignored.')
  await refuseCardNumber(reference)
  Object.assign(entry, { reference, hasPaymentCode: false })
}

function checkAmount() {
  if (!entry.amount) throw mistake('请选择或输入充值金额。', 'Choose or enter an amount.')
  if (readYuan(entry.amount) === 0) throw mistake('充值金额须大于 0。', 'The amount must be more than 0.')
}

function isReceived(tender) {
  if (mayBeReturned(slot.order, tender.type)) return isPaidAgain(tender)
  return !entry.hasPaymentCode || hasArrived(tender)
}

/* Returns the money that the cashier confirms, or undefined if they have to look again. With `isByCode`, a payment
 * code is going to pay it. */
async function readReceived(isByCode = false) {
  const { order } = slot
  const entered = () => JSON.stringify([amount(), entry.tender, outcome()?.gives])
  const seen = entered()
  checkAmount()
  if (!entry.tender) throw mistake('请选择收款方式。', 'Choose how the customer pays.')
  const reference = entry.tender === 'cash' ? '' : readReference(entry.reference)
  await refuseCardNumber(reference)
  await nextTick()
  requote() // the rules may have changed while the customer was deciding
  await quoting
  // The cashier confirms only a bonus that was on the screen.
  if (isByCode && entry.quote && entered() !== seen) throw OTHER_BONUS
  if (!entry.quote || entered() !== seen) return undefined
  if (!isByCode && !(await isReceived({ type: entry.tender, amount: amount() }))) return undefined
  const isSame = one => one.kind === 'top_up' && !one.package && one.amount === amount()
  if (!(await isRepeatMeant(slot, amount(), isSame))) return undefined
  if (slot.order !== order || isConfirmed() || entered() !== seen) return undefined
  return { id: randomId(), type: entry.tender, amount: amount(), payment_ref: reference || undefined }
}

export const awaitsScan = () => wallets().includes(entry.tender)

async function submit(isRecordOnly = false) {
  if (!isConfirmed()) {
    checkAmount()
    if (awaitsScan() && !isRecordOnly) throw SCAN_FIRST
    const received = await readReceived()
    if (!received) return
    const { staff, isDeposit } = entry
    Object.assign(slot.order.data, { received: [received], payable: received.amount, staff, isDeposit })
  }
  const { account, staff } = slot.order.data
  const [{ type, amount: paid, payment_ref }] = tenders()
  const about = () => `${t('充值', 'Top-up')} ${money(paid)} · ${word('tender', type)}`
  const terms = termsOf(slot.order.data)
  await slot.submit({ account, paid, tender: type, payment_ref, staff: staff ?? undefined, ...terms }, about)
}

/* A scanner may repeat a refused code by itself, while the cashier is still reading or typing. */
const isChargeMeant = ({ paid, gives }) =>
  ask({
    title: () => t(`扫码收款 ${money(paid)}？`, `Charge ${money(paid)}?`),
    action: () => t('确认扣款', 'Charge the code'),
    body: () => html`<p>${t('赠送', 'Bonus')} <b>${money(gives.bonus)}</b></p>`,
  })

/* The draft gets the terms before the charge, so that any lane can finish the top-up. */
async function beginPayment(code) {
  entry.hasPaymentCode = true
  await nextTick()
  await quoting // its answer would clear a refusal
  refuseSpent(code)
  checkAmount()
  Object.assign(entry, { tender: walletOf(code), reference: '' })
  const due = await readReceived(true)
  const { order } = slot
  if (!due || (code === entry.refusedCode && !(await isChargeMeant(outcome())))) return undefined
  if (slot.order !== order || isConfirmed()) return undefined
  Object.assign(slot.order.data, { payable: due.amount, staff: entry.staff, isDeposit: entry.isDeposit })
  return charge(slot, code, due.amount)
}

async function payByCode(code) {
  charging = code
  entry.isCharging = true
  const payment = await attempt(() => beginPayment(code)).finally(() => (charging = null))
  Object.assign(entry, { isCharging: false, refusedCode: payment ? null : code })
  if (!payment) beep()
  else if (await isPaidInTheEnd(slot, payment)) await attempt(submit)
}

/* Submits the top-up, for the first time or again. */
export function confirm() {
  const typed = withoutSpaces(entry.reference)
  return canCollect(typed) && isUnused() ? payByCode(typed) : attempt(submit)
}

export const recordOnly = () => attempt(() => submit(true))

/* Runs one step at a time. Resolves to its result, or shows its refusal. */
async function attempt(step) {
  const { order } = slot
  if (entry.isBusy || isHostDown.value || order.phase === 'done') return
  Object.assign(entry, { isBusy: true, error: null })
  try {
    return await step()
  } catch (error) {
    if (slot.order === order) entry.error = refusal(error)
    else warn(error)
  } finally {
    entry.isBusy = false
  }
}
