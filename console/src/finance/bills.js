// The Bills screen: uploads the payment channels' bills, and lists them with their open items and fees.
import { ElButton, html, ref } from '../libraries.js'
import { t, word } from '../language.js'
import { getAll, getPages, load, post } from '../api.js'
import { day, money } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { storeColumn } from '../parts/marks.js'
import { withNames } from '../parts/names.js'
import { notify } from '../parts/notify.js'
import { More, Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { go, route } from '../route.js'
import { user } from '../session.js'
import { BillItems } from './bill-items.js'
import { BillUpload } from './bill-upload.js'
import { DayField } from './inputs.js'
import { mayChangeBooks, today } from './words.js'

const USUAL_DAYS = 31
const KEPT_DAYS = 89 // by the gateways
const FIRST_ROWS = 12
const DAY_MS = 86_400_000

const merchantColumn = () => ({
  title: t('渠道', 'Channel'),
  kind: 'text',
  value: row => word('tender', row.channel) + row.merchant,
  show: row => html`<span>${word('tender', row.channel)}<small>${row.merchant}</small></span>`,
  saved: [
    { title: t('渠道', 'Channel'), kind: 'text', value: row => word('tender', row.channel) },
    { title: t('商户号', 'Merchant'), kind: 'text', value: row => row.merchant },
  ],
})

/* `shown` is the amount that a phone shows. */
const sumColumns = (total, shown) =>
  [
    ['count', t('笔数', 'Count')],
    ['amount', t('金额', 'Amount')],
    ['discount', t('渠道优惠', 'Discounts')],
    ['fee', t('手续费', 'Fees')],
    ['paid', t('应到账', 'To be paid')],
  ].map(([field, title]) => ({
    title,
    kind: field === 'count' ? 'count' : 'money',
    value: row => row[field],
    minor: field !== shown,
    total,
  }))

const withdraw = (bill, done) =>
  openForm({
    title: () => t('撤回账单', 'Withdraw bill'),
    effect: () =>
      [word('tender', bill.channel), bill.merchant, day(bill.day), money(bill.amount)].join(' · ') +
      t(
        '。撤回后，对其明细所作的说明随之失效，请重新上传正确的账单。',
        '. The explanations of its lines go with it. Upload the right bill afterwards.',
      ),
    async submit({ reason }) {
      await post(`/bills/${bill.id}/withdrawal`, { reason }).finally(done)
      notify(t('账单已撤回。', 'Bill withdrawn.'))
    },
  })

const withdrawColumn = done => ({
  title: t('操作', 'Action'),
  kind: 'text',
  value: () => '',
  saved: [],
  show: bill =>
    html`<button type="button" class="link" onClick=${() => withdraw(bill, done)}>
      ${t('撤回', 'Withdraw')}
    </button>`,
})

const sourceColumn = () => ({
  title: t('来源', 'Source'),
  kind: 'text',
  minor: true,
  value: bill => (bill.is_fetched ? t('自动获取', 'Fetched') : t('人工上传', 'Uploaded')),
})

const FetchHint = () => html`<p class="hint">
  ${t(
    '已设置密钥的微信支付和支付宝商户号，账单在次日 10 点后自动获取。请每月再从商户平台下载账单并上传，以验证自动获取的账单。',
    'The bills of WeChat Pay and Alipay are fetched after 10:00 on the next day, if the merchant has keys here. ' +
      'Once a month, upload them from the merchant portal too: that verifies the fetched ones.',
  )}
</p>`

const fetchBills = done =>
  openForm({
    isRoutine: true,
    title: () => t('立即获取账单', 'Fetch bills now'),
    effect: () =>
      t('向微信支付和支付宝重新获取所有缺少的账单。', 'Asks WeChat Pay and Alipay again for all missing bills.'),
    hasNoReason: true,
    fields: [
      {
        name: 'day',
        type: 'date',
        label: () => t('同时获取自该日起的历史账单（选填）', 'Also earlier bills, from this day on (optional)'),
      },
    ],
    async submit(values) {
      const age = (Date.parse(today()) - Date.parse(values.day)) / DAY_MS
      if (age < 1 || age > KEPT_DAYS)
        throw mistake(`请选择今天之前 ${KEPT_DAYS} 天内的日期。`, `Choose one of the ${KEPT_DAYS} days before today.`)
      const { count } = await post('/crm/bill-fetches', values.day ? { day: values.day } : {})
      notify(
        count > 0
          ? t('正在获取账单，请稍后刷新。', 'The bills are being fetched. Reload in a moment.')
          : t('没有可以获取的账单。', 'There is no bill to fetch.'),
      )
      done()
    },
  })

const BillList = {
  props: ['range', 'done'],
  setup(props) {
    let pages = 1
    const state = load(options => getPages('/bills?' + props.range, pages, options))
    function showMore() {
      pages++
      state.reload()
    }
    return () => html`<${Part} of=${state}>
      ${{
        default: ({ items, next }) => html`
          <${DataTable}
            id=${bill => bill.id}
            rows=${[...items].sort((a, b) => (a.day < b.day) - (a.day > b.day))}
            firstRows=${pages === 1 ? FIRST_ROWS : null}
            file=${next ? null : 'bills'}
            empty=${t('这段时间没有账单。', 'There are no bills for these days.')}
            columns=${[
              { title: t('日期', 'Date'), kind: 'text', value: bill => bill.day, show: bill => day(bill.day) },
              merchantColumn(),
              ...sumColumns(!next, 'paid'),
              sourceColumn(),
              ...(mayChangeBooks() ? [withdrawColumn(props.done)] : []),
            ]}
          />
          ${next && html`<${More} show=${showMore} />`}
        `,
      }}
    <//>`
  },
}

/* A line without a store is not HQ's, as `storeColumn` would say. */
function feeStoreColumn() {
  const column = storeColumn(row => row.store)
  const unknown = t('未注明门店', 'No store named')
  return {
    ...column,
    value: row => (row.store ? column.value(row) : unknown),
    show: row => (row.store ? column.show(row) : unknown),
  }
}

const Fees = {
  props: ['range'],
  setup(props) {
    const state = load(options => withNames(getAll('/bill-fees?' + props.range, options), options))
    return () => html`<section class="card fees">
      <h2>${t('各门店手续费', 'Fees by store')}</h2>
      <${Part} of=${state}>
        ${{
          default: ({ items }) => html`<${DataTable}
            id=${row => [row.channel, row.merchant, row.store].join(' ')}
            rows=${items}
            firstRows=${2 * FIRST_ROWS}
            file="fees"
            empty=${t('账单有交易后，这里会显示手续费。', 'Fees appear here once a bill has trade.')}
            columns=${[feeStoreColumn(), merchantColumn(), ...sumColumns(true, 'fee')]}
          />`,
        }}
      <//>
    </section>`
  },
}

function chosenDays() {
  const valid = text => /^2\d{3}-\d\d-\d\d$/.exec(text)?.[0]
  const usual = new Date(Date.parse(today()) - (USUAL_DAYS - 1) * DAY_MS).toISOString().slice(0, 10)
  const to = valid(route.query.to)
  return { from: valid(route.query.from) ?? usual, ...(to && { to }) }
}

const NoMerchants = () => html`<p class="note">
  ${t('上传账单前，请先登记商户号。', 'Add your merchant numbers before you upload a bill. ')}
  <a class="inline" href="#/merchants">${t('前往商户号', 'Go to Merchants')}</a>
</p>`

export const Bills = {
  setup() {
    const merchants = load(options => getAll('/merchants?', options))
    const changes = ref(0) // the lists are read anew after each
    const done = () => {
      changes.value++
    }

    return () => {
      const days = chosenDays()
      const range = new URLSearchParams(days).toString()
      const choose = name => value => go('/bills', { ...days, [name]: value })
      const isFetching =
        user.value.has_crm && merchants.data?.items.some(row => ['wechat', 'alipay'].includes(row.channel))
      const upload = items =>
        items.length > 0 ? html`<${BillUpload} merchants=${items} done=${done} />` : html`<${NoMerchants} />`
      return html`<${Page} title=${t('渠道对账', 'Bills')} of=${merchants}>
        ${{
          actions: () =>
            isFetching &&
            mayChangeBooks() &&
            html`<${ElButton} onClick=${() => fetchBills(done)}>${t('立即获取账单', 'Fetch bills now')}<//>`,
          default: ({ items }) => html`
            ${mayChangeBooks() && upload(items)}
            <${BillItems} key=${'items' + changes.value} />
            <section class="card bills">
              <h2>${t('已导入的账单', 'Bills received')}</h2>
              ${isFetching && html`<${FetchHint} />`}
              <div class="entries">
                <${DayField} label=${t('起始日期', 'From')} value=${days.from} choose=${choose('from')} />
                <${DayField} label=${t('截止日期', 'To')} value=${days.to} choose=${choose('to')} />
              </div>
              <${BillList} key=${range + ' ' + changes.value} range=${range} done=${done} />
            </section>
            <${Fees} key=${range + ' ' + changes.value} range=${range} />
          `,
        }}
      <//>`
    }
  },
}
