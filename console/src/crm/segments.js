// The Segments screen: the members by stage, the editor of conditions, the saved segments, and how well the risk has
// predicted.
import { html, ref } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load } from '../api.js'
import { percent } from '../format.js'
import { Choice } from '../finance/inputs.js'
import { DataTable } from '../parts/data-table.js'
import { ExportButton } from '../parts/export-button.js'
import { withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { actionsColumn } from '../parts/row-actions.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { Conditions, conditionsInWords, draftOf, useCount } from './conditions.js'
import { MINOR, change, column, mayPlan, openCrmForm, section } from './parts.js'

const stageColumns = () => [
  column(t('阶段', 'Stage'), 'text', row => word('stage', row.stage)),
  column(t('含义', 'Meaning'), 'text', row => word('stage_rule', row.stage), MINOR),
  column(t('会员数', 'Members'), 'count', row => row.member_count, { total: true }),
  column(t('大客户', 'Big spenders'), 'count', row => row.big_count, { total: true }),
  column(t('沉睡', 'Dormant'), 'count', row => row.dormant_count, { total: true }),
]

const save = (conditions, old, reload) =>
  openCrmForm({
    title: () => t('保存分群', 'Save the segment'),
    effect: () => conditionsInWords(conditions),
    fields: [
      { name: 'name', label: () => t('名称', 'Name'), value: old?.name, isVerbatim: true, isRequired: true },
      {
        name: 'id',
        label: () => t('编号', 'ID'),
        hint: () =>
          t(
            '最多 32 个英文字母、数字、- 或 _。编号相同的分群会被替换。',
            'Up to 32 letters, digits, - or _. A segment with the same ID is replaced.',
          ),
        value: old?.id,
        isRequired: true,
      },
    ],
    submit: ({ id, name }) => change('/crm/segments', { id, name, conditions }, reload),
  })

const remove = ({ id, name }, reload) =>
  openCrmForm({
    title: () => t(`删除分群“${name}”`, `Remove the segment “${name}”`),
    effect: () => t('会员和营销活动不受影响。', 'No member and no campaign changes.'),
    submit: () => change(`/crm/segments/${encodeURIComponent(id)}/remove`, {}, reload),
  })

const Editor = {
  props: ['saved', 'stage', 'reload'],
  setup(props) {
    const draft = draftOf(props.saved?.conditions ?? (props.stage && { stage: [props.stage] }))
    const counted = useCount(draft)

    return () => {
      const { conditions } = counted
      const path = '/crm/segments/export?conditions=' + encodeURIComponent(JSON.stringify(conditions))
      return section(
        props.saved?.name ?? t('筛选会员', 'Select members'),
        [
          mayPlan() &&
            conditions && [t('保存分群', 'Save the segment'), () => save(conditions, props.saved, props.reload)],
        ],
        [
          html`<${Conditions} draft=${draft} counted=${counted} />`,
          may('cards') &&
            conditions &&
            html`<p>
              <${ExportButton} path=${path} file="segment" />${' '}
              <small>${t('文件不含姓名、卡号和联系方式。', 'The file has no names, card numbers or contacts.')}</small>
            </p>`,
        ],
      )
    }
  },
}

const savedColumns = reload => [
  column(t('名称', 'Name'), 'text', row => row.name, {
    show: row => html`<span class="free-text">
      <a href=${'#/segments?segment=' + row.id}>${row.name}</a>
      <small>${conditionsInWords(row.conditions)}</small>
    </span>`,
  }),
  column(t('会员数', 'Members'), 'count', row => row.member_count),
  ...(mayPlan()
    ? [
        actionsColumn(
          row => row.name,
          row => [[t('删除', 'Remove'), () => remove(row, reload)]],
        ),
      ]
    : []),
]

const Saved = {
  setup() {
    const state = load('/crm/segments', { isCostly: true })
    function content({ items }) {
      const { segment, stage } = route.query
      const saved = items.find(row => row.id === segment)
      return html`<div class="columns">
        <${Editor} key=${segment ?? stage ?? ''} saved=${saved} stage=${stage} reload=${state.reload} />
        ${section(
          t('已保存的分群', 'Saved segments'),
          [],
          html`<${DataTable}
            id=${row => row.id}
            rows=${items}
            columns=${savedColumns(state.reload)}
            empty=${t('暂无分群。设好条件后即可保存。', 'No segments yet. Set some conditions, and save them.')}
          />`,
        )}
      </div>`
    }

    return () => html`<${Part} of=${state}>${{ default: content }}<//>`
  },
}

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

const Overview = ({ items, is_loading: isLoading }) => [
  isLoading &&
    html`<p class="note warning">
      ${t('正在读取账目，以下人数可能不完整。', 'The books are still being read, so counts may be too low.')}
    </p>`,
  items &&
    section(
      t('会员阶段', 'Stages'),
      [],
      html`<${DataTable}
        id=${row => row.stage}
        rows=${items}
        columns=${stageColumns()}
        open=${may('rules') ? ({ stage }) => go('/segments', { stage }) : null}
      />`,
    ),
  may('rules') && html`<${Saved} />`,
  may('rules') && html`<${Predictions} />`,
]

export const Segments = {
  setup() {
    const state = load(options => withNames(may('stores') ? get('/crm/stages', options) : {}, options), {
      isCostly: true,
    })

    return () => html`<${Page} title=${t('会员分群', 'Segments')} of=${state}>${{ default: Overview }}<//>`
  },
}
