// Draws what became of a sale: paid, or unknown.
import { isHostDown, isHosted } from '../api.js'
import { Button, tendersInWords } from '../parts/controls.js'
import { Icon } from '../parts/icons.js'
import { warn } from '../parts/notice.js'
import { LastPayment } from '../payments/state.js'
import { isRecorded, isUnused, sumsByName } from '../payments/wallets.js'
import { Reprint } from '../print/print.js'
import { chargedLater, isQueued, payerLabel, payerOf } from '../queued/words.js'
import { count, html, money, t, word } from '../shared.js'
import { Figure } from './cart.js'
import { offBy } from './discount.js'
import { isUse, moneyOf, usesInWords } from './extras.js'
import { discard, handBackInWords } from './held.js'
import { Change, roundingInWords } from './payment.js'
import { pickupNo, printSale } from './receipt.js'
import { draft, goOn, isOtherOrder, isWalkIn, outcome, outcomes, remainder, sale, slot, sum, valueOf } from './sale.js'
import { ordersOf } from './visit.js'

/* By tender, how much more the cashier has received than the sale has. It differs if an earlier attempt won (CT1). */
function differences() {
  const paid = outcome().tenders.filter(one => one.type !== 'stored_value' && isRecorded(one))
  const received = outcome().received.filter(isRecorded)
  const of = (list, type) => sum(list.filter(one => one.type === type))
  return [...new Set([...received, ...paid].map(({ type }) => type))]
    .map(type => ({ type, amount: of(received, type) - of(paid, type) }))
    .filter(({ amount }) => amount !== 0)
}

/* The tender that the cashier had chosen, but not yet confirmed, when the result arrived. */
const unconfirmed = () => (sale.tender && sale.plan?.due > 0 ? [{ type: sale.tender, amount: sale.plan.due }] : [])

export const hasDifferences = () => isOtherOrder() || differences().length > 0 || unconfirmed().length > 0

const otherOrder = () =>
  t(
    '这一单后来改动过，改动可能没有入账。请按小票号核对：少收的另开一单，多收的办理退款。',
    'The order was changed after that. Check this receipt: ring up what it lacks, and refund what is too much.',
  )

function Differences() {
  const maybe = tendersInWords(unconfirmed())
  const over = differences().filter(({ amount }) => amount > 0)
  const short = differences()
    .filter(({ amount }) => amount < 0)
    .map(({ type, amount }) => ({ type, amount: -amount }))
  return html`<div class="banner down stack" role="alert">
    <span>${t('先前的一次提交已经成功，以上为实际入账。', 'An earlier attempt had succeeded, as shown above.')}</span>
    ${isOtherOrder() && html`<b>${otherOrder()}</b>`}
    ${over.length > 0 && html`<b>${handBackInWords(over)}</b>`}
    ${short.length > 0 && html`<b>${t('请核实已收到：', 'Make sure you have: ')}${tendersInWords(short)}</b>`}
    ${maybe && html`<b>${t(`如果刚收了${maybe}，请退还。`, `If you have just collected ${maybe}, hand it back.`)}</b>`}
  </div>`
}

/* The `[name, value]` of what the member has got or used with an extra. */
function extraFigures({ name, membership, package: id, uses_left: left, last_day: last }) {
  if (membership) return [[name, `${membership.first_day} – ${membership.last_day}`]]
  if (!id) return []
  const rows = [[name, t(`剩 ${left} 次`, `${left} left`)]]
  return last ? [...rows, [t('有效期至', 'Last day'), last]] : rows
}

const totalOf = (list, field) => list.reduce((total, one) => total + (one[field] ?? 0), 0)

/* The `[name, value]` of each kind of tender that has paid these orders. */
function tenderFigures(answers) {
  const tenders = answers.flatMap(answer => answer.tenders)
  const rounding = answers.reduce((total, answer) => total + offBy(answer, 'rounding'), 0)
  const roundingOf = name => roundingInWords(name === word('tender', 'cash') ? rounding : 0)
  return sumsByName(tenders).map(([name, fen]) => [name + roundingOf(name), money(fen)])
}

function headingOf(answers) {
  if (remainder()) return t('部分项目已完成', 'Not all orders are booked yet')
  if (answers.some(isQueued)) return t('已离线收单，尚未扣款', 'Queued, not charged yet')
  return answers.every(isUse) ? t('扣次成功', 'Used') : t('收款成功', 'Paid')
}

