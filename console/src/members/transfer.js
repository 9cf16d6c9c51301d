// The dialogs that give what is left of a package or a membership to another member.
import { nameIn, t } from '../language.js'
import { isFormOpen, openForm } from '../parts/form.js'
import { may } from '../session.js'
import { accountOf, alwaysWaits, cardOf, sendChange } from './changes.js'
import { tierName } from './choices.js'
import { memberName } from './marks.js'

/* Each is `[txn, name()]`. */
const choicesOf = ({ packages = [], memberships = [] }) => [
  ...packages.map(one => [
    one.txn,
    () => nameIn(one, 'package') + t(`（剩 ${one.uses_left} 次）`, ` (${one.uses_left} left)`),
  ]),
  ...memberships
    .filter(one => one.refund > 0 || one.import_txn)
    .map(one => [
      one.txn ?? one.import_txn,
      () =>
        (one.txn ? nameIn(one, 'membership') : tierName(one.tier)) +
        t(`（至 ${one.last_day}）`, ` (until ${one.last_day})`),
    ]),
]

const holder = data => [memberName(data.member), cardOf(data)].filter(Boolean).join(' ')

const confirmTransfer = (data, [txn, name], into, reload) =>
  openForm({
    title: () => t('确认转卡', 'Confirm the transfer'),
    effect: () =>
      t(
        `把${name()}从 ${holder(data)} 转给 ${holder(into)}。此后只能由总部退款，且只退给转入方。`,
        `${name()} goes from ${holder(data)} to ${holder(into)}. Then only HQ refunds it, and only to the receiver.`,
      ) +
      t(
        '用余额支付的部分先退为赠送金，以那笔充值的赠送金为限。',
        ' What the balance paid returns as bonus first, up to the bonus of its top-up.',
      ) +
      alwaysWaits(),
    submit: ({ reason }) =>
      sendChange(`/accounts/${data.account}/transfer`, { into: into.account, of_txn: txn, reason }, reload),
  })

const transfer = (data, choices, reload) =>
  openForm({
    title: () => t('转卡', 'Transfer'),
    effect: () =>
      t(
        '剩余的次数或天数全部转给另一位会员，余额、积分和付费会员赠送的延期不转。请先核实转出方的身份。',
        'All uses or paid days that are left go to another member. A membership’s free days end. ' +
          'Balance and points stay. Check the giver’s identity.',
      ),
    isStep: true,
    fields: [
      { name: 'txn', label: () => t('转出的卡项', 'What is transferred'), options: choices },
      { name: 'into', label: () => t('转入方的卡号或手机号', 'Card or phone of the receiver') },
    ],
    async submit(values) {
      const into = await accountOf(values.into)
      const chosen = choices.find(([txn]) => txn === values.txn)
      if (isFormOpen()) confirmTransfer(data, chosen, into, reload)
    },
  })

/* A list of one action, or of none. */
export function transferAction(data, reload) {
  const choices = may('change_cards') && !data.merged_into && data.status !== 'closed' ? choicesOf(data) : []
  return choices.length > 0 ? [{ title: t('转卡', 'Transfer'), open: () => transfer(data, choices, reload) }] : []
}
