// Reads and writes the source of a version, which is a rule file with its price lists:
// `{text, file, lists: {name: text}, stored, from}`. `from` is sent to the server, and names the version or proposal
// that has the lists. `stored` are the lists as the server has them; the catalog of `lists` has today's prices.
import { get } from '../api.js'
import { catalogName, settled } from '../goods/catalog-file.js'
import { download } from '../parts/save.js'
import { isObject, storeNow } from './sentences.js'

const INDENTED_MAX = 100_000 // characters
const LOST = {
  code: 'source_lost',
  message: { zh: '总部已丢失这一版的文件。', en: 'HQ has lost the files of this version.' },
}

/* null: it is no JSON object. */
export function parse(text) {
  try {
    const file = JSON.parse(text)
    return isObject(file) ? file : null
  } catch {
    return null
  }
}

/* Returns the text of a rule file. A large file gets one line for each rule, because indenting would double its
 * size, and the server accepts only 1 MB. */
export function write(file) {
  const indented = JSON.stringify(file, null, 2) + '\n'
  if (indented.length <= INDENTED_MAX) return indented
  const lines = value =>
    Array.isArray(value) ? `[\n${value.map(rule => JSON.stringify(rule)).join(',\n')}\n]` : JSON.stringify(value)
  return `{\n${Object.entries(file)
    .map(([key, value]) => `${JSON.stringify(key)}: ${lines(value)}`)
    .join(',\n')}\n}\n`
}

/* Uint8Array.from() takes ten times as long for a large catalog. */
function bytesOf(base64) {
  const letters = atob(base64)
  const bytes = new Uint8Array(letters.length)
  for (let i = 0; i < letters.length; i++) bytes[i] = letters.charCodeAt(i)
  return bytes
}

async function read(path, from, options) {
  const { source } = await get(path, options)
  if (!source) throw LOST
  const [text, ...pieces] = new TextDecoder().decode(bytesOf(source)).split('\0')
  const stored = Object.fromEntries(pieces.flatMap((name, i) => (i % 2 === 0 ? [[name, pieces[i + 1]]] : [])))
  const file = parse(text) ?? {}
  const [lists, catalog] = [{ ...stored }, catalogName(file)]
  if (catalog in lists) lists[catalog] = settled(lists[catalog], storeNow().slice(0, 10))
  return Object.freeze({ text, file, lists, stored, from }) // so Vue does not watch each of its rules
}

/* Reads sources, each only once: they never change, and may have many megabytes. */
export function sourceReader() {
  const known = new Map()
  async function once(path, from, options) {
    if (!known.has(path)) known.set(path, await read(path, from, options))
    return known.get(path)
  }
  return {
    version: (n, options) => once(`/rules/${n}/source`, { lists_of_version: n }, options),
    proposal: (id, options) => once(`/proposals/${id}/source`, { lists_of_proposal: id }, options),
  }
}

export const save = (name, text) => download(name, new Blob([text]))
