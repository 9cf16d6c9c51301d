// A part of the Day close screen: the payments that are in a channel's bill but not in the books, and the reverse.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { get, load, post } from '../api.js'
import { day, money } from '../format.js'
import { notify } from '../parts/notify.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { storeName } from '../parts/names.js'
import { Part } from '../parts/part.js'
import { may } from '../session.js'

const LISTED_MAX = 200

const WORDS = {
  paid_not_booked: ['已收款，未入账', 'Paid, not booked'],
  booked_not_paid: ['已入账，账单没有', 'Booked, not paid'],
  other_amount: ['金额不同', 'The amounts differ'],
  no_bill: ['缺少账单', 'The bill lacks'],
  wechat: ['微信支付', 'WeChat Pay'],
  alipay: ['支付宝', 'Alipay'],
}
const inWords = code => (WORDS[code] ? t(...WORDS[code]) : code)

export const BillItems = {
  setup() {
    const state = load(options => get('/bill-items?limit=' + LISTED_MAX, options))

    const explain = item =>
      openForm({
        title: () => t('说明账单差异', 'Explain an item of a bill'),
        effect: () =>
          [inWords(item.channel), day(item.day), item.order_no, inWords(item.result), money(item.billed ?? item.books)]
            .filter(Boolean)
            .join(' · '),
        async submit({ reason }) {
          await post(`/bill-items/${encodeURIComponent(item.item)}/explanation`, { reason }).finally(state.reload)
          notify(t('已记下。', 'Noted.'))
        },
      })

    return () => html`<section class="card bill-items">
      <h2>${t('渠道账单的未了差异', 'Open items of the channels’ bills')}</h2>
      <${Part} of=${state}>
        ${{
          default: ({ items, next }) => html`
            ${
              next &&
              html`<p class="hint">
                ${t(`这里只列出最早的 ${LISTED_MAX} 个。`, `Only the oldest ${LISTED_MAX} are listed here.`)}
              </p>`
            }
            <${DataTable}
              id=${item => item.item}
              rows=${items}
              open=${may('propose') ? explain : null}
              file=${next ? null : 'bill-items'}
              empty=${t(
                '没有未了差异。账单用 tribctl channel match 导入。',
                'No item is open. Bills come in by tribctl channel match.',
              )}
              columns=${[
                { title: t('差异', 'What'), kind: 'text', value: item => inWords(item.result) },
                { title: t('日期', 'Day'), kind: 'text', value: item => item.day, show: item => day(item.day) },
                { title: t('渠道', 'Channel'), kind: 'text', minor: true, value: item => inWords(item.channel) },
                {
                  title: t('门店', 'Store'),
                  kind: 'text',
                  minor: true,
                  value: item => (item.store ? storeName(item.store) : ''),
                },
                { title: t('订单', 'Order'), kind: 'text', minor: true, value: item => item.order_no ?? '' },
                {
                  title: t('渠道单号', 'Channel’s number'),
                  kind: 'text',
                  minor: true,
                  value: item => item.channel_no ?? '',
                },
                { title: t('账单', 'Bill'), kind: 'money', value: item => item.billed },
                { title: t('账上', 'Books'), kind: 'money', value: item => item.books },
              ]}
            />
          `,
        }}
      <//>
    </section>`
  },
}
