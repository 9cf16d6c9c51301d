// The editor of a campaign. It starts from a shipped example or from an approved campaign, and ends in a proposal.
import { ElButton, html, reactive, watch } from '../libraries.js'
import { said, t, word, wordOptions } from '../language.js'
import { get, load, post } from '../api.js'
import { ActionError, Choice, useAction } from '../finance/inputs.js'
import { readAmount } from '../parts/amounts.js'
import { FieldList, mistake, openForm, plain } from '../parts/form.js'
import { withNames } from '../parts/names.js'
import { newId } from '../parts/new-id.js'
import { notifyError } from '../parts/notify.js'
import { Page } from '../parts/page.js'
import { notifyProposed, whenDone } from '../parts/proposal.js'
import { ProposalFacts } from '../parts/proposal-facts.js'
import { go } from '../route.js'
import { PROMISED, campaignName } from './campaign-words.js'
import { Conditions, conditionFields, draftOf, readDraft, useCount } from './conditions.js'
import { ProvidersLink, readExample, section } from '../parts/crm.js'
import { addTemplate, exampleFor } from './templates.js'
import { templateName } from './words.js'

const REWARDS = ['bonus', 'points', 'coupon']
const NONE = ['', () => t('无', 'None')]

const field = (name, label, more) => ({ name, param: 'campaign.' + name, label, ...more })
const named = (ids, nameOf) => [...new Set(ids.filter(Boolean))].map(id => [id, () => nameOf(id)])
const isExpiry = values => values.trigger === 'expiry'
const hasAmount = values => ['sale', 'top_up'].includes(values.trigger)
const hasHour = values => !['sale', 'top_up', 'package_use', 'no_show'].includes(values.trigger)
const hasDays = values => ['bonus', 'points'].includes(values.reward)
const rewardField = (name, label, more) =>
  field(name, label, { param: 'campaign.reward.' + name, isShown: values => values.reward === name, ...more })

const WHEN = [
  field('name', () => t('活动名称', 'Name'), { isVerbatim: true }),
  field('trigger', () => t('触发条件', 'Trigger'), {
    options: wordOptions('trigger').filter(([name]) => !PROMISED.includes(name)),
  }),
  field('min_amount', () => t('最低金额（元，选填）', 'Minimum amount (yuan, optional)'), { isShown: hasAmount }),
  field('days_before', () => t('提前天数', 'Days ahead'), { isShown: isExpiry }),
  field('expiring', () => t('到期的权益', 'What expires'), {
    options: wordOptions('benefit'),
    isMultiple: true,
    isShown: isExpiry,
  }),
  field('at', () => t('每天开始时间（选填）', 'Time of day (optional)'), { type: 'time', isShown: hasHour }),
  field('starts', () => t('开始日期（选填）', 'First day (optional)'), { type: 'date' }),
  field('ends', () => t('截止日期（选填）', 'Last day (optional)'), { type: 'date' }),
  field('repeat_days', () => t('同一会员的间隔天数', 'Days until a member repeats'), {
    hint: () => t('有奖励且不止运行一次时必填。', 'A reward needs this, unless the trigger is Once.'),
  }),
  field('limit', () => t('人数上限', 'Limit of members'), {
    hint: () => t('累计最多触达的人数。有奖励时必填。', 'The most members who are ever treated. A reward needs this.'),
  }),
  field('control_percent', () => t('对照组（%）', 'Control group (%)'), {
    hint: () => t('最多 50。这些会员不被触达，用于衡量效果。', 'Up to 50. They get nothing, which shows the effect.'),
  }),
]

const whatFields = ({ terms, templates, coupons }, values) => [
  field('reward', () => t('奖励', 'Reward'), {
    param: 'campaign.reward.kind',
    options: [NONE, ...wordOptions('benefit').filter(([name]) => REWARDS.includes(name))],
  }),
  rewardField('bonus', () => t('赠送金（元）', 'Bonus (yuan)')),
  rewardField('points', () => t('积分', 'Points')),
  rewardField('coupon', () => t('优惠券', 'Coupon'), {
    options: [NONE, ...named([terms.reward?.coupon, ...coupons.keys()], id => said(coupons.get(id)) ?? id)],
  }),
  rewardField('days', () => t('有效天数（选填）', 'Days of validity (optional)'), { isShown: hasDays }),
  field('template', () => t('消息模板', 'Template of the message'), {
    options: [
      NONE,
      ...named([values.template, terms.template, ...templates.keys()], id => templateName(templates.get(id) ?? { id })),
    ],
    hint: () => t('消息、奖励和回访至少要有一项。', 'A campaign needs a message, a reward or a follow-up.'),
  }),
  field('channels', () => t('渠道（按勾选顺序尝试）', 'Channels, in the order ticked'), {
    options: wordOptions('message_channel'),
    isMultiple: true,
    isShown: values => values.template !== '',
  }),
  field('survey', () => t('满意度调查', 'Survey'), {
    options: [NONE, ['yes', () => t('请会员在 7 天内评价这笔消费', 'the member can rate the sale for 7 days')]],
    isShown: values => values.trigger === 'sale',
  }),
  field('follow_up', () => t('回访', 'Follow-up'), {
    options: [NONE, ['yes', () => t('为最近到店的门店生成', 'opened for the store of the last visit')]],
  }),
]

