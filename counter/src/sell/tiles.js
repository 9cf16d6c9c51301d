// The articles as tiles, by category or by the text in the search field.
import { articleName, articlesNamed, catalog, nameOf } from '../catalog.js'
import { warn } from '../parts/notice.js'
import { computed, html, money, onUnmounted, ref, t, watch } from '../shared.js'
import { OptionBar } from './options.js'
import { keepFetching, tileDetails } from './pictures.js'
import { draft } from './sale.js'

/* A large catalog is drawn so many tiles at a time. */
const PAGE = 60
const COLOURS = 6

export const shortMoney = fen => money(fen).replace(/\.00$/, '')

export const unitPrice = (fen, { weighed, unit }) => shortMoney(fen) + (weighed ? `/${unit}` : '')

const Tile = {
  props: ['article', 'pieces', 'add'],
  setup: props => () => {
    const { article, pieces } = props
    const colour = Math.max(0, catalog.value.categories.indexOf(article.category)) % COLOURS
    const { url, description } = tileDetails.value.get(article.sku) ?? {}
    const kinds = ['tile', `colour-${colour}`, { chosen: pieces > 0, pictured: url }]
    return html`<button
      type="button"
      class=${kinds}
      title=${description}
      onClick=${() => props.add(article).catch(warn)}
    >
      <span class="name">${articleName(article)}</span>
      ${description && html`<span class="description">${description}</span>`}
      ${url && html`<img src=${url} alt="" />`}
      ${article.price === undefined && html`<small>${t('输入金额', 'Open price')}</small>`}
      ${article.price !== undefined && html`<b>${unitPrice(article.price, article)}</b>`}
      ${pieces > 0 && html`<span class="badge">${pieces}</span>`}
    </button>`
  },
}

export const Tiles = {
  props: ['text', 'add'],
  setup(props) {
    const chosen = ref(null)
    const shown = ref(PAGE)
    const category = computed(() => (catalog.value.categories.includes(chosen.value) ? chosen.value : null))
    const articles = computed(() => {
      const { soldAlone } = catalog.value
      if (props.text) return articlesNamed(props.text)
      return category.value ? soldAlone.filter(article => article.category === category.value) : soldAlone
    })
    const shownSkus = () => articles.value.slice(0, shown.value).map(article => article.sku)
    watch(articles, () => (shown.value = PAGE))
    onUnmounted(keepFetching(() => (draft().lines.length > 0 || props.text ? [] : shownSkus())))

    const chip =
      id => html`<button type="button" aria-pressed=${category.value === id} onClick=${() => (chosen.value = id)}>
      ${id === null ? t('全部', 'All') : nameOf('category', id)}
    </button>`

    return () => {
      const { categories } = catalog.value
      const pieces = new Map()
      for (const line of draft().lines) pieces.set(line.sku, (pieces.get(line.sku) ?? 0) + line.pieces)
      const tile = article =>
        html`<${Tile} key=${article.sku} article=${article} pieces=${pieces.get(article.sku) ?? 0} add=${props.add} />`
      const none = props.text
        ? t(
            '没有这个名称的商品。按回车键查找条码或会员。',
            'No article has this name. Press Enter to find a code or a member.',
          )
        : t('没有在售商品，请联系总部。', 'Nothing is on sale. Ask HQ.')
      const more = html`<button type="button" class="button" onClick=${() => (shown.value += PAGE)}>
        ${t('显示更多', 'Show more')}
      </button>`
      const options = OptionBar()
      return html`<section class=${['articles', { 'with-options': options }]} aria-label=${t('商品', 'Articles')}>
        ${categories.length > 1 && html`<div class="chips">${[null, ...categories].map(chip)}</div>`}
        <div class="tiles" key=${`${category.value} ${props.text}`}>
          ${articles.value.slice(0, shown.value).map(tile)}
          ${articles.value.length > shown.value && more}
          ${articles.value.length === 0 && html`<p class="empty">${none}</p>`}
        </div>
        ${options}
      </section>`
    }
  },
}
