// A store's calendar: its resources, hours and services, and the dialogs that change them. Each saves all of it.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { readAmount } from '../parts/amounts.js'
import { DataTable } from '../parts/data-table.js'
import { mistake } from '../parts/form.js'
import { actionsColumn } from '../parts/row-actions.js'
import { may } from '../session.js'
import { MINOR, column, freeText, openCrmForm, section, splitList } from '../parts/crm.js'
import { listInWords } from '../marketing/words.js'

const DAYS_AHEAD = 30
const WEEKDAYS = Object.entries({
  mon: ['周一', 'Monday'],
  tue: ['周二', 'Tuesday'],
  wed: ['周三', 'Wednesday'],
  thu: ['周四', 'Thursday'],
  fri: ['周五', 'Friday'],
  sat: ['周六', 'Saturday'],
  sun: ['周日', 'Sunday'],
})

const listField = (name, label, list = [], more = {}) => ({
  name,
  label,
  value: list.join(', '),
  maxLength: 5000,
  ...more,
})

const tierDays = calendar => Object.entries(calendar.tier_days_ahead ?? {}).map(pair => pair.join('='))

function readTierDays(text) {
  const pairs = splitList(text).map(item => item.split('='))
  return Object.fromEntries(pairs.map(([tier, days = '']) => [tier.trim(), readAmount(days.trim(), 'count')]))
}

const weekFields = (hours, path, more) =>
  WEEKDAYS.map(([day, names]) =>
    listField(day, () => t(...names), hours[day], {
      param: `${path}.${day}`,
      hint: () => t('如 09:00-12:00, 13:00-18:00；留空为休息。', 'Such as 09:00-12:00, 13:00-18:00. Empty: closed.'),
      ...more,
    }),
  )

/* "9:00 ~ 18:00" → "09:00-18:00" */
const plainHours = text => text.replace(/ ?[-~–—至到]+ ?/g, '-').replace(/\b\d:/g, '0$&')

const readWeek = values => Object.fromEntries(WEEKDAYS.map(([day]) => [day, splitList(plainHours(values[day]))]))

const weekInWords = hours =>
  WEEKDAYS.filter(([day]) => hours[day]?.length > 0)
    .map(([day, names]) => `${t(...names)} ${hours[day].join(', ')}`)
    .join(t('；', '; ')) || '—'

const allDetails = calendar => calendar.resource_details ?? []

const detailsOf = (calendar, name) => ({ name, seats: 1, ...allDetails(calendar).find(one => one.name === name) })

const editHours = (calendar, save) =>
  openCrmForm({
    title: () => t('员工、房间和营业时间', 'Resources and hours'),
    effect: () =>
      t(
        '多项用逗号分隔。已有的预约不会被取消，冲突的预约将在保存后列出。',
        'Separate items by commas. No appointment is cancelled; those that no longer fit are listed afterwards.',
      ),
    fields: [
      listField('resources', () => t('员工或房间', 'Employees or rooms'), calendar.resources, { isVerbatim: true }),
      ...weekFields(calendar.hours, 'hours'),
      listField('closed', () => t('休息日期', 'Closed dates'), calendar.closed, {
        hint: () => t('如 2027-02-06。', 'Such as 2027-02-06.'),
      }),
      { name: 'days_ahead', label: () => t('可提前天数', 'Days ahead'), value: `${calendar.days_ahead ?? DAYS_AHEAD}` },
      listField('tier_days_ahead', () => t('各等级可提前天数', 'Days ahead for tiers'), tierDays(calendar), {
        hint: () => t('如 gold=60。', 'Such as gold=60.'),
      }),
    ],
    submit: async values =>
      save({
        services: calendar.services,
        resources: splitList(values.resources),
        resource_details: allDetails(calendar).filter(({ name }) => splitList(values.resources).includes(name)),
        hours: readWeek(values),
        closed: splitList(values.closed),
        days_ahead: readAmount(values.days_ahead, 'count'),
        tier_days_ahead: readTierDays(values.tier_days_ahead),
      }),
  })

const renameResource = (calendar, save) =>
  openCrmForm({
    title: () => t('员工或房间改名', 'Rename an employee or room'),
    effect: () => t('已有的预约和可做的项目保持不变。', 'Their appointments and services stay with them.'),
    fields: [
      {
        name: 'from',
        param: 'renamed.from',
        label: () => t('原名称', 'Present name'),
        options: calendar.resources.map(name => [name, () => name]),
      },
      {
        name: 'to',
        param: 'resources',
        label: () => t('新名称', 'New name'),
        isRequired: true,
        isVerbatim: true,
        maxLength: 20,
      },
    ],
    submit({ from, to }) {
      const rename = item => ({ ...item, resources: item.resources?.map(name => (name === from ? to : name)) })
      const details = allDetails(calendar).map(one => (one.name === from ? { ...one, name: to } : one))
      return save({
        ...rename(calendar),
        services: calendar.services.map(rename),
        resource_details: details,
        renamed: { from, to },
      })
    },
  })

