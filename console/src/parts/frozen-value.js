// Offers to release what a store's earlier hosts hold, inside the dialog that shows the next host's codes. Another form
// would close that dialog, and the codes are shown only once.
import { ElButton, html, ref } from '../libraries.js'
import { t } from '../language.js'
import { load, post } from '../api.js'
import { money } from '../format.js'
import { user } from '../session.js'
import { notifyError } from './notify.js'

const frozenOf = hosts => (hosts?.items ?? []).reduce((sum, host) => sum + (host.state === 'active' ? 0 : host.held), 0)

export const releaseEffect = amount =>
  t(
    `顾客将可以继续使用这 ${money(amount)}。如果旧主机已消费其中一部分而未上传，损失由连锁承担。`,
    `Customers can spend these ${money(amount)} again. If the old host has spent some of it without ` +
      'reporting that, the chain bears the loss.',
  ) + (user.value.rules_need_approval ? t('此操作须经审批。', ' This needs approval.') : '')

export const FrozenValue = {
  props: ['store'],
  setup(props) {
    const hosts = load(`/stores/${props.store}/incarnations`, { isPending: data => frozenOf(data) > 0 })
    const isProposed = ref(false)
    async function release() {
      const reason = t('旧主机已损坏，不会再联网', 'The old host is broken, and will not connect again')
      isProposed.value = Boolean((await post(`/stores/${props.store}/release`, { reason })).subject)
      await hosts.reload()
    }
    return () => {
      const frozen = frozenOf(hosts.data)
      if (frozen === 0) return null
      if (isProposed.value)
        return html`<p class="note">${t('释放余额的申请已提交。', 'The release awaits approval.')}</p>`
      return html`<p class="note warning">
          ${t(
            `旧主机持有的 ${money(frozen)} 已冻结，它联网传完流水后会自动解冻。如果它不会再联网，可以释放：`,
            `${money(frozen)} on the old host is frozen until that host has uploaded everything. If it never will, ` +
              'you can release it. ',
          )}${releaseEffect(frozen)}
        </p>
        <${ElButton} onClick=${() => release().catch(notifyError)}>${t('释放余额', 'Release')}<//>`
    }
  },
}
