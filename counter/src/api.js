// The client of the host's API. A failed call throws a refusal, `{code, message: {zh, en}, ...}`.
import { readJson, ref, said, t } from './shared.js'

/* For these calls, the host may wait up to 10 s for HQ. */
const ASKS_HQ = /^\/(accounts|cards|coupons|hq-calls|refund-quotes)\b/
const timeoutOf = path => (ASKS_HQ.test(path) ? 14_000 : 4000)

/* A refusal that the page makes itself. */
export const mistake = (zh, en, code = 'bad_value') => ({ code, message: { zh, en } })

/* True once the session has said that the agent is reached through the Internet. */
export const isHosted = ref(false)

const UNREACHABLE = mistake(
  '连不上门店主机。请检查主机的电源和网络。',
  "The store's host does not answer. Check its power and the network.",
  'unreachable',
)

const NO_INTERNET = mistake(
  '连不上云端。请检查网络，或改用手机热点。',
  "The cloud does not answer. Check the Internet, or use a phone's hotspot.",
  'unreachable',
)

/* True if the last call got no answer. */
export const isHostDown = ref(false)

/* The last refusal which said that this browser is not paired, or that nobody is signed in. */
export const lockout = ref(null)

const isLockout = ({ code, param }) => ['unauthorized', 'sign_in_required', 'staff_disabled'].includes(code) && !param

/* crypto.randomUUID() exists only on HTTPS and on the machine itself. */
export const randomId = () =>
  Array.from(crypto.getRandomValues(new Uint8Array(12)), n => n.toString(16).padStart(2, '0')).join('')

/* Returns the answer. A call with `isPoll` does not keep the employee signed in. `key` is its `Idempotency-Key`. An
 * order has none, because the host would repeat a refusal under it (CT1). */
export async function request(method, path, body, { isPoll = false, timeoutMs = timeoutOf(path), key } = {}) {
  const response = await fetch('/v1' + path, {
    method,
    headers: {
      'Trib-Console': isPoll ? 'refresh' : '1',
      ...(body && { 'Content-Type': 'application/json' }),
      ...(key && { 'Idempotency-Key': key }),
    },
    body: body && JSON.stringify(body),
    signal: AbortSignal.timeout(timeoutMs),
  }).catch(() => null)
  const answer = response && (await readJson(response).catch(() => null))
  isHostDown.value = !(response?.ok ? answer : answer?.error)
  if (isHostDown.value) throw isHosted.value ? NO_INTERNET : UNREACHABLE
  if (response.ok) return answer
  throw answer.error
}

/* The same for calls that need a signed-in employee. The page locks itself if there is none. */
export async function call(...parts) {
  try {
    return await request(...parts)
  } catch (error) {
    if (isLockout(error)) lockout.value = error
    throw error
  }
}

/* Makes a call of HQ's API that admits counters. A write needs a `key`, which must be the same in each of its tries. */
export const callHq = (method, path, body, key) => call('POST', '/hq-calls', { method, path: '/v1' + path, body, key })

/* For `catch`: returns a refusal, but lets a fault of the page reach the browser's log. */
export function refusal(error) {
  if (error instanceof Error) throw error
  return error
}

/* The host's times have the store's offset, so the device's clock and zone play no part. */
export const clock = time => time.slice(11, 16)

const FIELD_CODES = ['bad_value', 'missing_field', 'unknown_field']

const asSentence = text => `${text[0].toUpperCase()}${text.slice(1)}.`

/* Only a wrong field needs its detail. The messages of other errors are written for the cashier. */
export function errorInWords(error) {
  const { code, param, message, tries_left: tries, locked_until: until } = error
  if (until)
    return t(
      `密码输错次数过多，已锁定至 ${clock(until)}。店长可以重设密码。`,
      `Too many wrong PINs. It is locked until ${clock(until)}. A manager can set a new one.`,
    )
  if (tries) return t(`密码错误，还可以试 ${tries} 次。`, `Wrong PIN. Tries left: ${tries}.`)
  if (code === 'transfer_refused') return t(`无法转卡：${error.detail_zh}。`, `No transfer: ${error.detail}.`)
  if (!param || !error.detail || !FIELD_CODES.includes(code)) return said(message)
  // A detail that says what a field must be needs that field's name. Any other is the reason for a refusal.
  if (code === 'bad_value' && !/^(must|is|has|does) /.test(error.detail))
    return t(`${error.detail_zh}。`, asSentence(error.detail))
  return said(message) + t(`（${param}：${error.detail_zh}）`, ` (${param}: ${error.detail})`)
}
