// The list of articles, with its filters and pages. It works on the catalog in the browser, which has up to 20,000
// rows.
import { ElButton, computed, html, reactive, watch } from '../libraries.js'
import { t } from '../language.js'
import { load } from '../api.js'
import { count, day, local } from '../format.js'
import { askToChange } from '../offers/change-list.js'
import { notifyError, notifyWarning } from '../parts/notify.js'
import { may } from '../session.js'
import { yuanInWords } from './article-parts.js'
import { matching } from './article-search.js'
import { categoryName } from './catalog-file.js'
import { Picture, pictureOf, readDetails } from './details.js'
import { canBeOnline, catalogChanges, catalogIn, isOnSale, isOnline, isOption, nameOf, withCells } from './rows.js'

const PAGE_ROWS = 20
const SOLD_DAYS = 30
const DAY_MS = 86_400_000

const isSold = article => article.rows.some(isOnSale)

const states = () => ({
  all: [t('全部', 'All'), () => true],
  on: [t('在售', 'On sale'), isSold],
  off: [t('已下架', 'Off sale'), article => !isSold(article)],
})

/* A store's row that is off sale at the usual price only says that this store does not sell the article. */
function switched(article, isOn) {
  const excludes = (row, i) => i > 0 && [undefined, article.cells.price_yuan].includes(row.cells.price_yuan)
  if (isSold(article) === isOn) return article.rows
  return article.rows.map((row, i) =>
    isOnSale(row) === isOn || (isOn && excludes(row, i)) ? row : withCells(row, { on_sale: isOn ? 'yes' : 'no' }),
  )
}

/* An option needs no mark. */
const marked = (row, isOn) =>
  isOnline(row) === isOn || (isOn && (isOption(row) || !canBeOnline(row.cells)))
    ? row
    : withCells(row, { online: isOn ? 'yes' : '' })

/* What awaits approval for each SKU: a new price, or true. */
function awaited(proposals) {
  const found = new Map()
  for (const change of proposals.flatMap(p => p.rule_changes).filter(({ sku }) => sku))
    if (change.column === 'price_yuan' || !found.has(change.sku))
      found.set(change.sku, (change.column === 'price_yuan' && change.new) || true)
  return found
}

function Price({ article: { cells, rows }, waiting }) {
  const price = cells.price_yuan && yuanInWords(cells.price_yuan) + (cells.unit ? '/' + cells.unit : '')
  const next = cells.next_from && [day(cells.next_from), yuanInWords(cells.next_price_yuan)]
  return [
    waiting &&
      html`<span class="tag warm">${t('待审批', 'Pending')} ${waiting !== true && yuanInWords(waiting)}</span>`,
    next && html`<span class="tag">${t(`${next[0]}起 ${next[1]}`, `${next[1]} from ${next[0]}`)}</span>`,
    html`<span class="unbroken">${price ?? t('收银时输入', 'Open price')}</span>`,
    rows.some(row => row.name.stores) && html`<small>${t('因门店而异', 'Differs by store')}</small>`,
  ]
}

function Row({ article, categories, isOpen, isChosen, waiting, sold, act }) {
  const name = nameOf(article)
  const notes = [categoryName(categories, article.cells.category ?? ''), isOnline(article) && t('线上点单', 'Online')]
  return html`<tr class=${{ open: isOpen }}>
    <td>
      <div class="article-cell">
        ${
          may('propose') &&
          html`<input
          type="checkbox"
          aria-label=${t(`选择 ${name}`, `Choose ${name}`)}
          checked=${isChosen}
          onChange=${act.choose}
        />`
        }
        <button type="button" aria-current=${isOpen} onClick=${act.open}>
          <${Picture} url=${pictureOf(article.sku)} name=${name} />
          <span><b>${name}</b><small>${notes.filter(Boolean).join(' · ')}</small></span>
        </button>
      </div>
    </td>
    <td class="number" onClick=${act.open}><${Price} article=${article} waiting=${waiting} /></td>
    <td class="number minor">${sold}</td>
    <td class="number">
      <button
        type="button"
        class="switch"
        role="switch"
        aria-checked=${isSold(article)}
        aria-label=${t(`在售：${name}`, `On sale: ${name}`)}
        disabled=${!may('propose')}
        onClick=${act.toggle}
      ></button>
    </td>
  </tr>`
}

function Filters({ view, found, categories }) {
  const searchLabel = t('名称或条码', 'Name or barcode')
  const chip = ([state, [title, isIn]]) =>
    html`<button type="button" key=${state} aria-pressed=${view.state === state} onClick=${() => (view.state = state)}>
      ${`${title} ${count(found.filter(isIn).length)}`}
    </button>`
  return html`<div class="list-filters">
    <span class="chips">${Object.entries(states()).map(chip)}</span>
    <select
      class="choose"
      aria-label=${t('按分类筛选', 'Filter by category')}
      onChange=${({ target }) => (view.category = target.value)}
    >
      <option value="">${t('全部分类', 'All categories')}</option>
      ${[...categories.keys()].map(
        id => html`<option
        key=${id}
        value=${id}
        selected=${id === view.category}
      >${categoryName(categories, id)}</option>`,
      )}
    </select>
    <input
      class="choose"
      type="search"
      aria-label=${searchLabel}
      placeholder=${searchLabel}
      value=${view.search}
      onInput=${({ target }) => (view.search = target.value)}
    />
  </div>`
}

const Empty = ({ hasAny }) => html`<p class="nothing">
  ${
    hasAny
      ? t('没有找到商品。', 'No article was found.')
      : t(
          '还没有商品。点“新建商品”逐个添加，或点“导入”使用 Excel 表格或其他收银系统导出的商品资料。',
          'No articles yet. Choose “New article”, or “Import” for a spreadsheet or the export of another till.',
        )
  }
</p>`

