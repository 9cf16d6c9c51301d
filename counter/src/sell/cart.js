// The right side of Sell: the member, the lines, the discounts and the total.
import { articleName, articleOfSku, nameOf } from '../catalog.js'
import { NewMemberButton, TopUpButton } from '../members/in-sale.js'
import { Button, Key, once } from '../parts/controls.js'
import { Icon } from '../parts/icons.js'
import { Refusal, warn, warning } from '../parts/notice.js'
import { StaffChip, askStaff, hasColleagues } from '../parts/staff.js'
import { hasDayPrice } from '../parts/store-prices.js'
import { qtyInWords } from '../parts/weight.js'
import { isOffline } from '../session.js'
import { count, html, money, nextTick, ref, t, watch } from '../shared.js'
import { mayCheckIn } from './check-in.js'
import { DiscountButton } from './discount-dialog.js'
import { includedOff } from './discount.js'
import { Entitlements, changeExtra, stepExtra } from './entitlements.js'
import { extraOf, extrasTotal, isUse, kindInWords, moneyOf, usesInWords } from './extras.js'
import { changeNote, discard, hasContents, holdOrResume } from './held.js'
import { changeLine } from './line-dialog.js'
import { amountOf, isMeasured, optionLines, piecePrice, priceChange, qtyOf, shelfTotal } from './line.js'
import { draft, edit, hasItems, isOtherOrder, sale, setMember, setPieces, slot, valueOf } from './sale.js'
import { memberName } from './search.js'
import { shortMoney, unitPrice } from './tiles.js'
import { linesToPay, listedExtras, marksOf, unmarkedUses } from './visit.js'

const plain = fen => money(fen).replace('¥', '')

export const Figure = ({ name, value, kind }) => html`<div class=${kind}>
  <dt>${name}</dt>
  <dd>${value}</dd>
</div>`

const RemoveMember = ({ remove }) =>
  html`<button type="button" aria-label=${t('移除会员', 'Remove the member')} onClick=${() => remove()}>×</button>`

function Member({ isEditable }) {
  const { member } = sale
  if (!member)
    return html`<div class="member nobody">
      <${Icon} of="scan" />
      <p>${t('散客。会员请扫会员码或卡，或输入手机号', 'Walk-in. Scan a member code or card, or type a phone number')}</p>
      ${isEditable && html`<${NewMemberButton} />`}
    </div>`
  const editing = isEditable && { action: html`<${TopUpButton} />`, remove: () => setMember(null) }
  const balances = slot.order.result?.balance && slot.order.result // a queued order has none
  return html`<${MemberCard} member=${member} balances=${balances} ...${editing} />`
}

/* `balances` is an order's answer, if that is newer than the account. */
export function MemberCard({ member, balances, action, remove }) {
  const { balance, available_here: here } = balances ?? member
  const figures = isOffline()
    ? [
        [t('本店现在可用', 'Available here'), money(valueOf(here))],
        [t('在别处，暂不可用', 'Elsewhere'), money(valueOf(balance) - valueOf(here))],
      ]
    : [
        [t('余额', 'Balance'), money(valueOf(balance))],
        [t('其中赠送', 'Of which bonus'), money(balance.bonus)],
      ]
  const name = memberName(member)
  const tiers = member.tier ? [member.tier, ...(member.other_tiers ?? [])] : []
  return html`<div class="member">
    <div class="identity">
      <span class="initial" aria-hidden="true">
        ${member.member?.name ? [...name][0] : html`<${Icon} of="bank_card" />`}
      </span>
      <p>
        <span class=${{ 'with-tiers': tiers.length > 1 }}>
          <b>${name}</b>
          ${tiers.map(tier => html`<span class="tier">${nameOf('tier', tier)}</span>`)}
        </span>
        <small>${member.member?.phone}</small>
      </p>
      ${action}
      ${remove && html`<${RemoveMember} remove=${remove} />`}
    </div>
    <dl>
      ${figures.map(([name, value]) => html`<${Figure} name=${name} value=${value} />`)}
      <${Figure} name=${t('积分', 'Points')} value=${count(balance.points)} />
    </dl>
  </div>`
}

