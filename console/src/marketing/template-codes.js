// The shipped templates need only the SMS provider's codes. This dialog shows each text as the provider wants it for
// its review, and adds the templates whose codes the user enters.
import { html } from '../libraries.js'
import { t, word, wordOptions } from '../language.js'
import { get, post } from '../api.js'
import { mistake, openForm } from '../parts/form.js'
import { notify } from '../parts/notify.js'
import { openCrmForm, readExample } from '../parts/crm.js'

const PLACEHOLDER = 'SMS_000000'

/* A template belongs to the first group whose pattern its id matches. */
const GROUPS = [
  ['notices', () => t('账户安全与退款通知', 'Notices about cards and refunds'), /^notice-/],
  ['renewals', () => t('自动续费', 'Renewals'), /^renewal-/],
  [
    'service',
    () => t('消费、预约与反馈', 'Receipts, appointments and feedback'),
    /-receipt$|^(appointment|ticket|rate)-/,
  ],
  ['campaigns', () => t('营销活动', 'Campaigns'), /./],
]

const idsOf = group =>
  wordOptions('example_template')
    .map(([id]) => id)
    .filter(id => GROUPS.find(([, , pattern]) => pattern.test(id))[0] === group)

export const realCode = code => (code === PLACEHOLDER ? '' : (code ?? ''))

/* The names of a group's templates that the list of templates lacks, or has without a code. */
export const namesWithoutCode = (group, items) =>
  idsOf(group)
    .filter(id => !items.some(item => item.id === id && item.sms_template !== PLACEHOLDER))
    .map(id => word('example_template', id))

export const exceptionHint = templates =>
  templates.some(template => template.class === 'required') &&
  html`<p class="hint">
    ${t(
      '修改已保存的必要通知会立即生效，并产生一条异常，供他人复核。',
      'A change of a saved required notice takes effect at once, and opens an exception for another user to review.',
    )}
  </p>`

function textForProvider(text, provider) {
  let n = 0
  return text.replace(/{\w+}/g, name => (provider === 'tencent' ? `{${++n}}` : '$' + name))
}

async function readTemplates(group) {
  const { items } = await get('/crm/templates')
  const read = id => (items.some(item => item.id === id) ? get('/crm/templates/' + id) : readExample('templates/' + id))
  return (await Promise.all(idsOf(group).map(read))).filter(template => template.sms)
}

function checkCode({ id }, codes) {
  const code = codes[id]
  const name = word('example_template', id)
  const pattern = codes.provider === 'tencent' ? /^\d{1,30}$/ : /^SMS_\d{1,30}$/
  if (Object.values(codes).filter(other => other === code).length > 1)
    throw mistake(`“${name}”的编号与另一个模板重复。`, `“${name}” has the same code as another template.`)
  if (!pattern.test(realCode(code)))
    throw mistake(
      `“${name}”的编号与所选服务商不符。阿里云的形如 SMS_123456789，腾讯云的是一串数字。`,
      `The code of “${name}” is none of this provider. Aliyun’s begin with SMS_, and Tencent Cloud’s are numbers.`,
    )
}

export async function enterCodes(group, reload) {
  const templates = await readTemplates(group)
  openCrmForm({
    title: () => t('填写模板编号', 'Enter template codes'),
    effect: () =>
      t(
        '请在短信服务商控制台的“模板管理”中提交下列内容，审核通过后把编号填在这里。暂时没有的可以留空，填错了可以再改。',
        'Submit each text under 模板管理 at your SMS provider, and enter its code once it is approved. ' +
          'You can leave a code out, and correct it later.',
      ),
    details: () => exceptionHint(templates),
    fields: [
      {
        name: 'provider',
        label: () => t('短信服务商', 'SMS provider'),
        options: [
          ['aliyun', () => t('阿里云', 'Aliyun')],
          ['tencent', () => t('腾讯云', 'Tencent Cloud')],
        ],
      },
      ...templates.map(({ id, sms }) => ({
        name: id,
        label: () => word('example_template', id),
        value: realCode(sms.template),
        hint: values => html`<code>${textForProvider(sms.text, values.provider)}</code>`,
      })),
    ],
    async submit(codes) {
      const changed = templates.filter(({ id, sms }) => codes[id] && codes[id] !== realCode(sms.template))
      changed.forEach(template => checkCode(template, codes))
      for (const template of changed)
        await post('/crm/templates', { ...template, sms: { ...template.sms, template: codes[template.id] } })
      await reload()
      notify(t('已保存。', 'Saved.'))
    },
  })
}

export const chooseGroup = reload =>
  openForm({
    title: () => t('填写模板编号', 'Enter template codes'),
    effect: () =>
      t('系统自带各种消息的内容，只需填写短信服务商的模板编号。', 'The texts are ready. They need only their codes.'),
    isStep: true,
    fields: [{ name: 'group', label: () => t('用途', 'Used for'), options: GROUPS }],
    submit: ({ group }) => enterCodes(group, reload),
  })
