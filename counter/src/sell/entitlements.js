// The member's packages, memberships and coupons: lists them, and puts a use, a coupon or a new one into the order.
import { call, mistake, randomId } from '../api.js'
import { catalog, nameOf } from '../catalog.js'
import { MEMBER_CODE, mayBeMemberCode } from '../members/member-code.js'
import { Button, Field, once, readYuan, writeYuan } from '../parts/controls.js'
import { ask, askNumber } from '../parts/dialog.js'
import { warning } from '../parts/notice.js'
import { creditOf } from '../parts/staff.js'
import { PAYMENT_CODE, isPaymentCode } from '../payments/wallets.js'
import { health, isOffline, session } from '../session.js'
import { html, money, t } from '../shared.js'
import { checkIns } from './check-in.js'
import { inTurn, usesInWords } from './extras.js'
import { isMeasured } from './line.js'
import { HAS_RECEIVED, draft, edit, readMember, sale, slot } from './sale.js'
import { shortMoney } from './tiles.js'
import { listedExtras, marksOf, unmarkedPieces } from './visit.js'

const MAX_EXTRAS = 20
const MAX_COUPONS = 32

const NO_MEMBER = mistake(
  '请先扫会员码或卡，或输入手机号。',
  'First scan a member code or card, or type a phone number.',
)

/* Another extra could change what the collected money has paid for. */
function editExtras(change) {
  if (draft().received.length > 0) throw HAS_RECEIVED
  edit(data => (data.extras = inTurn(change(data.extras))))
}

/* Selects the extra's row, or else the line that it has marked. */
function select({ key }) {
  const at = listedExtras(draft()).findIndex(extra => extra.key === key)
  const marked = marksOf(draft()).findLast(({ use }) => use.key === key)?.line
  sale.selected = at >= 0 ? draft().lines.length + at : draft().lines.indexOf(marked)
}

function addExtra(extra) {
  if (draft().extras.length >= MAX_EXTRAS)
    throw mistake(
      '一次最多办理 20 项，请先收款。',
      'An order has at most 20 packages and memberships. Charge these first.',
    )
  Object.assign(extra, { key: randomId(), ...creditOf(draft()) })
  editExtras(extras => [...extras, extra])
  select(extra)
}

function removeExtra(extra) {
  editExtras(extras => extras.filter(one => one !== extra))
  sale.selected = -1
}

/* Changes the number of uses. One less than one of any extra removes it. */
export function stepExtra(extra, by) {
  const uses = (extra.uses ?? 1) + by
  if (uses < 1) return removeExtra(extra)
  if (extra.kind !== 'use') return
  if (uses > extra.most)
    throw mistake(`这张次卡只剩 ${extra.most} 次。`, `This package has only ${usesInWords(extra.most)} left.`)
  edit(() => (extra.uses = uses))
  select(extra)
}

const offerOf = ({ kind, id }) =>
  catalog.value[kind === 'package' ? 'packages' : 'memberships'].find(offer => offer.id === id)

const useOf = (id, lot) => draft().extras.find(one => one.kind === 'use' && one.id === id && one.lot === lot)

function addUse(use, uses = 1) {
  const known = useOf(use.id, use.lot)
  if (known) stepExtra(known, uses)
  else addExtra({ kind: 'use', ...use, uses })
}

/* The host checks the right to a lower price at the payment. */
export async function changeExtra(extra) {
  const offer = extra.kind !== 'use' && offerOf(extra)
  if (!offer) return
  if (!offer.min_price) throw mistake('这种付费会员不能改价。', "This membership's price cannot be changed.")
  const range = `${money(offer.min_price)} – ${money(offer.price)}`
  if (offer.min_price === offer.price) throw mistake('这种次卡不能改价。', "This package's price cannot be changed.")
  const price = await askNumber({
    title: () => extra.name,
    label: () => t(`售价（${range}）`, `Price (${range})`),
    placeholder: writeYuan(extra.price),
    read(text) {
      if (readYuan(text) < offer.min_price || readYuan(text) > offer.price)
        throw mistake(`售价须在 ${range} 之间。`, `The price must be within ${range}.`)
      return readYuan(text)
    },
  })
  if (price !== undefined) edit(() => Object.assign(extra, { price, isAgreed: true }))
}

