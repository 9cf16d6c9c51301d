// The texts for exceptions: the advice for each kind, and its evidence. The admin guide has the same table.
import { codesOf, t, word } from '../language.js'
import { local, money } from '../format.js'
import { storeName } from '../parts/names.js'
import { inUnit } from '../parts/quota-words.js'
import { reasonInWords } from '../parts/reasons.js'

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

/* What is to be done about each kind, in Chinese and in English. */
const ADVICE = {
  quarantined: [
    '这条流水已被隔离，不计入任何合计；该主机上同一张卡的后续流水也一并等待。门店照常营业，数据没有丢失。请勿改动门店主机。',
    'The entry is quarantined and excluded from all totals, as are that host’s later entries for the same card. ' +
      'The store can keep selling, and no data is lost. Do not change the host.',
  ],
  spent_twice: LOSS,
  refunded_twice: LOSS,
  used_days_refunded: [
    '退款时少算了已用天数或已享优惠，例如会员在断网的门店享受过优惠，或断网期间已在别处提前结束暂停。' +
      '请向门店核实，并决定是否向顾客追回多退的金额。',
    'The refund counted too few days or savings, for example because a store was offline when it gave a discount, ' +
      'or when a pause ended early. Ask the store, and decide whether to claim the excess from the customer.',
  ],
  refund_underpaid: [
    '取消时扣除的已享优惠多于总部现有的记录，通常是因为会员随后退了货。若该会员在这家门店还有离线订单，请先等其扣款。' +
      '否则请联系会员，对原交易再退一次款，本异常随即自动关闭。若两者都不是，请运维人员检查该门店的主机。',
    'The cancellation kept more savings than HQ has on record, usually because goods came back afterwards. If the ' +
      'member has a queued order in this store, wait until it is paid. Otherwise contact the member, and refund the ' +
      'original sale again, which closes this exception. If neither explains it, ask the sysadmin to check the host.',
  ],
  entries_lost: [
    '这些记录只存在于已丢失的主机或原中继上。请与收银机自己的记录、总部的系统日志核对，并告知财务。',
    'Only a host that is gone, or a former relay, had them. Compare with the tills’ own records and HQ’s system log, ' +
      'and notify finance.',
  ],
  decision_lost: [
    '该变更（如退款、销户或调账）依赖随主机丢失的流水。请在总部的系统日志中核对是否已向顾客付款。关闭本异常后，总部才能再为该账户退款或调账。' +
      '如果关闭后再次出现，说明该变更已补回，请核对是否重复办理。',
    'The change, such as a refund, closing or adjustment, needs entries that were lost with a host. Look in HQ’s ' +
      'system log whether the customer was paid. Until you close this, HQ neither pays out nor adjusts the account. ' +
      'If it opens again, the change has come back: check that it was not made twice.',
  ],
  grant_lost: [
    '账上没有这笔余额的来源，通常是充值随主机丢失了。只有小票上有、账上却没有的充值才可补录。已用掉该余额的消费会被隔离，须另行核销。',
    'The books lack the source of this value, mostly a top-up that was lost with a host. Enter a top-up again only ' +
      'if it has a receipt and is not in the books. A sale that has spent it is quarantined, and must be written off.',
  ],
  revoked_too_late: [
    '请核查该主机被盗之后的流水，并调整受影响的会员卡。',
    'Look at that host’s entries since the theft, and adjust the cards that they concern.',
  ],
  code_taken: [
    '原主机的交易已记在这个临时门店名下，该主机不再营业。请让它保持联网，直到流水传完；然后关闭这个临时门店，把会员转入下方所示的门店。' +
      '新旧主机的小票号会重复；按这样的小票号退款前，收银台会请店员先核对是哪一张。在管理后台查原主机的小票，要把开头的门店编号换成临时门店的编号。',
    'The earlier host’s trade is booked under this extra store, and that host sells no more. Keep it online until it ' +
      'has sent all its entries. Then close the extra store, and give its members to the store below. Both hosts ' +
      'have printed the same receipt numbers. Before a refund by such a number, the counter asks staff to ' +
      'confirm which receipt it is. In the console, begin the earlier host’s numbers with the extra store’s code.',
  ],
  enrolled_twice: [
    '总部只接纳后入网的主机，原主机的交易没有入账。请停用原主机并保留它的磁盘，对照小票补录其上的开卡、充值和消费，并告知财务。',
    'HQ admits only the later host, so the trade of the earlier one is not in the books. Stop using that host, and ' +
      'keep its disk. Enter its cards, top-ups and sales again from the receipts, and notify finance.',
  ],
  journal_copied: [
    '请运维人员确定由哪一台主机继续营业。如果由已暂停的主机继续，收银机须重新配对，员工须重新设置密码。',
    'Ask the sysadmin to decide which host stays in service. If it is the stopped one, its tills must be paired ' +
      'again, and its staff need new PINs.',
  ],
  journal_corrected: [
    '数据没有丢失。请运维人员检查主机的磁盘；如果再次出现，请更换主机。',
    'Nothing is lost. Ask the sysadmin to check the host’s disk, and to replace the host if it happens again.',
  ],
  journal_damaged: [
    '请立即通知运维人员。如果没有流水丢失，主机会自动修复；否则门店须等运维人员处理后才能交易。',
    'Notify the sysadmin at once. If no entry is lost, the host repairs itself. Otherwise the store cannot trade.',
  ],
  spool_damaged: [
    '流水没有丢失，门店可以重新上传。请运维人员在该区域的中继上运行 tribctl doctor，并检查磁盘。',
    'No entry is lost. Ask the sysadmin to run tribctl doctor on this region’s relay, and to check its disk.',
  ],
  double_order: ['请核实顾客是否被重复扣款。', 'Find out whether the customer paid twice.'],
  cancelled_order: [
    '收银机在新主机上撤销了订单，旧主机却已记账。请办理退款。',
    'A till cancelled it at the new host, but the old host has booked it. Refund it.',
  ],
  refund_claimed: [
    '请核实是否为顾客本人。360 天内扫付款码收的款由系统原路退回，请勿另行支付。',
    'Verify that the top-up belongs to this customer. If a payment code has paid it within 360 days, ' +
      'Tributary refunds the payer: do not pay it too.',
  ],
  collected_twice: ['请补偿会员的积分。', 'Give the member the points back.'],
  rules_unknown: [
    '流水已入账，但未经复算。请运维人员恢复该版规则。',
    'They are booked, but were not priced again. Ask the sysadmin to restore those rules.',
  ],
  rules_outdated: [
    '请核实该门店是否断网一周以上，或程序是否过旧。',
    'Find out whether it was offline for over a week, or whether its program is too old.',
  ],
  store_limit_half: LIMIT,
  store_limit_reached: LIMIT,
  quota_exceeded: [
    '请向该门店或用户核实。如属正常业务，可在“设置 › 限额”中提高限额；否则请停用该用户或收银台，或吊销主机。',
    'Ask the store or the user why. If the activity is legitimate, raise the limit under Settings › Quotas. ' +
      'Otherwise disable the user or the lane, or revoke the host.',
  ],
  phones_searched: ['请致电门店核实。', 'Call the store, and ask why.'],
  retention_delayed: ['“设置 › 个人信息保护”列出了在等待的门店。', 'Settings › Privacy names the awaited stores.'],
  erased_with_value: ['请向充值门店核实顾客，重新登记资料。', 'Ask the store who has paid, and enter that member.'],
  retention_set: [
    '有人设置了保存期限，或数据库刚从备份恢复。等待期过后开始删除，不能撤销。如非本意，请在“设置 › 个人信息保护”中停止。',
    'A user has set the retention period, or the database was restored. Erasure begins after a wait, and cannot be ' +
      'undone. If you do not want it, stop it under Settings › Privacy.',
  ],
  blocked_card_used: [
    '门店当时尚未收到挂失通知。请决定是否通过调整余额补偿顾客。',
    'The store had not received the block yet. Decide whether to compensate the customer by adjusting the balance.',
  ],
  card_opened_twice: [
    '账户原有的会员和密码不变；原来没有的，则采用了这次登记的。请向两家门店核实持卡人，核实之前可先挂失。',
    'The account keeps its member and its PIN. If it had none, it has got the new one. ' +
      'Ask both stores who owns the card, and block it until you know.',
  ],
  linked_card_opened: [
    '充进这张卡的钱已并入该账户。请核实购卡人是否为账户本人；如果不是，请挂失该账户的卡，并通过调整余额把钱还给购卡人。',
    'What was paid onto the card has gone to that account. Find out whether the buyer owns the account. ' +
      'If not, block its cards, and return the money to the buyer by adjusting both balances.',
  ],
  opened_before_import: [
    '旧卡的余额进入了该账户，而账户的会员、密码或副卡是门店登记的。请对照旧系统核实持卡人，核实之前可先挂失。',
    'The old card’s money goes to that account, which has a member, a PIN or a second card from the store. ' +
      'Compare its owner with the old system’s, and block its cards until you know.',
  ],
  too_many_blocks: [
    '此后的挂失只在该店生效。请致电门店；确属丢失的请在总部挂失。',
    'Further blocks apply only in that store. Call the store, and block the cards here if they are lost.',
  ],
  transfer_overpaid: [
    '转入方退款后，转出方又办理或撤销了退款，赠送金可能被兑现，最多为所示金额。请核对双方的明细，通过调整余额扣回，或联系转出方退还。',
    'After the receiver’s refund, the giver got or cancelled a refund too. Up to this amount of bonus has become ' +
      'money. Check both accounts, and deduct it with a balance adjustment, or ask the giver for it.',
  ],
  value_after_closing: [
    '请从账户的交易明细查明来源并联系顾客，再办理一次退卡销户。款项退清后，此异常自动关闭。',
    'Find the order in the account’s transactions, contact the customer, and close the account again. ' +
      'The exception ends when nothing is left.',
  ],
  paid_in_after_back: [
    '请再执行一次 import back，把差额补录到旧系统。',
    'Run import back again, and enter the difference in the old system.',
  ],
  taken_over_twice: TAKE_OFF,
  granted_twice: [
    '如有“待扣回”的数额，总部会在持有余额的门店联网后自动从卡内扣回，无须手工调整。未能追回的部分由连锁企业承担，请告知财务。',
    'If this shows an amount to take back, HQ takes it from the card by itself when the stores that hold the ' +
      'balance are online. What does not come back is the chain’s loss: notify finance.',
  ],
  transferred_twice: [
    '次卡归后一位接收人所有。请告知该会员，并向转出人核实。',
    'The later receiver keeps the package. Tell this member, and ask the giver who should have it.',
  ],
  pins_guessed: ['请致电门店核实，主机可能被盗。', 'Call the store: its host may be stolen.'],
  dated_ahead: [
    '流水已记在到达当天。请校准门店主机的时钟。',
    'They were posted on the day they arrived. Have the host’s clock corrected.',
  ],
  booked_not_paid: [
    '请在“支付记录”中查看这笔收款的最新状态。如果确实没有收到钱，请门店向顾客补收。',
    'Look up its present state under Payments. If the money has not arrived, have the store ask the customer for it.',
  ],
  order_limit_reached: [
    '该店今天不再接受线上订单。如果订单都是真实的，请在“额度”中调高该店的线上订单额度；否则请先核对支付账单。',
    'The store takes no more online orders today. If its orders are real, raise its limit under Quotas. ' +
      'Otherwise compare them with the bill first.',
  ],
  payment_left: [
    '请向门店核实顾客是否拿到了商品。如果没有，请在“支付记录”中撤销这笔收款，之后此异常会自动关闭。',
    'Ask the store whether the customer has got the goods. If not, void the payment under Payments. ' +
      'This exception then closes automatically.',
  ],
  used_payment_voided: [
    '这笔钱没有退回。主机可能从备份恢复过。请向门店核实：如果顾客又付了一次，请对这张小票退款。',
    'Nothing was refunded. The host may have been restored from a backup. ' +
      'Ask the store: if the customer has paid again, refund this receipt.',
  ],
  notice_changed: [
    '修改已生效，未经审批。编号或内容有误时，会员收不到应有的通知。请到服务商处核对，并查看此后的发送记录和该用户的操作。',
    'The change is in force without approval. With a wrong code or text, members miss this notice. ' +
      'Compare it with the provider’s template, and check the messages and this user’s actions since then.',
  ],
  day_not_closed: [
    '请提醒门店日结，之后此异常会自动关闭。',
    'Ask the store to close the day. This exception then closes automatically.',
  ],
  booking_stopped: [
    '请运维人员查看 trib-hq 日志中的 quarantine_refused。',
    'Ask the sysadmin to look for quarantine_refused in the log of trib-hq.',
  ],
  books_restored: [
    '交易和余额已自动补回，所列内容则只有备份中的部分。请询问各位用户在备份之后做过哪些操作，并重新办理。' +
      '顾客退款不要重复付款：暂缓的每一笔都可能已经付过。',
    'Transactions and balances have come back. The listed things are as in the backup: ' +
      'ask the users what they had done since, and repeat it. But pay no refund again: a held one may have been paid.',
  ],
  phone_removed: [
    '该会员在备份之后换过手机号。新号码已丢失，旧号码也已删除，以免被他人使用。请向门店核实会员本人，再为其登记手机号。',
    'The member has changed the number since the backup. The new one is lost, and the old one was removed, because ' +
      'it may be somebody else’s. Have the store identify the member, and enter the number.',
  ],
  left_on_host: [
    '这是总部最后得知的情况。既不在新主机上、也不在交易记录中的离线收单不会再扣款，请凭小票联系顾客。' +
      '未交班的班次请对照“交班”中的应有现金，手工清点钱箱。',
    'This is what HQ knew last. A queued order that is neither on the new host nor among the transactions will not ' +
      'be charged: contact that customer. For an open shift, count the drawer by hand, and compare it under Shifts.',
  ],
  proposal_forged: [
    '总部已将其作废，没有执行。如果刚恢复过数据库，请核对该事项是否已办理；否则请查明谁能写入数据库。',
    'HQ has cancelled it, and has not carried it out. After a restore, check whether it was done earlier. ' +
      'Otherwise find out who can write to the database.',
  ],
  audit_log_cut: [
    '恢复数据库之后出现属于正常。否则是有人删除了记录，请立即告知审计人员。丢失的记录仍可在 trib-hq 的系统日志中查到。',
    'This is expected after a database restore. Otherwise somebody has deleted them: notify your auditor at once. ' +
      'The system log of trib-hq still has the lost rows.',
  ],
  credentials_left: [
    '该用户可能仍能借此读取数据。请在“系统对接”中更换这些订阅方、核实 Webhook 地址并更换密钥，并向门店核实前台设备。',
    'The user may still read data through them. Under Integrations, replace these readers, check the webhooks’ ' +
      'addresses and rotate their secrets. Ask the stores whether they have these devices.',
  ],
  machine_restored: [
    '总部主机已从备份恢复，或在回滚到快照后继续使用，未经审批。该机器上的门店在备份或快照之后的交易已丢失，请对照小票和支付渠道账单补录。',
    'HQ’s machine was restored, or has gone on from a snapshot, without approval. What its own stores did after the ' +
      'backup or snapshot is lost: enter it again from receipts and the gateways’ bills.',
  ],
  parser_killed: [
    '读取该文件的程序试图越权操作，已被终止，没有接触到密钥，也没有改动数据。请查明文件来源，不要用其他程序打开，并请运维人员安装系统安全更新。',
    'The program that read this file tried something forbidden, and was ended. It got no key and changed nothing. ' +
      'Find out where the file came from, open it with no other program, and have security updates installed.',
  ],
  user_recovered: [
    '这次重置未经审批。请向该用户核实，邀请码是否由本人申请并使用。',
    'This reset had no approval. Ask the user whether they wanted it, and whether they got the invitation.',
  ],
  users_differ: [
    '这些改动没有生效，总部已写回自己保存的用户。如果最近没有恢复过数据库，请查明是谁改动了数据库。',
    'The differences had no effect, and HQ has written its own users back. ' +
      'Unless the database was just restored, find out who changed it.',
  ],
  period_changed: ['请核对该月已发出的结算单。', 'Check the statements that were sent for that month.'],
  fork: RELAY,
  tampered: RELAY,
  bad_signature: RELAY,
  relay_misbehaves: RELAY,
  down_stalled: RELAY,
  wants_flood: HOST,
  want_replayed: HOST,
  grants_not_taken: HOST,
  recalls_ignored: HOST,
}

