// A store's opening hours in its form and among its settings. The API has them as 14 numbers: the opening and the
// closing minute of each day from Monday to Sunday.
import { t } from '../language.js'
import { timeOfDay } from '../format.js'
import { mistake } from '../parts/form.js'

const DAY = 1440
const DAYS = [
  ['周一', 'Monday'],
  ['周二', 'Tuesday'],
  ['周三', 'Wednesday'],
  ['周四', 'Thursday'],
  ['周五', 'Friday'],
  ['周六', 'Saturday'],
  ['周日', 'Sunday'],
]
const RANGE = /^([01]?\d|2[0-3]):([0-5]\d) ?[-–—~至] ?([01]?\d|2[0-3]|24(?=:00)):([0-5]\d)$/

/* Empty for a day on which the store is closed. */
function rangeOf(hours, day) {
  const [opening, closing] = hours?.slice(2 * day) ?? []
  if (opening === closing) return ''
  return `${timeOfDay(opening)}-${timeOfDay(closing > DAY ? closing - DAY : closing)}`
}

const isDaily = hours => !hours || (hours[0] !== hours[1] && hours.every((minute, i) => minute === hours[i % 2]))

export function hoursInWords(hours) {
  if (isDaily(hours)) return rangeOf(hours, 0) || '—'
  return DAYS.map((name, day) => `${t(...name)} ${rangeOf(hours, day) || t('休息', 'closed')}`).join(t('，', ', '))
}

export const hoursFields = ({ hours }) => [
  {
    name: 'hours_kind',
    label: () => t('每周安排', 'Opening days'),
    value: isDaily(hours) ? 'daily' : 'by_day',
    options: [
      ['daily', () => t('每天相同', 'The same hours each day')],
      ['by_day', () => t('按星期分别设置', 'Hours for each day of the week')],
    ],
    hint: values => (values.hours_kind === 'daily' ? '' : t('休息日请留空。', 'Leave a closed day empty.')),
  },
  {
    name: 'hours',
    label: () => t('营业时间（选填）', 'Opening hours (optional)'),
    value: rangeOf(hours, 0),
    isShown: values => values.hours_kind === 'daily',
    hint: () =>
      t('例如 07:00-22:00；营业到次日可写 18:00-02:00。', 'Such as 07:00-22:00, or 18:00-02:00 past midnight.'),
  },
  ...DAYS.map((name, day) => ({
    name: 'hours_' + day,
    label: () => t(...name),
    value: rangeOf(hours, day),
    isShown: values => values.hours_kind === 'by_day',
  })),
]

/* A closing that is not after its opening is on the next day. */
function readRange(text) {
  if (text === '') return [0, 0]
  const found = RANGE.exec(text)
  if (!found)
    throw mistake(`无法识别营业时间“${text}”，请写成 07:00-22:00 的形式。`, `Write the hours “${text}” as 07:00-22:00.`)
  const [opening, closing] = [1, 3].map(i => 60 * found[i] + Number(found[i + 1]))
  return [opening, closing > opening ? closing : closing + DAY]
}

/* The request's `hours`, or nothing if the user has not changed them. */
export function changedHours(values, { hours }) {
  const ranges = DAYS.map((_, day) => values.hours ?? values['hours_' + day])
  if (ranges.every((range, day) => range === rangeOf(hours, day))) return {}
  return { hours: ranges.some(Boolean) ? ranges.flatMap(readRange) : [] }
}