/* Asks who is credited with a line or an extra, or with all of them. */
export async function changeStaff(item) {
  const { order } = slot
  const choice = await askStaff({ what: item.name ?? articleName(articleOfSku(item.sku)), chosen: item })
  if (!choice || slot.order !== order) return
  edit(data => {
    for (const one of choice.isForAll ? [data, ...data.lines, ...data.extras] : [item])
      Object.assign(one, choice.credit)
  })
}

/* The words of a line or an extra, with its employee. */
function Credited({ item, name, isEditable, words }) {
  const choose = isEditable && (item.staff || hasColleagues()) && (() => changeStaff(item))
  return html`<div class=${['described', { 'has-credit': choose || item.staff }]}>
    ${words}
    <${StaffChip} item=${item} what=${name} choose=${choose} />
  </div>`
}

/* Stands under a line of which a package pays pieces. */
function Mark({ mark: { use, line, pieces }, isEditable }) {
  const undo = html`<button
    type="button"
    aria-label=${t(`取消扣次 ${use.name}`, `Take back a use: ${use.name}`)}
    onClick=${warning(() => stepExtra(use, -1))}
  >
    ×
  </button>`
  return html`<li class="use">
    <p class="what">${use.name} · ${usesInWords(pieces)}</p>
    ${isEditable && undo}
    <b class="amount">${plain(-pieces * piecePrice(line))}</b>
  </li>`
}

function optionInWords(option) {
  const price = piecePrice(option)
  return articleName(articleOfSku(option.sku)) + (price > 0 ? ` +${shortMoney(price)}` : '')
}

function Line({ line, at, isEditable }) {
  const article = articleOfSku(line.sku)
  const name = articleName(article)
  const [was, now] = priceChange(line) ?? []
  const wishes = [...optionLines(line).map(optionInWords), line.note].filter(Boolean).join(' · ')
  const qty = qtyInWords(qtyOf(line), article.weighed && article.unit)
  const isDayPrice = hasDayPrice(article) && now === undefined && (!line.label || line.label.isDayPrice)
  const isByAmount =
    line.label && (hasDayPrice(article) ? !isDayPrice : now !== undefined || article.price === undefined)
  const words = html`<span class="name">${name}</span>
    ${wishes && html`<span class="wishes">${wishes}</span>`}
    <small>
      ${was !== undefined && html`<s>${shortMoney(was)}</s>`}
      ${isByAmount ? shortMoney(amountOf(line)) : unitPrice(piecePrice(line), article)}
      ${isDayPrice && t(' · 今日价', ' · day price')}
      ${article.on_sale === false && html`<b class="off">${t('已下架', 'Off sale')}</b>`}
    </small>`
  const step = (by, sign, text) =>
    html`<button type="button" aria-label=${`${text} ${name}`} onClick=${() => setPieces(at, line.pieces + by)}>
      ${sign}
    </button>`
  const amount = html`<b class="amount">${plain(shelfTotal([line]))}</b>`
  if (!isEditable)
    return html`<li>
      <${Credited} item=${line} words=${html`<p class="what">${words}</p>`} />
      <span class="pieces">${qty}</span>
      ${amount}
    </li>`
  const what = html`<button type="button" class="what" onClick=${() => changeLine(at)}>${words}</button>`
  return html`<li class=${{ selected: at === sale.selected }}>
    <${Credited} item=${line} name=${name} words=${what} isEditable />
    <span class="pieces">
      ${step(-1, '−', t('减少', 'Fewer:'))}
      <span class=${{ weight: isMeasured(line) }}>${isMeasured(line) ? qty : line.pieces}</span>
      ${!isMeasured(line) && step(1, '+', t('增加', 'More:'))}
    </span>
    ${amount}
  </li>`
}

