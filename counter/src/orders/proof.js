// Asks the customer for the card and its PIN, without which no top-up is paid back (IC1).
import { mistake } from '../api.js'
import { Button, Field, Keypad } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { PAYMENT_CODE, isPaymentCode } from '../payments/wallets.js'
import { askPin } from '../sell/checkout.js'
import { html, t } from '../shared.js'

function readCard(text) {
  const cardNo = text.normalize('NFKC').replace(/\s/g, '')
  if (isPaymentCode(cardNo)) throw PAYMENT_CODE
  if (!cardNo) throw mistake('请扫会员卡，或输入卡号。', 'Scan the card, or type its number.')
  return { card_no: cardNo }
}

const askCard = ({ account, has_pin: hasPin }) =>
  ask({
    title: () => t('请顾客出示会员卡', 'The customer shows the card'),
    action: () => t('确定', 'OK'),
    fields: { text: '' },
    body: (form, answer) => html`<div class="pad">
      <${Field} form=${form} name="text" label=${t('扫卡，或输入卡号', 'Scan it, or type its number')} />
      <${Keypad} form=${form} name="text" />
      ${
        hasPin &&
        account &&
        html`<${Button} text=${t('没带卡，凭密码办理', 'No card: use only the PIN')} act=${() => answer({ account })} />`
      }
    </div>`,
    scan: (_, text) => readCard(text),
    submit: form => readCard(form.text),
  })

/* Whether the customer may enter the PIN after this refusal. */
export const asksForPin = error => error.code === 'pin_required' || (error.code === 'pin_wrong' && !error.locked_until)

/* Resolves to `{card_no or account, pin?}`, or to undefined if the cashier goes back. Keep it only in memory (CT5). */
export async function askProof(member) {
  const card = await askCard(member)
  if (!card || !member.has_pin) return card
  const pin = await askPin()
  return pin && { ...card, pin }
}

/* Calls `send(proof)`, at first without one: only the host knows whether a cancel needs it (IC3). Throws the host's
 * refusal if the cashier goes back. */
export async function withProof(send, member) {
  let proof = {}
  for (;;) {
    try {
      return await send(proof)
    } catch (error) {
      const pin = asksForPin(error) && (await askPin(error))
      const lacksCard = error.code === 'missing_field' && error.param === 'card_no'
      proof = lacksCard ? await askProof(member) : pin && { ...proof, pin }
      if (!proof) throw error
    }
  }
}
