// The input fields within a rule's sentence. Each field shows one key of one object of the rule file, and changes only
// that key.
import { html, ref } from '../libraries.js'
import { codesOf, t, word } from '../language.js'
import { money } from '../format.js'
import { plainNumber } from '../parts/amounts.js'
import { allRegions, allStores, regionName, storeFinder, storeLabel } from '../parts/names.js'
import { articlesOf, cardTypesOf, categoriesOf, couponsOf, tiersOf } from './names.js'
import { DatePicker, HoursPicker, ListPicker } from './pickers.js'

const WHOLE = 1_000_000

/* "12.5" times 10^digits as a whole number, or null. */
export function scaled(text, digits) {
  const [, whole, part = ''] = /^(\d+)(?:\.(\d*))?$/.exec(text) ?? []
  return whole === undefined || part.length > digits ? null : Number(whole + part.padEnd(digits, '0'))
}

/* What comes off, in millionths, of 15, "10.5", "15%", "8.5折" or "85折"; else null. */
function shareOf(value) {
  const [, number, unit] = /^([\d.]+)(%|折)?$/.exec(value) ?? []
  const share = scaled(number, 4)
  if (share === null || unit !== '折') return share
  return WHOLE - share * (!number.includes('.') && share > WHOLE / 10 ? 1 : 10)
}

const percent = share => (share % 10_000 === 0 ? share / 10_000 : String(share / 10_000))
const asWritten = value => (typeof value === 'string' ? value : JSON.stringify(value))
const items = text =>
  text
    .split(/[,，、]/)
    .map(item => item.trim())
    .filter(Boolean)

