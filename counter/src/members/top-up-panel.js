// Draws the top-up. top-up.js has what it does.
import { isHostDown } from '../api.js'
import { nameOf } from '../catalog.js'
import { Button, Field, Key, Keypad, tendersInWords } from '../parts/controls.js'
import { Refusal, warn } from '../parts/notice.js'
import { LastPayment, RecordOnly, ScanHint, Waiting, awaitingScan, voidPending } from '../payments/state.js'
import { canCollect, isWallet, pendingOf, tenderName } from '../payments/wallets.js'
import { printOrder } from '../print/print.js'
import { Figure } from '../sell/cart.js'
import { handBackInWords } from '../sell/held.js'
import { referenceLabel } from '../sell/payment.js'
import { valueOf } from '../sell/sale.js'
import { shortMoney } from '../sell/tiles.js'
import { session } from '../session.js'
import { count, html, money, t, watch } from '../shared.js'
import { TenderChoices, TextField, tenderKeys } from './forms.js'
import { shown } from './member.js'
import { Done, Unfinished, askDiscard, doneKeys } from './outcome.js'
import {
  amount,
  amountField,
  awaitsScan,
  awaitsSteps,
  choose,
  chooseStep,
  confirm,
  dismiss,
  entry,
  isConfirmed,
  isUnused,
  leave,
  moveStep,
  outcome,
  recordOnly,
  slot,
  takeScan,
  tenders,
  toggleDeposit,
} from './top-up.js'

const chooseTender = tender => choose({ tender, reference: '' })

/* What a top-up gives besides money. */
function extras({ tier, points }) {
  const kept = tier === shown.member?.tier || shown.member?.other_tiers?.includes(tier)
  const tierWords =
    tier &&
    (kept
      ? t(`续${nameOf('tier', tier)}`, `Keeps ${nameOf('tier', tier)}`)
      : t(`升${nameOf('tier', tier)}`, nameOf('tier', tier)))
  return [tierWords, points > 0 && t(`${count(points)} 积分`, `${count(points)} points`)].filter(Boolean).join(' + ')
}

function Step({ step }) {
  const { bonus } = step.gives
  return html`<button type="button" aria-pressed=${step.paid === amount()} onClick=${() => chooseStep(step)}>
    <b>${shortMoney(step.paid)}</b>
    ${bonus > 0 && html`<span class="bonus">${t(`送 ${shortMoney(bonus)}`, `+ ${shortMoney(bonus)}`)}</span>`}
    <small>${extras(step.gives)}</small>
  </button>`
}

function Amounts() {
  const steps = entry.steps ?? []
  const name = steps.length > 0 ? t('或输入金额（元）', 'Or an amount (yuan)') : t('金额（元）', 'Amount (yuan)')
  return html`<div class="stack">
    <div class=${['choices steps', { awaited: awaitsSteps() }]}>
      ${steps.map(step => html`<${Step} key=${step.paid} step=${step} />`)}
      <div key="other" class="other" onPointerdown=${() => (entry.hasKeypad = true)}>
        <${Field} form=${entry} name="amount" label=${name} />
      </div>
    </div>
    ${(entry.hasKeypad || entry.steps?.length === 0) && html`<${Keypad} form=${entry} name="amount" hasPoint />`}
  </div>`
}

const Deposit = () => html`<div class="chips">
  <button type="button" aria-pressed=${entry.isDeposit} onClick=${toggleDeposit}>
    <span>${t('定金（无赠送）', 'Deposit (no bonus)')}</span>
    <${Key} name="F9" />
  </button>
</div>`

function Staff() {
  const toggle = ({ staff }) => choose({ staff: entry.staff === staff ? null : staff })
  return html`<div class="stack">
    <p class="due">${t('业绩归属', 'Credited to')}</p>
    <div class="chips">
      ${session.value.staff.map(
        one => html`<button type="button" aria-pressed=${entry.staff === one.staff} onClick=${() => toggle(one)}>
          ${one.name}
        </button>`,
      )}
    </div>
  </div>`
}

function Sum() {
  const { paid, gives, bonus_expires: until, balance_after: after } = outcome() || {}
  const before = entry.quote?.balance ?? shown.member?.balance
  const bonus = until ? t(`赠送（${until} 到期）`, `Bonus (until ${until})`) : t('赠送', 'Bonus')
  return html`<div class="sum" role="status">
    <dl>
      <${Figure} name=${t('现有余额', 'Balance')} value=${money(before && valueOf(before))} />
      <${Figure} name=${t('本次充值', 'Top-up')} value=${money(paid)} />
      <${Figure} kind="bonus" name=${bonus} value=${money(gives?.bonus)} />
      <${Figure} kind="after" name=${t('充值后余额', 'New balance')} value=${money(after && valueOf(after))} />
    </dl>
    ${gives && extras(gives) && html`<p class="bonus">${t('另享：', 'Also: ')}${extras(gives)}</p>`}
  </div>`
}

