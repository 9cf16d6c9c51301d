// Puts the server's refusals into words: an error of the API, and the stored reason of a proposal or an entry.
import { codesOf, said, t, word } from '../language.js'

/* A reason without a code is about the program or the database, and the sysadmin needs it as it came. */
export const reasonInWords = why =>
  codesOf('failure').includes(why) ? word('failure', why) : t(`请把这条技术信息转告运维人员：${why}`, why)

/* Why a proposal with this outcome was not carried out. */
export const failureInWords = outcome => t(outcome.detail_zh, outcome.detail) ?? reasonInWords(outcome.why)

const FIELD_CODES = ['bad_value', 'missing_field', 'unknown_field']

/* The server names a wrong value by its path. A field's `param` is that path, if it is not its name. */
const fieldOf = ({ param }, fields) => fields.find(field => dotted(param).startsWith(dotted(field.param ?? field.name)))

const dotted = path => `${path}.`.replaceAll('[', '.')

const sentence = text =>
  text.replace(/^[a-z](?=[a-z]* )/, first => t(first, first.toUpperCase())).replace(/[^.。?？]$/, t('$&。', '$&.'))

/* An error of the API. Its `message` is the same for all of its code, so a detail says more. A wrong value is named by
 * its label, if it is one of `fields`. A caller outside a dialog can add these to the error. */
export function errorInWords(error, fields = error.fields ?? []) {
  const { code, param, message, detail } = error
  if (detail && detail === message.en) return said(message) // a rule file's mistake, which names its position
  const isOfField = detail && FIELD_CODES.includes(code)
  const parts = [!isOfField && said(message), detail && sentence(t(error.detail_zh, detail))]
  const words = parts.filter(Boolean).join(t('', ' '))
  const name = fieldOf(error, fields)?.label() ?? (isOfField && param)
  return name ? t(`请检查“${name}”：${words}`, `Check “${name}”: ${words}`) : words
}
