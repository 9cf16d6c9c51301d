// Blocks, unblocks and replaces the shown member's card, and sets a new PIN or phone number. The host asks for
// `manage`, and HQ judges the customer's proof.
import { call, mistake } from '../api.js'
import { withApproval } from '../parts/approval.js'
import { Field, Keypad } from '../parts/controls.js'
import { PinPad, ask } from '../parts/dialog.js'
import { takeOwnCode } from '../sell/search.js'
import { isOffline } from '../session.js'
import { html, t } from '../shared.js'
import {
  CARD_IN_USE,
  Check,
  TextField,
  againLabel,
  createIds,
  goToStep,
  readCardNo,
  scanCard,
  takeCardPin,
  takeNewCardPin,
} from './forms.js'
import { codeForNewPin, forgetCode } from './member-code.js'
import { activeCards, isGenerated, lastDigits, readAccount, shown, takeOwnCard } from './member.js'
import { readPhone } from './new-member.js'

const HQ_TRIES = 3

const REFUSALS = {
  card_exists: CARD_IN_USE,
  hq_unreachable: mistake(
    '总部没有答复，请联网后重试，不会重复办理。离线时只能挂失。',
    'HQ has not answered. Try again when the store is online; nothing is done twice. Only blocking works offline.',
  ),
}

/* HQ may only have been slow. It recognises a repeat by the order number. */
async function post(action, body, tries = HQ_TRIES) {
  try {
    return await call('POST', `/cards/${action}`, body)
  } catch (error) {
    if (error.code === 'hq_unreachable' && tries > 1 && !isOffline()) return post(action, body, tries - 1)
    throw REFUSALS[error.code] ?? error
  }
}

const send = (action, body) => withApproval(approval => post(action, { ...body, approval }))

/* Returns a function that sends a change. A retry has the same order number. */
export function createChange(action) {
  const idOf = createIds()
  return body => send(action, { ...body, order_no: idOf(body) })
}

/* Asks the question, and then shows the account as it is. Resolves to true if the change was made. */
export async function change(question) {
  const { account } = shown.member
  const isDone = Boolean(await ask(question))
  await readAccount(account)
  return isDone
}

export const cardName = masked =>
  isGenerated(masked) ? t('无实体卡', 'No card') : t(`尾号 ${lastDigits(masked)}`, `Card …${lastDigits(masked)}`)

/* The card that the customer has shown, or else the first one. */
const likely = cards => cards.find(card => shown.cardNo?.endsWith(lastDigits(card))) ?? cards[0]

const isShown = masked => Boolean(shown.cardNo?.endsWith(lastDigits(masked)))

const named = masked =>
  isShown(masked)
    ? { card_no: shown.cardNo }
    : { account: shown.member.account, card_last4: (masked && lastDigits(masked)) || undefined }

const CardChoices = ({ form, cards }) => html`<div class="choices">
  ${cards.map(
    card => html`<button type="button" aria-pressed=${form.old === card} onClick=${() => (form.old = card)}>
      ${cardName(card)}
    </button>`,
  )}
</div>`

const optionalPin = form => (form.pin === '' ? undefined : takeCardPin(form))

const OldPin = ({ form }) => html`<div class="stack">
  <${PinPad} form=${form} label=${t('请顾客输入现在的密码', 'The customer enters the present PIN')} />
  <p class="hint">
    ${t(
      '忘记密码可留空。此时余额较多的账户须由总部客服办理。',
      "Leave it empty if it is forgotten. HQ's support must then do this for a large balance.",
    )}
  </p>
</div>`

const realCards = () => activeCards(shown.member).filter(card => !isGenerated(card))

/* A member without a card may have lost their phone. A store may not know their generated number. */
const blockWithoutCard = () =>
  change({
    title: () => t('挂失该会员的卡？', "Block this member's card?"),
    action: () => t('确认挂失', 'Yes, block it'),
    isRisky: true,
    body: () => html`<p>
      ${t(
        '挂失后会员码和手机号都不能用于消费，余额不变。发一张实体卡，或请总部客服解挂，即可恢复。',
        'Their code and phone number then pay no more, and the balance stays. A new card or support ends that.',
      )}
    </p>`,
    submit: () => send('block', named(activeCards(shown.member)[0] ?? '')),
  })

