// What the forms of Members share: card numbers, cards' PINs, tenders and references.
import { mistake, randomId } from '../api.js'
import { articleOfCode, nameOf } from '../catalog.js'
import { Field, Key } from '../parts/controls.js'
import { takePin } from '../parts/dialog.js'
import { Icon } from '../parts/icons.js'
import { PAYMENT_CODE, isPaymentCode } from '../payments/wallets.js'
import { TENDERS } from '../sell/payment.js'
import { html, nextTick, t, word } from '../shared.js'
import { mayBeMemberCode } from './member-code.js'

export const CARD_IN_USE = mistake(
  '这个卡号已有账户，不能发给顾客。请换一张新卡，把这张留存并告知店长。',
  'This number already has an account, so do not hand the card out. Take another one, and tell your manager.',
)

/* Returns a function that gives the same random id for as long as it gets the same body. So the host recognises a
 * retry, and takes a corrected request for a new one. */
export function createIds() {
  let last = {}
  return body => {
    const text = JSON.stringify(body)
    if (text !== last.text) last = { text, id: randomId() }
    return last.id
  }
}

/* The card number in a field or a scan; '' if there is none. */
export function readCardNo(typed) {
  const text = typed.normalize('NFKC').replace(/\s/g, '')
  if (isPaymentCode(text)) throw PAYMENT_CODE
  if (mayBeMemberCode(text)) throw mistake('这是会员码，不是卡号。', 'This is a member code, not a card number.')
  if (articleOfCode(text)) throw mistake('这是商品条码，不是卡号。', "This is an article's barcode, not a card number.")
  if (!/^[!-~]{0,64}$/.test(text))
    throw mistake('卡号最多 64 位，只能是字母、数字和符号。', 'A card number has at most 64 letters, digits and signs.')
  return text
}

/* For a dialog whose form has `card`. */
export function scanCard(form, text) {
  form.card = readCardNo(text)
}

export const TextField = props => html`<${Field} kind="" inputmode="text" ...${props} />`

export const Check = ({ form, name, text }) => html`<label class="check">
  <input type="checkbox" checked=${form[name]} onChange=${event => (form[name] = event.target.checked)} />
  ${text}
</label>`

export const typeName = type =>
  nameOf('account_type', type) === 'default' ? t('默认卡种', 'Default') : nameOf('account_type', type)

/* Takes a dialog to its next step, whose first field gets the focus. */
export function goToStep(form, step) {
  form.step = step
  nextTick(() => [...document.querySelectorAll('dialog')].at(-1)?.querySelector('input')?.focus())
}

export const takeCardPin = form => takePin(form, 4, 12)

/* Returns a new PIN when the customer has entered it for the second time, and undefined after the first. */
export function takeNewCardPin(form) {
  const [first, pin] = [form.firstPin, takeCardPin(form)]
  form.firstPin = first ? '' : pin
  if (first && first !== pin)
    throw mistake('两次输入的密码不一致，请重新设置。', 'The two PINs differ. Enter the new PIN from the start.')
  return first || undefined
}

export const againLabel = () => t('请顾客再输入一次', 'The customer enters it again')

export const tenderKeys = choose =>
  Object.fromEntries(TENDERS.filter(([, key]) => key).map(([type, key]) => [key, () => choose(type)]))

export const TenderChoices = ({ chosen, choose }) => html`<div class="tenders">
  ${TENDERS.map(
    ([type, key]) => html`<button type="button" aria-pressed=${chosen === type} onClick=${() => choose(type)}>
      <${Icon} of=${type} />
      <span>${word('tender', type)}</span>
      ${key && html`<${Key} name=${key} />`}
    </button>`,
  )}
</div>`
