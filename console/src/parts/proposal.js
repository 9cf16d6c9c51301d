// Shows a proposal that needs dual approval: its description, its outcome, and the buttons to decide it.
import { ElButton, html } from '../libraries.js'
import { said, t, word } from '../language.js'
import { get, post } from '../api.js'
import { describeSettings } from '../payments/provider-words.js'
import { count, moment, money, signed } from '../format.js'
import { proposalConflictInWords, summaryOf } from '../offers/change-words.js'
import { isAdmin, may, mayApprove, user } from '../session.js'
import { notify } from './notify.js'
import { mistake, openForm } from './form.js'
import { entityName, regionName, storeName, userName } from './names.js'
import { finish, mayFinish } from './permits.js'
import { ProposalFacts } from './proposal-facts.js'
import { describeQuotaChange } from './quota-words.js'
import { failureInWords } from './reasons.js'
import { roleInWords, staffRightsInWords } from './roles.js'

/* The ways to end an exception, and what each does. */
export const WAYS_OUT = {
  judge_anew: () =>
    t(
      '问题排除后使用。系统按顺序重新入账，遇到仍未通过的流水即停止。可放心重试。',
      'Use this after the cause is fixed. Entries are booked in order, up to the first that still fails. ' +
        'It is safe to retry.',
    ),
  write_off: () =>
    t(
      '按门店记的金额入账，差额记入所选科目。不能撤销。',
      'The entry is booked as the store made it, and the missing amount goes to a ledger account. ' +
        'This cannot be undone.',
    ),
  discard: () =>
    t(
      '已吊销主机的这条流水不入账。不能撤销。',
      'This entry of a revoked host is left out of the books. This cannot be undone.',
    ),
  refund: () =>
    t(
      '从卡上扣回这笔充值，由总部把钱退给顾客。不能撤销。',
      'The top-up is taken off the card, and HQ pays the customer. This cannot be undone.',
    ),
  close: () => t('不改动账目，仅标记为已核实。', 'Marks the exception as reviewed. No figures change.'),
}

export const amounts = ({ principal, bonus, points }) =>
  [
    principal && t('本金 ', 'principal ') + signed(principal),
    bonus && t('赠送金 ', 'bonus ') + signed(bonus),
    points && t('积分 ', 'points ') + (points > 0 ? '+' : '') + count(points),
  ]
    .filter(Boolean)
    .join(t('，', ', '))

const borne = p => (p.ledger_account ? t('，记入', ', booked as ') + word('ledger_account', p.ledger_account) : '')
function ofAccount({ account_card: masked }) {
  const digits = masked?.match(/\d+$/)?.[0]
  return digits ? t(`，卡尾号 ${digits}`, `, card ending in ${digits}`) : ''
}
const storeOrAll = id => (id ? storeName(id) : t('所有门店', 'all stores'))
const importBounds = p =>
  p.cards === undefined
    ? ''
    : t(
        `；至多 ${count(p.cards)} 张卡，单卡余额不超过 ${money(p.largest)}`,
        `; at most ${count(p.cards)} cards, none with more than ${money(p.largest)}`,
      )
const importChanges = p =>
  aside([
    p.blocked && t(`${count(p.blocked)} 张卡导入后停用`, `blocked cards: ${count(p.blocked)}`),
    p.unblocked && t(`${count(p.unblocked)} 张已停用的卡恢复使用`, `unblocked cards: ${count(p.unblocked)}`),
    p.new_phones && t(`${count(p.new_phones)} 位会员更换手机号`, `replaced phone numbers: ${count(p.new_phones)}`),
  ])
const packageBounds = x =>
  t(
    `；${storeName(x.store)}的次卡 ${x.package}：${count(x.count)} 张，共 ${count(x.uses)} 次，` +
      `本金 ${money(x.principal)}，单张不超过 ${money(x.largest)}`,
    `; package ${x.package} of ${storeName(x.store)}: ${count(x.count)} with ${count(x.uses)} uses and ` +
      `${money(x.principal)} of principal, none with more than ${money(x.largest)}`,
  )
const card = id => '/cards?account=' + id

function aside(parts) {
  const text = parts.filter(Boolean).join(t('，', ', '))
  return text && t(`（${text}）`, ` (${text})`)
}

