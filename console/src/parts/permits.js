// Makes the calls that return a secret: an invitation or an enrolment code. With dual approval such a call first makes
// a proposal. Its approval grants a permit, and the proposer repeats the call. The secret is shown once.
import { ElButton, html } from '../libraries.js'
import { language, said, t } from '../language.js'
import { get, getAll, post } from '../api.js'
import { count, moment } from '../format.js'
import { user } from '../session.js'
import { openForm, showResult } from './form.js'
import { FrozenValue } from './frozen-value.js'
import { CounterAddress, HostedProgress, needsInternet } from './hosted-store.js'
import { regionName, storeName } from './names.js'
import { notify, notifyWarning } from './notify.js'
import { QrCode } from './qr-code.js'
import { download, saveCsv } from './save.js'
import { InstallCommand, Secret } from './secret.js'
import { showStoreTokens } from './store-tokens.js'

const DECIDED_MAX = 500 // a permit lasts a day, so it is among the latest decisions

function showInvitation({ name, invitation, invitation_ends: ends }) {
  const domain = user.value.console_domain // the administrator then works at a local address
  const isLocal = !domain && /^(localhost$|127\.|\[::1])/.test(location.hostname)
  // A browser sends what follows the `#` to no server.
  const link = `${domain ? 'https://' + domain : location.origin}/#/invitation?code=${invitation}`
  const elsewhere = () =>
    t(
      '此链接只能在本机打开。在其他设备上，请打开管理后台，点“我有邀请码”，再粘贴此链接。',
      'This link works only on this machine. On another one, open the console, click “I have an invitation”, and ' +
        'paste the link there.',
    )
  showResult({
    title: () => t(`${name} 的邀请链接`, `Invitation for ${name}`),
    content: () => html`<p class="note warning">
        ${t(
          '邀请链接只显示这一次。拿到它的人就能以该用户的身份登录，请只交给本人。',
          'The invitation is shown only now. Whoever has it can become this user, so give it to them alone.',
        )}
      </p>
      <p>
        ${t(
          `请本人在 ${moment(ends)} 之前打开链接或扫码，并设置密码。`,
          `The user opens the link or scans the code before ${moment(ends)}, and chooses a password.`,
        )}
      </p>
      <${Secret} text=${link} />
      <${QrCode} text=${link} />
      ${isLocal && html`<p class="hint">${elsewhere()}</p>`}`,
  })
}

const StoreToken = ({ token }) => html`<p>
    ${t(
      '没有命令行时，可在门店主机的入网页面粘贴或扫描以下入网令牌：',
      'Without a shell, paste or scan this token on the enrolment page of the store’s host:',
    )}
  </p>
  <${Secret} text=${token} />
  <${QrCode} text=${token} />`

const ManagerCode = ({ of: { manager, manager_code: code, manager_code_ends: ends } }) => html`<p>
    ${t(
      `以下是“${manager}”的店长码。请本人在 ${moment(ends)} 之前在收银端输入，并设置密码。`,
      `This is the manager’s code of “${manager}”, who enters it at the counter before ${moment(ends)}, and ` +
        'chooses a PIN.',
    )}
  </p>
  <${Secret} text=${code} />`

function showHostedStore(answer) {
  const { store, name, counter_url: url, stranded } = answer
  showResult({
    title: () => t(`开通云端门店：${name ?? storeName(store)}`, `Hosted store: ${name ?? storeName(store)}`),
    content: () => html`<${HostedProgress} store=${store} />
      <p>
        ${t(
          '请用门店的平板或电脑的浏览器扫码，或打开以下网址。请不要用微信扫码。',
          'Scan this with the browser of the store’s tablet or PC, or open the address. Do not scan it with WeChat.',
        )}
      </p>
      <${CounterAddress} url=${url} />
      <${ManagerCode} of=${answer} />
      <p class="note warning">
        ${t(
          '店长码只显示这一次。拿到它的人在任何地方都能以店长身份收银，请只交给本人。',
          'The code is shown only now. Whoever has it can act as this manager from anywhere, so give it to them alone.',
        )}
      </p>
      ${stranded > 0 && html`<${FrozenValue} store=${store} />`}
      <p class="hint">${needsInternet()}</p>`,
  })
}

function showTillCode({ store, lane, code, counter_url: url, expires_at: ends }) {
  showResult({
    title: () => t(`${storeName(store)} ${lane} 号收银机的配对码`, `Code for till ${lane} of ${storeName(store)}`),
    content: () => html`<p class="note warning">
        ${t(
          '配对码只显示这一次。拿到它的人无须员工密码就能收银和充值，请只交给安装人员。',
          'The code is shown only now. Whoever has it can sell and top up without a PIN, so give it only to the ' +
            'installer.',
        )}
      </p>
      <${Secret} text=${code} />
      <p>
        ${t(
          `请在 ${moment(ends)} 之前在收银软件中输入。配对码只能使用一次。`,
          `Enter it in the till’s program before ${moment(ends)}. It works once.`,
        )}
        ${url && t(`服务器地址是 ${url}`, ` The server’s address is ${url}`)}
      </p>`,
  })
}

