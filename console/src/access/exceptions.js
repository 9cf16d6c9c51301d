// The Exceptions screen: what went wrong, the evidence, and the ways to resolve it by dual approval.
import { ElButton, ElRadioButton, ElRadioGroup, html } from '../libraries.js'
import { t, word } from '../language.js'
import { getPages, load, post } from '../api.js'
import { day, lasting, moment } from '../format.js'
import { openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { storeName, withNames } from '../parts/names.js'
import { More, Page } from '../parts/page.js'
import { Part } from '../parts/part.js'
import { Proposal, WAYS_OUT, notifyProposed, whenDone } from '../parts/proposal.js'
import { shortfall } from '../parts/proposal-facts.js'
import { go, route } from '../route.js'
import { may } from '../session.js'
import { evidenceInWords, story, title } from './exception-words.js'

const PAGE_ITEMS = 100

const address = id => '#/exceptions?' + new URLSearchParams({ ...route.query, id })

const ExceptionState = ({ of: { state, behind } }) => {
  if (state === 'proposed') return html`<${State} of="proposed" />`
  if (state !== 'open') return html`<${State} of="resolved" />`
  if (behind) return html`<${State} of="open" as=${t(`等待异常 ${behind}`, `Waiting for no. ${behind}`)} />`
  return html`<${State} of="late" as=${t('待处理', 'Open')} />`
}

const List = ({ items, now, chosen, more }) => html`<ul class="card list cases">
  ${items.map(
    item => html`<li key=${item.id} class=${item.id === chosen && 'chosen'}>
      <a href=${address(item.id)} aria-current=${item.id === chosen ? 'true' : null}>
        <b>${title(item)}</b>
        <span>${t('编号', 'No.')} ${item.id} · ${storeName(item.store)}</span>
        <span><${ExceptionState} of=${item} /><time>${lasting(item.opened_at, now)}</time></span>
      </a>
    </li>`,
  )}
  ${more && html`<li><${More} show=${more} /></li>`}
</ul>`

const facts = e => [
  ...(e.entry
    ? [
        [
          t('流水', 'Entry'),
          [word('entry', e.entry.kind), e.entry.order_no?.split(' ')[0], day(e.entry.business_day)]
            .filter(Boolean)
            .join(' · '),
        ],
      ]
    : []),
  ...(e.lacks ? [[t('差额', 'Shortfall'), shortfall(e.lacks)]] : []),
  ...evidenceInWords(e.evidence),
]

const Detail = {
  props: ['id'],
  emits: ['changed'],
  setup(props, { emit }) {
    const state = load('/exceptions/' + props.id)
    const reload = () => {
      emit('changed', props.id)
      return state.reload()
    }

    const propose = action =>
      openForm({
        title: () => t(`异常 ${props.id}：`, `Exception ${props.id}: `) + word('action', action),
        effect: () => WAYS_OUT[action]() + whenDone(),
        fields:
          action !== 'write_off'
            ? []
            : [
                {
                  name: 'ledger_account',
                  label: () => t('入账科目', 'Ledger account'),
                  options: ['chain_loss', 'receivable', 'promotion_cost', 'rounding'].map(name => [
                    name,
                    () => word('ledger_account', name),
                  ]),
                },
              ],
        submit: async values =>
          notifyProposed(
            await post('/proposals', { subject: { kind: 'exception', id: props.id }, action, ...values }).finally(
              reload,
            ),
          ),
      })

    return () =>
      html`<article class="card details">
        <${Part} of=${state}>
          ${{
            default: e => html`
              <h2>${title(e)}</h2>
              <p class="status-line">
                <${ExceptionState} of=${e} /> · ${t('编号', 'No.')} ${e.id} · ${storeName(e.store)} ·${' '}
                ${moment(e.opened_at)}
                ${
                  e.account &&
                  may('cards') &&
                  html`
                    ${' '}·${' '}
                    <a class="inline" href=${'#/cards?account=' + e.account}>${t('查看会员卡', 'View card')}</a>
                  `
                }
              </p>
              <p class="story">${story(e)}</p>
              <h3>${t('详细信息', 'Details')}</h3>
              <dl class="facts wide">${facts(e).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>
              <h3>${t('处理方式', 'Resolution')}</h3>
              ${
                e.behind &&
                html`<p class="note">
                  ${t('同一张卡有更早的流水在隔离中。', 'An earlier entry of this card is in quarantine. ')}
                  <a class="inline" href=${address(e.behind)}>
                    ${t(`请先处理异常 ${e.behind}`, `Resolve no. ${e.behind} first`)}
                  </a>
                </p>`
              }
              ${e.proposals.map(p => html`<${Proposal} key=${p.id} of=${p} reload=${reload} />`)}
              ${
                e.state !== 'proposed' &&
                e.choices
                  .filter(action => WAYS_OUT[action])
                  .map(
                    action => html`<div class="choice" key=${action}>
                      <div><b>${word('action', action)}</b><p>${WAYS_OUT[action]()}</p></div>
                      ${
                        may('propose') &&
                        html`<${ElButton}
                          aria-label=${t('申请：', 'Propose: ') + word('action', action)}
                          onClick=${() => propose(action)}
                        >
                          ${t('申请', 'Propose')}
                        <//>`
                      }
                    </div>`,
                  )
              }
              ${
                !['open', 'proposed'].includes(e.state) &&
                e.proposals.length === 0 &&
                html`<p class="note">${t('此异常已自动关闭。', 'This exception was closed automatically.')}</p>`
              }
            `,
          }}
        <//>
      </article>`
  },
}

const Cases = {
  props: ['isAll'],
  setup(props) {
    let pages = 1
    const path = `/exceptions?limit=${PAGE_ITEMS}` + (props.isAll ? '&state=all&order=newest' : '')
    const state = load(options => withNames(getPages(path, pages, options), options))
    const more = () => {
      pages++
      state.reload()
    }

    /* The chosen exception stays visible when it drops out of the list. */
    function keep(id) {
      if (route.path === '/exceptions') location.hash = address(id)
      state.reload()
    }

    return () =>
      html`<${Page} title=${t('异常', 'Exceptions')} of=${state}>
        ${{
          actions: () => html`<${ElRadioGroup}
            modelValue=${props.isAll}
            onChange=${value => go('/exceptions', value ? { state: 'all' } : {})}
          >
            <${ElRadioButton} value=${false}>${t('待处理', 'Open')}<//>
            <${ElRadioButton} value=${true}>${t('全部', 'All')}<//>
          <//>`,
          default: ({ items, next, as_of: now }) => {
            const chosen = Number(route.query.id) || items[0]?.id
            const none = html`<p class="card nothing">
              ${t(
                '暂无待处理的异常。无法入账的流水和风险告警会显示在这里。',
                'No open exceptions. Entries that cannot be booked, and risk alerts, appear here.',
              )}
            </p>`
            return !chosen
              ? none
              : html`<div class="columns list-detail">
                  ${
                    items.length > 0
                      ? html`<${List} items=${items} now=${now} chosen=${chosen} more=${next && more} />`
                      : none
                  }
                  <${Detail} key=${chosen} id=${chosen} onChanged=${keep} />
                </div>`
          },
        }}
      <//>`
  },
}

export const Exceptions = () => html`<${Cases} key=${route.query.state ?? ''} isAll=${route.query.state === 'all'} />`
