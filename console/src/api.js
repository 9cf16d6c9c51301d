// The client of the server's API, which is JSON under `/v1/`. A failed call throws
// `{code, message: {zh, en}, trace_id?}`.
import { onUnmounted, reactive, readJson, ref, watch } from './libraries.js'

export const REFRESH_MS = 60_000
const COMPUTING_MS = 2000
const UNREACHABLE = {
  code: 'unreachable',
  message: { zh: '无法连接服务器，请检查网络。', en: 'The server cannot be reached. Check the network.' },
}
const UNKNOWN = {
  code: 'outcome_unknown',
  message: {
    zh: '上一次提交被中断，可能已经生效。请刷新页面查看；确实没有生效时再重新提交。',
    en:
      'The last attempt was interrupted and may have succeeded. ' +
      'Reload the page to check, and submit again only if it did not.',
  },
}
const BAD_PATH = {
  code: 'bad_path',
  message: { zh: '编号无效，请求未发送。', en: 'The ID is invalid, so nothing was sent.' },
}

/* True while the server does not accept the session. The page keeps its state and asks for the password. */
export const isLocked = ref(false)

const unlocked = () =>
  new Promise(resolve => {
    const stop = watch(isLocked, locked => locked || (stop(), resolve()))
  })

/* crypto.randomUUID() exists only on HTTPS and on the machine itself. */
export const newKey = () => Array.from(crypto.getRandomValues(new Uint32Array(4)), n => n.toString(16)).join('-')

/* The idempotency keys of changes that got no answer. If the user sends the same change again, it has the same key,
 * so the server does not apply it twice. */
const unanswered = new Map()

/* Paths contain ids from trib-crm, which may lie (CR1). A browser or a proxy would resolve an id such as
 * `../../proposals/12/approve#` to another call. Browsers also drop tabs and line breaks. */
const isMisleading = path => /[#\\\t\n\r]|^[^?]*(\/|%2f)(\.|%2e){1,2}(\/|%2f|\?|$)/i.test(path)

/* Returns the JSON of a successful answer, or with `isFile` its blob. The server accepts the cookie only together with
 * the header `Trib-Console`. */
async function call(method, path, body, { isRefresh = false, isFile = false } = {}) {
  if (isMisleading(path)) throw BAD_PATH
  const text = body && JSON.stringify(body)
  const headers = { 'Trib-Console': isRefresh ? 'refresh' : 'click' }
  if (text) headers['Content-Type'] = 'application/json'
  // A dry run changes nothing. With a key, the server would answer each retry of a failed one with `outcome_unknown`.
  if (text && !body.dry_run) {
    if (!unanswered.has(path + text)) unanswered.set(path + text, newKey())
    headers['Idempotency-Key'] = unanswered.get(path + text)
  }
  const response = await fetch('/v1' + path, { method, headers, body: text }).catch(() => null)
  const hasFile = isFile && response?.status === 200 // 202 has a proposal
  const answer = response && (await (hasFile ? response.blob() : readJson(response)).catch(() => null))
  const isUnknown = answer?.error?.code === 'outcome_unknown'
  // If the answer is not settled, this attempt or an earlier one may have been applied, so the key must be kept.
  const isSettled = answer && !isUnknown && response.status !== 401 && response.status < 500
  if (isSettled || path === '/session') unanswered.delete(path + text)
  // A replica or an earlier run has computed the figures. `as_of` is their time.
  if (answer?.as_of && response.headers.has('Trib-As-Of')) answer.isDelayed = true
  if (answer && response.ok) return answer
  if (response?.status === 401 && !path.startsWith('/session') && path !== '/invitation') {
    isLocked.value = true
    await unlocked()
    return call(method, path, body, { isFile })
  }
  throw isUnknown ? UNKNOWN : (answer?.error ?? UNREACHABLE)
}

export const get = (path, options) => call('GET', path, undefined, options)
export const post = (path, body, options) => call('POST', path, body, options)
export const remove = path => call('DELETE', path)

/* A list with its first `n` pages. `path` has a question mark. */
export async function getPages(path, n, options) {
  const list = await get(path, options)
  for (let read = 1; read < n && list.next; read++) {
    const page = await get(`${path}&cursor=${encodeURIComponent(list.next)}`, options)
    Object.assign(list, { items: list.items.concat(page.items), next: page.next })
  }
  return list
}

export const getAll = (path, options) => getPages(path, Infinity, options)

/* What a screen shows: {data, error, reload}, asked for again each minute while the screen is open.
 *
 * `source` is a path, or a function that gets the options of get() and gives a promise of the data.
 * After a failure the old data stays, with its old time; the screen says so.
 * What `isCostly` for the database is asked for again only after a failure, or while it is pending.
 * While `isPending(data)` holds, the server is about to know more, and is asked again within seconds. */
export function load(source, { isCostly = false, isPending = () => false } = {}) {
  const state = reactive({ data: null, error: null, reload: () => read({}) })
  let newest = 0
  let isReading = false
  let isDue = false
  let isClosed = false
  let poll

  async function read(options) {
    const mine = ++newest
    isReading = true
    isDue = false
    try {
      const data = await (typeof source === 'string' ? get(source, options) : source(options))
      if (mine === newest) Object.assign(state, { data, error: null })
      if (isPending(data)) refreshSoon()
    } catch (error) {
      if (error instanceof Error) throw error // a mistake of ours, not an answer
      if (mine === newest) state.error = error
      clearTimeout(poll)
      if (error.code === 'report_computing') refreshSoon()
    } finally {
      if (mine === newest) isReading = false
    }
    if (isDue) refresh()
  }

  /* A refresh waits until the pending answer has arrived. Otherwise it would add to the load of a slow server. */
  function refresh() {
    isDue = isReading
    const isFinal = isCostly && !state.error && !(state.data && isPending(state.data))
    if (!isReading && !document.hidden && !isLocked.value && !isFinal) read({ isRefresh: true })
  }

  function refreshSoon() {
    clearTimeout(poll)
    poll = setTimeout(() => isClosed || refresh(), COMPUTING_MS)
  }

  const timer = setInterval(refresh, REFRESH_MS)
  document.addEventListener('visibilitychange', refresh)
  onUnmounted(() => {
    isDue = false
    isClosed = true
    clearInterval(timer)
    document.removeEventListener('visibilitychange', refresh)
  })
  read({})
  return state
}
