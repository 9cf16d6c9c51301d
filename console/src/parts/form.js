// The dialog that confirms each change. It describes the effect and asks for the needed values and a reason. It stays
// open, with everything that was typed, until the server has accepted the change. The whole console shares one dialog,
// so refreshing a screen cannot close it.
import { ElButton, ElDialog, ElInput, html, reactive, ref } from '../libraries.js'
import { t } from '../language.js'
import { storeLabel } from './names.js'
import { errorInWords } from './reasons.js'
import { StorePicker } from './store-picker.js'

const REASON_MAX = 200

const current = ref(null)

/* The dialog belongs to the current screen, so it closes when the user goes to another screen. */
addEventListener('hashchange', () => {
  if (!current.value?.isBusy) current.value = null
})

/* Grows with each form that was sent, also if it failed: a proposal may have been decided all the same. */
export const submissions = ref(0)

export const isFormOpen = () => current.value !== null

function initialValue(field) {
  if (field.isMultiple) return [...(field.value ?? [])]
  return field.value ?? field.options?.[0]?.[0] ?? ''
}

/* title() and effect() give its texts. A field is {name, label(), options?: [[value, label()]]}, and may have:
 *
 *   value             what it has at first
 *   param             its path in the request, if that is not its name
 *   hint(values)      a line below it
 *   type              that of its input element, such as `date` or `password`
 *   suggestions       texts that the input offers
 *   isRequired        it must not be empty
 *   isMultiple        its options are checkboxes, and its value is a list
 *   isStore           it is the code of a store, for which the user can search; with isMultiple, a list of codes
 *   others            further [value, text] before the stores
 *   isVerbatim        it is a name, whose full-width characters must stay
 *   hasLines          it is a longer text, which is sent as it was typed
 *   maxLength         in characters, instead of 200
 *   rows              the height of a `textarea`
 *   isShown(values)   it depends on other fields; submit() does not get it while it is hidden
 *
 * details() gives markup to show below the effect. With `isReasonOptional`, the user may leave the reason empty.
 * A change that `isRoutine` asks for an optional note instead; without one, its reason is `reason` or else its title.
 * submit(values) gets the fields and `reason`; what it throws as an error of the API is shown. A form that `isStep`
 * changes nothing and asks for no reason; its submit() opens the next form. One that `hasNoReason` is for a call that
 * takes none. With test(values) it has a button that tries the values; that returns a function for its result. */
export function openForm(form) {
  const { title, effect, details, isRoutine, isStep, hasNoReason, fields = [], reason = '', submit } = form
  const isNote = isRoutine || fields.some(field => field.name === 'cause')
  const values = Object.fromEntries(fields.map(field => [field.name, initialValue(field)]))
  current.value = reactive({
    title,
    effect,
    details,
    isReasonOptional: isRoutine || form.isReasonOptional,
    fields: isStep || hasNoReason ? fields : [...fields, isNote ? NOTE : REASON],
    isStep,
    hasNoReason,
    submit: values => submit(isRoutine ? { ...values, reason: values.reason || reason || title() } : values),
    test: form.test,
    tested: null,
    values: { ...values, reason: isRoutine ? '' : reason },
    error: null,
    isBusy: false,
  })
}

/* Replaces the form by what its change has returned. Only the dialog has that, and forgets it when it closes.
 * Content that `isChoice` has buttons of its own. */
export function showResult({ title, content, isChoice }) {
  current.value = { title, content, isChoice }
}

/* For submit() to throw, if it finds a mistake by itself. */
export const mistake = (zh, en) => ({ code: 'bad_value', message: { zh, en } })

/* A Chinese input method may write ６ for 6. */
export const plain = text => text.normalize('NFKC')

/* A mobile's or a card's number, also in groups. Channels' numbers of payments are longer. */
const NUMBER = /(?<!\d)((86)?1\d{2}[ -]?\d{4}[ -]?\d{4}|(\d{4}[ -]?){3}\d{4,7})(?!\d)/

const REASON = { name: 'reason', type: 'textarea', isVerbatim: true, label: () => t('原因', 'Reason') }

/* Also beside a field for the cause, where a second "reason" would puzzle the user. */
const NOTE = { ...REASON, label: () => t('备注', 'Note') }

const shownFields = form => form.fields.filter(field => field.isShown?.(form.values) ?? true)

function cleanValue({ options, isMultiple, isVerbatim, hasLines }, value) {
  if (options || isMultiple) return value
  if (hasLines) return value.trim()
  return (isVerbatim ? value : plain(value)).replace(/\s+/g, ' ').trim()
}

async function send(form, isTest) {
  if (form.isBusy) return
  const fields = shownFields(form)
  const values = Object.fromEntries(fields.map(field => [field.name, cleanValue(field, form.values[field.name])]))
  const empty = fields.find(field => field.isRequired && values[field.name].length === 0)
  Object.assign(form, { isBusy: true, error: null, tested: null })
  try {
    if (empty) throw mistake(`请填写“${empty.label()}”。`, `Please fill in “${empty.label()}”.`)
    if (isTest) {
      form.tested = await form.test(values)
      return
    }
    const label = form.fields.at(-1)?.label()
    if (values.reason === '' && !form.isReasonOptional)
      throw mistake(`请填写${label}。`, `Please give a ${label.toLowerCase()}.`)
    if (NUMBER.test(plain(values.reason ?? '')))
      throw mistake(
        `请从${label}中删去手机号或卡号。`,
        `Remove the phone or card number from the ${label.toLowerCase()}.`,
      )
    await Promise.resolve(form.submit(values)).finally(() => submissions.value++)
    if (current.value === form) current.value = null
  } catch (error) {
    if (error instanceof Error) throw error // a mistake of ours, not an answer
    form.error = error
  } finally {
    form.isBusy = false
  }
}

