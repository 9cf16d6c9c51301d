// Describes the rows of the audit log in words. A row has its call as a method and a path.
import { t } from '../language.js'
import { isAdmin, may } from '../session.js'
import { entityName, regionName, storeName } from './names.js'
import { amounts } from './proposal.js'
import { describeQuotaChange } from './quota-words.js'
import { roleInWords } from './roles.js'

/* Only operations and auditors have all these rights. They may also list the users. */
export const mayReadLog = () => isAdmin() || ['books', 'stores', 'exceptions', 'cards', 'rules'].every(may)

export function outcome({ status }) {
  if (status === null) return t('未完成', 'Not finished')
  if (status === 202) return t('已申请', 'Proposed')
  if (status < 300) return t('已执行', 'Done')
  return status < 500 ? t('被拒绝', 'Refused') : t('出错', 'Failed')
}

/* A star stands for an argument of the path. A test checks that each call that is logged has a row. */
const CALLS = {
  'GET accounts': ['列出账户', 'List accounts'],
  'GET accounts/*': ['查看账户', 'View the account'],
  'GET accounts/*/activities': ['查看交易明细', 'View transactions'],
  'GET accounts/*/member': ['查看会员资料', 'View the member'],
  'GET members': ['查看会员列表', 'List members'],
  'GET members/export': ['导出会员列表', 'Export the list of members'],
  'GET log': ['查看操作日志', 'Read the audit log'],
  'GET transactions': ['查看交易明细', 'View transactions'],
  'GET transactions/export': ['导出交易明细', 'Export transactions'],
  'GET transactions/*': ['查看小票', 'View a receipt'],
  'GET stock/export': ['导出库存', 'Export the stock'],
  'GET stock/movements/export': ['导出库存变动', 'Export stock movements'],
  'POST accounts/search': ['查找账户', 'Search'],
  'POST accounts/*/adjust': ['调整余额', 'Adjust the balance'],
  'POST accounts/*/member': ['修改会员资料', 'Edit the member'],
  'POST accounts/*/member/export': ['导出会员资料', 'Export the member'],
  'POST accounts/*/member/forget': ['删除会员资料', 'Erase the member'],
  'POST accounts/*/merge': ['并户', 'Merge accounts'],
  'POST accounts/*/packages/*/cancel': ['退次卡', 'Cancel a package'],
  'POST accounts/*/revive': ['恢复过期余额', 'Revive expired value'],
  'POST accounts/*/tier': ['人工授予等级', 'Award a tier'],
  'POST coupons': ['发放优惠券', 'Give coupons'],
  'POST coupons/codes': ['生成一次性券码', 'Make single-use codes'],
  'POST cards/search': ['查找会员', 'Search'],
  'POST cards/block': ['挂失', 'Block a card'],
  'POST cards/unblock': ['解除挂失', 'Unblock a card'],
  'POST cards/replace': ['补卡', 'Replace a card'],
  'POST cards/link': ['绑定副卡', 'Link a card'],
  'POST cards/pin': ['重设密码', 'Set a new PIN'],
  'POST proposals/*/approve': ['批准申请', 'Approve a proposal'],
  'POST proposals/*/reject': ['驳回或撤回申请', 'Reject a proposal'],
  'GET card-changes': ['查看卡变更记录', 'List card changes'],
  'GET custody/*/accounts': ['查看资金存管的账户明细', 'List the accounts of a custody report'],
  'GET tiers/accounts': ['按等级列出账户', 'List the accounts of a tier'],
  'POST refund-claims': ['登记闭店门店的充值退款', 'Claim the refund of a closed store’s top-up'],
  'POST proposals': ['提交申请', 'Make a proposal'],
  'POST session': ['登录', 'Sign in'],
  'DELETE session': ['退出', 'Sign out'],
  'DELETE sessions': ['退出所有设备', 'Sign out everywhere'],
  'POST invitation': ['凭邀请码设置密码', 'Accept an invitation'],
  'POST users': ['添加用户', 'Add a user'],
  'POST users/*/role': ['更改角色', 'Change a role'],
  'POST users/*/reset': ['重置登录', 'Reset a sign-in'],
  'POST users/*/disable': ['停用用户', 'Disable a user'],
  'POST users/*/token': ['生成个人令牌', 'Create a token'],
  'POST users/*/password': ['修改密码', 'Change a password'],
  'POST users/*/totp': ['开始设置动态码', 'Begin to set up two-step verification'],
  'POST users/*/totp/confirmation': ['启用动态码', 'Turn on two-step verification'],
  'POST stores/*/enroll': ['生成门店入网码', 'Issue a store’s enrolment code'],
  'POST enrollments': ['批量生成门店入网令牌', 'Issue the tokens of a list of stores'],
  'POST stores/*/settings': ['修改门店设置', 'Edit a store'],
  'POST stores/*/move': ['调整门店的区域', 'Move a store'],
  'POST stores/*/staff': ['添加员工', 'Add an employee'],
  'POST stores/*/staff/*/settings': ['修改员工', 'Change an employee'],
  'POST stores/*/staff/*/disable': ['停用员工', 'Disable an employee'],
  'GET crm/messages': ['查看消息记录', 'List messages'],
  'POST crm/templates': ['添加消息模板', 'Add a message template'],
  'POST crm/test-messages': ['发送测试消息', 'Send a test message'],
  'POST crm/opt-outs': ['登记退订', 'Record an opt-out'],
  'POST crm/readers': ['添加事件订阅方', 'Add a reader of the event feed'],
  'POST crm/readers/*/remove': ['删除事件订阅方', 'Remove a reader of the event feed'],
  'POST crm/webhooks': ['添加 Webhook 地址', 'Add a webhook endpoint'],
  'POST crm/webhooks/*/remove': ['删除 Webhook 地址', 'Remove a webhook endpoint'],
  'POST crm/webhooks/*/rotate': ['更换 Webhook 的签名密钥', 'Rotate a webhook’s secret'],
  'POST crm/webhooks/*/replay': ['重发 Webhook 事件', 'Replay a webhook’s events'],
  'GET crm/accounts/*/notes': ['查看回访记录', 'Read a member’s notes'],
  'POST crm/accounts/*/notes': ['添加回访记录', 'Write a note'],
  'GET crm/segments/export': ['导出分群的会员', 'Export a segment’s members'],
  'POST crm/member-searches': ['会员中心按手机号查找账户', 'Find a number’s accounts for the member’s page'],
  'POST crm/members/*': ['会员自助修改资料', 'A member edits their profile'],
  'POST crm/members/*/export': ['会员自助下载个人信息', 'A member downloads their data'],
  'POST crm/members/*/packages/*/cancel': ['会员自助退次卡', 'A member cancels a package'],
  'POST contacts': ['为发送消息读取联系方式', 'Read contacts for messages'],
  'POST crm/enroll': ['为客户关系服务生成入网码', 'Issue an enrolment code for trib-crm'],
  'POST crm/token': ['客户关系服务入网', 'Enrol trib-crm'],
  'POST crm/revoke': ['吊销客户关系服务的令牌', 'Revoke trib-crm’s token'],
  'POST campaigns': ['申请运行营销活动', 'Propose a campaign'],
  'POST campaigns/*/pause': ['暂停营销活动', 'Pause a campaign'],
  'POST campaigns/*/resume': ['申请恢复营销活动', 'Propose to resume a campaign'],
  'POST campaigns/*/rewards': ['发放活动奖励', 'Give a campaign’s rewards'],
  'POST crm/restored': ['恢复数据库后暂停全部营销活动', 'Pause all campaigns after a restore'],
  'GET crm/tickets': ['查看工单列表', 'List tickets'],
  'GET crm/tickets/*': ['查看工单', 'Read a ticket'],
  'POST crm/tickets/*/replies': ['回复工单', 'Reply to a ticket'],
  'POST crm/tickets/*/take': ['认领工单', 'Take a ticket'],
  'POST crm/tickets/*/close': ['关闭工单', 'Close a ticket'],
  'POST crm/calendars/*': ['修改预约设置', 'Change a store’s calendar'],
  'GET crm/appointments': ['查看预约', 'List appointments'],
  'POST crm/accounts/*/bookings': ['为会员预约', 'Book an appointment'],
  'POST crm/appointments/*/mark': ['登记预约状态', 'Mark an appointment'],
  'POST crm/accounts/*/lift-flag': ['解除爽约标记', 'Lift a no-show flag'],
  'GET crm/payments': ['查看在线支付', 'List online payments'],
  'POST crm/accounts/*/payments/*/refund': ['退回在线支付', 'Refund an online payment'],
  'GET crm/renewals': ['查看自动续费', 'List renewals'],
  'GET crm/renewals/*': ['查看自动续费详情', 'See a subscription'],
  'POST crm/accounts/*/renewals/*/cancel': ['取消自动续费', 'Cancel a renewal'],
  'GET crm/renewal-check': ['核对自动续费', 'Check the renewals'],
  'POST crm/receptions/*': ['为前台设备生成配对码', 'Issue a code for a reception’s device'],
  'POST crm/receptions/*/*/revoke': ['吊销前台设备', 'Revoke a reception’s device'],
  'POST crm/masked-names': ['读取脱敏的会员姓名', 'Read members’ masked names'],
  'POST crm/members/*/reveal': ['门店前台查看手机号', 'Reveal a phone number at a reception'],
  'GET crm/follow-ups': ['查看回访任务', 'List follow-ups'],
  'POST crm/follow-ups/*/close': ['完成回访任务', 'Close a follow-up'],
  'POST crm/rebuild': ['重建会员统计', 'Rebuild the members’ statistics'],
  'POST crm/segment-counts': ['统计分群人数', 'Count a segment'],
  'POST crm/segments': ['保存分群', 'Save a segment'],
  'POST crm/segments/*/remove': ['删除分群', 'Remove a segment'],
  'GET crm/accounts/*': ['查看会员的阶段和标签', 'Look at a member’s stage and tags'],
  'POST crm/accounts/*/tags': ['修改会员标签', 'Change a member’s tags'],
  'POST stores/*/staff/*/code': ['生成店长码', 'Make a manager’s code'],
  'POST stores/*/remove': ['删除门店', 'Remove a store'],
  'POST stores/*/replace': ['更换主机', 'Replace a host'],
  'POST stores/*/revoke': ['吊销主机', 'Revoke a host'],
  'POST stores/*/accept': ['认可克隆主机', 'Accept a cloned host'],
  'POST stores/*/release': ['释放余额', 'Release frozen value'],
  'POST stores/*/close': ['闭店', 'Close a store'],
  'POST stores/*/limit': ['修改门店的调取限额', 'Change a store’s limit'],
  'POST limits': ['修改默认调取限额', 'Change the stores’ default limit'],
  'POST quotas': ['修改限额', 'Change a quota'],
  'POST fleet/move': ['调整升级批次', 'Move hosts into a ring'],
  'POST fleet/upgrade': ['升级门店和中继', 'Upgrade a ring'],
  'POST fleet/stop': ['停止升级', 'Stop the upgrade'],
  'POST regions/*/enroll': ['生成中继入网码', 'Issue a relay’s enrolment code'],
  'POST regions/*/replace': ['更换中继', 'Replace a relay'],
  'POST regions/*/settings': ['重命名区域', 'Rename a region'],
  'POST days/*/*/comparison': ['核对收银机订单', 'Compare a day with the tills’ orders'],
  'POST till-lists': ['读取收银机订单文件', 'Read a file of the tills’ orders'],
  'POST days/*/*/explanation': ['说明日结差异', 'Explain a day’s difference'],
  'POST merchants': ['设置商户', 'Set up a merchant'],
  'POST bill-files': ['读取账单文件', 'Read a file of bills'],
  'POST bills': ['开始上传账单', 'Begin to upload a bill'],
  'POST bills/*/lines': ['上传账单明细', 'Upload a bill’s lines'],
  'POST bills/*/match': ['核对账单', 'Match a bill'],
  'POST bills/*/withdrawal': ['撤回账单', 'Withdraw a bill'],
  'POST bill-items/*/explanation': ['说明账单差异', 'Explain a bill’s difference'],
  'POST periods/*/voucher-file': ['导出凭证', 'Export vouchers'],
  'POST custody/*/settings': ['设置资金存管', 'Change the custody settings'],
  'POST custody/*/trace': ['追溯资金存管的依据', 'Trace the basis of custody'],
  'POST vat-rates': ['设置增值税税率', 'Set a VAT rate'],
  'POST books/check': ['账目核对', 'Check the books'],
  'POST books/resume': ['确认恢复入账', 'Resume booking after a restore'],
  'POST journal/*/verify': ['校验流水账', 'Verify a journal'],
  'POST import-permits': ['申请导入', 'Ask for an import permit'],
  'POST imports': ['导入旧系统的卡', 'Import cards'],
  'POST imports/*/back': ['把卡转回旧系统', 'Send cards back to the old system'],
  'POST rule-trials': ['试算优惠规则', 'Try offers'],
  'POST rule-drafts': ['保存优惠规则草稿', 'Save a draft of the offers'],
  'POST rule-parts': ['上传规则文件', 'Upload a rule file'],
  'POST rules': ['发布优惠规则', 'Publish offers'],
  audit_log_cut: ['此前的部分日志已丢失', 'Rows of the log before this one were lost'],
}