const seatsField = (path, seats) => ({
  name: 'seats',
  param: `${path}.seats`,
  label: () => t('名额', 'Seats'),
  hint: () => t('同一时间可以预约的人数。', 'How many can book it at a time.'),
  value: `${seats}`,
  isRequired: true,
})

function editDetails(calendar, save, old) {
  const others = allDetails(calendar).filter(one => one.name !== old.name)
  const path = `resource_details.${others.length}]`
  const hasOwn = values => values.week === 'own'
  openCrmForm({
    title: () => old.name,
    effect: () =>
      t(
        '名额多于 1 个时，只接指定了它的项目。已有的预约不会被取消。',
        'With several seats, it gives only the services that name it. No appointment is cancelled.',
      ),
    fields: [
      seatsField(path, old.seats),
      {
        name: 'week',
        label: () => t('可约时间', 'Hours'),
        value: old.hours ? 'own' : 'store',
        options: [
          ['store', () => t('同门店', 'As the store')],
          ['own', () => t('单独设置', 'Its own')],
        ],
      },
      ...weekFields(old.hours ?? calendar.hours, `${path}.hours`, { isShown: hasOwn }),
    ],
    async submit(values) {
      const hours = hasOwn(values) ? readWeek(values) : undefined
      const details = { name: old.name, seats: readAmount(values.seats, 'count'), hours }
      await save({ ...calendar, resource_details: [...others, details] })
    },
  })
}

/* The length of the lessons of a week. The server refuses a span that is malformed. */
function lessonMinutes(hours) {
  const minuteOf = time => time.slice(0, 2) * 60 + Number(time.slice(3))
  const lengths = Object.values(hours).flatMap(spans =>
    spans.map(span => minuteOf(span.slice(6)) - minuteOf(span.slice(0, 5))),
  )
  if (new Set(lengths).size !== 1 || !(lengths[0] >= 5))
    throw mistake(
      '请填写上课时间，如 19:00-20:00；每节课须一样长。',
      'Enter the lessons, such as 19:00-20:00. All must be equally long.',
    )
  return lengths[0]
}

/* A class is a resource with seats, and a service that is as long as each span of its hours. */
function addClass(calendar, save) {
  const path = `resource_details.${allDetails(calendar).length}]`
  const hint = () => t('如 19:00-20:00；留空为无课。', 'Such as 19:00-20:00. Empty: no lesson.')
  openCrmForm({
    title: () => t('添加团课', 'Add a class'),
    effect: () => t('每周按这些时间开课，会员可以立即预约。', 'It is held each week. Members can book it at once.'),
    fields: [
      {
        name: 'name',
        param: 'resources',
        label: () => t('名称', 'Name'),
        isRequired: true,
        isVerbatim: true,
        maxLength: 20,
      },
      seatsField(path, 12),
      ...weekFields({}, `${path}.hours`, { hint }),
    ],
    async submit({ name, ...values }) {
      const [hours, seats] = [readWeek(values), readAmount(values.seats, 'count')]
      if (seats < 2) throw mistake('团课至少要有 2 个名额。', 'A class has at least 2 seats.')
      await save({
        ...calendar,
        resources: [...calendar.resources, name],
        resource_details: [...allDetails(calendar), { name, seats, hours }],
        services: [...calendar.services, { name, minutes: lessonMinutes(hours), resources: [name] }],
      })
    },
  })
}

function Resources({ calendar, save }) {
  const actions = row => [[t('名额和时间', 'Seats and hours'), () => editDetails(calendar, save, row)]]
  const hours = row => (row.hours ? weekInWords(row.hours) : t('同门店', 'As the store'))
  return section(
    t('每周安排和团课', 'Own hours and classes'),
    [may('propose') && [t('添加团课', 'Add a class'), () => addClass(calendar, save)]],
    html`<${DataTable}
      id=${row => row.name}
      rows=${calendar.resources.map(name => detailsOf(calendar, name))}
      columns=${[
        column(t('员工或房间', 'Employee or room'), 'text', row => row.name),
        column(t('名额', 'Seats'), 'count', row => row.seats),
        column(t('可约时间', 'Hours'), 'text', hours, { ...MINOR, show: row => freeText(hours(row)) }),
        ...(may('propose') ? [actionsColumn(row => row.name, actions)] : []),
      ]}
      empty=${t('还没有员工或房间。', 'No employees or rooms yet.')}
    />`,
  )
}

