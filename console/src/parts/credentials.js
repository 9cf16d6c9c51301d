// The forms in which users enter a password or a code. They are shared by the sign-in page, the invitation and the
// user's own security settings.
import { ElButton, ElInput, html, reactive } from '../libraries.js'
import { t } from '../language.js'
import { signIn, user } from '../session.js'
import { mistake, plain } from './form.js'
import { errorInWords } from './reasons.js'

const PASSWORD_MIN = 10 // bytes, as at the server
const PASSWORD_MAX = 256

/* A form's values, with `error`, `isBusy` and `submit`. What send() throws as an error of the API becomes `error`. */
export function createForm(values, send) {
  const form = reactive({ ...values, error: null, isBusy: false, submit })
  async function submit(event) {
    event?.preventDefault()
    if (form.isBusy) return
    Object.assign(form, { isBusy: true, error: null })
    try {
      await send(form)
    } catch (error) {
      if (error instanceof Error) throw error // a mistake of ours, not an answer
      form.error = error
    } finally {
      form.isBusy = false
    }
  }
  return form
}

/* The input for form[name]. Further attributes go to the input. */
export const Field = ({ form, name, label, id = name, ...attributes }) => html`<label for=${id}>${label}</label>
  <${ElInput}
    id=${id}
    size="large"
    required
    modelValue=${form[name]}
    onInput=${value => {
      form[name] = value
    }}
    ...${attributes}
  />`

/* The form's error, and its button. */
export const Submit = ({ form, label }) => html`${
  form.error && html`<p class="note danger" role="alert">${errorInWords(form.error)}</p>`
}
  <${ElButton} type="primary" size="large" native-type="submit" aria-disabled=${form.isBusy}>${label}<//>`

export const CodeField = ({ form, id, label = t('动态码或恢复码', 'Verification or recovery code') }) => html`<${Field}
  form=${form}
  name="code"
  id=${id}
  label=${label}
  autocomplete="one-time-code"
  maxlength="64"
/>`

/* The fields `password` and `again`. */
export const NewPasswordFields = ({ form }) => html`<${Field}
    form=${form}
    name="password"
    id="new-password"
    label=${t('新密码', 'New password')}
    type="password"
    autocomplete="new-password"
  />
  <${Field}
    form=${form}
    name="again"
    label=${t('确认新密码', 'Confirm new password')}
    type="password"
    autocomplete="new-password"
  />
  <small>
    ${t('至少 10 个字符。几个互不相关的词连在一起，好记又难猜。', 'At least 10 characters. Several unrelated words work well.')}
  </small>`

/* Returns the password of these fields, or throws what is wrong with it. */
export function newPassword({ password, again }) {
  const bytes = new TextEncoder().encode(password).length
  if (bytes < PASSWORD_MIN)
    throw mistake('密码太短，请至少输入 10 个字符。', 'Too short. Enter at least 10 characters.')
  if (bytes > PASSWORD_MAX) throw mistake('密码太长，请换一个短一些的。', 'Too long. Choose a shorter password.')
  if (password !== again) throw mistake('两次输入的密码不一致。', 'The passwords do not match.')
  return password
}

/* A code as the server takes it; undefined if none was typed. */
export const typedCode = form => plain(form.code).trim() || undefined

/* Signs the user in again, which lets them make one change of their credentials. Then it calls `next`. */
export const Confirm = {
  props: ['next'],
  setup(props) {
    const form = createForm({ password: '', code: '' }, async () => {
      await signIn(user.value.name, form.password, { code: typedCode(form), for_change: true })
      await props.next()
    })
    return () => html`<form class="credentials" onSubmit=${form.submit}>
      <${Field}
        form=${form}
        name="password"
        id="current-password"
        label=${t('当前密码', 'Current password')}
        type="password"
        autocomplete="current-password"
      />
      ${user.value.has_totp && html`<${CodeField} form=${form} id="current-code" />`}
      <${Submit} form=${form} label=${t('继续', 'Continue')} />
    </form>`
  },
}
