// The page of one member: the head with the frequent actions, the tabs, and beside them the profile.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { get, load } from '../api.js'
import { Portrait, loadFigures, relations } from '../marketing/member.js'
import { Activities } from './activities.js'
import { cardOf } from './changes.js'
import { Coupons } from './coupons.js'
import { Head } from './head.js'
import { Memberships } from './memberships.js'
import { Packages } from './packages.js'
import { Pauses } from './pauses.js'
import { CardList, Held } from './plastic.js'
import { Profile } from './profile.js'
import { hidesMembers } from './search.js'
import { mayReadLog } from '../parts/log-words.js'
import { withNames } from '../parts/names.js'
import { More, Page } from '../parts/page.js'
import { Proposal, waitingFor } from '../parts/proposal.js'
import { route } from '../route.js'
import { may, user } from '../session.js'
import { TransactionsLink } from '../reports/transactions/words.js'
import { CardLog } from './card-log.js'

const History = ({ data, showMore }) => html`<section class="card">
  <${Activities} account=${data.account} items=${data.items} />
  <p class="save"><${TransactionsLink} filters=${{ account: data.account }} /></p>
  ${data.next && html`<${More} show=${showMore} />`}
</section>`

/* Each tab is [its name in the address, its title, its content]. Only the open one loads its data. */
function tabsOf(data, reload, showMore) {
  const crm = relations(user.value.has_crm && (data.merged_into ?? data.account))
  const items = data.packages.length + data.coupons.length
  const held = (data.held ?? []).filter(part => part.amount > 0)
  const pauses = html`<${Pauses} data=${data} reload=${reload} />`
  return [
    ['transactions', t('交易明细', 'Transactions'), [html`<${History} data=${data} showMore=${showMore} />`]],
    [
      'items',
      t('卡券', 'Packages and coupons') + (items > 0 ? ` ${items}` : ''),
      [html`<${Packages} data=${data} reload=${reload} />`, pauses, html`<${Coupons} data=${data} />`],
    ],
    ['tiers', t('等级与续费', 'Memberships'), [html`<${Memberships} data=${data} />`, pauses, ...crm.payments]],
    ['service', t('回访与工单', 'Service'), crm.service],
    ['messages', t('消息', 'Messages'), crm.messages],
    [
      'cards',
      t('卡片与安全', 'Cards'),
      [
        html`<${CardList} data=${data} reload=${reload} />`,
        html`<${Held} held=${held} now=${data.as_of} />`,
        mayReadLog() && html`<${CardLog} account=${data.account} />`,
      ],
    ],
  ].filter(([, , content]) => content.length > 0)
}

function Tabs({ data, reload, showMore }) {
  const tabs = tabsOf(data, reload, showMore)
  const [current, , content] = tabs.find(([name]) => name === route.query.tab) ?? tabs[0]
  const link = ([tab, title]) =>
    html`<a href=${`#/cards?account=${data.account}&tab=${tab}`} aria-current=${tab === current ? 'page' : null}>
      ${title}
    </a>`
  return html`<div class="member-tabs">
    <nav class="tabs" aria-label=${t('会员详情', 'About the member')}>${tabs.map(link)}</nav>
    <div key=${current}>${content}</div>
  </div>`
}

const InDoubt = () => html`<p class="note danger">
  ${t(
    '账目核对发现此账户与门店的流水不符，本页的余额等数据可能有误。请通知财务；查明之前，不要退款、调整余额或销户。',
    'The books check found that this account differs from the stores’ journals, so its figures may be wrong. ' +
      'Please notify finance. Until that is resolved, do not refund, adjust or close it. ',
  )}
  ${may('books') && html`<a href="#/books-check">${t('查看差异', 'See the differences')}</a>`}
</p>`

const Notes = ({ data }) => [
  data.is_in_doubt && html`<${InDoubt} />`,
  data.merged_into &&
    html`<p class="note">
      ${t(
        '此账户已并入另一个账户，下面是两者合计。',
        'This account was merged into another one. The figures are those of both. ',
      )}
      <a href=${'#/cards?account=' + data.merged_into}>${t('打开该账户', 'Open that account')}</a>
    </p>`,
  data.in_old_system &&
    html`<p class="note warning">
      ${t('这张卡的余额目前在旧系统中。', 'This card’s balance is currently in the old system.')}
    </p>`,
]

const Member = {
  props: ['data', 'reload', 'showMore'],
  setup(props) {
    const figures = user.value.has_crm ? loadFigures(props.data.merged_into ?? props.data.account) : null

    return () => {
      const { data, reload, showMore } = props
      return html`
        <${Notes} data=${data} />
        <${Head} data=${data} figures=${figures?.data} reload=${reload} />
        ${data.proposals.map(p => html`<${Proposal} key=${p.id} of=${p} reload=${reload} />`)}
        <div class="columns member">
          <${Tabs} data=${data} reload=${reload} showMore=${showMore} />
          <div class="stack">
            <${Profile} data=${data} reload=${reload} />
            ${figures && html`<${Portrait} of=${figures} />`}
          </div>
        </div>
      `
    }
  },
}

export const Card = {
  props: ['account'],
  setup(props) {
    const path = '/accounts/' + props.account
    let pages = 1

    async function activities(options) {
      let page = await get(path + '/activities', options)
      const items = new Map(page.items.map(item => [item.txn, item]))
      for (let n = 1; n < pages && page.next; n++) {
        page = await get(`${path}/activities?cursor=${page.next}`, options)
        page.items.forEach(item => items.set(item.txn, item))
      }
      return { ...page, items: [...items.values()] }
    }

    const waiting = options =>
      waitingFor(
        ['account', 'merge', 'transfer', 'unblock', 'replace', 'link', 'pin', 'package', 'closing', 'refund'],
        props.account,
        options,
      )
    const ids = proposals => proposals.map(p => p.id).join()

    /* HQ logs each read of an account, and counts the read of its member against a quota. So the automatic reload
     * reads only the proposals, and reads the account again only if they have changed, or after a failure. */
    const state = load(async options => {
      const shown = options.isRefresh && !state.error && state.data
      if (shown && ids(await waiting(options)) === ids(shown.proposals)) return shown
      const [account, profile, history, proposals, coupons] = await withNames(
        Promise.all([
          get(path, options),
          get(path + '/member', options).catch(error =>
            hidesMembers(error) ? { hidden: error.code } : Promise.reject(error),
          ),
          activities(options),
          waiting(options),
          get('/coupons', options),
        ]),
        options,
      )
      return { ...account, ...history, profile, member: profile.member, proposals, couponRules: coupons.items }
    })

    function showMore() {
      pages++
      state.reload()
    }

    const content = data =>
      html`<${Member} key=${data.merged_into} data=${data} reload=${state.reload} showMore=${showMore} />`

    return () => {
      const name = state.data && (state.data.member?.name || cardOf(state.data))
      const crumbs = html`<a class="inline" href="#/cards">${t('会员', 'Members')}</a>${name && ' / ' + name}`
      return html`<${Page} crumbs=${crumbs} of=${state}>${{ default: content }}<//>`
    }
  },
}
