// The merchant check 一分钱测试: it charges ¥0.01 from the user's own payment code, and shows each step's result.
import { html } from '../libraries.js'
import { t, word } from '../language.js'
import { getAll, load, post } from '../api.js'
import { openForm, showResult } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { entityName } from '../parts/names.js'
import { notifyError } from '../parts/notify.js'
import { Part } from '../parts/part.js'

const MARKS = { waiting: 'open', ok: 'ok', failed: 'problem', skipped: 'skipped' }

export const checkTitle = () => t('一分钱测试', 'Check a merchant')

function Step({ step, result, reason, code, message }) {
  const details = [word('payment_refusal', reason), code, step === 'charge' && result === 'failed' && message]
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

const option = ({ channel, merchant, entity }) => [
  merchant,
  () => [word('tender', channel), merchant, entity && entityName(entity)].filter(Boolean).join(' '),
]

const askForCode = ({ items }) =>
  openForm({
    title: checkTitle,
    effect: () =>
      t(
        '从您自己的付款码扣 ¥0.01，查询这笔支付，再原路退回。三步都通过，门店就可以用该商户扫码收款。',
        'This charges ¥0.01 from your own payment code, queries the payment, and refunds it. ' +
          'If all three steps pass, stores can collect with this merchant.',
      ),
    hasNoReason: true,
    fields: [
      {
        name: 'merchant',
        label: () => t('商户', 'Merchant'),
        options: [
          ['', () => t('连锁自己的商户', 'The chain’s own')],
          ...items.filter(({ channel }) => ['wechat', 'alipay'].includes(channel)).map(option),
        ],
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
      const begun = await post('/crm/merchant-checks', { merchant: merchant || null, code: code.replaceAll(' ', '') })
      showResult({ title: checkTitle, content: () => html`<${Steps} ...${begun} />` })
    },
  })

export const checkMerchant = () => getAll('/merchants?limit=100').then(askForCode, notifyError)
