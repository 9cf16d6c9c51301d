// Says what a receipt or a slip shows, as rows for paper.js. The figures are those of the host's answers.
import { clock } from '../api.js'
import { articleOfSku, catalog, lineName, nameOf } from '../catalog.js'
import { creditedNames } from '../parts/staff.js'
import { sumsByName, tenderName } from '../payments/wallets.js'
import { isQueued, queuedRows } from '../queued/words.js'
import { employee, health, session, staffName } from '../session.js'
import { count, money, pieces, said, t } from '../shared.js'
import { barRows, pickupRows } from './pickup.js'

const plain = fen => money(fen).replace('¥', '')
const valueOf = ({ principal, bonus }) => principal + bonus
const sum = (list, key = 'amount') => list.reduce((total, one) => total + (one[key] ?? 0), 0)
const dayAndTime = time => `${time.slice(0, 10)} ${clock(time)}`
const offerName = (offers, id, sold) =>
  sold ? said(sold) : (offers?.find(offer => offer.id === id)?.name ?? nameOf('rule', id))
const ruleName = (sale, id) => offerName([], id, sale.rule_names?.find(({ rule }) => rule === id)?.name)
const heading = text => ({ centred: text, style: 'large' })

/* Lists of rows may have `false` or `undefined` for a row that does not apply. */
const present = rows => rows.filter(row => row === null || row)

function lineRow({ sku, sku_name, line, qty, unit, option, amount, included, ...credit }, at) {
  const name = sku ? lineName({ sku, sku_name }) : t(`第 ${line ?? at + 1} 项`, `Line ${line ?? at + 1}`)
  const quantity = unit ? pieces(qty, unit) : `×${pieces(qty)}`
  if (option) return [qty > 1000 ? `${name} ${quantity}` : name, amount > 0 ? plain(amount) : '', 'indented']
  const free = included && t(`(会员已含 ${included.pieces})`, `(${included.pieces} included)`)
  const words = [name, qty && quantity, free, credit.staff && `(${creditedNames(credit)})`]
  return [words.filter(Boolean).join(' '), plain(amount)]
}

/* A line has only its amount, which was rounded. So a known price is preferred if it gives that amount. */
function unitPrice({ sku, qty, unit, price, amount, included }) {
  const paid = qty - (included?.pieces ?? 0) * 1000
  const fits = one => Math.abs(one * paid - amount * 1000) <= (unit ? Math.max(500, one) : 0)
  return paid > 0 ? ([price, articleOfSku(sku).price].find(fits) ?? Math.round((amount * 1000) / paid)) : 0
}

/* The amount of a single piece is its price. */
function soldRows(line, at) {
  const { qty, unit } = line
  const price = qty && (unit || qty !== 1000) && unitPrice(line)
  const words = `${t('单价', 'Unit price')} ${plain(price || 0)}${unit ? `/${unit}` : ''}`
  return [lineRow(line, at), price > 0 && [words, '', 'indented']]
}

function packageRows({ package: id, item_name, uses, uses_left: left, last_day: lastDay }) {
  if (!id) return []
  return [
    [offerName(catalog.value.packages, id, item_name), t(`${uses} 次`, `Uses: ${uses}`)],
    left !== undefined && [t('剩余次数', 'Uses left'), count(left), 'indented'],
    Boolean(lastDay) && [t('有效期至', 'Valid until'), lastDay, 'indented'],
  ]
}

const tenderRows = (tenders = [], prefix = '') =>
  tenders.map(({ tender, type = tender, amount, payment_ref }) => [
    prefix + tenderName({ type, payment_ref }),
    plain(amount),
  ])

function saleRows(sale) {
  const { lines = [], discounts, membership, paid_by_points: byPoints, payable } = sale
  const servedBy = sale.staff && [t('服务员工', 'Served by'), creditedNames(sale), 'indented']
  const served = (sale.usedLines ?? []).map(line => [`${lineName(line)} ×${line.pieces}`, '', 'indented'])
  if (sale.package) return [heading(t('次卡核销', 'Package used')), ...packageRows(sale), ...served, servedBy]
  const listed = line => ({ ...line, amount: line.amount ?? line.net + sum(line.discounts) })
  return [
    ...lines.map(listed).flatMap(soldRows),
    !membership && lines.length === 0 && [t('消费', 'Purchase'), plain(sale.list_amount)],
    membership && [
      offerName(catalog.value.memberships, membership.membership, sale.item_name),
      plain(sale.list_amount),
    ],
    membership && [`${membership.first_day} ~ ${membership.last_day}`, '', 'indented'],
    ...discounts.map(({ rule, amount }) => [ruleName(sale, rule), plain(-amount)]),
    byPoints > 0 && [t(`${count(sale.points_used)} 积分抵扣`, `${count(sale.points_used)} points`), plain(-byPoints)],
    null,
    [t('合计', 'Total'), money(payable), 'large'],
    ...tenderRows(sale.tenders),
  ]
}

function topUpRows(topUp) {
  const { principal, bonus, tier } = topUp.gives
  return [
    heading(topUp.package ? t('购买次卡', 'Package') : t('充值', 'Top-up')),
    ...packageRows(topUp),
    !topUp.package && [t('充值金额', 'Paid in'), plain(principal)],
    !topUp.package && bonus > 0 && [t('赠送金额', 'Bonus'), plain(bonus)],
    topUp.staff && [t('业绩', 'Sold by'), creditedNames(topUp)],
    tier && [t('会员等级', 'Tier'), nameOf('tier', tier)],
    null,
    [t('合计', 'Total'), money(principal), 'large'],
    ...tenderRows(topUp.tenders),
  ]
}

