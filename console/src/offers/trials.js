// Tries rules on a sample receipt, and on one day's booked receipts. The server prices both with the same engine that
// the stores use.
import { ElButton, html, onUnmounted, reactive, ref, watch } from '../libraries.js'
import { said, t, word } from '../language.js'
import { post } from '../api.js'
import { count, local, money, signed } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { Metric, storeColumn } from '../parts/marks.js'
import { allRegions, allStores, hasMoreStores, regionName, storeLabel } from '../parts/names.js'
import { errorInWords } from '../parts/reasons.js'
import { PAUSE_MS } from '../parts/store-pages.js'
import { catalogIndex, catalogOf } from '../goods/catalog-file.js'
import { Remove, Sentence, field, say, scaled } from './fields.js'
import { findingInWords, mistakeInWords, receiptMistakeInWords } from './mistakes.js'
import { cardTypesOf, tiersOf } from './names.js'
import { ruleNames } from './sentences.js'

const DAY_MS = 86_400_000

function whyNot(why, lacks) {
  if (why === 'below_min') return t(`还差 ${money(lacks)}`, `${money(lacks)} short`)
  return why === 'below_qty' ? t(`还差 ${lacks} 件`, `items short: ${lacks}`) : word('not_applied', why)
}

const WHYS_MAX = 12
const REMARKS_OPEN = 3

const Trouble = ({ text }) => html`<p class="note danger" role="alert">${text}</p>`

/* Sends a trial whenever `body()` returns something new. Returns `{answer, error, isBusy, ask}`. The answer to an
 * outdated body is dropped. */
export function keepTrying(body) {
  const state = reactive({ answer: null, error: null, isBusy: true, ask })
  let timer,
    newest = 0,
    underWay

  /* Waits for the previous request's answer first. A large file takes the server seconds, and the server runs only a
   * few trials at a time. */
  async function ask() {
    const mine = ++newest
    await underWay
    if (mine !== newest) return
    underWay = post('/rule-trials', body()).then(
      answer => ({ answer, error: null }),
      error => ({ answer: null, error }),
    )
    const result = await underWay
    if (mine === newest) Object.assign(state, result, { isBusy: false })
  }

  watch(
    () => JSON.stringify(body()),
    () => {
      newest++
      state.isBusy = true
      clearTimeout(timer)
      timer = setTimeout(ask, PAUSE_MS)
    },
  )
  onUnmounted(() => {
    newest++
    clearTimeout(timer)
  })
  ask()
  return state
}

/* Problems come first. Only a few are open, or fifty would push the rules out of sight. */
function Remarks({ findings, file }) {
  const notes = [...findings]
    .sort((a, b) => b.is_problem - a.is_problem)
    .map(
      finding =>
        html`<p class=${['note', finding.is_problem && 'warning']}>
          ${findingInWords(file, finding.position, finding.text)}
        </p>`,
    )
  const rest = notes.splice(REMARKS_OPEN)
  return [
    ...notes,
    rest.length > 0 &&
      html`<details>
        <summary>${t(`另有 ${rest.length} 条提示`, `More notes: ${rest.length}`)}</summary>
        <div class="stack">${rest}</div>
      </details>`,
  ]
}

/* With `file`, a finding names its rule and field as the sentences show them. */
export const Findings = ({ of: { answer, error, ask }, file }) => [
  error &&
    html`<p class="note danger" role="alert">
      ${errorInWords(error)} <button type="button" class="link" onClick=${ask}>${t('重试', 'Retry')}</button>
    </p>`,
  answer?.mistake && html`<${Trouble} text=${mistakeInWords(file, answer.mistake)} />`,
  answer?.findings?.length > 0 && html`<${Remarks} findings=${answer.findings} file=${file} />`,
]

const articlesIn = source => catalogIndex(catalogOf(source)).articles

/* What the catalog says of one piece. */
function termsOf(source, sku) {
  const row = articlesIn(source).get(sku)
  if (!row) return { option: false }
  const option = Boolean((row('option_for') + row('option_group')).trim())
  const amount = scaled(row('price_yuan').trim(), 2) || (option ? 0 : 12000)
  return { category: row('category').trim(), pieces: 1, amount, option }
}