/* Extras follow the lines, also in the numbering of `sale.selected`. */
function Extra({ extra, at, isEditable }) {
  const { kind, name } = extra
  const price = sale.plan?.orders.find(({ key }) => key === extra.key)?.quote.payable ?? extra.price
  const uses = kind === 'use' && unmarkedUses(extra, marksOf(draft()))
  const words = html`<span class="name">${name}</span><small>${kindInWords(kind)}</small>`
  const step = (by, sign, text) =>
    html`<button type="button" aria-label=${`${text} ${name}`} onClick=${warning(() => stepExtra(extra, by))}>
      ${sign}
    </button>`
  const amount = html`<b class="amount">${kind === 'use' ? usesInWords(uses) : plain(price)}</b>`
  if (!isEditable)
    return html`<li>
      <${Credited} item=${extra} words=${html`<p class="what">${words}</p>`} />
      ${amount}
    </li>`
  const change = () => changeExtra(extra).catch(warn)
  const what =
    kind !== 'use'
      ? html`<button type="button" class="what" onClick=${change}>${words}</button>`
      : html`<p class="what">${words}</p>`
  return html`<li class=${{ selected: at === sale.selected }}>
    <${Credited} item=${extra} name=${name} words=${what} isEditable />
    <span class="pieces">
      ${step(-1, '−', t('减少', 'Fewer:'))}
      ${kind === 'use' && [html`<span>${uses}</span>`, step(1, '+', t('增加', 'More:'))]}
    </span>
    ${amount}
  </li>`
}

const Earlier = ({ of }) => html`<li class="earlier">
  <p class="what">${of.name ?? t('商品', 'Articles')}<small>${t('已完成', 'Done')} · ${of.txn}</small></p>
  <b class="amount">${isUse(of) ? usesInWords(of.uses) : plain(of.payable)}</b>
</li>`

/* Why a chosen coupon will give nothing. */
function couponWarning({ discounts, why }) {
  const idle = draft().coupons.find(rule => !discounts.some(one => one.rule === rule))
  if (why === 'coupon_unavailable' && isOffline())
    return t('离线时取不到这张优惠券，请取消选用。', 'The coupon cannot be fetched while offline. Take it out.')
  return (
    idle &&
    t(
      `「${nameOf('rule', idle)}」本单用不上，不会扣券`,
      `“${nameOf('rule', idle)}” does not apply, so the member keeps it`,
    )
  )
}

/* The promotion that the least money would reach, or else the fewest pieces. */
function nearestMiss(quote) {
  const nearest = why => quote.not_applied?.filter(miss => miss.why === why).sort((a, b) => a.lacks - b.lacks)[0]
  const { rule, why, lacks } = nearest('below_min') ?? nearest('below_qty') ?? {}
  if (!rule) return null
  return why === 'below_min'
    ? t(`再消费 ${money(lacks)} 可享「${nameOf('rule', rule)}」`, `${money(lacks)} more for “${nameOf('rule', rule)}”`)
    : t(`再买 ${lacks} 件可享「${nameOf('rule', rule)}」`, `${lacks} more for “${nameOf('rule', rule)}”`)
}

/* `priced` is about the goods, and `others` is what the visit's other orders cost. */
function Sums({ priced, others, hints, isEditable }) {
  const subtotal = (priced?.list_amount ?? shelfTotal(linesToPay(draft()))) + includedOff(priced) + others
  const off = (name, fen) => html`<${Figure} kind="discount" name=${name} value=${plain(-fen)} />`
  const total = html`<${Figure} kind="total" name=${t('应收', 'Total')} value=${money(priced?.payable + others)} />`
  return html`<div class="sums">
    <dl class="figures">
      <${Figure} name=${t('小计', 'Subtotal')} value=${plain(subtotal)} />
      ${includedOff(priced) > 0 && off(t('付费会员已含', 'Included in the membership'), includedOff(priced))}
      ${priced?.discounts.map(({ rule, amount }) => off(nameOf('rule', rule), amount))}
      ${priced?.paid_by_points > 0 && off(t('积分抵扣', 'Paid by points'), priced.paid_by_points)}
      ${!isEditable && priced && total}
    </dl>
    ${hints.map(hint => html`<p class="miss">${hint}</p>`)}
  </div>`
}

function Note({ isEditable }) {
  const { note } = draft()
  const text = note ? t(`备注：${note}`, `Note: ${note}`) : t('整单备注', 'Add a note')
  if (!isEditable) return note && html`<p class="order-note">${text}</p>`
  return html`<${Button} text=${text} kind="link order-note" shortcut="F3" act=${changeNote} />`
}

