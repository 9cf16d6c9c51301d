// Exchanges the shown member's points for an article of the catalog.
import { isHostDown, mistake, refusal } from '../api.js'
import { articleName, articleOfCode, articleOfSku, articlesNamed, catalog } from '../catalog.js'
import { createSlot } from '../drafts.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { Icon } from '../parts/icons.js'
import { Refusal, warn } from '../parts/notice.js'
import { printOrder } from '../print/print.js'
import { askPin } from '../sell/checkout.js'
import { readMember } from '../sell/sale.js'
import { count, html, reactive, t, watch } from '../shared.js'
import { TextField } from './forms.js'
import { shown, takeOwnCard } from './member.js'
import { Done, Unfinished, askDiscard, doneKeys } from './outcome.js'

const MAX_CHOICES = 40

const NOT_FOR_POINTS = mistake('这件商品不能用积分兑换。', 'This article is not given for points.')
const NEEDS_CARD = mistake(
  '该会员没有密码，请先扫会员卡再兑换。',
  'This member has no PIN. Scan their card to redeem points.',
)

/* `points` is the price that the cashier has seen. The host refuses it if the catalog has another one. */
const slot = createSlot({
  verb: 'redemption',
  path: '/points/redemptions',
  screen: () => '/members',
  blank: () => ({ account: null, sku: null, points: 0 }),
  isBlank: data => !data.account,
})

const entry = reactive({ error: null, isBusy: false })
watch(
  () => slot.order,
  () => (entry.error = null),
)

const pointsInWords = points => t(`${count(points)} 积分`, `${count(points)} points`)

/* The articles for points that fit the text, the cheapest first. */
const offered = text =>
  (text.trim() ? articlesNamed(text.trim()) : catalog.value.onSale)
    .filter(article => article.points > 0)
    .sort((a, b) => a.points - b.points)

function Choices({ form, answer }) {
  const { points } = shown.member.balance
  const choice =
    article => html`<button type="button" disabled=${article.points > points} onClick=${() => answer(article)}>
    <span>${articleName(article)}</span>
    <b>${pointsInWords(article.points)}</b>
  </button>`
  const find = t('商品名（可扫码）', 'Name of the article (or scan it)')
  return html`<div class="stack">
    <p>${t(`现有 ${count(points)} 积分`, `The member has ${count(points)} points.`)}</p>
    ${offered('').length > MAX_CHOICES && html`<${TextField} form=${form} name="text" label=${find} />`}
    <div class="choices list">${offered(form.text).slice(0, MAX_CHOICES).map(choice)}</div>
  </div>`
}

export async function beginRedemption() {
  const { account } = shown.member
  if (offered('').length === 0)
    throw mistake(
      '商品目录中没有可兑换的商品，须由总部设置兑换积分。',
      'The catalog has no article for points. HQ can give articles a price in points.',
    )
  const article = await ask({
    title: () => t('积分兑换', 'Redeem points'),
    fields: { text: '' },
    body: (form, answer) => shown.member && html`<${Choices} form=${form} answer=${answer} />`,
    scan(_, text) {
      if (!offered('').includes(articleOfCode(text))) throw NOT_FOR_POINTS
      return articleOfCode(text)
    },
  })
  if (!article || slot.order.data.account) return
  Object.assign(slot.order.data, { account, sku: article.sku, points: article.points })
  slot.save()
}

/* The card is enough. Without it, the customer has as many tries at the PIN as the host allows. */
async function submit() {
  const { order } = slot
  const { account, sku: item, points } = order.data
  if (shown.member?.account !== account) return
  if (shown.cardNo) return slot.submit({ card_no: shown.cardNo, item, points })
  if (!shown.member.has_pin) throw NEEDS_CARD
  let wrong
  for (;;) {
    const pin = await askPin(wrong)
    if (!pin || slot.order !== order || order.phase === 'done') return
    try {
      return await slot.submit({ account, pin, item, points })
    } catch (error) {
      if (error.code !== 'pin_wrong' || error.locked_until) throw error
      wrong = error
    }
  }
}

async function confirm() {
  if (entry.isBusy || isHostDown.value) return
  Object.assign(entry, { isBusy: true, error: null })
  await submit().catch(error => (entry.error = refusal(error)))
  entry.isBusy = false
}

async function discard() {
  const { order } = slot
  if (entry.isBusy || (order.phase === 'unknown' && !(await askDiscard()))) return
  if (slot.order === order && order.phase !== 'done') await slot.discard()
}

function dismiss() {
  slot.dismiss()
  readMember()
}

const print = options => printOrder(slot.order.result, { ...options, member: shown.member ?? undefined })
watch(
  () => slot.order.result,
  result => result && print(),
)

const Question = ({ name, points }) => html`<section class="panel outcome redemption" aria-busy=${entry.isBusy}>
  <span class="mark"><${Icon} of="points" /></span>
  <h2>${name}</h2>
  <p class="figure">${pointsInWords(points)}</p>
  <${Refusal} of=${entry.error} />
  <div class="actions">
    <${Button} text=${t('返回', 'Back')} shortcut="Esc" act=${() => discard().catch(warn)} />
    <${Button} text=${t('确认兑换', 'Redeem')} kind="primary" shortcut="Enter" act=${confirm} />
  </div>
</section>`

function View() {
  const { order } = slot
  const { item = order.data.sku, points = order.data.points, balance, txn } = order.result ?? {}
  const name = articleName(articleOfSku(item))
  if (order.phase === 'done')
    return html`<${Done}
      title=${t(`兑换成功：${name}`, `Redeemed: ${name}`)}
      figure=${pointsInWords(points)}
      figures=${[
        [t('剩余积分', 'Points left'), count(balance.points)],
        [t('小票号', 'Receipt'), txn],
      ]}
      print=${print}
      act=${dismiss}
    />`
  if (order.phase !== 'unknown') return html`<${Question} name=${name} points=${points} />`
  return html`<${Unfinished}
    order=${order}
    figure=${pointsInWords(points)}
    note=${name}
    error=${entry.error}
    isBusy=${entry.isBusy}
    retry=${confirm}
    discard=${discard}
  />`
}

function keys() {
  if (slot.order.phase === 'done') return doneKeys(dismiss, print)
  return slot.order.phase === 'open' ? { Enter: confirm, Escape: () => discard().catch(warn) } : {}
}

/* As the Members screen takes it. */
export const redemptionPanel = {
  slot,
  view: View,
  keys,
  isUnused: () => !slot.order.sent && !entry.isBusy,
  scan: text => takeOwnCard(text).then(() => (entry.error = null)),
  name: ({ sku }) => t('积分兑换：', 'Redemption: ') + articleName(articleOfSku(sku)),
}
