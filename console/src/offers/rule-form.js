// The fields of one rule, which change the draft's file in place: its terms, its usual conditions, and folded the rest.
import { html, reactive } from '../libraries.js'
import { t } from '../language.js'
import { Check, Fold, Link } from '../goods/fields.js'
import { Remove, Sentence, field, plain } from './fields.js'
import { describe, includedArticle, includesOf, isObject, labelOf, positionOf, stepsOf } from './sentences.js'

function isPresent(rule, clause) {
  const [of, key] = positionOf(rule, clause)
  return isObject(of) && of[key] !== undefined && of[key] !== null
}

function addClause(rule, { path, first }) {
  const [outer, inner] = path.split('.')
  const value = typeof first === 'function' ? first(rule) : first
  rule[outer] = inner ? { ...rule[outer], [inner]: value } : value
}

/* A coupon without `issue` is not counted, so that object stays even if it is empty. */
function removeClause(rule, clause) {
  const [of, key] = positionOf(rule, clause)
  if (!isObject(of)) return
  delete of[key]
  if (of !== rule && of !== rule.issue && Object.keys(of).length === 0) delete rule[clause.path.split('.')[0]]
}

const fieldOf = (rule, clause) => field(...positionOf(rule, clause), clause.kind, clause.title)

/* The conditions that are always in sight: `[title, the words for having none, {the path of a clause: its words}]`. A
 * rule gets those rows and choices for which its section has clauses. */
function usualRows(section, rule) {
  const [lasting, limited] = [t('长期有效', 'No end'), t('限期使用', 'Limited')]
  const limit = (title, path, usual) => [title, usual || t('不限', 'No limit'), { [path]: t('限量', 'Limited') }]
  const own = (title, path, usual) => [title, usual, { [path]: t('自定义', 'Other') }]
  const coupon = [
    [t('领券后', 'A coupon has'), lasting, { 'issue.days': limited }],
    limit(t('发券总数', 'Coupons in all'), 'issue.limit'),
    limit(t('每人限领', 'Per member'), 'issue.per_member', rule.issue?.code && t('每人 1 张', 'One')),
  ]
  const articles = { categories: t('指定分类', 'Some categories'), sku: t('指定商品', 'Some articles') }
  const stores = { stores: t('部分门店', 'Some stores'), regions: t('按区域', 'By region') }
  const walkIns = rule.issue ? {} : { walk_ins: t('会员和散客', 'Members and walk-ins') }
  return [
    [t('适用门店', 'Stores'), t('全部门店', 'All stores'), stores],
    section.key === 'packages'
      ? [t('抵扣商品', 'Pays for'), t('不指定', 'No article'), { sku: t('指定商品', 'One article') }]
      : [t('适用商品', 'Articles'), t('全部商品', 'All articles'), articles],
    [t('适用顾客', 'Customers'), t('全部会员', 'All members'), { ...walkIns, tiers: t('指定等级', 'Some tiers') }],
    [t('赠送金', 'The bonus has'), lasting, { expires_days: limited }],
    [t('有效期', 'Validity'), lasting, { valid_days: limited, days: limited }],
    ...(isObject(rule.issue) ? coupon : []),
    own(t('单笔充值上限', 'Largest top-up'), 'top_up_max', '¥5,000'),
    own(t('余额上限', 'Largest balance'), 'balance_max', '¥5,000'),
    own(t('扣款顺序', 'Spent first'), 'consumption', t('本金和赠送金按比例', 'Both in proportion')),
  ]
    .map(([title, none, words]) => ({
      title,
      none,
      words,
      clauses: Object.keys(words).flatMap(path => section.clauses.filter(clause => clause.path === path)),
    }))
    .filter(row => row.clauses.length > 0)
}

/* `notes` are `{path, text, isMistake}`, with paths such as `steps.0.min`. This shows those at or below these paths. */
const Notes = ({ notes, at }) =>
  notes
    .filter(({ path }) => at.some(start => (path + '.').startsWith(start + '.')))
    .map(({ text, isMistake }) => html`<small class=${isMistake ? 'mistake' : 'caution'} role="alert">${text}</small>`)

const Choice = ({ words, isChosen, choose }) =>
  html`<button type="button" aria-pressed=${isChosen} onClick=${choose}>${words}</button>`