function readJson(text) {
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

/* A list with a name such as 烟、酒 is written as JSON, so that the name stays one. */
const names = {
  write: value =>
    Array.isArray(value) && !value.some(item => /^\[|[,，、]/.test(item)) ? value.join(', ') : asWritten(value),
  read: text => (text.startsWith('[') ? readJson(text) : items(text)),
}

/* A list whose values are picked. `choices(source)` returns `{ids(), nameOf(id)}`. If the file has no list there, the
 * user edits it as text. With `mayAdd`, the user may add other values, such as the SKUs of tills without a catalog. */
const picked = (choices, more) => ({
  ...names,
  choices,
  show: (value, source) =>
    Array.isArray(value) ? value.map(item => choices(source).nameOf(item)).join(t('、', ', ')) : asWritten(value),
  ...more,
})

const pickedOne = (choices, more) => ({
  write: asWritten,
  read: text => text,
  choices,
  isSingle: true,
  show: (value, source) => choices(source).nameOf(value) || '…',
  ...more,
})

const fixed = (ids, nameOf) => () => ({ ids, nameOf })
const upTo = last => () => Array.from({ length: last }, (_, i) => i + 1)

const WEEKDAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun']
const weekdayName = n => (WEEKDAYS[n - 1] ? t('周' + '一二三四五六日'[n - 1], WEEKDAYS[n - 1]) : String(n))

const date = { write: value => asWritten(value).replace('T', ' '), isDate: true }

/* write(value) is what the field has, and read(text) is what the file gets. What cannot be read goes into the file as
 * it was typed, so that the server names the mistake. show(value, source) is for a sentence without fields. */
const KINDS = {
  money: {
    before: '¥',
    write: fen => (Number.isInteger(fen) ? String(fen / 100) : asWritten(fen)),
    read: text => scaled(text, 2) ?? text,
    show: fen => (Number.isInteger(fen) ? money(fen).replace(/\.00$/, '') : asWritten(fen)),
  },
  whole: { write: asWritten, read: text => scaled(text, 0) ?? text },
  percent: {
    write: value => (shareOf(value) === null ? asWritten(value) : String(shareOf(value) / 10_000)),
    read: text => (scaled(text, 4) === null ? text : percent(scaled(text, 4))),
  },
  tenths: {
    // 折: what is paid
    write: value => (shareOf(value) === null ? asWritten(value) : String((WHOLE - shareOf(value)) / 100_000)),
    read(text) {
      const paid = /^\d[1-9]$/.test(text) ? scaled(text, 4) : scaled(text, 5)
      return paid === null || paid > WHOLE ? text + '折' : percent(WHOLE - paid)
    },
    // Many users write 0.8 when they mean 八折 (20% off).
    remark: text => /^0\.\d*[1-9]\d*$/.test(text) && `顾客只付 ${Number((text * 10).toFixed(4))}%。如要打八折，请填 8`,
  },
  ratio: { write: value => (value?.den ? `${value.num}/${value.den}` : asWritten(value)), read: text => text },
  text: { write: asWritten, read: text => text },
  day: date,
  moment: date,
  hours: { ...names, isHours: true, show: value => [value].flat().join('–') },
  cardTypes: picked(cardTypesOf),
  tiers: picked(tiersOf),
  tier: pickedOne(tiersOf),
  coupons: picked(couponsOf),
  articles: picked(articlesOf, { mayAdd: true }),
  article: pickedOne(articlesOf, { mayAdd: true }),
  categories: picked(categoriesOf, { mayAdd: true }),
  stores: picked(fixed(allStores, storeLabel), { finder: storeFinder }),
  regions: picked(fixed(allRegions, regionName)),
  tenders: picked(
    fixed(
      () => codesOf('tender'),
      code => word('tender', code),
    ),
  ),
  weekdays: picked(fixed(upTo(7), weekdayName)),
  monthDays: picked(fixed(upTo(31), n => t(`${n} 日`, String(n)))),
}

export const isPicked = kind => Boolean(KINDS[kind]?.choices)

/* `kind` is a key of KINDS, or for a choice {value: words}; `usual` is the choice that holds without the key. */
export const field = (of, key, kind, label, usual) => ({ of, key, kind, label, usual })

/* A sentence is a list of words and fields: say`Spend ${min}, get ${value} off`. Lists within it are spread. */
export const say = (words, ...fields) => words.flatMap((word, i) => [word, fields[i] ?? []]).flat(Infinity)

function shown({ of, key, kind, usual }, source) {
  const value = of[key] ?? usual
  if (value === undefined) return '…'
  if (typeof kind === 'object') return kind[value] ?? asWritten(value)
  return KINDS[kind].show?.(value, source) ?? KINDS[kind].write(value)
}

/* A sentence as a text. `source` has the names of what its fields refer to. */
export const plain = (sentence, source) =>
  sentence.map(part => (typeof part === 'string' ? part : shown(part, source))).join('')

const Input = {
  props: ['field'],
  setup(props) {
    const typed = ref(null) // while it has the focus: "12." must not become "12"
    return () => {
      const { of, key, kind, label } = props.field
      const { before, write, read, remark } = KINDS[kind]
      const isNumber = ['money', 'whole', 'percent', 'tenths', 'ratio'].includes(kind)
      const text = typed.value ?? (of[key] === undefined ? '' : write(of[key]))
      const width = [...text].reduce((sum, letter) => sum + (letter > '\u2000' ? 2 : 1), 3)
      function onInput({ target: { value } }) {
        typed.value = value
        of[key] = read(isNumber ? plainNumber(value) : value.trim())
      }
      return html`<span class="field">
        ${before}
        <input
          aria-label=${label}
          title=${label}
          value=${text}
          style=${{ width: Math.min(Math.max(width, 5), 32) + 'ch' }}
          onInput=${onInput}
          onBlur=${() => {
            typed.value = null
          }}
        />
        ${remark?.(text) && html`<b class="remark" role="alert">（${remark(text)}）</b>`}
      </span>`
    }
  },
}

const Choice = ({ field: { of, key, kind, label, usual } }) => {
  const value = String(of[key] ?? usual)
  function onChange({ target }) {
    if (target.value === String(usual)) delete of[key]
    else of[key] = { true: true, false: false }[target.value] ?? target.value
  }
  return html`<select class="field" aria-label=${label} title=${label} onChange=${onChange}>
    ${Object.entries({ [value]: value, ...kind }).map(
      ([choice, words]) => html`<option key=${choice} value=${choice} selected=${choice === value}>${words}</option>`,
    )}
  </select>`
}

function control(part, source) {
  if (typeof part.kind === 'object') return html`<${Choice} field=${part} />`
  const { isDate, isHours, choices, isSingle, mayAdd, finder } = KINDS[part.kind]
  if (isDate) return html`<${DatePicker} field=${part} />`
  if (isHours && Array.isArray(part.of[part.key])) return html`<${HoursPicker} field=${part} />`
  if (!choices || !(isSingle || Array.isArray(part.of[part.key]))) return html`<${Input} field=${part} />`
  const { ids, nameOf } = choices(source)
  return html`<${ListPicker}
    field=${part}
    known=${ids()}
    nameOf=${nameOf}
    find=${finder?.()}
    isSingle=${isSingle}
    mayAdd=${mayAdd}
  />`
}

/* `source` has the tiers, card types and articles that the pickers offer. */
export const Sentence = ({ of, source }) => of.map(part => (typeof part === 'string' ? part : control(part, source)))

export const Remove = ({ what, remove }) =>
  html`<button type="button" class="link remove" aria-label=${t(`删除：${what}`, `Remove: ${what}`)} onClick=${remove}>
    ×
  </button>`

/* A menu that adds something. choices: [{title, add()}] */
export const Add = ({ title, choices }) => {
  function onChange({ target }) {
    const chosen = choices[target.value]
    target.value = ''
    chosen?.add()
  }
  function onKeydown(event) {
    // on a closed menu, an arrow or a letter would choose at once
    if (!/^(Arrow.*|Page.*|Home|End|\S)$/.test(event.key) || event.ctrlKey || event.metaKey) return
    event.preventDefault()
    event.target.showPicker?.()
  }
  return html`<select class="add" aria-label=${title} onChange=${onChange} onKeydown=${onKeydown}>
    <option value="">+ ${title}</option>
    ${choices.map((choice, i) => html`<option key=${choice.title} value=${i}>${choice.title}</option>`)}
  </select>`
}
