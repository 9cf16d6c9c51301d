// An account's cards on its page: each card with its changes, and which stores hold the balance.
import { ElButton, html } from '../libraries.js'
import { t, word } from '../language.js'
import { lasting, local, money } from '../format.js'
import { openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { storeName, storeOf } from '../parts/names.js'
import { transferredInWords } from '../parts/proposal.js'
import { may } from '../session.js'
import { NEW_NUMBER, newNumber, sendChange, waitsIfLarge } from './changes.js'
import { CardState, cardName, isNoCard } from './marks.js'

const CHANGES = {
  block: () => [
    t('挂失', 'Block'),
    t(
      '联网的门店立即拒收这张卡，余额不变。离线门店恢复联网后才会拒收。',
      'Online stores decline the card immediately, and offline stores once they reconnect. The balance is kept.',
    ),
  ],
  unblock: () => [t('解除挂失', 'Unblock'), t('这张卡可以重新使用。', 'The card can be used again.')],
  replace: () => [
    t('补卡', 'Replace'),
    t(
      '旧卡永久作废，余额、积分和密码转到新卡。请先核实顾客身份。',
      'The old card is permanently deactivated. Balance, points and PIN move to the new card. ' +
        'Check the customer’s identity first.',
    ),
  ],
}

const GIVE_CARD = () => [
  t('发实体卡', 'Give a card'),
  t(
    '会员的余额、积分和密码转到这张卡。请先核实顾客身份。',
    'The member’s balance, points and PIN move to this card. Check the customer’s identity first.',
  ),
]

/* The title and the effect of a change. */
export const wordsOf = (card, action) =>
  (action === 'replace' && isNoCard(card.card_no) ? GIVE_CARD : CHANGES[action])()

const CHANGES_OF = { active: ['block', 'replace'], blocked: ['unblock', 'replace'] }

/* Two cards of an account may have the same last digits. This text distinguishes them. */
function since({ status, since: at }) {
  if (!at) return ''
  if (status === 'active') return t(`${local(at)} 起可用`, `in use since ${local(at)}`)
  return t(`${local(at)} 起停用`, `out of use since ${local(at)}`)
}

const mayWait = action => (action === 'block' ? '' : waitsIfLarge())

export const changeCard = (account, card, action, reload) =>
  openForm({
    title: () => `${wordsOf(card, action)[0]} ${cardName(card.card_no)}`,
    effect: () => wordsOf(card, action)[1] + t(`（${since(card)}）`, ` (${since(card)})`) + mayWait(action),
    fields: action === 'replace' ? [NEW_NUMBER] : [],
    submit({ number, reason }) {
      const newCard = action === 'replace' ? newNumber(number) : undefined
      return sendChange('/cards/' + action, { account, card_id: card.card_id, new_card_no: newCard, reason }, reload)
    },
  })

export const Held = ({ held, now }) => html`<section class="card held">
  <h2>${t('余额分布', 'Balance by store')}</h2>
  ${held.length === 0 && html`<p class="nothing">${t('暂无余额。', 'No balance.')}</p>`}
  <dl class="facts">
    ${held.map(
      ({ store, amount }) =>
        html`
          <dt>
            ${storeName(store)}${' '}
            ${
              storeOf(store).offline_since &&
              html`<${State} of="offline" as=${t('离线 ', 'Offline ') + lasting(storeOf(store).offline_since, now)} />`
            }
          </dt>
          <dd>${money(amount)}</dd>
        `,
    )}
  </dl>
  ${
    held.some(({ store }) => storeOf(store).offline_since) &&
    html`<p class="note warning">
      ${t(
        '离线门店持有的余额目前只能在该店使用，而且可能已经用掉一部分。',
        'A balance held by an offline store can be spent only there, and part of it may already be spent.',
      )}
    </p>`
  }
</section>`

/* A change at a till has its store, lane and operator. One at HQ has only its users. */
function changedBy({ store, lane, by }) {
  if (!store) return by || storeName(store)
  const laneName = lane !== undefined && t(`${lane} 号收银台`, `lane ${lane}`)
  return [storeName(store), laneName, by].filter(Boolean).join(' · ')
}

export const CardList = ({
  data: { account, status, cards = [], changes = [] },
  reload,
}) => html`<section class="card plastic">
  <h2>${t('卡片', 'Cards')}</h2>
  <ul>
    ${cards.map(
      card => html`<li>
        <span>
          ${cardName(card.card_no)} <${CardState} of=${status === 'closed' ? status : card.status} />
          <small class="hint">${status !== 'closed' && since(card)}</small>
        </span>
        <span class="buttons">
          ${
            may('change_cards') &&
            status !== 'closed' &&
            CHANGES_OF[card.status]?.map(
              action =>
                html`<${ElButton} key=${action} onClick=${() => changeCard(account, card, action, reload)}>
                  ${wordsOf(card, action)[0]}
                <//>`,
            )
          }
        </span>
      </li>`,
    )}
  </ul>
  <ol class="history hint">
    ${changes.map(
      step =>
        html`<li>
          <time>${local(step.at)}</time> ${word('card_change', step.action)} ·${' '}
          ${step.other_card && `${transferredInWords(step)} · ${t('对方', 'with')} ${cardName(step.other_card)} · `}
          ${[changedBy(step), step.reason].filter(Boolean).join(t('：', ': '))}
        </li>`,
    )}
  </ol>
</section>`
