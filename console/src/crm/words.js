// The words for trib-crm's codes: stages, channels, classes, and the reasons of messages and campaigns.
import { t } from '../language.js'

/* Returns a function that gives the words of a code. A code that we do not know, such as a provider's, stays as it is.
 * Its `options` are those of a form's field. */
export function vocabulary(table) {
  const wordOf = code => (table[code] ? t(...table[code]) : (code ?? ''))
  return Object.assign(wordOf, { options: Object.keys(table).map(code => [code, () => wordOf(code)]) })
}

export const listInWords = words => words.join(t('、', ', '))

export const stageName = vocabulary({
  none: ['未消费', 'No visit'],
  new: ['新客', 'New'],
  returning: ['回头客', 'Returning'],
  loyal: ['忠诚', 'Loyal'],
  at_risk: ['流失预警', 'At risk'],
  lost: ['流失', 'Lost'],
})

export const channelName = vocabulary({ sms: ['短信', 'SMS'], mail: ['邮件', 'Mail'], wechat: ['微信', 'WeChat'] })

export const className = vocabulary({
  marketing: ['营销', 'Marketing'],
  service: ['服务', 'Service'],
  required: ['必要通知', 'Required'],
})

/* Why a message waits or was not sent, why a reward was refused, or why a campaign does nothing. */
export const reasonName = vocabulary({
  hours: ['等待发送时段', 'Waits for the sending hours'],
  capped: ['已达到该号码的频次上限', 'The number has reached its cap'],
  no_response: ['服务商未响应', 'The provider did not respond'],
  interrupted: ['发送时服务中断', 'Interrupted while sending'],
  bad_response: ['无法识别服务商的响应', 'The provider’s response was unreadable'],
  no_consent: ['未同意接收', 'No consent'],
  opted_out: ['已退订', 'Opted out'],
  no_contact: ['没有可用的联系方式', 'No usable contact'],
  foreign_number: ['不是中国大陆手机号', 'Not a mainland mobile number'],
  duplicate: ['同一号码的另一账户已收到', 'Another account with this number got it'],
  expired: ['已过发送期限', 'Its deadline has passed'],
  restored: ['数据库曾恢复，可能已发送过', 'May have been sent before a restore'],
  no_template: ['模板不存在', 'The template is missing'],
  wrong_class: ['模板类别不符', 'The template has another class'],
  missing_parameter: ['缺少参数', 'A parameter is missing'],
  long_parameter: ['参数过长', 'A parameter is too long'],
  link_parameter: ['参数是链接', 'A parameter is a link'],
  bad_parameter: ['参数无效', 'A parameter is invalid'],
  appointment_changed: ['预约已变更', 'The appointment has changed'],
  left_segment: ['会员已不在目标人群中', 'The member has left the segment'],
  used_up: ['即将到期的权益已用完', 'What was to expire is used up'],
  campaign_changed: ['活动已修改', 'The campaign was changed'],
  campaign_paused: ['活动已暂停', 'The campaign is paused'],
  blocked: ['会员的卡均已挂失', 'All of the member’s cards are blocked'],
  rewarded_before: ['此前已获得奖励', 'Rewarded before'],
  limit_reached: ['已达到人数上限', 'The limit is reached'],
  per_member_reached: ['已达到每人可领的张数', 'The member has had all coupons allowed'],
  rule_ended: ['优惠券的活动已结束', 'The coupon’s offer has ended'],
  template_changed: ['模板缺失或与获批的不同', 'The template is missing, or not the approved one'],
  clock: ['各机器的时钟不一致，请查看诊断', 'The machines’ clocks disagree; see Diagnostics'],
  books_unverified: ['总部正在核实账目', 'HQ is verifying its books'],
  statistics_behind: ['会员统计正在更新', 'The members’ statistics are catching up'],
  quota_exceeded: ['今天读取联系方式的限额已用完', 'Today’s quota of contacts is used up'],
})

const lines = (...parts) => parts.filter(part => typeof part === 'string').join('\n')

/* What a template says on each of these channels, as [channel's name, text]. trib-crm may send any shape (CR1). */
export function templateTexts({ sms, mail, wechat }, channels = ['sms', 'mail', 'wechat']) {
  const texts = {
    sms: lines(sms?.text),
    mail: lines(mail?.subject, mail?.text),
    wechat: lines(...Object.values(wechat?.data ?? {})),
  }
  return channels.filter(channel => texts[channel]).map(channel => [channelName(channel), texts[channel]])
}
