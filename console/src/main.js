// Starts the console. It shows the sign-in form, or the menu and the screens that the user has the rights for.
import zhCn from '/vendor/element-plus-2.14.10.zh-cn.js'
import { isLocked } from './api.js'
import { Logo } from './service/brand.js'
import { ElConfigProvider, createApp, html, ref, watch } from './libraries.js'
import { language, said, speak, t } from './language.js'
import { notifyError } from './parts/notify.js'
import { Form } from './parts/form.js'
import { Guide } from './parts/guide.js'
import { Icon } from './parts/icons.js'
import { userName } from './parts/names.js'
import { InboxLink, Menu, Tabs } from './parts/navigation.js'
import { Search } from './parts/search.js'
import { route } from './route.js'
import { homePath, visibleMenu } from './menu.js'
import { Security } from './access/security.js'
import { FirstTotp, Lock, SignIn } from './access/sign-in.js'
import { isAdmin, needsReload, resume, signOut, user } from './session.js'

export * from './exports.js'

/* It is not in the menu. Neither a relay nor the administrator has it. */
const SECURITY = { path: '/security', title: () => t('登录与安全', 'Sign-in and security'), screen: Security }
const hasSecurity = () => !user.value.is_relay && !isAdmin()

const closeUserMenu = () => document.querySelector('.me')?.removeAttribute('open')
addEventListener('click', ({ target }) => target.closest('.me > summary') || closeUserMenu())
addEventListener('keydown', ({ key }) => key === 'Escape' && closeUserMenu())

const UserMenu = () => html`<details class="me">
  <summary>
    <${Icon} of="user" />
    <b>${userName(user.value.name)}</b>
  </summary>
  <div>
    ${!isAdmin() && html`<small>${said(user.value.role)}</small>`}
    <button type="button" lang=${t('en', 'zh')} onClick=${() => speak(t('en', 'zh'))}>${t('English', '中文')}</button>
    ${hasSecurity() && html`<a href=${'#' + SECURITY.path}>${SECURITY.title()}</a>`}
    <button type="button" onClick=${() => signOut(false).catch(notifyError)}>${t('退出', 'Sign out')}</button>
    <button type="button" onClick=${() => signOut(true).catch(notifyError)}>
      ${t('退出所有设备', 'Sign out everywhere')}
    </button>
  </div>
</details>`

function Header({ items, path }) {
  const inbox = items.find(item => item.isInbox)
  return html`<header class="top">
    <a class="brand" href="#/" aria-label=${user.value.chain}><${Logo} /><b>${user.value.chain}</b></a>
    ${!user.value.is_relay && html`<${Search} items=${items} />`}
    <div class="top-links">
      ${inbox && html`<${InboxLink} item=${inbox} />`}
      <${Guide} path=${path} />
      <${UserMenu} />
    </div>
  </header>`
}

const ReloadNote = () => html`<p class="note warning" role="status">
  ${t('系统版本已更新。请先保存正在填写的内容，再', 'The server has another version now. Save your work, and then ')}
  <button type="button" class="link" onClick=${() => location.reload()}>${t('刷新页面', 'reload the page')}</button>
</p>`

function WrongAddress() {
  const words =
    route.path === '/invitation'
      ? t(
          '您已登录。如要接受邀请，请先退出，再打开邀请链接。',
          'To accept an invitation, sign out and open its link again.',
        )
      : t(
          '页面不存在或您无权查看，已为您打开首页。',
          'This page does not exist, or you have no access to it. Here is your home page.',
        )
  return html`<p class="note warning">${words}</p>`
}

const Console = () => {
  const items = visibleMenu()
  const pages = [...items.flatMap(item => item.pages), ...(hasSecurity() ? [SECURITY] : [])]
  const pageAt = path => pages.find(page => page.path === path)
  const current = pageAt(route.path) ?? pageAt(homePath()) ?? pages[0]
  const currentItem = items.find(item => item.pages.includes(current))
  return html`<div class="console">
    <button type="button" class="skip" onClick=${() => document.getElementById('content').focus()}>
      ${t('跳到内容', 'Skip to the content')}
    </button>
    <${Header} items=${items} path=${current.path} />
    <${Menu} items=${items.filter(item => !item.isInbox)} page=${current} />
    <main id="content" tabindex="-1">
      ${needsReload.value && html`<${ReloadNote} />`}
      ${currentItem && html`<${Tabs} item=${currentItem} page=${current} />`}
      ${route.path.length > 1 && route.path !== current.path && html`<${WrongAddress} />`}
      <${current.screen} key=${current.path} />
    </main>
    <${Form} />
  </div>`
}

/* It stays true after TOTP is set up, until the user has saved the recovery codes. */
const isSettingUpTotp = ref(false)
watch(
  () => user.value?.needs_totp,
  isNeeded => {
    isSettingUpTotp.value ||= isNeeded
  },
  { flush: 'sync' },
)

function Content() {
  if (!user.value) return html`<${SignIn} />`
  const done = () => {
    isSettingUpTotp.value = false
  }
  return [
    isSettingUpTotp.value ? html`<${FirstTotp} done=${done} />` : html`<${Console} />`,
    isLocked.value && html`<${Lock} />`,
  ]
}

const App = () =>
  html`<${ElConfigProvider} locale=${language.value === 'zh' ? zhCn : undefined}>${{ default: Content }}<//>`

await resume()
createApp(App).mount('#app')