const movedHosts = ({ stores = [], relays = [] }) =>
  [...relays.map(region => t(`中继 ${region}`, `relay ${region}`)), ...stores].join(t('、', ', '))

const HOST_ACTIONS = {
  enroll_crm: () => [t('为客户关系服务 trib-crm 生成入网码', 'Issue an enrolment code for trib-crm')],
  pair_reception: p => [
    t(
      `允许设备 ${p.name} 使用${storeName(p.store)}的前台页面`,
      `Let the device ${p.name} use the reception page of ${storeName(p.store)}`,
    ),
    '/appointments?store=' + p.store,
  ],
  enroll_store: (p, id) => [
    (p.hosted
      ? t(`开通云端门店 ${id}，并生成店长码`, `Open the hosted store ${id}, and issue its manager’s code`)
      : t(`为新门店 ${id} 生成入网码`, `Issue an enrolment code for new store ${id}`)) +
      aside([p.name, regionName(p.region), entityName(p.entity), p.time_zone]),
  ],
  enroll_stores: p => [
    t(
      `为清单中尚未入网的门店生成入网令牌和店长码（清单共 ${p.stores.length} 家，有效期 ${p.days} 天）`,
      `Issue tokens and managers’ codes for the listed stores that have not enrolled (${p.stores.length} listed, ` +
        `valid for ${p.days} days)`,
    ) + (p.hosted ? t('，均为云端门店', ', all of them hosted') : ''),
  ],
  replace_host: (p, id) => [
    p.hosted
      ? t(`停用${storeName(id)}的主机，改在云端运行，并生成店长码`, `Host ${storeName(id)} anew, with a manager’s code`)
      : t(
          `停用${storeName(id)}的主机，并生成新主机的入网码和店长码`,
          `Replace the host of ${storeName(id)}, with a manager’s code`,
        ),
    '/stores?store=' + id,
  ],
  accept_host: (p, id) => [
    t(`认可主机 ${p.host} 接替${storeName(id)}`, `Accept ${p.host} as the host of ${storeName(id)}`),
    '/stores?store=' + id,
  ],
}

const tillTerms = p =>
  aside([
    p.label,
    p.manager && t('有店长权限', 'with a manager’s rights'),
    p.numbers === 'daily' && t('单号每天重新开始', 'its order numbers start anew each day'),
    p.prices === 'chain' && t('按连锁规则计价', 'priced by the chain’s rules'),
  ])

const CODE_ACTIONS = {
  staff_code: p => [
    t(
      `为${storeName(p.store)}的 ${p.name}（工号 ${p.staff}）生成店长码`,
      `Issue a manager’s code for ${p.name} (number ${p.staff}) of ${storeName(p.store)}`,
    ),
    '/staff?store=' + p.store,
  ],
  manager_codes: ({ managers }) => [
    t(`为 ${managers.length} 家云端门店生成店长码`, `Issue managers’ codes for the hosted stores (${managers.length})`),
  ],
  till_code: p => [
    t(`为${storeName(p.store)}的 ${p.lane} 号收银机生成配对码`, `Pair till ${p.lane} of ${storeName(p.store)}`) +
      tillTerms(p),
    '/stores?store=' + p.store,
  ],
}

function userChange(p, name) {
  const role = roleInWords(p)
  const invitation = t('。申请人将获得此人的邀请链接', '. The proposer gets their invitation')
  if (p.action === 'add') return t(`添加用户 ${name}：${role}`, `Add user ${name}: ${role}`) + invitation
  if (p.action === 'reset')
    return t(`重置 ${name} 的登录：${role}`, `Reset the sign-in of ${name}: ${role}`) + invitation
  if (p.enables) return t(`重新启用 ${name}：${role}`, `Enable ${name} again: ${role}`) + invitation
  return t(`把 ${name} 的角色改为${role}`, `Change the role of ${name} to ${role}`)
}

