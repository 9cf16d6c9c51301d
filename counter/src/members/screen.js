// Members: finds or adds a member, and shows what can be done for them. An order in progress covers that.
import { clock, isHostDown, refusal } from '../api.js'
import { useKeys } from '../keys.js'
import { Button } from '../parts/controls.js'
import { TopBar } from '../parts/frame.js'
import { clearNotice, warn, warnOfScan } from '../parts/notice.js'
import { SearchField, isTxn, searchInput } from '../parts/search-field.js'
import { Cart, MemberCard } from '../sell/cart.js'
import { stateInWords } from '../sell/held.js'
import { hasItems, readMember, sale, setMember, slot as saleSlot } from '../sell/sale.js'
import { may } from '../session.js'
import { go, html, nextTick, onMounted, onUnmounted, reactive, ref, t, watch } from '../shared.js'
import { block, cardName, replace, replaceTitle, setPhone, setPin, unblock } from './card-changes.js'
import { typeName } from './forms.js'
import { History } from './history.js'
import { listPanel } from './list-panel.js'
import { mayPayLists, openList } from './list.js'
import { findAndShow, forgetMember, isGenerated, readAccount, showMember, shown } from './member.js'
import { addMember } from './new-member.js'
import { beginRedemption, redemptionPanel } from './redemption.js'
import { topUpPanel } from './top-up-panel.js'
import { allowsTopUps, beginTopUp } from './top-up.js'
import { transfer, transferable } from './transfer.js'

/* Each has the `slot` of its order, its `view`, `keys()`, `scan(text)` and `field()`, and `name(data)` for a draft.
 * `isUnused()` says that nothing was confirmed yet. */
const PANELS = [topUpPanel, redemptionPanel, listPanel]

const openPanel = () => PANELS.find(panel => panel.slot.screen() || panel.isOpen?.())

/* Says which change of the card was just made. */
const news = ref(null)
watch(
  () => shown.member?.account,
  () => (news.value = null),
)

function attempt(action, onRefused = warn) {
  return async () => {
    clearNotice()
    news.value = null
    await action().catch(onRefused)
  }
}

const changeCard = (change, zh, en) =>
  attempt(async () => {
    if (await change()) news.value = () => t(zh, en)
  })

const newMember = attempt(async () => {
  const added = await addMember()
  if (added) showMember(added.member, added.cardNo)
})

const isInSale = () => hasItems() && sale.member?.account === shown.member.account
const topUp = attempt(() => beginTopUp(shown.member, shown.cardNo, isInSale()))
const redeem = attempt(beginRedemption)

/* A sale whose payment has begun keeps its member. */
function sell() {
  if (!sale.isPaying && saleSlot.order.data.received.length === 0) setMember(shown.member, shown.cardNo)
  go('/sell')
}

const isActive = () => shown.member.status === 'active'

function memberKeys() {
  if (!shown.member) return { F7: newMember }
  const whileActive = {
    F6: topUp,
    F9: redeem,
    ...(may('sell') && !document.activeElement.closest('button') && { Space: sell }),
  }
  return { F7: newMember, Escape: forgetMember, ...(isActive() && whileActive) }
}

/* The orders of these kinds that other lanes have left, or that were held. */
function Others() {
  const row = (panel, draft) => html`<button type="button" onClick=${() => panel.slot.resume(draft).catch(warn)}>
    <span>
      <b>${panel.name(draft.data.order)}</b>
      <small>${clock(draft.saved_at)} · ${stateInWords(draft)}</small>
    </span>
  </button>`
  const rows = PANELS.flatMap(panel => panel.slot.others().map(draft => row(panel, draft)))
  return (
    rows.length > 0 &&
    html`<div class="stack">
      <h2>${t('未完成的单', 'Unfinished orders')}</h2>
      <div class="choices list">${rows}</div>
    </div>`
  )
}

const NoTopUps = () =>
  !allowsTopUps() && html`<p class="hint">${t('本店不办理充值。', 'This store sells no top-ups.')}</p>`

function Start() {
  const company = t('企业批量充值', "Top up a company's cards")
  return html`<section class="panel stack overview">
    <div class="tasks">
      <${Button} text=${t('新会员', 'New member')} kind="primary" shortcut="F7" act=${newMember} />
      ${allowsTopUps() && mayPayLists() && html`<${Button} text=${company} act=${attempt(openList)} />`}
    </div>
    <${NoTopUps} />
    <${Others} />
    <p class="empty">
      ${t(
        '请扫会员码或会员卡，或输入手机号、手机尾号四位、卡号。',
        'Scan a member code or card, or type a phone number, its last four digits or a card number.',
      )}
    </p>
  </section>`
}

const Task = props => html`<${Button} disabled=${!isActive()} ...${props} />`

