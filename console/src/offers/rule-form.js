// The rules of a draft as sentences with fields, which change the draft's file in place.
import { html, reactive } from '../libraries.js'
import { t } from '../language.js'
import { RuleStatus } from './changes.js'
import { addRule, draft, removeRule } from './draft.js'
import { Add, Remove, Sentence, field, say } from './fields.js'
import { describe, idOf, includesOf, isObject, labelOf, positionOf, restOf, rulesOf, sections } from './sentences.js'

const SHOWN_MAX = 30 // rules of a section; the others are found by their names

function addClause(rule, { path, first }) {
  const [outer, inner] = path.split('.')
  const value = typeof first === 'function' ? first(rule) : first
  rule[outer] = inner ? { ...rule[outer], [inner]: value } : value
}

function removeClause(rule, clause) {
  const [of, key] = positionOf(rule, clause)
  delete of[key]
  if (of !== rule && Object.keys(of).length === 0) delete rule[clause.path.split('.')[0]]
}

const addIncluded = plan => (plan.includes = [...includesOf(plan), { sku: '', per_day: 1 }])

function RemoveIncluded({ plan }) {
  const remove = () => (plan.includes.length > 1 ? plan.includes.pop() : delete plan.includes)
  return html`<${Remove} what=${t('最后一个包含项目', 'the last included article')} remove=${remove} />`
}

/* Accounts refer to a tier or a card type by its id. So one whose name is its id keeps that id when it is renamed. The
 * field edits the name that the page's language shows. */
function Name({ section, rule }) {
  const key = 'name_en' in rule ? t('name', 'name_en') : 'name'
  const isUnnamed = section.isType && rule.name === 'default' && key === 'name'
  function onInput({ target: { value } }) {
    if (section.isType) rule.id ??= rule.name
    if (value.trim()) rule[key] = value
    else delete rule[key]
  }
  return html`<input
    class="rule-title"
    aria-label=${t('名称', 'Name')}
    title=${t('名称', 'Name')}
    placeholder=${labelOf(section, rule)}
    maxlength="60"
    value=${isUnnamed ? '' : (rule[key] ?? '')}
    onInput=${onInput}
  />`
}

const CouponEnd = () => html`<p class="hint">
  ${t('结束后，会员手中尚未使用的这种券也不能再用。', 'After its end, members cannot use the coupons that they still have.')}
</p>`

const DATES = ['starts_at', 'ends_at']

/* A rule lacks the key of a date that is empty. */
function DateField({ rule, clause: { path, title } }) {
  const date = {
    get value() {
      return rule[path]
    },
    set value(text) {
      if (/^\d/.test(text)) rule[path] = text
      else delete rule[path]
    },
  }
  return html`<span class="clause"><${Sentence} of=${say`${title} ${field(date, 'value', 'moment', title)}`} /></span>`
}

const Dates = ({ rule, clauses }) => html`<p class="clauses">
  ${clauses.map(clause => html`<${DateField} key=${clause.path} rule=${rule} clause=${clause} />`)}
  <small>${t('不填即立即开始、长期有效。', 'Without dates, it starts now and has no end.')}</small>
</p>`

