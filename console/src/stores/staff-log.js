// The part of Loss prevention that lists sign-ins and sensitive acts at counters and reception pages.
import { html, ref } from '../libraries.js'
import { t, word, wordOptions } from '../language.js'
import { getAll, getPages, load } from '../api.js'
import { count, local, moment } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { storeColumn } from '../parts/marks.js'
import { Failure, More } from '../parts/page.js'
import { route } from '../route.js'
import { Choice, present } from '../reports/filters.js'
import { column } from '../reports/frame.js'

const FIRST_ROWS = 10

const nameOf = (event, field) => event[`${field}_name`] ?? event[field]

function detailOf({ kind, detail }) {
  if (kind === 'order_cleared') return `¥${detail}`
  return kind === 'approved' ? word('approved_for', detail) : detail
}

function details(event) {
  const [colleague, approver] = [nameOf(event, 'colleague'), nameOf(event, 'approved_by')]
  const parts = [
    event.times > 1 && t(`共 ${count(event.times)} 次`, `${count(event.times)} times`),
    detailOf(event),
    colleague && t(`涉及员工 ${colleague}`, `of ${colleague}`),
    approver && t(`授权人 ${approver}`, `approved by ${approver}`),
  ]
  return parts.filter(Boolean).join(' · ')
}

const text = (title, value, more) => ({ title, kind: 'text', value, ...more })

function columns() {
  const act = text(t('操作', 'Act'), event => word('staff_event', event.kind))
  return [
    text(t('时间', 'Time'), event => local(event.at), { show: event => moment(event.at) }),
    storeColumn(event => event.store),
    text(t('员工', 'Employee'), event => nameOf(event, 'staff')),
    {
      ...act,
      show: event => html`<span>${act.value(event)} <small>${details(event)}</small></span>`,
      saved: [act, text(t('详情', 'Details'), details)],
    },
    column(t('收银台', 'Lane'), 'text', 'lane', { minor: true }),
    column(t('来源地址', 'From'), 'text', 'address', { minor: true }),
  ]
}

const kinds = () => [
  ['', t('全部操作', 'All acts')],
  ...wordOptions('staff_event').map(([kind, title]) => [kind, title()]),
]

export const StaffLog = {
  props: ['report'],
  setup(props) {
    const { from, to } = props.report
    const { store, region } = route.query
    const kind = ref('')
    let pages = 1
    const path = () => '/staff-events?' + new URLSearchParams(present({ from, to, store, region, kind: kind.value }))
    const state = load(options => getPages(path(), pages, options), { isCostly: true })

    function show(newKind, newPages) {
      kind.value = newKind
      pages = newPages
      state.reload()
    }

    const table = ({ items, next }) => html`
      <${DataTable}
        id=${event => items.indexOf(event)}
        rows=${items}
        columns=${columns()}
        firstRows=${pages === 1 ? FIRST_ROWS : null}
        isPartial=${Boolean(next)}
        readAll=${next ? async () => (await getAll(path())).items : null}
        file=${`staff-log-${from}-${to}`}
        empty=${t('这段时间没有记录。', 'No events in these days.')}
      />
      ${next && html`<${More} show=${() => show(kind.value, pages + 1)} />`}
    `

    return () => html`<section class="card staff-log">
      <div class="section-head">
        <h2>${t('员工操作记录', 'Staff log')}</h2>
        <${Choice} label=${t('操作', 'Act')} value=${kind.value} options=${kinds()} choose=${value => show(value, 1)} />
      </div>
      ${state.error ? html`<${Failure} error=${state.error} retry=${state.reload} />` : state.data && table(state.data)}
    </section>`
  },
}
