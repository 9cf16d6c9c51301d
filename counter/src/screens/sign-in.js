// The screens before the work begins: pairing the browser by a code, and signing in.
import iconUrl from '../../icon.svg'
import { isHostDown, lockout, mistake, refusal } from '../api.js'
import { DueBanner, SoundBanner } from '../board/bell.js'
import { useKeys } from '../keys.js'
import { StaffChoices } from '../parts/approval.js'
import { Button, Field, SCAN_REFUSED } from '../parts/controls.js'
import { PinPad, takePin } from '../parts/dialog.js'
import { Banners, LanguageButton } from '../parts/frame.js'
import { Refusal } from '../parts/notice.js'
import { pair, session, signIn } from '../session.js'
import { html, nextTick, onMounted, reactive, ref, said, t } from '../shared.js'

const DEVICE_CODE = 8
const MANAGER_CODE = 12

const WRONG_CODE = mistake(
  '配对码不正确、已使用或已过期。新的店长码须等门店联网后才能使用。',
  "This code is wrong, used or expired. A new manager's code works only after the store has been online.",
)

const field = () => document.querySelector('main input')

/* A form whose `submit` is also Enter's. */
function useForm(fields, act, keys = {}) {
  const form = reactive({ ...fields, error: null, isBusy: false })
  async function submit() {
    if (form.isBusy) return
    Object.assign(form, { isBusy: true, error: null })
    try {
      await act(form)
    } catch (error) {
      form.error = refusal(error)
    }
    form.isBusy = false
    nextTick(() => field()?.focus())
  }
  useKeys({ keys: () => ({ ...keys, Enter: submit }), scan: () => (form.error = SCAN_REFUSED), field })
  onMounted(() => field()?.focus())
  return { form, submit }
}

const Gate = ({ title, hint, contents }) => html`<main class="gate">
  <div class="panel stack">
    <header>
      <img src=${iconUrl} alt="" />
      <h1>${title}</h1>
      <${LanguageButton} />
    </header>
    <p class="hint">${hint}</p>
    ${isHostDown.value && html`<${Banners} />`}
    ${contents}
  </div>
</main>`

/* The new PIN is typed twice. Returns it after the second time, and undefined after the first. */
export function takeNewPin(form) {
  const { firstPin } = form
  form.firstPin = ''
  const pin = takePin(form)
  if (!firstPin) form.firstPin = pin
  else if (pin !== firstPin) throw mistake('两次输入的密码不一致，请重新设置。', 'The two PINs differ. Begin again.')
  return firstPin ? pin : undefined
}

export const newPinLabel = form =>
  form.firstPin ? t('再次输入新密码', 'New PIN again') : t('新密码（6 位数字）', 'New PIN (6 digits)')

/* `back` is given if the browser is paired already, as when a manager has forgotten the PIN. */
export const Pair = {
  props: ['back'],
  setup(props) {
    async function act(form) {
      const code = form.code.normalize('NFKC').replace(/[\s-]/g, '')
      if (![DEVICE_CODE, MANAGER_CODE].includes(code.length) || /[^\w]/.test(code))
        throw mistake(
          '店长码为 12 位，设备配对码为 8 位。',
          "A manager's code has 12 characters, and a device's code 8.",
        )
      if (code.length === MANAGER_CODE && !form.asksPin) {
        form.asksPin = true
        return
      }
      const pin = form.asksPin ? takeNewPin(form) : undefined
      if (form.asksPin && !pin) return
      await pair(code, pin).catch(error => {
        form.asksPin = error.param === 'pin'
        throw error.code === 'unauthorized' ? WRONG_CODE : error
      })
      props.back?.()
    }
    const { form, submit } = useForm({ code: '', pin: '', firstPin: '', asksPin: false }, act, { Escape: props.back })

    return () => {
      const hint = form.asksPin
        ? t('请为自己设置登录密码。', 'Choose the PIN with which you will sign in.')
        : t(
            '请输入总部发给店长的店长码，或店长生成的设备配对码。',
            "Enter a manager's code from HQ, or a device's code from your manager.",
          )
      const input = form.asksPin
        ? html`<${PinPad} form=${form} label=${newPinLabel(form)} />`
        : html`<${Field} form=${form} name="code" inputmode="text" label=${t('配对码', 'Code')} />`
      const contents = html`<div class="stack">
        ${input}
        <${Refusal} of=${form.error} />
        <div class="actions">
          ${props.back && html`<${Button} text=${t('返回', 'Back')} shortcut="Esc" act=${props.back} />`}
          <${Button} text=${t('继续', 'Continue')} kind="primary" shortcut="Enter" act=${submit} />
        </div>
      </div>`
      return html`<${Gate} title=${t('配对收银台', 'Pair this counter')} hint=${hint} contents=${contents} />`
    }
  },
}

const StaffSignIn = {
  props: ['useCode'],
  setup(props) {
    const staff = () => session.value.staff.filter(one => one.has_pin)
    function step(by) {
      const at = staff().findIndex(one => one.staff === form.staff)
      form.staff = staff().at((at + by) % staff().length)?.staff
    }
    async function act(form) {
      if (!form.staff) throw mistake('请先选择员工。', 'Choose your name first.')
      await signIn(form.staff, takePin(form))
    }
    const first = staff().length === 1 ? staff()[0].staff : undefined
    const keys = { ArrowDown: () => step(1), ArrowUp: () => step(-1) }
    const { form, submit } = useForm({ staff: first, pin: '' }, act, keys)

    return () => {
      const { name, store, lane } = session.value
      const hint = t(
        `${lane} 号收银台。请选择姓名并输入密码；没有你的名字时，请店长为你设置密码。`,
        `Lane ${lane}. Choose your name and enter your PIN. If your name is missing, ask a manager to set your PIN.`,
      )
      const contents = html`<div class="stack">
        <${DueBanner} />
        <${SoundBanner} />
        <${StaffChoices} form=${form} staff=${staff()} />
        <${PinPad} form=${form} label=${t('密码', 'PIN')} />
        <${Refusal} of=${form.error ?? (lockout.value?.code === 'staff_disabled' && lockout.value)} />
        <${Button} text=${t('登录', 'Sign in')} kind="primary" shortcut="Enter" act=${submit} />
        <${Button} text=${t('使用店长码', "Use a manager's code")} kind="link" act=${props.useCode} />
      </div>`
      return html`<${Gate} title=${said(name) || store} hint=${hint} contents=${contents} />`
    }
  },
}

export const SignIn = {
  setup() {
    const hasCode = ref(false)
    return () =>
      hasCode.value
        ? html`<${Pair} back=${() => (hasCode.value = false)} />`
        : html`<${StaffSignIn} useCode=${() => (hasCode.value = true)} />`
  },
}
