// The page of one offer: its fields, what members will see of it, and what it gives. It submits only this offer.
import { ElButton, html, onMounted, ref, toRaw, watch } from '../libraries.js'
import { said, t } from '../language.js'
import { inserted } from '../lists.js'
import { money } from '../format.js'
import { submitLabel } from '../goods/article-form.js'
import { Link } from '../goods/fields.js'
import { notifyError } from '../parts/notify.js'
import { askToChange, changesBetween, objectOf } from './change-list.js'
import { findRule } from './draft.js'
import { useDraft } from './editing.js'
import { showHistory } from './history.js'
import { notesOfRule } from './mistakes.js'
import { Overlaps } from './overlaps.js'
import { OFFER_PAGES, pathOf } from './pages.js'
import { RuleFields } from './rule-form.js'
import { kindOf, labelOf, phraseOf, sections, statusOf, stepsOf } from './sentences.js'
import { write } from './source.js'
import { DayTrial, Findings, ReceiptTrial, keepTrying } from './trials.js'

const PRICING = ['promotions', 'prices', 'points', 'points_pay']

const yuan = fen => money(fen ?? 0).replace(/\.00$/, '')

function Step({ step: { paid, bonus, points } }) {
  const gifts = [bonus > 0 && yuan(bonus), points > 0 && t(`${points} 积分`, `${points} points`)].filter(Boolean)
  return html`<p><b>${yuan(paid)}</b>${t('送 ', 'Get ') + gifts.join(' + ')}</p>`
}

/* `words` are the server's, which the member's page has too. That page shows a top-up's steps as tiles. */
function Seen({ section, rule, source, check }) {
  const words = check.answer?.words
  const steps = section.key === 'top_ups' ? stepsOf(rule) : []
  const terms = words
    ? said(words.terms)
        .split(' · ')
        .filter(term => !/^(充|Top up) /.test(term))
    : []
  const tiles = html`<div class="step-tiles">${steps.map(step => html`<${Step} step=${step} />`)}</div>`
  const phrase = words ? said(words.phrase) : phraseOf(section, rule, source)
  const content = [
    steps.length > 0 ? tiles : html`<p class="offer-tile">${labelOf(section, rule)}<b>${phrase}</b></p>`,
    html`<small>${terms.join(' · ')}</small>`,
  ]
  return html`<section class="card seen" aria-busy=${check.isBusy}>
    <h2>${t('会员看到的样子', 'What members see')}</h2>
    ${check.answer?.mistake ? html`<p class="nothing">${t('请先改正表单中的错误。', 'Correct the form first.')}</p>` : content}
  </section>`
}

const Over = () => html`<p class="note warning">
  ${t('结束日期已过，这项优惠不会生效。请核对年份。', 'Its end has passed, so this offer will not run. Check the year.')}
</p>`

/* A tier's place in the file is its rank. */
function Rank({ file, rule, placed }) {
  const section = sections().find(({ key }) => key === 'tiers')
  const others = file.tiers.filter(other => other !== rule)
  function move({ target }) {
    file.tiers = inserted(others, Number(target.value), rule).map(toRaw)
    placed()
  }
  const above = other => t(`高于${labelOf(section, other)}`, `Above ${labelOf(section, other)}`)
  const places = [t('最低', 'The lowest'), ...others.map(above)]
  const hint = t('会员同时符合多个等级时，取最高的。', 'A member who reaches several tiers gets the highest.')
  return html`<section class="card object-form">
    <label class="condition">
      <span>${t('等级高低', 'Rank')}</span>
      <select class="choose" aria-label=${t('等级高低', 'Rank')} onChange=${move}>
        ${places.map(
          (words, i) => html`<option
          value=${i}
          selected=${i === file.tiers.indexOf(rule)}
        >${words}</option>`,
        )}
      </select>
    </label>
    <small>${t('从低到高：', 'Lowest first: ') + file.tiers.map(one => labelOf(section, one)).join(' < ')}</small>
    <small>${hint}</small>
  </section>`
}

/* Moves a tier below the first one that takes more of the same thing, or else to the top. */
function rankByThreshold(file, rule) {
  const measure = ['top_up', 'spent', 'points', 'purchase_days'].find(key => rule.reach?.[key])
  const others = file.tiers.filter(other => other !== rule)
  const at = others.findIndex(other => other.reach?.[measure] > rule.reach?.[measure])
  file.tiers = inserted(others, at < 0 ? others.length : at, rule).map(toRaw)
}

