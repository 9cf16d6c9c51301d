// The screen of the stores' and regions' settings: their lists, and for one store its hosts and what can be done.
import { ElButton, ElDrawer, html, ref, watch } from '../libraries.js'
import { said, t, word } from '../language.js'
import { get, load } from '../api.js'
import { count, money, timeOfDay } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { State, markName, storeColumn } from '../parts/marks.js'
import { entityName, regionName, storeName, withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { unfinishedProposals } from '../parts/permits.js'
import { Proposals } from '../parts/proposal.js'
import { actionsColumn } from '../parts/row-actions.js'
import { MoreStores, StoreSearch, loadStores, useChosenStore } from '../parts/store-pages.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { Staff } from './staff.js'
import {
  STORE_ACTIONS,
  addRegion,
  addStore,
  changeStore,
  issueRelayCode,
  release,
  renameRegion,
  revokeEarlier,
} from './store-forms.js'
import { addStores } from './store-list.js'
import { stateWord } from './stores.js'

const isStranded = host => host.state !== 'active' && (host.held > 0 || host.points > 0)

const Host = ({ host, isNewest, store, chain }) => html`<li class="choice">
  <div>
    <b>${t(`第 ${host.incarnation} 代主机`, `Host ${host.incarnation}`)}</b>
    ${' · ' + word('host_state', host.state)}
    <p>
      ${isStranded(host) ? t('冻结：', 'Frozen: ') : t('持有：', 'Holds: ')}
      ${t(`${money(host.held)}，${count(host.points)} 积分`, `${money(host.held)}, ${count(host.points)} points`)}
    </p>
  </div>
  ${isStranded(host) && html`<${ElButton} onClick=${() => release(host, chain)}>${t('释放余额', 'Release')}<//>`}
  ${
    !isNewest &&
    host.state !== 'revoked' &&
    may('approve') &&
    html`<${ElButton} onClick=${() => revokeEarlier(host, store, chain)}>${t('吊销', 'Revoke')}<//>`
  }
</li>`

const Hosts = {
  props: ['store', 'chain'],
  setup(props) {
    const state = load(`/stores/${props.store.store}/incarnations`)
    watch(() => props.store, state.reload)

    return () =>
      html`<${Part} of=${state}>
        ${{
          default: ({ items }) => html`<h3>${t('主机', 'Hosts')}</h3>
            <ul>
              ${items.map(
                host => html`<${Host}
                  key=${host.incarnation}
                  host=${host}
                  isNewest=${host === items.at(-1)}
                  ...${props}
                />`,
              )}
            </ul>`,
        }}
      <//>`
  },
}

const StoreState = ({ store }) => html`<${State} of=${store.state} as=${stateWord(store)} />`

const Details = ({ store, chain }) => html`<div class="details">
  <p><${StoreState} store=${store} /></p>
  <dl class="facts">
    <dt>${t('区域', 'Region')}</dt>
    <dd>${regionName(store.region)}</dd>
    <dt>${t('法人主体', 'Legal entity')}</dt>
    <dd>${entityName(store.entity)}</dd>
    <dt>${t('电话', 'Phone')}</dt>
    <dd>${store.phone ?? '—'}</dd>
    <dt>${t('地址', 'Address')}</dt>
    <dd>${store.address ?? '—'}</dd>
    <dt>${t('时区', 'Time zone')}</dt>
    <dd>${store.time_zone}</dd>
    <dt>${t('营业日开始时间', 'Business day begins at')}</dt>
    <dd>${timeOfDay(store.cutoff_min)}</dd>
    <dt>${t('充值和销售次卡', 'Top-ups and packages')}</dt>
    <dd>${store.allows_top_ups ? t('允许', 'Allowed') : t('禁止', 'Forbidden')}</dd>
  </dl>
  <div class="buttons store-actions">
    ${STORE_ACTIONS.filter(action => may('approve') && action.isPossible(store)).map(
      action => html`<${ElButton} key=${action.verb} onClick=${() => changeStore(action, store, chain)}>
        ${action.label()}
      <//>`,
    )}
  </div>
  <a href=${'#/quotas?store=' + store.store}>${t('该店的限额', 'This store’s quotas')}</a>
  ${store.state !== 'new' && html`<${Hosts} key=${store.store} store=${store} chain=${chain} />`}
  <${Staff} key=${'staff ' + store.store} store=${store} onChange=${chain.reload} />
