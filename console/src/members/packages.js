// An account's packages on its page: the uses that are left, what a refund would pay, and the dialog that cancels one.
import { html } from '../libraries.js'
import { codesOf, nameIn, t, word } from '../language.js'
import { post } from '../api.js'
import { money } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { storeName } from '../parts/names.js'
import { notify } from '../parts/notify.js'
import { notifyProposed } from '../parts/proposal.js'
import { actionsColumn } from '../parts/row-actions.js'
import { go } from '../route.js'
import { may } from '../session.js'

function destination({ payout_store: store }) {
  if (!store)
    return t(
      '没有可领取退款的门店。可退到卡内余额，或经审批后由总部支付。',
      'No store can pay it out. Onto the card, or HQ pays after approval.',
    )
  return t(
    `卡内余额。会员可以继续消费，也可以到${storeName(store)}领取。`,
    `Onto the card. The member can spend it, or have ${storeName(store)} pay it out.`,
  )
}

const paidByBalance = () =>
  t(
    '用余额支付的部分，按原来的本金和赠送金退回余额；他人转来的次卡，先退为赠送金。',
    'What the balance paid returns to it, as the principal and bonus that it was. After a transfer, bonus comes first.',
  )

function outcome({ to, amount, to_balance: back = 0 }) {
  if (to === 'stored_value' || back === 0) return `${targetName(to)} ${money(amount)}`
  return `${targetName(to)} ${money(amount - back)} · ${targetName('stored_value')} ${money(back)}`
}

const Facts = ({ of: row }) => html`<dl class="proposal-facts">
  <dt>${t('已用次数', 'Uses taken')}</dt>
  <dd>${row.uses - row.uses_left} / ${row.uses}</dd>
  <dt>${t('顾客原因可退', 'Customer’s wish')}</dt>
  <dd>${money(row.refund.customer)}${t('（已用次数按单次原价计）', ' (uses count at their list price)')}</dd>
  <dt>${t('商家原因可退', 'Our fault')}</dt>
  <dd>${money(row.refund.merchant)}${t('（已用次数按实付单价计）', ' (uses count at the price paid)')}</dd>
  <dt>${t('退款去向', 'The money goes')}</dt>
  <dd>${destination(row)}${' '}${paidByBalance()}</dd>
  <dt>${t('积分', 'Points')}</dt>
  <dd>${t('已获得的积分全部保留。', 'The member keeps all points.')}</dd>
</dl>`

const targetName = tender =>
  tender === 'stored_value'
    ? t('卡内余额', 'The card')
    : t(`总部支付：${word('tender', tender)}`, `HQ pays: ${word('tender', tender)}`)

/* HQ refuses if the amount is not the one that was shown. The page is then loaded again, and has the new one. */
function cancel(account, row, reload) {
  const cause = {
    name: 'cause',
    label: () => t('退卡原因', 'Cause'),
    options: [
      ['customer', () => t('顾客原因：', 'Customer’s wish: ') + money(row.refund.customer)],
      ['merchant', () => t('商家原因：', 'Our fault: ') + money(row.refund.merchant)],
    ],
  }
  const to = {
    name: 'to',
    label: () => t('退到', 'Refund to'),
    options: codesOf('tender').map(tender => [tender, () => targetName(tender)]),
  }
  openForm({
    title: () => t(`退次卡：${nameIn(row, 'package')}`, `Cancel the package ${nameIn(row, 'package')}`),
    effect: () =>
      t(
        `剩余的 ${row.uses_left} 次全部作废，不能撤销。超出您的每日限额时，须经另一人批准。`,
        `All uses that are left (${row.uses_left}) end, and this cannot be undone. ` +
          'Beyond your daily quota, another user must approve.',
      ),
    details: () => html`<${Facts} of=${row} />`,
    fields: row.payout_store ? [cause] : [cause, to],
    async submit(values) {
      const body = { ...values, expected_amount: row.refund[values.cause] }
      const answer = await post(`/accounts/${account}/packages/${row.lot}/cancel`, body).finally(reload)
      if (answer.subject) notifyProposed(answer)
      else notify(t('已退卡。', 'Cancelled. ') + outcome(answer))
    },
  })
}

/* A click on the row itself opens its receipt. */
const cancelColumn = (account, reload) =>
  actionsColumn(
    row => nameIn(row, 'package'),
    row => [
      [
        t('退次卡', 'Cancel package'),
        event => {
          event.stopPropagation()
          cancel(account, row, reload)
        },
      ],
    ],
  )

const lastDayOf = row => row.last_day ?? t('长期有效', 'None')

const columns = () => [
  { title: t('次卡', 'Package'), kind: 'text', value: row => nameIn(row, 'package') },
  {
    title: t('剩余次数', 'Uses left'),
    kind: 'count',
    value: row => row.uses_left,
    show: row => `${row.uses_left} / ${row.uses}`,
  },
  {
    title: t('有效期至', 'Last day'),
    kind: 'text',
    value: lastDayOf,
    show: row => html`<span class="unbroken">${lastDayOf(row)}</span>`,
  },
  { title: t('顾客原因可退', 'Refund'), kind: 'money', value: row => row.refund.customer },
  { title: t('商家原因可退', 'Refund (our fault)'), kind: 'money', minor: true, value: row => row.refund.merchant },
]

export const Packages = ({ data: { account, packages }, reload }) =>
  packages.length > 0 &&
  html`<section class="card packages">
    <h2>${t('次卡', 'Packages')}</h2>
    <${DataTable}
      id=${row => row.lot}
      rows=${packages}
      columns=${may('propose') ? [...columns(), cancelColumn(account, reload)] : columns()}
      open=${row => go('/transactions', { account, txn: row.txn })}
    />
    <p class="hint">
      ${t(
        '次卡不计入余额。过了有效期，仍可在店长收银机上使用，或办理退款。',
        'Packages are not in the balance. After the last day, a manager’s till can still serve or refund them.',
      )}
    </p>
  </section>`
