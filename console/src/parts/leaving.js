// Asks before the user leaves a form whose changes are not submitted.
import { ElMessageBox, onUnmounted } from '../libraries.js'
import { t } from '../language.js'
import { guard } from '../route.js'

/* Resolves to whether the user gives the changes up. */
export const confirmDiscard = () =>
  ElMessageBox.confirm(
    t('您所做的修改将会丢失。', 'Your changes will be lost.'),
    t('放弃修改', 'Discard the changes'),
    {
      confirmButtonText: t('放弃', 'Discard'),
      cancelButtonText: t('继续编辑', 'Keep editing'),
      closeOnHashChange: false,
    },
  ).then(
    () => true,
    () => false,
  )

addEventListener('beforeunload', event => guard.hasChanges?.() && event.preventDefault())

/* Call this in the setup of a form. */
export function askBeforeLeaving(hasChanges) {
  Object.assign(guard, { hasChanges, confirm: confirmDiscard })
  onUnmounted(() => {
    if (guard.hasChanges === hasChanges) guard.hasChanges = null
  })
}
