// The part of an account's page that shows the member's record, with the dialogs that edit, export and erase it.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { post } from '../api.js'
import { local } from '../format.js'
import { mistake, openForm } from '../parts/form.js'
import { storeName } from '../parts/names.js'
import { notify } from '../parts/notify.js'
import { download } from '../parts/save.js'
import { Preferences } from '../service/ordering/orders.js'
import { may, user } from '../session.js'
import { unlessDone } from './changes.js'
import { SignIns } from './sign-ins.js'
import { showNotice, versionInWords } from './privacy.js'

/* These fields are often mistyped, so the user gets advice in place of the server's bounds. */
const MISTAKES = {
  name: ['姓名太长，最多 21 个汉字。', 'The name is too long: it may have 64 letters, or 21 Chinese characters.'],
  phone: ['手机号格式不正确，请输入完整的号码。', 'This is no phone number. Enter the whole number.'],
  email: ['邮箱格式不正确，请输入完整的地址。', 'This is no email address. Enter the whole address.'],
  address: ['地址太长，请缩短。', 'The address is too long.'],
  birthday: ['生日须为 1900 年以后的日期。', 'The birthday must be a day from 1900 on.'],
  notice_version: ['请填写隐私政策已有的版本号，如 1。', 'Enter an existing version of the privacy notice, such as 1.'],
  'consent.until': ['截止日期不能早于同意日期。', 'The consent cannot end before it was given.'],
}

const inWords = error => (MISTAKES[error.param] ? mistake(...MISTAKES[error.param]) : error)

/* The body has only the fields that the user has changed. So the masked phone number is never sent back, and a
 * colleague's change of another field stays. */
function editOf(before, now) {
  const isChanged = name => now[name] !== before[name].replace(/\s+/g, ' ').trim()
  const body = {}
  const clear = []
  const names = ['name', 'phone', 'birthday', 'guardian', 'email', 'address']
  for (const name of names.filter(name => name in now && isChanged(name))) {
    if (now[name]) body[name] = now[name]
    else clear.push(name)
  }
  if (now.consent && ['consent', 'given_on', 'until'].some(isChanged))
    body.consent = { text: now.consent, given_on: now.given_on || undefined, until: now.until || undefined }
  else if (isChanged('consent')) clear.push('consent')
  else if (isChanged('given_on') || isChanged('until'))
    throw mistake('请填写会员同意的内容。', 'Enter what the member has agreed to.')
  if (isChanged('notice_version')) body.notice_version = Number(now.notice_version) || 0
  if (clear.length > 0) body.clear = clear
  if (Object.keys(body).length === 0) throw mistake('没有任何修改。', 'Nothing was changed.')
  return body
}

/* Only trib-crm uses these contacts. */
const hasContacts = member => Boolean(user.value.has_crm || member?.email || member?.address)

function edit(account, member, reload) {
  const before = {
    name: member?.name ?? '',
    phone: member?.phone ?? '',
    birthday: member?.birthday ?? '',
    guardian: member?.guardian ?? '',
    notice_version: String(member?.notice_version ?? ''),
    email: member?.email ?? '',
    address: member?.address ?? '',
    consent: member?.consent?.text ?? '',
    given_on: member?.consent?.given_on ?? '',
    until: member?.consent?.until ?? '',
  }
  const field = (name, zh, en, more) => ({ name, label: () => t(zh, en), value: before[name], ...more })
  openForm({
    title: () => t('修改会员资料', 'Edit the profile'),
    effect: () =>
      t(
        '清空某一项即删除该项。更换手机号须输入完整号码，并计入您的每日限额。',
        'Empty a field to remove it. To change the phone number, enter all of it; this counts against your quota.',
      ),
    fields: [
      field('name', '姓名', 'Name', { isVerbatim: true }),
      field('phone', '手机号', 'Phone'),
      field('birthday', '生日', 'Birthday', { type: 'date' }),
      field('guardian', '已同意的监护人（不满 14 周岁必填）', 'Consenting guardian (under 14)', { isVerbatim: true }),
      field('email', '邮箱', 'Email', { isShown: () => hasContacts(member) }),
      field('address', '地址', 'Address', { isVerbatim: true, isShown: () => hasContacts(member) }),
      field('consent', '同意接收的消息', 'Consent to messages', { isVerbatim: true }),
      field('given_on', '同意日期（默认今天）', 'Given on (default: today)', { type: 'date' }),
      field('until', '同意截止日期（可不填）', 'Last day (optional)', { type: 'date' }),
      field('notice_version', '已阅读的隐私政策版本', 'Version of the privacy notice seen'),
    ],
    async submit({ reason, ...now }) {
      await post(`/accounts/${account}/member`, { ...editOf(before, now), reason })
        .catch(unlessDone)
        .catch(error => Promise.reject(inWords(error)))
      await reload()
      notify(t('已保存。', 'Saved.'))
    },
  })
}