export function title({ kind, reason }) {
  const words = word('exception', kind)
  return kind === 'quota_exceeded' && reason ? words + t('：', ': ') + word('quota', reason) : words
}

export const story = ({ kind, reason }) =>
  [
    kind === 'quarantined' && codesOf('quarantine_reason').includes(reason) && word('quarantine_reason', reason),
    ADVICE[kind] ? t(...ADVICE[kind]) : t('请把此异常告知运维人员。', 'Report this exception to your sysadmin.'),
  ]
    .filter(Boolean)
    .join(t('', ' '))

const fen = text => (/^-?\d+$/.test(text) ? money(Number(text)) : text)
const issuers = text =>
  JSON.parse(text)
    .map(({ store, granted }) => `${storeName(store)}: ${money(granted)}`)
    .join(t('；', '; ')) || '—'
const yesOrNo = text => (String(text) === 'true' ? t('是', 'yes') : t('否', 'no'))
const time = text => (Number.isNaN(Date.parse(text)) ? text : local(text))
const ofQuota = (text, evidence) => inUnit(Number(text), evidence.find(({ name }) => name === 'unit')?.value)

const unread = text =>
  text
    .split(' ')
    .map(code => word('unread_data', codesOf('unread_data').includes(code) ? code : 'other'))
    .join(t('、', ', '))

