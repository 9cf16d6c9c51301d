// Draws what became of a refund or a cancel: done, or unknown.
import { clock, isHostDown } from '../api.js'
import { Button } from '../parts/controls.js'
import { Icon } from '../parts/icons.js'
import { warn } from '../parts/notice.js'
import { Reprint } from '../print/print.js'
import { Figure } from '../sell/cart.js'
import { valueOf } from '../sell/sale.js'
import { may } from '../session.js'
import { count, html, money, t } from '../shared.js'
import { dismiss, exchange } from './actions.js'
import { PayerRefunds } from './payer.js'
import { Payout } from './payout.js'
import { printResult } from './printing.js'
import { draft, opened, slot } from './refund.js'
import { kindOf } from './words.js'

const mayExchange = () => !opened.cancelled && opened.receipt && kindOf(opened.receipt) === 'sale' && may('sell')

export function resultKeys() {
  if (slot.order.phase === 'unknown') return {}
  return { Space: dismiss, F2: mayExchange() && exchange, F10: () => printResult({ isReprint: true }) }
}

function Done() {
  const answer = opened.cancelled ?? slot.order.result
  const { amount, balance, txn, uses_left: left, walk_in: isWalkIn } = answer
  const isUses = answer.package && !answer.cause
  const isOther = !opened.cancelled && draft().quoted !== amount
  const other = t(
    '实际退款金额与确认时不同，请按以上金额退还。',
    'This is not the amount that you confirmed. Hand over what is shown above.',
  )
  return html`<section class="panel outcome paid">
    <span class="mark"><${Icon} of="done" /></span>
    <h2 role="status">${opened.cancelled ? t('已撤销', 'Cancelled') : t('退款成功', 'Refunded')}</h2>
    ${amount !== undefined && !isUses && html`<p class="figure">${money(amount)}</p>`}
    <${Payout} of=${answer} />
    <${PayerRefunds} tenders=${answer.refunded_to_payer ?? []} txn=${txn} />
    <dl class="figures">
      ${isUses && html`<${Figure} name=${t('剩余次数', 'Uses left')} value=${count(left)} />`}
      ${!isWalkIn && html`<${Figure} name=${t('卡内余额', 'Balance')} value=${money(valueOf(balance))} />`}
      <${Figure} name=${t('小票号', 'Receipt')} value=${`${txn} · ${clock(answer.at)}`} />
    </dl>
    ${isOther && html`<p class="banner down" role="alert">${other}</p>`}
    <div class="actions">
      <${Reprint} print=${printResult} />
      ${mayExchange() && html`<${Button} text=${t('换货', 'Exchange')} shortcut="F2" act=${exchange} />`}
      <${Button} text=${t('完成', 'Done')} kind="primary" shortcut="Space" act=${dismiss} />
    </div>
  </section>`
}

const Choices = () => html`<div class="stack">
  <p class="advice">
    ${t(
      '主机目前没有这笔退款的记录。可以重试，最多只会退一次；也可以放弃。',
      'So far the host has no record of this refund. Try again, which cannot refund twice, or discard it.',
    )}
  </p>
  <div class="actions">
    <${Button} text=${t('放弃', 'Discard')} act=${() => slot.discard().catch(warn)} />
    <${Button} text=${t('重试', 'Try again')} kind="primary" act=${slot.reopen} />
  </div>
</div>`

const Unknown = () => html`<section class="panel outcome unknown">
  <span class="mark" aria-hidden="true">?</span>
  <h2 role="alert">${t('退款结果未知', 'Result unknown')}</h2>
  <p class="figure">${money(draft().quoted)}</p>
  <p class="refusal">
    ${t('还不知道是否已退款。先不要退钱，也不要另退一次。', 'Hand over nothing yet, and do not enter this refund as a new one.')}
  </p>
  ${!isHostDown.value && html`<${Choices} />`}
  <p class="hint">${t('每 2 秒向主机查询一次', 'Asking the host every 2 seconds')}</p>
</section>`

export const Result = () => html`<${slot.order.phase === 'unknown' ? Unknown : Done} />`
