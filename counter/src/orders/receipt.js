// Draws the open receipt, with what can be refunded of it.
import { clock, isHostDown } from '../api.js'
import { lineName } from '../catalog.js'
import { Button, Key, once } from '../parts/controls.js'
import { Refusal, warn } from '../parts/notice.js'
import { creditInWords } from '../parts/staff.js'
import { qtyInWords } from '../parts/weight.js'
import { health, staffName } from '../session.js'
import { codesOf, count, html, money, pieces, t, word } from '../shared.js'
import { canCancel, cancel, enterAmount, refund } from './actions.js'
import { PayerRefunds } from './payer.js'
import { Payout, figuresOf } from './payout.js'
import { barSlip, reprint, reprintBarSlip } from './printing.js'
import {
  PIECE,
  canRefund,
  choose,
  comingQty,
  draft,
  edit,
  hasChoice,
  isInDoubt,
  isOwn,
  isTopUp,
  open,
  opened,
  outcome,
  returnable,
  returnsStocked,
  servicesApart,
  slot,
  step,
  unsettled,
} from './refund.js'
import { amountInWords, customerName, kindName, kindOf, onlineName, subjectName, tenderWord } from './words.js'

export const close = () => open(null).catch(warn)

/* The package or membership that the receipt has sold, as the account has it now. */
function held() {
  const { packages = [], memberships = [] } = opened.member ?? {}
  return [...packages, ...memberships].find(one => one.txn === opened.txn)
}

/* The receipt of an imported package does not say that it is one. */
const kind = () => (held()?.package ? 'package' : kindOf(opened.receipt))

const isLeft = receipt =>
  canRefund(receipt) &&
  (isTopUp(receipt) || receipt.refunded < receipt.amount || returnable(receipt).some(one => one.returned_qty < one.qty))

const isPrintable = ({ txn, order_no: no }) => Boolean(no) && isOwn(txn)
const mayRefund = () => isLeft(opened.receipt) && !unsettled(opened.txn) && !isInDoubt()
const takesAmount = () => mayRefund() && ['sale', 'membership'].includes(kind())
const hasCause = () => hasChoice() && !['sale', 'use'].includes(kind())
const mayGoToCard = () =>
  !isTopUp(opened.receipt) &&
  opened.receipt.account &&
  (draft().toCard || opened.quote?.paid_out.length > 0 || opened.quote?.refunded_to_payer)

const hasServicesFirst = () => servicesApart(opened.receipt).length > 0
const isAllChosen = () => (hasServicesFirst() ? draft().lines.length > 0 : draft().isAll)

function chooseAll() {
  if (isAllChosen()) return choose({})
  return choose(hasServicesFirst() ? { lines: servicesApart(opened.receipt) } : { isAll: true })
}

const toggleCard = () => edit({ toCard: !draft().toCard })
const toggleStock = () => edit({ isNotRestocked: !draft().isNotRestocked })
const toggleCause = () => edit({ cause: draft().cause === 'customer' ? 'merchant' : 'customer' })

const confirmReceipt = () => (opened.isConfirmed = true)
const openOther = () => open((opened.receipt ?? opened.error).other_txn).catch(warn)

export function receiptKeys() {
  if (isInDoubt())
    return {
      F10: isPrintable(opened.receipt) && reprint,
      F2: confirmReceipt,
      F3: opened.receipt.other_txn && openOther,
    }
  const last = returnable(opened.receipt).length - 1
  const move = by => () => (opened.line = Math.max(0, Math.min(last, opened.line + by)))
  const onLines = {
    ArrowLeft: move(-1),
    ArrowRight: move(1),
    '+': () => step(opened.line, 1),
    '-': () => step(opened.line, -1),
  }
  return {
    ...(hasChoice() && { ArrowUp: move(-1), ArrowDown: move(1), Enter: refund }),
    ...(mayRefund() && { '*': chooseAll, ...(last >= 0 && onLines) }),
    F10: isPrintable(opened.receipt) && reprint,
    F2: takesAmount() && enterAmount,
    F3: hasCause() ? toggleCause : returnsStocked() && toggleStock,
    F4: mayGoToCard() && toggleCard,
    Delete: cancel,
  }
}

