// Message templates: their list, and the dialogs that show one, add or change one, and send it as a test.
import { html } from '../libraries.js'
import { t, word, wordOptions } from '../language.js'
import { get, load, post } from '../api.js'
import { DataTable } from '../parts/data-table.js'
import { openForm, showResult } from '../parts/form.js'
import { userName } from '../parts/names.js'
import { newId } from '../parts/new-id.js'
import { notify, notifyError } from '../parts/notify.js'
import { Part } from '../parts/part.js'
import { actionsColumn } from '../parts/row-actions.js'
import { MINOR, change, column, mayPlan, openCrmForm, readExample, section } from '../parts/crm.js'
import { chooseGroup, namesWithoutCode, realCode, exceptionHint } from './template-codes.js'
import { listInWords, templateName, templateTexts } from './words.js'

/* The most characters that a parameter takes, from which the server computes the length of an SMS. A longer name is
 * cut, which only an SMS needs. A template keeps its own lengths. */
const USUAL_LENGTHS = { store: 35, package: 35 }
const SMS_LENGTHS = { name: 6, month_day: 6, bonus: 9, points: 9, amount: 12 }
const OTHER_LENGTH = 20

/* The examples of the same occasion, by the reward that their texts mention. */
const VARIANTS = [
  { bonus: 'we-miss-you', points: 'we-miss-you-points', coupon: 'we-miss-you-coupon' },
  { bonus: 'happy-birthday', points: 'happy-birthday-points', coupon: 'happy-birthday-coupon' },
  { bonus: 'member-anniversary-bonus', points: 'member-anniversary', coupon: 'member-anniversary-coupon' },
]

/* The example that says about this kind of reward what `template` says about another. Otherwise `template`. */
export const exampleFor = (template, reward) =>
  VARIANTS.find(variants => Object.values(variants).includes(template))?.[reward] ?? template

const pairsInText = (object, separator) =>
  Object.entries(object ?? {})
    .map(pair => pair.join('='))
    .join(separator)

const readPairs = items => Object.fromEntries(items.map(item => item.split(/=(.*)/, 2).map(part => part.trim())))

function fieldsOf({ id, name: itsName, class: kind, sms, mail, wechat }) {
  const part = (name, label, value, more) => ({
    name,
    param: name.replace('_', '.'),
    label,
    value,
    isShown: values => values.channels.includes(name.split('_')[0]),
    isRequired: true,
    isVerbatim: true,
    ...more,
  })
  const lines = { type: 'textarea', hasLines: true, maxLength: 5000 }
  return [
    {
      name: 'name',
      label: () => t('名称', 'Name'),
      value: id && templateName({ id, name: itsName }),
      isRequired: true,
      isVerbatim: true,
    },
    { name: 'class', label: () => t('类别', 'Class'), options: wordOptions('message_class'), value: kind },
    {
      name: 'channels',
      label: () => t('渠道', 'Channels'),
      options: wordOptions('message_channel'),
      value: Object.keys({ sms, mail, wechat }).filter(channel => ({ sms, mail, wechat })[channel]),
      isMultiple: true,
      isRequired: true,
    },
    part('sms_template', () => t('短信服务商的模板编号', 'The SMS provider’s template code'), realCode(sms?.template), {
      hint: () =>
        t(
          '把下面的内容交给短信服务商审核，通过后会得到编号。',
          'Your SMS provider gives it when it has approved the text below.',
        ),
    }),
    part('sms_text', () => t('短信内容', 'Text of the SMS'), sms?.text, {
      type: 'textarea',
      maxLength: 500,
      hint: () =>
        t(
          '须与服务商审核通过的内容一致。{name} 会换成会员的姓名，{bonus} 换成赠送金。营销短信须以“拒收请回复R”结尾。',
          'Copy what the provider has approved. {name} becomes the member’s name, and {bonus} the bonus. ' +
            'Marketing ends with 拒收请回复R.',
        ),
    }),
    part('mail_subject', () => t('邮件主题', 'Subject of the email'), mail?.subject),
    part('mail_text', () => t('邮件正文', 'Text of the email'), mail?.text, lines),
    part('wechat_template', () => t('微信模板 ID', 'WeChat’s template ID'), wechat?.template),
    part('wechat_data', () => t('微信模板的字段', 'Fields of WeChat’s template'), pairsInText(wechat?.data, '\n'), {
      ...lines,
      hint: () => t('每行一个，如 thing1={name}', 'One a line, such as thing1={name}'),
    }),
    part('wechat_kind', () => t('微信消息类型', 'Kind of WeChat message'), wechat?.subscription && 'subscription', {
      options: wordOptions('wechat_message'),
      param: 'wechat', // it matches each error below `wechat`, so this field comes after WeChat's others
      hint: () => t('微信不允许发送营销消息。', 'WeChat forbids marketing.'),
    }),
  ]
}

function templateOf(id, values, ownLengths) {
  const texts = [values.sms_text, values.mail_subject, values.mail_text, values.wechat_data].join(' ')
  const lengths = { ...USUAL_LENGTHS, ...(values.sms_text && SMS_LENGTHS), ...ownLengths }
  const names = [...texts.matchAll(/{(\w+)}/g)].map(([, name]) => name)
  return {
    id,
    name: values.name,
    class: values.class,
    parameters: Object.fromEntries(names.map(name => [name, lengths[name] ?? OTHER_LENGTH])),
    sms: values.sms_text && { template: values.sms_template, text: values.sms_text },
    mail: values.mail_text && { subject: values.mail_subject, text: values.mail_text },
    wechat: values.wechat_data && {
      template: values.wechat_template,
      data: readPairs(values.wechat_data.split(/\n+/)),
      subscription: values.wechat_kind === 'subscription',
    },
  }
}

