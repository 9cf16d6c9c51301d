// Offers to make local articles of the barcodes that were not found, the last one first. A dialog would refuse the next
// scans, so this is a button beside the missed scans. A barcode stays in the page's memory: it may be a card's (CT5).
import { articleOfCode } from '../catalog.js'
import { Button } from '../parts/controls.js'
import { clearNotice, warning } from '../parts/notice.js'
import { askLocalArticle, mayBeLocalArticle } from '../parts/store-prices.js'
import { html, ref, t } from '../shared.js'
import { draft, edit, sale, slot } from './sale.js'
import { addArticle } from './search.js'

const KEPT = 20

const barcodes = ref([])

/* Only the refusal of a search that has found nobody has the key `unknownCode`. On a phone, its notice would cover the
 * button. It stays only if the code may be another store's card. */
export function noteUnknownBarcode(text, error) {
  if (!('unknownCode' in error && mayBeLocalArticle(text))) return
  barcodes.value = [...barcodes.value, text].slice(-KEPT)
  if (!error.unknownCode) clearNotice()
}

const scansOf = code => draft().missed.filter(({ end }) => end === code.slice(-4))

const offered = () => barcodes.value.findLast(code => mayBeLocalArticle(code) && scansOf(code).length > 0)

const add = warning(async () => {
  const [code, { order }] = [offered(), slot]
  clearNotice()
  if (!code || !(await askLocalArticle(code)) || slot.order !== order || !articleOfCode(code)) return
  const pieces = scansOf(code).length
  edit(data => (data.missed = data.missed.filter(({ end }) => end !== code.slice(-4))))
  sale.unknownCodes = sale.unknownCodes.filter(other => other !== code)
  sale.failedSearches = sale.failedSearches.filter(text => text !== code)
  await addArticle(articleOfCode(code), pieces > 0 ? { pieces } : undefined)
})

export const localArticleKeys = () => offered() && { F1: add }

export const AddLocalArticle = () =>
  offered() && html`<${Button} text=${t('添加商品', 'Add article')} shortcut="F1" act=${add} />`
