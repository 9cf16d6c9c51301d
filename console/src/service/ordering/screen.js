// The page on which an owner sets up online orders, and follows them.
import { html } from '../../libraries.js'
import { t } from '../../language.js'
import { get, getPages, load } from '../../api.js'
import { withNames } from '../../parts/names.js'
import { More, Page } from '../../parts/page.js'
import { route } from '../../route.js'
import { may } from '../../session.js'
import { OnlineOrders } from './orders.js'
import { OrderingStores } from './stores.js'

export const orderingTitle = () => t('线上点单', 'Online ordering')

/* Only trib-crm knows whether it serves the member's page. The list works without its answer. */
async function lacksPage(options) {
  const channels = may('rules') && (await get('/crm/channels', options).catch(() => null))
  return Boolean(channels) && !channels.page_url
}

async function readStores(pages, options) {
  const [list, isPageMissing] = await Promise.all([getPages('/ordering?limit=100', pages, options), lacksPage(options)])
  if (isPageMissing) list.items.forEach(row => row.missing.unshift('page'))
  return list
}

export const Ordering = {
  setup() {
    let pages = 1
    const state = load(options => withNames(readStores(pages, options), options))
    function more() {
      pages++
      state.reload()
    }
    const content = ({ items, next }) => html`<p class="note">
        ${t(
          '顾客在会员中心点单并付款，到店自取。门店在收银台接单，价格和优惠与店内一致。',
          'Customers order and pay on the member’s page, and collect in the store. Staff use the counter for this.',
        )}
      </p>
      <${OrderingStores} items=${items} reload=${state.reload} />
      ${next && html`<${More} show=${more} />`}
      <${OnlineOrders}
        key=${[route.query.state, route.query.store].join()}
        filters=${{ state: route.query.state, store: route.query.store }}
      />`
    const actions = () => may('rules') && html`<a href="#/posters?for=ordering">${t('点单海报', 'Posters')}</a>`

    return () => html`<${Page} title=${orderingTitle()} of=${state}>${{ default: content, actions }}<//>`
  },
}
