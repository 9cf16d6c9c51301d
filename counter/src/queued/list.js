// Lists the store's unpaid queued orders, and lets a manager settle, write off or cancel each (SF5).
import { call, clock, mistake, randomId, refusal } from '../api.js'
import { articleOfSku, lineName } from '../catalog.js'
import { insist } from '../drafts.js'
import { withApproval } from '../parts/approval.js'
import { Button, Field, once, tendersInWords } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { warn } from '../parts/notice.js'
import { tenderName } from '../payments/wallets.js'
import { barSlipOf, cancelAtBar } from '../print/bar.js'
import { printOrder } from '../print/print.js'
import { askPin, readReference, refuseCardNumber } from '../sell/checkout.js'
import { handBackInWords } from '../sell/held.js'
import { TENDERS } from '../sell/payment.js'
import { employee, health, readSession, staffName } from '../session.js'
import { html, money, said, t, word } from '../shared.js'
import { withShift } from '../shift/actions.js'
import { payerOf, queueInWords } from './words.js'

const nameOf = order => `${payerOf(order)} · ${money(order.payable)}`

function stateOf({ state, message }) {
  if (state !== 'refused') return t('待扣款，恢复联网后自动扣款', 'Waiting; it will be charged automatically')
  return t('扣款失败：', 'Refused: ') + said(message)
}

const whenAndWho = ({ pickup_no: no, queued_at: at, operator }) =>
  [no, `${at.slice(5, 10)} ${clock(at)}`, operator && staffName(operator)].filter(Boolean).join(' · ')

/* Each attempt has a key of its own, because the host would repeat a refusal. The order still ends only once. */
function send(order, path, body, what) {
  function attempt(approval) {
    const [key, { lane, day }] = [randomId(), order]
    return insist(options => call('POST', path, { ...body, lane, day, approval }, { ...options, key }))
  }
  return withApproval(
    approval => withShift(() => attempt(approval)),
    () => `${what} · ${nameOf(order)}`,
  )
}

const report = (title, words) => ask({ title: () => title, body: () => html`<p class="banner limited">${words}</p>` })

/* The agent, another lane, or an attempt whose answer was lost has been first. */
async function reportEnded(txn) {
  const { tenders } = await call('GET', `/receipts/${txn}`)
  await report(
    t('这一单此前已处理', 'This order was settled before'),
    t(
      `已入账：${tendersInWords(tenders)}（小票号 ${txn}）。如果另外收了钱，请退还顾客。`,
      `Booked: ${tendersInWords(tenders)} (receipt ${txn}). Hand back anything else that you have collected.`,
    ),
  )
}

function printedLine(item) {
  const { weighed, unit, option_for: categories } = articleOfSku(item.sku)
  return { unit: weighed && unit, option: categories?.length > 0, ...item }
}

async function settle(order, body, what) {
  try {
    const sale = await send(order, `/queued-orders/${encodeURIComponent(order.order_no)}/settle`, body, what)
    if (body.write_off) return true
    printOrder({ ...sale, lines: order.items.map(printedLine) })
    await report(t('收款成功', 'Paid'), `${tendersInWords(sale.tenders)} · ${sale.txn}`)
  } catch (error) {
    if (error.code !== 'order_conflict' || !error.txn) throw error
    await reportEnded(error.txn)
  }
  return true
}

async function chargeAgain(order) {
  let pin
  for (;;) {
    try {
      return await settle(order, { tender: 'stored_value', pin }, word('tender', 'stored_value'))
    } catch (error) {
      if (!['pin_required', 'pin_wrong'].includes(error.code) || error.locked_until) throw error
      pin = await askPin(pin && error)
      if (!pin) return false
    }
  }
}

function collect(order, tender) {
  const isCash = tender === 'cash'
  const label = t('支付流水号（可扫码，可不填）', 'Reference (scan it, or leave it empty)')
  async function submit(form) {
    const reference = readReference(form.reference) || undefined
    const body = { tender, amount: form.amount, payment_ref: reference }
    await refuseCardNumber(reference)
    return settle(order, body, word('tender', tender)).catch(error => {
      if (error.code !== 'payable_changed') throw error
      form.amount = error.payable
      throw mistake(
        `现在只需收 ${money(error.payable)}，尚未入账。多收的请退还，再确认一次。`,
        `Only ${money(error.payable)} is due now, and nothing is booked yet. Hand back the rest, and confirm again.`,
      )
    })
  }
  return ask({
    title: () => tenderName({ type: tender }),
    action: () => t('已收到', 'Received'),
    isRisky: true,
    fields: { amount: order.payable, reference: '' },
    body: form => html`<div class="stack">
      <p class="due">${t('请先收款', 'Collect first')} <b>${money(form.amount)}</b></p>
      ${!isCash && html`<${Field} form=${form} name="reference" kind="" inputmode="text" label=${label} />`}
    </div>`,
    scan: isCash ? undefined : (form, text) => void (form.reference = readReference(text)),
    submit,
  })
}

