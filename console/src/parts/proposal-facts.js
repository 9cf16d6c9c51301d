// Shows what a waiting proposal would change: whose account, its balance before and after, what an exception is about,
// a month's open items, a list of stores, and HQ's warnings.
import { html } from '../libraries.js'
import { nameIn, said, t } from '../language.js'
import { campaignFacts } from '../marketing/campaign-words.js'
import { settingsFacts } from '../payments/provider-words.js'
import { count, moment, money, timeOfDay } from '../format.js'
import { cardName, isNoCard } from '../members/marks.js'
import { ChangeFacts } from '../offers/change-words.js'
import { pieces } from '../numbers.js'
import { title } from '../access/exception-words.js'
import { entityName, regionName, storeName } from './names.js'

const joined = parts => parts.filter(Boolean).join(' · ')
const holder = (member, card) =>
  joined([member?.name, member?.phone, isNoCard(card) ? cardName(card) : t(`卡号 ${card}`, `card ${card}`)])
const change = (before, after, show) => (after === undefined ? show(before) : `${show(before)} → ${show(after)}`)

/* What the books lack for a quarantined entry. */
export const shortfall = ({ principal, bonus, points }) =>
  money(principal + bonus) + (points ? t(`，${count(points)} 积分`, `, ${count(points)} points`) : '')

const exceptionFacts = ({ about, lacks }) =>
  about
    ? [
        [t('异常', 'Exception'), joined([title(about), about.store && storeName(about.store)])],
        [t('订单', 'Order'), joined([about.order_no, about.amount && money(about.amount)])],
        [t('核销金额', 'To write off'), lacks && shortfall(lacks)],
      ]
    : []

const outcomeFacts = ({ outcome }) =>
  outcome?.written_off ? [[t('核销金额', 'Written off'), money(outcome.written_off)]] : []

/* What a merge moves besides the balance, for the remaining account before and after. */
function itemFact(p, kind, name, show) {
  const [moved, before] = [p[`account_${kind}`] ?? 0, p[`into_${kind}`] ?? 0]
  return [name, moved + before > 0 && change(before, before + moved, show)]
}

function accountFacts(p) {
  if (p.account_balance === undefined) return []
  if (p.action === 'transfer')
    return [
      [t('转出方', 'Giver'), holder(p.member, p.account_card)],
      [t('转入方', 'Receiver'), holder(p.into_member, p.into_card)],
      [t('对应的实付金额', 'Paid for it'), p.amount > 0 && money(p.amount)],
    ]
  if (p.into_balance !== undefined)
    return [
      [t('被并账户', 'Merged account'), joined([holder(p.member, p.account_card), money(p.account_balance)])],
      [t('保留账户', 'Remaining account'), holder(p.into_member, p.into_card)],
      [t('余额', 'Balance'), change(p.into_balance, p.balance_after, money)],
      itemFact(p, 'packages', t('次卡价值', 'Packages’ value'), money),
      itemFact(p, 'memberships', t('付费会员可退', 'Memberships’ refund'), money),
      itemFact(p, 'coupons', t('优惠券张数', 'Coupons'), count),
    ]
  return [
    [t('会员', 'Member'), holder(p.member, p.account_card)],
    [t('余额', 'Balance'), change(p.account_balance, p.balance_after, money)],
    [t('积分', 'Points'), p.points_after !== undefined && change(p.points_before, p.points_after, count)],
  ]
}

/* A closing that has failed must not look like one that is to be paid. */
function closingFacts(p) {
  if (p.for_balance === undefined || p.outcome?.why) return []
  const balance =
    p.for_balance > p.account_balance
      ? t('余额应退（含以储值支付的付费会员）', 'Refund of the balance, and of memberships that it paid')
      : t('余额应退', 'Refund of the balance')
  const card = p.account_balance === undefined ? [[t('卡号', 'Card'), cardName(p.account_card)]] : []
  const sums = [
    [balance, p.for_balance, money],
    [t('次卡应退', 'Refund of packages'), p.for_packages, money],
    [t('付费会员应退', 'Refund of memberships'), p.for_memberships, money],
    [t('收回的赠送和优惠', 'Bonus and discounts lost'), p.voided_value, money],
    [t('作废的积分', 'Points voided'), p.voided_points, count],
    [t('作废的优惠券', 'Coupons voided'), p.voided_coupons, count],
    [t('作废的导入会员天数', 'Days of imported memberships lost'), p.voided_days, count],
    [t('过期本金（恢复后才退）', 'Expired, paid only if revived'), p.expired_principal, money],
  ].map(([name, n, show]) => [name, n > 0 && show(n)])
  return [...card, ...sums]
}

