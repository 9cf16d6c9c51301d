// The screen of the counter's settings: the keys of a rule file's `counter` besides its catalog.
import { ElButton, computed, html, reactive, ref, watch } from '../libraries.js'
import { t } from '../language.js'
import { load } from '../api.js'
import { submitLabel } from '../goods/article-form.js'
import { Amount, Text, showMistake } from '../goods/fields.js'
import { YUAN_MISTAKE, readText, readYuan } from '../goods/rows.js'
import { askBeforeLeaving } from '../parts/leaving.js'
import { Page } from '../parts/page.js'
import { errorInWords } from '../parts/reasons.js'
import { may } from '../session.js'
import { askToChange } from './change-list.js'
import { DayPrices, checkDayPrices, dayPriceRows, dayPricesOf } from './day-prices.js'
import { NO_RULES } from './draft.js'
import { scaled } from './fields.js'
import { Pending } from './list.js'
import { cashUnits, freeOffTitle, isObject, localPriceTitle } from './sentences.js'
import { sourceReader } from './source.js'
import { readRules } from './versions.js'

const settingsOf = ({ file }) => (isObject(file.counter) ? file.counter : {})

const fieldsOf = settings => ({
  footer: settings.footer ?? '',
  cash_unit: String(settings.cash_unit ?? 1),
  free_off: settings.free_off ? String(settings.free_off / 100) : '',
  scale_codes: [settings.scale_codes ?? []].flat().join(' '),
  local_price_max: settings.local_price_max ? String(settings.local_price_max / 100) : '',
  day_prices: dayPriceRows(settings.day_prices),
})

const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other)

/* The value of each field in the rule file. A setting with its default value is null. */
const VALUES = {
  footer: text => readText(text) || null,
  cash_unit: text => (text === '1' ? null : Number(text)),
  free_off: text => scaled(readYuan(text), 2) || null,
  local_price_max: text => scaled(readYuan(text), 2) || null,
  day_prices: dayPricesOf,
  scale_codes: text =>
    text
      .normalize('NFKC')
      .toUpperCase()
      .match(/[^\s,;、]+/g),
}

const freeOffHint = () =>
  t('收银员每单最多可以少收这么多，再多须经授权。', 'A cashier may take this much off an order. More needs approval.')

const scaleHint = () =>
  t(
    '使用条码秤时填写。I 货号，A 金额，W 克数，C 校验位，X 忽略该位；多种格式用空格分开。',
    'For scales that print labels. I article, A amount, W grams, C check digit, X ignored. Separate formats by spaces.',
  )

const localPriceHint = () =>
  t(
    '扫到目录中没有的条码时，店长可以填写名称和售价，在本店销售 30 天。留空则不允许。',
    'For an unknown barcode, a manager may enter a name and a price, and sell it for 30 days. Empty: not allowed.',
  )

const Fields = ({ draft, source }) => html`<fieldset disabled=${!may('propose')}>
  <${Text}
    of=${draft}
    name="footer"
    label=${t('小票结束语', 'Receipt footer')}
    more=${{ placeholder: t('如：谢谢惠顾，欢迎再来', 'Such as: Thank you, and see you soon') }}
  />
  <label class="text-field">
    <span>${t('现金抹零', 'Cash rounding')}</span>
    <select
      class="choose"
      aria-label=${t('现金抹零', 'Cash rounding')}
      onChange=${({ target }) => (draft.cash_unit = target.value)}
    >
      ${Object.entries(cashUnits()).map(
        ([fen, words]) => html`<option key=${fen} value=${fen} selected=${fen === draft.cash_unit}>${words}</option>`,
      )}
    </select>
  </label>
  <${Amount} of=${draft} name="free_off" label=${freeOffTitle() + t('（元）', ' (yuan)')} placeholder="0" />
  <small>${freeOffHint()}</small>
  <${Text}
    of=${draft}
    name="scale_codes"
    label=${t('秤码格式', 'Scale labels')}
    more=${{ placeholder: '21IIIIIAAAAAC' }}
  />
  <small>${scaleHint()}</small>
  <${Amount} of=${draft} name="local_price_max" label=${localPriceTitle() + t('（元）', ' (yuan)')} />
  <small>${localPriceHint()}</small>
  <${DayPrices} draft=${draft} source=${source} />
</fieldset>`

/* Fields that the user has not edited follow the rules in force. */
const SettingsForm = {
  props: ['source', 'reload'],
  setup(props) {
    const error = ref(null)
    const fields = () => fieldsOf(settingsOf(props.source))
    const saved = computed(fields)
    const draft = reactive({ ...fields(), mistakes: {} })
    const edited = () => Object.keys(VALUES).filter(key => !isSame(draft[key], saved.value[key]))
    askBeforeLeaving(() => edited().length > 0)
    watch(saved, (_, before) => {
      for (const key of Object.keys(VALUES)) if (isSame(draft[key], before[key])) draft[key] = fields()[key]
    })

    /* A proposal that waits has not changed the settings yet. */
    const done = () => props.reload().then(() => Object.assign(draft, fields()))

    function blame(key, words) {
      draft.mistakes[key] = words
      showMistake()
    }

    /* HQ begins a mistake with its position in the file. */
    function explain(refusal) {
      if (refusal instanceof Error) throw refusal // a mistake of ours, not an answer
      const [, key, words] = /counter\.(\w+)[^:：]*[:：] ?(.*)/.exec(errorInWords(refusal)) ?? []
      if (key in VALUES) blame(key, words)
      else error.value = errorInWords(refusal)
      props.reload() // a colleague may have changed a setting
    }

    function submit(event) {
      event.preventDefault()
      error.value = null
      const wrong = ['free_off', 'local_price_max'].find(key => readYuan(draft[key]) === null)
      if (wrong) return blame(wrong, YUAN_MISTAKE())
      if (!checkDayPrices(draft.day_prices)) return showMistake()
      const { source } = props
      const changes = edited().map(key => ({
        setting: 'counter.' + key,
        old: settingsOf(source)[key] ?? null,
        new: VALUES[key](draft[key]),
      }))
      askToChange({ changes, source, reason: t('修改收银设置', 'Settings of the counter'), done }).catch(explain)
    }

    return () => html`<form class="card object-form counter-settings" novalidate onSubmit=${submit}>
      <${Fields} draft=${draft} source=${props.source} />
      ${error.value && html`<p class="note danger" role="alert">${error.value}</p>`}
      ${
        may('propose') &&
        html`<div class="buttons">
          <${ElButton} type="primary" native-type="submit">${{ default: submitLabel }}<//>
        </div>`
      }
    </form>`
  },
}

export const ReceiptSettings = {
  setup() {
    const sources = sourceReader()
    const state = load(options => readRules(sources, options))
    const content = data => [
      html`<${Pending} of=${data} />`,
      html`<${SettingsForm} source=${data.inForce ?? NO_RULES} reload=${state.reload} />`,
    ]
    const title = () => t('收银与小票', 'Counter and receipts')
    return () => html`<${Page} title=${title()} of=${state}>${{ default: content }}<//>`
  },
}
