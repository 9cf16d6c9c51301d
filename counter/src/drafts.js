// Keeps each order in progress as a draft on the host, and submits it so that it succeeds at most once (CT1 to CT5).
//
//   open ──submit──> sending ──201──────────────────> done ──dismiss──> a new order
//    ^ ^               │ │                             ^
//    │ └───refused─────┘ └──8 s──> unknown ──look-up───┘
//    └───────────────reopen───────────┘
//
// An open order can also be held or discarded. Whatever the phase, the host's word that the order is done ends it.
import { call, mistake, randomId, refusal } from './api.js'
import { withApproval } from './parts/approval.js'
import { tendersInWords } from './parts/controls.js'
import { ask } from './parts/dialog.js'
import { warn } from './parts/notice.js'
import { reportVoid } from './payments/slip.js'
import { sendVoid } from './payments/unused.js'
import { asTender, isRecorded, isUnused, readPayments, storePayments } from './payments/wallets.js'
import { isQueued } from './queued/words.js'
import { SERVING, may, session } from './session.js'
import { go, html, money, reactive, said, shallowReactive, shallowRef, t } from './shared.js'
import { withShift } from './shift/actions.js'

const RETRY_FOR_MS = 8000
const RETRY_AFTER_MS = 400
const PAID = '&paid=true'
const UNSETTLED = ['unreachable', 'order_in_progress', 'internal']
const UNHEARD = ['unreachable', 'sign_in_required', 'staff_disabled', 'approval_required']

const CHANGED = mistake(
  '这一单已在其他页面或收银台改动，请核对后继续。',
  'This order was changed in another tab or at another lane. Check it before you go on.',
  'draft_changed',
)
const GONE = mistake(
  '这一单已在其他页面或收银台处理。',
  'This order was dealt with in another tab or at another lane.',
  'draft_changed',
)
const CANCELLED = mistake(
  '这一单已撤销，不能再收款。',
  'This order was cancelled, and cannot be paid.',
  'draft_changed',
)

/* Two tabs derive the same number, so the order that follows another one succeeds only once, too (CT1). */
function numberAfter(no) {
  const [, first, n = 1] = /^(.*?)(?:-(\d{1,4}))?$/.exec(no)
  return `${first}-${Number(n) + 1}`
}

/* For its draft, a queued order has succeeded: the host will charge it, or list it for a manager. */
const hasSucceeded = ({ state } = {}) => ['done', 'queued', 'refused'].includes(state)

/* Marks the drafts that this page has written, so that it recognises its own change after a lost answer. */
const TAB = randomId()

/* The drafts of all lanes, as last read. */
export const drafts = shallowRef([])

const slots = []

/* Reads the drafts, and brings each slot's order up to date. */
export async function readDrafts(options) {
  const followers = slots.map(slot => slot.follower())
  drafts.value = (await call('GET', '/drafts', undefined, options)).drafts
  await Promise.all(followers.map(follow => follow(drafts.value)))
}

/* Opens the screen of the lane's draft, if it has one (CT3). An order that was sent comes before the others. */
export function showOwnDraft() {
  const restored = slots.filter(slot => slot.screen())
  const first = restored.find(slot => slot.order.sent) ?? restored[0]
  if (first) go(first.screen())
}

/* True if a screen shows an order or its result. */
export const hasOrder = () => slots.some(slot => slot.screen())

/* Whether the screen with this path shows the order. */
export const isPresentOrder = (no, path) => slots.some(slot => slot.order.no === no && slot.screen() === path)

/* The drafts of all lanes that have something in them. */
export const unfinishedDrafts = () => drafts.value.filter(draft => !slots.some(slot => slot.isEmpty(draft)))