</div>`

const storeColumns = () => [
  {
    ...storeColumn(store => store.store),
    saved: [
      { title: t('门店', 'Store'), kind: 'text', value: store => store.store },
      { title: t('名称', 'Name'), kind: 'text', value: store => (store.name ? said(store.name) : store.store) },
    ],
  },
  { title: t('区域', 'Region'), kind: 'text', value: store => regionName(store.region) },
  { title: t('法人主体', 'Legal entity'), kind: 'text', minor: true, value: store => entityName(store.entity) },
  { title: t('电话', 'Phone'), kind: 'text', minor: true, value: store => store.phone ?? '' },
  { title: t('状态', 'Status'), kind: 'text', value: stateWord, show: store => html`<${StoreState} store=${store} />` },
]

const regionColumns = chain =>
  [
    { title: t('区域', 'Region'), kind: 'text', value: row => regionName(row.region) },
    { title: t('编号', 'Number'), kind: 'count', minor: true, value: row => row.region },
    { title: t('门店数', 'Stores'), kind: 'count', value: row => row.stores },
    {
      title: t('中继', 'Relay'),
      kind: 'text',
      value: row => markName(row.state),
      show: row => html`<${State} of=${row.state} />`,
    },
    may('approve') &&
      actionsColumn(
        row => regionName(row.region),
        row => [
          [t('重命名', 'Rename'), () => renameRegion(row, chain)],
          [
            row.state === 'new' ? t('重新生成入网码', 'New enrolment code') : t('更换中继', 'Replace relay'),
            () => issueRelayCode(row, chain),
          ],
        ],
      ),
  ].filter(Boolean)

async function complete(list, options) {
  const [regions, proposals] = await withNames(
    Promise.all([get('/regions', options), unfinishedProposals(['host', 'relay', 'store', 'staff'], options)]),
    options,
  )
  return { ...list, stores: list.items, regions: regions.items, proposals }
}

function Lists({ list, chain, chosen, search }) {
  const matches = ({ store, name }) =>
    [store, name?.zh, name?.en].join(' ').toLowerCase().includes(search.toLowerCase())
  const empty =
    chain.stores.length === 0 && !list.isLarge
      ? t('暂无门店。请先添加区域，再添加门店。', 'No stores yet. Add a region first, and then its stores.')
      : t('没有符合条件的门店。', 'No store matches.')
  return html`<${Proposals} items=${chain.proposals} reload=${chain.reload} />
    <section class="card">
      <h2>${t('门店', 'Stores')}</h2>
      <${DataTable}
        id=${store => store.store}
        rows=${list.rows(matches)}
        isPartial=${!!chain.next}
        readAll=${list.readAll}
        columns=${storeColumns()}
        open=${({ store }) => go('/store-settings', { store })}
        file="store-settings"
        empty=${empty}
      />
      <${MoreStores} of=${list} />
    </section>
    <section class="card wrapping regions">
      <h2>${t('区域', 'Regions')}</h2>
      <${DataTable}
        id=${row => row.region}
        rows=${chain.regions}
        columns=${regionColumns(chain)}
        empty=${t('暂无区域。', 'No regions yet.')}
      />
    </section>
    <${ElDrawer}
      modelValue=${!!chosen}
      size="min(460px, 100%)"
      title=${chosen && [...new Set([chosen.store, storeName(chosen.store)])].join(' ')}
      onClose=${() => route.path === '/store-settings' && go('/store-settings')}
    >
      ${{ default: () => chosen && html`<${Details} store=${chosen} chain=${chain} />` }}
    <//>`
}

export const StoreSettings = {
  setup() {
    const search = ref('')
    const state = loadStores('/stores?', () => ({ search: search.value }), complete)
    const chosen = useChosenStore(state, '/stores?', () => route.query.store)
    const chain = () => ({ ...state.data, isLarge: state.isLarge, reload: state.reload })

    return () =>
      html`<${Page} title=${t('门店与区域', 'Stores and regions')} of=${state}>
        ${{
          actions: () => html`<${StoreSearch} search=${search} />
            ${
              may('approve') &&
              html`<${ElButton} onClick=${() => addRegion(chain())}>${t('添加区域', 'Add region')}<//>
                <${ElButton} onClick=${() => addStores(chain())}>${t('批量添加', 'Add a list')}<//>
                <${ElButton} type="primary" onClick=${() => addStore(chain())}>${t('添加门店', 'Add store')}<//>`
            }`,
          default: () => html`<${Lists} list=${state} chain=${chain()} chosen=${chosen()} search=${search.value} />`,
        }}
      <//>`
  },
}
