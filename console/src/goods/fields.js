// The fields of the forms for articles and options. Each edits one key of an object, whose `mistakes` has the messages.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { ListPicker } from '../offers/pickers.js'
import { allStores, storeFinder, storeName } from '../parts/names.js'

export const Mistake = ({ text }) => text && html`<small class="mistake" role="alert">${text}</small>`

/* With `isBare`, only a screen reader gets the label. `more` are attributes of the input. */
export function Text({ of, name, label, isBare, more }) {
  function onInput({ target }) {
    of[name] = target.value
    delete of.mistakes[name]
  }
  return html`<label class="text-field">
    ${!isBare && html`<span>${label}</span>`}
    <input
      aria-label=${label}
      aria-invalid=${Boolean(of.mistakes[name])}
      autocomplete="off"
      value=${of[name]}
      onInput=${onInput}
      ...${more}
    />
    <${Mistake} text=${of.mistakes[name]} />
  </label>`
}

/* A click selects the amount, so that typing replaces it. */
export const Amount = ({ of, name, label, isBare, placeholder }) =>
  html`<${Text}
    ...${{ of, name, label, isBare }}
    more=${{ inputmode: 'decimal', placeholder, onFocus: ({ target }) => target.select() }}
  />`

export const Check = ({ label, isChecked, set, type = 'checkbox' }) => html`<label class="check-field">
  <input type=${type} checked=${isChecked} onChange=${({ target }) => set(target.checked)} />
  ${label}
</label>`

/* Edits `of.stores`, a list of codes. */
export const Stores = ({ of, label }) => html`<span class="text-field">
  <${ListPicker} field=${{ of, key: 'stores', label }} known=${allStores()} nameOf=${storeName} find=${storeFinder()} />
  <${Mistake} text=${of.mistakes.stores} />
</span>`

export const Link = ({ text, label, act }) =>
  html`<button type="button" class="link" aria-label=${label} onClick=${act}>${text}</button>`

/* A part of a form that is folded. `of.open` has the names of those that are not. */
export function Fold({ of, name, title, summary }, { slots }) {
  const isOpen = of.open.includes(name)
  const toggle = () => (of.open = isOpen ? of.open.filter(other => other !== name) : [...of.open, name])
  return html`<div class="fold">
    <button type="button" aria-expanded=${isOpen} onClick=${toggle}>
      <span>${title}<small>${summary}</small></span>
      <span class="link">${isOpen ? t('收起', 'Close') : t('修改', 'Edit')}</span>
    </button>
    ${isOpen && slots.default()}
  </div>`
}

/* Moves the focus to the first field with a mistake, once that is shown. */
export const showMistake = () => setTimeout(() => document.querySelector('main [aria-invalid=true]')?.focus())
