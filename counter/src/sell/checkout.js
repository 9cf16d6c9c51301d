// What Payment does: it chooses tenders, checks what the cashier has entered, and submits the visit's orders.
import { call, clock, isHostDown, mistake, randomId, refusal } from '../api.js'
import { normalCode } from '../article-search.js'
import { articleName, articleOfCode, articleOfSku, catalog, nameOf } from '../catalog.js'
import { readDrafts } from '../drafts.js'
import { MEMBER_CODE, codeForNewPin, codeForSale, forgetCode, mayBeMemberCode } from '../members/member-code.js'
import { readYuan, tendersInWords, writeYuan } from '../parts/controls.js'
import { PinPad, ask, askNumber, takePin } from '../parts/dialog.js'
import { mayBeLabel, readLabel } from '../parts/weight.js'
import { askVoid, isPaidAgain, mayBeReturned } from '../payments/slip.js'
import {
  PAYMENT_CODE,
  SCAN_FIRST,
  canCollect,
  isPaymentCode,
  isRecorded,
  isUnused,
  mayBePaymentCode,
  wallets,
} from '../payments/wallets.js'
import { hostTime } from '../session.js'
import { html, money, nextTick, reactive, t, watch, word } from '../shared.js'
import { payByCode } from './code-payment.js'
import { offBy } from './discount.js'
import { packageToOffer, refuseWhileOffered, useOffered } from './entitlements.js'
import { callOf, packagePayment, usesInWords } from './extras.js'
import { priceChange } from './line.js'
import { planOf, planned, replan } from './plan.js'
import {
  draft,
  edit,
  isWalkIn,
  maySpend,
  reachable,
  readMember,
  remainder,
  sale,
  slot,
  spendable,
  sum,
} from './sale.js'
import { findMember, isCardNumber, takeOwnCode } from './search.js'

const SAME_AMOUNT_MS = 120_000
const MAX_RECEIVED = 14

const ONE_TENDER = mistake(
  '除余额外，次卡只能用一种方式付清。请先退还已收的钱。',
  'A package is paid with one tender, besides the balance. Hand back what you have received first.',
)
export const LABEL = mistake('这是秤码。要加商品，请先返回。', 'This is a label. Go back to add it.')
export const NEW_TOTAL = mistake(
  '尚未入账。请告知顾客，并确认新的金额。',
  'Nothing is booked yet. Tell the customer, and confirm the new total.',
)
const changeFirst = fen =>
  mistake(
    `尚未入账。请先找零 ${money(fen)}，再告知顾客，并确认新的金额。`,
    `Nothing is booked yet. Give the change of ${money(fen)} now. Then tell the customer, and confirm the new total.`,
  )
const NO_PIN_CHECK = mistake(
  '尚未扣款。暂时无法验证支付密码，此卡目前不能在本店支付，请选择其他支付方式。',
  'Nothing was charged. The PIN cannot be checked now, so the card cannot pay here. Choose another tender.',
)
const TRY_MEMBER_CODE = mistake(
  '尚未扣款。暂时无法验证支付密码。会员可在会员页开启“免密支付”，再出示会员码；或选择其他支付方式。',
  'Nothing was charged. The PIN cannot be checked now. The member can turn on “Pay without PIN” on the member’s ' +
    'page, and show the member code. Otherwise choose another tender.',
)
const NO_REFERENCE = mistake(
  '这是商品条码或会员卡号，不是支付流水号。',
  "This is an article's barcode or a card's number, not a payment's reference.",
)

/* What the cashier has entered for the chosen tender, and why the last step was refused. */
export const entry = reactive({ amount: '', reference: '', error: null, isBusy: false, isCharging: false })

export const amountField = () => document.querySelector('.payment [name=amount]')

export function clearEntry() {
  Object.assign(entry, { amount: '', reference: '', error: null })
}
watch([() => slot.order, () => sale.isPaying], clearEntry)
watch(
  () => entry.amount,
  () => (entry.error = null),
  { flush: 'sync' },
)

