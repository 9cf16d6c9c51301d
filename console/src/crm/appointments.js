// The Appointments screen 预约: a store's day, its calendar with its conflicts, and its reception's devices.
import { html } from '../libraries.js'
import { t, word, wordOptions } from '../language.js'
import { get, load } from '../api.js'
import { DataTable } from '../parts/data-table.js'
import { allStores, withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { actionsColumn } from '../parts/row-actions.js'
import { StorePicker } from '../parts/store-picker.js'
import { Day } from '../reports/filters.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { Calendar } from './calendar.js'
import { MINOR, accountColumn, change, column, loadList, openCrmForm, section, timeColumn, today } from './parts.js'
import { Receptions } from './receptions.js'

const mark = (row, reload) =>
  openCrmForm({
    title: () => t('登记预约状态', 'Mark the appointment'),
    effect: () =>
      t(
        '取消后不能恢复，尚未开始的预约会通知会员。其他状态可以更正。',
        'A cancellation is final, and before the start the member gets a message. Other marks can be corrected.',
      ),
    fields: [{ name: 'state', label: () => t('状态', 'State'), options: wordOptions('appointment_state') }],
    submit: ({ state }) => change(`/crm/appointments/${encodeURIComponent(row.id)}/mark`, { state }, reload),
  })

const columns = () => [
  timeColumn(t('开始', 'Starts'), row => row.starts_at),
  column(t('项目', 'Service'), 'text', row => row.service),
  column(t('员工或房间', 'Employee or room'), 'text', row => row.resource, MINOR),
]

const DayList = {
  props: ['store', 'day'],
  setup({ store, day }) {
    const { state } = loadList('/crm/appointments?' + new URLSearchParams({ store, day }))
    const actions = row => [row.state !== 'cancelled' && [t('登记', 'Mark'), () => mark(row, state.reload)]]
    const table = ({ items }) =>
      html`<${DataTable}
        id=${row => row.id}
        rows=${items}
        columns=${[
          ...columns(),
          accountColumn(),
          column(t('状态', 'State'), 'text', row => word('appointment_state', row.state)),
          ...(may('change_cards') ? [actionsColumn(row => row.service, actions)] : []),
        ]}
        empty=${t('这一天没有预约。', 'No appointments on this day.')}
      />`

    return () => section(day, [], html`<${Part} of=${state}>${{ default: table }}<//>`)
  },
}

const Conflicts = ({ rows }) =>
  section(
    t('与设置冲突的预约', 'Appointments that no longer fit'),
    [],
    html`<p class="note warning">
        ${t('这些预约没有被取消，请门店联系会员。', 'They stay booked. The store should call these members.')}
      </p>
      <${DataTable} id=${row => row.id} rows=${rows} columns=${columns()} />`,
  )

const Setup = {
  props: ['store'],
  setup({ store }) {
    const path = '/crm/calendars/' + encodeURIComponent(store)
    const state = load(options => get(path, options), { isCostly: true })
    const save = calendar => change(path, calendar, state.reload)
    const parts = ({ calendar, conflicts }) => html`
      ${conflicts.length > 0 && html`<${Conflicts} rows=${conflicts} />`}
      <${Calendar} calendar=${calendar} save=${save} />
    `

    return () => html`<${Part} of=${state}>${{ default: parts }}<//>`
  },
}

export const Appointments = {
  setup() {
    const state = load(options => withNames(Promise.resolve({}), options), { isCostly: true })

    return () => {
      const { store = allStores().find(code => code !== 'ONLINE'), day = today() } = route.query
      const choose = changed => go('/appointments', { store, day, ...changed })
      const chooseStore = code => choose({ store: code })
      const filters = () => html`<div class="entries">
        <${StorePicker} label=${t('门店', 'Store')} except="ONLINE" value=${store} choose=${chooseStore} />
        ${may('cards') && html`<${Day} label=${t('日期', 'Day')} value=${day} choose=${one => choose({ day: one })} />`}
      </div>`
      const parts = () => html`
        ${store && may('cards') && html`<${DayList} key=${store + day} store=${store} day=${day} />`}
        ${store && may('rules') && html`<${Setup} key=${store} store=${store} />`}
        ${store && may('stores') && html`<${Receptions} key=${'devices ' + store} store=${store} />`}
      `
      return html`<${Page} title=${t('预约', 'Appointments')} of=${state}>${{ filters, default: parts }}<//>`
    }
  },
}