function Choices({ form, field: { name, label, options } }) {
  const toggle = (value, isChecked) => {
    form.values[name] = [...form.values[name].filter(other => other !== value), ...(isChecked ? [value] : [])]
  }
  return html`<fieldset class="form-choices">
    <legend>${label()}</legend>
    ${options.map(
      ([value, text]) => html`<label key=${value}>
        <input
          type="checkbox"
          checked=${form.values[name].includes(value)}
          onChange=${event => toggle(value, event.target.checked)}
        />
        ${text()}
      </label>`,
    )}
  </fieldset>`
}

const Field = ({
  form,
  field: { name, label, options, type, hint, suggestions, maxLength, rows },
}) => html`<div class="form-field">
  <label for=${'field-' + name}>${label()}</label>
  ${
    options
      ? html`<select
          id=${'field-' + name}
          class="choose"
          onChange=${event => {
            form.values[name] = event.target.value
          }}
        >
          ${options.map(
            ([value, text]) => html`<option value=${value} selected=${value === form.values[name]}>${text()}</option>`,
          )}
        </select>`
      : html`<${ElInput}
          id=${'field-' + name}
          type=${type ?? 'text'}
          rows=${rows}
          maxlength=${maxLength ?? REASON_MAX}
          autocomplete=${type === 'password' ? 'new-password' : 'off'}
          spellcheck=${form.test ? false : undefined}
          list=${suggestions && 'suggestions-' + name}
          modelValue=${form.values[name]}
          onInput=${value => {
            form.values[name] = value
          }}
        />`
  }
  ${
    suggestions &&
    html`<datalist id=${'suggestions-' + name}>${suggestions.map(text => html`<option value=${text} />`)}</datalist>`
  }
  ${hint && html`<small>${hint(form.values)}</small>`}
</div>`

const StoreField = ({ form, field: { name, label, others = [] } }) => html`<label class="form-field">
  <span>${label()}</span>
  <${StorePicker}
    label=${label()}
    value=${form.values[name]}
    others=${[['', t('请选择', 'Choose')], ...others]}
    choose=${code => {
      form.values[name] = code
    }}
  />
</label>`

/* The chosen stores are checkboxes, and a picker adds one. */
function StoresField({ form, field }) {
  const chosen = form.values[field.name]
  const add = code => {
    if (code && !chosen.includes(code)) form.values[field.name] = [...chosen, code]
  }
  const options = chosen.map(code => [code, () => storeLabel(code)])
  return html`<div class="form-field">
    <${Choices} form=${form} field=${{ ...field, options }} />
    <${StorePicker}
      key=${chosen.length}
      label=${t('添加门店', 'Add a store')}
      value=""
      others=${[['', t('添加门店…', 'Add a store…')]]}
      choose=${add}
    />
  </div>`
}

function componentOf(field) {
  if (field.isStore) return field.isMultiple ? StoresField : StoreField
  return field.isMultiple ? Choices : Field
}

/* The fields that are shown. A page can use this with a reactive `{fields, values}` of its own. */
export const FieldList = ({ form }) =>
  shownFields(form).map(field => html`<${componentOf(field)} key=${field.name} form=${form} field=${field} />`)

const Result = ({ content, isChoice, close }) => html`<div class="change-result">
  ${content()}
  ${!isChoice && html`<div class="buttons"><${ElButton} type="primary" onClick=${close}>${t('完成', 'Done')}<//></div>`}
</div>`

const Fields = ({ form, close }) => html`<form
  class="change-form"
  onSubmit=${event => {
    event.preventDefault()
    send(form)
  }}
>
  <p>${form.effect()}</p>
  ${form.details?.()}
  <${FieldList} form=${form} />
  ${
    !form.isStep &&
    !form.hasNoReason &&
    html`<p class="hint">
      ${form.isReasonOptional && t('选填。', 'Optional. ')}
      ${t('内容会永久保存，请勿填写手机号或卡号。', 'It is kept permanently. Do not include phone or card numbers.')}
    </p>`
  }
  ${form.error && html`<p class="note danger" role="alert">${errorInWords(form.error, form.fields)}</p>`}
  ${form.tested?.()}
  <div class="buttons">
    <${ElButton} onClick=${close}>${t('取消', 'Cancel')}<//>
    ${
      form.test &&
      html`<${ElButton} aria-disabled=${form.isBusy} onClick=${() => send(form, true)}>${t('测试', 'Test')}<//>`
    }
    <${ElButton} type="primary" native-type="submit" aria-disabled=${form.isBusy}>
      ${form.isStep ? t('下一步', 'Next') : t('提交', 'Submit')}
    <//>
  </div>
</form>`

export const Form = () => {
  const form = current.value
  // The dialog stays open while it sends. Otherwise the user would not see a failure.
  const close = () => {
    if (!form.isBusy) current.value = null
  }
  const focus = () => {
    const first = document.querySelector('.change-form :is(input, select, textarea), .change-result button')
    if (first?.matches('textarea:not(:focus)')) first.setSelectionRange(0, 0) // or a long text would open at its end
    first?.focus()
  }
  return (
    form &&
    html`<${ElDialog}
      key=${form.content ? 'result' : 'form'}
      modelValue=${true}
      title=${form.title()}
      width="min(480px, 94%)"
      closeOnClickModal=${false}
      beforeClose=${close}
      onOpenAutoFocus=${() => setTimeout(focus)}
    >
      ${{
        default: () =>
          form.content
            ? html`<${Result} content=${form.content} isChoice=${form.isChoice} close=${close} />`
            : html`<${Fields} form=${form} close=${close} />`,
      }}
    <//>`
  )
}