function UsualRow({ rule, source, row: { title, none, words, clauses }, notes }) {
  const isChosen = clause => isPresent(rule, clause) && rule[clause.path] !== false
  const chosen = clauses.filter(isChosen)
  const choose = wanted => () => {
    if (wanted && isChosen(wanted)) return
    for (const clause of clauses) removeClause(rule, clause)
    if (wanted) addClause(rule, wanted)
  }
  // A file may have several of them, which must all hold.
  const among = one => [
    html`<${Remove} what=${one.title} remove=${() => removeClause(rule, one)} />`,
    one !== chosen.at(-1) && t('且', 'and'),
  ]
  const unit = ({ path }) => (/days$/.test(path) ? [t(' 天', ' days')] : [])
  const excludesWalkIns = chosen.length === 0 && clauses.some(({ path }) => path === 'walk_ins')
  return html`<div class="condition" role="group" aria-label=${title}>
    <span>${title}</span>
    <div class="chips">
      <${Choice} words=${none} isChosen=${chosen.length === 0} choose=${choose(null)} />
      ${clauses.map(
        one => html`<${Choice}
        words=${words[one.path]}
        isChosen=${isChosen(one)}
        choose=${choose(one)}
      />`,
      )}
      ${chosen
        .filter(({ path }) => path !== 'walk_ins')
        .map(
          one => html`<span key=${one.path}>
            <${Sentence} of=${[fieldOf(rule, one), ...unit(one)]} source=${source} />
            ${chosen.length > 1 && among(one)}
          </span>`,
        )}
      ${excludesWalkIns && html`<small>${t('散客不享受', 'Walk-in customers do not get it')}</small>`}
      <${Notes} notes=${notes} at=${clauses.map(({ path }) => path)} />
    </div>
  </div>`
}

const DATES = ['starts_at', 'ends_at']

/* The rule lacks the key of a date that is empty. */
function dateField(rule, { path, title }, kind) {
  const date = {
    get value() {
      return rule[path]
    },
    set value(text) {
      if (text) rule[path] = text
      else delete rule[path]
    },
  }
  return field(date, 'value', kind, title)
}

function Dates({ rule, view, clauses, notes }) {
  const isDated = view.isDated || DATES.some(key => rule[key])
  const hasTimes = view.hasTimes || DATES.some(key => /[T ]/.test(rule[key] ?? ''))
  const [starts, ends] = clauses.map(clause => dateField(rule, clause, hasTimes ? 'moment' : 'day'))
  const choose = wanted => () => {
    Object.assign(view, { isDated: wanted, hasTimes: wanted && view.hasTimes })
    if (!wanted) DATES.forEach(key => delete rule[key])
  }
  const lacking = [
    !rule.starts_at && t('不填开始日期即立即开始', 'Without a start, it begins now'),
    !rule.ends_at && t('不填结束日期即长期有效', 'Without an end, it goes on'),
  ].filter(Boolean)
  const couponEnd = t(
    '结束后，会员手中的这种券也不能再用。',
    'After its end, members cannot use the coupons that they have.',
  )
  return html`<div class="condition" role="group" aria-label=${t('活动时间', 'Dates')}>
    <span>${t('活动时间', 'Dates')}</span>
    <div class="chips" onFocusin=${({ target }) => target.type === 'date' && (view.isDated = true)}>
      <${Choice} words=${t('长期', 'From now on')} isChosen=${!isDated} choose=${choose(false)} />
      <${Choice} words=${t('指定日期', 'On some days')} isChosen=${isDated} choose=${choose(true)} />
      ${isDated && html`<${Sentence} of=${[starts, t('至', 'to'), ends]} />`}
      ${isDated && !hasTimes && html`<${Link} text=${t('指定时刻', 'Add times')} act=${() => (view.hasTimes = true)} />`}
      ${isDated && html`<small>${lacking.join(t('，', '. '))}</small>`}
      ${isObject(rule.issue) && rule.ends_at && html`<small>${couponEnd}</small>`}
      <${Notes} notes=${notes} at=${DATES} />
    </div>
  </div>`
}

function RareRow({ rule, source, clause, notes }) {
  const isOn = isPresent(rule, clause)
  const set = wanted => (wanted ? addClause : removeClause)(rule, clause)
  const unit = clause
    .words(null)
    .slice(-1)
    .filter(last => typeof last === 'string')
  return html`<div class="chips">
    <${Check} label=${clause.title} isChecked=${isOn} set=${set} />
    ${isOn && html`<span><${Sentence} of=${[fieldOf(rule, clause), ...unit]} source=${source} /></span>`}
    <${Notes} notes=${notes} at=${[clause.path]} />
  </div>`
}

/* What is folded is still named in the summary, if the rule has it. */
function RareRows({ rule, source, view, clauses, notes }) {
  const present = clauses.filter(clause => isPresent(rule, clause))
  const summary =
    present.map(clause => plain(clause.words(fieldOf(rule, clause)), source)).join(' · ') ||
    clauses
      .slice(0, 6)
      .map(({ title }) => title)
      .join(t('、', ', ')) + (clauses.length > 6 ? '…' : '')
  const paths = clauses.map(({ path }) => path)
  return html`<${Fold} of=${view} name="more" title=${t('更多条件', 'More conditions')} summary=${summary}>
      ${{
        default: () =>
          clauses.map(
            clause => html`<${RareRow}
        key=${clause.path}
        ...${{ rule, source, clause, notes }}
      />`,
          ),
      }}
    <//>
    ${!view.open.includes('more') && html`<${Notes} notes=${notes} at=${paths} />`}`
}

/* Accounts refer to a tier or a card type by its id. So one whose name is its id keeps that id when it is renamed. The
 * field edits the name that the page's language shows. */
