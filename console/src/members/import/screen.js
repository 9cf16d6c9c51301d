// The Import screen: the user uploads an old system's export of cards, checks the plan, and then runs it.
import { ElButton, html, shallowReactive } from '../../libraries.js'
import { language, t } from '../../language.js'
import { load, post } from '../../api.js'
import { count, money } from '../../format.js'
import { ActionError, FileField, encodeUpload, useAction } from '../../finance/inputs.js'
import { sourceReader } from '../../offers/source.js'
import { readRules } from '../../offers/versions.js'
import { DataTable } from '../../parts/data-table.js'
import { openForm } from '../../parts/form.js'
import { storeName } from '../../parts/names.js'
import { notify } from '../../parts/notify.js'
import { Page } from '../../parts/page.js'
import { unfinishedProposals } from '../../parts/permits.js'
import { Proposals } from '../../parts/proposal.js'
import { StorePicker } from '../../parts/store-picker.js'
import { user } from '../../session.js'
import { MappingForm, isUndecided } from './mapping.js'
import { askPermit, makePlan, runPlan } from './plan.js'

const FIRST_ROWS = 20

const figure = (title, kind, key, minor) => ({ title, kind, value: row => row[key], total: true, minor })

const storeColumns = () => [
  { title: t('门店', 'Store'), kind: 'text', value: row => storeName(row.store) },
  figure(t('卡数', 'Cards'), 'count', 'rows', true),
  figure(t('待导入', 'To import'), 'count', 'new'),
  figure(t('此前已导入', 'Imported before'), 'count', 'before', true),
  figure(t('本金', 'Principal'), 'money', 'principal'),
  figure(t('赠送金', 'Bonus'), 'money', 'bonus'),
  figure(t('积分', 'Points'), 'count', 'points', true),
]

function Remarks({ title, rows }) {
  const place = ({ line, column }) =>
    t(`第 ${line} 行`, `Line ${line}`) + (column ? t(` ${column} 列`, `, column ${column}`) : '')
  const columns = [
    { title: t('位置', 'Where'), kind: 'text', value: place },
    { title, kind: 'text', value: row => row.problem ?? row.warning },
  ]
  const numbered = rows.map((row, id) => ({ ...row, id }))
  return (
    rows.length > 0 &&
    html`<${DataTable} id=${row => row.id} rows=${numbered} columns=${columns} firstRows=${FIRST_ROWS} isPartial />`
  )
}

const warningsOf = (file, plan) => [
  ...plan.changed.map(line => ({
    line,
    warning: t(
      '这张卡导入后又在旧系统中发生了变化，不会再次导入。请核实后调整余额',
      'the card has changed in the old system since its import, and is skipped. Check it, and adjust its balance',
    ),
  })),
  ...file.warnings,
  ...file.duplicates.map(({ line, same_phone_as: other }) => ({
    line,
    warning: t(
      `手机号与第 ${other} 行相同，仍作为两个账户导入`,
      `line ${other} has the same phone. They stay two accounts`,
    ),
  })),
]

function summary({ bounds: { cards, amount, points, blocked }, firstPins }) {
  return [
    t(
      `将导入 ${count(cards)} 张卡，余额合计 ${money(amount)}，积分 ${count(points)}。`,
      `Cards to import: ${count(cards)}, with ${money(amount)} and ${count(points)} points.`,
    ),
    blocked > 0 && t(`导入后停用 ${count(blocked)} 张。`, ` Blocked: ${count(blocked)}.`),
    firstPins > 0 &&
      t(`${count(firstPins)} 位会员须首次设置密码。`, ` Members who need a first PIN: ${count(firstPins)}.`),
  ]
    .filter(Boolean)
    .join('')
}

function obstacleOf(file, plan) {
  if (plan.problems.length > 0)
    return t(
      `有 ${count(plan.problems.length)} 处问题，全部解决后才能导入。合计中不含这些行。`,
      `Problems: ${count(plan.problems.length)}. Nothing is imported until they are solved. The sums lack these rows.`,
    )
  return (
    isUndecided(file.mapping) &&
    t('请先在上方选择余额是否已含赠送金。', 'First say whether the balance includes the bonus.')
  )
}

/* What the user must check in the file. It counts for the first reading, in which HQ has proposed the mapping. */
const doubtsOf = file =>
  [
    file.is_ambiguous &&
      (() => t('有的列是推测的，请核对上方各列的含义。', 'Some columns are guessed. Check which is what. ')),
    file.null_count > 0 &&
      (() =>
        t(
          `有 ${count(file.null_count)} 个金额写的是 null 之类的文字，按 0 计算。`,
          `Amounts that have a word such as “null” count as 0: ${count(file.null_count)}. `,
        )),
  ].filter(Boolean)

const Doubts = ({ work }) => html`<p class="note warning">
  ${work.doubts.map(words => words())}
  <label>
    <input type="checkbox" checked=${work.isChecked} onChange=${({ target }) => (work.isChecked = target.checked)} />
    ${t('我已核对', 'I have checked that')}
  </label>
</p>`

