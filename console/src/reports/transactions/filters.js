// The filters of the list of transactions. They are parameters of the page's address, with the names of the API.
import { ElButton, html } from '../../libraries.js'
import { codesOf, t, word } from '../../language.js'
import { Choice, Range, Scope, change, present } from '../filters.js'
import { go, route } from '../../route.js'
import { may } from '../../session.js'
import { KINDS } from './words.js'

const NAMES = 'from to store region kind cashier tender min_amount max_amount number account'.split(' ')

/* The filters in the address, as the query of the API's call. */
export const filterQuery = () =>
  new URLSearchParams(present(Object.fromEntries(NAMES.map(name => [name, route.query[name]])))).toString()

const kindOptions = () => [
  ['', t('所有类型', 'All types')],
  ...KINDS.map(kind => [kind, word('entry', kind)]),
  ['cancellation', t('撤销', 'Cancellation')],
  ['sale,refund', t('消费及退款', 'Sales and their refunds')],
  ['walk_in', t('散客消费及退款', 'Walk-in sales and their refunds')],
  ['top_up,refund_top_up', t('充值及退款', 'Top-ups and their refunds')],
]

const tenderOptions = () => [
  ['', t('所有支付方式', 'All tenders')],
  ...codesOf('tender').map(tender => [tender, word('tender', tender)]),
]

/* A search for a number drops the other filters, which could hide the order. */
function search(event) {
  event.preventDefault()
  go(route.path, present({ number: event.target.elements.number.value.trim() }))
}

function NumberSearch() {
  const label = t('小票号、订单号或支付流水号', 'Receipt, order or payment no.')
  return html`<form class="report-filters number-search" onSubmit=${search}>
    <input
      key=${route.query.number}
      name="number"
      class="choose"
      autocomplete="off"
      maxlength="127"
      aria-label=${label}
      placeholder=${label}
      defaultValue=${route.query.number ?? ''}
    />
    <${ElButton} type="primary" native-type="submit">${t('查询', 'Search')}<//>
    ${filterQuery() && html`<a class="inline" href="#/transactions">${t('清除筛选', 'Clear the filters')}</a>`}
  </form>`
}

/* `defaultValue` keeps what the user is typing when an answer arrives. */
const Field = ({ name, label, shown = text => text, read = text => text.trim(), more }) => html`<input
  key=${route.query[name]}
  class="choose narrow"
  aria-label=${label}
  placeholder=${label}
  defaultValue=${route.query[name] ? shown(route.query[name]) : ''}
  onChange=${({ target }) => target.reportValidity() && change({ [name]: target.value && read(target.value) })}
  ...${more}
/>`

const Amount = ({ name, label }) => html`<${Field}
  name=${name}
  label=${label}
  shown=${fen => (fen / 100).toFixed(2)}
  read=${yuan => String(Math.round(yuan * 100))}
  more=${{ type: 'number', min: 0, max: 1e10, step: 0.01 }}
/>`

/* `list` is the last answer, if there is one. A user who sees no store's figures can only search. */
export const Filters = ({ list }) => html`
  <${NumberSearch} />
  ${
    may('stores') &&
    html`<div class="report-filters">
      <${Range} report=${list} />
      <${Scope} regions=${list?.regions ?? []} />
      <${Choice}
        label=${t('类型', 'Type')}
        value=${route.query.kind ?? ''}
        options=${kindOptions()}
        choose=${kind => change({ kind })}
      />
      <${Choice}
        label=${t('支付方式', 'Tender')}
        value=${route.query.tender ?? ''}
        options=${tenderOptions()}
        choose=${tender => change({ tender })}
      />
      <${Field} name="cashier" label=${t('收银员', 'Cashier')} />
      <${Amount} name="min_amount" label=${t('最低金额', 'Amount from')} />
      <${Amount} name="max_amount" label=${t('最高金额', 'Amount up to')} />
    </div>`
  }
`
