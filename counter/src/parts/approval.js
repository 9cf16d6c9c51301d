// Lets a colleague approve one request for which the employee lacks a right (CT6).
import { mistake } from '../api.js'
import { session } from '../session.js'
import { RIGHTS, html, t } from '../shared.js'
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

function askApproval(right, about, error, chosen) {
  const staff = session.value.staff.filter(one => one.has_pin && one.rights.includes(right))
  if (staff.length === 0)
    throw mistake(
      '本店没有可以授权此操作的员工，请联系总部。',
      'Nobody in this store has the right to approve this. Ask HQ.',
    )
  return ask({
    title: () => t('请店长授权', 'A manager approves'),
    action: () => t('授权', 'Approve'),
    fields: { staff: chosen ?? staff[0].staff, pin: '' },
    error,
    body: form => html`<div class="stack">
      ${about && html`<p class="banner limited"><b>${about()}</b></p>`}
      <p>
        ${t(
          `此操作需要“${RIGHTS[right]()}”权限，授权仅限本次。`,
          `This needs the right “${RIGHTS[right]()}”. The approval counts only this once.`,
        )}
      </p>
      <${StaffChoices} form=${form} staff=${staff} />
      <${PinPad} form=${form} label=${t('授权人密码', "Approver's PIN")} />
    </div>`,
    submit: form => ({ staff: form.staff, pin: takePin(form) }),
  })
}

/* Calls `send(approval)`, at first without one. Throws the host's refusal if nobody approves. `about()` says
 * what is approved, so that a cashier cannot ask for one thing and send another. */
export async function withApproval(send, about) {
  let approval
  let right
  for (;;) {
    try {
      return await send(approval)
    } catch (error) {
      const isAboutApprover = approval && error.param === 'approval'
      if (error.code !== 'approval_required' && !isAboutApprover) throw error
      right = error.right ?? right
      approval = await askApproval(right, about, approval && error, isAboutApprover ? approval.staff : undefined)
      if (!approval) throw error
    }
  }
}
