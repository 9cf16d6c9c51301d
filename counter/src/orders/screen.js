// Orders: the day's list or a result, beside the open receipt. It routes keys and scans.
import { mistake } from '../api.js'
import { articleName, articleOfCode, articleOfSku } from '../catalog.js'
import { useKeys } from '../keys.js'
import { TopBar } from '../parts/frame.js'
import { clearNotice, warn, warnOfScan } from '../parts/notice.js'
import { SearchField, isTxn, searchInput } from '../parts/search-field.js'
import { mayBeLabel, readStoredLabel } from '../parts/weight.js'
import { isStorePayment } from '../payments/wallets.js'
import { isCardNumber } from '../sell/search.js'
import { html, nextTick, onMounted, reactive, route, t, watch } from '../shared.js'
import { List, openNext, useList } from './list.js'
import { chooseReceipt } from './member.js'
import { receiptOfPayment } from './payer.js'
import { Receipt, close, receiptKeys } from './receipt.js'
import { FINISH_FIRST, addQty, chosenQty, isAtResult, open, opened, returnable, step } from './refund.js'
import { Result, resultKeys } from './result.js'

/* Only what a label has printed counts. The host computes the rest from today's price, which also lowers the amount of
 * a label with a weight (CG9). */
function lineOfLabel(lines, { amount, qty, hasAmount, hasWeight }) {
  const fitting = lines.filter(line => (hasAmount && !hasWeight ? line.amount === amount : line.qty === qty))
  return fitting.find(line => line.amount === amount) ?? fitting[0]
}

/* A scanned article comes back, if the open receipt has it. A label returns the rest of its own line. */
function returnArticle(article, label) {
  const lines = opened.receipt ? returnable(opened.receipt) : []
  const left = lines.filter(line => line.sku === article.sku && chosenQty(line) < line.qty - line.returned_qty)
  const at = lines.indexOf(label ? lineOfLabel(left, label) : left[0])
  const name = articleName(article)
  if (at >= 0 && label) addQty(at, lines[at].qty)
  else if (at >= 0) step(at, 1)
  else if (opened.receipt)
    throw mistake(`这张小票上没有可退的“${name}”。`, `This receipt has no “${name}” left to return.`)
  else
    throw mistake(
      '这是商品条码。请先扫小票，或选择一单。',
      'This is an article. Scan the receipt first, or choose an order.',
    )
}

function txnOf(text, isTyped) {
  const number = text.replace(/\s/g, '').toUpperCase()
  if (isStorePayment({ payment_ref: number })) return receiptOfPayment(number)
  return isTxn(text) ? text : chooseReceipt(text, isTyped)
}

async function take(text, isTyped) {
  const article = !(isTyped && /^\d{4}$/.test(text)) && articleOfCode(text)
  clearNotice()
  if (isAtResult()) throw FINISH_FIRST
  if (article) return returnArticle(article)
  if (mayBeLabel(text)) {
    const label = await readStoredLabel(text).catch(async error =>
      (await isCardNumber(text)) ? null : Promise.reject(error),
    )
    if (label) return returnArticle(articleOfSku(label.sku), label)
  }
  const txn = await txnOf(text, isTyped)
  if (txn) await open(txn)
}

function keys() {
  if (isAtResult()) return resultKeys()
  const next = by => () => openNext(by).catch(warn)
  return { ArrowDown: next(1), ArrowUp: next(-1), Escape: close, ...(opened.receipt && receiptKeys()) }
}

/* Other screens open a receipt by `#/orders?txn=`. The address forgets it, so that a reload fetches nothing. */
function follow(txn) {
  if (!txn) return
  location.replace('#/orders')
  open(txn).catch(warn)
}

export const Orders = {
  setup() {
    const search = reactive({ text: '', isTapped: false })
    const focus = () => nextTick(() => searchInput()?.focus())
    const showLine = () => document.querySelector('.lines .selected')?.scrollIntoView({ block: 'nearest' })

    function submit(event) {
      const text = search.text.normalize('NFKC').trim()
      event.preventDefault()
      Object.assign(search, { text: '', isTapped: false })
      if (text) take(text, true).catch(warn)
    }

    useList()
    useKeys({ keys, scan: text => take(text, false).catch(warnOfScan), field: searchInput })
    watch(() => isTxn(route.query.txn ?? '') && route.query.txn, follow, { immediate: true })
    watch(isAtResult, focus)
    watch([() => opened.line, () => opened.quote], () => nextTick(showLine)) // a quote leaves the lines less room
    onMounted(focus)

    const hint = () => t('扫码，或输入小票号、商户单号、手机号', 'Scan, or type a receipt, payment, phone or card')
    return () => html`<main class=${['screen orders', { 'at-receipt': opened.txn, 'at-result': isAtResult() }]}>
      <${TopBar} start=${html`<${SearchField} search=${search} submit=${submit} hint=${hint()} />`} />
      <h1 class="unseen">${t('订单', 'Orders')}</h1>
      <div class="work">
        ${isAtResult() ? html`<${Result} />` : [html`<${List} />`, html`<${Receipt} />`]}
      </div>
    </main>`
  },
}
