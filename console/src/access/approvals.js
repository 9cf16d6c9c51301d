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
            <${ElRadioButton} value=${false}>${t('待审批', 'Pending')}<//>
            <${ElRadioButton} value=${true}>${t('已处理', 'History')}<//>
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
                      ? t('暂无已处理的申请。', 'No proposals have been decided yet.')
                      : t(
                          '暂无待审批的申请。余额调整、核销、月结和优惠规则的申请会显示在这里。',
                          'No pending approvals. ' +
                            'Balance adjustments, write-offs, month closes and new offers appear here.',
                        )
                  }
                </p>`,
        }}
      <//>`
  },
}

export const Approvals = () =>
  html`<${List} key=${route.query.state ?? ''} isDecided=${route.query.state === 'decided'} />`
