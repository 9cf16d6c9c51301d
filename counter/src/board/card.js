// Draws one online order, with the button for its next step.
import { lineName, presetsOf } from '../catalog.js'
import { Button } from '../parts/controls.js'
import { warning } from '../parts/notice.js'
import { hostTime } from '../session.js'
import { count, html, money, ref, t } from '../shared.js'
import * as actions from './actions.js'
import { awaitsStart, itemsOf, listOf, pickupNo, timeInWords } from './orders.js'

const LONG_WAIT_MIN = 15

const ENDS = {
  ...actions.REASONS,
  customer: () => t('顾客已取消', 'Cancelled by the customer'),
  not_started: () => t('超时未制作，已自动取消', 'Nobody started it in time'),
  refunded: () => t('已全部退款', 'Refunded in full'),
}

const minutesSince = ms => Math.floor((hostTime() - ms) / 60_000)

function waitTag({ ready_ms: readyMs }) {
  const waited = minutesSince(readyMs)
  if (waited < 1) return ['online', t('刚做好', 'Just made')]
  if (waited > 99) return ['limited', t(`${timeInWords(readyMs)} 做好`, `Made ${timeInWords(readyMs)}`)]
  return [waited < LONG_WAIT_MIN ? 'online' : 'limited', t(`已等 ${waited} 分钟`, `Waiting ${waited} min`)]
}

/* Returns its class and its text. */
function tagOf(order) {
  if (order.state === 'unpaid') return ['limited', timeInWords(order.confirmed_ms)]
  if (order.state === 'ready') return waitTag(order)
  if (order.state === 'collected') return ['online', `${t('已取走', 'Collected')} ${timeInWords(order.ended_ms)}`]
  if (order.state === 'uncollected') return ['limited', t('未取餐', 'Not collected')]
  if (order.state === 'cancelled') return ['down', `${t('已取消', 'Cancelled')} ${timeInWords(order.ended_ms)}`]
  const [late, time] = [minutesSince(order.pickup_ms), timeInWords(order.pickup_ms)]
  if (late > 0) return ['down', t(`超时 ${late} 分钟`, `${late} min late`)]
  return order.is_later ? ['limited', t(`预订 ${time}`, `Booked ${time}`)] : ['soon', t(`${time} 取`, `For ${time}`)]
}

function factsOf({ state, digits, account, payable, refunded, is_gift: isGift }) {
  const who = account ? t('会员', 'Member') : t('散客', 'Guest')
  const back = refunded > 0 && t(`已退 ${money(refunded)}`, `refunded ${money(refunded)}`)
  if (digits && ['ready', 'unpaid'].includes(state)) return [t('核对码 ', 'Check code '), html`<b>${digits}</b>`]
  if (isGift || state === 'unpaid') return who
  return `${who} · ${back || t(`已付 ${money(payable)}`, `paid ${money(payable)}`)}`
}

const nameOf = ({ sku, name }) => lineName({ sku, sku_name: name })

/* An option that is not the preset one stands out. */
function Options({ item }) {
  const presets = presetsOf(item.sku)
  function option(one) {
    if (one.refunded >= one.qty) return html`<s>${nameOf(one)}</s>`
    return presets.includes(one.sku) ? nameOf(one) : html`<em>${nameOf(one)}</em>`
  }
  return html`<small>${item.options.flatMap((one, i) => [i > 0 && ' / ', option(one)])}</small>`
}

function Item({ item, order }) {
  const { qty, refunded = 0 } = item
  const points = count(order.points_used ?? 0)
  return html`<li class=${{ struck: refunded >= qty }}>
    <b>${qty - refunded || qty} ×</b>
    <span>
      <b>${nameOf(item)}</b>
      ${item.options.length > 0 && html`<${Options} item=${item} />`}
      ${order.is_gift && html`<small>${t(`${points} 积分兑换`, `A gift for ${points} points`)}</small>`}
    </span>
    ${refunded > 0 && html`<small class="back">${t(`已退 ${refunded} 件`, `${refunded} refunded`)}</small>`}
  </li>`
}

function warningOf(order) {
  if (order.state === 'cancelled') return ENDS[order.reason]?.()
  if (!awaitsStart(order)) return null
  if (order.is_inherited) return t('来自旧主机，请核对是否已制作', 'From the earlier host: check whether it was made')
  return !order.is_booked && t('等待总部确认，请暂勿制作', 'Waiting for HQ to confirm it. Do not make it yet')
}

function startButton(order) {
  if (!actions.isConfirmed(order)) return [t('先行制作…', 'Start anyway…'), actions.start]
  if (listOf(order) === 'later') return [t('提前制作', 'Start early'), actions.start]
  const text = actions.printsSlips() ? t('开始制作并打印', 'Start and print') : t('开始制作', 'Start')
  return [text, actions.start, 'primary']
}

/* Each is `[text, act, kind]`. */
function buttonsOf(order) {
  const more = [t('更多', 'More'), actions.showMore]
  if (order.state === 'unpaid') return [[t('顾客已付款，先行出单…', 'The customer has paid: serve…'), actions.serve]]
  if (order.state === 'placed') return [[t('拒单', 'Decline'), actions.decline], startButton(order)]
  if (awaitsStart(order)) return [more, startButton(order)]
  if (order.state === 'preparing') return [more, [t('做好了，通知取餐', 'Ready'), actions.reportReady, 'primary ready']]
  if (order.state === 'ready') return [more, [t('已取走', 'Collected'), actions.handOver, 'collect']]
  return [[t('查看小票', 'Open the receipt'), actions.openReceipt]]
}

export const Card = {
  props: ['order', 'isFound'],
  setup(props) {
    const isBusy = ref(false)
    const run = warning(async act => {
      isBusy.value = true
      try {
        await act(props.order)
      } finally {
        isBusy.value = false
      }
    })
    const button = ([text, act, kind]) =>
      html`<${Button} text=${text} kind=${kind} disabled=${isBusy.value} act=${() => run(act)} />`

    return () => {
      const { order, isFound } = props
      const [kind, words] = tagOf(order)
      const isNew = listOf(order) === 'due' && actions.isConfirmed(order)
      return html`<article class=${['online-order', { new: isNew, found: isFound }]}>
        <header>
          <h3>${pickupNo(order)}</h3>
          <small>${factsOf(order)}</small>
          <span class=${`tag ${kind}`}>${words}</span>
        </header>
        <ul>
          ${itemsOf(order).map(item => html`<${Item} item=${item} order=${order} />`)}
        </ul>
        ${order.note && html`<p class="remark limited">${order.note}</p>`}
        ${warningOf(order) && html`<p class="remark down">${warningOf(order)}</p>`}
        <div class="actions">${buttonsOf(order).map(button)}</div>
      </article>`
    }
  },
}