/* Other reads are in the log only if they were refused. They are named by the first part of their path. */
const TOPICS = [
  [/^(today|stores|regions|limits|quotas|fleet)$/, '查看门店', 'View stores'],
  [
    /^(days|merchants|bill.*|till-lists|periods|liability|custody|vat-rates|settlements|books|journal)$/,
    '查看账目',
    'View the books',
  ],
  [/^(tiers|imports)$/, '查看账户', 'View accounts'],
  [/^(rules|receipts|coupons)$/, '查看优惠规则', 'View offers'],
  [/^exceptions$/, '查看异常', 'View exceptions'],
  [/^proposals$/, '查看申请', 'View proposals'],
  [/^users$/, '查看用户', 'View users'],
  [/^doctor$/, '诊断', 'Run diagnostics'],
]

/* "POST /v1/users/li/role" → ["POST users", "li", "role"] */
const partsOf = call => call.split('?')[0].replace('/v1/', '').split('/')

export function callInWords({ call }) {
  const parts = partsOf(call)
  const fits = pattern => pattern.length === parts.length && pattern.every((part, i) => [parts[i], '*'].includes(part))
  const known = Object.keys(CALLS).find(pattern => fits(pattern.split('/')))
  if (known) return t(...CALLS[known])
  const topic = TOPICS.find(([names]) => names.test(parts[0].replace('GET ', '')))
  return topic ? t(topic[1], topic[2]) : call
}

