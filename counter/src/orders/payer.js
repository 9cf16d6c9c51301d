// Answers a payer: finds the order of a store payment, and shows what has become of its refunds, which only HQ knows.
import { call, callHq, mistake, refusal } from '../api.js'
import { ask } from '../parts/dialog.js'
import { paymentInWords } from '../payments/slip.js'
import { isReturned, isStorePayment } from '../payments/wallets.js'
import { isOffline } from '../session.js'
import { html, money, onUnmounted, said, shallowRef, t, word } from '../shared.js'

const POLL_MS = 5000 // a host has 120 calls of HQ in a minute
const ENDED = ['refunded', 'paid_by_hand', 'declined']
const UNDER_WAY = ['new', 'requested', 'accepted']

const askHq = number => callHq('GET', `/crm/payer-refunds?payment_ref=${number}`)

function Refund({ of: { gateway, amount, state, reason } }) {
  const isPaid = ['refunded', 'paid_by_hand'].includes(state)
  const look = UNDER_WAY.includes(state) ? 'limited' : 'down'
  const what = `${word('tender', gateway)} ${money(amount)}`
  const facts = [word('refund_state', state), !isPaid && word('refund_reason', reason)].filter(Boolean).join(' · ')
  const advice = t(
    '顾客尚未收到。请勿另行退钱，可联系总部财务。',
    "It has not arrived. Do not pay it out; ask HQ's finance.",
  )
  return html`<p class=${`banner stack ${isPaid ? 'online' : look}`}>
    <b>${t(`原路退回 ${what}：`, `${what} back to the payer: `)}${facts}</b>
    ${!isPaid && look === 'down' && html`<span>${advice}</span>`}
  </p>`
}

/* HQ learns of a payout a moment after the cashier has made it. */
function noteOn(refunds, txn) {
  if (refunds === undefined) return t('正在向总部查询退款进度…', 'Asking HQ about the refund…')
  if (refunds === null)
    return t('连不上总部，暂时查不到退款是否到账。', 'HQ cannot say now whether the refund has arrived.')
  if (refunds.length > 0) return null
  if (txn) return t('退款正在提交，请勿另行退钱。', 'The refund is being sent. Do not pay it out.')
  return t('总部目前没有这笔付款的原路退款。', 'So far HQ has no refund to this payer.')
}

/* Follows the refunds of the payments with these `numbers`, or only that of the payout `txn`, until they have ended. */
const Refunds = {
  props: ['numbers', 'txn'],
  setup({ numbers, txn }) {
    const refunds = shallowRef(undefined)
    let timer
    let isShown = true

    async function read() {
      const answers = isOffline() ? null : await Promise.all(numbers.map(askHq)).catch(error => refusal(error) && null)
      refunds.value = answers && answers.flatMap(one => one.refunds).filter(one => !txn || one.txn === txn)
      const hasEnded = refunds.value?.length > 0 && refunds.value.every(({ state }) => ENDED.includes(state))
      if (isShown && !hasEnded) timer = setTimeout(read, POLL_MS)
    }
    read()
    onUnmounted(() => {
      isShown = false
      clearTimeout(timer)
    })

    return () => html`<div class="stack payer-refunds" role="status">
      ${refunds.value?.map(one => html`<${Refund} of=${one} />`)}
      ${noteOn(refunds.value, txn) && html`<p class="hint">${noteOn(refunds.value, txn)}</p>`}
    </div>`
  },
}

/* For the tenders of a receipt, or with `txn` for those that this payout returns to their payers. `stage` changes with
 * each further refund. */
export function PayerRefunds({ tenders, txn, stage }) {
  const numbers = [...new Set(tenders.filter(isStorePayment).map(one => one.payment_ref))]
  const key = [txn, stage, ...numbers].join()
  return numbers.length > 0 ? html`<${Refunds} key=${key} numbers=${numbers} txn=${txn} />` : null
}

function showWithoutOrder(payment) {
  const unused = t('这笔付款还没有用于任何订单。', 'No order has used this payment so far.')
  return ask({
    title: () => paymentInWords(payment),
    body: () => html`<div class="stack">
      <p>${payment.state === 'voided' ? said(payment.message) : unused}</p>
      ${isReturned(payment) && html`<${PayerRefunds} tenders=${[payment]} />`}
    </div>`,
  })
}

/* Resolves to the txn of the order that a payment has paid. Otherwise it shows what has become of the payment. A
 * replacement host lacks the earlier payments, but HQ has them. */
export async function receiptOfPayment(number) {
  const payment = await call('GET', `/payments/${number}`).catch(error => {
    if (error.code !== 'not_found') throw error
  })
  if (payment && !payment.txn) return showWithoutOrder(payment)
  const { txn } = payment ?? (await askHq(number))
  if (txn) return txn
  throw mistake(
    '本店没有这个商户单号的订单。在其他门店付的款，请到该店查询。',
    'No order of this store has this number. If another store has collected it, ask there.',
  )
}
