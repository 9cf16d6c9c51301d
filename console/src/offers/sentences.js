// Describes each kind of rule as a sentence, in both languages. Any part of a rule that its sentence does not cover is
// shown as it is written in the file, so nothing is hidden from the approver.
import { t, word } from '../language.js'
import { local, money } from '../format.js'
import { cardTypeName } from '../parts/names.js'
import { field, plain, say } from './fields.js'
import { categoriesOf, givenName, typeId } from './names.js'

/* The chain's time, as a rule file writes it. */
export const storeNow = () => local(new Date().toISOString()).replace(' ', 'T')

export const isObject = value => value !== null && typeof value === 'object' && !Array.isArray(value)
export const stepsOf = rule => (Array.isArray(rule.steps) && rule.steps.every(isObject) ? rule.steps : [])
const joined = sentences => sentences.flatMap((sentence, i) => (i > 0 ? [t('；', '; '), ...sentence] : sentence))

function gives(rule, of) {
  const value = kind => field(of, 'value', kind, t('优惠', 'Discount'))
  if (rule.type === 'percentage') return t(say`打 ${value('tenths')} 折`, say`${value('percent')} % off`)
  if (rule.type === 'fixed') return t(say`减 ${value('money')}`, say`${value('money')} off`)
  return rule.type === 'price' ? t(say`只付 ${value('money')}`, say`pay ${value('money')}`) : []
}

function price(rule) {
  const list = field(rule, 'list', 'text', t('价目表', 'Price list'))
  const catalog = { ...list, kind: { 'catalog.csv': t('各商品的会员价', 'each article’s member price') } }
  if (rule.list === 'catalog.csv') return t(say`按${catalog}计价`, say`Members pay ${catalog}`)
  return 'list' in rule
    ? t(say`按价目表 ${list} 计价`, say`Prices of the list ${list}`)
    : t(say`每件${gives(rule, rule)}`, say`Each item: ${gives(rule, rule)}`)
}

function promotion(rule, shown = stepsOf(rule)) {
  const buy = field(rule, 'buy', 'whole', t('购买件数', 'Quantity to buy')),
    get = field(rule, 'get', 'whole', t('优惠件数', 'Quantity discounted'))
  let pieces = []
  if ('get' in rule) pieces = t(say`每买 ${buy} 件，另 ${get} 件`, say`Buy ${buy}, and for ${get} more: `)
  else if ('buy' in rule) pieces = t(say`任选 ${buy} 件`, say`Any ${buy} items: `)
  const steps = shown.map(step => {
    const min = field(step, 'min', 'money', t('门槛', 'Threshold'))
    return rule.repeat
      ? t(say`每满 ${min} ${gives(rule, step)}`, say`For every ${min} spent, ${gives(rule, step)}`)
      : t(say`满 ${min} ${gives(rule, step)}`, say`Spend ${min}, ${gives(rule, step)}`)
  })
  return [...pieces, ...(steps.length > 0 ? joined(steps) : gives(rule, rule))]
}

function topUp(rule, shown = stepsOf(rule)) {
  return joined(
    shown.map(step => {
      const paid = field(step, 'paid', 'money', t('充值金额', 'Top-up amount')),
        bonus = field(step, 'bonus', 'money', t('赠送金', 'Bonus'), 0)
      const points = field(step, 'points', 'whole', t('赠送积分', 'Bonus points'))
      const more = 'points' in step ? t(say` 和 ${points} 积分`, say` and ${points} points`) : []
      return rule.repeat
        ? t(say`每充 ${paid} 送 ${bonus}${more}`, say`For each ${paid} topped up, get ${bonus}${more}`)
        : t(say`充 ${paid} 送 ${bonus}${more}`, say`Top up ${paid}, get ${bonus}${more}`)
    }),
  )
}

function points(rule) {
  const per = field(rule, 'per', 'money', t('消费金额', 'Amount spent')),
    earned = field(rule, 'points', 'whole', t('积分', 'Points'))
  const times = field(rule, 'multiplier', 'ratio', t('倍数', 'Multiplier'))
  if (!('per' in rule)) return t(say`${times} 倍积分`, say`${times}× points`)
  return [
    ...t(say`每 ${per} 积 ${earned} 分`, say`Points for each ${per}: ${earned}`),
    ...('multiplier' in rule ? t(say`，${times} 倍`, say`, times ${times}`) : []),
  ]
}

