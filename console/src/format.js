// Formats amounts, counts and times. Amounts are whole fen. Times are shown in the chain's time zone, never in the
// browser's.
import { language, t } from './language.js'
import { MINUS, count, money } from './numbers.js'
import { user } from './session.js'

export { count, money }

export const signed = fen => (fen > 0 ? '+' : '') + money(fen)

/* For an amount that may still grow, such as the sales of an offline store. */
export const atLeast = fen => (fen > 0 ? '≥ ' + money(fen) : t('未知', 'Unknown'))

export const percent = share => (share == null ? '—' : (100 * share).toFixed(1) + '%')

const zones = new Map()

/* An RFC 3339 time as "2026-12-18 14:32" in the chain's zone. A day stays as it is. */
export function local(time) {
  const timeZone = user.value.time_zone
  if (time.length === 10) return time
  if (!zones.has(timeZone))
    zones.set(timeZone, new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' }))
  return zones.get(timeZone).format(new Date(time))
}

export const clock = time => local(time).slice(11, 16)

/* 2026-12-18 → 12月18日 or 18 Dec */
export function day(date) {
  if (!date) return '—'
  const [, month, dayOfMonth] = local(date).slice(0, 10).split('-').map(Number)
  return t(`${month}月${dayOfMonth}日`, `${dayOfMonth} ${MONTHS[month - 1]}`)
}

export const weekday = date => WEEKDAYS[language.value][new Date(local(date).slice(0, 10)).getUTCDay()]

export const moment = time => (time ? `${day(time)} ${clock(time)}` : '—')

export function change(now, before) {
  if (!before) return '—'
  const percent = ((now - before) / before) * 100
  return (percent < 0 ? MINUS : '+') + Math.abs(percent).toFixed(1) + '%'
}

/* How long `since` was before `now`: 47 min, 5 h, 2 days */
export function lasting(since, now) {
  const minutes = Math.max(0, Math.round((Date.parse(now) - Date.parse(since)) / 60000))
  if (minutes < 60) return t(`${minutes} 分钟`, `${minutes} min`)
  if (minutes < 48 * 60) return t(`${Math.floor(minutes / 60)} 小时`, `${Math.floor(minutes / 60)} h`)
  return t(`${Math.floor(minutes / 1440)} 天`, `${Math.floor(minutes / 1440)} days`)
}

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']
const WEEKDAYS = {
  zh: [...'日一二三四五六'].map(d => '星期' + d),
  en: ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'],
}

/* 270 → 04:30 */
export const timeOfDay = minutes =>
  [Math.floor(minutes / 60), minutes % 60].map(n => String(n).padStart(2, '0')).join(':')

/* An online order's number for the handover: 18 → "W018". */
export const pickupNumber = no => 'W' + String(no).padStart(3, '0')
