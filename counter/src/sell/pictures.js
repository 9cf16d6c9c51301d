// The tiles' pictures and descriptions. HQ has them, and the browser keeps them, so that tiles have them offline too.
//
// A store may make 120 calls of HQ in a minute, for all its lanes. So the page makes one every three seconds, and only
// between sales. The host refuses it if another lane has just had its turn.
import { refusal, request } from '../api.js'
import { employee, isOffline } from '../session.js'
import { shallowRef } from '../shared.js'

const PAUSE_MS = 3000
const FAILED_PAUSE_MS = 60_000
const FRESH_MS = 600_000 // after which an article is looked up again
const LOOKUP_MAX = 40 // SKUs in one call
const KEPT_MAX = 500
const STORE = 'tiles'

/* `{sku, description?, picture?, url?, urlOf?, shownAt}` by SKU. `url` is a data URL of the picture with the hash
 * `urlOf`. The Map is replaced at each change. */
export const tileDetails = shallowRef(new Map())

const lookedUpAt = new Map()

const resultOf = asked =>
  new Promise((resolve, reject) => {
    asked.onsuccess = () => resolve(asked.result)
    asked.onerror = () => reject(asked.error)
  })

/* Without IndexedDB, as in some private windows, the pictures last as long as the page. */
async function openStorage() {
  const opening = indexedDB.open('tributary', 1)
  opening.onupgradeneeded = () => opening.result.createObjectStore(STORE, { keyPath: 'sku' })
  const database = await resultOf(opening)
  const kept = await resultOf(database.transaction(STORE).objectStore(STORE).getAll())
  tileDetails.value = new Map(kept.map(one => [one.sku, one]))
  return database
}

const storage = openStorage().catch(() => null)

/* Keeps these records, and forgets those that have nothing, or that were shown longest ago. */
async function keep(records) {
  const all = [...new Map([...tileDetails.value, ...records.map(one => [one.sku, one])]).values()]
  const staying = all
    .filter(one => one.picture || one.description)
    .sort((a, b) => b.shownAt - a.shownAt)
    .slice(0, KEPT_MAX)
  const kept = new Map(staying.map(one => [one.sku, one]))
  tileDetails.value = kept
  try {
    const store = (await storage)?.transaction(STORE, 'readwrite').objectStore(STORE)
    for (const one of records.filter(({ sku }) => kept.has(sku))) store?.put(one)
    for (const { sku } of all.filter(one => !kept.has(one.sku))) store?.delete(sku)
  } catch {
    // The browser has closed the database, because its user has cleared the site's data.
  }
}

/* These calls do not keep the employee signed in. */
const ask = (method, path, body) => request('POST', '/hq-calls', { method, path: '/v1' + path, body }, { isPoll: true })

async function lookUp(skus) {
  const { items } = await ask('POST', '/article-lookups', { skus })
  const records = skus.map(sku => {
    const { description, picture } = items.find(item => item.sku === sku) ?? {}
    const { url, urlOf } = (picture && tileDetails.value.get(sku)) || {}
    lookedUpAt.set(sku, Date.now())
    return { sku, description, picture, url, urlOf, shownAt: Date.now() }
  })
  await keep(records)
}

async function fetchPicture(record) {
  const { jpeg } = await ask('GET', '/article-pictures/' + record.picture).catch(error => {
    if (error.code === 'not_found') lookedUpAt.delete(record.sku) // HQ may have another picture now
    throw error
  })
  await keep([{ ...record, url: 'data:image/jpeg;base64,' + jpeg, urlOf: record.picture }])
}

/* Makes the one call that these tiles need most, if any. */
function step(skus) {
  const stale = skus.filter(sku => !(Date.now() - lookedUpAt.get(sku) < FRESH_MS))
  if (stale.length > 0) return lookUp(stale.slice(0, LOOKUP_MAX))
  const lacking = skus.map(sku => tileDetails.value.get(sku)).find(one => one?.picture && one.urlOf !== one.picture)
  return lacking && fetchPicture(lacking)
}

/* `shownSkus()` gives the tiles that are drawn, or none during a sale. Returns a function that stops fetching. */
export function keepFetching(shownSkus) {
  let timer
  let isStopped = false
  async function turn() {
    let pause = PAUSE_MS
    await storage
    try {
      if (employee.value && !isOffline() && !document.hidden) await step(shownSkus().slice(0, KEPT_MAX))
    } catch (error) {
      refusal(error)
      pause = error.code === 'rate_limited' ? PAUSE_MS * (1 + Math.random()) : FAILED_PAUSE_MS
    }
    if (!isStopped) timer = setTimeout(turn, pause)
  }
  timer = setTimeout(turn, PAUSE_MS)
  return () => {
    isStopped = true
    clearTimeout(timer)
  }
}
