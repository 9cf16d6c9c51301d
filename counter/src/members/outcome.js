// Draws what became of a top-up or a redemption, and asks before one is discarded.
import { isHostDown } from '../api.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { Icon } from '../parts/icons.js'
import { Refusal, warn } from '../parts/notice.js'
import { Reprint } from '../print/print.js'
import { Figure } from '../sell/cart.js'
import { html, t } from '../shared.js'

/* `figures` are `[name, value]`, and `more` stands below them. */
export const Done = ({ title, figure, figures, more, next, print, act }) => html`<section class="panel outcome paid">
  <span class="mark"><${Icon} of="done" /></span>
  <h2 role="status">${title}</h2>
  <p class="figure">${figure}</p>
  <dl class="figures">
    ${figures.filter(Boolean).map(([name, value]) => html`<${Figure} name=${name} value=${value} />`)}
  </dl>
  ${more}
  <div class="actions">
    <${Reprint} print=${print} />
    <${Button} text=${next ?? t('完成', 'Done')} kind="primary" shortcut="Space" act=${act} />
  </div>
</section>`

export const doneKeys = (act, print) => ({ Space: act, F10: () => print({ isReprint: true }) })

const caution = () => t('可能已经入账，请勿另开一单。', 'It may have succeeded. Do not enter it as a new order.')

const advice = () =>
  isHostDown.value
    ? t(
        '请检查主机的电源和网络，结果会自动显示。刷新页面或换一台设备，都不会重复入账。',
        "Check the host's power and the network. The result appears by itself. A reload cannot make it count twice.",
      )
    : t(
        '主机目前没有这一单的记录。可以重试，最多只会成功一次；也可以放弃。',
        'So far the host has no record of this order. Try again, which cannot count twice, or discard it.',
      )

/* An order that was sent and is not done: it was refused, is on its way, or its result is unknown. */
export function Unfinished({ order, title, figure, note, error, isBusy, retry, discard }) {
  const isUnknown = order.phase === 'unknown'
  const isSending = order.phase === 'sending'
  const heading = isUnknown ? t('结果未知', 'Result unknown') : title
  const disabled = isBusy || isHostDown.value
  return html`<section class=${['panel outcome', { unknown: isUnknown }]} aria-busy=${isSending}>
    ${!isSending && html`<span class="mark" aria-hidden="true">${isUnknown ? '?' : '!'}</span>`}
    <h2 role="alert">${isSending ? t('正在提交…', 'Sending…') : heading}</h2>
    <p class="figure">${figure}</p>
    <p>${note}</p>
    ${isUnknown && html`<p class="refusal">${caution()}</p>`}
    ${isUnknown && html`<p class="advice">${advice()}</p>`}
    <${Refusal} of=${error} />
    <div class="actions">
      <${Button} text=${t('放弃', 'Discard')} disabled=${disabled} act=${() => discard().catch(warn)} />
      <${Button} text=${t('重试', 'Try again')} kind="primary" disabled=${disabled} act=${retry} />
    </div>
  </section>`
}

/* Resolves to true if the cashier confirms. `handBack` is what must then be returned. */
export const askDiscard = handBack =>
  ask({
    title: () => t('放弃这一单？', 'Discard this order?'),
    action: () => t('确认放弃', 'Yes, discard'),
    isRisky: true,
    body: () => html`<div class="stack">
      <p>
        ${t(
          '放弃后，这一单不会再入账。如果已经入账，会显示其结果。',
          'After that it can never succeed. If it already has, you will see its result.',
        )}
      </p>
      ${handBack && html`<p class="banner limited">${handBack()}</p>`}
    </div>`,
  })
