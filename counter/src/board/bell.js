// Polls the host for online orders that are due, and rings for them on each screen, also on the locked one.
// The host takes orders for now only while some device reports that it can ring.
import { refusal, request } from '../api.js'
import { isSounding, ring, wakeSound } from '../keys.js'
import { Button } from '../parts/controls.js'
import { session } from '../session.js'
import { computed, html, ref, shallowRef, t, watch } from '../shared.js'

const POLL_MS = 2000
const POLL_WHILE_OFF_MS = 30_000
const RING_MS = 20_000
const SETTING = 'muted'

/* The answer of `GET /v1/bell`, or null. */
export const bell = shallowRef(null)

export const hasBoard = computed(() => Boolean(bell.value?.is_on || bell.value?.open))

/* A lane that serves no online orders may stay silent. */
export const isMuted = ref(localStorage.getItem(SETTING) === 'true')
watch(isMuted, is => localStorage.setItem(SETTING, is))

const wantsSound = computed(() => hasBoard.value && !isMuted.value)
const canRing = computed(() => wantsSound.value && isSounding.value)

let rangAt = -Infinity
let lastSoldMs

/* Each new order rings once, also one for later, or one that the host starts by itself. */
function ringFor({ due, last_sold_ms: soldMs }) {
  const isNew = soldMs > lastSoldMs || due > bell.value?.due
  lastSoldMs = Math.max(soldMs, lastSoldMs ?? 0)
  if (!canRing.value || !(isNew || (due > 0 && performance.now() - rangAt >= RING_MS))) return
  rangAt = performance.now()
  ring()
}

let timer
let reads = 0

export async function readBell() {
  const mine = ++reads
  clearTimeout(timer)
  if (!session.value) return
  const answer = await request('GET', `/bell?can_ring=${canRing.value}`, undefined, { isPoll: true }).catch(refusal)
  if (mine !== reads) return
  if (!answer.code) {
    ringFor(answer)
    if (JSON.stringify(answer) !== JSON.stringify(bell.value)) bell.value = answer
  }
  timer = setTimeout(readBell, hasBoard.value || !bell.value ? POLL_MS : POLL_WHILE_OFF_MS)
}
watch([() => Boolean(session.value), canRing], readBell)

let wakeLock

/* A device whose screen sleeps stops its timers. The browser ends the lock whenever the page is hidden. Only HTTPS and
 * the host itself have wake locks. */
function keepAwake() {
  wakeLock?.then(lock => lock?.release())
  wakeLock = wantsSound.value && !document.hidden ? navigator.wakeLock?.request('screen').catch(() => null) : null
}

/* A browser plays no sound until the user has touched the page. */
const wake = () => wantsSound.value && wakeSound()

watch(wantsSound, () => {
  keepAwake()
  wake()
})
document.addEventListener('visibilitychange', keepAwake)
for (const type of ['click', 'keydown']) addEventListener(type, wake, true)

export function SoundBanner() {
  if (!wantsSound.value || isSounding.value) return null
  const words = t(
    '铃声未开启。没有设备能响铃时，顾客不能下单即取。',
    'The bell is silent. Customers cannot order for now unless some device can ring.',
  )
  return html`<div class="banner down with-action silent">
    <p>${words}</p>
    <${Button} text=${t('点此开启铃声', 'Tap to turn it on')} kind="link" act=${ring} />
  </div>`
}

/* For the locked screen, which has no menu to show a badge. */
export const DueBanner = () =>
  bell.value?.due > 0 &&
  html`<p class="banner limited" role="status">
    <b>${t(`${bell.value.due} 个线上订单待制作，请登录接单。`, `Online orders to start: ${bell.value.due}. Sign in.`)}</b>
  </p>`
