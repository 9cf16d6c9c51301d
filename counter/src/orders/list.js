// A business day's orders, newest first. It has no totals: those are the manager's, under Shift.
import { call, clock, isHostDown, refusal } from '../api.js'
import { Button } from '../parts/controls.js'
import { Refusal, warn } from '../parts/notice.js'
import { health, may, session } from '../session.js'
import { html, nextTick, onUnmounted, reactive, t, watch } from '../shared.js'
import { open, opened } from './refund.js'
import { amountInWords, customerName, kindName, onlineName, paidBy, stateInWords } from './words.js'

const PAGE = 50
const PAGE_MAX = 200
const DAY_MS = 86_400_000

const FILTERS = {
  '': ['全部', 'All'],
  sale: ['消费', 'Sales'],
  top_up: ['充值', 'Top-ups'],
  refund: ['退款', 'Refunds'],
}

const empty = () => ({ orders: null, cursor: null, error: null })

/* `day` is null for the present business day. */
const list = reactive({ day: null, verb: '', ...empty() })

const day = () => list.day ?? health.value.business_day

let reads = 0

async function read({ cursor = '', limit = PAGE, isPoll = false } = {}) {
  const mine = ++reads
  try {
    const query = new URLSearchParams({ day: day(), verb: list.verb, cursor, limit })
    const { orders, next_cursor: next = null } = await call('GET', `/orders?${query}`, undefined, { isPoll })
    if (mine !== reads) return
    Object.assign(list, { orders: cursor ? [...list.orders, ...orders] : orders, cursor: next, error: null })
  } catch (error) {
    if (mine === reads) list.error = refusal(error)
  }
}

const readMore = () => read({ cursor: list.cursor })

/* Keeps the list up to date while the calling component is mounted. */
export function useList() {
  const anew = () => Object.assign(list, empty()) && read()
  const length = () => Math.max(PAGE, list.orders?.length ?? 0)
  const update = () => length() <= PAGE_MAX && read({ limit: length(), isPoll: true })
  watch([day, () => list.verb], anew, { immediate: true })
  watch([() => health.value.seq.stored, () => `${opened.receipt?.state} ${opened.receipt?.refunded}`], update)
  watch(isHostDown, isDown => !isDown && list.error && update())
  onUnmounted(() => Object.assign(list, { day: null, verb: '' }))
}

/* Opens the next older (1) or newer (-1) order. */
export async function openNext(by) {
  const next = () => list.orders?.[list.orders.findIndex(one => one.txn === opened.txn) + by]
  if (!next() && by > 0 && list.cursor) await readMore()
  if (!next()) return
  await open(next().txn)
  nextTick(() => document.querySelector('.day .selected')?.scrollIntoView({ block: 'nearest' }))
}

function moveDay(by) {
  const moved = new Date(Date.parse(day()) + by * DAY_MS).toISOString().slice(0, 10)
  list.day = moved < health.value.business_day ? moved : null
}

/* A cashier goes back only as far as the lane's open shift. */
const hasEarlierDay = () => may('manage') || session.value.shift?.opened_day < day()

function Head() {
  const canMove = by => (by > 0 ? Boolean(list.day) : hasEarlierDay())
  const move = (by, sign, text) =>
    html`<button type="button" aria-label=${text} disabled=${!canMove(by)} onClick=${() => moveDay(by)}>
      ${sign}
    </button>`
  const chip = ([verb, words]) =>
    html`<button type="button" aria-pressed=${verb === list.verb} onClick=${() => (list.verb = verb)}>
      ${t(...words)}
    </button>`
  const days = html`<span class="pieces">
    ${move(-1, '‹', t('前一天', 'The day before'))}
    ${move(1, '›', t('后一天', 'The day after'))}
  </span>`
  const isToday = day() === health.value.clock.at.slice(0, 10)
  return html`<header>
    <h2>${isToday ? t('今日订单', "Today's orders") : t(`${day()} 的订单`, `Orders of ${day()}`)}</h2>
    <small>${list.orders?.length}${list.cursor ? '+' : ''}</small>
    ${(canMove(-1) || canMove(1)) && days}
    <div class="chips">${Object.entries(FILTERS).map(chip)}</div>
  </header>`
}

function Row({ of }) {
  const state = stateInWords(of)
  return html`<tr class=${{ selected: of.txn === opened.txn }} onClick=${() => open(of.txn).catch(warn)}>
    <td>${clock(of.at)}</td>
    <td class="wide hint">${of.txn}</td>
    <td><button type="button" class=${`kind ${of.verb}`} tabindex="-1">${kindName(of)}</button></td>
    <td class="customer">
      ${customerName(of)}
      ${onlineName(of) && html`<small>${onlineName(of)}</small>`}
    </td>
    <td class="wide">${paidBy(of)}</td>
    <td class="amount">
      <b>${amountInWords(of)}</b>
      ${state && html`<small class="off">${state}</small>`}
    </td>
  </tr>`
}

const Table = () => html`<table>
  <thead>
    <tr>
      <th>${t('时间', 'Time')}</th>
      <th class="wide">${t('小票号', 'Receipt')}</th>
      <th>${t('类型', 'Type')}</th>
      <th>${t('顾客', 'Customer')}</th>
      <th class="wide">${t('支付方式', 'Paid by')}</th>
      <th class="amount">${t('金额', 'Amount')}</th>
    </tr>
  </thead>
  <tbody>
    ${list.orders.map(one => html`<${Row} key=${one.txn} of=${one} />`)}
  </tbody>
</table>`

export const List = () => html`<section class="cart day" aria-busy=${!list.orders && !list.error}>
  <${Head} />
  <${Refusal} of=${list.error} />
  <div class="details" tabindex="0" role="group" aria-label=${t('订单列表', 'List of orders')}>
    ${list.orders?.length > 0 && html`<${Table} />`}
    ${list.orders?.length === 0 && !list.cursor && html`<p class="empty">${t('没有订单。', 'There are no orders.')}</p>`}
    ${list.cursor && html`<${Button} text=${t('更早的订单', 'Earlier orders')} kind="link" act=${readMore} />`}
  </div>
</section>`