/* If the card can pay everything, or is refused, another tender means that it shall not. */
export function setTender(type) {
  if (sale.plan?.stored > 0 && (sale.plan.due === 0 || sale.plan.refusal)) edit(data => (data.stored = 0))
  sale.tender = type
}

export function chooseTender(type) {
  if (entry.isBusy || sale.searches.length > 0) return
  setTender(type)
  clearEntry()
  nextTick(() => amountField()?.focus())
}

export async function changeStored() {
  const most = spendable()
  const stored = await askNumber({
    title: () => t('储值卡支付多少？', 'How much shall the card pay?'),
    label: () => t('金额（元）', 'Amount (yuan)'),
    placeholder: writeYuan(Math.min(most, sale.plan.payable)),
    read(text) {
      if (readYuan(text) > most)
        throw mistake(`储值卡最多可付 ${money(most)}。`, `The card can pay at most ${money(most)}.`)
      return readYuan(text)
    },
  })
  if (stored !== undefined) edit(data => (data.stored = stored))
}

export function togglePoints() {
  if (!entry.isBusy) edit(data => (data.points = data.points > 0 ? 0 : (sale.plan?.points?.points_used ?? 0)))
}

export const mayPayPackages = () => spendable() > 0 && draft().extras.some(({ kind }) => kind === 'package')

/* Most packages are bought with new money, so the card pays for one only on request. */
export function togglePackages() {
  if (entry.isBusy || !mayPayPackages()) return
  edit(data => Object.assign(data, { paysPackages: !data.paysPackages, stored: data.stored || null }))
}

export function handBack(at) {
  const tender = draft().received[at]
  if (isRecorded(tender)) return edit(data => data.received.splice(at, 1))
  return attempt(async () => {
    if (!(await askVoid(tender))) return
    await slot.voidPayment(tender)
    sale.edits++
  })
}

export const withoutSpaces = typed => typed.normalize('NFKC').replace(/\s/g, '')

export function readReference(typed) {
  const text = withoutSpaces(typed)
  if (articleOfCode(text) || text === sale.cardNo) throw NO_REFERENCE
  if (mayBePaymentCode(text)) throw PAYMENT_CODE
  if (mayBeMemberCode(text)) throw MEMBER_CODE
  if (!isRecorded({ payment_ref: text }))
    throw mistake(
      '这是扫码付款的商户单号，只能用于它原来的那一单。',
      'This is the number of a scanned payment, which pays only its own order.',
    )
  if (!/^[!-~]{0,64}$/.test(text))
    throw mistake(
      '支付流水号最多 64 位，只能是字母、数字和符号。',
      'A reference has at most 64 letters, digits and signs.',
    )
  return text
}

/* No card's number may get into the draft or the books (CT5). The references of WeChat Pay and Alipay have 28 digits,
 * and are too frequent to ask the host for each. */
export async function refuseCardNumber(reference) {
  if (!reference || (/^\d{28}$/.test(reference) && sale.cardNo?.length !== 28)) return
  if (!(await isCardNumber(reference))) return
  if (entry.reference === reference) entry.reference = ''
  throw NO_REFERENCE
}

/* A reference shows that the terminal has collected the money. */
async function takeReference(text) {
  if (text.length === 13 && normalCode(text) !== text) throw NO_REFERENCE // an EAN that the catalog lacks
  entry.reference = readReference(text)
  await refuseCardNumber(entry.reference)
  sale.hasPaymentCode = false
}

const whatToCheck = ({ type }) =>
  type === 'cash'
    ? t(
        '刚才扫的付款码没有扣款。顾客不是付现金的，请返回改选支付方式；否则请核对已收到：',
        'The payment code has charged nothing. Go back unless the customer pays cash, and check that you have:',
      )
    : t(
        '刚才扫的付款码没有扣款。请在收款终端或收款码上收款，并核对到账：',
        'The payment code has charged nothing. Collect on the terminal or QR stand, and check that you have:',
      )