const button = (words, onClick) => html`<${ElButton} key=${words} onClick=${onClick}>${{ default: () => words }}<//>`

/* `proposals` are the changes that wait. `sku` is that of the open form, and open(sku) opens one. */
export const ArticleList = {
  props: ['source', 'proposals', 'sku', 'open', 'reload'],
  setup(props) {
    const view = reactive({ state: 'all', category: '', search: '', page: 0, chosen: new Set() })
    const catalog = computed(() => catalogIn(props.source))
    const found = computed(() => matching([...catalog.value.articles.values()], view))
    const listed = computed(() => found.value.filter(states()[view.state][1]))
    const first = computed(
      () => Math.min(view.page, Math.max(Math.ceil(listed.value.length / PAGE_ROWS) - 1, 0)) * PAGE_ROWS,
    )
    const shown = computed(() => listed.value.slice(first.value, first.value + PAGE_ROWS))
    // The list works without this report, which may take long.
    const from = local(new Date(Date.now() - (SOLD_DAYS - 1) * DAY_MS).toISOString()).slice(0, 10)
    const report = load(`/reports/sales?by=sku&limit=1000&from=${from}`, { isCostly: true })
    const sold = computed(() => new Map(report.data?.groups.map(row => [row.sku, row.qty / 1000])))

    watch(
      () => [view.state, view.category, view.search],
      () => (view.page = 0),
    )
    watch(
      () => JSON.stringify(shown.value.map(article => article.sku)),
      skus => shown.value.length > 0 && readDetails(JSON.parse(skus)).catch(notifyError),
      { immediate: true },
    )

    /* change(article) gives its new rows. */
    function propose(articles, reason, change) {
      const rows = articles.flatMap(article => article.rows)
      const changes = catalogChanges(props.source, rows, articles.flatMap(change))
      const done = () => {
        view.chosen.clear()
        return props.reload()
      }
      askToChange({ changes, source: props.source, reason, done }).catch(notifyError)
    }

    const setOnSale = (articles, isOn) =>
      propose(articles, isOn ? t('上架', 'Put on sale') : t('下架', 'Taken off sale'), article =>
        switched(article, isOn),
      )

    function setOnline(articles, isOn) {
      if (isOn && articles.some(article => !isOption(article) && !canBeOnline(article.cells)))
        notifyWarning(t('已跳过称重商品和未定价的商品。', 'Articles by weight or without a price were left out.'))
      propose(articles, isOn ? t('加入线上点单', 'Offered online') : t('移出线上点单', 'Taken offline'), article =>
        article.rows.map(row => marked(row, isOn)),
      )
    }

    function soldInWords(sku) {
      if (sold.value.has(sku)) return count(sold.value.get(sku))
      return report.data && sold.value.size < 1000 ? '0' : '—'
    }

    const actionsOf = article => ({
      open: () => props.open(article.sku),
      toggle: () => setOnSale([article], !isSold(article)),
      choose: () => view.chosen.delete(article.sku) || view.chosen.add(article.sku),
    })

    return () => {
      const { articles, categories } = catalog.value
      const [waiting, n] = [awaited(props.proposals), listed.value.length]
      const chosen = [...view.chosen].map(sku => articles.get(sku)).filter(Boolean)
      const range = `${count(first.value + 1)}–${count(first.value + shown.value.length)}`
      const turn = by => () => (view.page = first.value / PAGE_ROWS + by)
      const row = article => html`<${Row}
        key=${article.sku}
        ...${{ article, categories }}
        isOpen=${article.sku === props.sku}
        isChosen=${view.chosen.has(article.sku)}
        waiting=${waiting.get(article.sku)}
        sold=${soldInWords(article.sku)}
        act=${actionsOf(article)}
      />`
      return html`<section class="card articles">
        <${Filters} view=${view} found=${found.value} categories=${categories} />
        ${
          chosen.length > 0 &&
          html`<p class="list-filters chosen">
            <span>${t(`已选 ${chosen.length} 个`, `Chosen: ${chosen.length}`)}</span>
            ${button(t('上架', 'Put on sale'), () => setOnSale(chosen, true))}
            ${button(t('下架', 'Take off sale'), () => setOnSale(chosen, false))}
            ${button(t('加入线上点单', 'Offer online'), () => setOnline(chosen, true))}
            ${button(t('移出线上点单', 'Take offline'), () => setOnline(chosen, false))}
            ${button(t('删除', 'Remove'), () => propose(chosen, t('删除商品', 'Removal of articles'), () => []))}
          </p>`
        }
        ${
          n === 0
            ? html`<${Empty} hasAny=${articles.size > 0} />`
            : html`<table class="data">
                  <thead>
                    <tr>
                      <th scope="col">${t('商品', 'Article')}</th>
                      <th scope="col" class="number">${t('售价', 'Price')}</th>
                      <th scope="col" class="number minor">${t('近 30 天销量', 'Sold, 30 days')}</th>
                      <th scope="col" class="number">${t('在售', 'On sale')}</th>
                    </tr>
                  </thead>
                  <tbody>${shown.value.map(row)}</tbody>
                </table>
                <p class="list-filters">
                  <small>${t(`第 ${range} 个，共 ${count(n)} 个`, `${range} of ${count(n)}`)}</small>
                  ${first.value > 0 && button(t('上一页', 'Previous'), turn(-1))}
                  ${first.value + PAGE_ROWS < n && button(t('下一页', 'Next'), turn(1))}
                </p>`
        }
      </section>`
    }
  },
}
