// One business day of one store: which orders differ between the books and the tills, and why.
import { ElButton, html } from '../libraries.js'
import { said, t } from '../language.js'
import { load, post } from '../api.js'
import { atLeast, clock, moment, money, signed } from '../format.js'
import { TillList } from './till-list.js'
import { mayChangeBooks } from './words.js'
import { notify } from '../parts/notify.js'
import { DataTable } from '../parts/data-table.js'
import { openForm } from '../parts/form.js'
import { State, dayState } from '../parts/marks.js'
import { storeName } from '../parts/names.js'
import { Part } from '../parts/part.js'
import { TransactionsLink } from '../reports/transactions/words.js'

const HINTS = {
  open: () => t('该营业日尚未结束。', 'This business day is still in progress.'),
  late: d =>
    (d.offline_since
      ? t('尚未收到门店的日结。', 'The store’s day close has not arrived. ')
      : t('门店尚未日结，请提醒门店。', 'The store has not closed this day. Remind the store. ')) +
    t(
      '三天后，如已收到该店更晚的流水，总部将自动日结。',
      'HQ closes the day after three days, provided that later entries of the store have arrived.',
    ),
  incomplete: d =>
    d.quarantined > 0
      ? t(
          `有 ${d.quarantined} 条流水被隔离，请先处理异常。`,
          `Entries in quarantine: ${d.quarantined}. Resolve their exceptions first.`,
        )
      : t('被更换的主机上可能还有这一天的流水。', 'A host that was replaced may still have entries of this day.'),
  differs: d =>
    d.till === 'list'
      ? ''
      : t(
          '收银系统只提供了合计金额，以下为可能造成差异的订单。',
          'The tills reported only totals. The orders below may have caused the difference.',
        ),
  matched: () => t('账面金额与收银系统一致。', 'The books match the tills.'),
  not_compared: () =>
    t('收银系统未提供数据，本日未作核对。', 'The tills reported no figures, so this day was not compared.'),
}

const hint = d => HINTS[dayState(d)]?.(d)

export const Day = {
  props: ['store', 'day'],
  emits: ['changed'],
  setup(props, { emit }) {
    const path = `/days/${encodeURIComponent(props.store)}/${props.day}`
    const state = load(path)

    const explain = () =>
      openForm({
        title: () =>
          t(`说明${storeName(props.store)} ${props.day} 的差异`, `Explain ${props.day} of ${storeName(props.store)}`),
        effect: () =>
          t(
            '填写说明不会改动账目。当日数据如再有变动，须重新说明。',
            'An explanation changes no figures. If the day’s figures change later, it must be explained again.',
          ),
        async submit({ reason }) {
          state.data = await post(path + '/explanation', { reason })
          emit('changed')
          notify(t('说明已保存。', 'Explanation saved.'))
        },
      })

    function compared(day) {
      state.data = day
      emit('changed')
    }

    /* For an offline store, HQ has only the entries that the store sent before it went offline. */
    const known = (d, fen) => (d.offline_since ? atLeast : money)(fen)

    return () =>
      html`<${Part} of=${state}>
        ${{
          default: d => html`<div class="details">
            <p>
              <${State} of=${dayState(d)} />
              ${
                d.closed_by === 'hq'
                  ? t(' · 总部代结', ' · closed by HQ')
                  : d.closed_at && ` · ${d.operator_name ?? d.operator ?? ''} ${moment(d.closed_at)}`
              }
            </p>
            ${
              d.offline_since &&
              html`<p class="note warning">
                ${t(
                  `门店自 ${moment(d.offline_since)} 起离线，数字可能不全。`,
                  `The store has been offline since ${moment(d.offline_since)}, so the figures may be incomplete.`,
                )}
              </p>`
            }
            ${hint(d) && html`<p class="note">${hint(d)}</p>`}
            <dl class="facts">
              <dt>${t('账面储值支付（已扣退款）', 'Stored-value payments in the books, less refunds')}</dt>
              <dd>${d.offline_since ? t('未知', 'Unknown') : money(d.books)}</dd>
              <dt>${t('收银系统金额', 'Reported by the tills')}</dt>
              <dd>${money(d.tills)}</dd>
              <dt>${t('差异', 'Difference')}</dt>
              <dd><b>${signed(d.difference)}</b></dd>
              <dt>${t('充值', 'Top-ups')}</dt>
              <dd>${known(d, d.top_ups)}</dd>
            </dl>
            <p><${TransactionsLink} filters=${{ from: props.day, to: props.day, store: props.store }} /></p>
            ${
              d.orders.length > 0 &&
              html`
                <h3>${t('有差异的订单', 'Orders with differences')}</h3>
                <${DataTable}
                  id=${order => d.orders.indexOf(order)}
                  rows=${d.orders}
                  file=${`orders-${props.store}-${props.day}`}
                  columns=${[
                    {
                      title: t('订单号', 'Order no.'),
                      kind: 'text',
                      value: order => order.order_no,
                      show: order =>
                        html`
                          ${order.order_no}
                          <small>${[order.at && clock(order.at), said(order.why)].filter(Boolean).join(' · ')}</small>
                        `,
                    },
                    { title: t('账面金额', 'Books'), kind: 'money', value: order => order.books },
                    { title: t('收银系统', 'Tills'), kind: 'money', value: order => order.tills },
                  ]}
                />
              `
            }
            ${
              d.left_out > 0 &&
              html`<p class="hint">
                ${t(
                  `另有 ${d.left_out} 单未列出，上传订单清单即可全部列出。`,
                  `${d.left_out} more are not listed; an upload of the tills’ order list finds them.`,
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
              mayChangeBooks() &&
              html`<${ElButton} type="primary" onClick=${explain}>${t('填写说明', 'Explain')}<//>`
            }
            ${mayChangeBooks() && html`<${TillList} path=${path} done=${compared} />`}
          </div>`,
        }}
      <//>`
  },
}
