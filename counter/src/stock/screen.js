// Stock: the articles with their levels, and beside them the lines that are being entered. It routes keys and scans.
import { mistake, refusal } from '../api.js'
import { articleName, articleOfCode, articleOfSku } from '../catalog.js'
import { beep, useKeys } from '../keys.js'
import { Key } from '../parts/controls.js'
import { TopBar } from '../parts/frame.js'
import { Missed, missedKeys, noteUnlessPin, noteMissed } from '../parts/missed.js'
import { clearNotice, warn, warning } from '../parts/notice.js'
import { SearchField, searchInput, splitPieces } from '../parts/search-field.js'
import { askLocalArticle, mayBeLocalArticle } from '../parts/store-prices.js'
import { mayBeLabel, readStoredLabel } from '../parts/weight.js'
import {
  computed,
  count,
  html,
  nextTick,
  onMounted,
  onUnmounted,
  pieces,
  reactive,
  ref,
  t,
  watch,
  word,
} from '../shared.js'
import { FirstCount, askFirstCount } from './first-count.js'
import {
  AwaitingPickup,
  areLevelsStale,
  articlesWith,
  levelOf,
  levels,
  ownPrice,
  readLevels,
  saleState,
  showArticle,
} from './levels.js'
import { Lines, Recorded, Unknown, dismiss } from './lines.js'
import { MovementsButton, showMovements } from './movements.js'
import { PIECE, askQty, checkStocked, draft, holdOrResume, lineOf, record, selection, setQty, slot } from './record.js'

const PAGE = 60
const FILTER_MS = 80 // so that a scan does not filter the list for each key
const REFRESH_MS = 10_000
const ACTIONS = { F1: null, F2: 'delivery', F3: 'count', F4: 'write_off' }

const FINISH_FIRST = mistake('请先提交、挂起或清空这张单。', 'Record, hold or clear these lines first.')

const notFound = text => mistake(`没有找到商品（…${text.slice(-4)}）。`, `No article found (…${text.slice(-4)}).`)

const isOpen = () => slot.order.phase === 'open'

function setAction(action) {
  if (action === draft().action) return
  if (draft().lines.length > 0) throw FINISH_FIRST
  draft().action = action
}

function choose(article) {
  if (!isOpen()) throw FINISH_FIRST
  if (!draft().action) return showArticle(article)
  checkStocked(article)
  return askQty(article)
}

/* Each scan adds `pieces` times one piece, or what its label says. A weight that follows only from today's price must
 * be confirmed. */
async function scan(text, pieces = 1) {
  const label = mayBeLabel(text) ? await readStoredLabel(text) : null
  const article = label ? articleOfSku(label.sku) : articleOfCode(text)
  clearNotice()
  if (slot.order.phase === 'done') await dismiss()
  if (!isOpen()) throw FINISH_FIRST
  if (!draft().action && mayBeLocalArticle(text)) return askLocalArticle(text)
  if (!article) throw notFound(text)
  if (!draft().action) return showArticle(article)
  checkStocked(article)
  const qty = (lineOf(article.sku)?.qty ?? 0) + pieces * (label?.qty ?? PIECE)
  if (article.weighed && !label?.hasWeight) return askQty(article, label && qty)
  setQty(article.sku, qty)
}

function refuseScan(text, error) {
  warn(error)
  if (draft().action) noteMissed(slot, text)
  else beep()
}

function lineKeys() {
  const { lines } = draft()
  const line = lineOf(selection.sku) ?? lines.at(-1)
  const select = by => (selection.sku = (lines[lines.indexOf(line) + by] ?? line).sku)
  return (
    line && {
      ArrowUp: () => select(-1),
      ArrowDown: () => select(1),
      '+': warning(() => setQty(line.sku, line.qty + PIECE)),
      '-': () => setQty(line.sku, line.qty - PIECE),
      '*': warning(() => askQty(articleOfSku(line.sku))),
      Delete: () => setQty(line.sku, null),
      Space: warning(record),
    }
  )
}

function keys() {
  if (slot.order.phase === 'done') return { Space: dismiss }
  if (!isOpen()) return {}
  const actions = Object.entries(ACTIONS).map(([key, action]) => [key, warning(() => setAction(action))])
  return {
    ...Object.fromEntries(actions),
    F6: askFirstCount,
    F7: showMovements,
    F8: warning(holdOrResume),
    ...missedKeys(slot),
    ...lineKeys(),
  }
}

const Actions = () => html`<div class="chips">
  ${Object.entries(ACTIONS).map(
    ([key, action]) => html`<button
      type="button"
      aria-pressed=${draft().action === action}
      onClick=${warning(() => setAction(action))}
    >
      <span>${action ? word('stock_action', action) : t('查库存', 'Levels')}</span>
      <${Key} name=${key} />
    </button>`,
  )}
</div>`

/* CT10: a level that may be wrong says so. */
function doubt() {
  const { complete = true, needsCount = 0 } = levels.value ?? {}
  if (!complete)
    return t(
      '新主机正在从总部取回以前的流水，库存和下架状态暂不完整。可以照常录入。',
      'This new host is still fetching earlier entries, so levels and what is off sale are incomplete. You can record.',
    )
  return (
    needsCount > 0 &&
    t(
      `旧主机可能有未上传的流水，${count(needsCount)} 种商品的库存可能不准，请盘点。`,
      `An earlier host may have entries that were never uploaded. Articles that need a count: ${count(needsCount)}.`,
    )
  )
}

