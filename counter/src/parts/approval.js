// Lets a colleague approve one request for which the employee lacks a right (CT6).
import { mistake } from '../api.js'
import { may, session } from '../session.js'
import { html, t, word } from '../shared.js'
import { PinPad, ask, takePin } from './dialog.js'

/* A choice of employees for `form.staff`. */
export function StaffChoices({ form, staff }) {
  function choose(one, event) {
    form.staff = one.staff
    event.target.closest('dialog, main').querySelector('input')?.focus()
  }
  return html`<div class="choices staff">
    ${staff.map(
      one => html`<button type="button" aria-pressed=${form.staff === one.staff} onClick=${event => choose(one, event)}>
        ${one.name}
      </button>`,
    )}
  </div>`
}

/* A request has one approver, who must have all the rights that the employee lacks. */
function askApproval(rights, about, error, chosen) {
  const staff = session.value.staff.filter(one => one.has_pin && rights.every(right => one.rights.includes(right)))
  const names = () => rights.map(right => `“${word('staff_right', right)}”`).join(t('和', ' and '))
  if (staff.length === 0)
    throw mistake(
      '本店没有可以授权此操作的员工，请联系总部。',
      'Nobody in this store has the right to approve this. Ask HQ.',
    )
  return ask({
    title: () => t('请店长授权', 'A manager approves'),
    action: () => t('授权', 'Approve'),
    fields: { staff: (staff.find(one => one.staff === chosen) ?? staff[0]).staff, pin: '' },
    error,
    body: form => html`<div class="stack">
      ${about && html`<p class="banner limited"><b>${about()}</b></p>`}
      <p>
        ${t(
          `此操作需要${names()}权限，授权仅限本次。`,
          `This needs the ${rights.length > 1 ? 'rights' : 'right'} ${names()}. The approval counts only this once.`,
        )}
      </p>
      <${StaffChoices} form=${form} staff=${staff} />
      <${PinPad} form=${form} label=${t('授权人密码', "Approver's PIN")} />
    </div>`,
    submit: form => ({ staff: form.staff, pin: takePin(form) }),
  })
}

/* Calls `send(approval)`, at first without one. Throws the host's refusal if nobody approves. `about()` says
 * what is approved, so that a cashier cannot ask for one thing and send another. The host names one missing right at a
 * time, so `needs` lists those that the caller already knows of. */
export async function withApproval(send, about, needs = []) {
  const rights = new Set(needs.filter(right => !may(right)))
  let approval
  for (;;) {
    try {
      return await send(approval)
    } catch (error) {
      const isAboutApprover = approval && error.param === 'approval'
      if (error.code !== 'approval_required' && !isAboutApprover) throw error
      if (error.right) rights.add(error.right)
      approval = await askApproval([...rights], about, approval && error, isAboutApprover && approval.staff)
      if (!approval) throw error
    }
  }
}
