// Small labels for states and stores. Each state has a colour, a shape and a word, so no meaning depends on colour
// alone.
import { html } from '../libraries.js'
import { said, t, word } from '../language.js'
import { change } from '../format.js'
import { storeCode, storeOf } from './names.js'

/* The colour, the shape, and the kind in api/words.json that names the state. */
const STATES = {
  online: ['good', '●', 'store_state'],
  offline: ['warning', '▲', 'store_state'],
  new: ['quiet', '○', 'store_state'],
  fenced: ['danger', '■', 'store_state'],
  matched: ['good', '✓', 'day_state'],
  not_compared: ['quiet', '–', 'day_state'],
  explained: ['good', '✓', 'day_state'],
  differs: ['warning', '≠', 'day_state'],
  incomplete: ['warning', '◔', 'day_state'],
  late: ['danger', '!', 'day_state'],
  open: ['quiet', '…', 'day_state'],
  closed: ['good', '✓', 'period_state'],
  active: ['good', '●', 'card_status'],
  blocked: ['danger', '■', 'card_status'],
  invited: ['warning', '◐', 'user_state'],
  disabled: ['quiet', '■', 'user_state'],
  ok: ['good', '✓', 'finding_state'],
  warning: ['warning', '▲', 'finding_state'],
  problem: ['danger', '■', 'finding_state'],
  proposed: ['warning', '◐', 'exception_state'],
  in_force: ['good', '●', 'rules_state'],
  scheduled: ['quiet', '○', 'campaign_state'],
  running: ['good', '●', 'campaign_state'],
  paused: ['warning', '▲', 'campaign_state'],
  ended: ['quiet', '■', 'campaign_state'],
  queued: ['quiet', '…', 'message_state'],
  sending: ['quiet', '◔', 'message_state'],
  sent: ['good', '✓', 'message_state'],
  failed: ['danger', '■', 'message_state'],
  unknown: ['warning', '?', 'message_state'],
  skipped: ['quiet', '–', 'message_state'],
  failing: ['warning', '▲', 'webhook_state'],
  off: ['quiet', '○', 'channel_state'],
  resolved: ['quiet', '✓', 'exception_state'],
}

/* A newer server may have states that we do not know. */
const look = state => STATES[state] ?? ['quiet', '○']

export const symbol = state => look(state)[1]
export const tone = state => look(state)[0]
export const markName = state => word(look(state)[2], state)

/* The server calls a closed day without a difference `matched`, also if the tills have reported no figures. */
export const dayState = ({ state, till }) => (state === 'matched' && till === 'nothing' ? 'not_compared' : state)

export const State = ({ of, as }) =>
  html`<span class=${'state ' + tone(of)}><i aria-hidden="true">${symbol(of)}</i>${as || markName(of)}</span>`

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

/* The change from `before` to `now` in per cent, with an arrow and a colour. A cost that rises is no good news. */
export function Change({ now, before, isCost }) {
  if (!(before > 0) || now == null) return '—'
  const direction = Math.sign(now - before)
  const level = ['danger', 'quiet', 'good'][1 + (isCost ? -direction : direction)]
  return html`<b class=${'change ' + level}><i aria-hidden="true">${'▼▶▲'[1 + direction]}</i>${change(now, before)}</b>`
}

/* The change of a `field` of the API's `comparison`, for the hint of a metric. */
export function versusLastWeek(comparison, field, words = t('较上周同期', 'vs last week')) {
  const { amount, last_week: before } = comparison[field]
  if (!(before > 0)) return null
  const scope = comparison.stores_left_out > 0 ? t('（不含离线门店）', ', excluding offline stores') : ''
  return html`<span class="compared">
    <${Change} now=${amount} before=${before} />${' ' + words + scope}
  </span>`
}

/* The style sheet shrinks a long value to fit, by its number of characters. */
export const Metric = ({ title, value, hint }) =>
  html`<div class="metric">
    <dt>${title}</dt>
    <dd style=${{ '--characters': String(value).length }}>${value}</dd>
    <dd class="hint">${hint}</dd>
  </div>`
