// The fields for the keys of a rule file's `counter` besides its catalog: cash rounding, footer and labels.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { Add, Remove } from './fields.js'
import { cashUnits, idOf, isObject, rulesOf, sections } from './sentences.js'

const objectOf = value => (isObject(value) ? value : {})

/* Sets the key, or removes it if the value is empty. So a setting that is typed and cleared again changes nothing. */
function withKey(object, key, value) {
  const changed = { ...objectOf(object), [key]: value }
  if (!value) delete changed[key]
  return changed
}

const unlessEmpty = object => (Object.keys(object).length > 0 ? object : null)

function set(file, key, value) {
  file.counter = withKey(file.counter, key, value)
  if (!unlessEmpty(file.counter)) delete file.counter
}

export function Settings({ file }) {
  const { cash_unit: unit = 1, footer } = objectOf(file.counter)
  const cashTitle = t('现金抹零', 'Cash rounding')
  const footerTitle = t('小票结束语', 'Receipt footer')
  const chooseUnit = ({ target }) => set(file, 'cash_unit', target.value !== '1' && Number(target.value))
  return html`<p class="clauses">
    <label class="clause">
      ${cashTitle}${' '}
      <select class="field" aria-label=${cashTitle} onChange=${chooseUnit}>
        ${Object.entries(cashUnits()).map(
          ([fen, words]) => html`<option key=${fen} value=${fen} selected=${fen === String(unit)}>${words}</option>`,
        )}
      </select>
    </label>
    <label class="clause footer">
      ${footerTitle}
      <input aria-label=${footerTitle} value=${footer} onInput=${({ target }) => set(file, 'footer', target.value)} />
    </label>
  </p>`
}

const languages = () => ({ zh: t('中文名称', 'Chinese label'), en: t('英文名称', 'English label') })

function Label({ id, label, change }) {
  const cell = ([language, title]) => html`<td key=${language} class="cell-name">
    <input
      aria-label=${`${title}, ${id}`}
      value=${objectOf(label)[language]}
      onInput=${({ target }) => change(withKey(label, language, target.value))}
    />
  </td>`
  return html`<tr>
    <th scope="row">${id}</th>
    ${Object.entries(languages()).map(cell)}
    <td><${Remove} what=${id} remove=${() => change(null)} /></td>
  </tr>`
}

/* The ids of the file's rules and the names of its tiers and card types. The counter has a name for `default`. */
const idsOf = file =>
  sections()
    .filter(section => section.id)
    .flatMap(section => rulesOf(file, section).map(rule => idOf(section, rule)))
    .filter(id => id !== 'default')

export function Labels({ file, categories }) {
  const labels = objectOf(objectOf(file.counter).labels)
  const change = (id, label) => set(file, 'labels', unlessEmpty(withKey(labels, id, label)))
  const choices = [...new Set([...categories, ...idsOf(file)])]
    .filter(id => !Object.hasOwn(labels, id))
    .map(id => ({ title: id, add: () => change(id, {}) }))
  const headings = [t('规则、等级或类别', 'Rule, tier or category'), ...Object.values(languages()), t('删除', 'Remove')]
  const rows = Object.entries(labels).map(
    ([id, label]) => html`<${Label} key=${id} id=${id} label=${label} change=${value => change(id, value)} />`,
  )
  return html`<div class="labels">
    <h3>${t('显示名称', 'Display names')}</h3>
    <p class="hint">
      ${t(
        '规则、等级、卡种和类别在收银端及小票上的名称。未填写的显示编号。',
        'What the counter and its receipts call rules, tiers, card types and categories. The default is the id.',
      )}
    </p>
    ${
      rows.length > 0 &&
      html`<div class="table-scroll">
        <table class="data">
          <thead>
            <tr>${headings.map(title => html`<th key=${title} scope="col">${title}</th>`)}</tr>
          </thead>
          <tbody>${rows}</tbody>
        </table>
      </div>`
    }
    <p class="clauses"><${Add} title=${t('添加名称', 'Add a label')} choices=${choices} /></p>
  </div>`
}