function packageCancellation(p) {
  const cause = p.cause === 'merchant' ? t('商家原因', 'our fault') : t('顾客原因', 'the customer’s wish')
  const [amount, tender] = [money(p.amount - (p.to_balance ?? 0)), word('tender', p.to)]
  const rest =
    p.to === 'stored_value'
      ? t(`${amount} 退到卡内余额`, `${amount} onto the card`)
      : t(`总部以${tender}支付 ${amount}`, `HQ pays ${amount} (${tender})`)
  const back = p.to_balance && t(`${money(p.to_balance)} 退回原余额`, `${money(p.to_balance)} back to the balance`)
  const target = [p.to_balance !== p.amount && rest, back].filter(Boolean).join(t('，', ', '))
  return t(
    `退次卡 ${p.package}（剩余 ${p.uses_cancelled} 次，${cause}）：${target}`,
    `Cancel package ${p.package} (uses left: ${p.uses_cancelled}, ${cause}): ${target}`,
  )
}

/* Of a proposal, or of a card's change. */
export const transferredInWords = ({ item_name: name, uses, days }) =>
  said(name) + (uses ? t(`，剩余 ${uses} 次`, `, uses left: ${uses}`) : t(`，剩余 ${days} 天`, `, days left: ${days}`))

function closing(p) {
  const [cause, amount, tender] = [word('refund_cause', p.cause), money(p.amount), word('tender', p.to)]
  if (p.outcome?.why)
    return t(`退卡销户（${cause}）：未执行，请勿付款`, `Close the account (${cause}): not done, do not pay`)
  return t(
    `退卡销户（${cause}）：总部以${tender}支付 ${amount}`,
    `Close the account (${cause}): HQ pays ${amount} (${tender})`,
  )
}

function recipientChange(p) {
  const scope = p.region ? regionName(p.region) : t('全连锁', 'the whole chain')
  const to = p.destination + aside([word('alert_via', p.via), p.name])
  const isHeartbeat = p.via === 'heartbeat'
  if (p.action === 'remove_recipient')
    return isHeartbeat
      ? t(`不再访问 ${to}`, `Stop calling ${to}`)
      : t(`不再把${scope}的告警发往 ${to}`, `Stop sending the alerts of ${scope} to ${to}`)
  const instead = p.replaces ? t(`，取代 ${p.replaces}`, `, instead of ${p.replaces}`) : ''
  if (isHeartbeat) return t(`每分钟访问 ${to}`, `Call ${to} each minute`) + instead
  return t(`把${scope}的告警发往 ${to}`, `Send the alerts of ${scope} to ${to}`) + instead
}

export const yearsInWords = years => t(`${years} 年`, years === 1 ? '1 year' : `${years} years`)

export function retentionInWords({ years, idle_since: since, members, idle_members: idle, is_estimate: isEstimate }) {
  const about = isEstimate ? t('约', 'about ') : ''
  return t(
    `自动删除 ${years} 年未使用的会员的资料：目前 ${members} 位会员中${about}有 ${idle} 位（${since} 起未使用）`,
    `Erase members who are idle for ${yearsInWords(years)}: now ${about}${idle} of ${members} (idle since ${since})`,
  )
}

