// Reads the versions of the rules, with their states and the proposals that have made them.
import { get, getAll } from '../api.js'
import { t } from '../language.js'
import { withNames } from '../parts/names.js'

/* A version's name. HQ itself publishes version 1, and calls it `base`. */
export const versionName = name => (name === 'base' ? t('基础规则', 'Base rules') : name)

export function stateOf(proposal) {
  if (proposal.state === 'rejected' && proposal.decided_by === proposal.by) return 'withdrawn'
  if (proposal.state !== 'approved') return proposal.state === 'waiting' ? 'proposed' : proposal.state
  return proposal.outcome?.why ? 'failed' : 'on_its_way'
}

function versionState(version, stores, later) {
  if (stores > 0) return 'in_force'
  if (later > 0) return 'replaced'
  return version.starts_at ? 'waiting' : 'on_its_way'
}

/* The `versions`, the `proposals` of files and the waiting `changes`, each the newest first, and the `current` version.
 * `stores_running` counts later versions too. */
export async function readVersions(options) {
  const [{ items, in_force: inForce, as_of: now }, files, changes] = await withNames(
    Promise.all([
      get('/rules', options),
      getAll('/proposals?kind=rules&state=all', options),
      getAll('/proposals?kind=rule_changes', options),
    ]),
    options,
  )
  const versions = items.map((version, i) => {
    const later = items[i - 1]?.stores_running ?? 0,
      storesInForce = version.stores_running - later
    return { ...version, storesInForce, state: versionState(version, storesInForce, later) }
  })
  const current = versions.find(({ version }) => version === inForce)
  return { versions, current, proposals: files.items.reverse(), changes: changes.items.reverse(), as_of: now }
}

/* A restore may have lost a version's source. Users must still be able to publish new rules then. */
export const unlessLost = source =>
  source.catch(error => (error.code === 'source_lost' ? undefined : Promise.reject(error)))

/* As readVersions(), with the sources of the `newest` version and of the one `inForce`. Each is undefined if there is
 * none. `sources` is what sourceReader() has returned. */
export async function readRules(sources, options) {
  const all = await readVersions(options)
  const read = one => one && unlessLost(sources.version(one.version, options))
  return { ...all, newest: await read(all.versions[0]), inForce: await read(all.current) }
}

/* The proposals that have not become a version, and are not older than the newest one. */
export const openProposals = ({ versions, proposals }) =>
  proposals
    .filter(proposal => !proposal.outcome?.version && Number(proposal.subject.id) >= (versions[0]?.version ?? 0))
    .map(proposal => ({ ...proposal, state: stateOf(proposal) }))