function valuesOf({ reward = {}, ...terms }) {
  const all = { ...terms, ...reward, bonus: reward.bonus && reward.bonus / 100 }
  const texts =
    'name trigger days_before at starts ends repeat_days limit control_percent bonus points coupon days template'
  return {
    ...Object.fromEntries(texts.split(' ').map(name => [name, String(all[name] ?? '')])),
    min_amount: terms.min_amount ? String(terms.min_amount / 100) : '',
    expiring: [...(terms.expiring ?? [])],
    channels: [...(terms.channels ?? [])],
    reward: REWARDS.find(name => reward[name]) ?? '',
    follow_up: terms.follow_up ? 'yes' : '',
    survey: terms.survey ? 'yes' : '',
  }
}

/* A field that is empty or hidden is left out. */
function termsOf(id, values, segment) {
  const text = name => plain(values[name]).trim() || undefined
  const number = (name, unit) => text(name) && readAmount(text(name), unit)
  const rewards = {
    bonus: () => ({ bonus: number('bonus', 'fen'), days: number('days') }),
    points: () => ({ points: number('points'), days: number('days') }),
    coupon: () => ({ coupon: values.coupon }),
  }
  if (!values.name.trim()) throw mistake('请填写活动名称。', 'Please give the campaign a name.')
  if (values.reward && !text(values.reward))
    throw mistake(`请填写“${word('benefit', values.reward)}”。`, `Please fill in “${word('benefit', values.reward)}”.`)
  return {
    id,
    name: values.name.trim(),
    trigger: values.trigger,
    segment,
    ...(isExpiry(values) && { days_before: number('days_before'), expiring: values.expiring }),
    ...(hasAmount(values) && { min_amount: number('min_amount', 'fen') }),
    ...(hasHour(values) && { at: text('at') }),
    ...(values.template && { template: values.template, channels: values.channels }),
    starts: text('starts'),
    ends: text('ends'),
    repeat_days: number('repeat_days'),
    limit: number('limit'),
    control_percent: number('control_percent'),
    reward: rewards[values.reward]?.(),
    follow_up: values.follow_up ? true : undefined,
    survey: values.survey && values.trigger === 'sale' ? true : undefined,
  }
}

/* Shows what the approver will see, and then makes the proposal with the same call. */
export async function preview(path, body, couponName, done) {
  const facts = { ...(await post(path, { ...body, dry_run: true })), rule_name: couponName }
  const name = campaignName(facts.campaign)
  openForm({
    isRoutine: true,
    title: () => t(`运行营销活动“${name}”`, `Run campaign “${name}”`),
    effect: () => whenDone(),
    details: () => html`<${ProposalFacts} of=${facts} />`,
    async submit({ reason }) {
      notifyProposed(await post(path, { ...body, reason }))
      setTimeout(done)
    },
  })
}

function Audience({ draft, counted, segments }) {
  function copy(id) {
    if (!id) return
    Object.keys(draft).forEach(name => delete draft[name])
    Object.assign(draft, draftOf(segments.find(segment => segment.id === id).conditions))
  }
  return section(
    t('目标人群', 'Audience'),
    [],
    [
      segments.length > 0 &&
        html`<div class="entries">
          <${Choice}
            label=${t('复制已保存分群的条件', 'Copy the conditions of a saved segment')}
            options=${[['', t('请选择', 'Choose')], ...segments.map(({ id, name }) => [id, name])]}
            choose=${copy}
          />
        </div>`,
      html`<${Conditions} draft=${draft} counted=${counted} />`,
    ],
  )
}

const MissingTemplate = ({ id, reload }) => html`<p class="note warning">
  ${t(`模板“${templateName({ id })}”尚未添加。`, `The template “${templateName({ id })}” has not been added yet. `)}
  <button type="button" class="link" onClick=${() => addTemplate(id, reload).catch(notifyError)}>
    ${t('按示例添加', 'Add it from the example')}
  </button>
</p>`