/* The first line is an article that the rule `covered` names, if it names any. */
function newLine(source, n, covered) {
  const all = [...articlesIn(source)]
  const inCategory = all.find(([, row]) => [covered?.categories].flat().includes(row('category').trim()))
  const sku = covered?.sku?.[0] ?? (inCategory ?? all[n - 1])?.[0] ?? `A${n}`
  return { sku, category: '', pieces: 1, amount: 12000, ...termsOf(source, sku) }
}

const isGiven = ([, value]) => value !== '' && value?.length !== 0

function receiptOf({ lines, tenders, ...rest }) {
  const given = object => Object.fromEntries(Object.entries(object).filter(isGiven))
  return given({
    ...rest,
    at: rest.at.replace(' ', 'T'),
    tenders: tenders.map(type => ({ type })),
    lines: lines.map(({ pieces, ...line }) => given({ ...line, qty: Math.round(Number(pieces) * 1000) || 0 })),
  })
}

function Quote({ quote, source }) {
  const nameOf = ruleNames(source)
  const off = new Map()
  for (const { rule, amount } of quote.lines.flatMap(line => line.discounts))
    off.set(rule, (off.get(rule) ?? 0) + amount)
  const idle = quote.not_applied
  return html`<div class="quote">
    <dl class="metrics small">
      <${Metric} title=${t('应付', 'To pay')} value=${money(quote.payable)} />
      <${Metric} title=${t('使用积分', 'Points used')} value=${count(quote.points_used)} />
      <${Metric} title=${t('获得积分', 'Points earned')} value=${count(quote.points_earned)} />
    </dl>
    <dl class="facts">
      ${[...off].map(([rule, amount]) => html`<dt title=${rule}>${nameOf(rule)}</dt><dd><b>${money(-amount)}</b></dd>`)}
      ${idle
        .slice(0, WHYS_MAX)
        .map(({ rule, why, lacks }) => html`<dt title=${rule}>${nameOf(rule)}</dt><dd>${whyNot(why, lacks)}</dd>`)}
    </dl>
    ${
      idle.length > WHYS_MAX &&
      html`<p class="hint">
        ${t(`另有 ${idle.length - WHYS_MAX} 条规则不适用。`, `Other rules that do not apply: ${idle.length - WHYS_MAX}.`)}
      </p>`
    }
  </div>`
}

/* Those of a receipt's fields in which the server can find a mistake. */
const labels = () => ({
  sku: t('商品', 'Article'),
  category: t('分类', 'Category'),
  qty: t('数量', 'Quantity'),
  amount: t('小计', 'Subtotal'),
  tier: t('会员等级', 'Tier'),
  account_type: t('卡种', 'Card type'),
  coupons: t('优惠券', 'Coupons'),
  use_points: t('抵扣积分', 'Points to use'),
  at: t('时间', 'Time'),
  store: t('门店', 'Store'),
  region: t('区域', 'Region'),
  tenders: t('支付方式', 'Tenders'),
})

/* The choices of a field that may also stay empty. */
const anyOf = (values, nameOf = String) => ({
  '': t('不指定', 'none'),
  ...Object.fromEntries(values.map(value => [value, nameOf(value)])),
})

function receiptResult(answer, source) {
  if (answer?.quote) return html`<${Quote} quote=${answer.quote} source=${source} />`
  if (answer?.findings) return html`<${Trouble} text=${receiptMistakeInWords(labels(), answer.mistake)} />`
  return answer && html`<p class="nothing">${t('请先改正规则中的错误。', 'Fix the mistake in the rules first.')}</p>`
}

