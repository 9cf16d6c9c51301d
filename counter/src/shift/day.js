// For managers: a business day's totals, the open shifts of other lanes, and the day's close.
import { call, refusal } from '../api.js'
import { readDrafts, unfinishedDrafts } from '../drafts.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { Refusal, warn } from '../parts/notice.js'
import { canPrint, printSlip } from '../print/print.js'
import { queueInWords } from '../queued/words.js'
import { health, readSession, session, staffName } from '../session.js'
import { count, html, money, ref, shallowRef, t, watch, word } from '../shared.js'
import { closeShift, recount } from './actions.js'
import { Slip, inYuan, namedSums, slipTitle, tenderRows, whoAndWhen } from './slip.js'

const DAY_MS = 86_400_000
const SUM_MS = 30_000

const plus = (day, days) => new Date(Date.parse(day) + days * DAY_MS).toISOString().slice(0, 10)

/* After an early close, the host's business day is tomorrow already. */
const today = () => session.value.closed_day ?? health.value.business_day

const readDay = (day, isPoll) => call('GET', `/days/${day}`, undefined, { isPoll, timeoutMs: SUM_MS })

function warningsOf({ open_shifts: shifts, queued }) {
  const lanes = shifts.map(shift => shift.lane).join(t('、', ', '))
  const drafts = unfinishedDrafts().length
  return [
    lanes && t(`${lanes} 号收银台尚未交班。`, `These lanes have an open shift: ${lanes}.`),
    drafts > 0 && t(`还有 ${drafts} 张挂单或未完成的单。`, `Held or unfinished orders: ${drafts}.`),
    queued?.count > 0 &&
      queueInWords(queued) + t('它们计入实际扣款的那一天。', ' They count on the day when they are paid.'),
  ].filter(Boolean)
}

/* The request has no `pos` figures, because the counter keeps no books of its own to compare. */
async function closeDay(day) {
  const [totals] = await Promise.all([readDay(day, false), readDrafts()])
  const isEarly = day === today()
  const effect = () =>
    isEarly
      ? t(
          `日结不能撤销。此后的消费计入 ${plus(day, 1)}。`,
          `This cannot be undone. Later sales belong to ${plus(day, 1)}.`,
        )
      : t('日结不能撤销。', 'This cannot be undone.')
  await ask({
    title: () => t(`确认日结 ${day}？`, `Close ${day}?`),
    action: () => t('确认日结', 'Yes, close it'),
    isRisky: true,
    body: () => html`<div class="stack">
      ${warningsOf(totals).map(words => html`<p class="banner limited">${words}</p>`)}
      <p>${effect()}</p>
    </div>`,
    submit: () => call('POST', `/days/${day}/close`, { early: isEarly }, { timeoutMs: SUM_MS }),
  })
}

const Sum = ({ name, fen, kind = '' }) => html`<div class=${kind}>
  <dt>${name}</dt>
  <dd>${money(fen)}</dd>
</div>`

/* HQ's pages leave out cancelled orders, and count HQ's refunds too. So these sums have other names than there. */
function sumRows({ sales, top_ups: topUps, refunds, received }) {
  const named = (zh, en, of) => t(`${zh} · ${count(of.count)} 笔`, `${en} · ${count(of.count)}`)
  return [
    [named('消费（含撤销）', 'All sales', sales), sales.amount],
    [named('充值（含撤销）', 'All top-ups', topUps), topUps.amount],
    [named('退款和撤销', 'Refunds, cancels', refunds), -refunds.amount],
    [t('实收（不含储值卡）', 'Money received'), received, 'received'],
  ]
}

/* The other sums include these, but no shift has their sales. */
function onlineRows({ online_orders: online }) {
  if (!online) return []
  return [
    [t(`其中线上点单 · ${count(online.count)} 笔`, `Of these, online orders · ${count(online.count)}`), online.amount],
    [t('其中线上点单退款', 'Refunds of online orders'), -online.refunded],
  ].filter(([, fen]) => fen !== 0)
}

const Sums = ({ totals }) => html`<dl class="day-sums">
  ${sumRows(totals).map(([name, fen, kind]) => html`<${Sum} name=${name} fen=${fen} kind=${kind} />`)}
  ${onlineRows(totals).map(([name, fen]) => html`<${Sum} name=${name} fen=${fen} />`)}
</dl>`

function printDay(totals) {
  const staffRows = one => [
    [staffName(one.staff)],
    [t('服务与商品', 'Services and goods'), money(one.sales), 'indented'],
    [t('充值', 'Top-ups'), money(one.top_ups), 'indented'],
  ]
  const rows = [
    [totals.business_day, totals.state === 'closed' ? t('已日结', 'Closed') : t('尚未日结', 'Not closed yet')],
    !totals.complete && [t('以下数字可能不全', 'These figures may be too low')],
    null,
    ...[...sumRows(totals), ...onlineRows(totals)].map(([name, fen]) => [name, money(fen)]),
    null,
    ...inYuan(tenderRows(totals.tenders)),
    totals.staff.length > 0 && null,
    ...totals.staff.flatMap(staffRows),
    totals.queued?.count > 0 && { centred: queueInWords(totals.queued) },
  ]
  printSlip({ title: t('日结单', "The day's totals"), rows })
}

/* Each row is a name and amounts. */
function Table({ heads, rows }) {
  const cell = fen => html`<td>${fen === 0 ? '–' : money(fen).replace('¥', '')}</td>`
  return html`<table class="day-table">
    <thead>
      <tr>
        ${heads.map(head => html`<th scope="col">${head}</th>`)}
      </tr>
    </thead>
    <tbody>
      ${rows.map(
        ([name, ...amounts]) => html`<tr>
          <th scope="row">${name}</th>
          ${amounts.map(cell)}
        </tr>`,
      )}
    </tbody>
  </table>`
}

