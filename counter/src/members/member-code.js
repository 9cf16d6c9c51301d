// Knows member codes, and keeps the one that was scanned last. It stays in this page's memory (CT5), and is never a
// shown card (MC1). Only the host knows whether a code proves anything.
import { mistake } from '../api.js'
import { employee } from '../session.js'
import { shallowRef, watch } from '../shared.js'

export const isMemberCode = text => /^9[89]\d{62}$/.test(text)

export const isCodeToPay = text => isMemberCode(text) && text.startsWith('99')

/* A scanner may have lost some digits. No card number has as many. */
export const mayBeMemberCode = text => /^9[89]\d{39,}$/.test(text)

export const MEMBER_CODE = mistake('这是会员码，不能填在这里。', 'This is a member code, which does not belong here.')

const last = shallowRef(null)

/* `text` has found this account. Any other text than a member code ends the last one. */
export function noteCode(account, text) {
  last.value = isMemberCode(text) ? { account, code: text } : null
}

export function forgetCode() {
  last.value = null
}
watch(() => employee.value?.staff, forgetCode)

/* A code whose tags are zeros only names the account. */
function codeOf(account, prefix) {
  const code = account && last.value?.account === account ? last.value.code : ''
  return code.startsWith(prefix) && !/0{16}$/.test(code) ? code : undefined
}

/* The account's code that may replace the PIN in a sale (MC2), or undefined. */
export const codeForSale = account => codeOf(account, '99')

/* The same for a new PIN (MC6). */
export const codeForNewPin = account => codeOf(account, '98')