/* `rules` is a function that gives the body of a trial, and `source` is what that body has. */
export const ReceiptTrial = {
  props: ['rules', 'source', 'covered'],
  setup(props) {
    const receipt = reactive({
      at: local(new Date().toISOString()),
      store: '',
      region: '',
      tier: '',
      account_type: 'default',
      use_points: 0,
      coupons: [],
      tenders: [],
      lines: [newLine(props.source, 1, props.covered)],
    })
    const trial = keepTrying(() => ({ ...props.rules(), receipt: receiptOf(receipt) }))
    const labelled = (of, key, kind, label = labels()[key], usual) =>
      html`<span class="clause">
        <${Sentence} of=${say`${label} ${field(of, key, kind, label, usual)}`} source=${props.source} />
      </span>`
    watch(
      () => String([props.covered?.sku, props.covered?.categories]),
      () => receipt.lines.length === 1 && (receipt.lines = [newLine(props.source, 1, props.covered)]),
    )
    watch(
      () => receipt.lines.map(line => Number(line.pieces)),
      (pieces, before) =>
        receipt.lines.forEach((line, i) => {
          const { amount } = termsOf(props.source, line.sku)
          if (amount && pieces[i] > 0 && pieces[i] !== before[i]) line.amount = Math.round(amount * pieces[i])
        }),
    )
    watch(
      () => receipt.lines.map(line => line.sku),
      (skus, before) =>
        receipt.lines
          .filter((_, i) => skus.length === before.length && skus[i] !== before[i])
          .forEach(line => Object.assign(line, termsOf(props.source, line.sku))),
    )

    return () => {
      const yesNo = { true: t('是', 'yes'), false: t('否', 'no') }
      const [tiers, types] = [tiersOf(props.source), cardTypesOf(props.source)]
      const cardTypes = Object.fromEntries(types.ids().map(id => [id, types.nameOf(id)]))
      const hasCatalog = articlesIn(props.source).size > 0
      const addLine = () => receipt.lines.push(newLine(props.source, receipt.lines.length + 1))
      return html`<section class="card receipt">
        <h2>${t('订单试算', 'Test an order')}</h2>
        ${receipt.lines.map(
          (line, i) => html`<p key=${i} class="clauses">
            ${labelled(line, 'sku', hasCatalog ? 'article' : 'text')}
            ${!hasCatalog && labelled(line, 'category', 'text')}
            ${labelled(line, 'pieces', 'text', labels().qty)}
            ${labelled(line, 'amount', 'money')}
            ${
              receipt.lines.length > 1 &&
              html`<${Remove} what=${line.sku} remove=${() => receipt.lines.splice(i, 1)} />`
            }
          </p>`,
        )}
        <button type="button" class="link" onClick=${addLine}>${t('+ 添加商品', '+ Add an article')}</button>
        <details>
          <summary>${t('顾客、时间和门店', 'Customer, time and store')}</summary>
          <p class="clauses">
            ${labelled(receipt, 'walk_in', yesNo, t('散客', 'Walk-in customer'), false)}
            ${labelled(receipt, 'tier', anyOf(tiers.ids(), tiers.nameOf))}
            ${labelled(receipt, 'account_type', cardTypes)}
            ${labelled(receipt, 'coupons', 'coupons')}
            ${labelled(receipt, 'use_points', 'whole')}
            ${labelled(receipt, 'birthday', yesNo, t('当天生日', 'Birthday'), false)}
            ${labelled(receipt, 'first_purchase', yesNo, t('首次消费', 'First purchase'), false)}
            ${labelled(receipt, 'at', 'moment')}
            ${labelled(receipt, 'store', hasMoreStores() ? 'text' : anyOf(allStores(), storeLabel))}
            ${labelled(receipt, 'region', anyOf(allRegions(), regionName))}
            ${labelled(receipt, 'tenders', 'tenders')}
          </p>
        </details>
        <div aria-live="polite" aria-busy=${trial.isBusy}>
          ${trial.error && html`<${Findings} of=${trial} />`}
          ${receiptResult(trial.answer, props.source)}
        </div>
      </section>`
    }
  },
}

const ruleColumn = nameOf => ({
  title: t('规则', 'Rule'),
  kind: 'text',
  value: row => nameOf(row.rule),
  show: row => html`<span class="rule-name" title=${row.rule}>${nameOf(row.rule)}</span>`,
})

const costColumns = first => [
  first,
  { title: t('实际成本', 'Actual cost'), kind: 'money', total: true, value: row => row.cost_was },
  { title: t('预计成本', 'Estimated cost'), kind: 'money', total: true, value: row => row.cost },
]

