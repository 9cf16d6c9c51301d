// Reads a list with a row for each store. A chain that fits one page is read once, and filtered in the browser; so is
// a relay's region. For a larger chain, the server filters, and the user loads one page after the other.
import { ElInput, html, onUnmounted, ref, watch } from '../libraries.js'
import { t } from '../language.js'
import { get, getAll, getPages, load } from '../api.js'
import { count } from '../format.js'
import { notifyError } from './notify.js'
import { More } from './page.js'

export const PAUSE_MS = 300 // in typing, before the server is asked

/* Like load(), for the list at `path`, which has a question mark. `filters()` returns the API's parameters; empty ones
 * are left out. `complete(list, options)` gives the data that the screen shows. The result also has:
 *
 *   isLarge            the server has applied the filters
 *   rows(matches)      the rows to show, where `matches` is the browser's form of the filters
 *   more(), readAll()  load the next page; give the rows of all pages */
export function loadStores(path, filters, complete = list => list) {
  const isLarge = ref(false)
  let pages = 1
  let timer = null

  const query = () => new URLSearchParams(Object.entries(filters()).filter(([, value]) => value)).toString()
  const filteredPath = () => (isLarge.value && query() ? `${path}&${query()}` : path)

  async function read(options) {
    if (!isLarge.value) {
      const first = await get(path, options)
      isLarge.value = !!first.next
      if (filteredPath() === path) return first
    }
    return getPages(filteredPath(), pages, options)
  }

  const state = load(async options => complete(await read(options), options))

  async function more() {
    const [before, asked] = [state.data, filteredPath()]
    const page = await get(`${asked}&cursor=${encodeURIComponent(before.next)}`)
    const data = await complete({ ...before, items: [...before.items, ...page.items], next: page.next })
    if (state.data !== before || filteredPath() !== asked) return
    pages++
    state.data = data
  }

  watch(query, () => {
    pages = 1
    clearTimeout(timer)
    if (isLarge.value) timer = setTimeout(state.reload, PAUSE_MS)
  })
  onUnmounted(() => clearTimeout(timer))

  return Object.assign(state, {
    isLarge,
    rows: matches => (isLarge.value ? state.data.items : state.data.items.filter(matches)),
    more: () => more().catch(notifyError),
    readAll: async () => (await getAll(filteredPath())).items,
  })
}

/* The store with this code, as the list at `path` has it. It may be on none of the pages that are loaded. */
export function useChosenStore(list, path, code) {
  const fetched = ref(null)
  const listed = () => list.data?.items.find(store => store.store === code())

  watch([code, () => list.data], async () => {
    const asked = code()
    if (!list.isLarge || !/^\w{1,15}$/.test(asked ?? '') || listed()) return
    const answer = await get(`${path}&store=${asked}`, { isRefresh: true }).catch(error => {
      if (error.code !== 'not_found') notifyError(error)
    })
    if (asked === code()) fetched.value = answer?.items?.[0]
  })
  return () => listed() ?? (code() && fetched.value?.store === code() ? fetched.value : undefined)
}

/* `search` is a ref with the text. */
export const StoreSearch = ({ search }) => html`<${ElInput}
  class="filter"
  clearable
  maxlength="64"
  aria-label=${t('门店编号或名称', 'Store code or name')}
  placeholder=${t('门店编号或名称', 'Store code or name')}
  modelValue=${search.value}
  onInput=${value => {
    search.value = value
  }}
/>`

/* Below the rows of what loadStores() returned, if there is a further page. */
export function MoreStores({ of: { data, more } }) {
  if (!data.next) return null
  const [shown, all] = [count(data.items.length), count(data.total)]
  const words = data.total && t(`加载更多（已显示 ${shown} 家，共 ${all} 家）`, `Load more (${shown} of ${all} shown)`)
  return html`<${More} words=${words} show=${more} />`
}
