// The pages before the console: the sign-in of users and of the administrator, an invitation, and a user's first
// setup of TOTP. The sign-in form also appears when the session ends while a page is open.
import iconUrl from '../../icon.svg'
import { html, onMounted, ref, watch } from '../libraries.js'
import { productName, speak, t } from '../language.js'
import { post } from '../api.js'
import {
  CodeField,
  Field,
  NewPasswordFields,
  Submit,
  createForm,
  newPassword,
  typedCode,
} from '../parts/credentials.js'
import { mistake } from '../parts/form.js'
import { notifyError } from '../parts/notify.js'
import { TotpSetup } from '../parts/totp-setup.js'
import { go, route, updateRoute } from '../route.js'
import { isAdmin, leave, signIn, signInAsAdmin, signOut, user } from '../session.js'

const Logo = () => html`<img src=${iconUrl} alt="" width="44" height="44" />`

const Language =
  () => html`<button type="button" class="link" lang=${t('en', 'zh')} onClick=${() => speak(t('en', 'zh'))}>
  ${t('English', '中文')}
</button>`

const Form = {
  setup() {
    const known = user.value?.name // only the same user may continue with what they have typed
    const needsCode = ref(user.value?.has_totp ?? false) // only HQ asks for one, and only after the right password
    const form = createForm({ name: known ?? '', password: '', code: '' }, () =>
      signIn(form.name, form.password, { code: typedCode(form) }).catch(error => {
        if (error.code !== 'code_needed') throw error
        needsCode.value = true
      }),
    )
    watch(needsCode, () => document.getElementById('code')?.focus(), { flush: 'post' })

    return () => html`<form class="panel" onSubmit=${form.submit}>
      <${Logo} />
      <h1 id="sign-in-title">
        ${known ? t('请重新登录', 'Sign in again') : productName()}
      </h1>
      ${
        known &&
        html`<p>
          ${t(
            '登录已失效。您填写的内容都还在，登录后自动继续。',
            'Your session has ended. Sign in to continue where you left off.',
          )}
        </p>`
      }
      <${Field}
        form=${form}
        name="name"
        label=${t('用户名', 'User name')}
        autofocus=${!known}
        disabled=${!!known}
        autocomplete="username"
      />
      <${Field}
        form=${form}
        name="password"
        label=${t('密码', 'Password')}
        type="password"
        autocomplete="current-password"
      />
      ${needsCode.value && html`<${CodeField} form=${form} />`}
      <${Submit} form=${form} label=${t('登录', 'Sign in')} />
      <p class="hint">${t('忘记密码？请联系运维人员。', 'Forgot your password? Ask your sysadmin.')}</p>
      ${
        known
          ? html`<button type="button" class="link" onClick=${leave}>
              ${t('切换账号', 'Sign in as another user')}
            </button>`
          : html`<a href="#/invitation">${t('我有邀请码', 'I have an invitation')}</a>
              <a href="#/admin">${t('管理员登录', 'Administrator sign-in')}</a>
              <${Language} />`
      }
    </form>`
  },
}

const NOT_AT_HQ = [
  '邀请码只能在总部的管理后台使用，请向运维人员索取网址。',
  'An invitation works only in HQ’s console. Ask your sysadmin for its address.',
]

/* The code of an invitation's link. It leaves the address at once, so that no bookmark or later screenshot has it. */
const linkedCode = ref('')
watch(
  () => route.path === '/invitation' && route.query.code,
  code => {
    if (!code) return
    linkedCode.value = code
    history.replaceState(null, '', '#/invitation')
    updateRoute()
  },
  { immediate: true },
)

const Invitation = {
  setup() {
    const form = createForm({ invitation: linkedCode.value, password: '', again: '' }, async () => {
      const body = { invitation: form.invitation.replace(/^.*code=|\s/g, ''), password: newPassword(form) }
      const { name } = await post('/invitation', body).catch(error => {
        throw ['unauthorized', 'not_found'].includes(error.code) ? mistake(...NOT_AT_HQ) : error
      })
      linkedCode.value = ''
      await signIn(name, body.password).finally(() => go('/'))
    })
    watch(linkedCode, code => code && (form.invitation = code))
    return () => html`<form class="panel" onSubmit=${form.submit}>
      <${Logo} />
      <h1>${t('设置您的密码', 'Choose your password')}</h1>
      <${Field} form=${form} name="invitation" label=${t('邀请码', 'Invitation code')} autocomplete="off" />
      <${NewPasswordFields} form=${form} />
      <${Submit} form=${form} label=${t('保存并登录', 'Save and sign in')} />
      <a href="#/">${t('返回登录', 'Back to sign-in')}</a>
      <${Language} />
    </form>`
  },
}

const ADMIN_NOT_AT_HQ = [
  '管理员只能登录总部的管理后台，请输入总部的管理员令牌。',
  'The administrator signs in only at HQ’s console, with HQ’s token.',
]

/* Browsers do not offer to save a field that is marked as a one-time code. */
const AdminForm = {
  setup() {
    const form = createForm({ token: '' }, async () => {
      const isFirst = !user.value
      await signInAsAdmin(form.token.trim()).catch(error => {
        throw error.param ? mistake(...ADMIN_NOT_AT_HQ) : error
      })
      if (isFirst) go('/users')
    })
    return () => html`<form class="panel" onSubmit=${form.submit}>
      <${Logo} />
      <h1 id="sign-in-title">
        ${user.value ? t('请重新登录', 'Sign in again') : t('管理员登录', 'Administrator sign-in')}
      </h1>
      <${Field}
        form=${form}
        name="token"
        label=${t('管理员令牌', 'Administrator’s token')}
        type="password"
        autocomplete="one-time-code"
      />
      <small>
        ${t(
          '令牌在总部数据目录的 admin.token 文件中。浏览器不会保存它。',
          'It is in the file admin.token of HQ’s data folder. The browser does not keep it.',
        )}
      </small>
      <${Submit} form=${form} label=${t('登录', 'Sign in')} />
      <button type="button" class="link" onClick=${leave}>${t('以用户身份登录', 'Sign in as a user')}</button>
      <${Language} />
    </form>`
  },
}

const FORMS = { '/invitation': Invitation, '/admin': AdminForm }

export const SignIn = () => html`<main class="sign-in">
  <${FORMS[route.path] ?? Form} />
</main>`

export const FirstTotp = ({ done }) => html`<main class="sign-in">
  <div class="panel">
    <${Logo} />
    <h1>${t('设置动态码', 'Set up two-step verification')}</h1>
    <p>
      ${t(
        `${user.value.name}，您的账号登录时除密码外还需要手机上的动态码。`,
        `${user.value.name}, you also need a code from your phone to sign in.`,
      )}
    </p>
    <${TotpSetup} isSignedInForIt=${true} done=${done} />
    <button type="button" class="link" onClick=${() => signOut(false).catch(notifyError)}>
      ${t('退出', 'Sign out')}
    </button>
    <${Language} />
  </div>
</main>`

/* The lock covers the whole page, so that a passer-by sees nothing of it. A dialog on the page below must not
 * receive the lock's key events, nor take the focus back. */
export const Lock = {
  setup() {
    const dialog = ref(null)
    const keep = event => event.stopPropagation()
    onMounted(() => dialog.value.showModal())
    return () => html`<dialog
      ref=${dialog}
      class="lock sign-in"
      aria-labelledby="sign-in-title"
      onClose=${() => dialog.value?.showModal()}
      onKeydown=${keep}
      onFocusin=${keep}
      onFocusout=${keep}
    >
      <${isAdmin() ? AdminForm : Form} />
    </dialog>`
  },
}
