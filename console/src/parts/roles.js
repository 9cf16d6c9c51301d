// The roles that a user can have, and what each may do.
import { t, word } from '../language.js'
import { entityName, regionName, storeName } from './names.js'

export const ROLES = {
  finance: () =>
    t(
      '查看账目、门店、异常和会员，可提交申请。',
      'Sees the books, stores, exceptions and members, and makes proposals.',
    ),
  operations: () => t('拥有除用户管理外的全部权限，可以审批。', 'Does everything but manage users, and approves.'),
  rule_author: () => t('编写优惠规则，并申请发布。', 'Writes offers, and proposes them.'),
  support: () =>
    t('查找会员，办理挂失、补卡等业务，可查看优惠。', 'Finds members, changes their cards, and reads the offers.'),
  regional_manager: () =>
    t(
      '只能查看所负责区域的门店，可申请添加员工。',
      'Sees only the stores of their own regions, and proposes employees.',
    ),
  store_manager: () =>
    t('只能查看所负责的门店，可申请添加员工。', 'Sees only their own stores, and proposes employees.'),
  franchisee: () =>
    t(
      '只能查看本法人主体现有和今后新增的门店，以及本主体的结算单，可申请添加员工。',
      'Sees only the present and future stores of one legal entity, and its settlement statement. Proposes employees.',
    ),
  auditor: () => t('可查看全部数据，不能更改。', 'Sees everything, and changes nothing.'),
  owner: () => t('拥有全部权限，可以审批和管理用户。', 'Does everything, approves, and manages users.'),
}

export const capitalized = text => text.replace(/^./, first => first.toUpperCase())

/* The role of a user or a proposal, with its scope. The role is in lower case. */
export function roleInWords({ role, regions, store_codes: codes, entity }) {
  const name = word('role', role).toLowerCase()
  const places = regions?.map(region => regionName(region)) ?? codes?.map(storeName) ?? [entityName(entity)]
  const where = places.join(t('、', ', '))
  return where ? t(`${name}（${where}）`, `${name} (${where})`) : name
}

/* An employee's rights at the counter. */
export const staffRightsInWords = rights =>
  rights.map(right => word('staff_right', right)).join(t('、', ', ')) || t('无权限', 'No rights')