function Head({ receipt }) {
  const { at, business_day: day, operator, approved_by: approver } = receipt
  const facts = [
    at && (day === health.value.business_day ? clock(at) : `${at.slice(0, 10)} ${clock(at)}`),
    customerName(receipt),
    onlineName(receipt),
    operator && t(`收银 ${staffName(operator)}`, `Cashier ${staffName(operator)}`),
    approver && t(`授权 ${staffName(approver)}`, `Approved by ${staffName(approver)}`),
  ]
  return html`<header>
    <div>
      <h2>${receipt.txn}</h2>
      <small>${facts.filter(Boolean).join(' · ')}</small>
    </div>
    ${isPrintable(receipt) && html`<${Button} text=${t('补打', 'Reprint')} shortcut="F10" act=${reprint} />`}
    ${barSlip.value && html`<${Button} text=${t('制作单', 'Bar slip')} act=${reprintBarSlip} />`}
    <button type="button" class="close" aria-label=${t('关闭小票', 'Close the receipt')} onClick=${close}>×</button>
  </header>`
}

function Line({ line, at }) {
  const name = line.sku ? lineName(line) : subjectName(opened.receipt)
  const [back, left] = [pieces(line.returned_qty, line.unit), line.qty - line.returned_qty]
  const chosen = comingQty(line) / PIECE
  const isChanged = !line.is_day_price && line.catalog_amount !== undefined && line.catalog_amount !== line.amount
  const facts = [
    line.sku && t(`实付 ${money(line.net)}`, `Paid ${money(line.net)}`),
    line.staff && creditInWords(line),
    isChanged && t(`已改价，原价 ${money(line.catalog_amount)}`, `price changed from ${money(line.catalog_amount)}`),
    line.is_day_price && t('今日价', 'day price'),
    line.included && t(`付费会员已含 ${line.included.pieces} 次`, `${line.included.pieces} included`),
    line.returned_qty > 0 && t(`已退 ${back}`, `${back} returned`),
  ]
  const button = (by, sign, text) =>
    html`<button type="button" aria-label=${`${text} ${name}`} onClick=${() => step(at, by)}>${sign}</button>`
  const steps = html`<span class="pieces">
    ${button(-1, '−', t('少退', 'Return fewer:'))}
    <span>${chosen} / ${pieces(left, line.unit)}</span>
    ${button(1, '+', t('多退', 'Return more:'))}
  </span>`
  return html`<li class=${{ selected: mayRefund() && at === opened.line, chosen: chosen > 0, option: line.option }}>
    <p class="what">
      <span class="name">${name}</span>
      <small>${facts.filter(Boolean).join(' · ')}</small>
    </p>
    ${mayRefund() && left > 0 ? steps : html`<span class="pieces">${qtyInWords(line.qty, line.unit)}</span>`}
  </li>`
}

const link = txn => html`<${Button} text=${txn} kind="link" act=${() => open(txn).catch(warn)} />`

const wayOf = tender => (tender.refunded_to_payer ? t('（原路退回）', ' (back to the payer)') : '')

function Facts({ receipt }) {
  const { name = subjectName(receipt), uses, uses_left: left, first_day: first, last_day: last } = held() ?? {}
  const taken = opened.quote?.uses_taken ?? uses - left
  const figures = [
    [name ?? kindName(receipt), amountInWords(receipt), 'handed'],
    ...receipt.tenders.map(one => [tenderWord(receipt, one) + wayOf(one), money(one.amount)]),
    taken >= 0 && [t('已用次数', 'Uses taken'), `${count(taken)} / ${count(uses ?? receipt.uses)}`],
    receipt.staff && !receipt.lines?.length && [t('员工', 'Employee'), creditInWords(receipt)],
    receipt.restock === false && [t('商品', 'Goods'), t('未退回库存', 'Not restocked')],
    first && [t('有效期', 'Period'), last < first ? t('已退订', 'Cancelled') : `${first} – ${last}`],
    receipt.refunded > 0 && [t('已办退款', 'Refunded so far'), money(receipt.refunded), 'off'],
    receipt.of && [t('原小票', 'Original receipt'), link(receipt.of)],
    receipt.cancel_txn && [t('已撤销', 'Cancelled by'), link(receipt.cancel_txn)],
  ]
  return html`<dl class="figures">${figuresOf(figures)}</dl>`
}

