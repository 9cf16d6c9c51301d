// What each page that edits the draft needs.
import { computed, onUnmounted, toRaw } from '../libraries.js'
import { catalogName, piecesOf } from '../goods/catalog-file.js'
import { askBeforeLeaving } from '../parts/leaving.js'
import { go } from '../route.js'
import { draft, isEdited, updateDefaultNames, writeText } from './draft.js'
import { parse } from './source.js'

/* HQ has the catalog with which the draft began, so only the changed lines are sent. */
function listsToSend({ file, lists, source }) {
  const name = catalogName(file)
  return lists[name] && source.stored[name] ? { ...lists, [name]: piecesOf(lists[name], source.stored[name]) } : lists
}

/* Call this in the page's setup. The draft ends with the page, which asks first if it has changes. */
export function useDraft() {
  const mine = draft.value
  const parsed = computed(() => parse(mine.text))
  const sentLists = computed(() => listsToSend(mine))
  const end = () => draft.value === mine && (draft.value = null)
  askBeforeLeaving(() => draft.value === mine && isEdited(mine))
  onUnmounted(end)
  return {
    mine,

    /* The draft as a source. Vue does not watch its file, which is for all that only reads. */
    edited: computed(() => ({ file: parsed.value, lists: { ...mine.source.lists, ...mine.lists } })),

    /* Of a trial. */
    body: () => ({ file: mine.text, lists: sentLists.value, ...mine.source.from }),

    /* Call this after each event of the fields, because watching thousands of rules would make typing slow. The text
     * is regenerated only after a change, so text that the user has typed keeps its layout. */
    rewrite() {
      if (draft.value !== mine || !mine.file) return
      if (JSON.stringify(toRaw(mine.file)) === JSON.stringify(parsed.value)) return
      updateDefaultNames(mine.file, parsed.value)
      writeText()
    },

    close(path, query) {
      end()
      go(path, query)
    },
  }
}