function Actions({ payable, pay }) {
  const isEmpty = !hasContents() && !sale.member && !draft().discount
  const held = slot.others().filter(one => one.held || (one.data.isPending && one.state === 'open')).length
  return html`<div class="actions">
    <${Button} text=${t('清空', 'Clear')} disabled=${isEmpty} act=${() => discard().catch(warn)} />
    <button type="button" class="button" onClick=${once(() => holdOrResume().catch(warn))}>
      <span>${hasContents() ? t('挂单', 'Hold') : t('取单', 'Resume')}</span>
      ${held > 0 ? html`<span class="badge">${held}</span>` : html`<${Key} name="F8" />`}
    </button>
    <button type="button" class="button primary charge" disabled=${!hasItems() && !mayCheckIn()} onClick=${once(pay)}>
      <span>${mayCheckIn() ? t('签到', 'Check in') : t('收款', 'Charge')}</span>
      <${Key} name="Space" />
      ${!mayCheckIn() && html`<b>${money(payable)}</b>`}
    </button>
  </div>`
}

/* What the draft's open orders cost. Until the host has priced them, it is their shelf price. */
export const payableOf = data => sale.plan?.payable ?? shelfTotal(linesToPay(data)) + extrasTotal(listedExtras(data))

/* A narrow screen shows the lines only when the cashier unfolds them. */
export const isUnfolded = ref(false)

export const Cart = {
  props: ['isEditable', 'pay'],
  setup(props) {
    isUnfolded.value = false
    const toggle = () => (isUnfolded.value = !isUnfolded.value)
    const showSelected = () => document.querySelector('.lines .selected')?.scrollIntoView({ block: 'nearest' })
    watch(
      () => sale.selected,
      () => nextTick(showSelected),
    )

    return () => {
      const { isEditable } = props
      const { result, data } = slot.order
      const priced = result && !extraOf(result) ? result : sale.plan?.quote
      const shown = isOtherOrder() ? { lines: [], extras: [] } : data
      const [{ lines }, extras, marks] = [shown, listedExtras(shown), marksOf(shown)]
      const planned = sale.plan && !isOtherOrder() ? sale.plan.payable - (sale.plan.quote?.payable ?? 0) : undefined
      const others = moneyOf(data.earlier) + (planned ?? extrasTotal(shown.extras))
      const payable = payableOf(shown)
      const latest = lines[sale.selected] ? articleName(articleOfSku(lines[sale.selected].sku)) : extras.at(-1)?.name
      const hints = isEditable && priced ? [couponWarning(priced), nearestMiss(priced)].filter(Boolean) : []
      const markRows = line =>
        marks.filter(mark => mark.line === line).map(mark => html`<${Mark} mark=${mark} isEditable=${isEditable} />`)
      const pieces = lines.reduce((total, line) => total + line.pieces, extras.length)
      return html`<section class=${['cart', { unfolded: isUnfolded.value }]} aria-label=${t('本单', 'This order')}>
        <${Member} isEditable=${isEditable} />
        ${isEditable && sale.member && html`<${Entitlements} />`}
        <button type="button" class="fold" aria-expanded=${isUnfolded.value} onClick=${toggle}>
          <span>${t(`共 ${pieces} 件`, `Pieces: ${pieces}`)}</span>
          ${hints.length > 0 && html`<span class="first-hint">${hints[0]}</span>`}
          <b class="latest">${!isUnfolded.value && latest}</b>
          <span>${isUnfolded.value ? t('收起', 'Hide lines') : t('查看明细', 'Show lines')}</span>
        </button>
        <ul class="lines" tabindex=${isEditable ? null : 0} aria-label=${t('明细', 'Lines')}>
          ${lines.map((line, at) => [html`<${Line} line=${line} at=${at} isEditable=${isEditable} />`, markRows(line)])}
          ${data.earlier.map(one => html`<${Earlier} of=${one} />`)}
          ${extras.map((one, i) => html`<${Extra} extra=${one} at=${lines.length + i} isEditable=${isEditable} />`)}
        </ul>
        <div class="order-links">
          ${hasItems() && html`<${Note} isEditable=${isEditable} />`}
          ${isEditable && html`<${DiscountButton} />`}
        </div>
        <${Sums} priced=${priced} others=${others} hints=${hints} isEditable=${isEditable} />
        ${isEditable && html`<${Refusal} of=${sale.error ?? sale.plan?.refusal} />`}
        ${isEditable && html`<${Actions} payable=${payable} pay=${props.pay} />`}
      </section>`
    }
  },
}
