// Sell: the search field, and below it the tiles, Payment or the result beside the order. It routes keys and scans.
import { clock, mistake, refusal } from '../api.js'
import { articleOfCode } from '../catalog.js'
import { beep, useKeys } from '../keys.js'
import { addMemberToSale, topUpInSale } from '../members/in-sale.js'
import { TopBar } from '../parts/frame.js'
import { Missed, missedKeys, noteUnlessPin, noteMissed } from '../parts/missed.js'
import { clearNotice, warn, warnOfScan, warning } from '../parts/notice.js'
import { SearchField, searchInput, splitPieces } from '../parts/search-field.js'
import { mayBeLabel } from '../parts/weight.js'
import { ALREADY_PAID, IN_PROGRESS, isSpent } from '../payments/collect.js'
import { Waiting, voidPending } from '../payments/state.js'
import { isPaymentCode, mayBePaymentCode, pendingOf } from '../payments/wallets.js'
import { html, money, nextTick, onMounted, reactive, ref, t, watch } from '../shared.js'
import { useAppointments } from './appointment.js'
import { Cart, changeStaff, isUnfolded } from './cart.js'
import { CheckedIn, checkInByKey, checkedIn, dismissCheckIn } from './check-in.js'
import { amountField, entry, takePaymentScan, withoutSpaces } from './checkout.js'
import { acceptPending, isCodeToCollect, mayAcceptPending, payByCode } from './code-payment.js'
import { useCustomerDisplay } from './customer.js'
import { changeDiscount } from './discount-dialog.js'
import { changeExtra, chooseEntitlement, stepExtra } from './entitlements.js'
import { moneyOf } from './extras.js'
import { changeNote, holdOrResume } from './held.js'
import { changeLine } from './line-dialog.js'
import { AddLocalArticle, localArticleKeys, noteUnknownBarcode } from './local-article.js'
import { changeOptions } from './options.js'
import { Payment, paymentKeys } from './payment.js'
import { printSale } from './receipt.js'
import { Paid, Unknown, hasDifferences } from './result.js'
import { draft, goOn, hasItems, isWalkIn, outcomes, remainder, sale, setPieces, slot } from './sale.js'
import { addArticle, isPhone, labelsInProgress, namedBy, takeScan, takeText } from './search.js'
import { Tiles } from './tiles.js'
import { listedExtras, marksOf, unmarkedUses } from './visit.js'

/* The tiles follow the search field after this pause, so that a scan does not redraw them for each key. */
const FILTER_MS = 80
const LAST_SALE = 'last sale'

const CHARGE_FIRST = mistake(
  '摄像头看到了付款码，尚未扣款。请先点“收款”。',
  'The camera sees a payment code, and has not charged it. Choose Charge first.',
)
const FINISH_FIRST = mistake('请先处理完这一单。', 'Finish this order first.')

/* The time and amount of this lane's last sale. */
const lastSale = ref(JSON.parse(localStorage.getItem(LAST_SALE)))
watch(
  () => slot.order.result,
  result => {
    if (!result) return
    lastSale.value = { at: result.at, payable: moneyOf(outcomes()) }
    localStorage.setItem(LAST_SALE, JSON.stringify(lastSale.value))
  },
)

function step() {
  const { phase } = slot.order
  if (phase === 'done' && sale.isBooking && remainder()) return 'payment'
  if (['done', 'unknown'].includes(phase)) return phase
  if (pendingOf(slot.order)) return 'waiting'
  return sale.isPaying ? 'payment' : 'cart'
}

function pay() {
  if (labelsInProgress.size > 0) return Promise.all(labelsInProgress).then(pay, () => {}) // the scan shows the refusal
  if (!hasItems()) return checkInByKey().catch(warn)
  clearNotice()
  sale.isPaying = true
  if (isWalkIn() && sale.failedSearches.length === 0 && draft().received.length === 0) sale.tender = 'cash'
}

