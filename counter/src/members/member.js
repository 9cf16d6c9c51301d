// The member whom the Members screen shows, with their history in this store.
import { call, mistake, refusal } from '../api.js'
import { lookUpMember } from '../sell/search.js'
import { employee } from '../session.js'
import { reactive, watch } from '../shared.js'

const PAGE_ROWS = 30

const nobody = () => ({ member: null, cardNo: null, activities: [], cursor: null })

/* `cardNo` is set if the customer has shown the card. It stays in this page's memory (CT5). */
export const shown = reactive(nobody())

/* Counts the changes of the member, so that a late answer about another one is dropped. */
let changes = 0

export function forgetMember() {
  changes++
  Object.assign(shown, nobody())
}
watch(() => employee.value?.staff, forgetMember)

/* Reads the first page of the history, or the page at the cursor. */
export async function readHistory(cursor = '') {
  const mine = changes
  const page = await call('GET', `/accounts/${shown.member.account}/activities?limit=${PAGE_ROWS}&cursor=${cursor}`)
  if (mine !== changes || (cursor && cursor !== shown.cursor)) return
  shown.activities = [...(cursor ? shown.activities : []), ...page.activities]
  shown.cursor = page.next_cursor ?? null
}

/* A search by phone may have shown a name that the account itself lacks here. */
export function showMember(member, cardNo = null) {
  const known = shown.member?.account === member.account ? shown.member : null
  if (known) changes++
  else forgetMember()
  Object.assign(shown, { member: { ...member, member: member.member ?? known?.member }, cardNo })
  readHistory().catch(refusal)
}

/* Reads the account anew, and shows it. */
export async function readAccount(account) {
  if (shown.member?.account !== account) forgetMember()
  const mine = changes
  const member = await call('GET', `/accounts/${account}`)
  if (mine === changes) showMember(member, shown.cardNo)
}

let searches = 0

/* Shows the member whom a scan or a typed text means, unless `isWanted()` no longer holds by then. */
export async function findAndShow(text, isTyped, isWanted) {
  const mine = ++searches
  forgetMember()
  const found = await lookUpMember(text, { isTyped, isWanted: () => mine === searches })
  if (found && mine === searches && isWanted()) showMember(found.member, found.cardNo)
}

/* Takes a scan as the card of the member who is shown. */
export async function takeOwnCard(text) {
  const found = await lookUpMember(text)
  if (found.member.account !== shown.member?.account)
    throw mistake('这不是该会员的卡。', "This is not this member's card.")
  shown.cardNo = found.cardNo
}

/* The agent generates such a number for a member without a card. */
export const isGenerated = masked => masked.endsWith('NONE')

export const activeCards = ({ cards, blocked_cards: blocked = [] }) => cards.filter(card => !blocked.includes(card))

/* What a masked number shows. */
export const lastDigits = masked => masked.replace(/^\*+/, '')
