// Opens and closes shifts, and moves cash. Each of these is a dialog that stays open until the host has answered.
import { call, clock, mistake, randomId, refusal } from '../api.js'
import { refuseUnbooked } from '../drafts.js'
import { withApproval } from '../parts/approval.js'
import { Button, Field, Keypad, readYuan } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { UnusedBanner } from '../payments/unused.js'
import { callPrinter, canPrint, openDrawerFor, printing } from '../print/print.js'
import { noteShift, readSession, session } from '../session.js'
import { html, money, t, word } from '../shared.js'
import { printShift } from './slip.js'

const REASON_MAX = 60

const RECORDED = mistake(
  '上一次提交已经记录，不能再改。请返回核对。',
  'The earlier attempt was recorded, and cannot be changed. Go back and check it.',
)

/* The form keeps its key while the outcome is unknown, so a second try records nothing twice. */
async function send(form, body) {
  const post = approval => call('POST', '/shifts', { ...body, approval }, { key: form.key })
  const about = () => [word('shift_action', body.action), money(body.amount), body.reason].filter(Boolean).join(' · ')
  form.key ??= randomId()
  try {
    const shift = await withApproval(post, about)
    noteShift(shift)
    if (shift.state === 'open') openDrawerFor(shift.txn)
    else if (canPrint()) printShift(shift)
    return shift
  } catch (error) {
    if (error.code === 'key_reused') throw RECORDED
    if (error.type === 'refused') {
      form.key = null // the host would repeat this refusal
      await readSession()
    }
    throw error
  }
}

/* The host opens the drawer once for each count, and after that only for a manager (PT4). */
async function openToCount(form) {
  const about = () => t('开钱箱', 'Open the drawer')
  form.error = null
  await withApproval(approval => callPrinter({ drawer_to_count: true, approval }), about).catch(error => {
    form.error = refusal(error)
  })
}

/* The keys of a dialog in which this lane's drawer is counted. */
const countKeys = form => ({ F3: printing.by === 'host' && (() => openToCount(form)) })

const Amount = ({ form, label, hint, keys = countKeys }) => html`<div class="pad">
  <p class="hint">${hint}</p>
  ${keys(form).F3 && html`<${Button} text=${t('开钱箱', 'Open the drawer')} shortcut="F3" act=${keys(form).F3} />`}
  <${Field} form=${form} name="amount" label=${label} />
  <${Keypad} form=${form} name="amount" hasPoint />
</div>`

/* Resolves to undefined if the cashier goes back. With `isForOrder`, an order with cash is waiting. */
export function openShift(isForOrder = false) {
  const hint = () =>
    isForOrder
      ? t(
          '收付现金前须先开班。请输入钱箱中原有的现金，不含本单。开班后本单自动继续。',
          "Cash needs an open shift. Enter what was in the drawer before this order's cash. The order then goes on.",
        )
      : t('请清点钱箱中现有的现金；没有则输入 0。', 'Count the cash that is in the drawer now. Enter 0 if it is empty.')
  return ask({
    title: () => word('shift_action', 'open'),
    action: () => t('开班', 'Open'),
    fields: { amount: '' },
    keys: countKeys,
    body: form => html`<${Amount} form=${form} label=${t('备用金（元）', 'Float (yuan)')} hint=${hint()} />`,
    submit: form =>
      send(form, { action: 'open', amount: readYuan(form.amount) }).catch(error => {
        if (isForOrder && error.code === 'shift_open') return true
        throw error
      }),
  })
}

/* Calls `sendOrder()`. If its cash needs a shift, lets the cashier open one, and calls it again. */
export async function withShift(sendOrder) {
  for (;;) {
    try {
      return await sendOrder()
    } catch (error) {
      if (error.code !== 'shift_required' || !(await openShift(true))) throw error
    }
  }
}

function readMovement(form) {
  const [amount, reason] = [readYuan(form.amount), form.reason.trim()]
  if (amount === 0) throw mistake('金额须大于 0。', 'The amount must be more than 0.')
  if (reason === '' || reason.length > REASON_MAX)
    throw mistake(`请填写原因，最多 ${REASON_MAX} 个字。`, `Give a reason of at most ${REASON_MAX} characters.`)
  return { amount, reason }
}

