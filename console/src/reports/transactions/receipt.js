// One transaction as a receipt: its lines, discounts and tenders, and the other transactions of the same receipt.
import { html } from '../../libraries.js'
import { nameIn, t, word } from '../../language.js'
import { get, load } from '../../api.js'
import { count, local, money, pickupNumber, signed } from '../../format.js'
import { pieces } from '../../numbers.js'
import { cardName } from '../../members/marks.js'
import { receiptLink } from '../../parts/crm.js'
import { DataTable } from '../../parts/data-table.js'
import { storeName } from '../../parts/names.js'
import { Part } from '../../parts/part.js'
import { Proposal, waitingFor } from '../../parts/proposal.js'
import { change } from '../filters.js'
import { column } from '../frame.js'
import { RefundButton } from './refund.js'
import { isStorePayment, kindName } from './words.js'

/* `rows` are [term, value]. One without a value is left out. */
const Facts = ({ rows }) => html`<dl class="facts">
  ${rows.filter(([, value]) => value).map(([term, value]) => html`<dt>${term}</dt><dd>${value}</dd>`)}
</dl>`

const Section = ({ title, rows }) => rows.length > 0 && html`<h3>${title}</h3><${Facts} rows=${rows} />`

const ONLINE_ORDER_LANE = 10000
const laneName = lane =>
  lane === ONLINE_ORDER_LANE ? t('线上点单', 'Online ordering') : t(`${lane} 号收银台`, `lane ${lane}`)

const facts = r => [
  [t('类型', 'Type'), kindName(r)],
  [t('金额', 'Amount'), html`<b>${money(r.amount)}</b>`],
  [t('订单号', 'Order no.'), r.order_no],
  [t('时间', 'Time'), local(r.at)],
  [t('营业日', 'Business day'), r.business_day],
  [t('门店', 'Store'), storeName(r.store)],
  [t('收银员', 'Cashier'), [nameIn(r, 'cashier'), r.lane && laneName(r.lane)].filter(Boolean).join(' · ')],
  [t('取餐', 'Pick-up'), r.pickup_no && `${pickupNumber(r.pickup_no)} · ${local(r.pickup_at)}`],
  [t('授权人', 'Approved by'), nameIn(r, 'approved_by')],
  [t('业绩员工', 'Credited to'), credited(r)],
  [
    t('会员', 'Member'),
    r.account && html`<a class="inline" href=${'#/cards?account=' + r.account}>${cardName(r.card_no_masked)}</a>`,
  ],
  [t('兑换商品', 'Redeemed for'), nameIn(r, 'redeemed')],
  [t('次卡', 'Package'), r.package && nameIn(r, 'package') + t(`，次数变动 ${r.uses}`, `, change of uses: ${r.uses}`)],
  [
    t('付费会员', 'Membership'),
    r.membership && `${nameIn(r.membership, 'membership')} · ${r.membership.first_day} – ${r.membership.last_day}`,
  ],
  [t('库存', 'Stock'), r.restock === false ? t('未退回库存', 'Not restocked') : undefined],
  [t('原因', 'Reason'), r.reason],
]

function credited(of) {
  const { second_percent: percent } = of
  if (!percent) return nameIn(of, 'staff')
  return `${nameIn(of, 'staff')} ${100 - percent}% + ${nameIn(of, 'second_staff')} ${percent}%`
}

const isRepriced = line => (line.catalog_amount ?? line.shelf) !== line.shelf

const articleOf = line => nameIn(line, 'sku') + (line.is_day_price ? t('（今日价）', ' (day price)') : '')

const lineColumns = lines =>
  [
    { title: t('商品', 'Article'), kind: 'text', value: articleOf },
    {
      title: t('数量', 'Quantity'),
      kind: 'count',
      value: line => line.qty / 1000,
      show: line => pieces(line.qty, line.qty_unit),
    },
    lines.some(line => line.staff) && { title: t('员工', 'Staff'), kind: 'text', value: credited },
    lines.some(line => line.included) && column(t('会员已含', 'Included'), 'count', 'included'),
    lines.some(isRepriced) && column(t('目录金额', 'Catalog price'), 'money', 'catalog_amount'),
    lines[0].shelf != null && column(t('原价', 'Shelf price'), 'money', 'shelf'),
    column(t('实付', 'Net'), 'money', 'net'),
  ].filter(Boolean)

