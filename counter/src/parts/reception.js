// The counter's link to the store's reception page. A store's host knows nothing of trib-crm, so each device keeps the
// address.
import { mistake } from '../api.js'
import { html, ref, t } from '../shared.js'
import { Button, Field } from './controls.js'
import { ask } from './dialog.js'
import { Icon } from './icons.js'

const SETTING = 'reception'

const address = ref(localStorage.getItem(SETTING) ?? '')

const edit = () =>
  ask({
    title: () => t('前台页面的地址', 'Address of the reception page'),
    action: () => t('保存', 'Save'),
    fields: { address: address.value },
    body: form =>
      html`<${Field} form=${form} name="address" kind="" inputmode="url" label=${t('留空则不显示', 'Empty: no link')} />`,
    async submit(form) {
      const typed = form.address.trim()
      if (!/^(https?:\/\/[\w.:[\]-]+\/reception)?$/.test(typed))
        throw mistake('地址形如 https://m.example.com/reception。', 'It looks like https://m.example.com/reception.')
      address.value = typed
      localStorage.setItem(SETTING, typed)
      return true
    },
  })

// The reception page opens an appointment in the window with this name (sell/appointment.js).
window.name = 'counter'

/* It opens a window of its own, so an order that is under way stays. */
export const ReceptionLink = () =>
  address.value !== '' &&
  html`<a href=${`${address.value}?counter=${encodeURIComponent(location.origin)}`} target="reception">
    <${Icon} of="reception" />
    ${t('前台', 'Reception')}
  </a>`

export const ReceptionSettings = () => html`<section class="panel stack">
  <h2>${t('门店前台', 'Reception page')}</h2>
  <p class="hint">
    ${address.value || t('填写地址后，本机的菜单可打开预约和回访。', "With its address, this device's menu links to it.")}
  </p>
  <${Button} text=${t('设置地址', 'Set the address')} act=${edit} />
</section>`
