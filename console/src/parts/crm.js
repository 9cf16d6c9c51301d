// What the pages of trib-crm share: their frame, their dialog, and the columns of their tables.
import { ElButton, html } from '../libraries.js'
import { t, word } from '../language.js'
import { getPages, load, post } from '../api.js'
import { local } from '../format.js'
import { accountName, readNames } from '../members/marks.js'
import { mistake, openForm, plain } from './form.js'
import { withNames } from './names.js'
import { notify } from './notify.js'
import { More, NO_DATA, Page } from './page.js'
import { may, user } from '../session.js'

export const mayPlan = () => may('rules') && may('propose')

const Explanation = () => html`<p class="card nothing">
  ${t(
    '会员分群、定向营销、消息、回访和系统对接需要客户关系服务 trib-crm，本连锁尚未启用。如需使用，请联系运维人员。',
    'Segments, campaigns, messages, follow-ups and integrations need the service trib-crm. ' +
      'This chain has not set it up. Your system administrator can do that.',
  )}
</p>`

/* Returns a screen that makes no call in a chain without trib-crm. */
export const needingCrm = (title, screen) => () =>
  user.value.has_crm
    ? html`<${screen} />`
    : html`<${Page} title=${title()} of=${NO_DATA}>${{ default: Explanation }}<//>`

/* A card of a page. `actions` are [label, act], and false entries are left out. */
export const section = (title, actions, content) => html`<section class="card crm">
  <div class="section-head">
    <h2>${title}</h2>
    <span class="buttons">
      ${actions.filter(Boolean).map(([label, act]) => html`<${ElButton} key=${label} onClick=${act}>${label}<//>`)}
    </span>
  </div>
  ${content}
</section>`

/* As openForm(), for a call that takes no reason. */
export const openCrmForm = form => openForm({ ...form, hasNoReason: true })

/* Sends a change, and reads the page's data again. A change that an earlier attempt has made counts as done. */
export async function change(path, body, reload) {
  await post(path, body).catch(error => error.code === 'already_done' || Promise.reject(error))
  await reload()
  notify(t('已保存。', 'Saved.'))
}

/* A list with a "Load more", as `{state, more()}`. HQ logs each read of these lists, so they do not refresh.
 * Unless the list is of one account, its members' names are read too. */
export function loadList(path) {
  let pages = 1
  async function read(options) {
    const list = await withNames(getPages(path, pages, options), options)
    if (!path.includes('account')) await readNames(list.items)
    return list
  }
  const state = load(read, { isCostly: true })
  function show() {
    pages++
    state.reload()
  }
  return { state, more: () => Boolean(state.data?.next) && html`<${More} show=${show} />` }
}

export const MINOR = { minor: true }
export const column = (title, kind, value, more) => ({ title, kind, value, ...more })

export const timeColumn = (title, timeOf, more) =>
  column(title, 'text', row => (timeOf(row) ? local(timeOf(row)) : '—'), more)

export const accountLink = ({ account }) =>
  may('cards') ? html`<a href=${'#/cards?account=' + account}>${accountName(account)}</a>` : accountName(account)

export const accountColumn = () =>
  column(t('会员', 'Member'), 'text', row => accountName(row.account), { show: accountLink })

export const withoutEmpty = filters => Object.fromEntries(Object.entries(filters).filter(([, value]) => value))

export const freeText = text => html`<span class="free-text">${text}</span>`

export const receiptLink = (txn, text = txn) =>
  html`<a class="unbroken" href=${'#/transactions?' + new URLSearchParams({ number: txn, txn })}>${text}</a>`

/* A payment's number, below its gateway. It may break, so that the columns after it stay in view. */
export const paymentColumn = numberOf =>
  column(t('支付方式与商户单号', 'Gateway and number'), 'text', numberOf, {
    ...MINOR,
    show: row => html`${word('renewal_method', row.gateway)}<small class="free-text">${numberOf(row)}</small>`,
  })

export const NumberSearch = ({ label, value, choose }) => html`<input
  type="search"
  class="choose"
  size="30"
  maxlength="64"
  aria-label=${label}
  placeholder=${label}
  value=${value}
  onChange=${event => choose(plain(event.target.value).trim())}
/>`

export function ProvidersLink() {
  const name = t('设置 › 收款与短信', 'Settings › Payments and SMS')
  return may('books') ? html`<a class="inline" href="#/providers">${name}</a>` : name
}

export const today = () => local(new Date().toISOString()).slice(0, 10)

/* "a, b" or "a，b" → ["a", "b"] */
export const splitList = text =>
  text
    .split(/[,，、]/)
    .map(item => item.trim())
    .filter(Boolean)

/* Reads a file of deploy/examples/crm, such as "campaigns/winback". */
export const readExample = name =>
  fetch(`examples/crm/${name}.json`)
    .then(response => response.json())
    .catch(() => Promise.reject(mistake('无法读取示例，请重试。', 'The example cannot be read. Try again.')))
