// The Appointments screen 预约: a store's day, its calendar with its conflicts, and its reception's devices.
import { html, ref } from '../libraries.js'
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
import { MINOR, accountColumn, change, column, freeText, loadList, openCrmForm, section } from '../parts/crm.js'
import { timeColumn, today, withoutEmpty } from '../parts/crm.js'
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

const takeBack = (row, reload) =>
  openCrmForm({
    title: () => t(`撤销${row.resource}的休假`, `Take back the time off of ${row.resource}`),
    effect: () => t('这段时间将重新开放预约。', 'All of that time can be booked again.'),
    submit: () => change(`/crm/appointments/${encodeURIComponent(row.id)}/mark`, { state: 'cancelled' }, reload),
  })

const named = names => names.map(name => [name, () => name])

const noteField = (label, more) => ({ name: 'note', label, isVerbatim: true, maxLength: 60, ...more })

const addTimeOff = ({ store, day, resources }, reload) =>
  openCrmForm({
    title: () => t('登记休假', 'Enter time off'),
    effect: () =>
      t(
        '休假期间不接受预约。不填时间即为全天。已有的预约不会被取消。',
        'Nobody can book that time. Without times, it is all day. No appointment is cancelled.',
      ),
    fields: [
      { name: 'resource', label: () => t('员工或房间', 'Employee or room'), options: named(resources) },
      { name: 'day', label: () => t('开始日期', 'First day'), type: 'date', value: day, isRequired: true },
      { name: 'time', label: () => t('开始时间（选填）', 'From (optional)'), type: 'time' },
      { name: 'last_day', label: () => t('结束日期（选填）', 'Last day (optional)'), type: 'date' },
      { name: 'until', label: () => t('结束时间（选填）', 'Until (optional)'), type: 'time' },
      noteField(() => t('备注（选填）', 'Note (optional)')),
    ],
    submit: values => change('/crm/time-off', withoutEmpty({ store, ...values }), reload),
  })

const bookWalkIn = ({ store, day, resources, services }, reload) =>
  openCrmForm({
    title: () => t('为散客预约', 'Book for a walk-in'),
    effect: () => t('散客不会收到提醒。', 'A customer who is no member gets no reminder.'),
    fields: [
      noteField(() => t('称呼和电话', 'Name and phone number'), { isRequired: true }),
      { name: 'service', label: () => t('项目', 'Service'), options: named(services) },
      {
        name: 'resource',
        label: () => t('员工或房间', 'Employee or room'),
        options: [['', () => t('不指定', 'Any')], ...named(resources)],
      },
      { name: 'day', label: () => t('日期', 'Day'), type: 'date', value: day, isRequired: true },
      { name: 'time', label: () => t('时间', 'Time'), type: 'time', value: '10:00', isRequired: true },
    ],
    submit: values => change('/crm/walk-in-bookings', withoutEmpty({ store, ...values }), reload),
  })

const serviceOf = row => row.service ?? t('休假', 'Time off')

/* A row without a member has a note instead. */
function customerColumn() {
  const member = accountColumn()
  const noted = row => [row.service && t('散客', 'Walk-in'), row.note].filter(Boolean).join(' · ')
  return column(t('顾客或备注', 'Customer or note'), 'text', row => (row.account ? member.value(row) : noted(row)), {
    show: row => (row.account ? member.show(row) : freeText(noted(row))),
  })
}

const columns = () => [
  timeColumn(t('开始', 'Starts'), row => row.starts_at),
  timeColumn(t('结束', 'Ends'), row => row.ends_at, MINOR),
  column(t('项目', 'Service'), 'text', serviceOf),
  column(t('员工或房间', 'Employee or room'), 'text', row => row.resource, MINOR),
]

const DayList = {
  props: ['store', 'day'],
  setup({ store, day }) {
    const { state } = loadList('/crm/appointments?' + new URLSearchParams({ store, day }))
    const marking = row => row.state !== 'cancelled' && [t('登记', 'Mark'), () => mark(row, state.reload)]
    const actions = row => [row.service ? marking(row) : [t('撤销', 'Take back'), () => takeBack(row, state.reload)]]
    const opening = form => () => form({ store, day, ...state.data }, state.reload)
    const adding = () => [
      state.data?.services.length > 0 && [t('为散客预约', 'Book for a walk-in'), opening(bookWalkIn)],
      state.data?.resources.length > 0 && [t('登记休假', 'Enter time off'), opening(addTimeOff)],
    ]
    const table = ({ items }) =>
      html`<${DataTable}
        id=${row => row.id}
        rows=${items}
        columns=${[
          ...columns(),
          customerColumn(),
          column(t('状态', 'State'), 'text', row => (row.service ? word('appointment_state', row.state) : '—')),
          ...(may('change_cards') ? [actionsColumn(serviceOf, actions)] : []),
        ]}
        empty=${t('这一天没有预约。', 'No appointments on this day.')}
      />`

    return () => section(day, may('change_cards') ? adding() : [], html`<${Part} of=${state}>${{ default: table }}<//>`)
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
  props: ['store', 'saved'],
  setup({ store, saved }) {
    const path = '/crm/calendars/' + encodeURIComponent(store)
    const state = load(options => get(path, options), { isCostly: true })
    const save = calendar => change(path, calendar, state.reload).then(saved)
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
    const saves = ref(0) // the day's forms offer the calendar's names

    return () => {
      const { store = allStores().find(code => code !== 'ONLINE'), day = today() } = route.query
      const choose = changed => go('/appointments', { store, day, ...changed })
      const chooseStore = code => choose({ store: code })
      const filters = () => html`<div class="entries">
        <${StorePicker} label=${t('门店', 'Store')} except="ONLINE" value=${store} choose=${chooseStore} />
        ${may('cards') && html`<${Day} label=${t('日期', 'Day')} value=${day} choose=${one => choose({ day: one })} />`}
      </div>`
      const parts = () => html`
        ${!store && html`<p class="card nothing">${t('请先在“门店”中添加门店。', 'First add a store under Stores.')}</p>`}
        ${store && may('cards') && html`<${DayList} key=${store + day + saves.value} store=${store} day=${day} />`}
        ${store && may('rules') && html`<${Setup} key=${store} store=${store} saved=${() => saves.value++} />`}
        ${store && may('stores') && html`<${Receptions} key=${'devices ' + store} store=${store} />`}
      `
      return html`<${Page} title=${t('预约', 'Appointments')} of=${state}>${{ filters, default: parts }}<//>`
    }
  },
}
