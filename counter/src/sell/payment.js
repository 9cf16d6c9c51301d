// Draws Payment. checkout.js has what it does.
import { isHostDown } from '../api.js'
import { articleName, articleOfSku } from '../catalog.js'
import { Button, Field, Key, Keypad, writeYuan } from '../parts/controls.js'
import { Icon } from '../parts/icons.js'
import { Refusal } from '../parts/notice.js'
import { creditInWords } from '../parts/staff.js'
import { LastPayment, RecordOnly, ScanHint, awaitingScan } from '../payments/state.js'
import { canCollect, tenderName, wallets } from '../payments/wallets.js'
import { QueueOffer, queueSale } from '../queued/offer.js'
import { isOffline } from '../session.js'
import { count, html, money, t, word } from '../shared.js'
import {
  acceptTotal,
  awaitsScan,
  change,
  changeStored,
  chooseTender,
  confirm,
  dueInCash,
  entry,
  handBack,
  mayPayPackages,
  ordersToCollect,
  storedValueHint,
  togglePackages,
  togglePoints,
} from './checkout.js'
import { declineOffered, packageToOffer } from './entitlements.js'
import { isUse, kindInWords, moneyOf, usesInWords } from './extras.js'
import { isCardLimited } from './plan.js'
import { draft, edit, isWalkIn, maySpend, sale, slot, spendable } from './sale.js'
import { shortMoney } from './tiles.js'

export const TENDERS = [['cash', 'F1'], ['wechat', 'F2'], ['alipay', 'F3'], ['bank_card', 'F4'], ['other']]

/* Next time stored value is preset again, unless a part has been collected. */
function back() {
  if (entry.isBusy) return
  Object.assign(sale, { isPaying: false, tender: null })
  if (draft().stored !== null && draft().received.length === 0) edit(data => (data.stored = null))
}

function decline() {
  if (entry.isBusy) return
  entry.error = null
  declineOffered(packageToOffer())
}

export const paymentKeys = () => ({
  ...Object.fromEntries(TENDERS.filter(([, key]) => key).map(([type, key]) => [key, () => chooseTender(type)])),
  F7: () => (mayPayPackages() ? togglePackages() : queueSale()), // a visit with a package is never queued
  F8: acceptTotal,
  F9: () => (packageToOffer() ? decline() : togglePoints()),
  Enter: confirm,
  Escape: back,
  Space() {}, // a second Space must not reach the amount
})

const Share = ({ icon, name, hint, amount, action }) => html`<li class="share">
  <${Icon} of=${icon} />
  <p>
    <b>${name}</b>
    <small>${hint}</small>
  </p>
  <b class="amount">${amount}</b>
  ${action}
</li>`

function PointsShare() {
  const { quote, points } = sale.plan
  const isUsed = draft().points > 0
  const { points_used: used = 0, paid_by_points: paid = 0 } = isUsed ? quote : points
  const text = isUsed ? t('不用', "Don't use") : t('使用', 'Use')
  return html`<${Share}
    icon="points"
    name=${t('积分', 'Points')}
    hint=${t(`${count(used)} 积分可抵 ${money(paid)}`, `${count(used)} points pay ${money(paid)}`)}
    amount=${isUsed ? money(-paid) : ''}
    action=${html`<${Button} text=${text} kind="link" shortcut="F9" act=${togglePoints} />`}
  />`
}

function PackageShare() {
  const available = t(`可用 ${money(spendable())}`, `${money(spendable())} available`)
  const text = draft().paysPackages ? t('取消使用', "Don't use") : t('使用', 'Use')
  return html`<${Share}
    icon="stored_value"
    name=${t('用余额购买次卡', 'Package from the balance')}
    hint=${draft().paysPackages ? t('已选用，金额见下', 'Chosen; the amount is below') : available}
    action=${html`<${Button} text=${text} kind="link" shortcut="F7" act=${togglePackages} />`}
  />`
}

const mayCardPay = ({ kind, body }) => !body.package || (kind === 'package' && (draft().paysPackages || !maySpend()))

const Link = ({ text, act }) => html`<${Button} text=${text} kind="link" disabled=${entry.isBusy} act=${act} />`

const CardShare = () => html`<${Share}
  icon="stored_value"
  name=${word('tender', 'stored_value')}
  hint=${storedValueHint()}
  amount=${money(sale.plan.stored)}
  action=${spendable() > 0 && html`<${Link} text=${t('修改', 'Edit')} act=${changeStored} />`}
/>`

