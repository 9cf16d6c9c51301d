// All rules of a draft, each in words. One at a time opens its fields.
import { html, reactive } from '../libraries.js'
import { t } from '../language.js'
import { Link } from '../goods/fields.js'
import { addRule, removeRule } from './draft.js'
import { Add, Sentence, field, say } from './fields.js'
import { RuleFields } from './rule-form.js'
import { idOf, inWords, labelOf, restOf, rulesOf, sections } from './sentences.js'

const SHOWN_MAX = 30 // rules of a section; the others are found by their names

const keyOf = (section, id) => `${section.key} ${id}`

function Rule({ file, source, section, rule, view }) {
  const [name, id] = [labelOf(section, rule), idOf(section, rule)]
  const isOpen = view.open === keyOf(section, id)
  const link = (text, act) => html`<${Link} text=${text} label=${`${text} ${name}`} act=${act} />`
  return html`<li class="edited" data-rule=${id}>
    <b>${name}</b>
    ${link(isOpen ? t('收起', 'Close') : t('修改', 'Edit'), () => (view.open = isOpen ? '' : keyOf(section, id)))}
    ${link(t('删除', 'Remove'), () => removeRule(file, section, rule))}
    ${isOpen ? html`<${RuleFields} ...${{ source, section, rule }} />` : html`<p>${inWords(section, rule, source)}</p>`}
  </li>`
}

function Section({ file, source, section, view, isLarge }) {
  const all = rulesOf(file, section)
  const isFound = rule =>
    view.open === keyOf(section, idOf(section, rule)) ||
    `${rule.name} ${rule.name_en} ${idOf(section, rule)}`.includes(view.search)
  const shown = all.filter(rule => !isLarge || isFound(rule)).slice(-SHOWN_MAX)
  const choices = section.kinds.map(([title, model]) => ({
    title,
    add: () => Object.assign(view, { search: '', open: keyOf(section, addRule(file, section, model)) }),
  }))
  const count = t(`共 ${all.length} 条，显示 ${shown.length} 条。`, `${shown.length} of ${all.length} are shown.`)
  return html`<div data-section=${section.key}>
    <div class="section-head">
      <h3>${section.title}</h3>
      ${!(section.isSingle && all.length > 0) && html`<${Add} title=${t('添加', 'Add')} choices=${choices} />`}
    </div>
    ${shown.length < all.length && html`<p class="hint">${count}</p>`}
    <ul>
      ${shown.map(rule => html`<${Rule} key=${all.indexOf(rule)} ...${{ file, source, section, rule, view }} />`)}
    </ul>
  </div>`
}

/* `open` is the `{section, rule}` whose fields it shows at first, by their key and id. */
export const AllRules = {
  props: ['file', 'source', 'open'],
  setup(props) {
    const view = reactive({ search: '', open: keyOf({ key: props.open.section }, props.open.rule) })
    return () => {
      const { file, source } = props
      const label = t('按名称查找', 'Find by name')
      const search = say`${label} ${field(view, 'search', 'text', label)}`
      const isLarge = sections().some(section => rulesOf(file, section).length > SHOWN_MAX)
      return html`<div>
        ${isLarge && html`<p class="clauses"><span class="clause"><${Sentence} of=${search} /></span></p>`}
        ${sections().map(
          section => html`<${Section}
          key=${section.key}
          ...${{ file, source, section, view, isLarge }}
        />`,
        )}
        ${restOf(file, source)
          .filter(([key]) => key in file)
          .map(([, text]) => html`<p key=${text} class="clauses"><code>${text}</code></p>`)}
      </div>`
    }
  },
}
