// The Books check screen, which runs the check and shows its progress and result, and the line about it on Today.
import { ElButton, html, onUnmounted, watch } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load, post } from '../api.js'
import { count, lasting, moment } from '../format.js'
import { readNames } from '../members/marks.js'
import { accountLink } from '../parts/crm.js'
import { DataTable } from '../parts/data-table.js'
import { Metric, State } from '../parts/marks.js'
import { Page } from '../parts/page.js'
import { ActionError, useAction } from '../finance/inputs.js'
import { placeInWords, valueInWords } from './difference-words.js'

const PATH = '/books/checks'
const POLL_MS = 1000
const STALE_MS = 48 * 3_600_000

function Verdict({ of: { last, has_failed: hasFailed, as_of: now } }) {
  if (hasFailed) return html`<${State} of="late" as=${t('最近一次核对未能完成', 'The last check did not finish')} />`
  if (!last) return html`<${State} of="not_compared" as=${t('尚未核对', 'Not checked yet')} />`
  const n = count(last.result.difference)
  if (last.result.difference > 0) return html`<${State} of="late" as=${t(`发现 ${n} 处差异`, `Differences: ${n}`)} />`
  const age = lasting(last.at, now)
  return Date.parse(now) - Date.parse(last.at) > STALE_MS
    ? html`<${State} of="differs" as=${t(`上次核对无误，但已过去 ${age}`, `No differences, but ${age} ago`)} />`
    : html`<${State} of="matched" as=${t('账目无误', 'No differences')} />`
}

/* For Today, and for a month that is still to be closed. If HQ cannot be reached, that page says so itself. */
export const LastCheck = {
  setup() {
    const state = load(PATH)
    return () => {
      const { data } = state
      if (!data) return null
      const isWrong = data.has_failed || data.last?.result.difference > 0
      return html`<p class=${['last-check', isWrong ? 'note danger' : 'card']}>
        <a href="#/books-check">${t('账目核对', 'Books check')}</a>
        <${Verdict} of=${data} />
        ${data.last && !data.has_failed && html`<time datetime=${data.last.at}>${moment(data.last.at)}</time>`}
        ${data.running && html`<span>${t('正在重新核对…', 'A new check is running…')}</span>`}
      </p>`
    }
  },
}

function Progress({ of: { entries_read: read, entries_to_read: all } }) {
  const percent = all > 0 ? Math.floor((100 * read) / all) : 0
  return html`<section class="card running" role="status">
    <h2>${t('正在核对…', 'Checking…')}</h2>
    <div class="progress" aria-hidden="true"><span style=${{ width: `${percent}%` }}></span></div>
    <p>
      ${t(
        `已读取 ${percent}% 的流水。离开本页不影响核对。`,
        `${percent}% of the entries are read. The check goes on if you leave this page.`,
      )}
    </p>
  </section>`
}

const accountOf = ({ cell }) => ({ account: cell.match(/\baccount ([a-z2-7]{26})\b/)?.[1] })

function Place(difference) {
  const { account } = accountOf(difference)
  return html`${account && html`<div>${accountLink({ account })}</div>`}<div>${placeInWords(difference.cell)}</div>`
}

/* The page shows words. The exported file has the check's own texts, which the sysadmin and the runbook use. */
const column = (title, field, inWords) => ({
  title,
  kind: 'text',
  value: row => row[field],
  show: row => inWords(row[field]),
})

