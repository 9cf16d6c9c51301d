// The editor of many rules or articles at once. It edits a copy of the file, which is never rebuilt from the sentences.
// So a rule or key that no sentence covers is preserved. Only the editor of a whole file also shows its text, and
// submits all of it. The others submit their changes.
import { ElButton, ElRadioButton, ElRadioGroup, html, ref, toRaw } from '../libraries.js'
import { decode } from '../csv.js'
import { t } from '../language.js'
import { post } from '../api.js'
import { openForm } from '../parts/form.js'
import { confirmDiscard } from '../parts/leaving.js'
import { notify, notifyError } from '../parts/notify.js'
import { Catalog, setCatalog } from '../goods/catalog.js'
import { catalogName, catalogOf, isPriceList } from '../goods/catalog-file.js'
import { Imported, convertCatalog } from '../goods/catalog-sheet.js'
import { AllRules } from './all-rules.js'
import { askToChange, changesBetween, whenRulesApply } from './change-list.js'
import { Changes } from './changes.js'
import { draft, fitted, isEdited, isTooLarge, setText, writeText } from './draft.js'
import { useDraft } from './editing.js'
import { Sentence, field, say } from './fields.js'
import { Overlaps } from './overlaps.js'
import { rulesOf } from './sentences.js'
import { save } from './source.js'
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
async function postRules({ file, newest, at }, body, check, reason) {
  const hasLists = catalogName(file) || rulesOf(file, { key: 'prices' }).some(rule => 'list' in rule)
  const rules = hasLists ? await post('/rule-drafts', body) : { rules: toRaw(file) }
  return post('/rules', {
    ...rules,
    reason,
    version: check.newest_version === newest ? check.next_version : newest + 1,
    at: at.replace(' ', 'T') || undefined,
  })
}

async function propose({ mine, body, close }, check, reason) {
  const answer = await postRules(mine, body(), check, reason)
  notify(
    answer.id
      ? t('申请已提交，等待审批。', 'Submitted for approval.')
      : t('已发布，正在下发。', 'Published. Rolling out to the stores.'),
  )
  close('/offers', answer.id ? { proposal: answer.id } : { version: answer.version })
}

const askToPropose = (editing, check) =>
  openForm({
    title: () => t('提交修改', 'Submit the changes'),
    effect: whenRulesApply,
    submit: ({ reason }) =>
      propose(editing, check, reason).catch(error =>
        Promise.reject(REFUSALS[error.param] ? { message: REFUSALS[error.param] } : error),
      ),
  })

const Head = ({ title, mayImport, text, leave, submit }) => html`<header class="page-head">
  <h1>${title}</h1>
  <div class="page-actions">
    ${
      mayImport &&
      html`<label class="file">
        ${t('导入文件…', 'Import files…')}
        <input type="file" multiple accept=".json,.csv,.xlsx,.xls" onChange=${open} />
      </label>`
    }
    ${
      text &&
      html`<button type="button" class="link" onClick=${() => save('rules.json', text)}>
        ${t('下载文件', 'Download file')}
      </button>`
    }
    <${ElButton} onClick=${leave}>${{ default: () => t('放弃…', 'Discard…') }}<//>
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

/* A file's draft gets the start of a version that waits. */
const Later = ({ at }) => html`<p class="note warning">
  ${t(
    `这些修改到 ${minuteOf(at)} 才生效，在此之前现有优惠照常执行。如需立即生效，请清空生效时间。`,
    `These changes start on ${minuteOf(at)}. Until then the present offers run. To start them now, clear that date.`,
  )}
</p>`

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

/* With `isCatalog`, it shows the articles. Otherwise `open` is as for AllRules. */
export const Editor = {
  props: ['open', 'isCatalog'],
  setup(props) {
    const editing = useDraft()
    const { mine, edited, body: rules, rewrite, close } = editing
    const view = ref('form')
    const chooseView = to => (view.value = to)
    const check = keepTrying(rules)
    const listPath = props.isCatalog ? '/articles' : '/offers'

    async function leave() {
      if (!isEdited(mine) || (await confirmDiscard())) close(listPath)
    }

    function submit() {
      if (mine.isFile) return askToPropose(editing, check.answer)
      const changes = changesBetween(mine.before, edited.value)
      const reason = props.isCatalog ? t('修改商品', 'Changes of articles') : t('修改优惠', 'Changes of offers')
      askToChange({ changes, source: edited.value, reason, done: () => close(listPath) }).catch(notifyError)
    }

    function typeText({ target }) {
      view.value = 'file'
      setText(target.value)
    }

    const fields = () =>
      props.isCatalog
        ? html`<${Catalog} draft=${mine} />`
        : html`<${AllRules} file=${mine.file} source=${edited.value} open=${props.open} />`

    return () => {
      const { file, text, lists, before } = mine
      const unused = Object.keys(lists).filter(
        name =>
          name !== catalogName(edited.value.file) &&
          !rulesOf(edited.value.file, { key: 'prices' }).some(rule => rule.list === name),
      )
      const isBusy = check.isBusy || Boolean(mine.isImporting)
      const isSound = !isBusy && check.answer && !check.answer.mistake && unused.length === 0
      const isText = view.value === 'file' || !file
      const isWhole = Boolean(mine.isFile)
      const isOutdated = isWhole && check.answer && check.answer.newest_version !== mine.newest
      const textLabel = t('规则文件', 'Rule file')
      const findings = html`<${Findings} of=${check} file=${isText ? null : edited.value.file} />`
      return html`<section class="page editor">
        <${Head}
          title=${props.isCatalog ? t('批量编辑商品', 'Edit articles as a table') : t('编辑优惠', 'Edit offers')}
          mayImport=${isWhole}
          text=${isWhole && text}
          leave=${leave}
          submit=${isSound && submit}
        />
        ${
          mine.imported &&
          html`<${Imported}
          of=${mine.imported}
          effect=${t('提交后替换商品目录。', 'It replaces the catalog once you submit.')}
        />`
        }
        <div class="stack findings" aria-live="polite" aria-busy=${isBusy}>
          ${isTooLarge(rules()) ? html`<${TooLarge} />` : findings}
          ${unused.map(name => html`<${UnusedList} key=${name} name=${name} remove=${() => delete lists[name]} />`)}
          ${mine.at && html`<${Later} at=${mine.at} />`}
          ${isWhole && html`<${Overtaken} versions=${mine.versions} at=${mine.at} />`}
          ${isOutdated && html`<p class="note warning">${t(REFUSALS.version.zh, REFUSALS.version.en)}</p>`}
        </div>
        <div class=${props.isCatalog ? 'stack' : 'columns'}>
          <section class="card" onInput=${rewrite} onChange=${rewrite} onKeyup=${rewrite} onClick=${rewrite}>
            ${
              isWhole &&
              html`<div class="section-head">
                <${VersionFields} of=${mine} hasName=${Boolean(file)} />
                <${Views} isText=${isText} hasForm=${Boolean(file)} choose=${chooseView} />
              </div>`
            }
            ${
              isText
                ? html`<textarea aria-label=${textLabel} spellcheck="false" value=${text} onInput=${typeText} />`
                : fields()
            }
          </section>
          <div class="stack">
            ${
              file &&
              html`<${Changes} title=${t('修改内容', 'Changes')} onlyChanges ...${{ source: edited.value, before }} />`
            }
            ${
              !props.isCatalog && [
                html`<${Overlaps} check=${check} source=${edited.value} />`,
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