function pointsPay(rule) {
  const spent = field(rule, 'points', 'whole', t('积分', 'Points')),
    value = field(rule, 'value', 'money', t('抵扣金额', 'Amount paid'))
  const most = field(rule, 'max_percent', 'percent', t('最高比例', 'Maximum share'))
  return [
    ...t(say`${spent} 积分抵 ${value}`, say`${spent} points pay ${value}`),
    ...('max_percent' in rule ? t(say`，最多抵 ${most} %`, say`, at most ${most} % of a receipt`) : []),
  ]
}

function pointsExpiry(rule) {
  const days = field(rule, 'days', 'whole', t('有效天数', 'Days of validity'))
  return t(
    say`新获得的积分 ${days} 天后的当月月底过期`,
    say`New points expire at the end of the month after ${days} days`,
  )
}

function packageOf(rule) {
  const uses = field(rule, 'uses', 'whole', t('次数', 'Uses'))
  const list = field(rule, 'list', 'money', t('单次原价', 'List price of one use')),
    price = field(rule, 'price', 'money', t('售价', 'Price'))
  return t(say`付 ${price}，可用 ${uses} 次，单次原价 ${list}`, say`${price} buys ${uses} uses of ${list} each`)
}

function planLength(rule) {
  const months = field(rule, 'months', 'whole', t('月数', 'Months'))
  const days = field(rule, 'days', 'whole', t('天数', 'Days'))
  if ('days' in rule) return t(say`${days} 天`, say`${days} ${rule.days === 1 ? 'day' : 'days'}`)
  return t(say`${months} 个月`, say`${months} ${rule.months === 1 ? 'month' : 'months'}`)
}

export const includesOf = rule => (Array.isArray(rule.includes) && rule.includes.every(isObject) ? rule.includes : [])

export function includedArticle(of) {
  const article = field(of, 'sku', 'article', t('包含项目', 'Included article'))
  const perDay = field(of, 'per_day', 'whole', t('每天次数', 'Times a day'))
  return t(say`含 ${article}，每天 ${perDay} 次`, say`includes ${article}, ${perDay} a day`)
}

function membership(rule, shown = includesOf(rule)) {
  const tier = field(rule, 'tier', 'tier', t('等级', 'Tier'))
  const price = field(rule, 'price', 'money', t('售价', 'Price'))
  const length = planLength(rule)
  return joined([
    t(say`付 ${price}，享 ${tier} ${length}`, say`${price} buys the tier ${tier} for ${length}`),
    ...shown.map(includedArticle),
  ])
}

function purchaseDays(of) {
  const least = field(of, 'purchase_days', 'whole', t('消费天数', 'Days with a purchase')),
    days = field(of, 'days', 'whole', t('统计天数', 'Days counted'))
  return t(say`${days} 天内有 ${least} 天消费`, say`buying on ${least} of ${days} days`)
}

function pointsEarned(of) {
  const least = field(of, 'points', 'whole', t('积分', 'Points')),
    days = field(of, 'days', 'whole', t('统计天数', 'Days counted'))
  return 'days' in of
    ? t(say`${days} 天内获得 ${least} 积分`, say`earning ${least} points within ${days} days`)
    : t(say`累计获得 ${least} 积分`, say`earning ${least} points in all`)
}

function bound(of) {
  if ('points' in of) return pointsEarned(of)
  if ('purchase_days' in of) return purchaseDays(of)
  const amount = field(of, 'top_up' in of ? 'top_up' : 'spent', 'money', t('门槛', 'Threshold')),
    days = field(of, 'days', 'whole', t('统计天数', 'Days counted'))
  const verb = 'top_up' in of ? t('充值', 'topping up') : t('消费', 'spending')
  return 'days' in of
    ? t(say`${days} 天内${verb}满 ${amount}`, say`${verb} ${amount} within ${days} days`)
    : t(say`单笔${verb}满 ${amount}`, say`${verb} ${amount} in one order`)
}

const tier = rule => [
  ...(isObject(rule.reach)
    ? t(say`${bound(rule.reach)} 即可获得`, say`Reached by ${bound(rule.reach)}`)
    : [t('只能人工授予或付费购买', 'Assigned manually or bought only')]),
  ...(isObject(rule.keep) ? t(say`；${bound(rule.keep)} 即可保级`, say`; kept by ${bound(rule.keep)}`) : []),
]

