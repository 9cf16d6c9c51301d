// The part of Settings that says how this device prints, and where the host's printers are.
import { call, isHosted, mistake } from '../api.js'
import { withApproval } from '../parts/approval.js'
import { Button, Field } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { warn } from '../parts/notice.js'
import { may, readSession, session } from '../session.js'
import { html, ref, t } from '../shared.js'
import { testBar } from './bar.js'
import { callPrinter, canPrint, printSlip, printing } from './print.js'

const WAYS = {
  none: () => t('不打印', 'No receipts'),
  browser: () => t('本机打印机', "This device's printer"),
  host: () => t('主机打印机', "The host's printer"),
}
const ways = () => Object.keys(WAYS).filter(by => by !== 'host' || !isHosted.value)
const PICKUPS = {
  options: () => t('可选做法或有备注时', 'With options or notes'),
  always: () => t('每单都要', 'For each sale'),
  never: () => t('不需要', 'Never'),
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
  printSlip({ title: t('打印测试', 'Test print'), rows }, { isTest: true })
}

const openDrawer = () => withApproval(approval => callPrinter({ drawer: true, approval }))

const Choice = ({ name, value, text }) =>
  html`<button type="button" aria-pressed=${printing[name] === value} onClick=${() => (printing[name] = value)}>
    ${text}
  </button>`

const Widths = () => html`<div class="choices" role="group" aria-label=${t('纸宽', 'Paper')}>
  ${Object.entries(WIDTHS).map(([dots, text]) => html`<${Choice} name="width" value=${Number(dots)} text=${text} />`)}
</div>`

function Pickups() {
  const title = t('取餐号和制作单', 'Pick-up number and bar slip')
  return html`<div class="stack">
    <p class="hint">${title}</p>
    <div class="choices" role="group" aria-label=${title}>
      ${Object.entries(PICKUPS).map(([when, text]) => html`<${Choice} name="pickup" value=${when} text=${text()} />`)}
    </div>
  </div>`
}

const Actions = () => html`<div class="actions">
  ${
    printing.by === 'host' &&
    html`<${Button} text=${t('开钱箱', 'Open the drawer')} act=${() => openDrawer().catch(warn)} />`
  }
  <${Button} text=${t('打印测试页', 'Test print')} kind="primary" act=${printTest} />
</div>`

const NO_ADDRESS = mistake('请写成 192.168.1.100 的形式。', 'Write an address such as 192.168.1.100.')

/* Nearly all receipt printers listen on port 9100, and their self-test page names only the IP address. */
function readAddress(text) {
  const typed = text.normalize('NFKC').replaceAll('。', '.').trim()
  if (/^\d+(\.\d+){3}$/.test(typed)) return typed + ':9100'
  if (!/^((\d+(\.\d+){3}|\[[\da-f:]+\]):\d+)?$/i.test(typed)) throw NO_ADDRESS
  return typed
}

/* `key` is the field of `GET /v1/printer`, and `otherwise` says what an empty address means. */
const PLACES = {
  store: {
    key: 'address',
    name: () => t('全店共用的打印机', "The store's printer"),
    otherwise: () => t('尚未设置', 'Not set'),
  },
  lane: {
    key: 'lane_address',
    name: () => t('本收银台的打印机和钱箱', "This lane's printer and drawer"),
    otherwise: () => t('使用全店共用的打印机', "It uses the store's printer"),
  },
  bar: {
    key: 'bar_address',
    name: () => t('吧台打印机（制作单）', "The bar's printer"),
    otherwise: () => t('制作单随小票打印', 'Bar slips print with the receipts'),
  },
}

function askAddress(place, address) {
  const label = () => t('IP 地址，见打印机的自检页', 'IP address, as on its self-test page')
  return ask({
    title: PLACES[place].name,
    action: () => t('保存', 'Save'),
    fields: { address },
    body: form => html`<${Field} form=${form} name="address" kind="" inputmode="url" label=${label()} />`,
    submit: form => call('PUT', '/printer', { for: place, address: readAddress(form.address) }),
  })
}

const HostPrinters = {
  setup() {
    const addresses = ref(null)
    async function edit(place) {
      addresses.value = (await askAddress(place, addresses.value[PLACES[place].key])) ?? addresses.value
      await readSession()
    }
    const row = place => html`<li>
      <p>
        <b>${PLACES[place].name()}</b>
        <small>${addresses.value[PLACES[place].key] || PLACES[place].otherwise()}</small>
      </p>
      ${place === 'bar' && addresses.value.bar_address && html`<${Button} text=${t('试打', 'Try it')} act=${testBar} />`}
      ${may('manage') && html`<${Button} text=${t('设置打印机', 'Set the printer')} act=${() => edit(place)} />`}
    </li>`

    call('GET', '/printer')
      .then(answer => (addresses.value = answer))
      .catch(warn)
    return () => html`<ul class="rows host-printer">
      ${addresses.value && (printing.by === 'host' ? Object.keys(PLACES) : ['bar']).map(row)}
    </ul>`
  },
}

export const PrintSettings = () => html`<section class="panel stack">
  <h2>${t('小票', 'Receipts')}</h2>
  <p class="hint">
    ${t('只对本机有效。', 'This applies to this device only. ')}
    ${!isHosted.value && t('平板请选“主机打印机”。', "A tablet uses the host's printer.")}
  </p>
  <div class="choices" role="group" aria-label=${t('打印方式', 'Printer')}>
    ${ways().map(by => html`<${Choice} name="by" value=${by} text=${WAYS[by]()} />`)}
  </div>
  ${!isHosted.value && html`<${HostPrinters} />`}
  ${canPrint() && html`<${Widths} />`}
  <${Pickups} />
  ${canPrint() && html`<${Actions} />`}
</section>`
