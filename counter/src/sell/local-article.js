// Offers to make a local article of the last barcode that was not found. A dialog would refuse the next scans, so
// this is a button beside the missed scan. The barcode stays in the page's memory: it may be a card's number (CT5).
import { articleOfCode } from '../catalog.js'
import { Button } from '../parts/controls.js'
import { clearNotice, warning } from '../parts/notice.js'
import { askLocalArticle, mayBeLocalArticle } from '../parts/store-prices.js'
import { html, ref, t } from '../shared.js'
import { draft, edit, sale, slot } from './sale.js'
import { addArticle } from './search.js'

const barcode = ref(null)

/* Only the refusal of a search that has found nobody has the key `unknownCode`. On a phone, its notice would cover the
 * button. It stays only if the code may be another store's card. */
export function noteUnknownBarcode(text, error) {
  if (!('unknownCode' in error && mayBeLocalArticle(text))) return
  barcode.value = text
  if (!error.unknownCode) clearNotice()
}

const isItsScan = ({ end }) => end === barcode.value.slice(-4)

const isOffered = () => barcode.value && mayBeLocalArticle(barcode.value) && draft().missed.some(isItsScan)

const add = warning(async () => {
  const [code, { order }] = [barcode.value, slot]
  clearNotice()
  if (!(await askLocalArticle(code)) || slot.order !== order || !articleOfCode(code)) return
  const pieces = draft().missed.filter(isItsScan).length
  edit(data => (data.missed = data.missed.filter(scan => !isItsScan(scan))))
  sale.unknownCodes = sale.unknownCodes.filter(other => other !== code)
  await addArticle(articleOfCode(code), pieces > 0 ? { pieces } : undefined)
})

export const localArticleKeys = () => isOffered() && { F1: add }

export const AddLocalArticle = () =>
  isOffered() && html`<${Button} text=${t('添加商品', 'Add article')} shortcut="F1" act=${add} />`