/* A cashier may think that each scan of a payment code has charged it. If not, Enter alone confirms no tender. */
export const hasArrived = tender =>
  ask({
    title: () => t('款项已到账？', 'Has the money arrived?'),
    action: () => t('已到账', 'Yes, it has arrived'),
    isRisky: true,
    body: () => html`<div class="stack">
      <p>${whatToCheck(tender)}</p>
      <p class="banner limited"><b>${tendersInWords([tender])}</b></p>
    </div>`,
  })

const isCardMeant = stored =>
  ask({
    title: () => t('从储值卡扣款？', 'Charge the card?'),
    action: () => t('确认扣卡', 'Yes, charge the card'),
    isRisky: true,
    body: () => html`<p>
      ${t(
        `刚才扫的是付款码，但储值卡将支付 ${money(stored)}。顾客已在收款终端付过这笔钱的，请返回改选支付方式。`,
        `You scanned a payment code, but the card will pay ${money(stored)}. If the terminal has collected that, ` +
          'go back and choose its tender.',
      )}
    </p>`,
  })

/* Cash that is chosen after a payment has failed is no mistake. */
function isMeantAfterCode(tenders, { stored }) {
  if (tenders.length > 0 && mayBeReturned(slot.order, tenders[0].type)) return isPaidAgain(tenders[0])
  if (!sale.hasPaymentCode || (sale.tender === 'cash' && slot.order.payments.length > 0)) return true
  if (tenders.length > 0) return hasArrived({ ...tenders[0], amount: sum(tenders) })
  return stored === 0 || isCardMeant(stored)
}

/* At Payment, a scan can be a payment's reference, a member code, or the card if that is still missing. */
export async function takePaymentScan(text) {
  entry.error = null
  if (mayBeMemberCode(text)) return isWalkIn() ? findMember(text) : takeOwnCode(draft().account, text)
  if (mayBeLabel(text) && (await readLabel(text).catch(() => null))) throw LABEL
  const isLikeCard = !sale.cardNo && sale.member?.cards.some(masked => masked.slice(-4) === text.slice(-4))
  if ((sale.member || isWalkIn()) && sale.tender && sale.tender !== 'cash' && !isLikeCard) await takeReference(text)
  else if (!sale.cardNo && !articleOfCode(text)) await findMember(text)
  else if (isPaymentCode(text)) throw PAYMENT_CODE
  else if (text !== sale.cardNo)
    throw mistake(
      '扫码不能输入金额，已忽略。要加商品或换会员，请先返回。',
      'A scan cannot enter an amount, and was ignored. Go back to change articles or the member.',
    )
}

export function acceptTotal() {
  if (!sale.shown || entry.isBusy) return
  sale.shown = null
  entry.error = null
}

/* The orders that the chosen tender pays, at the amounts that the customer was shown. Cash pays all of them. Any other
 * payment is for one order, because bill matching compares it with one order. */
export function ordersToCollect() {
  const plan = sale.shown ?? sale.plan
  if (plan.refusal || (sale.shown && plan.taken !== sum(draft().received))) return []
  const open = plan.orders.filter(({ due }) => due > 0)
  return sale.tender === 'cash' ? open : open.slice(0, 1)
}

const cashFor = order => (order.inCash ?? order).due

/* The cash that pays what is due. */
export const dueInCash = () => ordersToCollect().reduce((total, order) => total + cashFor(order), 0)

/* The change for the cash that is entered; negative if it is too little, null if it is no amount. */
export function change() {
  try {
    return entry.amount ? readYuan(entry.amount) - dueInCash() : 0
  } catch (error) {
    refusal(error)
    return null
  }
}

const tooLittle = fen => mistake(`实收不足，还差 ${money(fen)}。`, `Too little: ${money(fen)} is missing.`)

