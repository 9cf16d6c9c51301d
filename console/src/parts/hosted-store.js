// What the console says of a hosted store, whose agent runs on HQ's machine: its state, and how its counter opens.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { load } from '../api.js'
import { QrCode } from './qr-code.js'
import { Secret } from './secret.js'

export const needsInternet = () =>
  t(
    '云端门店断网时完全不能收银，现金单也不能；总部服务器停机时同样如此。断网时可改用手机热点。',
    'Without the Internet, or while HQ’s machine is down, a hosted store can sell nothing, not even for cash. ' +
      'A phone’s hotspot is its fallback.',
  )

const CAUSES = {
  enrolment: () =>
    t(
      '开通失败。请运维人员查看“设置 › 诊断”；排除原因后会自动重试。',
      'The set-up has failed. Have the sysadmin look at Settings › Diagnostics. It is retried by itself.',
    ),
  service: () =>
    t(
      '门店程序没有运行，无法收银。请运维人员查看“设置 › 诊断”。',
      'Its agent does not run, so the store cannot sell. Have the sysadmin look at Settings › Diagnostics.',
    ),
  certificate: () =>
    t(
      '收银端的网址打不开。请运维人员确认该域名以及 80、443 端口都指向总部服务器。',
      'Browsers cannot open its counter. Have the sysadmin check that its name, and ports 80 and 443, lead to HQ.',
    ),
  not_running: () =>
    t(
      '管理云端门店的服务没有运行，状态未知。请运维人员查看“设置 › 诊断”。',
      'Its state is unknown, because the service for hosted stores does not run. Have the sysadmin look at ' +
        'Settings › Diagnostics.',
    ),
}

/* `{level, text}` about a hosted store that is not ready; otherwise undefined. */
export function hostedTrouble({ hosted_state: state, hosted_cause: cause }) {
  if (state === 'failed') return { level: 'danger', text: CAUSES[cause]() }
  if (state === 'starting')
    return {
      level: 'warning',
      text: t('正在启动，通常不到一分钟…', 'Starting, which usually takes less than a minute…'),
    }
  return undefined
}

export const CounterAddress = ({ url }) => html`<${QrCode} text=${url} /> <${Secret} text=${url} />`

/* Follows a store that has just been asked for, until it is ready. */
export const HostedProgress = {
  props: ['store'],
  setup(props) {
    const state = load(`/stores/${props.store}`, { isPending: store => store.hosted_state === 'starting' })
    const ready = () => ({ level: 'good', text: t('已就绪，可以扫码了。', 'Ready. The code can be scanned now.') })
    return () => {
      const { level, text } = hostedTrouble(state.data ?? { hosted_state: 'starting' }) ?? ready()
      return html`<p class=${'note ' + level} role="status">${text}</p>`
    }
  },
}
