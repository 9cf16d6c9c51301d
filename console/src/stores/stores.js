// The Stores screen: which store is behind, since when, and what to do about it. settings.js adds what changes a store.
import { ElDrawer, html, ref } from '../libraries.js'
import { said, t, word } from '../language.js'
import { getAll } from '../api.js'
import { atLeast, count, day, lasting, moment, money } from '../format.js'
import { CareFilter } from '../parts/care-filter.js'
import { DataTable } from '../parts/data-table.js'
import { CounterAddress, hostedTrouble, needsInternet } from '../parts/hosted-store.js'
import { Change, State, Store } from '../parts/marks.js'
import { entityName, regionName } from '../parts/names.js'
import { Page, relayOutage } from '../parts/page.js'
import { Proposals } from '../parts/proposal.js'
import { MoreStores, StoreSearch, loadStores, useChosenStore } from '../parts/store-pages.js'
import { go, route } from '../route.js'
import { may, user } from '../session.js'
import { AddStores, Regions, StoreSettings, maySetUp, withSettings } from './settings.js'

const RANKED_MAX = 10 // stores on Today, until the user asks for all

const NO_STORES = () => t('暂无门店。请在“门店”页添加。', 'No stores yet. Add one under Stores.')

/* The problems that a host reports about itself, each with what to do about it. */
const TROUBLES = {
  disk_low: () =>
    t(
      '磁盘空间不足，部分业务已暂停。请运维人员清理磁盘或更换主机。',
      'Low disk space: some orders are declined. Ask the sysadmin to free up space.',
    ),
  clock_untrusted: () =>
    t(
      '主机时间有误，消费已暂停。请校准时间或恢复网络。',
      'Wrong clock: sales are declined. Correct the host’s clock, or restore its network connection.',
    ),
  journal_rolled_back: () =>
    t(
      '主机的流水已损坏，或曾被还原、复制，已停止记账。请立即联系运维人员。',
      'The host was damaged, restored or copied, and has stopped recording orders. Contact the sysadmin immediately.',
    ),
  booking_stalled: () =>
    t(
      '流水长时间未入账，门店可照常收银。请运维人员检查中继。',
      'Transactions are not being booked. The store can keep selling. Ask the sysadmin to check the relay.',
    ),
}

const offlineRelay = store => store.state === 'offline' && store.offline_relay

/* A relay counts a refund for the store that has made it, and has none of HQ's. */
export const refundedAtTills = () => t('门店经办退款', 'Refunded at tills')

export const relayAdvice = () =>
  t(
    '请运维人员检查中继，无须联系门店。门店可照常收银。',
    'Ask the sysadmin to check the relay. The stores can keep selling, and need not be called.',
  )

/* The offline relays of these stores, each once. */
const offlineRelays = stores => [
  ...new Map(
    stores
      .map(offlineRelay)
      .filter(Boolean)
      .map(relay => [relay.region, relay]),
  ).values(),
]

function RelayOutages({ relays, now }) {
  return relays.map(
    relay => html`<p key=${relay.region} class="note danger">
      <b>${relayOutage(relay, now)}${t('。', '. ')}</b>
      ${relayAdvice()}
    </p>`,
  )
}

const queuedInWords = ({ queued_count: n, queued_amount: amount, queued_refused_count: refused }) =>
  t(
    `${n} 笔离线收单未扣款，共 ${money(amount)}；其中 ${refused} 笔扣款失败，待店长处理。`,
    `Unpaid queued orders: ${n}, of ${money(amount)}. Refused, and waiting for the manager: ${refused}.`,
  )

function health(store) {
  const notes = (store.trouble ? store.trouble.split(' ') : []).map(code => ({
    level: 'danger',
    text:
      TROUBLES[code]?.() ??
      t(
        `主机报告故障（${code}）。请运维人员运行 tribctl doctor。`,
        `The host reports ${code}. Ask the sysadmin to run tribctl doctor.`,
      ),
  }))
  if (hostedTrouble(store)) {
    notes.unshift(hostedTrouble(store))
  } else if (offlineRelay(store)) {
    notes.unshift({ level: 'warning', text: t('因中继离线，状态未知。', 'Unknown while the relay is offline.') })
  } else if (store.state === 'offline' && store.hosted_state) {
    notes.unshift({
      level: 'warning',
      text: t('门店程序没有连上总部。请联系运维人员。', 'Its agent is not connected to HQ. Contact the sysadmin.'),
    })
  } else if (store.state === 'offline' && !store.trouble?.includes('journal_rolled_back')) {
    notes.unshift({
      level: 'warning',
      text: t(
        '门店离线，可照常收银，恢复联网后自动上传流水。请致电门店确认；如收银正常，请检查路由器。',
        'The store is offline. It can keep selling, and uploads its transactions when it reconnects. ' +
          'Call the store: if the tills work, check the router.',
      ),
    })
  }
  if (store.state === 'fenced' && !hostedTrouble(store))
    notes.unshift({
      level: 'danger',
      text: t('旧主机已停用，新主机尚未入网。', 'The old host is deactivated, and no new host has enrolled yet.'),
    })
  if (store.queued_count > 0) notes.push({ level: 'warning', text: queuedInWords(store) })
  if (store.days_late > 0)
    notes.push({
      level: 'warning',
      text: t(`近两周有 ${store.days_late} 天未日结。`, `Days not closed in the last two weeks: ${store.days_late}.`),
    })
  return notes
}

