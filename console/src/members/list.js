// The list of members, with its filters and its export. The filters are parameters of the page's address, with the
// names that the API has for them.
import { html, ref, watch } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load } from '../api.js'
import { count, local } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { ExportButton } from '../parts/export-button.js'
import { mistake, plain } from '../parts/form.js'
import { storeColumn } from '../parts/marks.js'
import { withNames } from '../parts/names.js'
import { notifyError } from '../parts/notify.js'
import { More } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { StorePicker } from '../parts/store-picker.js'
import { go, route } from '../route.js'
import { CardState, memberName } from './marks.js'

const PAGE_ITEMS = 50
const FILTERS = [
  'store',
  'tier',
  'status',
  'min_balance',
  'max_balance',
  'opened_from',
  'opened_to',
  'last_sale_from',
  'last_sale_to',
]

/* These parameters of the address, as a query. An empty `tier` is a filter too: it means no tier. */
const queryOf = names =>
  new URLSearchParams(names.filter(name => name in route.query).map(name => [name, route.query[name]])).toString()

/* Sets a parameter of the address, or removes it if the value is undefined. */
function change(name, value) {
  const query = { ...route.query, [name]: value }
  if (value === undefined) delete query[name]
  go('/cards', query)
}

// ---- filters ----

/* `options` is a list of [value, text]. The first one is the default, whose value is undefined. */
const Choice = ({ name, label, options }) => html`<label>
  <span>${label}</span>
  <select
    class="choose"
    aria-label=${label}
    onChange=${({ target }) => change(name, options[target.selectedIndex][0])}
  >
    ${options.map(([value, text]) => html`<option selected=${value === route.query[name]}>${text}</option>`)}
  </select>
</label>`

/* A field keeps what the user is typing while the page is drawn again, and takes a new value from the address. */
const Field = {
  props: ['value', 'choose'],
  setup(props) {
    const input = ref(null)
    watch([input, () => props.value], () => input.value && (input.value.value = props.value), { flush: 'post' })
    return () => html`<input class="choose" ref=${input} onChange=${({ target }) => props.choose(target.value)} />`
  },
}

/* A browser reports each digit of a year that is being typed, so a day before 1970 is not complete yet. */
const Day = ({ name, label }) => html`<label>
  <span>${label}</span>
  <${Field}
    type="date"
    min="1970-01-01"
    max="9999-12-31"
    value=${route.query[name] ?? ''}
    choose=${day => (day === '' || day >= '1970') && change(name, day || undefined)}
  />
</label>`

function chooseAmount(name, text) {
  const [, yuan, fen = ''] = /^(\d{1,9})(?:\.(\d{0,2}))?$/.exec(plain(text).trim()) ?? []
  if (yuan !== undefined) change(name, Number(yuan + fen.padEnd(2, '0')))
  else if (text.trim() === '') change(name, undefined)
  else notifyError(mistake('金额请写成 500 或 12.50。', 'Write an amount as 500 or 12.50.'))
}

const Amount = ({ name, label }) => html`<label>
  <span>${label}</span>
  <${Field}
    inputmode="decimal"
    value=${/^\d+$/.test(route.query[name]) ? (route.query[name] / 100).toFixed(2) : ''}
    choose=${text => chooseAmount(name, text)}
  />
</label>`

function Filters({ tiers }) {
  const all = [undefined, t('全部', 'All')]
  const sorts = [
    [undefined, t('最新开卡', 'Newest')],
    ['balance', t('余额最高', 'Highest balance')],
    ['last_sale', t('最近消费', 'Latest sale')],
  ]
  return html`<div class="member-filters">
    <label>
      <span>${t('开卡门店', 'Home store')}</span>
      <${StorePicker}
        label=${t('开卡门店', 'Home store')}
        value=${route.query.store ?? ''}
        others=${[['', t('全部', 'All')]]}
        choose=${store => change('store', store || undefined)}
      />
    </label>
    <${Choice}
      name="tier"
      label=${t('等级', 'Tier')}
      options=${[all, ...tiers.map(({ tier }) => [tier, tier]), ['', t('无等级', 'No tier')]]}
    />
    <${Choice}
      name="status"
      label=${t('状态', 'Status')}
      options=${[all, ...['active', 'blocked', 'closed'].map(status => [status, word('card_status', status)])]}
    />
    <${Choice} name="sort" label=${t('排序', 'Sort by')} options=${sorts} />
    <${Amount} name="min_balance" label=${t('余额不低于（元）', 'Balance from (yuan)')} />
    <${Amount} name="max_balance" label=${t('余额不高于（元）', 'Balance up to (yuan)')} />
    <${Day} name="opened_from" label=${t('开卡日期起', 'Opened from')} />
    <${Day} name="opened_to" label=${t('开卡日期止', 'Opened until')} />
    <${Day} name="last_sale_from" label=${t('此日起有消费', 'Has a sale since')} />
    <${Day} name="last_sale_to" label=${t('此日后无消费', 'No sale after')} />
    ${queryOf(FILTERS) && html`<a href="#/cards">${t('清除筛选条件', 'Clear the filters')}</a>`}
  </div>`
}

