// The page of a host that is not enrolled: it sends a token to the agent, and then opens the counter.
import iconUrl from '../icon.svg'
import { createApp, html, language, reactive, readJson, said, speak, t, watch } from './shared.js'

export * as language from '../../console/src/language.js' // as in exports.js

const CALL = '/v1/enrollment'
const OPEN_AFTER_MS = 4000 // time to read the result; the agent has closed the page's connections by then

const NO_ANSWER = {
  message: {
    zh: '与主机的连接已中断。请刷新本页；如果仍是本页，再用同一令牌重试。',
    en: 'The connection to the host was lost. Reload this page. If it appears again, try the same token again.',
  },
}

const state = reactive({ token: '', isBusy: false, error: null, enrolled: null })

const call = options =>
  fetch(CALL, options)
    .then(readJson)
    .catch(() => ({ error: NO_ANSWER }))

/* A user may paste the whole command, or type with an input method that writes full-width letters. */
const typedToken = () => state.token.normalize('NFKC').replace(/^\s*(sudo\s+)?trib-\w+\s+enroll\s/, '')

async function submit(event) {
  event.preventDefault()
  if (state.isBusy) return
  Object.assign(state, { isBusy: true, error: null })
  const body = JSON.stringify({ token: typedToken() })
  const answer = await call({ method: 'POST', headers: { 'Content-Type': 'application/json' }, body })
  Object.assign(state, { isBusy: false, error: answer.error, enrolled: answer.error ? null : answer })
  if (answer.error) document.querySelector('textarea').select() // so that the next scan replaces the token
  if (answer.counter) setTimeout(() => location.replace(answer.counter), OPEN_AFTER_MS)
}

/* A scanner ends the token with Enter. */
function onKeydown(event) {
  if (event.key === 'Enter' && !event.isComposing) submit(event)
}

const TokenForm = () => html`<form class="stack" onSubmit=${submit}>
  <p class="hint">
    ${t(
      '请粘贴总部发给本店的入网令牌，或用扫码枪扫描它的二维码。',
      'Paste the enrolment token that HQ has sent for this store, or scan its QR code.',
    )}
  </p>
  <label class="field">
    <span>${t('入网令牌', 'Enrolment token')}</span>
    <textarea
      name="token"
      rows="6"
      autofocus
      autocomplete="off"
      spellcheck="false"
      placeholder="TRIB-STORE-…"
      value=${state.token}
      onInput=${event => (state.token = event.target.value)}
      onKeydown=${onKeydown}
    />
  </label>
  <p class="refusal" role="alert">${said(state.error?.message)}</p>
  ${state.error?.detail && html`<small lang="en">${state.error.detail}</small>`}
  <button class="button primary" disabled=${state.isBusy}>
    ${state.isBusy ? t('正在联系总部…', 'Contacting HQ…') : t('入网', 'Enrol')}
  </button>
</form>`

const nextStep = counter =>
  counter
    ? t(
        '即将打开收银端，请准备好店长码。主机已换用本店的证书，浏览器会再提示一次。',
        "The counter opens in a moment: have the manager's code ready. " +
          "The host now has the store's own certificate, so the browser warns once more.",
      )
    : t(
        '本机的配置关闭了收银端，现在可以配对收银机。',
        'This host’s settings keep the counter off. Pair its tills now.',
      )

const Enrolled = ({ store, counter }) => html`<div class="stack" role="status">
  <h2>${t(`门店 ${store} 已入网`, `Store ${store} is enrolled`)}</h2>
  <p>${nextStep(counter)}</p>
  ${counter && html`<a class="button primary" href=${counter}>${t('打开收银端', 'Open the counter')}</a>`}
</div>`

const Page = () => html`<main class="gate">
  <div class="panel stack">
    <header>
      <img src=${iconUrl} alt="" />
      <h1>${t('门店入网', 'Enrol this store')}</h1>
      <button type="button" class="language" onClick=${() => speak(t('en', 'zh'))}>${t('EN', '中文')}</button>
    </header>
    ${state.enrolled ? Enrolled(state.enrolled) : TokenForm()}
  </div>
</main>`

watch(language, () => (document.title = t('百川 · 门店入网', 'Tributary · enrolment')), { immediate: true })

// An enrolled host serves this file too, but does not know the call.
call().then(({ error }) => {
  if (error?.code === 'not_found') location.replace('/')
  else state.error = error
})
createApp(Page).mount('#app')
