// Checks the member in: sells one included article in a single step, and shows the outcome in place of the tiles.
//
// No money moves, so a check-in has no draft. A second attempt after a lost answer has the same order number.
import { call, clock, errorInWords, mistake, randomId, refusal } from '../api.js'
import { articleName, articleOfSku } from '../catalog.js'
import { beep } from '../keys.js'
import { withApproval } from '../parts/approval.js'
import { Button } from '../parts/controls.js'
import { Icon } from '../parts/icons.js'
import { clearNotice } from '../parts/notice.js'
import { health, isOffline } from '../session.js'
import { html, ref, t, watch, word } from '../shared.js'
import { Figure } from './cart.js'
import { draft, hasItems, readMember, sale, setMember, slot } from './sale.js'
import { memberName, search } from './search.js'

const SCAN_AGAIN = mistake(
  '刚才没有找到会员，未签到。请重新扫码。',
  'The last search found no member, so nobody is checked in. Scan again.',
)

/* `{member, answer}` or `{member, error}`, until the cashier's next step; else null. */
export const checkedIn = ref(null)

export const dismissCheckIn = () => (checkedIn.value = null)

/* The order numbers of the attempts whose outcome is unknown. */
const numbers = new Map()

/* True if an attempt of today may have been booked, so that its number must not be forgotten. */
export const hasOpenCheckIn = () => [...numbers.keys()].some(key => key.includes(health.value.business_day))

/* The accounts whose answer is awaited. The next member may be scanned meanwhile. */
const sending = new Set()

const included = () => sale.member?.included ?? []

const isIdle = () => slot.order.phase === 'open' && !hasItems() && draft().earlier.length === 0

export const mayCheckIn = () => isIdle() && included().length > 0

async function send({ account }, sku) {
  const key = JSON.stringify([account, sku, health.value.business_day])
  const isFirst = !numbers.has(key)
  if (isFirst) numbers.set(key, randomId())
  const body = { order_no: numbers.get(key), account, check_in: sku }
  try {
    const answer = await withApproval(approval => call('POST', '/sales', { ...body, approval }, { timeoutMs: 14_000 }))
    numbers.delete(key)
    return answer
  } catch (error) {
    // Other errors prove nothing: if the agent has crashed, the browser itself may have sent the request again.
    if (isFirst && error.type === 'refused') numbers.delete(key)
    throw error
  }
}

/* Only the member's home has the name. Other stores get it masked from HQ, after the check-in. */
async function showName({ account, member: known }) {
  const found = !known && !isOffline() && (await search({ account }).catch(refusal)).accounts?.[0]?.member
  const shown = checkedIn.value
  if (found && shown?.member.account === account) shown.member = { ...shown.member, member: found }
}

/* After a refusal the member stays in the order, to buy a membership or a single visit. */
async function checkIn(sku) {
  const { member, edits } = sale
  if (sending.has(member.account)) return
  sending.add(member.account)
  clearNotice()
  try {
    const answer = await send(member, sku)
    if (sale.edits === edits && sale.searches.length === 0 && isIdle()) setMember(null)
    checkedIn.value = { member, answer }
  } catch (error) {
    checkedIn.value = { member, error: refusal(error) }
    beep()
  } finally {
    sending.delete(member.account)
  }
  await Promise.all([showName(member), readMember()])
}

const searchesEnded = () =>
  new Promise(resolve => {
    const stop = watch(
      () => sale.searches.length,
      n => n === 0 && resolve(stop()),
    )
  })

/* Takes the first article of a running membership. The key may come before the scan has found its member. */
export async function checkInByKey() {
  if (sale.searches.length > 0) await searchesEnded()
  if (!mayCheckIn()) return dismissCheckIn()
  if (sale.failedSearches.length > 0) throw SCAN_AGAIN
  const running = included().find(({ state }) => ['valid', 'used_up'].includes(state))
  await checkIn((running ?? included()[0]).sku)
}

/* The member's included articles, as choices of entitlements.js. */
export const checkIns = () =>
  included().map(({ sku, state, left }) => ({
    name: articleName(articleOfSku(sku)),
    hint: left > 0 ? t(`签到 · 今天剩 ${left} 次`, `check in · ${left} left today`) : word('included_state', state),
    act: () => checkIn(sku),
  }))

const Details = ({ of: { check_in: entry, at } }) => html`<dl class="figures">
  <${Figure} name=${t('付费会员', 'Membership')} value=${entry.name} />
  <${Figure} name=${t('有效期至', 'Last day')} value=${entry.last_day} />
  <${Figure} name=${articleName(articleOfSku(entry.sku))} value=${clock(at)} />
</dl>`

export function CheckedIn() {
  const { member, answer, error } = checkedIn.value
  return html`<section class=${['panel outcome check-in', { paid: answer }]}>
    <span class="mark" aria-hidden="true">${answer ? html`<${Icon} of="done" />` : '!'}</span>
    <h2 role="status">${answer ? t('签到成功', 'Checked in') : t('未能签到', 'Not checked in')}</h2>
    <p class="figure">${memberName(member)}</p>
    ${answer ? html`<${Details} of=${answer} />` : html`<p class="refusal" role="alert">${errorInWords(error)}</p>`}
    <div class="actions">
      <${Button} text=${answer ? t('下一位', 'Next') : t('返回', 'Back')} act=${dismissCheckIn} />
    </div>
  </section>`
}

watch([() => sale.edits, () => slot.order, () => sale.isPaying], dismissCheckIn, { flush: 'sync' })
