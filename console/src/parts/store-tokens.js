// Shows the tokens and managers' codes of a list of stores, and saves them: as pages to print, or as CSV. A hosted
// store has its counter's address in place of a token.
import { ElButton, html } from '../libraries.js'
import { t } from '../language.js'
import { moment } from '../format.js'
import { showResult } from './form.js'
import { QrCode, loadQrPictures } from './qr-code.js'
import { download, saveCsv } from './save.js'
import { InstallCommand } from './secret.js'

const PRINT_STYLE =
  'section{break-after:page;font:14pt/1.5 sans-serif;overflow-wrap:anywhere}img{width:8cm}code{display:block}'

const heading = item => [item.store, item.name].filter(Boolean).join(' ')

const managerLine = item =>
  t(
    `${item.manager}（工号 ${item.manager_staff}）的店长码：`,
    `Manager’s code for ${item.manager} (number ${item.manager_staff}):`,
  )

const toScan = item => item.token ?? item.counter_url ?? ''
const endOf = item => moment(item.expires_at ?? item.manager_code_ends)

const instructions = item =>
  item.token
    ? t(
        `请在 ${endOf(item)} 之前开启主机，在门店网络内打开 https://主机地址:7312，粘贴或扫描入网令牌，再输入店长码。`,
        `Before ${endOf(item)}, switch the host on, open https://HOST:7312 in the store’s network, and paste ` +
          'or scan the token. Then enter the manager’s code.',
      )
    : t(
        `请在 ${endOf(item)} 之前，用门店平板或电脑的浏览器扫码或打开网址，再输入店长码。`,
        `Before ${endOf(item)}, scan the code or open the address in the browser of the store’s tablet or PC. Then ` +
          'enter the manager’s code.',
      )

/* One HTML file, with a page for each store. It needs nothing from the server. */
async function savePages(items) {
  const pictureOf = await loadQrPictures()
  const pages = document.implementation.createHTMLDocument(t('门店入网令牌', 'Enrolment tokens'))
  const element = (name, properties) => Object.assign(pages.createElement(name), properties)
  for (const item of items) {
    pages.body
      .appendChild(element('section'))
      .append(
        element('h1', { textContent: heading(item) }),
        element('p', { textContent: instructions(item) }),
        element('img', { src: pictureOf(toScan(item)), alt: '' }),
        element('code', { textContent: toScan(item) }),
        element('p', { textContent: managerLine(item) }),
        element('code', { textContent: item.manager_code }),
      )
  }
  const start = `<!doctype html><meta charset="utf-8"><style>${PRINT_STYLE}</style>`
  download('store-tokens.html', new Blob([start, pages.head.innerHTML, pages.body.innerHTML], { type: 'text/html' }))
}

const columns = ([{ token }]) =>
  [
    [t('门店', 'Store'), item => item.store],
    [t('名称', 'Name'), item => item.name ?? ''],
    [token ? t('入网令牌', 'Token') : t('收银端网址', 'Counter'), toScan],
    [t('店长', 'Manager'), item => item.manager],
    [t('店长码', 'Manager’s code'), item => item.manager_code],
    [t('有效期至', 'Valid until'), endOf],
  ].map(([title, value]) => ({ title, kind: 'text', value }))

const StoreToken = ({ item }) => html`<section class="store-token">
  <h3>${heading(item)}</h3>
  <${QrCode} text=${toScan(item)} />
  <code class="secret">${toScan(item)}</code>
  <p>${managerLine(item)}</p>
  <code class="secret">${item.manager_code}</code>
</section>`

function Tokens({ issued, skipped, install }) {
  const words = t(`${skipped} 家门店已入网，未作改动。`, `Enrolled already, and unchanged: ${skipped}.`)
  const note = skipped > 0 && html`<p>${words}</p>`
  if (issued.length === 0) return note
  return html`<p class="note warning">
      ${t(
        '令牌和店长码只显示这一次，请先保存。拿到它们的人就能以该门店的身份收银，请只交给对应的门店。',
        'Tokens and codes are shown only now, so save them first. Whoever has them can act as that store: give each ' +
          'store only its own.',
      )}
    </p>
    <div class="buttons">
      <${ElButton} onClick=${() => savePages(issued)}>${t('保存打印版', 'Save for printing')}<//>
      <${ElButton} onClick=${() => saveCsv('store-tokens', columns(issued), issued)}>${t('保存为 CSV', 'Save as CSV')}<//>
    </div>
    ${note}
    <${InstallCommand} command=${install} />
    <p>${instructions(issued[0])}</p>
    <div class="store-tokens" tabindex="0">
      ${issued.map(item => html`<${StoreToken} key=${item.store} item=${item} />`)}
    </div>`
}

export function showStoreTokens({ items, install_command: install }) {
  const issued = items.filter(item => item.manager_code)
  showResult({
    title: () =>
      issued[0] && !issued[0].token
        ? t(`${issued.length} 家云端门店的店长码`, `Hosted stores’ codes: ${issued.length}`)
        : t(`${issued.length} 家门店的入网令牌`, `Enrolment tokens: ${issued.length}`),
    content: () => html`<${Tokens} issued=${issued} skipped=${items.length - issued.length} install=${install} />`,
  })
}