function Plan({ work, start }) {
  const { file, plan } = work
  const isConfirmed = work.doubts.length === 0 || work.isChecked
  const obstacle = obstacleOf(file, plan)
  const mayStart = !obstacle && plan.due.length > 0
  const button = html`<p><${ElButton} type="primary" onClick=${start}>${t('开始导入', 'Start the import')}<//></p>`
  return html`<section class="card stack wrapping import-plan">
    <h2>${t('导入计划', 'The plan')}</h2>
    ${obstacle && html`<p class="note danger" role="alert">${obstacle}</p>`}
    <${Remarks} title=${t('问题', 'Problem')} rows=${plan.problems} />
    ${file.notes.map(note => html`<p class="note warning">${note}</p>`)}
    ${
      plan.stores.length > 0 &&
      html`<${DataTable} id=${row => row.store} rows=${plan.stores} columns=${storeColumns()} />`
    }
    <${Remarks} title=${t('提醒', 'Warning')} rows=${warningsOf(file, plan)} />
    ${!obstacle && html`<p>${mayStart ? summary(plan) : t('没有需要导入的卡。', 'No card is left to import.')}</p>`}
    ${mayStart && work.doubts.length > 0 && html`<${Doubts} work=${work} />`}
    ${mayStart && isConfirmed && button}
  </section>`
}

const effectOf = plan =>
  summary(plan) +
  t(
    '请先与旧系统核对合计，并在旧系统中冻结这些卡。',
    ' First compare the sums with the old system, and freeze the cards there.',
  ) +
  (user.value.rules_need_approval
    ? t(
        '第一次提交只是申请；批准后，请在一天内用同一文件再次提交。',
        ' The first submission only asks for approval. Then submit the same file again within a day.',
      )
    : '')

/* The state of the work. `upload` is the encoded file, and `file` what HQ has read in it. `plan` always fits `file`. */
function useImport(reload) {
  const work = shallowReactive({ name: null, upload: null, file: null, plan: null, store: '', share: 0, done: null })
  const action = useAction()
  const report = share => {
    work.share = share
  }

  async function check(mapping) {
    Object.assign(work, { plan: null, share: 0 })
    const body = { file: work.upload, mapping: mapping && JSON.stringify(mapping), language: language.value }
    work.file = await post('/import-files', body)
    if (!mapping) Object.assign(work, { doubts: doubtsOf(work.file), isChecked: false })
    work.plan = await makePlan(work.file, work.store || undefined, report)
  }

  const open = chosen =>
    action.run(async () => {
      Object.assign(work, { name: chosen.name, file: null, plan: null, done: null })
      work.upload = await encodeUpload(chosen)
      await check()
    })

  const change = keys => work.file && action.run(() => check({ ...work.file.mapping, ...keys }))

  /* After a failure the plan is outdated too, so the user must have it made again. */
  async function run(plan, reason) {
    Object.assign(work, { plan: null, share: 0 })
    work.done = await runPlan(plan, reason, report).finally(reload)
    await check(work.file.mapping)
  }

  function start() {
    const { plan } = work
    openForm({
      title: () => t('开始导入', 'Start the import'),
      effect: () => effectOf(plan),
      async submit({ reason }) {
        if (await askPermit(plan, reason).finally(reload))
          notify(t('申请已提交，等待审批。', 'Submitted for approval.'))
        else action.run(() => run(plan, reason))
      },
    })
  }

  return { work, action, open, change, start }
}

function Upload({ of: { work, action, open, change } }) {
  const scope = t('导入哪些门店的余额', 'Whose balances to import')
  function chooseStore(code) {
    if (action.isBusy) return
    work.store = code
    change({})
  }
  return html`<fieldset class="card stack import-upload" disabled=${action.isBusy}>
    <div class="entries">
      <${FileField} label=${t('旧系统导出的文件', 'The old system’s export')} name=${work.name} choose=${open} />
      <label class="entry">
        <span>${scope}</span>
        <${StorePicker}
          label=${scope}
          value=${work.store}
          others=${[['', t('全部门店', 'All stores')]]}
          choose=${chooseStore}
        />
      </label>
      ${work.file && html`<${ElButton} onClick=${() => change({})}>${t('重新检查', 'Check again')}<//>`}
    </div>
    <p class="hint">
      ${t(
        '每张卡一行的 CSV 或 XLSX 文件，不要用 Excel 另存。上传后先显示导入计划，不做任何更改。导入中断后可重新上传，不会重复导入。',
        'CSV or XLSX with a row for each card; do not save it with Excel. An upload only shows the plan. ' +
          'If an import is interrupted, upload the file again: no card is imported twice.',
      )}
    </p>
    ${
      action.isBusy &&
      html`<div class="progress" aria-busy="true"><span style=${{ width: `${5 + 90 * work.share}%` }}></span></div>`
    }
    <${ActionError} of=${action} />
    ${
      work.done !== null &&
      html`<p class="note good" role="status">
        ${t(`已导入 ${count(work.done)} 张卡。`, `Cards imported: ${count(work.done)}.`)}
      </p>`
    }
  </fieldset>`
}

export const Import = {
  setup() {
    const sources = sourceReader()
    const state = load(async options => {
      const [{ newest }, proposals] = await Promise.all([
        readRules(sources, options),
        unfinishedProposals(['import'], options),
      ])
      return { rules: newest?.file, proposals }
    })
    const all = useImport(state.reload)
    const { work, action, change, start } = all

    return () =>
      html`<${Page} title=${t('导入旧会员', 'Import members')} of=${state}>
        ${{
          default: ({ rules, proposals }) => html`
            <${Proposals} items=${proposals} reload=${state.reload} />
            <${Upload} of=${all} />
            ${
              work.file &&
              html`<${MappingForm}
                mapping=${work.file.mapping}
                headings=${work.file.headings}
                ...${{ rules, change, isBusy: action.isBusy }}
              />`
            }
            ${work.plan && html`<${Plan} work=${work} start=${start} />`}
          `,
        }}
      <//>`
  },
}
