// The button and the dialog by which support refunds a sale onto its card, or to its payer.
import { ElButton, html } from '../../libraries.js'
import { nameIn, t } from '../../language.js'
import { get, post } from '../../api.js'
import { money } from '../../format.js'
import { pieces } from '../../numbers.js'
import { readAmount } from '../../parts/amounts.js'
import { mistake, openForm } from '../../parts/form.js'
import { notifyError } from '../../parts/notify.js'
import { notifyProposed, whenDone } from '../../parts/proposal.js'
import { may } from '../../session.js'
import { isStorePayment } from './words.js'

const field = line => `line-${line.line}`

const lineField = line => ({
  name: field(line),
  label: () => `${nameIn(line, 'sku')} × ${pieces(line.qty, line.qty_unit)} · ${money(line.net)}`,
  value: '0',
  isShown: values => values.by === 'lines',
})

/* The user refunds an amount, or chooses how much of each line that is left. */
const choiceFields = lines => [
  {
    name: 'by',
    label: () => t('退款方式', 'Refund by'),
    options: [
      ['amount', () => t('按金额', 'amount')],
      ['lines', () => t('按商品', 'articles')],
    ],
    hint: ({ by }) =>
      by === 'lines' &&
      t('请填写各商品的退款数量。商品不退回库存。', 'Enter the quantity to refund of each. No goods return to stock.'),
  },
  ...lines.map(lineField),
]

function chosenLines(lines, values) {
  const chosen = lines.map(line => ({ line: line.line, qty: Math.round(Number(values[field(line)]) * 1000) }))
  if (!chosen.every(({ qty }, i) => qty >= 0 && qty <= lines[i].qty) || chosen.every(({ qty }) => qty === 0))
    throw mistake('请填写退款数量，不能超过可退数量。', 'Enter a quantity, at most what is left of its line.')
  return chosen.filter(({ qty }) => qty > 0)
}

async function refund(txn, reload) {
  const path = `/transactions/${encodeURIComponent(txn)}/refund`
  const { amount: due, refundable, refunded_to_payer: toPayer, lines, saved } = await get(path)
  const most = () => t(`最多可退 ${money(refundable)}。`, `At most ${money(refundable)} can be refunded.`)
  const savings = () =>
    t(
      `会员已享受优惠 ${money(saved)}，顾客自行退订的应退 ${money(due)}。`,
      `It has saved the member ${money(saved)}, so ${money(due)} are due if they cancel. `,
    )
  const destination = () =>
    toPayer
      ? t(
          `扫付款码收的款（最多 ${money(toPayer)}）原路退回，其余退到会员卡，`,
          `Up to ${money(toPayer)} return to the payer’s WeChat Pay or Alipay, the rest goes onto the card, `,
        )
      : t('钱退到这张小票的会员卡，', 'The money goes onto this receipt’s card, ')
  openForm({
    title: () =>
      toPayer
        ? t(`退款：小票 ${txn}`, `Refund receipt ${txn}`)
        : t(`退款到卡：小票 ${txn}`, `Refund receipt ${txn} onto the card`),
    effect: () =>
      destination() +
      t(
        '从售出门店的收入中扣除，所得积分按比例扣回。不能撤销。',
        'and the store that sold loses the revenue. Points are taken back pro rata. This cannot be undone.',
      ) +
      whenDone(),
    fields: [
      ...(lines ? choiceFields(lines) : []),
      {
        name: 'amount',
        label: () => t('退款金额（元）', 'Amount (yuan)'),
        value: (due / 100).toFixed(2),
        hint: () => (saved ? savings() : '') + most(),
        isShown: values => values.by !== 'lines',
      },
    ],
    async submit({ by, amount: text, reason, ...quantities }) {
      if (by === 'lines') {
        notifyProposed(await post(path, { lines: chosenLines(lines, quantities), reason }).finally(reload))
        return
      }
      const amount = readAmount(text, 'fen')
      if (amount < 1) throw mistake('退款金额须大于 0。', 'The amount must be above 0.')
      if (amount > refundable) throw mistake(most(), most())
      notifyProposed(await post(path, { amount, reason }).finally(reload))
    },
  })
}

/* What the receipt's refunds and cancellations have left of it. */
const isLeft = ({ amount, related }) => related.reduce((left, other) => left + other.amount, amount) > 0

const hasStorePayment = ({ tenders }) => tenders.some(isStorePayment)

export function RefundButton({ receipt, reload }) {
  if (receipt.kind !== 'sale' || receipt.is_cancellation || !may('change_cards') || !isLeft(receipt)) return null
  if (receipt.walk_in)
    return html`<p class="note">
      ${t('散客消费没有会员卡，请顾客凭小票到售出门店退款。', 'A walk-in sale has no card. The store that sold refunds it.')}
    </p>`
  return html`<p>
    <${ElButton} type="primary" onClick=${() => refund(receipt.txn, reload).catch(notifyError)}>
      ${hasStorePayment(receipt) ? t('退款', 'Refund') : t('退款到卡', 'Refund onto the card')}
    <//>
  </p>`
}
