// The Integrations screen: webhook endpoints with their deliveries, and the readers of the event feed.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { get, load } from '../api.js'
import { moment } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { userName } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { submitChange, whenApproved } from '../parts/permits.js'
import { actionsColumn } from '../parts/row-actions.js'
import { route } from '../route.js'
import { may } from '../session.js'
import { MINOR, change, column, freeText, openCrmForm, section, splitList, timeColumn, today } from '../parts/crm.js'
import { listInWords } from './words.js'

const NAME = {
  name: 'name',
  label: () => t('名称', 'Name'),
  hint: () => t('如“财务系统”，不含空格。', 'Such as erp, without spaces.'),
  isRequired: true,
}

const webhookPath = (name, verb) => `/crm/webhooks/${encodeURIComponent(name)}/${verb}`

const addWebhook = reload =>
  openForm({
    title: () => t('添加 Webhook', 'Add a webhook'),
    effect: () => t('从现在起，事件将推送到该地址。', 'From now on, events are sent to this address.') + whenApproved(),
    fields: [
      NAME,
      {
        name: 'url',
        label: () => t('地址', 'Address'),
        hint: () => t('须以 https:// 开头，且不含用户名和密码。', 'It begins with https://, and has no password.'),
        maxLength: 500,
        isRequired: true,
      },
      {
        name: 'types',
        label: () => t('事件类型', 'Event types'),
        hint: () =>
          t(
            '用逗号分隔，如 entry.sale, member.*；* 表示全部。',
            'With commas, such as entry.sale, member.*. A single * means all.',
          ),
        value: '*',
        suggestions: ['*', 'entry.*', 'member.*', 'entry.sale, entry.top_up, entry.refund'],
        isRequired: true,
      },
    ],
    submit: values => submitChange('/crm/webhooks', { ...values, types: splitList(values.types) }, reload),
  })

const rotate = ({ name }, reload) =>
  openCrmForm({
    title: () => t(`更换 ${name} 的签名密钥`, `Rotate the secret of ${name}`),
    effect: () => t('新密钥立即生效。', 'The new secret is used at once.'),
    fields: [
      {
        name: 'hours',
        label: () => t('旧密钥', 'The old secret'),
        options: [
          ['24', () => t('继续使用 24 小时', 'stays valid for 24 hours')],
          ['0', () => t('已泄露，立即停用', 'has leaked, and ends now')],
        ],
      },
    ],
    submit: ({ hours }) => submitChange(webhookPath(name, 'rotate'), { overlap_hours: Number(hours) }, reload),
  })

const replay = ({ name }, reload) =>
  openCrmForm({
    title: () => t(`向 ${name} 重发事件`, `Replay events to ${name}`),
    effect: () =>
      t(
        '重新推送该时间之后的全部事件，最多可追溯 30 天。已停用的地址会重新启用。',
        'All events since this time are sent again, for at most 30 days back. A disabled endpoint is enabled.',
      ),
    fields: [
      {
        name: 'from',
        label: () => t('起始时间', 'From'),
        type: 'datetime-local',
        value: today() + 'T00:00',
        isRequired: true,
      },
    ],
    submit: ({ from }) => change(webhookPath(name, 'replay'), { from }, reload),
  })

const removeWebhook = ({ name }, reload) =>
  openCrmForm({
    title: () => t(`删除 ${name}`, `Remove ${name}`),
    effect: () => t('立即停止推送，待发送的事件也不再发送。', 'Nothing more is sent, not even the queued events.'),
    submit: () => change(webhookPath(name, 'remove'), {}, reload),
  })

const addReader = reload =>
  openForm({
    title: () => t('添加订阅方', 'Add a reader'),
    effect: () =>
      t(
        '对方系统凭令牌调用 GET /v1/events，可读取全连锁的事件。该令牌不能用于其他接口。',
        'With its token, the other system reads the whole chain’s events from GET /v1/events, and nothing else.',
      ) + whenApproved(),
    fields: [NAME],
    submit: values => submitChange('/crm/readers', values, reload),
  })

const removeReader = ({ name }, reload) =>
  openCrmForm({
    title: () => t(`删除 ${name}`, `Remove ${name}`),
    effect: () => t('其令牌立即失效。', 'Its token stops working at once.'),
    submit: () => change(`/crm/readers/${encodeURIComponent(name)}/remove`, {}, reload),
  })

const Endpoint = ({ of: { name, url, old_secret_ends: ends } }) => html`<span>
  <a href=${'#/integrations?webhook=' + encodeURIComponent(name)}>${name}</a>
  <small class="free-text">${url}</small>
  ${ends && html`<small>${t(`旧密钥有效期至 ${moment(ends)}`, `Old secret valid until ${moment(ends)}`)}</small>`}
</span>`