function setCoupon(rule, isChosen) {
  const others = draft().coupons.filter(one => one !== rule)
  edit(data => (data.coupons = isChosen ? [...others, rule].slice(-MAX_COUPONS) : others))
}

/* A repeated claim has the same number, so it gives no second coupon. */
async function claimCoupon() {
  const [{ order }, { account }, numbers] = [slot, draft(), new Map()]
  function claim(typed) {
    const code = typed.normalize('NFKC').trim()
    if (isPaymentCode(code)) throw PAYMENT_CODE
    if (mayBeMemberCode(code)) throw MEMBER_CODE
    if (!code) throw mistake('请输入券码，或扫码。', "Type or scan the coupon's code.")
    if (!numbers.has(code)) numbers.set(code, randomId())
    return call('POST', '/coupons/claim', { order_no: numbers.get(code), account, code })
  }
  const claimed = await ask({
    title: () => t('领取优惠券', 'Claim a coupon'),
    action: () => t('领取', 'Claim'),
    fields: { code: '' },
    body: form =>
      html`<${Field} form=${form} name="code" inputmode="text" label=${t('券码（可扫码）', 'Code (type or scan it)')} />`,
    submit: form => claim(form.code),
    scan: (_, text) => claim(text),
  })
  if (claimed && slot.order === order && draft().account === account) setCoupon(claimed.coupon.rule, true)
  await readMember()
}

const isOver = day => Boolean(day) && day < health.value.business_day

const until = day => (day ? t(`${day} 到期`, `until ${day}`) : '')

const paused = ({ paused_until: day }) => day && t(`暂停至 ${day}`, `paused until ${day}`)

const joined = (...parts) => parts.filter(Boolean).join(' · ')

/* The pieces of an article that money would pay. A membership may include some. */
function piecesToPay(sku) {
  const marks = marksOf(draft())
  const lines = draft().lines.filter(line => line.sku === sku && !isMeasured(line) && !line.forSku)
  const included = sale.member.included?.find(one => one.sku === sku && one.state === 'valid')
  return lines.reduce((total, line) => total + unmarkedPieces(line, marks), 0) - (included?.left ?? 0)
}

/* A cashier who has chosen fewer uses than a package has left knows of that package. */
const isDecided = sku =>
  draft().declined.includes(sku) || draft().extras.some(one => one.sku === sku && !one.isOffered && one.uses < one.most)

/* The member's package that ends first of those which could pay for more of the order, with that number of `uses`.
 * Payment asks about it before it takes any money. */
export function packageToOffer() {
  if (sale.isBooking || draft().received.length > 0) return undefined
  return (sale.member?.packages ?? [])
    .filter(one => one.sku && !isDecided(one.sku) && !one.paused_until && !isOver(one.last_day))
    .map(one => {
      const left = one.uses_left - (useOf(one.package, one.lot)?.uses ?? 0)
      return { ...one, uses: Math.min(left, piecesToPay(one.sku)) }
    })
    .filter(({ uses }) => uses > 0)
    .sort((a, b) => (a.last_day ?? '9').localeCompare(b.last_day ?? '9'))[0]
}

export const useOffered = ({ package: id, name, sku, lot, uses_left: most, uses }) =>
  addUse({ id, name, sku, lot, most, isOffered: true }, uses)

export const declineOffered = ({ sku }) => edit(({ declined }) => declined.push(sku))

/* Throws while Payment has that question. */
export function refuseWhileOffered() {
  if (packageToOffer())
    throw mistake('尚未扣款。请先选择是否使用次卡。', 'Nothing was charged. First choose whether the package pays.')
}

// Each of the following lists has `{name, hint, amount?, isChosen?, act?}`.

export function packages() {
  const owned = (sale.member.packages ?? []).map(one => {
    const { package: id, name, sku, lot, uses_left: left, available_here: here, last_day: last } = one
    const expired = t('已过期，须店长授权', 'expired: a manager must approve')
    const local = isOffline() && here < left && t(`本店可用 ${here} 次`, `${here} available here`)
    return {
      name,
      hint: joined(t(`剩 ${left} 次`, `${left} left`), local, paused(one) ?? (isOver(last) ? expired : until(last))),
      isChosen: Boolean(useOf(id, lot)),
      act: () => addUse({ id, name, sku, lot, most: left }),
    }
  })
  const bought = catalog.value.packages
    .filter(({ id }) => draft().extras.some(one => one.kind === 'package' && one.id === id))
    .map(({ id, name, sku, uses }) => ({
      name,
      hint: t('本单购买，可立即扣次', 'new: use it now'),
      isChosen: Boolean(useOf(id, undefined)),
      act: () => addUse({ id, name, sku, most: uses }),
    }))
  return [...owned, ...bought]
}