/* The tender with which `given` fen pay an order, or a part of it. */
export function tenderFor(order, given) {
  const [{ key, kind, due, received }, type] = [order, sale.tender]
  const asked = type === 'cash' ? cashFor(order) : due
  if (kind === 'package' && received.length > 0) throw ONE_TENDER
  if (given < asked && (given === 0 || kind === 'package' || received.length >= MAX_RECEIVED))
    throw tooLittle(asked - given)
  if (type === 'cash') return { key, type, amount: Math.min(given, asked) }
  if (given > due) throw mistake(`金额不能超过 ${money(due)}。`, `The amount cannot be more than ${money(due)}.`)
  return { key, type, amount: given, payment_ref: readReference(entry.reference) || undefined }
}

/* What the cashier has entered, as one tender for each order that it pays. An empty amount means all that is due. */
function readTenders(isPart) {
  const orders = ordersToCollect()
  if (!sale.tender || orders.length === 0) return []
  if (sale.tender !== 'cash') return [tenderFor(orders[0], entry.amount ? readYuan(entry.amount) : orders[0].due)]
  let left = entry.amount ? readYuan(entry.amount) : dueInCash()
  if (left < dueInCash() && !isPart) throw tooLittle(dueInCash() - left)
  const tenders = []
  for (const order of orders) {
    if (left > 0 || tenders.length === 0) tenders.push(tenderFor(order, left))
    left = Math.max(0, left - cashFor(order))
  }
  tenders.at(-1).change = left
  return tenders
}

/* One of two attempts at a sale may have been rounded for cash. */
const isSameAmount = (one, other) => Math.abs(one - other) < catalog.value.cash_unit

/* Asks if the account has just paid for an order like the slot's, or if another draft may do so. The host is asked,
 * because the other order may have been made at another lane, or before this browser lost its data.
 *
 *   isSame(activity)   whether it is such an order
 *   inWords(activity)  names what was paid; the activity may be undefined */
export async function isRepeatMeant(slot, payable, isSame, inWords = () => money(payable)) {
  const { account, earlier = [] } = slot.order.data
  const [{ activities }] = await Promise.all([call('GET', `/accounts/${account}/activities?limit=20`), readDrafts()])
  const known = [slot.order.no, ...[...activities.filter(one => one.cancels), ...earlier].map(one => one.order_no)]
  const paid = activities.find(
    one => isSame(one) && hostTime() - Date.parse(one.at) < SAME_AMOUNT_MS && !known.includes(one.order_no),
  )
  const pending = slot
    .others()
    .find(
      ({ state, data, payments = [] }) =>
        state === 'open' &&
        data.order.account === account &&
        (payments.some(isUnused) || (data.isPending && isSameAmount(data.order.payable, payable))),
    )
  if (!paid && !pending) return true
  const unused = !paid && pending.payments?.find(isUnused)
  const what = unused ? money(unused.amount) : inWords(paid)
  const words = () =>
    paid
      ? t(
          `该会员 ${clock(paid.at)} 刚支付过 ${what}（小票号 ${paid.txn}）。请确认这是新的一单。`,
          `This member paid ${what} at ${clock(paid.at)} (receipt ${paid.txn}). Is this another purchase?`,
        )
      : t(
          `该会员在 ${pending.lane} 号收银台有一笔 ${what} 的收款结果未知。请先通过“取单”处理那一单。`,
          `This member's payment of ${what} at lane ${pending.lane} has no result yet. Resume it first.`,
        )
  return ask({
    title: () => t('再次收取相同金额？', 'Charge the same amount again?'),
    action: () => t('再收一次', 'Charge again'),
    isRisky: true,
    body: () => html`<p>${words()}</p>`,
  })
}

