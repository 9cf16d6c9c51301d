// Switches renewals on: their plans, methods and days of notice, and the list of what they still need.
import { html } from '../libraries.js'
import { t, word, wordOptions } from '../language.js'
import { get, load, post } from '../api.js'
import { money } from '../format.js'
import { mistake, openForm } from '../parts/form.js'
import { notifyError } from '../parts/notify.js'
import { Part } from '../parts/part.js'
import { unfinishedProposals } from '../parts/permits.js'
import { Proposals, notifyProposed, whenDone } from '../parts/proposal.js'
import { may } from '../session.js'
import { mayPlan, section, splitList } from '../parts/crm.js'
import { enterCodes } from '../marketing/template-codes.js'
import { listInWords } from '../marketing/words.js'

const NOTICE_DAYS = ['5', '6', '7', '8', '9', '10', '11', '12']

/* The page that supplies a need, and the right to see it. */
const PAGES = {
  plan: ['/packages', 'rules'],
  member_page: ['/providers', 'books'],
  wechat_pay: ['/providers', 'books'],
  alipay: ['/providers', 'books'],
  wechat_limit: ['/providers', 'books'],
  alipay_limit: ['/providers', 'books'],
  webhook: ['/integrations', 'books'],
}

const wechatTemplates = setup =>
  Object.fromEntries(splitList(setup.wechat_pay_templates ?? '').map(pair => pair.split('=')))

const fieldsOf = setup => [
  {
    name: 'plans',
    param: 'values.renewal_plans',
    label: () => word('setting', 'renewal_plans'),
    options: setup.plans.map(({ id, name, price }) => [id, () => `${name} ${money(price)}`]),
    value: setup.renewal_plans ? splitList(setup.renewal_plans) : setup.plans.map(plan => plan.id),
    isMultiple: true,
  },
  {
    name: 'methods',
    label: () => word('setting', 'renewal_methods'),
    options: wordOptions('renewal_method'),
    value: setup.methods,
    isMultiple: true,
  },
  ...setup.plans.map(({ id, name }, i) => ({
    name: 'template-' + i,
    param: 'values.wechat_pay_templates',
    label: () => t(`“${name}”的微信扣费模板编号`, `WeChat Pay’s template ID for “${name}”`),
    hint: () => t('见商户平台 › 产品中心 › 委托代扣 › 模板管理。', 'Under 商户平台 › 产品中心 › 委托代扣 › 模板管理.'),
    value: wechatTemplates(setup)[id],
    isShown: values => values.methods.includes('wechat') && values.plans.includes(id),
  })),
  {
    name: 'days',
    label: () => word('setting', 'renewal_notice_days'),
    options: NOTICE_DAYS.map(days => [days, () => t(`${days} 天`, `${days} days`)]),
    value: NOTICE_DAYS.find(days => Number(days) === setup.notice_days),
  },
]

/* A plan that is not shown keeps its template, because its agreements need that. */
function valuesOf(setup, typed) {
  const templates = wechatTemplates(setup)
  setup.plans.forEach(({ id, name }, i) => {
    templates[id] = typed['template-' + i] ?? templates[id] ?? ''
    if (!/^\d*$/.test(templates[id]))
      throw mistake(`“${name}”的微信扣费模板编号须为数字。`, `WeChat Pay’s template ID for “${name}” must be digits.`)
  })
  if (typed.methods.length > 0 && typed.plans.length === 0)
    throw mistake('请至少选择一个付费会员方案。', 'Choose at least one membership plan.')
  return {
    renewal_methods: typed.methods.join(', '),
    renewal_plans: typed.plans.join(', '),
    renewal_notice_days: typed.days,
    wechat_pay_templates: Object.entries(templates)
      .filter(([, template]) => template)
      .map(pair => pair.join('='))
      .join(', '),
  }
}

const openSetup = (setup, reload) =>
  openForm({
    title: () => t('设置自动续费', 'Set renewals up'),
    effect: () =>
      t(
        '会员可按所选方案和方式开通自动续费；不选任何方式即停止开通。已开通的会员照常续费，但去掉余额方式后，余额续费会暂停。',
        'Members can subscribe with these plans and methods; without a method, nobody can. ' +
          'Existing subscriptions go on, but those from the balance wait while that method is off.',
      ) + whenDone(),
    details: () =>
      setup.plans.length === 0 &&
      html`<p class="note warning">${t('还需要：', 'Still to do: ')}${word('renewal_need', 'plan')}</p>`,
    fields: fieldsOf(setup),
    async submit(typed) {
      const body = { values: valuesOf(setup, typed), reason: typed.reason }
      notifyProposed(await post('/crm/settings/renewals', body).finally(reload))
    },
  })

function Need({ need, setup: { missing, plans } }) {
  const names = missing
    .filter(item => item.need === need)
    .map(item => plans.find(plan => plan.id === item.plan)?.name ?? word('example_template', item.template))
  const text = [word('renewal_need', need), listInWords(names)].filter(Boolean).join(t('：', ': '))
  const [page, right] = PAGES[need] ?? []
  return html`<li>${page && may(right) ? html`<a class="inline" href=${'#' + page}>${text}</a>` : text}</li>`
}

function Summary({ setup }) {
  const needs = [...new Set(setup.missing.map(item => item.need))]
  const facts = [
    ['renewal_plans', listInWords(setup.plans.filter(plan => plan.is_chosen).map(plan => plan.name))],
    ['renewal_methods', listInWords(setup.methods.map(method => word('renewal_method', method)))],
    ['renewal_notice_days', setup.notice_days],
  ]
  return html`
    <p>${setup.is_on ? t('自动续费已开通。', 'Renewals are on.') : t('自动续费尚未开通。', 'Renewals are off.')}</p>
    ${
      setup.methods.length > 0 &&
      html`<dl class="facts wide">
        ${facts.map(([name, value]) => html`<dt>${word('setting', name)}</dt><dd>${value || '—'}</dd>`)}
      </dl>`
    }
    ${
      needs.length > 0 &&
      html`<div class="note warning needs">
        <b>${t('还需要：', 'Still to do:')}</b>
        <ul>
          ${needs.map(need => html`<${Need} key=${need} need=${need} setup=${setup} />`)}
        </ul>
      </div>`
    }
  `
}

async function read(options) {
  const [setup, proposals] = await Promise.all([
    get('/crm/renewal-setup', options),
    may('books') ? unfinishedProposals(['settings'], options) : [],
  ])
  return { ...setup, proposals: proposals.filter(p => p.subject.id === 'renewals') }
}

export const RenewalSetup = {
  setup() {
    const state = load(read)
    const { reload } = state

    return () => {
      const mayChange = state.data && may('books') && may('propose')
      return [
        html`<${Proposals} items=${state.data?.proposals ?? []} reload=${reload} />`,
        section(
          t('设置', 'Settings'),
          [
            mayPlan() && [
              t('填写模板编号', 'Enter template codes'),
              () => enterCodes('renewals', reload).catch(notifyError),
            ],
            mayChange && [t('设置自动续费', 'Set renewals up'), () => openSetup(state.data, reload)],
          ],
          html`<${Part} of=${state}>${{ default: setup => html`<${Summary} setup=${setup} />` }}<//>`,
        ),
      ]
    }
  },
}
