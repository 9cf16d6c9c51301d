// Puts changes of the rules into words, as in "拿铁 ¥24 → ¥26". The dialog, the approval and the history all use them.
import { html } from '../libraries.js'
import { said, t } from '../language.js'
import { count, money } from '../format.js'
import { FLAGS, categoriesIn, columnTitles, inLanguage, isYes, storesIn } from '../goods/catalog-file.js'
import { storeName } from '../parts/names.js'
import { scaled } from './fields.js'
import { articlesOf, categoriesOf, tiersOf } from './names.js'
import { counterSetting, inWords, isObject, labelOf, sections, statusOf } from './sentences.js'

const listed = names => names.join(t('、', ', '))
const colon = () => t('：', ': ')

/* What a proposal's changes refer to: HQ's `names`, and the rules that they add or remove themselves. */
function sourceOf({ rule_changes: changes = [], names }) {
  const file = {}
  for (const { section, old, new: value } of changes)
    if (section && (value ?? old)) (file[section] ??= []).push(value ?? old)
  return { file, lists: {}, names }
}

/* An article's options may be rows of the same list. */
function withAdded({ rule_changes: changes }, source) {
  const rows = changes.filter(change => change.sku && !change.stores && change.old === null && isObject(change.new))
  return { ...source, added: new Map(rows.map(change => [change.sku, change.new.name])) }
}

const articleName = (sku, source) => source.added?.get(sku) ?? articlesOf(source).nameOf(sku)

function cellInWords(column, cell, source) {
  const fen = column.endsWith('_yuan') ? scaled(cell, 2) : null
  if (fen !== null) return money(fen).replace(/\.00$/, '')
  if (column in FLAGS) return isYes(column, cell) ? t('是', 'yes') : t('否', 'no')
  if (!cell) return t('（空）', '(empty)')
  if (column === 'category') return categoriesOf(source).nameOf(cell)
  if (column === 'options')
    return cell === '-' ? t('无', 'none') : listed(categoriesIn(cell).map(sku => articleName(sku, source)))
  return column === 'option_for' ? listed(categoriesIn(cell).map(categoriesOf(source).nameOf)) : cell
}

function titleOf(column) {
  const titles = {
    ...columnTitles(),
    options: t('做法', 'Options'),
    category_name: t('分类名称', 'Name of the category'),
  }
  return (titles[column] ?? column).replace(/（元）| \(yuan\)/, '')
}

const rowInWords = (row, source) =>
  Object.entries(columnTitles())
    .filter(([column]) => row[column] && column !== 'name' && !(column === 'category' && row.category_name))
    .map(([column]) => `${titleOf(column)} ${cellInWords(column, row[column], source)}`)
    .join(' · ')

const aside = text => (text ? t(`（${text}）`, ` (${text})`) : '')

/* The proposer chooses a row's name. So the approver must also see which article has that SKU. */
function rowName(sku, row, source) {
  const [given, known] = [inLanguage(row.name, row.name_en), articlesOf(source).nameOf(sku)]
  const isOther = known !== sku && known !== given
  return (given === sku ? given : `${given} ${sku}`) + aside(isOther && t(`现名：${known}`, `now called ${known}`))
}

function articleTerms({ sku, stores, column, old, new: value }, source) {
  const row = !column && (value ?? old)
  const where = stores && listed(storesIn(stores).map(storeName))
  const label = (row ? rowName(sku, row, source) : articlesOf(source).nameOf(sku)) + aside(where)
  if (!column) return { label, words: cells => rowInWords(cells, source) }
  const title = column === 'price_yuan' ? '' : ' · ' + titleOf(column)
  return { label: label + title, words: cell => cellInWords(column, cell ?? '', source), isValue: true }
}

/* Returns the `label` of the changed thing, and `words(value)`. A thing that `isValue` always exists. */
function termsOf(change, source) {
  if (change.sku) return articleTerms(change, source)
  const section = sections().find(({ key }) => key === (change.section ?? change.setting))
  const rule = [change.new, change.old].find(isObject)
  if (section)
    return {
      label: rule ? labelOf(section, rule) : tiersOf(source).nameOf(change.id),
      words: one => inWords(section, one, source),
    }
  const key = change.setting.replace(/^counter\./, '')
  const words = value => (value == null ? t('（空）', '(empty)') : counterSetting(key, value, source)[1])
  return { label: counterSetting(key, '')[0], words, isValue: true }
}

