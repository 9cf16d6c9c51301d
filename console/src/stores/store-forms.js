// The forms that add and change stores and regions. Each takes what the screen has read, as `chain`:
// `{stores, isLarge, entities, hosting, regions, proposals, reload}`. If the chain `isLarge`, `stores` has only some.
import { html } from '../libraries.js'
import { said, t } from '../language.js'
import { get, load, post } from '../api.js'
import { timeOfDay } from '../format.js'
import { mistake, openForm } from '../parts/form.js'
import { releaseEffect } from '../parts/frozen-value.js'
import { needsInternet } from '../parts/hosted-store.js'
import { allStores, entityName, regionName, storeName } from '../parts/names.js'
import { notify } from '../parts/notify.js'
import { submitChange, whenPermitted } from '../parts/permits.js'
import { notifyProposed } from '../parts/proposal.js'
import { user } from '../session.js'
import { changedHours, hoursFields } from './opening-hours.js'

const CHOOSE = ['', () => t('请选择', 'Choose…')]
const NEW_ENTITY = '\n' // no name has this character

const TOO_LONG = ['名称太长，请缩短。', 'The name is too long. Shorten it.']

/* What to say if the server refuses one of these fields. */
const BAD_FIELDS = {
  name: TOO_LONG,
  name_en: TOO_LONG,
  entity: [
    '法人主体的名称最多 21 个汉字，请使用简称。',
    'A legal entity’s name has at most 64 letters. Use a short form.',
  ],
  phone: ['电话请写成 021-6321 0000 的形式。', 'Write the phone number as 021-6321 0000.'],
  time_zone: ['没有这个时区，请写成 Asia/Shanghai 的形式。', 'There is no such time zone. Write it as Asia/Shanghai.'],
}

const send = (path, body, chain) =>
  submitChange(path, body, chain.reload).catch(error => {
    throw error.code === 'bad_value' && BAD_FIELDS[error.param] ? mistake(...BAD_FIELDS[error.param]) : error
  })

const titled = (label, store) => () => `${label()}${t('：', ': ')}${storeName(store.store)}`

export const hasHost = store => store.state === 'online' || store.state === 'offline'

// ---- a store's settings ----

function settingsOf(store) {
  const [zh, en] = [store?.name?.zh ?? '', store?.name?.en ?? '']
  return {
    name: zh,
    name_en: en === zh ? '' : en,
    phone: store?.phone ?? '',
    address: store?.address ?? '',
    city: store?.city ?? '',
    time_zone: store?.time_zone ?? user.value.time_zone,
    cutoff_min: String(store?.cutoff_min ?? 0),
    allows_top_ups: String(store?.allows_top_ups ?? true),
  }
}

const publicHint = () => t('会员中心和海报会显示此项。', 'The member’s page and the poster show it.')

const ADDRESS = {
  name: 'address',
  label: () => t('门店地址（选填）', 'Address (optional)'),
  hint: publicHint,
  isVerbatim: true,
  maxLength: 100,
}

const CITY = {
  name: 'city',
  label: () => t('所在城市（选填）', 'City (optional)'),
  hint: () =>
    t('会员可按城市找门店，并在地图上查看地址。', 'Members search by it, and the map looks for the address there.'),
  isVerbatim: true,
  maxLength: 30,
}

function settingFields(store) {
  const present = settingsOf(store)
  const cutoffs = new Set([...Array.from({ length: 48 }, (_, i) => 30 * i), Number(present.cutoff_min)])
  return [
    { name: 'name', label: () => t('店名', 'Name'), isRequired: true, isVerbatim: true },
    { name: 'name_en', label: () => t('英文店名（选填）', 'Name in English (optional)'), isVerbatim: true },
    { name: 'phone', label: () => t('门店电话（选填）', 'Store phone (optional)'), hint: publicHint },
    ...(store ? [CITY, ADDRESS] : []),
    {
      name: 'time_zone',
      label: () => t('时区', 'Time zone'),
      isRequired: true,
      suggestions: Intl.supportedValuesOf('timeZone'),
    },
    {
      name: 'cutoff_min',
      label: () => t('营业日开始时间', 'Business day begins at'),
      options: [...cutoffs].map(minutes => [String(minutes), () => timeOfDay(minutes)]),
    },
  ].map(field => ({ ...field, value: present[field.name] }))
}

