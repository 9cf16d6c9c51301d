// Knows payment codes, the wallets from which this store can collect, and the store's unused payments.
import { call, mistake, refusal } from '../api.js'
import { SERVING, isOffline, may } from '../session.js'
import { shallowRef, t, word } from '../shared.js'

/* What WeChat Pay and Alipay show on a customer's phone. Whoever has it can take the customer's money. */
export const isPaymentCode = text => /^(1[0-5]\d{16}|(2[5-9]|30)\d{14,22})$/.test(text)

/* UnionPay's codes begin with 62, as a member's card may. */
export const mayBePaymentCode = text => isPaymentCode(text) || /^62\d{17}$/.test(text)

/* The tender of a payment code. */
export const walletOf = code => (code.startsWith('1') ? 'wechat' : 'alipay')

/* Whether the host has collected this tender. It then also returns it, so the cashier never hands it back. */
export const isStorePayment = tender => /^SP\d{7}[\dA-F]{20}$/.test(tender.payment_ref)

export const isRecorded = tender => !isStorePayment(tender)

export const isUnused = ({ state }) => state === 'pending' || state === 'paid'

const REFUSALS = ['declined', 'insufficient_funds', 'code_invalid', 'no_merchant']

/* Whether a payment is voided, although the customer's phone may show it as paid. */
export const isReturned = ({ state, reason }) => state === 'voided' && !REFUSALS.includes(reason)

export const asTender = ({ payment_ref, tender, amount }) => ({ id: payment_ref, type: tender, amount, payment_ref })

export const pendingOf = order => order.payments.find(({ state }) => state === 'pending')

/* The answer of `GET /v1/payments`. `earlier` has the payments of the answer before it. */
export const storePayments = shallowRef({ wallets: [], payments: [], earlier: [] })

/* After a failure, the old answer stays. */
export async function readPayments() {
  if (!SERVING.some(may)) return
  const answer = await call('GET', '/payments', undefined, { isPoll: true }).catch(error => void refusal(error))
  if (answer) storePayments.value = { ...answer, earlier: storePayments.value.payments }
}

/* The tenders that a scan can collect now. */
export const wallets = () => (isOffline() ? [] : storePayments.value.wallets)

/* Whether the store collects this tender while it is online. */
export const isWallet = type => storePayments.value.wallets.includes(type)

export const recordedName = type => word('tender', type) + t('（仅记账）', ' (recorded only)')

/* A tender's name on screens and paper. It says so if a wallet's money was not collected by a scan. */
export const tenderName = ({ type, payment_ref }) =>
  isWallet(type) && isRecorded({ payment_ref }) ? recordedName(type) : word('tender', type)

/* `[name, fen]` for each name that these tenders have. */
export function sumsByName(tenders) {
  const sums = new Map()
  for (const one of tenders) sums.set(tenderName(one), (sums.get(tenderName(one)) ?? 0) + one.amount)
  return [...sums]
}

export const SCAN_FIRST = mistake(
  '尚未收款，请扫顾客的付款码。顾客已通过收款码牌或收款终端付款的，请点“仅记账”。',
  'Nothing is paid yet. Scan the payment code. If the QR stand or terminal has the money, choose “Record only”.',
)

export const canCollect = text => isPaymentCode(text) && wallets().includes(walletOf(text))

const NOT_SET_UP = {
  zh: '这是顾客的付款码，不会保存。请在收款终端上扫码收款。',
  en: "This is the customer's payment code, which is never stored. Scan it with the payment terminal.",
}
const OFFLINE = {
  zh: '门店离线，扫付款码不能扣款。请用收款码牌或收款终端收款，再选择支付方式记账。',
  en: 'The store is offline, so a payment code charges nothing. Collect on the QR stand or terminal, and record that.',
}
const NOT_HERE = {
  zh: '这是顾客的付款码，没有扣款。请在收款页扫码；收款页未提示可扫码的支付方式，请用收款终端收款。',
  en: 'This payment code has charged nothing. Scan it at Payment if that names its wallet; otherwise use the terminal.',
}

/* The refusal of a payment code that is not collected. */
export const PAYMENT_CODE = {
  code: 'bad_value',
  get message() {
    if (storePayments.value.wallets.length === 0) return NOT_SET_UP
    return isOffline() ? OFFLINE : NOT_HERE
  },
}
