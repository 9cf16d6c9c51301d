// The page of one account: its balance, where the balance can be spent, its history, and the dialogs that change it.
import { ElButton, html } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load, post } from '../api.js'
import { MemberRelations } from '../crm/member.js'
import { count, lasting, local, money, signed } from '../format.js'
import { AccountChanges, NEW_NUMBER, cardOf, newNumber, sendChange, sumOf, waitsIfLarge } from '../members/changes.js'
import { Coupons } from '../members/coupons.js'
import { CardState, memberName } from '../members/marks.js'
import { Memberships } from '../members/memberships.js'
import { Packages } from '../members/packages.js'
import { Profile } from '../members/profile.js'
import { hidesMembers } from '../members/search.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { mayReadLog } from '../parts/log-words.js'
import { Metric, State } from '../parts/marks.js'
import { storeName, storeOf, withNames } from '../parts/names.js'
import { More, Page } from '../parts/page.js'
import { Proposal, notifyProposed, waitingFor, whenDone } from '../parts/proposal.js'
import { go } from '../route.js'
import { may, user } from '../session.js'
import { KINDS as ORDER_KINDS, TransactionsLink, cancellationName } from '../transactions/words.js'
import { CardLog } from './card-log.js'

// ---- changes ----

/* "-12.5" is -1250 with two decimals. No floating point touches it. */
function whole(text, decimals) {
  const [, sign, before, after = ''] = /^([-+−]?)(\d{1,9})(?:\.(\d+))?$/.exec(text || '0') ?? []
  if (before === undefined || after.length > decimals)
    throw mistake(
      '金额请写成 12.50 或 -12.50，积分须为整数。',
      'Write an amount as 12.50 or -12.50, and points as a whole number.',
    )
  return (sign && sign !== '+' ? -1 : 1) * Number(before + after.padEnd(decimals, '0'))
}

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
const CHANGES_OF = { active: ['block', 'replace'], blocked: ['unblock', 'replace'] }

/* Two cards of an account may have the same last digits. This text distinguishes them. */
function since({ status, since: at }) {
  if (!at) return ''
  if (status === 'active') return t(`${local(at)} 起可用`, `in use since ${local(at)}`)
  return t(`${local(at)} 起停用`, `out of use since ${local(at)}`)
}

const mayWait = action => (action === 'block' ? '' : waitsIfLarge())

const changeCard = (account, card, action, reload) =>
  openForm({
    title: () => `${CHANGES[action]()[0]} ${card.card_no}`,
    effect: () => CHANGES[action]()[1] + t(`（${since(card)}）`, ` (${since(card)})`) + mayWait(action),
    fields: action === 'replace' ? [NEW_NUMBER] : [],
    submit({ number, reason }) {
      const newCard = action === 'replace' ? newNumber(number) : undefined
      return sendChange('/cards/' + action, { account, card_id: card.card_id, new_card_no: newCard, reason }, reload)
    },
  })

/* The server checks again when it carries the adjustment out, since the card may pay meanwhile. */
function checkCovered(change, data) {
  const [principal, bonus, points] = ['principal', 'bonus', 'points'].map(unit => sumOf(data, unit))
  if (-change.principal <= principal && -change.bonus <= bonus && -change.points <= points) return
  throw mistake(
    `余额不足：现有本金 ${money(principal)}、赠送金 ${money(bonus)}、积分 ${count(points)}。`,
    `Insufficient balance: principal ${money(principal)}, bonus ${money(bonus)}, points ${count(points)}.`,
  )
}

/* Without a second approver, an adjustment takes effect at once, so its warning must come before it is sent. The user
 * confirms an amount by submitting it again: `warned` has the balances that this dialog has warned of. */
function checkBalanceMax(change, data, warned) {
  const added = change.principal + change.bonus
  const [after, max] = [sumOf(data, 'amount') + added, data.balance_max]
  if (added === 0 || after <= max || warned.has(after)) return
  warned.add(after)
  throw mistake(
    `调整后余额为 ${money(after)}，超过该卡的余额上限 ${money(max)}。确认金额无误，请再次提交。`,
    `The new balance, ${money(after)}, is above this card’s maximum of ${money(max)}. ` +
      'If the amount is right, submit it again.',
  )
}

