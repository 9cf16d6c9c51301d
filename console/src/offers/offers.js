// The screens of the offers, and their pages about versions: what each one changes, and which stores run it.
import { ElButton, html } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load } from '../api.js'
import { count, local, moment } from '../format.js'
import { saveCatalog } from '../goods/catalog-sheet.js'
import { catalogOf } from '../goods/catalog-file.js'
import { ChangeFacts, proposalConflictInWords } from './change-words.js'
import { Changes } from './changes.js'
import { beginFile, draft } from './draft.js'
import { Editor, Overtaken } from './editor.js'
import { OfferList, StoreOffers } from './list.js'
import { OfferForm } from './offer-form.js'
import { Overlaps } from './overlaps.js'
import { OFFER_PAGES } from './pages.js'
import { save, sourceReader } from './source.js'
import { DayTrial, Findings, ReceiptTrial, keepTrying } from './trials.js'
import { openProposals, readRules, readVersions, stateOf, unlessLost, versionName } from './versions.js'
import { notifyError } from '../parts/notify.js'
import { DataTable } from '../parts/data-table.js'
import { Store, State } from '../parts/marks.js'
import { storeOf, userName } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { decide } from '../parts/proposal.js'
import { failureInWords } from '../parts/reasons.js'
import { go, route } from '../route.js'
import { may, mayApprove, user } from '../session.js'

const NOT_FOUND = { code: 'not_found', message: { zh: '没有这一版规则。', en: 'This version does not exist.' } }

/* For each state of a version or a proposal: the mark whose colour and shape it has. */
const MARKS = {
  in_force: 'in_force',
  replaced: 'resolved',
  waiting: 'open',
  on_its_way: 'proposed',
  too_old: 'blocked',
  refused: 'blocked',
  proposed: 'proposed',
  rejected: 'blocked',
  withdrawn: 'resolved',
  expired: 'resolved',
  failed: 'blocked',
}
const Mark = ({ of }) => html`<${State} of=${MARKS[of] ?? of} as=${word('rules_state', of)} />`
const stateColumn = () => ({
  title: t('状态', 'Status'),
  kind: 'text',
  value: row => word('rules_state', row.state),
  show: row => html`<${Mark} of=${row.state} />`,
})
/* HQ itself publishes the first version, with an English reason. */
const reasonOf = ({ reason }) => (reason === 'the base rules' ? t('系统初始规则', 'Initial rules') : reason)
const storeTime = time => time?.replace('T', ' ') ?? t('立即', 'Immediately')

const VersionList = {
  setup() {
    const sources = sourceReader()
    const all = load(options => readRules(sources, options))

    function edit(data) {
      beginFile(data.versions, data.newest)
      go('/offers', { edit: 1 })
    }

    return () =>
      html`<${Page} title=${t('版本记录', 'Versions of the rules')} of=${all}>
        ${{
          actions: data => [
            may('propose') &&
              html`<${ElButton} type="primary" onClick=${() => edit(data)}>
                ${t('新建版本', 'New version')}
              <//>`,
          ],
          default({ versions, proposals }) {
            const open = openProposals({ versions, proposals })
            return html`
              ${
                open.length > 0 &&
                html`<section class="card proposed">
                  <h2>${t('申请', 'Proposals')}</h2>
                  <${DataTable}
                    id=${row => row.id}
                    rows=${open}
                    open=${row => go('/versions', { proposal: row.id })}
                    columns=${[
                      {
                        title: t('原因', 'Reason'),
                        kind: 'text',
                        value: row => row.reason,
                        show: row => html`<span class="clip">${row.reason}</span>`,
                      },
                      stateColumn(),
                      { title: t('申请人', 'Proposed by'), kind: 'text', minor: true, value: row => userName(row.by) },
                      {
                        title: t('时间', 'Time'),
                        kind: 'text',
                        minor: true,
                        value: row => row.at,
                        show: row => moment(row.at),
                      },
                    ]}
                  />
                </section>`
              }
              <section class="card versions">
                <h2>${t('所有版本', 'All versions')}</h2>
                <${DataTable}
                  id=${row => row.version}
                  rows=${versions}
                  file="rules"
                  open=${row => go('/versions', { version: row.version })}
                  empty=${t(
                    '还没有规则。第一家门店入网时会得到基础规则。',
                    'There are no rules yet. The first store gets the base rules when it enrols.',
                  )}
                  columns=${[
                    { title: t('版本', 'Version'), kind: 'text', value: row => row.version },
                    {
                      title: t('名称', 'Name'),
                      kind: 'text',
                      value: row => versionName(row.name),
                      show: row => html`<span class="clip">${versionName(row.name)}</span>`,
                    },
                    {
                      title: t('原因', 'Reason'),
                      kind: 'text',
                      minor: true,
                      value: reasonOf,
                      show: row => html`<span class="clip">${reasonOf(row)}</span>`,
                    },
                    stateColumn(),
                    {
                      title: t('发布', 'Published'),
                      kind: 'text',
                      minor: true,
                      value: row => row.published_at,
                      show: row => moment(row.published_at),
                    },
                    {
                      title: t('生效时间', 'Starts'),
                      kind: 'text',
                      minor: true,
                      value: row => storeTime(row.starts_at),
                    },
                    {
                      title: t('申请人 / 审批人', 'Proposed / approved by'),
                      kind: 'text',
                      minor: true,
                      value: row =>
                        row.proposal ? `${userName(row.proposed_by)} / ${userName(row.approved_by)}` : '—',
                    },
                    {
                      title: t('生效门店', 'Stores'),
                      kind: 'count',
                      value: row => row.storesInForce,
                      show: row => `${row.storesInForce} / ${row.stores}`,
                    },
                  ]}
                />
              </section>
            `
          },
        }}
      <//>`
  },
}

