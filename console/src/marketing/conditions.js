// The conditions of the member list, of segments and of campaigns: their words, and their editor with its live
// count. The editor keeps a draft, which has the texts that the user has typed.
import { html, onUnmounted, reactive, watch } from '../libraries.js'
import { codesOf, t, word } from '../language.js'
import { post } from '../api.js'
import { count, money } from '../format.js'
import { choiceIds, choiceName, readChoices, tierName } from '../members/choices.js'
import { ListPicker } from '../offers/pickers.js'
import { readAmount } from '../parts/amounts.js'
import { mistake, plain } from '../parts/form.js'
import { allRegions, allStores, regionName, storeFinder, storeName } from '../parts/names.js'
import { errorInWords } from '../parts/reasons.js'
import { user } from '../session.js'
import { splitList } from '../parts/crm.js'
import { listInWords } from './words.js'

const TYPING_MS = 300

/* A kind of condition has an `empty` draft, toDraft(value), read(draft), inWords(value), and Input({of, name, label}),
 * which edits of[name]. read() returns null while the draft says nothing. */

const listed = items => (items.length > 0 ? items : null)

const picked = (known, nameOf, finder) => ({
  empty: [],
  toDraft: list => [...list],
  read: list => listed([...list]),
  inWords: list => listInWords(list.map(value => nameOf(value))),
  Input: ({ of, name, label }) =>
    html`<${ListPicker} field=${{ of, key: name, label }} known=${known()} nameOf=${nameOf} find=${finder?.()} />`,
})

const textInput = (of, name, attributes) => html`<span class="field">
  <input value=${of[name]} onInput=${({ target }) => (of[name] = target.value)} ...${attributes} />
</span>`

const TEXTS = {
  empty: [],
  toDraft: list => list.join(', '),
  read: text => listed(splitList(text)),
  inWords: listInWords,
  Input: ({ of, name, label }) =>
    textInput(of, name, { 'aria-label': label, placeholder: t('用逗号分隔', 'with commas'), size: 26 }),
}

const coded = (kind, codes = codesOf(kind)) =>
  picked(
    () => codes,
    code => word(kind, code),
  )

const TIERS = picked(
  () => [...choiceIds('tiers'), ''],
  tier => (tier ? tierName(tier) : t('无等级', 'No tier')),
)

const CATEGORIES = picked(
  () => choiceIds('categories'),
  category => choiceName('categories', category),
)

const yesOrNo = is => (is ? t('是', 'Yes') : t('否', 'No'))

const FLAG = {
  empty: true,
  toDraft: is => is,
  read: is => is,
  inWords: yesOrNo,
  Input: ({ of, name, label }) => html`<select
    class="field"
    aria-label=${label}
    onChange=${({ target }) => (of[name] = target.value === 'true')}
  >
    ${[true, false].map(is => html`<option value=${String(is)} selected=${is === of[name]}>${yesOrNo(is)}</option>`)}
  </select>`,
}

const mapBounds = (bounds, convert) =>
  ['min', 'max'].filter(end => (bounds[end] ?? '') !== '').map(end => [end, convert(bounds[end])])

const range = ({ unit = () => '', show, toText, fromText, attributes = { inputmode: 'decimal' } }) => ({
  empty: {},
  toDraft: bounds => ({ min: '', max: '', ...Object.fromEntries(mapBounds(bounds, toText)) }),
  read(draft) {
    const bounds = mapBounds(draft, text => fromText(plain(text).trim()))
    return listed(bounds) && Object.fromEntries(bounds)
  },
  inWords({ min, max }) {
    if (max == null) return `≥ ${show(min)}`
    return min == null ? `≤ ${show(max)}` : `${show(min)} – ${show(max)}`
  },
  Input({ of, name, label }) {
    const input = (end, words) =>
      textInput(of[name], end, { 'aria-label': `${label} ${words}`, placeholder: words, ...attributes })
    return [input('min', t('最少', 'min')), '–', input('max', t('最多', 'max')), unit()]
  },
})

const COUNT = range({ show: count, toText: String, fromText: text => readAmount(text, 'count') })
const MONEY = range({
  unit: () => t('元', 'yuan'),
  show: money,
  toText: fen => String(fen / 100),
  fromText: text => readAmount(text, 'fen'),
})
const inPercent = share => String(Number((100 * share).toFixed(2)))
const SHARE = range({
  unit: () => '%',
  show: share => inPercent(share) + '%',
  toText: inPercent,
  fromText: text => readAmount(text, 'fen') / 10000,
})

/* A browser reports each digit of a year that is being typed, so a day before 1970 is not complete yet. */
function readDay(text) {
  if (text < '1970') throw mistake('请填写完整的日期。', 'Enter the whole date.')
  return text
}
const DAYS = range({ show: String, toText: String, fromText: readDay, attributes: { type: 'date', max: '9999-12-31' } })

/* The books answer these, so they need no trib-crm. */
const OF_BOOKS = {
  home_store: ['开卡门店', 'Home store', picked(allStores, storeName, storeFinder)],
  tier: ['等级', 'Tier', TIERS],
  status: ['状态', 'Status', coded('card_status', ['active', 'blocked', 'closed'])],
  balance: ['余额', 'Balance', MONEY],
  opened: ['开卡日期', 'Opened', DAYS],
  last_sale: ['最近消费', 'Last sale', DAYS],
  category: ['买过的分类', 'Has bought a category', CATEGORIES],
}

