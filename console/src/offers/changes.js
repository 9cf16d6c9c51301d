// Shows the rules of a rule file as sentences, and marks how they differ from the previous version.
import { computed, html, ref } from '../libraries.js'
import { t, word } from '../language.js'
import { count, money } from '../format.js'
import { State } from '../parts/marks.js'
import { articleChanges, catalogName, catalogOf, tableOf } from '../goods/catalog-file.js'
import { idOf, inWords, labelOf, restOf, rulesOf, sections, statusOf } from './sentences.js'

const SHOWN_MAX = 100 // rules of a section, until the user asks for all
const PRICES_MAX = 10

const SIGNS = { added: '+', removed: '−', changed: '≠', moved: '↕' }

const STATUSES = {
  scheduled: () => ['open', t('未开始', 'Scheduled')],
  running: () => ['in_force', t('进行中', 'Running')],
  ended: () => ['resolved', t('已结束', 'Ended')],
}

/* `term` says when the rule's version is in force: `{from, isOver}`. Tiers and card types have no dates. */
function RuleStatus({ section, rule, term }) {
  if (!term || section.isType) return null
  const [mark, words] = STATUSES[term.isOver ? 'ended' : statusOf(rule, term.from)]()
  return html`<${State} of=${mark} as=${words} />`
}

/* Both are Maps from an id to a rule. The order counts: of equal rules the earlier one wins.
 * A row's text() and was() give words. To find them takes time, and most rows of a large file are never shown. */
function compare(now, before, words, wordsBefore = words) {
  const order = [...before.keys()].filter(id => now.has(id))
  let kept = 0
  const rows = [...now].map(([id, rule]) => {
    const text = () => words(rule),
      was = () => wordsBefore(before.get(id))
    if (!before.has(id)) return { id, rule, text, change: 'added' }
    const isMoved = order[kept++] !== id
    // Two ids may have one name, so the words do not show each change.
    const isChanged = JSON.stringify(rule) !== JSON.stringify(before.get(id))
    return isChanged
      ? { id, rule, ruleBefore: before.get(id), text, was, change: 'changed' }
      : { id, rule, text, change: isMoved ? 'moved' : 'same' }
  })
  return [
    ...rows,
    ...[...before]
      .filter(([id]) => !now.has(id))
      .map(([id, rule]) => ({ id, rule, was: () => wordsBefore(rule), change: 'removed' })),
  ]
}

const pricesOf = (text = '') =>
  new Map(
    text
      .split(/\r?\n/)
      .map(line => /^"?(.*?)"?,\s*"?(\d+)"?\s*$/.exec(line))
      .filter(Boolean)
      .map(([, sku, fen]) => [sku, Number(fen)]),
  )

function listChange(name, text, textBefore) {
  const now = pricesOf(text),
    before = pricesOf(textBefore)
  const size = () => t(`${count(now.size)} 种商品`, `Items: ${count(now.size)}`)
  if (text === textBefore || textBefore === undefined)
    return { id: name, text: size, change: textBefore === undefined ? 'added' : 'same' }
  const differing = [...new Set([...now.keys(), ...before.keys()])].filter(sku => now.get(sku) !== before.get(sku))
  const named = differing.slice(0, PRICES_MAX).map(sku => `${sku} ${money(before.get(sku))} → ${money(now.get(sku))}`)
  return {
    id: name,
    change: 'changed',
    text: () =>
      [size(), t(`${count(differing.length)} 个价格有变`, `price changes: ${count(differing.length)}`), ...named].join(
        ' · ',
      ),
  }
}

/* A price list may have 100,000 prices, so it is not parsed again at each keystroke. */
function listChanges() {
  const known = new Map()
  return (name, text, textBefore) => {
    if (known.get(name)?.text !== text || known.get(name).textBefore !== textBefore)
      known.set(name, { text, textBefore, row: listChange(name, text, textBefore) })
    return known.get(name).row
  }
}

/* An approver must see each changed article. The others are only counted. */
function catalogRows(text, textBefore) {
  const n = text === undefined ? 0 : tableOf(text).lines.length - 1
  const size = {
    id: t('全部商品', 'All articles'),
    change: 'same',
    text: () => t(`${count(n)} 行`, `Rows: ${count(n)}`),
  }
  return [...(n > 0 ? [size] : []), ...(text === textBefore ? [] : articleChanges(text, textBefore))]
}