/* [what is proposed, the address at which its subject can be seen] */
const KINDS = {
  exception: (p, id) => [
    t(`异常 ${id}：`, `Exception ${id}: `) +
      word('action', p.action) +
      borne(p) +
      (p.through ? t(`，直到异常 ${p.through}`, `, through exception ${p.through}`) : ''),
    '/exceptions?id=' + id,
  ],
  account: (p, id) => [t('调整余额：', 'Adjust balance: ') + amounts(p) + borne(p) + ofAccount(p), card(id)],
  merge: (p, id) => [t('合并会员', 'Merge members') + ofAccount(p), card(id)],
  transfer: (p, id) => [t('转卡：', 'Transfer: ') + transferredInWords(p) + ofAccount(p), card(id)],
  unblock: (p, id) => [t('解除挂失', 'Unblock card') + ofAccount(p), card(id)],
  replace: (p, id) => [
    t(`补发新卡 ${p.card_no_masked}`, `Replace card with ${p.card_no_masked}`) + ofAccount(p),
    card(id),
  ],
  link: (p, id) => [t(`绑定副卡 ${p.card_no_masked}`, `Link second card ${p.card_no_masked}`) + ofAccount(p), card(id)],
  pin: (p, id) => [t('重设支付密码', 'Reset PIN') + ofAccount(p), card(id)],
  package: (p, id) => [packageCancellation(p) + ofAccount(p), card(id)],
  closing: (p, id) => [closing(p), card(id)],
  refund: p => [
    t(
      `${storeName(p.store)}的小票 ${p.txn}：退款 ${money(p.amount)}`,
      `Refund ${money(p.amount)} of receipt ${p.txn} (${storeName(p.store)})`,
    ) + (p.refunded_to_payer ? '' : t(' 到卡', ' onto the card')),
    '/transactions?' + new URLSearchParams({ number: p.txn, txn: p.txn }),
  ],
  refund_decision: ({ action, ids, amount }, id) => [
    word('refund_action', action) +
      t(`：${ids.length} 笔退款，共 ${money(amount)}`, `: ${money(amount)}, refunds: ${ids.length}`),
    ids.length === 1 ? '/refunds?number=' + id : '/refunds?only=waiting',
  ],
  user: (p, id) => [userChange(p, id)],
  period: (p, id) => [t(`${id} 月结`, `Close month ${id}`), '/settlements?period=' + id],
  rules: (p, id) => [
    t(`发布第 ${id} 版优惠规则`, `Publish version ${id} of the offers`) +
      (p.starts_at ? t(`，${p.starts_at} 起生效`, `, from ${p.starts_at}`) : ''),
    '/offers?proposal=' + p.id,
  ],
  rule_changes: p => [summaryOf(p), '/offers?proposal=' + p.id],
  quota: p => [describeQuotaChange(p), p.store ? '/quotas?store=' + p.store : '/quotas'],
  upgrade: p => [
    t(
      `把批次 ${p.ring} 的 ${count(p.hosts)} 台主机升级到 ${p.version}`,
      `Upgrade ring ${p.ring} to version ${p.version}. Hosts: ${count(p.hosts)}`,
    ),
    '/upgrades?ring=' + p.ring,
  ],
  ring: p => [
    t(
      `把 ${movedHosts(p)} 移入批次 ${p.ring}，升级到 ${p.version}`,
      `Move ${movedHosts(p)} into ring ${p.ring}, which is upgraded to version ${p.version}`,
    ),
    '/upgrades?ring=' + p.ring,
  ],
  store: (p, id) => [
    t(`释放${storeName(id)}旧主机持有的余额`, `Release the value that an old host of ${storeName(id)} holds`),
    '/stores?store=' + id,
  ],
  host: (p, id) => HOST_ACTIONS[p.action]?.(p, id),
  staff: p => CODE_ACTIONS[p.action](p),
  employee: p => [
    t(
      `${storeName(p.store)}添加员工 ${p.name}（工号 ${p.staff}）：${staffRightsInWords(p.rights)}`,
      `Add the employee ${p.name} (number ${p.staff}) to ${storeName(p.store)}: ${staffRightsInWords(p.rights)}`,
    ) + aside([p.former_name && t(`此工号原属已停用的 ${p.former_name}`, `${p.former_name} had it, and was disabled`)]),
    '/staff?store=' + p.store,
  ],
  relay: (p, id) => [
    p.action === 'replace_relay'
      ? t(`更换${regionName(id)}的中继`, `Replace the relay of ${regionName(id)}`)
      : t(`为新区域 ${id} 的中继生成入网码`, `Issue an enrolment code for the relay of new region ${id}`) +
        aside([p.name]),
  ],
  import: (p, id) => [
    t(
      `从旧系统导入${storeOrAll(id)}的卡，至多 ${money(p.amount)}、${count(p.points)} 积分`,
      `Import the old system’s cards for ${storeOrAll(id)}, up to ${money(p.amount)} and ${count(p.points)} points`,
    ) +
      importBounds(p) +
      importChanges(p) +
      (p.packages ?? []).map(packageBounds).join(''),
  ],
  coupons: ({ count: n, rule_name: name }) => [
    t(`超出限额发放 ${count(n)} 张“${name.zh}”券`, `Give coupons “${name.en}” beyond the quota: ${count(n)}`),
  ],
  card_numbers: () => [
    t(
      '导出全部完整卡号及余额（凭卡号即可使用未设密码的卡）',
      'Export all card numbers with their balances (a number is enough to spend a card without a PIN)',
    ),
  ],
  coupon_codes: p => [
    t(
      `生成 ${count(p.count)} 个“${p.rule_name.zh}”的一次性券码，序号从 ${p.first} 开始`,
      `Make single-use codes for “${p.rule_name.en}”: ${count(p.count)}, from serial number ${p.first}`,
    ),
  ],
  integration: ({ name, url, types }) => [
    url
      ? t(
          `添加 Webhook ${name}，把事件 ${types.join('、')} 推送到 ${url}`,
          `Add the webhook ${name}, which sends the events ${types.join(', ')} to ${url}`,
        )
      : t(`允许订阅方 ${name} 读取全连锁的事件`, `Let the reader ${name} read the whole chain’s events`),
    '/integrations',
  ],
  settings: (p, name) => [describeSettings(p, name), name === 'renewals' ? '/renewals' : '/providers'],
  recipient: p => [recipientChange(p), '/alerts'],
  retention: p => [retentionInWords(p), '/privacy'],
  campaign: ({ campaign: { id, name = id } }) => [t(`运行营销活动“${name}”`, `Run campaign “${name}”`)],
  way_back: (p, id) => [
    t(`把${storeName(id)}的卡转回旧系统`, `Send the cards of ${storeName(id)} back to the old system`),
  ],
}

