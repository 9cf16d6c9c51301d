// The parts of the Stores screen that change stores and regions: a store's settings and hosts, and the list of regions.
import { ElButton, html, watch } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load } from '../api.js'
import { count, money, timeOfDay } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { State, markName } from '../parts/marks.js'
import { regionName, withNames } from '../parts/names.js'
import { Part } from '../parts/part.js'
import { unfinishedProposals } from '../parts/permits.js'
import { actionsColumn } from '../parts/row-actions.js'
import { may } from '../session.js'
import {
  STORE_ACTIONS,
  addRegion,
  addStore,
  changeStore,
  issueManagerCodes,
  issueRelayCode,
  release,
  renameRegion,
  revokeEarlier,
} from './store-forms.js'
import { addStores } from './store-list.js'
import { hoursInWords } from './opening-hours.js'

export const maySetUp = () => may('stores') && may('propose')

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

/* `chain` is what withSettings() has returned, with the list's `isLarge` and `reload`. */
export const StoreSettings = ({ store, chain }) => html`<section>
  <h3>${t('门店设置', 'Settings')}</h3>
  <dl class="facts">
    <dt>${t('地址', 'Address')}</dt>
    <dd>${[store.city, store.address].filter(Boolean).join(' · ') || '—'}</dd>
    <dt>${t('营业时间', 'Opening hours')}</dt>
    <dd>${hoursInWords(store.hours)}</dd>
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
</section>`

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

/* The Staff screen has the code of a single manager. */
const isOfStores = proposal => proposal.action !== 'staff_code'

/* Adds the regions and the unfinished proposals to a list of stores. */
export async function withSettings(list, options) {
  const [regions, proposals] = await withNames(
    Promise.all([get('/regions', options), unfinishedProposals(['host', 'relay', 'store', 'staff'], options)]),
    options,
  )
  return { ...list, stores: list.items, regions: regions.items, proposals: proposals.filter(isOfStores) }
}

/* Here and below, chain() returns the newest list. */
export const AddStores = ({ chain }) => [
  chain().hosting?.store_count > 0 &&
    html`<${ElButton} onClick=${() => issueManagerCodes(chain())}>${t('云端门店店长码', 'Hosted stores’ codes')}<//>`,
  html`<${ElButton} onClick=${() => addStores(chain())}>${t('批量添加', 'Add a list')}<//>`,
  html`<${ElButton} type="primary" onClick=${() => addStore(chain())}>${t('添加门店', 'Add store')}<//>`,
]

export const Regions = ({ chain }) => html`<section class="card wrapping regions">
  <div class="section-head">
    <h2>${t('区域', 'Regions')}</h2>
    ${may('approve') && html`<${ElButton} onClick=${() => addRegion(chain())}>${t('添加区域', 'Add region')}<//>`}
  </div>
  <${DataTable}
    id=${row => row.region}
    rows=${chain().regions}
    columns=${regionColumns(chain())}
    empty=${t('暂无区域。', 'No regions yet.')}
  />
</section>`
