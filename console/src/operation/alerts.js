// The Alerts screen: who gets a message when something fails, whether it arrived, and the forms that change this.
import { ElButton, html, onUnmounted } from '../libraries.js'
import { t, word, wordOptions } from '../language.js'
import { get, load, post } from '../api.js'
import { MINOR, column, timeColumn, withoutEmpty } from '../parts/crm.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { regionName } from '../parts/names.js'
import { notify } from '../parts/notify.js'
import { Page } from '../parts/page.js'
import { submitChange, unfinishedProposals } from '../parts/permits.js'
import { Proposals } from '../parts/proposal.js'
import { actionsColumn } from '../parts/row-actions.js'
import { isAdmin, may, user } from '../session.js'

const TEST_POLL_MS = 3000

/* The mark whose look each state has. */
const MARKS = { untried: 'new', testing: 'sending', sent: 'sent', failed: 'failed' }

const pathOf = (name, verb) => `/alert-recipients/${encodeURIComponent(name)}/${verb}`
const isMail = ({ via }) => via === 'mail'
const isHeartbeat = ({ via }) => via === 'heartbeat'
const wholeChain = () => t('全连锁', 'The whole chain')
const approval = () =>
  user.value.rules_need_approval ? t('须由另一位审批人批准。', ' A second user must approve.') : ''

function addressHint({ via }) {
  if (via === 'mail')
    return t('邮件服务器，如 smtps://smtp.exmail.qq.com', 'The mail server, such as smtps://smtp.example.com')
  if (via === 'webhook')
    return t('以 https:// 开头。保存后不再显示。', 'It begins with https://, and is not shown again.')
  if (via === 'heartbeat')
    return t(
      '监控服务提供的心跳地址，保存后不再显示。总部正常时每分钟访问一次，不发送告警；访问中断后，由监控服务通知您。',
      'The monitor’s address, which is not shown again. It gets no alerts, but a call each minute while HQ works. ' +
        'The monitor notifies you when the calls stop.',
    )
  return t(
    '机器人的 Webhook 地址，保存后不再显示。如需设置关键词，请用 Tributary。',
    'The robot’s webhook address, which is not shown again. If the robot needs a keyword, use Tributary.',
  )
}

const fieldsOf = (row, regions) => [
  {
    name: 'name',
    label: () => t('名称', 'Name'),
    hint: () => t('如“运维群”，不含空格。', 'Such as it-group, without spaces.'),
    isRequired: true,
    isShown: () => !row.name,
  },
  { name: 'via', label: () => t('方式', 'Via'), options: wordOptions('alert_via'), value: row.via },
  { name: 'url', label: () => t('地址', 'Address'), hint: addressHint, maxLength: 500, isRequired: true },
  { name: 'mail_to', label: () => t('收件邮箱', 'To'), isRequired: true, isShown: isMail },
  { name: 'mail_from', label: () => t('发件邮箱', 'From'), isRequired: true, isShown: isMail },
  { name: 'mail_user', label: () => t('登录名（默认为发件邮箱）', 'Login, if it is not the sender'), isShown: isMail },
  {
    name: 'secret',
    type: 'password',
    label: () => t('加签密钥或邮箱密码（选填）', 'Signing secret or mail password, if any'),
    hasLines: true,
    isShown: ({ via }) => ['dingtalk', 'feishu', 'mail'].includes(via),
  },
  {
    name: 'language',
    label: () => t('消息语言', 'Language of the messages'),
    options: wordOptions('alert_language'),
    value: row.language ?? t('zh', 'en'),
    isShown: values => !isHeartbeat(values),
  },
  {
    name: 'region',
    label: () => t('告警范围', 'Alerts of'),
    options: [['', wholeChain], ...regions.map(({ region, name }) => [String(region), () => regionName(region, name)])],
    value: String(row.region ?? ''),
    isShown: values => !isHeartbeat(values),
  },
]

function effectOfSet(row) {
  if (isHeartbeat(row))
    return t('请重新填写地址。原地址不会收到通知。', 'Enter the address again. The old address is not notified.')
  if (row.name)
    return t(
      '请重新填写地址和密钥。原地址会收到变更通知。',
      'Enter the address and secret again. The old address is notified.',
    )
  return t(
    '除心跳监控外，接收方会收到故障及其恢复、新的异常和每日汇总，消息中不含会员信息。',
    'Except for a heartbeat monitor, a recipient gets problems and their ends, new exceptions, and a daily summary, ' +
      'but no member’s data.',
  )
}

const set = (row, regions, reload) =>
  openForm({
    title: () => (row.name ? t(`更改 ${row.name}`, `Change ${row.name}`) : t('添加接收方', 'Add a recipient')),
    effect: () => effectOfSet(row) + approval(),
    fields: fieldsOf(row, regions),
    submit: ({ region, language = t('zh', 'en'), ...values }) =>
      submitChange(
        '/alert-recipients',
        { name: row.name, ...withoutEmpty(values), language, region: region ? Number(region) : undefined },
        reload,
      ),
  })