const Differences = ({ of: { difference, differences } }) => html`<section class="card differences">
  <h2>${t('差异', 'Differences')}</h2>
  <p class="note danger">
    ${t(
      '账目与门店签名的流水不符。请导出此表并通知运维人员，不要手工更正。' +
        '如果只有报表不符，总部会在下次夜间核对后自动重算；如果某位会员的余额不符，请先挂失其会员卡。',
      'The books do not follow from the stores’ signed journals. Export this list for the sysadmin, ' +
        'and correct nothing by hand. If only reports differ, HQ computes them again after the next nightly check. ' +
        'If a member’s balance differs, block the card first. ',
    )}
    ${
      difference > differences.length &&
      t(`这里只列出前 ${differences.length} 处。`, `Only the first ${differences.length} are listed.`)
    }
  </p>
  <${DataTable}
    id=${row => differences.indexOf(row)}
    rows=${differences}
    file="books-check"
    columns=${[
      column(t('核对项', 'Check'), 'check', code => word('difference', code)),
      { title: t('位置', 'Where'), kind: 'text', value: row => row.cell, show: Place },
      column(t('按流水应为（金额以分计）', 'By the journals (money in fen)'), 'expected', valueInWords),
      column(t('账面为（金额以分计）', 'In the books (money in fen)'), 'found', valueInWords),
    ]}
  />
</section>`

const checkedAt = ({ last }) => last?.result.as_of ?? last?.at

const Result = ({ of: { result } }) => html`
  <dl class="card metrics">
    <${Metric} title=${t('差异', 'Differences')} value=${count(result.difference)} />
    <${Metric}
      title=${t('流水', 'Entries')}
      value=${count(result.entries)}
      hint=${
        result.full_because
          ? t('从第一条流水开始核对', 'read from the first entry')
          : t(`本次新读取 ${count(result.entries_read)} 条`, `${count(result.entries_read)} read by this check`)
      }
    />
    <${Metric} title=${t('账户', 'Accounts')} value=${count(result.accounts)} />
    <${Metric} title=${t('门店', 'Stores')} value=${count(result.stores)} />
  </dl>
  ${result.difference > 0 && html`<${Differences} of=${result} />`}
`

const Summary = ({ of: data }) => html`<section class="card verdict">
  <h2><${Verdict} of=${data} /></h2>
  ${
    data.has_failed &&
    html`<p>
      ${t(
        '请重试；如仍失败，请运维人员查看总部的日志。',
        'Try again. If it fails again, ask the sysadmin to read HQ’s log.',
      )}
    </p>`
  }
  <p class="hint">
    ${t(
      '账目核对由门店签名的流水重算所有余额和分录，再与账目比对，不影响收银。总部每晚自动核对，每周做一次全量核对。' +
        '全量核对会重读全部流水并核对报表，可能需要几分钟；月结前请再做一次。',
      'The check computes every balance and posting from the stores’ signed journals, ' +
        'and compares the books with them. Stores keep selling. HQ runs it each night, and the full check each week. ' +
        'That one reads all old entries again and covers the reports, which may take minutes. ' +
        'Run it before you close a month.',
    )}
  </p>
</section>`

export const BooksCheck = {
  setup() {
    const [state, action] = [load(PATH), useAction()]
    let isPolling = false
    const timer = setInterval(async () => {
      if (!state.data?.running || state.error || isPolling) return
      isPolling = true
      const data = await get(PATH, { isRefresh: true }).catch(() => null)
      if (data) state.data = data
      else await state.reload()
      isPolling = false
    }, POLL_MS)
    onUnmounted(() => clearInterval(timer))
    watch(
      () => state.data?.last,
      last => readNames(last?.result.differences.map(accountOf) ?? []),
    )

    const start = full => () =>
      state.data.running || action.run(() => post('/books/check', { full, wait_s: 0 }).finally(state.reload))

    return () =>
      html`<${Page} title=${t('账目核对', 'Books check')} of=${state} asOf=${checkedAt}>
        ${{
          actions: ({ running }) => html`
            <${ElButton} aria-disabled=${Boolean(running)} onClick=${start(true)}>${t('全量核对', 'Full check')}<//>
            <${ElButton} type="primary" aria-disabled=${Boolean(running)} onClick=${start(false)}>
              ${t('开始核对', 'Run check')}
            <//>
          `,
          default: data => html`
            <${ActionError} of=${action} />
            ${data.running && html`<${Progress} of=${data.running} />`}
            <${Summary} of=${data} />
            ${data.last && html`<${Result} of=${data.last} />`}
          `,
        }}
      <//>`
  },
}
