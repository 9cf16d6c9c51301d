// How the pages name a member, and the status of an account or a card.
import { html } from '../libraries.js'
import { word } from '../language.js'
import { State } from '../parts/marks.js'

const MARKS = { replaced: 'resolved', merged: 'resolved', closed: 'resolved' }
export const CardState = ({ of }) => html`<${State} of=${MARKS[of] ?? of} as=${word('card_status', of)} />`

/* Name and phone number, as far as the server has sent them; or an empty text. */
export const memberName = member => [member?.name, member?.phone].filter(Boolean).join(' ')