export async function areMeantAgain(orders) {
  for (const order of isWalkIn() ? [] : orders) {
    const [{ payable }, isUse] = [order.quote, order.kind === 'use']
    const isSame = ({ kind, amount, package: id }) =>
      kind === callOf(order).verb && id === order.body.package && (isUse || isSameAmount(amount, payable))
    const inUses = paid => usesInWords(Math.abs(paid?.uses ?? order.uses))
    if (!(await isRepeatMeant(slot, payable, isSame, isUse ? inUses : undefined))) return false
  }
  return true
}

export const askPin = (error, scan) =>
  ask({
    title: () => t('请顾客输入支付密码', "The customer enters the card's PIN"),
    action: () => t('确定', 'OK'),
    fields: { pin: '' },
    error,
    body: form => html`<${PinPad} form=${form} label=${t('支付密码', "Card's PIN")} />`,
    submit: form => takePin(form, 4, 12),
    scan,
  })

const CODE_REFUSED = mistake(
  '此会员码不能免密：已过期、已用过，或超出免密额度。请顾客输入密码，或刷新会员码后再扫。',
  'This member code is old, used or over its limit. The customer enters the PIN, or reloads the code for a new scan.',
)
const NEW_CODE = Symbol('a member code was scanned in place of the PIN')

async function scanForPin(_, text) {
  await takeOwnCode(draft().account, text)
  if (codeForSale(draft().account)) return NEW_CODE
  if (codeForNewPin(draft().account))
    throw mistake('这是重设码，请店长到“会员”页设置新密码。', 'This code is for a new PIN. Set that under Members.')
  throw mistake('此会员码未开启免密支付，请顾客输入密码。', 'This member code does not pay without the PIN.')
}

/* The fields that say how the order is paid. */
function payment({ kind, quote, stored, received }) {
  const others = received.map(({ type, amount, payment_ref }) => ({ type, amount, payment_ref }))
  if (kind === 'use') return {}
  if (kind === 'package') return packagePayment(quote.payable, stored, others[0])
  const tenders = [...(stored > 0 ? [{ type: 'stored_value', amount: stored }] : []), ...others]
  if (tenders.length === 0) tenders.push({ type: quote.tenders[0]?.type ?? 'cash', amount: 0 })
  return { tenders, expected_payable: quote.payable }
}

/* What an approver must know: changed prices, the order discount, payments that only they can check, and the total. */
export function changesInWords({ name, lines = [], received, quote, body }) {
  const changes = lines
    .filter(priceChange)
    .map(line => [articleName(articleOfSku(line.sku)), ...priceChange(line)])
    .map(([name, from, to]) => `${name} ${money(from)} → ${money(to)}`)
  const off = offBy(quote, 'manual_off')
  if (off > 0) changes.push(`${nameOf('rule', 'manual_off')} ${money(off)}`)
  const unverifiable = received
    .filter(({ type }) => type === 'other')
    .map(({ type, amount }) => `${word('tender', type)} ${money(amount)}`)
  return [
    ...(name ? [name] : []),
    ...changes,
    ...unverifiable,
    ...(body?.accept_pending ? [t('付款结果未知，风险由本店承担', 'Paid without a result, at this store’s risk')] : []),
    t(`应收 ${money(quote.payable)}`, `Total ${money(quote.payable)}`),
  ].join(' · ')
}

const needsProof = ({ kind, quote, stored }) =>
  sale.member?.has_pin && (stored > 0 || quote.points_used > 0 || kind === 'use')

/* Whether the customer will have to enter the PIN for these orders. A member code pays for one order, up to a limit.
 * The plan's quote does not show that, because it names no real amounts. No quote shows it for a package. */
export async function needPin(orders) {
  const [order, second] = orders.filter(needsProof)
  if (!order || second || order.kind === 'package' || !codeForSale(draft().account)) return Boolean(order)
  const { kind, body, after, due } = order
  const tenders = kind !== 'use' && payment(order).tenders.filter(({ amount }) => amount > 0)
  const paid = tenders && { after, tenders: [...tenders, ...(due > 0 ? [{ type: sale.tender }] : [])] }
  const quote = await call('POST', '/quotes', { ...body, ...paid })
  return Boolean(quote.pin_required)
}