const Overview = () => html`<section class="panel stack overview">
  <div class="tasks">
    ${allowsTopUps() && html`<${Task} text=${t('充值', 'Top up')} kind="primary" shortcut="F6" act=${topUp} />`}
    <${Task} text=${t('积分兑换', 'Redeem points')} shortcut="F9" act=${redeem} />
    ${may('sell') && html`<${Task} text=${t('去收银', 'Start a sale')} shortcut="Space" act=${sell} />`}
  </div>
  <${NoTopUps} />
  <${History} />
</section>`

function Cards() {
  const { cards, blocked_cards: blocked = [], has_pin: hasPin, status, account_type: type } = shown.member
  const button = (text, ...change) => html`<${Button} text=${text} act=${changeCard(...change)} />`
  const canTransfer = isActive() && transferable(shown.member).length > 0
  const card = masked => html`<li>
    ${cardName(masked)}
    ${blocked.includes(masked) && html`<b class="off">${t('已挂失', 'Blocked')}</b>`}
  </li>`
  return html`<div class="stack cards">
    ${news.value && html`<p class="banner online" role="status">${news.value()}</p>`}
    ${status === 'closed' && html`<p class="banner down">${t('该账户已销户。', 'This account is closed.')}</p>`}
    <ul>
      ${cards.map(card)}
      ${type !== 'default' && html`<li>${typeName(type)}</li>`}
      <li>${hasPin ? t('已设密码', 'Has a PIN') : t('未设密码', 'No PIN')}</li>
    </ul>
    <div class="tasks">
      ${isActive() && button(t('挂失', 'Block card'), block, '已挂失。', 'The card is blocked.')}
      ${!blocked.every(isGenerated) && button(t('解挂', 'Unblock'), unblock, '已解挂。', 'The card pays again.')}
      ${button(replaceTitle(), replace, '新卡已生效。', 'The new card is ready.')}
      ${canTransfer && button(t('转卡', 'Transfer'), transfer, '已转卡。', 'It is transferred.')}
      ${isActive() && button(t('设置新密码', 'New PIN'), setPin, '新密码已生效。', 'The new PIN is set.')}
      ${isActive() && button(t('更换手机号', 'New phone'), setPhone, '手机号已更换。', 'The number is changed.')}
    </div>
  </div>`
}

/* A top-up in the middle of a sale stands beside that sale. */
function Side({ panel }) {
  const { account, isInSale: hasSale } = panel?.slot.order.data ?? shown.member ?? {}
  if (!shown.member || shown.member.account !== account) return null
  if (hasSale && isInSale()) return html`<${Cart} isEditable=${false} />`
  return html`<section class=${['cart', { unfolded: !panel }]} aria-label=${t('会员', 'Member')}>
    <${MemberCard} member=${shown.member} remove=${!panel && forgetMember} />
    ${!panel && html`<${Cards} />`}
  </section>`
}

/* The next visit is about another customer, so it must not find this one's member or empty form. */
function leave() {
  forgetMember()
  readMember()
  for (const { slot, isUnused } of PANELS) if (slot.screen() && isUnused?.()) slot.discard().catch(refusal)
}

export const Members = {
  setup() {
    const search = reactive({ text: '', isTapped: false })
    const field = () => (openPanel() ? openPanel().field?.() : searchInput())
    const focus = () => nextTick(() => field()?.focus())

    async function find(text, isTyped) {
      Object.assign(search, { text: '', isTapped: false })
      if (isTxn(text)) go('/orders', { txn: text })
      else await findAndShow(text, isTyped, () => !openPanel())
    }

    function submit(event) {
      const text = search.text.normalize('NFKC').trim()
      event.preventDefault()
      if (text) attempt(() => find(text, true))()
    }

    const scan = text => attempt(() => (openPanel() ? openPanel().scan(text) : find(text, false)), warnOfScan)()

    // A draft that comes from the host names only its account, and a result has changed that account.
    const order = () => openPanel()?.slot.order
    watch(
      [() => order()?.data.account, () => order()?.result, isHostDown],
      ([account, result]) =>
        account && (result || shown.member?.account !== account) && readAccount(account).catch(refusal),
      { immediate: true },
    )
    watch(openPanel, () => {
      document.activeElement.blur() // a disabled field would swallow the keys
      focus()
    })
    if (!openPanel() && sale.member) {
      showMember(sale.member, sale.cardNo)
      readAccount(sale.member.account).catch(refusal)
    }
    onMounted(focus)
    onUnmounted(leave)
    useKeys({ keys: () => openPanel()?.keys() ?? memberKeys(), scan, field })

    return () => {
      const panel = openPanel()
      const hint = t('扫会员码或卡，或输入手机号、卡号', 'Scan a code or card, or type a phone or card')
      const start = html`<${SearchField} search=${search} submit=${submit} hint=${hint} disabled=${Boolean(panel)} />`
      return html`<main class=${['screen members', { busy: panel }]}>
        <${TopBar} start=${start} />
        <h1 class="unseen">${t('会员', 'Members')}</h1>
        <div class="work">
          <${panel?.view ?? (shown.member ? Overview : Start)} />
          <${Side} panel=${panel} />
        </div>
      </main>`
    }
  },
}
