// The head of a member's page: who they are, the frequent actions, and five figures.
import { ElButton, html, ref } from '../libraries.js'
import { nameIn, t } from '../language.js'
import { post } from '../api.js'
import { count, day, local, money } from '../format.js'
import { Metric } from '../parts/marks.js'
import { storeName } from '../parts/names.js'
import { notifyError } from '../parts/notify.js'
import { may } from '../session.js'
import { adjust } from './adjustment.js'
import { accountChanges, cardOf, sumOf } from './changes.js'
import { tierName } from './choices.js'
import { couponAction } from './coupons.js'
import { transferAction } from './transfer.js'
import { CardState, cardName, isNoCard } from './marks.js'
import { changeCard, wordsOf } from './plastic.js'
import { recordActions } from './profile.js'

/* The whole number is kept only while it is shown. */
const Phone = {
  props: ['account', 'masked'],
  setup(props) {
    const whole = ref(null)
    const reveal = () =>
      post(`/accounts/${props.account}/member/phone`, {}).then(({ phone }) => (whole.value = phone), notifyError)

    return () => html`<span class="phone">
      ${whole.value ? html`<a href=${'tel:' + whole.value}>${whole.value}</a>` : props.masked}${' '}
      ${
        !whole.value &&
        may('change_cards') &&
        html`<button type="button" class="link" onClick=${reveal}>${t('查看号码', 'Show the number')}</button>`
      }${' · '}
    </span>`
  },
}

function Identity({ data }) {
  const { member, account } = data
  const [card, opened, home] = [cardOf(data), local(data.opened_at).slice(0, 10), storeName(data.home_store)]
  const hasCard = data.cards.some(one => !isNoCard(one.card_no))
  const facts = [
    hasCard ? t(`卡尾号 ${card.slice(-4)}`, `card ends in ${card.slice(-4)}`) : card,
    data.account_type !== 'default' && nameIn(data, 'account_type'),
    t(`${opened} 在${home}入会`, `joined at ${home}, ${opened}`),
  ]
  const tiers = [nameIn(data, 'tier'), ...(data.other_tiers ?? []).map(tierName)].filter(Boolean)
  return html`
    <b class="avatar" aria-hidden="true">${[...(member?.name ?? '')][0] ?? t('会', 'M')}</b>
    <div class="identity">
      <h1>
        ${member?.name || card || cardName(data.card_no_masked)}${' '}
        ${tiers.map(tier => html`<span class="tag gold">${tier}</span>`)}
        <${CardState} of=${data.status} />
      </h1>
      <p class="hint">
        ${member?.phone && html`<${Phone} key=${member.phone} account=${account} masked=${member.phone} />`}
        ${facts.filter(Boolean).join(' · ')}
      </p>
    </div>
  `
}

/* With several cards, the user must choose one in the list of cards. */
function blockAction(data, reload) {
  const cards = data.cards.filter(card => card.status !== 'replaced')
  const action = cards[0]?.status === 'active' ? 'block' : 'unblock'
  if (cards.length !== 1 || !may('change_cards') || data.status === 'closed') return []
  const open = () => changeCard(data.account, cards[0], action, reload)
  return [{ title: wordsOf(cards[0], action)[0], open, isFrequent: true, look: action === 'block' ? 'blocks' : '' }]
}

function adjustAction(data, reload) {
  const open = () => adjust(data.account, cardOf(data), reload)
  return may('propose') && !data.merged_into ? [{ title: t('调整余额', 'Adjust balance'), open, isFrequent: true }] : []
}

const closeMenu = ({ currentTarget }) => currentTarget.closest('details').removeAttribute('open')

/* An action is `{title, open(), isFrequent?, isMain?, look?}`. */
function Actions({ data, reload }) {
  const actions = [couponAction, adjustAction, accountChanges, transferAction, blockAction, recordActions].flatMap(of =>
    of(data, reload),
  )
  const button = ({ title, open, isMain, look }) =>
    html`<${ElButton} key=${title} type=${isMain ? 'primary' : ''} class=${look} onClick=${open}>${title}<//>`
  const rare = actions.filter(action => !action.isFrequent)
  return html`<div class="buttons account-changes">
    ${actions.filter(action => action.isFrequent).map(button)}
    ${
      rare.length > 0 &&
      html`<details class="more-actions">
        <summary class="el-button">${t('更多', 'More')} ▾</summary>
        <div onClick=${closeMenu}>
          ${rare.map(({ title, open }) => html`<button type="button" onClick=${open}>${title}</button>`)}
        </div>
      </details>`
    }
  </div>`
}

function balanceHint(data) {
  const [principal, bonus] = [money(sumOf(data, 'principal')), money(sumOf(data, 'bonus'))]
  const [expiry] = data.holdings
    .filter(lot => lot.unit === 'value' && lot.expires)
    .map(lot => lot.expires)
    .sort()
  return [
    t(`本金 ${principal} · 赠送金 ${bonus}`, `principal ${principal} · bonus ${bonus}`),
    expiry && html`<br />${t(`部分将于 ${expiry} 到期`, `next expiry: ${expiry}`)}`,
  ]
}

/* `figures` are those of trib-crm, if it has answered. Without them, the newest transactions show the last sale. */
function Figures({ data, figures }) {
  const uses = data.packages.reduce((all, one) => all + one.uses_left, 0)
  const sale = data.items.find(item => item.kind === 'sale')
  const [lastDay, lastStore] = figures?.last_visit ? [figures.last_visit, figures.last_store] : [sale?.at, sale?.store]
  return html`<dl class="metrics">
    <${Metric} title=${t('余额', 'Balance')} value=${money(sumOf(data, 'amount'))} hint=${balanceHint(data)} />
    <${Metric}
      title=${t('积分', 'Points')}
      value=${count(sumOf(data, 'points'))}
      hint=${data.points_owed ? t(`欠积分 ${data.points_owed}`, `points debt: ${data.points_owed}`) : ''}
    />
    <${Metric}
      title=${t('次卡', 'Package uses')}
      value=${t(`${count(uses)} 次`, count(uses))}
      hint=${[...new Set(data.packages.map(one => nameIn(one, 'package')))].join(t('、', ', '))}
    />
    ${
      figures?.stage &&
      html`<${Metric}
        title=${t('近一年消费', 'Spend (1 year)')}
        value=${money(figures.spend)}
        hint=${t(`累计到店 ${count(figures.visit_count)} 次`, `visits in all: ${count(figures.visit_count)}`)}
      />`
    }
    <${Metric}
      title=${t('最近到店', 'Last visit')}
      value=${day(lastDay)}
      hint=${lastDay && `${local(lastDay).slice(0, 4)} · ${storeName(lastStore)}`}
    />
  </dl>`
}

export const Head = ({ data, figures, reload }) => html`<section class="card member-head">
  <div class="who">
    <${Identity} data=${data} />
    <${Actions} data=${data} reload=${reload} />
  </div>
  <${Figures} data=${data} figures=${figures} />
</section>`
