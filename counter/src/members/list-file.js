// Turns a company's file into the cards and amounts of its list, and names each line that is wrong.
import { mistake, refusal } from '../api.js'
import { readYuan } from '../parts/controls.js'
import { readCardNo } from './forms.js'
import { readSheet } from './sheet.js'

/* So many rows fit into a draft. */
const MAX_ROWS = 1000

const CARD_HEADING = /^(card_no|card|卡号|会员卡号)$/
const AMOUNT_HEADING = /^(yuan|(amount|paid)_yuan|(amount|金额|充值金额)\((yuan|元)\))$/

const NO_HEADINGS = mistake(
  '名单须有标题行，其中有“卡号”和“金额（元）”两列。',
  'The list needs a row of headings with the columns card_no and amount_yuan.',
)
const HIDDEN = mistake('这一行被隐藏了，请取消隐藏或删除。', 'This row is hidden. Show it, or delete it.')
const BAD_AMOUNT = mistake(
  '金额须大于 0，最多两位小数，如 200 或 12.50。',
  'The amount must be above 0 and have at most two decimals, as 200 or 12.50.',
)

function readCard(cell) {
  const cardNo = readCardNo(cell.replace(/^\s*(?:'|="(?=.*"\s*$))|"\s*$/g, '')) // how exports mark a text
  if (cardNo === '') throw mistake('没有卡号。合计行请删除。', 'There is no card number. Delete a row of totals.')
  if (/^\d(\.\d+)?E\+\d+$/i.test(cardNo))
    throw mistake(
      `Excel 把卡号改成了 ${cardNo}。请把这一列设为“文本”，再重新输入卡号。`,
      `Excel has turned the card number into ${cardNo}. Format the column as Text, and enter the number again.`,
    )
  return cardNo
}

function readAmount(cell) {
  const text = cell.normalize('NFKC').replace(/^\s*¥\s*|,(?=\d{3}(?!\d))/g, '')
  if (!/^\s*\d{1,6}(\.\d{0,2})?\s*$/.test(text) || readYuan(text) === 0) throw BAD_AMOUNT
  return readYuan(text)
}

const columnOf = ({ cells }, heading) =>
  cells.findIndex(cell => heading.test(cell.normalize('NFKC').replace(/\s/g, '').toLowerCase()))

/* Resolves to `rows`, each `{line, cardNo, paid}`, and `problems`, each `{line, error}`. A title may stand above the
 * headings, and other columns are ignored. Throws a refusal if the file is no such list. */
export async function readList(file) {
  const sheet = await readSheet(file)
  const at = sheet.findIndex(row => columnOf(row, CARD_HEADING) >= 0 && columnOf(row, AMOUNT_HEADING) >= 0)
  if (at < 0) throw NO_HEADINGS
  const [cardAt, amountAt] = [CARD_HEADING, AMOUNT_HEADING].map(heading => columnOf(sheet[at], heading))
  const lines = sheet.slice(at + 1)
  if (lines.length === 0 || lines.length > MAX_ROWS)
    throw mistake('名单须有 1 到 1000 张卡，更多的请分成几份。', 'A list has 1 to 1000 cards. Split a longer one.')
  const [rows, problems] = [[], []]
  for (const { line, cells, isHidden } of lines) {
    try {
      if (isHidden) throw HIDDEN
      rows.push({ line, cardNo: readCard(cells[cardAt] ?? ''), paid: readAmount(cells[amountAt] ?? '') })
    } catch (error) {
      problems.push({ line, error: refusal(error) })
    }
  }
  return { rows, problems }
}
