// The names of stores, regions, legal entities and card types. Pages show them only through this module, because the
// server stores some of them as English words: `HQ`, `default` and `region 1`.
import { ref, shallowReactive } from '../libraries.js'
import { said, t } from '../language.js'
import { get } from '../api.js'

const ASKED_MAX = 100 // codes in one request

/* The first page of names has all stores of most chains. Further names are read when a screen first shows them. */
const known = ref(new Map())
const further = shallowReactive(new Map())
const hasMore = ref(false)
const regions = ref(new Map())
const asked = new Set() // since the first page was last read
let wanted = []

/* Gives what `promise` gives, when the names are read too. `options` are those of get(). */
export async function withNames(promise, options) {
  const [data, names] = await Promise.all([promise, get('/store-names', options)])
  asked.clear()
  if (!names.next) further.clear() // another user may have signed in
  known.value = new Map(names.items.map(item => [item.store, item]))
  hasMore.value = !!names.next
  regions.value = new Map(names.regions.map(({ region, name }) => [region, name]))
  return data
}

async function readFurther(query, options) {
  const { items } = await get('/store-names?' + new URLSearchParams(query), options)
  for (const item of items) {
    asked.add(item.store)
    further.set(item.store, item)
  }
  return items.map(item => item.store)
}

/* If this fails, the codes stand for the names until the screen is refreshed. */
async function readWanted() {
  const codes = wanted
  wanted = []
  for (let i = 0; i < codes.length; i += ASKED_MAX)
    await readFurther({ stores: codes.slice(i, i + ASKED_MAX).join(',') }, { isRefresh: true }).catch(() => {})
}

function want(store) {
  if (!hasMore.value || asked.has(store) || !/^\w{1,15}$/.test(store)) return
  asked.add(store)
  if (wanted.push(store) === 1) setTimeout(readWanted)
}

/* True if allStores() is only a part of the chain. */
export const hasMoreStores = () => hasMore.value

/* For a picker of several stores: findStores(), if the picker needs it. */
export const storeFinder = () => (hasMore.value ? findStores : undefined)

/* Gives the codes of the first stores whose code or name contains the text. */
export const findStores = (search, limit) => readFurther({ search, limit })

const HQ = { store: 'HQ', name: { zh: '总部', en: 'HQ' } }

/* Returns `{store, name, offline_since}`, as the component `Store` expects it. No code means HQ. */
export function storeOf(store) {
  if (!store || store === HQ.store) return HQ
  if (!known.value.has(store)) want(store)
  return known.value.get(store) ?? further.get(store) ?? { store, name: { zh: store, en: store } }
}

export const storeName = store => said(storeOf(store).name)

/* Two stores may have the same name. */
export const storeLabel = code => (storeName(code) === code ? code : `${code} ${storeName(code)}`)

/* For a saved file, where a store is named by its code. */
export const storeCode = store => (storeOf(store) === HQ ? said(HQ.name) : store)

/* `name` is a string or `{zh, en}`, if the server has sent it; otherwise withNames() has read it. HQ belongs to no
 * region. */
export function regionName(region, name = regions.value.get(Number(region))) {
  if (region == null) return said(HQ.name)
  const given = typeof name === 'string' ? name : said(name)
  return given && given !== `region ${region}` ? given : t(`区域 ${region}`, `Region ${region}`)
}

export function entityName(entity) {
  if (entity === HQ.store) return said(HQ.name)
  return entity === 'default' ? t('默认主体', 'Default entity') : entity
}

export const cardTypeName = type => (type === 'default' ? t('默认卡种', 'Default') : type)

/* The codes of the stores whose names withNames() has read. */
export const allStores = () => [...known.value.keys()].filter(store => store !== 'HQ')

/* The numbers of the regions whose names withNames() has read. */
export const allRegions = () => [...regions.value.keys()]

export const ADMIN = '(admin)'

/* The administrator, HQ itself and employees at counters act under names that no user can have. An employee whose name
 * is not given is shown by their staff number. */
export function userName(name, staffName) {
  const [, store, staff] = /^\((\w+)\/(\d+)\)$/.exec(name) ?? []
  if (store) return `${storeName(store)} · ${staffName ?? staff}`
  if (name === '(hq)') return said(HQ.name)
  return name === ADMIN ? t('管理员', 'Administrator') : name
}
