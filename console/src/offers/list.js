// The list of a page of pages.js: each offer with its terms and its use, and the ways to add, edit or end one.
import { ElButton, html, watch } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load } from '../api.js'
import { PROMISED, campaignName } from '../marketing/campaign-words.js'
import { count, local, money } from '../format.js'
import { mayPlan } from '../parts/crm.js'
import { DataTable } from '../parts/data-table.js'
import { showResult } from '../parts/form.js'
import { Icon } from '../parts/icons.js'
import { regionName, storeName, withNames } from '../parts/names.js'
import { notifyError } from '../parts/notify.js'
import { Page } from '../parts/page.js'
import { actionsColumn } from '../parts/row-actions.js'
import { go, route } from '../route.js'
import { may, user } from '../session.js'
import { Budgets } from './budgets.js'
import { askToChange, objectOf } from './change-list.js'
import { summaryOf } from './change-words.js'
import { CouponCounts } from './coupon-counts.js'
import { addRule, beginChanges, beginFile, draft, endedRule, writeText } from './draft.js'
import { OFFER_PAGES, pathOf } from './pages.js'
import { addPromise, couponOf, editPromise, endPromise, promiseInWords, readPromises } from './promises.js'
import { idOf, inWords, kindOf, labelOf, rulesOf, sections, statusOf, storeNow } from './sentences.js'
import { sourceReader } from './source.js'
import { openProposals, readRules } from './versions.js'

const SHOWN_MAX = 50 // offers, until the user asks for all
const PENDING_MAX = 3
const ENDING_DAYS = 7
const DAY_MS = 86_400_000
/* These clauses have their own columns, or matter only to finance. */
const NOT_IN_TERMS = ['stores', 'regions', 'starts_at', 'ends_at', 'group', 'bearer.hq', 'bearer.issuer']

const tabs = () => ({
  running: t('进行中', 'Running'),
  scheduled: t('未开始', 'Scheduled'),
  ended: t('已结束', 'Ended'),
})

/* The icon and the colour of each section, and of each promise's trigger. */
const LOOKS = {
  top_ups: ['finance', 'warm'],
  prices: ['tier', 'gold'],
  memberships: ['tier', 'gold'],
  tiers: ['tier', 'gold'],
  points: ['points', 'gold'],
  points_pay: ['points', 'gold'],
  points_expiry: ['points', 'gold'],
  packages: ['members', 'cool'],
  account_types: ['members', 'cool'],
  promotions: ['offers', 'cool'],
  joined: ['welcome', 'warm'],
  referred: ['user', 'warm'],
}

const lookOf = ({ promise, section }) => LOOKS[promise?.campaign.trigger ?? section.key]
const nameOf = ({ promise, section, rule }) => (promise ? campaignName(promise.campaign) : labelOf(section, rule))

const offersOf = (source, from) =>
  sections().flatMap(section =>
    rulesOf(source?.file, section).map(rule => {
      const id = idOf(section, rule)
      const tab = section.isType ? 'types' : statusOf(rule, from)
      return { key: `${section.key} ${id} ${from}`, id, section, rule, source, from, tab }
    }),
  )

/* The offers in force, and those that a scheduled version adds or changes. */
function ruleOffers({ versions, newest, inForce }) {
  const present = offersOf(inForce)
  if (newest === inForce) return present
  const known = new Set(present.map(offer => JSON.stringify(offer.rule)))
  return [
    ...present,
    ...offersOf(newest, versions[0].starts_at).filter(offer => !known.has(JSON.stringify(offer.rule))),
  ]
}

/* A welcome coupon or referral is listed in place of its coupon, with the campaign's days. */
function allOffers({ promises = [], promiseProposals = [], ...data }) {
  const section = sections().find(({ key }) => key === 'promotions')
  const promised = promises.map(promise => {
    const { campaign, state } = promise
    const ends = state === 'paused' ? local(promise.paused_at).slice(0, 10) : campaign.ends
    const rule = { ...couponOf(data.inForce?.file, campaign), starts_at: campaign.starts, ends_at: ends }
    const tab = state === 'paused' ? 'ended' : state
    return { key: campaign.id, id: campaign.reward.coupon, section, rule, source: data.inForce, tab, promise }
  })
  const coupons = [...promises, ...promiseProposals].map(({ campaign }) => campaign.reward.coupon)
  const isReplaced = offer => offer.section.key === section.key && coupons.includes(offer.id)
  return [...ruleOffers(data).filter(offer => !isReplaced(offer)), ...promised]
}