/* Opens the dialog with the texts of a shipped example, or empty without one. Notices and example campaigns find their
 * template by the example's id, so the first copy of an example gets that id. */
export async function addTemplate(example, reload) {
  const model = example ? await readExample('templates/' + example) : { sms: {} }
  const isFirst = example && (await get('/crm/templates')).items.every(item => item.id !== example)
  const id = isFirst ? example : newId('template')
  openCrmForm({
    title: () => t('添加模板', 'Add a template'),
    effect: () => t('模板添加后不能删除，类别也不能修改。', 'A template cannot be removed, and keeps its class.'),
    fields: fieldsOf(model),
    submit: values => change('/crm/templates', templateOf(id, values, model.parameters), reload),
  })
}

const changeTemplate = (template, reload) =>
  openCrmForm({
    title: () => t('修改模板', 'Change the template'),
    effect: () =>
      t(
        '已获批的活动正在使用的模板，只能修改名称和服务商的模板编号。',
        'While an approved campaign uses the template, only its name and the providers’ codes can change.',
      ),
    details: () => exceptionHint([template]),
    fields: fieldsOf(template).filter(field => field.name !== 'class'),
    submit(values) {
      const changed = templateOf(template.id, { ...values, class: template.class }, template.parameters)
      return change('/crm/templates', changed, reload)
    },
  })

const chooseExample = reload =>
  openForm({
    title: () => t('添加模板', 'Add a template'),
    effect: () => t('可以从示例开始，再修改内容。', 'You can start from an example, and change its texts.'),
    isStep: true,
    fields: [
      {
        name: 'example',
        label: () => t('示例', 'Example'),
        options: [...wordOptions('example_template'), ['', () => t('空白模板', 'Empty template')]],
      },
    ],
    submit: ({ example }) => addTemplate(example, reload),
  })

const Texts = ({ of }) => html`<dl class="proposal-facts">
  ${templateTexts(of).map(([name, text]) => html`<dt>${name}</dt><dd class="free-text">${text}</dd>`)}
</dl>`

const show = template =>
  showResult({ title: () => templateName(template), content: () => html`<${Texts} of=${template} />` })

function sendTest(template, onSent) {
  const names = Object.keys(template.parameters ?? {}).filter(name => name !== 'name')
  openCrmForm({
    title: () => t('发送测试消息', 'Send a test message'),
    effect: () =>
      t(
        '请发给您自己的会员账户。测试消息同样需要会员同意，但不受发送时段和频次限制。',
        'Send it to your own account. It needs the member’s consent like any message, but ignores hours and caps.',
      ),
    details: () => html`<${Texts} of=${template} />`,
    fields: [
      {
        name: 'account',
        label: () => t('账户号', 'Account'),
        hint: () => t('也可以粘贴卡页面的网址。', 'You can also paste the address of the card’s page.'),
        isRequired: true,
      },
      {
        name: 'channel',
        label: () => t('渠道', 'Channel'),
        options: wordOptions('message_channel').filter(([channel]) => template[channel]),
      },
      ...names.map(name => ({ name: 'value-' + name, label: () => `{${name}}`, isVerbatim: true, isRequired: true })),
    ],
    async submit({ account, channel, ...values }) {
      await post('/crm/test-messages', {
        template: template.id,
        account: /account=(\w+)/.exec(account)?.[1] ?? account,
        channel,
        parameters: Object.fromEntries(names.map(name => [name, values['value-' + name]])),
      })
      onSent()
      notify(t('测试消息已排队发送。', 'The test message is queued.'))
    },
  })
}

const withTemplate = ({ id }, use) => get('/crm/templates/' + encodeURIComponent(id)).then(use, notifyError)

const columns = (onSent, reload) => [
  column(t('名称', 'Name'), 'text', templateName),
  column(t('类别', 'Class'), 'text', row => word('message_class', row.class)),
  column(
    t('渠道', 'Channels'),
    'text',
    row => listInWords(row.channels.map(code => word('message_channel', code))),
    MINOR,
  ),
  column(t('添加人', 'Added by'), 'text', row => userName(row.created_by), MINOR),
  actionsColumn(templateName, row => [
    [t('查看', 'View'), () => withTemplate(row, show)],
    mayPlan() && [t('测试', 'Test'), () => withTemplate(row, template => sendTest(template, onSent))],
    mayPlan() && [t('修改', 'Change'), () => withTemplate(row, template => changeTemplate(template, reload))],
  ]),
]

function missingNotices(items) {
  const names = listInWords(namesWithoutCode('notices', items))
  const text = t(
    `以下通知还没有模板编号，会员收不到：${names}`,
    `Members do not get these until they have codes: ${names}`,
  )
  return names && html`<p class="hint">${text}</p>`
}

/* onSent() is called when a test message is queued. */
export const Templates = {
  props: ['onSent'],
  setup(props) {
    const state = load('/crm/templates')
    const table = ({ items }) => [
      html`<${DataTable}
        id=${row => row.id}
        rows=${items}
        columns=${columns(props.onSent, state.reload)}
        firstRows=${5}
        empty=${t('暂无模板。每条消息都需要一个模板。', 'No templates yet. Each message needs one.')}
      />`,
      missingNotices(items),
    ]

    return () =>
      section(
        t('模板', 'Templates'),
        [
          mayPlan() && [t('填写模板编号', 'Enter template codes'), () => chooseGroup(state.reload)],
          mayPlan() && [t('添加模板', 'Add a template'), () => chooseExample(state.reload)],
        ],
        html`<${Part} of=${state}>${{ default: table }}<//>`,
      )
  },
}
