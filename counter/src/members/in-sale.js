// What Sell offers of Members: a new member for the sale, and a top-up in its middle.
import { mistake } from '../api.js'
import { Button } from '../parts/controls.js'
import { clearNotice, warn } from '../parts/notice.js'
import { sale, setMember, slot } from '../sell/sale.js'
import { html, t } from '../shared.js'
import { addMember } from './new-member.js'
import { allowsTopUps, beginTopUp } from './top-up.js'

const NO_MEMBER = mistake(
  '请先扫会员码或卡，或输入手机号。',
  'First scan a member code or card, or type a phone number.',
)

export async function addMemberToSale() {
  const { order } = slot
  clearNotice()
  const added = await addMember()
  if (added && slot.order === order) setMember(added.member, added.cardNo)
}

/* A search that still runs may change the member. */
export function topUpInSale() {
  clearNotice()
  if (sale.searches.length > 0) return
  if (sale.member) beginTopUp(sale.member, sale.cardNo, true).catch(warn)
  else warn(NO_MEMBER)
}

export const NewMemberButton = () => html`<${Button} text=${t('新会员', 'New')} shortcut="F7" act=${addMemberToSale} />`

export const TopUpButton = () =>
  allowsTopUps() && html`<${Button} text=${t('充值', 'Top up')} shortcut="F6" act=${topUpInSale} />`
