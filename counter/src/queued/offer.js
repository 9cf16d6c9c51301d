// Offers at Payment to queue a sale whose card cannot pay here now, and submits it (SF1, SF2).
import { call, isHostDown, refusal } from '../api.js'
import { codeForSale, isMemberCode } from '../members/member-code.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { askPin, changesInWords, entry } from '../sell/checkout.js'
import { packageToOffer } from '../sell/entitlements.js'
import { isCardLimited } from '../sell/plan.js'
import { bodyOf, draft, isWalkIn, maySpend, sale, slot } from '../sell/sale.js'
import { ordersOf } from '../sell/visit.js'
import { health, isOffline, readSession } from '../session.js'
import { html, money, t } from '../shared.js'

/* The ways to name the payer, as fields of a sale. Without a card, the member needs a PIN or a member code. */
function candidates() {
  if (isWalkIn()) return sale.unknownCodes.map(code => ({ card_no: code }))
  const { account } = draft()
  const shown = sale.cardNo ?? codeForSale(account)
  return maySpend() ? [shown ? { card_no: shown } : { account }] : []
}

/* The end of the card's number; undefined without a card. A member code ends in a tag, which must not be shown. */
const endOf = ({ card_no: shown }) => (shown && !isMemberCode(shown) ? shown.slice(-4) : undefined)

function nameOf(payer) {
  if (endOf(payer)) return `${t('卡号', 'Card')} …${endOf(payer)}`
  return (!isWalkIn() && sale.member?.member?.name) || t('会员码', 'Member code')
}

/* An article that the catalog lacks looks like an unknown card. So the page never guesses among several codes. */
function choosePayer(payers) {
  if (payers.length === 1) return payers[0]
  return ask({
    title: () => t('哪个是会员卡号？', 'Which of these is the card?'),
    body: (_, answer) => html`<div class="choices list">
      ${payers.map(payer => html`<button type="button" onClick=${() => answer(payer)}>${nameOf(payer)}</button>`)}
    </div>`,
    scan: (_, text) => payers.find(payer => payer.card_no === text),
  })
}

function isOffered() {
  if (!health.value.queued?.enabled || candidates().length === 0 || sale.tender || sale.searches.length > 0)
    return false
  if (draft().extras.length > 0 || draft().received.length > 0 || !(sale.plan?.due > 0) || packageToOffer())
    return false
  return isOffline() || isCardLimited() || sale.wasOutOfReach
}

const risk = () =>
  t(
    '现在无法扣款，恢复联网后自动扣款。如果届时余额不足、密码错误或卡已挂失，损失由本店承担。',
    'The card is charged later. If it has too little or is blocked, or the PIN was wrong, this store bears the loss.',
  )

/* Resolves to `{hasPin}`, or to undefined if the cashier goes back. Only the customer knows that of an unknown card. */
function askToQueue(payer, payable, earlier) {
  const isUnknownCard = isWalkIn() && Boolean(endOf(payer))
  const choices = answer => html`<div class="choices list">
    <p>${t('本店查不到此卡。请核对实体卡，并询问顾客：', 'This store does not know the card. Look at it, and ask:')}</p>
    <button type="button" onClick=${() => answer({ hasPin: true })}>${t('此卡有密码', 'It has a PIN')}</button>
    <button type="button" onClick=${() => answer({ hasPin: false })}>${t('此卡没有密码', 'It has no PIN')}</button>
  </div>`
  const again = () =>
    t(
      '此卡号已有一笔相同金额的离线收单，请确认这是新的一单。',
      'This amount is already queued for such a card. Make sure that this is another purchase.',
    )
  return ask({
    title: () => t(`离线收单 ${money(payable)}？`, `Queue ${money(payable)}?`),
    action: !isUnknownCard && (() => t('确认收单', 'Queue it')),
    isRisky: Boolean(earlier),
    body: (_, answer) => html`<div class="stack">
      <p><b>${nameOf(payer)}</b></p>
      <p class="banner limited">${risk()}</p>
      ${earlier && html`<p class="banner down">${again()}</p>`}
      ${isUnknownCard && choices(answer)}
    </div>`,
    submit: () => ({ hasPin: !isMemberCode(payer.card_no) && sale.member?.has_pin }),
  })
}

const isOf = (order, payer) =>
  endOf(payer) ? order.card?.slice(-4) === endOf(payer) : !isWalkIn() && order.account === draft().account

/* The price is asked anew, because Payment shows that of another tender, or of a walk-in sale. */
async function submit() {
  const [{ order }, data] = [slot, draft()]
  const payer = await choosePayer(candidates())
  if (!payer) return
  const [goods] = ordersOf(data)
  const body = { ...bodyOf(goods), walk_in: undefined, card_no: undefined, account: undefined, ...payer, queue: true }
  const [quote, { orders }] = await Promise.all([call('POST', '/quotes', body), call('GET', '/queued-orders')])
  const earlier = orders.find(one => one.payable === quote.payable && isOf(one, payer))
  const chosen = await askToQueue(payer, quote.payable, earlier)
  const what = () => t('离线收单，风险由本店承担', 'Queued at this store’s risk')
  const about = () => `${what()} · ${nameOf(payer)} · ${changesInWords({ ...goods, quote })}`

  async function send(hasPin) {
    const pin = hasPin ? await askPin() : undefined
    if ((hasPin && !pin) || slot.order !== order || order.phase !== 'open' || order.data !== data) return
    data.payable = quote.payable
    data.missed = data.missed.filter(({ end }) => end !== endOf(payer))
    await slot.submit({ ...body, pin, expected_payable: quote.payable }, about)
    readSession()
  }

  if (!chosen) return
  // A member code may be too old, or over its limit.
  await send(chosen.hasPin).catch(error =>
    error.code === 'pin_required' && !chosen.hasPin ? send(true) : Promise.reject(error),
  )
}

export async function queueSale() {
  if (!isOffered() || entry.isBusy || isHostDown.value) return
  Object.assign(entry, { isBusy: true, error: null })
  try {
    await submit()
  } catch (error) {
    entry.error = refusal(error)
  } finally {
    entry.isBusy = false
  }
}

export function QueueOffer() {
  if (!isOffered()) return null
  const text = t('离线收单：稍后从卡内扣款', 'Queue: charge the card later')
  return html`<${Button} text=${text} kind="queue" shortcut="F7" disabled=${entry.isBusy} act=${queueSale} />`
}
