// Decides what a scan, or the text in the search field, means: an article, a receipt or a member.
import { call, mistake } from '../api.js'
import { articleName, articleOfCode, articleOfSku, articlesNamed } from '../catalog.js'
import { isCodeToPay, isMemberCode, mayBeMemberCode, noteCode } from '../members/member-code.js'
import { SCAN_REFUSED, readYuan } from '../parts/controls.js'
import { ask, askNumber } from '../parts/dialog.js'
import { isTxn } from '../parts/search-field.js'
import { askWeight, labelHas, mayBeLabel, readLabel, readNewWeight } from '../parts/weight.js'
import { PAYMENT_CODE, canCollect, isPaymentCode, mayBePaymentCode, wallets } from '../payments/wallets.js'
import { isOffline } from '../session.js'
import { go, html, money, t } from '../shared.js'
import { addOption } from './options.js'
import { addLine, isWalkIn, sale, setMember, slot, valueOf } from './sale.js'

export const isPhone = text => /^(\+\d{5,15}|1\d{10}|0\d{9,14})$/.test(text)

const BLOCKED = mistake('这张卡已挂失或停用，不能消费。', 'This card is blocked or closed, and cannot pay.')

const ONE_BY_ONE = mistake(
  '没有添加。称重商品、秤码和加料不能先输件数，请逐个添加。',
  'Nothing was added. Weighed articles, labels and options take no number of pieces, so add each by itself.',
)

export const memberName = ({ member, cards }) => member?.name || cards[0] || t('会员', 'Member')

/* `more` has further fields of the line. */
export async function addArticle(article, more) {
  if (article.on_sale === false)
    throw mistake(`“${article.name}”已下架，不能销售。`, `“${article.name_en ?? article.name}” is off sale.`)
  if (more?.pieces && (article.option_for || article.weighed)) throw ONE_BY_ONE
  if (article.option_for) return addOption(article)
  const { sku, weighed, unit } = article
  const weight = weighed && (await askWeight({ name: articleName(article), unit, read: readNewWeight }))
  if (weighed && !weight) return
  if (article.price !== undefined) return addLine(sku, { weight, ...more })
  const price = await askNumber({
    title: () => articleName(article),
    label: () => (weighed ? t(`单价（元/${unit}）`, `Price (yuan/${unit})`) : t('金额（元）', 'Amount (yuan)')),
    read: readYuan,
  })
  if (price !== undefined) addLine(sku, { weight, price, ...more })
}

/* Payment waits for these promises, or it would open without their lines. */
export const labelsInProgress = new Set()

/* A card's number or a payment code may look like a label. */
async function addLabel(code) {
  const { order } = slot
  let line
  try {
    line = await readLabel(code)
  } catch (error) {
    if (error.param !== 'lines[0].label') throw error
    if (await isCardNumber(code).catch(() => false)) return findMember(code)
    if (!isPaymentCode(code)) throw error
    const [zh, en] = canCollect(code) ? ['收款页', 'at Payment'] : ['收款终端', 'with the payment terminal']
    throw mistake(
      `${error.message.zh}如果这是顾客的付款码，请在${zh}上扫码。`,
      `${error.message.en} If this is the customer's payment code, scan it ${en}.`,
    )
  }
  if (slot.order !== order || order.phase !== 'open')
    throw mistake('这张秤码没有加入本单，请重新扫码。', 'This label was not added. Scan it again.')
  const { sku, qty, amount, is_day_price: isDayPrice } = line
  const [listed, { price }] = [isDayPrice ? amount : line.catalog_amount, articleOfSku(sku)]
  addLine(sku, { label: { code, qty, amount, listed, price, isDayPrice, hasWeight: labelHas(code, 'W') } })
}

function takeLabel(code, more) {
  if (more) throw ONE_BY_ONE
  const adding = addLabel(code).finally(() => labelsInProgress.delete(adding))
  labelsInProgress.add(adding)
  return adding
}

