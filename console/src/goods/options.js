// The screen "Categories and options": the groups of options with the form of one group, and the categories' names.
import { ElButton, html, reactive } from '../libraries.js'
import { t } from '../language.js'
import { grouped } from '../lists.js'
import { load } from '../api.js'
import { count } from '../format.js'
import { askToChange, proposeChanges } from '../offers/change-list.js'
import { NO_RULES } from '../offers/draft.js'
import { Pending } from '../offers/list.js'
import { sourceReader } from '../offers/source.js'
import { readRules } from '../offers/versions.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { askBeforeLeaving } from '../parts/leaving.js'
import { Page } from '../parts/page.js'
import { notifyProposed } from '../parts/proposal.js'
import { errorInWords } from '../parts/reasons.js'
import { actionsColumn } from '../parts/row-actions.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { skuSource, soldCategories, submitLabel } from './article-form.js'
import { optionInWords } from './article-parts.js'
import { categoryName } from './catalog-file.js'
import { Check, Link, showMistake } from './fields.js'
import { GroupFields, checkGroup, groupDraft, groupRows, groupsIn, listingRows, numberOptions } from './option-group.js'
import { catalogChanges, catalogIn, namesCategory, rowChanges, withCells } from './rows.js'

const show = query => go('/options', query)
const listed = names => names.join(t('、', ', '))

function ForCategories({ draft, catalog }) {
  const ids = soldCategories(catalog)
  const toggle = id => isChecked =>
    (draft.categories = [...draft.categories.filter(other => other !== id), ...(isChecked ? [id] : [])])
  return html`<fieldset class="checks">
    <legend>${t('适用分类', 'For these categories')}</legend>
    ${ids.map(
      id => html`<${Check}
      key=${id}
      label=${categoryName(catalog.categories, id)}
      isChecked=${draft.categories.includes(id)}
      set=${toggle(id)}
    />`,
    )}
    <small>${t('也可以在单个商品的“做法与加料”中勾选。', 'You can also choose them for one article, in its form.')}</small>
  </fieldset>`
}

/* Without `group`, it is a new one. */
const GroupForm = {
  props: ['source', 'group', 'reload'],
  setup({ source, group, reload }) {
    const catalog = catalogIn(source)
    const draft = reactive(groupDraft(group))
    const view = reactive({ error: null, isDone: false })
    const first = JSON.stringify(draft)
    const before = group?.options.flatMap(option => option.rows) ?? []
    askBeforeLeaving(() => !view.isDone && JSON.stringify(draft) !== first)

    function done() {
      view.isDone = true
      show()
      return reload()
    }

    function propose(rows, [listing, following] = [[], []]) {
      const changes = catalogChanges(source, [...before, ...listing], [...rows, ...following])
      return changes.length > 0
        ? askToChange({ changes, source, reason: t('修改做法', 'Change of options'), done })
        : done()
    }

    async function submit() {
      const others = groupsIn(catalog).filter(other => other.key !== group?.key)
      const otherNames = others.map(other => other.name)
      if (!checkGroup(draft, otherNames)) return showMistake()
      numberOptions(draft, await skuSource(draft.options.filter(option => !option.sku).length))
      return propose(groupRows(draft, group, catalog.categories), listingRows(draft, group, catalog))
    }

    function attempt(act) {
      view.error = null
      Promise.resolve(act()).catch(error => (view.error = error))
    }

    function onSubmit(event) {
      event.preventDefault()
      attempt(submit)
    }

    return () => html`<form class="card object-form" novalidate onSubmit=${onSubmit}>
      <div class="section-head">
        <h2>${group?.name ?? t('新建做法组', 'New group of options')}</h2>
        ${group && html`<${Link} text=${t('删除这一组…', 'Remove the group…')} act=${() => attempt(() => propose([]))} />`}
      </div>
      <${GroupFields} draft=${draft} />
      <${ForCategories} draft=${draft} catalog=${catalog} />
      ${view.error && html`<p class="note danger" role="alert">${errorInWords(view.error)}</p>`}
      <div class="buttons">
        <${ElButton} onClick=${() => show()}>${t('取消', 'Cancel')}<//>
        <${ElButton} type="primary" native-type="submit">${{ default: submitLabel }}<//>
      </div>
    </form>`
  },
}

