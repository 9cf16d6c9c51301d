// The part of Settings that says how this device prints.
import { withApproval } from '../parts/approval.js'
import { Button } from '../parts/controls.js'
import { warn } from '../parts/notice.js'
import { session } from '../session.js'
import { html, t } from '../shared.js'
import { callPrinter, canPrint, printSlip, printing } from './print.js'

const WAYS = {
  none: () => t('不打印', 'No receipts'),
  browser: () => t('本机打印机', "This device's printer"),
  host: () => t('主机打印机', "The host's printer"),
}
const WIDTHS = { 384: '58 mm', 576: '80 mm' }

function printTest() {
  const code = `${session.value.store}-0-0`
  const rows = [
    [t('纸宽', 'Paper'), WIDTHS[printing.width]],
    [t('收银台', 'Lane'), session.value.lane],
    null,
    { barcode: code },
    { centred: code },
  ]
  printSlip({ title: t('打印测试', 'Test print'), rows })
}

const openDrawer = () => withApproval(approval => callPrinter({ drawer: true, approval }))

const Choice = ({ name, value, text }) =>
  html`<button type="button" aria-pressed=${printing[name] === value} onClick=${() => (printing[name] = value)}>
    ${text}
  </button>`

const Widths = () => html`<div class="choices" role="group" aria-label=${t('纸宽', 'Paper')}>
  ${Object.entries(WIDTHS).map(([dots, text]) => html`<${Choice} name="width" value=${Number(dots)} text=${text} />`)}
</div>`

const Actions = () => html`<div class="actions">
  ${
    printing.by === 'host' &&
    html`<${Button} text=${t('开钱箱', 'Open the drawer')} act=${() => openDrawer().catch(warn)} />`
  }
  <${Button} text=${t('打印测试页', 'Test print')} kind="primary" act=${printTest} />
</div>`

export const PrintSettings = () => html`<section class="panel stack">
  <h2>${t('小票', 'Receipts')}</h2>
  <p class="hint">
    ${t('只对本机有效。平板请选“主机打印机”。', "This applies to this device only. A tablet uses the host's printer.")}
  </p>
  <div class="choices" role="group" aria-label=${t('打印方式', 'Printer')}>
    ${Object.entries(WAYS).map(([by, text]) => html`<${Choice} name="by" value=${by} text=${text()} />`)}
  </div>
  ${canPrint() && html`<${Widths} />`}
  ${canPrint() && html`<${Actions} />`}
</section>`