const NoChannel = () => html`<p class="note warning">
  ${t('所选渠道尚未开通，消息发不出去。请先开通：', 'The chosen channels are not set up, so no message will be sent. See ')}
  <${ProvidersLink} />
</p>`

/* Lists and approvers tell campaigns apart by their names. */
export async function checkUnused({ id, name }) {
  if ((await get('/campaigns')).items.some(({ campaign }) => campaign.id !== id && campaignName(campaign) === name))
    throw mistake(`已有名为“${name}”的营销活动，请换一个名称。`, `The campaign “${name}” exists. Choose another name.`)
}

const Form = {
  props: ['id', 'data', 'reload'],
  setup(props) {
    const id = props.id ?? newId('campaign')
    const values = reactive(valuesOf(props.data.terms))
    const draft = draftOf(props.data.terms.segment)
    const counted = useCount(draft)
    const action = useAction()
    const grid = fields => html`<div class="field-grid"><${FieldList} form=${{ fields, values }} /></div>`

    const isTemplateMissing = () => values.template !== '' && !props.data.templates.has(values.template)
    const hasNoChannel = () =>
      values.template !== '' && values.channels.length > 0 && values.channels.every(one => props.data.off.includes(one))

    watch(
      () => values.reward,
      reward => (values.template = exampleFor(values.template, reward)),
    )

    async function submit() {
      const fields = [...WHEN, ...whatFields(props.data, values), ...conditionFields('campaign.segment')]
      const campaign = termsOf(id, values, readDraft(draft))
      if (isTemplateMissing()) throw mistake('请先点“按示例添加”。', 'First click “Add it from the example”.')
      await checkUnused(campaign)
      return preview('/campaigns', { campaign }, props.data.coupons.get(values.coupon), () => go('/campaigns')).catch(
        error => Promise.reject({ ...error, fields }),
      )
    }

    return () => [
      section(t('基本设置', 'When and how many'), [], grid(WHEN)),
      html`<${Audience} draft=${draft} counted=${counted} segments=${props.data.segments} />`,
      section(
        t('奖励和消息', 'Reward and message'),
        [],
        [
          grid(whatFields(props.data, values)),
          isTemplateMissing() && html`<${MissingTemplate} id=${values.template} reload=${props.reload} />`,
          hasNoChannel() && html`<${NoChannel} />`,
        ],
      ),
      html`<${ActionError} of=${action} />`,
      html`<div class="buttons">
        <${ElButton} onClick=${() => go('/campaigns')}>${t('取消', 'Cancel')}<//>
        <${ElButton} type="primary" aria-disabled=${action.isBusy} onClick=${() => action.run(submit)}>
          ${t('预览并提交', 'Preview')}
        <//>
      </div>`,
    ]
  },
}

/* Returns the item of `GET /v1/campaigns` with this id. */
export function findCampaign({ items }, id) {
  const found = items.find(item => item.campaign.id === id)
  if (!found) throw mistake('没有这个营销活动。', 'There is no such campaign.')
  return found
}

/* It gets the `id` of a campaign, or the name of an `example`. */
export const CampaignEditor = {
  props: ['id', 'example'],
  setup({ id, example }) {
    const title = () => (id ? t('修改营销活动', 'Edit the campaign') : t('新建营销活动', 'New campaign'))
    async function readTerms(options) {
      if (!id)
        return {
          ...(await readExample('campaigns/' + encodeURIComponent(example))),
          name: word('example_campaign', example),
        }
      const { campaign } = findCampaign(await get('/campaigns', options), id)
      return { ...campaign, name: campaignName(campaign) }
    }
    const state = load(
      async options => {
        const lists = ['/crm/templates', '/coupons', '/crm/segments', '/crm/channels'].map(path => get(path, options))
        const [terms, templates, coupons, segments, channels] = await withNames(
          Promise.all([readTerms(options), ...lists]),
          options,
        )
        return {
          terms,
          templates: new Map(templates.items.map(item => [item.id, item])),
          coupons: new Map(coupons.items.filter(item => item.in_force).map(item => [item.rule, item.rule_name])),
          segments: segments.items,
          off: channels.items.filter(item => item.state === 'off').map(item => item.channel),
        }
      },
      { isCostly: true },
    )

    return () =>
      html`<${Page} title=${title()} of=${state}>
        ${{ default: data => html`<${Form} id=${id} data=${data} reload=${state.reload} />` }}
      <//>`
  },
}