function noteRefusedScan(text) {
  const isLabel = mayBeLabel(text) && step() === 'cart'
  if (mayBePaymentCode(text) && !isSpent(text) && !isLabel) sale.hasPaymentCode = true
  if (isPaymentCode(text) && !mayBeLabel(text)) beep()
  else noteMissed(slot, text)
}

/* A slow scanner's code arrives as typed text. */
function refuseText(text, error) {
  warn(error)
  noteUnknownBarcode(text, error)
  if (/^\d{8,}$/.test(text) && !isPhone(text)) noteRefusedScan(text)
  else beep()
}

/* The code that this screen is charging. */
let charging = null

/* A repeated scan does nothing, and no payment code dismisses a result. */
async function takeCode(code) {
  if (code === charging || (step() === 'done' && isSpent(code))) return
  if (step() === 'done') return warnOfScan(remainder() ? FINISH_FIRST : ALREADY_PAID)
  if (entry.isBusy || !['cart', 'payment'].includes(step())) return warnOfScan(IN_PROGRESS)
  charging = code
  await payByCode(code).finally(() => (charging = null))
}

/* A scanner is aimed, but the camera also sees the phone of whoever stands next in the line. */
function defersPaymentCode(text) {
  const isEarly = step() === 'cart' && isCodeToCollect(text)
  if (isEarly) warn(CHARGE_FIRST)
  return isEarly
}

async function scan(text, more) {
  dismissCheckIn()
  clearNotice()
  const isNextLabel = step() === 'done' && mayBeLabel(text) && !isSpent(text)
  if (isCodeToCollect(text) && !isNextLabel) return takeCode(text)
  if (isSpent(text) && !hasItems()) return
  if (step() === 'done' && !hasDifferences() && !remainder()) {
    const { missed } = draft() // they may be the next customer's first articles
    slot.dismiss()
    draft().missed = missed
  }
  const isAtPayment = step() === 'payment' && !entry.isBusy
  try {
    if (!isAtPayment && step() !== 'cart') throw FINISH_FIRST
    await (isAtPayment ? takePaymentScan(text) : takeScan(text, more))
  } catch (error) {
    noteRefusedScan(text)
    if (isAtPayment) entry.error = refusal(error)
    else warn(error)
    noteUnknownBarcode(text, error)
  }
}

function cartKeys() {
  const [{ lines }, extras] = [draft(), listedExtras(draft())]
  const last = lines.length + extras.length - 1
  const at = sale.selected < 0 ? last : sale.selected
  const extra = extras[at - lines.length]
  const arrows = {
    ArrowUp: () => (sale.selected = Math.max(0, at - 1)),
    ArrowDown: () => (sale.selected = Math.min(last, at + 1)),
  }
  const onExtra = {
    ...arrows,
    '+': warning(() => stepExtra(extra, 1)),
    '-': warning(() => stepExtra(extra, -1)),
    '*': warning(() => changeExtra(extra)),
    '/': () => changeStaff(extra),
    Delete: warning(() => stepExtra(extra, extra.uses ? -unmarkedUses(extra, marksOf(draft())) : -1)),
  }
  const onLine = {
    ...arrows,
    '+': () => setPieces(at, lines[at].pieces + 1),
    '-': () => setPieces(at, lines[at].pieces - 1),
    '*': () => changeLine(at),
    '/': () => changeStaff(lines[at]),
    F2: () => changeOptions(lines[at]),
    Delete: () => setPieces(at, 0),
  }
  return {
    Space: pay,
    F3: changeNote,
    F4: changeDiscount,
    F6: topUpInSale,
    F7: addMemberToSale,
    F8: () => holdOrResume().catch(warn),
    F9: warning(chooseEntitlement),
    ...localArticleKeys(),
    ...(lines[at] && onLine),
    ...(extra && onExtra),
  }
}

