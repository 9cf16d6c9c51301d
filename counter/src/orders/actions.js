// What the cashier does with the open receipt: refund it, cancel its order, reprint it, or exchange its goods.
import { call, isHostDown, mistake, refusal } from '../api.js'
import { insist, readDrafts } from '../drafts.js'
import { withApproval } from '../parts/approval.js'
import { readYuan, writeYuan } from '../parts/controls.js'
import { ask, askNumber } from '../parts/dialog.js'
import { warn } from '../parts/notice.js'
import { askPin } from '../sell/checkout.js'
import { discountOfExchange } from '../sell/discount.js'
import { edit as editSale, hasItems, setMember } from '../sell/sale.js'
import { health, session } from '../session.js'
import { go, html, money, t, watch } from '../shared.js'
import { withShift } from '../shift/actions.js'
import { Payout, undoing } from './payout.js'
import { askProof, asksForPin, withProof } from './proof.js'
import {
  choose,
  draft,
  hasChoice,
  inProgress,
  isOwn,
  isTopUp,
  opened,
  outcome,
  refresh,
  request,
  requote,
  returnsStocked,
  slot,
  unsettled,
} from './refund.js'
import { customerName, kindName } from './words.js'

const CHANGED = mistake(
  '这张小票刚有变动，本次未作处理。请核对后重新确认。',
  'This receipt has just changed, and nothing was done. Check it, and confirm again.',
)
const AMOUNT_CHANGED = mistake(
  '可退金额已变化，尚未退款。请告知顾客后重新确认。',
  'The amount has changed, and nothing was refunded. Tell the customer, and confirm again.',
)
const CANCELLED_BEFORE = mistake(
  '这一单此前已经撤销，请勿再次退钱或收钱。',
  'This order was cancelled before. Do not hand over or collect the money again.',
)
const CANCEL_UNKNOWN = mistake(
  '还不知道是否已撤销，先不要退钱。主机恢复后，如已撤销会自动显示结果；没有显示的，请再撤销一次。',
  'The cancel has no result yet, so hand over nothing. If none appears when the host answers, cancel again.',
)

/* Runs one action at a time, and shows its refusal beside the receipt. */
async function act(action) {
  if (opened.isBusy || isHostDown.value) return
  Object.assign(opened, { isBusy: true, error: null })
  try {
    await action()
  } catch (error) {
    opened.error = refusal(error)
  } finally {
    opened.isBusy = false
  }
}

export async function enterAmount() {
  const { txn, amount: paid, refunded } = opened.receipt
  const rest = paid - refunded
  const amount = await askNumber({
    title: () => t('按金额退款', 'Refund an amount'),
    label: () => t('金额（元）', 'Amount (yuan)'),
    placeholder: writeYuan(rest),
    read(text) {
      if (readYuan(text) < 1 || readYuan(text) > rest)
        throw mistake(`请输入 ¥0.01 到 ${money(rest)} 之间的金额。`, `Enter an amount from ¥0.01 to ${money(rest)}.`)
      return readYuan(text)
    },
  })
  if (amount && txn === opened.txn) choose({ amount })
}

/* Throws if another lane has refunded or cancelled the receipt since it was shown, or may be doing so. */
async function checkUnchanged() {
  const { txn, refunded, state } = opened.receipt
  const [now] = await Promise.all([call('GET', `/receipts/${txn}`), readDrafts()])
  const isSame = now.refunded === refunded && now.state === state && inProgress(txn).length === 0
  if (isSame || slot.order.phase !== 'open') return
  await refresh()
  requote()
  throw CHANGED
}

/* What an approver must know, since the dialog may hide the receipt. */
function subject(verb, amount) {
  const { receipt } = opened
  return () => `${verb()} ${money(amount)} · ${kindName(receipt)} ${receipt.txn} · ${customerName(receipt)}`
}

/* The amount of a top-up's refund goes with it, so that the host refuses to pay any other. */
async function submit({ amount }) {
  const { order } = slot
  const { data } = order
  const needsProof = isTopUp(opened.receipt)
  const body = { ...request(), cause: data.cause, ...(needsProof && amount > 0 && { amount }) }
  if (data.isNotRestocked && returnsStocked()) body.restock = false
  const verb = () => (body.restock === false ? t('退款（不退回库存）', 'Refund, not into stock:') : t('退款', 'Refund'))
  const about = subject(verb, amount)
  let proof = needsProof ? await askProof(opened.member ?? {}) : {}
  if (proof) await checkUnchanged()
  while (proof && slot.order === order && order.phase === 'open' && order.data === data) {
    data.quoted = amount
    try {
      return await slot.submit({ ...body, ...proof }, about, needsProof ? ['manage'] : [])
    } catch (error) {
      if (needsProof && (error.param === 'amount' || error.code === 'refund_exceeds_sale')) {
        requote()
        throw AMOUNT_CHANGED
      }
      if (!asksForPin(error)) throw error
      const pin = await askPin(error)
      proof = pin && { ...proof, pin }
    }
  }
}

