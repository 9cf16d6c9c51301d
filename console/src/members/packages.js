// An account's packages on its page: the uses that are left, and what a refund would pay.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { DataTable } from '../parts/data-table.js'
import { go } from '../route.js'

const columns = () => [
  { title: t('次卡', 'Package'), kind: 'text', value: row => row.name },
  {
    title: t('剩余次数', 'Uses left'),
    kind: 'count',
    value: row => row.uses_left,
    show: row => `${row.uses_left} / ${row.uses}`,
  },
  { title: t('有效期至', 'Last day'), kind: 'text', value: row => row.last_day ?? t('长期有效', 'None') },
  { title: t('顾客原因可退', 'Refund'), kind: 'money', value: row => row.refund.customer },
  { title: t('商家原因可退', 'Refund, our cause'), kind: 'money', minor: true, value: row => row.refund.merchant },
]

export const Packages = ({ data: { account, packages } }) =>
  packages.length > 0 &&
  html`<section class="card packages">
    <h2>${t('次卡', 'Packages')}</h2>
    <${DataTable}
      id=${row => row.lot}
      rows=${packages}
      columns=${columns()}
      open=${row => go('/transactions', { account, txn: row.txn })}
    />
    <p class="hint">
      ${t(
        '次卡不计入余额。过了有效期，仍可在店长收银机上使用，或办理退款。',
        'Packages are not in the balance. After the last day, a manager’s till can still serve or refund them.',
      )}
    </p>
  </section>`