/* A store collects a wallet's money only by a store payment. HQ and ONLINE have no counter. */
const isRecordedOnly = (store, one) =>
  ['wechat', 'alipay'].includes(one.tender) && !isStorePayment(one) && !['HQ', 'ONLINE'].includes(store)

function tenderRow(store, one) {
  const name = word('tender', one.tender) + (isRecordedOnly(store, one) ? t('（仅记账）', ' (recorded only)') : '')
  return [html`${name} <small>${one.payment_ref}</small>`, money(one.amount)]
}

const discountRow = row => [
  row.rule === 'points_pay' ? t('积分抵现', 'Paid with points') : nameIn(row, 'rule'),
  money(row.amount),
]

const giveRow = ({ bonus, points, ...row }) => [
  nameIn(row, 'rule'),
  [bonus && money(bonus), points && t(`${count(points)} 积分`, `${count(points)} points`)].filter(Boolean).join(' + '),
]

const changeRows = ({ principal, bonus, points }) =>
  [
    [t('本金', 'Principal'), principal && signed(principal)],
    [t('赠送金', 'Bonus'), bonus && signed(bonus)],
    [t('积分', 'Points'), points && (points > 0 ? '+' : '') + count(points)],
  ].filter(([, value]) => value)

const relatedColumns = () => [
  { title: t('时间', 'Time'), kind: 'text', value: item => local(item.at) },
  {
    title: t('类型', 'Type'),
    kind: 'text',
    value: kindName,
    show: item => html`${kindName(item)}<small>${storeName(item.store)}</small>`,
  },
  column(t('金额', 'Amount'), 'money', 'amount'),
]

const Related = ({ receipt: { related, unseen_count: unseen } }) => html`<div class="related">
  <h3>${t('退款及相关交易', 'Refunds and related transactions')}</h3>
  <${DataTable}
    id=${item => item.txn}
    rows=${related}
    columns=${relatedColumns()}
    open=${item => change({ txn: item.txn })}
    empty=${unseen > 0 ? '' : t('没有退款或撤销。', 'Nothing was refunded or cancelled.')}
  />
  ${
    unseen > 0 &&
    html`<p class="note">
      ${t(`另有 ${unseen} 笔发生在其他门店，请向总部查询。`, `In other stores: ${unseen}. HQ can look them up.`)}
    </p>`
  }
</div>`

const Ambiguous = ({ other }) => html`<p class="note warning">
  ${t(
    '可能还有一张小票也是这个号。退款前，请与顾客核对时间、金额和商品。',
    'Another receipt may have this number too. Before a refund, compare time, amount and articles with the customer.',
  )}${' '}
  ${other && receiptLink(other, t('查看另一张', 'Show the other one'))}
</p>`

export const Receipt = {
  props: ['txn'],
  setup(props) {
    async function read(options) {
      const receipt = await get('/transactions/' + encodeURIComponent(props.txn), options)
      const waiting = receipt.account ? await waitingFor(['refund'], receipt.account, options) : []
      return { ...receipt, proposals: waiting.filter(p => p.txn === props.txn) }
    }
    const state = load(read, { isCostly: true })

    return () =>
      html`<${Part} of=${state}>
        ${{
          default: r => html`<div class="details receipt">
            ${r.ambiguous && html`<${Ambiguous} other=${r.other_txn} />`}
            <${Facts} rows=${facts(r)} />
            ${r.proposals.map(p => html`<${Proposal} key=${p.id} of=${p} reload=${state.reload} />`)}
            ${r.proposals.length === 0 && html`<${RefundButton} receipt=${r} reload=${state.reload} />`}
            ${
              r.lines.length > 0 &&
              html`
                <h3>${t('商品', 'Lines')}</h3>
                <${DataTable} id=${line => line.line} rows=${r.lines} columns=${lineColumns(r.lines)} />
              `
            }
            <${Section} title=${t('优惠', 'Discounts')} rows=${r.discounts.map(discountRow)} />
            <${Section} title=${t('充值赠送', 'Rewards')} rows=${r.gives.map(giveRow)} />
            <${Section} title=${t('支付方式', 'Tenders')} rows=${r.tenders.map(one => tenderRow(r.store, one))} />
            <${Section} title=${t('账户变动', 'Change of the account')} rows=${changeRows(r.change ?? {})} />
            <${Related} receipt=${r} />
          </div>`,
        }}
      <//>`
  },
}
