// What the counter says about queued orders, on the screen and on paper.
import { count, money, t } from '../shared.js'

/* Whether an order's answer is that of an order in the queue, which has no entry yet. */
export const isQueued = answer => Boolean(answer?.queued_at) && !answer.txn

/* The card of a queued order, or else its member. */
export const payerOf = ({ card, member }) =>
  card ?? ([member?.name, member?.phone].filter(Boolean).join(' ') || t('未出示卡的会员', 'A member without a card'))

export const payerLabel = ({ card }) => (card ? t('卡号', 'Card') : t('会员', 'Member'))

/* Takes the `queued` of the host's health or of a day. */
export function queueInWords({ count: n, amount, refused }) {
  const all = t(
    `${count(n)} 笔离线收单未扣款，共 ${money(amount)}。`,
    `Unpaid queued orders: ${count(n)}, of ${money(amount)}.`,
  )
  return (
    all + (refused > 0 ? t(`其中 ${refused} 笔扣款失败，请店长处理。`, ` Refused, for a manager: ${refused}.`) : '')
  )
}

export const chargedLater = () =>
  t('恢复联网后从卡内扣款，不会超过此金额。', 'The card will be charged later, and never more than this.')

/* The rows that make a receipt the slip of a queued order. */
export const queuedRows = order => [
  null,
  { centred: t('离线收单 · 待扣款', 'NOT CHARGED YET'), style: 'large' },
  [payerLabel(order), order.card ?? payerOf({ member: { phone: order.member?.phone } })],
  { centred: chargedLater() },
]
