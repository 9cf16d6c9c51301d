// Settings: the employee's own PIN, how this device prints, and for managers the staff's PINs and the paired devices.
import { call, clock, isHosted, mistake } from '../api.js'
import { useKeys } from '../keys.js'
import { Button, Field } from '../parts/controls.js'
import { PinPad, ask, takePin } from '../parts/dialog.js'
import { TopBar } from '../parts/frame.js'
import { warn } from '../parts/notice.js'
import { ReceptionSettings } from '../parts/reception.js'
import { PrintSettings } from '../print/settings.js'
import { DisplaySettings } from '../sell/customer.js'
import { employee, may, readSession, session } from '../session.js'
import { html, ref, t, word } from '../shared.js'
import { newPinLabel, takeNewPin } from './sign-in.js'

const isMe = one => one.staff === employee.value.staff

/* The employee's own PIN needs the old one. The dialog stays open until the host has the new one. */
async function setPin(one) {
  const needsOld = form => isMe(one) && !form.oldPin
  await ask({
    title: () => t(`设置${one.name}的密码`, `PIN of ${one.name}`),
    action: () => t('继续', 'Continue'),
    fields: { pin: '', firstPin: '', oldPin: undefined },
    body: form => html`<${PinPad} form=${form} label=${needsOld(form) ? t('原密码', 'Old PIN') : newPinLabel(form)} />`,
    async submit(form) {
      if (needsOld(form)) {
        form.oldPin = takePin(form)
        return undefined
      }
      const pin = takeNewPin(form)
      if (!pin) return undefined
      const body = { pin, old_pin: form.oldPin }
      form.oldPin = undefined
      return call('PUT', `/staff/${one.staff}/pin`, body)
    },
  })
  await readSession()
}

function StaffRow({ one }) {
  const rights = one.rights.map(right => word('staff_right', right)).join(t('、', ', '))
  const maySet = isMe(one) || !one.rights.includes('manage')
  const text = one.has_pin ? t('修改密码', 'Change PIN') : t('设置密码', 'Set PIN')
  return html`<li>
    <p>
      <b>${one.name}</b>
      <small>${t('工号', 'No.')} ${one.staff} · ${rights || t('无权限', 'No rights')}</small>
    </p>
    ${maySet && html`<${Button} text=${text} act=${() => setPin(one)} />`}
    ${!maySet && html`<small>${t('凭店长码设置密码', "PIN by a manager's code")}</small>`}
  </li>`
}

const certificateHint = address =>
  t(
    `如果新设备提示连接不安全，请先在该设备上安装证书 ${address}/ca.crt。`,
    `If the device warns of the connection, first install the certificate ${address}/ca.crt on it.`,
  )

async function pairDevice() {
  const made = await ask({
    title: () => t('配对新设备', 'Pair a device'),
    action: () => t('生成配对码', 'Get a code'),
    fields: { label: '' },
    body: form =>
      html`<${Field}
        form=${form}
        name="label"
        kind=""
        inputmode="text"
        label=${t('设备名称（可不填）', 'Name of the device (optional)')}
      />`,
    submit: form => call('POST', '/lanes/pair', { label: form.label.trim() || undefined }),
  })
  if (!made) return
  const [address, until] = [made.https ?? location.origin, clock(made.expires_at)]
  await ask({
    title: () => t(`${made.lane} 号收银台的配对码`, `Code for lane ${made.lane}`),
    body: () => html`<div class="stack">
      <p class="code">${made.code}</p>
      <p>
        ${t(
          `请在 ${until} 前用新设备打开 ${address} 并输入此码。`,
          `Open ${address} on the device, and enter this code before ${until}.`,
        )}
      </p>
      ${made.https && html`<p class="hint">${certificateHint(made.https)}</p>`}
    </div>`,
  })
}

const isTill = one => one.for === undefined