export function block() {
  const cards = realCards()
  if (cards.length === 0) return blockWithoutCard()
  return change({
    title: () => t('挂失这张卡？', 'Block this card?'),
    action: () => t('确认挂失', 'Yes, block it'),
    isRisky: true,
    fields: { old: likely(cards) },
    body: form => html`<div class="stack">
      <${CardChoices} form=${form} cards=${cards} />
      <p>
        ${t(
          '挂失后这张卡不能消费，余额不变。可以换卡，或找回后解挂。',
          'The card then pays no more, and the balance stays. Replace it, or unblock it if it is found.',
        )}
      </p>
    </div>`,
    submit: form => send('block', named(form.old)),
  })
}

/* Returns the form's card number, unless the dialog must first go on to the PIN. */
function takeCard(form) {
  const cardNo = readCardNo(form.card)
  if (!cardNo) throw mistake('请扫卡，或输入卡号。', 'Scan the card, or type its number.')
  return form.step === 'card' && shown.member.has_pin ? goToStep(form, 'pin') : cardNo
}

export function unblock() {
  const submit = createChange('unblock')
  const label = () => t('找回的卡（可扫卡）', 'The card that was found (scan it)')
  return change({
    title: () => t('解挂', 'Unblock the card'),
    action: () => t('继续', 'Continue'),
    fields: { step: 'card', card: shown.cardNo ?? '', pin: '' },
    body: form =>
      form.step === 'card'
        ? html`<${TextField} form=${form} name="card" label=${label()} />`
        : html`<${PinPad} form=${form} label=${t('请顾客输入密码', 'The customer enters the PIN')} />`,
    scan: scanCard,
    submit(form) {
      if (form.card && !shown.member.blocked_cards.some(card => readCardNo(form.card).endsWith(lastDigits(card))))
        throw mistake('这不是该会员挂失的卡。', "This is not this member's blocked card.")
      const cardNo = takeCard(form)
      return cardNo && submit({ card_no: cardNo, pin: form.step === 'pin' ? takeCardPin(form) : undefined })
    },
  })
}

const handedIn = () => t('旧卡已交回', 'The old card was handed in')

const NewCard = ({ form }) => html`<div class="stack">
  ${shown.member.cards.length > 1 && html`<${CardChoices} form=${form} cards=${shown.member.cards} />`}
  <${TextField} form=${form} name="card" label=${t('新卡卡号（可扫卡）', 'The new card (scan it)')} />
  ${isShown(form.old) && html`<${Check} form=${form} name="isHandedIn" text=${handedIn()} />`}
  <p class="hint">${t('余额、积分和密码都不变，旧卡作废。', 'Balance, points and PIN stay. An old card never pays again.')}</p>
</div>`

export const replaceTitle = () =>
  shown.member.cards.every(isGenerated) ? t('发实体卡', 'Give a card') : t('换卡', 'Replace card')

export async function replace() {
  const submit = createChange('replace')
  const { cards, blocked_cards: blocked } = shown.member
  const title = replaceTitle()
  const isDone = await change({
    title: () => title,
    action: () => t('继续', 'Continue'),
    fields: { step: 'card', old: likely(blocked ?? cards) ?? '', card: '', isHandedIn: false, pin: '' },
    body: form => html`<${form.step === 'card' ? NewCard : OldPin} form=${form} />`,
    scan: scanCard,
    async submit(form) {
      const cardNo = takeCard(form)
      if (!cardNo) return undefined
      const proof = { pin: optionalPin(form), old_card_shown: form.isHandedIn && isShown(form.old) }
      return submit({ ...named(form.old), new_card_no: cardNo, ...proof }).catch(error => {
        if (error === CARD_IN_USE || error.param === 'new_card_no') goToStep(Object.assign(form, { card: '' }), 'card')
        throw error
      })
    },
  })
  if (isDone) shown.cardNo = null
  return isDone
}

