// A part of the screens Bills and Day close: the payments that are in a channel's bill but not in the books, and the
// reverse.
import { html, ref } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load, post } from '../api.js'
import { day, money } from '../format.js'
import { notify } from '../parts/notify.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { storeName } from '../parts/names.js'
import { Part } from '../parts/part.js'
import { reasonInWords } from '../parts/reasons.js'
import { may } from '../session.js'

const LISTED_MAX = 200

/* What is wrong with a fetched file is a technical text, so finance gets the next step first. */
function detailOf({ because, detail }) {
  if (because === 'not_ready') return null // it is normal each morning, and the gateway's code adds nothing
  if (because !== 'file_damaged' || !detail) return detail
  return t('请从商户平台下载该账单并上传。', 'Upload it from the merchant portal. Cause: ') + reasonInWords(detail)
}

function remark(item) {
  if (item.reason) return `${item.by}${t('：', ': ')}${item.reason}`
  if (item.result === 'fetched_differs')
    return t(`${item.merchant} · ${item.detail} 行不同`, `${item.merchant} · Lines that differ: ${item.detail}`)
  return [
    item.result === 'no_bill' && item.merchant,
    item.because && word('bill_evidence', item.because),
    detailOf(item),
  ]
    .filter(Boolean)
    .join(' · ')
}

const Unused = () => html`<p class="note">
  ${t(
    '说明不会退款给顾客。请让门店在收银端完成这笔订单，或撤销这笔收款；退款出现在账单中后，这条差异会自动消除。',
    'An explanation refunds nothing. Have the store complete the order at its counter, or void the payment. ' +
      'This item closes by itself when the sale is booked, or a bill has the refund.',
  )}
  ${' '}
  ${t(
    '如果这笔消费是随门店主机一起丢失的，顾客已经拿到商品：请对照小票填写说明，不要退款。',
    'If the sale was lost with the store’s host, the customer has the goods: explain it by the receipt, ' +
      'and refund nothing.',
  )}
</p>`

const Differs = () => html`<p class="note">
  ${t(
    '现已按上传的账单核对。如果它确是从商户平台下载的完整原件，客户关系服务可能已被入侵，请立即告知系统管理员。',
    'The uploaded bill now counts. If it is the whole, unchanged file from the merchant portal, somebody may ' +
      'control trib-crm. Tell your administrator at once.',
  )}
</p>`

/* An explanation only closes the item, so the dialog says how the customer gets the money. */
const Remedy = ({ amount }) => html`<div class="note">
  <b>
    ${t(`说明不会把这 ${money(amount)} 给到顾客。`, `An explanation does not give the customer ${money(amount)}.`)}
  </b>
  <p>
    ${t(
      '请二选一：由门店在收银台补录这笔充值或消费，填写同一个支付流水号，不再收款；或在支付渠道的商户后台全额原路退回。' +
        '之后这条差异会自动消除，无须说明。',
      'Either the store enters the order at its till now, with the same payment reference, and takes no money. ' +
        'Or refund all of the payment in the channel’s merchant portal. This item then closes by itself.',
    )}
  </p>
</div>`

function advice(item) {
  if (item.result === 'fetched_differs') return html`<${Differs} />`
  if (item.because === 'store_payment') return html`<${Unused} />`
  return item.result === 'paid_not_booked' && item.billed > 0 && html`<${Remedy} amount=${item.billed} />`
}

export const BillItems = {
  setup() {
    const shown = ref('open')
    const state = load(options => get(`/bill-items?state=${shown.value}&limit=${LISTED_MAX}`, options))
    function toggle({ target }) {
      shown.value = target.checked ? 'all' : 'open'
      state.reload()
    }

    const explain = item =>
      openForm({
        title: () => t('说明账单差异', 'Explain bill difference'),
        effect: () =>
          [
            word('tender', item.channel),
            day(item.day),
            item.order_no,
            word('bill_result', item.result),
            money(item.billed ?? item.books),
          ]
            .filter(Boolean)
            .join(' · '),
        details: () => advice(item),
        async submit({ reason }) {
          await post(`/bill-items/${encodeURIComponent(item.item)}/explanation`, { reason }).finally(state.reload)
          notify(t('说明已保存。', 'Explanation saved.'))
        },
      })

    return () => html`<section class="card bill-items">
      <div class="section-head">
        <h2>${t('渠道账单差异', 'Open bill items')}</h2>
        <label class="hint">
          <input type="checkbox" onChange=${toggle} />
          ${t('包括已说明的', 'Include explained')}
        </label>
      </div>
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
              empty=${t('暂无账单差异。', 'No open items.')}
              columns=${[
                {
                  title: t('差异类型', 'Type'),
                  kind: 'text',
                  value: item => word('bill_result', item.result),
                  show: item => html`<span>${word('bill_result', item.result)}<small>${remark(item)}</small></span>`,
                },
                { title: t('日期', 'Date'), kind: 'text', value: item => item.day, show: item => day(item.day) },
                { title: t('渠道', 'Channel'), kind: 'text', minor: true, value: item => word('tender', item.channel) },
                {
                  title: t('门店', 'Store'),
                  kind: 'text',
                  minor: true,
                  value: item => (item.store ? storeName(item.store) : ''),
                },
                { title: t('订单号', 'Order no.'), kind: 'text', minor: true, value: item => item.order_no ?? '' },
                {
                  title: t('渠道单号', 'Channel reference'),
                  kind: 'text',
                  minor: true,
                  value: item => item.channel_no ?? '',
                },
                { title: t('账单金额', 'Bill'), kind: 'money', value: item => item.billed },
                { title: t('账面金额', 'Books'), kind: 'money', value: item => item.books },
              ]}
            />
          `,
        }}
      <//>
    </section>`
  },
}