function Name({ section, rule, notes }) {
  const key = 'name_en' in rule ? t('name', 'name_en') : 'name'
  const isUnnamed = section.isType && rule.name === 'default' && key === 'name'
  function onInput({ target: { value } }) {
    if (section.isType) rule.id ??= rule.name
    if (value.trim()) rule[key] = value
    else delete rule[key]
  }
  return html`<label class="text-field">
    <span>${t('名称（会员和收银员可见）', 'Name (members and cashiers see it)')}</span>
    <input
      aria-label=${t('名称', 'Name')}
      placeholder=${labelOf(section, rule)}
      maxlength="60"
      value=${isUnnamed ? '' : (rule[key] ?? '')}
      onInput=${onInput}
    />
    <${Notes} notes=${notes} at=${['name', 'name_en']} />
  </label>`
}

/* What a member pays for each yuan of the balance, if the bonus is spent. */
function worthInWords({ paid, bonus }) {
  const share = paid / (paid + bonus)
  if (!(Number.isInteger(bonus) && share > 0 && share < 1)) return ''
  return t(`约 ${Number((share * 10).toFixed(1))} 折`, `about ${Math.round(100 - share * 100)}% off`)
}

/* The rule's sentence, with a row for each of its steps and included articles. */
function Terms({ section, rule, source, notes }) {
  const steps = section.step ? stepsOf(rule) : []
  const row = (sentence, path, remove, n, remark) => html`<div class="chips sentence" key=${path}>
    <span><${Sentence} of=${sentence} source=${source} /></span>
    ${remark && html`<small>${remark}</small>`}
    ${remove && html`<${Link} text=${t('删除', 'Remove')} label=${t(`删除第 ${n} 行`, `Remove row ${n}`)} act=${remove} />`}
    <${Notes} notes=${notes} at=${[path]} />
  </div>`
  const removal = (key, i) => () => (rule[key].length > 1 ? rule[key].splice(i, 1) : delete rule[key])
  const addIncluded = () => (rule.includes = [...includesOf(rule), { sku: '', per_day: 1 }])
  const addStep = () => steps.push(section.step(steps.at(-1)))
  return [
    steps.length === 0 && row(section.sentence(rule, []), ' '),
    steps.map((step, i) =>
      row(
        section.sentence(rule, [step]),
        'steps.' + i,
        steps.length > 1 && removal('steps', i),
        i + 1,
        worthInWords(step),
      ),
    ),
    includesOf(rule).map((one, i) => row(includedArticle(one), 'includes.' + i, removal('includes', i), i + 1)),
    steps.length > 0 &&
      !rule.repeat &&
      html`<p><${Link} text=${t('＋ 增加一档', '+ Add a step')} act=${addStep} /></p>`,
    section.key === 'memberships' &&
      html`<p><${Link} text=${t('＋ 包含项目', '+ Add an included article')} act=${addIncluded} /></p>`,
  ]
}

/* `source` has the names that the pickers offer, and `notes` are as for Notes(). */
export const RuleFields = {
  props: ['source', 'section', 'rule', 'notes'],
  setup(props) {
    const view = reactive({ open: [], isDated: false, hasTimes: false })
    const isCoupon = props.rule.group === 'coupon' // without that group, every member would get its discount
    return () => {
      const { source, section, rule, notes = [] } = props
      const rows = usualRows(section, rule)
      const dates = section.clauses.filter(clause => DATES.includes(clause.path))
      const isUsual = one => dates.includes(one) || rows.some(row => row.clauses.includes(one))
      const fits = ({ path }) => (path === 'group' ? !isCoupon : !path.startsWith('issue.') || isObject(rule.issue))
      const rare = section.clauses.filter(one => !isUsual(one) && fits(one))
      const isPlaced = ({ path }) =>
        /^(name|(steps|includes)\.\d)/.test(path) ||
        section.clauses.some(clause => (path + '.').startsWith(clause.path + '.'))
      const others = notes.filter(note => !isPlaced(note))
      const kept = t('原样保留，可在“版本记录”中按文件修改', 'Kept unchanged. A new version can edit it as a file.')
      return html`<section class="card object-form rule-form">
          ${!section.isSingle && html`<${Name} ...${{ section, rule, notes }} />`}
          <h2>${section.termsTitle}</h2>
          <${Terms} ...${{ section, rule, source, notes }} />
          <${Notes} notes=${others} at=${others.map(({ path }) => path)} />
          ${describe(section, rule).rest.map(text => html`<code key=${text} title=${kept}>${text}</code>`)}
        </section>
        ${
          section.clauses.length > 0 &&
          html`<section class="card object-form rule-form">
            <h2>${dates.length > 0 ? t('时间与范围', 'When and where') : t('其他设置', 'Other settings')}</h2>
            ${dates.length > 0 && html`<${Dates} clauses=${dates} ...${{ rule, view, notes }} />`}
            ${rows.map(row => html`<${UsualRow} key=${row.clauses[0].path} ...${{ rule, source, row, notes }} />`)}
            ${rare.length > 0 && html`<${RareRows} clauses=${rare} ...${{ rule, source, view, notes }} />`}
          </section>`
        }`
    }
  },
}
