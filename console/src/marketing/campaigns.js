// The Campaigns screen: the list, and one campaign's terms, members, messages and effect.
import { ElButton, html } from '../libraries.js'
import { t, word, wordOptions } from '../language.js'
import { get, getAll, load } from '../api.js'
import { count, local, moment, money, signed } from '../format.js'
import { MINUS } from '../numbers.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { Metric, State } from '../parts/marks.js'
import { userName, withNames } from '../parts/names.js'
import { notifyError } from '../parts/notify.js'
import { Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { Proposals } from '../parts/proposal.js'
import { CampaignCost } from '../reports/rewards.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { CampaignEditor, findCampaign, preview } from './campaign-editor.js'
import { campaignName, isPromised, rewardInWords, termFacts } from './campaign-words.js'
import { stateColumn } from './messages.js'
import { MINOR, change, column, mayPlan, section } from '../parts/crm.js'

/* HQ keeps the campaigns, so a user can list and pause them while trib-crm is down. */
async function readCampaigns(options) {
  const [list, waiting, coupons] = await withNames(
    Promise.all([
      get('/campaigns', options),
      getAll('/proposals?state=waiting', options),
      get('/coupons', options).catch(() => ({ items: [] })),
    ]),
    options,
  )
  const couponName = ({ reward }) => coupons.items.find(item => item.rule === reward?.coupon)?.rule_name
  return {
    items: list.items.map(item => ({ ...item, couponName: couponName(item.campaign) })),
    proposals: waiting.items.filter(p => p.subject.kind === 'campaign'),
  }
}

const create = () =>
  openForm({
    title: () => t('新建营销活动', 'New campaign'),
    effect: () => t('从一个示例开始，下一步可以修改每一项。', 'Start from an example. You can change all of it next.'),
    isStep: true,
    fields: [{ name: 'example', label: () => t('示例', 'Example'), options: wordOptions('example_campaign') }],
    submit: ({ example }) => go('/campaigns', { example }),
  })

const pause = ({ campaign }, reload) =>
  openForm({
    title: () => t(`暂停“${campaignName(campaign)}”`, `Pause “${campaignName(campaign)}”`),
    effect: () =>
      t(
        '立即停止发放奖励，待发送的消息暂不发送。恢复须重新申请。',
        'No further reward is given, and queued messages wait. Resuming is a new proposal.',
      ),
    isReasonOptional: true,
    submit: ({ reason }) => change(`/campaigns/${campaign.id}/pause`, { reason: reason || undefined }, reload),
  })

const resume = ({ campaign, couponName }, reload) =>
  preview(`/campaigns/${campaign.id}/resume`, {}, couponName, reload).catch(notifyError)

const edit = ({ campaign, state }) =>
  isPromised(campaign)
    ? go('/offers', { tab: state === 'paused' ? 'ended' : state })
    : go('/campaigns', { edit: campaign.id })

const firstDay = row => [row.campaign.starts ?? '', local(row.started_at).slice(0, 10)].sort()[1]

const listColumns = () => [
  column(t('名称', 'Name'), 'text', row => campaignName(row.campaign)),
  column(t('触发条件', 'Trigger'), 'text', row => word('trigger', row.campaign.trigger)),
  column(t('奖励', 'Reward'), 'text', row => rewardInWords(row.campaign.reward, row.couponName), MINOR),
  column(t('已发奖励', 'Rewards given'), 'count', row => row.reward_count, MINOR),
  column(t('开始日期', 'First day'), 'text', firstDay, MINOR),
  stateColumn(),
]

const List = {
  setup() {
    const state = load(readCampaigns)

    return () =>
      html`<${Page} title=${t('定向营销', 'Campaigns')} of=${state}>
        ${{
          actions: () =>
            mayPlan()
              ? html`<${ElButton} type="primary" onClick=${create}>${t('新建营销活动', 'New campaign')}<//>`
              : '',
          default: ({ items, proposals }) => html`<${Proposals} items=${proposals} reload=${state.reload} />
            <section class="card crm">
              <${DataTable}
                id=${row => row.campaign.id}
                rows=${items}
                columns=${listColumns()}
                open=${row => go('/campaigns', { id: row.campaign.id })}
                empty=${t(
                  '暂无营销活动。可从流失召回、生日祝福、到期提醒等示例开始。',
                  'No campaigns yet. Start from an example, such as win-back, birthday or expiry reminder.',
                )}
              />
            </section>`,
        }}
      <//>`
  },
}

