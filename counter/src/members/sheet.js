// Reads a CSV file, or the first sheet of an XLSX file, as rows `{line, cells}` of texts.
import { mistake } from '../api.js'
import { cellsOf, decode, loadUnzip } from '../shared.js'

/* A list of 1000 cards needs a fraction of each. The limits keep a crafted file from freezing the lane. */
const MAX_BYTES = 1 << 20
const MAX_UNPACKED_BYTES = 8 << 20
const MAX_COLUMNS = 100

const UNREADABLE = mistake(
  '无法读取这个文件。请把名单单独另存为 XLSX 或 CSV，不要加密，且小于 1 MB。',
  'This file cannot be read. Save only the list as XLSX or CSV, without a password and below 1 MB.',
)

/* A line ends only outside quotes, so that the rows are numbered as Excel shows them. */
function readCsv(bytes) {
  const lines = decode(bytes).match(/(?:(?<=^|,)[ \t]*"(?:[^"]|"")*"|[^\r\n])*(?:\r\n|\r|\n|$)/gm)
  return lines.map((text, i) => ({ line: i + 1, cells: cellsOf(text.replace(/[\r\n]+$/, '')) }))
}

const all = (parent, name) => [...(parent?.getElementsByTagNameNS('*', name) ?? [])]

const textOf = element =>
  all(element, 't')
    .filter(one => one.parentNode.localName !== 'rPh') // a hint how to pronounce the text
    .map(one => one.textContent)
    .join('')

/* Excel keeps 15 digits of a number. A longer one is written with its exponent, because its last digits are lost. */
function numberText(text) {
  const number = Number(Number(text).toPrecision(15))
  return Math.abs(number) < 1e15 ? String(number) : number.toExponential(5).toUpperCase()
}

function cellText(cell, strings) {
  const type = cell.getAttribute('t') ?? 'n'
  const value = all(cell, 'v')[0]?.textContent ?? ''
  if (type === 's') return strings[value] ?? ''
  if (type === 'inlineStr') return textOf(cell)
  return type === 'n' && value !== '' ? numberText(value) : value
}

function cellsOfRow(row, strings) {
  const cells = []
  for (const cell of all(row, 'c')) {
    const [letters] = /^[A-Z]{0,3}/.exec(cell.getAttribute('r') ?? '')
    const column = [...letters].reduce((n, letter) => n * 26 + letter.charCodeAt(0) - 64, 0) || cells.length + 1
    if (column <= MAX_COLUMNS) cells[column - 1] = cellText(cell, strings)
  }
  return Array.from(cells, cell => cell ?? '')
}

async function readXlsx(bytes) {
  const { unzipSync } = await loadUnzip()
  function xml(path) {
    let seen = 0 // an archive can list one part thousands of times
    const filter = file => file.name === path && ++seen === 1 && file.originalSize <= MAX_UNPACKED_BYTES
    const found = unzipSync(bytes, { filter })[path]
    const part = found && new DOMParser().parseFromString(decode(found), 'application/xml')
    if (part?.querySelector('parsererror, row row, c c, si si, t t')) throw UNREADABLE
    return part
  }
  const first = all(xml('xl/workbook.xml'), 'sheet').find(sheet => !/hidden/i.test(sheet.getAttribute('state')))
  const id = [...first.attributes].find(({ localName }) => localName === 'id').value
  const target = all(xml('xl/_rels/workbook.xml.rels'), 'Relationship')
    .find(one => one.getAttribute('Id') === id)
    .getAttribute('Target')
  const sheet = xml(target.startsWith('/') ? target.slice(1) : `xl/${target}`)
  const strings = all(xml('xl/sharedStrings.xml'), 'si').map(textOf)
  if (!sheet) throw UNREADABLE
  return all(sheet, 'row').map((row, i) => ({
    line: Number(row.getAttribute('r') ?? i + 1),
    cells: cellsOfRow(row, strings),
    isHidden: ['1', 'true'].includes(row.getAttribute('hidden')),
  }))
}

/* Rows without any text are left out. A row that Excel does not show has `isHidden`. */
export async function readSheet(file) {
  if (file.size > MAX_BYTES) throw UNREADABLE
  const bytes = new Uint8Array(await file.arrayBuffer().catch(() => Promise.reject(UNREADABLE)))
  const isZip = bytes[0] === 0x50 && bytes[1] === 0x4b && bytes[2] === 3
  if (!isZip && bytes.includes(0)) throw UNREADABLE // such as XLS
  const rows = isZip ? await readXlsx(bytes).catch(() => Promise.reject(UNREADABLE)) : readCsv(bytes)
  return rows.filter(({ cells }) => cells.some(cell => cell.trim() !== ''))
}
