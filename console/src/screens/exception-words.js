// The texts for exceptions: what each kind means, and the labels of its evidence. The admin guide has the same table.
import { t } from '../language.js'
import { local, money } from '../format.js'
import { storeName } from '../parts/names.js'
import { inUnit, quotaName } from '../parts/quota-words.js'
import { reasonInWords } from '../parts/reasons.js'
import { tenderName } from '../parts/tenders.js'

const RELAY = [
  '请运维人员检查中继，以及主机是否被复制。',
  'Ask the sysadmin to check the relay, and whether the host was copied.',
]
const HOST = ['请运维人员检查该门店的主机。', 'Ask the sysadmin to check the store’s host.']
const LOSS = ['这笔金额由连锁企业承担，请核对。', 'The amount is the chain’s loss. Check it.']
const LIMIT = [
  '请致电门店核实，并检查主要发行店的充值是否属实，再提高限额或吊销主机。',
  'Call the store, and check that the top-ups of the largest issuers are real. Then raise its limit, or revoke a host.',
]
const TAKE_OFF = ['请通过调整余额扣回多出的金额。', 'Deduct the excess with a balance adjustment.']

/* The title, and what is to be done: each in Chinese and in English. */
const KINDS = {
  quarantined: [
    '流水无法入账',
    'An entry could not be booked',
    '这条流水已被隔离，不计入任何合计；该主机上同一张卡的后续流水也一并等待。门店照常营业，数据没有丢失。请勿改动门店主机。',
    'The entry is quarantined and excluded from all totals, as are that host’s later entries for the same card. ' +
      'The store can keep selling, and no data is lost. Do not change the host.',
  ],
  spent_twice: ['旧主机消费了已释放的余额', 'A replaced host spent a balance that was already released', ...LOSS],
  refunded_twice: ['同一张小票退了两次款', 'A receipt was refunded twice', ...LOSS],
  entries_lost: [
    '恢复备份后，部分流水未能补回',
    'Entries did not come back after a restore',
    '这些记录只存在于已丢失的主机上。请与收银机自己的记录核对，并告知财务。',
    'Only a host that is gone had them. Compare with the tills’ own records, and notify finance.',
  ],
  journal_copied: [
    '主机被还原或复制',
    'A host was restored or copied',
    '请运维人员确定由哪一台主机继续营业。',
    'Ask the sysadmin to decide which host stays in service.',
  ],
  double_order: [
    '新旧主机记了同一笔订单',
    'Two hosts booked one order',
    '请核实顾客是否被重复扣款。',
    'Find out whether the customer paid twice.',
  ],
  cancelled_order: [
    '已撤销的订单仍被扣款',
    'A cancelled order is still charged',
    '收银机在新主机上撤销了订单，旧主机却已记账。请办理退款。',
    'A till cancelled it at the new host, but the old host has booked it. Refund it.',
  ],
  refund_claimed: [
    '顾客要求退还已停业门店的充值',
    'A customer wants a refund of a closed store’s top-up',
    '请核实是否为顾客本人。',
    'Verify that the top-up belongs to this customer.',
  ],
  collected_twice: [
    '积分欠账被扣了两次',
    'Points debt was collected twice',
    '请补偿会员的积分。',
    'Give the member the points back.',
  ],
  rules_unknown: [
    '流水所用的规则已丢失',
    'The rules of some entries are lost',
    '流水已入账，但未经复算。请运维人员恢复该版规则。',
    'They are booked, but were not priced again. Ask the sysadmin to restore those rules.',
  ],
  rules_outdated: [
    '门店仍在使用过时的规则',
    'A store is using outdated rules',
    '请核实该门店是否断网一周以上，或程序是否过旧。',
    'Find out whether it was offline for over a week, or whether its program is too old.',
  ],
  store_limit_half: [
    '门店调取的余额已达限额的一半',
    'A store has reached half of its limit on fetched balances',
    ...LIMIT,
  ],
  store_limit_reached: ['门店调取的余额已达限额', 'A store has reached its limit on fetched balances', ...LIMIT],
  quota_exceeded: [
    '超出限额',
    'Quota exceeded',
    '请向该门店或用户核实。如属正常业务，可在“设置 › 限额”中提高限额；否则请停用该用户或收银台，或吊销主机。',
    'Ask the store or the user why. If the activity is legitimate, raise the limit under Settings › Quotas. ' +
      'Otherwise disable the user or the lane, or revoke the host.',
  ],
  phones_searched: [
    '门店按手机号查询过多',
    'Unusually many phone searches at a store',
    '请致电门店核实。',
    'Call the store, and ask why.',
  ],
  blocked_card_used: [
    '已挂失的卡被使用',
    'A blocked card was used',
    '门店当时尚未收到挂失通知。请决定是否通过调整余额补偿顾客。',
    'The store had not received the block yet. Decide whether to compensate the customer by adjusting the balance.',
  ],
  card_opened_twice: [
    '已有的卡被再次开卡，并登记了会员或密码',
    'An existing card was opened again, with a member or a PIN',
    '账户原有的会员和密码不变；原来没有的，则采用了这次登记的。请向两家门店核实持卡人，核实之前可先挂失。',
    'The account keeps its member and its PIN. If it had none, it has got the new one. ' +
      'Ask both stores who owns the card, and block it until you know.',
  ],
  linked_card_opened: [
    '已绑定到其他账户的卡被当作新卡开卡',
    'A card of another account was opened as a new one',
    '充进这张卡的钱已并入该账户。请核实购卡人是否为账户本人；如果不是，请挂失该账户的卡，并通过调整余额把钱还给购卡人。',
    'What was paid onto the card has gone to that account. Find out whether the buyer owns the account. ' +
      'If not, block its cards, and return the money to the buyer by adjusting both balances.',
  ],
  opened_before_import: [
    '旧系统的卡号在导入之前已被开卡',
    'A number of the old system was opened before its import',
    '旧卡的余额进入了该账户，而账户的会员、密码或副卡是门店登记的。请对照旧系统核实持卡人，核实之前可先挂失。',
    'The old card’s money goes to that account, which has a member, a PIN or a second card from the store. ' +
      'Compare its owner with the old system’s, and block its cards until you know.',
  ],
  too_many_blocks: [
    '门店一天内挂失过多',
    'A store has blocked too many cards',
    '此后的挂失只在该店生效。请致电门店；确属丢失的请在总部挂失。',
    'Further blocks apply only in that store. Call the store, and block the cards here if they are lost.',
  ],
  paid_in_after_back: [
    '已转回旧系统的卡又收到款项',
    'Money reached a card that was returned to the old system',
    '请再执行一次 import back，把差额补录到旧系统。',
    'Run import back again, and enter the difference in the old system.',
  ],
  taken_over_twice: ['一张卡被导入了两次', 'A card was imported twice', ...TAKE_OFF],
  granted_twice: ['恢复备份后余额被发放了两次', 'A balance was granted twice after a restore', ...LOSS],
  pins_guessed: [
    '门店多次输错密码',
    'Unusually many wrong PINs at a store',
    '请致电门店核实，主机可能被盗。',
    'Call the store: its host may be stolen.',
  ],
  dated_ahead: [
    '流水日期在明天以后',
    'Entries are dated after tomorrow',
    '流水已记在到达当天。请校准门店主机的时钟。',
    'They were posted on the day they arrived. Have the host’s clock corrected.',
  ],
  day_not_closed: [
    '门店没有日结',
    'A store has not closed its day',
    '请提醒门店日结，之后此异常会自动关闭。',
    'Ask the store to close the day. This exception then closes automatically.',
  ],
  booking_stopped: [
    '门店的流水停止入账',
    'A store’s entries are no longer booked',
    '请运维人员查看 trib-hq 日志中的 quarantine_refused。',
    'Ask the sysadmin to look for quarantine_refused in the log of trib-hq.',
  ],
  books_restored: [
    '总部数据库被恢复到了更早的时间',
    'HQ’s database was restored from an older backup',
    '请核对备份之后做过的人工操作。',
    'Check what users had done since the backup.',
  ],
  proposal_forged: [
    '申请是在数据库中直接写入或改动的',
    'A proposal was written or changed directly in the database',
    '总部已将其作废，没有执行。如果刚恢复过数据库，请核对该事项是否已办理；否则请查明谁能写入数据库。',
    'HQ has cancelled it, and has not carried it out. After a restore, check whether it was done earlier. ' +
      'Otherwise find out who can write to the database.',
  ],
  audit_log_cut: [
    '操作日志末尾的记录丢失',
    'The newest rows of the audit log are gone',
    '恢复数据库之后出现属于正常。否则是有人删除了记录，请立即告知审计人员。丢失的记录仍可在 trib-hq 的系统日志中查到。',
    'This is expected after a database restore. Otherwise somebody has deleted them: notify your auditor at once. ' +
      'The system log of trib-hq still has the lost rows.',
  ],
  user_recovered: [
    '有人在总部主机上重置了用户的登录',
    'A user’s sign-in was reset on HQ’s host',
    '这次重置未经审批。请向该用户核实，邀请码是否由本人申请并使用。',
    'This reset had no approval. Ask the user whether they wanted it, and whether they got the invitation.',
  ],
  users_differ: [
    '数据库中的用户与总部保存的不一致',
    'The database’s users differed from HQ’s own',
    '这些改动没有生效，总部已写回自己保存的用户。如果最近没有恢复过数据库，请查明是谁改动了数据库。',
    'The differences had no effect, and HQ has written its own users back. ' +
      'Unless the database was just restored, find out who changed it.',
  ],
  period_changed: [
    '已月结的月份在恢复备份后有变动',
    'A closed month differs after a restore',
    '请核对该月已发出的结算单。',
    'Check the statements that were sent for that month.',
  ],
  fork: ['流水与先前上传的不同', 'A journal differs from what was sent before', ...RELAY],
  tampered: ['流水被改动', 'A journal was changed', ...RELAY],
  bad_signature: ['签名不是该门店的', 'A signature is not the store’s', ...RELAY],
  relay_misbehaves: ['发给门店的消息被改动', 'Messages to a store were changed', ...RELAY],
  down_stalled: ['发给门店的消息被扣留', 'Messages to a store are held back', ...RELAY],
  wants_flood: ['门店调取他店余额过于频繁', 'A store requests balances too often', ...HOST],
  want_replayed: ['门店重发了旧的调取请求', 'A store repeated an old request', ...HOST],
  grants_not_taken: ['门店不接收调来的余额', 'A store does not accept granted balances', ...HOST],
  recalls_ignored: ['门店不答复调回请求', 'A store does not return recalled balances', ...HOST],
}

