// The names of stores, regions, legal entities and card types. Pages show them only through this module, because the
// server stores some of them as English words: `HQ`, `default` and `region 1`.
import { ref } from '../libraries.js'
import { said, t } from '../language.js'
import { get } from '../api.js'

const known = ref(new Map())
const regions = ref(new Map())

/* Gives what `promise` gives, when the names are read too. `options` are those of get(). */
export async function withNames(promise, options) {
  const [data, names] = await Promise.all([promise, get('/store-names', options)])
  known.value = new Map(names.items.map(item => [item.store, item]))
  regions.value = new Map(names.regions.map(({ region, name }) => [region, name]))
  return data
}

const HQ = { store: 'HQ', name: { zh: '总部', en: 'HQ' } }

/* Returns `{store, name, silent_since}`, as the component `Store` expects it. No code means HQ. */
export function storeOf(store) {
  if (!store || store === HQ.store) return HQ
  return known.value.get(store) ?? { store, name: { zh: store, en: store } }
}

export const storeName = store => said(storeOf(store).name)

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

/* The same stores as the options of a list: [code, name]. */
export const storeOptions = () => allStores().map(code => [code, storeName(code)])

/* The numbers of the regions whose names withNames() has read. */
export const allRegions = () => [...regions.value.keys()]

export const ADMIN = '(admin)'

/* The administrator and HQ itself act under names that no user can have. */
export function userName(name) {
  if (name === '(hq)') return said(HQ.name)
  return name === ADMIN ? t('管理员', 'Administrator') : name
}
