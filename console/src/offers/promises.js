// Welcome coupons and referrals as offers. Each is a campaign together with its coupon's rule, and one form proposes
// both.
import { t, word } from '../language.js'
import { get, getAll, post } from '../api.js'
import { checkUnused } from '../marketing/campaign-editor.js'
import { campaignName, friendInWords, isPromised } from '../marketing/campaign-words.js'
import { change } from '../parts/crm.js'
import { count, money } from '../format.js'
import { readAmount } from '../parts/amounts.js'
import { mistake, openForm } from '../parts/form.js'
import { newId } from '../parts/new-id.js'
import { notifyProposed, whenDone } from '../parts/proposal.js'
import { user } from '../session.js'
import { proposeChanges } from './change-list.js'
import { rulesOf } from './sentences.js'

const REASON_ROOM = 120 // characters; a longer reason leaves no room for the coupon
const PROMOTIONS = { key: 'promotions' }

/* What the form of a new offer begins with, and what it explains. */
const kinds = () => ({
  joined: {
    terms: { name: t('新客见面礼', 'Welcome coupon'), limit: 2000 },
    step: { min: 3000, value: 500 },
    effect: t(
      '新会员首次用短信验证码登录会员中心时得一张券，每个手机号限一次。',
      'A new member gets a coupon at their first sign-in to the member’s page, once for each phone number.',
    ),
  },
  referred: {
    terms: { name: t('带朋友来', 'Bring a friend'), limit: 500, min_amount: 5000, per_member: 10 },
    step: { min: 5000, value: 1000 },
    effect: t(
      '朋友入会时填写会员的推荐码，消费达标 7 天后，推荐人得一张券。',
      'A friend joins with a member’s referral code. A week after they have spent enough, the member gets a coupon.',
    ),
  },
})

export const couponOf = (file, campaign) => rulesOf(file, PROMOTIONS).find(rule => rule.id === campaign.reward.coupon)

/* `promises` are items of `GET /v1/campaigns`, and `promiseProposals` await approval. */
export async function readPromises(options) {
  if (!user.value.has_crm) return { promises: [], promiseProposals: [] }
  const [all, waiting] = await Promise.all([get('/campaigns', options), getAll('/proposals?state=waiting', options)])
  return {
    promises: all.items.filter(item => isPromised(item.campaign)),
    promiseProposals: waiting.items.filter(p => p.subject.kind === 'campaign' && isPromised(p.campaign)),
  }
}

/* `coupon` is the coupon in words. */
export function promiseInWords({ campaign, reward_count: given, lacks_coupon: lacksCoupon }, coupon) {
  const counts = `${count(given)} / ${count(campaign.limit)}`
  return [
    campaign.trigger === 'joined'
      ? t('入会即送', 'On joining')
      : t(`${friendInWords(campaign.min_amount)}，推荐人得券`, `When ${friendInWords(campaign.min_amount)}`),
    lacksCoupon ? word('message_reason', 'lacks_coupon') : coupon,
    t(`已发 ${counts}`, `${counts} given`),
  ]
    .filter(Boolean)
    .join(' · ')
}

/* The form has fields only for such a coupon. The editor of rules changes any other. */
const isPlain = rule => rule.type === 'fixed' && rule.steps?.length === 1 && rule.issue?.days > 0

function fieldsOf(terms, rule, isIssued) {
  const field = (name, label, value, more) => ({
    name,
    param: 'campaign.' + name,
    label,
    value: String(value ?? ''),
    isRequired: true,
    ...more,
  })
  const hint = () =>
    t('修改面额和门槛，也会改变已发出的券。', 'A new value or minimum also changes the coupons that members have.')
  const coupon = () => [
    field('name_en', () => t('券的英文名称（选填）', 'English name of the coupon (optional)'), rule.name_en, {
      isRequired: false,
      maxLength: 60,
    }),
    field(
      'value',
      () => t('券面额（元）', 'Value of the coupon (yuan)'),
      rule.steps[0].value / 100,
      isIssued && { hint },
    ),
    field('min', () => t('满多少元可用', 'Minimum spend (yuan)'), rule.steps[0].min / 100),
    field('days', () => t('领券后有效天数', 'Days of validity'), rule.issue.days),
  ]
  const referral = () => [
    field('min_amount', () => t('朋友须消费满（元）', 'The friend must spend (yuan)'), terms.min_amount / 100),
    field('per_member', () => t('每位推荐人最多得券（张）', 'Most coupons for a referrer'), terms.per_member),
  ]
  const date = { type: 'date', isRequired: false }
  return [
    field('name', () => t('名称', 'Name'), campaignName(terms), { isVerbatim: true, maxLength: 60 }),
    ...(isPlain(rule) ? coupon() : []),
    ...(terms.trigger === 'referred' ? referral() : []),
    field('limit', () => t('总共最多发券（张）', 'Most coupons in all'), terms.limit),
    field('starts', () => t('开始日期（选填）', 'First day (optional)'), terms.starts, date),
    field('ends', () => t('截止日期（选填）', 'Last day (optional)'), terms.ends, date),
  ]
}

