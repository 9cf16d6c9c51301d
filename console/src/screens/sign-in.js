// Asks for the user's name and password: at the start, and when the session ends while a page is open.
import { ElButton, ElInput, html, onMounted, ref } from '../libraries.js'
import { said, speak, t } from '../language.js'
import { leave, signIn, user } from '../session.js'

const Form = {
  setup() {
    const known = user.value?.name // only the same user may continue with what they have typed
    const name = ref(known ?? '')
    const password = ref('')
    const error = ref(null)

    async function submit(event) {
      event.preventDefault()
      error.value = await signIn(name.value, password.value).then(
        () => null,
        failure => failure,
      )
    }

    return () => html`<form onSubmit=${submit}>
      <img src="icon.svg" alt="" width="44" height="44" />
      <h1 id="sign-in-title">
        ${known ? t('请重新登录', 'Sign in again') : t('百川 · 储值管理', 'Tributary · stored value')}
      </h1>
      ${
        known &&
        html`<p>
          ${t(
            '登录已失效。您填写的内容都还在，登录后自动继续。',
            'Your session has ended. All that you typed is kept, and goes on afterwards.',
          )}
        </p>`
      }
      <label for="name">${t('用户名', 'Name')}</label>
      <${ElInput}
        id="name"
        size="large"
        required
        autofocus=${!known}
        disabled=${!!known}
        autocomplete="username"
        modelValue=${name.value}
        onInput=${value => {
          name.value = value
        }}
      />
      <label for="password">${t('密码', 'Password')}</label>
      <${ElInput}
        id="password"
        size="large"
        required
        type="password"
        autocomplete="current-password"
        modelValue=${password.value}
        onInput=${value => {
          password.value = value
        }}
      />
      ${error.value && html`<p class="note danger" role="alert">${said(error.value.message)}</p>`}
      <${ElButton} type="primary" size="large" native-type="submit">${t('登录', 'Sign in')}<//>
      <p class="hint">${t('忘记密码？请找运维人员。', 'Forgot the password? Ask your sysadmin.')}</p>
      ${
        known
          ? html`<button type="button" class="link" onClick=${leave}>
              ${t('换一个人登录', 'Sign in as another user')}
            </button>`
          : html`<button type="button" class="link" lang=${t('en', 'zh')} onClick=${() => speak(t('en', 'zh'))}>
              ${t('English', '中文')}
            </button>`
      }
    </form>`
  },
}

export const SignIn = () => html`<main class="sign-in"><${Form} /></main>`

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
      <${Form} />
    </dialog>`
  },
}
