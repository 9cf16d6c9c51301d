// The modules that the bundle exports, so that a test or the browser's tools can call them in the running page. A test
// gets one by `pageModule('api')`.
export * as api from './api.js'
export * as entitlements from './sell/entitlements.js'
export * as language from '../../console/src/language.js'
export * as orderReceipt from './orders/receipt.js'
export * as plan from './sell/plan.js'
export * as print from './print/print.js'
export * as printReceipt from './print/receipt.js'
export * as sale from './sell/sale.js'
export * as search from './sell/search.js'
export * as session from './session.js'
export * as wallets from './payments/wallets.js'
