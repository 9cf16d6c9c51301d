// The editor of a rule file. The user edits either sentences with fields or the file's text. Both views modify the same
// file, which is never rebuilt from the sentences. So a rule or key that no sentence covers is preserved.
import {
  ElButton,
  ElMessageBox,
  ElRadioButton,
  ElRadioGroup,
  computed,
  html,
  onMounted,
  ref,
  toRaw,
} from '../libraries.js'
import { decode } from '../csv.js'
import { t } from '../language.js'
import { post } from '../api.js'
import { openForm } from '../parts/form.js'
import { notify } from '../parts/notify.js'
import { go } from '../route.js'
import { user } from '../session.js'
import { Catalog, setCatalog } from '../goods/catalog.js'
import { catalogName, catalogOf, isPriceList, piecesOf } from '../goods/catalog-file.js'
import { Imported, convertCatalog } from '../goods/catalog-sheet.js'
import { Changes } from './changes.js'
import { draft, findRule, fitted, isTooLarge, setText, updateDefaultNames, writeText } from './draft.js'
import { Sentence, field, say } from './fields.js'
import { Overlaps } from './overlaps.js'
import { AllRules, Rule } from './rule-form.js'
import { labelOf, rulesOf, sections, statusOf } from './sentences.js'
import { parse, save } from './source.js'
import { DayTrial, Findings, ReceiptTrial, keepTrying } from './trials.js'

const minuteOf = time => (time ? (time.replace('T', ' ') + ' 00:00').slice(0, 16) : '')

/* Rules that start at `at` call off the versions that wait for a later time. */
export const Overtaken = ({ versions, at }) =>
  versions
    .filter(other => other.state === 'waiting' && minuteOf(other.starts_at) > minuteOf(at))
    .map(
      ({ version, starts_at: startsAt }) =>
        html`<p key=${version} class="note warning">
          ${t(
            `第 ${version} 版原定 ${minuteOf(startsAt)} 生效。这些规则生效更早，该版将被取消；从该版沿用的内容会随之提前生效。`,
            `Version ${version} is scheduled for ${minuteOf(startsAt)}. ` +
              'These rules start earlier, so they cancel it. Anything kept from it also starts earlier.',
          )}
        </p>`,
    )

async function importCatalog(file) {
  const mine = draft.value
  mine.isImporting = true
  const { catalog, ...report } = await convertCatalog(file, catalogOf(mine.source))
  Object.assign(mine, { isImporting: false, imported: report })
  if (!catalog || draft.value !== mine || !mine.file) return
  setCatalog(mine, catalog)
  writeText()
}

function isCatalogFile(name, text) {
  const { file } = draft.value
  const isNamedList = rulesOf(file, { key: 'prices' }).some(rule => rule.list === name)
  return file && (name === catalogName(file) || !(isNamedList || isPriceList(text)))
}

/* A rule file comes first, because it says what its catalog is called. */
async function open({ target }) {
  const isSheet = file => /\.(csv|xlsx?)$/i.test(file.name)
  for (const file of [...target.files].sort((a, b) => isSheet(a) - isSheet(b))) {
    const text = decode(await file.arrayBuffer())
    if (!draft.value) break
    if (!isSheet(file)) setText(fitted(text))
    else if (isCatalogFile(file.name, text)) await importCatalog(file)
    else draft.value.lists[file.name] = text
  }
  target.value = ''
}

/* HQ has the catalog with which the draft began, so only the changed lines are sent. */
const sentLists = computed(() => {
  if (!draft.value) return {}
  const { file, lists, source } = draft.value,
    name = catalogName(file)
  return lists[name] && source.lists[name] ? { ...lists, [name]: piecesOf(lists[name], source.lists[name]) } : lists
})

const bodyOf = ({ text, source }) => ({ file: text, lists: sentLists.value, ...source.from })

const REFUSALS = {
  version: {
    zh: '在您编辑期间，同事或您的另一个页面发布了新版本。请先下载文件或商品目录，放弃草稿，再从最新版本开始编辑。',
    en:
      'A colleague has published a version meanwhile, or you in another tab. Download your file or catalog, ' +
      'discard the draft, and start again from the newest version.',
  },
  at: {
    zh: '请选择未来的生效时间；最多四个版本可以等待生效。',
    en: 'Choose a start in the future. At most four versions can be scheduled.',
  },
}

/* Proposes a draft; `body` is what HQ has tried, and `check` its answer. The new version must directly follow the
 * version that the author began with. Otherwise the author could undo a colleague's change without noticing. */
export async function postRules({ file, newest, at }, body, check, reason) {
  const hasLists = catalogName(file) || rulesOf(file, { key: 'prices' }).some(rule => 'list' in rule)
  const rules = hasLists ? await post('/rule-drafts', body) : { rules: toRaw(file) }
  return post('/rules', {
    ...rules,
    reason,
    version: check.newest_version === newest ? check.next_version : newest + 1,
    at: at.replace(' ', 'T') || undefined,
  })
}