const VERDICT_STATES = { higher: 'ok', lower: 'warning', no_effect_shown: 'not_compared' }

const inPoints = n => (n < 0 ? MINUS : '+') + Math.abs(n).toFixed(2)

function Comparison({ title, of: { treated, control, difference, low, high, verdict }, show, showChange, unit = '' }) {
  return html`<div>
    <h3>${title} · <${State} of=${VERDICT_STATES[verdict]} as=${word('campaign_effect', verdict)} /></h3>
    <dl class="facts">
      <dt>${t('活动组', 'Treated')}</dt>
      <dd>${show(treated)}</dd>
      <dt>${t('对照组', 'Control group')}</dt>
      <dd>${show(control)}</dd>
      <dt>${t('差异', 'Difference') + unit}</dt>
      <dd><b>${showChange(difference)}</b></dd>
      <dt>${t('95% 置信区间', '95% interval')}</dt>
      <dd>${showChange(low) + t(' 至 ', ' to ') + showChange(high)}</dd>
    </dl>
  </div>`
}

function Effect({ effect, hasControl }) {
  if (!effect)
    return html`<p class="nothing">
      ${
        hasControl
          ? t('首批会员参加满 30 天后显示效果。', 'The effect appears 30 days after the first members took part.')
          : t(
              '没有对照组，无法衡量效果：许多会员不做活动也会回店。',
              'Without a control group there is no effect to show, because many members return anyway.',
            )
      }
    </p>`
  const [treated, control] = [count(effect.treated_count), count(effect.control_count)]
  return html`<p class="hint">
      ${t(
        `对比活动组 ${treated} 人与对照组 ${control} 人在首次参加后 30 天内的表现，无论消息是否送达。`,
        `${treated} treated members and ${control} controls, in the 30 days after they first took part, ` +
          'whether their message arrived or not.',
      )}
    </p>
    <div class="columns even effect">
      <${Comparison}
        title=${t('回店率', 'Return rate')}
        of=${effect.return_percent}
        show=${n => n.toFixed(2) + '%'}
        showChange=${inPoints}
        unit=${t('（百分点）', ' (percentage points)')}
      />
      <${Comparison} title=${t('人均消费', 'Spend per member')} of=${effect.spend} show=${money} showChange=${signed} />
    </div>`
}

const Undone = ({ n }) => html`<${Metric}
  title=${t('领奖后退款', 'Refunded after reward')}
  value=${count(n)}
  hint=${t('这些会员的下一单不再发奖励', 'their next order gets no reward')}
/>`

const Members = ({ of: p }) => html`<dl class="card metrics">
  <${Metric}
    title=${t('活动组', 'Treated')}
    value=${count(p.treated_count)}
    hint=${t(`已发奖励 ${count(p.reward_count)} 份`, `rewards given: ${count(p.reward_count)}`)}
  />
  <${Metric} title=${t('对照组', 'Control group')} value=${count(p.control_count)} />
  <${Metric}
    title=${t('等待中', 'Waiting')}
    value=${count(p.candidate_count + p.waiting_count)}
    hint=${t(`因门店离线：${count(p.waiting_count)}`, `for an offline store: ${count(p.waiting_count)}`)}
  />
  <${Metric}
    title=${t('无法触达', 'Unreachable')}
    value=${count(p.unreachable_count)}
    hint=${t('无联系方式、未同意或已退订', 'no contact, no consent, or opted out')}
  />
  ${p.undone_count > 0 && html`<${Undone} n=${p.undone_count} />`}
</dl>`

const Promised = ({ of: p, terms }) => html`<dl class="card metrics">
  <${Metric} title=${t('已发券', 'Coupons given')} value=${`${count(p.reward_count)} / ${count(terms.limit)}`} />
  ${
    terms.trigger === 'referred' &&
    html`<${Metric}
      title=${t('待奖励的推荐', 'Open referrals')}
      value=${count(p.open_referral_count)}
      hint=${t('朋友已入会，推荐人尚未得券', 'the friend has joined, and the referrer has no coupon yet')}
    />`
  }
</dl>`

const refusalColumn = () =>
  column(t('未发奖励的原因', 'Reward refused'), 'text', row => word('message_reason', row.reason))