/* Refuses to go on while a lane has collected money that no order has booked. It would count in the next shift. */
export async function refuseUnbooked(lane) {
  await readDrafts()
  const own = drafts.value.filter(draft => draft.lane === lane)
  const tenders = own.flatMap(draft => slots.flatMap(slot => slot.unbooked(draft)))
  if (tenders.length > 0)
    throw mistake(
      `还有已收款但未入账的订单（${tendersInWords(tenders)}）。请先完成收款，或退还后清空。`,
      `An unfinished order has received ${tendersInWords(tenders)}. Complete it, or hand that back and discard it.`,
    )
  if (own.some(draft => slots.some(slot => slot.isCashList(draft))))
    throw mistake(
      '还有一份已收现金的企业名单没有充完。请店长先在“会员”中继续充值，或结束名单并退还余款。',
      "A company's list was paid in cash, and is not finished. A manager must first go on with it under Members.",
    )
}

/* When the employee changes, the page forgets its orders and their cards. The drafts stay on the host. */
export const forgetOrders = () => slots.forEach(slot => slot.forget())

/* True if a reload would lose a change of an order, such as a tender, that the host may lack. */
export const hasUnsavedOrder = () => slots.some(slot => slot.isAheadOfHost())

/* Repeats `send` while its outcome is not settled, until the deadline. */
export async function insist(send, deadline = performance.now() + RETRY_FOR_MS) {
  for (;;) {
    try {
      return await send({ timeoutMs: Math.round(Math.min(3000, Math.max(1000, deadline - performance.now()))) })
    } catch (error) {
      if (!UNSETTLED.includes(error.code) || performance.now() > deadline) throw error
    }
    await new Promise(resolve => setTimeout(resolve, RETRY_AFTER_MS))
  }
}

/* Stays until the cashier has read it, because these tenders are recorded nowhere. */
const showUnrecorded = (why, tenders) =>
  ask({
    title: () => t('这笔收款没有记录', 'This money is not recorded'),
    body: () => html`<div class="stack">
      <p>${said(why.message)}</p>
      <p class="banner down">${t('请退还顾客，或重新录入：', 'Hand back, or enter again: ')}${tendersInWords(tenders)}</p>
    </div>`,
  })

/* Cash counts in the shift that books its order (CT9), so it must follow a draft to another lane. */
const isCashMoved = (inWords, lane) =>
  ask({
    title: () => t('现金要随单转过来', 'The cash must come with the order'),
    action: () => t('现金已在本机钱箱', 'It is in this drawer'),
    isRisky: true,
    body: () => html`<p>
      ${t(
        `${lane} 号收银台已为这一单收了${inWords()}。这笔钱将计入本班次，请先放进本机钱箱。`,
        `Lane ${lane} has received ${inWords()} for it. That will count in this shift, so move it here.`,
      )}
    </p>`,
  })

/* A slot has this lane's present order of one kind, as `slot.order`: `{no, phase, data, result}`. A screen changes
 * `data` and then calls `save()`. `data` goes to the host, so it must hold no card number, PIN, name or phone (CT5).
 * The order's `payments` are its store payments. The slot keeps the paid ones among the collected tenders.
 *
 *   verb, path       the order's verb, and the call that makes it
 *   callOf(data)     returns `{verb, path}` instead, if they depend on the data. `verb` then only names the slot.
 *   screen(data)     returns the path of the screen that shows the order; by default Sell
 *   blank()          returns the data of a new order
 *   isBlank(data)    whether that data is not worth a draft
 *   collected(data)  returns the data's list of confirmed tenders, each `{id, type, amount}`, if it has one
 *   carried(data)    returns those of them that are for later orders than the draft's own
 *   ownFields(data)  returns the fields that mark a tender as one for the draft's own order
 *   asked(data)      returns what the customer was asked to pay, if anything; the staff log has such a discard
 *   isCashList(data) whether cash has paid for a list of orders, of which the draft does not say which are booked */
