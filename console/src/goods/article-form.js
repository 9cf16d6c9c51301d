// The form of one article. Its picture and description are saved at once, and its other fields are proposed as changes.
import { ElButton, computed, html, onMounted, reactive, ref, watch } from '../libraries.js'
import { t } from '../language.js'
import { post } from '../api.js'
import { askToChange } from '../offers/change-list.js'
import { changeInWords } from '../offers/change-words.js'
import { showHistory } from '../offers/history.js'
import { askBeforeLeaving } from '../parts/leaving.js'
import { notify, notifyWarning } from '../parts/notify.js'
import { errorInWords } from '../parts/reasons.js'
import { may, user } from '../session.js'
import { RARE, articleDraft, articleRows, checkArticle, countUnnumbered } from './article-draft.js'
import { More, NextPrice, Online, Options, StoreTerms } from './article-parts.js'
import { categoryName } from './catalog-file.js'
import { Picture, details, pictureOf, readDetails, readPicture, saveDetails, urlOf } from './details.js'
import { Amount, Link, Mistake, Text, showMistake } from './fields.js'
import { groupsIn } from './option-group.js'
import { catalogChanges, catalogIn, isOption, nameOf, readText } from './rows.js'

const SUMMARY_MAX = 3 // changes

/* Has HQ reserve `count` numbers. Returns a function that gives the next one as an SKU. */
export async function skuSource(count) {
  let next = count > 0 && Number((await post('/article-numbers', { count })).sku)
  return () => String(next++)
}

/* The ids of the categories that have an article which is no option. */
export const soldCategories = ({ articles }) => [
  ...new Set([...articles.values()].filter(one => one.cells.category && !isOption(one)).map(one => one.cells.category)),
]

export const submitLabel = () =>
  user.value.rules_need_approval ? t('提交审批', 'Submit for approval') : t('保存', 'Save')

function PictureField({ view, url, name }) {
  async function choose({ target }) {
    const [file] = target.files
    delete view.mistakes.picture
    if (file)
      await readPicture(file).then(
        picture => (view.picture = picture),
        error => (view.mistakes.picture = errorInWords(error)),
      )
    target.value = ''
  }
  const label = url ? t('更换图片', 'Change picture') : t('添加图片', 'Add a picture')
  return html`<div class="picture-field">
    <label class="file">
      <${Picture} url=${url} name=${name} />
      ${label}
      <input type="file" accept="image/*" aria-label=${label} onChange=${choose} />
    </label>
    ${
      url &&
      html`<${Link}
      text=${t('移除', 'Remove')}
      label=${t('移除图片', 'Remove the picture')}
      act=${() => (view.picture = { small: '' })}
    />`
    }
  </div>`
}

function When({ draft }) {
  const now = user.value.rules_need_approval ? t('批准后立即生效', 'Starts once approved') : t('立即生效', 'Starts now')
  const label = t('调价日期', 'Day of the new price')
  return html`<span class="when">
    <select
      class="choose"
      aria-label=${t('生效时间', 'Start')}
      onChange=${({ target }) => (draft.from = target.value ? '' : null)}
    >
      <option value="" selected=${draft.from === null}>${now}</option>
      <option value="later" selected=${draft.from !== null}>${t('指定日期调价', 'New price from a day')}</option>
    </select>
    ${
      draft.from !== null &&
      html`<${Text}
      of=${draft}
      name="from"
      label=${label}
      isBare=${true}
      more=${{ type: 'date' }}
    />`
    }
  </span>`
}

function Summary({ changes, source }) {
  const words = changes.slice(0, SUMMARY_MAX).map(change => changeInWords(change, source))
  const effect = user.value.rules_need_approval ? t('，批准后生效。', '. It needs approval.') : t('。', '.')
  const more = changes.length > SUMMARY_MAX ? '…' : ''
  return html`<p class="note warning summary">${words.join(t('；', '; ')) + more + effect}</p>`
}

/* HQ names a cell by its line and its heading. Returns whether the refusal belongs to a field. */
function blameField(draft, error) {
  const [, heading, sentence] = /, line \d+, column \d+ \((\w+)\): (.*)/.exec(error.detail ?? '') ?? []
  if (!heading || typeof draft[heading] !== 'string') return false
  draft.mistakes[heading] = t(error.detail_zh.replace(/^.*?）：/, ''), sentence)
  return true
}

function unfoldMistakes(draft, view) {
  const has = part => Object.keys(part.mistakes).length > 0
  const wrong = {
    more: RARE.some(key => draft.mistakes[key]),
    stores: draft.mistakes.stores || draft.storeRows.some(has),
    options: draft.newGroups.some(group => [group, ...group.options].some(has)),
  }
  view.open = [...new Set([...view.open, ...Object.keys(wrong).filter(name => wrong[name])])]
  showMistake()
}

const withoutMistakes = draft => JSON.stringify(draft, (key, value) => (key === 'mistakes' ? undefined : value))

/* It keeps the `source` that it was opened with, so that its changes have the values that the user has seen. Without
 * `sku`, the article is new, and begins with the fields of `given`. done() follows a change, and cancel() closes it. */