function refundFacts(p) {
  if (p.refundable === undefined || p.outcome?.why) return []
  const named = lines => joined(lines.map(line => `${nameIn(line, 'sku')} × ${pieces(line.qty, line.qty_unit)}`))
  return [
    [t('商品', 'Articles'), p.lines ?? 0, named],
    [t('小票可退', 'Left of the receipt'), p.refundable, money],
    [t('退入余额', 'Onto the balance'), p.to_balance, money],
    [t('其中现金等转为储值', 'Of that, cash and the like that becomes stored value'), p.credited, money],
    [t('退回次数', 'Uses returned'), p.uses_returned, count],
    [t('退回优惠券', 'Coupons returned'), p.coupons_returned, count],
    [t('积分变动', 'Change of points'), p.points_change, count],
    [t('无法扣回的积分', 'Points that cannot be taken back'), p.points_waived, count],
    [t('付费会员已享优惠', 'What the membership has saved'), p.saved ?? 0, money],
  ].map(([name, n, show]) => [name, n !== 0 && show(n)])
}

function payerFacts(p) {
  const amount = p.refunded_to_payer ?? p.outcome?.refunded_to_payer
  if (!amount || p.outcome?.why) return []
  return [[t('系统原路退回，请勿另行支付', 'Refunded to the payer: do not pay it again'), money(amount)]]
}

function monthFacts({ open_items: items }) {
  if (!items) return []
  const lines = items.map(item => html`<div>${said(item.text)}${t('：', ': ')}${count(item.count)}</div>`)
  return [[t('待处理事项', 'Open items'), lines.length > 0 ? lines : t('无', 'None')]]
}

function changeInWords({ at, store, sets_phone }) {
  const what = sets_phone ? t('登记或修改了手机号', 'phone number set') : t('修改了资料', 'profile changed')
  return `${moment(at)} · ${storeName(store)} · ${what}`
}

/* A thief may first enter their own phone number, and then answer the approver's call. */
function profileFacts({ member_changes: changes }) {
  if (!changes) return []
  const lines = changes.map(one => html`<div>${changeInWords(one)}</div>`)
  return [[t('30 天内资料变更', 'Profile changes in 30 days'), lines.length > 0 ? lines : t('无', 'None')]]
}

const listedStore = store =>
  joined([
    store.store,
    store.name,
    store.name_en,
    regionName(store.region),
    store.entity && entityName(store.entity),
    store.phone,
    store.time_zone,
    store.cutoff_min !== undefined && timeOfDay(store.cutoff_min),
    t('店长 ', 'manager ') + [store.manager_staff, store.manager].filter(Boolean).join(' '),
  ])

const listedManager = one =>
  joined([one.store, one.name, t('店长 ', 'manager ') + `${one.manager_staff} ${one.manager}`])

function listFacts({ action, stores, managers }) {
  const lines = action === 'enroll_stores' ? stores.map(listedStore) : managers?.map(listedManager)
  if (!lines) return []
  const list = html`<ul class="listed-stores" tabindex="0">
    ${lines.map(line => html`<li>${line}</li>`)}
  </ul>`
  return [[t('门店清单', 'Stores'), list]]
}

export function ProposalFacts({ of: p }) {
  const facts = [
    exceptionFacts,
    outcomeFacts,
    accountFacts,
    closingFacts,
    refundFacts,
    payerFacts,
    monthFacts,
    profileFacts,
    campaignFacts,
    listFacts,
    settingsFacts,
  ]
    .flatMap(factsOf => factsOf(p))
    .filter(([, value]) => value)
  const warnings = p.state === 'waiting' ? (p.warnings ?? []) : []
  return [
    p.rule_changes && html`<${ChangeFacts} of=${p} isSummarized=${true} />`,
    facts.length > 0 &&
      html`<dl class="proposal-facts">${facts.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`,
    ...warnings.map(
      ({ code, text }) => html`<p class=${['proposal-warning', code]}><i aria-hidden="true">▲</i>${said(text)}</p>`,
    ),
  ]
}
