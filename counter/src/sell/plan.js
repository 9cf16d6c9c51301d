// Asks the host what each order of the visit costs, shares the balance among them, and keeps that as `sale.plan`.
import { call, isHostDown, mistake, refusal } from '../api.js'
import { catalog } from '../catalog.js'
import { employee, isOffline } from '../session.js'
import { watch } from '../shared.js'
import { isEvenExchange } from './discount.js'
import { packagePayment } from './extras.js'
import { bodyOf, draft, hasItems, isWalkIn, maySpend, sale, slot, spendable, sum, valueOf } from './sale.js'
import { ordersOf } from './visit.js'

const NO_CARD = mistake('请扫会员卡，才能扣次。', 'Scan the card to use its package.')

/* The plan itself limits what the card pays. */
const SHORTAGES = ['insufficient_here', 'insufficient_balance']

/* What a quote must know of the orders that are booked before its own. */
const after = orders => ({
  memberships: orders.filter(({ kind }) => kind === 'membership').map(({ id }) => id),
  top_up: Math.max(0, ...orders.filter(({ kind }) => kind === 'package').map(({ price, stored }) => price - stored)),
  sale: orders.some(({ kind }) => kind === 'use'),
})

/* All that the prices and their shares depend on. */
function question() {
  if (!employee.value || !(sale.member || isWalkIn()) || !hasItems()) return null
  const points = (isOffline() ? sale.member?.available_here : sale.member?.balance)?.points
  return {
    orders: ordersOf(draft()).map(order => ({
      ...order,
      body: bodyOf(order),
      mayRound: order.kind === 'goods' && !isEvenExchange(draft().discount, order.lines),
    })),
    limit: Math.min(spendable(), draft().stored ?? Infinity),
    paysPackages: draft().paysPackages,
    tender: sale.tender ?? 'cash',
    offered: sale.isPaying && maySpend() ? points : 0,
  }
}

const refusalOf = ({ why, message }, harmless) => (why && !harmless.includes(why) ? { code: why, message } : undefined)

const keepRefusal = error => (refusal(error).code === 'unreachable' ? Promise.reject(error) : error)

/* No rule changes what a package or its use costs. */
const atFixedPrice = (payable, received, stored = 0) => ({
  quote: { list_amount: payable, payable, discounts: [] },
  stored,
  due: payable - stored - sum(received),
})

async function planPackage({ body, price, received }, { limit, tender, paysPackages }) {
  const stored = paysPackages ? Math.max(0, Math.min(limit, price - sum(received))) : 0
  const paid = packagePayment(price, stored, received[0] ?? { type: tender })
  const quoting = call('POST', '/top-up-quotes', { ...body, ...paid, payment_ref: undefined })
  return { ...atFixedPrice(price, received, stored), refusal: await quoting.then(() => undefined, keepRefusal) }
}

/* The host cannot quote a package that is still to be bought. A manager may approve an expired one. */
function refusalOfUse({ body, id, lot }, { orders }) {
  if (!maySpend()) return NO_CARD
  if (!lot && orders.some(order => order.kind === 'package' && order.id === id)) return undefined
  return call('POST', '/quotes', body).then(quote => refusalOf(quote, ['package_expired']), keepRefusal)
}

const planUse = async (order, asked) => ({ ...atFixedPrice(0, []), refusal: await refusalOfUse(order, asked) })

/* Returns the host's `quote`, the share of `stored` value, what is still `due`, what `points` could pay, and the
 * `refusal` that the order would get.
 *
 * A price may depend on the kinds of tenders, but not on their amounts. So a quote names each kind, with one fen for
 * all but the last. If the card cannot pay everything, the price is asked again with the tender for the rest. */
async function planSale({ kind, body, after, received }, { limit, tender, offered }) {
  const price = (types, more) =>
    call('POST', '/quotes', {
      ...body,
      after,
      tenders: [...new Set(types)].map((type, i, all) => ({ type, amount: i < all.length - 1 ? 1 : undefined })),
      ...more,
    })
  const taken = sum(received)
  let types = received.map(({ type }) => type)
  let quote = limit > 0 ? await price(['stored_value', ...types]) : null
  const stored = quote ? Math.max(0, Math.min(limit, quote.payable - taken)) : 0
  if (stored > 0 || (quote && taken === 0)) types = ['stored_value', ...types]
  else quote = types.length > 0 ? await price(types) : null
  if (!quote || quote.payable > stored + taken) {
    types = [...types, tender]
    quote = await price(types)
  }
  // The host refuses this quote if the rules let no points pay.
  const points = kind === 'goods' && offered > 0 && (await price(types, { use_points: offered }).catch(refusal))
  return {
    quote,
    stored,
    due: quote.payable - stored - taken,
    points: points.points_used ? points : null,
    refusal: refusalOf(quote, SHORTAGES),
  }
}

/* Adds `inCash`, if the host rounds it: the `body`, `quote` and `due` that hold when cash pays the rest. They hold at
 * once if that cash has been received. */