const countColumn = () => column(t('数量', 'Count'), 'count', row => row.count)

const Outcomes = ({ of: { id, messages, refusals } }) =>
  section(
    t('消息', 'Messages'),
    [
      may('cards') &&
        messages.length > 0 && [t('发送记录', 'Latest messages'), () => go('/messages', { campaign: id })],
    ],
    [
      html`<${DataTable}
        id=${row => row.state + row.reason}
        rows=${messages}
        columns=${[stateColumn(), countColumn()]}
        empty=${t('暂无消息。', 'No messages.')}
      />`,
      refusals.length > 0 &&
        html`<${DataTable}
          id=${row => row.reason}
          rows=${refusals}
          columns=${[refusalColumn(), countColumn()]}
        />`,
    ],
  )

const Terms = ({ of: { campaign, template, couponName } }) =>
  section(
    t('活动内容', 'Terms'),
    [],
    html`<dl class="proposal-facts">
      ${termFacts(campaign, template, couponName)
        .filter(([, value]) => value)
        .map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}
    </dl>`,
  )

const Progress = ({ of: progress, kept }) => [
  progress.reason &&
    html`<p class="note warning">
      ${t('活动目前没有进展：', 'The campaign is held up. ') + word('message_reason', progress.reason)}
    </p>`,
  isPromised(kept.campaign)
    ? html`<${Promised} of=${progress} terms=${kept.campaign} />`
    : html`<${Members} of=${progress} />`,
  (may('stores') || may('rules')) && html`<${CampaignCost} id=${progress.id} effect=${progress.effect} />`,
  !isPromised(kept.campaign) &&
    section(
      t('效果', 'Effect'),
      [],
      Effect({ effect: progress.effect, hasControl: kept.campaign.control_percent > 0 }),
    ),
  html`<div class="columns">
    <${Terms} of=${kept} />
    <${Outcomes} of=${progress} />
  </div>`,
]

function statusLine(kept) {
  const [who, when] = kept.paused_by ? [kept.paused_by, kept.paused_at] : [kept.by, kept.started_at]
  return html`<p class="status-line"><${State} of=${kept.state} /> · ${userName(who)} · ${moment(when)}</p>`
}

const One = {
  props: ['id'],
  setup({ id }) {
    const state = load(async options => {
      const list = await readCampaigns(options)
      return { ...list, kept: findCampaign(list, id), proposals: list.proposals.filter(p => p.subject.id === id) }
    })
    // trib-crm learns of a campaign a moment after its approval.
    const unlessNew = error => (error.code === 'not_found' ? {} : Promise.reject(error))
    const progress = load(options => get('/crm/campaigns/' + encodeURIComponent(id), options).catch(unlessNew), {
      isPending: data => !data.id,
    })
    const reload = () => Promise.all([state.reload(), progress.reload()])
    const button = (label, act) => html`<${ElButton} key=${label} onClick=${act}>${label}<//>`

    const title = () => (state.data ? campaignName(state.data.kept.campaign) : t('营销活动', 'Campaign'))

    return () =>
      html`<${Page} title=${title()} of=${state}>
        ${{
          actions: ({ kept }) => [
            html`<a href="#/campaigns">${t('全部活动', 'All campaigns')}</a>`,
            mayPlan() && button(t('修改', 'Edit'), () => edit(kept)),
            mayPlan() &&
              ['scheduled', 'running'].includes(kept.state) &&
              button(t('暂停', 'Pause'), () => pause(kept, reload)),
            mayPlan() && kept.state === 'paused' && button(t('恢复', 'Resume'), () => resume(kept, reload)),
          ],
          default: ({ kept, proposals }) => html`${statusLine(kept)}
            <${Proposals} items=${proposals} reload=${reload} />
            <${Part} of=${progress}>
              ${{ default: data => (data.id ? Progress({ of: data, kept }) : html`<${Terms} of=${kept} />`) }}
            <//>`,
        }}
      <//>`
  },
}

export function Campaigns() {
  const { id, edit, example } = route.query
  if ((edit || example) && mayPlan())
    return html`<${CampaignEditor} key=${[edit, example].join()} id=${edit} example=${example} />`
  return id ? html`<${One} key=${id} id=${id} />` : html`<${List} />`
}