/* The cashier confirms only a quote that is on the screen. */
export const refund = () => opened.quote && !unsettled(opened.txn) && act(() => submit(outcome()))

/* A cancel corrects a mistake of the day. Later, a sale or top-up is refunded; nothing else undoes the other orders. */
export function canCancel({ txn, verb, state, refunded, business_day: day, order_no: no, tenders }) {
  if (tenders.some(one => one.refunded_to_payer)) return false // SP7
  if (!no || !isOwn(txn) || verb === 'cancel' || state !== 'done' || refunded > 0) return false
  return ['refund', 'redemption'].includes(verb) || day === health.value.business_day
}

const askCancel = receipt =>
  ask({
    title: () => t(`撤销 ${receipt.txn}？`, `Cancel ${receipt.txn}?`),
    action: () => t('确认撤销', 'Yes, cancel it'),
    isRisky: true,
    body: () => html`<div class="stack">
      <p>${t('整单作废，撤销后不能恢复。', 'The whole order is undone. That cannot be taken back.')}</p>
      <${Payout} of=${undoing(receipt)} />
    </div>`,
  })

const postCancel = ({ order_no: no, order_lane: lane, order_day: day, verb }, fields, options) =>
  call('POST', `/orders/${encodeURIComponent(no)}/cancel`, { verb, lane, day, ...fields }, options)

/* Shows the result of the draft's cancel, if the order is cancelled by now. Any lane gets the first answer again, but
 * only the lane that has cancelled the order hands out the money. */
async function lookUpCancel() {
  const { order } = slot
  const read = txn => call('GET', `/receipts/${txn}`, undefined, { isPoll: true })
  const receipt = await read(order.data.txn)
  if (receipt.state !== 'cancelled') return
  const isOurs = receipt.cancel_txn && (await read(receipt.cancel_txn)).lane === session.value.lane
  const cancelled = isOurs ? await postCancel(receipt) : null
  if (slot.order !== order || opened.txn !== receipt.txn || opened.cancelled) return
  if (!isOurs) slot.dismiss()
  Object.assign(opened, { receipt, cancelled, error: isOurs ? null : CANCELLED_BEFORE })
}

const awaitsCancel = () =>
  draft().isCancel && opened.receipt?.txn === draft().txn && !opened.cancelled && !opened.isBusy && !isHostDown.value

// The page was reloaded, or the answer was lost. A request that arrives late adds an entry.
watch([awaitsCancel, () => health.value?.seq.stored], ([awaits]) => awaits && lookUpCancel().catch(refusal))

/* A cancel has its order's number, so the host does it only once. The draft only brings its result back (CT3). */
async function sendCancel(receipt) {
  const { order } = slot
  const about = subject(() => t('撤销', 'Cancel'), receipt.amount)
  const post = fields => withShift(() => insist(options => postCancel(receipt, fields, options)))
  const send = approval => withProof(proof => post({ ...proof, approval }), opened.member ?? {})
  Object.assign(order.data, { txn: receipt.txn, isCancel: true })
  await slot.saveNow()
  if (slot.order !== order || order.phase !== 'open') return
  const answer = await withApproval(send, about, receipt.verb === 'top_up' ? ['manage'] : []).catch(error => {
    throw error.code === 'unreachable' ? CANCEL_UNKNOWN : error
  })
  await refresh()
  if (answer.replayed && slot.order !== order) throw CANCELLED_BEFORE
  if (answer.replayed) await lookUpCancel()
  else if (answer.reversed) opened.cancelled = answer
  else slot.dismiss()
}

export async function cancel() {
  const { receipt } = opened
  if (!canCancel(receipt) || hasChoice() || !(await askCancel(receipt)) || receipt.txn !== opened.txn) return
  await act(() => checkUnchanged().then(() => sendCancel(receipt)))
}

/* The cashier has seen the result (CT3). */
export function dismiss() {
  opened.cancelled = null
  slot.dismiss()
}

/* Goes on to the sale of the new goods, for the same member. A sale that is in progress stays as it is. */
export function exchange() {
  const { member, receipt } = opened
  const discount = discountOfExchange(receipt, slot.order.result)
  dismiss()
  if (hasItems()) warn(mistake('请先处理收银页上的这一单。', 'Finish or hold this sale first.'))
  else {
    setMember(member?.status === 'active' ? member : null)
    editSale(data => (data.discount = discount))
  }
  go('/sell')
}
