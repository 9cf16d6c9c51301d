// The dialogs that close an account: the cause, and then what HQ would pay for it.
import { html } from '../libraries.js'
import { codesOf, t, word } from '../language.js'
import { get, post } from '../api.js'
import { money } from '../format.js'
import { isFormOpen, openForm } from '../parts/form.js'
import { notifyProposed, whenDone } from '../parts/proposal.js'
import { ProposalFacts } from '../parts/proposal-facts.js'
import { cardName, memberName } from './marks.js'

const optionsOf = (kind, codes) => codes.map(code => [code, () => word(kind, code)])

/* HQ refuses if the amount is not the one that was shown. */
function confirmClosing(preview, holder, reload) {
  const { account, cause, amount } = preview
  const tenders = codesOf('tender').filter(tender => tender !== 'stored_value')
  openForm({
    title: () => t(`确认销户：应退 ${money(amount)}`, `Confirm the closing: HQ pays ${money(amount)}`),
    effect: () =>
      t(
        '所有卡永久停用，自动续费和预约一并取消，不能撤销。销户完成后，由财务按“顾客退款”中的记录付款。',
        'All cards stop working, and renewals and appointments end. This cannot be undone. ' +
          'Finance then finds the amount under Refunds, and pays it.',
      ) + whenDone(),
    details: () => html`<p><b>${holder}</b> · ${word('refund_cause', cause)}</p>
      <${ProposalFacts} of=${preview} />`,
    fields: [{ name: 'to', label: () => t('总部支付方式', 'HQ pays by'), options: optionsOf('tender', tenders) }],
    async submit({ to, reason }) {
      const body = { cause, expected_amount: amount, to, reason }
      notifyProposed(await post(`/accounts/${account}/close`, body).finally(reload))
    },
  })
}

export const closeAccount = ({ account, member, card_no_masked: card }, reload) =>
  openForm({
    title: () => t('退卡销户', 'Close the account'),
    effect: () =>
      t(
        '由总部退还余额、次卡和付费会员的剩余天数。请先核实顾客身份。下一步会显示应退金额。',
        'HQ pays out the balance, the packages and the unused days of memberships. ' +
          'Check the customer’s identity first. The next step shows the amount.',
      ),
    isStep: true,
    fields: [
      {
        name: 'cause',
        label: () => t('退卡原因', 'Cause'),
        options: optionsOf('refund_cause', ['customer', 'merchant']),
      },
    ],
    async submit({ cause }) {
      const preview = await get(`/accounts/${account}/closing?cause=${cause}`)
      if (isFormOpen()) confirmClosing(preview, memberName(member) || cardName(card), reload)
    },
  })