const joined = (...parts) => parts.filter(Boolean).join(' · ')

const titleOf = order => order?.name ?? kindInWords('goods')

function usesLeft({ key, most }) {
  const left = most - draft().extras.reduce((total, one) => total + (one.key === key ? one.uses : 0), 0)
  return t(`扣次后剩 ${left} 次`, `${left} left after this`)
}

function Order({ of }) {
  const { kind, key, uses, quote } = of
  const period = quote.membership && `${quote.membership.first_day} – ${quote.membership.last_day}`
  const hint = joined(of.name && kindInWords(kind), period, creditInWords(of), kind === 'use' && usesLeft(of))
  const isCollected = sale.tender && ordersToCollect().some(order => order.key === key)
  return html`<li class=${{ selected: isCollected, refused: of.refusal }}>
    <p><b>${titleOf(of)}</b><small>${hint}</small></p>
    <b>${kind === 'use' ? usesInWords(uses) : money(quote.payable)}</b>
  </li>`
}

const changeInWords = fen => fen > 0 && t(`应找零 ${money(fen)}`, `change ${money(fen)}`)

function Booked({ of }) {
  const hint = joined(t('已完成', 'Done'), ...of.received.map(({ change }) => changeInWords(change)))
  return html`<li>
    <p><b>${titleOf(of)}</b><small>${hint}</small></p>
    <b>${isUse(of) ? usesInWords(of.uses) : money(of.payable)}</b>
  </li>`
}

const hasOnlyGoods = () => draft().extras.length + draft().earlier.length === 0

const Orders = () => html`<ul class="visit" aria-label=${t('本次各项', 'Orders of this visit')}>
  ${draft().earlier.map(one => html`<${Booked} of=${one} />`)}
  ${sale.plan.orders.map(one => html`<${Order} of=${one} />`)}
</ul>`

function Received({ tender: { key, type, amount, change, payment_ref }, at }) {
  const what = !hasOnlyGoods() && titleOf(draft().extras.find(extra => extra.key === key))
  return html`<${Share}
    icon=${type}
    name=${tenderName({ type, payment_ref })}
    hint=${joined(t('已收', 'Received'), what, changeInWords(change))}
    amount=${money(amount)}
    action=${html`<${Link} text=${t('退还', 'Hand back')} act=${() => handBack(at)} />`}
  />`
}

function Shares() {
  const { orders = [], quote, points } = sale.plan ?? {}
  return html`<ul class="shares">
    ${mayPayPackages() && html`<${PackageShare} />`}
    ${!isWalkIn() && orders.some(mayCardPay) && html`<${CardShare} />`}
    ${quote && (points || draft().points > 0) && html`<${PointsShare} />`}
    ${draft().received.map((tender, at) => html`<${Received} tender=${tender} at=${at} />`)}
  </ul>`
}

function Tenders() {
  const { due } = sale.plan
  const tender = ([
    type,
    key,
  ]) => html`<button type="button" aria-pressed=${due > 0 && sale.tender === type} onClick=${() => chooseTender(type)}>
    <${Icon} of=${type} />
    <span>${word('tender', type)}</span>
    ${key && html`<${Key} name=${key} />`}
  </button>`
  return html`<div class="stack">
    <p class="due">
      ${due > 0 ? t('还需支付', 'Still due') : t('或改用其他方式支付', 'Or pay another way')}
      ${due > 0 && html`<b>${money(due)}</b>`}
    </p>
    <div class="tenders">${TENDERS.map(tender)}</div>
    <${NextScan} />
  </div>`
}

/* A scan pays one order, which may be less than all that is due. */
function NextScan() {
  const [next, later] = sale.plan.orders.filter(({ due }) => due > 0)
  if (!later || wallets().length === 0 || sale.tender === 'cash') return html`<${ScanHint} />`
  if (entry.amount) return null
  const [title, amount] = [titleOf(next), money(next.due)]
  return html`<p class="banner limited next-scan" role="status">
    ${t(
      `每项扫一次付款码。下一次扫码收 ${amount}：${title}`,
      `Each order needs a scan. The next one charges ${amount}: ${title}`,
    )}
  </p>`
}

export const roundingInWords = fen => (fen > 0 ? t(`（抹零 ${money(fen)}）`, ` (${money(fen)} rounded off)`) : '')

export const Change = ({ of }) => html`<p class="change">
  <span>${t('找零', 'Change')}</span>
  <b>${money(of)}</b>
</p>`

