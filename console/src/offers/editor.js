// The editor of a rule file. The user edits either sentences with fields or the file's text. Both views modify the same
// file, which is never rebuilt from the sentences. So a rule or key that no sentence covers is preserved.
import {
  ElButton,
  ElMessageBox,
  ElRadioButton,
  ElRadioGroup,
  computed,
  html,
  reactive,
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
import { Catalog, setCatalog } from './catalog.js'
import { catalogName, isCatalog, piecesOf } from './catalog-file.js'
import { Changes, RuleStatus } from './changes.js'
import { Add, Remove, Sentence, field, say } from './fields.js'
import { describe, idOf, isObject, positionOf, restOf, rulesOf, sections } from './sentences.js'
import { parse, save, write } from './source.js'
import { DayTrial, Findings, ReceiptTrial, keepTrying } from './trials.js'

const SHOWN_MAX = 30 // rules of a section; the others are found by their ids
const BODY_MAX_BYTES = 2 ** 20 - 4096 // the server's limit, minus space for a receipt

/* The draft is kept while the user visits other screens. `newest` is the version that was newest when the draft was
 * begun, and `lists` are new price lists. */
export const draft = ref(null)

const isTooLarge = body => new Blob([JSON.stringify(body)]).size > BODY_MAX_BYTES

/* A file that is too large for the server may fit without its indentation. */
const fitted = text => (isTooLarge(text) && parse(text) ? write(parse(text)) : text)

/* If the newest version has a future start time, the draft gets the same time. Otherwise publishing a small change
 * would start all of that version's rules at once. */
export function beginDraft(source, versions, before) {
  const at = versions[0]?.state === 'waiting' ? versions[0].starts_at.replace('T', ' ') : ''
  draft.value = {
    text: fitted(source.text),
    file: parse(source.text),
    lists: {},
    at,
    source,
    versions,
    newest: versions[0]?.version ?? 0,
    before,
  }
  go('/offers', { edit: 1 })
}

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

addEventListener('beforeunload', event => draft.value && event.preventDefault())

function setText(text) {
  Object.assign(draft.value, { text, file: parse(text) })
}

function addRule(file, section, model) {
  const rule = structuredClone(model)
  if (section.isSingle) return Object.assign(file, { [section.key]: rule })
  const taken = new Set(sections().flatMap(other => rulesOf(file, other).map(one => idOf(other, one))))
  const stem = section.key.replace(/s$/, '').replace('_', '-')
  let n = 1
  while (taken.has(`${stem}-${n}`)) n++
  file[section.key] = [...[toRaw(file)[section.key] ?? []].flat(), { [section.id]: `${stem}-${n}`, ...rule }]
}

function removeRule(file, { key, isSingle }, rule) {
  const others = [toRaw(file)[key]].flat().filter(other => other !== toRaw(rule))
  if (isSingle || others.length === 0) delete file[key]
  else file[key] = others
}

function addClause(rule, { path, first }) {
  const [outer, inner] = path.split('.')
  rule[outer] = inner ? { ...rule[outer], [inner]: first } : first
}

function removeClause(rule, clause) {
  const [of, key] = positionOf(rule, clause)
  delete of[key]
  if (of !== rule && Object.keys(of).length === 0) delete rule[clause.path.split('.')[0]]
}

const Rule = ({ file, section, rule }) => {
  const { sentence, clauses, rest } = describe(section, rule)
  const steps = section.step && Array.isArray(rule.steps) && isObject(rule.steps.at(-1)) ? rule.steps : []
  const choices = [
    steps.length > 0 && { title: t('增加一档', 'Add a step'), add: () => steps.push(section.step(steps.at(-1))) },
    ...section.clauses
      .filter(clause => !clauses.some(part => part.clause === clause))
      .map(clause => ({ title: clause.title, add: () => addClause(rule, clause) })),
  ].filter(Boolean)
  const idLabel = t('编号', 'ID')
  return html`<li class="edited" data-rule=${idOf(section, rule)}>
    <p class="sentence">
      <${Sentence} of=${sentence} />
      ${steps.length > 1 && html`<${Remove} what=${t('最后一档', 'the last step')} remove=${() => steps.pop()} />`}
    </p>
    <button
      type="button"
      class="link"
      aria-label=${t(`删除 ${idOf(section, rule)}`, `Remove ${idOf(section, rule)}`)}
      onClick=${() => removeRule(file, section, rule)}
    >
      ${t('删除', 'Remove')}
    </button>
    <p class="clauses">
      <${RuleStatus} section=${section} rule=${rule} term=${{ from: draft.value?.at }} />
      ${
        section.id &&
        html`<span class="clause">
          <${Sentence} of=${say`${idLabel} ${field(rule, section.id, section.idKind ?? 'text', idLabel)}`} />
        </span>`
      }
      ${clauses.map(
        part =>
          html`<span class="clause" key=${part.clause.path}>
            <${Sentence} of=${part.sentence} file=${file} />
            <${Remove} what=${part.clause.title} remove=${() => removeClause(rule, part.clause)} />
          </span>`,
      )}
      ${rest.map(
        text =>
          html`<code
            key=${text}
            title=${t('原样保留，可在“文件”中修改', 'Kept unchanged. Edit it under “File”.')}
          >
            ${text}
          </code>`,
      )}
      ${choices.length > 0 && html`<${Add} title=${t('条件', 'Condition')} choices=${choices} />`}
    </p>
  </li>`
}

const Sentences = {
  props: ['file'],
  setup(props) {
    const search = reactive({ id: '' })
    return () => {
      const { file } = props
      const isLarge = sections().some(section => rulesOf(file, section).length > SHOWN_MAX)
      return html`<div>
        ${
          isLarge &&
          html`<p class="clauses">
            <span class="clause">
              <${Sentence}
                of=${say`${t('按编号查找', 'Find by ID')} ${field(search, 'id', 'text', t('按编号查找', 'Find by ID'))}`}
              />
            </span>
          </p>`
        }
        ${sections().map(section => {
          const all = rulesOf(file, section)
          const shown = all.filter(rule => !isLarge || idOf(section, rule).includes(search.id)).slice(-SHOWN_MAX)
          return html`<div key=${section.key} data-section=${section.key}>
            <div class="section-head">
              <h3>${section.title}</h3>
              ${
                !(section.isSingle && all.length > 0) &&
                html`<${Add}
                  title=${t('添加', 'Add')}
                  choices=${section.kinds.map(([title, model]) => ({
                    title,
                    add: () => {
                      search.id = ''
                      addRule(file, section, model)
                    },
                  }))}
                />`
              }
            </div>
            ${
              shown.length < all.length &&
              html`<p class="hint">
                ${t(`共 ${all.length} 条，显示 ${shown.length} 条。`, `${shown.length} of ${all.length} are shown.`)}
              </p>`
            }
            <ul>
              ${shown.map(
                rule => html`<${Rule} key=${all.indexOf(rule)} file=${file} section=${section} rule=${rule} />`,
              )}
            </ul>
          </div>`
        })}
        ${restOf(file).map(([, text]) => html`<p key=${text} class="clauses"><code>${text}</code></p>`)}
      </div>`
    }
  },
}

/* A rule file comes first, because it says what its catalog is called. */
async function open({ target }) {
  const isCsv = file => /\.csv$/i.test(file.name)
  for (const file of [...target.files].sort((a, b) => isCsv(a) - isCsv(b))) {
    const text = decode(await file.arrayBuffer())
    const isPriceList = rulesOf(draft.value.file, { key: 'prices' }).some(rule => rule.list === file.name)
    if (!isCsv(file)) {
      setText(fitted(text))
    } else if (draft.value.file && !isPriceList && isCatalog(text)) {
      setCatalog(draft.value, text)
      draft.value.text = write(toRaw(draft.value.file))
    } else {
      draft.value.lists[file.name] = text
    }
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
    zh: '在您编辑期间，同事发布了新版本。请下载文件，再从最新版本开始编辑。',
    en: 'A colleague has published a version meanwhile. Download your file, and start again from the newest version.',
  },
  at: {
    zh: '请选择未来的生效时间；最多四个版本可以等待生效。',
    en: 'Choose a start in the future. At most four versions can be scheduled.',
  },
}

/* The new version must directly follow the version that the author began with. Otherwise the author could undo a
 * colleague's change without noticing. */
async function propose(check, reason) {
  const { file, newest, at } = draft.value
  const hasLists = catalogName(file) || rulesOf(file, { key: 'prices' }).some(rule => 'list' in rule)
  const rules = hasLists ? await post('/rule-drafts', bodyOf(draft.value)) : { rules: toRaw(file) }
  const answer = await post('/rules', {
    ...rules,
    reason,
    version: check.newest_version === newest ? check.next_version : newest + 1,
    at: at.replace(' ', 'T') || undefined,
  })
  notify(
    answer.id
      ? t('申请已提交，等待审批。', 'Submitted for approval.')
      : t('已发布，正在下发。', 'Published. Rolling out to the stores.'),
  )
  draft.value = null
  go('/offers', answer.id ? { proposal: answer.id } : { version: answer.version })
}

const askToPropose = check =>
  openForm({
    title: () => t('提交新规则', 'Submit new rules'),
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

export const Editor = {
  setup() {
    const mine = draft.value
    const view = ref('form')
    const rules = () => bodyOf(mine)
    const check = keepTrying(rules)
    const parsed = computed(() => parse(mine.text)) // a copy that Vue does not watch, for all that only reads

    /* The text is regenerated only after a change in a field, so text that the user typed keeps its layout. This
     * runs after each event of the fields, because watching thousands of rules would make typing slow. */
    function rewrite() {
      const file = toRaw(mine.file)
      if (file && JSON.stringify(file) !== JSON.stringify(parsed.value)) mine.text = write(file)
    }

    return () => {
      const { file, text, lists, source, before } = mine
      const unused = Object.keys(lists).filter(
        name =>
          name !== catalogName(parsed.value) &&
          !rulesOf(parsed.value, { key: 'prices' }).some(rule => rule.list === name),
      )
      const isSound = !check.isBusy && check.answer && !check.answer.mistake && unused.length === 0
      const isText = view.value === 'file' || !file
      const showsCatalog = !isText && view.value === 'catalog'
      const form = showsCatalog ? html`<${Catalog} draft=${mine} />` : html`<${Sentences} file=${file} />`
      const startLabel = t('生效时间（不填为立即）', 'Starts (empty for now)')
      return html`<section class="page editor">
        <header class="page-head">
          <h1>${t('编辑规则', 'Edit rules')}</h1>
          <div class="page-actions">
            <label class="file">
              ${t('导入文件…', 'Import files…')}
              <input type="file" multiple accept=".json,.csv" onChange=${open} />
            </label>
            <button type="button" class="link" onClick=${() => save('rules.json', text)}>
              ${t('下载文件', 'Download file')}
            </button>
            <${ElButton} onClick=${discard}>${{ default: () => t('放弃…', 'Discard…') }}<//>
            <${ElButton} type="primary" disabled=${!isSound} onClick=${() => askToPropose(check.answer)}>
              ${{ default: () => t('提交…', 'Submit…') }}
            <//>
          </div>
        </header>
        <div class="stack findings" aria-live="polite" aria-busy=${check.isBusy}>
          ${
            isTooLarge(rules())
              ? html`<p class="note danger">
                  ${t(
                    '文件和新的价目表合计超过 1 MB，请用 tribctl rules publish 发布。',
                    'The file and its new price lists have more than 1 MB. Publish them with tribctl rules publish.',
                  )}
                </p>`
              : html`<${Findings} of=${check} file=${isText ? null : parsed.value} />`
          }
          ${unused.map(
            name => html`<p key=${name} class="note danger">
              ${t(
                `没有规则使用价目表“${name}”，请核对文件名。`,
                `No rule uses the price list “${name}”. Check its name. `,
              )}
              <button type="button" class="link" onClick=${() => delete lists[name]}>
                ${t('移除此价目表', 'Remove it')}
              </button>
            </p>`,
          )}
          <${Overtaken} versions=${mine.versions} at=${mine.at} />
          ${
            check.answer &&
            check.answer.newest_version !== mine.newest &&
            html`<p class="note warning">${t(REFUSALS.version.zh, REFUSALS.version.en)}</p>`
          }
        </div>
        <div class=${showsCatalog ? 'stack' : 'columns'}>
          <section class="card" onInput=${rewrite} onChange=${rewrite} onClick=${rewrite}>
            <div class="section-head">
              <p class="clauses">
                ${
                  file &&
                  html`<span class="clause">
                    <${Sentence} of=${say`${t('名称', 'Name')} ${field(file, 'name', 'text', t('名称', 'Name'))}`} />
                  </span>`
                }
                <span class="clause">
                  <${Sentence}
                    of=${say`${startLabel} ${field(mine, 'at', 'moment', t('生效时间', 'Starts'))}`}
                  />
                </span>
              </p>
              <${ElRadioGroup}
                size="small"
                aria-label=${t('编辑方式', 'Edit as')}
                modelValue=${isText ? 'file' : view.value}
                onChange=${value => {
                  view.value = value
                }}
              >
                ${{
                  default: () => html`
                    <${ElRadioButton} value="form" disabled=${!file} label=${t('表单', 'Form')} />
                    <${ElRadioButton} value="catalog" disabled=${!file} label=${t('商品目录', 'Catalog')} />
                    <${ElRadioButton} value="file" label=${t('文件', 'File')} />
                  `,
                }}
              <//>
            </div>
            ${
              isText
                ? html`<textarea
                    aria-label=${t('规则文件', 'Rule file')}
                    spellcheck="false"
                    value=${text}
                    onInput=${({ target }) => {
                      view.value = 'file'
                      setText(target.value)
                    }}
                  ></textarea>`
                : form
            }
          </section>
          <div class="stack">
            ${
              file &&
              html`<${Changes}
                title=${t('修改内容', 'Changes')}
                onlyChanges=${true}
                source=${{ file: parsed.value, lists: { ...source.lists, ...lists } }}
                before=${before}
              />`
            }
            <${ReceiptTrial} rules=${rules} file=${parsed.value} />
            <${DayTrial} rules=${rules} file=${parsed.value} />
          </div>
        </div>
      </section>`
    }
  },
}