const REASONS = {
  malformed: ['流水无法解读。', 'The entry cannot be read.'],
  inconsistent: ['流水数据前后不一致。', 'The entry is inconsistent.'],
  refused: [
    '流水与总部的账不符，例如用了该店并不持有的余额。',
    'The entry does not match the books. For example, it spends a balance that its store does not hold.',
  ],
  mispriced: ['流水的金额与规则算出的不符。', 'The entry’s amounts do not match its rules.'],
  above_limit: ['充值金额超过了规则允许的单笔上限。', 'The top-up is larger than its rules allow.'],
  wrong_rules: ['流水引用了该门店当时不可能使用的规则。', 'The entry refers to rules that its store cannot have had.'],
}

export function title({ kind, reason }) {
  const words = KINDS[kind] ? t(...KINDS[kind].slice(0, 2)) : kind
  return kind === 'quota_exceeded' && reason ? words + t('：', ': ') + quotaName(reason) : words
}

export const story = ({ kind, reason }) =>
  [
    kind === 'quarantined' && REASONS[reason] && t(...REASONS[reason]),
    KINDS[kind] ? t(...KINDS[kind].slice(2)) : t('请把此异常告知运维人员。', 'Report this exception to your sysadmin.'),
  ]
    .filter(Boolean)
    .join(t('', ' '))

