// Draws what the shown member owns, and has done in this store. An order's row opens its receipt.
import { clock } from '../api.js'
import { subjectName } from '../orders/words.js'
import { Button } from '../parts/controls.js'
import { warn } from '../parts/notice.js'
import { codesOf, count, go, html, money, t, word } from '../shared.js'
import { Entitlements } from './entitlements.js'
import { readHistory, shown } from './member.js'
import { Pauses } from './pauses.js'

/* The kinds of entry that a cashier needs. Others only move value between stores. */
const KINDS = [
  'account_opened',
  'top_up',
  'sale',
  'refund',
  'refund_top_up',
  'points_redeemed',
  'reversal',
  'issued',
  'expired',
]

function kindName({ kind, cancels, package: id, is_check_in: isCheckIn }) {
  if (isCheckIn) return word('order', 'check_in')
  if (cancels || kind === 'reversal') return word('order_state', 'cancelled')
  if (kind === 'issued') return t('总部发放', 'Issued by HQ') // a store cannot distinguish an import from an adjustment
  return id && codesOf('package_entry').includes(kind) ? word('package_entry', kind) : word('entry', kind)
}

const signed = (n, format) => (n > 0 ? '+' : '') + format(n)

function changesInWords({ package: name, uses, principal, bonus, points, balance_change: paid = 0 }) {
  const value = name ? paid : principal + bonus
  return [
    name && t(`次卡 ${signed(uses, count)} 次`, `Uses ${signed(uses, count)}`),
    value !== 0 && `${t('余额', 'Balance')} ${signed(value, money)}`,
    points !== 0 && `${t('积分', 'Points')} ${signed(points, count)}`,
  ]
    .filter(Boolean)
    .join(' · ')
}

function Row({ of }) {
  const { kind, at, txn, amount, order_no: no } = of
  const words = html`<span>
      <b>${[kindName(of), subjectName(of)].filter(Boolean).join(' · ')}</b>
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
  <${Entitlements} />
  <${Pauses} />
  <h2>${t('本店记录', 'History in this store')}</h2>
  <ul class="rows">
    ${shown.activities.filter(({ kind }) => KINDS.includes(kind)).map(one => html`<${Row} key=${one.txn} of=${one} />`)}
  </ul>
  ${shown.cursor && html`<${Button} text=${t('更早的记录', 'Earlier')} act=${readEarlier} />`}
  <p class="hint">${t('其他门店的记录须由总部查询。', 'HQ can look up what happened in other stores.')}</p>
</div>`
