// The part of an account's page that shows the audit log: who at HQ has looked at the account or changed it.
import { html, ref } from '../libraries.js'
import { t } from '../language.js'
import { getAll, load } from '../api.js'
import { local } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { callInWords, outcome } from '../parts/log-words.js'
import { userName } from '../parts/names.js'
import { More } from '../parts/page.js'
import { Part } from '../parts/part.js'

const DAYS = 90

const columns = () => [
  { title: t('时间', 'Time'), kind: 'text', value: row => local(row.at) },
  { title: t('用户', 'User'), kind: 'text', value: row => userName(row.by) },
  { title: t('IP 地址', 'IP address'), kind: 'text', minor: true, value: row => row.from },
  { title: t('操作', 'Action'), kind: 'text', value: callInWords },
  { title: t('结果', 'Result'), kind: 'text', value: outcome },
  { title: t('原因', 'Reason'), kind: 'text', minor: true, value: row => row.reason ?? '' },
]

const Calls = {
  props: ['account'],
  setup(props) {
    const state = load(options => getAll(`/log?days=${DAYS}&account=${props.account}`, options), { isCostly: true })

    return () =>
      html`<${Part} of=${state}>
        ${{
          default: ({ items }) =>
            html`<${DataTable}
              id=${row => row.id}
              rows=${[...items].reverse()}
              file="log"
              empty=${t('暂无记录。', 'No records.')}
              columns=${columns()}
            />`,
        }}
      <//>`
  },
}

/* The log is read only on request, because that searches all of it, and is logged itself. */
export const CardLog = {
  props: ['account'],
  setup(props) {
    const isShown = ref(false)

    return () =>
      html`<section class="card log">
        <h2>${t('操作日志', 'Audit log')}</h2>
        ${
          isShown.value
            ? html`<${Calls} key=${props.account} account=${props.account} />`
            : html`<${More}
                words=${t(`查看最近 ${DAYS} 天的操作日志`, `Show the last ${DAYS} days`)}
                show=${() => (isShown.value = true)}
              />`
        }
      </section>`
  },
}
