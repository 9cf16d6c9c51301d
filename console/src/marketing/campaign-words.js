// A campaign in words: its terms, and what its approver sees (CR9).
import { html } from '../libraries.js'
import { said, t, word } from '../language.js'
import { count, money } from '../format.js'
import { conditionsInWords } from './conditions.js'
import { freeText } from '../parts/crm.js'
import { listInWords, templateName, templateTexts } from './words.js'

const joined = parts => parts.filter(Boolean).join(t('，', ', '))

export const campaignName = terms => terms.name ?? terms.id

/* The member's page promises the reward of these triggers to everybody. Users edit them under Offers. */
export const PROMISED = ['joined', 'referred']
export const isPromised = terms => PROMISED.includes(terms.trigger)

function valueInWords({ bonus, points, coupon, coupon_count: coupons }, couponName) {
  if (bonus) return t(`赠送金 ${money(bonus)}`, `${money(bonus)} of bonus`)
  if (points) return t(`${count(points)} 积分`, `${count(points)} points`)
  const name = couponName ? said(couponName) : coupon
  if (coupon) return t(`优惠券“${name}”`, `coupon “${name}”`)
  return coupons ? t(`${count(coupons)} 张券`, `${count(coupons)} coupons`) : t('无', 'None')
}

export const rewardInWords = (reward = {}, couponName = undefined) =>
  joined([
    valueInWords(reward, couponName),
    reward.days && t(`${reward.days} 天内有效`, `valid for ${reward.days} days`),
  ])

export const friendInWords = least => t(`朋友入会后消费满 ${money(least)}`, `a friend joins and spends ${money(least)}`)

const triggerInWords = ({ trigger, min_amount: least, days_before: days, expiring, at }) =>
  joined([
    word('trigger', trigger),
    least && (trigger === 'referred' ? friendInWords(least) : t(`单笔满 ${money(least)}`, `at least ${money(least)}`)),
    days && t(`提前 ${days} 天`, `${days} days ahead`),
    expiring && listInWords(expiring.map(code => word('benefit', code))),
    at && t(`${at} 起`, `from ${at}`),
  ])

function repeatInWords({ repeat_days: days, trigger }) {
  if (days === 1) return t('每天最多一次', 'at most once a day')
  if (days) return t(`每 ${days} 天最多一次`, `at most once in ${days} days`)
  return ['once', 'daily', 'joined'].includes(trigger)
    ? t('仅一次', 'only once')
    : t('每次触发时', 'at each occurrence')
}

/* Each of the terms, as [name, value]. `template` is the definition of the campaign's template, if it has one. */
export const termFacts = (terms, template, couponName) => [
  [t('触发条件', 'Trigger'), triggerInWords(terms)],
  [t('筛选条件', 'Conditions'), !isPromised(terms) && conditionsInWords(terms.segment)],
  [t('每位会员参加', 'A member takes part'), repeatInWords(terms)],
  [t('每位推荐人最多得券', 'Most coupons for a referrer'), terms.per_member],
  [t('奖励', 'Reward'), rewardInWords(terms.reward, couponNameOf(terms, couponName))],
  [
    isPromised(terms) ? t('总共最多发券', 'Most coupons in all') : t('人数上限', 'Limit of members'),
    terms.limit ? count(terms.limit) : t('不限', 'No limit'),
  ],
  [
    t('对照组', 'Control group'),
    !isPromised(terms) && (terms.control_percent ? terms.control_percent + '%' : t('无', 'None')),
  ],
  [t('回访', 'Follow-up'), terms.follow_up && t('为最近到店的门店生成', 'opened for the store of the last visit')],
  [
    t('满意度调查', 'Survey'),
    terms.survey && t('请会员在 7 天内评价这笔消费', 'the member can rate the sale for 7 days'),
  ],
  [t('开始日期', 'First day'), terms.starts],
  [t('截止日期', 'Last day'), terms.ends ?? t('长期', 'None')],
  [
    t('消息', 'Message'),
    terms.template &&
      templateName({ ...template, id: terms.template }) +
        ' · ' +
        terms.channels.map(code => word('message_channel', code)).join(' → '),
  ],
  ...templateTexts(template ?? {}, terms.channels).map(([name, text]) => [name, freeText(text)]),
]

function detectable({ detectable_percent: points, return_percent: share }) {
  if (points == null) return t('无法检出：没有对照组，或人数太少', 'None: no control group, or too few members')
  return t(
    `回店率变化 ${points} 个百分点（不做活动预计为 ${share}%）`,
    `${points} percentage points of the return rate (${share}% expected without the campaign)`,
  )
}

function audience({ audience_count: all, treated_count: treated, control_count: control }) {
  return t(
    `${count(all)} 人（活动组 ${count(treated)}，对照组 ${count(control)}），再按触发条件和会员意愿筛选`,
    `${count(all)} (${count(treated)} treated, ${count(control)} controls), before trigger and consents select`,
  )
}

/* The preview comes from trib-crm. Whatever it has, the approver must see the cost and the terms, which HQ keeps. */
function orUnreadable(inWords, preview) {
  try {
    return inWords(preview)
  } catch {
    return t('无法读取', 'Unreadable')
  }
}

/* HQ knows no name for a coupon whose rule awaits approval, and returns its id. */
function couponNameOf(campaign, name) {
  if (!isPromised(campaign) || (name && name.zh !== campaign.reward.coupon)) return name
  return { zh: campaignName(campaign), en: campaignName(campaign) }
}

/* For a proposal or a preview; empty for a proposal of another kind. */
export const campaignFacts = ({ campaign, preview, max_cost: cost, rule_name: couponName }) =>
  cost
    ? [
        [t('目标人群', 'Audience'), !isPromised(campaign) && orUnreadable(audience, preview)],
        [t('最高奖励成本', 'Maximum cost'), html`<b>${valueInWords(cost, couponName)}</b>`],
        [
          t('可检出的最小效果', 'Smallest detectable effect'),
          !isPromised(campaign) && orUnreadable(detectable, preview),
        ],
        ...termFacts(campaign, preview.template, couponName),
      ]
    : []