const firstNote = store => health(store)[0]?.text ?? (store.state === 'online' ? t('正常', 'Normal') : '')
const isOffline = store => store.state === 'offline' || store.state === 'fenced'
const isPartial = store => isOffline(store) || store.partial
const unknown = () => t('未知', 'Unknown')
const waiting = store => (isOffline(store) ? null : store.lag)
const showStores = query => go('/stores', { ...(route.query.region && { region: route.query.region }), ...query })
const open = store => showStores({ store: store.store })

/* The sales of an offline store are unknown: the server has only what the store sent before it went offline. */
const figure = (title, field, more) => ({
  title,
  kind: 'money',
  total: true,
  value: store => store.today[field],
  isLowerBound: isPartial,
  ...more,
})

/* On a phone the column of states is hidden, so a store that is not online says so below its name. */
const nameColumn = now => ({
  title: t('门店', 'Store'),
  kind: 'text',
  value: store => store.store,
  show: store => [
    html`<${Store} of=${store} />`,
    store.state !== 'online' && html`<small class="phone-only">${stateColumn(now).show(store)}</small>`,
  ],
  saved: [
    { title: t('门店', 'Store'), kind: 'text', value: store => store.store },
    { title: t('名称', 'Name'), kind: 'text', value: store => said(store.name) },
  ],
})

const stateColumn = now => ({
  title: t('状态', 'Status'),
  kind: 'text',
  minor: true,
  value: store => stateWord(store),
  show: store =>
    html`<${State}
      of=${store.state}
      as=${
        stateWord(store) +
        (now && store.state === 'offline' && store.last_seen ? ' ' + lasting(store.last_seen, now) : '')
      }
    />`,
})

const stateWord = store => word('store_state', store.state)

const PATH = '/stores?with=today'

/* The stores that `GET /v1/today` lists on all its pages, but this list is much cheaper to read. */
async function readAllToday() {
  const { items } = await getAll(PATH)
  return items.filter(store => !['new', 'closed'].includes(store.state) || Object.values(store.today).some(Boolean))
}

const totalOfAll = (amount, isLowerBound) => (isLowerBound ? atLeast : money)(amount)

const noBound = { isLowerBound: null }

/* Only a file has the totals, because the page has them above the table. */
const totalledInFile = (column, ...others) => ({ ...column, total: false, saved: [column, ...others] })

/* Only a file has the stores' codes, and the state of those that are online. */
const rankedName = () => ({
  ...nameColumn(),
  show: store => [
    html`<span class="store"><span class="name">${said(store.name)}</span></span>`,
    store.state !== 'online' && html`<small>${stateColumn().show(store)}</small>`,
  ],
  saved: [...nameColumn().saved, stateColumn()],
})

function rankedColumns(isRelay, versus) {
  const [sales, topUps] = [figure(t('销售额', 'Sales'), 'sales'), figure(t('充值', 'Top-ups'), 'top_ups')]
  const refunds = figure(isRelay ? refundedAtTills() : t('退款', 'Refunds'), 'refunds', { minor: true })
  if (isRelay) return [sales, topUps, refunds].map(column => totalledInFile(column))
  const change = {
    title: versus,
    kind: 'count',
    value: ({ today }) => (today.sales_last_week > 0 ? today.sales / today.sales_last_week : -1),
    show: store =>
      isPartial(store) ? '—' : html`<${Change} now=${store.today.sales} before=${store.today.sales_last_week} />`,
    saved: [figure(t('上周同期', 'Same time last week'), 'sales_last_week', noBound)],
  }
  const members = {
    title: t('新会员', 'New members'),
    kind: 'count',
    minor: true,
    value: store => (isPartial(store) ? null : store.today.new_member_count),
  }
  return [totalledInFile(sales), change, totalledInFile({ ...topUps, minor: true }, refunds), members]
}