const laneName = one =>
  isTill(one) ? t(`${one.lane} 号收银机`, `Till ${one.lane}`) : t(`${one.lane} 号收银台`, `Lane ${one.lane}`)

const lastCall = ({ last_address: address, last_seen: at }) =>
  address && t(`${at.slice(5, 10)} ${clock(at)} 来自 ${address}`, `${at.slice(5, 10)} ${clock(at)} from ${address}`)

const afterRevoking = one =>
  isTill(one)
    ? t(
        '该收银机将立即无法收银。重新配对须由总部生成配对码。',
        'The till stops working at once. Only HQ can pair it again.',
      )
    : t(
        '该设备将立即无法收银。未完成的单可在其他收银台取单。',
        'The device stops working at once. Another lane can resume its orders.',
      )

const revoke = one =>
  ask({
    title: () => t(`解除 ${laneName(one)}的配对？`, `Unpair ${laneName(one).toLowerCase()}?`),
    action: () => t('解除配对', 'Unpair'),
    isRisky: true,
    body: () => html`<p>${afterRevoking(one)}</p>`,
    submit: () => call('DELETE', `/lanes/${one.lane}`, {}),
  })

const Devices = {
  setup() {
    const lanes = ref([])
    async function read() {
      lanes.value = (await call('GET', '/lanes')).lanes.filter(one => one.for !== 'online')
    }
    const isThis = one => one.lane === session.value.lane
    const andRead = act => () => act().then(read).catch(warn)
    const row = one => html`<li>
      <p>
        <b>${laneName(one)}</b>
        <small>${[one.label, lastCall(one)].filter(Boolean).join(' · ')}</small>
      </p>
      ${isThis(one) && html`<small>${t('本机', 'This device')}</small>`}
      ${!isThis(one) && html`<${Button} text=${t('解除配对', 'Unpair')} act=${andRead(() => revoke(one))} />`}
    </li>`

    read().catch(warn)
    return () => html`<section class="panel stack">
      <h2>${t('设备', 'Devices')}</h2>
      <ul class="rows">${lanes.value.map(row)}</ul>
      <${Button} text=${t('配对新设备', 'Pair a device')} kind="primary" act=${andRead(pairDevice)} />
    </section>`
  },
}

const Hosted = () => html`<section class="panel stack">
  <h2>${t('云端门店', 'Hosted store')}</h2>
  <p class="hint">
    ${t(
      '本店的数据在云端，断网时完全不能收银，请备好手机热点。如需断网收银，请总部在管理后台为本店配置门店主机。' +
        '已配对的设备在店外也能使用，丢失后请立即解除配对。',
      "This store runs in the cloud, and can sell nothing without the Internet. Keep a phone's hotspot ready. " +
        'To sell offline, ask HQ for a host of its own. A paired device works from anywhere, so unpair a lost one.',
    )}
  </p>
</section>`

export const Settings = {
  setup() {
    const staff = () => session.value.staff.filter(one => may('manage') || isMe(one))
    useKeys({ scan: () => warn(mistake('请到“收银”页面扫码。', 'Go to Sell to scan.')) })
    return () => html`<main class="screen">
      <${TopBar} start=${html`<h1>${t('设置', 'Settings')}</h1>`} />
      <div class="settings">
        <section class="panel stack">
          <h2>${t('员工密码', "Staff's PINs")}</h2>
          <p class="hint">
            ${t(
              '员工和权限由总部在管理后台维护。密码请由员工本人输入。',
              'HQ keeps the staff and their rights. Each employee types their own PIN.',
            )}
          </p>
          <ul class="rows">
            ${staff().map(one => html`<${StaffRow} one=${one} />`)}
          </ul>
        </section>
        <${PrintSettings} />
        <${DisplaySettings} />
        ${may('manage') && html`<${Devices} />`}
        ${may('manage') && html`<${ReceptionSettings} />`}
        ${isHosted.value && html`<${Hosted} />`}
      </div>
    </main>`
  },
}
