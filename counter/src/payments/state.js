// Draws the state of an order's store payment: pending, paid or voided.
import { isHostDown, refusal } from '../api.js'
import { readDrafts } from '../drafts.js'
import { Button } from '../parts/controls.js'
import { Icon } from '../parts/icons.js'
import { Refusal, warn } from '../parts/notice.js'
import { hostTime, isOffline } from '../session.js'
import { html, money, onUnmounted, said, t, word } from '../shared.js'
import { paymentInWords, reportVoid } from './slip.js'
import { isReturned, pendingOf, wallets } from './wallets.js'

const POLL_MS = 400
const OVERDUE_MS = 60_000 // trib-crm gives a customer 45 seconds

/* Whether the result of a pending payment cannot reach the store. */
export const isOutOfReach = ({ reason, created_at: at }) =>
  isOffline() || ['unavailable', 'gateway_unreachable'].includes(reason) || hostTime() - Date.parse(at) > OVERDUE_MS

export function voidPending(slot) {
  if (slot.order.phase === 'open') slot.voidPayment(pendingOf(slot.order)).catch(warn)
}

function wordsOf(payment) {
  if (isOutOfReach(payment))
    return [
      t('暂时查不到付款结果', 'The payment has no result yet'),
      t(
        '可以继续等待，或撤销后改用其他方式收款。撤销后，已扣的款会原路退回。',
        'Wait, or void it and collect another way. A void returns whatever was charged.',
      ),
    ]
  return [
    t('等待顾客付款…', 'Waiting for the customer…'),
    said(payment.message) || t('顾客可能需要在手机上输入密码。', 'The customer may have to confirm on their phone.'),
  ]
}

/* For the slot `of`, whose order has a pending payment. `accept()` uses that payment without its result. */
export const Waiting = {
  props: ['of', 'error', 'accept'],
  setup(props) {
    let reading = null
    const read = () => readDrafts({ isPoll: true }).catch(refusal)
    const timer = setInterval(() => (reading ??= read().finally(() => (reading = null))), POLL_MS)
    onUnmounted(() => clearInterval(timer))

    return () => {
      const { of: slot, error, accept } = props
      const payment = pendingOf(slot.order)
      if (!payment) return null
      const [heading, advice] = wordsOf(payment)
      const disabled = isHostDown.value || slot.order.phase !== 'open'
      const accepting = { text: t('顾客手机显示已付款', 'Their phone shows it as paid'), act: accept, disabled }
      const voiding = { text: t('撤销收款', 'Void the payment'), act: () => voidPending(slot), disabled }
      return html`<section class="panel outcome waiting">
        <span class="mark"><${Icon} of=${payment.tender} /></span>
        <h2 role="status">${heading}</h2>
        <p class="figure">${money(payment.amount)}</p>
        <p><b>${word('tender', payment.tender)}</b></p>
        <p>${advice}</p>
        <${Refusal} of=${error} />
        <div class="stack">
          <${Button} shortcut="Esc" ...${voiding} />
          ${accept && html`<${Button} shortcut="F8" ...${accepting} />`}
        </div>
      </section>`
    }
  },
}

/* What became of the order's last scan. */
export function LastPayment({ order }) {
  const payment = order.payments.at(-1)
  if (!payment || payment.state === 'pending') return null
  const what = paymentInWords(payment)
  if (payment.state === 'voided')
    return html`<div class="banner down with-action last-payment" role="alert">
      <p><b>${t(`${what} 未收到。`, `${what} was not collected.`)}</b> ${said(payment.message)}</p>
      ${isReturned(payment) && html`<${Button} text=${t('凭条', 'Slip')} kind="link" act=${() => reportVoid(payment)} />`}
    </div>`
  return html`<p class="banner online last-payment" role="status">
    ${t(`顾客已扫码支付：${what}，请勿重复收取。`, `The customer has paid ${what}. Do not collect it again.`)}
  </p>`
}

export function ScanHint() {
  const names = wallets()
    .map(wallet => word('tender', wallet))
    .join(t('、', ' or '))
  const words = t(`${names}：直接扫顾客的付款码即可收款。`, `For ${names}, just scan the customer's payment code.`)
  return names ? html`<p class="hint">${words}</p>` : null
}

/* The separate choice for a wallet's money that has arrived without a scan. */
export function RecordOnly({ tender, act }) {
  const text = t('仅记账', 'Record only')
  return wallets().includes(tender)
    ? html`<div class="record-only">
        <p class="hint">${t('顾客已通过收款码牌或收款终端付款？', 'Has the QR stand or terminal collected it?')}</p>
        <${Button} text=${text} disabled=${isHostDown.value} act=${act} />
      </div>`
    : null
}

export const awaitingScan = () => t('请扫顾客的付款码', 'Scan the payment code')
