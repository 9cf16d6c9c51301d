// The modules that the bundle exports, so that a test or the browser's tools can call them in the running page. A test
// gets one by `pageModule('api')`.
export * as api from './api.js'
export * as help from './parts/help.js'
export * as language from './language.js'
export * as menu from './menu.js'
export * as merchantCheck from './payments/merchant-check.js'
export * as proposalFacts from './parts/proposal-facts.js'
export * as save from './parts/save.js'
export * as session from './session.js'
export * as templates from './marketing/templates.js'