/* A new name keeps the category's id, so its offers and its past sales stay with it. */
function renameCategory(source, id, reload) {
  const { rows, categories } = catalogIn(source)
  const before = rows.filter(row => row.cells.category === id)
  const field = (name, label, isRequired) => ({
    name,
    label,
    isRequired,
    value: categories.get(id)[name],
    isVerbatim: true,
    maxLength: 60,
  })
  openForm({
    isRoutine: true,
    title: () => t('修改分类名称', 'Rename the category'),
    effect: () => t('它的商品、优惠和报表不受影响。', 'Its articles, offers and reports stay with it.'),
    fields: [
      field('name', () => t('名称', 'Name'), true),
      field('nameEn', () => t('英文名称（选填）', 'English name (optional)')),
    ],
    reason: t('修改分类名称', 'New name of a category'),
    async submit({ name, nameEn, reason }) {
      // One row that names a category is enough, so the approver sees one change and not hundreds.
      const named = before.filter((row, i) => i === 0 || namesCategory(row))
      const changes = rowChanges(
        named,
        named.map(row => withCells(row, { category_name: name, category_name_en: nameEn })),
      )
      const answer = changes.length > 0 && (await proposeChanges(changes, reason, source))
      if (answer.id) notifyProposed(answer)
      await reload()
    },
  })
}

function Groups({ catalog, groups }) {
  const sold = soldCategories(catalog)
  const text = (title, value, minor) => ({
    title,
    kind: 'text',
    value,
    minor,
    show: row => html`<span class="wraps">${value(row)}</span>`,
  })
  const categoriesOf = group =>
    listed(group.categories.filter(id => sold.includes(id)).map(id => categoryName(catalog.categories, id)))
  return html`<section class="card">
    <h2>${t('做法与加料', 'Options and toppings')}</h2>
    <${DataTable}
      id=${group => group.key}
      rows=${groups}
      open=${may('propose') ? group => show({ group: group.key }) : undefined}
      empty=${t('还没有做法。杯型、温度、甜度和加料都在这里设置。', 'No options yet. Sizes, temperatures and toppings belong here.')}
      columns=${[
        text(t('组名', 'Group'), group => group.name),
        text(t('选项', 'Options'), group => listed(group.options.map(optionInWords))),
        text(t('选法', 'Choice'), group => (group.isSingle ? t('单选', 'One') : t('多选', 'Any')), true),
        text(t('适用分类', 'For'), group => categoriesOf(group) || t('指定商品', 'Chosen articles'), true),
      ]}
    />
  </section>`
}

function Categories({ source, reload }) {
  const catalog = catalogIn(source)
  const sizes = grouped(catalog.articles.values(), article => article.cells.category)
  const name = id => categoryName(catalog.categories, id)
  const rename = id => [[t('改名', 'Rename'), () => renameCategory(source, id, reload)]]
  return html`<section class="card">
    <h2>${t('分类', 'Categories')}</h2>
    <${DataTable}
      id=${id => id}
      rows=${soldCategories(catalog)}
      empty=${t('还没有分类。在商品的“分类”中输入名称即可新建。', 'No categories yet. Type a new one in the form of an article.')}
      columns=${[
        { title: t('名称', 'Name'), kind: 'text', value: name },
        {
          title: t('商品数', 'Articles'),
          kind: 'count',
          value: id => sizes.get(id).length,
          show: id => count(sizes.get(id).length),
        },
        ...(may('propose') ? [actionsColumn(name, rename)] : []),
      ]}
    />
  </section>`
}

function Body({ data, reload }) {
  const source = data.inForce ?? NO_RULES
  const catalog = catalogIn(source)
  const groups = groupsIn(catalog)
  const group = groups.find(({ key }) => key === route.query.group)
  const hasForm = may('propose') && Boolean(group || route.query.new)
  return [
    html`<${Pending} of=${data} />`,
    html`<div class=${['with-form', hasForm && 'has-form']}>
      <div class="stack">
        <${Groups} catalog=${catalog} groups=${groups} />
        <${Categories} source=${source} reload=${reload} />
      </div>
      ${hasForm && html`<${GroupForm} key=${group?.key ?? ''} ...${{ source, group, reload }} />`}
    </div>`,
  ]
}

export const optionsTitle = () => t('分类与做法', 'Categories and options')

export const OptionsScreen = {
  setup() {
    const sources = sourceReader()
    const state = load(options => readRules(sources, options))
    const add = () =>
      html`<${ElButton} type="primary" onClick=${() => show({ new: 1 })}>${t('新建做法组', 'New group')}<//>`
    return () => html`<${Page} title=${optionsTitle()} of=${state}>
      ${{
        actions: () => may('propose') && add(),
        default: data => html`<${Body} data=${data} reload=${state.reload} />`,
      }}
    <//>`
  },
}
