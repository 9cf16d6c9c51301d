// Describes the rows of the audit log in words. A row has its call as a method and a path.
import { codesOf, t, word } from '../language.js'
import { money } from '../format.js'
import { isAdmin, may } from '../session.js'
import { entityName, regionName, storeName } from './names.js'
import { amounts } from './proposal.js'
import { describeQuotaChange } from './quota-words.js'
import { roleInWords } from './roles.js'

/* Only owners, operations and auditors have all these rights. They may also list the users. */
export const mayReadLog = () => isAdmin() || ['books', 'stores', 'exceptions', 'cards', 'rules'].every(may)

export function outcome({ status }) {
  if (status === null) return t('未完成', 'Not finished')
  if (status === 202) return t('已申请', 'Proposed')
  if (status < 300) return t('已执行', 'Done')
  return status < 500 ? t('被拒绝', 'Refused') : t('出错', 'Failed')
}

/* A read without `x-title` is in the log only if it was refused. It is named by the first part of its path. */
const TOPICS = [
  [/^(today|stores|regions|limits|quotas|fleet)$/, '查看门店', 'View stores'],
  [
    /^(days|merchants|bill.*|till-lists|expense.*|periods|liability|custody|vat-rates|settlements|books|journal)$/,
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

/* In the codes of the kind `call`, a star stands for an argument of the path. */
export function callInWords({ call }) {
  const parts = partsOf(call)
  const fits = pattern => pattern.length === parts.length && pattern.every((part, i) => [parts[i], '*'].includes(part))
  const known = codesOf('call').find(pattern => fits(partsOf(pattern)))
  if (known) return word('call', known)
  const topic = TOPICS.find(([names]) => names.test(parts[0].replace('GET ', '')))
  return topic ? t(topic[1], topic[2]) : word('log_event', call)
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
  'alert-recipients': name => name,
  regions: regionName,
  proposals: id => t(`申请 ${id}`, `Proposal ${id}`),
  exceptions: id => t(`异常 ${id}`, `Exception ${id}`),
  bills: id => t(`账单 ${id}`, `Bill ${id}`),
  'bill-items': id => t(`账单差异 ${id}`, `Bill item ${id}`),
  custody: quarter => quarter,
}

const PROPOSED = { period: month => t(`${month} 月结`, `Close month ${month}`), exception: SUBJECTS.exceptions }

/* The log has one row of expenses in full, and of a list its months. */
function expensesInWords({ rows: [row] = [], periods = [], changed_count: n }) {
  if (!row) return [...periods, t(`${n} 行有变动`, `rows changed: ${n}`)]
  return [
    row.period,
    storeName(row.store),
    word('expense_category', row.expense_category),
    row.amount != null && money(row.amount),
    row.budget_amount != null && t('预算 ', 'budget ') + money(row.budget_amount),
  ]
}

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
    !asked.role && entityName(asked.entity),
    topic === 'vat-rates' && asked.period && `${asked.period}: ${asked.vat_percent}%`,
    ...(topic === 'expenses' && request ? expensesInWords(request) : []),
    asked.phone,
    asked.home && t('承接门店：', 'cards go to ') + storeName(asked.home),
    asked.stolen && t('被盗', 'stolen'),
    amounts(asked),
  ]
    .filter((text, i, all) => text && all.indexOf(text) === i)
    .join(' · ')
}