/* The optional clauses of a rule's sentence: `{path, title, first, words(field), kind}`. `first` is the value that a
 * clause has when it is added. */
function clauses() {
  const clause = (path, title, first, kind, words = value => say`${title}${t('：', ': ')}${value}`) => ({
    path,
    title,
    first,
    kind,
    words,
  })
  const flag = (path, title, yes, no) => clause(path, title, true, { true: yes, false: no }, value => [value])
  const today = storeNow().slice(0, 10)
  const asks = [
    clause('starts_at', t('开始', 'Starts on'), today, 'moment'),
    clause('ends_at', t('结束', 'Ends on'), today, 'moment'),
    clause('when.weekdays', t('星期', 'Weekdays'), [6, 7], 'weekdays'),
    clause('when.month_days', t('每月', 'Days of the month'), [8], 'monthDays'),
    clause('when.hours', t('时段', 'Hours'), ['18:00', '21:00'], 'hours', value => [value]),
    flag(
      'when.birthday',
      t('生日', 'Birthday'),
      t('限生日当天', 'On the birthday'),
      t('生日当天除外', 'Not on the birthday'),
    ),
    flag(
      'when.first_purchase',
      t('首单', 'First purchase'),
      t('限首次消费', 'First purchase only'),
      t('首次消费之后可用', 'After the first purchase'),
    ),
    clause('stores', t('门店', 'Stores'), [], 'stores'),
    clause('regions', t('区域', 'Regions'), [], 'regions'),
    clause('tiers', t('等级', 'Tiers'), [], 'tiers'),
    clause('account_types', t('卡种', 'Card types'), ['default'], 'cardTypes'),
    clause('tenders', t('支付方式', 'Tenders'), ['stored_value'], 'tenders'),
  ]
  const onSale = asks.filter(ask => ['starts_at', 'ends_at', 'stores', 'regions'].includes(ask.path))
  const covers = [
    clause('sku', t('商品', 'Articles'), [], 'articles'),
    clause('categories', t('分类', 'Categories'), [], 'categories'),
    clause('categories_except', t('排除分类', 'Excluded categories'), [], 'categories'),
  ]
  const bearer = clause('bearer.hq', t('总部承担', 'Funded by HQ'), 50, 'whole', value =>
    t(say`总部承担 ${value} %`, say`HQ funds ${value} %`),
  )
  const issuer = clause('bearer.issuer', t('充值门店承担', 'Funded by the top-up’s store'), 50, 'whole', value =>
    t(say`充值门店承担 ${value} %`, say`The top-up’s store funds ${value} %`),
  )
  const days = (path, title, first = 365) =>
    clause(path, title, first, 'whole', value => t(say`${title} ${value} 天`, say`${title} ${value} days`))
  const minPrice = clause('min_price', t('最低售价', 'Lowest price'), rule => rule.price, 'money')
  const walkIns = flag(
    'walk_ins',
    t('散客', 'Walk-ins'),
    t('散客可用', 'Also for walk-in customers'),
    t('仅限会员', 'Members only'),
  )
  const stacks = flag(
    'stacks',
    t('叠加', 'Combining'),
    t('可与其他优惠叠加', 'Adds to other offers'),
    t('不叠加', 'Does not add to others'),
  )
  return {
    prices: [...covers, ...asks, walkIns, bearer],
    promotions: [
      ...covers,
      ...asks,
      walkIns,
      bearer,
      clause('group', t('分组', 'Group'), 'member', {
        member: t('会员', 'member'),
        store: t('门店', 'store'),
        coupon: t('优惠券', 'coupon'),
      }),
      stacks,
      clause('max_value', t('最多优惠', 'Maximum discount'), 5000, 'money'),
      clause('max_times', t('最多次数', 'Maximum uses'), 1, 'whole'),
      clause('min_qty', t('最少件数', 'Minimum quantity'), 2, 'whole'),
      clause('budget.amount', t('每店预算金额', 'Budget per store'), 100000, 'money'),
      clause('budget.count', t('每店预算单数', 'Budget of orders per store'), 100, 'whole'),
      clause('budget.every', t('预算周期', 'Budget renews'), 'day', {
        day: word('repetition', 'day'),
        month: word('repetition', 'month'),
      }),
      days('issue.days', t('领券后有效', 'An issued coupon lasts'), 30),
      clause('issue.limit', t('发券上限', 'Coupons in all'), 1000, 'whole'),
      clause('issue.per_member', t('每人限领', 'Coupons per member'), 1, 'whole'),
      clause('issue.every', t('限领周期', 'Coupons per member renew'), 'month', {
        day: word('repetition', 'day'),
        month: word('repetition', 'month'),
      }),
      clause('issue.code', t('公开券码', 'Public code'), '', 'text'),
      clause('on', t('计算基础', 'Applies to'), 'shelf', {
        shelf: t('原价，不与会员价同享', 'shelf prices, in place of member prices'),
      }),
      clause('min_on', t('门槛按', 'Threshold based on'), 'paid', {
        selling: t('售价', 'selling prices'),
        paid: t('实付', 'amount paid'),
        shelf: t('原价', 'shelf prices'),
      }),
    ],
    top_ups: [days('expires_days', t('赠送金有效期', 'Bonus valid for')), stacks, ...asks, bearer, issuer],
    points_expiry: [],
    points: [...covers, ...asks],
    points_pay: [...covers, ...asks],
    tiers: [days('days', t('有效期', 'Valid for'))],
    packages: [
      days('valid_days', t('有效期', 'Valid for')),
      minPrice,
      clause('sku', t('商品', 'Article'), '', 'article'),
      ...onSale,
      bearer,
      issuer,
    ],
    memberships: [minPrice, ...onSale],
    account_types: [
      clause('top_up_max', t('单笔充值上限', 'Maximum top-up'), 500000, 'money'),
      clause('balance_max', t('余额上限', 'Maximum balance'), 500000, 'money'),
      clause('anonymous_max', t('不记名卡限额', 'Maximum without a member'), 100000, 'money'),
      clause('code_limit', t('每日免密额度（0 为关闭）', 'Daily limit without PIN (0 is off)'), 20000, 'money'),
      clause('consumption', t('扣款顺序', 'Spent first'), 'bonus_first', {
        pro_rata: t('按比例', 'both in proportion'),
        bonus_first: t('先扣赠送金', 'bonus'),
        principal_first: t('先扣本金', 'principal'),
      }),
      clause('clawback', t('退款时积分不足', 'If a refund’s points are spent'), 'refuse', {
        debt: t('记为欠积分', 'record a points debt'),
        refuse: t('不予退款', 'refuse the refund'),
      }),
      days('principal_days', t('本金有效期', 'Principal valid for'), 1095),
      clause('offline_keep', t('常用门店离线可用额度', 'Kept for offline sales in the usual store'), 100000, 'money'),
      clause('offline_keep_away', t('其他门店离线可用额度', 'Kept for offline sales in other stores'), 0, 'money'),
      days('idle_days', t('闲置卡的离线额度保留', 'Kept for an idle card for'), 180),
    ],
  }
}

