// What trib-crm adds to an account's page: stage, risk and tags, follow-ups, tickets, renewals, payments and messages.
import { html } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load } from '../api.js'
import { count, percent } from '../format.js'
import { Part } from '../parts/part.js'
import { may } from '../session.js'
import { MemberNotes } from './follow-ups.js'
import { MessageList } from './messages.js'
import { change, openCrmForm, section, splitList } from '../parts/crm.js'
import { PaymentList } from '../payments/payments.js'
import { MemberRenewals } from '../payments/renewals.js'
import { TicketList } from '../service/tickets.js'

/* Only the differences are sent, so a colleague's new tag stays. */
const editTags = ({ account, tags }, reload) =>
  openCrmForm({
    title: () => t('修改标签', 'Edit tags'),
    effect: () =>
      t(
        '标签可用作分群的条件。标签不加密，请勿填写个人信息。',
        'Segments can select by tags. Tags are not encrypted, so write nothing personal.',
      ),
    fields: [
      {
        name: 'tags',
        param: 'add',
        label: () => t('标签', 'Tags'),
        hint: () =>
          t(
            '用逗号分隔。标签可含汉字、字母、-、_ 和最多 6 个数字。',
            'With commas. A tag has letters, -, _ and at most six digits.',
          ),
        value: tags.join(', '),
        maxLength: 1000,
        isVerbatim: true,
      },
    ],
    async submit(values) {
      const wanted = splitList(values.tags)
      const lists = {
        add: wanted.filter(tag => !tags.includes(tag)),
        remove: tags.filter(tag => !wanted.includes(tag)),
      }
      const changes = Object.entries(lists).filter(([, list]) => list.length > 0)
      const path = `/crm/accounts/${encodeURIComponent(account)}/tags`
      if (changes.length > 0) await change(path, Object.fromEntries(changes), reload)
    },
  })

const liftFlag = ({ account }, reload) =>
  openCrmForm({
    title: () => t('解除爽约标记', 'Lift the no-show flag'),
    effect: () =>
      t(
        '会员可以重新在线预约，相应的回访任务随之完成。',
        'The member can book online again, and the flag’s follow-up is closed.',
      ),
    submit: () => change(`/crm/accounts/${encodeURIComponent(account)}/lift-flag`, {}, reload),
  })

function Facts(member) {
  if (!member.stage)
    return html`<p class="nothing">${t('该会员尚未统计，请稍后再看。', 'Not counted yet. Look again soon.')}</p>`
  const flags = [member.is_big && t('大客户', 'Big spender'), member.is_dormant && t('沉睡', 'Dormant')]
  const stopped = member.has_no_show_flag && t('已暂停在线预约', 'online booking is stopped')
  const facts = [
    [t('阶段', 'Stage'), [word('stage', member.stage), ...flags].filter(Boolean).join(' · ')],
    [t('流失风险', 'Churn risk'), member.risk !== null && percent(member.risk)],
    [t('180 天内爽约', 'No-shows (180 days)'), [count(member.no_show_count), stopped].filter(Boolean).join(' · ')],
    [t('已推荐', 'Friends referred'), count(member.referral_count) + t(' 人', '')],
    [t('标签', 'Tags'), member.tags.length > 0 && member.tags.map(tag => html`<span class="tag">${tag}</span>`)],
  ]
  return html`<dl class="facts">
    ${facts.map(([name, value]) => html`<dt>${name}</dt><dd>${value || '—'}</dd>`)}
  </dl>`
}

/* It loads by itself, so the page works while trib-crm is down. */
export function loadFigures(account) {
  const unlessNew = error => (error.code === 'not_found' ? {} : Promise.reject(error))
  return load(options => get('/crm/accounts/' + account, options).catch(unlessNew), { isCostly: true })
}

/* `of` is what loadFigures() returned. */
export function Portrait({ of: state }) {
  const link = (title, open) =>
    may('change_cards') &&
    html`<button type="button" class="link" onClick=${() => open(state.data, state.reload)}>${title}</button>`
  return html`<section class="card crm portrait">
    <div class="section-head">
      <h2>${t('画像', 'Stage and tags')}</h2>
      ${state.data?.tags && link(t('修改标签', 'Edit tags'), editTags)}
    </div>
    <${Part} of=${state}>${{ default: Facts }}<//>
    ${state.data?.has_no_show_flag && link(t('解除爽约标记', 'Lift the flag'), liftFlag)}
  </section>`
}

/* The parts for three of the page's tabs. There are none without an account. */
export function relations(account) {
  if (!account) return { payments: [], service: [], messages: [] }
  return {
    payments: [
      html`<${MemberRenewals} account=${account} />`,
      section(t('在线支付', 'Online payments'), [], html`<${PaymentList} filters=${{ account }} />`),
    ],
    service: [
      html`<${MemberNotes} account=${account} />`,
      section(t('工单', 'Tickets'), [], html`<${TicketList} filters=${{ account }} />`),
    ],
    messages: [section(t('消息', 'Messages'), [], html`<${MessageList} filters=${{ account }} />`)],
  }
}
