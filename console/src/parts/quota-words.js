// The names of the quotas, and how their amounts are written. The guide to quotas has the same table.
import { t } from '../language.js'
import { count, money } from '../format.js'
import { storeName } from './names.js'

/* The name in Chinese and in English, and the unit. A proposal does not name the unit. */
const QUOTAS = {
  fetched: ['调取的他店余额', 'Balances fetched from other stores', 'fen'],
  fetched_own: ['调回的本店余额', 'Own balances fetched back', 'fen'],
  fetched_points: ['调取的积分', 'Points fetched', 'points'],
  receipts: ['调取的他店小票', 'Other stores’ receipts fetched', 'count'],
  issued: ['充值和退款入卡', 'Top-ups and store credit', 'fen'],
  paid_out: ['充值的退款和撤销', 'Top-ups refunded or cancelled', 'fen'],
  points_earned: ['发放的积分', 'Points earned', 'points'],
  points_debt: ['退款造成的欠积分', 'Points debt left by refunds', 'points'],
  subsidies: ['由他方承担的赠送金和折扣', 'Bonuses and discounts funded by others', 'fen'],
  small_changes: ['免核验补卡、设密码的账户余额', 'Balances of cards changed without proof', 'fen'],
  card_changes: ['卡片变更次数', 'Card changes', 'count'],
  blocks: ['挂失次数', 'Cards blocked', 'count'],
  added_pins: ['重复开卡时加设密码的卡数', 'PINs added by opening a card again', 'count'],
  wrong_pins: ['输错密码的次数', 'Wrong PINs', 'count'],
  phone_searches: ['每天按手机号查询的次数', 'Searches by phone in a day', 'count'],
  phone_searches_hour: ['每小时按手机号查询的次数', 'Searches by phone in an hour', 'count'],
  misses: ['每个收银台查无此卡的次数', 'Unknown cards at one lane', 'count'],
  loss_refunds: ['防损：收银员的退款和撤销笔数', 'Loss prevention: a cashier’s refunds and cancellations', 'count'],
  loss_refund_percent: ['防损：退款和撤销占消费额的百分比', 'Loss prevention: their percentage of sales', 'percent'],
  loss_cancel_minutes: ['防损：充值后多少分钟撤销', 'Loss prevention: minutes until a top-up is cancelled', 'minutes'],
  loss_account_sales: ['防损：同一账户的消费笔数', 'Loss prevention: one account’s sales', 'count'],
  revived: ['恢复的到期本金', 'Expired principal revived', 'fen'],
  cancelled_packages: ['退掉的次卡（按单次原价）', 'Packages cancelled, at list prices', 'fen'],
  awards: ['人工授予等级的账户数', 'Accounts given a tier by hand', 'count'],
  coupons: ['无须审批可发放的优惠券张数', 'Coupons given without approval', 'count'],
  online_refunds: ['退回的在线支付笔数', 'Online payments refunded', 'count'],
  member_records: ['导出、删除或改手机号的会员数', 'Members exported, erased or given another phone', 'count'],
  member_lookups: ['按手机号查询和查看会员资料的次数', 'Phone searches and member profile views', 'count'],
  page_members: ['会员中心读取的会员数', 'Members read for the member’s page', 'count'],
  page_guesses: ['会员中心输错密码或卡号的次数', 'Wrong PINs and digits on the member’s page', 'count'],
  revealed_phones: ['门店前台查看的手机号数', 'Phone numbers revealed at the reception', 'count'],
  page_packages: ['会员中心自助退掉的次卡金额', 'Packages cancelled on the member’s page', 'fen'],
  contacts: ['发送消息时读取的联系方式数', 'Contacts read for messages', 'count'],
  failed_sign_ins: ['登录失败次数', 'Failed sign-ins', 'count'],
}

/* A newer server may have quotas that we do not know. */
export const quotaName = quota => (QUOTAS[quota] ? t(...QUOTAS[quota].slice(0, 2)) : quota)

export const inUnit = (amount, unit) => (unit === 'fen' ? money(amount) : count(amount))

/* `limit` is a number, "default", or else means that there is no limit. */
export function limitInWords(limit, unit) {
  if (typeof limit === 'number') return inUnit(limit, unit)
  return limit === 'default' ? t('默认值', 'the default') : t('不限', 'no limit')
}

/* Whom a row of the list or a proposal is about. */
export function quotaSubject({ store, user, scope }) {
  if (store) return storeName(store)
  if (user) return t(`用户 ${user}`, `user ${user}`)
  if (!scope) return t('整个连锁', 'the whole chain')
  return scope === 'store' ? t('每家门店', 'each store') : t('每个用户', 'each user')
}

export const untilInWords = until => (until ? t(`，至 ${until} 止`, `, until ${until}`) : '')

export function describeQuotaChange(p) {
  const name = p.quota ? quotaName(p.quota) : t('所有限额', 'All quotas')
  const limit = limitInWords(p.limit, QUOTAS[p.quota]?.[2]) + untilInWords(p.until)
  return t(`${name}（${quotaSubject(p)}）：${limit}`, `${name}, for ${quotaSubject(p)}: ${limit}`)
}
