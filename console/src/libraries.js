// Exports the third-party libraries to the other modules. They are not part of the bundles: `index.html` loads Vue and
// Element Plus as classic scripts, and the others are modules in `/vendor/`.
import htm from '/vendor/htm-3.1.1.js'

export const {
  computed,
  createApp,
  h,
  inject,
  onMounted,
  onUnmounted,
  provide,
  reactive,
  ref,
  shallowReactive,
  toRaw,
  watch,
} = window.Vue
export const {
  ElButton,
  ElConfigProvider,
  ElDialog,
  ElDrawer,
  ElInput,
  ElMessage,
  ElMessageBox,
  ElOption,
  ElRadioButton,
  ElRadioGroup,
  ElSelect,
  ElStep,
  ElSteps,
} = window.ElementPlus ?? {} // the counter does not load it

/* Markup as tagged templates: html`<p>${text}</p>`. Nothing is compiled by eval(). */
export const html = htm.bind((type, props, ...children) =>
  // Vue leaves out `false` among several children, but would print it as a word if it is the only child.
  children.length === 1 && children[0] === false ? h(type, props) : h(type, props, ...children),
)

const unlessOfVue = (key, value) => (key.startsWith('__v_') ? undefined : value)

/* Returns an answer's JSON without Vue's own keys. Vue renders any object with `__v_isVNode` as markup, and answers
 * have objects that trib-crm or another counter has written. A reviver is slow, so it runs only if it may be needed. */
export async function readJson(response) {
  const text = await response.text()
  return JSON.parse(text, /__v_|\\u/.test(text) ? unlessOfVue : undefined)
}

/* The spreadsheet library is loaded when the user first saves a spreadsheet. */
export const loadSheetWriter = () => import('/vendor/write-excel-file-4.1.23.js').then(() => window.writeXlsxFile)

/* The same for unpacking an XLSX file, when a manager chooses one at the counter. */
export const loadUnzip = () => import('/vendor/fflate-0.8.4.js')

/* The same for charts, when a page first shows one. */
export const loadCharts = () => import('/vendor/echarts-6.1.0.js').then(() => window.echarts)

/* The same for QR codes, when a page first shows one. */
export const loadQrCode = () => import('/vendor/uqr-0.1.3.js')

/* The same for reading Markdown, when the user first opens a guide. */
export const loadMarkdown = () => import('/vendor/marked-18.4.6.js')

/* The same for reading barcodes, when a cashier first switches the camera on. */
export const loadBarcodeReader = () => import('/vendor/zxing-library-0.23.0.js').then(() => window.ZXing)
