// The stores' settings for online orders, and what each store still lacks for them.
import { html } from '../../libraries.js'
import { t, word } from '../../language.js'
import { post } from '../../api.js'
import { count, money } from '../../format.js'
import { column, section } from '../../parts/crm.js'
import { DataTable } from '../../parts/data-table.js'
import { mistake, openForm } from '../../parts/form.js'
import { storeName } from '../../parts/names.js'
import { notify } from '../../parts/notify.js'
import { actionsColumn } from '../../parts/row-actions.js'
import { may } from '../../session.js'
import { hoursInWords } from '../../stores/opening-hours.js'

/* For each need: the right to open the page that meets it, that page, and the link's text. */
const remedies = store => ({
  page: ['books', '#/providers', t('去开通', 'Set it up')],
  host: ['stores', '#/stores?store=' + store, t('去入网', 'Enrol it')],
  hours: ['stores', '#/stores?store=' + store, t('去填写', 'Enter them')],
  articles: ['rules', '#/articles', t('去选择商品', 'Choose articles')],
  staff: ['stores', '#/staff?store=' + store, t('去添加', 'Add one')],
  merchant: ['books', '#/providers', t('去设置', 'Set one up')],
})

const needsOf = row => row.missing.filter(need => need !== 'merchant')

function Need({ need, store }) {
  const [right, href, text] = remedies(store)[need]
  return html`<div>
    <span class=${['tag', { warm: need !== 'merchant' }]}>
      ${need === 'merchant' ? t('提示', 'Hint') : t('缺少', 'Missing')}
    </span>
    ${` ${word('ordering_need', need)} `}
    ${may(right) && html`<a class="inline" href=${href}>${text}</a>`}
  </div>`
}

const readiness = row =>
  row.missing.map(need => word('ordering_need', need)).join(t('；', '; ')) || t('已就绪', 'Ready')

function readNumber(text, most) {
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= most) return Number(text)
  throw mistake(`请填写 1 至 ${most} 的整数。`, `Enter a whole number from 1 to ${most}.`)
}

async function save(row, body, reload) {
  await post(`/stores/${encodeURIComponent(row.store)}/ordering`, body)
  await reload()
  notify(t('已保存。', 'Saved.'))
}

const paceFields = row => [
  {
    name: 'prepare_min',
    label: () => t('制作时间（分钟）', 'Minutes to prepare'),
    hint: () => t('顾客下单后，最快多久可以取。', 'How soon after ordering a customer can collect.'),
    value: String(row.prepare_min),
    isRequired: true,
  },
  {
    name: 'orders_per_quarter',
    label: () => t('每 15 分钟最多接单数', 'Orders for each quarter of an hour'),
    hint: () => t('约满后，顾客只能选择其他取货时间。', 'Once a time is full, customers must choose another.'),
    value: String(row.orders_per_quarter),
    isRequired: true,
  },
]

const paceOf = values => ({
  prepare_min: readNumber(values.prepare_min, 240),
  orders_per_quarter: readNumber(values.orders_per_quarter, 500),
  reason: values.reason,
})

const edit = (row, reload) =>
  openForm({
    title: () => t(`${storeName(row.store)}：接单设置`, `${storeName(row.store)}: pace of orders`),
    effect: () => t('只影响之后的订单。', 'This applies to new orders.'),
    isRoutine: true,
    fields: paceFields(row),
    submit: values => save(row, paceOf(values), reload),
  })

const switchOn = (row, reload) =>
  openForm({
    title: () => t(`${storeName(row.store)}：开通线上点单`, `${storeName(row.store)}: switch ordering on`),
    effect: () =>
      t(
        '顾客马上就能在会员中心向该店下单。营业期间，请保持收银台页面打开，并开启声音。',
        'Customers can order from this store at once. Keep its counter open, with the sound on, during its hours.',
      ),
    details: () => row.missing.map(need => html`<${Need} key=${need} need=${need} store=${row.store} />`),
    isRoutine: true,
    fields: paceFields(row),
    submit(values) {
      // HQ refuses the other needs, but does not know whether trib-crm serves the page.
      if (row.missing.includes('page'))
        throw mistake('请先开通会员中心，再开通线上点单。', 'Set up the member’s page before you switch ordering on.')
      return save(row, { is_on: true, ...paceOf(values) }, reload)
    },
  })

const switchOff = (row, reload) =>
  openForm({
    title: () => t(`${storeName(row.store)}：关闭线上点单`, `${storeName(row.store)}: switch ordering off`),
    effect: () =>
      t(
        '该店不再接受新订单。已付款的订单仍须制作。',
        'The store takes no new orders. It must still serve the paid ones.',
      ),
    isRoutine: true,
    submit: ({ reason }) => save(row, { is_on: false, reason }, reload),
  })

function Switch({ row, reload }) {
  return html`<button
    type="button"
    class="switch"
    role="switch"
    aria-checked=${row.is_on}
    aria-label=${t(`线上点单：${storeName(row.store)}`, `Online ordering: ${storeName(row.store)}`)}
    disabled=${!may('approve')}
    onClick=${() => (row.is_on ? switchOff : switchOn)(row, reload)}
  ></button>`
}

const limitOf = row => (row.daily_limit === null ? t('不限', 'No limit') : money(row.daily_limit))

const columns = reload => [
  column(t('门店', 'Store'), 'text', row => storeName(row.store)),
  column(t('接单', 'Takes orders'), 'text', row => (row.is_on ? t('已开通', 'On') : t('未开通', 'Off')), {
    show: row => html`<${Switch} row=${row} reload=${reload} />`,
  }),
  column(t('准备情况', 'What is missing'), 'text', readiness, {
    show: row => [
      needsOf(row).length === 0 && html`<div>${t('已就绪', 'Ready')}</div>`,
      row.missing.map(need => html`<${Need} key=${need} need=${need} store=${row.store} />`),
    ],
  }),
  column(t('营业时间', 'Hours'), 'text', row => hoursInWords(row.hours), { minor: true }),
  column(t('制作（分钟）', 'Minutes'), 'count', row => row.prepare_min, { minor: true }),
  column(t('每 15 分钟单数', 'Orders in 15 min'), 'count', row => row.orders_per_quarter, { minor: true }),
  column(t('每日限额', 'Daily limit'), 'text', limitOf, {
    minor: true,
    show: row => html`<a href=${'#/quotas?store=' + row.store}>${limitOf(row)}</a>`,
  }),
  may('approve') &&
    actionsColumn(
      row => storeName(row.store),
      row => [[t('设置', 'Settings'), () => edit(row, reload)]],
    ),
]

export function OrderingStores({ items, reload }) {
  const n = count(items.filter(row => row.is_on).length)
  return section(
    t(`门店（${n} 家已开通）`, `Stores (${n} switched on)`),
    [],
    html`<div class="wrapping"><${DataTable}
      id=${row => row.store}
      rows=${items}
      columns=${columns(reload).filter(Boolean)}
      empty=${t('还没有门店。请先在“门店”中添加。', 'There is no store yet. Add one under Stores.')}
    /></div>`,
  )
}
