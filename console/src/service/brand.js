// The chain's colour, logo and terms on the member's page, beside a preview.
import iconUrl from '../../icon.svg'
import { ElButton, ElInput, html, ref } from '../libraries.js'
import { t } from '../language.js'
import { get, load } from '../api.js'
import { FileField } from '../finance/inputs.js'
import { plain } from '../parts/form.js'
import { Page } from '../parts/page.js'
import { errorInWords } from '../parts/reasons.js'
import { isAdmin, user } from '../session.js'
import { readLogo } from './logo-file.js'
import { change, mayPlan } from '../parts/crm.js'

const LABELS = {
  color: () => t('品牌色', 'Colour'),
  logo: () => t('标志', 'Logo'),
  terms: () => t('会员卡章程', 'Terms of the card'),
  terms_en: () => t('英文章程（选填）', 'Terms in English (optional)'),
}
const FIELDS = Object.entries(LABELS).map(([name, label]) => ({ name, label }))

const validColor = color => (/^#[0-9a-f]{6}$/i.test(color) ? color : '#555555')

const logoUrl = brand => `data:${brand.logo_type};base64,${brand.logo}`

const inForce = ref(null)

/* For the console's header. Without a logo, or without an answer of trib-crm, it shows our own icon. */
export const Logo = {
  setup() {
    async function read() {
      inForce.value = await get('/crm/brand', { isRefresh: true }).catch(() => null)
    }
    if (user.value.has_crm && !isAdmin()) read()
    return () =>
      html`<img src=${inForce.value?.logo ? logoUrl(inForce.value) : iconUrl} alt="" width="28" height="28" />`
  },
}

export const ChainName = ({ brand }) => html`<p class="chain-name">
  ${brand.logo !== '' && html`<img alt="" src=${logoUrl(brand)} />`}
  <b>${user.value.chain}</b>
</p>`

function Preview({ brand }) {
  const terms = t(brand.terms, brand.terms_en) || brand.terms || brand.terms_en
  return html`<section class="card">
    <h2>${t('预览', 'Preview')}</h2>
    <div class="brand-preview" style=${{ '--chain': validColor(brand.color) }}>
      <${ChainName} brand=${brand} />
      <p class="face">${t('会员卡', 'Member’s card')}<strong>¥568.00</strong></p>
      <p class="pill">${t('充值', 'Top up')}</p>
      <div class="terms" tabindex="0">
        <b>${LABELS.terms()}</b>
        <p>${terms || t('会员卡章程请向门店索取。', 'Please ask a store for the terms of your card.')}</p>
      </div>
    </div>
  </section>`
}

function ColorField({ color, edit }) {
  const onInput = ({ target }) => edit({ color: plain(target.value).trim() })
  return html`<div class="entry">
    <span>${LABELS.color()}</span>
    <span class="buttons">
      <input type="color" aria-label=${t('选择颜色', 'Pick a colour')} value=${validColor(color)} onInput=${onInput} />
      <input class="choose" size="9" aria-label=${LABELS.color()} value=${color} onInput=${onInput} />
    </span>
    <small>${t('上面要显示白字，请选深一些的颜色。', 'It must be dark enough for white text.')}</small>
  </div>`
}

function LogoField({ brand, edit, choose }) {
  const hint = brand.isShrunk
    ? t('图片已自动缩小，请查看预览。', 'The picture was made smaller. Check the preview.')
    : t('正方形图片效果最好，超过 16 KB 会自动缩小。', 'A square picture is best. One above 16 KB is made smaller.')
  return html`<div>
    <${FileField} label=${LABELS.logo()} accept="image/*" choose=${choose} />
    <small role="status">${hint}</small>${' '}
    ${
      brand.logo !== '' &&
      html`<button type="button" class="link" onClick=${() => edit({ logo: '', isShrunk: false })}>
        ${t('删除标志', 'Remove the logo')}
      </button>`
    }
  </div>`
}

const TermsField = ({ name, brand, edit, rows }) => html`<label class="entry">
  <span>${LABELS[name]()}</span>
  <${ElInput}
    type="textarea"
    aria-label=${LABELS[name]()}
    rows=${rows}
    modelValue=${brand[name]}
    onInput=${text => edit({ [name]: text })}
  />
</label>`

export const Brand = {
  setup() {
    const state = load('/crm/brand')
    const edits = ref({}) // only these are sent, so that a colleague's change of another field stays
    const error = ref(null)
    const isBusy = ref(false)

    function edit(values) {
      edits.value = { ...edits.value, ...values }
      error.value = null
    }

    async function attempt(act) {
      isBusy.value = true
      error.value = await act().then(
        () => null,
        thrown => thrown,
      )
      isBusy.value = false
    }

    const choose = file => attempt(async () => edit(await readLogo(file)))

    async function save() {
      const body = Object.fromEntries(Object.entries(edits.value).filter(([name]) => name in LABELS))
      await change('/crm/brand', body, state.reload)
      inForce.value = state.data
      edits.value = {}
    }

    const form = brand => html`<fieldset class="card crm brand-form" disabled=${isBusy.value}>
      <${ColorField} color=${brand.color} edit=${edit} />
      <${LogoField} brand=${brand} edit=${edit} choose=${choose} />
      <${TermsField} name="terms" rows=${8} brand=${brand} edit=${edit} />
      <${TermsField} name="terms_en" rows=${3} brand=${brand} edit=${edit} />
      ${error.value && html`<p class="note danger" role="alert">${errorInWords(error.value, FIELDS)}</p>`}
      <p>
        <${ElButton} type="primary" disabled=${Object.keys(edits.value).length === 0} onClick=${() => attempt(save)}>
          ${t('保存', 'Save')}
        <//>${' '}
        <small>${t('保存后会员立即可见。', 'Members see the change at once.')}</small>
      </p>
    </fieldset>`

    function body(saved) {
      const brand = { ...saved, ...edits.value }
      return html`<div class="columns even">${mayPlan() && form(brand)}<${Preview} brand=${brand} /></div>`
    }

    return () => html`<${Page} title=${t('品牌与章程', 'Brand and terms')} of=${state}>${{ default: body }}<//>`
  },
}
