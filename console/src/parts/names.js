// Looks up the names of stores, for screens whose answers contain only store codes.
import { ref } from '../libraries.js'
import { said, t } from '../language.js'
import { get } from '../api.js'

const known = ref(new Map())

/* Gives what `promise` gives, when the names are read too. `options` are those of get(). */
export async function withNames(promise, options) {
  const [data, { items }] = await Promise.all([promise, get('/store-names', options)])
  known.value = new Map(items.map(item => [item.store, item]))
  return data
}

/* Returns `{store, name, silent_since}`, as the component `Store` expects it. */
export const storeOf = store =>
  known.value.get(store) ?? {
    store,
    name: store === 'HQ' ? { zh: '总部', en: 'HQ' } : { zh: store, en: store },
  }

export const storeName = store => (store ? said(storeOf(store).name) : t('总部', 'HQ'))

/* The codes of the stores whose names withNames() has read. */
export const allStores = () => [...known.value.keys()].filter(store => store !== 'HQ')