function adjust(account, card, reload) {
  const warned = new Set()
  openForm({
    title: () => t(`调整 ${card} 的余额`, `Adjust the balance of ${card}`),
    effect: () =>
      t('输入正数为增加，负数为扣减。', 'Enter a positive amount to add, or a negative amount to deduct.') + whenDone(),
    fields: [
      { name: 'principal', label: () => t('本金（元）', 'Principal (yuan)') },
      { name: 'bonus', label: () => t('赠送金（元）', 'Bonus (yuan)') },
      { name: 'points', label: () => t('积分', 'Points') },
      {
        name: 'bearer',
        label: () => t('入账科目', 'Ledger account'),
        options: ['chain_loss', 'opening_balance'].map(name => [name, () => word('ledger_account', name)]),
      },
    ],
    async submit({ principal, bonus, points, bearer, reason }) {
      const change = { principal: whole(principal, 2), bonus: whole(bonus, 2), points: whole(points, 0) }
      const [adds, takes] = [Object.values(change).some(n => n > 0), Object.values(change).some(n => n < 0)]
      if (!adds && !takes) throw mistake('请至少填写一项。', 'Enter at least one amount.')
      if (adds && takes) throw mistake('各项须同为增加或同为扣减。', 'Amounts must be all positive or all negative.')
      const check = takes ? checkCovered : checkBalanceMax
      check(change, await get('/accounts/' + account), warned)
      notifyProposed(
        await post(`/accounts/${account}/adjust`, { ...change, ledger_account: bearer, reason }).finally(reload),
      )
    },
  })
}

// ---- what is shown ----

const tierInWords = ({ tier, tier_until: until }) =>
  tier && until ? t(`${tier}（有效期至 ${until}）`, `${tier} until ${until}`) : tier

