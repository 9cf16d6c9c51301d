// Pauses and extends the shown member's memberships and packages, and ends a pause early. HQ decides each change.
import { mistake } from '../api.js'
import { Button, Field } from '../parts/controls.js'
import { warning } from '../parts/notice.js'
import { canPrint, printSlip } from '../print/print.js'
import { health } from '../session.js'
import { html, t } from '../shared.js'
import { cardName, change, createChange } from './card-changes.js'
import { activeCards, shown } from './member.js'

const MAX_DAYS = 366
const DAY_MS = 86400000

const today = () => health.value.business_day
const isDay = text => /^\d{4}-\d\d-\d\d$/.test(text)

function unfinished({ memberships = [], packages = [] } = shown.member) {
  return [...memberships, ...packages].filter(one => one.last_day && one.last_day >= today())
}

/* The periods of one tier are paused together. */
function targets() {
  const all = unfinished()
  const firsts = all.filter(one => one.lot || one === all.find(other => other.tier === one.tier))
  return firsts.length > 1 ? [{}, ...firsts] : firsts
}

const startingToday = () => unfinished().filter(one => one.first_day === today())

const Targets = ({ form }) => html`<div class="choices">
  ${form.targets.map(
    ({ name }, i) => html`<button type="button" aria-pressed=${form.chosen === i} onClick=${() => (form.chosen = i)}>
      ${name ?? t('全部', 'All')}
    </button>`,
  )}
</div>`

const Days = ({ form, label }) => html`<${Field} form=${form} name="days" kind="" inputmode="numeric" label=${label} />`
const Day = ({ form, label }) => html`<${Field} form=${form} name="day" kind="" type="date" label=${label} />`

/* Undefined if the field has no valid number. */
function daysOf(form) {
  const days = Number(form.days.normalize('NFKC'))
  return Number.isInteger(days) && days >= 1 && days <= MAX_DAYS ? days : undefined
}

function takeDays(form) {
  if (!daysOf(form)) throw mistake('天数须为 1 至 366 的整数。', 'Enter 1 to 366 days.')
  return daysOf(form)
}

function takeDay(form) {
  if (!isDay(form.day)) throw mistake('请选择日期。', 'Choose a day.')
  return form.day
}

const kindOf = ({ free }) => (free ? t('免费延期', 'Extension') : t('暂停', 'Pause'))
const rangeOf = one => (one.free ? `${one.first_day} · +${one.days}` : `${one.first_day} ~ ${one.last_day}`)

function namesOf({ tiers, lots }, member) {
  const all = unfinished(member)
  const moved = [...tiers.map(tier => all.find(one => one.tier === tier)), ...all.filter(one => lots.includes(one.lot))]
  return moved.flatMap(one => one?.name ?? []).join(t('、', ', '))
}

const joined = (...parts) => parts.filter(Boolean).join(' · ')
const lengthOf = ({ days }) => t(`${days} 天`, days === 1 ? '1 day' : `${days} days`)

function printDays(title, member) {
  const rows = [
    [t('会员卡', 'Card'), cardName(activeCards(member)[0] ?? '')],
    ...(member.pauses ?? []).flatMap(one => [
      [joined(kindOf(one), namesOf(one, member))],
      [rangeOf(one), '', 'indented'],
    ]),
    null,
    ...unfinished(member).map(one => [one.name, t(`至 ${one.last_day}`, `until ${one.last_day}`)]),
  ]
  printSlip({ title, rows })
}

/* `request(form)` returns the days for the call. */
function changeDays(action, { title, choices = targets(), day = today(), body, hint, request }) {
  const submit = createChange(action)
  const { account } = shown.member
  return change({
    title,
    action: () => t('确认', 'Confirm'),
    fields: { targets: choices, chosen: 0, day, days: '' },
    body: form => html`<div class="stack">
      <${Targets} form=${form} />
      ${body(form)}
      <p class="hint">${hint()}</p>
    </div>`,
    async submit(form) {
      const { tier, lot } = choices[form.chosen] ?? {}
      const answer = await submit({ account, tier, lot, ...request(form) })
      if (canPrint() && answer.account) printDays(title(), answer.account)
      return answer
    },
  })
}

function BackOn({ form }) {
  if (!isDay(form.day) || !daysOf(form)) return null
  const day = new Date(Date.parse(form.day) + daysOf(form) * DAY_MS).toISOString().slice(0, 10)
  return html`<b>${t(`${day} 恢复使用`, `Back on ${day}`)}</b>`
}

const pause = title =>
  changeDays('pause', {
    title,
    body: form => [
      html`<${Days} form=${form} label=${t('暂停天数', 'Days')} />`,
      html`<${Day} form=${form} label=${t('开始日期', 'First day')} />`,
      html`<${BackOn} form=${form} />`,
    ],
    hint: () =>
      t('暂停期间不能使用，有效期按天数顺延。', 'It cannot be used meanwhile. Its last day moves by as many days.'),
    request: form => ({ days: takeDays(form), first_day: takeDay(form) }),
  })

const startLater = title =>
  changeDays('pause', {
    title,
    choices: startingToday(),
    day: '',
    body: form => html`<${Day} form=${form} label=${t('开卡日期', 'Starts on')} />`,
    hint: () =>
      t(
        '开卡前不计天数。顾客提前来，可以提前结束暂停。',
        'No day counts until then. If they come sooner, end the pause.',
      ),
    request(form) {
      const days = (Date.parse(takeDay(form)) - Date.parse(today())) / DAY_MS
      if (days < 1 || days > MAX_DAYS)
        throw mistake('开卡日期须在明天至一年之内。', 'Choose a day from tomorrow on, within a year.')
      return { first_day: today(), days }
    },
  })

const extend = title =>
  changeDays('extend', {
    title,
    body: form => html`<${Days} form=${form} label=${t('赠送天数', 'Free days')} />`,
    hint: () =>
      t('照常使用，有效期顺延。计入本店每日的延期限额。', "It stays usable. This counts against the store's quota."),
    request: form => ({ days: takeDays(form) }),
  })

const end = (title, one) =>
  changeDays('resume', {
    title,
    choices: [],
    body: () => html`<b>${joined(kindOf(one), namesOf(one), rangeOf(one))}</b>`,
    hint: () =>
      one.free
        ? t('办理当天撤回则全部取消，之后每过一天保留一天。', 'One free day stays for each day since it was given.')
        : t(
            '从今天起恢复计算天数，有效期只顺延已经过去的那几天。',
            'Days count again from today. The last day moves only by those that are over.',
          ),
    request: () => ({ first_day: one.first_day, last_day: one.last_day, days: one.free ? one.days : undefined }),
  })

const button = (text, act, one) => html`<${Button} text=${text()} act=${warning(() => act(text, one))} />`

const row = one => html`<li>
  <p>
    <span>
      <b>${joined(kindOf(one), lengthOf(one), namesOf(one))}</b>
      <small>${rangeOf(one)}</small>
    </span>
    ${button(() => (one.free || one.first_day > today() ? t('撤销', 'Withdraw') : t('提前结束', 'End early')), end, one)}
  </p>
</li>`

export const Pauses = () =>
  unfinished().length > 0 && [
    shown.member.pauses && html`<ul class="rows pauses">${shown.member.pauses.map(row)}</ul>`,
    html`<div class="choices">
      ${button(() => t('请假暂停', 'Pause'), pause)}
      ${startingToday().length > 0 && button(() => t('延后开卡', 'Start later'), startLater)}
      ${button(() => t('延期', 'Extend'), extend)}
    </div>`,
  ]