export const ArticleForm = {
  props: ['source', 'sku', 'given', 'done', 'cancel'],
  setup({ source, sku, given, done, cancel }) {
    const catalog = catalogIn(source)
    const [article, groups, categories] = [catalog.articles.get(sku), groupsIn(catalog), soldCategories(catalog)]
    const draft = reactive({ ...articleDraft(catalog, article), ...given })
    const view = reactive({
      open: [],
      picture: null,
      description: '',
      error: null,
      isBusy: false,
      isDone: false,
      mistakes: {},
    })
    const first = withoutMistakes(draft)
    const root = ref(null)
    const savedDescription = () => details.get(sku)?.description ?? ''
    const changesWith = newSku =>
      catalogChanges(source, article?.rows ?? [], articleRows(draft, catalog, article, newSku))
    const summary = computed(() => (article ? changesWith() : []))
    const isTwin = computed(() => catalog.rows.some(row => row.cells.name === draft.name && row.name.sku !== sku))
    const newDetails = () => ({
      ...view.picture,
      ...(readText(view.description) !== savedDescription() && { description: readText(view.description) }),
    })
    const hasNewDetails = () => Object.keys(newDetails()).length > 0

    watch(savedDescription, (now, before = '') => view.description === before && (view.description = now), {
      immediate: true,
    })
    askBeforeLeaving(() => !view.isDone && (withoutMistakes(draft) !== first || hasNewDetails()))
    onMounted(() => {
      root.value.scrollIntoView({ block: 'nearest' })
      root.value.querySelector(article ? 'h2' : '.text-field input').focus()
      if (article) readDetails([sku]).catch(error => (view.error = error))
    })

    const saveNewDetails = () => saveDetails(article?.sku ?? readText(draft.sku), newDetails())

    function finish() {
      view.isDone = true
      done()
    }

    /* HQ has the changes by now, so the form is done even if this fails. */
    async function finishWithDetails() {
      const unsaved = t('图片和简介未保存：', 'The picture and the description were not saved: ')
      if (hasNewDetails()) await saveNewDetails().catch(error => notifyWarning(unsaved + errorInWords(error)))
      finish()
    }

    async function attempt(act) {
      if (view.isBusy) return
      Object.assign(view, { isBusy: true, error: null })
      try {
        await act()
      } catch (error) {
        if (error instanceof Error) throw error // a mistake of ours, not an answer
        if (blameField(draft, error)) unfoldMistakes(draft, view)
        else view.error = error
      } finally {
        view.isBusy = false
      }
    }

    async function submit() {
      if (!checkArticle(draft, catalog, article)) return unfoldMistakes(draft, view)
      const changes = changesWith(await skuSource(countUnnumbered(draft)))
      const reason = article ? t('修改商品', 'Change of an article') : t('新建商品', 'New article')
      if (changes.length > 0) return askToChange({ changes, source, reason, done: finishWithDetails })
      if (!hasNewDetails()) return cancel()
      await saveNewDetails()
      notify(t('已保存。', 'Saved.'))
      finish()
    }

    function onSubmit(event) {
      event.preventDefault()
      attempt(submit)
    }

    function remove() {
      const changes = catalogChanges(source, article.rows, [])
      attempt(() => askToChange({ changes, source, reason: t('删除商品', 'Removal of an article'), done: finish }))
    }

    return () => {
      const url = view.picture ? view.picture.small && urlOf(view.picture.small) : pictureOf(sku)
      const amount = (name, label, placeholder) => html`<${Amount} of=${draft} ...${{ name, label, placeholder }} />`
      const title = article ? nameOf(article) : t('新建商品', 'New article')
      const needsApproval = summary.value.length > 0 || draft.newGroups.length > 0 || !article
      return html`<form class="card object-form" ref=${root} aria-label=${title} novalidate onSubmit=${onSubmit}>
        <div class="section-head">
          <h2 tabindex="-1">${title} <small>${sku}</small></h2>
          ${article && html`<${Link} text=${t('修改记录', 'History')} act=${() => showHistory(title, { sku })} />`}
        </div>
        <fieldset disabled=${!may('propose')}>
          <div class="with-picture">
            <${PictureField} view=${view} url=${url} name=${draft.name} />
            <${Text} of=${draft} name="name" label=${t('名称', 'Name')} />
            <${Text}
              of=${draft}
              name="category"
              label=${t('分类', 'Category')}
              more=${{ list: 'categories', placeholder: t('选择或输入新分类', 'Choose, or type a new one') }}
            />
            <datalist id="categories">
              ${categories.map(id => html`<option key=${id} value=${categoryName(catalog.categories, id)} />`)}
            </datalist>
          </div>
          <${Mistake} text=${view.mistakes.picture} />
          ${isTwin.value && html`<p class="note warning">${t('已有同名的商品。', 'Another article has this name.')}</p>`}
          <div class="field-row">
            ${amount('price_yuan', t('售价（元）', 'Price (yuan)'), t('收银时输入', 'Open price'))}
            ${amount('member_price_yuan', t('会员价（元）', 'Member price'))}
            ${amount('cost_yuan', t('成本（元）', 'Cost'))}
          </div>
          <${NextPrice} part=${draft} cells=${article?.cells} />
          <${Text} of=${view} name="description" label=${t('简介', 'Description')} more=${{ maxlength: 300 }} />
          ${!(article && isOption(article)) && html`<${Online} draft=${draft} />`}
          ${!(article && isOption(article)) && html`<${Options} ...${{ draft, view, catalog, groups }} />`}
          <${StoreTerms} ...${{ draft, view, article }} />
          <${More} draft=${draft} view=${view} remove=${article && remove} />
        </fieldset>
        ${summary.value.length > 0 && html`<${Summary} changes=${summary.value} source=${source} />`}
        ${view.error && html`<p class="note danger" role="alert">${errorInWords(view.error)}</p>`}
        <div class="buttons">
          ${article && may('propose') && html`<${When} draft=${draft} />`}
          <${ElButton} onClick=${cancel}>${t('取消', 'Cancel')}<//>
          ${
            may('propose') &&
            html`<${ElButton} type="primary" native-type="submit" aria-disabled=${view.isBusy}>
              ${{ default: () => (needsApproval ? submitLabel() : t('保存', 'Save')) }}
            <//>`
          }
        </div>
      </form>`
    }
  },
}
