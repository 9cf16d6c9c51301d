// The Privacy screen: the retention period of members' records, and the privacy notice.
import { ElButton, html } from '../libraries.js'
import { said, t } from '../language.js'
import { get, load } from '../api.js'
import { openForm, showResult } from '../parts/form.js'
import { storeName } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { submitChange, unfinishedProposals } from '../parts/permits.js'
import { Proposals, retentionInWords, yearsInWords } from '../parts/proposal.js'
import { Part } from '../parts/part.js'
import { may, user } from '../session.js'

const YEARS = [1, 2, 3, 5, 10]
const DEFAULT_YEARS = 3
const STORES_SHOWN = 10

export const versionInWords = version => t(`第 ${version} 版`, `Version ${version}`)

const paragraph = line => (line.startsWith('# ') ? html`<h3>${line.slice(2)}</h3>` : html`<p>${line}</p>`)
const noticeText = notice => html`<div class="notice-text">${said(notice).split('\n').map(paragraph)}</div>`

const Version = {
  props: ['version'],
  setup(props) {
    const loaded = load(options => get(`/privacy-notice?version=${props.version}`, options))
    return () => html`<${Part} of=${loaded}>${{ default: noticeText }}<//>`
  },
}

export const showNotice = version =>
  showResult({
    title: () => t(`隐私政策第 ${version} 版`, `Privacy notice, version ${version}`),
    content: () => html`<${Version} version=${version} />`,
  })

function editNotice(notice, reload) {
  const text = { type: 'textarea', rows: 9, hasLines: true, isRequired: true }
  openForm({
    title: () => t('修改隐私政策', 'Edit the privacy notice'),
    effect: () =>
      t(
        '保存后即发布新版本，会员中心和各门店随即更新，旧版本仍会保留。每行一段，标题以 # 加一个空格开头。',
        'This publishes a new version on the member’s page and in the stores. Earlier versions are kept. ' +
          'Each line is a paragraph, or a heading if it begins with # and a space.',
      ),
    fields: [
      { ...text, name: 'zh', label: () => t('中文', 'Chinese'), value: notice.zh, maxLength: 8000 },
      { ...text, name: 'en', label: () => t('英文', 'English'), value: notice.en, maxLength: 20000 },
    ],
    submit: values => submitChange('/privacy-notice', values, reload),
  })
}

const whoStays = () =>
  t(
    '有余额、积分、次卡、优惠券、付费会员、自动续费或未完成支付的会员不会被删除。卡和交易记录保留。',
    'Members with a balance, points, packages, coupons, a membership, a subscription or an open payment are never ' +
      'erased. Cards and transactions stay.',
  )

const confirmPeriod = (preview, reload) =>
  openForm({
    title: () => t('确认保存期限', 'Confirm the retention period'),
    effect: () =>
      retentionInWords(preview) +
      t(
        '。超过期限的消息、已关闭的反馈和预约也会删除。删除不能撤销，等待期（默认 7 天）过后才开始。',
        '. Older messages, closed feedback and appointments are deleted too. This cannot be undone, and begins ' +
          'after a wait of 7 days by default.',
      ) +
      (user.value.rules_need_approval ? t('须由另一位审批人批准。', ' A second user must approve.') : ''),
    submit: ({ reason }) => submitChange('/retention', { years: preview.years, reason }, reload),
  })

const choosePeriod = (currentYears, reload) =>
  openForm({
    title: () => t('设置保存期限', 'Set the retention period'),
    effect: () => t('下一步会显示涉及多少位会员。', 'The next step shows how many members this reaches.'),
    isStep: true,
    fields: [
      {
        name: 'years',
        label: () => t('多久未使用后删除', 'Erase when idle for'),
        options: YEARS.map(years => [String(years), () => yearsInWords(years)]),
        value: String(YEARS.includes(currentYears) ? currentYears : DEFAULT_YEARS),
      },
    ],
    submit: async ({ years }) => confirmPeriod(await get(`/retention/preview?years=${years}`), reload),
  })

const stop = reload =>
  openForm({
    title: () => t('停止自动删除', 'Stop erasing'),
    effect: () => t('立即生效。已删除的资料不会恢复。', 'This works at once. Erased data does not come back.'),
    submit: ({ reason }) => submitChange('/retention/stop', { reason }, reload),
  })

function periodInWords({ years, starts_on: day }) {
  if (!years) return t('未开启：会员资料会一直保存。', 'Off: members’ data is kept indefinitely.')
  const period = yearsInWords(years)
  const start = day ? t(`自 ${day} 起，`, ` It begins on ${day}.`) : ''
  return t(
    `${start}会员连续 ${period}未使用的，自动删除其资料。`,
    `Each day, HQ erases the members who have been idle for ${period}.${start}`,
  )
}

function Awaited({ stores }) {
  const names = stores.slice(0, STORES_SHOWN).map(code => storeName(code))
  if (stores.length > STORES_SHOWN) names.push('…')
  const words = t(
    `以下门店可能还有未上传的交易，在此期间不会删除任何资料：${names.join('、')}`,
    `Nobody is erased while these stores may have transactions that HQ lacks: ${names.join(', ')}`,
  )
  return html`<p class="note">${words}</p>`
}

const Retention = ({ of: retention, reload }) => html`<section class="card privacy">
  <h2>${t('会员资料保存期限', 'Retention period')}</h2>
  <p><b>${periodInWords(retention)}</b></p>
  <p>${whoStays()}</p>
  ${retention.awaited_stores.length > 0 && html`<${Awaited} stores=${retention.awaited_stores} />`}
  ${
    may('change_cards') &&
    html`<div>
      <${ElButton} onClick=${() => choosePeriod(retention.years, reload)}>${t('设置期限', 'Set the period')}<//>
      ${retention.years > 0 && html`<${ElButton} onClick=${() => stop(reload)}>${t('停止删除', 'Stop erasing')}<//>`}
    </div>`
  }
</section>`

const shippedHint = () =>
  t(
    '这是系统自带的文本。请补充贵公司的名称和联系方式，并请法务审阅。',
    'This is the text that comes with Tributary. Add your company’s name and contact, and have your lawyer read it.',
  )

const Notice = ({ of: notice, reload }) => html`<section class="card privacy">
  <h2>${t('隐私政策', 'Privacy notice')} · ${versionInWords(notice.version)}</h2>
  ${notice.version === 1 && html`<p class="note">${shippedHint()}</p>`}
  ${
    may('approve') &&
    html`<${ElButton} onClick=${() => editNotice(notice, reload)}>${t('修改隐私政策', 'Edit the notice')}<//>`
  }
  ${noticeText(notice)}
</section>`

async function read(options) {
  const [notice, retention, proposals] = await Promise.all([
    get('/privacy-notice', options),
    get('/retention', options),
    unfinishedProposals(['retention'], options),
  ])
  return { notice, retention, proposals }
}

export const Privacy = {
  setup() {
    const loaded = load(read)
    const content = ({ notice, retention, proposals }) => html`
      <${Proposals} items=${proposals} reload=${loaded.reload} />
      <${Retention} of=${retention} reload=${loaded.reload} />
      <${Notice} of=${notice} reload=${loaded.reload} />
    `
    return () => html`<${Page} title=${t('个人信息保护', 'Privacy')} of=${loaded}>${{ default: content }}<//>`
  },
}