function codeNotFound(text) {
  if (!isMemberCode(text))
    return mistake('会员码没有扫全，请重新扫码。', 'A part of the member code is missing. Scan it again.')
  if (isOffline())
    return mistake(
      '本店没有该会员的资料。离线时查不到其他门店的会员。',
      "This store does not know this member. While offline, other stores' members cannot be found.",
    )
  return mistake(
    '没有找到这个会员码的会员。刚注册的会员请稍后再扫。',
    'No member has this code. If they have just registered, scan it again in a moment.',
  )
}

function notFound(text) {
  const end = text.slice(-4)
  if (isPaymentCode(text)) return PAYMENT_CODE
  if (isOffline())
    return mistake(
      `本店没有找到商品或会员（…${end}）。离线时查不到其他门店的会员。`,
      `No article or member found (…${end}). While offline, other stores' members cannot be found.`,
    )
  if (mayBePaymentCode(text) && wallets().length > 0)
    return mistake(
      `没有找到商品或会员（…${end}）。如果这是云闪付付款码：没有扣款，请用收款终端收款。`,
      `No article or member found (…${end}). If this is a UnionPay code, nothing was charged: use the terminal.`,
    )
  return mistake(`没有找到商品或会员（…${end}）。`, `No article or member found (…${end}).`)
}

/* The numbers go in the body, never in an address (CT5). */
export async function search(body) {
  try {
    return await call('POST', '/cards/search', body)
  } catch (error) {
    if (['unknown_card', 'bad_value'].includes(error.code)) return { accounts: [] }
    throw error
  }
}

let lastAsked = {}

/* Whether the host knows a card with this number. For an unknown one it asks HQ, which takes a second and counts as a
 * miss. So the last answer is kept. */
export function isCardNumber(text) {
  if (lastAsked.text !== text) {
    const answer = search({ card_no: text }).then(({ accounts }) => accounts.length > 0)
    lastAsked = { text, answer }
    answer.catch(() => (lastAsked = {}))
  }
  return lastAsked.answer
}

const onlyOurs = () =>
  t(
    '这里只列出本店会员。联网时可用完整手机号查找所有门店。',
    'These are only members of this store. While online, the whole phone number searches all stores.',
  )

export const MemberChoice = ({ of, choose }) => html`<button type="button" onClick=${() => choose(of)}>
  <span><b>${memberName(of)}</b><small>${of.member?.phone}</small></span>
  <b>${money(valueOf(of.balance))}</b>
</button>`

/* Resolves to an account, to the article, or to undefined. */
const choose = ({ accounts, more, searched }, article) =>
  ask({
    title: () => t('选择会员', 'Choose the member'),
    body: (_, answer) => html`<div class="choices list">
      ${article && html`<button type="button" onClick=${() => answer(article)}><b>${articleName(article)}</b></button>`}
      ${accounts.map(one => html`<${MemberChoice} of=${one} choose=${answer} />`)}
      ${(more || searched === 'store') && html`<p class="hint">${onlyOurs()}</p>`}
    </div>`,
  })

let searches = 0
let answered = 0

/* Other scans go on meanwhile, but Payment waits: it would charge the member who was shown before. For the same
 * reason, a search that fails closes a Payment that was opened while it ran. It also takes back the tender of a
 * walk-in sale, because the customer may be a member who expects to pay by card. */
export async function findMember(text, options = {}) {
  const [mine, wasPaying] = [++searches, sale.isPaying]
  sale.searches.push(mine)
  try {
    await takeMember(text, mine, options)
  } catch (error) {
    if (sale.searches.includes(mine) && mine > answered) {
      sale.failedSearches = [...sale.failedSearches, text]
      if (error.unknownCode) sale.unknownCodes = [...new Set([...sale.unknownCodes, error.unknownCode])]
      if (!wasPaying) sale.isPaying = false
      if (isWalkIn()) sale.tender = null
    }
    throw error
  } finally {
    sale.searches = sale.searches.filter(one => one !== mine && one > answered)
  }
}

/* Resolves to `{member, cardNo}`, to `{article}`, or to undefined if the cashier goes back or the answer is no longer
 * wanted. `cardNo` is null unless the text is the card's number. */
