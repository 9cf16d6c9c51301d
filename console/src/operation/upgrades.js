// The Upgrades screen: the rings with their targets, each host's version and failure, and the forms that change them.
import { ElButton, html } from '../libraries.js'
import { t, word } from '../language.js'
import { get, getPages, load, post } from '../api.js'
import { moment } from '../format.js'
import { MINOR, column, splitList, withoutEmpty } from '../parts/crm.js'
import { DataTable } from '../parts/data-table.js'
import { mistake, openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { regionName, storeName, userName, withNames } from '../parts/names.js'
import { notify } from '../parts/notify.js'
import { More, Page } from '../parts/page.js'
import { notifyProposed } from '../parts/proposal.js'
import { Choice } from '../reports/filters.js'
import { go, route } from '../route.js'
import { may } from '../session.js'

const RINGS = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]
const PAGE_SIZE = 200

/* The mark whose look each state has. */
const MARKS = {
  failed: 'problem',
  retrying: 'warning',
  manual: 'warning',
  pending: 'queued',
  scheduled: 'queued',
  requested: 'sending',
  trial: 'proposed',
  upgraded: 'ok',
  idle: 'skipped',
  unknown: 'new',
}

const ringName = ring => t(`批次 ${ring}`, `Ring ${ring}`)
const failureOf = row => (row.failure ? row.failed_version + t('：', ': ') + word('upgrade_failure', row.failure) : '')

function hostName(host) {
  const region = /^relay-(\d+)$/.exec(host)?.[1]
  return region ? t(`${regionName(region)}的中继`, `Relay of ${regionName(region)}`) : storeName(host)
}

const ringField = rings => ({
  name: 'ring',
  label: () => t('批次', 'Ring'),
  options: rings.map(ring => [String(ring), () => ringName(ring)]),
})

async function send(path, body, reload) {
  const answer = await post(path, body)
  reload()
  if (answer.subject) notifyProposed(answer)
  else notify(t('已保存。', 'Saved.'))
}

const upgrade = (fleet, reload) =>
  openForm({
    title: () => t('升级一个批次', 'Upgrade a ring'),
    effect: () =>
      t(
        '中继立即安装，门店在下一次日切之后安装。只要有一台主机失败，所有批次都会停止升级。' +
          '启用双人审批时，须由另一位审批人批准。',
        'Relays install the version at once, and stores after their next cut-off. If it fails on one host, all rings ' +
          'stop. With dual approval, a second user must approve.',
      ),
    fields: [
      ringField(fleet.rings.map(row => row.ring)),
      { name: 'version', label: () => t('版本', 'Version'), value: fleet.hq_version, isRequired: true },
    ],
    submit: ({ ring, version, reason }) => send('/fleet/upgrade', { ring: Number(ring), version, reason }, reload),
  })

const move = reload =>
  openForm({
    title: () => t('调整批次', 'Move hosts'),
    effect: () =>
      t(
        '这些主机将按新批次的目标版本升级。启用双人审批且该批次已有目标版本时，须由另一位审批人批准。',
        'The hosts get the target of their new ring. If it has one, a second user must approve, with dual approval.',
      ),
    fields: [
      ringField(RINGS),
      { name: 'stores', label: () => t('门店编号（用逗号分隔）', 'Store codes, with commas'), maxLength: 20000 },
      { name: 'relays', label: () => t('中继的区域编号（用逗号分隔）', 'Relays’ region numbers, with commas') },
    ],
    submit({ ring, reason, ...lists }) {
      const [stores, relays] = [splitList(lists.stores), splitList(lists.relays).map(Number)]
      if (stores.length + relays.length === 0) throw mistake('请填写门店或中继。', 'Enter a store or a relay.')
      if (!relays.every(Number.isInteger)) throw mistake('区域编号须为数字。', 'A region’s number has only digits.')
      return send('/fleet/move', { ring: Number(ring), stores, relays, reason }, reload)
    },
  })

const stop = reload =>
  openForm({
    title: () => t('停止升级', 'Stop the upgrade'),
    effect: () =>
      t(
        '所有批次都不再有目标版本，尚未批准的升级申请同时失效。各主机保持现有版本。无须审批。',
        'All rings lose their targets, and waiting proposals of upgrades end. Hosts keep the version that they have. ' +
          'This needs no approval.',
      ),
    isReasonOptional: true,
    submit: ({ reason }) => send('/fleet/stop', { reason: reason || undefined }, reload),
  })

function stopCause({ cause, host, version, failure, user }) {
  if (cause === 'user') return t(`由 ${userName(user)} 停止。`, `${userName(user)} stopped it.`)
  if (cause === 'restore') return t('总部的数据库已从备份恢复。', 'HQ’s database was restored.')
  return t(
    `版本 ${version} 在 ${hostName(host)} 上失败：${word('upgrade_failure', failure)}。`,
    `Version ${version} failed on ${hostName(host)}: ${word('upgrade_failure', failure)}.`,
  )
}