/* Today's stores, the largest sales first. `versus` is the heading of the comparison with last week. */
export function StoresToday({ today: { stores, next, coverage, hq }, versus }) {
  const [shown, inChain] = [count(stores.length), count(coverage.stores)]
  return html`${
    next &&
    html`<p class="hint">
      ${t(
        `这里列出 ${inChain} 家门店中编号靠前的 ${shown} 家，导出包含全部门店。`,
        `These are the first ${shown} of ${inChain} stores by their codes. The export includes all.`,
      )}${' '}
      <a href="#/stores">${t('查找门店', 'Find a store')}</a>
    </p>`
  }
  <${DataTable}
    isPartial=${!!next}
    readAll=${readAllToday}
    id=${store => store.store}
    rows=${[...stores].sort((a, b) => b.today.sales - a.today.sales)}
    firstRows=${RANKED_MAX}
    open=${open}
    file="today"
    empty=${NO_STORES()}
    columns=${[rankedName(), ...rankedColumns(Boolean(hq), versus)]}
  />`
}

const reported = n => (n === null ? unknown() : count(n))
const refused = store => (store.refused_for_value === null ? null : store.refused_for_value + store.refused_for_pin)

/* A file also has what the page shows in a store's details. */
function regionColumn() {
  const text = (title, value) => ({ title, kind: 'text', minor: true, value })
  const region = text(t('区域', 'Region'), store => regionName(store.region, store.region_name))
  const entity = text(t('法人主体', 'Legal entity'), store => entityName(store.entity))
  return { ...region, saved: [region, entity, text(t('电话', 'Phone'), store => store.phone)] }
}

function refusedColumn() {
  const sales = { title: t('近 7 天支付失败', 'Refused, 7 days'), kind: 'count', value: refused }
  const minutes = store => t(`离线 ${count(store.offline_min)} 分钟`, `${count(store.offline_min)} min offline`)
  return {
    ...sales,
    minor: true,
    show: store => [reported(refused(store)), store.offline_min !== null && html`<small>${minutes(store)}</small>`],
    saved: [
      sales,
      { title: t('7 天离线（分钟）', 'Minutes offline, 7 days'), kind: 'count', value: store => store.offline_min },
    ],
  }
}

const Availability = ({ store }) => html`<section class="availability">
  <h3>${t('近 7 天', 'Last 7 days')}</h3>
  <dl class="facts">
    <dt>${t('支付失败：余额调取不到', 'Sales refused: value out of reach')}</dt>
    <dd>${reported(store.refused_for_value)}</dd>
    <dt>${t('支付失败：密码无法验证', 'Sales refused: PIN out of reach')}</dt>
    <dd>${reported(store.refused_for_pin)}</dd>
    <dt>${t('离线（分钟）', 'Minutes offline')}</dt>
    <dd>${reported(store.offline_min)}</dd>
    <dt>${t('关机（分钟）', 'Minutes switched off')}</dt>
    <dd>${reported(store.off_min)}</dd>
  </dl>
  ${
    isOffline(store) &&
    html`<p class="hint">${t('本次离线的数字将在恢复联网后补齐。', 'The present outage is added when the store reconnects.')}</p>`
  }
</section>`

const Hosted = ({ store }) => html`<section class="hosted">
  <h3>${t('云端门店', 'Hosted store')}</h3>
  <${CounterAddress} url=${store.counter_url} />
  <p class="hint">
    ${needsInternet()}
    ${t('如需断网收银，请用“更换主机”为它配置门店主机。', ' To sell offline, give it its own host by “Replace host”.')}
  </p>
</section>`

const Details = ({ store, now, chain }) => html`<div class="details">
  <p>
    <${State} of=${store.state} as=${stateWord(store)} />
    ${
      store.last_seen &&
      t(
        ` · 最近通信：${moment(store.last_seen)}（${lasting(store.last_seen, now)}前）`,
        ` · last seen ${moment(store.last_seen)}, ${lasting(store.last_seen, now)} ago`,
      )
    }
  </p>
  <${RelayOutages} relays=${offlineRelays([store])} now=${now} />
  ${health(store).map(({ level, text }) => html`<p key=${text} class=${'note ' + level}>${text}</p>`)}
  ${
    health(store).length === 0 &&
    store.state === 'online' &&
    store.mode !== null &&
    html`<p class="note good">
      ${t(
        '运行正常：磁盘、时钟、网络和流水均无异常。',
        'No problems: disk, clock, network and journal are all normal.',
      )}
    </p>`
  }
  <dl class="facts">
    <dt>${t('区域', 'Region')}</dt>
    <dd>${regionName(store.region, store.region_name)}</dd>
    ${
      store.phone &&
      html`<dt>${t('电话', 'Phone')}</dt>
        <dd><a href=${'tel:' + store.phone.replace(/[^+\d]/g, '')}>${store.phone}</a></dd>`
    }
    <dt>${t('法人主体', 'Legal entity')}</dt>
    <dd>${entityName(store.entity) ?? '—'}</dd>
    <dt>${t('未入账流水', 'Entries not booked')}</dt>
    <dd>${waiting(store) ?? t('未知', 'Unknown')}</dd>
    <dt>${t('最近一次日结', 'Last day closed')}</dt>
    <dd>${day(store.last_day_closed)}</dd>
    <dt>${t('规则版本', 'Rules version')}</dt>
    <dd>${store.rules_version ?? unknown()}</dd>
    <dt>${t('今日消费', 'Sales today')}</dt>
    <dd>${(isPartial(store) ? atLeast : money)(store.today.sales)}</dd>
    <dt>${t('本店发行的储值余额', 'Liability issued by this store')}</dt>
    <dd>${store.liability === null ? unknown() : money(store.liability)}</dd>
  </dl>
  ${store.counter_url && html`<${Hosted} store=${store} />`}
  <${Availability} store=${store} />
  ${!user.value.is_relay && html`<a href=${'#/staff?store=' + store.store}>${t('该店的员工', 'This store’s staff')}</a>`}
  ${maySetUp() && html`<${StoreSettings} store=${store} chain=${chain} />`}
  ${
    store.days_late === null &&
    html`<p class="hint">
      ${t(
        '法人主体、储值余额和日结逾期情况，请在总部后台查看。',
        'See HQ’s console for the legal entity, the liability and overdue day closes.',
      )}
    </p>`
  }
</div>`