export function createSlot({
  verb,
  path,
  callOf = () => ({ verb, path }),
  screen = () => '/sell',
  blank,
  isBlank,
  collected = () => [],
  carried = () => [],
  ownFields = () => ({}),
  asked = () => 0,
  isCashList = () => false,
}) {
  const fresh = (no = randomId()) =>
    reactive({
      no,
      verb,
      rev: 0,
      sent: false,
      phase: 'open',
      data: blank(),
      result: null,
      payments: [],
      isUnsaved: false,
      savedIds: [],
      cleared: 0,
    })
  const idsOf = data => collected(data).map(({ id }) => id)
  const unsavedTenders = order =>
    collected(order.data).filter(one => isRecorded(one) && !order.savedIds.includes(one.id))
  const slot = shallowReactive({ order: fresh() })
  const isOfSlot = draft => (draft.data.slot ?? draft.verb) === verb
  const isMine = draft => draft.lane === session.value?.lane && !draft.held

  // The order that was on the screen when the page locked itself. The host may lack its last tender.
  let forgotten = null

  // The slot's calls run one after another, so that each has the `rev` that the one before it got.
  let last = Promise.resolve()
  let waiting = 0
  let begun = 0
  function inTurn(job) {
    waiting++
    begun++
    const done = last.then(job).finally(() => waiting--)
    last = done.catch(() => {})
    return done
  }

  function leave(order, why) {
    order.isUnsaved = false
    if (slot.order !== order) return
    slot.order = fresh()
    if (why && unsavedTenders(order).length > 0) showUnrecorded(why, unsavedTenders(order))
    else if (why) warn(why)
  }

  function finish(order, answer) {
    const result = isQueued(answer) ? { ...answer, at: answer.queued_at } : answer
    Object.assign(order, { result, phase: 'done', isUnsaved: false })
    if (storePayments.value.payments.some(one => one.order_no === order.no)) readPayments() // they are used now
  }

  /* Returns the order as the host has it, or undefined. */
  async function lookUp(order) {
    const { orders } = await call('GET', `/orders/${order.no}`).catch(error => {
      if (error.code !== 'unknown_order') throw error
      return { orders: [] }
    })
    return orders.find(one => one.verb === order.verb)
  }

  /* Takes over what another tab has written. It cannot know of a tender that this one has not saved yet. */
  function replaceData(order, { data }) {
    const theirs = { ...blank(), ...data.order }
    const added = unsavedTenders(order).filter(({ id }) => !idsOf(theirs).includes(id))
    order.savedIds = idsOf(theirs)
    collected(theirs).push(...added)
    Object.assign(order, { data: theirs, phase: data.isPending ? 'unknown' : 'open', isUnsaved: added.length > 0 })
  }

  /* Only the host knows what is paid. The draft's data may be older, since a page can die after any call. */
  function takePayments(order, payments = []) {
    const tenders = collected(order.data)
    for (const payment of payments) {
      const at = tenders.findIndex(({ id }) => id === payment.payment_ref)
      if (at >= 0 && payment.state === 'voided') tenders.splice(at, 1)
      if (at < 0 && payment.state === 'paid') tenders.push({ ...asTender(payment), ...ownFields(order.data) })
    }
    order.payments = [...new Map([...order.payments, ...payments].map(one => [one.payment_ref, one])).values()]
  }

  /* Makes the order agree with the host's draft, which is null if it was deleted. */
  async function adopt(order, draft) {
    if (!draft) {
      const found = order.phase !== 'done' && (await lookUp(order))
      order.rev = 0
      if (hasSucceeded(found)) finish(order, found)
      else leave(order, order.phase !== 'done' && GONE)
      return
    }
    if (!isMine(draft)) {
      order.savedIds.push(...idsOf({ ...blank(), ...draft.data.order })) // a save's answer may have been lost
      return leave(order, GONE)
    }
    order.verb = draft.verb
    if (draft.state === 'cancelled') {
      await call('DELETE', `/drafts/${order.no}?rev=${draft.rev}`).catch(refusal) // the employee may lack the right
      if (slot.unbooked(draft).length > 0) showUnrecorded(CANCELLED, slot.unbooked(draft))
      return leave(order, CANCELLED)
    }
    const result = hasSucceeded(draft) && (order.result ?? (await lookUp(order)))
    const isForeign = draft.rev !== order.rev && (draft.data.tab !== TAB || order.rev === 0)
    // An attempt that has lost keeps its data, which says what the cashier has collected for it.
    if (isForeign && !(result && order.phase === 'sending')) replaceData(order, draft)
    Object.assign(order, { rev: draft.rev, sent: draft.sent })
    takePayments(order, draft.payments)
    if (result) finish(order, result)
  }

  /* Throws `draft_changed` if the order is no longer what the cashier saw. */
  async function put(order, options, held = false) {
    const data = { tab: TAB, slot: verb, isPending: order.phase !== 'open', order: order.data }
    const wanted = callOf(order.data).verb
    order.isUnsaved = false
    try {
      if (order.rev > 0 && order.verb !== wanted && !(await renumber(order))) return
      order.verb = wanted
      const body = { rev: order.rev, verb: wanted, sent: order.sent, held, data }
      const { cleared } = order
      const draft = await call('PUT', `/drafts/${order.no}${cleared ? `?asked=${cleared}` : ''}`, body, options)
      order.cleared -= cleared
      Object.assign(order, { rev: draft.rev, savedIds: idsOf(draft.data.order) })
      if (draft.state !== 'open' && !held) await adopt(order, draft)
    } catch (error) {
      order.isUnsaved = UNHEARD.includes(error.code)
      if (error.code === 'draft_paid') return adopt(order, error.draft)
      if (error.code !== 'draft_changed') throw error
      if (error.draft?.data.tab !== TAB) {
        await adopt(order, error.draft)
        throw CHANGED
      }
      Object.assign(order, { rev: error.draft.rev, verb: error.draft.verb, cleared: 0 })
      await put(order, options, held)
    }
  }

  async function remove(order, query = '') {
    try {
      if (order.rev > 0) await call('DELETE', `/drafts/${order.no}?rev=${order.rev}${query}`)
    } catch (error) {
      if (error.code !== 'not_found') throw error
    }
    drafts.value = drafts.value.filter(draft => draft.order_no !== order.no) // or `others()` would offer it
  }

  /* A discard also voids a payment that this page has not seen yet. */
  async function reportVoids(order) {
    const known = order.payments.splice(0).filter(isUnused)
    const mayHaveMore = order.sent && storePayments.value.wallets.length > 0
    const { payments } = mayHaveMore ? await call('GET', `/payments?order_no=${order.no}`).catch(refusal) : {}
    const voided = payments?.filter(({ reason }) => reason === 'order_cancelled') ?? known
    voided.forEach(reportVoid)
  }

  /* Deletes the draft, which bars its order and voids its payments. Returns false if the order has succeeded. */
  async function abandon(order, fen = 0) {
    await remove(order, fen > 0 ? `&asked=${fen}` : '')
    // Another tab may have dismissed the result, and deleted the draft with it.
    const found = order.rev > 0 && (await lookUp(order))
    order.rev = 0
    if (hasSucceeded(found)) finish(order, found)
    else await reportVoids(order)
    return order.phase !== 'done'
  }

  /* A draft keeps its verb (CT1). So data that needs another verb moves to a new draft. */
  async function renumber(order) {
    if (!(await abandon(order))) return false
    Object.assign(order, { no: numberAfter(order.no), sent: order.phase !== 'open' })
    return true
  }

  /* Saves the order's data in the background. While the host is down, the next poll tries again. */
  slot.save = () => {
    const { order } = slot
    if (order.rev === 0 && waiting === 0 && isBlank(order.data)) return
    order.isUnsaved = true
    inTurn(() => order.isUnsaved && put(order)).catch(error => {
      if (refusal(error).code !== 'unreachable' && slot.order === order && order.phase !== 'done') warn(error)
    })
  }

  /* Resolves when the host has the order's data, or throws a refusal. */
  slot.saveNow = () => {
    const { order } = slot
    return inTurn(() => insist(options => put(order, options)))
  }

  /* Submits the open order. It ends as `done` or `unknown`, or else it is open again and this throws the refusal.
   * `about` and `needs` are as for withApproval(). */
  slot.submit = async (body, about, needs) => {
    const { order } = slot
    const { path } = callOf(order.data)
    const send = approval => insist(options => call('POST', path, { ...body, order_no: order.no, approval }, options))
    order.phase = 'sending'
    await inTurn(async () => {
      let isSent = false
      try {
        if (order.phase !== 'sending' || slot.order !== order) throw CHANGED
        order.sent = true
        await insist(options => put(order, options)) // CT2
        if (order.phase === 'done') return
        isSent = true
        const answer = await withApproval(approval => withShift(() => send(approval)), about, needs)
        finish(order, isQueued(answer) ? { ...answer, state: undefined } : answer) // only a look-up has a state
      } catch (error) {
        if (order.phase === 'done') return
        if (isSent && [...UNSETTLED, 'order_conflict'].includes(refusal(error).code)) {
          order.phase = 'unknown'
          return
        }
        takePayments(order, error.payments)
        if (order.phase === 'sending') slot.reopen(order)
        throw error
      }
    })
    if (order.phase === 'unknown') readDrafts().catch(refusal)
  }

  /* Charges a payment code for the open order, and resolves to the payment. The draft is saved first, so that any lane
   * can find the payment. It is marked as sent, so that a discard bars a charge that arrives late (CT4). */
  slot.pay = (code, amount) => {
    const { order } = slot
    const after = order.payments.filter(({ state }) => state === 'paid').map(one => one.payment_ref)
    const body = approval => ({ order_no: order.no, verb: order.verb, amount, code, after, approval })
    const send = approval => insist(options => call('POST', '/payments', body(approval), options))
    const { data } = order
    return inTurn(async () => {
      if (slot.order !== order || order.data !== data) throw CHANGED
      order.sent = true
      await insist(options => put(order, options))
      if (slot.order !== order || order.phase !== 'open') return undefined
      try {
        const payment = await withApproval(send, () => `${t('扫码收款', 'Collect')} ${money(amount)}`)
        takePayments(order, [payment])
        return payment
      } catch (error) {
        takePayments(order, error.payments)
        throw error
      }
    })
  }

  /* Voids a payment of the order, which returns its money to the payer. */
  slot.voidPayment = ({ payment_ref: number }) => {
    const { order } = slot
    return inTurn(async () => {
      const unused = order.payments.find(one => one.payment_ref === number && isUnused(one))
      if (!unused) return
      const voided = await sendVoid(unused)
      takePayments(order, [voided])
      reportVoid(voided)
    })
  }

  /* Lets the cashier pay an order again whose result is unknown. It keeps its number (CT1). */
  slot.reopen = (order = slot.order) => {
    order.phase = 'open'
    if (slot.order === order) slot.save()
  }

  /* The cashier has seen the result (CT3). If the host does not learn that, the result comes back. */
  slot.dismiss = () => {
    const { order } = slot
    leave(order)
    inTurn(() => remove(order, PAID)).catch(refusal)
  }

  /* Dismisses the result, and goes on with an order that has this data. Its draft is saved first, so that a crash loses
   * nothing. Resolves to false if another tab or lane has begun that order. */
  slot.goOn = data => {
    const { order } = slot
    const next = Object.assign(fresh(numberAfter(order.no)), { data })
    return inTurn(async () => {
      if (slot.order !== order) return false
      const isOurs = await insist(options => put(next, options)).then(
        () => true,
        error => (error === CHANGED ? false : Promise.reject(error)),
      )
      await remove(order, PAID)
      if (slot.order !== order) return false
      slot.order = isOurs ? next : fresh()
      return isOurs
    })
  }

  /* The host cancels the order if it was sent. If it was paid, the order becomes `done` instead (CT4). */
  slot.discard = () => {
    const { order } = slot
    return inTurn(async () => {
      try {
        if (order.isUnsaved) await put(order) // a lost answer may have left `rev` behind
        if (order.phase === 'done') return
        if (await abandon(order, asked(order.data))) leave(order)
      } catch (error) {
        if (!error.draft) throw error
        await adopt(order, error.draft)
        if (order.phase !== 'done') throw CHANGED
      }
    })
  }

  /* The cashier has taken everything out of an order for which `fen` were asked. Its next save logs that. */
  slot.noteCleared = fen => (slot.order.cleared += fen)

  slot.hold = () => {
    const { order } = slot
    return inTurn(async () => {
      await put(order, {}, true)
      leave(order)
    }).then(() => readDrafts())
  }

  /* Takes over a held draft, or another lane's. The present order must be blank. */
  slot.resume = async other => {
    const { order_no: no, rev, verb, sent, lane, data } = other
    const cash = slot.unbooked(other).filter(({ type }) => type === 'cash')
    const inWords = () => tendersInWords(cash) || t('尚未充值各卡的现金', "the remaining cards' cash")
    const hasCash = cash.length > 0 || slot.isCashList(other)
    if (hasCash && lane !== session.value.lane && !(await isCashMoved(inWords, lane))) return
    await slot.discard()
    await inTurn(async () => {
      const body = { rev, verb, sent, data: { ...data, tab: TAB } }
      const draft = await call('PUT', `/drafts/${no}`, body).catch(error => {
        throw error.code === 'draft_changed' ? GONE : error
      })
      await show(draft)
    })
    await readDrafts()
  }

  /* The cashier sees the draft only when it is complete, with its result. */
  async function show(draft) {
    const order = fresh(draft.order_no)
    if (forgotten?.no === order.no) forgotten = null
    await adopt(order, draft)
    if (draft.state !== 'cancelled') slot.order = order
  }

  async function restore(order) {
    await put(order)
    forgotten = null
    slot.order = order
  }

  /* The drafts that the cashier can resume: the held ones, and those of other lanes and tabs. */
  slot.others = () =>
    drafts.value.filter(draft => isOfSlot(draft) && draft.order_no !== slot.order.no && !slot.isEmpty(draft))

  /* The recorded tenders of a draft that are in no entry yet, and have not moved to the next draft. */
  slot.unbooked = draft => {
    if (!isOfSlot(draft)) return []
    const data = { ...blank(), ...draft.data.order }
    if (draft.state === 'open') return collected(data).filter(isRecorded)
    return drafts.value.some(next => next.order_no === numberAfter(draft.order_no)) ? [] : carried(data)
  }

  slot.isCashList = draft => isOfSlot(draft) && isCashList({ ...blank(), ...draft.data.order })

  slot.isEmpty = draft =>
    isOfSlot(draft) && !draft.payments?.some(isUnused) && isBlank({ ...blank(), ...draft.data.order })

  /* Returns a function that applies a list of drafts, unless the slot has made a call since the list was asked for. */
  slot.follower = () => {
    const before = waiting === 0 ? begun : -1
    return list => {
      const { order } = slot
      if (before !== begun) return
      // The host refuses to show this employee a customer's order. Its draft waits for the next cashier.
      if (verb !== 'stock' && !SERVING.some(may)) return
      if (order.isUnsaved) return slot.save()
      if (order.rev > 0)
        return inTurn(() =>
          adopt(
            order,
            list.find(draft => draft.order_no === order.no),
          ),
        )
      const own = list.filter(draft => isOfSlot(draft) && isMine(draft))
      const first = own.find(draft => draft.sent) ?? own.at(-1)
      if (order.phase !== 'open' || !isBlank(order.data)) return
      if (forgotten?.isUnsaved) return inTurn(() => restore(forgotten)).catch(refusal)
      if (first) return inTurn(() => show(first)) // CT3
    }
  }

  /* The path of the screen that shows the order, unless it is blank. */
  slot.screen = () => !isBlank(slot.order.data) && screen(slot.order.data)

  slot.isAheadOfHost = () => waiting > 0 || slot.order.isUnsaved || Boolean(forgotten?.isUnsaved)

  slot.forget = () => {
    if (!isBlank(slot.order.data)) forgotten = slot.order
    slot.order = fresh()
  }

  slots.push(slot)
  return slot
}
