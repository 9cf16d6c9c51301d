// Lists the shown member's packages, memberships and coupons. They are used on Sell.
import { nameOf } from '../catalog.js'
import { health } from '../session.js'
import { html, t } from '../shared.js'
import { shown } from './member.js'

function until(day) {
  if (!day) return t('长期有效', 'does not expire')
  return day < health.value.business_day ? t(`已于 ${day} 过期`, `expired on ${day}`) : t(`${day} 到期`, `until ${day}`)
}

function period(first, last) {
  if (last < first) return t('已退订', 'cancelled')
  return first > health.value.business_day ? `${first} – ${last}` : until(last)
}

/* Coupons of one rule and one last day share a row. */
function couponRows(coupons) {
  const alike = one => coupons.filter(other => other.rule === one.rule && other.last_day === one.last_day)
  return coupons
    .filter(one => alike(one)[0] === one)
    .map(one => [nameOf('rule', one.rule), t('优惠券', 'Coupon'), until(one.last_day), `× ${alike(one).length}`])
}

/* Each row is `[name, kind, validity, figure?]`. */
const rowsOf = ({ packages = [], memberships = [], coupons = [] }) => [
  ...packages.map(({ name, last_day: last, uses_left: left }) => [
    name,
    t('次卡', 'Package'),
    until(last),
    t(`剩 ${left} 次`, `${left} left`),
  ]),
  ...memberships.map(({ name, tier, first_day: first, last_day: last }) => [
    name ?? nameOf('tier', tier),
    t('付费会员', 'Membership'),
    period(first, last),
  ]),
  ...couponRows(coupons),
]

const row = ([name, kind, validity, figure]) => html`<li>
  <p>
    <span>
      <b>${name}</b>
      <small>${kind} · ${validity}</small>
    </span>
    <b class="amount">${figure}</b>
  </p>
</li>`

export function Entitlements() {
  const rows = rowsOf(shown.member)
  return (
    rows.length > 0 && [
      html`<h2>${t('次卡、付费会员和优惠券', 'Packages, memberships and coupons')}</h2>`,
      html`<ul class="rows owned">${rows.map(row)}</ul>`,
    ]
  )
}