const giveUp = (order, what, effect, submit) =>
  ask({
    title: () => `${what} · ${nameOf(order)}`,
    action: () => t(`确认${what}`, `Yes, ${what.toLowerCase()}`),
    isRisky: true,
    body: () => html`<div class="stack">
      <p class="banner limited">${effect}</p>
      <p>${t('总部会看到这笔记录，金额占用本店限额 30 天。', 'HQ sees this, and it uses up the store’s quota for 30 days.')}</p>
    </div>`,
    submit,
  })

function writeOff(order) {
  const what = t('坏账核销', 'Write off')
  const effect = t(
    '商品已交给顾客，货款不再收取，损失由本店承担。',
    'The customer keeps the goods. This store bears the loss.',
  )
  return giveUp(order, what, effect, () => settle(order, { write_off: true }, what))
}

function cancel(order) {
  const what = t('撤销', 'Cancel it')
  const effect = t(
    '仅用于录错单或商品已退回，不再扣款。',
    'Only if the order was a mistake, or the goods have come back.',
  )
  return giveUp(order, what, effect, async () => {
    const slip = await barSlipOf(order.order_no)
    const answer = await send(order, `/orders/${encodeURIComponent(order.order_no)}/cancel`, { verb: 'sale' }, what)
    const back = [...(answer.paid_out ?? []), ...(answer.refunded_to_payer ?? [])].map(one => ({
      type: one.tender,
      ...one,
    }))
    if (slip) cancelAtBar(order.order_no, slip)
    if (back.length > 0) {
      printOrder(answer)
      await report(t('这一单此前已收款', 'This order had been paid'), handBackInWords(back))
    }
    return true
  })
}

/* Resolves to the function that does what was chosen. */
function chooseAction(order) {
  const names = order.items.map(lineName)
  const actions = [
    [t('重新扣卡', 'Try the card again'), chargeAgain],
    ...TENDERS.map(([type]) => [tenderName({ type }), () => collect(order, type)]),
    [t('坏账核销', 'Write off'), writeOff],
    [t('撤销', 'Cancel it'), cancel],
  ]
  return ask({
    title: () => nameOf(order),
    body: (_, answer) => html`<div class="stack">
      <p class=${order.state === 'refused' ? 'banner down' : 'banner limited'}>${stateOf(order)}</p>
      <p>${names.slice(0, 8).join(t('、', ', '))}${names.length > 8 ? '…' : ''}</p>
      <div class="choices">
        ${actions.map(([text, act]) => html`<button type="button" onClick=${once(() => answer(act))}>${text}</button>`)}
      </div>
    </div>`,
  })
}

const Row = ({ of, choose }) => html`<button type="button" onClick=${() => choose(of)}>
  <span>
    <b>${payerOf(of)}</b>
    <small>${whenAndWho(of)}</small>
    <small>${stateOf(of)}</small>
  </span>
  <b>${money(of.payable)}</b>
</button>`

/* The list comes back after each order, until it is empty or the employee leaves it. */
async function showQueue() {
  let error
  while (employee.value) {
    const [{ orders }] = await Promise.all([call('GET', '/queued-orders'), readSession()])
    if (orders.length === 0) break
    const order = await ask({
      title: () => t('离线收单', 'Queued orders'),
      error,
      body: (_, answer) => html`<div class="choices list queued">
        ${orders.map(one => html`<${Row} of=${one} choose=${answer} />`)}
      </div>`,
    })
    if (!order) return
    const act = await chooseAction(order)
    error = await act?.(order).then(() => undefined, refusal)
  }
  if (error) throw error
}

export function QueueBanner() {
  const { queued } = health.value
  if (!employee.value || !(queued?.count > 0)) return null
  return html`<p class=${`banner with-action queued ${queued.refused > 0 ? 'down' : 'limited'}`}>
    <span>${queueInWords(queued)}</span>
    <${Button} text=${t('查看', 'Show them')} kind="link" act=${() => showQueue().catch(warn)} />
  </p>`
}