function Row({ article, pick }) {
  const level = levelOf(article.sku)
  const needsCount = levels.value?.bySku.get(article.sku)?.needs_count
  const remark = saleState(article) ?? (needsCount && t('需要盘点', 'Needs a count'))
  return html`<li>
    <button type="button" onClick=${() => pick(article)}>
      <span class="what">${articleName(article)}<small>${article.barcodes?.[0] ?? article.sku}</small></span>
      ${ownPrice(article) && html`<small>${ownPrice(article)}</small>`}
      ${remark && html`<small class="off">${remark}</small>`}
      ${article.stocked && html`<b class=${{ off: level < 0 }}>${pieces(level, article.unit)}</b>`}
    </button>
  </li>`
}

const List = {
  props: ['text', 'pick'],
  setup(props) {
    const shown = ref(PAGE)
    const articles = computed(() => articlesWith(props.text, Boolean(draft().action)))
    watch([() => props.text, () => draft().action], () => (shown.value = PAGE))

    const none = () =>
      props.text
        ? t('没有这样的商品。', 'No article has this name or code.')
        : t('没有管理库存的商品，请联系总部。', 'The catalog has no stocked article. Ask HQ.')
    const more = () => html`<li>
      <button type="button" class="more" onClick=${() => (shown.value += PAGE)}>${t('显示更多', 'Show more')}</button>
    </li>`
    const row = article => html`<${Row} key=${article.sku} article=${article} pick=${props.pick} />`
    return () => html`<section class="articles" aria-label=${t('商品', 'Articles')}>
      <${Actions} />
      ${!draft().action && html`<${MovementsButton} />`}
      ${draft().action === 'count' && html`<${FirstCount} />`}
      ${draft().action === 'count' && html`<${AwaitingPickup} />`}
      ${doubt() && html`<p class="banner limited" role="status">${doubt()}</p>`}
      <ul class="levels" key=${props.text} aria-busy=${!levels.value}>
        ${articles.value.slice(0, shown.value).map(row)}
        ${articles.value.length > shown.value && more()}
        ${articles.value.length === 0 && html`<li class="empty">${none()}</li>`}
      </ul>
    </section>`
  },
}

/* Reads the levels now and after each record, and from time to time while other lanes sell. */
function useLevels() {
  let isReading = false
  async function refresh() {
    if (isReading || !areLevelsStale()) return
    isReading = true
    await readLevels()
      .catch(refusal)
      .finally(() => (isReading = false))
  }
  const timer = setInterval(refresh, REFRESH_MS)
  onMounted(() => readLevels().catch(warn))
  onUnmounted(() => {
    clearInterval(timer)
    levels.value = null
  })
  watch(
    () => slot.order.result,
    result => result && readLevels().catch(warn),
  )
}

export const Stock = {
  setup() {
    const search = reactive({ text: '', filter: '', isTapped: false })
    const typed = () => search.text.normalize('NFKC').trim()
    const focus = () => nextTick(() => searchInput()?.focus())
    const outcome = () => ({ done: Recorded, unknown: Unknown })[slot.order.phase]

    const pick = warning(article => {
      Object.assign(search, { text: '', filter: '', isTapped: false })
      clearNotice()
      searchInput().focus()
      return choose(article)
    })

    /* Takes a "3*" out of the field. */
    function takePieces() {
      const [pieces, rest] = splitPieces(typed())
      search.text = pieces ? rest : search.text
      return pieces
    }

    /* If several articles fit, the cashier chooses in the list. */
    function submit(event) {
      const text = typed()
      event.preventDefault()
      if (!text) return
      if (!draft().action && mayBeLocalArticle(text)) return askLocalArticle(text)
      const found = articleOfCode(text) ? [articleOfCode(text)] : articlesWith(text, Boolean(draft().action))
      search.filter = text
      if (found.length === 1) pick(found[0])
      else nextTick(() => document.querySelector('.levels button')?.focus())
    }

    let timer
    watch(typed, () => {
      clearTimeout(timer)
      timer = setTimeout(() => (search.filter = typed()), FILTER_MS)
    })
    watch(outcome, () => {
      document.activeElement.blur() // a disabled field would swallow the keys
      focus()
    })
    watch(
      () => selection.sku,
      () => nextTick(() => document.querySelector('.lines .selected')?.scrollIntoView({ block: 'nearest' })),
    )
    onMounted(focus)
    useLevels()
    useKeys({
      keys,
      scan: text => scan(text, takePieces()).catch(error => refuseScan(text, error)),
      miss: text => draft().action && noteUnlessPin(slot, text),
      field: searchInput,
    })

    const hint = () => t('扫码，或输入商品名、首字母、编码', 'Scan, or type a name or a code')
    const field = () =>
      html`<${SearchField} search=${search} submit=${submit} hint=${hint()} disabled=${Boolean(outcome())} />`
    return () => {
      const hasLines = Boolean(draft().action) && !outcome()
      return html`<main class="screen stock">
        <${TopBar} start=${field()} />
        <h1 class="unseen">${t('库存', 'Stock')}</h1>
        <${Missed} of=${slot} />
        <div class=${['work', { alone: !hasLines }]}>
          ${outcome() ? html`<${outcome()} />` : html`<${List} text=${search.filter} pick=${pick} />`}
          ${hasLines && html`<${Lines} />`}
        </div>
      </main>`
    }
  },
}
