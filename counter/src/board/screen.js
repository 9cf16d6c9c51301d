// The board: online orders in three columns, those for later, and those that have ended.
import { isHostDown, mistake, refusal } from '../api.js'
import { useKeys } from '../keys.js'
import { TopBar } from '../parts/frame.js'
import { clearNotice, warnOfScan } from '../parts/notice.js'
import { PAYMENT_CODE, isPaymentCode } from '../payments/wallets.js'
import { search } from '../sell/search.js'
import { health } from '../session.js'
import { html, nextTick, onUnmounted, reactive, t, watch } from '../shared.js'
import { bell, isMuted } from './bell.js'
import { Card } from './card.js'
import { Controls } from './controls.js'
import { board, listOf, lists, readBoard } from './orders.js'

const NOT_FOUND = mistake('该会员没有待取的线上订单。', 'This member has no open online order.')

const TABS = {
  now: [() => t('进行中', 'Now'), ['due', 'preparing', 'ready']],
  later: [() => t('预订', 'Later'), ['later']],
  ended: [() => t('已结束', 'Ended'), ['ended']],
}

/* Each list's title and hint. */
const HEADS = {
  due: () => [t('待制作', 'To make'), t('开始制作后，顾客不能自行取消', 'Once started, customers cannot cancel')],
  preparing: () => [t('制作中', 'Being made')],
  ready: () => [t('待取餐', 'To collect'), t('可扫会员码查找', "Scan a member's code")],
  later: () => [t('预订', 'For later'), t('到制作时间会再次响铃', 'Each rings again when it is due')],
  ended: () => [t('已结束', 'Ended'), t('最近 100 单', 'The last 100')],
}

/* `found` has the numbers of the scanned member's orders. */
const view = reactive({ tab: 'now', found: [] })

async function findMember(text) {
  if (isPaymentCode(text)) throw PAYMENT_CODE
  const accounts = (await search({ card_no: text })).accounts.map(one => one.account)
  const { ready, preparing, due, later } = lists.value
  const found = [...ready, ...preparing, ...due, ...later].filter(order => accounts.includes(order.account))
  view.found = found.map(order => order.number)
  if (found.length === 0) throw NOT_FOUND
  clearNotice()
  view.tab = listOf(found[0]) === 'later' ? 'later' : 'now'
  nextTick(() => document.querySelectorAll('.found').forEach(card => card.scrollIntoView({ block: 'nearest' })))
}

const card = order => html`<${Card} key=${order.number} order=${order} isFound=${view.found.includes(order.number)} />`

/* Most of these are paid within seconds, so they stay folded. */
const Unpaid = ({ orders }) => html`<details>
  <summary>${t(`等待付款 ${orders.length}`, `Waiting for payment: ${orders.length}`)}</summary>
  ${orders.map(card)}
</details>`

function Column({ name }) {
  const [title, hint] = HEADS[name]()
  const { [name]: orders, unpaid } = lists.value
  return html`<section class=${`list-${name}`} aria-label=${title}>
    <h2>${title}<span class="badge">${orders.length}</span><small>${hint}</small></h2>
    <div class="orders-of-list">${orders.map(card)}</div>
    ${name === 'due' && unpaid.length > 0 && html`<${Unpaid} orders=${unpaid} />`}
  </section>`
}

const Tabs = () => html`<div class="chips">
  ${Object.entries(TABS).map(
    ([
      tab,
      [title, names],
    ]) => html`<button type="button" aria-pressed=${view.tab === tab} onClick=${() => (view.tab = tab)}>
      ${`${title()} ${names.flatMap(name => lists.value[name]).length}`}
    </button>`,
  )}
</div>`

function stateInWords({ is_on: isOn, is_paused: isPaused }) {
  if (!isOn)
    return t('总部已关闭本店的线上点单，请处理完现有订单。', 'HQ has turned online orders off. Finish the open ones.')
  return isPaused && t('已暂停接单，顾客不能下今天的单。', 'Paused: customers cannot order for today.')
}

const mutedInWords = () =>
  t(
    '本机已静音。如果本店没有其他设备响铃，顾客不能下单即取。',
    'This device is muted. Unless another one rings, customers cannot order for now.',
  )

/* A failed read is repeated with the next poll of the health. A new business day ends a pause without a revision. */
function useBoard() {
  const read = () => readBoard().catch(refusal)
  const isStale = () => board.value?.revision !== bell.value?.revision
  watch([bell, () => health.value.business_day], read, { immediate: true })
  watch(health, () => isStale() && !isHostDown.value && read())
  onUnmounted(() => Object.assign(view, { tab: 'now', found: [] }))
}

export const Board = {
  setup() {
    board.value = null
    useBoard()
    useKeys({ scan: text => findMember(text).catch(warnOfScan) })

    const start = () => html`<div class="board-bar">
      <${Tabs} />
      ${board.value && html`<${Controls} />`}
    </div>`
    return () => {
      const state = board.value && stateInWords(board.value)
      return html`<main class="screen online-orders">
        <${TopBar} start=${start()} />
        <h1 class="unseen">${t('接单', 'Online orders')}</h1>
        ${state && html`<p class="banner limited" role="status">${state}</p>`}
        ${isMuted.value && html`<p class="banner limited" role="status">${mutedInWords()}</p>`}
        <div class=${['board', { single: view.tab !== 'now' }]} aria-busy=${!board.value}>
          ${TABS[view.tab][1].map(name => html`<${Column} key=${name} name=${name} />`)}
        </div>
      </main>`
    }
  },
}