function storesInWords({ stores, regions }) {
  const names = [...[stores ?? []].flat().map(storeName), ...[regions ?? []].flat().map(region => regionName(region))]
  if (names.length <= 2) return names.join(t('、', ', ')) || t('全部', 'All')
  return t(`${names[0]}等 ${names.length} 个`, `${names[0]} and ${names.length - 1} more`)
}

function timeInWords({ rule, from, tab }) {
  const [starts, ends] = [[rule.starts_at, from].filter(Boolean).sort().at(-1), rule.ends_at].map(time =>
    time?.replace('T', ' '),
  )
  if (tab === 'scheduled') return ends ? `${starts} – ${ends}` : t(`${starts} 起`, `From ${starts}`)
  return ends ? t(`至 ${ends}`, `Until ${ends}`) : t('长期', 'No end')
}

function Time({ offer }) {
  const left = Math.round((Date.parse(offer.rule.ends_at?.slice(0, 10)) - Date.parse(storeNow().slice(0, 10))) / DAY_MS)
  const words = left > 0 ? t(`剩 ${left} 天`, `${left} d left`) : t('今天结束', 'Ends today')
  return [
    timeInWords(offer),
    offer.tab === 'running' && left <= ENDING_DAYS && html`${' '}<span class="tag warm">${words}</span>`,
  ]
}

/* What a promotion means if its file does not say otherwise. Support must be able to explain that to a customer. */
function impliedTerms({ section, rule }) {
  if (section.key !== 'promotions' || rule.group === 'coupon') return []
  const hasAll = !['sku', 'categories', 'categories_except'].some(key => key in rule)
  return [hasAll && t('全部商品', 'All articles'), !('walk_ins' in rule) && t('仅限会员', 'Members only')].filter(
    Boolean,
  )
}

function Title({ offer }) {
  const { section, rule, source, promise } = offer
  const [icon, colour] = lookOf(offer)
  const words = () => [inWords(section, rule, source, NOT_IN_TERMS), ...impliedTerms(offer)].join(' · ')
  const [name, terms] = [nameOf(offer), promise ? promiseInWords(promise, rule.id && words()) : words()]
  const dates = offer.tab === 'scheduled' && html`<small class="narrow-only">${timeInWords(offer)}</small>`
  return html`<span class="offer-title">
    <span class=${'offer-icon ' + colour}><${Icon} of=${icon} /></span>
    <span><b>${name}</b>${terms !== name && html`<small>${terms}</small>`}${dates}</span>
  </span>`
}

function editRule(section, id) {
  writeText()
  go(pathOf(section.key), { edit: 1, section: section.key, rule: id })
}

const promiseActions = (data, { promise: { campaign, paused_by: pausedBy }, tab }) => [
  [t('修改', 'Edit'), () => editPromise(data, campaign, data.reload)],
  !pausedBy && [
    tab === 'ended' ? t('停止补发', 'Stop late coupons') : t('结束', 'End'),
    () => endPromise(campaign, data.reload),
  ],
]

/* Forms change the rules in force, so an offer that only a scheduled version has is changed in that version's file. */
function actionsOf(data, { id, section, rule, tab, from }) {
  if (from) return [[t('查看', 'View'), () => go('/offers', { version: data.versions[0].version })]]
  function edit() {
    beginChanges(data.inForce)
    editRule(section, id)
  }
  function end() {
    const source = data.inForce
    const change = { ...objectOf(section, id), old: rule, new: endedRule(rule) }
    const reason = t('结束：', 'End of ') + labelOf(section, rule)
    askToChange({ changes: [change], source, reason, done: data.reload }).catch(notifyError)
  }
  const mayEnd = tab !== 'ended' && section.clauses.some(clause => clause.path === 'ends_at')
  return [[t('修改', 'Edit'), edit], mayEnd && [t('结束', 'End'), end]]
}