/* Only what the user has changed is sent, so the form cannot undo a colleague's change of another field. */
function changedSettings(values, store) {
  const changed = Object.entries(settingsOf(store)).filter(([name, present]) => (values[name] ?? present) !== present)
  const read = name => (['cutoff_min', 'allows_top_ups'].includes(name) ? JSON.parse(values[name]) : values[name])
  return Object.fromEntries(changed.map(([name]) => [name, read(name)]))
}

const topUpsField = store => ({
  name: 'allows_top_ups',
  label: () => t('充值和销售次卡', 'Top-ups and packages'),
  value: settingsOf(store).allows_top_ups,
  options: [
    ['true', () => t('允许', 'Allowed')],
    ['false', () => t('禁止', 'Forbidden')],
  ],
})

function regionField(chain, except) {
  const regions = chain.regions.filter(({ region, state }) => region !== except && state !== 'new')
  return {
    name: 'region',
    label: () => t('区域', 'Region'),
    isRequired: true,
    value: regions.length === 1 ? String(regions[0].region) : undefined,
    options: [CHOOSE, ...regions.map(({ region, name }) => [String(region), () => regionName(region, name)])],
    hint: () => t('只列出中继已入网的区域。', 'Only regions whose relay has enrolled are listed.'),
  }
}

function whereHint(where, { state }) {
  if (where === 'host')
    return t(
      '门店须有一台装了百川的 Linux 小主机。断网也能照常收银。',
      'The store needs a small Linux computer with Tributary. It keeps selling without the Internet.',
    )
  if (state === 'on') return t('门店只需平板或电脑的浏览器。', 'The store needs only a browser. ') + needsInternet()
  return t('云端门店尚未启用，请联系运维人员。', 'Hosted stores are not set up yet. Ask the sysadmin.')
}

/* Where a store's agent is to run. The request gets hostedIn(values). */
export const whereField = ({ hosting }, isHosted = hosting.state === 'on') => ({
  name: 'where',
  label: () => t('运行方式', 'Where it runs'),
  value: isHosted ? 'cloud' : 'host',
  options: [
    ['cloud', () => t('云端门店（无须主机）', 'In the cloud')],
    ['host', () => t('门店自备主机', 'On its own host')],
  ],
  hint: ({ where }) => whereHint(where, hosting),
})

export const hostedIn = ({ where }) => (where === 'cloud' ? { hosted: true } : {})

const entityFields = chain => [
  {
    name: 'entity',
    label: () => t('法人主体', 'Legal entity'),
    isRequired: true,
    options: [
      CHOOSE,
      ...chain.entities.map(entity => [entity, () => entityName(entity)]),
      [NEW_ENTITY, () => t('新的法人主体…', 'A new legal entity…')],
    ],
    hint: () => t('门店的账目归该主体所有，日后不能更改。', 'It owns the store’s books, and cannot be changed later.'),
  },
  {
    name: 'new_entity',
    label: () => t('法人主体名称', 'Name of the legal entity'),
    isShown: ({ entity }) => entity === NEW_ENTITY,
    isRequired: true,
    isVerbatim: true,
  },
]

/* 101 beside 0101 and 0102 is probably a typo, and a store that has had a host can never be removed. */
export function isUnusual(code, others = allStores()) {
  const forms = new Set(others.map(other => other.replace(/\d/g, '0')))
  return forms.size === 1 && /^0+$/.test([...forms][0]) && !forms.has(code.replace(/\d/g, '0'))
}