const Held = ({ held, now }) => html`<section class="card held">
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

const CardList = ({
  data: { account, status, cards = [], changes = [] },
  reload,
}) => html`<section class="card plastic">
  <h2>${t('卡片', 'Cards')}</h2>
  <ul>
    ${cards.map(
      card => html`<li>
        <span>
          ${card.card_no} <${CardState} of=${status === 'closed' ? status : card.status} />
          <small class="hint">${status !== 'closed' && since(card)}</small>
        </span>
        <span class="buttons">
          ${
            may('change_cards') &&
            status !== 'closed' &&
            CHANGES_OF[card.status]?.map(
              action =>
                html`<${ElButton} key=${action} onClick=${() => changeCard(account, card, action, reload)}>
                  ${CHANGES[action]()[0]}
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
          ${[changedBy(step), step.reason].filter(Boolean).join(t('：', ': '))}
        </li>`,
    )}
  </ol>
</section>`

const booked = (item, ...units) =>
  item.quarantined || !item.change ? null : units.reduce((sum, unit) => sum + item.change[unit], 0)

/* A package is no part of the balance. Without this mark, its orders would look like orders of ¥0.00. */
function activityName(item) {
  const kind = item.cancelled_kind ? cancellationName(item.cancelled_kind) : word('entry', item.kind)
  return item.package ? kind + t('（次卡）', ' (package)') : kind
}

const hasReceipt = item => !item.quarantined && (ORDER_KINDS.includes(item.kind) || item.kind === 'reversal')

const Activities = ({ account, items }) =>
  html`<${DataTable}
    id=${item => item.txn}
    rows=${items}
    file="activities"
    open=${item => hasReceipt(item) && go('/transactions', { account, txn: item.txn })}
    empty=${t('暂无交易记录。', 'No transactions yet.')}
    columns=${[
      { title: t('时间', 'Time'), kind: 'text', value: item => (item.at ? local(item.at) : '') },
      { title: t('类型', 'Type'), kind: 'text', value: activityName },
      { title: t('门店', 'Store'), kind: 'text', minor: true, value: item => storeName(item.store) },
      { title: t('订单号', 'Order no.'), kind: 'text', minor: true, value: item => item.order_no ?? '' },
      { title: t('收银员', 'Cashier'), kind: 'text', minor: true, value: item => item.operator ?? '' },
      {
        title: t('订单金额', 'Order amount'),
        kind: 'money',
        minor: true,
        value: item => (item.order_no ? item.amount : null),
      },
      { title: t('积分', 'Points'), kind: 'count', minor: true, value: item => booked(item, 'points') },
      {
        title: t('余额变动', 'Change'),
        kind: 'money',
        value: item => booked(item, 'principal', 'bonus'),
        show: item =>
          item.quarantined
            ? html`<${State} of="incomplete" as=${t('未入账', 'Not booked')} />`
            : signed(booked(item, 'principal', 'bonus')),
      },
      { title: t('余额', 'Balance'), kind: 'money', value: ({ balance }) => balance.principal + balance.bonus },
    ]}
  />`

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
        ['account', 'merge', 'unblock', 'replace', 'link', 'pin', 'package', 'closing'],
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

    return () =>
      html`<${Page}
        title=${memberName(state.data?.member) || state.data?.card_no_masked || t('会员', 'Members')}
        of=${state}
      >
        ${{
          actions: data => html`
            <a href="#/cards">${t('查找其他卡', 'Find another card')}</a>
            ${
              may('propose') &&
              !data.merged_into &&
              html`<${ElButton} onClick=${() => adjust(props.account, cardOf(data), state.reload)}>
                ${t('调整余额', 'Adjust balance')}
              <//>`
            }
          `,
          default: data => {
            const held = (data.held ?? []).filter(part => part.amount > 0)
            const sum = unit => sumOf(data, unit)
            const firstExpiry = data.holdings
              .filter(lot => lot.unit === 'value' && lot.expires)
              .map(lot => lot.expires)
              .sort()[0]
            return html`
              <p class="status-line">
                <${CardState} of=${data.status} /> ·${' '}
                ${[
                  data.account_type !== 'default' && data.account_type,
                  tierInWords(data),
                  ...(data.other_tiers ?? []).map(tier => t(`同时享有 ${tier}`, `also ${tier}`)),
                  t(
                    `${local(data.opened_at).slice(0, 10)} 在${storeName(data.home_store)}开卡`,
                    `opened at ${storeName(data.home_store)}, ${local(data.opened_at).slice(0, 10)}`,
                  ),
                  data.usual_store && t('常用门店：', 'usual store: ') + storeName(data.usual_store),
                ]
                  .filter(Boolean)
                  .join(' · ')}
              </p>
              ${
                data.merged_into &&
                html`<p class="note">
                  ${t(
                    '此账户已并入另一个账户，下面是两者合计。',
                    'This account was merged into another one. The figures are those of both. ',
                  )}
                  <a href=${'#/cards?account=' + data.merged_into}>${t('打开该账户', 'Open that account')}</a>
                </p>`
              }
              ${
                data.in_old_system &&
                html`<p class="note warning">
                  ${t('这张卡的余额目前在旧系统中。', 'This card’s balance is currently in the old system.')}
                </p>`
              }
              ${data.proposals.map(p => html`<${Proposal} key=${p.id} of=${p} reload=${state.reload} />`)}
              <dl class="card metrics">
                <${Metric}
                  title=${t('余额', 'Balance')}
                  value=${money(sum('amount'))}
                  hint=${
                    firstExpiry
                      ? t(`部分余额将于 ${firstExpiry} 到期`, `next expiry: ${firstExpiry}`)
                      : t('本金加赠送金', 'principal and bonus')
                  }
                />
                <${Metric} title=${t('本金', 'Principal')} value=${money(sum('principal'))} />
                <${Metric} title=${t('赠送金', 'Bonus')} value=${money(sum('bonus'))} />
                <${Metric}
                  title=${t('积分', 'Points')}
                  value=${count(sum('points'))}
                  hint=${data.points_owed ? t(`欠积分 ${data.points_owed}`, `points debt: ${data.points_owed}`) : ''}
                />
              </dl>
              <${AccountChanges} data=${data} reload=${state.reload} />
              <${Packages} data=${data} reload=${state.reload} />
              <${Memberships} data=${data} />
              <${Coupons} data=${data} reload=${state.reload} />
              <div class="columns even">
                <div class="stack">
                  <${Profile} account=${props.account} of=${data.profile} reload=${state.reload} />
                  <${Held} held=${held} now=${data.as_of} />
                </div>
                <${CardList} data=${data} reload=${state.reload} />
              </div>
              ${user.value.has_crm && html`<${MemberRelations} account=${data.merged_into ?? props.account} />`}
              <section class="card">
                <h2>${t('交易明细', 'Transactions')}</h2>
                <${Activities} account=${props.account} items=${data.items} />
                <p class="save"><${TransactionsLink} filters=${{ account: props.account }} /></p>
                ${
                  data.next &&
                  html`<${More}
                    show=${() => {
                      pages++
                      state.reload()
                    }}
                  />`
                }
              </section>
              ${mayReadLog() && html`<${CardLog} account=${props.account} />`}
            `
          },
        }}
      <//>`
  },
}
