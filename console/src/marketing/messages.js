// The Messages screen: the channels' states, the templates, the messages with their states, and opt-outs.
import { ElButton, html, ref } from '../libraries.js'
import { t, word } from '../language.js'
import { load } from '../api.js'
import { Choice } from '../finance/inputs.js'
import { DataTable } from '../parts/data-table.js'
import { showResult } from '../parts/form.js'
import { State, markName } from '../parts/marks.js'
import { NO_DATA, Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { Secret } from '../parts/secret.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import {
  MINOR,
  ProvidersLink,
  accountColumn,
  change,
  column,
  loadList,
  openCrmForm,
  section,
  timeColumn,
  withoutEmpty,
} from '../parts/crm.js'
import { Templates } from './templates.js'
import { templateName } from './words.js'

const STATES = ['queued', 'sending', 'sent', 'failed', 'unknown', 'skipped']

export const stateColumn = () =>
  column(t('状态', 'State'), 'text', row => markName(row.state), {
    show: ({ state, reason }) => html`<span>
      <${State} of=${state === 'open' ? 'ok' : state} />
      ${reason && html`<small class="free-text">${word('message_reason', reason)}</small>`}
    </span>`,
  })

const contactField = (name, label, isMail) => ({
  name,
  label,
  isShown: values => (values.kind === 'email') === isMail,
  isRequired: true,
})

const recordOptOut = () =>
  openCrmForm({
    title: () => t('登记退订', 'Record an opt-out'),
    effect: () =>
      t(
        '退订对使用该联系方式的所有账户和渠道生效。登记后，任何用户都不能撤销。',
        'It holds for all accounts and channels with this contact. No user can lift it afterwards.',
      ),
    fields: [
      {
        name: 'kind',
        label: () => t('联系方式', 'Contact'),
        options: [
          ['phone', () => t('手机号', 'Phone')],
          ['email', () => t('邮箱', 'Email')],
        ],
      },
      contactField('phone', () => t('手机号', 'Phone'), false),
      contactField('email', () => t('邮箱', 'Email'), true),
      {
        name: 'scope',
        label: () => t('不再接收', 'Stop'),
        options: [
          ['marketing', () => t('营销消息', 'marketing')],
          ['service', () => t('营销消息和服务消息', 'marketing and service messages')],
        ],
      },
    ],
    submit: ({ phone, email, scope }) =>
      change('/crm/opt-outs', { phone, email, service: scope === 'service' }, () => {}),
  })

const columns = hasAccount => [
  timeColumn(t('时间', 'Time'), row => row.created_at),
  ...(hasAccount ? [accountColumn()] : []),
  column(
    t('模板', 'Template'),
    'text',
    row => templateName({ id: row.template, name: row.template_name }),
    hasAccount && MINOR,
  ),
  column(t('类别', 'Class'), 'text', row => word('message_class', row.class), MINOR),
  column(t('营销活动', 'Campaign'), 'text', row => row.campaign_name ?? '—', MINOR),
  column(t('渠道', 'Channel'), 'text', row => word('message_channel', row.channel) || '—', MINOR),
  stateColumn(),
]

/* `filters` may have `account`, `campaign` and `state`. */
export const MessageList = {
  props: ['filters'],
  setup({ filters }) {
    const { state, more } = loadList(
      '/crm/messages?' + new URLSearchParams({ ...filters, limit: filters.account ? 10 : 50 }),
    )
    const table = ({ items }) => [
      html`<${DataTable}
        id=${row => row.id}
        rows=${items}
        columns=${columns(!filters.account)}
        isPartial=${true}
        empty=${t('暂无消息。', 'No messages.')}
      />`,
      more(),
    ]

    return () => html`<${Part} of=${state}>${{ default: table }}<//>`
  },
}

function Sent({ version }) {
  const { campaign, state = '' } = route.query
  const filters = withoutEmpty({ campaign, state })
  return section(
    campaign ? t('该活动的消息', 'Messages of the campaign') : t('发送记录', 'Latest messages'),
    [campaign && [t('显示全部', 'Show all'), () => go('/messages')]],
    [
      html`<div class="entries">
        <${Choice}
          label=${t('状态', 'State')}
          options=${[['', t('全部', 'All')], ...STATES.map(one => [one, markName(one)])]}
          value=${state}
          choose=${one => go('/messages', withoutEmpty({ campaign, state: one }))}
        />
      </div>`,
      html`<${MessageList} key=${[campaign, state, version].join()} filters=${filters} />`,
    ],
  )
}

const repliesTitle = () => t('上行短信与状态报告地址', 'Address for SMS replies and reports')

const showReplies = url =>
  showResult({
    title: repliesTitle,
    content: () => html`<p>
        ${t(
          '请在短信服务商的控制台中，把它同时设为上行短信和状态报告的接收地址。知道该地址的人可以替任何号码退订，请勿外泄。',
          'At your SMS provider, enter it both for replies 上行短信 and for delivery reports 状态报告. ' +
            'Keep it secret: whoever has it can opt any number out.',
        )}
      </p>
      <${Secret} text=${url} />`,
  })

/* Only an approver gets the address. */
function Replies({ url }) {
  if (url) return html`<p><${ElButton} onClick=${() => showReplies(url)}>${repliesTitle()}<//></p>`
  const text = may('approve')
    ? t(
        '接收上行短信和状态报告，须先由运维人员配置公网地址。',
        'SMS replies and reports need a public address. Ask your sysadmin.',
      )
    : t('审批人可在此查看上行短信与状态报告地址。', 'An approver sees the address for SMS replies and reports here.')
  return html`<p class="hint">${text}</p>`
}

const Channels = {
  setup() {
    const state = load('/crm/channels')
    const table = ({ items, replies_url: url }) => [
      html`<${DataTable}
        id=${row => row.channel}
        rows=${items}
        columns=${[column(t('渠道', 'Channel'), 'text', row => word('message_channel', row.channel)), stateColumn()]}
      />`,
      html`<p class="hint">
        ${t(
          '暂停的渠道每分钟自动重试，其消息会继续等待。配置渠道：',
          'A paused channel is retried each minute, and its messages wait. To set one up: ',
        )}
        <${ProvidersLink} />
      </p>`,
      html`<${Replies} url=${url} />`,
    ]

    return () => section(t('渠道', 'Channels'), [], html`<${Part} of=${state}>${{ default: table }}<//>`)
  },
}

export const Messages = {
  setup() {
    const version = ref(0)

    return () =>
      html`<${Page} title=${t('消息', 'Messages')} of=${NO_DATA}>
        ${{
          actions: () =>
            may('change_cards')
              ? html`<${ElButton} onClick=${recordOptOut}>${t('登记退订', 'Record an opt-out')}<//>`
              : '',
          default: () => [
            may('rules') &&
              html`<div class="columns">
                <${Templates} onSent=${() => version.value++} />
                <${Channels} />
              </div>`,
            may('cards') && html`<${Sent} version=${version.value} />`,
          ],
        }}
      <//>`
  },
}
