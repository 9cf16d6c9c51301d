// The dialogs that set an account's PIN or tier, link a second card, merge the account, or revive expired principal.
// The server decides which of them need approval, and counts the others against the user's quotas.
import { t } from '../language.js'
import { get, post } from '../api.js'
import { count, local, money } from '../format.js'
import { isFormOpen, mistake, openForm } from '../parts/form.js'
import { notify, notifyError, notifyWarning } from '../parts/notify.js'
import { notifyProposed } from '../parts/proposal.js'
import { may, user } from '../session.js'
import { closeAccount } from './closing.js'
import { tierName } from './choices.js'
import { cardName, memberName } from './marks.js'
import { find } from './search.js'

/* For catch(). `already_done` means that an earlier attempt succeeded and only its answer was lost. */
export const unlessDone = error => error.code === 'already_done' || Promise.reject(error)

/* Sends a change of a card or an account, and reports whether it is done, stored or proposed. */
export async function sendChange(path, body, reload) {
  const answer = await post(path, body).catch(unlessDone)
  await reload()
  if (answer.state === 'stored') notifyWarning(t(answer.message.zh, answer.message.en))
  else if (answer.subject) notifyProposed(answer)
  else notify(t('已办理。', 'Done.'))
}

export const NEW_NUMBER = { name: 'number', label: () => t('新卡卡号', 'New card number') }

/* The number without the spaces between its groups of digits. */
export function newNumber(text) {
  if (text === '') throw mistake('请填写新卡卡号。', 'Enter the new card number.')
  return text.replace(/(?<=\d) (?=\d)/g, '')
}

/* Changes of cards need approval in the same cases as rules do. */
const needsApproval = () => user.value.rules_need_approval

export const waitsIfLarge = () =>
  needsApproval()
    ? t('余额较大时，须由另一位审批人批准后才生效。', ' If the balance is large, a second user must approve first.')
    : ''

export const alwaysWaits = () =>
  needsApproval()
    ? t('须由另一位审批人批准后生效。', ' It takes effect after another user approves it.')
    : t('提交后立即生效。', ' It takes effect immediately.')

/* With what is under way, and what is still to come from merged accounts. */
export const sumOf = ({ held = [] }, unit) => held.reduce((all, part) => all + part[unit], 0)

/* The masked number by which a dialog names the account. */
export const cardOf = ({ cards = [] }) =>
  cardName((cards.find(card => card.status === 'active') ?? cards.at(-1))?.card_no)

const setPin = (data, reload) =>
  openForm({
    title: () => t(`重设 ${cardOf(data)} 的密码`, `Set a new PIN for ${cardOf(data)}`),
    effect: () =>
      t(
        '旧密码作废，新密码对该账户的所有卡有效，此后无法查看。请先核实顾客身份，并尽量由顾客本人输入。',
        'The new PIN replaces the old one for all cards of the account, and nobody can look it up later. ' +
          'Check the customer’s identity first, and let them type it if you can.',
      ) + waitsIfLarge(),
    fields: [
      { name: 'pin', type: 'password', label: () => t('新密码（4 至 12 位数字）', 'New PIN (4 to 12 digits)') },
      { name: 'again', type: 'password', label: () => t('再输入一次', 'Repeat the PIN') },
    ],
    submit({ pin, again, reason }) {
      if (!/^\d{4,12}$/.test(pin)) throw mistake('密码须为 4 至 12 位数字。', 'A PIN has 4 to 12 digits.')
      if (pin !== again) throw mistake('两次输入的密码不一致。', 'The two PINs differ.')
      if (reason.includes(pin)) throw mistake('请从原因中删去密码。', 'Remove the PIN from the reason.')
      return sendChange('/cards/pin', { account: data.account, new_pin: pin, reason }, reload)
    },
  })

const link = (data, reload) =>
  openForm({
    title: () => t(`为 ${cardOf(data)} 绑定副卡`, `Link a second card to ${cardOf(data)}`),
    effect: () =>
      t(
        '副卡与原卡共用余额、积分和密码。请先核实账户主人的身份。',
        'The new card shares the account’s balance, points and PIN. Check the owner’s identity first.',
      ) + alwaysWaits(),
    fields: [NEW_NUMBER],
    submit: ({ number, reason }) =>
      sendChange('/cards/link', { account: data.account, new_card_no: newNumber(number), reason }, reload),
  })

/* The account that this number leads to now, with its member's masked name. */
export async function accountOf(number) {
  const hits = number === '' ? [] : await find(number)
  if (hits.length === 0)
    throw mistake('未找到这张卡或这位会员，请核对号码。', 'No such card or member. Check the number.')
  if (hits.length > 1)
    throw mistake('有多个账户符合，请输入完整的卡号。', 'Several accounts match. Enter the whole card number.')
  const found = await get('/accounts/' + hits[0].account)
  return { ...(found.merged_into ? await get('/accounts/' + found.merged_into) : found), member: hits[0].member }
}

function describe(data) {
  const name = [memberName(data.member), cardOf(data)].filter(Boolean).join(' ')
  const [balance, points] = [money(sumOf(data, 'amount')), count(sumOf(data, 'points'))]
  const more = [
    [t('，次卡 ', ', packages: '), data.packages],
    [t('，付费会员 ', ', memberships: '), data.memberships],
    [t('，优惠券 ', ', coupons: '), data.coupons],
  ]
    .filter(([, list]) => list.length > 0)
    .map(([label, list]) => label + count(list.length))
    .join('')
  return t(`${name}（余额 ${balance}，积分 ${points}${more}）`, `${name} (${balance}, ${points} points${more})`)
}

