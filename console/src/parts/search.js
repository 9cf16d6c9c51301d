// The one search field, which finds a member, an order, a store, an article or a page. A single hit opens at once.
import { html, onUnmounted, ref } from '../libraries.js'
import { t } from '../language.js'
import { get } from '../api.js'
import { local, money } from '../format.js'
import { findArticles } from '../goods/article-search.js'
import { CardState, cardName, memberName } from '../members/marks.js'
import { find } from '../members/search.js'
import { go } from '../route.js'
import { may } from '../session.js'
import { kindName } from '../reports/transactions/words.js'
import { isFormOpen, plain } from './form.js'
import { allStores, findStores, hasMoreStores, storeLabel, storeName, withNames } from './names.js'
import { errorInWords } from './reasons.js'

const LISTED_MAX = 20 // of each other kind
const MEMBERS_MAX = 200 // of one search at the server

/* A hit is `{key, title(), hint(), status?, address}`. */

const MATCHES = {
  phone: () => t('手机号相符', 'phone number matches'),
  phone_last4: () => t('手机尾号相符', 'phone number ends so'),
  card_no: () => t('卡号相符', 'card number matches'),
  card_last4: () => t('卡尾号相符', 'card number ends so'),
}

const memberHit = hit => ({
  key: hit.account,
  title: () => [memberName(hit.member), cardName(hit.card_no_masked)].filter(Boolean).join(' · '),
  hint: () => [t('会员', 'Member'), storeName(hit.home_store), ...hit.matched.map(by => MATCHES[by]())].join(' · '),
  status: hit.status,
  address: ['/cards', { account: hit.account }],
})

const orderHit = order => ({
  key: order.txn,
  title: () => `${kindName(order)} ${money(order.amount)}`,
  hint: () => [t('小票 ', 'Receipt ') + order.txn, storeName(order.store), local(order.at)].join(' · '),
  address: ['/transactions', { number: order.txn, txn: order.txn }],
})

const storeHit = store => ({
  key: store,
  title: () => storeLabel(store),
  hint: () => t('门店', 'Store'),
  address: ['/stores', { store }],
})

const articleHit = ({ sku, name, price }) => ({
  key: 'article ' + sku,
  title: () => `${name} ${price}`.trim(),
  hint: () => `${t('商品', 'Article')} · ${sku}`,
  address: ['/articles', { sku }],
})

/* A page that has exactly this title comes first. `items` are those of the menu. */
function findPages(text, items) {
  const wanted = text.toLowerCase()
  const hits = items.flatMap(item =>
    item.sections.flatMap(section =>
      section.pages.map(page => ({
        key: page.path,
        title: page.title,
        hint: () => [...new Set([item.title(), section.title(), page.title()])].join(' › '),
        address: [page.path],
        words: [page.words, section.hint?.()].join(' '),
        terms: [page.title(), ...(page.words?.split(' ') ?? [])].filter(term => /\P{ASCII}/u.test(term)),
      })),
    ),
  )
  const isExact = hit => hit.title().toLowerCase() === wanted
  const found = hits.filter(hit => `${hit.hint()} ${hit.words}`.toLowerCase().includes(wanted))
  // Chinese has no spaces, so a phrase such as 怎么退款 is searched for the pages' terms.
  return (found.length > 0 ? found : hits.filter(hit => hit.terms.some(term => wanted.includes(term))))
    .sort((a, b) => isExact(b) - isExact(a))
    .slice(0, LISTED_MAX)
}

const mayFindOrders = () => may('cards') || may('stores')

const findMembers = text => (may('cards') && !/\P{ASCII}/u.test(text) ? find(text) : [])

/* A text that can be no card's number may still be an order's. */
const unlessMalformed = error => (error.code === 'bad_value' ? [] : Promise.reject(error))

/* The rest of the search must work even if the rules cannot be read. */
const unlessRefused = error => (error instanceof Error ? Promise.reject(error) : [])

const findOrders = number =>
  get('/transactions?' + new URLSearchParams({ number, limit: LISTED_MAX })).then(
    ({ items }) => items.map(orderHit),
    unlessMalformed,
  )

async function findNamedStores(text) {
  if (!may('stores')) return []
  if (hasMoreStores()) return findStores(text, LISTED_MAX).catch(unlessMalformed)
  return allStores().filter(store => storeLabel(store).toLowerCase().includes(text.toLowerCase()))
}

/* The search for an order has the number in its address, which is logged. So a text that may be a phone's or a card's
 * number is sent there only if the user asks for that. */