function columnsOf(data, tab, uses) {
  const used = (title, kind, field, show) => ({
    title,
    kind,
    minor: true,
    value: offer => uses.get(offer.id)?.[field] ?? 0,
    show: offer => (uses.has(offer.id) ? show(uses.get(offer.id)[field]) : '—'),
  })
  const text = (title, value, show) => ({ title, kind: 'text', minor: true, value, show })
  const kind = ({ promise, section, rule }) =>
    promise ? word('trigger', promise.campaign.trigger) : kindOf(section, rule)
  const terms = [
    text(t('门店', 'Stores'), offer => storesInWords(offer.rule)),
    text(t('时间', 'Time'), timeInWords, offer => html`<${Time} offer=${offer} />`),
    uses && used(t('近 30 天使用', 'Orders, 30 days'), 'count', 'orders', count),
    uses && used(t('近 30 天让利', 'Cost, 30 days'), 'money', 'cost', money),
  ].filter(Boolean)
  return [
    { title: t('名称', 'Name'), kind: 'text', value: nameOf, show: offer => html`<${Title} offer=${offer} />` },
    text(t('类型', 'Kind'), kind, offer => html`<span class=${'tag ' + lookOf(offer)[1]}>${kind(offer)}</span>`),
    ...(tab === 'types' ? [] : terms),
    ...(mayPlan() ? [actionsColumn(nameOf, offer => (offer.promise ? promiseActions : actionsOf)(data, offer))] : []),
  ]
}

function chooseKind(data, path) {
  function add(section, model) {
    // No change can carry a price list, so its rule is published as a file.
    if (section.key === 'prices' && 'list' in model) beginFile(data.versions, data.newest)
    else beginChanges(data.inForce)
    editRule(section, addRule(draft.value.file, section, model))
  }
  const kinds = section => html`<div key=${section.key}>
    <h3>${section.title}</h3>
    <p class="offer-kinds">
      ${section.kinds.map(
        ([title, model]) => html`<${ElButton} key=${title} onClick=${() => add(section, model)}>${title}<//>`,
      )}
    </p>
  </div>`
  const ordered = () => OFFER_PAGES[path].sections.map(key => sections().find(section => section.key === key))
  const promise = trigger =>
    html`<${ElButton} key=${trigger} onClick=${() => addPromise(data, trigger, data.reload)}>
      ${word('trigger', trigger)}
    <//>`
  const promises = () => html`<div key="promises">
    <h3>${t('拉新', 'New members')}</h3>
    <p class="offer-kinds">${PROMISED.map(promise)}</p>
  </div>`
  const content = () => {
    const [first, ...others] = ordered().map(kinds)
    return [first, path === '/offers' && user.value.has_crm && promises(), ...others]
  }
  showResult({ title: OFFER_PAGES[path].add, content, isChoice: true })
}

const Notice = ({
  title,
  text,
  query,
  path = '/offers',
  link = t('查看', 'View'),
}) => html`<p class="note warning decision">
  <span><b>${title}</b>${text}</span>
  <a href=${`#${path}?${new URLSearchParams(query)}`}>${link}</a>
