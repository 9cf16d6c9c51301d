// The version of the rules that the user is editing, on the page Offers or Articles, and the changes that pages make
// to it.
import { ref, toRaw } from '../libraries.js'
import { t } from '../language.js'
import { newId } from '../parts/new-id.js'
import { tiersOf } from './names.js'
import { defaultName, idOf, rulesOf, sections, statusOf, storeNow } from './sentences.js'
import { parse, write } from './source.js'

const BODY_MAX_BYTES = 2 ** 20 - 4096 // the server's limit, minus space for a receipt
const FIRST_TEXT = '{"name": "base", "account_types": [{"name": "default"}]}'
const NO_RULES = { text: FIRST_TEXT, file: JSON.parse(FIRST_TEXT), lists: {}, from: {} }

/* The draft is kept while the user visits other screens. `newest` is the version that was newest when the draft was
 * begun, and `lists` are new price lists. */
export const draft = ref(null)

addEventListener('beforeunload', event => draft.value && event.preventDefault())

export const isTooLarge = body => new Blob([JSON.stringify(body)]).size > BODY_MAX_BYTES

/* A file that is too large for the server may fit without its indentation. */
export const fitted = text => (isTooLarge(text) && parse(text) ? write(parse(text)) : text)

export function setText(text) {
  Object.assign(draft.value, { text, file: parse(text) })
}

/* Call this after a change of the draft's `file`. */
export function writeText() {
  draft.value.text = write(toRaw(draft.value.file))
}

/* `before` is the source of the newest version. If that version has a future start time, the draft gets the same time.
 * Otherwise publishing a small change would start all of that version's rules at once. */
export function newDraft(versions, before, source = before ?? NO_RULES) {
  const at = versions[0]?.state === 'waiting' ? versions[0].starts_at.replace('T', ' ') : ''
  const file = parse(source.text)
  const isBase = file?.name === 'base'
  if (isBase) file.name = t('营销规则', 'Offers')
  const text = isBase ? write(file) : fitted(source.text)
  return { text, file, lists: {}, at, source, versions, newest: versions[0]?.version ?? 0, before }
}

export function beginDraft(versions, before, source) {
  draft.value = newDraft(versions, before, source)
}

/* Continues the draft, or else begins one with what readNewest() has returned. */
export function ensureDraft({ versions, newest }) {
  if (!draft.value) beginDraft(versions, newest)
}

/* Adds a copy of `model`, which is one of the section's `kinds`, and returns its id. */
export function addRule(file, section, model) {
  const rule = structuredClone(model)
  if (section.isSingle) {
    file[section.key] ??= rule
    return section.key
  }
  if ('tier' in rule) rule.tier = tiersOf({ file }).ids().at(-1) ?? ''
  const added = {
    id: newId(section.key.replace(/s$/, '').replace('_', '-')),
    name: defaultName(section, rule),
    ...rule,
  }
  file[section.key] = [...[toRaw(file)[section.key] ?? []].flat(), added]
  return added.id
}

export function removeRule(file, { key, isSingle }, rule) {
  const others = [toRaw(file)[key]].flat().filter(other => other !== toRaw(rule))
  if (isSingle || others.length === 0) delete file[key]
  else file[key] = others
}

export const findRule = (file, section, id) => rulesOf(file, section).find(rule => idOf(section, rule) === id)

/* A rule that has run stays in the file, where the list of offers finds it. One that has not begun is removed. */
export function endRule(file, section, rule) {
  if (statusOf(rule) === 'scheduled' || String(rule.starts_at).startsWith(storeNow())) removeRule(file, section, rule)
  else rule.ends_at = storeNow()
}

/* A rule whose name was its sentence in `before`, the file before the last change, gets its new sentence. */
export function updateDefaultNames(file, before) {
  for (const section of sections().filter(one => !one.isSingle && !one.isType)) {
    const earlier = new Map(rulesOf(before, section).map(rule => [rule.id, rule]))
    for (const [i, rule] of rulesOf(toRaw(file), section).entries()) {
      const was = earlier.get(rule.id)
      const isEdited = was?.name && was.name === rule.name && JSON.stringify(was) !== JSON.stringify(rule)
      if (isEdited && was.name === defaultName(section, was, { file: before, lists: {} }))
        rulesOf(file, section)[i].name = defaultName(section, rule, { file, lists: {} })
    }
  }
}