async function planGoods(order, asked) {
  const plan = await planSale(order, asked)
  const { received, after, mayRound } = order
  const others = [{ type: 'stored_value', amount: plan.stored }, ...received]
    .filter(({ type, amount }) => type !== 'cash' && amount > 0)
    .map(({ type, amount }) => ({ type, amount }))
  const hasCash = asked.tender === 'cash' || received.some(({ type }) => type === 'cash')
  const isOdd = (plan.quote.payable - sum(others)) % catalog.value.cash_unit > 0
  if (!mayRound || !hasCash || !isOdd || plan.due <= 0) return plan
  const body = { ...order.body, round_cash: true }
  const quote = await call('POST', '/quotes', { ...body, after, tenders: [...others, { type: 'cash' }] })
  const inCash = { body, quote, due: quote.payable - plan.stored - sum(received) }
  if (inCash.due === 0) return { ...plan, ...inCash }
  return inCash.due > 0 ? { ...plan, inCash } : plan
}

const PLANNERS = { membership: planSale, package: planPackage, use: planUse, goods: planGoods }

/* Sums up planned orders. `quote` and `points` are those of the goods. */
export function planOf(orders) {
  const total = of => orders.reduce((fen, order) => fen + of(order), 0)
  const { quote, points } = orders.find(({ kind }) => kind === 'goods') ?? {}
  return {
    orders,
    quote,
    points,
    payable: total(order => order.quote.payable),
    stored: total(order => order.stored),
    due: total(order => Math.max(0, order.due)),
    taken: total(order => sum(order.received)),
    refusal: orders.find(order => order.refusal)?.refusal,
  }
}

/* What the balance shall pay for these orders' packages. A membership is booked before them, but gets only the rest. */
const keptForPackages = (orders, { paysPackages }) =>
  orders
    .filter(({ kind }) => paysPackages && kind === 'package')
    .reduce((total, { price, received }) => total + Math.max(0, price - sum(received)), 0)

async function makePlan(asked) {
  const orders = []
  for (const [at, one] of asked.orders.entries()) {
    const order = { ...one, after: orders.length > 0 ? after(orders) : undefined }
    const kept = one.kind === 'package' ? 0 : keptForPackages(asked.orders.slice(at), asked)
    const limit = Math.max(0, asked.limit - planOf(orders).stored - kept)
    orders.push({ ...order, ...(await PLANNERS[order.kind](order, { ...asked, limit })) })
  }
  return planOf(orders)
}

const amountsOf = plan => String(plan.orders.map(({ quote, due, inCash }) => [quote.payable, due, inCash?.due]))

/* One of these changes with each step of the cashier. */
const steps = () => [sale.edits, sale.tender, sale.member]

/* Whether the amounts have changed by something that the cashier did not do. A step of the cashier may only have
 * brought that to light. The earlier question then has another answer, too. */
async function isChangedByOthers(before, now) {
  if (amountsOf(before.plan) === amountsOf(now.plan)) return false
  if (before.data !== now.data) return true // another tab has replaced it
  if (before.steps.every((step, at) => step === now.steps[at])) return true
  if (before.plan.payable === now.plan.payable) return false
  const again = await makePlan(before.asked).catch(refusal)
  return Boolean(again.orders) && again.payable !== before.plan.payable
}

let planning = Promise.resolve()
let plans = 0
let last = null

async function answer(asked, isWanted) {
  const now = { order: slot.order, data: draft(), steps: steps(), asked, plan: await makePlan(asked) }
  const isChanged = sale.isPaying && last?.order === now.order && (await isChangedByOthers(last, now))
  if (!isWanted()) return
  if (isChanged && sale.isPaying) sale.shown ??= last.plan
  Object.assign(sale, { plan: now.plan, error: null })
  last = now
}

export function replan() {
  const [asked, mine] = [JSON.parse(JSON.stringify(question())), ++plans]
  const isWanted = () => mine === plans && !sale.isBooking
  const fail = error => isWanted() && Object.assign(sale, { plan: null, error })
  if (asked) planning = answer(asked, isWanted).catch(error => fail(refusal(error)))
  else fail(null)
}

/* Resolves when `sale.plan` answers the sale as it is. */
export async function planned() {
  let awaited
  while (awaited !== planning) {
    awaited = planning
    await awaited
  }
}

const shortOrder = () => sale.plan?.orders.find(({ kind, due }) => kind !== 'package' && due > 0)

/* Whether another tender must pay what the card would pay if all of its value were within reach. */
export function isCardLimited() {
  if (!sale.isPaying || !sale.member || !maySpend() || !shortOrder()) return false
  return sale.plan.stored === spendable() && spendable() < valueOf(sale.member.balance)
}

// The host never gets the sale that it would refuse. It counts a quote with the order's number as that refusal.
watch(
  isCardLimited,
  is => is && call('POST', '/quotes', { ...shortOrder().body, order_no: slot.order.no }).catch(refusal),
)

// Each step gets a plan, even if it changes no price. Otherwise it would seem to explain the next change by others.
watch(
  () => [
    slot.order.phase === 'open' && !sale.isBooking && JSON.stringify(question()),
    catalog.value,
    draft(),
    ...steps(),
  ],
  (now, before) => now[0] && now.some((one, at) => one !== before[at]) && replan(),
)

watch(
  () => sale.isPaying,
  isPaying => Object.assign(sale, { shown: null }, !isPaying && { proof: {} }),
)

watch(isHostDown, isDown => !isDown && sale.error?.code === 'unreachable' && replan())