const Stop = ({ of }) => html`<p class=${['note', of.cause === 'failure' ? 'danger' : 'warning']}>
  <b>${t(`所有批次的升级已于 ${moment(of.at)} 停止。`, `The upgrade was stopped in all rings on ${moment(of.at)}.`)}</b>
  ${' '}${stopCause(of)}
</p>`

const ringColumns = () => [
  column(t('批次', 'Ring'), 'text', row => ringName(row.ring)),
  column(t('目标版本', 'Target'), 'text', row => row.target ?? '—'),
  column(t('主机数', 'Hosts'), 'count', row => row.hosts),
  column(t('已升级', 'Upgraded'), 'count', row => row.upgraded, MINOR),
  column(t('失败', 'Failed'), 'count', row => row.failed),
]

const hostColumns = () => [
  column(t('主机', 'Host'), 'text', row => row.host, { show: row => hostName(row.host) }),
  column(t('批次', 'Ring'), 'count', row => row.ring, MINOR),
  column(t('版本', 'Version'), 'text', row => row.version ?? '—'),
  column(t('目标版本', 'Target'), 'text', row => row.target ?? '—', MINOR),
  column(t('状态', 'State'), 'text', row => word('upgrade_state', row.state), {
    show: row => html`<span>
      <${State} of=${MARKS[row.state]} as=${word('upgrade_state', row.state)} />
      ${row.failure && html`<small>${failureOf(row)}</small>`}
    </span>`,
  }),
  column(t('最近在线', 'Last seen'), 'text', row => row.last_seen, { ...MINOR, show: row => moment(row.last_seen) }),
]

const Filters = ({ ring, state }) => html`<div class="entries">
  <${Choice}
    label=${t('批次', 'Ring')}
    options=${[['', t('所有批次', 'All rings')], ...RINGS.map(one => [String(one), ringName(one)])]}
    value=${ring}
    choose=${one => go('/upgrades', withoutEmpty({ ring: one, state }))}
  />
  <${Choice}
    label=${t('状态', 'State')}
    options=${[['', t('所有状态', 'All states')], ...Object.keys(MARKS).map(one => [one, word('upgrade_state', one)])]}
    value=${state}
    choose=${one => go('/upgrades', withoutEmpty({ ring, state: one }))}
  />
</div>`

const Actions = ({ fleet, reload }) => html`
  <${ElButton} onClick=${() => move(reload)}>${t('调整批次', 'Move hosts')}<//>
  <${ElButton} onClick=${() => stop(reload)}>${t('停止升级', 'Stop the upgrade')}<//>
  <${ElButton} type="primary" onClick=${() => upgrade(fleet, reload)}>${t('升级一个批次', 'Upgrade a ring')}<//>
`

const Fleet = {
  props: ['ring', 'state'],
  setup({ ring, state }) {
    const path = '/fleet/hosts?' + new URLSearchParams(withoutEmpty({ ring, state, limit: PAGE_SIZE }))
    let pages = 1
    async function read(options) {
      const [fleet, hosts] = await Promise.all([get('/fleet', options), getPages(path, pages, options)])
      return { ...hosts, ...fleet }
    }
    const loaded = load(options => withNames(read(options), options))
    function showMore() {
      pages++
      loaded.reload()
    }

    const content = fleet => html`
      ${fleet.stop && html`<${Stop} of=${fleet.stop} />`}
      <section class="card">
        <p class="hint">${t(`总部的版本是 ${fleet.hq_version}。`, `HQ runs version ${fleet.hq_version}.`)}</p>
        <${DataTable}
          id=${row => row.ring}
          rows=${fleet.rings}
          columns=${ringColumns()}
          empty=${t('暂无主机。', 'No hosts.')}
        />
      </section>
      <section class="card upgrades">
        <${Filters} ring=${ring} state=${state} />
        <${DataTable}
          id=${row => row.host}
          rows=${fleet.items}
          columns=${hostColumns()}
          isPartial=${Boolean(fleet.next)}
          empty=${t('没有这样的主机。', 'No such hosts.')}
        />
        ${Boolean(fleet.next) && html`<${More} show=${showMore} />`}
      </section>
    `
    const actions = fleet => may('propose') && html`<${Actions} fleet=${fleet} reload=${loaded.reload} />`

    return () => html`<${Page} title=${t('升级', 'Upgrades')} of=${loaded}>${{ actions, default: content }}<//>`
  },
}

export function Upgrades() {
  const { ring, state } = route.query
  return html`<${Fleet} key=${`${ring} ${state}`} ring=${ring} state=${state} />`
}
