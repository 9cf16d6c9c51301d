// Offers to release what a store's replaced host holds, inside the dialog that shows the next host's codes. Another
// form would close that dialog, and the codes are shown only once.
import { ElButton, ElInput, html, ref } from '../libraries.js'
import { t } from '../language.js'
import { load, post } from '../api.js'
import { money } from '../format.js'
import { user } from '../session.js'
import { notifyError, notifyWarning } from './notify.js'

/* An earlier one may have been left frozen on purpose. */
const replacedOf = hosts => hosts?.items.findLast(host => host.state !== 'active')

export const releaseEffect = amount =>
  t(
    `顾客将可以继续使用这 ${money(amount)}。如果旧主机已消费其中一部分而未上传，损失由连锁承担。`,
    `Customers can spend these ${money(amount)} again. If the old host has spent some of it without ` +
      'reporting that, the chain bears the loss.',
  ) + (user.value.rules_need_approval ? t('此操作须经审批。', ' This needs approval.') : '')

export const FrozenValue = {
  props: ['store'],
  setup(props) {
    const hosts = load(`/stores/${props.store}/incarnations`, { isPending: data => replacedOf(data)?.held > 0 })
    const [reason, isProposed] = [ref(''), ref(false)]
    async function release({ incarnation }) {
      if (!reason.value.trim()) return notifyWarning(t('请填写释放的原因。', 'Please give a reason for the release.'))
      const answer = await post(`/stores/${props.store}/release`, { incarnation, reason: reason.value.trim() })
      isProposed.value = Boolean(answer.subject)
      return hosts.reload()
    }
    return () => {
      const host = replacedOf(hosts.data)
      if (!host?.held) return null
      if (isProposed.value)
        return html`<p class="note">${t('释放余额的申请已提交。', 'The release awaits approval.')}</p>`
      const why = t('释放的原因', 'Reason for the release')
      return html`<p class="note warning">
          ${t(
            `旧主机持有的 ${money(host.held)} 已冻结，它联网传完流水后会自动解冻。只有它不会再联网时才需要释放：`,
            `${money(host.held)} on the old host is frozen until that host has uploaded everything. Release it only ` +
              'if that host will never connect again. ',
          )}${releaseEffect(host.held)}
        </p>
        <${ElInput}
          aria-label=${why}
          placeholder=${why}
          maxlength="200"
          modelValue=${reason.value}
          onInput=${text => (reason.value = text)}
        />
        <${ElButton} onClick=${() => release(host).catch(notifyError)}>${t('释放余额', 'Release')}<//>`
    }
  },
}
