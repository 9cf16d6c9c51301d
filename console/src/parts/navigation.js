// Draws the menu of `menu.js`: the sidebar, the tabs above a page, the page of settings, and the header's link to what
// waits for the user. On a phone the sidebar is one row, and the items that do not fit are behind "More".
import { html, onMounted, onUnmounted, ref, watch } from '../libraries.js'
import { t } from '../language.js'
import { get, load } from '../api.js'
import { may } from '../session.js'
import { submissions } from './form.js'
import { Icon } from './icons.js'
import { NO_DATA, Page } from './page.js'

const PHONE_ITEMS = 5 // including "More"
const BADGE_MAX = 99

const addressOf = ({ pages }) => '#' + pages[0].path
const has = ({ pages }, page) => pages.includes(page)
const listsSections = item => item.sections.length > 1 && !item.hasLinkPage

const sectionLinks = (item, page) =>
  item.sections.map(
    section => html`<a key=${addressOf(section)} href=${addressOf(section)} aria-current=${has(section, page) || null}>
      ${section.title()}
    </a>`,
  )

function Item({ item, page }) {
  const isOpen = has(item, page) && listsSections(item)
  return [
    html`<a
      class=${['item', item.hasLinkPage && 'at-foot', isOpen && 'open']}
      href=${addressOf(item)}
      aria-current=${has(item, page) || null}
    >
      <${Icon} of=${item.icon} />
      <span>${item.title()}</span>
    </a>`,
    isOpen && html`<div class="sections">${sectionLinks(item, page)}</div>`,
  ]
}

/* `page` is the open one. */
export const Menu = {
  props: ['items', 'page'],
  setup(props) {
    const isOpen = ref(false)
    const button = ref(null)

    function onClick({ target }) {
      isOpen.value = Boolean(button.value?.contains(target)) && !isOpen.value
    }
    function onKeydown({ key }) {
      if (key !== 'Escape' || !isOpen.value) return
      isOpen.value = false
      button.value.focus()
    }
    onMounted(() => addEventListener('click', onClick))
    onUnmounted(() => removeEventListener('click', onClick))

    const link = item => html`<${Item} key=${item.icon} item=${item} page=${props.page} />`

    return () => {
      const inRow = props.items.length > PHONE_ITEMS ? PHONE_ITEMS - 1 : PHONE_ITEMS
      const rest = props.items.slice(inRow)
      return html`<nav class="menu" aria-label=${t('主菜单', 'Main menu')} onKeydown=${onKeydown}>
        ${props.items.slice(0, inRow).map(link)}
        ${
          rest.length > 0 &&
          html`<button
            type="button"
            ref=${button}
            class=${{ current: rest.some(item => has(item, props.page)) }}
            aria-expanded=${String(isOpen.value)}
            aria-controls="menu-rest"
          >
            <${Icon} of="more" />
            <span>${t('更多', 'More')}</span>
          </button>`
        }
        <div id="menu-rest" class=${{ open: isOpen.value }}>${rest.map(link)}</div>
      </nav>`
    }
  },
}

/* On a phone the tabs are one row that scrolls. */
function showCurrent(row) {
  const tab = row?.querySelector('[aria-current]')
  if (tab) row.scrollLeft = tab.offsetLeft - row.offsetLeft - (row.clientWidth - tab.clientWidth) / 2
}

/* The last answer of `GET /v1/inbox`. */
const waiting = ref({})

const Badge = ({ n }) => n > 0 && html`<span class="badge">${n > BADGE_MAX ? BADGE_MAX + '+' : n}</span>`

/* Above `page`, which belongs to `item`. A phone has no sidebar, so it gets the item's sections here. */
export function Tabs({ item, page }) {
  const section = item.sections.find(one => has(one, page))
  if (!section) return null
  const tab = one => html`<a key=${one.path} href=${'#' + one.path} aria-current=${one === page ? 'page' : null}>
    ${one.title()}<${Badge} n=${waiting.value[one.count]} />
  </a>`
  return [
    listsSections(item) &&
      html`<nav ref=${showCurrent} class="section-row" aria-label=${item.title()}>${sectionLinks(item, page)}</nav>`,
    (section.pages.length > 1 || item.hasLinkPage) &&
      html`<nav ref=${showCurrent} class="tabs" aria-label=${t('页面', 'Pages')}>
        ${item.hasLinkPage && html`<a href=${addressOf(item)}>‹ ${item.title()}</a>`}
        ${section.pages.map(tab)}
      </nav>`,
  ]
}

/* It leads to the first page of `item` on which something waits. If the counts cannot be read, it has the last ones. */
export const InboxLink = {
  props: ['item'],
  setup(props) {
    const state = load(async options => (may('propose') ? get('/inbox', options) : {}))
    watch(submissions, state.reload)
    watch(
      () => state.data,
      counts => (waiting.value = counts),
    )
    return () => {
      const { pages, title } = props.item
      const counts = pages.map(page => waiting.value[page.count] ?? 0)
      const first = pages[counts.findIndex(Boolean)] ?? pages[0]
      return html`<a class="inbox" href=${'#' + first.path}>
        ${title()}<${Badge} n=${counts.reduce((sum, n) => sum + n, 0)} />
      </a>`
    }
  },
}

const SettingsCard = ({ section }) => html`<a class="card" href=${addressOf(section)}>
  <b>${section.title()}</b>
  <small>${section.hint()}</small>
</a>`

export function SettingsLinks({ sections }) {
  const advanced = sections.filter(section => section.isAdvanced)
  const content = () => [
    html`<div class="settings-links">
      ${sections.filter(section => !section.isAdvanced).map(section => html`<${SettingsCard} section=${section} />`)}
    </div>`,
    advanced.length > 0 &&
      html`<section class="card">
        <h2>${t('高级', 'Advanced')}</h2>
        <p class="shortcuts">${advanced.map(section => html`<a href=${addressOf(section)}>${section.title()}</a>`)}</p>
      </section>`,
  ]
  return html`<${Page} title=${t('设置', 'Settings')} of=${NO_DATA}>${{ default: content }}<//>`
}
