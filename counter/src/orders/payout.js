// Shows where the money of a refund or a cancel goes. The host has computed the amounts.
import { isRecorded, isStorePayment } from '../payments/wallets.js'
import { Figure } from '../sell/cart.js'
import { valueOf } from '../sell/sale.js'
import { count, html, money, t, word } from '../shared.js'

/* What a cancel of the whole order will do, in the shape of a cancel's answer. */
export function undoing({ verb, tenders, points, package: sold, uses, by_balance }) {
  const others = tenders.filter(one => one.type !== 'stored_value').map(one => ({ ...one, tender: one.type }))
  const stored = tenders.find(one => one.type === 'stored_value')?.amount ?? 0
  const restored = { principal: verb === 'refund' ? -stored : stored, bonus: 0, points: points ?? 0 }
  const back = { paid_out: others.filter(isRecorded), refunded_to_payer: others.filter(isStorePayment) }
  return { ...(verb === 'refund' ? { collect: others } : back), restored, package: sold, uses, by_balance }
}

/* Each row is `[name, value, class?]`, or false if it does not apply. */
export const figuresOf = rows =>
  rows.filter(Boolean).map(([name, value, kind]) => html`<${Figure} name=${name} value=${value} kind=${kind} />`)

function tenderFigure({ tender, amount, payment_ref: reference }, isOut) {
  const name = word('tender', tender)
  if (tender !== 'cash') {
    const how = isOut ? t('请在收款终端上退款', 'Refund it on the terminal') : t('请重新收款', 'Collect it again')
    return [[name, html`<small>${how} ${reference}</small>`], money(amount), 'handed']
  }
  const words = isOut ? t('退还现金', 'Hand out in cash') : t('收回现金', 'Collect in cash')
  return [words, money(amount), 'handed']
}

function toPayerFigure({ tender, amount }) {
  const how = t('自动原路退回，请勿另行退钱', 'Goes back to the payer by itself. Do not pay it out.')
  return [[word('tender', tender), html`<small>${how}</small>`], money(amount), 'to-payer']
}

function cardFigures({ restored, taken, package: sold, uses, expired_bonus: expired, by_balance: byBalance }) {
  const value = valueOf(restored)
  if (sold && !taken && !byBalance && value > 0) return [[t('退回次卡的次数', 'Uses back on the package'), count(uses)]]
  return [
    value > 0 && [t('退回卡内', 'Back onto the card'), money(value)],
    value < 0 && [t('从卡内扣回', 'Taken from the card'), money(-value)],
    sold && taken && [t('剩余次数作废', 'Uses that end'), count(uses)],
    !sold && taken && [t('从卡内扣回', 'Taken from the card'), money(valueOf(taken))],
    !sold && taken?.bonus > 0 && [t('赠送金作废', 'Bonus that ends'), money(taken.bonus)],
    expired > 0 && [t('已过期的赠送金，不退', 'Expired bonus, not returned'), money(expired)],
  ]
}

/* `of` is the quote or the answer of a refund, or the answer of a cancel. */
export function Payout({ of }) {
  const { paid_out: out = [], refunded_to_payer: toPayer = [], collect = [], restored, points_clawed_back: points } = of
  const figures = [
    ...out.map(one => tenderFigure(one, true)),
    ...toPayer.map(toPayerFigure),
    ...collect.filter(one => one.amount > 0).map(one => tenderFigure(one, false)),
    ...cardFigures(of),
    restored.points > 0 && [t('退回积分', 'Points given back'), count(restored.points)],
    points > 0 && [t('扣回积分', 'Points taken back'), count(points)],
  ]
  return html`<dl class="figures payout">
    ${figuresOf(figures)}
  </dl>`
}
