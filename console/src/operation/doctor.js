// The Diagnostics screen: what `tribctl doctor` finds at HQ, with the cause of each problem and what to do.
import { ElButton, html } from '../libraries.js'
import { t } from '../language.js'
import { load, post } from '../api.js'
import { Finding, ORDER, examine } from '../parts/findings.js'
import { openForm } from '../parts/form.js'
import { notify } from '../parts/notify.js'
import { Page } from '../parts/page.js'
import { may } from '../session.js'

const UNCONFIRMED = ['books_no_watermark', 'books_long_outage']

const confirmTitle = () => t('确认只是重启', 'Confirm the restart')

const mayConfirmRestart = findings =>
  may('books') && may('approve') && findings?.some(finding => UNCONFIRMED.includes(finding.code))

const confirmRestart = reload =>
  openForm({
    title: confirmTitle,
    effect: () =>
      t(
        '总部将不再等待离线的门店和中继，余额恢复跨店使用。请先向运维人员核实：总部服务器没有回滚到快照或备份。' +
          '否则余额可能被重复消费，损失由连锁企业承担。',
        'HQ stops waiting for the offline stores and relays, and cards pay across stores again. First ask your ' +
          'sysadmin whether HQ’s machine was put back from a snapshot or a backup. If it was, do not confirm: ' +
          'balances could be spent twice, at the chain’s cost.',
      ),
    submit: async ({ reason }) => {
      await post('/books/confirm-restart', { reason }).finally(reload)
      notify(t('已确认，总部将在半分钟内恢复运行。', 'Confirmed. HQ continues within half a minute.'))
    },
  })

const Actions = ({ findings, reload }) => html`
  ${
    mayConfirmRestart(findings) &&
    html`<${ElButton} type="primary" onClick=${() => confirmRestart(reload)}>${confirmTitle()}<//>`
  }
  <${ElButton} onClick=${reload}>${t('重新检查', 'Check again')}<//>
`

function Findings({ findings }) {
  const [problems, warnings, sound] = ORDER.map(state => findings.filter(finding => finding.state === state))
  const summary =
    problems.length + warnings.length === 0
      ? t('一切正常', 'All is well')
      : t(
          `故障 ${problems.length} 项，注意 ${warnings.length} 项`,
          `Problems: ${problems.length}. Warnings: ${warnings.length}.`,
        )
  return html`<section class="card doctor">
    <h2>${summary}</h2>
    <ul>
      ${[...problems, ...warnings, ...sound].map(finding => html`<${Finding} of=${finding} />`)}
    </ul>
    <p class="hint">
      ${t(
        '以上是总部的自检结果，包括总部所知的中继和门店情况。要检查某台主机或中继本身，请在该机器上运行 tribctl doctor。',
        'HQ has examined itself, and what it knows of relays and stores. ' +
          'To examine a store’s host or a relay, run tribctl doctor on that machine.',
      )}
    </p>
  </section>`
}

const read = async options => ({ ...(await examine(options)), as_of: new Date().toISOString() })

/* HQ asks the relays, and names no reason to wait any longer. */
function isAboutToContinue({ findings }) {
  const problems = findings.filter(({ state, code }) => state === 'problem' && code.startsWith('books_'))
  return problems.length === 1 && problems[0].code === 'books_asking'
}

export const Doctor = {
  setup() {
    const state = load(read, { isCostly: true, isPending: isAboutToContinue }) // HQ writes to its disk to measure it

    return () =>
      html`<${Page} title=${t('诊断', 'Diagnostics')} of=${state}>
        ${{
          actions: () => html`<${Actions} findings=${state.data?.findings} reload=${state.reload} />`,
          default: ({ findings }) => html`<${Findings} findings=${findings} />`,
        }}
      <//>`
  },
}
