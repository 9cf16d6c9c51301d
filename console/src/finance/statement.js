// The printable monthly statement of one legal entity or store. It has a line for each receipt and other store.
import { ElButton, html } from '../libraries.js'
import { t, word } from '../language.js'
import { get, load } from '../api.js'
import { count, money } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { Metric, State, storeColumn } from '../parts/marks.js'
import { entityName, storeName, withNames } from '../parts/names.js'
import { Page } from '../parts/page.js'
import { go } from '../route.js'
import { may } from '../session.js'

const LINES_MAX = 5000 // about a hundred sheets of paper

export const MonthState = ({ of }) =>
  of === 'closed'
    ? html`<${State} of="closed" as=${t('已月结', 'Closed')} />`
    : html`<${State}
        of="open"
        as=${
          of === 'open' ? t('未月结，数字仍会变动', 'Not closed: the figures may still change') : t('月结中', 'Closing')
        }
      />`

export const MonthChoice = ({ months, period }) => html`<select
  class="choose"
  aria-label=${t('月份', 'Month')}
  onChange=${({ target }) => go('/settlements', { period: target.value })}
>
  ${months.map(
    month =>
      html`<option value=${month.period} selected=${month.period === period}>
        ${month.period}
        ${month.state === 'closed' ? t(' 已月结', ' closed') : ''}
      </option>`,
  )}
</select>`

/* A franchisee may read only the list of the months, and begins with the newest. */
async function readMonth(period) {
  if (may('books')) return get('/periods/' + encodeURIComponent(period))
  const { items: months, as_of: now } = await get('/settlements')
  return { ...(months.find(month => month.period === period) ?? months[0]), months, as_of: now }
}

/* `lines` is null if there are too many: a statement is never shown in part. */
async function read(period, party) {
  const month = await withNames(readMonth(period))
  const lines = []
  for (let cursor = '0'; cursor && lines.length <= LINES_MAX;) {
    const page = await get(`/settlements/${month.period}/lines?` + new URLSearchParams({ ...party, cursor }))
    lines.push(...page.items)
    cursor = page.next
  }
  lines.sort((a, b) => b.carried - a.carried || Date.parse(a.at) - Date.parse(b.at))
  const numbered = lines.map((line, index) => ({ ...line, index }))
  return Object.freeze({ ...month, lines: lines.length <= LINES_MAX ? numbered : null })
}

const Lines = ({ lines, file }) => {
  const sum = field => lines.reduce((all, line) => all + line[field], 0)
  // The heading names the direction, so all amounts are shown from that side.
  const sign = sum('amount') < 0 ? -1 : 1
  return html`
    <dl class="card metrics">
      <${Metric}
        title=${sign < 0 ? t('净应收', 'Net receivable') : t('净应付', 'Net payable')}
        value=${money(sign * sum('amount'))}
      />
      <${Metric} title=${t('其中本金', 'Of which principal')} value=${money(sign * sum('principal'))} />
      <${Metric}
        title=${t('其中赠送金和优惠', 'Of which bonuses and discounts')}
        value=${money(sign * sum('bonus'))}
      />
      <${Metric} title=${t('笔数', 'Transactions')} value=${count(lines.length)} />
    </dl>
    <section class="card lines">
      ${
        lines.some(line => line.carried) &&
        html`<p class="hint">
          ${t('带 * 的交易属于已月结的月份，补记在本月。', 'Lines marked * arrived after their own month was closed.')}
        </p>`
      }
      <${DataTable}
        id=${line => line.index}
        rows=${lines}
        file=${file}
        empty=${t('本月没有跨店交易。', 'No cross-store transactions this month.')}
        columns=${[
          { title: t('营业日', 'Day'), kind: 'text', value: line => line.business_day + (line.carried ? ' *' : '') },
          { ...storeColumn(line => line.store), minor: true },
          may('books') && storeColumn(line => line.other_store, t('对方门店', 'Other store')),
          {
            title: t('对方主体', 'Other entity'),
            kind: 'text',
            minor: may('books'),
            value: line => entityName(line.other_entity),
          },
          { title: t('类型', 'Type'), kind: 'text', minor: true, value: line => word('entry', line.kind) },
          { title: t('订单号', 'Order no.'), kind: 'text', minor: true, value: line => line.order_no },
          { title: t('交易号', 'Transaction'), kind: 'text', minor: true, value: line => line.txn },
          {
            title: sign < 0 ? t('应收', 'Receivable') : t('应付', 'Payable'),
            kind: 'money',
            total: true,
            value: line => sign * line.amount,
          },
        ].filter(Boolean)}
      />
    </section>
  `
}

export const Statement = {
  props: ['period', 'party'],
  setup(props) {
    /* The lines are read from the journal, which is too much work to repeat each minute. */
    const state = load(async ({ isRefresh }) => (isRefresh && state.data) || read(props.period, props.party))
    const name = () => entityName(props.party.entity) ?? storeName(props.party.store)
    const period = () => state.data?.period ?? props.period

    return () =>
      html`<${Page}
        title=${t(`结算单：${name()}，${period()}`, `Statement for ${name()}, ${period()}`)}
        of=${state}
      >
        ${{
          actions: ({ months }) =>
            html`
              ${
                months
                  ? html`<${MonthChoice} months=${months} period=${period()} />`
                  : html`<a href=${'#/settlements?period=' + period()}>${t('返回本月结算', 'Back to settlement')}</a>`
              }
              <${ElButton} type="primary" onClick=${() => print()}>${t('打印', 'Print')}<//>
            `,
          default: ({ state: monthState, lines }) => html`
            <p class="status-line"><${MonthState} of=${monthState} /></p>
            ${
              lines
                ? html`<${Lines}
                    lines=${lines}
                    file=${`statement-${period()}-${props.party.entity ?? props.party.store}`}
                  />`
                : html`<p class="card nothing">
                    ${t(
                      `此结算单超过 ${count(LINES_MAX)} 行，不在页面上显示。合计见本月结算；明细请用 tribctl settlement statement 导出。`,
                      `This statement has more than ${count(LINES_MAX)} lines, which is too many for a page. ` +
                        'See Settlement for its total, and export the lines with tribctl settlement statement.',
                    )}
                    ${may('books') && props.party.entity && t('也可以按门店查看。', ' You can also view it by store.')}
                  </p>`
            }
          `,
        }}
      <//>`
  },
}
