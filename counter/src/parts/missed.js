// Reports a scan that has added nothing. A cashier who scans does not look at the screen, so there is a sound, and the
// scan stays in the draft's `missed` until the cashier dismisses it.
import { articleName, articleOfCode, articleOfSku } from '../catalog.js'
import { beep } from '../keys.js'
import { mayBeMemberCode } from '../members/member-code.js'
import { html, t } from '../shared.js'
import { Button } from './controls.js'

const MAX_MISSED = 20
const PIN_MAX = 12

function setMissed(slot, missed) {
  slot.order.data.missed = missed
  if (slot.order.phase === 'open') slot.save()
}

/* An unknown code may be a card's number, so only its end is kept (CT5). A member code's end is secret. */
export function noteMissed(slot, text) {
  const sku = articleOfCode(text)?.sku
  const unknown = mayBeMemberCode(text) ? {} : { end: text.slice(-4) }
  beep()
  setMissed(slot, [...slot.order.data.missed, sku ? { sku } : unknown].slice(-MAX_MISSED))
}

/* For a scan that a dialog has refused. A short text that is no article may be a PIN that was typed very fast. */
export const noteUnlessPin = (slot, text) => (articleOfCode(text) || text.length > PIN_MAX) && noteMissed(slot, text)

export const missedKeys = slot => slot.order.data.missed.length > 0 && { F10: () => setMissed(slot, []) }

function missedName({ sku, end }) {
  if (sku) return articleName(articleOfSku(sku))
  return end ? `…${end}` : t('会员码', 'Member code')
}

/* `action` is a further button. */
export function Missed({ of: slot, action }) {
  const names = slot.order.data.missed.map(missedName)
  if (names.length === 0) return null
  const counted = [...new Set(names)].map(name => `${name} × ${names.filter(one => one === name).length}`)
  const shortcut = slot.order.phase === 'open' && 'F10'
  return html`<div class="banner down with-action missed" role="alert">
    <p>${t('扫码未录入：', 'Scanned, but not added: ')}<b>${counted.join(t('、', ', '))}</b></p>
    ${action}
    <${Button} text=${t('知道了', 'Dismiss')} shortcut=${shortcut} act=${() => setMissed(slot, [])} />
  </div>`
}