/* If the stores do not fit one page, the list has only those that lack the version. */
async function readRollout(number, options) {
  const first = await get(`/rules/${number}`, options)
  const page = first.next ? await get(`/rules/${number}?attention=true&cursor=0`, options) : first
  const stores = page.rollout.sort((a, b) => a.store.localeCompare(b.store))
  return { stores, all: page.stores, received: page.stores_received, isLarge: !!first.next, isPartial: !!page.next }
}

const Rollout = ({ of: { stores, all, received, isLarge, isPartial }, reload }) => {
  const ready = stores.filter(store => ['in_force', 'waiting', 'replaced'].includes(store.state))
  return html`<section class="card rollout">
    <div class="section-head">
      <h2>${t('下发', 'Roll-out')}</h2>
      <button type="button" class="link" onClick=${reload}>${t('刷新', 'Refresh')}</button>
    </div>
    <div class="progress" aria-hidden="true">
      <span style=${{ width: `${(100 * received) / Math.max(all, 1)}%` }}></span>
    </div>
    <p>
      ${t(
        `${count(all)} 家门店中 ${count(received)} 家已收到。`,
        `${count(received)} of ${count(all)} stores have received this version.`,
      )}
      ${
        received < all &&
        t(
          '其余门店收到前沿用原有规则；离线门店恢复联网后会自动收到。',
          ' The others keep their current rules until then. Offline stores receive it when they reconnect.',
        )
      }
    </p>
    ${
      isLarge &&
      html`<p class="hint">
        ${t(
          '这里只列出尚未收到的门店，最多 1,000 家。完整列表请用 tribctl rules show 查看。',
          'Only stores that lack this version are listed, at most 1,000. tribctl rules show lists all.',
        )}
      </p>`
    }
    <${DataTable}
      id=${store => store.store}
      rows=${[...stores.filter(store => !ready.includes(store)), ...ready]}
      file=${isPartial ? null : 'roll-out'}
      empty=${isLarge ? t('所有门店均已收到。', 'All stores have it.') : t('暂无门店。', 'No stores yet.')}
      columns=${[
        {
          title: t('门店', 'Store'),
          kind: 'text',
          value: store => store.store,
          show: store => html`<${Store} of=${storeOf(store.store)} />`,
        },
        stateColumn(),
        { title: t('当前版本', 'Current version'), kind: 'count', minor: true, value: store => store.rules_version },
      ]}
    />
  </section>`
}

function decisionInWords(proposal) {
  if (proposal.state === 'approved') return t('批准', 'Approved')
  return proposal.decided_by === proposal.by ? t('撤回', 'Withdrawn') : t('驳回', 'Rejected')
}

