// The Members screen: the list of members, or one member's page.
import { html } from '../libraries.js'
import { MemberList } from './list.js'
import { route } from '../route.js'
import { may } from '../session.js'
import { Card } from './card.js'

/* Only what looks like an account is sent on, so a card number that somebody types here reaches no log. */
export const Cards = () =>
  may('cards') && /^[a-z2-7]{26}$/i.test(route.query.account ?? '')
    ? html`<${Card} key=${route.query.account} account=${route.query.account} />`
    : html`<${MemberList} />`