function Tables({ totals: { tenders, staff } }) {
  const [sales, topUps] = [t('消费', 'Sales'), t('充值', 'Top-ups')]
  const byTender = html`<${Table}
    heads=${[t('支付方式', 'Tender'), sales, topUps, t('退款', 'Refunds'), t('合计', 'Net')]}
    rows=${namedSums(tenders).map(one => [one.name, one.sales, one.top_ups, -one.refunds, one.net])}
  />`
  const byStaff = html`<${Table}
    heads=${[t('员工业绩', 'Staff'), t('服务与商品', 'Services and goods'), topUps]}
    rows=${staff.map(one => [staffName(one.staff), one.sales, one.top_ups])}
  />`
  return html`<div class="stack">
    ${tenders.length > 0 ? byTender : html`<p class="empty">${t('这一天还没有订单。', 'This day has no orders.')}</p>`}
    ${staff.length > 0 && byStaff}
  </div>`
}

/* The day's totals list these as open until the next poll. A row that vanished then would move the buttons. */
const closedShifts = ref([])

/* A manager counts the drawer of a lane whose device is broken or unpaired. */
async function closeElsewhere(open) {
  let shift = await closeShift(open)
  if (shift) closedShifts.value.push(open.shift)
  const slip = {
    title: () => slipTitle(shift),
    body: () => html`<${Slip} shift=${shift} />`,
    action: () => word('shift_action', 'recount'),
    isRisky: true,
  }
  while (shift && (await ask(slip))) shift = (await recount(shift)) ?? shift
}

function OtherShifts({ shifts }) {
  const row = shift => html`<li>
    <p>
      <b>${slipTitle(shift)}</b>
      <small>${whoAndWhen(shift)}</small>
    </p>
    <${Button} text=${t('代为交班', 'Close it')} act=${() => closeElsewhere(shift)} />
  </li>`
  return html`<ul class="rows">
    ${shifts.filter(shift => shift.lane !== session.value.lane && !closedShifts.value.includes(shift.shift)).map(row)}
  </ul>`
}

function Notes({ totals: { unclosed_day: unclosed, complete }, show }) {
  const lacking = t(
    '本机尚未取回旧主机的全部流水，以下数字可能不全。',
    "This host has not yet fetched all of the earlier host's entries, so these figures may be too low.",
  )
  return html`<div class="stack">
    ${!complete && html`<p class="banner limited">${lacking}</p>`}
    ${
      unclosed &&
      html`<p class="banner limited unclosed">
        <span>${t(`${unclosed} 尚未日结。`, `${unclosed} is not closed yet.`)}</span>
        <${Button} text=${t('查看', 'Show it')} kind="link" act=${() => show(unclosed)} />
      </p>`
    }
  </div>`
}

function Header({ day, state, show, close, print }) {
  const step = (days, sign, name) => html`<button
    type="button"
    class="button link"
    aria-label=${name}
    disabled=${plus(day, days) > health.value.business_day}
    onClick=${() => show(plus(day, days))}
  >
    ${sign}
  </button>`
  const text = day === today() ? t('结束今日营业', 'Close today') : t('日结', 'Close this day')
  const printButton = html`<${Button} text=${t('打印日结单', 'Print the day')} shortcut="F9" act=${print} />`
  return html`<header>
    <h2>${t('日结', 'Day close')}</h2>
    <p class="day-steps">
      ${step(-1, '‹', t('前一天', 'The day before'))}
      <span>${day}</span>
      ${step(1, '›', t('后一天', 'The day after'))}
    </p>
    ${state && canPrint() && printButton}
    ${state === 'closed' && html`<p class="connection online">${t('已日结', 'Closed')}</p>`}
    ${state === 'open' && day <= today() && html`<${Button} text=${text} kind="primary" act=${close} />`}
  </header>`
}

/* It sets `keys.F9`, since only the screen can bind a key. */
export const Day = {
  props: ['keys'],
  setup({ keys }) {
    const chosen = ref(null)
    const [totals, error] = [shallowRef(null), shallowRef(null)]
    const day = () => chosen.value ?? today()
    const show = other => (chosen.value = other === today() ? null : other)
    let newest = 0

    async function read() {
      const mine = ++newest
      const answer = await readDay(day(), true).catch(failure => ({ failure: refusal(failure) }))
      if (mine !== newest) return
      error.value = answer.failure
      if (!answer.failure) totals.value = answer
    }

    const print = () => totals.value?.business_day === day() && printDay(totals.value)
    keys.F9 = print
    const close = () => closeDay(day()).then(readSession).catch(warn)

    // The totals change only with a new entry. After a failure, each poll of the health tries again.
    watch([day, () => health.value.seq.stored], read, { immediate: true })
    watch(health, () => (error.value || totals.value?.complete === false) && read())
    return () => {
      const shown = totals.value?.business_day === day() ? totals.value : null
      return html`<section class="panel stack day-close" aria-busy=${!shown && !error.value}>
        <${Header} day=${day()} state=${shown?.state} show=${show} close=${close} print=${print} />
        <${Refusal} of=${error.value} />
        ${
          shown && [
            html`<${Notes} totals=${shown} show=${show} />`,
            html`<${Sums} totals=${shown} />`,
            html`<${Tables} totals=${shown} />`,
            html`<${OtherShifts} shifts=${shown.open_shifts} />`,
          ]
        }
      </section>`
    }
  },
}