/* 0103 after 0101 and 0102. */
function nextCode({ isLarge, stores }) {
  const last = stores.map(({ store }) => store).findLast(code => /^\d+$/.test(code))
  return isLarge || !last ? '' : String(Number(last) + 1).padStart(last.length, '0')
}

export function addStore(chain) {
  const [name, ...others] = settingFields()
  let confirmedCode = null

  async function checkCode(code, isHosted) {
    if (isHosted && !/^[a-z\d]{1,15}$/i.test(code))
      throw mistake(
        '云端门店的编号只能含字母和数字，最多 15 位。',
        "A hosted store's code has up to 15 letters or digits.",
      )
    if (!/^\w{1,15}$/.test(code))
      throw mistake(
        '门店编号只能含字母、数字和下划线，最多 15 位。',
        'A store code has up to 15 letters, digits or “_”.',
      )
    const stores = chain.isLarge ? (await get(`/store-names?stores=${code}`)).items : chain.stores
    if (stores.some(({ store }) => store === code))
      throw mistake('该编号已被使用，请换一个。', 'Another store has this code. Choose a different one.')
    if (code === confirmedCode || !isUnusual(code)) return
    confirmedCode = code
    throw mistake(
      '该编号的格式与其他门店不同。确认无误请再次提交。',
      'This code is unlike those of all other stores. If it is correct, submit again.',
    )
  }

  openForm({
    isRoutine: true,
    title: () => t('添加门店', 'Add store'),
    effect: () =>
      t('提交后，您将获得门店开始收银所需的二维码。', 'You get the codes with which the store begins to sell.') +
      whenPermitted(),
    fields: [
      name,
      { name: 'code', label: () => t('门店编号', 'Store code'), isRequired: true, value: nextCode(chain) },
      whereField(chain),
      { ...regionField(chain), isShown: ({ where }) => where === 'host' },
      ...entityFields(chain),
      ...others,
    ],
    async submit(values) {
      const { code, region = chain.hosting.region ?? 1, entity, new_entity: newEntity, reason } = values
      await checkCode(code, hostedIn(values).hosted)
      const body = { region: Number(region), entity: newEntity ?? entity, ...changedSettings(values), reason }
      return send(`/stores/${code}/enroll`, { ...body, ...hostedIn(values) }, chain)
    },
  })
}

// ---- what can be done with a store ----

/* Stopping a host cannot be undone, so the user must type the store's code. That replaces the server's own question
 * about a host that is still online, which `yes` answers. */
const CONFIRMATION = {
  name: 'code',
  label: () => t('输入门店编号以确认', 'Type the store’s code to confirm'),
  isRequired: true,
}

function confirmed({ code, reason }, store) {
  if (code !== store.store)
    throw mistake(`这家门店的编号是 ${store.store}，请核对。`, `This store’s code is ${store.store}. Check it.`)
  return { yes: true, reason }
}

const REVOCATION = {
  label: () => t('吊销主机', 'Revoke host'),
  verb: 'revoke',
  isPossible: store => store.state !== 'new',
  effect: () =>
    t(
      '用于主机被盗或不再可信的情况。立即生效，无须审批，不能撤销。它尚未上传的流水不再接收。',
      'For a host that is stolen or untrusted. This takes effect now, without approval, and cannot be undone. ' +
        'What the host has not uploaded yet is lost.',
    ),
  fields: () => [CONFIRMATION],
  body: confirmed,
}

const OpenShifts = {
  props: ['store'],
  setup(props) {
    const shifts = load(`/shifts?store=${props.store}`)
    const nameOf = ({ lane, opened_by_name: by }) => t(`${lane} 号收银台（${by}）`, `lane ${lane} (${by})`)
    return () => {
      const open = (shifts.data?.items ?? []).filter(shift => shift.state === 'open').map(nameOf)
      const words = t(
        `${open.join('、')}还没有交班。请先交班，更换后这些班次将无法点钞。`,
        `These shifts are open: ${open.join(', ')}. Close them first, because they cannot be counted afterwards.`,
      )
      return open.length > 0 && html`<p class="note warning">${words}</p>`
    }
  },
}