</p>`

const awaiting = () => t('待审批：', 'Awaiting approval: ')

/* What is not in force yet: proposals, and scheduled versions. */
export const Pending = ({ of: data }) => [
  ...data.changes
    .slice(0, PENDING_MAX)
    .map(p => html`<${Notice} key=${p.id} title=${awaiting()} text=${summaryOf(p)} query=${{ proposal: p.id }} />`),
  data.changes.length > PENDING_MAX &&
    html`<${Notice}
      title=${awaiting()}
      text=${t(`另有 ${data.changes.length - PENDING_MAX} 项申请`, `${data.changes.length - PENDING_MAX} more`)}
      path="/approvals"
    />`,
  ...openProposals(data)
    .filter(proposal => proposal.state === 'proposed')
    .map(
      ({ id, reason }) => html`<${Notice} key=${id} title=${awaiting()} text=${reason} query=${{ proposal: id }} />`,
    ),
  ...(data.promiseProposals ?? []).map(({ id, campaign }) => {
    const title = t('活动待审批：', 'Campaign awaiting approval: ')
    return html`<${Notice} key=${id} title=${title} text=${campaignName(campaign)} path="/campaigns" />`
  }),
  ...data.versions
    .filter(({ state }) => state === 'waiting')
    .map(({ version, reason, starts_at: at }) => {
      const title = t(`将于 ${at.replace('T', ' ')} 生效：`, `Starts on ${at.replace('T', ' ')}: `)
      return html`<${Notice} key=${at + version} title=${title} text=${reason} query=${{ version }} />`
    }),
]

function Offers({ data, uses, path }) {
  const offers = allOffers(data).filter(offer => pathOf(offer.section.key) === path)
  const tab = Object.hasOwn(tabs(), route.query.tab) ? route.query.tab : 'running'
  const within = name => offers.filter(offer => offer.tab === name)
  const link = ([name, title]) =>
    html`<a key=${name} href=${`#${path}?tab=${name}`} aria-current=${name === tab ? 'page' : null}>
      ${`${title} ${within(name).length || ''}`.trim()}
    </a>`
  const table = name => html`<${DataTable}
    key=${name}
    id=${offer => offer.key}
    rows=${within(name)}
    columns=${columnsOf(data, name, uses)}
    firstRows=${SHOWN_MAX}
    empty=${t('这里还没有内容。', 'There is nothing here yet.')}
  />`
  const hasTypes = path === pathOf('tiers')
  return [
    hasTypes &&
      html`<section class="card offers types">
        <h2>${t('等级与卡种', 'Tiers and card types')}</h2>
        ${table('types')}
      </section>`,
    html`<section class="card offers">
      ${hasTypes && html`<h2>${t('积分规则', 'Points')}</h2>`}
      <nav class="tabs" aria-label=${t('优惠的状态', 'Status of the offers')}>
        ${Object.entries(tabs()).map(link)}
      </nav>
      ${table(tab)}
    </section>`,
  ]
}

const budgets = ({ items, next }) => items.length > 0 && html`<${Budgets} rows=${items} hasMore=${!!next} />`

/* Returns a function for the use of each rule by its id, or for null if the user may not see that. The list works
 * without this report, which may take long. */
function loadUses() {
  if (!may('rules') && !may('stores')) return () => null
  const report = load('/reports/promotions', { isCostly: true })
  return () => new Map(report.data?.groups.map(row => [row.rule, row]))
}

async function readPromotions(options) {
  const [budgets, coupons, promises] = await Promise.all([
    get('/budgets?sort=use', options),
    get('/coupons', options),
    readPromises(options),
  ])
  return { ...promises, budgets, coupons: coupons.items }
}

export const OfferList = {
  props: ['path'],
  setup({ path }) {
    const sources = sourceReader()
    const state = load(async options => {
      const parts = await Promise.all([readRules(sources, options), path === '/offers' && readPromotions(options)])
      return Object.assign({ reload: () => state.reload() }, ...parts)
    })
    const uses = loadUses()
    // Today links here with `new`.
    watch(
      () => state.data,
      data => route.query.new && may('propose') && chooseKind(data, path),
      { once: true },
    )
    const button = (words, onClick, type) =>
      html`<${ElButton} key=${words} type=${type} onClick=${onClick}>${words}<//>`

    return () =>
      html`<${Page} title=${OFFER_PAGES[path].title()} of=${state}>
        ${{
          actions: data => [
            data.inForce && button(t('试算一单', 'Test an order'), () => go(path, { version: data.current.version })),
            may('propose') && button(OFFER_PAGES[path].add(), () => chooseKind(data, path), 'primary'),
          ],
          default: data => html`
            <${Pending} of=${data} />
            <${Offers} data=${data} uses=${uses()} path=${path} />
            ${data.budgets && budgets(data.budgets)}
            ${data.coupons?.length > 0 && html`<${CouponCounts} rows=${data.coupons} />`}
          `,
        }}
      <//>`
  },
}

/* For a user without the right `rules`: the offers at their stores, read-only. */
export const StoreOffers = {
  props: ['path'],
  setup({ path }) {
    const state = load(async options => {
      const { rules, names, as_of: now } = await withNames(get('/offers', options), options)
      const source = Object.freeze({ file: rules, lists: {}, names })
      return { inForce: source, newest: source, as_of: now }
    })
    const uses = loadUses()

    return () =>
      html`<${Page} title=${OFFER_PAGES[path].title()} of=${state}>
        ${{ default: data => html`<${Offers} data=${data} uses=${uses()} path=${path} />` }}
      <//>`
  },
}