function Cash() {
  const asked = dueInCash()
  const notes = [...new Set([1, 1000, 5000, 10000].map(note => Math.ceil(asked / note) * note))]
  const note = fen =>
    html`<button
      type="button"
      aria-pressed=${entry.amount === writeYuan(fen)}
      onClick=${() => (entry.amount = writeYuan(fen))}
    >
      ${shortMoney(fen)}
    </button>`
  const rounding = roundingInWords((sale.shown ?? sale.plan).due - asked)
  const back = change()
  const part = html`<${Button} text=${t('先收这些，其余另付', 'Take this as a part')} act=${() => confirm({ isPart: true })} />`
  return html`<div class="stack">
    <${Field}
      form=${entry}
      name="amount"
      label=${t('实收现金', 'Cash received') + rounding}
      placeholder=${writeYuan(asked)}
    />
    <div class="notes">${notes.map(note)}</div>
    ${back < 0 && ordersToCollect().some(({ kind }) => kind !== 'package') && part}
    ${back >= 0 && html`<${Change} of=${back} />`}
  </div>`
}

const amountLabel = order =>
  hasOnlyGoods() ? t('金额', 'Amount') : t(`本笔金额：${titleOf(order)}`, `Amount for: ${titleOf(order)}`)

export const referenceLabel = tender =>
  wallets().includes(tender)
    ? t('付款码，或支付流水号', 'Payment code, or reference')
    : t('支付流水号（可扫码，可不填）', 'Reference (scan it, or leave it empty)')

const terminalHint = () =>
  t(
    '请先在收款终端或收款码上收款，到账后再确认。',
    'Collect on the terminal or QR stand first. Confirm when the money has arrived.',
  )

const Terminal = ({ order }) => html`<div class="stack">
  <${Field} form=${entry} name="amount" label=${amountLabel(order)} placeholder=${writeYuan(order.due)} />
  <${Field}
    form=${entry}
    name="reference"
    kind=""
    inputmode="text"
    label=${referenceLabel(sale.tender)}
  />
  ${!awaitsScan() && html`<p class="hint">${terminalHint()}</p>`}
  <${RecordOnly} tender=${sale.tender} act=${() => confirm({ isRecordOnly: true })} />
</div>`

const CardLimit = ({ plan: { stored, due } }) => html`<p class="banner limited" role="status">
  ${t(
    `此卡目前在本店可付 ${money(stored)}，其余余额暂时调取不到。还差 ${money(due)}，请选择其他支付方式。`,
    `The card can pay ${money(stored)} here now; the rest of its balance is out of reach. ` +
      `Choose another tender for ${money(due)}.`,
  )}
</p>`

const Entry = ({ order }) => html`<div class="entry">
  ${sale.tender === 'cash' ? html`<${Cash} />` : html`<${Terminal} order=${order} />`}
  <${Keypad} form=${entry} name="amount" hasPoint />
</div>`

function PackageOffer({ of: { name, sku, uses, uses_left: left, available_here: here } }) {
  const article = articleName(articleOfSku(sku))
  const local = isOffline() && here < left && t(`本店可用 ${here} 次`, `${here} available here`)
  return html`<div class="contents package-offer">
    <p class="banner limited" role="status">
      ${t(`该会员有“${article}”的次卡，本次是否扣次？`, `The member has a package for ${article}. Shall it pay?`)}
    </p>
    <ul class="shares">
      <${Share}
        icon="stored_value"
        name=${name}
        hint=${joined(t(`剩 ${left} 次`, `${left} left`), local)}
        amount=${usesInWords(uses)}
        action=${html`<${Button} text=${t('不用', "Don't use")} kind="link" shortcut="F9" act=${decline} />`}
      />
    </ul>
  </div>`
}

function Contents() {
  if (sale.searches.length > 0)
    return html`<p class="empty" aria-busy="true">${t('正在查找会员…', 'Looking for the member…')}</p>`
  if (!sale.member && !isWalkIn())
    return html`<p class="empty">
      ${t('请扫会员码或卡，或返回输入手机号。', 'Scan a member code or card, or go back and type a phone number.')}
    </p>`
  if (packageToOffer()) return html`<${PackageOffer} of=${packageToOffer()} />`
  if (sale.error && draft().received.length > 0) return html`<div class="contents"><${Shares} /></div>`
  if (!sale.plan)
    return html`<p class="empty" aria-busy=${!sale.error}>${sale.error ? '' : t('正在计价…', 'Pricing…')}</p>`
  const { due, stored, refusal } = sale.plan
  const [next] = ordersToCollect()
  return html`<div class="contents">
    ${!hasOnlyGoods() && html`<${Orders} />`}
    <${Shares} />
    ${isCardLimited() && !sale.tender && !entry.error && html`<${CardLimit} plan=${sale.plan} />`}
    ${((due > 0 && !refusal) || stored > 0) && html`<${Tenders} />`}
    ${next && sale.tender && html`<${Entry} order=${next} />`}
  </div>`
}