async function propose(check, reason) {
  const answer = await postRules(draft.value, bodyOf(draft.value), check, reason)
  notify(
    answer.id
      ? t('申请已提交，等待审批。', 'Submitted for approval.')
      : t('已发布，正在下发。', 'Published. Rolling out to the stores.'),
  )
  draft.value = null
  go('/offers', answer.id ? { proposal: answer.id } : { version: answer.version })
}

const askToPropose = (check, reason) =>
  openForm({
    title: () => t('提交修改', 'Submit the changes'),
    reason,
    effect: () =>
      user.value.rules_need_approval
        ? t('由另一位审批人批准后才下发到各门店。', 'They roll out to the stores after another user approves them.')
        : t('提交后立即下发到各门店，无须审批。', 'They roll out to the stores immediately. No approval is needed.'),
    submit: ({ reason }) =>
      propose(check, reason).catch(error =>
        Promise.reject(REFUSALS[error.param] ? { message: REFUSALS[error.param] } : error),
      ),
  })

async function discard() {
  const isConfirmed = await ElMessageBox.confirm(
    t('您所做的修改将会丢失。', 'Your changes will be lost.'),
    t('放弃草稿', 'Discard the draft'),
    { confirmButtonText: t('放弃', 'Discard'), cancelButtonText: t('取消', 'Cancel') },
  ).catch(() => false)
  if (isConfirmed) draft.value = null
}

const Head = ({ title, text, submit }) => html`<header class="page-head">
  <h1>${title}</h1>
  <div class="page-actions">
    <label class="file">
      ${t('导入文件…', 'Import files…')}
      <input type="file" multiple accept=".json,.csv,.xlsx,.xls" onChange=${open} />
    </label>
    ${
      text &&
      html`<button type="button" class="link" onClick=${() => save('rules.json', text)}>
        ${t('下载文件', 'Download file')}
      </button>`
    }
    <${ElButton} onClick=${discard}>${{ default: () => t('放弃…', 'Discard…') }}<//>
    <${ElButton} type="primary" disabled=${!submit} onClick=${() => submit?.()}>
      ${{ default: () => t('提交…', 'Submit…') }}
    <//>
  </div>
</header>`

const TooLarge = () => html`<p class="note danger">
  ${t(
    '文件和新的价目表合计超过 1 MB，请用 tribctl rules publish 发布。',
    'The file and its new price lists have more than 1 MB. Publish them with tribctl rules publish.',
  )}
</p>`

/* A draft gets the start of a version that waits, so "End" would otherwise seem to act at once. */
const Later = ({ at }) => html`<p class="note warning">
  ${t(
    `这些修改到 ${minuteOf(at)} 才生效，在此之前现有优惠照常执行。如需立即生效，请清空生效时间。`,
    `These changes start on ${minuteOf(at)}. Until then the present offers run. To start them now, clear that date.`,
  )}
</p>`

const Ending = () =>
  html`<p class="note warning">${t('提交后，这项优惠才会结束。', 'This offer ends only after you submit.')}</p>`

const UnusedList = ({ name, remove }) => html`<p class="note danger">
  ${t(`没有规则使用价目表“${name}”，请核对文件名。`, `No rule uses the price list “${name}”. Check its name. `)}
  <button type="button" class="link" onClick=${remove}>${t('移除此价目表', 'Remove it')}</button>
</p>`

function VersionFields({ of, hasName }) {
  const [name, starts] = [t('版本名称', 'Name of the version'), t('生效时间', 'Starts')]
  const startLabel = t('本次修改的生效时间（不填为立即）', 'These changes start (empty for now)')
  const clause = sentence => html`<span class="clause"><${Sentence} of=${sentence} /></span>`
  return html`<p class="clauses">
    ${hasName && clause(say`${name} ${field(of.file, 'name', 'text', name)}`)}
    ${clause(say`${startLabel} ${field(of, 'at', 'moment', starts)}`)}
  </p>`
}

const Views = ({ isText, hasForm, choose }) => html`<${ElRadioGroup}
  size="small"
  aria-label=${t('编辑方式', 'Edit as')}
  modelValue=${isText ? 'file' : 'form'}
  onChange=${choose}
>
  ${{
    default: () => html`
      <${ElRadioButton} value="form" disabled=${!hasForm} label=${t('表单', 'Form')} />
      <${ElRadioButton} value="file" label=${t('文件', 'File')} />
    `,
  }}
<//>`