const IS_HOST_READY = {
  name: 'is_ready',
  label: () => t('新主机是否已装好并联网', 'Is the new host installed and online?'),
  isShown: ({ where }) => where === 'host',
  options: [
    ['no', () => t('还没有', 'Not yet')],
    ['yes', () => t('已经就绪', 'Yes')],
  ],
}

/* A working store would stop selling until its new host has enrolled. */
function replacement(values, store) {
  if (values.is_ready === 'no')
    throw mistake(
      '提交后门店立即停止收银，直到新主机入网。请先装好新主机。',
      'The store stops selling at once, until the new host has enrolled. Install that host first.',
    )
  return { ...confirmed(values, store), ...hostedIn(values) }
}

const yesOrNo = (name, label, no, yes) => ({
  name,
  label,
  options: [
    [no, () => t('否', 'No')],
    [yes, () => t('是', 'Yes')],
  ],
})

const TILL_FIELDS = [
  { name: 'lane', label: () => t('收银机编号（1 至 100）', 'Number of the till (1 to 100)'), value: '1' },
  { name: 'label', label: () => t('名称（选填）', 'Name (optional)'), isVerbatim: true, maxLength: 21 },
  yesOrNo('manager', () => t('有店长权限', 'It has a manager’s rights'), 'false', 'true'),
  yesOrNo('numbers', () => t('单号每天重新开始', 'Its order numbers start anew each day'), 'unique', 'daily'),
  yesOrNo(
    'prices',
    () => t('只传金额的单也按连锁规则计价', 'The chain’s rules price its plain amounts'),
    'till',
    'chain',
  ),
]

function tillTerms({ lane, label, manager, ...others }) {
  if (!/^([1-9]\d?|100)$/.test(lane)) throw mistake('收银机编号须为 1 至 100。', 'Enter a number from 1 to 100.')
  return { ...others, lane: Number(lane), label: label || undefined, manager: manager === 'true' }
}

/* In a large chain the user searches for the store, and HQ checks that it has a host. */
function successorChoice(store, chain) {
  if (chain.isLarge) return { isStore: true }
  const others = chain.stores.filter(other => other.store !== store.store && hasHost(other))
  return { options: [CHOOSE, ...others.map(other => [other.store, () => `${other.store} ${said(other.name)}`])] }
}

/* An action has its `label()`, the `verb` of its path, `isPossible(store)`, `effect()`, its `fields(store, chain)` and
 * `details(store)` if there are any, and the `body(values, store)` of its call. */