function showCode(answer) {
  const { store, region, token, command, install_command: install, expires_at: ends } = answer
  const typed = token ? `${store ? 'trib-store' : 'trib-relay'} enroll ${token}` : command
  const whose = () => (store && storeName(store)) || (region && regionName(region)) || 'trib-crm'
  showResult({
    title: () => t(`${whose()}的入网码`, `Enrolment code for ${whose()}`),
    content: () => html`<p class="note warning">
        ${t(
          '入网码只显示这一次。拿到它的人就能把一台机器接入连锁，请只交给安装人员。',
          'The code is shown only now. It admits a machine to the chain, so give it only to the installer.',
        )}
      </p>
      <${InstallCommand} command=${install} />
      <p>
        ${t(
          `请在 ${moment(ends)} 之前，在新机器上执行以下命令。入网码只能使用一次。`,
          `Run this command on the new machine before ${moment(ends)}. It works once.`,
        )}
      </p>
      <${Secret} text=${typed} />
      ${store && html`<${StoreToken} token=${token} />`}
      ${answer.manager_code && html`<${ManagerCode} of=${answer} />`}
      ${answer.stranded > 0 && html`<${FrozenValue} store=${store} />`}`,
  })
}

function showStaffCode({ name, code, expires_at: ends }) {
  showResult({
    title: () => t(`${name} 的店长码`, `Manager’s code for ${name}`),
    content: () => html`<p class="note warning">
        ${t(
          '店长码只显示这一次。拿到它的人就能以店长身份登录收银端，请只交给本人。',
          'The code is shown only now. Whoever has it can become this manager, so give it to them alone.',
        )}
      </p>
      <${Secret} text=${code} />
      <p>
        ${t(
          `请本人在 ${moment(ends)} 之前在门店的收银端输入。店长码只能使用一次。`,
          `The manager enters it at the store’s counter before ${moment(ends)}. It works once.`,
        )}
      </p>`,
  })
}

function showPairingCode({ name, code, url, expires_at: ends }) {
  showResult({
    title: () => t(`${name} 的配对码`, `Pairing code for ${name}`),
    content: () => html`<p class="note warning">
        ${t(
          '配对码只显示这一次。拿到它的人就能查看该门店会员的手机号，请只交给门店。',
          'The code is shown only now. Whoever has it can see phone numbers of members, so give it only to the store.',
        )}
      </p>
      <${Secret} text=${code} />
      <p>
        ${t(
          `请在 ${moment(ends)} 之前用该设备打开 ${url} 并输入。配对码只能使用一次。`,
          `Open ${url} on the device, and enter the code before ${moment(ends)}. It works once.`,
        )}
      </p>`,
  })
}

function showIntegration({ name, token, secret }) {
  showResult({
    title: () => (token ? t(`${name} 的令牌`, `Token of ${name}`) : t(`${name} 的签名密钥`, `Secret of ${name}`)),
    content: () => html`<p class="note warning">
        ${t(
          '只显示这一次。请立即复制，并只交给对方系统的负责人。',
          'It is shown only now. Copy it, and give it only to whoever runs the other system.',
        )}
      </p>
      <${Secret} text=${token ?? secret} />`,
  })
}

function showCouponCodes({ from, codes }) {
  const last = from + codes.length - 1
  const columns = () => [
    { title: t('序号', 'Serial number'), kind: 'count', value: i => from + i },
    { title: t('券码', 'Code'), kind: 'text', value: i => codes[i] },
  ]
  const save = () => saveCsv(`coupon-codes-${from}-${last}`, columns(), [...codes.keys()])
  showResult({
    title: () => t(`${count(codes.length)} 个一次性券码`, `Single-use codes: ${count(codes.length)}`),
    content: () => html`<p class="note warning">
        ${t(
          `请现在下载，并妥善保管：任何人拿到券码都可以领券。下一批请从序号 ${last + 1} 开始。`,
          `Download them now, and guard them: whoever has a code can claim it. Begin the next batch at ${last + 1}.`,
        )}
      </p>
      <p><${ElButton} onClick=${save}>${t('下载券码', 'Download the codes')}<//></p>`,
  })
}

/* For the dialog of a change that needs a permit. */
export const whenPermitted = (needsPermit = user.value.rules_need_approval) =>
  needsPermit
    ? t(
        '此操作须经审批。批准后，请在一天内回到本页完成。',
        ' This needs approval. Then finish it on this page within a day.',
      )
    : ''

/* The same on a page that does not list its proposals. */
export const whenApproved = () =>
  user.value.rules_need_approval
    ? t(
        '此操作须经审批。批准后，请在一天内到审批页面完成。',
        ' This needs approval. Then finish it under Approvals within a day.',
      )
    : ''

export const cardNumbersPath = () => `/card-numbers/export?lang=${language.value}`

