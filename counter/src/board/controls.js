// The buttons above the board: this device's bell, the wait, what is sold out, and the pause.
import { call, randomId } from '../api.js'
import { articleName, catalog, readCatalog, searchOf } from '../catalog.js'
import { isSounding, ring } from '../keys.js'
import { withApproval } from '../parts/approval.js'
import { Button, Field } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { Icon } from '../parts/icons.js'
import { warning } from '../parts/notice.js'
import { printing } from '../print/print.js'
import { health, readSession } from '../session.js'
import { computed, html, t } from '../shared.js'
import { canPrintSlips, printsSlips } from './actions.js'
import { isMuted } from './bell.js'
import { board, readBoard } from './orders.js'

const EXTRAS_MIN = [0, 5, 10, 20, 30, 60]
const ARTICLES_SHOWN = 40

async function change(fields) {
  await withApproval(
    approval => call('PUT', '/board', { ...fields, approval }),
    () => t('自动开始制作', 'Start orders automatically'),
  )
  await readBoard()
  return true
}

/* Each choice is `[value, text]`. */
const Choices = ({ form, name, title, choices }) => html`<div class="stack">
  <p class="hint">${title}</p>
  <div class="choices" role="group" aria-label=${title}>
    ${choices.map(
      ([value, text]) =>
        html`<button type="button" aria-pressed=${form[name] === value} onClick=${() => (form[name] = value)}>
          ${text}
        </button>`,
    )}
  </div>
</div>`

function Settings({ form }) {
  const minutes = extra => t(`${board.value.prepare_min + extra} 分钟`, `${board.value.prepare_min + extra} min`)
  const waits = EXTRAS_MIN.map(extra => [extra, minutes(extra)])
  const starts = [
    [false, t('手动开始', 'By hand')],
    [true, t('自动开始', 'Automatically')],
  ]
  const slips = [
    [true, t('打印', 'Print')],
    [false, t('不打印', 'Do not print')],
  ]
  const group = (name, title, choices) =>
    html`<${Choices} form=${form} name=${name} title=${title} choices=${choices} />`
  const automatic = t(
    '自动开始后顾客即不能取消，制作单只由主机的打印机打印。',
    "Customers cannot cancel an order that has started. Only the host's printer prints these slips.",
  )
  return html`<div class="stack">
    ${group('extra', t('新订单的出餐时间，仅限今天', 'Wait for new orders, today only'), waits)}
    ${group('isAutomatic', t('开始制作（需要店长权限）', 'Start orders (needs a manager)'), starts)}
    ${form.isAutomatic && html`<p class="banner limited">${automatic}</p>`}
    ${canPrintSlips() && group('prints', t('在本机开始制作时的制作单', 'Bar slip when this device starts an order'), slips)}
  </div>`
}

/* It sends only what the employee has changed, because another lane may have changed the rest. */
function editSettings() {
  const old = { extra: board.value.extra_min, isAutomatic: board.value.starts_automatically, prints: printsSlips() }
  return ask({
    title: () => t('出餐设置', 'Making orders'),
    action: () => t('保存', 'Save'),
    fields: old,
    body: form => html`<${Settings} form=${form} />`,
    submit(form) {
      const changed = name => (form[name] === old[name] ? undefined : form[name])
      printing.online = changed('prints') ?? printing.online
      return change({ extra_min: changed('extra'), starts_automatically: changed('isAutomatic') })
    },
  })
}

/* What customers can order, or could before this store took it off sale. */
const offered = computed(() =>
  catalog.value.articles.filter(one => (one.online || one.option_for) && (one.on_sale !== false || one.off_sale_here)),
)
const search = computed(() => searchOf(offered.value))
const soldOut = () => offered.value.filter(one => one.off_sale_here)

async function toggleSale(article) {
  const body = { order_no: randomId(), action: article.off_sale_here ? 'on_sale' : 'off_sale' }
  await withApproval(
    approval => call('POST', '/stock', { ...body, lines: [{ sku: article.sku }], approval }),
    () => `${article.off_sale_here ? t('恢复销售', 'Back on sale') : t('沽清', 'Sold out')} · ${articleName(article)}`,
  )
  await readSession()
  await readCatalog(health.value)
}

/* What was sold out at first stays on top, so that no row moves under the finger. */
function editSoldOut() {
  const first = new Set(soldOut().map(one => one.sku))
  const found = text => [...search.value(text.trim())].sort((a, b) => first.has(b.sku) - first.has(a.sku))
  const row = (form, article) => html`<button
    type="button"
    aria-pressed=${Boolean(article.off_sale_here)}
    onClick=${() => toggleSale(article).catch(error => (form.error = error))}
  >
    <span>${articleName(article)}</span>
    <b>${article.off_sale_here && t('已沽清', 'Sold out')}</b>
  </button>`
  const hint = () =>
    t(
      '沽清后，线上和收银端都不能销售，直到再次点选。',
      'Neither the page nor the counter sells it until you tap it again.',
    )
  return ask({
    title: () => t('沽清', 'Sold out'),
    action: () => t('完成', 'Done'),
    isNotice: true,
    fields: { text: '' },
    body: form => html`<div class="stack">
      <${Field} form=${form} name="text" kind="" inputmode="search" label=${t('查找商品', 'Find an article')} />
      <p class="hint">${hint()}</p>
      <div class="choices list sold-out">
        ${found(form.text)
          .slice(0, ARTICLES_SHOWN)
          .map(article => row(form, article))}
      </div>
    </div>`,
  })
}

function BellButton() {
  const isOn = !isMuted.value && isSounding.value
  function toggle() {
    isMuted.value = isOn
    if (!isOn) ring()
  }
  return html`<button type="button" class=${['button', { limited: !isOn }]} onClick=${toggle}>
    <${Icon} of="board" />
    <span>${isOn ? t('铃声已开', 'Bell on') : t('铃声已关', 'Bell off')}</span>
  </button>`
}

const togglePause = warning(() => change({ is_paused: !board.value.is_paused }))

export function Controls() {
  const { prepare_min: usual, extra_min: extra, is_paused: isPaused, starts_automatically: isAutomatic } = board.value
  const wait =
    t(`出餐 ${usual + extra} 分钟`, `Wait ${usual + extra} min`) + (isAutomatic ? t(' · 自动', ' · auto') : '')
  return html`<div class="board-controls">
    <${BellButton} />
    <${Button} text=${wait} kind=${extra > 0 ? 'limited' : ''} act=${editSettings} />
    <${Button} text=${`${t('沽清', 'Sold out')} ${soldOut().length || ''}`} act=${editSoldOut} />
    <${Button} text=${isPaused ? t('恢复接单', 'Resume') : t('暂停接单', 'Pause')} act=${togglePause} />
  </div>`
}
