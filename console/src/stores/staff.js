// The Staff screen: one store's employees, their rights at the counter, and the forms that change them.
import { ElButton, html } from '../libraries.js'
import { t, wordOptions } from '../language.js'
import { get, load } from '../api.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { allStores, withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { submitChange, unfinishedProposals, whenPermitted } from '../parts/permits.js'
import { Proposals } from '../parts/proposal.js'
import { reasonInWords } from '../parts/reasons.js'
import { staffRightsInWords } from '../parts/roles.js'
import { actionsColumn } from '../parts/row-actions.js'
import { StorePicker } from '../parts/store-picker.js'
import { go, route } from '../route.js'
import { may } from '../session.js'

const nameOf = employee => `${employee.staff} ${employee.name}`
const pathOf = (employee, verb) => `/stores/${employee.store}/staff/${employee.staff}/${verb}`
const titled = (zh, en, employee) => () => t(`${zh}：`, `${en}: `) + nameOf(employee)

const fieldsOf = employee => [
  { name: 'name', label: () => t('姓名', 'Name'), isRequired: true, isVerbatim: true, value: employee?.name },
  {
    name: 'rights',
    label: () => t('权限', 'Rights'),
    isMultiple: true,
    options: wordOptions('staff_right'),
    value: employee?.rights ?? ['sell'],
  },
]

/* `former` is a disabled employee who comes back, or undefined. */
const add = (store, reload, former) =>
  openForm({
    isRoutine: true,
    title: () => t('添加员工', 'Add employee'),
    effect: () =>
      t(
        '新员工还没有密码。店长凭店长码设置；其他员工由店长在收银端协助设置。',
        'The employee has no PIN yet. A manager gets one by a code, and lets the others choose theirs at the counter.',
      ) + (may('approve') ? '' : t('总部批准后生效。', ' It takes effect after HQ approves it.')),
    fields: [
      { name: 'staff', label: () => t('工号', 'Staff number'), isRequired: true, value: former?.staff },
      ...fieldsOf(former),
    ],
    submit(values) {
      if (!/^\d{1,12}$/.test(values.staff))
        throw mistake('工号为 1 至 12 位数字。', 'A staff number has 1 to 12 digits.')
      const isProposed = mistake(
        `工号 ${values.staff} 已在等待审批。`,
        `Number ${values.staff} is awaiting approval already.`,
      )
      return submitChange(`/stores/${store}/staff`, values, reload).catch(error =>
        Promise.reject(error.code === 'already_proposed' ? isProposed : error),
      )
    },
  })

const edit = (employee, reload) =>
  openForm({
    isRoutine: true,
    title: titled('修改员工', 'Change employee', employee),
    effect: () =>
      t(
        '获得店长权限后，原密码失效，须凭店长码重新设置。',
        'An employee who gains Manage loses their PIN, and needs a code.',
      ),
    fields: fieldsOf(employee),
    submit: values => submitChange(pathOf(employee, 'settings'), values, reload),
  })

const disable = (employee, reload) =>
  openForm({
    isRoutine: true,
    title: titled('停用员工', 'Disable employee', employee),
    effect: () =>
      t(
        '其登录随即失效；离线门店在恢复联网后生效。',
        'Their session ends. An offline store applies this when it is online again.',
      ),
    submit: values => submitChange(pathOf(employee, 'disable'), values, reload),
  })

const issueCode = (employee, reload) =>
  openForm({
    title: titled('生成店长码', 'Manager’s code', employee),
    effect: () =>
      t('店长凭此码配对浏览器并设置密码。', 'With this code the manager pairs a browser and sets a PIN.') +
      whenPermitted(),
    submit: values => submitChange(pathOf(employee, 'code'), values, reload),
  })

function actionsOf(employee, reload) {
  if (employee.state === 'disabled')
    return [[t('重新启用', 'Enable again'), () => add(employee.store, reload, employee)]]
  if (!may('approve')) return []
  return [
    [t('修改', 'Change'), () => edit(employee, reload)],
    employee.rights.includes('manage') && [t('店长码', 'Code'), () => issueCode(employee, reload)],
    [t('停用', 'Disable'), () => disable(employee, reload)],
  ]
}

/* [mark, words, why] of an employee, or of a proposed one. */
function statusOf({ state, why, decided_reason: reason }) {
  if (state === 'enabled') return ['active', t('在职', 'Active')]
  if (state === 'disabled') return ['disabled', t('已停用', 'Disabled')]
  if (state === 'waiting' || (state === 'approved' && !why)) return ['proposed', t('待审批', 'Awaiting approval')]
  if (state === 'rejected') return ['blocked', t('已驳回', 'Rejected'), reason]
  return ['blocked', t('未添加', 'Not added'), why && reasonInWords(why)]
}

function Status({ of }) {
  const [mark, words, why] = statusOf(of)
  return [html`<${State} of=${mark} as=${words} />`, why && html`<small>${why}</small>`]
}

const columnsOf = reload => [
  { title: t('工号', 'Staff number'), kind: 'text', value: row => row.staff },
  { title: t('姓名', 'Name'), kind: 'text', value: row => row.name },
  { title: t('权限', 'Rights'), kind: 'text', value: row => staffRightsInWords(row.rights) },
  {
    title: t('状态', 'Status'),
    kind: 'text',
    value: row => statusOf(row)[1],
    show: row => html`<${Status} of=${row} />`,
  },
  ...(may('add_staff') ? [actionsColumn(nameOf, row => (row.id ? [] : actionsOf(row, reload)))] : []),
]

/* Without a code in the address, it is the user's first store. The proposals are those of all stores. */
async function readStaff(code, options) {
  const proposals = await withNames(may('propose') ? unfinishedProposals(['staff', 'employee'], options) : [], options)
  const store = code ?? allStores().find(one => one !== 'ONLINE')
  const list = store ? await get(`/stores/${encodeURIComponent(store)}/staff`, options) : { items: [], proposed: [] }
  return { ...list, store, proposals }
}

const List = {
  props: ['code'],
  setup(props) {
    const state = load(options => readStaff(props.code, options))
    const choose = store => go('/staff', { store })

    const actions = ({ store }) =>
      store && [
        html`<${StorePicker} label=${t('门店', 'Store')} value=${store} except="ONLINE" choose=${choose} />`,
        may('add_staff') &&
          html`<${ElButton} type="primary" onClick=${() => add(store, state.reload)}>
            ${t('添加员工', 'Add employee')}
          <//>`,
      ]
    const empty = store =>
      store ? t('暂无员工。', 'No employees yet.') : t('请先在“门店”中添加门店。', 'First add a store under Stores.')
    const content = ({ store, items, proposed, proposals }) => html`
      <${Proposals} items=${proposals} reload=${state.reload} />
      <section class="card wrapping staff">
        <${DataTable}
          id=${row => `${row.staff} ${row.id}`}
          rows=${[...items, ...proposed]}
          columns=${columnsOf(state.reload)}
          empty=${empty(store)}
        />
      </section>
    `
    return () => html`<${Page} title=${t('员工', 'Staff')} of=${state}>${{ actions, default: content }}<//>`
  },
}

export const Staff = () => html`<${List} key=${route.query.store ?? ''} code=${route.query.store} />`
