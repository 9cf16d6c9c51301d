// The saved segments above the list of members. A segment is a set of that list's conditions with a name.
import { ElButton, html } from '../libraries.js'
import { t } from '../language.js'
import { load } from '../api.js'
import { count } from '../format.js'
import { notifyError } from '../parts/notify.js'
import { route } from '../route.js'
import { conditionsInWords, readDraft } from './conditions.js'
import { change, mayPlan, openCrmForm } from '../parts/crm.js'

async function save(draft, reload) {
  const conditions = readDraft(draft)
  openCrmForm({
    title: () => t('保存分群', 'Save the segment'),
    effect: () => conditionsInWords(conditions),
    fields: [
      {
        name: 'name',
        label: () => t('名称', 'Name'),
        hint: () => t('同名的分群会被替换。', 'A segment with the same name is replaced.'),
        maxLength: 96,
        isVerbatim: true,
        isRequired: true,
      },
    ],
    submit: ({ name }) => change('/crm/segments', { name, conditions }, reload),
  })
}

const remove = ({ id, name }, reload) =>
  openCrmForm({
    title: () => t(`删除分群“${name}”`, `Remove the segment “${name}”`),
    effect: () => t('会员和营销活动不受影响。', 'No member and no campaign changes.'),
    submit: () => change(`/crm/segments/${encodeURIComponent(id)}/remove`, {}, reload),
  })

function Segment({ of: segment, reload }) {
  const conditions = JSON.stringify(segment.conditions)
  return html`<span class="tag" aria-current=${conditions === route.query.conditions ? 'true' : null}>
    <a href=${'#/cards?' + new URLSearchParams({ conditions })} title=${conditionsInWords(segment.conditions)}>
      ${segment.name} · ${count(segment.member_count)}
    </a>
    ${
      mayPlan() &&
      html`<button
        type="button"
        class="link"
        aria-label=${t(`删除分群 ${segment.name}`, `Remove the segment ${segment.name}`)}
        onClick=${() => remove(segment, reload)}
      >
        ×
      </button>`
    }
  </span>`
}

/* The list works without them, so it shows nothing of them while trib-crm is down. */
export const Segments = {
  props: ['draft'],
  setup(props) {
    const state = load('/crm/segments', { isCostly: true })

    return () =>
      state.data &&
      html`<div class="section-head segments">
        <div>
          <span class="hint">${t('会员分群', 'Segments')}</span>
          ${state.data.items.map(one => html`<${Segment} key=${one.id} of=${one} reload=${state.reload} />`)}
        </div>
        ${
          mayPlan() &&
          html`<${ElButton} onClick=${() => save(props.draft, state.reload).catch(notifyError)}>
            ${t('保存分群', 'Save the segment')}
          <//>`
        }
      </div>`
  },
}