const KEYS = {
  cart: cartKeys,
  payment: () => ({ ...paymentKeys(), F6: () => entry.isBusy || topUpInSale() }),
  done: () => ({ Space: () => goOn().catch(warn), F10: () => remainder() || printSale({ isReprint: true }) }),
  waiting: () => ({ Escape: () => voidPending(slot), F8: mayAcceptPending() && acceptPending }),
  unknown: () => ({}),
}

const Pending = () => html`<${Waiting} of=${slot} error=${entry.error} accept=${mayAcceptPending() && acceptPending} />`

const VIEWS = { payment: Payment, waiting: Pending, done: Paid, unknown: Unknown }

const searchHint = () => t('扫码，或输入商品名、首字母、手机号、卡号', 'Scan, or type an article, phone or card')

const LastSale = ({ of }) =>
  of && html`<p class="last">${t('上一单', 'Last')} ${clock(of.at)} <b>${money(of.payable)}</b></p>`

export const Sell = {
  setup() {
    const search = reactive({ text: '', filter: '', isTapped: false })
    const entered = () => splitPieces(search.text.normalize('NFKC').trim())
    const typed = () => entered()[1]
    const field = () => (step() === 'payment' ? amountField() : searchInput())
    const focus = () => nextTick(() => field()?.focus())

    function clear() {
      Object.assign(search, { text: '', filter: '', isTapped: false })
      clearNotice()
    }

    /* Empties the field, and returns the fields that its "3*" gives the next line. */
    function takePieces() {
      const [pieces] = entered()
      clear()
      return pieces && { pieces }
    }

    function add(article) {
      if (search.text) focus()
      return addArticle(article, takePieces())
    }

    /* A scan that follows "3*" at once has that as its beginning. */
    function scanAfterPieces(scanned) {
      const [pieces, text] = articleOfCode(scanned) ? [undefined, scanned] : splitPieces(scanned)
      if (pieces) return scan(text, { pieces })
      return scan(text, entered()[0] && takePieces())
    }

    /* If several articles have the name, the cashier chooses among their tiles. */
    function submit(event) {
      const text = typed()
      event.preventDefault()
      if (!text) return
      if (namedBy(text).length > 1) {
        search.filter = text
        nextTick(() => document.querySelector('.tile').focus())
        return
      }
      const more = takePieces()
      if (isCodeToCollect(withoutSpaces(text))) takeCode(withoutSpaces(text))
      else takeText(text, more).catch(error => refuseText(text, error))
    }

    let timer
    watch(typed, () => {
      if (typed()) dismissCheckIn()
      clearTimeout(timer)
      timer = setTimeout(() => (search.filter = typed()), FILTER_MS)
    })
    watch(step, () => {
      document.activeElement.blur() // a disabled field would swallow the keys
      focus()
    })
    onMounted(focus)
    useAppointments()
    useCustomerDisplay()
    dismissCheckIn()
    useKeys({
      keys: () => ({ ...missedKeys(slot), ...KEYS[step()]() }),
      scan: scanAfterPieces,
      defers: defersPaymentCode,
      miss: text => (mayBePaymentCode(text) ? noteRefusedScan(text) : noteUnlessPin(slot, text)),
      field,
    })

    const atCart = () =>
      checkedIn.value ? html`<${CheckedIn} />` : html`<${Tiles} text=${search.filter} add=${add} />`
    const start = () => [
      html`<${SearchField} search=${search} submit=${submit} hint=${searchHint()} disabled=${step() !== 'cart'} />`,
      html`<${LastSale} of=${lastSale.value} />`,
    ]
    return () => html`<main class=${`screen sell at-${step()}`}>
      <${TopBar} start=${start()} />
      <h1 class="unseen">${t('收银', 'Sell')}</h1>
      <${Missed} of=${slot} action=${step() === 'cart' && html`<${AddLocalArticle} />`} />
      <div class=${['work', { 'with-unfolded-cart': isUnfolded.value }]}>
        ${step() === 'cart' ? atCart() : html`<${VIEWS[step()]} />`}
        <${Cart} isEditable=${step() === 'cart'} pay=${pay} />
      </div>
    </main>`
  },
}