const CONDITIONS = {
  ...OF_BOOKS,
  stage: ['阶段', 'Stage', coded('stage')],
  big: ['大客户', 'Big spender', FLAG],
  dormant: ['沉睡', 'Dormant', FLAG],
  risk: ['流失风险', 'Risk', SHARE],
  visits: ['到店次数', 'Visits', COUNT],
  days_since_visit: ['未到店天数', 'Days since last visit', COUNT],
  no_shows: ['180 天内爽约次数', 'No-shows in 180 days', COUNT],
  spend: ['近一年消费', 'Spend in 365 days', MONEY],
  points: ['积分', 'Points', COUNT],
  store: ['最近到店门店', 'Store of the last visit', picked(allStores, storeName, storeFinder)],
  region: ['区域', 'Region', picked(allRegions, regionName)],
  tags: ['任一标签', 'Any of the tags', TEXTS],
}

const labelOf = name => t(...CONDITIONS[name])
const kindOf = name => CONDITIONS[name][2]
const given = conditions => Object.entries(conditions).filter(([, value]) => value !== null)

export const conditionsInWords = (conditions = {}) =>
  given(conditions)
    .map(([name, value]) => labelOf(name) + t('：', ': ') + kindOf(name).inWords(value))
    .join(t('；', '; ')) || t('全部会员', 'All members')

export const draftOf = (conditions = {}) =>
  reactive(Object.fromEntries(given(conditions).map(([name, value]) => [name, kindOf(name).toDraft(value)])))

/* Throws if a condition is unfinished. Leaving it out would silently select more members. */
export const readDraft = draft =>
  Object.fromEntries(
    Object.keys(draft).map(name => {
      const value = kindOf(name).read(draft[name])
      if (value === null) throw mistake(`请填写“${labelOf(name)}”。`, `Please fill in “${labelOf(name)}”.`)
      return [name, value]
    }),
  )

/* For errorInWords(), if a request has the conditions at this path. */
export const conditionFields = path =>
  Object.keys(CONDITIONS).map(name => ({ param: `${path}.${name}`, label: () => labelOf(name) }))

/* Counts the draft's members whenever the user stops typing. Returns `{conditions, count, isLoading, error}`;
 * `conditions` are null until the present draft is counted. */
export function useCount(draft) {
  const counted = reactive({ conditions: null, count: 0, isLoading: false, error: null })
  let newest = 0
  let timer = null

  async function ask(mine) {
    try {
      const conditions = readDraft(draft)
      const answer = await post('/crm/segment-counts', { conditions })
      if (mine === newest)
        Object.assign(counted, { conditions, count: answer.member_count, isLoading: answer.is_loading })
    } catch (error) {
      if (error instanceof Error) throw error // a mistake of ours, not an answer
      if (mine === newest) counted.error = { ...error, fields: conditionFields('conditions') }
    }
  }

  watch(draft, () => {
    Object.assign(counted, { conditions: null, error: null })
    clearTimeout(timer)
    timer = setTimeout(ask, TYPING_MS, ++newest)
  })
  onUnmounted(() => clearTimeout(timer))
  ask(newest)
  return counted
}

function Count({ of: counted }) {
  if (counted.error) return html`<p class="note warning" role="status">${errorInWords(counted.error)}</p>`
  return html`<p class="note" role="status" aria-busy=${counted.conditions ? null : 'true'}>
    ${
      counted.conditions
        ? [t('符合全部条件的会员：', 'Members who meet all conditions: '), html`<b>${count(counted.count)}</b>`]
        : t('正在统计…', 'Counting…')
    }
    ${counted.isLoading && t('（仍在读取账目，人数可能不完整）', ' (may be too low: the books are still being read)')}
  </p>`
}

const Condition = ({ draft, name }) => html`<div class="clauses">
  <span>${labelOf(name)}</span>
  ${kindOf(name).Input({ of: draft, name, label: labelOf(name) })}
  <button
    type="button"
    class="link remove"
    aria-label=${t(`删除条件：${labelOf(name)}`, `Remove the condition ${labelOf(name)}`)}
    onClick=${() => delete draft[name]}
  >
    ×
  </button>
</div>`

/* `counted` is what useCount() returned for the draft, if its members are counted here. */
export function Conditions({ draft, counted }) {
  const unused = Object.keys(user.value.has_crm ? CONDITIONS : OF_BOOKS).filter(name => !(name in draft))
  function add({ target }) {
    const kind = kindOf(target.value)
    draft[target.value] = kind.toDraft(kind.empty)
    target.value = ''
    readChoices()
  }
  return [
    html`<div class="conditions">
      ${Object.keys(draft).map(name => html`<${Condition} key=${name} draft=${draft} name=${name} />`)}
      <select class="add" aria-label=${t('添加条件', 'Add a condition')} onChange=${add}>
        <option value="">+ ${t('添加条件', 'Add a condition')}</option>
        ${unused.map(name => html`<option key=${name} value=${name}>${labelOf(name)}</option>`)}
      </select>
    </div>`,
    counted && html`<${Count} of=${counted} />`,
  ]
}