const totalOf = plan => money(moneyOf(draft().earlier) + plan.payable)

function NewTotal({ shown, plan }) {
  const words =
    shown.payable === plan.payable
      ? t(`还需支付的金额已变为 ${money(plan.due)}。`, `What is still due has changed to ${money(plan.due)}.`)
      : t(
          `应收金额已由 ${totalOf(shown)} 变为 ${totalOf(plan)}。`,
          `The total has changed from ${totalOf(shown)} to ${totalOf(plan)}.`,
        )
  const advice = t(
    '顾客已按原金额付款的，请先记下这笔钱。',
    'If the customer has paid the old amount, record that first.',
  )
  return html`<div class="banner down with-action new-total" role="alert">
    <p><b>${words}</b>${' '}${ordersToCollect().length > 0 && advice}</p>
    <${Button} text=${t('确认新金额', 'Confirm the total')} shortcut="F8" act=${acceptTotal} />
  </div>`
}

const TierEarned = () => html`<p class="banner limited" role="status">
  ${t(
    '该会员已凭消费或充值获得此等级或更高等级。该等级到期之前，购买可能没有额外优惠，请先告知会员。',
    'The member has earned this tier or a higher one. Until that ends, paying may add nothing. Tell them first.',
  )}
</p>`

const NoMember = () => html`<p class="banner limited" role="alert">
  ${t(
    '刚才的扫码或搜索没有关联上会员。顾客是会员请重扫会员码或卡，否则请选择支付方式。',
    'A scan or search has failed, so this sale has no member. Scan again, or choose how the customer pays.',
  )}
</p>`

const hasOnlyUses = () => sale.plan?.orders.every(({ kind }) => kind === 'use') && moneyOf(draft().earlier) === 0

function confirmInWords() {
  const orders = sale.plan && sale.tender ? ordersToCollect() : []
  const due = orders.reduce((total, order) => total + order.due, 0)
  if (sale.isBooking) return t('正在收款…', 'Charging…')
  if (packageToOffer()) return t('使用次卡', 'Use the package')
  if (due > 0 && awaitsScan() && !canCollect(entry.reference)) return awaitingScan()
  if (due > 0 && (sale.shown || due < sale.plan.due)) return t('这一笔已收到', 'Record this payment')
  return t(hasOnlyUses() ? '确认扣次' : '完成收款', 'Complete')
}

export function Payment() {
  const { plan, shown } = sale
  const uses = hasOnlyUses() && usesInWords(plan.orders.reduce((total, order) => total + order.uses, 0))
  const due = uses || (plan && totalOf(plan))
  return html`<section class="panel payment" aria-busy=${entry.isBusy}>
    <header>
      <h2>${uses ? t('扣次', 'Payment') : t('收款', 'Payment')} <b>${due}</b></h2>
      <${Button} text=${t('返回', 'Back')} kind="link" shortcut="Esc" disabled=${entry.isBusy} act=${back} />
    </header>
    ${plan?.orders.some(({ quote }) => quote.is_tier_earned) && html`<${TierEarned} />`}
    ${isWalkIn() && html`<p class="turn">${t('散客消费', 'Walk-in sale')}</p>`}
    ${isWalkIn() && sale.failedSearches.length > 0 && !sale.tender && html`<${NoMember} />`}
    ${shown && plan && html`<${NewTotal} shown=${shown} plan=${plan} />`}
    ${!entry.isBusy && html`<${LastPayment} order=${slot.order} />`}
    <${Contents} />
    <${QueueOffer} />
    <${Refusal} of=${entry.error ?? sale.error ?? plan?.refusal} />
    <${Button}
      text=${confirmInWords()}
      kind="primary"
      shortcut="Enter"
      disabled=${!sale.plan || sale.searches.length > 0 || sale.isBooking || isHostDown.value}
      act=${confirm}
    />
  </section>`
}