// ---- rows ----

const column = (title, kind, value, more) => ({ title, kind, value, ...more })
const MINOR = { minor: true }

const columns = () => [
  column(t('卡号', 'Card'), 'text', row => row.card_no_masked),
  column(t('会员', 'Member'), 'text', row => memberName(row.member) || '—'),
  { ...storeColumn(row => row.home_store, t('开卡门店', 'Home store')), ...MINOR },
  column(t('等级', 'Tier'), 'text', row => row.tier || '—', MINOR),
  column(t('状态', 'Status'), 'text', row => row.status, { show: row => html`<${CardState} of=${row.status} />` }),
  column(t('开卡日期', 'Opened'), 'text', row => local(row.opened_at).slice(0, 10), MINOR),
  column(t('最近消费', 'Last sale'), 'text', row => row.last_sale ?? '—', MINOR),
  column(t('积分', 'Points'), 'count', row => row.points, MINOR),
  column(t('余额', 'Balance'), 'money', row => row.account_balance),
]

// ---- the list ----

function totalInWords(total) {
  if (total === null) return t('会员列表', 'List of members')
  return t(`共 ${count(total)} 位会员`, total === 1 ? '1 member' : `${count(total)} members`)
}

/* HQ logs each page that is read, so the list does not refresh itself. */
const Rows = {
  props: ['query', 'filters'],
  setup(props) {
    const path = `/members?limit=${PAGE_ITEMS}${props.query && '&' + props.query}`
    const total = ref(null)
    let isReading = false

    /* The count may take seconds, so the rows do not wait for it. If it fails, they are shown without it. */
    async function readFirst(options) {
      const page = await withNames(get(path, options), options)
      if (page.next)
        get('/members/count?' + props.filters, options).then(
          answer => (total.value = answer.count),
          () => {},
        )
      else total.value = page.items.length
      return page
    }
    const state = load(readFirst, { isCostly: true })

    /* A member whose figures have changed meanwhile may come a second time. */
    async function readMore() {
      if (isReading) return
      isReading = true
      const page = await get(`${path}&cursor=${state.data.next}`).catch(error => void notifyError(error))
      isReading = false
      if (!page) return
      const items = new Map([...state.data.items, ...page.items].map(row => [row.account, row]))
      state.data = { ...page, items: [...items.values()] }
    }

    const empty = () =>
      props.filters
        ? t('没有符合条件的会员，请放宽筛选条件。', 'No member meets these filters. Try wider ones.')
        : t(
            '还没有会员。门店开卡并上传流水后，会显示在这里。',
            'No members yet. They appear once a store opens a card.',
          )

    return () =>
      html`<${Part} of=${state}>
        ${{
          default: ({ items, next }) => html`
            ${
              items.length > 0 &&
              html`<div class="section-head">
                <h2>${totalInWords(total.value)}</h2>
                <${ExportButton} path=${'/members/export?' + (props.query || 'sort=opened')} file="members" />
              </div>`
            }
            <${DataTable}
              id=${row => row.account}
              rows=${items}
              columns=${columns()}
              isPartial=${true}
              open=${row => go('/cards', { account: row.account })}
              empty=${empty()}
            />
            ${next && html`<${More} show=${readMore} />`}
          `,
        }}
      <//>`
  },
}

export const MemberList = {
  setup() {
    const tiers = load('/tiers', { isCostly: true })

    return () => {
      const query = queryOf([...FILTERS, 'sort'])
      return html`<section class="card member-list">
        <${Filters} tiers=${tiers.data?.items ?? []} />
        <${Rows} key=${query} query=${query} filters=${queryOf(FILTERS)} />
      </section>`
    }
  },
}
