// Follow-ups 回访: the screen with the open ones, and the list of one member's, with the dialog that writes a note.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { DataTable } from '../parts/data-table.js'
import { State } from '../parts/marks.js'
import { storeName, userName } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { actionsColumn } from '../parts/row-actions.js'
import { Choice, StoreChoice } from '../reports/filters.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import {
  MINOR,
  accountColumn,
  change,
  column,
  loadList,
  openCrmForm,
  section,
  today,
  withoutEmpty,
} from '../parts/crm.js'

const notesPath = account => `/crm/accounts/${account}/notes`

const write = (account, reload) =>
  openCrmForm({
    title: () => t('添加回访记录', 'Add a note'),
    effect: () =>
      t(
        '记录加密保存，不能修改。会员导出个人资料时可以看到它；删除会员资料时一并删除。',
        'The note is stored encrypted, and cannot be changed. It is exported and erased with the member’s data.',
      ),
    fields: [
      {
        name: 'text',
        label: () => t('内容', 'Note'),
        type: 'textarea',
        maxLength: 500,
        isVerbatim: true,
        isRequired: true,
      },
      {
        name: 'due_on',
        label: () => t('下次回访日期（选填）', 'Due date (optional)'),
        hint: () => t('不能早于今天。填写后会列入待回访。', 'Today or later. It makes the note an open follow-up.'),
        type: 'date',
      },
    ],
    submit: ({ text, due_on: due }) => change(notesPath(account), { text, due_on: due || undefined }, reload),
  })

function subject({ note, campaign_name: campaign }) {
  if (campaign) return t(`营销活动“${campaign}”`, `Campaign “${campaign}”`)
  return note ?? t('（无法解密）', '(cannot be decrypted)')
}

const close = (row, reload) =>
  openCrmForm({
    title: () => t('完成回访', 'Close the follow-up'),
    effect: () => subject(row),
    submit: () => change(`/crm/follow-ups/${encodeURIComponent(row.id)}/close`, {}, reload),
  })

const isOpen = row => row.due_on !== null && row.closed_by === null

function Due({ of: row }) {
  if (!row.due_on) return '—'
  if (!isOpen(row))
    return html`<span>
      <${State} of="resolved" as=${t('已回访', 'Closed')} />
      <small>${userName(row.closed_by)}</small>
    </span>`
  const isLate = row.due_on < today()
  return html`<span>
    <${State} of=${isLate ? 'warning' : 'open'} as=${row.due_on} />
    ${isLate && html`<small>${t('已逾期', 'overdue')}</small>`}
  </span>`
}

const columns = reload => [
  column(t('内容', 'Note'), 'text', subject, {
    show: row => html`<span class="free-text">
      ${subject(row)}
      <small>${[row.opened_on, userName(row.written_by)].filter(Boolean).join(' · ')}</small>
    </span>`,
  }),
  column(t('回访日期', 'Due'), 'text', row => row.due_on, { show: row => html`<${Due} of=${row} />` }),
  ...(may('change_cards')
    ? [actionsColumn(subject, row => [isOpen(row) && [t('完成', 'Close'), () => close(row, reload)]])]
    : []),
]

export const MemberNotes = {
  props: ['account'],
  setup({ account }) {
    const { state } = loadList(notesPath(account))
    const table = ({ items }) =>
      html`<${DataTable}
        id=${row => row.id}
        rows=${items}
        columns=${columns(state.reload)}
        firstRows=${5}
        empty=${t('暂无回访记录。', 'No notes yet.')}
      />`

    return () =>
      section(
        t('回访', 'Follow-ups'),
        [may('change_cards') && [t('添加回访记录', 'Add a note'), () => write(account, state.reload)]],
        html`<${Part} of=${state}>${{ default: table }}<//>`,
      )
  },
}

const OpenList = {
  props: ['store', 'only'],
  setup({ store, only }) {
    const query = new URLSearchParams(withoutEmpty({ store, only, limit: 100 }))
    const { state, more } = loadList('/crm/follow-ups?' + query)
    const choose = changed => go('/follow-ups', withoutEmpty({ store, only, ...changed }))
    const filters = () => html`<div class="entries">
      <${StoreChoice} value=${store} choose=${code => choose({ store: code })} />
      <${Choice}
        label=${t('显示', 'Show')}
        options=${[
          ['', t('全部回访', 'All follow-ups')],
          ['notes', t('仅回访记录', 'Only notes')],
        ]}
        value=${only}
        choose=${one => choose({ only: one })}
      />
    </div>`

    return () =>
      html`<${Page} title=${t('待回访', 'Open follow-ups')} of=${state}>
        ${{
          filters,
          default: ({ items, next }) => html`<section class="card crm">
            <${DataTable}
              id=${row => row.id}
              rows=${items}
              isPartial=${Boolean(next)}
              columns=${[
                accountColumn(),
                column(t('门店', 'Store'), 'text', row => storeName(row.store), MINOR),
                ...columns(state.reload),
              ]}
              empty=${t(
                '没有待回访的会员。可在会员的卡页面添加回访，营销活动也可以自动生成。',
                'No open follow-ups. Add one on a card’s page, or let a campaign open them.',
              )}
            />
            ${more()}
          </section>`,
        }}
      <//>`
  },
}

export function FollowUps() {
  const { store, only } = route.query
  return html`<${OpenList} key=${[store, only].join()} store=${store} only=${only} />`
}