async function search(text, items) {
  const members = await withNames(Promise.resolve(findMembers(text)).catch(unlessMalformed))
  const isPersonal = /^\+?\d{5,19}$/.test(text.replace(/ /g, '')) || /^1\d\d-\d{4}-\d{4}$|^(\d{4}-){3}\d+$/.test(text)
  const hits = members.map(memberHit)
  if (members.some(hit => hit.matched.includes('card_no') || hit.matched.includes('phone'))) return { hits }
  const [articles, stores, orders] = await Promise.all([
    may('rules') ? findArticles(text, LISTED_MAX).catch(unlessRefused) : [],
    isPersonal ? [] : findNamedStores(text),
    isPersonal || !mayFindOrders() ? [] : findOrders(text),
  ])
  // A number that is only a part of a barcode may be an order's.
  const isArticle = articles.length === 1 && articles[0].isExact
  const others = [...findPages(text, items), ...stores.slice(0, LISTED_MAX).map(storeHit), ...orders]
  return {
    hits: [...others, ...hits, ...articles.map(articleHit)],
    mayBeOrder: isPersonal && mayFindOrders() && !isArticle,
    isAmbiguous: isPersonal && articles.length > 0 && !isArticle,
    lacksMembers: !may('cards') && (isPersonal || /^\d{4}$/.test(text)),
  }
}

const Hit = ({ of: hit, open }) => html`<li>
  <button type="button" onClick=${() => open(hit)}>
    <span>${hit.title()} ${hit.status && hit.status !== 'active' && html`<${CardState} of=${hit.status} />`}</span>
    <small>${hit.hint()}</small>
  </button>
</li>`

const notAllowed = () =>
  t(
    '您的角色无权查找会员。请联系总部客服，或在门店的收银端查找。',
    'Your role has no permission to look up members. Ask HQ’s support, or use a store’s counter.',
  )

function nothing(lacksMembers) {
  if (lacksMembers) return notAllowed()
  const why = t(
    '查找会员请用手机号或卡号，不能用姓名；新卡和新订单在门店上传流水后才能查到。',
    ' You cannot search by a member’s name. New cards and orders appear once their store uploads.',
  )
  return t('没有找到。', 'Nothing was found.') + (may('cards') ? why : '')
}

const tooMany = () =>
  t('仅显示最新的 200 位，请用完整的号码查询。', 'Only the newest 200 are listed. Search by the whole number.')

const Found = ({
  of: { hits = [], error, mayBeOrder, lacksMembers },
  open,
  searchOrders,
}) => html`<div class="search-hits">
  ${error && html`<p class="note danger" role="alert">${errorInWords(error)}</p>`}
  ${!error && hits.length === 0 && html`<p class="nothing" role="status">${nothing(lacksMembers)}</p>`}
  ${hits.length >= MEMBERS_MAX && html`<p class="note warning">${tooMany()}</p>`}
  <ul>
    ${hits.map(hit => html`<${Hit} key=${hit.key} of=${hit} open=${open} />`)}
  </ul>
  ${
    mayBeOrder &&
    html`<button type="button" class="link" onClick=${searchOrders}>
      ${t('按订单号查找', 'It is an order’s number')}
    </button>`
  }
</div>`

/* `items` are those of the menu. */
export const Search = {
  props: ['items'],
  setup(props) {
    const [form, found] = [ref(null), ref(null)]
    const text = () => plain(form.value.elements.text.value).trim()
    let newest = 0

    function close() {
      newest++
      found.value = null
    }

    function open(hit) {
      close()
      form.value.reset()
      go(...hit.address)
    }

    async function show(promise) {
      const mine = ++newest
      const result = await promise.catch(error => (error instanceof Error ? Promise.reject(error) : { error }))
      if (mine !== newest) return
      if (result.hits?.length === 1 && !result.isAmbiguous) open(result.hits[0])
      else found.value = result
    }

    function submit(event) {
      event.preventDefault()
      if (text()) show(search(text(), props.items))
    }

    /* "/" goes to the search, from everywhere but a field or a form. */
    function onKeydown(event) {
      if (event.key === 'Escape') close()
      if (event.key !== '/' || event.target.closest('input, textarea') || isFormOpen()) return
      event.preventDefault()
      form.value.elements.text.select()
    }
    const onClick = ({ target }) => found.value && !form.value.contains(target) && close()
    addEventListener('keydown', onKeydown)
    addEventListener('click', onClick, true)
    onUnmounted(() => {
      removeEventListener('keydown', onKeydown)
      removeEventListener('click', onClick, true)
    })

    const label = () => t('搜索会员、小票、商品或功能', 'Search members, receipts, articles or pages')
    const searchOrders = () => show(findOrders(text()).then(hits => ({ hits })))

    return () => html`<form class="search" role="search" ref=${form} onSubmit=${submit}>
      <input
        name="text"
        type="search"
        class="choose"
        autocomplete="off"
        maxlength="127"
        aria-label=${label()}
        placeholder=${label()}
        onInput=${close}
      />
      ${found.value && html`<${Found} of=${found.value} open=${open} searchOrders=${searchOrders} />`}
    </form>`
  },
}
