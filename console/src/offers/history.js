// The history of one article or offer: who has changed what, and whether it took effect.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { get, load } from '../api.js'
import { moment } from '../format.js'
import { showResult } from '../parts/form.js'
import { userName, withNames } from '../parts/names.js'
import { proposalStatus } from '../parts/proposal.js'
import { errorInWords } from '../parts/reasons.js'
import { ChangeFacts } from './change-words.js'

const SHOWN_MAX = 100

const Item = ({ of: p }) => html`<li>
  <${ChangeFacts} of=${p} />
  <small>
    <a class="inline" href=${'#/offers?proposal=' + p.id}>${moment(p.at)}</a>
    ${` · ${userName(p.by)} · ${p.reason} · ${proposalStatus(p)[1]}`}
  </small>
</li>`

const History = {
  props: ['of'],
  setup(props) {
    const query = new URLSearchParams({ ...props.of, limit: SHOWN_MAX })
    const state = load(options => withNames(get('/rule-changes?' + query, options), options))
    return () => {
      const { data, error } = state
      if (!data) return html`<p role="status">${error ? errorInWords(error) : t('加载中…', 'Loading…')}</p>`
      if (data.items.length === 0)
        return html`<p>${t('还没有在控制台修改过。', 'Nobody has changed it in the console.')}</p>`
      return html`<ol class="history">
        ${data.items.map(p => html`<${Item} key=${p.id} of=${p} />`)}
      </ol>`
    }
  },
}

/* `object` is `{sku}`, `{section, id}` or `{setting}`. */
export const showHistory = (name, object) =>
  showResult({
    title: () => t(`修改记录：${name}`, `History of ${name}`),
    content: () => html`<${History} of=${object} />`,
  })
