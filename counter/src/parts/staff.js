// Chooses the employee who is credited with a line or an order.
import { session, staffName } from '../session.js'
import { html, t } from '../shared.js'
import { ask } from './dialog.js'

/* A store with one employee has nobody to choose from. */
export const hasColleagues = () => session.value.staff.length > 1

/* Resolves to `{staff, isForAll}`, or to undefined if the cashier goes back. `staff` is undefined for nobody. */
export function askStaff({ what, chosen }) {
  function body(form, answer) {
    const choice = (staff, text) =>
      html`<button
        type="button"
        aria-pressed=${staff === chosen}
        onClick=${() => answer({ staff, isForAll: form.isForAll })}
      >
        ${text}
      </button>`
    const toggle = () => (form.isForAll = !form.isForAll)
    return html`<div class="stack">
      <div class="choices credited">
        ${session.value.staff.map(one => choice(one.staff, one.name))}
        ${choice(undefined, t('不指定', 'Nobody'))}
      </div>
      <div class="choices">
        <button type="button" role="checkbox" aria-checked=${form.isForAll} onClick=${toggle}>
          ${t('用于整单', 'For the whole order')}
        </button>
      </div>
    </div>`
  }
  return ask({ title: () => t(`业绩归属：${what}`, `Credit for ${what}`), fields: { isForAll: false }, body })
}

/* Shows who is credited with `what`. With `choose` it is a button. */
export function StaffChip({ staff, what, choose }) {
  if (!choose) return staff && html`<span class="credit named">${staffName(staff)}</span>`
  const text = staff ? staffName(staff) : t('+ 员工', '+ Staff')
  const kind = ['credit', { named: staff }]
  return html`<button type="button" class=${kind} aria-label=${`${text}: ${what}`} onClick=${choose}>${text}</button>`
}
