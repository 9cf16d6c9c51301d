// Keeps the signed-in user and their rights. The server checks each right again.
import { REFRESH_MS, get, isLocked, post, remove } from './api.js'
import { ref } from './libraries.js'
import { ADMIN } from './parts/names.js'
import { isOutdated } from './version.js'

export const user = ref(null)

/* True if the server has another version of the page. The user reloads it, because it may have unsaved input. */
export const needsReload = ref(false)

async function checkVersion() {
  needsReload.value ||= await isOutdated()
}

const hasEnded = error => ['unauthorized', 'token_ended'].includes(error.code)

/* All tabs share one cookie, so a tab that still shows another user would act in the name of whoever signed in last.
 * Such a tab is reloaded. It is locked first, because the author of a draft can cancel the reload. */
const tabs = new BroadcastChannel('session')
tabs.onmessage = ({ data: name }) => {
  if (!user.value) return
  if (name === user.value.name) return checkVersion()
  isLocked.value = true
  leave()
}

/* Not every screen refreshes itself. So this check locks the page when the session has ended, and picks up changed
 * rights. */
async function look() {
  const known = user.value
  if (!known || isLocked.value) return
  const now = await get('/session', { isRefresh: true }).catch(error => (hasEnded(error) ? null : known))
  if (user.value !== known) return // the user has signed in again meanwhile
  if (now?.name === known.name) Object.assign(known, now)
  else isLocked.value = true
}
setInterval(look, REFRESH_MS)
document.addEventListener('visibilitychange', look)

export const may = right => user.value?.rights.includes(right) ?? false

/* Whether the user sees only some regions, some stores, or the stores of one legal entity. */
export const hasScope = () => Boolean(user.value.regions || user.value.store_codes || user.value.entity)

/* The administrator is no user, and has no password, TOTP or token to change. */
export const isAdmin = () => user.value?.name === ADMIN

/* Dual approval: only a user may approve, and not their own proposal. */
export const mayApprove = proposer => may('approve') && !isAdmin() && proposer !== user.value.name

/* The path of a call that changes the user's own credentials. */
export const ownPath = verb => `/users/${encodeURIComponent(user.value.name)}/${verb}`

/* Reads who is signed in. After a failure the page keeps its user, if it has one. */
export async function resume() {
  user.value = await get('/session').catch(() => user.value)
}

async function beginSession(credentials) {
  user.value = await post('/session', credentials)
  tabs.postMessage(user.value.name)
  isLocked.value = false
  checkVersion()
}

/* `more` has the fields that only HQ knows: `code` and `for_change`. */
export const signIn = (name, password, more) => beginSession({ user: name, password, ...more })

/* The server exchanges the token for a session's cookie. The page keeps the token nowhere. */
export const signInAsAdmin = token => beginSession({ admin_token: token })

/* Reloads the page, so that none of this user's data stays in it. Throws if the session may still be valid. */
export async function signOut(isEverywhere) {
  await remove(isEverywhere ? '/sessions' : '/session').catch(error => {
    if (isEverywhere || !hasEnded(error)) throw error
  })
  tabs.postMessage(null)
  leave()
}

export function leave() {
  history.replaceState(null, '', '/')
  location.reload()
}
