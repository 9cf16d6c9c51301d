// An account's pauses and extensions, with the dialogs that add and end them.
import { ElButton, html } from '../libraries.js'
import { nameIn, t } from '../language.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { actionsColumn } from '../parts/row-actions.js'
import { may } from '../session.js'
import { cardOf, sendChange } from './changes.js'
import { tierName } from './choices.js'

/* Each is `[the request's fields, label()]`. */
const targetsOf = ({ memberships, packages }) => [
  ...[...new Set(memberships.map(one => one.tier))].map(tier => [{ tier }, () => tierName(tier)]),
  ...packages
    .filter(one => one.last_day)
    .map(one => [{ lot: one.lot }, () => `${nameIn(one, 'package')} · ${one.last_day}`]),
]

function targetField(data) {
  const all = [{}, () => t('全部付费会员和次卡', 'All memberships and packages')]
  const options = [all, ...targetsOf(data)].map(([fields, label]) => [JSON.stringify(fields), label])
  return { name: 'target', label: () => t('适用于', 'Applies to'), options }
}

const send = (action, { account }, { target = '{}', ...fields }, reload) =>
  sendChange(`/cards/${action}`, { account, ...JSON.parse(target), ...fields }, reload)

const pause = (data, reload) =>
  openForm({
    title: () => t(`为 ${cardOf(data)} 办理请假暂停`, `Pause ${cardOf(data)}`),
    effect: () =>
      t(
        '暂停期间不能使用，有效期按天数顺延。延后开卡：从购卡当天暂停到开卡前一天。',
        'Nothing that is paused can be used, and its last day moves by as many days. ' +
          'For a later start, pause from the day of the sale.',
      ),
    fields: [
      targetField(data),
      { name: 'first_day', type: 'date', label: () => t('开始日期（留空为今天）', 'First day (empty: today)') },
      { name: 'last_day', type: 'date', isRequired: true, label: () => t('最后一天', 'Last day') },
    ],
    submit: values => send('pause', data, { ...values, first_day: values.first_day || undefined }, reload),
  })

const extend = (data, reload) =>
  openForm({
    title: () => t(`为 ${cardOf(data)} 延期`, `Extend ${cardOf(data)}`),
    effect: () =>
      t(
        '赠送的天数排在已付费的天数之后，退款时不折算。延期计入您的每日限额。',
        'The free days follow the paid ones, and are not refundable. It counts against your quota.',
      ),
    fields: [targetField(data), { name: 'days', label: () => t('赠送天数', 'Free days') }],
    submit(values) {
      if (!/^\d+$/.test(values.days)) throw mistake('天数须为 1 至 366 的整数。', 'Enter 1 to 366 days.')
      return send('extend', data, { ...values, days: Number(values.days) }, reload)
    },
  })

const kindOf = row => (row.free ? t('延期', 'Extension') : t('请假暂停', 'Pause'))

const end = (data, row, reload) =>
  openForm({
    title: () => t(`结束 ${row.first_day} 开始的${kindOf(row)}`, `${kindOf(row)} from ${row.first_day}: end it`),
    effect: () =>
      row.free
        ? t('办理当天撤回则全部取消，之后每过一天保留一天。', 'One free day stays for each day since it was given.')
        : t(
            '从今天起恢复计算天数，有效期只顺延已经过去的那几天。',
            'Days count again from today. The last day moves only by those that are over.',
          ),
    submit: ({ reason }) =>
      send(
        'resume',
        data,
        { first_day: row.first_day, last_day: row.last_day, days: row.free ? row.days : undefined, reason },
        reload,
      ),
  })

function namesOf({ packages }, { tiers, lots }) {
  const moved = packages.filter(one => lots.includes(one.lot))
  return [...tiers.map(tier => tierName(tier)), ...moved.map(one => nameIn(one, 'package'))].join(t('、', ', '))
}

const columns = data => [
  { title: t('类型', 'Kind'), kind: 'text', value: kindOf },
  { title: t('适用于', 'Applies to'), kind: 'text', value: row => namesOf(data, row) },
  { title: t('开始日期', 'From'), kind: 'text', value: row => row.first_day },
  {
    title: t('最后一天', 'Until'),
    kind: 'text',
    value: row => (row.free ? t(`+${row.days} 天`, `+${row.days} d`) : row.last_day),
  },
  { title: t('天数', 'Days'), kind: 'count', minor: true, value: row => row.days },
]

export function Pauses({ data, reload }) {
  if (targetsOf(data).length === 0) return null
  const mayUse = right => may(right) && !data.merged_into && data.status !== 'closed'
  const button = (text, open) => html`<${ElButton} onClick=${() => open(data, reload)}>${() => text}<//>`
  const ending = actionsColumn(
    row => row.first_day,
    row => [[t('提前结束', 'End early'), () => end(data, row, reload)]],
  )
  return html`<section class="card pauses">
    <h2>${t('暂停与延期', 'Pauses and extensions')}</h2>
    <${DataTable}
      id=${row => data.pauses.indexOf(row)}
      rows=${data.pauses ?? []}
      columns=${mayUse('change_cards') ? [...columns(data), ending] : columns(data)}
      empty=${t('目前没有暂停或延期。', 'None is running or planned.')}
    />
    <p>
      ${mayUse('change_cards') && button(t('请假暂停', 'Add a pause'), pause)}
      ${mayUse('propose') && button(t('免费延期', 'Extend for free'), extend)}
    </p>
  </section>`
}
