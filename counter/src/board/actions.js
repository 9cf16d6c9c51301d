// What an employee does to one online order: start it, report it ready, hand it over, cancel it, or serve it unpaid.
import { call, mistake, refusal } from '../api.js'
import { withApproval } from '../parts/approval.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { announceToBar, cancelAtBar, isBarByHost, reprintForBar } from '../print/bar.js'
import { barRows } from '../print/pickup.js'
import { canPrint, isFirstTime, print, printing } from '../print/print.js'
import { employee, session } from '../session.js'
import { html, money, t, watch } from '../shared.js'
import { readBell } from './bell.js'
import { awaitsStart, board, listOf, pickupNo, readBoard, slipOf, timeInWords } from './orders.js'

const CHANGED = mistake(
  '这一单已由其他收银台处理，或已被顾客取消。',
  'Another lane has handled this order, or the customer has cancelled it.',
)

export const canPrintSlips = () => isBarByHost() || canPrint()

/* A browser's printing opens a dialog for each slip, so there the cashier must choose it. */
export const printsSlips = () => canPrintSlips() && (printing.online ?? isBarByHost())

async function send(order, act, about, fields) {
  const post = approval => call('POST', `/online-orders/${order.number}/${act}`, { ...fields, approval })
  try {
    return await withApproval(post, about && (() => `${about()} · ${pickupNo(order)}`))
  } catch (error) {
    throw error.code === 'order_conflict' ? CHANGED : error
  } finally {
    await readBoard().catch(refusal)
    readBell()
  }
}

/* The numbers of the orders that this page has tried to start. The board says whether this lane has won (OD5), so the
 * slip also prints after a lost answer. */
const starting = new Set()
watch(
  () => employee.value?.staff,
  () => starting.clear(),
)

function printStarted(order) {
  const slip = slipOf(order)
  announceToBar(slip, [[order.number, slip.lines]])
  if (!isBarByHost() && isFirstTime([order.number])) print(() => barRows(slip))
}

watch(board, now => {
  for (const order of now?.orders ?? []) {
    if (awaitsStart(order) || !starting.delete(order.number)) continue
    if (order.state === 'preparing' && order.started_lane === session.value.lane && printsSlips()) printStarted(order)
  }
})

const takeRisk = (title, why) =>
  ask({
    title,
    action: () => t('由本店承担风险', "At the store's risk"),
    isRisky: true,
    body: () => html`<p class="banner down">${why()}</p>`,
  })

const confirmEarly = order =>
  ask({
    title: () => t(`提前制作 ${pickupNo(order)}？`, `Start ${pickupNo(order)} early?`),
    action: () => t('开始制作', 'Start'),
    body() {
      const time = timeInWords(order.pickup_ms)
      return html`<p>
        ${t(`这一单预订 ${time} 取。开始制作后，顾客不能自行取消。`, `It is for ${time}. The customer cannot cancel it afterwards.`)}
      </p>`
    },
  })

/* OD4 */
export const isConfirmed = order => order.is_booked || order.is_inherited

export async function start(order) {
  const about = () => t('总部入账前先行制作', 'Start before HQ has booked it')
  const why = () =>
    t(
      '总部尚未确认这一单。如果此时主机损坏，顾客会收到退款，做好的商品由本店承担。需要店长权限。',
      'HQ has not confirmed this order. If the host is lost now, the customer gets the money back, and the store ' +
        'loses the goods. This needs a manager.',
    )
  if (!isConfirmed(order) && !(await takeRisk(about, why))) return
  if (listOf(order) === 'later' && !(await confirmEarly(order))) return
  starting.add(order.number)
  await send(order, 'start', about)
}

export async function serve(order) {
  const about = () => t('付款结果未到，先行出单', 'Serve without a payment result')
  const why = () =>
    t(
      '本店没有收到这一单的付款结果。请核对顾客手机上的扣款记录；如果实际未付款，损失由本店承担。需要店长权限。',
      "The store has no result of this payment. Check the charge on the customer's phone: if they have not paid, " +
        'the store bears the loss. This needs a manager.',
    )
  if (await takeRisk(about, why)) await send(order, 'serve', about)
}

export const reportReady = order => send(order, 'ready')

export const handOver = order => send(order, 'collect')

export const REASONS = {
  sold_out: () => t('商品售罄', 'Sold out'),
  too_busy: () => t('门店繁忙', 'Too busy'),
  closing: () => t('即将打烊', 'Closing soon'),
  asked: () => t('顾客要求取消', 'The customer has asked'),
  by_store: () => t('其他原因', 'Another reason'),
}

async function cancel(order, offersLines) {
  const left = money(order.payable - (order.refunded ?? 0))
  const about = () =>
    order.is_gift ? t('取消兑换', 'Cancel the gift') : t(`取消并退款 ${left}`, `Cancel, refund ${left}`)
  const lines = () => t('只缺部分商品？部分退款', 'Only some lines? Refund those')
  const choice = (form, reason) =>
    html`<button type="button" aria-pressed=${form.reason === reason} onClick=${() => (form.reason = reason)}>
      ${REASONS[reason]()}
    </button>`
  const reason = await ask({
    title: () => t(`取消 ${pickupNo(order)}？`, `Cancel ${pickupNo(order)}?`),
    action: about,
    isRisky: true,
    body: (form, answer) => html`<div class="stack">
      <p>${t('款项和积分原路退回，顾客会看到原因。', 'Money and points go back, and the customer sees the reason.')}</p>
      <div class="choices">${Object.keys(REASONS).map(one => choice(form, one))}</div>
      ${offersLines && html`<${Button} text=${lines()} kind="link" act=${() => answer('lines')} />`}
    </div>`,
    submit(form) {
      if (!form.reason) throw mistake('请选择原因。', 'Choose a reason.')
      return form.reason
    },
  })
  if (reason === 'lines') openReceipt(order)
  if (!REASONS[reason]) return
  await send(order, 'cancel', about, { reason })
  const isAtBar = order.state === 'preparing' && order.started_lane
  if (isAtBar && printsSlips()) cancelAtBar(order.number, slipOf(order))
}

export function openReceipt({ txn }) {
  location.hash = `#/orders?txn=${txn}`
}

/* A single line may be all that the store lacks, so the dialog leads to its refund too. */
export const decline = order => cancel(order, !order.is_gift)

/* Offers what the order's main button does not do. */
export async function showMore(order) {
  const choices = () =>
    [
      order.is_inherited &&
        awaitsStart(order) && [t('已经做好，通知取餐', 'It is made already: report it ready'), reportReady],
      canPrintSlips() && [t('补打制作单', 'Print the bar slip again'), () => reprintForBar(slipOf(order))],
      [order.is_gift ? t('查看小票', 'Open the receipt') : t('部分退款', 'Refund single lines'), openReceipt],
      [t('取消整单', 'Cancel the whole order'), cancel],
    ].filter(Boolean)
  const act = await ask({
    title: () => pickupNo(order),
    body: (_, answer) => html`<div class="choices list">
      ${choices().map(([text, act]) => html`<button type="button" onClick=${() => answer(act)}>${text}</button>`)}
    </div>`,
  })
  await act?.(order)
}
