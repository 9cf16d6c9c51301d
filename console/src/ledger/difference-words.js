// Puts the differences of the books check into words. The check writes a place or a value as English phrases with
// commas between them. api/words.json has these as the kind `difference_detail`, where % stands for a value.
import { codesOf, t, word } from '../language.js'
import { reasonInWords } from '../parts/reasons.js'

const KINDS = ['difference_detail', 'ledger_account', 'tender', 'entry']

const PATTERNS = codesOf('difference_detail')
  .filter(code => code.includes('%'))
  .map(code => [code, new RegExp(`^${code.replaceAll('%', '(\\S+)')}$`)])

/* Undefined if the phrase has no words. A number or a date needs none. */
function phraseInWords(phrase) {
  if (/^[-\d]+$/.test(phrase)) return phrase
  const kind = KINDS.find(name => codesOf(name).includes(phrase))
  if (kind) return word(kind, phrase)
  const [code, pattern] = PATTERNS.find(([, regex]) => regex.test(phrase)) ?? []
  if (!code) return undefined
  const values = phrase.match(pattern).slice(1)
  return word('difference_detail', code).replaceAll('%', () => values.shift())
}

const joined = words => words.join(t('，', ', '))

/* It leaves out the account, which the page shows as a link. It also leaves out what only the sysadmin can use, and
 * finds in the exported file: the parties' numbers in a posting, a journal's column, and a sum's topic. */
export function placeInWords(cell) {
  const phrases = cell.replace(/\(-?\d+, -?\d+\)/, '').split(', ')
  if (!phrases.some(phraseInWords)) return reasonInWords(cell)
  const shown = phrases.filter(phrase => !phrase.startsWith('account '))
  return joined(shown.map(phraseInWords).filter(Boolean))
}

/* A single word may be the chain's own, such as a tier. A longer text without words is a dump of a whole row. */
export function valueInWords(value) {
  const words = value.split(', ').map(phraseInWords)
  if (words.every(Boolean)) return joined(words)
  return value.includes(' ') ? reasonInWords(value) : value
}
