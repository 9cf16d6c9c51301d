// Shift: this lane's drawer, and for managers the day beside it.
import { mistake } from '../api.js'
import { useKeys } from '../keys.js'
import { Button } from '../parts/controls.js'
import { TopBar } from '../parts/frame.js'
import { warn } from '../parts/notice.js'
import { canPrint } from '../print/print.js'
import { may, session } from '../session.js'
import { html, money, t } from '../shared.js'
import { closeShift, moveCash, openShift, recount } from './actions.js'
import { Day } from './day.js'
import { Slip, printShift, slipTitle, whoAndWhen } from './slip.js'

function keys() {
  const { shift, last_shift: last } = session.value
  if (!shift)
    return {
      Space: () => openShift(),
      F10: last && canPrint() && (() => printShift(last, { isReprint: true })),
    }
  return { F1: () => moveCash(shift, 'cash_in'), F2: () => moveCash(shift, 'cash_out'), Space: () => closeShift(shift) }
}

function Actions() {
  const { shift, last_shift: last } = session.value
  const { F1, F2, Space } = keys()
  if (!shift) {
    const text = last ? t('开始下一班', 'Open the next shift') : t('开班', 'Open a shift')
    return Space && html`<${Button} text=${text} kind=${last ? '' : 'primary'} shortcut="Space" act=${Space} />`
  }
  return html`<div class="stack">
    <div class="pair">
      <${Button} text=${t('存入现金', 'Cash in')} shortcut="F1" act=${F1} />
      <${Button} text=${t('取出现金', 'Cash out')} shortcut="F2" act=${F2} />
    </div>
    <${Button} text=${t('点钱交班', 'Count and close')} kind="primary" shortcut="Space" act=${Space} />
  </div>`
}

const NoShift = () => html`<p class="empty">
  ${t('本收银台尚未开班。收付现金前须先开班。', 'This lane has no shift yet. Cash needs an open one.')}
</p>`

/* The next shift may have begun before somebody notices a wrong count. */
function Recount() {
  const { shift, last_shift: last } = session.value
  if (!last) return null
  const text = shift
    ? t(`重新清点上一班（${money(last.counted)}）`, `Correct the last shift's count (${money(last.counted)})`)
    : t('重新清点', 'Count again')
  return html`<div class="stack"><${Button} text=${text} kind="link" act=${() => recount(last)} /></div>`
}

function Drawer() {
  const shift = session.value.shift ?? session.value.last_shift
  const { F10 } = keys()
  return html`<section class="panel stack drawer">
    <header>
      <div>
        <h2>${shift ? slipTitle(shift) : t('班次', 'Shift')}</h2>
        ${shift && html`<small>${whoAndWhen(shift)}</small>`}
      </div>
      ${F10 && html`<${Button} text=${t('打印', 'Print')} shortcut="F10" act=${F10} />`}
    </header>
    ${shift ? html`<${Slip} shift=${shift} />` : html`<${NoShift} />`}
    <${Recount} />
    <${Actions} />
  </section>`
}

export const Shift = {
  setup() {
    const dayKeys = {}
    useKeys({
      keys: () => ({ ...keys(), ...(may('manage') && dayKeys) }),
      scan: () => warn(mistake('请到“收银”页面扫码。', 'Go to Sell to scan.')),
    })
    return () => html`<main class="screen">
      <${TopBar} start=${html`<h1>${t('交班', 'Shift')}</h1>`} />
      <div class="shift">
        ${may('manage') && html`<${Day} keys=${dayKeys} />`}
        <${Drawer} />
      </div>
    </main>`
  },
}