export const STORE_ACTIONS = [
  {
    label: () => t('编辑', 'Edit'),
    verb: 'settings',
    isPossible: () => true,
    effect: () =>
      t(
        '门店联网后立即生效。已有流水的营业日不变。',
        'The store follows as soon as it is online. Its past transactions keep their business days.',
      ),
    fields: store => [...settingFields(store), ...hoursFields(store), topUpsField(store)],
    body(values, store) {
      const changed = { ...changedSettings(values, store), ...changedHours(values, store) }
      if (Object.keys(changed).length === 0) throw mistake('您没有修改任何内容。', 'You have not changed anything.')
      return { ...changed, reason: values.reason }
    },
  },
  {
    label: () => t('调整区域', 'Move'),
    verb: 'move',
    isPossible: store => store.state !== 'closed' && !store.hosted_state,
    effect: () =>
      t(
        '门店会自行连接新区域的中继，期间照常收银。',
        'The store finds its new region’s relay by itself, and keeps selling.',
      ),
    fields: (store, chain) => [regionField(chain, store.region)],
    body: ({ region, reason }) => ({ region: Number(region), reason }),
  },
  {
    label: () => t('配对收银软件', 'Pair a till'),
    verb: 'till-code',
    isPossible: store => hasHost(store) && store.store !== 'ONLINE',
    effect: () =>
      t(
        '用于对接第三方收银软件；百川的收银端不需要这一步。同一编号原先配对的收银机随即失效。',
        'For another vendor’s point-of-sale program; the counter does not need this. Pairing ends the token of a ' +
          'till that has the same number.',
      ) + whenPermitted(),
    fields: () => TILL_FIELDS,
    body: tillTerms,
  },
  {
    label: () => t('重新开通', 'Set up again'),
    verb: 'enroll',
    isPossible: store => store.state === 'new',
    effect: () => t('原来的入网码或店长码随即失效。', 'The earlier code stops working.') + whenPermitted(),
    fields: (store, chain) => [whereField(chain, Boolean(store.hosted_state))],
    body: (values, store) => ({ region: store.region, reason: values.reason, ...hostedIn(values) }),
  },
  {
    label: () => t('删除', 'Remove'),
    verb: 'remove',
    isPossible: store => store.state === 'new',
    effect: () =>
      t('该门店从未有主机入网，可以删除。它的入网码随即失效。', 'This store never had a host. Its code stops working.'),
    body: ({ reason }) => ({ reason }),
  },
  {
    label: () => t('更换主机', 'Replace host'),
    verb: 'replace',
    isPossible: store => hasHost(store) || store.state === 'fenced',
    effect: () =>
      t(
        '旧主机立即永久停用。余额、会员和小票都会保留；挂单、员工密码和设备配对不会保留。' +
          '旧主机持有的余额会被冻结，直到它传完流水或由人工释放。如果旧主机被盗，请先吊销。',
        'The old host stops at once and for ever. Balances, members and receipts stay. Held orders, the staff’s PINs ' +
          'and paired devices do not. What the old host holds is frozen until it has uploaded everything, or is ' +
          'released. If it was stolen, revoke it first.',
      ) + whenPermitted(),
    details: store => html`<${OpenShifts} store=${store.store} />`,
    fields: (store, chain) => [
      whereField(chain, false),
      ...(store.state === 'online' ? [IS_HOST_READY] : []),
      CONFIRMATION,
    ],
    body: replacement,
  },
  {
    ...REVOCATION,
    effect: () =>
      REVOCATION.effect() +
      t(
        '吊销的是该店最新的主机；更早的主机请在主机列表中吊销。',
        ' This revokes the store’s newest host. Revoke an earlier one in the list of hosts.',
      ),
  },
  {
    label: () => t('闭店', 'Close store'),
    verb: 'close',
    isPossible: store => hasHost(store) || store.state === 'fenced',
    effect: () =>
      t(
        '立即生效，不能撤销。该店的会员卡可在其他门店继续使用。在主机显示“已退役”之前，请保持它开机联网。',
        'This takes effect now, and cannot be undone. The store’s cards still work in the other stores. ' +
          'Leave its host on and connected until it shows as “Retired”.',
      ),
    fields: (store, chain) => [
      {
        name: 'home',
        label: () => t('承接会员卡的门店', 'Store that takes over its cards'),
        isRequired: true,
        ...successorChoice(store, chain),
      },
      CONFIRMATION,
    ],
    body: (values, store) => ({ ...confirmed(values, store), home: values.home }),
  },
]

export const changeStore = ({ label, verb, effect, details, fields, body }, store, chain) =>
  openForm({
    isRoutine: verb === 'settings',
    title: titled(label, store),
    effect,
    details: details && (() => details(store)),
    fields: fields?.(store, chain),
    submit: values => send(`/stores/${store.store}/${verb}`, body(values, store), chain),
  })

/* REVOCATION itself means the store's newest host. */
export const revokeEarlier = ({ incarnation }, store, chain) =>
  changeStore(
    {
      ...REVOCATION,
      label: () => t(`吊销第 ${incarnation} 代主机`, `Revoke host ${incarnation}`),
      body: values => ({ ...confirmed(values, store), incarnation }),
    },
    store,
    chain,
  )