export const describe = p =>
  KINDS[p.subject.kind]?.(p, p.subject.id) ?? [`${p.subject.kind} ${p.subject.id}: ${p.action}`]

const isAboutMe = ({ subject }) => subject.kind === 'user' && subject.id === user.value.name

/* [tone, words]. An approval does not mean that it could be done: the outcome says so. */
export function proposalStatus(p) {
  const [who, when] = [userName(p.decided_by), moment(p.decided_at)]
  if (p.state === 'waiting')
    return [
      'warning',
      mayApprove(p.by) && !isAboutMe(p)
        ? t('待您审批。', 'Awaiting your approval.')
        : t('等待他人审批。', 'Awaiting approval by another user.'),
    ]
  if (p.state === 'expired' && p.outcome)
    return ['quiet', t('总部已将其作废：', 'HQ has cancelled it: ') + failureInWords(p.outcome)]
  if (p.state === 'expired')
    return ['quiet', t('相关事项已处理，申请自动失效。', 'Expired: the matter has already been resolved.')]
  if (p.state !== 'approved')
    return [
      'quiet',
      p.decided_by === p.by
        ? t(`${who} 已于 ${when} 撤回。`, `Withdrawn by ${who}, ${when}.`)
        : t(`${who} 已于 ${when} 驳回。`, `Rejected by ${who}, ${when}.`),
    ]
  const approved = t(`${who} 已于 ${when} 批准`, `Approved by ${who}, ${when}`)
  if (!p.outcome) return ['warning', approved + t('，正在执行。', '. In progress.')]
  if (p.outcome.stopped_at)
    return [
      'danger',
      approved +
        t(`，但异常 ${p.outcome.stopped_at} 仍未通过：`, `, but exception ${p.outcome.stopped_at} still fails: `) +
        failureInWords(p.outcome),
    ]
  if (p.outcome.conflict) return ['danger', approved + t('。', '. ') + proposalConflictInWords(p)]
  const holder = aside([p.outcome.store && storeName(p.outcome.store)])
  if (p.outcome.why)
    return ['danger', approved + t('，但未能执行：', ', but it failed: ') + failureInWords(p.outcome) + holder]
  if (p.permit_ends) {
    const [by, ends] = [userName(p.by), moment(p.permit_ends)]
    return ['good', approved + t(`。${by} 须在 ${ends} 之前完成操作。`, `. ${by} must finish it before ${ends}.`)]
  }
  if (p.is_permit) return ['quiet', approved + t('。许可已使用或已过期。', '. The permit was used, or has expired.')]
  return ['good', approved + t('，已执行。', ', and completed.')]
}

/* For the dialog of a new proposal. */
export const whenDone = () =>
  user.value.has_approver
    ? t('须由另一位审批人批准后生效。', ' It takes effect after another user approves it.')
    : t('目前没有其他审批人，提交后立即生效。', ' There is no other approver, so it takes effect immediately.')

/* Reports the outcome of a new proposal. If the user has no approver, the proposal is decided at once. */
export function notifyProposed(p) {
  const [tone, words] = proposalStatus(p)
  if (tone === 'danger') throw mistake(words, words)
  notify(p.state === 'waiting' ? t('申请已提交，等待审批。', 'Submitted for approval.') : words)
}