function ToPayer({ receipt: { txn, tenders, refunded, state, elsewhere } }) {
  const returned = tenders.filter(one => one.refunded_to_payer)
  if (returned.length > 0) return html`<${PayerRefunds} tenders=${returned} txn=${txn} />`
  const mayHaveRefund = refunded > 0 || state === 'cancelled' || elsewhere
  return mayHaveRefund ? html`<${PayerRefunds} tenders=${tenders} stage=${refunded} />` : null
}

function allInWords() {
  if (hasServicesFirst()) return t('先退服务项目', 'The services first')
  if (kind() === 'package') return t('退次卡', 'Cancel the package')
  if (kind() === 'membership') return t('退付费会员', 'Cancel the membership')
  if (kind() === 'use') return t('全部退回', 'Undo all uses')
  return isTopUp(opened.receipt) ? t('退还卡内余款', 'Pay back what is left') : t('全部退', 'All of it')
}

const Toggle = ({ text, shortcut, isOn, act }) => html`<button type="button" aria-pressed=${isOn} onClick=${once(act)}>
  <span>${text}</span>
  ${shortcut && html`<${Key} name=${shortcut} />`}
</button>`

function StockChoice() {
  const button = (text, isNotRestocked) => {
    const isOn = draft().isNotRestocked === isNotRestocked
    return html`<${Toggle} text=${text} shortcut=${!isOn && 'F3'} isOn=${isOn} act=${() => edit({ isNotRestocked })} />`
  }
  return html`<div class="choices">
    ${button(t('退回库存', 'Back into stock'), false)}
    ${button(t('不退回库存', 'Not into stock'), true)}
  </div>`
}

function Choices() {
  const { amount, toCard, cause } = draft()
  const byCause = opened.quote?.by_cause
  const causeButton = id =>
    html`<${Toggle}
      text=${[word('refund_cause', id), byCause && html`<b>${money(byCause[id])}</b>`]}
      shortcut=${id !== cause && 'F3'}
      isOn=${id === cause}
      act=${() => edit({ cause: id })}
    />`
  const byAmount = { text: t('按金额', 'An amount'), isOn: amount !== null, act: enterAmount }
  const ontoCard = { text: t('退到卡上', 'Onto the card'), isOn: toCard, act: toggleCard }
  return html`<div class="stack">
    <div class="choices">
      <${Toggle} text=${allInWords()} shortcut="*" isOn=${isAllChosen()} act=${chooseAll} />
      ${takesAmount() && html`<${Toggle} shortcut="F2" ...${byAmount} />`}
      ${mayGoToCard() && html`<${Toggle} shortcut="F4" ...${ontoCard} />`}
    </div>
    ${hasCause() && html`<div class="choices causes">${codesOf('refund_cause').map(causeButton)}</div>`}
    ${returnsStocked() && html`<${StockChoice} />`}
  </div>`
}

/* What else customer and cashier must know before the refund. */
function consequence() {
  if (hasServicesFirst() && isAllChosen())
    return t(
      '其他门店的服务项目和商品须分两次退。这笔退完后，再选“全部退”退商品。',
      'Another store\'s services and goods need two refunds. After this one, choose "All of it" for the goods.',
    )
  if (draft().amount !== null && returnable(opened.receipt).some(line => line.stocked))
    return t('按金额退款，商品不退回库存。', 'A refund of an amount returns no goods to stock.')
  if (kind() === 'package') return t('已用次数所得的积分保留。', 'The points of the uses taken stay with the member.')
  if (kind() !== 'membership') return ''
  if (opened.quote.membership_goes_on)
    return t(
      '按此金额退款属于补偿，须店长授权；会员权益和自动续费都不会终止。如需终止，请选“退付费会员”。',
      'The membership goes on, and so does its renewal: this amount is a gesture, which needs a manager. ' +
        'To end it, choose "Cancel the membership".',
    )
  const { saved } = opened.quote
  if (saved && draft().amount === null)
    return t(
      `会员权益立即终止。会员已享受优惠 ${money(saved)}，与已开始天数的费用按较高的一项扣除。`,
      `The benefits end at once. The refund keeps the ${money(saved)} that the member has saved, or the price of ` +
        'the days that have begun, whichever is more.',
    )
  return t(
    '会员权益立即终止，其余积分保留。未另输金额时，只退尚未开始的天数。',
    'The benefits end at once, and other points stay. Unless you enter an amount, the days that have not begun ' +
      'are refunded.',
  )
}

