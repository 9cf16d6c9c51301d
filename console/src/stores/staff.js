// A store's employees, in its details: their rights at the counter, and the forms that change them.
import { ElButton, html, watch } from '../libraries.js'
import { t, word, wordOptions } from '../language.js'
import { load } from '../api.js'
import { mistake, openForm } from '../parts/form.js'
import { Part } from '../parts/part.js'
import { submitChange, whenPermitted } from '../parts/permits.js'
import { actionsColumn } from '../parts/row-actions.js'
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
    title: () => t('添加员工', 'Add employee'),
    effect: () =>
      t(
        '新员工还没有密码。店长凭店长码设置；其他员工由店长在收银端协助设置。',
        'The employee has no PIN yet. A manager gets one by a code, and lets the others choose theirs at the counter.',
      ),
    fields: [
      { name: 'staff', label: () => t('工号', 'Staff number'), isRequired: true, value: former?.staff },
      ...fieldsOf(former),
    ],
    submit(values) {
      if (!/^\d{1,12}$/.test(values.staff))
        throw mistake('工号为 1 至 12 位数字。', 'A staff number has 1 to 12 digits.')
      return submitChange(`/stores/${store}/staff`, values, reload)
    },
  })

const edit = (employee, reload) =>
  openForm({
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
  return [
    [t('修改', 'Change'), () => edit(employee, reload)],
    employee.rights.includes('manage') && [t('店长码', 'Code'), () => issueCode(employee, reload)],
    [t('停用', 'Disable'), () => disable(employee, reload)],
  ]
}

function rightsInWords({ state, rights }) {
  if (state === 'disabled') return t('已停用', 'Disabled')
  return rights.map(right => word('staff_right', right)).join(t('、', ', ')) || t('无权限', 'No rights')
}

const Employee = ({ employee, reload }) => html`<li class="choice">
  <div>
    <b>${nameOf(employee)}</b>
    <p>${rightsInWords(employee)}</p>
    ${may('approve') && actionsColumn(nameOf, row => actionsOf(row, reload)).show(employee)}
  </div>
</li>`

/* `store` is a row of the list of stores. onChange() is called after each change or proposal. */
export const Staff = {
  props: ['store', 'onChange'],
  setup(props) {
    const state = load(`/stores/${props.store.store}/staff`)
    const reload = () => Promise.all([state.reload(), props.onChange?.()])
    watch(() => props.store, state.reload)

    return () =>
      html`<${Part} of=${state}>
        ${{
          default: ({ items }) => html`<h3>${t('员工', 'Staff')}</h3>
            <ul class="staff">
              ${items.map(row => html`<${Employee} key=${row.staff} employee=${row} reload=${reload} />`)}
            </ul>
            ${items.length === 0 && html`<p class="hint">${t('暂无员工。', 'No employees yet.')}</p>`}
            ${
              may('approve') &&
              html`<${ElButton} onClick=${() => add(props.store.store, reload)}>${t('添加员工', 'Add employee')}<//>`
            }`,
        }}
      <//>`
  },
}
