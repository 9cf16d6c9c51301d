// Finds the changes between two sources, and proposes them. HQ applies them to the rules that are in force then, so a
// form changes only what its user has edited.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { post } from '../api.js'
import { catalogOf } from '../goods/catalog-file.js'
import { readRows, rowChanges } from '../goods/rows.js'
import { mistake, openForm } from '../parts/form.js'
import { notify } from '../parts/notify.js'
import { proposalStatus } from '../parts/proposal.js'
import { user } from '../session.js'
import { ChangeFacts, conflictInWords } from './change-words.js'
import { tiersOf } from './names.js'
import { idOf, isObject, rulesOf, sections } from './sentences.js'

const BODY_MAX_BYTES = 2 ** 19 // half of the server's limit, because base64 is longer
const PART_BYTES = 16_384

/* The fields by which a change names a rule. */
export const objectOf = (section, id) => (section.isSingle ? { setting: section.key } : { section: section.key, id })

/* One change for each key whose values differ. Both are Maps, and `nameOf(key)` gives the change's name. */
const differences = (before, after, nameOf) =>
  [...new Set([...before.keys(), ...after.keys()])]
    .filter(key => JSON.stringify(before.get(key) ?? null) !== JSON.stringify(after.get(key) ?? null))
    .map(key => ({ ...nameOf(key), old: before.get(key) ?? null, new: after.get(key) ?? null }))

/* HQ itself names the catalog, when it gets its first row. */
function settingsOf(file, lists) {
  const own = Object.entries(file).filter(([key]) => key !== 'counter' && !lists.some(list => list.key === key))
  const counter = Object.entries(isObject(file.counter) ? file.counter : {}).filter(([key]) => key !== 'catalog')
  return new Map([...own, ...counter.map(([key, value]) => ['counter.' + key, value])])
}

/* A tier's place is its rank. `placed` is the id of the one that the user has placed, if any. */
function withRank(changes, before, after, placed) {
  const [was, now] = [before, after].map(source => tiersOf(source).ids())
  const below = ids => ids[ids.indexOf(placed) - 1]
  if (!now.includes(placed) || (was.includes(placed) && below(was) === below(now))) return changes
  const [name, place] = [{ section: 'tiers', id: placed }, { after: below(now) ? { id: below(now) } : null }]
  const own = changes.find(({ section, id }) => section === name.section && id === placed)
  return [...changes.filter(change => change !== own), { ...name, ...own, ...place }]
}

/* Both are `{file, lists}`. This ignores the order of rules, except for the rank of the tier `placed`. */
export function changesBetween(before, after, placed) {
  const lists = sections().filter(section => !section.isSingle)
  const texts = [before, after].map(catalogOf)
  const byId = ({ file }, section) => new Map(rulesOf(file, section).map(rule => [idOf(section, rule), rule]))
  const changes = [
    ...(texts[0] === texts[1] ? [] : rowChanges(...texts.map(text => readRows(text)))),
    ...lists.flatMap(one => differences(byId(before, one), byId(after, one), id => ({ section: one.key, id }))),
    ...differences(settingsOf(before.file, lists), settingsOf(after.file, lists), setting => ({ setting })),
  ]
  return withRank(changes, before, after, placed)
}

const slices = (bytes, size) =>
  Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, (i + 1) * size))

/* The fields of a request that has these changes. A long list is sent first, in parts. */
async function bodyOf(changes) {
  const bytes = new TextEncoder().encode(JSON.stringify(changes))
  if (bytes.length <= BODY_MAX_BYTES) return { changes }
  let names = ''
  for (const request of slices(bytes, BODY_MAX_BYTES)) {
    const parts = slices(request, PART_BYTES).map(part => btoa(String.fromCharCode(...part)))
    names += atob((await post('/rule-parts', { parts })).names)
  }
  return { parts: btoa(names) }
}

/* Returns the proposal, or else a preview. `source` has the names for a refusal. */
async function send(body, source) {
  const answer = await post('/rule-changes', body).catch(error => {
    const words = error.conflict && conflictInWords(error.conflict, source)
    throw words ? mistake(words, words) : error
  })
  const [tone, words] = answer.id ? proposalStatus(answer) : []
  if (tone === 'danger') throw mistake(words, words)
  return answer
}

/* Proposes changes without a dialog. */
export const proposeChanges = async (changes, reason, source) => send({ ...(await bodyOf(changes)), reason }, source)

function notifyResult(answer) {
  if (!answer.id) notify(t('这些内容已经生效，无须修改。', 'The rules have these values already.'))
  else if (answer.state === 'waiting') notify(t('申请已提交，等待审批。', 'Submitted for approval.'))
  else notify(t('已发布，正在下发。', 'Published. Rolling out to the stores.'))
}

export const whenRulesApply = () =>
  user.value.rules_need_approval
    ? t('由另一位审批人批准后才下发到各门店。', 'They roll out to the stores after another user approves them.')
    : t('提交后立即下发到各门店，无须审批。', 'They roll out to the stores immediately. No approval is needed.')

/* Has HQ try the changes, and opens the dialog that lists and proposes them. It throws HQ's refusal of the try.
 * `source` has the names of what they refer to, and done() follows their proposal. */
export async function askToChange({ changes, source, reason: usualReason, done }) {
  if (changes.length === 0) return notify(t('还没有任何修改。', 'Nothing has changed yet.'))
  const address = location.hash
  const body = await bodyOf(changes)
  const preview = await send({ ...body, reason: 'preview', dry_run: true }, source)
  if (location.hash !== address) return // the user has given the form up meanwhile
  const finish = answer => {
    notifyResult(answer)
    return done()
  }
  if (preview.change_count === 0) return finish(preview)
  openForm({
    isRoutine: true,
    title: () => t('提交修改', 'Submit the changes'),
    reason: usualReason,
    effect: whenRulesApply,
    details: () => html`<${ChangeFacts} of=${preview} source=${source} hasWarnings=${true} />`,
    submit: async ({ reason }) => finish(await send({ ...body, reason }, source)),
  })
}
