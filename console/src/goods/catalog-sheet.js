// Imports a catalog as its owner has it, which HQ converts, and saves one for Excel.
import { html } from '../libraries.js'
import { language, t } from '../language.js'
import { post } from '../api.js'
import { encodeUpload } from '../finance/inputs.js'
import { errorInWords } from '../parts/reasons.js'
import { saveTextsXlsx } from '../parts/save.js'
import { columnTitles, columns, rowOf, tableOf, textOf } from './catalog-file.js'

/* Returns `{name, catalog, mistakes, notes, columns}`. `chosen` has the keys of some headings; an empty one ignores
 * the column. The catalog gets the line ends of `base`, so that its unchanged lines need not be sent again. */
export async function convertCatalog(file, base = '', chosen = {}) {
  try {
    const answer = await post('/catalog-files', {
      file: await encodeUpload(file, '/rules'),
      language: language.value,
      columns: Object.entries(chosen).map(([heading, key]) => ({ heading, key: key || undefined })),
    })
    const catalog = answer.catalog && textOf({ ...tableOf(answer.catalog), end: tableOf(base).end })
    return { ...answer, name: file.name, catalog }
  } catch (error) {
    if (error instanceof Error) throw error // a mistake of ours, not an answer
    return { name: file.name, mistakes: [errorInWords(error)], notes: [] }
  }
}

export function Imported({ of: { name, mistakes, notes }, effect }) {
  const isRefused = mistakes.length > 0
  const summary = isRefused
    ? t(`未导入 ${name}。请改正后重新导入：`, `${name} was not imported. Correct it, and import it again:`)
    : t(`已读取 ${name}。`, `${name} was read. `) + effect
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