/* A cancel's answer is that of a refund, or says what came back and what the cashier must collect. */
function refundRows(refund) {
  const { reversed, amount, lines = [], restored, taken, paid_out: paidOut = [], collect = [] } = refund
  const toPayer = refund.refunded_to_payer ?? []
  const head = [
    heading(reversed ? t('撤销', 'Cancellation') : t('退款', 'Refund')),
    refund.of_txn && [t('原小票', 'Of receipt'), refund.of_txn],
    ...lines.map(lineRow),
    ...packageRows(refund),
  ]
  // An undone use changes only the package, although the books give it a value.
  if (refund.package && !refund.cause && paidOut.length + toPayer.length + collect.length === 0) return head
  return [
    ...head,
    null,
    amount !== undefined && [t('合计', 'Total'), money(amount), 'large'],
    restored && valueOf(restored) !== 0 && [t('卡内变动', 'Onto the card'), plain(valueOf(restored))],
    taken && !refund.package && [t('卡内扣回', 'From the card'), plain(valueOf(taken))],
    refund.expired_bonus > 0 && [t('赠送金已失效', 'Expired bonus'), plain(refund.expired_bonus)],
    ...tenderRows(paidOut),
    ...tenderRows(toPayer, t('原路退回：', 'Back to the payer: ')),
    ...tenderRows(collect, t('收回：', 'Collected: ')),
  ]
}

const redemptionRows = ({ item, item_name, points }) => [
  heading(t('积分兑换', 'Redemption')),
  [lineName({ sku: item, sku_name: item_name }), t(`${count(points)} 积分`, `${count(points)} points`)],
]

function orderRows(order) {
  if (order.gives) return topUpRows(order)
  if (order.discounts) return saleRows(order)
  return order.item ? redemptionRows(order) : refundRows(order)
}

/* What the customer has paid for all orders of a visit. A use was paid with its package. */
function visitRows(orders) {
  const tenders = orders.filter(order => order.gives || !order.package).flatMap(order => order.tenders ?? [])
  return [
    null,
    [t('本次总计', 'Grand total'), money(sum(tenders)), 'large'],
    ...sumsByName(tenders).map(([name, fen]) => [name, plain(fen)]),
  ]
}

function changeRow(received) {
  const cash = received.filter(({ type }) => type === 'cash')
  const change = sum(cash, 'change')
  const given = sum(cash) + change
  return change > 0 && [t('实收 / 找零', 'Given / change'), `${plain(given)} / ${plain(change)}`, 'indented']
}

const pointsOf = order =>
  (order.points_earned ?? order.gives?.points ?? 0) + (order.restored?.points ?? 0) - (order.points_clawed_back ?? 0)

/* The phone number and the cards are masked by the host. A receipt has no name, since it may be left behind. */
function memberRows(orders, member) {
  const balance = orders.filter(order => order.balance && !order.walk_in).at(-1)?.balance
  const who = member?.member?.phone ?? member?.cards?.[0]
  const gained = orders.reduce((total, order) => total + pointsOf(order), 0)
  if (!balance) return []
  return [
    null,
    who && [t('会员', 'Member'), who],
    [t('卡内余额', 'Balance'), plain(valueOf(balance))],
    [t('积分', 'Points'), (gained ? `${gained > 0 ? '+' : ''}${count(gained)} / ` : '') + count(balance.points)],
  ]
}

function headRows(at, staff, isReprint) {
  const now = `${dayAndTime(health.value.clock.at)}  ${employee.value.name}`
  const by = staff ? `  ${t('收银', 'Cashier')} ${staffName(staff)}` : ''
  return [
    heading(said(session.value.name)),
    { centred: dayAndTime(at) + by },
    ...(isReprint ? [heading(t('＊ 补打 ＊', '* REPRINT *')), { centred: now }] : []),
    null,
  ]
}

export function receiptRows(orders, { isReprint, member, received = [], pickupNo, bar }) {
  const [{ at, operator = !isReprint && employee.value.staff }] = orders
  const isVoid = order => order.state === 'cancelled' && order.reversed === undefined
  const code = ({ txn }) => (txn ? [{ barcode: txn }, { centred: txn }] : [])
  const isOne = orders.length === 1
  return present([
    ...headRows(at, operator, isReprint),
    ...(pickupNo ? pickupRows(pickupNo) : []),
    ...orders.flatMap((order, i) => [
      i > 0 && null,
      isVoid(order) && heading(t('＊ 已撤销 ＊', '* CANCELLED *')),
      ...orderRows(order),
      ...(isQueued(order) ? queuedRows(order) : []),
      ...(isOne ? [] : code(order)),
    ]),
    ...(isOne ? [] : visitRows(orders)),
    changeRow(received),
    ...memberRows(orders, member),
    ...(isOne ? code(orders[0]) : []),
    Boolean(session.value.phone) && { centred: `${t('电话', 'Phone')} ${session.value.phone}` },
    ...(catalog.value.footer?.split('\n') ?? []).map(centred => ({ centred })),
    ...(bar ? [{ isCut: true }, ...barRows({ ...bar, isReprint })] : []),
  ])
}

export const slipRows = ({ title, rows }, { isReprint }) =>
  present([...headRows(health.value.clock.at, employee.value.staff, isReprint), heading(title), ...rows])