/* If another user has already decided, the error says who that was and what they decided. */
async function send(p, verb, reason) {
  try {
    return await post(`/proposals/${p.id}/${verb}`, { reason })
  } catch (error) {
    if (error.code !== 'already_decided') throw error
    const words = proposalStatus(await get('/proposals/' + p.id))[1]
    throw mistake(
      '此申请已被处理，您的操作未生效。' + words,
      'This proposal was already decided, so your decision had no effect. ' + words,
    )
  }
}

const VERBS = {
  approve: () => t('批准', 'Approve'),
  reject: () => t('驳回', 'Reject'),
  withdraw: () => t('撤回', 'Withdraw'),
}

const byAndReason = p => [userName(p.by), p.reason].filter(Boolean).join(t('：', ': '))

/* What an approver should check, because the proposal admits a machine or a person that can issue value. */
function advice({ state, subject: { kind }, by }) {
  if (state !== 'waiting') return null
  if (kind === 'employee')
    return t('批准前请核实确有此人，且需要这些权限。', 'Verify that this person exists, and needs these rights.')
  return (
    ['host', 'relay', 'staff'].includes(kind) &&
    t(
      `批准前请核实申请属实。批准后，${by} 须在一天内完成操作。`,
      `Verify this request before you approve it. ${by} then has a day to finish it.`,
    )
  )
}

/* `verb` is a key of VERBS. */
export const decide = (p, verb, reload) =>
  openForm({
    title: VERBS[verb],
    effect: () =>
      `${describe(p)[0]}${t(`（申请 ${p.id}，${byAndReason(p)}）`, ` (proposal ${p.id} of ${byAndReason(p)})`)}`,
    details: () =>
      verb === 'approve' && [html`<${ProposalFacts} of=${p} />`, advice(p) && html`<p class="note">${advice(p)}</p>`],
    isReasonOptional: verb === 'approve',
    async submit({ reason }) {
      const decided = await send(p, verb === 'approve' ? verb : 'reject', reason || undefined).finally(reload)
      const [tone, words] = proposalStatus(decided)
      if (tone === 'danger') throw mistake(words, words)
      notify(words)
    },
  })

export function allowedVerbs(p) {
  if (p.state !== 'waiting') return []
  if (mayApprove(p.by)) return isAboutMe(p) ? ['reject'] : ['approve', 'reject']
  return p.by === user.value.name && (may('propose') || isAdmin()) ? ['withdraw'] : []
}

/* `reload` reads the screen anew. With `isLinked` it leads to its subject. */
export const Proposal = ({ of: p, reload, isLinked }) => {
  const [[text, link], [tone, words]] = [describe(p), proposalStatus(p)]
  const verbs = allowedVerbs(p)
  return html`<div class=${'note decision ' + tone} data-proposal=${p.id}>
    <div>
      <b>${isLinked && link ? html`<a href=${'#' + link}>${text}</a>` : text}</b>
      <p>${byAndReason(p)}</p>
      <${ProposalFacts} of=${p} />
      ${advice(p) && html`<p>${advice(p)}</p>`}
      ${p.decided_reason && html`<p>${userName(p.decided_by)}${t('：', ': ')}${p.decided_reason}</p>`}
      <small>${t(`申请 ${p.id}`, `Proposal ${p.id}`)} · ${moment(p.at)} · ${words}</small>
    </div>
    <div class="buttons">
      ${verbs.map(
        verb =>
          html`<${ElButton}
            key=${verb}
            type=${verb === 'approve' ? 'primary' : ''}
            onClick=${() => decide(p, verb, reload)}
          >
            ${VERBS[verb]()}
          <//>`,
      )}
      ${
        mayFinish(p) &&
        html`<${ElButton} type="primary" onClick=${() => finish(p, () => describe(p)[0], reload)}>
          ${t('完成操作', 'Finish')}
        <//>`
      }
    </div>
  </div>`
}

/* The proposals above a page's list, if there are any. */
export const Proposals = ({ items, reload }) =>
  items.length > 0 &&
  html`<section class="card stack">
    ${items.map(p => html`<${Proposal} key=${p.id} of=${p} reload=${reload} />`)}
  </section>`

/* The waiting proposals about one thing. */
export const waitingFor = async (kinds, id, options) =>
  (await get('/proposals', options)).items.filter(({ subject }) => kinds.includes(subject.kind) && subject.id === id)
