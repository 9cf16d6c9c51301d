// Reads the versions of the rules, with their states and the proposals that have made them.
import { get } from '../api.js'
import { t } from '../language.js'
import { withNames } from '../parts/names.js'

/* A version's name. HQ itself publishes version 1, and calls it `base`. */
export const versionName = name => (name === 'base' ? t('基础规则', 'Base rules') : name)

async function readProposals(options) {
  const all = []
  for (let cursor = 0; ;) {
    const {
      items,
      next,
      as_of: now,
    } = await get(`/proposals?kind=rules&state=all&limit=1000&cursor=${cursor}`, options)
    all.push(...items)
    if (!next) return { proposals: all.reverse(), as_of: now }
    cursor = next
  }
}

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

/* Versions and the proposals that have not become one, the newest first. `stores_running` counts later versions too. */
export async function readVersions(options) {
  const [{ items }, { proposals, as_of: now }] = await withNames(
    Promise.all([get('/rules', options), readProposals(options)]),
    options,
  )
  const versions = items.map((version, i) => {
    const later = items[i - 1]?.stores_running ?? 0,
      storesInForce = version.stores_running - later
    const state = versionState(version, storesInForce, later)
    return {
      ...version,
      storesInForce,
      state,
      proposal: proposals.find(proposal => proposal.outcome?.version === version.version),
    }
  })
  return { versions, proposals, as_of: now }
}

/* A restore may have lost a version's source. Users must still be able to publish new rules then. */
export const unlessLost = source =>
  source.catch(error => (error.code === 'source_lost' ? undefined : Promise.reject(error)))

/* As readVersions(), with the source of the `newest` version, which is undefined if there is none. `sources` is what
 * sourceReader() has returned. */
export async function readNewest(sources, options) {
  const all = await readVersions(options)
  const [version] = all.versions
  return { ...all, newest: version && (await unlessLost(sources.version(version.version, options))) }
}

/* The proposals that have not become a version, and are not older than the newest one. */
export const openProposals = ({ versions, proposals }) =>
  proposals
    .filter(proposal => !proposal.outcome?.version && Number(proposal.subject.id) >= (versions[0]?.version ?? 0))
    .map(proposal => ({ ...proposal, state: stateOf(proposal) }))
