// The merchant check 一分钱测试: it charges ¥0.01 from the user's own payment code, and shows each step's result.
import { html } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load, post } from '../api.js'
import { openForm, showResult } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { notifyError } from '../parts/notify.js'
import { Part } from '../parts/part.js'
import { ProvidersLink } from '../parts/crm.js'
import { failureOf } from './provider-form.js'
import { entityList } from './provider-words.js'

const MARKS = { waiting: 'open', ok: 'ok', failed: 'problem', skipped: 'skipped' }

export const checkTitle = () => t('一分钱测试', 'Check a merchant')

const wrongKey = () => [
  failureOf('bad_signature'),
  t('如已扣款，更正公钥后会自动退回。', 'If the fen was charged, it returns once the key is corrected.'),
]

function Step({ step, result, reason, code, message }) {
  const details =
    code === 'bad_signature'
      ? wrongKey()
      : [word('payment_refusal', reason), code, step === 'charge' && result === 'failed' && message]
  return html`
    <dt>${word('check_step', step)}</dt>
    <dd>
      <${State} of=${MARKS[result]} as=${word('check_result', result)} />
      ${details.filter(Boolean).map(text => html`<div>${text}</div>`)}
    </dd>
  `
}

const Steps = {
  props: ['number', 'message'],
  setup({ number, message }) {
    const state = load(`/crm/merchant-checks/${number}`, { isPending: ({ steps }) => steps.at(-1).result !== 'ok' })
    const list = ({ gateway, merchant, steps }) => html`<dl class="proposal-facts merchant-check" aria-live="polite">
      <dt>${t('商户', 'Merchant')}</dt>
      <dd>${word('tender', gateway)} ${merchant}</dd>
      ${steps.map(step => Step({ ...step, message }))}
    </dl>`

    return () => html`<${Part} of=${state}>${{ default: list }}<//>`
  },
}

const option = ({ gateway, merchant, entities }) => [
  merchant,
  () => [word('tender', gateway), merchant, entities && entityList(entities)].filter(Boolean).join(' '),
]

export const canBeChecked = item => item.gateway && item.is_on

/* `merchants` are items of the providers' settings. */
export const openCheck = merchants =>
  openForm({
    title: checkTitle,
    effect: () =>
      t(
        '从您自己的付款码扣 ¥0.01，查询这笔支付，再原路退回。三步都通过，说明该商户可以扫码收款。门店要使用它，还须在其设置中勾选法人主体。',
        'This charges ¥0.01 from your own payment code, queries the payment, and refunds it. ' +
          'If all three steps pass, the merchant works. Stores use it if its settings name their legal entity.',
      ),
    hasNoReason: true,
    fields: [
      {
        name: 'merchant',
        label: () => t('商户', 'Merchant'),
        options: merchants.map(option),
      },
      {
        name: 'code',
        isRequired: true,
        label: () => t('付款码', 'Payment code'),
        hint: () =>
          t(
            '在微信或支付宝中打开付款码，用扫码枪扫描，或在一分钟内输入条形码的数字。',
            'Open it in WeChat or Alipay. Scan it, or type the barcode’s digits within a minute.',
          ),
      },
    ],
    async submit({ merchant, code }) {
      const begun = await post('/crm/merchant-checks', { merchant, code: code.replaceAll(' ', '') })
      showResult({ title: checkTitle, content: () => html`<${Steps} ...${begun} />` })
    },
  })

const NoMerchant = () => html`<p>
  ${t('还没有可测试的商户。请先接入微信支付或支付宝：', 'There is no merchant yet. Set up WeChat Pay or Alipay first: ')}
  <${ProvidersLink} />
</p>`

function chooseMerchant({ items }) {
  const merchants = items.filter(canBeChecked)
  if (merchants.length > 0) openCheck(merchants)
  else showResult({ title: checkTitle, content: NoMerchant })
}

export const checkMerchant = () => get('/crm/settings').then(chooseMerchant, notifyError)
