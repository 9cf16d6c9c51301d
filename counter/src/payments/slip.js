// Says that a payment was voided, and prints the slip that the customer keeps until the money is back.
import { tendersInWords } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { Reprint, canPrint, printSlip } from '../print/print.js'
import { session } from '../session.js'
import { html, money, t, word } from '../shared.js'
import { asTender, isReturned, readPayments } from './wallets.js'

export const paymentInWords = payment => tendersInWords([asTender(payment)])

export const goesBackInWords = tenders =>
  t(
    `${tendersInWords(tenders)} 将自动原路退回，请勿另行退钱。`,
    `${tendersInWords(tenders)} goes back to the payer by itself. Do not pay it out.`,
  )

const promise = () =>
  t(
    '如已扣款，款项将原路退回；门店离线时，恢复联网后退回。',
    'If it was charged, the money goes back to the payer once the store is online.',
  )

function printVoid({ tender, amount, payment_ref: number }, options) {
  const { phone } = session.value
  const rows = [
    [word('tender', tender), money(amount), 'large'],
    [t('商户单号', "Merchant's order number")],
    [number],
    null,
    [promise()],
    Boolean(phone) && { centred: `${t('电话', 'Phone')} ${phone}` },
  ]
  printSlip({ title: t('撤销收款凭条', 'Payment voided'), rows }, options)
}

export function reportVoid(payment) {
  const print = options => printVoid(payment, options)
  readPayments()
  if (canPrint() && !payment.ended) print()
  ask({
    title: () => t('收款已撤销', 'The payment is voided'),
    action: () => t('知道了', 'OK'),
    isNotice: true,
    keys: () => ({ F10: canPrint() && (() => print({ isReprint: true })) }),
    body: () => html`<div class="stack">
      <p><b>${paymentInWords(payment)}</b></p>
      <p class="banner limited">${promise()}${t('请勿另行退钱。', ' Do not pay it out.')}</p>
      <p class="hint">${t('商户单号', "Merchant's order number")} ${payment.payment_ref}</p>
      <${Reprint} print=${print} />
    </div>`,
  })
}

/* Whether the cashier may be about to record a payment of this order that goes back to its payer. */
export const mayBeReturned = (order, type) => type !== 'cash' && order.payments.some(isReturned)

export const isPaidAgain = tender =>
  ask({
    title: () => t('顾客又付了一次？', 'Has the customer paid again?'),
    action: () => t('是，另付的一笔已到账', 'Yes, a new payment has arrived'),
    isRisky: true,
    body: () => html`<div class="stack">
      <p class="banner down">
        ${t(
          '刚才扫码的那笔已撤销。即使顾客手机显示已付款，钱也会退回，不能算作收款。',
          'The scanned payment is voided. It goes back even if their phone shows it as paid, so it does not count.',
        )}
      </p>
      <p>${t('请核对另外收到了：', 'Check that you have also received: ')}<b>${tendersInWords([tender])}</b></p>
    </div>`,
  })

/* Resolves to true if the cashier confirms. `advice()` says what else they could do. */
export const askVoid = (tender, advice) =>
  ask({
    title: () => t('撤销这笔收款？', 'Void this payment?'),
    action: () => t('确认撤销', 'Yes, void it'),
    isRisky: true,
    body: () => html`<div class="stack">
      <p class="banner limited">${goesBackInWords([tender])}</p>
      ${advice && html`<p>${advice()}</p>`}
    </div>`,
  })
