// Asks the cashier something in a modal dialog. A dialog takes all keys and scans.
import { mistake, refusal } from '../api.js'
import { missScan, useKeys } from '../keys.js'
import { html, onMounted, reactive, ref, shallowReactive, t } from '../shared.js'
import { CameraButton, CameraView } from './camera.js'
import { Button, Field, Keypad, SCAN_REFUSED } from './controls.js'
import { Refusal } from './notice.js'

const open = shallowReactive([])
let opened = 0

/* Resolves to the answer, or to undefined if the cashier goes back. The texts are functions.
 *
 *   title, action   the heading, and the main button if there is one
 *   body(form, answer)   returns the contents; `answer(value)` closes the dialog
 *   submit(form)    returns the main button's answer. The dialog stays if that is undefined, or to show a refusal.
 *   scan(form, text)   does the same for a scan. Without it, the dialog refuses scans.
 *   keys(form)      returns more actions by key
 *   fields, error   the form's first values, and a refusal to show at first
 *   isRisky         Enter does not press the main button, since it may be a repeated Enter
 *   isNotice        there is nothing to decide, so it has only the main button */
export function ask(question) {
  return new Promise(resolve => {
    const entry = { ...question, id: ++opened }
    entry.answer = value => {
      if (open.includes(entry)) open.splice(open.indexOf(entry), 1)
      resolve(value)
    }
    open.push(entry)
  })
}

export const closeDialogs = () => [...open].forEach(entry => entry.answer())

const Dialog = {
  props: ['entry'],
  setup({ entry }) {
    const element = ref(null)
    const form = reactive({ ...entry.fields, error: entry.error, isBusy: false })
    const field = () => element.value.querySelector('input')
    const focused = document.activeElement

    function answer(value) {
      element.value?.close()
      focused?.blur() // Chromium may have returned the focus without the caret, and the field would take no text
      focused?.focus()
      entry.answer(value)
    }

    async function attempt(action) {
      if (form.isBusy) return
      Object.assign(form, { isBusy: true, error: null })
      try {
        const value = await action(form)
        if (value !== undefined) answer(value)
      } catch (error) {
        form.error = refusal(error)
      } finally {
        form.isBusy = false
      }
    }

    const submit = () => attempt(entry.submit ?? (() => true))

    function step(by) {
      const choices = [...element.value.querySelectorAll('.choices button, input, .actions button')]
      choices.at((choices.indexOf(document.activeElement) + by) % choices.length).focus()
    }

    async function scan(text) {
      if (entry.scan) await attempt(() => entry.scan(form, text))
      else form.error = SCAN_REFUSED
      if (form.error) missScan(text)
    }

    const arrows = { ArrowDown: () => step(1), ArrowUp: () => step(-1) }
    useKeys({
      keys: () => ({
        ...entry.keys?.(form),
        ...arrows,
        Escape: () => answer(),
        Enter: entry.action && !entry.isRisky && submit,
      }),
      scan,
      field,
    })
    onMounted(() => {
      element.value.showModal()
      const first = field() ?? element.value.querySelector('.choices button') ?? element.value
      first.focus()
    })

    const look = entry.isRisky ? { kind: 'danger' } : { kind: 'primary', shortcut: 'Enter' }
    return () => html`<dialog ref=${element} tabindex="-1" aria-label=${entry.title()} onCancel=${() => answer()}>
      <h2>${entry.title()}</h2>
      ${entry.body(form, answer)}
      ${entry.scan && html`<${CameraView} />`}
      <${Refusal} of=${form.error} />
      <div class="actions">
        ${entry.scan && html`<${CameraButton} />`}
        ${!entry.isNotice && html`<${Button} text=${t('返回', 'Back')} shortcut="Esc" act=${() => answer()} />`}
        ${entry.action && html`<${Button} text=${entry.action()} ...${look} act=${submit} />`}
      </div>
    </dialog>`
  },
}

export const Dialogs = () => html`<div>${open.map(entry => html`<${Dialog} key=${entry.id} entry=${entry} />`)}</div>`

/* Takes the PIN out of the form, so that the next try begins with an empty field. */
export function takePin(form, least = 6, most = 6) {
  const pin = form.pin.normalize('NFKC')
  const length = least === most ? least : `${least}–${most}`
  form.pin = ''
  if (!/^\d+$/.test(pin) || pin.length < least || pin.length > most)
    throw mistake(`密码为 ${length} 位数字。`, `A PIN has ${length} digits.`)
  return pin
}

export const PinPad = ({ form, label }) => html`<div class="pad">
  <${Field} form=${form} name="pin" type="password" label=${label} />
  <${Keypad} form=${form} name="pin" />
</div>`

/* Asks for one number with a keypad. `read(text)` returns the answer, or throws a refusal. */
export const askNumber = ({ title, label, placeholder, read }) =>
  ask({
    title,
    action: () => t('确定', 'OK'),
    fields: { text: '' },
    body: form => html`<div class="pad">
      <${Field} form=${form} name="text" label=${label()} placeholder=${placeholder} />
      <${Keypad} form=${form} name="text" hasPoint />
    </div>`,
    submit: form => read(form.text || (placeholder ?? '')),
  })