function Unsettled({ of }) {
  const words = t(
    `${of.lane} 号收银台正在处理这张小票的退款，请勿重复退款。`,
    `Lane ${of.lane} has a refund of this receipt in progress. Do not refund it again.`,
  )
  return html`<div class="banner limited stack" role="status">
    <span>${words}</span>
    <${Button} text=${t('在本机继续', 'Resume it here')} act=${() => slot.resume(of).catch(warn)} />
  </div>`
}

function Doubt({ receipt }) {
  const words = t(
    '可能还有一张小票也是这个号。请先与顾客的小票核对时间、金额和商品。',
    "Another receipt may have this number too. First compare time, amount and articles with the customer's.",
  )
  const advice = t(
    '如果不一致，请在售出门店按会员卡或营业日查找。',
    'If they differ, search by card or by day in the store that sold.',
  )
  const other = { text: t('不是，看另一张', 'No, show the other one'), shortcut: 'F3', act: openOther }
  return html`<footer class="stack">
    <p class="banner limited" role="status">${words}</p>
    <${Button} text=${t('一致，就是这一张', 'Yes, this is it')} shortcut="F2" act=${confirmReceipt} />
    ${receipt.other_txn ? html`<${Button} ...${other} />` : html`<p class="hint">${advice}</p>`}
  </footer>`
}

function Foot({ receipt }) {
  const quote = hasChoice() && outcome()
  const other = unsettled(receipt.txn)
  const emphasis = quote?.membership_goes_on ? 'banner limited' : 'hint'
  const isStopped = !quote || opened.isBusy || isHostDown.value
  const confirm = html`<button type="button" class="button danger charge" disabled=${isStopped} onClick=${once(refund)}>
    <span>${kind() === 'use' ? t('退回次数', 'Undo') : t('退款', 'Refund')}</span>
    <${Key} name="Enter" />
    ${quote && kind() !== 'use' && html`<b>${money(quote.amount)}</b>`}
  </button>`
  const undo = { text: t('撤销这一单', 'Cancel this order'), shortcut: 'Delete', disabled: opened.isBusy, act: cancel }
  return html`<footer class="stack" aria-busy=${hasChoice() && !opened.quote && !opened.error}>
    ${other && html`<${Unsettled} of=${other} />`}
    ${mayRefund() && html`<${Choices} />`}
    ${quote && html`<${Payout} of=${quote} />`}
    ${quote && consequence() && html`<p class=${emphasis}>${consequence()}</p>`}
    <${Refusal} of=${opened.error} />
    ${hasChoice() && !other && confirm}
    ${!hasChoice() && !other && canCancel(receipt) && html`<${Button} ...${undo} />`}
  </footer>`
}

function Missing() {
  if (!opened.txn)
    return html`<p class="empty">${t('选择一单，或扫小票、会员卡。', "Choose an order, or scan a receipt or a member's card.")}</p>`
  const other = t('在原主机的小票中查找', "Search the earlier host's receipts")
  return html`<div class="empty stack" aria-busy=${!opened.error}>
    <h2>${opened.txn}</h2>
    <${Refusal} of=${opened.error} />
    ${opened.error?.other_txn && html`<${Button} text=${other} act=${openOther} />`}
    <${Button} text=${t('返回', 'Back')} shortcut="Esc" act=${close} />
  </div>`
}

export function Receipt() {
  const { receipt } = opened
  const label = t('小票', 'Receipt')
  if (!receipt) return html`<section class="cart receipt" aria-label=${label}><${Missing} /></section>`
  const lines = returnable(receipt)
  return html`<section class="cart receipt" aria-label=${label}>
    <${Head} receipt=${receipt} />
    <div class="details" tabindex="0" role="group" aria-label=${t('明细', 'Details')}>
      <${Facts} receipt=${receipt} />
      <${ToPayer} receipt=${receipt} />
      ${lines.length > 0 && mayRefund() && html`<p class="hint">${t('退哪些？', 'What comes back?')}</p>`}
      <ul class="lines">
        ${lines.map((line, at) => html`<${Line} line=${line} at=${at} />`)}
      </ul>
    </div>
    <${isInDoubt() ? Doubt : Foot} receipt=${receipt} />
  </section>`
}