function editService(calendar, save, old) {
  const at = old ? calendar.services.indexOf(old) : calendar.services.length
  const field = (name, label, more) => ({ name, label, param: `services.${at}].${name}`, value: old?.[name], ...more })
  openCrmForm({
    title: () => t('预约项目', 'Service'),
    effect: () => t('会员可以立即预约。已有的预约不变。', 'Members can book it at once. No appointment changes.'),
    fields: [
      field('name', () => t('名称', 'Name'), { isRequired: true, isVerbatim: true, maxLength: 20 }),
      field('name_en', () => t('英文名称（选填）', 'English name (optional)'), { maxLength: 60 }),
      field('minutes', () => t('时长（分钟）', 'Minutes'), { value: `${old?.minutes ?? 60}`, isRequired: true }),
      field('sku', () => t('商品编码（选填）', 'SKU (optional)'), {
        hint: () =>
          t('前台开单时带入的商品；不填则用同名商品。', 'What the counter charges. Empty: the article of this name.'),
        maxLength: 64,
      }),
      field('resources', () => t('仅限以下员工或房间（不选为不限）', 'Only these (none: any)'), {
        options: calendar.resources.map(name => [name, () => name]),
        isMultiple: true,
      }),
    ],
    async submit({ name, name_en: english, minutes, sku, resources }) {
      const services = [...calendar.services]
      services[at] = {
        name,
        name_en: english || undefined,
        sku: sku || undefined,
        minutes: readAmount(minutes, 'count'),
        resources: resources.length > 0 ? resources : undefined,
      }
      await save({ ...calendar, services })
    },
  })
}

const removeService = (calendar, save, old) =>
  openCrmForm({
    title: () => t(`删除项目“${old.name}”`, `Remove the service “${old.name}”`),
    effect: () => t('已有的预约不会被取消。', 'Its appointments stay booked.'),
    submit: () => save({ ...calendar, services: calendar.services.filter(service => service !== old) }),
  })

function Hours({ calendar }) {
  const facts = [
    [t('员工或房间', 'Employees or rooms'), calendar.resources],
    ...WEEKDAYS.map(([day, names]) => [t(...names), calendar.hours[day]]),
    [t('休息日期', 'Closed dates'), calendar.closed],
    [t('可提前天数', 'Days ahead'), [`${calendar.days_ahead ?? DAYS_AHEAD}`, ...tierDays(calendar)]],
  ]
  return html`<dl class="facts wide">
    ${facts.map(([name, list]) => html`<dt>${name}</dt><dd>${listInWords(list ?? []) || '—'}</dd>`)}
  </dl>`
}

export function Calendar({ calendar, save }) {
  const actions = row => [
    [t('修改', 'Edit'), () => editService(calendar, save, row)],
    [t('删除', 'Remove'), () => removeService(calendar, save, row)],
  ]
  const services = html`<${DataTable}
    id=${row => row.name}
    rows=${calendar.services}
    columns=${[
      column(t('项目', 'Service'), 'text', row => t(row.name, row.name_en ?? row.name)),
      column(t('分钟', 'Minutes'), 'count', row => row.minutes),
      column(
        t('员工或房间', 'Employees or rooms'),
        'text',
        row => listInWords(row.resources ?? calendar.resources.filter(name => detailsOf(calendar, name).seats === 1)),
        MINOR,
      ),
      ...(may('propose') ? [actionsColumn(row => row.name, actions)] : []),
    ]}
    empty=${t('还没有项目，会员不能预约这家门店。', 'No services yet, so members cannot book this store.')}
  />`
  const editing = may('propose') && [t('修改时间', 'Edit hours'), () => editHours(calendar, save)]
  const canRename = may('propose') && calendar.resources.length > 0
  const renaming = canRename && [t('改名', 'Rename'), () => renameResource(calendar, save)]
  const hours = html`<${Hours} calendar=${calendar} />`
  const adding = may('propose') && [t('添加项目', 'Add a service'), () => editService(calendar, save)]
  return html`<div class="columns even">
    ${section(t('员工、房间和营业时间', 'Resources and hours'), [editing, renaming], hours)}
    ${section(t('预约项目', 'Services'), [adding], services)}
  </div>
  <${Resources} calendar=${calendar} save=${save} />`
}
