// Makes the calls of `tribctl import` for an export that HQ has read. Dry runs give the plan, whose sums become the
// bounds of the permit. HQ enforces these bounds, and imports no card twice.
import { t } from '../../language.js'
import { post } from '../../api.js'

const PAGE = 250 // rows; HQ takes no more in one transaction

const REFUSALS = {
  unknown_store: () => t('该门店尚未入网，或已关闭', 'the store has not enrolled, or has closed'),
  unknown_tier: () => t('没有这个等级，请在上方选择对应的等级', 'there is no such tier. Choose ours above'),
  unknown_account_type: () =>
    t('没有这个卡种，请在上方选择对应的卡种', 'there is no such card type. Choose ours above'),
  mistyped: () =>
    t('卡号形似本系统生成的号码，但校验位不对', 'it looks like one of our numbers, with a wrong check digit'),
  still_held: () =>
    t('这张卡已退回旧系统，但仍有门店未交回余额', 'the card went back, but a store still holds a part of it'),
  linked: () => t('这个卡号已关联到另一张卡的账户，请客服核实', 'the number is linked to another card. Ask support'),
  unsettled: () =>
    t('这张卡退回后又在本系统充过值，请先处理该异常', 'it was topped up after it went back. Resolve that exception'),
  twice: () => t('前面已有同一张卡，请只保留一行', 'an earlier line has the same card. Keep one row'),
}

const refusal = (line, why) => ({ line, problem: REFUSALS[why]?.() ?? why })

const unexplainedMark = line => ({
  line,
  problem: t('卡状态不正常，请在上方选择如何处理', 'the card is not active. Choose above what to do with it'),
})

/* Returns each card with HQ's `item` for it. report() gets the share that is done. */
async function send(cards, body, report) {
  const answered = []
  for (let at = 0; at < cards.length; at += PAGE) {
    const page = cards.slice(at, at + PAGE)
    const { items } = await post('/imports', { ...body, rows: page.map(card => card.row) })
    answered.push(...page.map((card, i) => ({ ...card, item: items[i] })))
    report(answered.length / cards.length)
  }
  return answered
}

const isHere = ({ item }) => ['same', 'changed'].includes(item.state)
const isNew = ({ item }) => item.state === 'taken'
const valueOf = ({ row }) => row.principal + row.bonus
const sum = (cards, of) => cards.reduce((all, card) => all + of(card), 0)

function sumsByStore(cards) {
  const stores = new Map()
  for (const card of cards) {
    const store = card.row.store ?? ''
    if (!stores.has(store)) stores.set(store, [])
    stores.get(store).push(card)
  }
  return [...stores.keys()].sort().map(store => {
    const own = stores.get(store)
    return {
      store,
      rows: own.length,
      new: own.filter(isNew).length,
      before: own.filter(isHere).length,
      ...Object.fromEntries(['principal', 'bonus', 'points'].map(key => [key, sum(own, card => card.row[key])])),
    }
  })
}

function boundsOf(cards) {
  const taken = cards.filter(isNew)
  const flagged = flag => cards.filter(card => card.item[flag]).length
  return {
    cards: taken.length,
    amount: sum(taken, valueOf),
    points: sum(taken, card => card.row.points),
    largest: taken.reduce((most, card) => Math.max(most, valueOf(card)), 0),
    blocked: flagged('gets_blocked'),
    unblocked: flagged('gets_unblocked'),
    new_phones: flagged('has_new_phone'),
  }
}

/* `file` is the answer of `POST /import-files`. With `store`, only that store's money moves. */
export async function makePlan(file, store, report) {
  const answered = await send(file.cards, { store, dry_run: true, reason: 'a dry run' }, report)
  const problems = [...file.problems]
  const cards = []
  for (const card of answered) {
    const { state, why } = card.item
    if (state === 'refused') problems.push(refusal(card.line, why))
    // An imported card should be frozen in the old system, so its status is no problem.
    else if (card.is_marked && !isHere(card) && state !== 'back') problems.push(unexplainedMark(card.line))
    else cards.push(card)
  }
  return {
    store,
    problems: problems.sort((a, b) => a.line - b.line),
    stores: sumsByStore(cards),
    bounds: boundsOf(cards),
    due: cards.filter(card => !isHere(card) && card.item.state !== 'back'),
    changed: cards.filter(card => card.item.state === 'changed').map(card => card.line),
    firstPins: cards.filter(card => card.item.first_pin).length,
  }
}

/* Returns the proposal if the import waits for approval, and otherwise null. */
export async function askPermit({ store, bounds }, reason) {
  const answer = await post('/import-permits', { ...bounds, store, reason })
  return answer.subject ? answer : null
}

/* Returns how many cards were imported with their money. */
export async function runPlan({ store, due }, reason, report) {
  return (await send(due, { store, reason }, report)).filter(isNew).length
}
