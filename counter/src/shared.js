// What the counter takes from the console.
export { computed, createApp, html, onMounted, onUnmounted, reactive, ref, watch } from '../../console/src/libraries.js'
export { loadBarcodeReader, loadUnzip, readJson } from '../../console/src/libraries.js'
export { cellsOf, decode } from '../../console/src/csv.js'
export { codesOf, language, said, speak, t, word } from '../../console/src/language.js'
export { count, money, pieces, signedPieces } from '../../console/src/numbers.js'
export { go, route, updateRoute } from '../../console/src/route.js'
export { isOutdated } from '../../console/src/version.js'

export const { nextTick, shallowReactive, shallowRef } = window.Vue