/* Resolves to true unless the shift has such a movement already, and the cashier wants no second one. */
function isMeantAgain({ movements }, action, amount) {
  const same = movements.filter(one => one.action === action && one.amount === amount).at(-1)
  if (!same) return true
  const about = () => [clock(same.at), word('shift_action', action), money(amount), same.reason].join(' · ')
  return ask({
    title: () => t('再记一笔相同的金额？', 'Record the same amount again?'),
    action: () => t('再记一笔', 'Yes, record it again'),
    isRisky: true,
    body: () => html`<div class="stack">
      <p>${t('本班次已经记录了这一笔：', 'This shift has recorded this already:')}</p>
      <p class="banner limited"><b>${about()}</b></p>
    </div>`,
  })
}

const isExcessMeant = amount =>
  ask({
    title: () => t('超过钱箱应有的现金', 'That is more than the drawer should have'),
    action: () => t('金额无误，照此记录', 'The amount is right: record it'),
    isRisky: true,
    body: () => html`<div class="stack">
      <p>${t('尚未记录。请核对金额是否输错：', 'Nothing is recorded yet. Check that you have typed this correctly:')}</p>
      <p class="banner limited"><b>${money(amount)}</b></p>
    </div>`,
  })

/* The drawer may really have more than its entries say, so a manager can insist. */
async function sendChecked(form, body) {
  try {
    return await send(form, { ...body, within_drawer: body.action === 'cash_out' || undefined })
  } catch (error) {
    if (error.param !== 'within_drawer') throw error
    if (await isExcessMeant(body.amount)) return send(form, body)
    form.key = null
  }
}

/* The key follows from the shift as the dialog found it. So after a lost answer, either this shift has the first
 * attempt and the cashier is asked, or the second attempt has the same key. Any lane can guess that key and use it
 * up. The shift's sum has not changed then, and the next key is tried. */
async function sendMovement(form, shift, action) {
  const movement = readMovement(form)
  if (!form.key && !(await isMeantAgain(shift, action, movement.amount))) return undefined
  for (let n = 0; ; n++) {
    form.key = `${shift.shift}-${action}-${shift[action]}-${n}`
    try {
      return await sendChecked(form, { action, shift: shift.shift, ...movement })
    } catch (error) {
      if (error !== RECORDED || (await call('GET', '/session')).shift?.[action] !== shift[action]) throw error
    }
  }
}

/* `action` is `cash_in` or `cash_out`. */
export const moveCash = (shift, action) =>
  ask({
    title: () => word('shift_action', action),
    action: () => t('确定', 'OK'),
    fields: { amount: '', reason: '' },
    body: form => html`<div class="pad">
      <${Field} form=${form} name="amount" label=${t('金额（元）', 'Amount (yuan)')} />
      <${Keypad} form=${form} name="amount" hasPoint />
      <${Field} form=${form} name="reason" kind="" inputmode="text" label=${t('原因', 'Reason')} />
    </div>`,
    submit: form => sendMovement(form, shift, action),
  })

/* Resolves to the closed shift, which may be another lane's. */
export function closeShift({ shift, lane }) {
  const keys = lane === session.value.lane ? countKeys : () => ({})
  const label = () => t('实点现金（元）', 'Counted (yuan)')
  const hint = () =>
    t(
      '请清点钱箱中的全部现金，含备用金。提交后才显示应有金额，此后只有店长可以重新清点。',
      'Count all cash in the drawer, with the float. You see the expected amount afterwards. ' +
        'Only a manager can count again.',
    )
  return ask({
    title: () => t(`交班 · ${lane} 号收银台`, `Close the shift of lane ${lane}`),
    action: () => t('确认交班', 'Close the shift'),
    fields: { amount: '' },
    keys,
    body: form => html`<div class="stack">
      <${UnusedBanner} hasAll />
      <${Amount} form=${form} label=${label()} hint=${hint()} keys=${keys} />
    </div>`,
    async submit(form) {
      const amount = readYuan(form.amount)
      await refuseUnbooked(lane)
      return send(form, { action: 'close', shift, lane, amount })
    },
  })
}

/* Corrects the count of a closed shift, and resolves to that shift. */
export function recount({ shift, lane, counted }) {
  const hint = () =>
    t(
      `上次清点为 ${money(counted)}。两次清点都会保留，总部可见。`,
      `The last count was ${money(counted)}. Both counts stay, and HQ sees them.`,
    )
  return ask({
    title: () => word('shift_action', 'recount'),
    action: () => t('确定', 'OK'),
    fields: { amount: '' },
    body: form =>
      html`<${Amount} form=${form} label=${t('实点现金（元）', 'Counted (yuan)')} hint=${hint()} keys=${() => ({})} />`,
    submit: form => send(form, { action: 'recount', shift, lane, amount: readYuan(form.amount) }),
  })
}
