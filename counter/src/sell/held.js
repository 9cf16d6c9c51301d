// Holds, resumes and discards sales.
import { call, clock, mistake, refusal } from '../api.js'
import { readDrafts } from '../drafts.js'
import { Field, tendersInWords } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { creditedStaff } from '../parts/staff.js'
import { goesBackInWords } from '../payments/slip.js'
import { asTender, isRecorded, isStorePayment, pendingOf } from '../payments/wallets.js'
import { printOrder } from '../print/print.js'
import { staffName } from '../session.js'
import { html, money, reactive, t } from '../shared.js'
import { extrasTotal, moneyOf } from './extras.js'
import { heldName, keepNames, resumeNamed } from './held-names.js'
import { shelfTotal } from './line.js'
import { draft, edit, hasItems, slot } from './sale.js'
import { memberName } from './search.js'
import { linesToPay } from './visit.js'

const NOTE_MAX = 30

const HAS_MONEY = mistake(
  '这一单已经收了钱，不能挂单。请完成收款或退还；收定金请用“充值”里的“定金”。',
  'An order with received money cannot be held. Complete it, or hand the money back. Take a deposit under Top up.',
)

export const hasContents = () => hasItems() || draft().received.length > 0 || draft().earlier.length > 0

export function handBackInWords(list) {
  const [byHand, toPayer] = [list.filter(isRecorded), list.filter(isStorePayment)]
  const parts = [
    byHand.length > 0 && t('请退还顾客：', 'Hand back: ') + tendersInWords(byHand),
    toPayer.length > 0 && goesBackInWords(toPayer),
  ]
  return parts.filter(Boolean).join(t('。', '. '))
}

export function stateInWords({ state, held, lane, data, payments = [] }) {
  if (state === 'queued') return t(`已离线收单 · ${lane} 号收银台`, `Queued · lane ${lane}`)
  if (state === 'done') return t(`已收款 · ${lane} 号收银台`, `Paid · lane ${lane}`)
  if (data.isPending || pendingOf({ payments }))
    return t(`结果未知 · ${lane} 号收银台`, `Result unknown · lane ${lane}`)
  return held ? t('挂单', 'Held') : t(`进行中 · ${lane} 号收银台`, `In progress · lane ${lane}`)
}

/* The note is in the draft, so it may have no number of a card or a phone (CT5). */
export function readNote({ note }) {
  if ([...note.trim()].length > NOTE_MAX)
    throw mistake(`备注最多 ${NOTE_MAX} 个字。`, `A note has at most ${NOTE_MAX} characters.`)
  if (/\d{5}|(\d[\s.()-]*){9}/.test(note.normalize('NFKC')))
    throw mistake(
      '备注里不能写手机号或卡号，可以写后四位。',
      'A note cannot have a phone or card number. Write its last four digits.',
    )
  return note.trim()
}

export async function changeNote() {
  const { order } = slot
  if (!hasItems()) return
  const label = () => t('如：打包、3 号座', 'For example: to go, chair 3')
  const note = await ask({
    title: () => t('整单备注', 'Note for the order'),
    action: () => t('确定', 'OK'),
    fields: { note: order.data.note },
    body: form => html`<${Field} form=${form} name="note" kind="" inputmode="text" label=${label()} />`,
    submit: readNote,
  })
  if (note !== undefined && slot.order === order) edit(data => (data.note = note))
}

/* A draft has no name (CT5). The accounts are read one by one while the list is open, since each may wait for HQ. */
async function readMembers(list, members, isWanted) {
  for (const account of new Set(list.map(({ data }) => data.order.account)))
    if (account && isWanted())
      members[account] = await call('GET', `/accounts/${account}`).catch(error => void refusal(error))
}

function HeldOrder({ of, members, choose }) {
  const { account, note, lines, extras = [], received: saved = [], earlier = [] } = of.data.order
  const paid = (of.payments ?? []).filter(({ state }) => state === 'paid')
  const received = [...saved.filter(isRecorded), ...paid.map(asTender)]
  const member = account && (members[account] ? memberName(members[account]) : t('会员', 'Member'))
  const staff = [...new Set([...lines, ...extras].flatMap(creditedStaff))].map(staffName)
  const label = [member, note].filter(Boolean).join(' · ')
  const facts = [
    clock(of.saved_at),
    stateInWords(of),
    staff.join(t('、', ', ')),
    received.length > 0 && t('已收 ', 'Received: ') + tendersInWords(received),
    moneyOf(earlier) > 0 && t('已入账 ', 'Booked: ') + money(moneyOf(earlier)),
  ]
  const names = [...extras.map(extra => extra.name), ...lines.map(line => heldName(of.data.order, line))]
  return html`<button type="button" onClick=${() => choose(of)}>
    <span>
      ${label && html`<b class="label">${label}</b>`}
      <b>${names.slice(0, 3).join(t('、', ', '))}${names.length > 3 ? '…' : ''}</b>
      <small>${facts.filter(Boolean).join(' · ')}</small>
    </span>
    <b>${money(shelfTotal(linesToPay({ lines, extras })) + extrasTotal(extras))}</b>
  </button>`
}

/* Holds the sale. If there is none, offers the held ones, and then those that other lanes have left. */
export async function holdOrResume() {
  if (draft().received.length > 0) throw HAS_MONEY // another shift or day would book it
  if (hasContents()) {
    keepNames(draft())
    return slot.hold()
  }
  await readDrafts()
  const list = slot.others().sort((a, b) => b.held - a.held)
  const members = reactive({})
  let isOpen = true
  readMembers(list, members, () => isOpen)
  const chosen = await ask({
    title: () => t('取单', 'Resume an order'),
    body: (_, answer) => html`<div class="choices list">
      ${list.map(one => html`<${HeldOrder} of=${one} members=${members} choose=${answer} />`)}
      ${list.length === 0 && html`<p class="empty">${t('没有挂单。', 'No order is held.')}</p>`}
    </div>`,
  })
  isOpen = false
  if (chosen && !hasContents()) await resumeNamed(slot, chosen)
}

export async function discard() {
  const { order } = slot
  const { received, earlier } = order.data
  const question = {
    title: () => t('清空这一单？', 'Discard this order?'),
    action: () => t('确认清空', 'Yes, discard'),
    isRisky: true,
    body: () => html`<div class="stack">
      <p>${t('清空后，这一单不会再扣款。', 'After that, this order can never be charged.')}</p>
      ${earlier.length > 0 && html`<p>${t('已收款的项目不受影响。', 'What is paid already stays paid.')}</p>`}
      ${received.length > 0 && html`<p class="banner limited">${handBackInWords(received)}</p>`}
    </div>`,
  }
  if ((hasContents() && !(await ask(question))) || slot.order !== order || order.phase === 'done') return
  await slot.discard()
  if (earlier.length > 0 && slot.order !== order)
    printOrder(earlier, { received: earlier.flatMap(one => one.received) })
}
