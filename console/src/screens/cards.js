// The card search, which finds a customer's account by card or phone number. `card.js` shows the account that was
// found.
import { ElButton, ElInput, html, onMounted, ref } from '../libraries.js'
import { t } from '../language.js'
import { post } from '../api.js'
import { DataTable } from '../parts/data-table.js'
import { storeName, withNames } from '../parts/names.js'
import { go, route } from '../route.js'
import { mistake, plain } from '../parts/form.js'
import { errorInWords } from '../parts/reasons.js'
import { Card, CardState, hidesMembers } from './card.js'

const FOUND_MAX = 200 // of one search at the server

/* The searches for what was typed. Digits may be a phone's or a card's, so both are asked. */
function searches(text) {
  const joined = text.replace(/[\s-]/g, '')
  let byPhone = []
  if (/^\d{4}$/.test(joined)) byPhone = [{ phone_last4: joined }]
  else if (/^\+?\d{5,15}$/.test(joined)) byPhone = [{ phone: joined }]
  return [...byPhone, { card_no: /^\d+$/.test(joined) ? joined : text }]
}

/* The numbers go in the body, never in an address: addresses are logged. */
async function find(text) {
  const answers = await Promise.allSettled(searches(plain(text)).map(body => post('/cards/search', body)))
  // HQ may search only by card number. That is enough if it finds the card.
  const hasHits = answers.some(answer => answer.value?.items.length > 0)
  const failed = answers.filter(answer => answer.reason && !(hasHits && hidesMembers(answer.reason)))
  const serious =
    failed.find(answer => answer.reason.code !== 'bad_value') ?? (failed.length === answers.length && failed[0])
  if (serious?.reason?.code === 'bad_value' && /\P{ASCII}/u.test(plain(text)))
    throw mistake(
      '不能按姓名查找。请输入手机号、手机尾号四位或卡号。',
      'Names cannot be searched. Type a phone number, its last four digits, or a card’s number.',
    )
  if (serious) throw serious.reason
  return [...new Map(answers.flatMap(answer => answer.value?.items ?? []).map(hit => [hit.account, hit])).values()]
}

const open = hit => go('/cards', { account: hit.account })

const Found = ({ hits }) => html`<section class="card">
  ${
    hits.length >= FOUND_MAX &&
    html`<p class="note warning">
      ${t(
        '只列出了最新的 200 个。请用完整的手机号查找。',
        'Only the newest 200 are listed. Ask for the whole phone number.',
      )}
    </p>`
  }
  <${DataTable}
    id=${hit => hit.account}
    rows=${hits}
    open=${open}
    empty=${t(
      '没有找到。新卡要等门店的流水入账；也可以换用卡号或手机号再找。',
      'Nothing found. A new card appears when its store’s entries are booked. Try the other number, too.',
    )}
    columns=${[
      { title: t('卡号', 'Card'), kind: 'text', value: hit => hit.card_no_masked },
      {
        title: t('会员', 'Member'),
        kind: 'text',
        value: hit => [hit.member?.name, hit.member?.phone].filter(Boolean).join(' ') || '—',
      },
      { title: t('开卡门店', 'Home store'), kind: 'text', minor: true, value: hit => storeName(hit.home_store) },
      {
        title: t('状态', 'State'),
        kind: 'text',
        value: hit => hit.status,
        show: hit => html`<${CardState} of=${hit.status} />`,
      },
    ]}
  />
</section>`

const Search = {
  setup() {
    const [text, hits, error, field] = [ref(''), ref(null), ref(null), ref(null)]
    let newest = 0
    onMounted(() => field.value.focus())

    async function search(event) {
      event.preventDefault()
      const mine = ++newest
      const [found, failure] = await withNames(find(text.value.trim())).then(
        all => [all, null],
        reason => [null, reason],
      )
      if (mine !== newest) return
      hits.value = found
      error.value = failure
      if (found?.length === 1) open(found[0])
    }

    const label = () => t('手机号、手机尾号四位或卡号', 'Phone, its last four digits, or card')
    return () => html`<section class="page">
      <header class="page-head"><h1>${t('会员与卡', 'Members and cards')}</h1></header>
      <form class="card search" role="search" onSubmit=${search}>
        <${ElInput}
          ref=${field}
          size="large"
          required
          pattern=".*\\S.*"
          autocomplete="off"
          aria-label=${label()}
          placeholder=${label()}
          modelValue=${text.value}
          onInput=${value => {
            text.value = value
          }}
        />
        <${ElButton} type="primary" size="large" native-type="submit">${t('查找', 'Find')}<//>
      </form>
      ${error.value && html`<p class="note danger" role="alert">${errorInWords(error.value)}</p>`}
      ${hits.value && html`<${Found} hits=${hits.value} />`}
      <p class="hint">
        ${t(
          '在任何页面按 / 键都能回到这里。每次查找和查看都有记录。',
          'The key / brings you here from every screen. Each search and each look is logged.',
        )}
      </p>
    </section>`
  },
}

/* Only what looks like an account is sent on, so a card number that somebody types here reaches no log. */
export const Cards = () =>
  /^[a-z2-7]{26}$/i.test(route.query.account ?? '')
    ? html`<${Card} key=${route.query.account} account=${route.query.account} />`
    : html`<${Search} />`
