// Weights on every screen: how they are typed and shown, and what a scale's label says.
import { call, mistake } from '../api.js'
import { articleOfCode, catalog } from '../catalog.js'
import { pieces, t } from '../shared.js'
import { askNumber } from './dialog.js'

/* "1.5" is 1500. Returns undefined for a text that is no quantity below a million. */
export function thousandths(text) {
  const [, whole, part = ''] = /^(\d{0,6})(?:[.。](\d{0,3}))?$/.exec(text.normalize('NFKC').trim()) ?? []
  return whole || part ? Number(whole + part.padEnd(3, '0')) : undefined
}

/* The limit keeps out a barcode. */
export function readWeight(text) {
  const weight = thousandths(text)
  if (weight === 0) throw mistake('重量不能为 0。', 'The weight must be above 0.')
  if (!(weight < 1_000_000))
    throw mistake('重量请写成 2 或 1.235，须小于 1000。', 'Write a weight below 1000, as 2 or 1.235.')
  return weight
}

/* The same for a new line of a sale. A scale shows grams, so a large weight must have its decimal point. */
export function readNewWeight(text) {
  const weight = readWeight(text)
  if (weight < 100_000 || /[.。．]/.test(text)) return weight
  throw mistake(
    `重量的单位不是克。如果确实这么重，请写成 ${pieces(weight)}.0。`,
    `The unit is not grams. If it does weigh that much, write ${pieces(weight)}.0.`,
  )
}

export const weightLabel = unit => t(`重量（${unit}）`, `Weight (${unit})`)

/* Resolves to thousandths of the unit, or to undefined. */
export const askWeight = ({ name, unit, ...more }) =>
  askNumber({ title: () => name, label: () => weightLabel(unit), read: readWeight, ...more })

/* "1.235 kg", or "× 2" without a unit. */
export const qtyInWords = (qty, unit) => (unit ? pieces(qty, unit) : `× ${pieces(qty)}`)

const patternOf = text =>
  catalog.value.scale_codes?.find(pattern => new RegExp(`^${pattern.replace(/\D/g, '\\d')}$`).test(text))

/* Whether the text has the length and the fixed digits of a label. Only the host can say whether it is one. */
export const mayBeLabel = text => !articleOfCode(text) && Boolean(patternOf(text))

/* Resolves to `{sku, qty, amount, catalog_amount?}`, or throws the host's refusal. */
export async function readLabel(label) {
  const { lines } = await call('POST', '/quotes', { walk_in: true, lines: [{ label }] })
  return lines[0]
}

/* Whether the label has an amount (`A`) or a weight (`W`). */
export const labelHas = (label, letter) => [...patternOf(label)].some((one, at) => one === letter && label[at] !== '0')

/* For goods that are not being sold. It also says whether the label itself `hasAmount` and `hasWeight`. */
export async function readStoredLabel(label) {
  try {
    return { ...(await readLabel(label)), hasAmount: labelHas(label, 'A'), hasWeight: labelHas(label, 'W') }
  } catch (error) {
    if (!['no_rule', 'approval_required', 'forbidden'].includes(error.code)) throw error
    throw mistake(
      '读不了这张秤码：商品不在售，或您没有收银权限。请点选商品，手动输入重量。',
      'This label cannot be read: its article is not on sale, or you may not sell. Choose it, and type the weight.',
    )
  }
}
