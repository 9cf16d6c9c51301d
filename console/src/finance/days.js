// The Day close screen: whether each store's business day is booked, and whether it agrees with the tills.
import { ElDrawer, html, ref } from '../libraries.js'
import { said, t } from '../language.js'
import { count, day, local, weekday } from '../format.js'
import { CareFilter } from '../parts/care-filter.js'
import { DataTable } from '../parts/data-table.js'
import { State, Store, dayState, markName, storeColumn, symbol, tone } from '../parts/marks.js'
import { storeName, storeOf, withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { MoreStores, StoreSearch, loadStores } from '../parts/store-pages.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { BillItems } from './bill-items.js'
import { PriceChanges } from './price-changes.js'
import { Day } from './day.js'

const STATES = ['matched', 'explained', 'not_compared', 'differs', 'incomplete', 'late', 'open']
const LISTED_MAX = 200
const PAGE_STORES = 500
const MONTHS_BACK = 24

const needsCare = cell => ['differs', 'incomplete', 'late'].includes(cell.state)
const show = query => go('/days', { ...(route.query.month && { month: route.query.month }), ...query })

/* This is a component so that Vue redraws a row only when the days of its store have changed. */
const Row = {
  props: ['storeDays', 'dates'],
  setup: props => () => {
    const { store, days } = props.storeDays
    const name = storeName(store)
    const cells = new Map(days.map(cell => [cell.day, dayState(cell)]))
    return html`<tr data-store=${store}>
      <th scope="row"><${Store} of=${storeOf(store)} /></th>
      ${props.dates.map(date => {
        const state = cells.get(date)
        return !state
          ? html`<td></td>`
          : html`<td class=${`day ${tone(state)} is-${state}`}>
              <button type="button" tabindex="-1" data-day=${date} aria-label=${`${name} ${date}: ${markName(state)}`}>
                ${symbol(state)}
              </button>
            </td>`
      })}
    </tr>`
  },
}

const STEPS = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] }

/* The grid is one stop for Tab, and the arrows move within it: nobody can tab through 9,000 days. */
function move(event) {
  if (!STEPS[event.key]) return
  event.preventDefault()
  const [down, right] = STEPS[event.key]
  const { rows } = event.currentTarget.querySelector('table')
  const from = event.target.closest('td')
  let [row, column] = from ? [from.parentNode.rowIndex, from.cellIndex] : []
  let next = from ? null : event.currentTarget.querySelector('button')
  while (from && !next) {
    row += down
    column += right
    const cell = rows[row]?.cells[column]
    if (!cell) break
    next = cell.querySelector('button')
  }
  next?.focus()
}

function openCell({ target }) {
  if (target.dataset.day) show({ store: target.closest('tr').dataset.store, day: target.dataset.day })
}

/* The grid ends with today, or with the last day of an earlier month. A phone shows only a week of it. */
function showNewest({ el }) {
  el.scrollLeft = el.scrollWidth
}

const Grid = ({ stores, dates }) => html`<div
  class="grid-scroll"
  tabindex="0"
  role="group"
  aria-label=${t('各门店日结状态，可用方向键移动', 'Day close by store; use the arrow keys to move')}
  onKeydown=${move}
  onClick=${openCell}
  onVnodeMounted=${showNewest}
>
  <table class="data days">
    <thead>
      <tr>
        <th scope="col">${t('门店', 'Store')}</th>
        ${dates.map(
          date =>
            html`<th scope="col" title=${date} class=${new Date(date).getUTCDay() % 6 === 0 && 'weekend'}>
              <small>${weekday(date).replace('星期', '')}</small>
              ${Number(date.slice(8))}
            </th>`,
        )}
      </tr>
    </thead>
    <tbody>${stores.map(store => html`<${Row} key=${store.store} storeDays=${store} dates=${dates} />`)}</tbody>
  </table>
</div>`

const OpenDays = ({ cells, isPartial }) => html`<section class="card open-days">
  <h2>${t('待处理的营业日', 'Days that need attention')} <small>${count(cells.length)}</small></h2>
  ${
    isPartial &&
    html`<p class="note warning">
      ${t(
        '这里只包含上面已加载的门店。选择“需关注”可在全部门店中查找。',
        'This covers only the stores loaded above. Select “Needs attention” to search all stores.',
      )}
    </p>`
  }
  ${
    cells.length > LISTED_MAX &&
    html`<p class="hint">
      ${t(`这里只列出最早的 ${LISTED_MAX} 个。`, `Only the oldest ${LISTED_MAX} are listed here.`)}
    </p>`
  }
  <${DataTable}
    id=${cell => cell.store + cell.day}
    rows=${cells.slice(0, LISTED_MAX)}
    open=${cell => show({ store: cell.store, day: cell.day })}
    file=${cells.length <= LISTED_MAX && !isPartial ? 'open-days' : null}
    empty=${t('暂无待处理的营业日。', 'No days need attention.')}
    columns=${[
      storeColumn(cell => cell.store),
      { title: t('营业日', 'Day'), kind: 'text', value: cell => cell.day, show: cell => day(cell.day) },
      {
        title: t('状态', 'Status'),
        kind: 'text',
        value: cell => markName(cell.state),
        show: cell => html`<${State} of=${cell.state} />`,
      },
      {
        title: t('账面金额', 'Books'),
        kind: 'money',
        minor: true,
        value: cell => (cell.offline_since ? null : cell.books),
      },
      { title: t('收银系统', 'Tills'), kind: 'money', minor: true, value: cell => cell.tills },
      { title: t('差异', 'Difference'), kind: 'money', value: cell => cell.difference },
    ]}
  />
</section>`