/* With `section`, a key of the file, it shows only the `rule` with that id. With `isCatalog`, it shows the articles. */
export const Editor = {
  props: ['section', 'rule', 'isCatalog'],
  setup(props) {
    const mine = draft.value
    const view = ref('form')
    const form = ref(null)
    const chooseView = to => (view.value = to)
    const rules = () => bodyOf(mine)
    const check = keepTrying(rules)
    const parsed = computed(() => parse(mine.text)) // a copy that Vue does not watch, for all that only reads
    const edited = computed(() => ({ file: parsed.value, lists: { ...mine.source.lists, ...mine.lists } }))
    onMounted(() => props.section && form.value.querySelector('.sentence input')?.select())

    /* The text is regenerated only after a change in a field, so text that the user typed keeps its layout. This
     * runs after each event of the fields, because watching thousands of rules would make typing slow. */
    function rewrite() {
      if (!mine.file || JSON.stringify(toRaw(mine.file)) === JSON.stringify(parsed.value)) return
      updateDefaultNames(mine.file, parsed.value)
      writeText()
    }

    function typeText({ target }) {
      view.value = 'file'
      setText(target.value)
    }

    /* The one rule that the page shows, as `{section, rule}`. */
    function focused() {
      const section = sections().find(one => one.key === props.section)
      const rule = section && findRule(mine.file, section, props.rule)
      return rule && { section, rule }
    }

    function fields(one) {
      if (props.isCatalog) return html`<${Catalog} draft=${mine} />`
      if (!one) return html`<${AllRules} file=${mine.file} source=${edited.value} />`
      return html`<ul>
        <${Rule} file=${mine.file} source=${edited.value} section=${one.section} rule=${one.rule} />
      </ul>`
    }

    return () => {
      const { file, text, lists, before } = mine
      const unused = Object.keys(lists).filter(
        name =>
          name !== catalogName(parsed.value) &&
          !rulesOf(parsed.value, { key: 'prices' }).some(rule => rule.list === name),
      )
      const isBusy = check.isBusy || Boolean(mine.isImporting)
      const isSound = !isBusy && check.answer && !check.answer.mistake && unused.length === 0
      const isText = view.value === 'file' || !file
      const one = focused()
      const published = one && findRule(before?.file, one.section, props.rule)
      const isEnding = published && statusOf(published) !== 'ended' && statusOf(one.rule) === 'ended'
      const isWhole = !one && !props.isCatalog
      const reason = props.isCatalog ? t('修改商品', 'Changes of articles') : one && labelOf(one.section, one.rule)
      const isOutdated = check.answer && check.answer.newest_version !== mine.newest
      const textLabel = t('规则文件', 'Rule file')
      const findings = html`<${Findings} of=${check} file=${isText ? null : parsed.value} />`
      return html`<section class="page editor">
        <${Head}
          title=${props.isCatalog ? t('编辑商品', 'Edit articles') : t('编辑优惠', 'Edit offers')}
          text=${isWhole && text}
          submit=${isSound && (() => askToPropose(check.answer, reason))}
        />
        ${mine.imported && html`<${Imported} of=${mine.imported} />`}
        <div class="stack findings" aria-live="polite" aria-busy=${isBusy}>
          ${isTooLarge(rules()) ? html`<${TooLarge} />` : findings}
          ${unused.map(name => html`<${UnusedList} key=${name} name=${name} remove=${() => delete lists[name]} />`)}
          ${isEnding && html`<${Ending} />`}
          ${mine.at && html`<${Later} at=${mine.at} />`}
          <${Overtaken} versions=${mine.versions} at=${mine.at} />
          ${isOutdated && html`<p class="note warning">${t(REFUSALS.version.zh, REFUSALS.version.en)}</p>`}
        </div>
        <div class=${props.isCatalog ? 'stack' : 'columns'}>
          <section class="card" ref=${form} onInput=${rewrite} onChange=${rewrite} onClick=${rewrite}>
            <div class="section-head">
              <${VersionFields} of=${mine} hasName=${isWhole && Boolean(file)} />
              ${one && html`<a class="unbroken" href="#/offers?edit=1">${t('全部规则', 'All rules')}</a>`}
              ${isWhole && html`<${Views} isText=${isText} hasForm=${Boolean(file)} choose=${chooseView} />`}
            </div>
            ${
              isText
                ? html`<textarea aria-label=${textLabel} spellcheck="false" value=${text} onInput=${typeText} />`
                : fields(one)
            }
          </section>
          <div class="stack">
            ${
              file &&
              html`<${Changes} title=${t('修改内容', 'Changes')} onlyChanges ...${{ source: edited.value, before }} />`
            }
            ${
              !props.isCatalog && [
                html`<${Overlaps} check=${check} source=${edited.value} only=${one && props.rule} />`,
                html`<${ReceiptTrial} rules=${rules} source=${edited.value} />`,
                html`<${DayTrial} rules=${rules} source=${edited.value} />`,
              ]
            }
          </div>
        </div>
      </section>`
    }
  },
}
