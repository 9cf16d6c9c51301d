// The frame of every screen. It shows the title, the time of the figures, which stores are missing from them, and any
// error.
import { html, provide } from '../libraries.js'
import { said, t } from '../language.js'
import { clock, day, lasting, local, moment } from '../format.js'
import { regionName } from './names.js'
import { errorInWords } from './reasons.js'

const NAMED_MAX = 3

export function relayOutage({ region, name, since }, now) {
  const [where, when, howLong] = [regionName(region, name), moment(since), lasting(since, now)]
  return t(
    `${where}：中继自 ${when} 起离线（${howLong}）`,
    `The relay of ${where} has been offline since ${when} (${howLong})`,
  )
}

/* All stores of an offline relay get the same text. */
function lateStore(store, now) {
  if (store.offline_relay) return relayOutage(store.offline_relay, now)
  const name = said(store.name)
  if (store.state === 'online') return t(`${name}的流水正在上传`, `${name} is still uploading`)
  if (store.state === 'partial')
    return t(`中继缺少${name}今天的部分流水`, `the relay is missing some of today’s transactions from ${name}`)
  if (!store.since) return t(`${name}尚未上传数据`, `${name} has not reported yet`)
  return t(
    `${name}自 ${moment(store.since)} 起离线（${lasting(store.since, now)}）`,
    `${name} has been offline since ${moment(store.since)} (${lasting(store.since, now)})`,
  )
}

function Coverage({ of: { stores, complete, behind }, now }) {
  const causes = [...new Set(behind.map(store => lateStore(store, now)))]
  return html`<p class="note warning">
    <b>${t(`${stores} 家门店中，${complete} 家数据完整。`, `${complete} of ${stores} stores are up to date.`)}</b>${' '}
    ${causes.slice(0, NAMED_MAX).join(t('；', '; '))}
    ${causes.length > NAMED_MAX && t(' 等', ' and more')}
    ${
      behind.some(store => store.state === 'partial')
        ? t('。完整数据以总部为准。', '. HQ has the complete figures.')
        : t('。缺少的数据将自动补齐。', '. The missing figures will arrive automatically.')
    }
  </p>`
}

const HqAway = ({ hq }) => html`<p class="note warning">
  <b>${t(`自 ${moment(hq.since)} 起无法连接总部。`, `HQ has been unreachable since ${moment(hq.since)}.`)}</b>${' '}
  ${t(
    `以下是本区域的数据。门店可照常收银，${hq.waiting} 笔流水将在恢复连接后自动上传，无须处理。`,
    'These are your region’s own figures. Stores can keep selling, and no action is needed. ' +
      `Transactions waiting to upload: ${hq.waiting}.`,
  )}
</p>`

export const Failure = ({ error, retry }) => html`<div class="failure" role="alert">
  <h2>${errorInWords(error)}</h2>
  <p>
    ${t(
      '页面每分钟自动重试。如问题持续，请将此错误编号提供给运维人员：',
      'The page retries every minute. If the problem persists, give your system administrator this code: ',
    )}
    <code>${error.trace_id ?? error.code}</code>
  </p>
  <button type="button" class="link" onClick=${retry}>${t('重试', 'Retry')}</button>
</div>`

const Computing = () => html`<p class="note" role="status">
  <b>${t('总部正在计算这份报表。', 'HQ is computing this report.')}</b>${' '}
  ${t(
    '卡量很大时可能需要几分钟，算好后会自动显示。离开本页不影响计算。',
    'With many cards that takes some minutes. It will appear here, and HQ continues if you leave this page.',
  )}
</p>`

/* Below a list that has a further page. */
export const More = ({ words = t('加载更多', 'Load more'), show }) =>
  html`<p class="more"><button type="button" class="link save" onClick=${show}>${words}</button></p>`

/* For a `Page` whose parts load their own data. */
export const NO_DATA = { data: {} }

/* Slots: default(data), actions(data), and filters(data), which also shows without data. `of` is what load()
 * returned. A page that has its own heading gives `crumbs` in place of `title`. `asOf(data)` gives the heading's
 * time, if that is not the time of the response. */
export const Page = {
  props: ['title', 'crumbs', 'of', 'asOf'],
  setup(props, { slots }) {
    // Figures that are older than the request keep their time in the name of a saved file.
    provide('fileName', name => {
      const { isDelayed, as_of: asOf } = props.of.data ?? {}
      return isDelayed ? `${name}-as-of-${local(asOf).replace(' ', '-').replace(':', '')}` : name
    })
    return () => {
      const { data, error, reload } = props.of
      const isComputing = error?.code === 'report_computing'
      const at = data && (props.asOf ? props.asOf(data) : data.as_of)
      return html`<section class="page">
        <header class="page-head">
          ${props.crumbs ? html`<p class="crumbs">${props.crumbs}</p>` : html`<h1>${props.title}</h1>`}
          ${at && html`<p class="as-of">${t('截至', 'As of')} <time datetime=${at}>${day(at)} ${clock(at)}</time></p>`}
          <div class="page-actions">${data && slots.actions?.(data)}</div>
        </header>
        ${slots.filters?.(data)}
        ${
          error &&
          data &&
          html`<p class="note danger" role="alert">
            <b>${errorInWords(error)}</b>${' '}
            ${
              data.as_of
                ? t(`以下数据截至 ${clock(data.as_of)}。`, `Showing data as of ${clock(data.as_of)}.`)
                : t('以下数据可能不是最新的。', 'The data below may be out of date.')
            }
          </p>`
        }
        ${isComputing && !data && html`<${Computing} />`}
        ${error && !isComputing && !data && html`<${Failure} error=${error} retry=${reload} />`}
        ${data?.hq?.state === 'unreachable' && html`<${HqAway} hq=${data.hq} />`}
        ${data?.coverage?.behind.length > 0 && html`<${Coverage} of=${data.coverage} now=${data.as_of} />`}
        ${
          data
            ? slots.default(data)
            : !error && html`<p class="opening" aria-busy="true">${t('加载中…', 'Loading…')}</p>`
        }
      </section>`
    }
  },
}