/* The month that is `n` after "2026-12", and its last day. */
const lastDay = (month, n = 0) =>
  new Date(Date.UTC(Number(month.slice(0, 4)), Number(month.slice(5, 7)) + n, 0)).toISOString().slice(0, 10)

/* Frozen, so that Vue does not watch each of its days. */
async function complete(list, options) {
  const answer = await withNames(list, options)
  const dates = [...new Set(answer.items.flatMap(store => store.days.map(cell => cell.day)))].sort()
  return Object.freeze({ ...answer, dates })
}

const Range = {
  props: ['month'],
  setup(props) {
    const [care, search] = [ref(false), ref('')]
    const range = props.month ? `&from=${props.month}-01&to=${lastDay(props.month)}` : ''
    const filters = () => ({ search: search.value, attention: care.value })
    const days = loadStores(`/days?limit=${PAGE_STORES}${range}`, filters, complete)
    const matches = ({ store, days: cells }) =>
      (!care.value || cells.some(needsCare)) &&
      (store + storeOf(store).name.zh + storeOf(store).name.en).toLowerCase().includes(search.value.toLowerCase())
    const months = now => Array.from({ length: MONTHS_BACK }, (_, n) => lastDay(local(now), -n).slice(0, 7))

    return () =>
      html`<${Page} title=${t('日结', 'Day close')} of=${days}>
        ${{
          actions: ({ as_of: now }) => html`
            <select
              class="choose"
              aria-label=${t('期间', 'Period')}
              onChange=${({ target }) => go('/days', target.value ? { month: target.value } : {})}
            >
              <option value="">${t('最近两周', 'Last two weeks')}</option>
              ${months(now).map(month => html`<option selected=${month === props.month}>${month}</option>`)}
            </select>
            <${StoreSearch} search=${search} />
            <${CareFilter} care=${care} />
          `,
          default: ({ items, next, dates }) => {
            const stores = days.rows(matches)
            const open = stores
              .flatMap(({ store, days: cells }) => cells.filter(needsCare).map(cell => ({ ...cell, store })))
              .sort((a, b) => (a.day > b.day) - (a.day < b.day))
            const { store, day: date } = route.query
            const bills = may('books') && html`<${BillItems} key="bills" />`
            const showsBillsFirst = route.query.show === 'bills'
            const isChosen = !!store && /^\d{4}-\d\d-\d\d$/.test(date)
            return html`
              ${showsBillsFirst && bills}
              <section class="card grid">
                ${
                  stores.length > 0
                    ? html`
                        <h2>${[...new Set([dates[0], dates.at(-1)])].map(day).join(' – ')}</h2>
                        <${Grid} stores=${stores} dates=${dates} />
                        <p class="legend">${STATES.map(state => html`<${State} of=${state} />`)}</p>
                      `
                    : html`<p class="nothing">
                        ${
                          items.length === 0 && !days.isLarge
                            ? t('这段时间没有门店营业。', 'No store had a business day in this period.')
                            : t('没有符合条件的门店。', 'No store matches.')
                        }
                      </p>`
                }
                <${MoreStores} of=${days} />
              </section>
              <${OpenDays} cells=${open} isPartial=${!!next} />
              ${!showsBillsFirst && bills}
              ${
                dates.length > 0 &&
                html`<${PriceChanges}
                  key=${dates.at(-1)}
                  from=${dates[0]}
                  to=${dates.at(-1)}
                  stores=${stores.map(one => one.store)}
                />`
              }
              <${ElDrawer}
                modelValue=${isChosen}
                size="min(560px, 100%)"
                title=${isChosen ? `${said(storeOf(store).name)} · ${day(date)} ${weekday(date)}` : ''}
                onClose=${() => route.path === '/days' && show({})}
              >
                ${{
                  default: () =>
                    isChosen &&
                    html`<${Day} key=${store + date} store=${store} day=${date} onChanged=${days.reload} />`,
                }}
              <//>
            `
          },
        }}
      <//>`
  },
}

export const Days = () => {
  const month = /^2\d{3}-(0[1-9]|1[0-2])$/.exec(route.query.month)?.[0] ?? ''
  return html`<${Range} key=${month} month=${month} />`
}
