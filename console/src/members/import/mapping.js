// The form that says which column of an export is what, and what its stores, tiers and statuses are called here. It
// edits the mapping that HQ has proposed; docs/guides/operator/import.md describes its keys.
import { html } from '../../libraries.js'
import { t } from '../../language.js'
import { Choice } from '../../finance/inputs.js'
import { cardTypeName } from '../../parts/names.js'
import { StorePicker } from '../../parts/store-picker.js'

const UNDECIDED = 'balance_or_principal'
const NAMES_MAX = 300 // of one kind; a file with more has the wrong column

const fields = () => ({
  card_no: t('卡号', 'Card number'),
  store: t('开卡门店', 'Home store'),
  name: t('姓名', 'Name'),
  phone: t('手机号', 'Phone'),
  birthday: t('生日', 'Birthday'),
  balance: t('余额（含赠送金）', 'Balance, with the bonus'),
  principal: t('本金', 'Principal'),
  bonus: t('赠送金', 'Bonus'),
  bonus_expires: t('赠送金到期日', 'Bonus expires'),
  points: t('积分', 'Points'),
  tier: t('等级', 'Tier'),
  tier_until: t('等级到期日', 'Tier ends'),
  account_type: t('卡种', 'Card type'),
  last_used: t('最近消费', 'Last used'),
  password: t('是否有密码', 'Has a password'),
  status: t('卡状态', 'Card status'),
})

export const isUndecided = mapping => UNDECIDED in mapping.columns

function Columns({ mapping, headings, change }) {
  const options = [['', t('无', 'None')], ...[...new Set(headings)].filter(Boolean).map(name => [name, name])]
  const choose = key => heading => {
    // Without the key, HQ still looks for a status, so that no lost card pays by mistake.
    const columns = { ...mapping.columns, [key]: heading || (key === 'status' ? undefined : null) }
    const hasOneBalance = !columns.principal && !columns.bonus
    change({ columns, bonus_percent: hasOneBalance ? mapping.bonus_percent : 0 })
  }
  return Object.entries(fields())
    .filter(([key]) => !isUndecided(mapping) || !['balance', 'principal'].includes(key))
    .map(([key, label]) => {
      const value = mapping.columns[key] ?? ''
      return html`<${Choice} key=${key} label=${label} options=${options} value=${value} choose=${choose(key)} />`
    })
}

function Reading({ mapping, change }) {
  const { [UNDECIDED]: heading, ...others } = mapping.columns
  return html`<${Choice}
    label=${t(`“${heading}”是否已含赠送金`, `Does “${heading}” include the bonus?`)}
    options=${[
      ['', t('请选择', 'Choose…')],
      ['balance', t('已含赠送金', 'It includes the bonus')],
      ['principal', t('不含，只是本金', 'It is only the principal')],
    ]}
    value=""
    choose=${key => change({ columns: { ...others, [key]: heading } })}
  />`
}

const Amounts = ({ mapping: { amounts, bonus_percent: percent, columns }, change }) => [
  html`<${Choice}
    label=${t('金额单位', 'Unit of money')}
    options=${[
      ['yuan', t('元', 'Yuan')],
      ['fen', t('分', 'Fen')],
    ]}
    value=${amounts}
    choose=${unit => change({ amounts: unit })}
  />`,
  columns.balance &&
    !columns.principal &&
    !columns.bonus &&
    html`<${Choice}
      label=${t('余额中赠送金的比例', 'Bonus within the balance')}
      options=${Array.from({ length: 101 }, (_, n) => [n, `${n}%`])}
      value=${percent}
      choose=${n => change({ bonus_percent: Number(n) })}
    />`,
]

/* What each kind of name can stand for, as pairs of a value and its text. */
function choicesOf(kind, rules) {
  const own = key => [rules?.[key] ?? []].flat()
  const title = item => t(item.name, item.name_en ?? item.name) ?? item.id
  if (kind === 'tier')
    return [['', t('无等级', 'No tier')], ...own('tiers').map(tier => [tier.id ?? tier.name, title(tier)])]
  if (kind === 'account_type')
    return own('account_types').map(type => [type.id ?? type.name, cardTypeName(title(type))])
  return [
    ['blocked', t('导入并停用', 'Import, and block')],
    ['active', t('导入，照常使用', 'Import; the card pays')],
  ]
}

function Name({ kind, theirs, ours, rules, choose }) {
  const label = `${fields()[kind]}${t('：', ': ')}${theirs}`
  const asInFile = [theirs, t('与文件相同', 'As in the file')]
  if (kind === 'store')
    return html`<label class="entry">
      <span>${label}</span>
      <${StorePicker}
        label=${label}
        value=${ours === theirs ? '' : ours}
        others=${[['', asInFile[1]]]}
        choose=${code => choose(code || theirs)}
      />
    </label>`
  const first = kind === 'status' ? ['?', t('请选择', 'Choose…')] : asInFile
  const options = [first, ...choicesOf(kind, rules).filter(([value]) => value !== first[0])]
  return html`<${Choice} label=${label} options=${options} value=${ours} choose=${choose} />`
}

function Names({ mapping: { names = {} }, rules, change }) {
  const one = (kind, [theirs, ours]) => {
    const choose = value => change({ names: { ...names, [kind]: { ...names[kind], [theirs]: value } } })
    return html`<${Name} key=${kind + theirs} ...${{ kind, theirs, ours, rules, choose }} />`
  }
  return Object.entries(names).flatMap(([kind, all]) =>
    Object.entries(all)
      .slice(0, NAMES_MAX)
      .map(name => one(kind, name)),
  )
}

/* `rules` is the newest rule file. change() gets the keys of the mapping that have changed. */
export const MappingForm = props => html`<fieldset class="card import-mapping" disabled=${props.isBusy}>
  <h2>${t('各列的含义', 'Which column is what')}</h2>
  <div class="entries">
    <${Columns} mapping=${props.mapping} headings=${props.headings} change=${props.change} />
    <${Amounts} mapping=${props.mapping} change=${props.change} />
    ${isUndecided(props.mapping) && html`<${Reading} mapping=${props.mapping} change=${props.change} />`}
  </div>
  ${props.mapping.names && html`<h2>${t('名称对应', 'What the file’s names stand for')}</h2>`}
  <div class="entries"><${Names} mapping=${props.mapping} rules=${props.rules} change=${props.change} /></div>
</fieldset>`
