// Each store's posters. Whoever joins by their QR codes becomes a member of that store.
import { ElButton, html, ref, watch } from '../libraries.js'
import { said, t } from '../language.js'
import { get, getPages, load } from '../api.js'
import { withoutEmpty } from '../parts/crm.js'
import { withNames } from '../parts/names.js'
import { More, Page } from '../parts/page.js'
import { QrCode } from '../parts/qr-code.js'
import { StorePicker } from '../parts/store-picker.js'
import { Choice } from '../reports/filters.js'
import { go, route } from '../route.js'
import { ChainName } from './brand.js'

const REFUSALS = ['poster_store_closed', 'poster_store_not_open']

const isForOrdering = () => route.query.for === 'ordering'
const urlOf = poster => (isForOrdering() ? poster.order_url : poster.url)

function headlines(canRegister) {
  if (isForOrdering())
    return [t('扫码点单', 'Scan to order'), t('手机下单，到店自取，不用排队', 'Order ahead, and skip the queue')]
  return [
    canRegister ? t('扫码入会', 'Scan to join') : t('会员请扫码', 'For members'),
    t('手机就是会员卡，余额、积分随时查', 'Your phone is your member’s card'),
  ]
}

const isGiftPrinted = ref(true)

const Gift = ({ gift }) => html`<p class="gift">
  <b>${t('入会即送券', 'Join for a coupon')}</b>
  ${said(gift)}
  <small>${t('限新会员，数量有限，以扫码页面为准', 'For new members, while the page offers it')}</small>
</p>`

const GiftChoice = () => html`<label class="note">
  <input
    type="checkbox"
    checked=${isGiftPrinted.value}
    onChange=${event => {
      isGiftPrinted.value = event.target.checked
    }}
  />
  ${t('印上开卡礼。活动修改或结束后，请更换海报。', 'Print the welcome coupon. Replace the posters when it changes or ends.')}
</label>`

const Poster = ({ poster, brand, canRegister, gift }) => html`<article
  class="poster"
  style=${{ background: brand.color }}
>
  <${ChainName} brand=${brand} />
  <strong>${headlines(canRegister)[0]}</strong>
  ${
    gift && isGiftPrinted.value && !isForOrdering()
      ? html`<${Gift} gift=${gift} />`
      : html`<p>${headlines(canRegister)[1]}</p>`
  }
  <${QrCode} key=${urlOf(poster)} text=${urlOf(poster)} />
  <h2>${said(poster.name)}</h2>
  <small>${[poster.address, poster.phone].filter(Boolean).join(' · ')}</small>
  <small>${urlOf(poster)}</small>
</article>`

const notServed = () =>
  t(
    '会员中心尚未开通。请在“设置 › 收款与短信”中设置短信和会员中心；它还需要运维人员提供一个域名。',
    'The member’s page is not set up. Set up SMS and the page under Settings › Payments and SMS. ' +
      'It also needs a domain from your system administrator.',
  )

const noStores = () =>
  isForOrdering()
    ? t('请先在“线上点单”中为门店开通。', 'First switch a store on, under Online ordering.')
    : t('还没有已入网的门店。', 'No store has enrolled yet.')

/* `whyNone()` explains an empty list. */
async function readPosters(pages, options) {
  if (!(await get('/crm/channels', options)).page_url) return { items: [], whyNone: notServed }
  const { store } = route.query
  const path = '/crm/posters?' + new URLSearchParams({ limit: 50, ...(store && { store }) })
  try {
    const [list, brand] = await Promise.all([getPages(path, pages, options), get('/crm/brand', options)])
    return { ...list, items: list.items.filter(urlOf), brand, whyNone: noStores }
  } catch (error) {
    if (error.code === 'not_found')
      return { items: [], whyNone: () => t(`没有门店 ${store}。`, `There is no store ${store}.`) }
    if (!REFUSALS.includes(error.code)) throw error
    return { items: [], whyNone: () => said(error.message) }
  }
}

function advice(canRegister) {
  if (isForOrdering())
    return t('扫码后直接打开该店的菜单，不必先入会。', 'Each poster opens its store’s menu. Customers need not join.')
  if (!canRegister)
    return t(
      '顾客暂时不能扫码入会，海报只供已有会员登录。如需在线入会，请运维人员添加线上门店 ONLINE。',
      'Only existing members can use these posters. For joining, your system administrator must add the store ONLINE.',
    )
  return t(
    '顾客扫哪家店的海报入会，就是哪家店的会员。每张海报打印一页，请摆在该店的收银台旁。',
    'Whoever joins by a poster becomes a member of its store. Each poster prints on one page, for that store’s till.',
  )
}

const printLabel = ({ items, next }) =>
  next ? t(`打印前 ${items.length} 张`, `Print the first ${items.length}`) : t('打印', 'Print')

const List = ({ items, brand, can_register: canRegister, gift, next, more }) => html`
  <p class="note">
    ${advice(canRegister)}${' '}
    ${t('店名、地址和电话在“门店”中修改。', 'Names, addresses and phone numbers are set under Stores.')}
  </p>
  ${gift && !isForOrdering() && html`<${GiftChoice} />`}
  <div class="posters">
    ${items.map(poster => html`<${Poster} key=${poster.store} ...${{ poster, brand, canRegister, gift }} />`)}
  </div>
  ${next && html`<${More} show=${more} />`}`

export const Posters = {
  setup() {
    let pages = 1
    const state = load(options => withNames(readPosters(pages, options), options))
    watch(
      () => [route.query.store, route.query.for].join(),
      () => route.path === '/posters' && state.reload(),
    )
    function more() {
      pages++
      state.reload()
    }
    const choose = changed => go('/posters', withoutEmpty({ ...route.query, ...changed }))
    const actions = list => html`<${Choice}
        label=${t('海报', 'Poster')}
        options=${[
          ['', t('入会海报', 'For joining')],
          ['ordering', t('点单海报', 'For ordering')],
        ]}
        value=${route.query.for}
        choose=${one => choose({ for: one })}
      />
      <${StorePicker}
        label=${t('门店', 'Store')}
        value=${route.query.store ?? ''}
        others=${[['', t('全部门店', 'All stores')]]}
        except="ONLINE"
        choose=${store => choose({ store })}
      />
      ${list.items.length > 0 && html`<${ElButton} type="primary" onClick=${() => print()}>${printLabel(list)}<//>`}`

    return () =>
      html`<${Page} title=${t('门店海报', 'Posters')} of=${state}>
        ${{
          actions,
          default: data =>
            data.items.length > 0
              ? html`<${List} ...${data} more=${more} />`
              : html`<p class="card nothing">${data.whyNone()}</p>`,
        }}
      <//>`
  },
}
