// The Stages screen: the members by stage, and how well the risk has predicted.
import { html, ref } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load } from '../api.js'
import { percent } from '../format.js'
import { Choice } from '../finance/inputs.js'
import { DataTable } from '../parts/data-table.js'
import { withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { go } from '../route.js'
import { may } from '../session.js'
import { MINOR, column, section } from '../parts/crm.js'

const stageColumns = () => [
  column(t('阶段', 'Stage'), 'text', row => word('stage', row.stage)),
  column(t('含义', 'Meaning'), 'text', row => word('stage_rule', row.stage), MINOR),
  column(t('会员数', 'Members'), 'count', row => row.member_count, { total: true }),
  column(t('大客户', 'Big spenders'), 'count', row => row.big_count, { total: true }),
  column(t('沉睡', 'Dormant'), 'count', row => row.dormant_count, { total: true }),
]

const predictionColumns = () => [
  column(t('十分位', 'Decile'), 'text', row => row.decile),
  column(t('会员数', 'Members'), 'count', row => row.member_count),
  column(t('预测', 'Predicted'), 'count', row => row.predicted, { show: row => percent(row.predicted) }),
  column(t('实际', 'Happened'), 'count', row => row.happened, { show: row => percent(row.happened) }),
]

const Predictions = {
  setup() {
    const state = load('/crm/predictions', { isCostly: true })
    const chosen = ref(null)

    function content({ items }) {
      const days = [...new Set(items.map(row => row.predicted_on))]
      const day = chosen.value ?? items.find(row => row.happened !== null)?.predicted_on ?? days[0]
      return [
        html`<p class="hint">
          ${t(
            '每月按流失风险把会员等分为十组，对比此后 90 天内未到店的比例。实际值在 97 天后得出，两列应当接近。',
            'Each month, members are sorted by risk into ten equal groups. The columns show the share with no visit ' +
              'in the next 90 days, and should be close. What happened is known after 97 days.',
          )}
        </p>`,
        day &&
          html`<div class="entries">
            <${Choice}
              label=${t('预测日期', 'Predicted on')}
              options=${days.map(one => [one, one])}
              value=${day}
              choose=${one => (chosen.value = one)}
            />
          </div>`,
        html`<${DataTable}
          id=${row => row.decile}
          rows=${items.filter(row => row.predicted_on === day)}
          columns=${predictionColumns()}
          empty=${t(
            '暂无预测。有 500 位消费会员和 180 天的数据后开始预测。',
            'No predictions yet. They begin with 500 buyers and 180 days of sales.',
          )}
        />`,
      ]
    }

    return () =>
      section(
        t('流失预测与实际', 'Predictions and what happened'),
        [],
        html`<${Part} of=${state}>${{ default: content }}<//>`,
      )
  },
}

const listStage = ({ stage }) => go('/cards', { conditions: JSON.stringify({ stage: [stage] }) })

const Overview = ({ items, is_loading: isLoading }) => [
  isLoading &&
    html`<p class="note warning">
      ${t('正在读取账目，以下人数可能不完整。', 'The books are still being read, so counts may be too low.')}
    </p>`,
  items &&
    section(
      t('各阶段人数', 'Members by stage'),
      [],
      html`<${DataTable}
        id=${row => row.stage}
        rows=${items}
        columns=${stageColumns()}
        open=${may('rules') || may('cards') ? listStage : null}
      />`,
    ),
  may('rules') && html`<${Predictions} />`,
]

export const Stages = {
  setup() {
    const state = load(options => withNames(may('stores') ? get('/crm/stages', options) : {}, options), {
      isCostly: true,
    })

    return () => html`<${Page} title=${t('会员阶段', 'Stages')} of=${state}>${{ default: Overview }}<//>`
  },
}
