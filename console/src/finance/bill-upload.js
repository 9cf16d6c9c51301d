// A part of the Bills screen. HQ splits the uploaded file into bills, and the page then makes the calls of
// `tribctl channel match`.
import { ElButton, html, reactive, ref } from '../libraries.js'
import { t, word } from '../language.js'
import { post } from '../api.js'
import { count, day, money } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { mistake } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { ActionError, Choice, DayField, FileField, encodeUpload, keepMapping, mappingOf, useAction } from './inputs.js'
import { isBuiltIn } from './words.js'

const naming = bill => error => {
  if (!error.message?.zh) throw error
  throw mistake(
    `商户号 ${bill.merchant}，${bill.day} 的账单：${error.message.zh}`,
    `The bill of ${bill.day} for the merchant ${bill.merchant}: ${error.message.en}`,
  )
}

/* The bills count nowhere until the last call, which takes all of them or none. They are all announced first, so that a
 * refusal comes early. */
async function send(bills, report) {
  const begun = []
  for (const { bill, pages } of bills) begun.push({ pages, ...(await post('/bills', bill).catch(naming(bill))) })
  const due = begun.filter(bill => !bill.known).flatMap(({ id, pages }) => pages.map(lines => ({ id, lines })))
  for (const [i, { id, lines }] of due.entries()) {
    report(i / due.length)
    await post(`/bills/${id}/lines`, { lines })
  }
  report(1)
  const [first, ...others] = begun.map(bill => bill.id)
  const answer = await post(`/bills/${first}/match`, { with: others })
  return { ...answer, days: bills.map(({ bill }) => bill.day), known: begun.filter(bill => bill.known).length }
}

function Outcome({ of: { days, known, open, results, amount, fee, paid } }) {
  const period = [...new Set([days[0], days.at(-1)])].map(day).join(' – ')
  const openItems = t(`${open} 项差异待处理`, `Open items: ${open}`)
  return html`<div class="outcome" role="status">
    <p>
      <${State} of=${open > 0 ? 'differs' : 'matched'} as=${open > 0 ? openItems : t('没有差异', 'Nothing is open')} />
    </p>
    <p>
      ${t(
        `${period}，共 ${count(days.length)} 份账单：金额 ${money(amount)}，手续费 ${money(fee)}，应到账 ${money(paid)}。`,
        `${period}, bills: ${count(days.length)}. ` +
          `Amount ${money(amount)}, fees ${money(fee)}, to be paid ${money(paid)}.`,
      )}
      ${known > 0 && t(`其中 ${known} 份此前已导入。`, ` Uploaded before: ${known}.`)}
    </p>
    <${DataTable}
      id=${row => row.result}
      rows=${results}
      empty=${t('账单中没有交易。', 'The bills have no transactions.')}
      columns=${[
        { title: t('核对结果', 'Result'), kind: 'text', value: row => word('bill_result', row.result) },
        { title: t('笔数', 'Count'), kind: 'count', value: row => row.count },
        { title: t('金额', 'Amount'), kind: 'money', value: row => row.amount },
      ]}
    />
  </div>`
}

const Advice = ({ channel }) =>
  isBuiltIn(channel)
    ? html`<p class="hint">
        ${t(
          '请上传微信支付的“交易账单”（类型 ALL）或支付宝的“业务明细”。使用下载的原始文件，无须解压，不要用 Excel 另存。',
          'Upload WeChat Pay’s 交易账单 of the type ALL, or Alipay’s 业务明细, as you downloaded it. ' +
            'Do not unpack it, and do not save it with Excel.',
        )}
      </p>`
    : html`<p class="hint">
        ${t(
          '请上传 CSV 或 XLSX 格式的账单。映射文件说明各列的含义，本浏览器会记住它。',
          'Upload the bill as CSV or XLSX. The mapping says which column is what; this browser remembers it. ',
        )}
        <a class="inline" href="examples/bills/acquirer.json" download>${t('下载示例', 'Download an example')}</a>
      </p>`

export const BillUpload = {
  props: ['merchants', 'done'],
  setup(props) {
    const chosen = reactive({ channel: props.merchants[0].channel, merchant: '', day: '', file: null })
    const [action, outcome, share] = [useAction(), ref(null), ref(0)]
    const set = name => value => {
      chosen[name] = value
      if (name === 'channel') chosen.merchant = ''
    }

    async function upload() {
      const { channel, merchant, day: date, file } = chosen
      const mapping = isBuiltIn(channel) ? undefined : mappingOf('bill ' + channel)?.text
      outcome.value = null
      share.value = 0
      if (!isBuiltIn(channel) && !mapping) throw mistake('请选择映射文件。', 'Choose a mapping.')
      const only = { merchant: merchant || undefined, day: date || undefined }
      const { bills } = await post('/bill-files', { channel, mapping, ...only, file: await encodeUpload(file) })
      // A hostile file may control its parser, and must not pass for another bill than the user has chosen.
      for (const { bill } of bills) {
        Object.assign(bill, { channel, merchant: merchant || bill.merchant, day: date || bill.day })
      }
      outcome.value = await send(bills, done => {
        share.value = done
      }).finally(props.done)
    }

    return () => {
      const { channel } = chosen
      const channels = [...new Set(props.merchants.map(item => item.channel))].map(name => [name, word('tender', name)])
      const numbers = props.merchants.filter(item => item.channel === channel).map(item => item.merchant)
      const merchants = [['', t('以文件为准', 'As in the file')], ...numbers.map(number => [number, number])]
      return html`<section class="card bill-upload">
        <h2>${t('上传账单', 'Upload a bill')}</h2>
        <div class="entries">
          <${Choice} label=${t('渠道', 'Channel')} options=${channels} value=${channel} choose=${set('channel')} />
          <${FileField} label=${t('账单文件', 'Bill file')} name=${chosen.file?.name} choose=${set('file')} />
          ${
            !isBuiltIn(channel) &&
            html`<${FileField}
              label=${t('映射文件', 'Mapping')}
              accept=".json"
              name=${mappingOf('bill ' + channel)?.name}
              choose=${file => action.run(() => keepMapping('bill ' + channel, file))}
            />`
          }
          <${Choice}
            label=${t('商户号', 'Merchant')}
            options=${merchants}
            value=${chosen.merchant}
            choose=${set('merchant')}
          />
          <${DayField} label=${t('账单日期（选填）', 'Day (optional)')} value=${chosen.day} choose=${set('day')} />
          <${ElButton} type="primary" aria-disabled=${action.isBusy} onClick=${() => action.run(upload)}>
            ${action.isBusy ? t('正在核对…', 'Matching…') : t('上传并核对', 'Upload and match')}
          <//>
        </div>
        <${Advice} channel=${channel} />
        ${
          action.isBusy &&
          html`<div class="progress" aria-busy="true">
            <span style=${{ width: `${5 + 90 * share.value}%` }}></span>
          </div>`
        }
        <${ActionError} of=${action} />
        ${outcome.value && html`<${Outcome} of=${outcome.value} />`}
      </section>`
    }
  },
}