const failureOf = p => (p.outcome.conflict ? proposalConflictInWords(p) : failureInWords(p.outcome))

const Story = ({ version, proposal, state }) => html`<section class="card">
  <dl class="facts wide">
    <dt>${t('状态', 'Status')}</dt>
    <dd><${Mark} of=${state} />${state === 'failed' && ' ' + failureOf(proposal)}</dd>
    <dt>${t('原因', 'Reason')}</dt>
    <dd>${reasonOf(version ?? proposal)}</dd>
    ${proposal && html`<dt>${t('申请', 'Proposed')}</dt><dd>${userName(proposal.by)} · ${moment(proposal.at)}</dd>`}
    ${
      proposal?.decided_by &&
      html`
        <dt>${decisionInWords(proposal)}</dt>
        <dd>
          ${[userName(proposal.decided_by), moment(proposal.decided_at), proposal.decided_reason]
            .filter(Boolean)
            .join(' · ')}
        </dd>
      `
    }
    <dt>${t('生效时间', 'Starts')}</dt>
    <dd>${storeTime((version ?? proposal).starts_at)}</dd>
  </dl>
</section>`

/* The approver sees the findings that `tribctl rules check` would report to the author. */
const Checked = {
  props: ['rules', 'source'],
  setup(props) {
    const check = keepTrying(props.rules)
    return () => [
      html`<div class="stack findings" aria-busy=${check.isBusy}>
        <${Findings} of=${check} file=${props.source.file} />
      </div>`,
      html`<${Overlaps} check=${check} source=${props.source} />`,
    ]
  },
}

/* When these rules are in force, or would be. Those of a proposal that has ended never are. */
function termOf(version, proposal) {
  if (version)
    return { from: version.state === 'waiting' ? version.starts_at : null, isOver: version.state === 'replaced' }
  return proposal.state === 'waiting' ? { from: proposal.starts_at } : null
}

/* The version that another one or a proposal is compared with. Changes leave out the versions that wait. */
function earlierThan(versions, version, proposal) {
  const isOfChanges = proposal?.subject.kind === 'rule_changes'
  if (isOfChanges && !version) return proposal.base_version > 0 && { version: proposal.base_version }
  const hadBegun = other => !other.starts_at || other.starts_at <= local(version.published_at).replace(' ', 'T')
  const number = version?.version ?? Number(proposal.subject.id)
  const listed = versions.find(
    other => other.version < number && (!isOfChanges || version.starts_at || hadBegun(other)),
  )
  return listed ?? (versions.at(-1)?.version > 1 && number > 1 && { version: number - 1 })
}