const remove = ({ name, via }, reload) =>
  openForm({
    title: () => t(`删除 ${name}`, `Remove ${name}`),
    effect: () =>
      (isHeartbeat({ via })
        ? t('总部不再访问该地址，监控服务会因此报告故障。', 'The calls stop, so the monitor will report a failure.')
        : t(
            '该地址会收到最后一条通知，此后不再收到告警。',
            'The address gets a last notice, and then no more alerts.',
          )) + approval(),
    submit: ({ reason }) => submitChange(pathOf(name, 'remove'), { reason }, reload),
  })

const test = ({ name, via }, reload) =>
  openForm({
    title: () => t(`测试 ${name}`, `Test ${name}`),
    effect: () =>
      (isHeartbeat({ via })
        ? t('总部将在一分钟内访问该地址，', 'The address is called within a minute.')
        : t('测试消息将在一分钟内发出，', 'A test message is sent within a minute.')) +
      t('结果显示在本页。', ' This page shows the result.'),
    hasNoReason: true,
    async submit() {
      await post(pathOf(name, 'test'), {}).finally(reload)
      notify(t('测试消息即将发出。', 'The test message is on its way.'))
    },
  })

const Delivery = ({ of: { delivery, failure } }) => html`<span>
  <${State} of=${MARKS[delivery]} as=${word('alert_delivery', delivery)} />
  ${delivery === 'failed' && html`<small>${failure}</small>`}
</span>`

function columnsOf(regions, reload) {
  const scopeOf = ({ region, via }) => {
    if (isHeartbeat({ via })) return t('不接收告警', 'Gets no alerts')
    return region ? regionName(region, regions.find(one => one.region === region)?.name) : wholeChain()
  }
  const actionsOf = row => [
    [t('测试', 'Test'), () => test(row, reload)],
    may('propose') && [t('更改', 'Change'), () => set(row, regions, reload)],
    may('propose') && [t('删除', 'Remove'), () => remove(row, reload)],
  ]
  return [
    column(t('名称', 'Name'), 'text', row => row.name),
    column(t('方式', 'Via'), 'text', row => word('alert_via', row.via), MINOR),
    column(t('发往', 'Destination'), 'text', row => row.destination, MINOR),
    column(t('告警范围', 'Alerts of'), 'text', scopeOf, MINOR),
    column(t('状态', 'State'), 'text', row => word('alert_delivery', row.delivery), {
      show: row => html`<${Delivery} of=${row} />`,
    }),
    timeColumn(t('最近送达', 'Last delivered'), row => row.last_sent_at, MINOR),
    ...(may('propose') || isAdmin() ? [actionsColumn(row => row.name, actionsOf)] : []),
  ]
}

const NotRunning = () => html`<p class="note danger">
  <b>${t('告警程序没有运行，消息无法发出。', 'Nothing is sent, because trib-alerts does not run.')}</b>${' '}
  ${t('请在总部机器上执行：', 'On HQ’s machine, run: ')}<code>systemctl enable --now trib-alerts.timer</code>
</p>`

async function read(options) {
  const [list, names, proposals] = await Promise.all([
    get('/alert-recipients', options),
    may('stores') ? get('/store-names', options) : { regions: [] },
    may('stores') ? unfinishedProposals(['recipient'], options) : [],
  ])
  return { ...list, regions: names.regions, proposals }
}

export const Alerts = {
  setup() {
    const loaded = load(read)
    const isTesting = () => loaded.data?.is_running && loaded.data.items.some(row => row.delivery === 'testing')
    const poll = setInterval(() => isTesting() && loaded.reload(), TEST_POLL_MS)
    onUnmounted(() => clearInterval(poll))

    const actions = ({ regions }) =>
      may('propose') &&
      html`<${ElButton} type="primary" onClick=${() => set({}, regions, loaded.reload)}>
        ${t('添加接收方', 'Add a recipient')}
      <//>`
    const content = ({ items, is_running: isRunning, regions, proposals }) => html`
      ${!isRunning && html`<${NotRunning} />`}
      <${Proposals} items=${proposals} reload=${loaded.reload} />
      <section class="card recipients">
        <${DataTable}
          id=${row => row.name}
          rows=${items}
          columns=${columnsOf(regions, loaded.reload)}
          empty=${t('还没有接收方，出现故障时不会通知任何人。', 'No recipients yet, so nobody hears of a failure.')}
        />
      </section>
    `
    return () => html`<${Page} title=${t('告警', 'Alerts')} of=${loaded}>${{ actions, default: content }}<//>`
  },
}
