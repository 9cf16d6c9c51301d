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

/* Those that a chain usually sets, each with its purpose. The others are folded, unless they are used up. */
const USUAL = {
  issued: () => t('发现虚假充值', 'shows invented top-ups'),
  paid_out: () => t('发现异常的退卡退款', 'shows unusual payouts'),
  cash_refunds: () => t('发现异常的现金退款', 'shows unusual cash refunds'),
  queued: () =>
    t('断网时先收单，联网后再扣款；0 为关闭', 'lets an offline store sell now, and charge the card later; 0 is off'),
  coupons: () => t('防止客服滥发优惠券', 'keeps support from giving too many'),
}

const period = row => word('quota_period', row.period)

function fieldsOf(row) {
  const subject =
    row.scope === 'store'
      ? { name: 'subject', label: () => t('只改这家门店（选填）', 'Only this store (optional)'), isStore: true }
      : { name: 'subject', label: () => t('指定用户名（选填）', 'User name (optional)') }
  return [
    ...(row[row.scope] ? [] : [subject]),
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
    { name: 'until', label: () => t('截止日期（选填）', 'End date (optional)'), type: 'date' },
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

const isUsedUp = row => row.limit !== null && row.used > 0 && row.used >= row.limit

const Use = ({ of: row }) => {
  const amount = inUnit(row.used, row.unit)
  const who = row.scope === 'store' && row.used_by ? storeName(row.used_by) : row.used_by
  return html`<span>
    ${isUsedUp(row) ? html`<${State} of="late" as=${amount} />` : amount}
    ${who && html`<small>${who}</small>`}
  </span>`
}

const subjectOf = row => [quotaSubject(row), USUAL[row.quota]?.()].filter(Boolean).join(' · ')

const isUsual = row => row.quota in USUAL || isUsedUp(row)

const columns = () => [
  {
    title: t('项目', 'Quota'),
    kind: 'text',
    value: row => word('quota', row.quota),
    show: row => html`<span>${word('quota', row.quota)}<small>${subjectOf(row)}</small></span>`,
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
              rows=${[...items.filter(isUsual), ...items.filter(row => !isUsual(row))]}
              firstRows=${items.filter(isUsual).length}
              columns=${columns()}
              open=${may('propose') ? row => change(row, state.reload) : null}
            />
          </section>`,
        }}
      <//>`
  },
}

export const Quotas = () => html`<${List} key=${route.query.store ?? ''} store=${route.query.store} />`