const readTerms = (terms, values) => ({
  ...terms,
  name: values.name,
  limit: readAmount(values.limit),
  min_amount: values.min_amount && readAmount(values.min_amount, 'fen'),
  per_member: values.per_member && readAmount(values.per_member),
  starts: values.starts || undefined,
  ends: values.ends || undefined,
})

/* Members see the coupon's name, so a coupon that has the offer's name is renamed with it. */
function readCoupon(rule, terms, values) {
  if (!isPlain(rule)) return rule
  const [value, min, days] = [readAmount(values.value, 'fen'), readAmount(values.min, 'fen'), readAmount(values.days)]
  if (value === 0 || days === 0) throw mistake('面额和有效天数须大于 0。', 'The value and the days must be above 0.')
  if (min <= value)
    throw mistake(
      '使用门槛须高于券面额，如满 30 减 5。',
      'The minimum spend must be above the value, such as ¥5 off ¥30.',
    )
  return {
    ...rule,
    name: rule.name === terms.name ? values.name : rule.name,
    name_en: values.name_en || undefined,
    steps: [{ ...rule.steps[0], min, value }],
    issue: { ...rule.issue, days },
  }
}

/* HQ's preview only counts coupons, so the reason tells the approver what they cost. */
function withCost(reason, rule, { limit }) {
  if (!isPlain(rule) || reason.length > REASON_ROOM) return reason
  const [min, value] = [money(rule.steps[0].min), money(rule.steps[0].value)]
  const most = money(rule.steps[0].value * limit)
  return reason + t(`（满 ${min} 减 ${value}，总共最多让利 ${most}）`, ` (${value} off ${min}; at most ${most} in all)`)
}

/* `data` is that of the list of offers. HQ checks the campaign first, so bad input changes no rules. */
export function editPromise(data, terms, reload) {
  const { step } = kinds()[terms.trigger]
  const old = couponOf(data.inForce?.file, terms)
  const rule = old ?? {
    id: terms.reward.coupon,
    name: terms.name,
    group: 'coupon',
    type: 'fixed',
    steps: [step],
    issue: { days: 30 },
  }
  openForm({
    isRoutine: true,
    title: () => word('trigger', terms.trigger),
    effect: () => kinds()[terms.trigger].effect + whenDone(),
    fields: fieldsOf(terms, rule, Boolean(old)),
    reason: word('trigger', terms.trigger),
    async submit({ reason, ...values }) {
      const [campaign, coupon] = [readTerms(terms, values), readCoupon(rule, terms, values)]
      await checkUnused(campaign)
      await post('/campaigns', { campaign, awaits_coupon: true, dry_run: true })
      if (JSON.stringify(coupon) !== JSON.stringify(old))
        await proposeChanges(
          [{ section: PROMOTIONS.key, id: coupon.id, old: old ?? null, new: coupon }],
          reason,
          data.inForce,
        )
      const body = { campaign, awaits_coupon: true, reason: withCost(reason, coupon, campaign) }
      notifyProposed(await post('/campaigns', body))
      await reload()
    },
  })
}

/* The member's page promises only one offer of each kind. So if one is running, this edits it. */
export function addPromise(data, trigger, reload) {
  const running = data.promises.find(
    ({ campaign, state }) => campaign.trigger === trigger && state === 'running' && !campaign.ends,
  )
  const terms = { id: newId(trigger), trigger, reward: { coupon: newId('coupon') }, ...kinds()[trigger].terms }
  editPromise(data, running?.campaign ?? terms, reload)
}

/* It pauses the campaign. The coupon's rule stays, or the members' coupons would be void. */
export const endPromise = (terms, reload) =>
  openForm({
    title: () => t(`结束“${campaignName(terms)}”`, `End “${campaignName(terms)}”`),
    effect: () =>
      t(
        '立即停止发券，尚在等待的奖励也不再发放；已发出的券仍可使用。修改并提交即可重新开始。',
        'No more coupons are given, even to members who wait. Given coupons stay valid. To start again, edit it.',
      ),
    isReasonOptional: true,
    submit: ({ reason }) => change(`/campaigns/${terms.id}/pause`, { reason: reason || undefined }, reload),
  })
