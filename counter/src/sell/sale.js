// The sale in progress: its lines, its member, and how the host prices it. The page adds up only shelf prices.
import { call, isHostDown, mistake, refusal } from '../api.js'
import { articleOfSku, catalog } from '../catalog.js'
import { createSlot } from '../drafts.js'
import { employee, isOffline } from '../session.js'
import { reactive, watch } from '../shared.js'

const MAX_LINES = 500
export const MAX_PIECES = 9999

/* A sale's draft has:
 *
 *   lines      `{sku, pieces, price?}`; `price` is for one piece, if the cashier has entered it
 *   account    the member's account, which is no secret
 *   stored     the most that stored value shall pay; null: all that it can
 *   points     the most points that shall pay
 *   received   `{id, type, amount, payment_ref?, change?}` for each other tender that the cashier has collected
 *   payable    the price of the last attempt
 *   isAltered  what is sold, or to whom, has changed since an attempt */
export const slot = createSlot({
  verb: 'sale',
  path: '/sales',
  blank: () => ({ lines: [], account: null, stored: null, points: 0, received: [], payable: null, isAltered: false }),
  isBlank: data => data.lines.length === 0 && data.received.length === 0,
  collected: data => data.received,
})

const unsaved = () => ({
  member: null,
  cardNo: null,
  searches: [],
  isPaying: false,
  tender: null,
  selected: -1,
  plan: null,
  error: null,
})

/* What only this page knows of the sale. `cardNo` stays in its memory (CT5). `plan` is the result of `makePlan()`, and
 * `error` the reason why there is none. `searches` has the numbers of the searches that may still change the member. */
export const sale = reactive(unsaved())

export const draft = () => slot.order.data

export const sum = list => list.reduce((total, { amount }) => total + amount, 0)

export const valueOf = balance => balance.principal + balance.bonus

export const piecePrice = line => line.price ?? articleOfSku(line.sku).price ?? 0

export const shelfTotal = lines => lines.reduce((total, line) => total + line.pieces * piecePrice(line), 0)

const contents = ({ account, lines }) => JSON.stringify([account, lines])

/* Whether the order that has succeeded may be another than the draft's (CT1). A result has a `state` only if it was
 * looked up. Otherwise it answers the draft's own request. */
export function isOtherOrder() {
  const { result, data } = slot.order
  if (!result?.state) return false
  return data.isAltered || result.list_amount !== shelfTotal(data.lines) || result.lines?.length !== data.lines.length
}

/* Changes the draft, unless it is on its way to the host. */
export function edit(change) {
  if (slot.order.phase !== 'open') return
  const before = slot.order.sent && contents(draft())
  change(draft())
  if (before && before !== contents(draft())) draft().isAltered = true
  slot.save()
}

export function addLine(sku, price) {
  const at = draft().lines.findIndex(line => line.sku === sku && line.price === price)
  if (at >= 0) return setPieces(at, draft().lines[at].pieces + 1)
  if (draft().lines.length >= MAX_LINES)
    throw mistake('一单最多 500 行，请先收款。', 'A sale has at most 500 lines. Charge these first.')
  edit(({ lines }) => (sale.selected = lines.push({ sku, pieces: 1, price }) - 1))
}

export function setPieces(at, pieces) {
  edit(({ lines }) => {
    if (pieces > 0) lines[at].pieces = Math.min(pieces, MAX_PIECES)
    else lines.splice(at, 1)
    sale.selected = Math.min(at, lines.length - 1)
  })
}

/* `member` is an account, or null. `cardNo` is given if the customer has shown the card. */
export function setMember(member, cardNo = null) {
  edit(data => {
    const account = member?.account ?? null
    if (account !== data.account) Object.assign(data, { account, stored: null, points: 0 })
    Object.assign(sale, { member, cardNo, tender: null })
  })
}

/* Reads the member's balance anew. A search by phone may have shown a name that the account itself lacks here. */
export async function readMember() {
  const { account } = draft()
  const found = account && (await call('GET', `/accounts/${account}`).catch(error => void refusal(error)))
  if (found && account === draft().account) sale.member = { ...found, member: found.member ?? sale.member?.member }
}

/* Without the card, only the PIN shows that the customer owns the account. */
export const maySpend = () => Boolean(sale.cardNo) || sale.member.has_pin

/* The stored value that the host can get hold of now. */
export function spendable() {
  const { balance, available_here: here, held_elsewhere: elsewhere } = sale.member
  const silent = sum(elsewhere.filter(holder => holder.silent_since && holder.amount))
  if (!maySpend()) return 0
  return isOffline() ? valueOf(here) : Math.max(valueOf(here), valueOf(balance) - silent)
}

/* What a quote and the sale have in common. */
export const cart = () => ({
  ...(sale.cardNo ? { card_no: sale.cardNo } : { account: draft().account }),
  lines: draft().lines.map(({ sku, pieces, price }) => ({
    sku,
    qty: pieces * 1000,
    amount: price === undefined ? undefined : price * pieces,
  })),
  use_points: (maySpend() && draft().points) || undefined,
})

/* All that the price and its shares depend on. */
function question() {
  if (!employee.value || !sale.member || draft().lines.length === 0) return null
  const { stored, received } = draft()
  const { points } = isOffline() ? sale.member.available_here : sale.member.balance
  return {
    cart: cart(),
    limit: Math.min(spendable(), stored ?? Infinity),
    received,
    tender: sale.tender ?? 'cash',
    offered: sale.isPaying && maySpend() ? points : 0,
  }
}

/* Returns the host's `quote`, the share of `stored` value, what is still `due`, and what `points` could pay.
 *
 * A price may depend on the kinds of tenders, but not on their amounts. So a quote names each kind, with one fen for
 * all but the first. If the card cannot pay everything, the price is asked again with the tender for the rest. */
async function makePlan({ cart, limit, received, tender, offered }) {
  const price = (types, more) =>
    call('POST', '/quotes', {
      ...cart,
      tenders: [...new Set(types)].map((type, i) => ({ type, amount: i > 0 ? 1 : undefined })),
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
  const points = offered > 0 ? await price(types, { use_points: offered }).catch(error => void refusal(error)) : null
  return { quote, stored, due: quote.payable - stored - taken, points: points?.points_used ? points : null }
}

let planning = Promise.resolve()
let plans = 0

export function replan() {
  const [asked, mine] = [question(), ++plans]
  if (!asked) Object.assign(sale, { plan: null, error: null })
  else
    planning = makePlan(asked).then(
      plan => mine === plans && Object.assign(sale, { plan, error: null }),
      error => mine === plans && Object.assign(sale, { plan: null, error: refusal(error) }),
    )
}

/* Resolves when `sale.plan` answers the sale as it is. */
export async function planned() {
  let awaited
  while (awaited !== planning) {
    awaited = planning
    await awaited
  }
}

watch(
  () => slot.order,
  () => Object.assign(sale, unsaved()),
  { flush: 'sync' },
)

// A draft that comes from the host names its account, but not its card.
watch([() => slot.order, () => draft().account], () => {
  if (draft().account === sale.member?.account) return
  Object.assign(sale, { member: null, cardNo: null })
  readMember()
})

watch([() => slot.order.phase === 'open' && JSON.stringify(question()), catalog], ([asked]) => asked && replan())

watch(isHostDown, isDown => {
  if (isDown) return
  if (!sale.member) readMember()
  if (sale.error?.code === 'unreachable') replan()
})
