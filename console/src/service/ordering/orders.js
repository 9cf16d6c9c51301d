// The online orders of the chain by their states, and those of one member.
import { html, ref } from '../../libraries.js'
import { said, t, word, wordOptions } from '../../language.js'
import { getPages, load } from '../../api.js'
import { count, lasting, money, pickupNumber } from '../../format.js'
import { MINOR, column, freeText, receiptLink, section, timeColumn, withoutEmpty } from '../../parts/crm.js'
import { DataTable } from '../../parts/data-table.js'
import { Metric } from '../../parts/marks.js'
import { storeName, withNames } from '../../parts/names.js'
import { More } from '../../parts/page.js'
import { Part } from '../../parts/part.js'
import { Choice, StoreChoice } from '../../reports/filters.js'
import { go } from '../../route.js'
import { may } from '../../session.js'

const COUNTED = ['placed', 'preparing', 'ready', 'collected']

const stateName = state => word('online_order_state', state)
const nameOf = line => said(line.name) || line.name?.zh || line.sku

const articles = order =>
  order.lines
    .filter(line => !line.option)
    .map(line => nameOf(line) + (line.qty > 1 ? ` × ${line.qty}` : ''))
    .join(t('、', ', '))

const amount = order =>
  order.is_gift ? t(`${count(order.points_used)} 积分`, `${count(order.points_used)} points`) : money(order.payable)

/* How long an open order has been waiting for its next step, or how long an ended one took until it was ready. */
function waited(order, now) {
  const since = { unpaid: order.created_at, placed: order.due_at, preparing: order.due_at, ready: order.ready_at }[
    order.state
  ]
  if (since && Date.parse(since) <= Date.parse(now))
    return t(`已等 ${lasting(since, now)}`, `for ${lasting(since, now)}`)
  if (!order.ready_at || order.is_later) return ''
  return t(`用时 ${lasting(order.due_at, order.ready_at)}`, `made in ${lasting(order.due_at, order.ready_at)}`)
}

function remark(order, now) {
  if (order.state === 'cancelled') return word('order_cancel_reason', order.reason ?? 'by_store')
  const back = order.refunded > 0 && t(`已退 ${money(order.refunded)}`, `${money(order.refunded)} refunded`)
  return [waited(order, now), back].filter(Boolean).join(' · ')
}

const numberOf = order => (order.pickup_no ? pickupNumber(order.pickup_no) : '—')

const columns = now => [
  column(t('取餐号', 'Number'), 'text', numberOf, {
    show: order => (order.txn && may('books') ? receiptLink(order.txn, numberOf(order)) : numberOf(order)),
  }),
  column(t('门店', 'Store'), 'text', order => storeName(order.store)),
  column(t('商品', 'Articles'), 'text', articles, { ...MINOR, show: order => freeText(articles(order)) }),
  column(t('金额', 'Amount'), 'count', order => order.payable, { ...MINOR, show: amount }),
  timeColumn(t('取餐时间', 'Pick-up'), order => order.pickup_at, MINOR),
  column(t('状态', 'State'), 'text', order => stateName(order.state), {
    show: order => html`${stateName(order.state)} <small>${remark(order, now)}</small>`,
  }),
]

function Filters({ state, store }) {
  const choose = changed => go('/ordering', withoutEmpty({ state, store, ...changed }))
  const states = wordOptions('online_order_state')
    .filter(([name]) => name !== 'sending')
    .map(([name, label]) => [name, label()])
  return html`<div class="entries">
    <${StoreChoice} value=${store} choose=${code => choose({ store: code })} />
    <${Choice}
      label=${t('状态', 'State')}
      options=${[['', t('全部状态', 'All states')], ...states]}
      value=${state}
      choose=${one => choose({ state: one })}
    />
  </div>`
}

/* `filters` has `state` and `store`, and must not change. */
export const OnlineOrders = {
  props: ['filters'],
  setup({ filters }) {
    let pages = 1
    const path = '/crm/orders?' + new URLSearchParams(withoutEmpty(filters))
    const list = load(options => withNames(getPages(path, pages, options), options))
    function more() {
      pages++
      list.reload()
    }
    const content = ({ items, next, counts, as_of: now }) => html`
      <dl class="metrics">
        ${COUNTED.map(state => html`<${Metric} title=${stateName(state)} value=${count(counts[state] ?? 0)} />`)}
      </dl>
      <p class="hint">${t('以上含未完成的、预订的和最近 24 小时的订单。', 'These count open and later orders, and those of 24 hours.')}</p>
      <${DataTable}
        id=${order => order.number}
        rows=${items}
        isPartial=${Boolean(next)}
        columns=${columns(now)}
        empty=${t('暂无订单。顾客付款后，订单会显示在这里。', 'No orders. They appear here once they are paid.')}
      />
      ${next && html`<${More} show=${more} />`}
    `
    return () =>
      section(
        t('订单', 'Orders'),
        [],
        html`<${Filters} ...${filters} /><${Part} of=${list}>${{ default: content }}<//>`,
      )
  },
}

function usualInWords({ usual, wants_suggestions: isWanted }) {
  if (!isWanted) return t('会员已关闭个性化推荐。', 'The member has turned personal suggestions off.')
  if (usual.length === 0) return t('最近没有购买商品。', 'The member has bought no articles lately.')
  return (
    t('最近 20 笔消费中常买：', 'Most often in the last 20 sales: ') +
    usual.map(one => t(`${said(one.name)}（${one.times} 次）`, `${said(one.name)} (${one.times})`)).join(t('、', ', '))
  )
}

const OfMember = {
  props: ['account'],
  setup(props) {
    const path = `/crm/accounts/${props.account}/orders`
    const state = load(options => withNames(getPages(path, 1, options), options), { isCostly: true })
    const content = answer => html`<p>${usualInWords(answer)}</p>
      <${DataTable}
        id=${order => order.number}
        rows=${answer.items.filter(order => order.txn)}
        firstRows=${5}
        columns=${columns(new Date().toISOString()).filter(one => !one.minor)}
        empty=${t('没有线上订单。', 'No online orders.')}
      />`
    return () => html`<${Part} of=${state}>${{ default: content }}<//>`
  },
}

/* The audit log records each look, so they are read only on request. */
export const Preferences = {
  props: ['account'],
  setup(props) {
    const isOpen = ref(false)
    const words = () => t('消费偏好和线上订单', 'Preferences and online orders')
    return () => html`<div class="preferences">
      ${isOpen.value && html`<${OfMember} account=${props.account} />`}
      ${!isOpen.value && html`<${More} words=${words()} show=${() => (isOpen.value = true)} />`}
    </div>`
  },
}
