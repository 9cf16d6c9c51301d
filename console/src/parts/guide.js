// The help of each page: a few steps, and then a link to its guide. The server sends the files of docs/ as they are.
import { ElDrawer, h, html, loadMarkdown, ref, shallowReactive, watch } from '../libraries.js'
import { language, t } from '../language.js'
import { helpOf } from './help.js'
import { Icon } from './icons.js'

const addressOf = path => new URL(`docs/guides/${helpOf(path).guide}${t('.zh-CN', '')}.md`, location.href)

const isServed = url => url.origin === location.origin && /\/docs\/(guides|runbooks|glossary).*\.md$/.test(url.pathname)

/* As links between the guides write it. */
const anchorOf = heading =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-')

/* A browser shows the end of a line as a space. Chinese has one only beside Latin letters and digits. */
const joinLines = text => text.replace(/(?<=[，。；：、！？）])\n *|(?<=\p{sc=Han})\n *(?!\w)/gu, '')

const TAGS = { paragraph: 'p', strong: 'strong', em: 'em', blockquote: 'blockquote', list_item: 'li' }

/* Makes elements of marked's tokens. `base` is the address of their file, and open(url) follows a link. */
function render(tokens, base, open) {
  const all = parts => parts.map(one)
  const row = (cells, tag) => html`<tr>${cells.map(cell => h(tag, all(cell.tokens)))}</tr>`

  function one(token) {
    const url = token.href && new URL(token.href, base)
    switch (token.type) {
      case 'heading':
        return h('h' + Math.min(token.depth + 1, 6), { 'data-anchor': anchorOf(token.text) }, all(token.tokens))
      case 'list':
        return h(token.ordered ? 'ol' : 'ul', all(token.items))
      case 'table':
        return html`<table>${[row(token.header, 'th'), ...token.rows.map(cells => row(cells, 'td'))]}</table>`
      case 'code':
        return h('pre', token.text)
      case 'codespan':
        return h('code', token.text)
      case 'image':
        return h('img', { src: url.href, alt: token.text })
      case 'link':
        return isServed(url)
          ? h('button', { type: 'button', class: 'link', onClick: () => open(url) }, all(token.tokens))
          : all(token.tokens)
      case 'html': // comments, which tests read
        return ''
      default:
        return token.tokens ? h(TAGS[token.type] ?? 'span', all(token.tokens)) : joinLines(token.text ?? '')
    }
  }
  return all(tokens)
}

const Steps = ({ of: { zh, en }, openGuide }) => [
  html`<ol>${t(zh, en).map(step => html`<li>${step}</li>`)}</ol>`,
  html`<p class="hint">${t('您的角色无权使用的按钮不会显示。', 'You see only the buttons that your role may use.')}</p>`,
  html`<button type="button" class="link" onClick=${openGuide}>${t('查看完整指南', 'Read the whole guide')}</button>`,
]

export const Guide = {
  props: ['path'],
  setup(props) {
    const shown = shallowReactive({ isOpen: false, url: null, tokens: null, hasFailed: false })
    const text = ref(null)

    async function open(url) {
      Object.assign(shown, { url, tokens: null, hasFailed: false })
      try {
        const [response, { lexer }] = await Promise.all([fetch(url), loadMarkdown()])
        const tokens = lexer(await response.text())
        if (shown.url === url) Object.assign(shown, response.ok ? { tokens } : { hasFailed: true })
      } catch {
        shown.hasFailed = shown.url === url
      }
    }

    const openOwn = () => open(addressOf(props.path))
    const show = isOpen => Object.assign(shown, { isOpen, url: null })

    function scroll() {
      const headings = [...(text.value?.querySelectorAll('[data-anchor]') ?? [])]
      const wanted = shown.url && decodeURIComponent(shown.url.hash.slice(1))
      ;(headings.find(heading => heading.dataset.anchor === wanted) ?? headings[0])?.scrollIntoView()
    }
    watch(() => shown.tokens, scroll, { flush: 'post' })
    watch(language, () => shown.url && openOwn())

    function content() {
      if (!shown.url) return html`<${Steps} of=${helpOf(props.path)} openGuide=${openOwn} />`
      if (shown.hasFailed)
        return html`<p role="alert">${t('无法读取，请重试。', 'This cannot be read. Try again.')}</p>`
      return shown.tokens
        ? render(shown.tokens, shown.url, open)
        : html`<p aria-busy="true">${t('加载中…', 'Loading…')}</p>`
    }

    return () => {
      const title = t('帮助', 'Help')
      const size = `min(${shown.url ? 760 : 400}px, 100%)`
      const article = () => html`<article class="guide" ref=${text} tabindex="0">${content()}</article>`
      return html`<button type="button" class="link to-guide" aria-label=${title} onClick=${() => show(true)}>
          <${Icon} of="guide" />
          <span>${title}</span>
        </button>
        ${
          shown.isOpen &&
          html`<${ElDrawer} modelValue=${true} title=${title} size=${size} onClose=${() => show(false)}>
            ${{ default: article }}
          <//>`
        }`
    }
  },
}