const exportRecord = account =>
  openForm({
    title: () => t('导出会员资料', 'Export the member’s data'),
    effect: () =>
      t(
        '文件包含完整的手机号、历次修改、余额和交易明细，请只交给会员本人。导出计入您的每日限额。',
        'The file has the whole phone number, all earlier changes, the balance and the transactions. ' +
          'Give it only to the member. The export counts against your quota.',
      ),
    async submit({ reason }) {
      const record = await post(`/accounts/${account}/member/export`, { reason })
      download(`member-${account}.json`, new Blob([JSON.stringify(record, null, 2)], { type: 'application/json' }))
    },
  })

const erase = (account, reload) =>
  openForm({
    title: () => t('删除会员资料', 'Erase the member’s data'),
    effect: () =>
      t(
        '总部和各门店都会删除姓名、手机号、生日和同意记录（含已合并的账户），不能撤销。卡和余额不受影响，但此后只能凭卡号查找。',
        'HQ and the stores delete the name, phone number, birthday and consent, also of merged accounts. ' +
          'This cannot be undone. Cards and balance stay, but only a card number finds them from then on.',
      ),
    async submit({ reason }) {
      await post(`/accounts/${account}/member/forget`, { reason })
      await reload()
      notify(t('已删除。', 'Erased.'))
    },
  })

function consentInWords(consent) {
  if (!consent) return t('未同意', 'None')
  const { text, given_on: from, until } = consent
  if (!until) return t(`${text}（${from} 起）`, `${text} (since ${from})`)
  if (until < local(new Date().toISOString()).slice(0, 10))
    return t(`${text}（已于 ${until} 到期）`, `${text} (ended on ${until})`)
  return t(`${text}（${from} 至 ${until}）`, `${text} (${from} to ${until})`)
}

const noticeSeen = version =>
  version
    ? html`<button type="button" class="link" onClick=${() => showNotice(version)}>${versionInWords(version)}</button>`
    : t('无阅读记录', 'Not recorded')

function factsOf(data) {
  const { member } = data
  return [
    member && [t('生日', 'Birthday'), member.birthday],
    member?.guardian && [t('监护人', 'Guardian'), member.guardian],
    data.profile.needs_guardian && [
      t('监护人', 'Guardian'),
      t('不满 14 周岁，尚缺监护人同意', 'Under 14: consent is missing'),
    ],
    member && hasContacts(member) && [t('邮箱', 'Email'), member.email],
    member && hasContacts(member) && [t('地址', 'Address'), member.address],
    [t('开卡门店', 'Home store'), storeName(data.home_store)],
    data.usual_store && [t('常用门店', 'Usual store'), storeName(data.usual_store)],
    data.tier && data.tier_until && [t('等级有效期', 'Tier until'), data.tier_until],
    member && [t('营销消息', 'Consent'), consentInWords(member.consent)],
    member && [t('隐私政策', 'Privacy notice'), noticeSeen(member.notice_version)],
  ].filter(Boolean)
}

function whyEmpty({ hidden, forgotten, locked_until: until }) {
  if (hidden === 'quota_exceeded')
    return t('您查看会员资料的限额已用完，暂时不能显示。', 'Not shown: you have used up your quota of look-ups.')
  if (hidden) return t('总部正在核实账目，暂时不能显示会员资料。', 'Not shown while HQ verifies its books.')
  if (forgotten && until)
    return t(`会员资料已删除，封存的副本保留至 ${until}。`, `Erased. A locked copy is kept until ${until}.`)
  return forgotten ? t('会员资料已删除。', 'The member’s data was erased.') : t('未登记会员资料。', 'No profile yet.')
}

/* For the menu in the page's head. */
export function recordActions({ account, profile, member }, reload) {
  if (!may('change_cards') || profile.hidden) return []
  return [
    { title: t('导出会员资料', 'Export the data'), open: () => exportRecord(account) },
    member && { title: t('删除会员资料', 'Erase the data'), open: () => erase(account, reload) },
  ].filter(Boolean)
}

/* `data.profile` is the server's answer about the member, or `{hidden}` with the code of its refusal. */
export const Profile = ({ data, reload }) => html`<section class="card profile">
  <div class="section-head">
    <h2>${t('资料', 'Profile')}</h2>
    ${
      may('change_cards') &&
      !data.profile.hidden &&
      html`<button type="button" class="link" onClick=${() => edit(data.account, data.member, reload)}>
        ${t('修改', 'Edit')}
      </button>`
    }
  </div>
  ${!data.member && html`<p class="nothing">${whyEmpty(data.profile)}</p>`}
  <dl class="facts">${factsOf(data).map(([name, value]) => html`<dt>${name}</dt><dd>${value ?? '—'}</dd>`)}</dl>
  ${data.member && user.value.has_crm && html`<${Preferences} key=${'p' + data.account} account=${data.account} />`}
  ${data.member && user.value.has_crm && html`<${SignIns} key=${data.account} account=${data.account} />`}
</section>`
