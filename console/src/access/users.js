// The Users screen. An owner or the administrator adds, resets and disables users here, and changes their roles.
// Operations and auditors see the list, and approvers decide the proposals.
import { ElButton, html } from '../libraries.js'
import { t } from '../language.js'
import { get, load } from '../api.js'
import { local, moment } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { State, markName } from '../parts/marks.js'
import { allRegions, entityName, regionName, withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { submitChange, unfinishedProposals, userPath, whenPermitted } from '../parts/permits.js'
import { Proposals } from '../parts/proposal.js'
import { ROLES, capitalized, roleInWords } from '../parts/roles.js'
import { actionsColumn } from '../parts/row-actions.js'
import { isAdmin, may, resume, user } from '../session.js'

const NAME_MAX = 64 // bytes, as at the server

const approvalNote = () => whenPermitted(user.value.users_need_approval)

const secondApproverNote = role =>
  ['operations', 'owner'].includes(role) && !isAdmin() && !user.value.has_approver
    ? t(
        '此后您的重要操作都须由他人审批，包括添加用户，因此请先添加其他同事。',
        ' From then on your important changes need approval, also new users. So add the other colleagues first.',
      )
    : ''

const roleFields = (entities, present = {}) => [
  {
    name: 'role',
    label: () => t('角色', 'Role'),
    isRequired: true,
    value: present.role in ROLES ? present.role : '',
    options: [
      ['', () => t('请选择', 'Choose…')],
      ...Object.keys(ROLES).map(role => [role, () => capitalized(roleInWords({ role }))]),
    ],
    hint: ({ role }) => (ROLES[role]?.() ?? '') + secondApproverNote(role),
  },
  {
    name: 'regions',
    label: () => t('负责的区域', 'Regions'),
    isShown: ({ role }) => role === 'regional_manager',
    isRequired: true,
    isMultiple: true,
    value: present.regions,
    options: allRegions().map(region => [region, () => regionName(region)]),
  },
  {
    name: 'store_codes',
    label: () => t('负责的门店', 'Stores'),
    isShown: ({ role }) => role === 'store_manager',
    isRequired: true,
    isStore: true,
    isMultiple: true,
    value: present.store_codes,
  },
  {
    name: 'entity',
    label: () => t('法人主体', 'Legal entity'),
    isShown: ({ role }) => role === 'franchisee',
    isRequired: true,
    value: present.entity,
    options: [['', () => t('请选择', 'Choose…')], ...entities.map(entity => [entity, () => entityName(entity)])],
  },
]

const add = (entities, reload) =>
  openForm({
    title: () => t('添加用户', 'Add user'),
    effect: () =>
      t(
        '您将获得一个邀请链接，本人打开它自行设置密码。',
        'You get an invitation, with which the user chooses a password.',
      ) + approvalNote(),
    fields: [{ name: 'name', label: () => t('用户名', 'User name'), isRequired: true }, ...roleFields(entities)],
    submit(values) {
      if (/[ ()]/.test(values.name) || new TextEncoder().encode(values.name).length > NAME_MAX)
        throw mistake(
          '用户名不能含空格或括号，最多 21 个汉字或 64 个字母。',
          'A user name has at most 64 letters, and no spaces or brackets.',
        )
      return submitChange('/users', values, reload)
    },
  })

const isDisabled = row => row.state === 'disabled'

const ROLE_CHANGE = {
  verb: 'role',
  label: () => t('更改角色', 'Change role'),
  effect: () => t('新角色会取代现在的角色。', 'The new role replaces the present one.') + approvalNote(),
  fields: roleFields,
}
const ENABLING = {
  verb: 'role',
  label: () => t('重新启用', 'Enable'),
  effect: () => t('您将获得一个新的邀请链接。', 'You get a new invitation for this user.') + approvalNote(),
  fields: roleFields,
}
const RESET = {
  verb: 'reset',
  label: () => t('重置登录', 'Reset sign-in'),
  effect: () =>
    t(
      '该用户的密码、动态码和令牌将失效，您将获得一个新的邀请链接。',
      'The user’s password, two-step verification and token end, and you get a new invitation.',
    ) + approvalNote(),
}
const DISABLING = {
  verb: 'disable',
  label: () => t('停用', 'Disable'),
  effect: () =>
    t(
      '立即生效，无须审批。该用户的密码、令牌和登录随即失效，未完成的申请会被撤回。',
      'This takes effect now, without approval. The user’s password, token and sessions end, ' +
        'and their open proposals are withdrawn.',
    ),
}

function changesOf(row) {
  if (row.name === user.value.name) return []
  return isDisabled(row) ? [ENABLING] : [ROLE_CHANGE, RESET, DISABLING]
}

const change = ({ verb, label, effect, fields }, row, entities, reload) =>
  openForm({
    title: () => `${label()}${t('：', ': ')}${row.name}`,
    effect,
    fields: fields?.(entities, row),
    submit: values => submitChange(userPath(row.name, verb), values, reload),
  })

/* [a state of marks.js, its word, a remark] */
function status(row, now) {
  const isValid = ends => Date.parse(ends) > Date.parse(now)
  if (isDisabled(row)) return ['disabled', markName('disabled')]
  if (row.has_password) return ['active', markName('active')]
  if (isValid(row.invitation_ends))
    return ['invited', markName('invited'), t('有效期至 ', 'until ') + moment(row.invitation_ends)]
  if (isValid(row.token_ends)) return ['active', t('仅有令牌', 'Token only')]
  return ['warning', t('无法登录', 'Cannot sign in'), t('请重置登录', 'Reset the sign-in')]
}

const roleOf = row => capitalized(roleInWords(row))

const columns = (now, entities, reload) =>
  [
    {
      title: t('用户', 'User'),
      kind: 'text',
      value: row => row.name,
      show: row => [row.name, html`<small class="phone-only">${roleOf(row)}</small>`],
    },
    { title: t('角色', 'Role'), kind: 'text', minor: true, value: roleOf },
    {
      title: t('状态', 'Status'),
      kind: 'text',
      value: row => status(row, now)[1],
      show(row) {
        const [state, words, remark] = status(row, now)
        return [html`<${State} of=${state} as=${words} />`, remark && html`<small>${remark}</small>`]
      },
    },
    {
      title: t('动态码', 'Two-step'),
      kind: 'text',
      minor: true,
      value: row => (row.has_totp ? t('已启用', 'On') : t('未启用', 'Off')),
    },
    {
      title: t('令牌有效期至', 'Token until'),
      kind: 'text',
      minor: true,
      value: row => (row.token_ends ? local(row.token_ends).slice(0, 10) : ''),
    },
    may('users') &&
      actionsColumn(
        row => row.name,
        row => changesOf(row).map(what => [what.label(), () => change(what, row, entities, reload)]),
      ),
  ].filter(Boolean)

async function read(options) {
  const [users, proposals, { entities }] = await Promise.all([
    get('/users', options),
    unfinishedProposals(['user'], options),
    get('/store-names?with=entities&limit=1', options),
  ])
  return { ...users, proposals, entities }
}

export const Users = {
  setup() {
    const state = load(options => withNames(read(options), options))
    // The chain's first approver changes what needs approval.
    const reload = () => Promise.all([state.reload(), resume()])

    return () =>
      html`<${Page} title=${t('用户', 'Users')} of=${state}>
        ${{
          actions: ({ entities }) =>
            may('users') &&
            html`<${ElButton} type="primary" onClick=${() => add(entities, reload)}>${t('添加用户', 'Add user')}<//>`,
          default: ({ items, proposals, entities, as_of: now }) => html`
            <${Proposals} items=${proposals} reload=${reload} />
            <section class="card wrapping">
              ${
                !may('users') &&
                html`<p class="hint">
                  ${t('只有负责人和管理员可以管理用户。', 'Only an owner or the administrator manages users.')}
                </p>`
              }
              <${DataTable}
                id=${row => row.name}
                rows=${items}
                columns=${columns(now, entities, reload)}
                file="users"
                empty=${t('暂无用户。请先添加一位负责人。', 'No users yet. Begin with an owner.')}
              />
            </section>
          `,
        }}
      <//>`
  },
}