/* `section` is a key of the draft's file, and `rule` the id of one of its rules. */
export const OfferForm = {
  props: ['section', 'rule'],
  setup({ section: key, rule: id }) {
    const sectionOf = () => sections().find(one => one.key === key)
    const { mine, edited, body, rewrite: rewriteText, close } = useDraft()
    const check = keepTrying(() => ({ ...body(), describe: { section: key, id } }))
    const published = findRule(mine.before.file, sectionOf(), id)
    const form = ref(null)
    const isBusy = ref(false)
    onMounted(() => form.value.querySelector('.sentence input')?.select())

    /* A new tier is ranked by its threshold, until the user ranks it. */
    let isPlaced = key !== 'tiers' || Boolean(published)
    function rewrite() {
      if (!isPlaced) rankByThreshold(mine.file, findRule(mine.file, sectionOf(), id))
      rewriteText()
    }
    rewrite()

    /* Trials are of today and of yesterday, so they get the offer without its dates. */
    function undatedBody() {
      const file = structuredClone(edited.value.file)
      const rule = findRule(file, sectionOf(), id)
      delete rule.starts_at
      delete rule.ends_at
      return { ...body(), file: write(file) }
    }

    function propose(changes, reason) {
      const rule = findRule(edited.value.file, sectionOf(), id)
      const done = () => close(pathOf(key), sectionOf().isType ? {} : { tab: statusOf(rule) })
      return askToChange({ changes, source: edited.value, reason, done }).catch(notifyError)
    }

    async function submit() {
      if (isBusy.value) return
      isBusy.value = true
      if (check.isBusy) await new Promise(resolve => watch(() => check.isBusy, resolve, { once: true }))
      const rule = findRule(edited.value.file, sectionOf(), id)
      if (check.answer?.mistake) form.value?.querySelector('.mistake')?.scrollIntoView({ block: 'center' })
      else if (form.value)
        await propose(changesBetween(mine.before, edited.value, key === 'tiers' && id), labelOf(sectionOf(), rule))
      isBusy.value = false
    }

    const object = () => objectOf(sectionOf(), id)
    const remove = () =>
      propose([{ ...object(), old: published, new: null }], t('删除：', 'Removal: ') + labelOf(sectionOf(), published))

    function head(section, rule) {
      const kind = kindOf(section, rule)
      return html`<header class="page-head">
        <h1>
          <a href=${'#' + pathOf(key)}>${OFFER_PAGES[pathOf(key)].title()}</a>
          ${' / ' + (published ? labelOf(section, published) : t(`新建${kind}`, `New: ${kind}`))}
        </h1>
        <div class="page-actions">
          ${
            published &&
            html`<${Link}
            text=${t('修改记录', 'History')}
            act=${() => showHistory(labelOf(section, published), object())}
          />`
          }
          ${published && html`<${Link} text=${t('删除…', 'Remove…')} act=${remove} />`}
          <${ElButton} onClick=${() => (location.hash = pathOf(key))}>${{ default: () => t('取消', 'Cancel') }}<//>
          <${ElButton} type="primary" aria-disabled=${isBusy.value} onClick=${submit}>${{ default: submitLabel }}<//>
        </div>
      </header>`
    }

    return () => {
      const [section, source] = [sectionOf(), edited.value]
      const rule = findRule(mine.file, section, id)
      const notes = notesOfRule(check.answer, source.file, section, id)
      const isOver = statusOf(rule) === 'ended' && /^\d/.test(rule.ends_at)
      const elsewhere = { ...check, answer: !notes.some(note => note.isMistake) && { mistake: check.answer?.mistake } }
      const trial = { rules: undatedBody, source }
      return html`<section class="page editor">
        ${head(section, rule)}
        <div class="stack findings" aria-live="polite" aria-busy=${check.isBusy}>
          <${Findings} of=${elsewhere} file=${source.file} />
          ${isOver && html`<${Over} />`}
        </div>
        <div class="offer-columns">
          <div
            class="stack"
            ref=${form}
            data-rule=${id}
            onInput=${rewrite}
            onChange=${rewrite} onKeyup=${rewrite}
            onClick=${rewrite}
          >
            <${RuleFields} ...${{ source, section, rule, notes }} />
            ${key === 'tiers' && html`<${Rank} file=${mine.file} rule=${rule} placed=${() => (isPlaced = true)} />`}
          </div>
          <div class="stack">
            ${key !== 'account_types' && html`<${Seen} ...${{ section, rule, source, check }} />`}
            <${Overlaps} check=${check} source=${source} only=${id} />
            ${PRICING.includes(key) && html`<${ReceiptTrial} ...${trial} covered=${rule} />`}
            ${
              ['promotions', 'prices', 'top_ups'].includes(key) &&
              html`<${DayTrial}
              ...${trial}
              isUndated=${true}
            />`
            }
          </div>
        </div>
      </section>`
    }
  },
}
