// Keeps the store, its staff, who is signed in at this lane, and the host's health. The host checks each right again.
import { isHosted, lockout, mistake, refusal, request } from './api.js'
import { computed, ref, watch } from './shared.js'

const DISABLED = mistake(
  '该员工已被停用，请换人登录。',
  'This employee was disabled. Someone else must sign in.',
  'staff_disabled',
)

/* The answer of `GET /v1/session`. It is undefined until the host has answered, and null if the browser is unpaired. */
export const session = ref(undefined)
export const health = ref(null)
export const employee = computed(() => session.value?.employee ?? null)

/* The rights with which an employee serves customers. */
export const SERVING = ['sell', 'top_up', 'refund', 'manage']

export const may = right => employee.value?.rights.includes(right) ?? false

/* A till's operator, or an employee who was disabled, has only a number. */
export const staffName = staff => session.value.staff.find(one => one.staff === staff)?.name ?? staff

export const isOffline = () => Boolean(health.value?.unreachable)

/* The host's time in milliseconds, as of its last answer. */
export const hostTime = () => Date.parse(health.value.clock.at)

/* Counts this page's changes of the session, so that an answer from before one of them is ignored. */
let changes = 0

watch(
  lockout,
  error => {
    if (!error) return
    changes++
    if (error.code === 'unauthorized') session.value = null
    else if (session.value) session.value.employee = null
  },
  { flush: 'sync' },
)

export async function readSession() {
  const before = changes
  try {
    const answers = await Promise.all(
      ['/session', '/health'].map(path => request('GET', path, undefined, { isPoll: true })),
    )
    if (before !== changes) return
    const isGone = employee.value && !answers[0].staff.some(one => one.staff === employee.value.staff)
    if (isGone) lockout.value = DISABLED
    health.value = answers[1]
    isHosted.value = answers[0].is_hosted
    if (JSON.stringify(answers[0]) !== JSON.stringify(session.value)) session.value = answers[0]
  } catch (error) {
    if (refusal(error).code === 'unauthorized' && before === changes) session.value = null
  }
}

/* Takes over the host's answer about a shift, if that is this lane's. */
export function noteShift(shift) {
  if (shift.lane !== session.value?.lane) return
  const isOpenOne = shift.shift === session.value.shift?.shift // a recount is of an earlier shift
  changes++
  Object.assign(
    session.value,
    shift.state === 'open' ? { shift } : { shift: isOpenOne ? null : session.value.shift, last_shift: shift },
  )
}

/* Makes a call that is answered with the session. */
async function change(method, body) {
  const answer = await request(method, '/session', body)
  changes++
  lockout.value = null
  session.value = answer
}

export const signIn = (staff, pin) => change('POST', { staff, pin })

export const signOut = () => change('DELETE')

/* `pin` goes only with a manager's code, which also signs the manager in. */
export async function pair(code, pin) {
  await request('POST', '/pair', { code, pin })
  changes++
  lockout.value = null
  session.value ??= undefined
  await readSession()
}
