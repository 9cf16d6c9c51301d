// Buttons with their keys, and fields for amounts and PINs with a keypad.
import { mistake } from '../api.js'
import { html, money, t, word } from '../shared.js'
import { Icon } from './icons.js'

export const SCAN_REFUSED = mistake(
  '这里不能扫码，请手动输入。本次扫码已忽略。',
  'A scan cannot fill this field, and was ignored. Type instead.',
)

/* "12.5" is 1250 fen. An input method may write １２。５. The limit keeps out a barcode that came without Enter. */
export function readYuan(text) {
  const [, yuan, fen = ''] = /^(\d{1,6})(?:[.。](\d{0,2}))?$/.exec(text.normalize('NFKC').trim()) ?? []
  if (yuan === undefined)
    throw mistake('金额请写成 200 或 12.50，须小于一百万元。', 'Write an amount below a million, as 200 or 12.50.')
  return Number(yuan + fen.padEnd(2, '0'))
}

export const writeYuan = fen => (fen / 100).toFixed(2).replace(/\.00$/, '')

export const tendersInWords = list =>
  list.map(({ type, amount }) => `${word('tender', type)} ${money(amount)}`).join(t('、', ', '))

/* The second tap of a double tap must not press the button that the first one has brought under the finger. */
export const once = act => event => event.detail > 1 || act()

export const Key = ({ name }) => html`<kbd aria-hidden="true">${name === 'Space' ? t('空格', 'Space') : name}</kbd>`

/* `kind` is its class, and `shortcut` the key that does the same. */
export const Button = ({ text, act, kind = '', shortcut, disabled = false }) =>
  html`<button type="button" class=${`button ${kind}`} disabled=${disabled} onClick=${once(act)}>
    <span>${text}</span>
    ${shortcut && html`<${Key} name=${shortcut} />`}
  </button>`

/* An input for `form[name]`. By default it opens no keyboard on a touch screen, because it has a keypad.
 * While `form.isCharging`, it takes no keys: the first digits of a repeated scan would become the amount. */
export function Field({ form, name, label, type = 'text', inputmode = 'none', placeholder, kind = 'large' }) {
  return html`<label class=${`field ${kind}`}>
    <span>${label}</span>
    <input
      name=${name}
      type=${type}
      inputmode=${inputmode}
      autocomplete=${type === 'password' ? 'one-time-code' : 'off'}
      spellcheck="false"
      placeholder=${placeholder}
      readonly=${form.isCharging}
      value=${form[name]}
      onInput=${event => (form[name] = event.target.value)}
    />
  </label>`
}

/* Edits `form[name]` by touch. Tab skips it, because a keyboard has these keys. */
export function Keypad({ form, name, hasPoint = false }) {
  const key = text => html`<button type="button" tabindex="-1" onClick=${() => (form[name] += text)}>${text}</button>`
  const erase = () => (form[name] = form[name].slice(0, -1))
  return html`<div class="keypad">
    ${[...'123456789'].map(key)}
    ${hasPoint ? key('.') : html`<span></span>`}
    ${key('0')}
    <button type="button" tabindex="-1" aria-label=${t('退格', 'Backspace')} onClick=${erase}>
      <${Icon} of="erase" />
    </button>
  </div>`
}