/* The sections of a rule file. `kinds` are the rules that the user can add, and `step` creates the step that follows
 * the last one. `sentence(rule, shown)` leaves out the steps and included articles that are not `shown`.
 * A section that `isSingle` is one rule without an id, and one that `isType` has tiers or card types. */
export const sections = () => {
  const all = clauses()
  const newTier = terms => ({ name: t('新等级', 'New tier'), ...terms })
  const from = (type, value, more) => ({ type, ...more, steps: [{ min: 10000, value }] })
  return [
    {
      key: 'promotions',
      title: t('促销', 'Promotions'),
      sentence: promotion,
      step: last => ({ min: last.min * 2 || 10000, value: last.value }),
      kinds: [
        [t('满减', 'Amount off with minimum spend'), from('fixed', 2000)],
        [t('每满减', 'Amount off for every amount spent'), from('fixed', 2000, { repeat: true })],
        [t('满折', 'Percentage off with minimum spend'), from('percentage', 10)],
        [t('打折', 'Percentage off'), { type: 'percentage', value: 10 }],
        [t('第二件半价', 'Second item half price'), { type: 'percentage', value: 50, buy: 1, get: 1 }],
        [t('买二送一', 'Buy two, get one free'), { type: 'percentage', value: 100, buy: 2, get: 1 }],
        [t('任选几件一口价', 'Bundle price'), { type: 'price', value: 2000, buy: 3 }],
        [t('特价限购', 'Special price, limited quantity'), { type: 'price', value: 990, buy: 1, max_times: 2 }],
        [t('优惠券', 'Coupon'), from('fixed', 1000, { group: 'coupon', issue: { days: 30, limit: 1000 } })],
      ],
    },
    {
      key: 'prices',
      title: t('会员价', 'Member prices'),
      sentence: price,
      kinds: [
        [t('会员折扣', 'Percentage off each item'), { type: 'percentage', value: 5 }],
        [t('每件立减', 'Amount off each item'), { type: 'fixed', value: 100 }],
        [t('每件特价', 'Fixed price per item'), { type: 'price', value: 990, sku: [] }],
        [t('价目表', 'Price list'), { list: 'members.csv' }],
      ],
    },
    {
      key: 'top_ups',
      title: t('充值赠送', 'Top-up bonuses'),
      termsTitle: t('充值档位', 'Steps'),
      sentence: topUp,
      step: last => ({ ...last, paid: last.paid * 2 || 10000 }),
      kinds: [
        [t('充值送金额', 'Bonus with minimum top-up'), { steps: [{ paid: 50000, bonus: 5000 }] }],
        [t('每充满就送', 'Bonus for every amount topped up'), { repeat: true, steps: [{ paid: 50000, bonus: 5000 }] }],
        [t('充值送金额和积分', 'Bonus and points'), { steps: [{ paid: 50000, bonus: 5000, points: 100 }] }],
      ],
    },
    {
      key: 'points',
      title: t('积分', 'Points'),
      sentence: points,
      kinds: [
        [t('消费积分', 'Points for spending'), { points: 1, per: 100 }],
        [t('多倍积分', 'Points multiplier'), { multiplier: '2' }],
      ],
    },
    {
      key: 'points_pay',
      title: t('积分抵现', 'Paying with points'),
      isSingle: true,
      sentence: pointsPay,
      kinds: [[t('积分抵现', 'Pay with points'), { points: 100, value: 100, max_percent: 50 }]],
    },
    {
      key: 'points_expiry',
      title: t('积分有效期', 'Validity of points'),
      isSingle: true,
      sentence: pointsExpiry,
      kinds: [[t('积分有效期', 'Validity of points'), { days: 365 }]],
    },
    {
      key: 'tiers',
      title: t('等级（从低到高）', 'Tiers (lowest first)'),
      isType: true,
      sentence: tier,
      kinds: [
        [t('按充值升级', 'Tier by top-ups'), newTier({ reach: { top_up: 100000 } })],
        [t('按消费升级', 'Tier by spending'), newTier({ reach: { spent: 1000000, days: 365 }, days: 365 })],
        [t('按积分升级', 'Tier by points earned'), newTier({ reach: { points: 5000, days: 365 }, days: 365 })],
        [
          t('按消费天数升级', 'Tier by days with a purchase'),
          newTier({ reach: { purchase_days: 12, days: 90 }, days: 365 }),
        ],
        [t('付费或人工授予的等级', 'Tier that is paid for or assigned'), newTier()],
      ],
    },
    {
      key: 'packages',
      title: t('次卡', 'Packages'),
      sentence: packageOf,
      kinds: [
        [t('次卡', 'Package'), { name: t('10 次卡', 'Ten uses'), uses: 10, list: 2400, price: 19900, valid_days: 365 }],
      ],
    },
    {
      key: 'memberships',
      title: t('付费会员', 'Paid memberships'),
      sentence: membership,
      kinds: [
        [t('月卡', 'Monthly plan'), { name: t('月卡', 'One month'), tier: '', months: 1, price: 2500 }],
        [t('年卡', 'Yearly plan'), { name: t('年卡', 'One year'), tier: '', months: 12, price: 25000 }],
        [t('周卡（按天）', 'Plan by days'), { name: t('周卡', 'One week'), tier: '', days: 7, price: 900 }],
      ],
    },
    {
      key: 'account_types',
      title: t('卡种', 'Card types'),
      isType: true,
      sentence: () => [t('储值卡', 'Stored-value card')],
      kinds: [[t('卡种', 'Card type'), { name: t('新卡种', 'New card type') }]],
    },
  ].map(section => ({ clauses: all[section.key], termsTitle: t('内容', 'Terms'), ...section }))
}

