// Imports a catalog as its owner has it, which HQ converts, and saves one for Excel.
import { html } from '../libraries.js'
import { language, t } from '../language.js'
import { post } from '../api.js'
import { encodeUpload } from '../finance/inputs.js'
import { errorInWords } from '../parts/reasons.js'
import { saveTextsXlsx } from '../parts/save.js'
import { columnTitles, columns, rowOf, tableOf, textOf } from './catalog-file.js'

/* Returns `{name, catalog, mistakes, notes}`. The catalog gets the line ends of `base`, so that its unchanged lines
 * need not be sent again. */
export async function convertCatalog(file, base = '') {
  try {
    const answer = await post('/catalog-files', { file: await encodeUpload(file, '/rules'), language: language.value })
    const catalog = answer.catalog && textOf({ ...tableOf(answer.catalog), end: tableOf(base).end })
    return { ...answer, name: file.name, catalog }
  } catch (error) {
    if (error instanceof Error) throw error // a mistake of ours, not an answer
    return { name: file.name, mistakes: [errorInWords(error)], notes: [] }
  }
}

export function Imported({ of: { name, mistakes, notes } }) {
  const isRefused = mistakes.length > 0
  const summary = isRefused
    ? t(`未导入 ${name}。请改正后重新导入：`, `${name} was not imported. Correct it, and import it again:`)
    : t(`已用 ${name} 替换商品目录，提交后生效。`, `${name} replaces the catalog once you submit.`)
  return html`<div class=${['note imported', { danger: isRefused }]} role="status" tabindex="0">
    <b>${summary}</b>
    <ul>
      ${[...mistakes, ...notes].map(sentence => html`<li>${sentence}</li>`)}
    </ul>
  </div>`
}

/* The file also has the columns that the catalog lacks, so it serves as a template. */
export function saveCatalog(text) {
  const table = tableOf(text)
  const titles = columnTitles()
  const keys = [...new Set([...table.headings.filter(Boolean), ...Object.keys(columns())])]
  const rows = table.lines.slice(1).map((_, i) => keys.map(rowOf(table, i + 1)))
  return saveTextsXlsx('catalog', [keys.map(key => titles[key] ?? key), ...rows])
}
