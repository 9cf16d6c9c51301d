// Translates the server's reasons for a refusal. The server gives them in English, in an error's `detail` or an
// outcome's `why`. The table has the sentences that users see on the pages. A test checks that the server's source
// still contains each of them.
import { said, t } from '../language.js'

const CHINESE = {
  'the account has less than that': '账户余额不足',
  'an offline store holds it; propose it again later': '余额在离线的门店，请稍后重新申请',
  'HQ has no numbers left for new lots; run tribctl doctor': '总部的批次编号已用完，请运行 tribctl doctor',
  'it lies in too many lots; adjust it in smaller steps': '涉及的批次过多，请分几次调整',
  'its money has gone back to the old system': '余额已转回旧系统',
  'the books of this account are being recovered': '该账户的账目正在恢复',
  'the check digit does not fit: the number has a typing error': '校验位不符，卡号输入有误',
  'the card was replaced by another one': '这张卡已补办新卡',
  'an account has at most 100 cards': '一个账户最多有 100 张卡',
  'other rules were published meanwhile': '期间已发布了其他规则',
  'this time is over in all stores': '所有门店都已过了生效时间',
  'its proposer was disabled': '申请人已被停用',
  'it was written or changed directly in the database': '该申请是在数据库中直接写入或改动的',
  'the upgrade was stopped meanwhile': '期间升级已被停止',
  'the ring has more hosts than were proposed': '该批次的主机比申请时多',
  'another host was deactivated meanwhile': '期间又有主机被停用',
  'a part of the top-up is stranded, or another store holds it': '这笔充值有一部分还在已停用的主机中，或在其他门店',
  'nothing of the top-up is left': '这笔充值已没有余额',
  'some uses are stranded: release them, and propose it again': '部分次数冻结在已停用的主机中，请先释放，再重新申请',
  'an offline store holds some uses: propose it again later': '部分次数在离线的门店，请稍后重新申请',
  'the lot has changed meanwhile: propose it again': '这笔充值的余额刚有变动，请重新申请',
  'it takes more than the store holds, or does not fit the terms of its lot':
    '扣款超过了该店持有的余额，或与所用批次的条件不符',
  'the top-up is above the top_up_max of its rules and account type': '充值金额超过了该卡种的单笔上限（top_up_max）',
  'the top-up names a type that its account does not have': '充值流水所写的卡种与账户不符',
  'its account is unknown, or does not have these points': '账户不存在，或积分不足',
  'what it refunds or undoes is unknown, elsewhere or used up': '要退款或撤销的交易不存在、在其他门店，或已退完',
  'its store has used up the quota added_pins': '该店重复开卡时加设密码的卡数已达限额（added_pins）',
  'its host was revoked before it arrived': '流水到达之前，主机已被吊销',
  'an earlier entry is in quarantine': '有更早的流水在隔离中',
  'it comes before an entry that was to be decided': '它排在本次要处理的流水之前',
  'the journal does not have this entry': '总部没有收到这条流水',
}

/* Any other sentence is about the program or the database, and the sysadmin needs it as it came. */
export const reasonInWords = english => t(CHINESE[english] ?? `请把这条技术信息转告运维人员：${english}`, english)

/* An error of the API. Its `message` is the same for all of its code, so a `detail` that we know says more. */
export const errorInWords = ({ message, detail }) =>
  CHINESE[detail] ? t(CHINESE[detail] + '。', `${detail[0].toUpperCase()}${detail.slice(1)}.`) : said(message)
