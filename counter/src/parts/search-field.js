// The field in the top bar that takes scans and typed searches.
import { session } from '../session.js'
import { html, t } from '../shared.js'
import { Icon } from './icons.js'

/* Whether the text is a receipt's number. A card's number may have dashes too, so the first part must look like this
 * store's code. */
export function isTxn(text) {
  const [, code] = /^(\w+)-[1-9]\d{0,2}-[1-9]\d*$/.exec(text) ?? []
  return code?.length === session.value.store.length || /^\d+$/.test(code) || /^HQ-0-[1-9]\d*$/.test(text)
}

/* Splits "3*" from what follows it. Returns `[pieces, rest]`, whose `pieces` are undefined if the text has none. */
export function splitPieces(text) {
  const [, pieces, rest = text] = /^([1-9]\d{0,3})\s*[*×]\s*(.*)$/.exec(text) ?? []
  return [pieces && Number(pieces), rest]
}

export const searchInput = () => document.querySelector('.search input')

const name = () => t('扫码或搜索', 'Scan or search')

/* Edits `search.text`. The field keeps the focus for the scanner, so it opens a touch screen's keyboard only after a
 * tap, which sets `search.isTapped`. */
export function SearchField({ search, submit, hint, disabled }) {
  return html`<form class=${['search', { disabled }]} role="search" onSubmit=${submit}>
    <${Icon} of="scan" />
    <input
      type="search"
      autocomplete="off"
      enterkeyhint="search"
      inputmode=${search.isTapped ? 'search' : 'none'}
      aria-label=${name()}
      placeholder=${innerWidth < 600 ? name() : hint}
      disabled=${disabled}
      value=${search.text}
      onInput=${event => (search.text = event.target.value)}
      onPointerdown=${() => (search.isTapped = true)}
    />
  </form>`
}
