// Adds a member, with or without a card. One dialog asks for the phone number, then name and card, then the PIN.
import { call, mistake } from '../api.js'
import { catalog } from '../catalog.js'
import { insist } from '../drafts.js'
import { withApproval } from '../parts/approval.js'
import { Field, Keypad } from '../parts/controls.js'
import { PinPad, ask } from '../parts/dialog.js'
import { MemberChoice, isPhone, search } from '../sell/search.js'
import { hostTime } from '../session.js'
import { html, ref, t } from '../shared.js'
import {
  CARD_IN_USE,
  Check,
  TextField,
  againLabel,
  createIds,
  goToStep,
  readCardNo,
  scanCard,
  takeNewCardPin,
  typeName,
} from './forms.js'

const NAME_BYTES = 64
const CHILD_YEARS = 14

const notice = ref(null)

/* HQ keeps these words, in the language in which the customer has seen them. */
const consentText = () =>
  t(
    '顾客同意通过此手机号接收本连锁的优惠信息，可随时撤回。',
    "The customer agrees to get this chain's offers at this phone number, and can withdraw at any time.",
  )

export function readPhone(form) {
  const phone = form.phone.normalize('NFKC').replace(/[\s-]/g, '')
  if (phone && !isPhone(phone))
    throw mistake(
      '手机号应为 11 位数字；境外号码请以 + 和国家代码开头。',
      'A mobile number has 11 digits. Begin a foreign one with + and its country code.',
    )
  return phone || undefined
}

function readName(text) {
  if (new TextEncoder().encode(text.trim()).length > NAME_BYTES)
    throw mistake('姓名最多 21 个汉字或 64 个字母。', 'A name has at most 64 letters, or 21 Chinese characters.')
  return text.trim() || undefined
}

function readBirthday(form) {
  const text = form.birthday.normalize('NFKC').trim()
  if (!text) return undefined
  const [, ...parts] = /^(\d{4})(\d\d)(\d\d)$/.exec(text) ?? /^(\d{4})\D(\d\d?)\D(\d\d?)\D?$/.exec(text) ?? []
  const day = parts.map(part => part.padStart(2, '0')).join('-')
  if (!day || day < '1900' || new Date(day).toJSON()?.slice(0, 10) !== day || Date.parse(day) > hostTime())
    throw mistake('生日请写成 19900228 或 1990-02-28。', 'Write the birthday as 19900228 or 1990-02-28.')
  return day
}

/* The host decides. Around the 14th birthday its day may differ from the browser's, and it then asks by a refusal. */
function isChild(form) {
  try {
    const birthday = readBirthday(form)
    const day = new Date(`${birthday}T00:00`)
    return day.setFullYear(day.getFullYear() + CHILD_YEARS) > hostTime() || form.birthday === form.refusedBirthday
  } catch {
    return false
  }
}

function readGuardian(form) {
  if (form.guardian.trim()) return readName(form.guardian)
  document.querySelector('dialog [name=guardian]')?.focus()
  throw mistake(
    '不满 14 周岁须经监护人同意，请填写监护人姓名。',
    'Under 14, a guardian must consent. Enter their name.',
  )
}

function bodyOf(form) {
  const member = { name: readName(form.name), phone: readPhone(form), birthday: readBirthday(form) }
  const cardNo = readCardNo(form.card) || undefined
  if (!cardNo && !member.phone)
    throw mistake('没有手机号的会员必须有卡，请扫卡。', 'A member without a phone number needs a card. Scan one.')
  if (isChild(form)) member.guardian = readGuardian(form)
  else if (form.hasConsent) member.consent = { text: consentText() }
  if (Object.values(member).some(Boolean)) member.notice_version = form.noticeVersion
  return { card_no: cardNo, account_type: form.type, member: Object.values(member).some(Boolean) ? member : undefined }
}

/* Resolves to one of the accounts, to 'new', or to undefined. */
const offer = accounts =>
  ask({
    title: () => t('这个手机号已是会员', 'This phone number has a member'),
    body: (_, answer) => html`<div class="choices list">
      ${accounts.map(one => html`<${MemberChoice} of=${one} choose=${answer} />`)}
      <button type="button" onClick=${() => answer('new')}>
        ${t('另开一个账户', 'Add another member with this number')}
      </button>
    </div>`,
  })

async function takePhone(form) {
  const phone = readPhone(form)
  const found = phone ? await search({ phone }) : { accounts: [] }
  const chosen = found.accounts.length > 0 ? await offer(found.accounts) : 'new'
  if (chosen !== 'new') return chosen && { member: chosen, cardNo: null }
  Object.assign(form, { phone: phone ?? '', isUnchecked: found.searched === 'store' }) // typing may have gone on
  return goToStep(form, 'details')
}

function takeDetails(form) {
  form.noticeVersion = notice.value?.version
  bodyOf(form)
  goToStep(form, 'pin')
}

/* A mistake or a refusal empties the field. The next Enter must not open the card without the customer's PIN. */
const needsPin = form => !form.card.trim() || form.isPinWanted

