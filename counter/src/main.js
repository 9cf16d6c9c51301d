// The counter's root: pairing, sign-in or the screens, and the poll that keeps all of them up to date.
import { isHostDown, refusal } from './api.js'
import { catalog, readCatalog } from './catalog.js'
import { forgetOrders, hasOrder, hasUnsavedOrder, readDrafts, showOwnDraft } from './drafts.js'
import { Dialogs, closeDialogs } from './parts/dialog.js'
import { Banners, Menu } from './parts/frame.js'
import { Notice, clearNotice } from './parts/notice.js'
import { readPayments } from './payments/wallets.js'
import { currentScreen, visibleScreens } from './screens/menu.js'
import { Pair, SignIn } from './screens/sign-in.js'
import { hasWaitingAppointment } from './sell/appointment.js'
import { hasOpenCheckIn } from './sell/check-in.js'
import { employee, health, readSession, session } from './session.js'
import { createApp, html, isOutdated, language, nextTick, ref, t, watch } from './shared.js'

export * from './exports.js'

const POLL_MS = 2000

/* The screens wait for the catalog and the drafts, because the lane's draft or result must come first (CT3). */
const isReady = ref(false)

/* False while the page has only the session that it found when it was loaded. An upgrade would have ended that. */
let mayBeOutdated = false

/* Counts the checks of the version that are under way. No work begins, since a reload would break it off. */
let checks = 0

/* A sign-in begins without an order or a dialog. Some dialogs are the only note of money to hand back. */
const isIdle = () => !hasOrder() && !document.querySelector('dialog')

const wouldLoseWork = () => !isIdle() || hasUnsavedOrder() || hasOpenCheckIn() || hasWaitingAppointment()

/* Takes the host's version of the page, unless the page knows something that the host may not. */
async function reloadIfOutdated() {
  if (!mayBeOutdated || wouldLoseWork()) return
  checks++
  if ((await isOutdated()) && !wouldLoseWork()) {
    location.reload()
    setTimeout(() => checks--, POLL_MS) // the user may stop the reload, for example by Esc
  } else checks--
}

async function readWork() {
  const who = employee.value?.staff
  if (!who || checks > 0) return
  try {
    if (!catalog.value) await readCatalog(health.value) // a draft's result prints at once, which needs the articles
    if (!catalog.value) return
    await Promise.all([readCatalog(health.value), readDrafts({ isPoll: true }), readPayments()])
    isReady.value = who === employee.value?.staff
  } catch (error) {
    refusal(error)
  }
}

async function poll() {
  try {
    const before = employee.value?.staff
    if (session.value !== null) await readSession()
    mayBeOutdated ||= !employee.value
    if (employee.value?.staff === before) await readWork()
  } finally {
    setTimeout(poll, POLL_MS)
  }
}

/* Runs when another employee, or nobody, is signed in. */
async function begin(who, before) {
  mayBeOutdated ||= Boolean(before)
  isReady.value = false
  closeDialogs()
  clearNotice()
  forgetOrders()
  if (who) await nextTick().then(reloadIfOutdated)
  await readWork()
}

function App() {
  if (session.value === null) return html`<${Pair} />`
  if (session.value && !employee.value) return html`<${SignIn} />`
  if (!isReady.value)
    return html`<main class="opening" aria-busy="true">
      ${isHostDown.value ? html`<${Banners} />` : t('正在打开…', 'Opening…')}
    </main>`
  return html`<div class="frame">
    <${Menu} screens=${visibleScreens()} current=${currentScreen()} />
    <${currentScreen().view} />
    <${Notice} />
    <${Dialogs} />
  </div>`
}

watch(() => employee.value?.staff, begin)
// The browser suspends the polls of a hidden tab, which may so have missed the sign-in after an upgrade.
document.addEventListener('visibilitychange', () => {
  mayBeOutdated = true
  if (!document.hidden && isReady.value) reloadIfOutdated()
})
watch(isReady, is => is && showOwnDraft())
watch(language, () => (document.title = t('百川 · 收银', 'Tributary · counter')), { immediate: true })
createApp(App).mount('#app')
poll()
