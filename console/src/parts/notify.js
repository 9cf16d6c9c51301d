// Shows a short notification at the top of the page, which disappears by itself.
import { ElMessage } from '../libraries.js'
import { errorInWords } from './reasons.js'

export const notify = text => ElMessage({ message: text, type: 'success' })
export const notifyError = error => ElMessage({ message: errorInWords(error), type: 'error' })
/* A warning stays until the user closes it. */
export const notifyWarning = text => ElMessage({ message: text, type: 'warning', duration: 0, showClose: true })
