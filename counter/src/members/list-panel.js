// Draws a company's list. list.js has what it does.
import { errorInWords, isHostDown, mistake } from '../api.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { Refusal, warn } from '../parts/notice.js'
import { tenderName } from '../payments/wallets.js'
import { canPrint, printSlip } from '../print/print.js'
import { Figure } from '../sell/cart.js'
import { count, html, money, t, watch } from '../shared.js'
import { TenderChoices, TextField, tenderKeys } from './forms.js'
import {
  chooseTender,
  closeList,
  confirm,
  isChecked,
  isStarted,
  list,
  mayPayLists,
  readListReference,
  slot,
  takeFile,
  total,
} from './list.js'
import { Done, doneKeys } from './outcome.js'

const title = () => t('企业批量充值', "Top up a company's cards")

const sumOf = rows => rows.reduce((sum, [, , paid]) => sum + paid, 0)

const Problems = ({ of, heading }) => html`<div class="stack problems">
  <p class="refusal" role="alert">${heading}</p>
  <ul tabindex="0" aria-label=${heading}>
    ${of.map(({ line, error }) => html`<li><b>${t(`第 ${line} 行：`, `Line ${line}: `)}</b>${errorInWords(error)}</li>`)}
  </ul>
</div>`

/* The same file can be chosen again after it was corrected. */
function onFile({ target }) {
  const [file] = target.files
  if (file) takeFile(file).then(() => document.querySelector('[name=reference]')?.focus())
  target.value = ''
}

const FileChoice = () => html`<div class="stack">
  <label class="button file">
    <span>${t('选择名单文件', 'Choose the file')}</span>
    <input class="unseen" type="file" accept=".csv,.xlsx" disabled=${list.isBusy} onChange=${onFile} />
  </label>
  <p class="hint">
    ${t(
      'CSV 或 XLSX，须有“卡号”和“金额（元）”两列，最多 1000 张卡。全部核对无误后才会充值。',
      'CSV or XLSX with the columns card_no and amount_yuan. At most 1000 cards; none is paid until all are right.',
    )}
  </p>
</div>`

const Checked = () => html`<div class="stack">
  <div class="sum">
    <dl>
      <${Figure} name=${t('卡数', 'Cards')} value=${count(list.checked.length)} />
      <${Figure} kind="bonus" name=${t('赠送', 'Bonus')} value=${money(total(list.checked, 'bonus'))} />
      <${Figure} kind="after" name=${t('应收', 'To pay')} value=${money(total(list.checked, 'paid'))} />
    </dl>
  </div>
  <p class="due">${t('收款方式', 'Paid by')}</p>
  <${TenderChoices} chosen=${list.tender} choose=${chooseTender} />
  <${TextField} form=${list} name="reference" label=${t('支付流水号（必填）', "The payment's reference (required)")} />
</div>`

function Form() {
  const paid = money(total(list.checked, 'paid'))
  const text = isChecked() ? t(`已收到 ${paid}，确认充值`, `${paid} received: top up`) : t('确认充值', 'Top up')
  const progress = `${t('正在核对…', 'Checking…')} ${list.checked.length} / ${list.rows.length}`
  const heading = t(
    '尚未充值。请改正下列各行，再重新选择文件。',
    'Nothing was paid. Correct these lines, and choose the file again.',
  )
  return html`<section class="panel payment company" aria-busy=${list.isBusy}>
    <header>
      <h2>${title()}</h2>
      <${Button} text=${t('返回', 'Back')} kind="link" shortcut="Esc" act=${closeList} />
    </header>
    <div class="contents">
      <${FileChoice} />
      ${list.isBusy && !isChecked() && html`<p class="due">${progress}</p>`}
      ${list.problems.length > 0 && html`<${Problems} of=${list.problems} heading=${heading} />`}
      ${isChecked() && html`<${Checked} />`}
    </div>
    <${Refusal} of=${list.error} />
    <${Button} text=${text} kind="primary" shortcut="Enter" disabled=${!isChecked() || list.isBusy} act=${confirm} />
  </section>`
}

/* The rows that were refused, or that an earlier list with this reference has paid with another amount. */
const differences = () =>
  slot.order.data.rows.flatMap(([line, , due], i) => {
    const { paid = 0, error } = list.results[i]
    const other = () => mistake(`此前已凭这个单号充值 ${money(paid)}。`, `This payment had given it ${money(paid)}.`)
    return paid === due ? [] : [{ line, error: error ?? other() }]
  })

