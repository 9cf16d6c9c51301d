// The codes that a legal entity has in its accounting program. HQ keeps them, and they replace those of an example.
import { codesOf, t, word } from '../language.js'
import { get, post } from '../api.js'
import { mistake, openForm } from '../parts/form.js'
import { entityName, storeName } from '../parts/names.js'
import { notify } from '../parts/notify.js'

export const FORMATS = {
  'yonyou-u8': ['用友 U8', 'Yonyou U8'],
  'kingdee-jdy': ['金蝶精斗云', 'Kingdee JDY'],
}
export const examplePath = format => `examples/vouchers/${format}.json`

/* A voucher's origin, and a line's party, is a store or another legal entity. */
export const partyName = name => (name && storeName(name) !== name ? storeName(name) : entityName(name))

/* The mapping of one of FORMATS, with the `saved` codes if there are any. */
export async function mappingWith(format, saved) {
  const response = await fetch(examplePath(format)).catch(() => null)
  const example = response?.ok && (await response.json().catch(() => null))
  if (!example) throw mistake('无法读取示例，请重试。', 'The example cannot be loaded. Try again.')
  return saved ? { ...example, accounts: saved.accounts, parties: saved.parties } : example
}

const HINTS = {
  tender_clearing: () => t('下面没有单独填写的支付方式都记入此科目。', 'For each tender that has no code below.'),
  opening_balance: () =>
    t(
      '通常与预收本金相同，否则导入的余额会重复入账。',
      'Usually the same as customers’ principal. Otherwise imported balances are booked twice.',
    ),
}

function accountFields() {
  const accounts = codesOf('ledger_account').filter(name => name !== 'tender_clearing')
  const tenders = codesOf('tender').filter(tender => tender !== 'stored_value')
  const field = name => ({ key: name, label: () => word('ledger_account', name), hint: HINTS[name] })
  const ofTender = tender => ({
    key: `tender_clearing.${tender}`,
    label: () => `${word('ledger_account', 'tender_clearing')} · ${word('tender', tender)}`,
  })
  return [field('tender_clearing'), ...tenders.map(ofTender), ...accounts.map(field)].map(one => ({
    ...one,
    of: 'accounts',
  }))
}

const partyField = name => ({
  of: 'parties',
  key: name,
  label: () => t(`辅助核算编码：${partyName(name)}`, `Code of ${partyName(name)}`),
  hint: () => t(`不填则为“${name}”。`, `If empty, “${name}”.`),
  isVerbatim: true,
})

/* `linesPath` gives the vouchers whose stores and entities the form offers, beside those that have a code. */
export async function editCodes({ entity, format, saved, linesPath, reload }) {
  const [mapping, { items }] = await Promise.all([mappingWith(format, saved), get(linesPath)])
  const parties = new Set([...Object.keys(mapping.parties), ...items.flatMap(line => [line.origin, line.party])])
  const fields = [...accountFields(), ...[...parties].filter(Boolean).sort().map(partyField)].map((field, i) => ({
    ...field,
    name: `code${i}`,
    value: mapping[field.of][field.key],
    maxLength: 30,
  }))
  openForm({
    isRoutine: true,
    title: () => t(`${entityName(entity)}的科目代码`, `Account codes of ${entityName(entity)}`),
    effect: () =>
      t(
        '请按本单位的账套填写，用不到的科目可以留空。保存后，所有人下载的凭证都使用这些代码。',
        'Enter those of your chart of accounts, and leave unused ones empty. Everybody’s downloads then use them.',
      ),
    fields,
    async submit(values) {
      const codes = of =>
        fields
          .filter(field => field.of === of && values[field.name])
          .map(field => ({ name: field.key, code: values[field.name] }))
      const { reason } = values
      await post('/voucher-codes', { entity, format, accounts: codes('accounts'), parties: codes('parties'), reason })
      await reload()
      notify(t('已保存。', 'Saved.'))
    },
  })
}
