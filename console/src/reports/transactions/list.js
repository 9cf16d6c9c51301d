// The Transactions screen: the orders that pass the filters, newest first. A row opens its receipt.
import { ElDrawer, html, watch } from '../../libraries.js'
import { nameIn, t, word } from '../../language.js'
import { get, load } from '../../api.js'
import { local } from '../../format.js'
import { cardName } from '../../members/marks.js'
import { DataTable } from '../../parts/data-table.js'
import { ExportButton } from '../../parts/export-button.js'
import { storeName, withNames } from '../../parts/names.js'
import { notifyError } from '../../parts/notify.js'
import { More, Page } from '../../parts/page.js'
import { change } from '../filters.js'
import { column } from '../frame.js'
import { route } from '../../route.js'
import { may } from '../../session.js'
import { Filters, filterQuery } from './filters.js'
import { Receipt } from './receipt.js'
import { kindName } from './words.js'

const PATH = '/transactions'

const mayList = () => may('stores') || Boolean(route.query.number || route.query.account)

const minor = (title, value) => ({ title, kind: 'text', minor: true, value })

const columns = items =>
  [
    { title: t('时间', 'Time'), kind: 'text', value: item => local(item.at) },
    { title: t('类型', 'Type'), kind: 'text', value: kindName },
    { title: t('门店', 'Store'), kind: 'text', value: item => storeName(item.store) },
    column(t('小票号', 'Receipt'), 'text', 'txn', { minor: true }),
    column(t('订单号', 'Order no.'), 'text', 'order_no', { minor: true }),
    may('cards') && minor(t('会员卡', 'Card'), item => cardName(item.card_no_masked)),
    minor(t('收银员', 'Cashier'), item => nameIn(item, 'cashier')),
    items.some(item => item.approved_by) && minor(t('授权人', 'Approved by'), item => nameIn(item, 'approved_by')),
    {
      title: t('支付方式', 'Tender'),
      kind: 'text',
      minor: true,
      value: item => item.tenders.map(({ tender }) => word('tender', tender)).join(t('、', ', ')),
    },
    column(t('金额', 'Amount'), 'money', 'amount'),
  ].filter(Boolean)

/* With a filter by tender, a page may be empty although further ones follow. */
async function readPage(query, cursor, options) {
  const page = await get(`${PATH}?${query}${query && '&'}cursor=${cursor}`, options)
  return page.items.length === 0 && page.next ? readPage(query, page.next, options) : page
}

async function read(options) {
  if (!mayList()) return { items: [] }
  const query = filterQuery()
  const [page, regions] = await Promise.all([
    withNames(readPage(query, 0, options), options),
    may('stores') ? get('/regions', options) : { items: [] },
  ])
  return { ...page, query, regions: regions.items }
}

async function readMore(list) {
  const cursor = list.next
  const page = await readPage(list.query, cursor).catch(error => void notifyError(error))
  if (page && list.next === cursor) Object.assign(list, { items: list.items.concat(page.items), next: page.next })
}

function nothing() {
  if (!mayList())
    return t('请输入小票号、订单号或支付流水号。', 'Enter a receipt’s number, an order number or a payment reference.')
  return route.query.number
    ? t(
        '没有找到。请输入完整的单号；离线门店的交易要等恢复联网后才能查到。',
        'Nothing was found. Enter the whole number. An offline store’s orders appear once it reconnects.',
      )
    : t('没有符合条件的交易，请放宽筛选条件。', 'No transactions pass these filters. Choose wider ones.')
}

const List = ({ list }) => html`<section class="card transactions">
  ${
    route.query.account &&
    html`<p class="hint">
      ${t('只列出一个账户的交易。', 'Only the transactions of one account are listed. ')}
      <a class="inline" href=${'#/cards?account=' + route.query.account}>${t('打开该账户', 'Open that account')}</a>
    </p>`
  }
  <${DataTable}
    id=${item => item.txn}
    rows=${list.items}
    columns=${columns(list.items)}
    isPartial=${Boolean(list.next)}
    open=${item => change({ txn: item.txn })}
    empty=${nothing()}
  />
  ${list.next && html`<${More} show=${() => readMore(list)} />`}
</section>`

export const Transactions = {
  setup() {
    // HQ logs each read, so the list does not reload by itself.
    const state = load(read, { isCostly: true })
    watch(filterQuery, () => {
      if (route.path !== PATH) return
      Object.assign(state, { data: null, error: null })
      state.reload()
    })

    return () => {
      const { txn } = route.query
      return html`
        <${Page} title=${t('交易明细', 'Transactions')} of=${state}>
          ${{
            filters: list => html`<${Filters} list=${list} />`,
            actions: list =>
              list.items.length > 0 &&
              html`<${ExportButton} path=${`${PATH}/export?${list.query}`} file="transactions" />`,
            default: list => html`<${List} list=${list} />`,
          }}
        <//>
        <${ElDrawer}
          modelValue=${Boolean(txn)}
          size="min(560px, 100%)"
          title=${t('小票 ', 'Receipt ') + (txn ?? '')}
          onClose=${() => route.path === PATH && change({ txn: '' })}
        >
          ${{ default: () => txn && html`<${Receipt} key=${txn} txn=${txn} />` }}
        <//>
      `
    }
  },
}
