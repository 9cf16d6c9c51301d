// Chooses the employees who are credited with a line or an order.
import { session, staffName } from '../session.js'
import { html, t } from '../shared.js'
import { ask } from './dialog.js'

const SECOND_PERCENTS = [50, 40, 30, 20, 10]

/* A store with one employee has nobody to choose from. */
export const hasColleagues = () => session.value.staff.length > 1

/* The fields of a line or an order that say whom it credits, as the tills' API has them. */
export const creditOf = ({ staff, second_staff, second_percent }) => ({ staff, second_staff, second_percent })

/* A text that is equal for equal credits. */
export const creditKey = item => Object.values(creditOf(item)).join(' ')

export const creditedStaff = item => [item.staff, item.second_staff].filter(Boolean)

/* For the customer, who need not know the shares. */
export const creditedNames = item => creditedStaff(item).map(staffName).join(t('、', ', '))

function shares(item) {
  const { staff, second_staff: second, second_percent: percent } = item
  if (!second) return creditedStaff(item).map(staffName)
  return [`${staffName(staff)} ${100 - percent}%`, `${staffName(second)} ${percent}%`]
}

export const creditInWords = item => shares(item).join(' + ')

const Tick = ({ form, name, text }) =>
  html`<button type="button" role="checkbox" aria-checked=${form[name]} onClick=${() => (form[name] = !form[name])}>
    ${text}
  </button>`

function Ratios({ form }) {
  const hint = form.first
    ? t(`请选第二位员工（${form.percent}%）。`, `Choose the second employee (${form.percent}%).`)
    : t(`请选第一位员工（${100 - form.percent}%）。`, `Choose the first employee (${100 - form.percent}%).`)
  const ratio = percent =>
    html`<button type="button" aria-pressed=${form.percent === percent} onClick=${() => (form.percent = percent)}>
      ${`${(100 - percent) / 10}:${percent / 10}`}
    </button>`
  return html`<div class="stack">
    <div class="choices ratios">${SECOND_PERCENTS.map(ratio)}</div>
    <p class="hint" role="status">${hint}</p>
  </div>`
}

/* Resolves to `{credit, isForAll}`, or to undefined if the cashier goes back. `chosen` has the present credit. */
export function askStaff({ what, chosen }) {
  function body(form, answer) {
    const finish = credit => answer({ credit: creditOf(credit), isForAll: form.isForAll })
    function choose(staff) {
      if (!form.isShared || !staff) finish({ staff })
      else if (!form.first) form.first = staff
      else if (form.first === staff) form.first = null
      else finish({ staff: form.first, second_staff: staff, second_percent: form.percent })
    }
    const pressed = form.isShared ? form.first : chosen.staff
    const choice = (staff, text) =>
      html`<button type="button" aria-pressed=${staff === pressed} onClick=${() => choose(staff)}>${text}</button>`
    return html`<div class="stack">
      <div class="choices credited">
        ${session.value.staff.map(one => choice(one.staff, one.name))}
        ${choice(undefined, t('不指定', 'Nobody'))}
      </div>
      <div class="choices">
        <${Tick} form=${form} name="isShared" text=${t('两人分业绩', 'Shared by two')} />
        <${Tick} form=${form} name="isForAll" text=${t('用于整单', 'For the whole order')} />
      </div>
      ${form.isShared && html`<${Ratios} form=${form} />`}
    </div>`
  }
  const fields = {
    isForAll: false,
    isShared: Boolean(chosen.second_staff),
    first: null,
    percent: chosen.second_percent ?? 50,
  }
  return ask({ title: () => t(`业绩归属：${what}`, `Credit for ${what}`), fields, body })
}

/* Shows who is credited with the item, whose name is `what`. With `choose` it is a button. */
export function StaffChip({ item, what, choose }) {
  const rows = item.staff ? shares(item) : [t('+ 员工', '+ Staff')]
  const kind = ['credit', { named: item.staff, shared: item.second_staff }]
  if (!choose) return item.staff && html`<span class=${kind}>${rows.join('\n')}</span>`
  return html`<button type="button" class=${kind} aria-label=${`${rows.join(' ')}: ${what}`} onClick=${choose}>
    ${rows.join('\n')}
  </button>`
}