/* `host` is an earlier incarnation of the store. */
export const release = (host, chain) =>
  openForm({
    title: titled(() => t('释放余额', 'Release'), host),
    effect: () => releaseEffect(host.held),
    async submit({ reason }) {
      const body = { incarnation: host.incarnation, reason }
      const answer = await post(`/stores/${host.store}/release`, body).finally(chain.reload)
      if (answer.subject) notifyProposed(answer)
      else notify(t('正在释放。', 'The value is being released.'))
    },
  })

export const issueManagerCodes = chain =>
  openForm({
    title: () => t('云端门店店长码', 'Hosted stores’ codes'),
    effect: () =>
      t(
        '为每家云端门店的第一位店长生成店长码，可打印后分发。总部服务器从备份恢复后，各店须凭此重新配对设备。',
        'The first manager of each hosted store gets a code, on pages that you can print. After HQ’s machine was ' +
          'restored from a backup, the stores need these to pair their devices again.',
      ) + whenPermitted(),
    submit: values => send('/manager-codes', values, chain),
  })

// ---- regions ----

const nameField = value => ({
  name: 'name',
  label: () => t('区域名称', 'Region name'),
  isRequired: true,
  isVerbatim: true,
  value,
})

/* A region that is only proposed has no row yet, but its number is taken. */
function nextRegion({ regions, proposals }) {
  const proposed = proposals.filter(p => p.subject.kind === 'relay').map(p => Number(p.subject.id))
  return Math.max(0, ...regions.map(({ region }) => region), ...proposed) + 1
}

export const addRegion = chain =>
  openForm({
    isRoutine: true,
    title: () => t('添加区域', 'Add region'),
    effect: () =>
      t(
        '每个区域需要一台中继。您将获得中继的入网码；中继启动后，即可在该区域添加门店。',
        'Each region needs a relay. You get its enrolment code. Once the relay runs, you can add the region’s stores.',
      ) + whenPermitted(),
    fields: [nameField()],
    submit: values => send(`/regions/${nextRegion(chain)}/enroll`, values, chain),
  })

export const renameRegion = ({ region, name }, chain) =>
  openForm({
    isRoutine: true,
    title: () => t('重命名区域', 'Rename region'),
    effect: () => t('所有页面和报表都将使用新名称。', 'All pages and reports use the new name.'),
    fields: [nameField(regionName(region, name))],
    submit: values => send(`/regions/${region}/settings`, values, chain),
  })

const OLD_RELAY = {
  name: 'old',
  label: () => t('旧中继', 'The old relay'),
  options: [
    ['lost', () => t('损坏或不再使用', 'Has failed, or is retired')],
    ['stolen', () => t('被盗或不再可信', 'Is stolen or untrusted')],
  ],
  hint: ({ old }) =>
    old === 'stolen' &&
    t(
      '总部将立即永久拒绝旧中继，无须审批，不能撤销。该区域的区域经理的密码随即作废，请到“用户”页为他们重置登录。',
      'HQ refuses the old relay at once and for ever, without approval. The passwords of the region’s managers end: ' +
        'reset their sign-in under Users.',
    ),
}

/* For the region's first relay, or for one that replaces it. */
export const issueRelayCode = ({ region, name, state }, chain) =>
  openForm({
    title: () => t(`${regionName(region, name)}的新中继`, `A new relay for ${regionName(region, name)}`),
    effect: () =>
      t(
        '您将获得新中继的入网码。入网码使用之前一切照旧；使用之后，各门店会自行找到新中继。',
        'You get the enrolment code for a new relay. Nothing changes until it is used. ' +
          'Then the stores find the new relay by themselves.',
      ) + whenPermitted(),
    fields: state === 'new' ? [] : [OLD_RELAY],
    submit: ({ old, reason }) => {
      const body = old === 'stolen' ? { stolen: true, reason } : { reason }
      return send(`/regions/${region}/${state === 'new' ? 'enroll' : 'replace'}`, body, chain)
    },
  })