export const rulesOf = (file, { key }) => [file?.[key]].flat().filter(isObject)

export function idOf(section, rule) {
  if (section.isSingle) return section.key
  return String(section.isType ? typeId(rule) : rule.id)
}

function promotionKind(rule) {
  if (rule.group === 'coupon') return t('优惠券', 'Coupon')
  if ('get' in rule) return t('买赠', 'Buy X, get Y')
  if (rule.type === 'price') return t('一口价', 'Fixed price')
  if (rule.type === 'percentage') return 'steps' in rule ? t('满折', 'Spend and save') : t('折扣', 'Percentage off')
  if (rule.repeat) return t('每满减', 'Spend and save')
  return 'steps' in rule ? t('满减', 'Spend and save') : t('立减', 'Amount off')
}

const LABELS = {
  promotions: promotionKind,
  prices: rule => ('list' in rule ? t('会员价目表', 'Price list') : t('会员价', 'Member price')),
  top_ups: () => t('充值赠送', 'Top-up bonus'),
  points: rule => ('per' in rule ? t('消费积分', 'Points') : t('多倍积分', 'Extra points')),
  points_pay: () => t('积分抵现', 'Paying with points'),
  points_expiry: () => t('积分有效期', 'Validity of points'),
  tiers: () => t('等级', 'Tier'),
  packages: () => t('次卡', 'Package'),
  memberships: () => t('付费会员', 'Membership'),
  account_types: () => t('卡种', 'Card type'),
}

