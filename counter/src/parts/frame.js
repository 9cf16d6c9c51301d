// What surrounds each screen: the menu, the top bar, and the banners about the connection.
import iconUrl from '../../icon.svg'
import { clock, isHostDown, isHosted } from '../api.js'
import { SoundBanner } from '../board/bell.js'
import { UnusedBanner } from '../payments/unused.js'
import { SlipsBanner } from '../print/waiting.js'
import { QueueBanner } from '../queued/list.js'
import { employee, health, isOffline, session, signOut } from '../session.js'
import { count, html, language, said, speak, t } from '../shared.js'
import { CameraButton, CameraView } from './camera.js'
import { Icon } from './icons.js'
import { warn } from './notice.js'
import { ReceptionLink } from './reception.js'

const WHYS = {
  disk_low: [
    '主机磁盘将满，收银可能暂停。请联系运维人员。',
    "The host's disk is nearly full, so sales may stop. Call support.",
  ],
  clock_untrusted: ['主机时间不可信，收银已暂停。', "The host's clock cannot be trusted, so sales have stopped."],
  journal_rolled_back: [
    '主机的流水已损坏或比总部的旧，收银已暂停。请联系总部。',
    "The host's journal is damaged or older than HQ's copy, so sales have stopped. Call HQ.",
  ],
  down_fork: ['总部下发的消息前后不一致。请联系总部。', "HQ's messages to this store contradict each other. Call HQ."],
  relay_disagrees: [
    '区域中继与本店的流水不一致。请联系总部。',
    "The relay disagrees with this store's journal. Call HQ.",
  ],
  booking_stalled: [
    '总部暂未将本店流水入账，可照常收银。',
    "HQ is not booking this store's entries at the moment. Keep selling.",
  ],
  fenced: ['这台主机已被替换，不能再收银。请联系总部。', 'This host was replaced, and cannot sell any more. Call HQ.'],
}

export function LanguageButton() {
  const other = language.value === 'zh' ? 'en' : 'zh'
  return html`<button type="button" class="language" onClick=${() => speak(other)}>${t('EN', '中文')}</button>`
}

export const Menu = ({ screens, current }) => html`<nav aria-label=${t('主菜单', 'Main menu')}>
  <img src=${iconUrl} alt="" />
  ${screens.map(
    screen => html`<a href=${'#' + screen.path} aria-current=${screen === current ? 'page' : null}>
      <${Icon} of=${screen.icon} />
      ${screen.title()}
      ${screen.badge?.() > 0 && html`<span class="badge">${screen.badge()}</span>`}
    </a>`,
  )}
  <${ReceptionLink} />
  <${LanguageButton} />
  <button type="button" onClick=${() => signOut().catch(warn)}>
    <${Icon} of="lock" />
    ${t('锁屏', 'Lock')}
  </button>
</nav>`

function connection() {
  if (isHostDown.value) return ['down', isHosted.value ? t('网络中断', 'No Internet') : t('主机未连接', 'No host')]
  if (health.value.mode !== 'normal') return ['limited', t('主机异常', 'Degraded')]
  return isOffline() ? ['limited', t('离线营业', 'Offline')] : ['online', t('在线', 'Online')]
}

const Banner = ({ kind, head, rest }) => html`<p class=${`banner ${kind}`}>
  <${Icon} of="warning" />
  <span><b>${head}</b> ${rest}</span>
</p>`

function OfflineBanner() {
  const { unreachable, unreachable_since: since, seq, clock: now } = health.value
  const time = since.slice(0, 10) === now.at.slice(0, 10) ? clock(since) : `${since.slice(0, 10)} ${clock(since)}`
  const waiting = count(seq.stored - seq.booked)
  const head =
    unreachable === 'hq'
      ? t(`${time} 起连不上总部，照常收银。`, `No connection to HQ since ${time}. Keep selling.`)
      : t(`${time} 起连不上区域中继，照常收银。`, `No connection to the relay since ${time}. Keep selling.`)
  const rest = t(
    `${waiting} 条流水待上传，恢复后自动补传。只能查到本店会员，不在本店的余额暂不可用。`,
    `Entries waiting: ${waiting}. Searches and balances cover only this store.`,
  )
  return html`<${Banner} kind="limited offline" head=${head} rest=${rest} />`
}

function ClosedBanner() {
  const [closed, next] = [session.value.closed_day, health.value.business_day]
  const head = t(`${closed} 已日结。`, `${closed} is closed.`)
  const rest = t(`此后的消费计入 ${next}。`, `Sales now belong to ${next}.`)
  return html`<${Banner} kind="limited" head=${head} rest=${rest} />`
}

function DownBanner() {
  if (isHosted.value) {
    const head = t(
      '连不上云端，暂时不能收银，现金单也不能。',
      'The cloud does not answer. Nothing can be sold, not even for cash.',
    )
    const rest = t('请检查网络，或改用手机热点。', "Check the Internet, or use a phone's hotspot.")
    return html`<${Banner} kind="down" head=${head} rest=${rest} />`
  }
  const head = t('连不上门店主机，暂时无法记账。', "The store's host does not answer. Nothing can be recorded.")
  const rest = t('请检查主机的电源和本机的网络。', "Check the host's power, and this device's network.")
  return html`<${Banner} kind="down" head=${head} rest=${rest} />`
}

export function Banners() {
  if (isHostDown.value) return html`<div class="banners" role="status"><${DownBanner} /></div>`
  const { mode, why, clock: time } = health.value
  const reason = WHYS[mode === 'fenced' ? mode : why] ?? [why, why]
  return html`<div class="banners" role="status">
    ${mode !== 'normal' && html`<${Banner} kind="limited" head=${t(...reason)} rest=${said(time.message)} />`}
    ${isOffline() && html`<${OfflineBanner} />`}
    <${SoundBanner} />
    <${QueueBanner} />
    <${UnusedBanner} />
    <${SlipsBanner} />
    ${session.value?.closed_day && html`<${ClosedBanner} />`}
  </div>`
}

/* `start` is the screen's own part of the bar. */
export function TopBar({ start }) {
  const [kind, words] = connection()
  const { name, store, lane } = session.value
  return html`<header class="top">
    <div class="bar">
      ${start}
      <${CameraButton} />
      <p class="who">
        <b>${said(name) || store}</b>
        <small>${t(`${lane} 号收银台`, `Lane ${lane}`)} · ${employee.value?.name}</small>
      </p>
      <p class=${`connection ${kind}`}>${words}</p>
    </div>
    <${Banners} />
    <${CameraView} />
  </header>`
}