/* Submits the draft's own order, with as many tries at the PIN as the host allows. A member code is tried first. */
async function submit(head) {
  const [{ order }, { proof }] = [slot, sale]
  const body = { ...head.body, ...payment(head) }
  const { data } = order
  let needsPin = needsProof(head) && Boolean(proof.pin || !codeForSale(data.account))
  let wrong
  for (;;) {
    if (needsPin) proof.pin ??= await askPin(wrong, scanForPin)
    if (proof.pin === NEW_CODE) [proof.pin, needsPin] = [undefined, false]
    const pin = needsPin ? proof.pin : undefined
    const code = !pin && codeForSale(data.account)
    const shown = code ? { account: undefined, card_no: code } : { pin }
    if ((needsPin && !pin) || slot.order !== order || order.phase !== 'open' || order.data !== data) return
    data.payable = head.quote.payable
    try {
      return await slot.submit({ ...body, ...shown }, () => changesInWords(head))
    } catch (error) {
      proof.pin = undefined
      needsPin = error.code === 'pin_required' || (error.code === 'pin_wrong' && !error.locked_until)
      if (!needsPin) throw error
      wrong = code ? CODE_REFUSED : error
      forgetCode()
    }
  }
}

/* If no offline holder explains the refusal, HQ has not answered, and only what is here can pay. */
function offerReachable({ total = 0, available_here: here = 0, held_elsewhere: holders = [] }, tried) {
  const most = reachable(total, here, holders)
  const stored = most < Math.min(tried, total) ? most : here
  edit(data => (data.stored = stored))
  return mistake(
    `尚未扣款。此卡目前在本店可付 ${money(stored)}，余款请选择其他支付方式。`,
    `Nothing was charged. The card can pay ${money(stored)} here now. Choose another tender for the rest.`,
  )
}

/* After a refusal, Payment offers what the card can really pay, at the present price. */
function recover(error, { kind, stored }) {
  readMember().then(replan)
  sale.wasOutOfReach = ['insufficient_here', 'pin_unavailable'].includes(error.code)
  if (error.code === 'insufficient_here' && stored > 0) return offerReachable(error, stored)
  if (error.code === 'pin_unavailable' && kind !== 'use') {
    edit(data => Object.assign(data, { stored: 0, points: 0 }))
    return error.could_code_pay ? TRY_MEMBER_CODE : NO_PIN_CHECK
  }
  if (error.code !== 'payable_changed') return error
  sale.shown ??= { ...sale.plan, orders: [] }
  return NEW_TOTAL
}

/* Submits the orders in turn, each at its confirmed amounts. It stops at a refusal, and at a result that was looked
 * up, since that may be an earlier attempt's (CT1). The rest of the visit then stays in the draft. It also stops
 * before an order for which something is due, and only then resolves to true. */
export async function book(orders) {
  sale.isBooking = true
  try {
    for (const [at, head] of orders.entries()) {
      const { order } = slot
      sale.plan = planOf(orders.slice(at))
      if (head.due !== 0) return true
      await submit(head).catch(error => Promise.reject(recover(refusal(error), head)))
      const rest = slot.order === order && order.result && !order.result.state && remainder()
      if (!rest || !(await slot.goOn(rest))) return
    }
  } finally {
    if (slot.order.phase !== 'done' && draft().earlier.length > 0) await readMember()
    if (slot.order.phase === 'done' && !remainder()) sale.proof = {}
    sale.isBooking = false
  }
}

export function withTenders(order, tenders) {
  const own = tenders.filter(({ key }) => key === order.key)
  const isRounded = own[0]?.type === 'cash' && sum(own) === order.inCash?.due
  const priced = isRounded ? { ...order, ...order.inCash } : order
  return { ...priced, inCash: undefined, received: [...order.received, ...own], due: priced.due - sum(own) }
}