export const kindOf = (section, rule) => LABELS[section.key](rule)

const DIGITS = '零一二三四五六七八九十'

/* The trade's name for an offer such as "second item half price", or null if it has none. */
function usualPhrase({ type, value, buy, get, steps }) {
  if (type !== 'percentage' || steps || !DIGITS[buy + 1] || !DIGITS[get] || !(buy > 0 && get > 0)) return null
  if (value === 100) return t(`买${DIGITS[buy]}送${DIGITS[get]}`, `Buy ${buy}, get ${get} free`)
  if (value !== 50 || get !== 1) return null
  return t(`第${DIGITS[buy + 1]}件半价`, buy === 1 ? 'Second item half price' : `Buy ${buy}, get 1 at half price`)
}

/* A rule's sentence for those who read it, and do not edit it. */
export const phraseOf = (section, rule, source) =>
  (section.key === 'promotions' && usualPhrase(rule)) || plain(section.sentence(rule), source)

const NAME_MAX = 60 // characters

/* The name that the editor gives a rule until the author types another one. */
export function defaultName(section, rule, source) {
  const kind = rule.group === 'coupon' ? t('优惠券：', 'Coupon: ') : ''
  return [...(kind + phraseOf(section, rule, source))].slice(0, NAME_MAX).join('').trim()
}

/* What pages call a rule. A file may have rules without a name. An id such as `from-150` is a code, so the rule's kind
 * stands in its place. An id with other letters, such as 周年庆, was written as a name. A coupon keeps its id too,
 * because the till sends that. */
export function labelOf(section, rule) {
  const [name, id, kind] = [givenName(rule), idOf(section, rule), kindOf(section, rule)]
  if (name) return section.key === 'account_types' ? cardTypeName(name) : name
  if (/[^ -~]/.test(id)) return id
  return rule.group === 'coupon' ? `${kind} ${id}` : kind
}

/* Returns a function that names a rule of the source by its id. A rule without a name gets its sentence too. */
export function ruleNames(source) {
  const rules = new Map(
    sections()
      .filter(section => !section.isType)
      .flatMap(section => rulesOf(source?.file, section).map(rule => [idOf(section, rule), [section, rule]])),
  )
  return id => {
    const [section, rule] = rules.get(id) ?? []
    if (id === 'manual_off') return t('整单优惠', 'Order discount')
    if (id === 'rounding') return t('抹零', 'Rounding')
    if (!rule) return id
    return givenName(rule) ?? labelOf(section, rule) + t('：', ': ') + phraseOf(section, rule, source)
  }
}

/* 'scheduled', 'running' or 'ended', by the rule's dates and the chain's time. `from` is when its version starts, if
 * that is known. An end without a time includes its whole day. */
export function statusOf(rule, from) {
  const now = storeNow()
  const [starts, ends, version] = [rule.starts_at, rule.ends_at, from].map(time => String(time ?? '').replace(' ', 'T'))
  const end = ends.length === 10 ? ends + 'T24:00' : ends
  if (end && (end <= now || end <= version)) return 'ended'
  return starts > now || version > now ? 'scheduled' : 'running'
}

