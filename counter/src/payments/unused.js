// Shows the store's payments that no order has used, and lets an employee void them. No timer does that.
import { call, clock } from '../api.js'
import { drafts, insist, isPresentOrder, readDrafts } from '../drafts.js'
import { withApproval } from '../parts/approval.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { warn } from '../parts/notice.js'
import { SERVING, may, staffName } from '../session.js'
import { html, money, route, t, word } from '../shared.js'
import { askVoid, paymentInWords, reportVoid } from './slip.js'
import { isOutOfReach } from './state.js'
import { asTender, storePayments } from './wallets.js'

/* Each payment is unused for a moment. So a paid one counts when two polls have found it paid. */
function isLeftOver(payment) {
  const isSame = one => one.payment_ref === payment.payment_ref && one.state === 'paid'
  return payment.state === 'paid' ? storePayments.value.earlier.some(isSame) : isOutOfReach(payment)
}

function factsOf({ state, created_at: at, lane, operator }) {
  const facts = [
    state === 'paid' ? t('已付款', 'Paid') : t('结果未知', 'Result unknown'),
    `${at.slice(5, 10)} ${clock(at)}`,
    t(`${lane} 号收银台`, `Lane ${lane}`),
    operator && staffName(operator),
  ]
  return facts.filter(Boolean).join(' · ')
}

const adviceFor = payment =>
  drafts.value.some(draft => draft.order_no === payment.order_no)
    ? t(
        '顾客已拿走商品的，请不要撤销，应通过“取单”完成这一单。充值在“会员”的“未完成的单”中。',
        'If the customer has the goods, resume the order and complete it instead. A top-up is under Members.',
      )
    : t(
        '顾客已拿走商品的，请不要撤销，应在原收银机上完成这一单。',
        'If the customer has the goods, complete the order at its till instead.',
      )

const Row = ({ of, choose }) => html`<button type="button" onClick=${() => choose(of)}>
  <span>
    <b>${word('tender', of.tender)}</b>
    <small>${factsOf(of)}</small>
    <small>${of.payment_ref}</small>
  </span>
  <b>${money(of.amount)}</b>
</button>`

export const unusedTitle = () => t('未入账的付款', 'Unused payments')

/* Resolves to the voided payment. */
export const sendVoid = payment =>
  withApproval(
    approval => insist(options => call('POST', `/payments/${payment.payment_ref}/void`, { approval }, options)),
    () => `${t('撤销收款', 'Void')} ${paymentInWords(payment)}`,
  )

async function showUnused(payments) {
  const payment = await ask({
    title: unusedTitle,
    body: (_, answer) => html`<div class="choices list">
      ${payments.map(one => html`<${Row} of=${one} choose=${answer} />`)}
    </div>`,
  })
  if (!payment || !(await askVoid(asTender(payment), () => adviceFor(payment)))) return
  reportVoid(await sendVoid(payment))
  await readDrafts()
}

/* Without `hasAll`, it leaves out the payments in progress, and those of the order that is on the screen. */
export function UnusedBanner({ hasAll }) {
  const path = route.path || '/sell'
  const payments = storePayments.value.payments.filter(
    one => hasAll || (isLeftOver(one) && !isPresentOrder(one.order_no, path)),
  )
  if (!SERVING.some(may) || payments.length === 0) return null
  const [n, total] = [payments.length, money(payments.reduce((fen, { amount }) => fen + amount, 0))]
  return html`<div class="banner limited with-action unused-payments">
    <p>${t(`${n} 笔扫码付款尚未入账，共 ${total}。`, `Payments that no order has used: ${n}, for ${total}.`)}</p>
    <${Button} text=${t('查看', 'Show them')} kind="link" act=${() => showUnused(payments).catch(warn)} />
  </div>`
}
