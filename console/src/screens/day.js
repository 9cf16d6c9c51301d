// One business day of one store: which orders differ between the books and the tills, and why.
import { ElButton, html } from '../libraries.js'
import { said, t } from '../language.js'
import { load, post } from '../api.js'
import { clock, moment, money, signed } from '../format.js'
import { notify } from '../parts/notify.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { State } from '../parts/marks.js'
import { storeName } from '../parts/names.js'
import { Part } from '../parts/part.js'
import { may } from '../session.js'

const HINTS = {
  open: () => t('这一天还没有结束。', 'The day is not over.'),
  late: () =>
    t(
      '门店还没有日结，请打电话提醒。三天后总部代为日结，前提是已收到该店更晚的流水。',
      'The store has not closed the day. Call it. ' +
        'After three days HQ closes the day, if later entries of the store have arrived.',
    ),
  incomplete: d =>
    d.quarantined > 0
      ? t(
          `有 ${d.quarantined} 条流水被隔离，请先处理异常。`,
          `Entries in quarantine: ${d.quarantined}. End their exceptions first.`,
        )
      : t('被更换的主机上可能还有这一天的流水。', 'A host that was replaced may still have entries of this day.'),
  differs: d =>
    d.till === 'list'
      ? ''
      : t(
          '收银系统只报了合计，所以只能列出可疑的订单。',
          'The tills gave only totals, so only suspects can be listed.',
        ),
  matched: d =>
    d.till === 'nothing'
      ? t('收银系统没有报数，无从比对。', 'The tills gave no figures, so there was nothing to compare.')
      : t('账和收银系统一分不差。', 'The books and the tills agree to the fen.'),
}

export const Day = {
  props: ['store', 'day'],
  emits: ['explained'],
  setup(props, { emit }) {
    const path = `/days/${encodeURIComponent(props.store)}/${props.day}`
    const state = load(path)

    const explain = () =>
      openForm({
        title: () =>
          t(`说明${storeName(props.store)} ${props.day} 的差异`, `Explain ${props.day} of ${storeName(props.store)}`),
        effect: () =>
          t(
            '账目不变，说明记在这一天。此后数字若有变动，须重新说明。',
            'No figure changes. If the day’s figures change afterwards, it must be explained again.',
          ),
        async submit({ reason }) {
          state.data = await post(path + '/explanation', { reason })
          emit('explained')
          notify(t('已记下。', 'Noted.'))
        },
      })

    /* For an offline store, HQ has only the entries that the store sent before it went offline. */
    function known(d, fen) {
      if (!d.silent_since) return money(fen)
      return fen > 0 ? '≥ ' + money(fen) : t('未知', 'Not known')
    }

    return () =>
      html`<${Part} of=${state}>
        ${{
          default: d => html`<div class="details">
            <p>
              <${State} of=${d.state} />
              ${
                d.closed_by === 'hq'
                  ? t(' · 总部代结', ' · closed by HQ')
                  : d.closed_at && ` · ${d.operator ?? ''} ${moment(d.closed_at)}`
              }
            </p>
            ${
              d.silent_since &&
              html`<p class="note warning">
                ${t(
                  `门店自 ${moment(d.silent_since)} 起离线，数字可能不全。`,
                  `The store has been offline since ${moment(d.silent_since)}, so the figures may be incomplete.`,
                )}
              </p>`
            }
            ${HINTS[d.state]?.(d) && html`<p class="note">${HINTS[d.state](d)}</p>`}
            <dl class="facts">
              <dt>${t('账上的储值支付（已扣退款）', 'Paid by cards, less refunds, in the books')}</dt>
              <dd>${d.silent_since ? t('未知', 'Not known') : money(d.books)}</dd>
              <dt>${t('收银系统报的', 'As the tills say')}</dt>
              <dd>${money(d.tills)}</dd>
              <dt>${t('差异', 'Difference')}</dt>
              <dd><b>${signed(d.difference)}</b></dd>
              <dt>${t('充值', 'Top-ups')}</dt>
              <dd>${known(d, d.top_ups)}</dd>
            </dl>
            ${
              d.orders.length > 0 &&
              html`
                <h3>${t('有差异的订单', 'Orders that differ')}</h3>
                <${DataTable}
                  id=${order => d.orders.indexOf(order)}
                  rows=${d.orders}
                  file=${`orders-${props.store}-${props.day}`}
                  columns=${[
                    {
                      title: t('订单', 'Order'),
                      kind: 'text',
                      value: order => order.order_no,
                      show: order =>
                        html`
                          ${order.order_no}
                          <small>${[order.at && clock(order.at), said(order.why)].filter(Boolean).join(' · ')}</small>
                        `,
                    },
                    { title: t('账上', 'Books'), kind: 'money', value: order => order.books },
                    { title: t('收银系统', 'Tills'), kind: 'money', value: order => order.tills },
                  ]}
                />
              `
            }
            ${
              d.left_out > 0 &&
              html`<p class="hint">
                ${t(
                  `另有 ${d.left_out} 单未列出，请用 tribctl day compare 核对。`,
                  `${d.left_out} more are not listed; tribctl day compare finds them.`,
                )}
              </p>`
            }
            ${
              d.explanation &&
              html`<p class="note">
                ${d.explanation.text}
                <br />
                <small>${d.explanation.by} ${moment(d.explanation.at)}</small>
              </p>`
            }
            ${
              ['differs', 'late', 'incomplete'].includes(d.state) &&
              may('books') &&
              may('propose') &&
              html`<${ElButton} type="primary" onClick=${explain}>${t('填写说明', 'Explain')}<//>`
            }
          </div>`,
        }}
      <//>`
  },
}
