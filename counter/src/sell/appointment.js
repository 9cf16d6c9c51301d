// Opens an appointment that the reception page has named in the address: its member, its service and its employee.
// The address proves nothing, so the member still pays only with their card, code or PIN.
import { call, mistake } from '../api.js'
import { catalog } from '../catalog.js'
import { ask } from '../parts/dialog.js'
import { clearNotice, warn } from '../parts/notice.js'
import { creditOf, hasColleagues } from '../parts/staff.js'
import { session } from '../session.js'
import { html, route, shallowRef, t, watch } from '../shared.js'
import { hasContents } from './held.js'
import { hasDifferences } from './result.js'
import { draft, remainder, sale, setMember, slot } from './sale.js'
import { addArticle } from './search.js'

const OPENED = 'opened appointments'
const OPENED_MAX = 300

const IS_BUSY = mistake(
  '还有一单没有结束。请先收款或挂单，再到前台点“开单”。',
  'Another order is open. Charge or hold it, and then open the appointment again.',
)

const NO_MEMBER = mistake(
  '本店暂时查不到这位会员。请扫会员码或卡，再选择项目。',
  'This store cannot find the member now. Scan their code or card, and choose the service.',
)

const NO_NAME = mistake(
  '本店还没有这位会员的资料。请扫会员码或卡，或输入手机号。',
  "This store lacks the member's details. Scan their code or card, or type their phone number.",
)

const NO_STAFF = mistake(
  '预约的员工或房间不在员工名单中。如需记业绩，请点“+ 员工”。',
  'No employee has the name in the appointment. To credit one, tap “+ Staff”.',
)

/* The address's arguments, until Sell is shown. An employee may have to sign in first. */
const waiting = shallowRef(null)

export const hasWaitingAppointment = () => Boolean(waiting.value)

watch(
  () => route.query,
  query => {
    if (!query.appointment) return
    waiting.value = { ...query }
    location.replace('#/sell') // or a reload would open it again
  },
  { immediate: true },
)

function onlyNamed(list, name) {
  const named = list.filter(one => one.name === name)
  return named.length === 1 ? named[0] : undefined
}

/* A member's second appointment joins their order. Two walk-ins may be two customers. */
function checkOrder(account) {
  const isOthers = hasContents() && (!account || account !== draft().account)
  if (slot.order.phase !== 'open' || sale.isPaying || isOthers) throw IS_BUSY
}

function readMember(account) {
  if (!/^[a-z2-7]{26}$/.test(account)) throw NO_MEMBER
  return call('GET', `/accounts/${account}`).catch(error => {
    throw error.code === 'unknown_account' ? NO_MEMBER : error
  })
}

const opened = () => JSON.parse(localStorage.getItem(OPENED)) ?? []

/* The reception page does not know what was paid, so it still offers the link. */
const confirmRepeat = () =>
  ask({
    title: () => t('这个预约已经开过单', 'This appointment was opened before'),
    body: () => html`<p>${t('可能已收款或已挂单，请先核对。', 'It may be paid or held. Check that first.')}</p>`,
    action: () => t('再开一单', 'Open it again'),
    isRisky: true,
    submit: () => true,
  })

async function open({ appointment, account, service, sku, resource }) {
  clearNotice()
  const member = account ? await readMember(account) : null
  if (draft().lines.some(line => line.appointment === appointment)) return
  if (opened().includes(appointment) && !(await confirmRepeat())) return
  if (slot.order.phase === 'done' && !hasDifferences() && !remainder()) slot.dismiss()
  checkOrder(member?.account)
  if (member?.account !== draft().account) setMember(member)
  localStorage.setItem(OPENED, JSON.stringify([...opened(), appointment].slice(-OPENED_MAX)))

  const article = sku ? catalog.value.bySku.get(sku) : onlyNamed(catalog.value.soldAlone, service)
  if (!article)
    throw mistake('没有与预约项目对应的商品，请手动选择。', "No article matches the appointment's service. Choose one.")
  const staff = onlyNamed(session.value.staff, resource)?.staff
  await addArticle(article, { appointment, ...creditOf({ staff }) })
  if (member && !member.member && member.cards.length === 0) warn(NO_NAME)
  else if (!staff && hasColleagues()) warn(NO_STAFF)
}

/* For the setup of Sell. */
export function useAppointments() {
  function take(named) {
    waiting.value = null
    if (named) open(named).catch(warn)
  }
  watch(waiting, take, { immediate: true })
}
