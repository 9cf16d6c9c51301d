// Gives what is left of the shown member's package or membership to another member. HQ decides, as for a card's change.
import { mistake } from '../api.js'
import { canPrint, printSlip } from '../print/print.js'
import { lookUpMember, memberName } from '../sell/search.js'
import { health } from '../session.js'
import { html, t } from '../shared.js'
import { Proof, change, createChange, takeProof } from './card-changes.js'
import { TextField, goToStep, scanCard } from './forms.js'
import { shown } from './member.js'

export const transferable = ({ packages = [], memberships = [] }) => [
  ...packages.filter(one => one.txn),
  ...memberships.filter(one => one.last_day > health.value.business_day),
]

const leftOf = one =>
  one.package ? t(`剩 ${one.uses_left} 次`, `${one.uses_left} left`) : t(`至 ${one.last_day}`, `until ${one.last_day}`)

const whoIs = account => [...new Set([memberName(account), account.member?.phone ?? account.cards[0]])].join(' ')

const terms = () =>
  t(
    '此后只能由总部退款，且只退给转入方。用余额支付的部分先退为赠送金，以那笔充值的赠送金为限。',
    'From now on only HQ refunds it, and only to the receiver. ' +
      'What the balance paid returns as bonus first, up to the bonus of its top-up.',
  )

const paidDays = () => t('只转剩余的付费天数，暂停和赠送的延期不转。', 'Only paid days move, not pauses or free days.')

const choose = (form, chosen) => goToStep(Object.assign(form, { chosen }), 'choice')

const Choice = ({ form, items }) => html`<div class="stack">
  <div class="choices list">
    ${items.map(
      (one, i) => html`<button type="button" aria-pressed=${form.chosen === i} onClick=${() => choose(form, i)}>
        <span>
          <b>${one.name}</b>
          <small>${leftOf(one)}</small>
        </span>
      </button>`,
    )}
  </div>
  <${TextField} form=${form} name="to" label=${t('转给谁（扫码，或输入手机号、卡号）', 'The receiver (scan, phone or card)')} />
</div>`

const Confirmation = ({ form, items }) => html`<div class="stack">
  <p>
    <b>${items[form.chosen].name}</b> · ${leftOf(items[form.chosen])}<br />
    ${t('转给：', 'To: ')}<b>${whoIs(form.receiver)}</b>
  </p>
  <p class="hint">${t(`请转出方（${memberName(shown.member)}）确认。`, 'The giver confirms. ')}${terms()}</p>
  ${!items[form.chosen].package && html`<p class="hint">${paidDays()}</p>`}
  <${Proof} form=${form} />
</div>`

async function findReceiver(form, text, isTyped) {
  if (!text) throw mistake('请扫转入方的卡，或输入其手机号。', "Scan the receiver's card, or type their phone number.")
  const found = await lookUpMember(text, { isTyped })
  if (!found) return
  if (found.member.account === shown.member.account)
    throw mistake('转出和转入的是同一个账户。', 'The giver and the receiver are the same account.')
  form.receiver = found.member
  form.into = found.cardNo ? { into_card_no: found.cardNo } : { into_account: found.member.account }
  goToStep(form, 'proof')
}

function printTransfer(item, giver, receiver) {
  const rows = [
    [item.name, leftOf(item)],
    [t('转出方', 'From'), whoIs(giver)],
    [t('转入方', 'To'), whoIs(receiver)],
    null,
    !item.package && [paidDays()],
    [terms()],
    [t('转出方签字：', "The giver's signature:")],
  ]
  printSlip({ title: t('转卡凭条', 'Transfer'), rows })
}

export function transfer() {
  const submit = createChange('transfer')
  const giver = shown.member
  const items = transferable(giver)
  return change({
    title: () => t('转卡', 'Transfer'),
    action: () => t('继续', 'Continue'),
    fields: { step: 'choice', chosen: 0, to: '', receiver: null, into: null, card: shown.cardNo ?? '', pin: '' },
    body: form => html`<${form.step === 'choice' ? Choice : Confirmation} form=${form} items=${items} />`,
    scan: (form, text) => (form.step === 'choice' ? findReceiver(form, text, false) : scanCard(form, text)),
    async submit(form) {
      if (form.step === 'choice') return findReceiver(form, form.to.normalize('NFKC').trim(), true)
      const item = items[form.chosen]
      const body = { ...(await takeProof(form)), ...form.into, of_txn: item.txn ?? item.import_txn }
      const answer = await submit(body).catch(error => {
        if (error.code === 'transfer_refused') goToStep(Object.assign(form, { to: '' }), 'choice')
        throw error
      })
      if (canPrint()) printTransfer(item, giver, form.receiver)
      return answer
    },
  })
}
