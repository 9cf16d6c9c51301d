// Rewords the server's messages about a rule file for a user who edits sentences. The server names a JSON path, such as
// `promotions[4].steps[0].min`, and gives amounts in fen. The user knows the rule by its name, the field by its label,
// and amounts in yuan.
import { said, t } from '../language.js'
import { money } from '../format.js'
import { columns } from '../goods/catalog-file.js'
import { isPicked } from './fields.js'
import {
  describe,
  dayPricesTitle,
  freeOffTitle,
  localPriceTitle,
  idOf,
  isObject,
  labelOf,
  rulesOf,
  sections,
} from './sentences.js'

const NO_AMOUNT = { zh: '必须是金额，例如 100 或 19.90', en: 'must be an amount such as 100 or 19.90' }
const NO_QUANTITY = { zh: '必须是大于 0 的数，例如 2 或 0.5', en: 'must be a number above 0, such as 2 or 0.5' }

/* Keys that the server's sentences name, or that have no field of their own. */
const keyWords = () => ({
  id: t('编号', 'ID'),
  name: t('名称', 'Name'),
  steps: t('各档', 'Steps'),
  when: t('时间条件', 'When'),
  bearer: t('承担比例', 'Cost sharing'),
  budget: t('预算', 'Budget'),
  issue: t('发券', 'Issuing coupons'),
  starts_at: t('开始', 'Starts on'),
  ends_at: t('结束', 'Ends on'),
  min_qty: t('最少件数', 'Minimum quantity'),
  sku: t('商品', 'Articles'),
})

const counterFields = () => ({
  free_off: { label: freeOffTitle(), kind: 'money' },
  local_price_max: { label: localPriceTitle(), kind: 'money' },
  day_prices: { label: dayPricesTitle() },
  catalog: { label: t('商品', 'Articles') },
  scale_codes: { label: t('秤码格式', 'Scale labels') },
  footer: { label: t('小票结束语', 'Receipt footer') },
})

/* Returns `{words, field}` for a JSON path, or null if no sentence shows that path. */
function find(file, position) {
  const [key, ...path] = position.split(/[.[\]]+/).filter(Boolean)
  const setting = key === 'counter' && counterFields()[path[0]]
  if (setting) return { words: [setting.label], field: setting }
  const section = sections().find(other => other.key === key)
  const rule = Array.isArray(file[key]) ? file[key][path.shift()] : file[key]
  if (!section || !isObject(rule)) return null
  const { sentence, clauses } = describe(section, rule)
  const fields = [...sentence, ...clauses.flatMap(part => part.sentence)].filter(isObject)
  const name = labelOf(section, rule)
  const words = [section.isSingle ? name : `“${name}”`]
  if (path[0] === 'steps' && path.length > 1 && rule.steps?.length > 1)
    words.push(t(`第 ${Number(path[1]) + 1} 档`, `step ${Number(path[1]) + 1}`))
  let of = rule
  for (const step of path) {
    const field = fields.find(other => other.of === of && other.key === step)
    if (field) return { words: [...words, field.label], field }
    of = of?.[step]
  }
  return { words: /^\d*$/.test(path.at(-1) ?? '') ? words : [...words, keyWords()[path.at(-1)] ?? path.join('.')] }
}

const withoutLine = text => text.replace(/ \(line \d+, column \d+\)$|（第 \d+ 行第 \d+ 列）$/, '')

/* `text` is `{zh, en}`. Without `file`, the user is editing the file's text, so the message is not reworded. */
export function findingInWords(file, position, text) {
  const found = file && find(file, position)
  if (!found) return position + t('：', ': ') + said(text)
  const { of, key, kind, label } = found.field ?? {}
  if (kind === 'tier' && rulesOf(file, { key: 'tiers' }).length === 0)
    return found.words[0] + t('：请先添加一个等级，再选择它', ': add a tier first, and then choose it')
  if (of?.[key]?.length === 0)
    return (
      found.words[0] +
      (isPicked(kind)
        ? t(`：请选择${label}`, `: choose its “${label}”`)
        : t(`：请填写${label}`, `: fill in “${label}”`))
    )
  const isMoney = kind === 'money'
  const hasAmounts = isMoney && /^must be (from|more than)/.test(text.en)
  const sentence = withoutLine(said(isMoney && text.en.startsWith('must be a whole number') ? NO_AMOUNT : text))
    .replace(/\d+/g, fen => (hasAmounts ? money(Number(fen)) : fen))
    .replace(/(\w+\[\d+\])(?:, '.*?'|“.*?”)?/, (all, other) => find(file, other)?.words[0] ?? all)
    .replace(/\b(starts_at|ends_at|min_qty)\b/g, key => `“${keyWords()[key]}”`)
  return found.words.join(' · ') + t('：', ': ') + sentence
}

/* Splits a message into the JSON path that it begins with and the rest. Returns [] if it has no path. */
function split({ zh, en }) {
  const [, position] = /^([\w.[\]]+): /.exec(en) ?? []
  return position && zh.startsWith(position + '：')
    ? [position, { zh: zh.slice(position.length + 1), en: en.slice(position.length + 2) }]
    : []
}

/* The table of articles has its own headings, and another order than the catalog's file. */
function cellInWords({ zh, en }) {
  const [, line, key, sentence] = /, line (\d+), column \d+ \((\w+)\): (.*)/.exec(en) ?? []
  const title = columns()[key]
  return title && t(`第 ${line} 行 · ${title}：${zh.replace(/^.*?）：/, '')}`, `Line ${line} · ${title}: ${sentence}`)
}

export function mistakeInWords(file, mistake) {
  const [position, text] = split(mistake)
  return position ? findingInWords(file, position, text) : (file && cellInWords(mistake)) || said(mistake)
}

/* What the answer of a trial says of one rule of its file, as `{path, text, isMistake}`. The path is within the
 * rule. */
export function notesOfRule(answer, file, section, id) {
  const rule = rulesOf(file, section).find(one => idOf(section, one) === id)
  if (!answer || !rule) return []
  const own = Array.isArray(file[section.key]) ? `${section.key}[${file[section.key].indexOf(rule)}]` : section.key
  const name = section.isSingle ? labelOf(section, rule) : `“${labelOf(section, rule)}”`
  const [position = '', text] = answer.mistake ? split(answer.mistake) : []
  return [{ position, text, isMistake: true }, ...(answer.findings ?? [])]
    .filter(note => (note.position + '.').startsWith(own + '.'))
    .map(note => ({
      path: note.position.slice(own.length + 1).replace(/\[(\d+)\]/g, '.$1'),
      text: findingInWords(file, note.position, note.text)
        .slice(name.length)
        .replace(/^( · |：|: )/, ''),
      isMistake: Boolean(note.isMistake),
    }))
}

/* A mistake in the receipt that is tried. `labels` are those of its fields, by their keys. */
export function receiptMistakeInWords(labels, mistake) {
  const [position, text] = split(mistake)
  const [, line, key] = /^(?:lines\[(\d+)\]\.)?(\w+)/.exec(position ?? '') ?? []
  if (!labels[key]) return said(mistake)
  let sentence = text
  if (key === 'amount') sentence = NO_AMOUNT
  else if (key === 'qty') sentence = NO_QUANTITY
  return (
    (line ? t(`第 ${Number(line) + 1} 行 · `, `Line ${Number(line) + 1} · `) : '') +
    labels[key] +
    t('：', ': ') +
    said(sentence)
  )
}