function Form() {
  const paid = money(amount())
  const received = amount() ? t(`已收到 ${paid}，确认充值`, `${paid} received: top up`) : t('确认充值', 'Top up')
  const text = awaitsScan() && !canCollect(entry.reference) ? awaitingScan() : received
  const reference = referenceLabel(entry.tender)
  const hasReference = entry.tender && entry.tender !== 'cash'
  return html`<section class="panel payment top-up" aria-busy=${entry.isBusy || !entry.steps}>
    <header>
      <h2>${t('充值', 'Top-up')}</h2>
      <${Deposit} />
      <${Button} text=${t('返回', 'Back')} kind="link" shortcut="Esc" act=${() => leave().catch(warn)} />
    </header>
    ${!entry.isBusy && html`<${LastPayment} order=${slot.order} />`}
    <div class="contents">
      <${Amounts} />
      <div class="stack">
        <p class="due">${t('收款方式', 'Paid by')}</p>
        <${TenderChoices} chosen=${entry.tender} choose=${chooseTender} />
        <${ScanHint} />
        ${hasReference && html`<${TextField} form=${entry} name="reference" label=${reference} />`}
        <${RecordOnly} tender=${entry.tender} act=${recordOnly} />
      </div>
      <${Staff} />
    </div>
    <${Sum} />
    <${Refusal} of=${entry.error} />
    <${Button} text=${text} kind="primary" shortcut="Enter" disabled=${isHostDown.value} act=${confirm} />
  </section>`
}

/* A second tab may have confirmed other money for the same order. */
const booked = () => tenders().find(one => one.amount === slot.order.result.gives.principal)

function print(options) {
  const { result, data } = slot.order
  const member = shown.member?.account === data.account ? shown.member : undefined
  const paid = booked() ? [booked()] : []
  return printOrder({ ...result, tenders: paid, staff: data.staff ?? undefined }, { ...options, member })
}
watch(
  () => slot.order.result,
  result => result && print(),
)

function Paid() {
  const { result, data } = slot.order
  const { gives, balance, txn } = result
  const surplus = data.received.filter(one => one !== booked())
  return html`<${Done}
    title=${data.isDeposit ? t('定金已存入卡内', 'The deposit is on the card') : t('充值成功', 'Topped up')}
    figure=${money(gives.principal)}
    figures=${[
      isWallet(booked()?.type) && [tenderName(booked()), money(booked().amount)],
      [t('赠送', 'Bonus'), money(gives.bonus)],
      gives.points > 0 && [t('赠送积分', 'Points'), '+' + count(gives.points)],
      gives.tier && [t('会员等级', 'Tier'), nameOf('tier', gives.tier)],
      [t('卡内余额', 'Balance'), money(valueOf(balance))],
      [t('小票号', 'Receipt'), txn],
    ]}
    more=${surplus.length > 0 && html`<p class="banner down" role="alert">${handBackInWords(surplus)}</p>`}
    print=${print}
    next=${data.isInSale ? t('继续收银', 'Back to the sale') : null}
    act=${dismiss}
  />`
}

async function discard() {
  const { order } = slot
  const isAgreed = await askDiscard(() => handBackInWords(order.data.received))
  if (isAgreed && slot.order === order && order.phase !== 'done') await leave()
}

function View() {
  const { order } = slot
  if (order.phase === 'done') return html`<${Paid} />`
  if (pendingOf(order)) return html`<${Waiting} of=${slot} />`
  if (!isConfirmed()) return html`<${Form} />`
  return html`<${Unfinished}
    order=${order}
    title=${t('尚未充值', 'Not topped up yet')}
    figure=${money(order.data.payable)}
    note=${t('已收，请勿重复收取：', 'Received; do not collect it again: ') + tendersInWords(order.data.received)}
    error=${entry.error}
    isBusy=${entry.isBusy}
    retry=${confirm}
    discard=${discard}
  />`
}

function keys() {
  if (slot.order.phase === 'done') return doneKeys(dismiss, print)
  if (pendingOf(slot.order)) return { Escape: () => voidPending(slot) }
  if (isConfirmed()) return {}
  const isWriting = document.activeElement.name === 'reference'
  return {
    ...tenderKeys(chooseTender),
    ...(!isWriting && { ArrowLeft: () => moveStep(-1), ArrowRight: () => moveStep(1) }),
    F9: toggleDeposit,
    Enter: confirm,
    Escape: () => leave().catch(warn),
  }
}

/* As the Members screen takes it. A scan dismisses no result here, since the cashier may have to return to a sale. */
export const topUpPanel = {
  slot,
  view: View,
  keys,
  isUnused,
  scan: takeScan,
  field: amountField,
  name: ({ payable }) => `${t('充值', 'Top-up')} ${payable ? money(payable) : ''}`,
}
