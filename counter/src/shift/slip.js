// A shift's slip, on the screen and on paper. The host sends the expected amount only after the count (CT16).
import { clock } from '../api.js'
import { unusedTitle } from '../payments/unused.js'
import { isWallet, recordedName } from '../payments/wallets.js'
import { printSlip } from '../print/print.js'
import { health, staffName } from '../session.js'
import { html, money, t, word } from '../shared.js'

const isToday = time => time.slice(0, 10) === health.value.clock.at.slice(0, 10)
const moment = time => (isToday(time) ? clock(time) : `${time.slice(5, 10)} ${clock(time)}`)

export const slipTitle = ({ state, lane }) =>
  state === 'open'
    ? t(`当前班次 · ${lane} 号收银台`, `Open shift · Lane ${lane}`)
    : t(`交班单 · ${lane} 号收银台`, `Shift slip · Lane ${lane}`)

export function whoAndWhen({ opened_by: opener, closed_by: closer, opened_at: from, closed_at: to }, write = moment) {
  const names = [...new Set([opener, closer ?? opener])].map(staffName).join(' → ')
  const times = to ? `${write(from)} – ${write(to)}` : t(`${write(from)} 开班`, `since ${write(from)}`)
  return `${names} · ${times}`
}

function movementRows({ movements, cash_in: cashIn, cash_out: cashOut }) {
  const rows = movements.map(({ action, amount, reason }) =>
    action === 'cash_in'
      ? [t(`存入：${reason}`, `In: ${reason}`), amount]
      : [t(`取出：${reason}`, `Out: ${reason}`), -amount],
  )
  const unlisted = rows.reduce((rest, [, amount]) => rest - amount, cashIn - cashOut)
  return unlisted === 0 ? rows : [...rows, [t('其余存取', 'Other cash in and out'), unlisted]]
}

const orderRows = shift => [
  [t('现金消费', 'Cash sales'), shift.sales],
  [t('现金充值和售次卡', 'Cash top-ups, packages'), shift.top_ups],
  [t('现金退款', 'Cash refunds'), -shift.refunds],
]

/* Each row is [name, fen]. These add up to the expected amount. */
const partRows = shift => [
  [t('备用金', 'Float'), shift.float],
  ...(shift.state === 'closed' ? orderRows(shift) : []),
  ...movementRows(shift),
]

const countRows = shift => [
  [t('应有现金', 'Expected'), shift.expected],
  ...shift.counts
    .slice(0, -1)
    .map(({ amount, staff }) => [t(`此前清点（${staffName(staff)}）`, `Earlier count (${staffName(staff)})`), amount]),
  [t('实点现金', 'Counted'), shift.counted],
]

/* Gives each of the host's sums its `name`. A terminal knows only what was recorded, so that has a row of its own. */
export const namedSums = tenders =>
  tenders.flatMap(({ tender, collected, ...all }) => {
    if (tender === 'package') return [{ ...all, name: t('次卡扣次（原价）', 'Package uses (list price)') }]
    if (!collected) return [{ ...all, name: isWallet(tender) ? recordedName(tender) : word('tender', tender) }]
    const rest = Object.entries(all).map(([key, fen]) => [key, fen - collected[key]])
    const recorded = rest.some(([, fen]) => fen !== 0)
      ? [{ ...Object.fromEntries(rest), name: recordedName(tender) }]
      : []
    return [{ ...collected, name: word('tender', tender) + t('（扫码收款）', ' (scanned)') }, ...recorded]
  })

/* A terminal shows what it has taken and refunded, so a net amount has these parts below it. */
export const tenderRows = tenders =>
  namedSums(tenders).flatMap(({ name, sales, top_ups: topUps, refunds, net }) => {
    const parts = [
      [t('消费', 'Sales'), sales, 'indented'],
      [t('充值和售次卡', 'Top-ups, packages'), topUps, 'indented'],
      [t('退款', 'Refunds'), -refunds, 'indented'],
    ]
    return [[name, net], ...(topUps || refunds ? parts.filter(([, fen]) => fen !== 0) : [])]
  })

const cashlessRows = ({ tenders = [] }) => tenderRows(tenders.filter(({ tender }) => tender !== 'cash'))
const cashlessTitle = () => t('非现金收款（自上次交班起）', 'Other tenders since the last close')

const paymentRows = (payments = []) =>
  payments.map(({ tender, amount, created_at: at }) => [`${word('tender', tender)} ${moment(at)}`, amount])

const section = (title, rows) => (rows.length > 0 ? [null, [title], ...inYuan(rows)] : [])

export const inYuan = rows => rows.map(([name, fen, style]) => [name, money(fen), style])

function differenceName({ difference }) {
  if (difference === 0) return t('账实相符', 'No difference')
  return difference < 0 ? t('短款', 'Short') : t('长款', 'Over')
}

/* Prints a closed shift's slip. */
export function printShift(shift, options) {
  const rows = [
    [whoAndWhen(shift, time => `${time.slice(0, 10)} ${clock(time)}`)],
    null,
    ...inYuan(partRows(shift)),
    null,
    ...inYuan([...countRows(shift), [differenceName(shift), shift.difference]]),
    ...section(cashlessTitle(), cashlessRows(shift)),
    ...section(unusedTitle(), paymentRows(shift.unused_payments)),
    ...section(t('已撤销的扫码付款', 'Voided payments'), paymentRows(shift.voided_payments)),
  ]
  printSlip({ title: slipTitle(shift), rows, txn: shift.txn }, options)
}

const Rows = ({ rows, kind = '' }) => html`<dl class=${`figures ${kind}`}>
  ${rows.map(
    ([name, fen, style]) => html`<div class=${style}>
      <dt>${name}</dt>
      <dd>${money(fen)}</dd>
    </div>`,
  )}
</dl>`

const Count = ({ shift }) => html`<div class="stack">
  <${Rows} rows=${countRows(shift)} kind="counted" />
  <p class=${shift.difference === 0 ? 'change' : 'change limited'} role="status">
    <span>${differenceName(shift)}</span>
    <b>${money(shift.difference)}</b>
  </p>
</div>`

const CountHint = () => html`<p class="hint">
  ${t(
    '先点钱，后显示应有金额。差额照实记录，总部可见。',
    'The expected amount appears after the count. A difference is recorded as it is, and HQ sees it.',
  )}
</p>`

const Cashless = ({ rows }) =>
  rows.length > 0 &&
  html`<div class="cashless">
    <p class="hint">${cashlessTitle()}</p>
    <${Rows} rows=${rows} />
  </div>`

export const Slip = ({ shift }) => html`<div class="slip stack">
  <${Rows} rows=${partRows(shift)} />
  ${shift.state === 'closed' ? html`<${Count} shift=${shift} />` : html`<${CountHint} />`}
  <${Cashless} rows=${cashlessRows(shift)} />
</div>`