const stateColumn = () =>
  column(t('状态', 'State'), 'text', row => row.state, {
    show: ({ state, last_error: error }) => html`<span>
      <${State} of=${state === 'enabled' ? 'ok' : state} />
      ${error && html`<small class="free-text">${error}</small>`}
    </span>`,
  })

const changes = actionsOf => (may('approve') ? [actionsColumn(row => row.name, actionsOf)] : [])

const webhookColumns = reload => [
  column(t('名称', 'Name'), 'text', row => row.name, { show: row => html`<${Endpoint} of=${row} />` }),
  column(t('事件类型', 'Event types'), 'text', row => listInWords(row.types), MINOR),
  column(t('待发送', 'Queued'), 'count', row => row.queued, MINOR),
  column(t('已放弃', 'Given up'), 'count', row => row.failed, MINOR),
  stateColumn(),
  ...changes(row => [
    [t('更换密钥', 'Rotate'), () => rotate(row, reload)],
    [t('重发', 'Replay'), () => replay(row, reload)],
    [t('删除', 'Remove'), () => removeWebhook(row, reload)],
  ]),
]

const readerColumns = reload => [
  column(t('名称', 'Name'), 'text', row => row.name, { show: row => freeText(row.name) }),
  column(t('添加人', 'Added by'), 'text', row => userName(row.added_by)),
  timeColumn(t('添加时间', 'Added at'), row => row.added_at, MINOR),
  ...changes(row => [[t('删除', 'Remove'), () => removeReader(row, reload)]]),
]

const deliveryColumns = () => [
  column(t('事件类型', 'Event type'), 'text', row => row.type ?? '—'),
  column(t('事件编号', 'Event'), 'text', row => row.event ?? '—', MINOR),
  column(t('尝试次数', 'Attempts'), 'count', row => row.attempts),
  stateColumn(),
  timeColumn(t('下次尝试', 'Next attempt'), row => row.next_attempt_at, MINOR),
  timeColumn(t('结束时间', 'Ended'), row => row.ended_at, MINOR),
]

const Deliveries = {
  props: ['name'],
  setup({ name }) {
    const state = load(webhookPath(name, 'deliveries'))
    const table = ({ items }) =>
      html`<${DataTable}
        id=${row => items.indexOf(row)}
        rows=${items}
        columns=${deliveryColumns()}
        isPartial=${true}
        firstRows=${10}
        empty=${t('暂无推送记录。', 'Nothing has been sent yet.')}
      />`

    return () =>
      section(
        t(`${name} 最近的推送`, `Latest deliveries to ${name}`),
        [],
        html`<${Part} of=${state}>${{ default: table }}<//>`,
      )
  },
}

function Lists({ webhooks, readers, reload }) {
  const chosen = webhooks.find(row => row.name === route.query.webhook)
  return [
    section(
      t('Webhook 地址', 'Webhooks'),
      [may('approve') && [t('添加 Webhook', 'Add a webhook'), () => addWebhook(reload)]],
      html`<${DataTable}
        id=${row => row.name}
        rows=${webhooks}
        columns=${webhookColumns(reload)}
        empty=${t(
          '暂无 Webhook。添加后，消费、充值等事件会实时推送给 ERP 等系统。',
          'No webhooks. A webhook sends sales, top-ups and other events to a system such as your ERP.',
        )}
      />`,
    ),
    chosen && html`<${Deliveries} key=${chosen.name} name=${chosen.name} />`,
    section(
      t('事件订阅方', 'Readers of the event feed'),
      [may('approve') && [t('添加订阅方', 'Add a reader'), () => addReader(reload)]],
      html`<${DataTable}
        id=${row => row.name}
        rows=${readers}
        columns=${readerColumns(reload)}
        empty=${t(
          '暂无订阅方。订阅方可按顺序读取最近 30 天的事件。',
          'No readers. A reader fetches the events of the last 30 days, in order.',
        )}
      />`,
    ),
  ]
}

export const Integrations = {
  setup() {
    const state = load(async options => {
      const [webhooks, readers] = await Promise.all([get('/crm/webhooks', options), get('/crm/readers', options)])
      return { webhooks: webhooks.items, readers: readers.items }
    })

    return () =>
      html`<${Page} title=${t('系统对接', 'Integrations')} of=${state}>
        ${{ default: data => Lists({ ...data, reload: state.reload }) }}
      <//>`
  },
}