const OldPinOrCode = ({ form }) => html`<div class="stack">
  <${OldPin} form=${form} />
  <p class="hint">
    ${t('也可以扫顾客手机上“忘记支付密码”的重设码。', 'Or scan the code from “Forgot my PIN” on their phone.')}
  </p>
</div>`

const NOT_FOR_NEW_PIN = mistake(
  '这是结账用的会员码。请顾客在手机上打开“我的 → 忘记支付密码”。',
  'This code is for paying. The customer opens “Forgot my PIN” under “Me” on their phone.',
)

export function setPin() {
  const { account } = shown.member
  const submit = createChange('pin')
  const firstStep = shown.member.has_pin ? 'old' : 'new'
  const label = form =>
    form.firstPin ? againLabel() : t('请顾客输入新密码（4–12 位）', 'The customer chooses a new PIN (4–12 digits)')
  return change({
    title: () => t('设置新密码', 'New PIN'),
    action: () => t('继续', 'Continue'),
    fields: { step: codeForNewPin(account) ? 'new' : firstStep, pin: '', firstPin: '', oldPin: undefined },
    body: form =>
      form.step === 'old'
        ? html`<${OldPinOrCode} form=${form} />`
        : html`<${PinPad} form=${form} label=${label(form)} />`,
    async scan(form, text) {
      await takeOwnCode(account, text)
      if (!codeForNewPin(account)) throw NOT_FOR_NEW_PIN
      goToStep(Object.assign(form, { pin: '', firstPin: '', oldPin: undefined }), 'new')
    },
    async submit(form) {
      if (form.step === 'old') {
        form.oldPin = optionalPin(form)
        return goToStep(form, 'new')
      }
      const pin = takeNewCardPin(form)
      if (!pin) return undefined
      const code = codeForNewPin(account)
      const card = code ? { card_no: code } : named(likely(activeCards(shown.member)) ?? '')
      const answer = await submit({ ...card, pin: form.oldPin, new_pin: pin }).catch(error => {
        goToStep(form, firstStep)
        throw error
      })
      forgetCode()
      return answer
    },
  })
}

const NewPhone = ({ form }) => html`<div class="pad">
  <${Field} form=${form} name="phone" label=${t('新手机号', 'The new phone number')} />
  <${Keypad} form=${form} name="phone" />
</div>`

export const Proof = ({ form }) =>
  shown.member.has_pin
    ? html`<${PinPad} form=${form} label=${t('请顾客输入密码', 'The customer enters the PIN')} />`
    : html`<${TextField} form=${form} name="card" label=${t('会员卡（可扫卡）', "The member's card (scan it)")} />`

const PhoneProof = ({ form }) => html`<div class="stack">
  <p>${t('请顾客核对新号码：', 'The customer checks the number: ')}<b>${form.newPhone}</b></p>
  <${Proof} form=${form} />
</div>`

export async function takeProof(form) {
  if (shown.member.has_pin) return { account: shown.member.account, pin: takeCardPin(form) }
  const cardNo = takeCard(form)
  await takeOwnCard(cardNo) // another card would change another member's account
  return { card_no: cardNo }
}

export async function setPhone() {
  const submit = createChange('phone')
  const { account } = shown.member
  let phone
  const isDone = await change({
    title: () => t('更换手机号', 'New phone number'),
    action: () => t('继续', 'Continue'),
    fields: { step: 'phone', phone: '', newPhone: '', card: shown.cardNo ?? '', pin: '' },
    body: form => html`<${form.step === 'phone' ? NewPhone : PhoneProof} form=${form} />`,
    scan: scanCard,
    async submit(form) {
      if (form.step === 'proof') return submit({ ...(await takeProof(form)), phone })
      phone = readPhone(form)
      if (!phone) throw mistake('请输入新手机号。', 'Enter the new phone number.')
      form.newPhone = phone
      return goToStep(form, 'proof')
    },
  })
  // The store's copy of the record follows a moment later.
  if (isDone && shown.member?.account === account)
    shown.member.member = { ...shown.member.member, phone: `${phone.slice(0, 3)}****${phone.slice(-4)}` }
  return isDone
}
