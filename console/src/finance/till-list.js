// A part of a business day's page: compares the day with the till system's list of orders.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { post } from '../api.js'
import { count } from '../format.js'
import { mistake } from '../parts/form.js'
import { notify } from '../parts/notify.js'
import { ActionError, FileField, encodeUpload, useAction } from './inputs.js'

const ORDERS_MAX = 20_000

/* `path` is that of the day. `done(day)` gets the day as it is after the comparison. */
export const TillList = {
  props: ['path', 'done'],
  setup(props) {
    const action = useAction()

    async function compare(file) {
      const { orders } = await post('/till-lists', { file: await encodeUpload(file) })
      if (orders.length > ORDERS_MAX)
        throw mistake(
          '清单超过 20,000 笔订单。请只导出本店当天已上传的订单。',
          'The list has more than 20,000 orders. Export only the orders that this store has sent, for this day.',
        )
      props.done(await post(props.path + '/comparison', { orders }))
      notify(t(`已核对 ${count(orders.length)} 笔订单。`, `Orders compared: ${count(orders.length)}.`))
    }

    return () => html`<div class="till-list" aria-busy=${action.isBusy}>
      <${FileField}
        label=${t('上传收银系统的订单清单，逐笔核对', 'Compare with the tills’ order list')}
        name=${action.isBusy ? t('正在核对…', 'Comparing…') : null}
        choose=${file => action.run(() => compare(file))}
      />
      <p class="hint">
        ${t(
          'CSV 或 XLSX，须有“类型”“订单号”和“金额（元）”列；单号每天重新编号时，还须有“收银台”列。新清单会替换原有清单。',
          'CSV or XLSX with the columns verb, order_no and yuan; if numbers start anew each day, also lane. ' +
            'A new list replaces the earlier one.',
        )}
      </p>
      <${ActionError} of=${action} />
    </div>`
  },
}
