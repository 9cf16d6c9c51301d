// The folded parts of an article's form: its options, its stores, and the fields that few articles need.
import { html } from '../libraries.js'
import { t } from '../language.js'
import { inserted } from '../lists.js'
import { day, money } from '../format.js'
import { scaled } from '../offers/fields.js'
import { storeName } from '../parts/names.js'
import { chosenOptions, newStoreDraft, rowOfStores } from './article-draft.js'
import { Amount, Check, Fold, Link, Mistake, Stores, Text } from './fields.js'
import { GroupFields, groupDraft } from './option-group.js'
import { nameOf } from './rows.js'

const listed = names => names.join(t('、', ', '))

export const yuanInWords = cell => money(scaled(cell ?? '', 2))

export const optionInWords = option =>
  nameOf(option) + (Number(option.cells.price_yuan) > 0 ? ' +' + yuanInWords(option.cells.price_yuan) : '')

/* `part` is a draft, or one of its `storeRows`. `cells` are those of its row, if it has one. */
export function NextPrice({ part, cells }) {
  if (!cells?.next_from || !part.keepsNextPrice) return null
  const [when, price] = [day(cells.next_from), yuanInWords(cells.next_price_yuan)]
  return html`<p class="note">
    ${t(`${when}起改为 ${price}。`, `From ${when}, it costs ${price}. `)}
    <${Link} text=${t('取消调价', 'Call this off')} act=${() => (part.keepsNextPrice = false)} />
  </p>`
}

/* The first option of a group is its preset, so the others keep their order. */
function GroupChoices({ group, chosen, set }) {
  function add(sku) {
    const later = group.options.slice(group.options.findIndex(option => option.sku === sku) + 1)
    const at = chosen.findIndex(other => later.some(option => option.sku === other))
    set(at < 0 ? [...chosen, sku] : inserted(chosen, at, sku))
  }
  const toggle = sku => isChecked => (isChecked ? add(sku) : set(chosen.filter(other => other !== sku)))
  const preset = group.isSingle && chosen.find(sku => group.options.some(option => option.sku === sku))
  const labelOf = option => optionInWords(option) + (option.sku === preset ? t('（默认）', ' (preset)') : '')
  return html`<fieldset class="checks">
    <legend>${group.name}</legend>
    ${group.options.map(
      option =>
        html`<${Check}
          key=${option.sku}
          label=${labelOf(option)}
          isChecked=${chosen.includes(option.sku)}
          set=${toggle(option.sku)}
        />`,
    )}
  </fieldset>`
}

/* `view` has what the form shows, and `groups` are the catalog's. */
export function Options({ draft, view, catalog, groups }) {
  const chosen = chosenOptions(draft, catalog, groups)
  const used = groups.filter(group => group.options.some(option => chosen.includes(option.sku)))
  const set = skus => (draft.options = skus)
  const newGroup = (group, i) => html`<div class="new-group" key=${i}>
    <${GroupFields} draft=${group} />
    <${Link} text=${t('不要这一组', 'Remove this group')} act=${() => draft.newGroups.splice(i, 1)} />
  </div>`
  const summary = listed([...used, ...draft.newGroups].map(group => group.name).filter(Boolean)) || t('无', 'None')
  return html`<${Fold} of=${view} name="options" title=${t('做法与加料', 'Options and toppings')} summary=${summary}>
    ${{
      default: () => [
        groups.map(group => html`<${GroupChoices} key=${group.key} ...${{ group, chosen, set }} />`),
        draft.newGroups.map(newGroup),
        html`<p class="links">
          <${Link} text=${t('＋ 新建做法组', '+ New group')} act=${() => draft.newGroups.push(groupDraft())} />
          ${
            draft.options &&
            html`<${Link}
            text=${t('恢复为分类的做法', 'Use those of the category')}
            act=${() => (draft.options = null)}
          />`
          }
        </p>`,
      ],
    }}
  <//>`
}

const StoreRow = ({ row, n, remove }) => html`<div class="option-row">
  <${Stores} of=${row} label=${t(`第 ${n} 组门店`, `Stores ${n}`)} />
  <${Amount}
    of=${row}
    name="price_yuan"
    label=${t(`第 ${n} 组门店的售价（元）`, `Price in stores ${n} (yuan)`)}
    isBare=${true}
    placeholder=${t('售价', 'Price')}
  />
  <${Check} label=${t('在售', 'On sale')} isChecked=${row.isOnSale} set=${isChecked => (row.isOnSale = isChecked)} />
  <${Link} text=${t('删除', 'Remove')} label=${t(`删除第 ${n} 组门店`, `Remove stores ${n}`)} act=${remove} />
</div>`

