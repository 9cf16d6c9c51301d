// Offers the levels that the catalog has brought from an earlier system as this store's first count.
import { call, randomId } from '../api.js'
import { articleName, articleOfSku } from '../catalog.js'
import { Button } from '../parts/controls.js'
import { ask } from '../parts/dialog.js'
import { warning } from '../parts/notice.js'
import { computed, count, html, pieces, t } from '../shared.js'
import { levels, readLevels } from './levels.js'

const RECORD_MAX_LINES = 500
const EXAMPLES = 5

/* An article that was never counted began at 0, so its level is what has moved since. Above 0, it has had a delivery,
 * which the export may include already. What had moved before the import is in the export's number. If the host
 * does not know how much that was, the article is left out. */
const linesOf = (complete, items) =>
  items
    .filter(item => complete && !item.counted_at && item.level <= 0)
    .filter(item => articleOfSku(item.sku).first_count !== undefined && item.level_at_import !== null)
    .map(({ sku, level, level_at_import: included = 0 }) => ({
      sku,
      qty: Math.max(0, articleOfSku(sku).first_count + level - included),
    }))

const offered = computed(() => (levels.value ? linesOf(levels.value.complete, [...levels.value.bySku.values()]) : []))

/* Each record follows fresh levels. So after a lost answer, another try leaves out what is counted already. */
async function recordAll() {
  for (;;) {
    const { complete, items } = await readLevels()
    const lines = linesOf(complete, items).slice(0, RECORD_MAX_LINES)
    if (lines.length === 0) return true
    await call('POST', '/stock', { order_no: randomId(), action: 'count', lines, reason: t('期初库存', 'First count') })
  }
}

const Example = ({ sku, qty }) => html`<div>
  <dt>${articleName(articleOfSku(sku))}</dt>
  <dd>${pieces(qty, articleOfSku(sku).unit)}</dd>
</div>`

const title = () =>
  t(`期初库存：${count(offered.value.length)} 种商品`, `First count · articles: ${count(offered.value.length)}`)

export const askFirstCount = warning(
  () =>
    offered.value.length > 0 &&
    ask({
      title,
      action: () => t('确认提交', 'Yes, record'),
      isRisky: true,
      body: () => html`<div class="stack">
        <p>
          ${t(
            '数量来自导入的商品目录，已扣除导入之后的销量。请确认这是本店的库存。盘点过或已有库存的商品不受影响。',
            "These are the imported catalog's quantities, less what was sold here since the import. " +
              "Record them only if they are this store's. Articles that were counted or are in stock stay.",
          )}
        </p>
        <dl class="figures">${offered.value.slice(0, EXAMPLES).map(Example)}</dl>
        ${offered.value.length > EXAMPLES && html`<p class="hint">…</p>`}
      </div>`,
      submit: recordAll,
    }),
)

export const FirstCount = () =>
  offered.value.length > 0 && html`<${Button} text=${title()} shortcut="F6" act=${askFirstCount} />`