export async function lookUpMember(text, { isTyped = false, article, isWanted = () => true } = {}) {
  const digits = text.replace(/[\s-]/g, '')
  const isLast4 = isTyped && /^\d{4}$/.test(digits)
  const cardNo = isTyped && /^\d+$/.test(digits) ? digits : text
  let found = { accounts: [] }
  if (isLast4) found = await search({ phone_last4: digits })
  else if (isTyped && isPhone(digits)) found = await search({ phone: digits })
  const isCard = found.accounts.length === 0 && !article
  if (isCard) found = await search({ card_no: cardNo })
  if (found.accounts.length === 0 && mayBeMemberCode(cardNo))
    throw { ...codeNotFound(cardNo), unknownCode: isOffline() && isCodeToPay(cardNo) ? cardNo : null }
  const mayBeCard =
    isOffline() && /^(?=.*\d)[!-~]{5,}$/.test(cardNo) && !isPaymentCode(cardNo) && !(isTyped && isPhone(digits))
  if (found.accounts.length === 0 && !article) throw { ...notFound(text), unknownCode: mayBeCard ? cardNo : null }
  if (!isWanted()) return undefined

  const isClear = isCard || found.accounts.length === 0 || (found.accounts.length === 1 && !isLast4)
  const chosen = isClear ? (found.accounts[0] ?? article) : await choose(found, article)
  if (!chosen || chosen === article) return chosen && { article }
  // Only this search does not ask HQ, so it may lack what other stores have added to the balance.
  const member = isLast4 && !isCard ? await call('GET', `/accounts/${chosen.account}`) : chosen
  noteCode(member.account, cardNo)
  return { member, cardNo: isCard && !isMemberCode(cardNo) ? cardNo : null }
}

/* Takes a scan as a new member code of this account. */
export async function takeOwnCode(account, text) {
  if (!isMemberCode(text)) throw mayBeMemberCode(text) ? codeNotFound(text) : SCAN_REFUSED
  const { accounts } = await search({ card_no: text })
  if (accounts[0]?.account !== account) throw mistake('这不是该会员的会员码。', "This is not this member's code.")
  noteCode(account, text)
}

/* An answer is dropped if a later search has found a member, or if the sale is over. */
async function takeMember(text, mine, options) {
  const { order } = slot
  const isWanted = () => slot.order === order && mine >= answered
  const found = await lookUpMember(text, { ...options, isWanted }).catch(error => {
    if (slot.order === order) throw error
  })
  if (!found || slot.order !== order) return
  if (found.article) return addArticle(found.article)
  const { member, cardNo } = found
  const isBlocked = cardNo && member.blocked_cards?.some(masked => masked.slice(-4) === cardNo.slice(-4))
  if (member.status !== 'active' || isBlocked) throw BLOCKED
  answered = mine
  const known = sale.member?.account === member.account ? sale.member : {}
  setMember({ ...member, member: member.member ?? known.member }, cardNo)
}

/* `more` has the `pieces` that the cashier has typed before, if any. */
export async function takeScan(text, more) {
  if (mayBeLabel(text)) return takeLabel(text, more)
  const article = articleOfCode(text)
  if (!article && isTxn(text)) return go('/orders', { txn: text })
  await (article ? addArticle(article, more) : findMember(text))
}

/* Four digits may be an article's code, and also the end of a phone number. */
export async function takeText(text, more) {
  if (mayBeLabel(text)) return takeLabel(text, more)
  const article = articleOfCode(text)
  if (/^\d{4}$/.test(text) && !(more && article)) return findMember(text, { isTyped: true, article })
  if (!article && isTxn(text)) return go('/orders', { txn: text })
  const named = article ? [article] : namedBy(text)
  await (named.length === 1 ? addArticle(named[0], more) : findMember(text, { isTyped: true }))
}

/* The articles that Enter may mean. A number means an article only if it is the whole code. */
export const namedBy = text => (/^[\d\s+-]+$/.test(text) || articleOfCode(text) ? [] : articlesNamed(text))