function groupsOf(source, before, changeOfList, articles) {
  const byId = (file, section) => new Map(rulesOf(file, section).map(rule => [idOf(section, rule), rule]))
  const rest = file => new Map(restOf(file, source))
  const used = rulesOf(source.file, { key: 'prices' }).map(rule => rule.list)
  return [
    ...sections().map(section => ({
      title: section.title,
      section,
      rows: compare(
        byId(source.file, section),
        byId(before.file, section),
        rule => inWords(section, rule, source),
        rule => inWords(section, rule, before),
      ),
    })),
    {
      title: t('价目表', 'Price lists'),
      rows: Object.entries(source.lists)
        .filter(([name]) => used.includes(name) && name !== catalogName(source.file))
        .map(([name, text]) => changeOfList(name, text, before.lists[name])),
    },
    { title: t('商品目录', 'Catalog'), rows: articles },
    { title: t('其他', 'Other'), rows: compare(rest(source.file), rest(before.file), text => text) },
  ]
}

const namesOf = rule => [rule.name, rule.name_en].filter(Boolean).join(' / ')

const Row = ({ row: { id, label, rule, ruleBefore, text, was, change }, section, term }) => {
  const sign = SIGNS[change] ?? ''
  const isRenamed = section && ruleBefore && namesOf(ruleBefore) !== namesOf(rule)
  const [before, now] = [was?.(), text?.()]
  return html`<li class=${'rule ' + change}>
    <span class="change" aria-hidden="true">${sign}</span>
    <div>
      <b class="rule-label" title=${id}>${section ? labelOf(section, rule) : (label?.() ?? id)}</b>
      ${section && text && html`<${RuleStatus} section=${section} rule=${rule} term=${term} />`}
      ${isRenamed && html`<del>${namesOf(ruleBefore) || labelOf(section, ruleBefore)}</del>`}
      ${was && before !== now && html`<del>${before}</del>`}
      <p>${now}</p>
    </div>
    <small>${sign && word('rule_change', change)}</small>
  </li>`
}

/* Without `before` nothing is marked. With `onlyChanges` what stays is left out. With `term`, as for `RuleStatus`, each
 * rule has its status. */
export const Changes = {
  props: ['source', 'before', 'title', 'onlyChanges', 'term'],
  setup(props) {
    const showsAll = ref(false),
      changeOfList = listChanges()
    const catalog = computed(() => catalogOf(props.source)),
      catalogBefore = computed(() => catalogOf(props.before ?? props.source))
    const articles = computed(() => catalogRows(catalog.value, catalogBefore.value))
    return () => {
      const isNews = row => row.change !== 'same'
      const groups = groupsOf(props.source, props.before ?? props.source, changeOfList, articles.value)
        .map(group => ({ ...group, rows: props.onlyChanges ? group.rows.filter(isNews) : group.rows }))
        .filter(group => group.rows.length > 0)
      const shown = rows =>
        showsAll.value || rows.length <= SHOWN_MAX
          ? rows
          : [...rows.filter(isNews), ...rows.filter(row => !isNews(row))].slice(0, SHOWN_MAX)
      return html`<section class="card changes">
        <h2>${props.title}</h2>
        ${groups.length === 0 && html`<p class="nothing">${t('暂无修改。', 'No changes yet.')}</p>`}
        ${groups.map(
          ({ title, rows, section }) => html`<div key=${title}>
            <h3>${title}</h3>
            <ul>
              ${shown(rows).map(row => html`<${Row} key=${row.id} row=${row} section=${section} term=${props.term} />`)}
            </ul>
            ${
              shown(rows).length < rows.length &&
              html`<button
                type="button"
                class="link"
                onClick=${() => {
                  showsAll.value = true
                }}
              >
                ${t(`显示全部 ${count(rows.length)} 条`, `Show all ${count(rows.length)}`)}
              </button>`
            }
          </div>`,
        )}
      </section>`
    }
  },
}
