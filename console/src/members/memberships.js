// An account's paid memberships on its page: until when each tier is paid, and each period with its refund.
import { html } from '../libraries.js'
import { nameIn, t } from '../language.js'
import { DataTable } from '../parts/data-table.js'
import { go } from '../route.js'
import { tierName } from './choices.js'

const columns = () => [
  {
    title: t('会员方案', 'Plan'),
    kind: 'text',
    value: row => (row.txn ? nameIn(row, 'membership') : t('旧系统导入', 'Imported')),
  },
  { title: t('等级', 'Tier'), kind: 'text', minor: true, value: row => tierName(row.tier) },
  { title: t('起始日', 'From'), kind: 'text', value: row => row.first_day },
  { title: t('到期日', 'Until'), kind: 'text', value: row => row.last_day },
  { title: t('已享优惠', 'Saved'), kind: 'money', minor: true, value: row => row.saved ?? 0 },
  { title: t('今日可退', 'Refund today'), kind: 'money', value: row => row.refund },
]

const refundHint = memberships =>
  memberships.some(one => one.transferred)
    ? t('转入的付费会员只能由总部退款：点开该行的小票办理。', 'Only HQ refunds a transferred one: open its receipt.')
    : t(
        '任何门店都可以退款，已用天数与已享优惠按较高的一项扣除。',
        'Any store refunds it, less the days used or the savings, whichever is more.',
      )

export const Memberships = ({ data: { account, memberships, paid_until: paidUntil } }) =>
  html`<section class="card memberships">
    <h2>${t('付费会员', 'Paid memberships')}</h2>
    <dl class="facts">
      ${Object.entries(paidUntil).map(
        ([tier, day]) => html`<dt>${tierName(tier)}</dt><dd>${t(`已付费至 ${day}`, `paid until ${day}`)}</dd>`,
      )}
    </dl>
    <${DataTable}
      id=${row => row.txn ?? `${row.tier} ${row.first_day}`}
      rows=${memberships}
      columns=${columns()}
      empty=${t('没有付费会员。', 'No paid membership.')}
      open=${row => go('/transactions', row.txn ? { account, txn: row.txn } : { account })}
    />
    ${memberships.length > 0 && html`<p class="hint">${refundHint(memberships)}</p>`}
  </section>`