/* Throws unless the plan can be paid. A single sale that needs no other tender goes to the host even if its quote was
 * refused. Nothing was collected for it, and the host's answer says more. */
export function check({ orders, due, taken, refusal: refused }) {
  if (taken !== sum(draft().received) || orders.some(order => order.due < 0))
    throw mistake('已收金额超过应收，请先退还。', 'More was received than the total. Hand it back first.')
  if (refused && (due > 0 || orders.length > 1 || refused.code === 'bad_value')) throw refused
  if (due > 0 && !sale.tender)
    throw mistake(`还需支付 ${money(due)}，请选择支付方式。`, `${money(due)} is still due. Choose how it is paid.`)
}

/* Whether only a payment code, or the choice to record, takes the chosen tender. */
export const awaitsScan = () => wallets().includes(sale.tender) && ordersToCollect().length > 0

async function collect({ isPart, isRecordOnly }) {
  const { order } = slot
  const seen = (sale.shown ?? sale.plan)?.payable
  await nextTick()
  await planned()
  const { plan, shown, edits } = sale
  const { data } = order
  const isStale = () =>
    slot.order !== order || order.phase !== 'open' || order.data !== data || !sale.isPaying || sale.edits !== edits
  // The cashier confirms only a price that was on the screen.
  if (isStale() || !plan || (shown ?? plan).payable !== seen) return
  refuseWhileOffered()
  if (!shown) check(plan)
  if (awaitsScan() && !isRecordOnly) throw SCAN_FIRST
  const tenders = readTenders(isPart).map(tender => ({ ...tender, id: randomId() }))
  const orders = plan.orders.map(one => withTenders(one, tenders))
  const isWhole = !shown && orders.every(({ due }) => due === 0)
  await refuseCardNumber(tenders[0]?.payment_ref)
  if (!(await isMeantAfterCode(tenders, plan))) return
  if ((isWhole && !(await areMeantAgain(orders))) || isStale()) return
  // If the result showed this change, the cashier might give all of it after taking the difference out of it.
  const changeNow = sale.shown && tenders.at(-1)?.change
  if (changeNow) tenders.at(-1).change = 0
  if (tenders.length > 0) edit(({ received }) => received.push(...tenders))
  clearEntry()
  Object.assign(sale, { tender: null, hasPaymentCode: sale.hasPaymentCode && tenders.length === 0 })
  if (sale.shown) throw changeNow ? changeFirst(changeNow) : NEW_TOTAL
  if (isWhole) await book(orders)
}

/* Runs one step of Payment at a time. Resolves to its result, or shows its refusal. */
export async function attempt(step) {
  if (entry.isBusy) return undefined
  Object.assign(entry, { isBusy: true, error: null })
  try {
    return await step()
  } catch (error) {
    entry.error = refusal(error)
  } finally {
    entry.isBusy = false
  }
}

/* Takes the entered tender, and books the visit if nothing is due after it. Too little cash needs `isPart`, and
 * a wallet that could be scanned needs `isRecordOnly`. */
export async function confirm(choice = {}) {
  const typed = withoutSpaces(entry.reference)
  if (entry.isBusy || isHostDown.value || sale.searches.length > 0) return
  if (packageToOffer()) return attempt(() => useOffered(packageToOffer()))
  await (canCollect(typed) && !choice.isRecordOnly ? payByCode(typed) : attempt(() => collect(choice)))
}

/* Why stored value pays what it does. */
export function storedValueHint() {
  const { stored, due } = sale.plan
  if (!maySpend()) return t('请扫会员卡，才能用余额支付', 'Scan the card to pay with it')
  if (spendable() === 0) return t('没有可用余额', 'Nothing is available')
  if (stored === spendable() && due > 0) return t('可用余额全部用完', 'All that is available')
  return t(`可用 ${money(spendable())}`, `${money(spendable())} available`)
}
