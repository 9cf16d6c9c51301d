// The Merchants screen: the chain's merchant numbers at the payment channels, and how tills book their payments.
import { ElButton, html } from '../libraries.js'
import { t, word } from '../language.js'
import { getAll, load, post } from '../api.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { entityName } from '../parts/names.js'
import { notify } from '../parts/notify.js'
import { Page } from '../parts/page.js'
import { CHANNEL_TENDERS, mayChangeBooks, readEntities } from '../finance/words.js'

const allStores = () => t('所有门店', 'All stores')

const identityFields = () => [
  {
    name: 'channel',
    label: () => t('渠道', 'Channel'),
    options: [
      ...['wechat', 'alipay'].map(name => [name, () => word('tender', name)]),
      ['', () => t('银联、收单机构或银行', 'UnionPay, an acquirer or a bank')],
    ],
  },
  {
    name: 'acquirer',
    label: () => t('渠道名称（如“工商银行”）', 'Short name of the channel, such as icbc'),
    isShown: values => !values.channel,
  },
  { name: 'merchant', label: () => t('商户号', 'Merchant number') },
]

const settingFields = (row, entities) => [
  {
    name: 'tender',
    label: () => t('收银机记账所用的支付方式（默认与渠道相同）', 'Tenders in the tills (default: the channel’s own)'),
    isMultiple: true,
    value: row?.tender.split(','),
    options: CHANNEL_TENDERS.map(name => [name, () => word('tender', name)]),
  },
  {
    name: 'entity',
    label: () => t('使用范围', 'Used by'),
    value: row?.entity,
    options: [['', allStores], ...entities.map(name => [name, () => entityName(name)])],
  },
  {
    name: 'topUps',
    label: () => t('充值订单号的格式（选填，如 CZ*）', 'Order numbers of top-ups (optional, such as CZ*)'),
    value: row?.top_up_numbers,
  },
  {
    name: 'until',
    type: 'date',
    label: () => t('最后使用日期（选填）', 'Last day of use (optional)'),
    value: row?.until,
  },
]

function readIdentity({ channel, acquirer, merchant }, known) {
  const identity = { channel: channel || acquirer, merchant }
  if (!/^[\p{L}\d_.-]+$/u.test(identity.channel))
    throw mistake('请填写渠道名称，不含空格。', 'Give the channel a name without spaces.')
  if (!/^[!-~]{1,64}$/.test(merchant))
    throw mistake('请按账单填写商户号，不含空格。', 'Write the merchant number as the bill has it, without spaces.')
  if (known.some(row => row.channel === identity.channel && row.merchant === merchant))
    throw mistake(
      '该商户号已登记，请在列表中点击修改。',
      'This merchant is in the list already. Select it there to edit it.',
    )
  return identity
}

/* Without `row`, the form adds a merchant. */
const edit = ({ data, reload }, row) =>
  openForm({
    title: () => (row ? `${word('tender', row.channel)} ${row.merchant}` : t('登记商户号', 'Add merchant')),
    effect: () =>
      t(
        '总部只接受已登记商户号的账单。保存后，该商户号的账单会重新核对。',
        'HQ accepts only the bills of these merchants. When you save, this merchant’s bills are matched again.',
      ),
    fields: [...(row ? [] : identityFields()), ...settingFields(row, data.entities)],
    async submit(values) {
      const { channel, merchant } = row ?? readIdentity(values, data.items)
      const tender = values.tender.join() || (CHANNEL_TENDERS.includes(channel) && channel)
      if (!tender) throw mistake('请至少选择一种支付方式。', 'Choose at least one tender.')
      await post('/merchants', {
        channel,
        merchant,
        tender,
        entity: values.entity,
        top_up_numbers: values.topUps,
        until: values.until,
        reason: values.reason,
      }).finally(reload)
      notify(t('已保存。', 'Saved.'))
    },
  })

const columns = () => [
  { title: t('渠道', 'Channel'), kind: 'text', value: row => word('tender', row.channel) },
  { title: t('商户号', 'Merchant'), kind: 'text', value: row => row.merchant },
  {
    title: t('支付方式', 'Tenders'),
    kind: 'text',
    value: row =>
      row.tender
        .split(',')
        .map(code => word('tender', code))
        .join(t('、', ', ')),
  },
  {
    title: t('使用范围', 'Used by'),
    kind: 'text',
    minor: true,
    value: row => (row.entity ? entityName(row.entity) : allStores()),
  },
  { title: t('充值订单号', 'Top-up numbers'), kind: 'text', minor: true, value: row => row.top_up_numbers ?? '' },
  { title: t('最后使用日期', 'Last day'), kind: 'text', minor: true, value: row => row.until ?? '' },
]

export const Merchants = {
  setup() {
    const state = load(async options => {
      const [list, entities] = await Promise.all([getAll('/merchants?', options), readEntities(options)])
      return { ...list, entities }
    })
    return () =>
      html`<${Page} title=${t('商户号', 'Merchants')} of=${state}>
        ${{
          actions: () =>
            mayChangeBooks() &&
            html`<${ElButton} type="primary" onClick=${() => edit(state)}>${t('登记商户号', 'Add merchant')}<//>`,
          default: ({ items }) => html`<section class="card merchants">
            <p class="hint">
              ${t(
                '通过服务商收款的，请登记每个特约商户号。聚合支付的一个商户号可以有多种支付方式。',
                'With a service provider, add each sub-merchant. An aggregator’s one number has several tenders. ',
              )}
              ${mayChangeBooks() && items.length > 0 && t('点击一行即可修改。', 'Select a row to edit it.')}
            </p>
            <${DataTable}
              id=${row => row.channel + ' ' + row.merchant}
              rows=${items}
              file="merchants"
              columns=${columns()}
              open=${mayChangeBooks() ? row => edit(state, row) : null}
              empty=${t('尚未登记商户号。登记后即可上传账单。', 'No merchants yet. Bills can be uploaded once one is added.')}
            />
          </section>`,
        }}
      <//>`
  },
}