/* The object that has a clause's key, and that key. */
export function positionOf(rule, { path }) {
  const [outer, inner] = path.split('.')
  return inner ? [rule[outer], inner] : [rule, outer]
}

/* The keys below `value` that no field shows, as "when.moon: "full"". */
function unsaid(value, isSaid, path) {
  if (value === null || typeof value !== 'object') return [`${path}: ${JSON.stringify(value)}`]
  if (Array.isArray(value) && !value.some(isObject)) return [`${path}: ${JSON.stringify(value)}`]
  return Object.keys(value).flatMap(key =>
    isSaid(value, key) ? [] : unsaid(value[key], isSaid, path ? `${path}.${key}` : key),
  )
}

/* {sentence, clauses: [{clause, sentence}], rest: [text]} */
export function describe(section, rule) {
  const sentence = section.sentence(rule)
  const present = section.clauses.flatMap(clause => {
    const [of, key] = positionOf(rule, clause)
    return isObject(of) && key in of
      ? [{ clause, sentence: clause.words(field(of, key, clause.kind, clause.title)) }]
      : []
  })
  const fields = [sentence, ...present.map(part => part.sentence)].flat().filter(isObject)
  const inWords = [
    ...(section.isSingle ? [] : ['id', 'name', 'name_en']),
    'repeat',
    ...(fields.some(f => f.key === 'value') ? ['type'] : []),
  ]
  const isSaid = (of, key) => (of === rule && inWords.includes(key)) || fields.some(f => f.of === of && f.key === key)
  return { sentence, clauses: present, rest: unsaid(rule, isSaid, '') }
}

/* Clauses whose path is among `except` are left out. */
export function inWords(section, rule, source, except = []) {
  const { clauses: present, rest } = describe(section, rule)
  const said = present.filter(part => !except.includes(part.clause.path)).map(part => part.sentence)
  return [phraseOf(section, rule, source), ...said.map(one => plain(one, source)), ...rest].join(' · ')
}

export const freeOffTitle = () => t('整单优惠免授权额度', 'Order discount without approval')

export const localPriceTitle = () => t('临时商品最高售价', 'Highest price of a local article')

export const dayPricesTitle = () => t('门店今日价', "Stores' day prices")

export const cashUnits = () => ({
  1: t('不抹零', 'No rounding'),
  10: t('抹去分', 'Down to ¥0.10'),
  100: t('抹去角和分', 'Down to ¥1'),
})

const asWritten = value => (typeof value === 'string' ? value : JSON.stringify(value))

const boundsInWords = (one, source) =>
  isObject(one)
    ? `${categoriesOf(source).nameOf(one.category)} ${one.min_percent}%–${one.max_percent}%`
    : asWritten(one)

/* Returns `[title, words]`. */
export function counterSetting(key, value, source) {
  if (key === 'local_price_max') return [localPriceTitle(), Number.isInteger(value) ? money(value) : asWritten(value)]
  if (key === 'day_prices')
    return [
      dayPricesTitle(),
      [value]
        .flat()
        .map(one => boundsInWords(one, source))
        .join(t('、', ', ')),
    ]
  if (key === 'cash_unit') return [t('现金抹零', 'Cash rounding'), cashUnits()[value] ?? asWritten(value)]
  if (key === 'free_off') return [freeOffTitle(), Number.isInteger(value) ? money(value) : asWritten(value)]
  if (key === 'scale_codes') return [t('秤码格式', 'Scale labels'), [value].flat().map(asWritten).join(' ')]
  if (key === 'footer') return [t('小票结束语', 'Receipt footer'), asWritten(value)]
  return [key, JSON.stringify(value)]
}

const settingInWords =
  source =>
  ([key, value]) =>
    key === 'catalog' ? t('使用商品目录', 'With a catalog') : counterSetting(key, value, source).join(t('：', ': '))

/* What the file has besides its name and the rules of the sections, as `[label, text]`. */
export function restOf(file, source) {
  const known = sections()
  const isShown = key =>
    key === 'name' || known.some(section => section.key === key && [file[key]].flat().every(isObject))
  return Object.keys(file)
    .filter(key => !isShown(key))
    .map(key =>
      key === 'counter' && isObject(file.counter)
        ? [t('收银端', 'Counter'), Object.entries(file.counter).map(settingInWords(source)).join(' · ')]
        : [key, `${key}: ${JSON.stringify(file[key])}`],
    )
}