async function open(form, idOf) {
  form.isPinWanted ||= form.pin !== ''
  const pin = needsPin(form) ? takeNewCardPin(form) : undefined
  if (needsPin(form) && !pin) return undefined
  const body = { ...bodyOf(form), pin }
  const send = approval =>
    insist(options => call('POST', '/cards', { ...body, approval }, { ...options, key: idOf(body) }))
  const about = () => t(`开卡：${typeName(form.type)}`, `Open a card: ${typeName(form.type)}`)
  try {
    return { member: await withApproval(send, about), cardNo: body.card_no ?? null }
  } catch (error) {
    if (error.param === 'member.guardian') goToStep(Object.assign(form, { refusedBirthday: form.birthday }), 'details')
    if (error.code !== 'card_exists' && error.param !== 'card_no') throw error
    form.card = ''
    goToStep(form, 'details')
    throw error.code === 'card_exists' ? CARD_IN_USE : error
  }
}

const Phone = ({ form }) => html`<div class="pad">
  <${Field} form=${form} name="phone" label=${t('手机号（不记名卡可不填）', 'Phone number (none for an anonymous card)')} />
  <${Keypad} form=${form} name="phone" />
  ${form.card && html`<p class="hint">${t('已扫入新卡', 'Card scanned:')} …${form.card.slice(-4)}</p>`}
</div>`

const unchecked = () =>
  t(
    '暂时查不到其他门店的会员，请先问顾客是否已办过卡。',
    "Other stores' members cannot be searched now. Ask whether the customer is a member already.",
  )

/* The focus then leaves the button, so that Enter goes on. */
function Types({ form }) {
  const choose = type => goToStep(Object.assign(form, { type }), 'details')
  const choice = type => html`<button type="button" aria-pressed=${form.type === type} onClick=${() => choose(type)}>
    ${typeName(type)}
  </button>`
  return html`<div class="choices" role="group" aria-label=${t('卡种', 'Card type')}>
    ${catalog.value.account_types.map(choice)}
  </div>`
}

async function showNotice(form) {
  const paragraph = line => (line.startsWith('# ') ? html`<b>${line.slice(2)}</b>` : html`<p>${line}</p>`)
  await ask({
    title: () => t('隐私政策', 'Privacy notice'),
    action: () => t('已阅读', 'Done'),
    isNotice: true,
    body: () => html`<div class="stack notice-text" tabindex="0">
      ${t(notice.value.zh, notice.value.en).split('\n').map(paragraph)}
    </div>`,
    submit: () => true,
  })
  goToStep(form, 'details')
}

const Notice = ({ form }) => html`<button type="button" class="notice-link" onClick=${() => showNotice(form)}>
  ${t('《隐私政策》：顾客阅读并同意后再继续', 'Privacy notice: continue once the customer accepts it')}
</button>`

const Guardian = ({ form }) => html`
  <${TextField} form=${form} name="guardian" label=${t('监护人姓名', "Guardian's name")} />
  <p class="hint">${t('不满 14 周岁，须由在场的监护人同意。', 'Under 14, a guardian must be present, and consent.')}</p>
`

const Details = ({ form }) => html`<div class="stack">
  ${form.isUnchecked && html`<p class="banner limited">${unchecked()}</p>`}
  <${TextField} form=${form} name="name" label=${t('姓名', 'Name')} />
  <${TextField} form=${form} name="birthday" label=${t('生日（可不填）', 'Birthday (optional)')} placeholder="19900228" />
  ${isChild(form) && html`<${Guardian} form=${form} />`}
  <${TextField} form=${form} name="card" label=${t('卡号（可扫卡）', 'Card number (scan it)')} />
  <p class="hint">${t('不发卡则留空，顾客凭手机号和密码消费。', 'Without a card, the member pays by phone number and PIN.')}</p>
  ${catalog.value.account_types.length > 1 && html`<${Types} form=${form} />`}
  ${form.phone !== '' && !isChild(form) && html`<${Check} form=${form} name="hasConsent" text=${consentText()} />`}
  ${notice.value && html`<${Notice} form=${form} />`}
</div>`

function Pin({ form }) {
  const first = needsPin(form)
    ? t('请顾客设置密码（4–12 位）', 'The customer chooses a PIN (4–12 digits)')
    : t('请顾客设置密码（4–12 位，可不设）', 'The customer chooses a PIN (4–12 digits, optional)')
  return html`<${PinPad} form=${form} label=${form.firstPin ? againLabel() : first} />`
}

const STEPS = { phone: [Phone, takePhone], details: [Details, takeDetails], pin: [Pin, open] }

/* Resolves to `{member, cardNo}` of the new member, or of the one who has that phone number; or to undefined. */
export function addMember() {
  const idOf = createIds()
  call('GET', '/privacy-notice').then(
    answer => (notice.value = answer),
    () => {}, // the record then names the notice that was shown before, or none
  )
  return ask({
    title: () => t('新会员', 'New member'),
    action: () => t('继续', 'Continue'),
    fields: {
      step: 'phone',
      phone: '',
      name: '',
      birthday: '',
      guardian: '',
      card: '',
      type: 'default',
      pin: '',
      firstPin: '',
    },
    body: form => html`<${STEPS[form.step][0]} form=${form} />`,
    submit: form => STEPS[form.step][1](form, idOf),
    scan(form, text) {
      scanCard(form, text)
      if (form.step === 'pin') goToStep(form, 'details') // so that the cashier sees it
    },
  })
}
