// The devices that may use a store's reception page 门店前台.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { get, load } from '../api.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { userName } from '../parts/names.js'
import { Part } from '../parts/part.js'
import { submitChange, whenApproved } from '../parts/permits.js'
import { actionsColumn } from '../parts/row-actions.js'
import { may } from '../session.js'
import { MINOR, change, column, openCrmForm, section } from '../parts/crm.js'

const storePath = store => `/crm/receptions/${encodeURIComponent(store)}`

const pair = (store, reload) =>
  openForm({
    title: () => t('配对前台设备', 'Pair a device'),
    effect: () =>
      t(
        '该设备可以查看本店的预约、回访和工单，以及这些会员的手机号。',
        'The device can see this store’s appointments, follow-ups and tickets, and these members’ numbers.',
      ) + whenApproved(),
    fields: [
      {
        name: 'name',
        label: () => t('名称', 'Name'),
        hint: () => t('如“前台平板”，不含空格。', 'Such as front-desk, without spaces.'),
        isRequired: true,
      },
    ],
    submit: values => submitChange(storePath(store), values, reload),
  })

const revoke = ({ store, name }, reload) =>
  openCrmForm({
    title: () => t(`吊销设备 ${name}`, `Revoke the device ${name}`),
    effect: () => t('该设备将立即无法使用前台页面。', 'The device loses the reception page at once.'),
    submit: () => change(`${storePath(store)}/${encodeURIComponent(name)}/revoke`, {}, reload),
  })

export const Receptions = {
  props: ['store'],
  setup({ store }) {
    const state = load(options => get('/crm/receptions?' + new URLSearchParams({ store }), options))
    const actions = row => [[t('吊销', 'Revoke'), () => revoke(row, state.reload)]]
    const lastUse = row => (row.state === 'paired' ? row.used_on : t('待配对', 'Not paired yet'))
    const table = ({ items }) =>
      html`<${DataTable}
        id=${row => row.name}
        rows=${items}
        columns=${[
          column(t('名称', 'Name'), 'text', row => row.name),
          column(t('最近使用', 'Last used'), 'text', lastUse),
          column(t('添加人', 'Added by'), 'text', row => userName(row.added_by), MINOR),
          ...(may('propose') ? [actionsColumn(row => row.name, actions)] : []),
        ]}
        empty=${t('还没有设备可以使用本店的前台页面。', 'No device can use this store’s reception page yet.')}
      />`

    return () =>
      section(
        t('前台设备', 'Reception devices'),
        [may('approve') && [t('配对前台设备', 'Pair a device'), () => pair(store, state.reload)]],
        html`<${Part} of=${state}>${{ default: table }}<//>`,
      )
  },
}
