// The user's own password, TOTP and script token. Each change begins with the current password.
import { ElButton, html, ref } from '../libraries.js'
import { t } from '../language.js'
import { post } from '../api.js'
import { local } from '../format.js'
import { Confirm, NewPasswordFields, Submit, createForm, newPassword } from '../parts/credentials.js'
import { TotpSetup } from '../parts/totp-setup.js'
import { leave, ownPath, resume, user } from '../session.js'

const PasswordChange = {
  props: ['done'],
  setup() {
    const step = ref('confirm')
    const form = createForm({ password: '', again: '' }, async () => {
      try {
        await post(ownPath('password'), { password: newPassword(form) })
        step.value = 'done'
      } catch (error) {
        if (error.code !== 'forbidden') throw error
        step.value = 'confirm' // the sign-in is too old
      }
    })
    const next = () => {
      step.value = 'choose'
    }
    const steps = {
      confirm: () => html`<${Confirm} next=${next} />`,
      choose: () => html`<form class="credentials" onSubmit=${form.submit}>
        <${NewPasswordFields} form=${form} />
        <${Submit} form=${form} label=${t('保存密码', 'Save password')} />
      </form>`,
      done: () => html`<div class="credentials">
        <p class="note" role="status">${t('密码已修改。', 'Your password has been changed.')}</p>
        <${ElButton} type="primary" size="large" onClick=${leave}>${t('重新登录', 'Sign in again')}<//>
      </div>`,
    }
    return () => steps[step.value]()
  },
}

const NewToken = {
  props: ['done'],
  setup(props) {
    const token = ref(null)
    async function make() {
      token.value = (await post(ownPath('token'), {})).token
      await resume()
    }
    return () =>
      token.value
        ? html`<div class="credentials">
            <p class="note warning">
              ${t(
                '令牌只显示这一次。拿到它的人都能以您的名义操作，请勿交给他人。',
                'The token is shown only now. Anyone who has it can act in your name, so do not share it.',
              )}
            </p>
            <code class="secret">${token.value}</code>
            <${ElButton} type="primary" size="large" onClick=${props.done}>${t('我已保存', 'I have saved it')}<//>
          </div>`
        : html`<${Confirm} next=${make} />`
  },
}

function totpState({ has_totp: hasTotp, recovery_codes_left: left }) {
  if (!hasTotp)
    return t(
      '尚未启用。启用后，登录时还需输入手机上的动态码。',
      'Off. When it is on, signing in also requires a code from your phone.',
    )
  return t(
    `已启用，还剩 ${left} 个恢复码。重新设置后，原来的密钥和恢复码随即失效。`,
    `On. Recovery codes left: ${left}. Setting it up again invalidates the old key and recovery codes.`,
  )
}

function tokenState({ token_ends: ends }) {
  const use = t('供 tribctl 和脚本使用。', 'For tribctl and for scripts. ')
  if (!ends) return use + t('您还没有令牌。', 'You have no token.')
  return (
    use +
    t(
      `现有令牌的有效期至 ${local(ends)}，换发后随即失效。`,
      `Yours is valid until ${local(ends)}; a new token replaces it.`,
    )
  )
}

const sections = () => [
  {
    part: PasswordChange,
    title: t('密码', 'Password'),
    state: t(
      '修改密码后，所有设备上的登录和您的令牌都会失效。',
      'Changing your password signs you out everywhere and revokes your token.',
    ),
    action: t('修改密码', 'Change password'),
  },
  {
    part: TotpSetup,
    title: t('动态码', 'Two-step verification (TOTP)'),
    state: totpState(user.value),
    action: user.value.has_totp ? t('重新设置', 'Set up again') : t('设置动态码', 'Set up'),
  },
  {
    part: NewToken,
    title: t('个人令牌', 'Personal token'),
    state: tokenState(user.value),
    action: t('生成新令牌', 'Create new token'),
  },
]

export const Security = {
  setup() {
    const open = ref(null) // the index of the section whose change is under way
    const show = index => () => {
      open.value = index
    }
    return () => html`<section class="page">
      <header class="page-head">
        <h1>${t('登录与安全', 'Sign-in and security')}</h1>
      </header>
      ${sections().map(
        ({ part, title, state, action }, i) => html`<section class="card security" key=${i}>
          <h2>${title}</h2>
          <p>${state}</p>
          ${
            open.value === i
              ? html`<${part} done=${show(null)} />`
              : html`<${ElButton} onClick=${show(i)}>${action}<//>`
          }
        </section>`,
      )}
    </section>`
  },
}