const lost = text =>
  text
    .split(' ')
    .map(code => word('lost_subject', code))
    .join(t('；', '; '))

/* One channel's part of a template. trib-crm reports it, so it may be no JSON. */
function notice(json) {
  try {
    const { template, subject, text, data, subscription } = JSON.parse(json)
    const fields = Object.entries(data ?? {}).map(pair => pair.join('='))
    const kind = subscription && word('wechat_message', 'subscription')
    return [template, kind, subject, text, ...fields].filter(Boolean).join(' · ')
  } catch {
    return json
  }
}

/* How the values of the evidence are written, unless they are plain text. */
const FORMATS = {
  has_lost_entries: yesOrNo,
  is_end_unknown: yesOrNo,
  unread,
  lost,
  last_booking: time,
  queued_amount: fen,
  reported_at: time,
  notice: id => (codesOf('example_template').includes(id) ? word('example_template', id) : id),
  sent_by: code => word('message_channel', code),
  parsed_file: code => word('parsed_file', code),
  old_notice: notice,
  changed_notice: notice,
  reason: code => word('quarantine_reason', code),
  detail: reasonInWords,
  amount: fen,
  paid: fen,
  cause: code => word('refund_cause', code),
  tender: code => word('tender', code),
  principal: fen,
  bonus: fen,
  value: fen,
  refunded: fen,
  refunded_to_payer: fen,
  came_back: fen,
  principal_due: fen,
  bonus_due: fen,
  overpaid: fen,
  underpaid: fen,
  granted: fen,
  away_limit: fen,
  issuers,
  quota: code => word('quota', code),
  limit: ofQuota,
  used: ofQuota,
  highest_used: ofQuota,
  store: storeName,
  at: time,
  opened_in: storeName,
  home_store: storeName,
  linked_in: storeName,
  with_member: yesOrNo,
  with_pin: yesOrNo,
  blocked_at: time,
  enrolled_at: time,
  saved_at: time,
  last_call_at: time,
  offline_since: time,
}

/* [name, value] in words. What we have no words for is shown as it came. */
function fact({ name, value }, evidence) {
  const show = FORMATS[name] ?? String
  return [word('evidence', name), value == null ? '—' : show(value, evidence)]
}

/* An exception's evidence in words. A quota's unit shows in its amounts. */
export const evidenceInWords = evidence =>
  evidence.filter(({ name }) => name !== 'unit').map(item => fact(item, evidence))
