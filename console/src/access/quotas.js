// The Quotas screen: each limit with today's use, for the chain or for one store, and the form that changes a limit.
import { html } from '../libraries.js'
import { t, word } from '../language.js'
import { getAll, load, post } from '../api.js'
import { readAmount } from '../parts/amounts.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { storeName, withNames } from '../parts/names.js'
import { notify } from '../parts/notify.js'
import { Page } from '../parts/page.js'
import { notifyProposed } from '../parts/proposal.js'
import { inUnit, limitInWords, quotaSubject, untilInWords } from '../parts/quota-words.js'
import { StoreChoice } from '../reports/filters.js'
import { go, route } from '../route.js'
import { may } from '../session.js'

const period = row => word('quota_period', row.period)

function fieldsOf(row) {
  const only = () =>
    row.scope === 'store'
      ? t('指定门店编号（选填）', 'Store code (optional)')
      : t('指定用户名（选填）', 'User name (optional)')
  return [
    ...(row[row.scope] ? [] : [{ name: 'subject', label: only }]),
    {
      name: 'how',
      label: () => t('改为', 'Change to'),
      options: [
        ['amount', () => t('下面填写的限额', 'the limit below')],
        ['none', () => t('不限', 'no limit')],
        ['default', () => t('默认值', 'the default')],
      ],
    },
    { name: 'amount', label: () => (row.unit === 'fen' ? t('限额（元）', 'Limit (yuan)') : t('限额', 'Limit')) },
    { name: 'until', label: () => t('截止日期（选填，如 2027-01-31）', 'End date (optional, such as 2027-01-31)') },
  ]
}

const change = (row, reload) =>
  openForm({
    title: () => word('quota', row.quota),
    effect: () =>
      t(
        `${quotaSubject(row)}现在的限额：${period(row)} ${limitInWords(row.limit, row.unit)}。` +
          '如果填写了截止日期，到期后恢复原限额。启用双人审批时，须由另一位审批人批准。',
        `The limit for ${quotaSubject(row)} is now: ${limitInWords(row.limit, row.unit)} ${period(row)}. ` +
          'After the end date, the earlier limit applies again. With dual approval, a second user must approve.',
      ),
    fields: fieldsOf(row),
    async submit({ subject, how, amount, until, reason }) {
      const name = row[row.scope] || subject
      if (how !== 'amount' && amount) throw mistake('请清空限额一栏。', 'Leave the limit empty for this choice.')
      if (how === 'default' && until) throw mistake('请清空截止日期。', 'Leave the end date empty for the default.')
      if (until && !/^\d{4}-\d\d-\d\d$/.test(until))
        throw mistake('日期请写成 2027-01-31。', 'Write the day as 2027-01-31.')
      const answer = await post('/quotas', {
        quota: row.quota,
        ...(name ? { [row.scope]: name } : { scope: row.scope }),
        limit: how === 'amount' ? readAmount(amount, row.unit) : how,
        until: until || undefined,
        reason,
      })
      reload()
      if (answer.subject) notifyProposed(answer)
      else notify(t('已修改。', 'Saved.'))
    },
  })

const Use = ({ of: row }) => {
  const amount = inUnit(row.used, row.unit)
  const isUsedUp = row.limit !== null && row.used > 0 && row.used >= row.limit
  const who = row.scope === 'store' && row.used_by ? storeName(row.used_by) : row.used_by
  return html`<span>
    ${isUsedUp ? html`<${State} of="late" as=${amount} />` : amount}
    ${who && html`<small>${who}</small>`}
  </span>`
}

const columns = () => [
  {
    title: t('项目', 'Quota'),
    kind: 'text',
    value: row => word('quota', row.quota),
    show: row => html`<span>${word('quota', row.quota)}<small>${quotaSubject(row)}</small></span>`,
  },
  {
    title: t('限额', 'Limit'),
    kind: 'count',
    value: row => row.limit,
    show: row =>
      html`<span>${limitInWords(row.limit, row.unit)}<small>${period(row) + untilInWords(row.until)}</small></span>`,
  },
  { title: t('已用', 'Used'), kind: 'count', value: row => row.used, show: row => html`<${Use} of=${row} />` },
  {
    title: t('超出后', 'When exceeded'),
    kind: 'text',
    minor: true,
    value: row => word('beyond_quota', row.beyond ?? 'refused'),
  },
]

const chooseStore = store => go('/quotas', store ? { store } : {})

const List = {
  props: ['store'],
  setup(props) {
    const path = props.store ? '/quotas?store=' + encodeURIComponent(props.store) : '/quotas?'
    const state = load(options => withNames(getAll(path, options), options), { isCostly: !props.store })
    const hint = () =>
      (props.store
        ? ''
        : t(
            '对于统一限额，“已用”显示的是最高用量。',
            'For a limit of all stores or users, the highest use is shown. ',
          )) + (may('propose') ? t('点击一行即可修改。', 'Select a row to edit it.') : '')

    return () =>
      html`<${Page} title=${t('限额', 'Quotas')} of=${state}>
        ${{
          actions: () => html`<${StoreChoice} value=${props.store} choose=${chooseStore} />`,
          default: ({ items }) => html`<section class="card quotas">
            <p class="hint">${hint()}</p>
            <${DataTable}
              id=${row => [row.quota, row.scope, row[row.scope]].join(' ')}
              rows=${items}
              columns=${columns()}
              open=${may('propose') ? row => change(row, state.reload) : null}
            />
          </section>`,
        }}
      <//>`
  },
}

export const Quotas = () => html`<${List} key=${route.query.store ?? ''} store=${route.query.store} />`