export function StoreTerms({ draft, view, article }) {
  const names = stores => listed(stores.map(storeName))
  const own = row => `${names(row.stores)} ${row.isOnSale ? yuanInWords(row.price_yuan) : t('不销售', 'not sold')}`
  const summary = [draft.isEverywhere ? t('全部门店', 'All stores') : names(draft.stores), ...draft.storeRows.map(own)]
  const scope = (label, isEverywhere) =>
    html`<${Check}
      type="radio"
      label=${label}
      isChecked=${draft.isEverywhere === isEverywhere}
      set=${() => (draft.isEverywhere = isEverywhere)}
    />`
  return html`<${Fold} of=${view} name="stores" title=${t('销售门店', 'Stores')} summary=${summary.join(' · ')}>
    ${{
      default: () => [
        html`<div class="checks">
          ${scope(t('全部门店', 'All stores'), true)}
          ${scope(t('部分门店', 'Some stores'), false)}
          ${!draft.isEverywhere && html`<${Stores} of=${draft} label=${t('门店', 'Stores')} />`}
        </div>`,
        draft.storeRows.map((row, i) => [
          html`<${StoreRow} row=${row} n=${i + 1} remove=${() => draft.storeRows.splice(i, 1)} />`,
          html`<${NextPrice} part=${row} cells=${rowOfStores(article, row)?.cells} />`,
        ]),
        html`<p><${Link}
          text=${t('＋ 门店单独定价', '+ Another price in some stores')}
          act=${() => draft.storeRows.push(newStoreDraft())}
        /></p>`,
      ],
    }}
  <//>`
}

export const Online = ({ draft }) => html`<div class="field-row pairs">
  <div class="checks">
    <${Check}
      label=${t('顾客可线上点单', 'Customers can order it online')}
      isChecked=${draft.online}
      set=${isChecked => (draft.online = isChecked)}
    />
    <${Mistake} text=${draft.online && draft.mistakes.online} />
  </div>
  ${
    (draft.online || draft.mistakes.lead_hours) &&
    html`<${Text}
    of=${draft}
    name="lead_hours"
    label=${t('需提前预订（小时）', 'Hours of notice')}
    more=${{ inputmode: 'numeric', placeholder: t('无需提前', 'None') }}
  />`
  }
</div>`

/* `remove` is absent for a new article. */
export function More({ draft, view, remove }) {
  const text = (name, label, more) => html`<${Text} of=${draft} name=${name} label=${label} more=${more} />`
  const flag = (name, label) =>
    html`<${Check} label=${label} isChecked=${draft[name]} set=${isChecked => (draft[name] = isChecked)} />`
  function setOnSale(isOn) {
    draft.on_sale = isOn
    if (!isOn) view.switchedOff = draft.storeRows.filter(row => row.isOnSale)
    for (const row of view.switchedOff ?? []) row.isOnSale = isOn
  }
  const summary = t('条码、单位、库存、积分兑换、英文名称', 'Barcodes, unit, stock, points, English name')
  return html`<${Fold} of=${view} name="more" title=${t('更多', 'More')} summary=${summary}>
    ${{
      default: () => [
        html`<div class="field-row pairs">
          ${text('barcodes', t('条码', 'Barcodes'))}
          ${text('unit', t('单位', 'Unit'), { placeholder: t('填 kg 或斤即称重', 'kg sells by weight') })}
          ${text('name_en', t('英文名称', 'English name'))}
          ${text('points', t('兑换所需积分', 'Points to redeem it'), { inputmode: 'numeric' })}
          ${draft.stocked && text('min_stock', t('最低库存', 'Minimum stock'), { inputmode: 'numeric' })}
          ${!remove && text('sku', t('编码', 'SKU'), { placeholder: t('自动生成', 'Automatic') })}
        </div>`,
        html`<div class="checks">
          <${Check} label=${t('在售', 'On sale')} isChecked=${draft.on_sale} set=${setOnSale} />
          ${flag('stocked', t('管理库存', 'Keep stock'))}
          ${!draft.stocked && flag('service', t('服务项目', 'Is a service'))}
        </div>`,
        remove && html`<p><${Link} text=${t('删除商品…', 'Remove the article…')} act=${remove} /></p>`,
      ],
    }}
  <//>`
}
