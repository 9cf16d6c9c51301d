// Shows the slips that wait on the host for a printer, and lets an employee discard them.
import { call } from '../api.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { SERVING, may, readSession, session } from '../session.js'
import { html, t } from '../shared.js'

const waiting = () => session.value?.waiting_slips ?? []

const Row = ({ title, printer }) => html`<li>
  <b>${title}</b>
  <small>${printer || t('未设置打印机', 'No printer is set')}</small>
</li>`

const advice = () =>
  t(
    '请检查打印机的电源、纸卷和连线，恢复后会自动打印。已经口头告知的，可以不再打印。',
    "Check the printer's power, paper and cable. The slips then print by themselves. Discard them if they are done.",
  )

/* It discards only those that it has shown. */
function showWaiting() {
  const slips = waiting()
  ask({
    title: () => t('待打印的单据', 'Slips that wait'),
    action: () => t('不再打印', 'Discard them'),
    isRisky: true,
    body: () => html`<div class="stack">
      <p>${advice()}</p>
      <ul class="rows">${slips.map(Row)}</ul>
    </div>`,
    async submit() {
      for (const { name } of slips) await call('DELETE', `/slips/${encodeURIComponent(name)}`)
      await readSession()
      return true
    },
  })
}

export function SlipsBanner() {
  const n = waiting().length
  if (!SERVING.some(may) || n === 0) return null
  return html`<div class="banner limited with-action waiting-slips">
    <p>${t(`${n} 张单据未打印，请检查打印机。`, `Slips that are not printed: ${n}. Check the printer.`)}</p>
    <${Button} text=${t('查看', 'Show them')} kind="link" act=${showWaiting} />
  </div>`
}