export const Stores = {
  setup() {
    const care = ref(false)
    const search = ref('')
    const filters = () => ({ search: search.value, attention: care.value, region: route.query.region })
    const stores = loadStores(PATH, filters, maySetUp() ? withSettings : undefined)
    const chain = () => ({ ...stores.data, isLarge: stores.isLarge, reload: stores.reload })
    const chosenStore = useChosenStore(stores, PATH, () => route.query.store)

    const matches = store =>
      (!route.query.region || String(store.region) === route.query.region) &&
      (!care.value || health(store).length > 0) &&
      (store.store + store.name.zh + store.name.en).toLowerCase().includes(search.value.toLowerCase())

    return () =>
      html`<${Page} title=${t('门店', 'Stores')} of=${stores}>
        ${{
          actions: () => html`
            ${route.query.region && html`<a href="#/stores">${t('查看所有区域', 'Show all regions')}</a>`}
            <${StoreSearch} search=${search} />
            <${CareFilter} care=${care} />
            ${may('approve') && html`<${AddStores} chain=${chain} />`}
          `,
          default: ({
            items,
            next,
            as_of: now,
            offline_relays: relays,
            total_sales: sales,
            total_offline: offline,
          }) => {
            const chosen = chosenStore()
            const all = next && { totalOfAll: totalOfAll(sales, offline > 0) }
            const isEmpty = items.length === 0 && !stores.isLarge
            return html`
              <${RelayOutages} relays=${stores.isLarge ? relays : offlineRelays(items)} now=${now} />
              ${maySetUp() && html`<${Proposals} items=${stores.data.proposals} reload=${stores.reload} />`}
              <section class="card">
                <${DataTable}
                  id=${store => store.store}
                  rows=${stores.rows(matches)}
                  isPartial=${!!next}
                  readAll=${stores.readAll}
                  open=${open}
                  file="stores"
                  empty=${isEmpty ? NO_STORES() : t('没有符合条件的门店。', 'No store matches.')}
                  columns=${[
                    nameColumn(now),
                    regionColumn(),
                    stateColumn(now),
                    {
                      title: t('未入账', 'Not booked'),
                      kind: 'count',
                      minor: true,
                      value: waiting,
                      show: store => (waiting(store) === null ? t('未知', 'Unknown') : count(waiting(store))),
                    },
                    {
                      title: t('最近日结', 'Last day closed'),
                      kind: 'text',
                      minor: true,
                      value: store => store.last_day_closed,
                      show: store =>
                        store.days_late > 0
                          ? html`<${State} of="late" as=${store.last_day_closed && day(store.last_day_closed)} />`
                          : day(store.last_day_closed),
                    },
                    {
                      title: t('运行状况', 'Health'),
                      kind: 'text',
                      minor: true,
                      value: firstNote,
                      show: store => html`<span class="clip short">${firstNote(store)}</span>`,
                    },
                    refusedColumn(),
                    figure(t('今日消费', 'Sales today'), 'sales', all),
                  ]}
                />
                <${MoreStores} of=${stores} />
              </section>
              ${maySetUp() && html`<${Regions} chain=${chain} />`}
              <${ElDrawer}
                modelValue=${!!chosen}
                size="min(460px, 100%)"
                title=${chosen && [...new Set([chosen.store, said(chosen.name)])].join(' ')}
                onClose=${() => route.path === '/stores' && showStores({})}
              >
                ${{ default: () => chosen && html`<${Details} store=${chosen} now=${now} chain=${chain()} />` }}
              <//>
            `
          },
        }}
      <//>`
  },
}
