// The customer's window. It shows the texts that the counter in the same browser sends it (sell/customer.js), and calls
// nothing. So it needs no sign-in, and shows nothing on another device.
import { createApp, html, shallowRef, t } from './shared.js'

const view = shallowRef(null)
const channel = new BroadcastChannel('customer')

const Row = ({ name, detail, amount }) => html`<li>
  <p>${name}<small>${detail}</small></p>
  <b>${amount}</b>
</li>`

function Display() {
  if (!view.value) return html`<main class="display"><h1>${t('欢迎光临', 'Welcome')}</h1></main>`
  const { rows, figures } = view.value
  return html`<main class="display">
    <ul tabindex="0">${rows.map(Row)}</ul>
    <dl>${figures.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
  </main>`
}

channel.onmessage = ({ data }) => {
  if (data === 'ask') return
  view.value = data
  requestAnimationFrame(() => document.querySelector('li:last-child')?.scrollIntoView())
}
channel.postMessage('ask')
addEventListener('dblclick', () => document.documentElement.requestFullscreen())
createApp(Display).mount('#app')
