// Draws what the shown member has done in this store. An order's row opens its receipt.
import { clock } from '../api.js'
import { Button } from '../parts/controls.js'
import { warn } from '../parts/notice.js'
import { count, go, html, money, t } from '../shared.js'
import { readHistory, shown } from './member.js'

/* The kinds of entry that a cashier needs. Others only move value between stores. */
const KINDS = {
  account_opened: ['开卡', 'Account opened'],
  top_up: ['充值', 'Top-up'],
  sale: ['消费', 'Sale'],
  refund: ['退款', 'Refund'],
  refund_top_up: ['退充值', 'Top-up refunded'],
  points_redeemed: ['积分兑换', 'Redemption'],
  reversal: ['撤销', 'Cancelled'],
  issued: ['总部发放', 'Issued by HQ'],
  expired: ['过期', 'Expired'],
}

const PACKAGE_KINDS = { top_up: ['购买次卡', 'Package'], sale: ['扣次', 'Use'] }

const kindName = ({ kind, cancels, package: id }) =>
  t(...(cancels ? KINDS.reversal : (id && PACKAGE_KINDS[kind]) || KINDS[kind]))

const signed = (n, format) => (n > 0 ? '+' : '') + format(n)

function changesInWords({ package: name, uses, principal, bonus, points }) {
  const value = principal + bonus
  return [
    name && t(`次卡 ${signed(uses, count)} 次`, `Uses ${signed(uses, count)}`),
    !name && value !== 0 && `${t('余额', 'Balance')} ${signed(value, money)}`,
    points !== 0 && `${t('积分', 'Points')} ${signed(points, count)}`,
  ]
    .filter(Boolean)
    .join(' · ')
}

function Row({ of }) {
  const { kind, at, txn, amount, order_no: no } = of
  const words = html`<span>
      <b>${kindName(of)}</b>
      <small>${at.slice(0, 10)} ${clock(at)}</small>
    </span>
    <span class="amount">
      ${amount > 0 && kind !== 'points_redeemed' && html`<b>${money(amount)}</b>`}
      <small>${changesInWords(of)}</small>
    </span>`
  if (!no) return html`<li><p>${words}</p></li>`
  return html`<li><button type="button" onClick=${() => go('/orders', { txn })}>${words}</button></li>`
}

const readEarlier = () => readHistory(shown.cursor).catch(warn)

export const History = () => html`<div class="history" tabindex="0" role="group" aria-label=${t('本店记录', 'History')}>
  <h2>${t('本店记录', 'History in this store')}</h2>
  <ul class="rows">
    ${shown.activities.filter(({ kind }) => kind in KINDS).map(one => html`<${Row} key=${one.txn} of=${one} />`)}
  </ul>
  ${shown.cursor && html`<${Button} text=${t('更早的记录', 'Earlier')} act=${readEarlier} />`}
  <p class="hint">${t('其他门店的记录须由总部查询。', 'HQ can look up what happened in other stores.')}</p>
</div>`