/* `source` has the names that the pickers offer. If it `hasDates`, their fields are always in sight. */
export const Rule = ({ file, source, section, rule, hasDates }) => {
  const { sentence, clauses: present, rest } = describe(section, rule)
  const dates = section.clauses.filter(clause => hasDates && DATES.includes(clause.path))
  const clauses = present.filter(part => !dates.includes(part.clause))
  const steps = section.step && Array.isArray(rule.steps) && isObject(rule.steps.at(-1)) ? rule.steps : []
  const choices = [
    steps.length > 0 && { title: t('增加一档', 'Add a step'), add: () => steps.push(section.step(steps.at(-1))) },
    section.key === 'memberships' && { title: t('包含项目', 'Included article'), add: () => addIncluded(rule) },
    ...section.clauses
      .filter(clause => !dates.includes(clause) && !clauses.some(part => part.clause === clause))
      .map(clause => ({ title: clause.title, add: () => addClause(rule, clause) })),
  ].filter(Boolean)
  const name = labelOf(section, rule)
  return html`<li class="edited" data-rule=${idOf(section, rule)}>
    ${section.isSingle ? html`<b>${name}</b>` : html`<${Name} section=${section} rule=${rule} />`}
    <button
      type="button"
      class="link"
      aria-label=${t(`删除 ${name}`, `Remove ${name}`)}
      onClick=${() => removeRule(file, section, rule)}
    >
      ${t('删除', 'Remove')}
    </button>
    <p class="sentence">
      <${Sentence} of=${sentence} source=${source} />
      ${steps.length > 1 && html`<${Remove} what=${t('最后一档', 'the last step')} remove=${() => steps.pop()} />`}
      ${includesOf(rule).length > 0 && html`<${RemoveIncluded} plan=${rule} />`}
    </p>
    ${dates.length > 0 && html`<${Dates} rule=${rule} clauses=${dates} />`}
    <p class="clauses">
      <${RuleStatus} section=${section} rule=${rule} term=${{ from: draft.value?.at }} />
      ${clauses.map(
        part =>
          html`<span class="clause" key=${part.clause.path}>
            <${Sentence} of=${part.sentence} source=${source} />
            <${Remove} what=${part.clause.title} remove=${() => removeClause(rule, part.clause)} />
          </span>`,
      )}
      ${rest.map(
        text =>
          html`<code
            key=${text}
            title=${t('原样保留，可在“文件”中修改', 'Kept unchanged. Edit it under “File”.')}
          >
            ${text}
          </code>`,
      )}
      ${choices.length > 0 && html`<${Add} title=${t('条件', 'Condition')} choices=${choices} />`}
    </p>
    ${isObject(rule.issue) && 'ends_at' in rule && html`<${CouponEnd} />`}
  </li>`
}

export const AllRules = {
  props: ['file', 'source'],
  setup(props) {
    const search = reactive({ name: '' })
    return () => {
      const { file, source } = props
      const searchLabel = t('按名称查找', 'Find by name')
      const isLarge = sections().some(section => rulesOf(file, section).length > SHOWN_MAX)
      return html`<div>
        ${
          isLarge &&
          html`<p class="clauses">
            <span class="clause">
              <${Sentence} of=${say`${searchLabel} ${field(search, 'name', 'text', searchLabel)}`} />
            </span>
          </p>`
        }
        ${sections().map(section => {
          const all = rulesOf(file, section)
          const isFound = rule => `${rule.name} ${rule.name_en} ${idOf(section, rule)}`.includes(search.name)
          const shown = all.filter(rule => !isLarge || isFound(rule)).slice(-SHOWN_MAX)
          return html`<div key=${section.key} data-section=${section.key}>
            <div class="section-head">
              <h3>${section.title}</h3>
              ${
                !(section.isSingle && all.length > 0) &&
                html`<${Add}
                  title=${t('添加', 'Add')}
                  choices=${section.kinds.map(([title, model]) => ({
                    title,
                    add: () => {
                      search.name = ''
                      addRule(file, section, model)
                    },
                  }))}
                />`
              }
            </div>
            ${
              shown.length < all.length &&
              html`<p class="hint">
                ${t(`共 ${all.length} 条，显示 ${shown.length} 条。`, `${shown.length} of ${all.length} are shown.`)}
              </p>`
            }
            <ul>
              ${shown.map(rule => html`<${Rule} key=${all.indexOf(rule)} ...${{ file, source, section, rule }} />`)}
            </ul>
          </div>`
        })}
        ${restOf(file)
          .filter(([key]) => key in file)
          .map(([, text]) => html`<p key=${text} class="clauses"><code>${text}</code></p>`)}
      </div>`
    }
  },
}