const Costs = ({ costs, source, isUndated }) =>
  costs.receipts + costs.left_out === 0
    ? html`<p class="nothing">${t('当天没有订单。', 'No orders on that day.')}</p>`
    : html`<div>
        <dl class="metrics small">
          <${Metric} title=${t('小票', 'Receipts')} value=${count(costs.receipts)} />
          <${Metric} title=${t('预计成本', 'Estimated cost')} value=${money(costs.cost)} />
          <${Metric} title=${t('较实际增减', 'Difference')} value=${signed(costs.cost - costs.cost_was)} />
        </dl>
        <${DataTable}
          id=${row => row.rule}
          rows=${costs.by_rule}
          file="costs-by-rule"
          empty=${t('没有规则给出优惠。', 'No rule gives a discount or bonus.')}
          columns=${costColumns(ruleColumn(ruleNames(source)))}
        />
        <details>
          <summary>${t('按门店', 'By store')}</summary>
          <${DataTable}
            id=${row => row.store}
            rows=${costs.by_store}
            file="costs-by-store"
            columns=${costColumns(storeColumn(row => row.store))}
          />
        </details>
        ${
          costs.left_out > 0 &&
          html`<p class="note warning">
            ${t(
              `有 ${costs.left_out} 张小票未计入：按此规则，其优惠或积分超出上限。`,
              `Receipts left out, since these rules give them too many discounts or points: ${costs.left_out}.`,
            )}
          </p>`
        }
        <p class="hint">
          ${
            isUndated
              ? t(
                  '不看这项优惠的起止日期，其他条件照常。新等级和新优惠券在这里不产生成本。',
                  'This ignores only the offer’s dates. A new tier or coupon costs nothing here.',
                )
              : t(
                  '每张小票沿用原来的时间、等级和优惠券，所以以后才开始的规则、新等级和新优惠券在这里不产生成本。',
                  'Each receipt keeps its time, tier and coupons. ' +
                    'So a rule that begins later, a new tier and a new coupon cost nothing here.',
                )
          }
          ${
            costs.priced_by_till > 0 &&
            t(
              `有 ${costs.priced_by_till} 张小票由收银机自行计价，不参与促销。`,
              ` No promotion applies to receipts that the till priced itself: ${costs.priced_by_till}.`,
            )
          }
          ${costs.ignores_budgets && t('试算不考虑活动预算。', ' Budgets are ignored.')}
          ${
            costs.asks_customer &&
            t('生日和首单规则的实际成本可能更高。', ' Rules for birthdays and first purchases may cost more.')
          }
        </p>
      </div>`

/* It reads a whole day, so it waits for a click. Its figures go as soon as the rules or the day change. */
export const DayTrial = {
  props: ['rules', 'source', 'isUndated'],
  setup(props) {
    const chosen = reactive({ day: local(new Date(Date.now() - DAY_MS).toISOString()).slice(0, 10) })
    const result = ref(null),
      isBusy = ref(false)
    const body = () => ({ ...props.rules(), day: chosen.day })

    async function run() {
      const asked = JSON.stringify(body())
      isBusy.value = true
      result.value = { asked, ...(await post('/rule-trials', body()).catch(error => ({ mistake: error.message }))) }
      isBusy.value = false
    }

    return () => {
      const { costs, mistake } = result.value?.asked === JSON.stringify(body()) ? result.value : {}
      return html`<section class="card costs">
        <h2>${t('成本测算', 'Cost estimate')}</h2>
        <p class="clauses">
          <span class="clause">
            <${Sentence}
              of=${say`${t('营业日', 'Business day')} ${field(chosen, 'day', 'day', t('营业日', 'Business day'))}`}
            />
          </span>
          <${ElButton} loading=${isBusy.value} onClick=${run}>
            ${{ default: () => t('测算', 'Estimate') }}
          <//>
        </p>
        ${mistake && html`<${Trouble} text=${said(mistake)} />`}
        ${costs && html`<${Costs} costs=${costs} source=${props.source} isUndated=${props.isUndated} />`}
      </section>`
    }
  },
}