const confirmMerge = (data, into, reload) =>
  openForm({
    title: () => t('确认合并会员', 'Confirm the merge'),
    effect: () =>
      t(
        `把 ${describe(data)}并入 ${describe(into)}。此后所有卡都使用后者的账户。合并不能撤销。`,
        `${describe(data)} is merged into ${describe(into)}. All cards then use the latter account. ` +
          'This cannot be undone.',
      ) + alwaysWaits(),
    submit: ({ reason }) => sendChange(`/accounts/${data.account}/merge`, { into: into.account, reason }, reload),
  })

const merge = (data, reload) =>
  openForm({
    title: () => t(`把 ${cardOf(data)} 并入另一个账户`, `Merge ${cardOf(data)} into another account`),
    effect: () =>
      t(
        '此账户的卡、余额和积分将转入要保留的账户。下一步会显示两个账户，供您核对。',
        'This account’s cards, balance and points move to the account that stays. The next step shows both.',
      ),
    isStep: true,
    fields: [{ name: 'into', label: () => t('保留账户的卡号或手机号', 'Card or phone of the account that stays') }],
    async submit(values) {
      const into = await accountOf(values.into)
      if (into.account === data.account)
        throw mistake(
          '这就是当前账户，请输入另一个账户的号码。',
          'That is this account. Enter a number of the other one.',
        )
      const now = await get('/accounts/' + data.account)
      if (isFormOpen()) confirmMerge({ ...data, ...now, member: data.member }, into, reload)
    },
  })

async function giveTier(data, reload) {
  const { items } = await get('/tiers')
  if (items.length === 0)
    throw mistake(
      '当前的优惠规则中没有会员等级，请先请营销人员添加。',
      'The offers in force have no tiers. Ask a rule author to add some.',
    )
  const revoke = ['', () => t('撤回人工授予的等级', 'Take back the awarded tier')]
  openForm({
    title: () => t(`为 ${cardOf(data)} 授予等级`, `Award a tier to ${cardOf(data)}`),
    effect: () =>
      t(
        '立即生效，并替换此前人工授予的等级；会员自己达到的更高等级仍然有效。授予计入您的每日限额。',
        'It takes effect immediately, and replaces an earlier award. A higher tier that the member has earned ' +
          'still counts. An award counts against your quota.',
      ),
    fields: [
      {
        name: 'tier',
        label: () => t('等级', 'Tier'),
        options: [...items.map(({ tier }) => [tier, () => tierName(tier)]), revoke],
      },
      { name: 'until', type: 'date', label: () => t('有效期至（含当天）', 'Last day') },
      {
        name: 'imported',
        label: () => t('从旧系统导入的付费会员', 'Imported memberships'),
        options: [
          ['keep', () => t('保留', 'Keep them')],
          ['end', () => t('导入有误，立即终止', 'End them now: the import was wrong')],
        ],
        isShown: () => data.memberships?.some(one => !one.txn) ?? false,
      },
    ],
    async submit({ tier, until, imported, reason }) {
      if (tier && until < local(new Date().toISOString()).slice(0, 10))
        throw mistake('请选择今天或以后的截止日期。', 'Choose a last day that is today or later.')
      const body = { tier, until: tier ? until : undefined, ends_imported: imported === 'end' || undefined, reason }
      const now = await post(`/accounts/${data.account}/tier`, body)
      await reload()
      notify(
        now.tier
          ? t(`当前等级：${tierName(now.tier)}。`, `The tier is now ${tierName(now.tier)}.`)
          : t('该会员现在没有等级。', 'The member has no tier now.'),
      )
    },
  })
}

const revive = (data, reload) =>
  openForm({
    title: () => t(`恢复 ${cardOf(data)} 的过期本金`, `Revive the expired principal of ${cardOf(data)}`),
    effect: () =>
      t(
        '已过期的本金全部恢复使用，并且不再到期；赠送金不予恢复。立即生效，金额计入您的每日限额。',
        'All expired principal can be spent again, and never expires. Bonus stays expired. ' +
          'It takes effect immediately, and the amount counts against your quota.',
      ),
    async submit({ reason }) {
      const { principal } = await post(`/accounts/${data.account}/revive`, { reason })
      await reload()
      notify(t(`已恢复 ${money(principal)}。`, `${money(principal)} was revived.`))
    },
  })

const ACTIONS = [
  { right: 'change_cards', title: () => t('重设密码', 'New PIN'), open: setPin, isFrequent: true },
  { right: 'change_cards', title: () => t('绑定副卡', 'Second card'), open: link },
  { right: 'change_cards', title: () => t('合并会员', 'Merge'), open: merge },
  {
    right: 'propose',
    title: () => t('授予等级', 'Award a tier'),
    open: (...all) => giveTier(...all).catch(notifyError),
  },
  { right: 'propose', title: () => t('恢复过期本金', 'Revive'), open: revive, isForClosed: true },
  { right: 'propose', title: () => t('退卡销户', 'Close account'), open: closeAccount, isForClosed: true },
]

/* The actions that the user has the right for. A merged account has none: it is changed through the remaining one. */
export const accountChanges = (data, reload) =>
  ACTIONS.filter(
    ({ right, isForClosed }) => may(right) && !data.merged_into && (isForClosed || data.status !== 'closed'),
  ).map(({ title, open, isFrequent }) => ({ title: title(), open: () => open(data, reload), isFrequent }))