/* A rule's name is not part of its sentence. */
const renaming = ({ section, old, new: value }) =>
  section && ['name', 'name_en'].some(key => old[key] !== value[key])
    ? t(`（原名“${old.name ?? ''}”）`, ` (was “${old.name_en ?? old.name ?? ''}”)`)
    : ''

const isEnding = (old, value) =>
  statusOf(value) === 'ended' &&
  JSON.stringify({ ...old, ends_at: value.ends_at }) === JSON.stringify(value) &&
  old.ends_at !== value.ends_at

function rankInWords(after, source) {
  const lower = after && tiersOf(source).nameOf(after.id)
  return aside(after !== undefined && (after ? t(`高于${lower}`, `above ${lower}`) : t('最低等级', 'the lowest')))
}

export function changeInWords(change, source) {
  const { label, words, isValue } = termsOf(change, source)
  const { old, new: value, after } = change
  if (!old && change.column?.startsWith('next_')) return `${label} ${words(value)}`
  if (isValue) return `${label} ${words(old)} → ${words(value)}`
  const rank = change.section === 'tiers' ? rankInWords(after, source) : ''
  if (!old && !value) return t(`调整顺序：${label}`, `Move ${label}`) + rank
  if (!value) return t(`删除“${label}”`, `Remove “${label}”`)
  const terms = words(value) === label || !words(value) ? '' : colon() + words(value)
  if (!old && change.stores) return t(`门店单独设置“${label}”`, `Own terms for “${label}”`) + terms
  if (!old) return t(`新增“${label}”`, `Add “${label}”`) + terms + rank
  if (isEnding(old, value)) return t(`结束“${label}”：`, `End “${label}”: `) + value.ends_at.replace('T', ' ')
  const moved = after === undefined ? '' : rank || t('（调整顺序）', ' (moved)')
  const difference = words(old) === words(value) ? '' : `${colon()}${words(old)} → ${words(value)}`
  return t(`修改“${label}”`, `Change “${label}”`) + renaming(change) + moved + difference
}

/* What HQ has found in place of a change's old value. */
function foundInWords(change, source) {
  const { label, words, isValue } = termsOf(change, source)
  if (isValue || change.now) return label + colon() + words(change.now)
  return t(`“${label}”已不存在`, `“${label}” no longer exists`)
}

export const conflictInWords = (conflict, source) =>
  t(
    `所有修改均未生效，因为其中一项已被改动。现在是 ${foundInWords(conflict, source)}。请核对后重新修改。`,
    `Nothing was changed, because one thing has changed meanwhile. It is now ${foundInWords(conflict, source)}. ` +
      'Check it, and make your changes again.',
  )

export const proposalConflictInWords = p => conflictInWords(p.outcome.conflict, sourceOf(p))

/* The first change of a proposal, and how many it has. */
export function summaryOf(p) {
  const n = p.change_count ?? p.rule_changes.length
  const more = n > 1 ? t(` 等 ${count(n)} 项修改`, `, and ${count(n - 1)} more`) : ''
  return changeInWords(p.rule_changes[0], withAdded(p, sourceOf(p))) + more
}

function keptInWords(kept, source) {
  const [at, found] = [kept.starts_at.replace('T', ' '), foundInWords(kept, source)]
  return t(`${at} 起生效的规则保留自己的设置：${found}`, `The rules that start on ${at} keep their own value: ${found}`)
}

const Warning = ({ text }) => html`<p class="proposal-warning"><i aria-hidden="true">▲</i>${text}</p>`

/* The changes of a proposal or of a preview. With `isSummarized`, a single change is left out. */
export function ChangeFacts({ of: p, source = sourceOf(p), isSummarized, hasWarnings }) {
  const named = withAdded(p, source)
  const more = (p.change_count ?? 0) - p.rule_changes.length
  const warnings = [
    ...(p.state === undefined || p.state === 'waiting' ? (p.kept ?? []) : []).map(kept => keptInWords(kept, source)),
    ...((hasWarnings && p.warnings) || []).map(({ text }) => said(text)),
  ]
  return [
    (!isSummarized || p.rule_changes.length > 1) &&
      html`<ul class="change-list" tabindex=${p.rule_changes.length > 5 ? 0 : null}>
        ${p.rule_changes.map(change => html`<li>${changeInWords(change, named)}</li>`)}
        ${more > 0 && html`<li>${t(`另有 ${count(more)} 项修改`, `More changes: ${count(more)}`)}</li>`}
      </ul>`,
    ...warnings.map(text => html`<${Warning} text=${text} />`),
  ]
}