/* Makes a change that may need a permit, and shows what it has returned. */
export async function submitChange(path, body, reload) {
  const answer = await post(path, body, { isFile: path === cardNumbersPath() }).finally(reload)
  if (answer instanceof Blob) download('card-numbers.xlsx', answer)
  else if (answer.invitation) showInvitation(answer)
  else if (['/enrollments', '/manager-codes'].includes(path) && answer.items) showStoreTokens(answer)
  else if (answer.codes) showCouponCodes(answer)
  else if (answer.command) showCode(answer)
  else if (answer.manager_code) showHostedStore(answer)
  else if (answer.lane && answer.code) showTillCode(answer)
  else if (answer.staff && answer.code) showStaffCode(answer)
  else if (answer.state === 'unpaired') showPairingCode(answer)
  else if (path.startsWith('/crm/') && (answer.token || answer.secret)) showIntegration(answer)
  else if (answer.state === 'stored') notifyWarning(said(answer.message))
  else if (answer.subject) notify(t('申请已提交，等待审批。', 'Submitted for approval.'))
  else notify(t('已保存。', 'Saved.'))
}

export const userPath = (name, verb) => `/users/${encodeURIComponent(name)}/${verb}`

const pick = (p, ...names) => Object.fromEntries(names.map(name => [name, p[name]]))

/* The call that made a proposal, as [path, body]. HQ accepts it only with exactly the terms that were approved. */
const CALLS = {
  'user add': (p, name) => ['/users', { name, ...pick(p, 'role', 'regions', 'store_codes', 'entity') }],
  'user role': (p, name) => [userPath(name, 'role'), pick(p, 'role', 'regions', 'store_codes', 'entity')],
  'user reset': (p, name) => [userPath(name, 'reset'), {}],
  'card_numbers export_cards': () => [cardNumbersPath(), {}],
  'coupon_codes make_codes': (p, rule) => ['/coupons/codes', { rule, from: p.first, count: p.count }],
  'host enroll_store': (p, code) => [
    `/stores/${code}/enroll`,
    pick(p, 'region', 'entity', 'name', 'name_en', 'phone', 'time_zone', 'cutoff_min', 'hosted'),
  ],
  'host enroll_stores': p => ['/enrollments', pick(p, 'stores', 'days', 'hosted')],
  'host replace_host': (p, code) => [`/stores/${code}/replace`, { yes: true, hosted: p.hosted }],
  'host accept_host': (p, code) => [`/stores/${code}/accept`, { host: p.host }],
  'host enroll_crm': () => ['/crm/enroll', {}],
  'host pair_reception': p => [`/crm/receptions/${p.store}`, pick(p, 'name')],
  'integration add_reader': p => ['/crm/readers', pick(p, 'name')],
  'integration add_webhook': p => ['/crm/webhooks', pick(p, 'name', 'url', 'types')],
  'refund_decision pay_by_hand': p => ['/refunds/decide', pick(p, 'ids', 'action')],
  'refund_decision decline': p => ['/refunds/decide', pick(p, 'ids', 'action')],
  'relay enroll_relay': (p, region) => [`/regions/${region}/enroll`, pick(p, 'name')],
  'relay replace_relay': (p, region) => [`/regions/${region}/replace`, pick(p, 'same_machine')],
  'staff manager_codes': () => ['/manager-codes', {}],
  'staff till_code': p => [`/stores/${p.store}/till-code`, pick(p, 'lane', 'label', 'manager', 'numbers', 'prices')],
  'staff staff_code': p => [`/stores/${p.store}/staff/${p.staff}/code`, {}],
}

const callOf = p => CALLS[`${p.subject.kind} ${p.action}`]?.(p, p.subject.id)

export const mayFinish = p => Boolean(p.permit_ends && p.by === user.value.name && callOf(p))

function effectOfFinishing(p) {
  if (p.action === 'export_cards') return t('。文件只能下载一次。', '. You can download the file once.')
  if (p.subject.kind === 'refund_decision') return t('。提交后立即生效。', '. It takes effect now.')
  return t(
    '。提交后立即生效；邀请链接或入网码只显示一次。',
    '. It takes effect now. An invitation or code is shown only once.',
  )
}

/* Repeats the call of an approved proposal. what() describes the proposal. */
export const finish = (p, what, reload) =>
  openForm({
    title: () => t('完成操作', 'Finish'),
    effect: () => what() + effectOfFinishing(p),
    reason: p.reason,
    submit({ reason }) {
      const [path, body] = callOf(p)
      return submitChange(path, { ...body, reason }, reload)
    },
  })

/* The proposals of these kinds that wait for approval, or for their proposer to finish them. */
export async function unfinishedProposals(kinds, options) {
  const lists = await Promise.all([
    getAll('/proposals?state=waiting', options),
    ...kinds.map(kind => get(`/proposals?state=decided&kind=${kind}&limit=${DECIDED_MAX}`, options)),
  ])
  return lists
    .flatMap(list => list.items)
    .filter(p => kinds.includes(p.subject.kind) && (p.state === 'waiting' || p.permit_ends))
}