/* The log has the path as the client wrote it, which may be no valid encoding. */
function decoded(text) {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/* What the first argument of a path is, unless the row names it as its store or account. */
const SUBJECTS = {
  users: name => t(`用户 ${name}`, `User ${name}`),
  regions: regionName,
  proposals: id => t(`申请 ${id}`, `Proposal ${id}`),
  exceptions: id => t(`异常 ${id}`, `Exception ${id}`),
  bills: id => t(`账单 ${id}`, `Bill ${id}`),
  'bill-items': id => t(`账单差异 ${id}`, `Bill item ${id}`),
  custody: quarter => quarter,
}

const PROPOSED = { period: month => t(`${month} 月结`, `Close month ${month}`), exception: SUBJECTS.exceptions }

/* What the call was about, besides its accounts, and the main things that it asked for. */
export function detailsInWords({ call, store, request }) {
  const [first, argument, second] = partsOf(call)
  const topic = first.split(' ')[1]
  const asked = request ?? {}
  if (topic === 'quotas' && request) return describeQuotaChange(asked)
  return [
    argument && SUBJECTS[topic]?.(decoded(argument)),
    PROPOSED[asked.subject?.kind]?.(asked.subject.id),
    store && storeName(store),
    topic === 'days' && second,
    asked.name,
    asked.role && roleInWords(asked),
    asked.region && regionName(asked.region),
    entityName(asked.entity),
    topic === 'vat-rates' && asked.period && `${asked.period}: ${asked.vat_percent}%`,
    asked.phone,
    asked.home && t('承接门店：', 'cards go to ') + storeName(asked.home),
    asked.stolen && t('主机被盗', 'stolen'),
    amounts(asked),
  ]
    .filter((text, i, all) => text && all.indexOf(text) === i)
    .join(' · ')
}
