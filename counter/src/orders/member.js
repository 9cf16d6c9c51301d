// Finds a receipt by its member, for a customer who has none in hand. That is how packages and memberships are found.
import { call, clock, mistake } from '../api.js'
import { ask } from '../parts/dialog.js'
import { PAYMENT_CODE, isPaymentCode } from '../payments/wallets.js'
import { isPhone, memberName, search } from '../sell/search.js'
import { html, money, t } from '../shared.js'
import { kindName, subjectName } from './words.js'

const VERBS = { sale: 'sale', top_up: 'top_up', issued: 'top_up', refund: 'refund', points_redeemed: 'redemption' }

async function accountsOf(text, isTyped) {
  const digits = text.replace(/[\s-]/g, '')
  const find = async body => (await search(body)).accounts
  if (isTyped && /^\d{4}$/.test(digits)) return find({ phone_last4: digits })
  const byPhone = isTyped && isPhone(digits) ? await find({ phone: digits }) : []
  return byPhone.length > 0 ? byPhone : find({ card_no: isTyped && /^\d+$/.test(digits) ? digits : text })
}

/* Each choice is `[answer, title, detail, figure]`. */
const pick = (title, choices) =>
  ask({
    title,
    body: (_, answer) => html`<div class="choices list">
      ${choices().map(
        ([value, name, detail, figure]) => html`<button type="button" onClick=${() => answer(value)}>
          <span><b>${name}</b><small>${detail}</small></span>
          <b>${figure}</b>
        </button>`,
      )}
      ${choices().length === 0 && html`<p class="empty">${t('该会员在本店没有订单。', 'This member has no orders here.')}</p>`}
    </div>`,
  })

function receiptsOf({ packages, memberships }, activities) {
  const held = [
    ...packages.map(one => [one.txn, one.name, one.txn, t(`剩 ${one.uses_left} 次`, `${one.uses_left} left`)]),
    ...memberships.map(one => [one.txn, one.name, one.txn, t(`至 ${one.last_day}`, `until ${one.last_day}`)]),
  ].filter(([txn]) => txn)
  const orders = activities
    .filter(one => VERBS[one.kind] && !one.cancels && !held.some(([txn]) => txn === one.txn))
    .map(one => [
      one.txn,
      [kindName({ ...one, verb: VERBS[one.kind] }), subjectName(one)].filter(Boolean).join(' · '),
      `${one.at.slice(0, 10)} ${clock(one.at)} · ${one.txn}`,
      money(one.amount),
    ])
  return [...held, ...orders]
}

/* Resolves to the txn that the cashier chooses among those of the member whom the text means, or to undefined. */
export async function chooseReceipt(text, isTyped) {
  if (isPaymentCode(text)) throw PAYMENT_CODE
  const accounts = await accountsOf(text, isTyped)
  const end = text.slice(-4)
  if (accounts.length === 0) throw mistake(`没有找到小票或会员（…${end}）。`, `No receipt or member found (…${end}).`)
  const members = () => accounts.map(one => [one, memberName(one), one.member?.phone])
  const found = accounts.length === 1 ? accounts[0] : await pick(() => t('选择会员', 'Choose the member'), members)
  if (!found) return undefined
  // With the activities, the host learns of the packages that other stores have sold.
  const { activities } = await call('GET', `/accounts/${found.account}/activities`)
  const member = await call('GET', `/accounts/${found.account}`)
  return pick(
    () => t(`${memberName(found)}的订单`, `Orders of ${memberName(found)}`),
    () => receiptsOf(member, activities),
  )
}
