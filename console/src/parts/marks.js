// Small labels for states and stores. Each state has a colour, a shape and a word, so no meaning depends on colour
// alone.
import { html } from '../libraries.js'
import { said, t } from '../language.js'
import { storeCode, storeOf } from './names.js'

const STATES = {
  online: ['good', '●', '在线', 'Online'],
  offline: ['warning', '▲', '离线', 'Offline'],
  new: ['quiet', '○', '待入网', 'Not enrolled'],
  fenced: ['danger', '■', '主机已停用', 'Host deactivated'],
  matched: ['good', '✓', '一致', 'Matched'],
  not_compared: ['quiet', '–', '未核对', 'Not compared'],
  explained: ['good', '✓', '已说明', 'Explained'],
  differs: ['warning', '≠', '有差异', 'Difference'],
  incomplete: ['warning', '◔', '流水不全', 'Entries missing'],
  late: ['danger', '!', '未日结', 'Not closed'],
  open: ['quiet', '…', '进行中', 'In progress'],
  closed: ['good', '✓', '已月结', 'Closed'],
  active: ['good', '●', '正常', 'Active'],
  blocked: ['danger', '■', '已停用', 'Blocked'],
  invited: ['warning', '◐', '待激活', 'Invited'],
  disabled: ['quiet', '■', '已停用', 'Disabled'],
  ok: ['good', '✓', '正常', 'OK'],
  warning: ['warning', '▲', '注意', 'Warning'],
  problem: ['danger', '■', '故障', 'Problem'],
  proposed: ['warning', '◐', '待审批', 'Pending approval'],
  in_force: ['good', '●', '生效中', 'Active'],
  running: ['good', '●', '进行中', 'Running'],
  paused: ['warning', '▲', '已暂停', 'Paused'],
  ended: ['quiet', '■', '已结束', 'Ended'],
  queued: ['quiet', '…', '待发送', 'Queued'],
  sending: ['quiet', '◔', '发送中', 'Sending'],
  sent: ['good', '✓', '已发送', 'Sent'],
  failed: ['danger', '■', '发送失败', 'Failed'],
  unknown: ['warning', '?', '结果未知', 'Unknown'],
  skipped: ['quiet', '–', '未发送', 'Skipped'],
  failing: ['warning', '▲', '推送失败', 'Failing'],
  off: ['quiet', '○', '未配置', 'Not set up'],
  resolved: ['quiet', '✓', '已处理', 'Resolved'],
}

/* A newer server may have states that we do not know. */
const look = state => STATES[state] ?? ['quiet', '○', state, state]

export const symbol = state => look(state)[1]
export const tone = state => look(state)[0]
export const word = state => t(look(state)[2], look(state)[3])

/* The server calls a closed day without a difference `matched`, also if the tills have reported no figures. */
export const dayState = ({ state, till }) => (state === 'matched' && till === 'nothing' ? 'not_compared' : state)

export const State = ({ of, as }) =>
  html`<span class=${'state ' + tone(of)}><i aria-hidden="true">${symbol(of)}</i>${as || word(of)}</span>`

export const Store = ({ of }) =>
  html`<span class="store">
    <span class="code">${storeCode(of.store)}</span>
    ${said(of.name) !== storeCode(of.store) && html`<span class="name">${said(of.name)}</span>`}
  </span>`

/* A column of `DataTable` for the store whose code `codeOf(row)` returns. */
export const storeColumn = (codeOf, title = t('门店', 'Store')) => ({
  title,
  kind: 'text',
  value: row => storeCode(codeOf(row)),
  show: row => html`<${Store} of=${storeOf(codeOf(row))} />`,
})

/* The style sheet shrinks a long value to fit, by its number of characters. */
export const Metric = ({ title, value, hint }) =>
  html`<div class="metric">
    <dt>${title}</dt>
    <dd style=${{ '--characters': String(value).length }}>${value}</dd>
    <dd class="hint">${hint}</dd>
  </div>`
