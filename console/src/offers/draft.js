// The copy of the rules that an open form edits, on the page Offers or Articles, and the changes that pages make to it.
import { ref, toRaw } from '../libraries.js'
import { t } from '../language.js'
import { newId } from '../parts/new-id.js'
import { tiersOf } from './names.js'
import { defaultName, idOf, rulesOf, sections, statusOf, storeNow } from './sentences.js'
import { parse, write } from './source.js'

const BODY_MAX_BYTES = 2 ** 20 - 4096 // the server's limit, minus space for a receipt
const FIRST_TEXT = '{"name": "base", "account_types": [{"name": "default"}]}'

/* What HQ applies the changes of a chain without rules to. */
export const NO_RULES = Object.freeze({
  text: FIRST_TEXT,
  file: JSON.parse(FIRST_TEXT),
  lists: {},
  stored: {},
  from: {},
})

/* It ends when its form closes, so nothing that a user has abandoned is submitted later. `lists` are new price lists,
 * and `before` is the source that it is compared with. */
export const draft = ref(null)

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

/* Begins a form's draft with the source of the rules in force. Only its differences from that source are submitted. */
export function beginChanges(source = NO_RULES) {
  const text = fitted(source.text)
  draft.value = { text, file: parse(text), lists: {}, source, before: source, firstText: text }
}

/* Begins a draft that is submitted as a whole file. `before` is the source of the newest version. If that version has a
 * future start time, the draft gets the same time. Otherwise it would start all of that version's rules at once. */
export function beginFile(versions, before, source = before ?? NO_RULES) {
  const at = versions[0]?.state === 'waiting' ? versions[0].starts_at.replace('T', ' ') : ''
  const file = parse(source.text)
  const isBase = file?.name === 'base'
  if (isBase) file.name = t('营销规则', 'Offers')
  const text = isBase ? write(file) : fitted(source.text)
  const newest = versions[0]?.version ?? 0
  draft.value = { isFile: true, text, file, lists: {}, source, before, firstText: text, at, versions, newest }
}

export const isEdited = ({ text, firstText, lists }) =>
  JSON.stringify(parse(text)) !== JSON.stringify(parse(firstText)) || Object.keys(lists).length > 0

/* Adds a copy of `model`, which is one of the section's `kinds`, and returns its id. */
export function addRule(file, section, model) {
  const rule = structuredClone(model)
  if (section.isSingle) {
    file[section.key] ??= rule
    return section.key
  }
  if ('tier' in rule) rule.tier = tiersOf({ file }).ids().at(-1) ?? ''
  const names = rulesOf(file, section).map(other => other.name)
  for (let n = 2; section.isType && names.includes(rule.name); n++) rule.name = `${model.name} ${n}`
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

/* A rule that has run stays in the file, where the list of offers finds it. For one that has not begun, this is
 * null. */
export const endedRule = rule =>
  statusOf(rule) === 'scheduled' || String(rule.starts_at).startsWith(storeNow())
    ? null
    : { ...rule, ends_at: storeNow() }

/* A rule whose name was its sentence in `before`, the file before the last change, gets its new sentence. */
export function updateDefaultNames(file, before) {
  for (const section of sections().filter(one => !one.isSingle && !one.isType)) {
    const earlier = new Map(rulesOf(before, section).map(rule => [rule.id, rule]))
    for (const [i, rule] of rulesOf(toRaw(file), section).entries()) {
      const was = earlier.get(rule.id)
      const isChanged = was?.name && was.name === rule.name && JSON.stringify(was) !== JSON.stringify(rule)
      if (isChanged && was.name === defaultName(section, was, { file: before, lists: {} }))
        rulesOf(file, section)[i].name = defaultName(section, rule, { file, lists: {} })
    }
  }
}