export function Paid() {
  const [answer, all] = [outcome(), outcomes()]
  const { balance } = answer
  const hasBalance = !answer.walk_in && !isQueued(answer)
  const txns = all.flatMap(({ txn }) => txn ?? []).join(t('、', ', '))
  const [earned, used] = [totalOf(all, 'points_earned'), totalOf(all, 'points_used')]
  const latest = all.filter(one => !one.lot || one === all.findLast(({ lot }) => lot === one.lot))
  const figures = [...latest.flatMap(extraFigures), ...tenderFigures(all.filter(one => !isUse(one)))]
  const rest = remainder()
  const what = rest && (rest.extras[0]?.name ?? t('商品', 'articles'))
  const next = rest ? t(`继续：${what}`, `Go on: ${what}`) : t('下一单', 'Next sale')
  const received = all.flatMap(one => one.received)
  const change = totalOf(received, 'change')
  return html`<section class="panel outcome paid">
    <span class="mark"><${Icon} of="done" /></span>
    <h2 role="status">${headingOf(all)}</h2>
    <p class="figure">${all.every(isUse) ? usesInWords(totalOf(all, 'uses')) : money(moneyOf(all))}</p>
    ${pickupNo() && html`<p class="pickup">${t('取餐号', 'Pick-up number')} <b>${pickupNo()}</b></p>`}
    <dl class="figures">
      ${figures.map(([name, value]) => html`<${Figure} name=${name} value=${value} />`)}
      ${used > 0 && html`<${Figure} name=${t('使用积分', 'Points used')} value=${count(used)} />`}
      ${hasBalance && html`<${Figure} name=${t('卡内余额', 'Balance')} value=${money(valueOf(balance))} />`}
      ${hasBalance && html`<${Figure} name=${t('本次积分', 'Points earned')} value=${'+' + count(earned)} />`}
      ${isQueued(answer) && html`<${Figure} name=${payerLabel(answer)} value=${payerOf(answer)} />`}
      ${txns && html`<${Figure} name=${t('小票号', 'Receipt')} value=${txns} />`}
    </dl>
    ${isQueued(answer) && html`<p class="banner limited">${chargedLater()}</p>`}
    ${change > 0 && !rest && html`<${Change} of=${change} />`}
    ${hasDifferences() && html`<${Differences} />`}
    <div class="actions">
      ${!rest && html`<${Reprint} print=${printSale} />`}
      <${Button} text=${next} kind="primary" shortcut="Space" act=${() => goOn().catch(warn)} />
    </div>
  </section>`
}

function payAgain() {
  slot.reopen()
  sale.isPaying = true
}

const hasPayment = () => slot.order.payments.some(isUnused)

const whatToCheck = () =>
  isHosted.value
    ? t('检查网络，或改用手机热点。', "Check the Internet, or use a phone's hotspot.")
    : t('检查主机的电源和网线，以及本机的 Wi-Fi。', "Check the host's power and cable, and this device's Wi-Fi.")

const Advice = () => html`<ol class="advice">
  <li>${whatToCheck()}</li>
  <li>
    ${t(
      '结果会自动显示。刷新页面，或在其他设备上取单，都不会重复扣款。',
      'The result appears by itself. Reloading, or resuming the order on another device, cannot charge twice.',
    )}
  </li>
  <li hidden=${hasPayment()}>
    ${t(
      '顾客不能等待时，可先收现金并记下。如果随后显示已扣款，请退还现金。',
      'If the customer cannot wait, take cash and note it. Hand it back if the card turns out to be charged.',
    )}
  </li>
</ol>`

const Choices = () => html`<div class="stack">
  <p class="advice">
    ${t(
      '主机目前没有这一单的收款记录。可以重新收款，这一单最多只会成功一次；也可以清空。',
      'So far the host has no record of this payment. Pay again, which cannot charge twice, or discard the order.',
    )}
  </p>
  <div class="actions">
    <${Button} text=${t('清空', 'Discard')} act=${() => discard().catch(warn)} />
    <${Button} text=${t('重新收款', 'Pay again')} kind="primary" act=${payAgain} />
  </div>
</div>`

const doNotRepeat = () =>
  isWalkIn()
    ? t('还不知道是否已入账，请勿另开一单。', 'This sale may have been recorded. Do not enter it as a new one.')
    : t('还不知道是否已扣款，请勿另开一单。', 'The card may have been charged. Do not enter this sale as a new one.')

export const Unknown = () => html`<section class="panel outcome unknown">
  <span class="mark" aria-hidden="true">?</span>
  <h2 role="alert">${t('收款结果未知', 'Result unknown')}</h2>
  <p class="figure">${draft().extras[0]?.uses ? usesInWords(ordersOf(draft())[0].uses) : money(draft().payable)}</p>
  <p class="refusal">
    ${doNotRepeat()}
  </p>
  ${hasPayment() && html`<${LastPayment} order=${slot.order} />`}
  <${isHostDown.value ? Advice : Choices} />
  <p class="hint">${t('每 2 秒向主机查询一次', 'Asking the host every 2 seconds')}</p>
</section>`
