// The list of members: its conditions, the saved segments, the rows and their export. The page's address has the
// conditions as JSON, as the API takes them. A user who may plan offers but not see members gets only their number.
import { ElButton, html, onUnmounted, reactive, ref, watch } from '../libraries.js'
import { nameIn, t } from '../language.js'
import { get, load } from '../api.js'
import { Conditions, conditionFields, draftOf, readDraft, useCount } from '../marketing/conditions.js'
import { Segments } from '../marketing/segments.js'
import { count, local } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { ExportButton } from '../parts/export-button.js'
import { openForm } from '../parts/form.js'
import { storeName, withNames } from '../parts/names.js'
import { notifyError } from '../parts/notify.js'
import { More, Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { cardNumbersPath, submitChange, whenApproved } from '../parts/permits.js'
import { errorInWords } from '../parts/reasons.js'
import { go, pushAddress, route } from '../route.js'
import { may, user } from '../session.js'
import { CardState, cardName, memberName } from './marks.js'

const PAGE_ITEMS = 50
const TYPING_MS = 400
const NEEDS_SUMS = /balance|last_sale|category/ // in the order, or in a condition

// ---- rows ----

const column = (title, kind, value, more) => ({ title, kind, value, ...more })
const MINOR = { minor: true }

const columns = () => [
  column(t('会员', 'Member'), 'text', row => memberName(row.member) || '—'),
  column(t('卡号', 'Card'), 'text', row => cardName(row.card_no_masked)),
  column(t('开卡门店', 'Home store'), 'text', row => storeName(row.home_store), MINOR),
  column(t('等级', 'Tier'), 'text', row => nameIn(row, 'tier') || '—', MINOR),
  column(t('状态', 'Status'), 'text', row => row.status, {
    ...MINOR,
    show: row => html`<${CardState} of=${row.status} />`,
  }),
  column(t('开卡日期', 'Opened'), 'text', row => local(row.opened_at).slice(0, 10), MINOR),
  column(t('最近消费', 'Last sale'), 'text', row => row.last_sale ?? '—', MINOR),
  column(t('积分', 'Points'), 'count', row => row.points, MINOR),
  column(t('余额', 'Balance'), 'money', row => row.account_balance),
]

// ---- the list ----

function totalInWords(total) {
  if (total === null) return t('会员列表', 'List of members')
  return t(`共 ${count(total)} 位会员`, total === 1 ? '1 member' : `${count(total)} members`)
}

const Sort = () => html`<select
  class="choose"
  aria-label=${t('排序', 'Sort by')}
  onChange=${({ target }) => go('/cards', { ...route.query, sort: target.value })}
>
  ${[
    ['opened', t('最新开卡', 'Newest')],
    ['balance', t('余额最高', 'Highest balance')],
    ['last_sale', t('最近消费', 'Latest sale')],
  ].map(([sort, text]) => html`<option value=${sort} selected=${sort === route.query.sort}>${text}</option>`)}
</select>`

const Unsummed = ({ entries }) => html`<p class="note warning">
  ${t(
    `还有 ${count(entries)} 条流水正在汇总，列表可能缺少部分会员。请稍后刷新。`,
    `Members may be missing, because HQ is still summing entries: ${count(entries)}. Reload in a while.`,
  )}
</p>`

const exportNumbers = () =>
  openForm({
    title: () => t('导出完整卡号', 'Export card numbers'),
    effect: () =>
      t(
        '文件包含全连锁每张卡的完整卡号及余额，不受筛选条件影响，供更换系统时使用。凭卡号即可使用未设密码的卡，请妥善保管。',
        'The file has the whole number and the balance of every card, whatever the conditions, for a move to another ' +
          'system. Guard it: a number is enough to spend a card without a PIN.',
      ) + whenApproved(),
    submit: ({ reason }) => submitChange(cardNumbersPath(), { reason }),
  })

const ExportNumbers = () =>
  may('books') &&
  may('propose') &&
  html`<${ElButton} onClick=${exportNumbers}>${t('导出完整卡号', 'Export card numbers')}<//>`

/* HQ logs each page that is read, so the list does not refresh itself. */
const Rows = {
  props: ['query', 'filters'],
  setup(props) {
    const path = `/members?limit=${PAGE_ITEMS}${props.query && '&' + props.query}`
    const total = ref(null)
    let isReading = false

    /* The count may take seconds, so the rows do not wait for it. If it fails, they are shown without it. */
    async function readFirst(options) {
      const page = await withNames(get(path, options), options)
      if (page.next)
        get('/members/count?' + props.filters, options).then(
          answer => (total.value = answer.count),
          () => {},
        )
      else total.value = page.items.length
      return page
    }
    const state = load(readFirst, { isCostly: true })

    /* A member whose figures have changed meanwhile may come a second time. */
    async function readMore() {
      if (isReading) return
      isReading = true
      const page = await get(`${path}&cursor=${state.data.next}`).catch(error => void notifyError(error))
      isReading = false
      if (!page) return
      const items = new Map([...state.data.items, ...page.items].map(row => [row.account, row]))
      state.data = { ...page, items: [...items.values()] }
    }

    const empty = () =>
      props.filters
        ? t('没有符合条件的会员，请放宽条件。', 'No member meets these conditions. Try wider ones.')
        : t(
            '还没有会员。门店开卡并上传流水后，会显示在这里。',
            'No members yet. They appear once a store opens a card.',
          )

    return () =>
      html`<${Part} of=${state}>
        ${{
          default: ({ items, next, unsummed_count: unsummed }) => html`
            ${unsummed > 0 && NEEDS_SUMS.test(props.query) && html`<${Unsummed} entries=${unsummed} />`}
            ${
              items.length > 0 &&
              html`<div class="section-head">
                <h2>${totalInWords(total.value)}</h2>
                <span class="buttons">
                  <${Sort} />
                  <${ExportButton} path=${'/members/export?' + (props.query || 'sort=opened')} file="members" />
                  <${ExportNumbers} />
                </span>
              </div>`
            }
            <${DataTable}
              id=${row => row.account}
              rows=${items}
              columns=${columns()}
              isPartial=${true}
              open=${row => go('/cards', { account: row.account })}
              empty=${empty()}
            />
            ${next && html`<${More} show=${readMore} />`}
          `,
        }}
      <//>`
  },
}

const queryOf = names =>
  new URLSearchParams(names.filter(name => route.query[name]).map(name => [name, route.query[name]])).toString()

/* Anybody can write an address. HQ refuses such conditions, and the list then says so. */
function draftInAddress() {
  try {
    return draftOf(JSON.parse(route.query.conditions ?? '{}'))
  } catch {
    return draftOf()
  }
}

/* Returns `{draft, error}`. The address follows the draft when the user stops typing, and the draft follows any other
 * change of the address. */
function useDraft() {
  const state = reactive({ draft: draftInAddress(), error: null })
  let written = route.query.conditions
  let timer = null

  function write() {
    try {
      const others = route.query.sort ? { sort: route.query.sort } : {}
      const text = JSON.stringify(readDraft(state.draft))
      state.error = null
      written = text === '{}' ? undefined : text
      if (written !== route.query.conditions)
        pushAddress('/cards', written ? { ...others, conditions: written } : others)
    } catch (error) {
      if (error instanceof Error) throw error // a mistake of ours, not of the user
      state.error = { ...error, fields: conditionFields('conditions') }
    }
  }

  watch(
    () => state.draft,
    (draft, before) => {
      clearTimeout(timer)
      if (draft === before) timer = setTimeout(write, TYPING_MS)
    },
    { deep: true },
  )
  watch(
    () => route.query.conditions,
    text => {
      if (text !== written) Object.assign(state, { draft: draftInAddress(), error: null })
      written = text
    },
  )
  onUnmounted(() => clearTimeout(timer))
  return state
}

/* For a user who may not see members. */
const CountedConditions = {
  props: ['draft'],
  setup({ draft }) {
    const counted = useCount(draft)
    return () => html`<${Conditions} draft=${draft} counted=${counted} />`
  },
}

export const MemberList = {
  setup() {
    const editor = useDraft()
    const names = load(options => withNames({}, options), { isCostly: true })
    let drafts = 0
    watch(
      () => editor.draft,
      () => drafts++,
      { flush: 'sync' },
    )

    function content() {
      const query = queryOf(['conditions', 'sort'])
      return html`
        <section class="card member-conditions">
          ${user.value.has_crm && may('rules') && html`<${Segments} draft=${editor.draft} />`}
          <${may('cards') ? Conditions : CountedConditions} key=${drafts} draft=${editor.draft} />
          ${
            may('cards') &&
            editor.error &&
            html`<p class="note warning" role="status">${errorInWords(editor.error)}</p>`
          }
        </section>
        ${
          may('cards') &&
          !editor.error &&
          html`<section class="card member-list">
            <${Rows} key=${query} query=${query} filters=${queryOf(['conditions'])} />
          </section>`
        }
      `
    }

    return () => html`<${Page} title=${t('会员', 'Members')} of=${names}>${{ default: content }}<//>`
  },
}