/* A chosen coupon stays in the list if it was used elsewhere meanwhile, so that the cashier can take it out. */
export function coupons() {
  const owned = sale.member.coupons ?? []
  return [...new Set([...owned.map(({ rule }) => rule), ...draft().coupons])].map(rule => {
    const all = owned.filter(one => one.rule === rule)
    const isChosen = draft().coupons.includes(rule)
    return {
      name: nameOf('rule', rule),
      hint: joined(all.length !== 1 && `× ${all.length}`, until(all[0]?.last_day)) || t('优惠券', 'coupon'),
      isChosen,
      act: () => setCoupon(rule, !isChosen),
    }
  })
}

const claiming = () => ({
  name: t('领取优惠券', 'Claim a coupon'),
  hint: t('输入或扫描券码', 'with its code'),
  act: claimCoupon,
})

const memberships = () =>
  (sale.member.memberships ?? [])
    .filter(one => !isOver(one.last_day))
    .map(one => ({ name: one.name ?? one.membership, hint: paused(one) ?? until(one.last_day) }))

/* A package is a top-up, so a store without top-ups sells none. */
const packagesOnSale = () => (session.value.allows_top_ups === false ? [] : catalog.value.packages)

function lengthInWords(months, days) {
  if (days) return t(`${days} 天`, days === 1 ? '1 day' : `${days} days`)
  return t(`${months} 个月`, months === 1 ? '1 month' : `${months} months`)
}

export const offers = () => [
  ...packagesOnSale().map(({ id, name, uses, price, valid_days: days }) => ({
    name,
    hint: joined(usesInWords(uses), days && t(`${days} 天内有效`, `valid for ${days} days`)),
    amount: shortMoney(price),
    act: () => addExtra({ kind: 'package', id, name, price }),
  })),
  ...catalog.value.memberships.map(({ id, name, tier, months, days, price }) => ({
    name,
    hint: joined(nameOf('tier', tier), lengthInWords(months, days)),
    amount: shortMoney(price),
    act: () => addExtra({ kind: 'membership', id, name, price }),
  })),
]

function Choice({ of, choose }) {
  const words = html`<span><b>${of.name}</b><small>${of.hint}</small></span>`
  if (!of.act) return html`<p>${words}</p>`
  return html`<button type="button" aria-pressed=${of.isChosen} onClick=${once(() => choose(of.act))}>
    ${words}
    ${of.amount && html`<b>${of.amount}</b>`}
  </button>`
}

export async function chooseEntitlement() {
  if (!sale.member) throw NO_MEMBER
  const [{ order }, { account }] = [slot, draft()]
  const isSame = () => slot.order === order && sale.member?.account === account
  const groups = () => [
    [t('签到', 'Check in'), checkIns()],
    [t('次卡扣次', 'Use a package'), packages()],
    [t('优惠券', 'Coupons'), [...coupons(), claiming()]],
    [t('购买次卡或付费会员', 'Sell a package or membership'), offers()],
  ]
  const group = ([title, list], answer) =>
    list.length > 0 && [html`<h3>${title}</h3>`, ...list.map(one => html`<${Choice} of=${one} choose=${answer} />`)]
  const act = await ask({
    title: () => t('次卡、付费会员和优惠券', 'Packages, memberships and coupons'),
    body: (_, answer) => html`<div class="choices list">${isSame() && groups().map(one => group(one, answer))}</div>`,
  })
  if (act && isSame()) await act()
}

/* The part of the member panel that lists them. */
export function Entitlements() {
  const list = [...checkIns(), ...packages(), ...coupons(), ...memberships()]
  const text = list.length > 0 ? t('更多', 'More') : t('次卡 · 付费会员 · 优惠券', 'Packages · memberships · coupons')
  return html`<div class=${['entitlements choices', { unused: list.length + offers().length === 0 }]}>
    ${list.map(one => html`<${Choice} of=${one} choose=${act => warning(act)()} />`)}
    <${Button} text=${text} kind="link" shortcut="F9" act=${warning(chooseEntitlement)} />
  </div>`
}