const fen = text => (/^-?\d+$/.test(text) ? money(Number(text)) : text)
const reason = text => (REASONS[text] ? t(...REASONS[text]) : text)
const issuers = text =>
  JSON.parse(text)
    .map(({ store, granted }) => `${storeName(store)}: ${money(granted)}`)
    .join(t('；', '; ')) || '—'
const yesOrNo = text => (String(text) === 'true' ? t('是', 'yes') : t('否', 'no'))
const time = text => (Number.isNaN(Date.parse(text)) ? text : local(text))
const ofQuota = (text, evidence) => inUnit(Number(text), evidence.find(({ name }) => name === 'unit')?.value)

const EVIDENCE = {
  incarnation: ['主机序号', 'Host no.'],
  seq: ['流水序号', 'Entry no.'],
  entries: ['缺少的流水序号', 'Missing entries'],
  messages: ['缺少的总部消息序号', 'Missing messages of HQ'],
  reason: ['原因', 'Reason', reason],
  detail: ['详情', 'Detail', reasonInWords],
  txn: ['交易号', 'Transaction'],
  other: ['另一笔交易', 'Other transaction'],
  order_no: ['订单号', 'Order no.'],
  day: ['营业日', 'Day'],
  points: ['积分', 'Points'],
  amount: ['金额', 'Amount', fen],
  paid: ['实付', 'Paid', fen],
  tender: ['支付方式', 'Tender', tenderName],
  payment_ref: ['支付流水号', 'Payment no.'],
  principal: ['本金', 'Principal', fen],
  bonus: ['赠送金', 'Bonus', fen],
  value: ['储值金额', 'Value', fen],
  refunded: ['已退款', 'Refunded', fen],
  came_back: ['已追回', 'Came back', fen],
  granted: ['已调取', 'Fetched', fen],
  away_limit: ['限额', 'Limit', fen],
  issuers: ['主要发行店', 'Largest issuers', issuers],
  quota: ['限额项目', 'Quota', quotaName],
  limit: ['限额', 'Limit', ofQuota],
  used: ['用量', 'Used', ofQuota],
  highest_used: ['此后的最高用量', 'Highest use since', ofQuota],
  highest_day: ['最高用量的日期', 'Day of the highest use'],
  store: ['门店', 'Store', storeName],
  user: ['用户', 'User'],
  lane: ['收银台', 'Lane'],
  rules_version: ['规则版本', 'Rules version'],
  proposal: ['申请编号', 'Proposal no.'],
  subject: ['事项', 'Subject'],
  action: ['操作', 'Action'],
  by: ['申请人', 'Proposed by'],
  decided_by: ['审批人', 'Approved by'],
  unknown_users: ['多出的用户', 'Unknown users'],
  changed_users: ['被改动的用户', 'Changed users'],
  missing_users: ['缺少的用户', 'Missing users'],
  period: ['月份', 'Month'],
  at: ['时间', 'Time', time],
  opened_in: ['再次开卡的门店', 'Opened again in', storeName],
  home_store: ['归属门店', 'Home store', storeName],
  linked_in: ['绑卡、补卡或并户的门店', 'Linked, replaced or merged in', storeName],
  card_no_masked: ['卡号', 'Card'],
  cards: ['卡的张数', 'Number of cards'],
  with_member: ['登记了会员', 'With a member', yesOrNo],
  with_pin: ['设置了密码', 'With a PIN', yesOrNo],
  blocked_at: ['挂失时间', 'Blocked at', time],
  rows_written: ['总部已写入的记录数', 'Rows written by HQ'],
  rows_found: ['数据库中的记录数', 'Rows in the database'],
  last_call_at: ['最后一条记录的时间', 'Time of the last row', time],
  offline_since: ['离线时间', 'Offline since', time],
}

/* [name, value] in words. What we have no words for is shown as it came. */
function fact({ name, value }, evidence) {
  const [zh, en, show = String] = EVIDENCE[name] ?? [name, name]
  return [t(zh, en), value == null ? '—' : show(value, evidence)]
}

/* An exception's evidence in words. A quota's unit shows in its amounts. */
export const evidenceInWords = evidence =>
  evidence.filter(({ name }) => name !== 'unit').map(item => fact(item, evidence))
