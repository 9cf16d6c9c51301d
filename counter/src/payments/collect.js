// What a sale and a top-up share when a payment code pays them: charging it, and waiting for the customer.
import { mistake } from '../api.js'
import { beep, chime } from '../keys.js'
import { watch } from '../shared.js'

export const ALREADY_PAID = mistake(
  '这一单无需再付款，本次扫码没有扣款。',
  'Nothing is due for this order, so this scan has charged nothing.',
)
export const IN_PROGRESS = mistake(
  '上一步还没有结束，本次扫码没有扣款。',
  'The last step has not ended yet, so this scan has charged nothing.',
)
const CODE_USED = mistake(
  '这个付款码刚才已经用过，本次没有扣款。请顾客刷新付款码后再扫。',
  'This code was just used, and has charged nothing more. Ask the customer for a new one.',
)
const UNKNOWN = mistake(
  '还不知道是否已扣款，请勿另行收款。如已扣款，主机恢复后会自动显示。',
  'The customer may have paid, so collect nothing else. If so, the payment appears when the host answers.',
)

/* The code that the host took last. A gateway accepts it only once, and it stays in this page's memory (SP1). */
let spent = null

/* A scanner on a stand reads a phone again and again. */
export const isSpent = code => code === spent

export function refuseSpent(code) {
  if (isSpent(code)) throw CODE_USED
}

/* Charges the code for the slot's order. Resolves to the payment, or to undefined if that order is over. */
export async function charge(slot, code, amount) {
  const payment = await slot.pay(code, amount).catch(error => {
    throw error.code === 'unreachable' ? UNKNOWN : error
  })
  if (payment && payment.state !== 'voided') spent = code
  return payment
}

/* Resolves when the payment is no longer pending: to true if it is paid, and the slot's order can use it. */
export async function isPaidInTheEnd(slot, { payment_ref: number }) {
  const state = () => slot.order.phase !== 'done' && slot.order.payments.find(one => one.payment_ref === number)?.state
  let stop
  if (state() === 'pending') await new Promise(resolve => (stop = watch(state, resolve)))
  stop?.()
  if (state() === 'voided') beep()
  if (state() === 'paid') chime()
  return state() === 'paid'
}