function figures() {
  const { tender, reference } = slot.order.data
  const earlier = list.results.filter(({ isEarlier }) => isEarlier).length
  return [
    [t('卡数', 'Cards'), count(list.results.filter(({ error }) => !error).length)],
    earlier > 0 && [t('其中此前已充', 'Of which earlier'), count(earlier)],
    [t('赠送', 'Bonus'), money(total(list.results, 'bonus'))],
    [tenderName({ type: tender }), reference],
  ].filter(Boolean)
}

const isPaid = () => list.isSettled && differences().length === 0

const unpaid = () => money(sumOf(slot.order.data.rows) - total(list.results, 'paid'))

const newResults = () => list.results.filter(({ txn, isEarlier }) => txn && !isEarlier)

/* The host opens the drawer for the last top-up, if it was paid in cash. */
function print(options) {
  const sum = [t('合计', 'Total'), money(total(list.results, 'paid'))]
  const rows = [...figures(), null, sum, !isPaid() && [t('未充值，应退还', 'Not topped up, to hand back'), unpaid()]]
  printSlip({ title: title(), rows, txn: newResults().at(-1)?.txn }, options)
}
watch(isPaid, is => is && canPrint() && newResults().length > 0 && print())

async function end() {
  const { order } = slot
  const words = t(
    `有 ${unpaid()} 没有充值，请退还企业。`,
    `${unpaid()} was not topped up. Hand it back to the company.`,
  )
  const isAgreed = await ask({
    title: () => t('结束这份名单？', 'End this list?'),
    action: () => t('确认结束', 'Yes, end it'),
    isRisky: true,
    body: () => html`<p class="banner limited">${words}</p>`,
  })
  if (!isAgreed || slot.order !== order) return
  if (canPrint()) print()
  slot.dismiss()
}

const later = () => slot.hold().catch(warn)

function advice() {
  if (list.isBusy) return `${t('正在充值…', 'Topping up…')} ${list.results.length} / ${slot.order.data.rows.length}`
  if (!mayPayLists())
    return t('这份名单尚未充完，须由店长登录后继续。', 'This list is not finished. A manager must sign in to go on.')
  return t(
    '这份名单尚未充完。继续时只充还没到账的卡，不会重复充值。',
    'This list is not finished. Going on tops up only the cards that are missing, and none twice.',
  )
}

function Progress() {
  const { rows, tender, reference } = slot.order.data
  const disabled = list.isBusy || isHostDown.value
  const cannotPay = disabled || !mayPayLists()
  const mayEnd = list.isSettled && mayPayLists()
  const heading = () => t(`有 ${unpaid()} 没有充值：`, `${unpaid()} was not topped up:`)
  return html`<section class="panel outcome company" aria-busy=${list.isBusy}>
    <h2>${title()}</h2>
    <p class="figure">${money(sumOf(rows))}</p>
    <p>
      ${t(`${count(rows.length)} 张卡`, `Cards: ${count(rows.length)}`)} · ${tenderName({ type: tender })} ${reference}
    </p>
    ${list.isSettled && html`<${Problems} of=${differences()} heading=${heading()} />`}
    ${!list.isSettled && html`<p class="advice">${advice()}</p>`}
    <${Refusal} of=${list.error} />
    <div class="actions">
      <${Button} text=${t('稍后', 'Later')} disabled=${disabled} act=${later} />
      ${mayEnd && html`<${Button} text=${t('结束', 'End')} disabled=${disabled} act=${end} />`}
      <${Button} text=${t('继续充值', 'Go on')} kind="primary" shortcut="Enter" disabled=${cannotPay} act=${confirm} />
    </div>
  </section>`
}

function View() {
  if (!isStarted()) return html`<${Form} />`
  if (!isPaid()) return html`<${Progress} />`
  return html`<${Done}
    title=${t('名单已全部充值', 'The list is topped up')}
    figure=${money(total(list.results, 'paid'))}
    figures=${figures()}
    print=${print}
    act=${slot.dismiss}
  />`
}

function keys() {
  if (isStarted()) return isPaid() ? doneKeys(slot.dismiss, print) : { Enter: confirm }
  const isChoosing = document.activeElement.type === 'file'
  return { Escape: closeList, ...(isChecked() && tenderKeys(chooseTender)), ...(!isChoosing && { Enter: confirm }) }
}

async function scan(text) {
  if (isStarted() || !isChecked()) throw mistake('这里不能扫码，已忽略。', 'A scan does nothing here, and was ignored.')
  list.reference = await readListReference(text)
}

/* As the Members screen takes it. */
export const listPanel = {
  slot,
  isOpen: () => list.isOpen,
  view: View,
  keys,
  scan,
  field: () => document.querySelector('.company [name=reference]') ?? document.querySelector('.company [type=file]'),
  name: ({ rows }) => `${title()} ${money(sumOf(rows))}`,
}
