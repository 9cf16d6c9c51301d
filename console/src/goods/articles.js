// The Articles screen: the list of the articles in force, and beside it the form of one article or an import.
import { ElButton, html } from '../libraries.js'
import { t } from '../language.js'
import { load } from '../api.js'
import { NO_RULES, beginChanges, draft } from '../offers/draft.js'
import { Editor } from '../offers/editor.js'
import { Pending } from '../offers/list.js'
import { sourceReader } from '../offers/source.js'
import { readRules } from '../offers/versions.js'
import { Page } from '../parts/page.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { ArticleForm } from './article-form.js'
import { ArticleImport } from './article-import.js'
import { ArticleList } from './article-list.js'
import { NEW_CATALOG, catalogOf } from './catalog-file.js'
import { saveCatalog } from './catalog-sheet.js'
import { savePictures } from './details.js'
import { LocalArticles, fieldsOfLocal, unlisted } from './local-articles.js'
import { catalogIn } from './rows.js'

const button = (words, onClick, type) =>
  html`<${ElButton} key=${words} type=${type} onClick=${onClick}>${{ default: () => words }}<//>`

const show = query => go('/articles', query)

function actionsOf(source) {
  function editAll() {
    beginChanges(source)
    show({ edit: 1 })
  }
  const download = button(t('导出', 'Export'), () => saveCatalog(catalogOf(source) ?? NEW_CATALOG))
  if (!may('propose')) return download
  return [
    button(t('导入', 'Import'), () => show({ import: 1 })),
    download,
    button(t('批量编辑', 'Edit as a table'), editAll),
    button(t('新建商品', 'New article'), () => show({ new: 1 }), 'primary'),
  ]
}

function sideOf(source, reload, locals) {
  const { sku, new: isNew, import: isImport } = route.query
  function done() {
    show()
    reload()
  }
  const props = { source, cancel: () => show(), done }
  if (isImport && may('propose')) return html`<${ArticleImport} ...${props} />`
  if (isNew && may('propose')) return html`<${ArticleForm} key="" ...${props} />`
  const local = locals.find(one => one.sku === route.query.local)
  if (local && may('propose'))
    return html`<${ArticleForm} key=${local.sku} given=${fieldsOfLocal(local)} ...${props} />`
  return catalogIn(source).articles.has(sku) && html`<${ArticleForm} key=${sku} sku=${sku} ...${props} />`
}

function Body({ data, reload, local }) {
  const source = data.inForce ?? NO_RULES
  const locals = unlisted(local.data?.items ?? [], catalogIn(source))
  const side = sideOf(source, reload, locals)
  function onDrop(event) {
    event.preventDefault()
    if (may('propose')) savePictures([...event.dataTransfer.files], catalogIn(source).articles)
  }
  return [
    html`<${Pending} of=${data} />`,
    !side && html`<${LocalArticles} of=${local} rows=${locals} open=${sku => show({ local: sku })} />`,
    html`<div class=${['with-form', side && 'has-form']} onDragover=${event => event.preventDefault()} onDrop=${onDrop}>
      <${ArticleList}
        source=${source}
        proposals=${data.changes}
        sku=${route.query.sku}
        open=${sku => show({ sku })}
        reload=${reload}
      />
      ${side}
    </div>`,
  ]
}

const Screen = {
  setup() {
    const sources = sourceReader()
    const state = load(options => readRules(sources, options))
    const local = may('stores') ? load('/local-articles', { isCostly: true }) : {}
    return () => html`<${Page} title=${t('商品', 'Articles')} of=${state}>
      ${{
        actions: data => actionsOf(data.inForce ?? NO_RULES),
        default: data => html`<${Body} data=${data} reload=${state.reload} local=${local} />`,
      }}
    <//>`
  },
}

export const Articles = () =>
  route.query.edit && draft.value ? html`<${Editor} isCatalog=${true} />` : html`<${Screen} />`
