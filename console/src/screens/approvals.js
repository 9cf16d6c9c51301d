// The Approvals screen: the proposals that wait for a second user's approval, and those that were decided.
import { ElRadioButton, ElRadioGroup, html } from '../libraries.js'
import { t } from '../language.js'
import { getAll, getPages, load } from '../api.js'
import { withNames } from '../parts/names.js'
import { More, Page } from '../parts/page.js'
import { Proposal } from '../parts/proposal.js'
import { go, route } from '../route.js'

const PAGE_ITEMS = 50

const List = {
  props: ['isDecided'],
  setup(props) {
    let pages = 1
    const proposals = load(options =>
      withNames(
        props.isDecided
          ? getPages(`/proposals?state=decided&limit=${PAGE_ITEMS}`, pages, options)
          : getAll('/proposals?state=waiting', options),
        options,
      ),
    )

    return () =>
      html`<${Page} title=${t('审批', 'Approvals')} of=${proposals}>
        ${{
          actions: () => html`<${ElRadioGroup}
            modelValue=${props.isDecided}
            onChange=${value => go('/approvals', value ? { state: 'decided' } : {})}
          >
            <${ElRadioButton} value=${false}>${t('待审批', 'Waiting')}<//>
            <${ElRadioButton} value=${true}>${t('最近已处理', 'Last decided')}<//>
          <//>`,
          default: ({ items, next }) =>
            items.length > 0
              ? html`<section class="card stack">
                  ${items.map(
                    p => html`<${Proposal} key=${p.id} of=${p} reload=${proposals.reload} isLinked=${true} />`,
                  )}
                  ${
                    next &&
                    html`<${More}
                      show=${() => {
                        pages++
                        proposals.reload()
                      }}
                    />`
                  }
                </section>`
              : html`<p class="card nothing">
                  ${
                    props.isDecided
                      ? t('还没有处理过提议。', 'No proposal has been decided yet.')
                      : t(
                          '没有待审批的事项。调整余额、核销、结账和新的优惠规则，都要在这里由另一个人批准。',
                          'Nothing waits. ' +
                            'Adjusted balances, write-offs, months and new offers wait here for a second user.',
                        )
                  }
                </p>`,
        }}
      <//>`
  },
}

export const Approvals = () =>
  html`<${List} key=${route.query.state ?? ''} isDecided=${route.query.state === 'decided'} />`