/* One version or proposal. A proposal that was approved is shown as its version. */
const One = {
  props: ['version', 'proposal'],
  setup(props) {
    const sources = sourceReader()
    const one = load(async options => {
      const { versions, as_of: now } = await readVersions(options)
      // The list has only the newest 1,000 versions.
      const find = async n =>
        versions.find(other => other.version === n) ??
        (n < versions.at(-1)?.version ? { ...(await get('/rules/' + n, options)), state: 'replaced' } : undefined)
      const id = props.proposal ?? (await find(Number(props.version)))?.proposal
      const proposal = id && (await get('/proposals/' + encodeURIComponent(id), options))
      const version = await find(props.proposal ? proposal.outcome?.version : Number(props.version))
      if (!version && !['rules', 'rule_changes'].includes(proposal?.subject.kind)) throw NOT_FOUND
      const number = version?.version ?? (proposal.subject.kind === 'rules' && Number(proposal.subject.id))
      const earlier = earlierThan(versions, version, proposal)
      const before = earlier ? await unlessLost(sources.version(earlier.version, options)) : undefined
      return {
        as_of: now,
        number,
        version,
        proposal,
        versions,
        source: await (version ? sources.version(number, options) : sources.proposal(proposal.id, options)),
        before,
        earlier: before && earlier,
        rollout: version && (await readRollout(number, options)),
      }
    })
    const rules = () => ({ file: one.data.source.text, ...one.data.source.from })

    async function edit({ source, versions }) {
      beginFile(versions, versions[0] && (await unlessLost(sources.version(versions[0].version))), source)
      go('/offers', { edit: 1 })
    }

    const button = (words, onClick, type) =>
      html`<${ElButton} type=${type} onClick=${onClick}>${{ default: () => words }}<//>`
    function title() {
      if (!one.data) return t('优惠', 'Offers')
      const { number, source, proposal } = one.data
      const name = versionName(source.file.name)
      if (!number) return t(`修改申请 ${proposal.id}`, `Proposed changes ${proposal.id}`)
      return t(`第 ${number} 版：${name}`, `Version ${number}: ${name}`)
    }

    return () =>
      html`<${Page} class="offer" title=${title()} of=${one}>
        ${{
          actions({ proposal, source, number }) {
            const waits = proposal?.state === 'waiting'
            const catalog = catalogOf(source)
            return html`
              <a href="#/offers">${t('全部优惠', 'All offers')}</a>
              <a href="#/versions">${t('版本记录', 'All versions')}</a>
              <button
                type="button"
                class="link"
                onClick=${() => save(`rules-${number || 'proposed'}.json`, source.text)}
              >
                ${t('下载文件', 'Download file')}
              </button>
              ${
                catalog &&
                html`<button type="button" class="link" onClick=${() => saveCatalog(catalog)}>
                  ${t('下载商品目录', 'Download catalog')}
                </button>`
              }
              ${
                may('propose') &&
                number > 0 &&
                !waits &&
                button(t('复制并编辑', 'Copy and edit'), () => edit(one.data).catch(notifyError))
              }
              ${
                waits &&
                may('propose') &&
                proposal.by === user.value.name &&
                button(t('撤回…', 'Withdraw…'), () => decide(proposal, 'withdraw', one.reload))
              }
              ${
                waits &&
                mayApprove(proposal.by) &&
                button(t('驳回…', 'Reject…'), () => decide(proposal, 'reject', one.reload))
              }
              ${
                waits &&
                mayApprove(proposal.by) &&
                button(
                  t('批准并下发…', 'Approve and roll out…'),
                  () => decide(proposal, 'approve', one.reload),
                  'primary',
                )
              }
            `
          },
          default: ({ versions, version, number, proposal, source, before, earlier, rollout }) => html`
            ${!version && html`<${Checked} rules=${rules} source=${source} />`}
            ${
              number > 0 &&
              proposal?.state === 'waiting' &&
              html`<${Overtaken}
              versions=${versions}
              at=${proposal.starts_at}
            />`
            }
            ${!number && html`<section class="card"><${ChangeFacts} of=${proposal} hasWarnings=${true} /></section>`}
            <div class="columns">
              <${Changes}
                onlyChanges=${!number}
                source=${source}
                before=${before}
                term=${termOf(version, proposal)}
                title=${
                  earlier
                    ? t(`规则，与第 ${earlier.version} 版相比`, `Rules, compared with version ${earlier.version}`)
                    : t('规则', 'Rules')
                }
              />
              <div class="stack">
                <${Story} version=${version} proposal=${proposal} state=${version?.state ?? stateOf(proposal)} />
                <${ReceiptTrial} rules=${rules} source=${source} />
                ${rollout && html`<${Rollout} of=${rollout} reload=${one.reload} />`}
                <${DayTrial} rules=${rules} source=${source} />
              </div>
            </div>
          `,
        }}
      <//>`
  },
}

function chosenOne() {
  const { version, proposal } = route.query
  const key = `${version} ${proposal}`
  return (version || proposal) && html`<${One} key=${key} version=${version} proposal=${proposal} />`
}

export const Versions = () => chosenOne() || html`<${VersionList} />`

export function Offers() {
  const { edit, section, rule } = route.query
  const path = route.path in OFFER_PAGES ? route.path : '/offers' // as a home page, it may have any address
  if (!may('rules')) return html`<${StoreOffers} path=${path} />`
  if (edit && section && draft.value && !draft.value.isFile)
    return html`<${OfferForm} key=${rule} section=${section} rule=${rule} />`
  if (edit && draft.value) return html`<${Editor} open=${{ section, rule }} />`
  return chosenOne() || html`<${OfferList} path=${path} />`
}
