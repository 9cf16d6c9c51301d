// Reads the amounts that users type.
import { mistake } from './form.js'

/* "12.5" is 1250 fen. Commas may separate the thousands. No floating point touches it. */
export function readAmount(text, unit) {
  const decimals = unit === 'fen' ? 2 : 0
  const digits = /^\d{1,3}(,\d{3})+(\.\d+)?$/.test(text) ? text.replaceAll(',', '') : text
  const [, before, after = ''] = /^(\d{1,12})(?:\.(\d+))?$/.exec(digits) ?? []
  if (before === undefined || after.length > decimals)
    throw mistake(
      '金额请写成 5000 或 12.50，积分和次数须为整数。',
      'Write an amount as 5000 or 12.50, and points or times as a whole number.',
    )
  return Number(before + after.padEnd(decimals, '0'))
}

/* A number as a Chinese keyboard may type it, such as ２８。５元, in plain digits. */
export const plainNumber = text =>
  text
    .normalize('NFKC')
    .replace('。', '.')
    .replace(/^\s*\+?\s*¥?|元\s*$|\s/g, '')
