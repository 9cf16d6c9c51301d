// Writes lists and the texts of templates.
import { t, word } from '../language.js'

export const listInWords = words => words.join(t('、', ', '))

export const templateName = ({ id, name }) => name ?? word('example_template', id)

const lines = (...parts) => parts.filter(part => typeof part === 'string').join('\n')

/* What a template says on each of these channels, as [channel's name, text]. trib-crm may send any shape (CR1). */
export function templateTexts({ sms, mail, wechat }, channels = ['sms', 'mail', 'wechat']) {
  const texts = {
    sms: lines(sms?.text),
    mail: lines(mail?.subject, mail?.text),
    wechat: lines(...Object.values(wechat?.data ?? {})),
  }
  return channels.filter(channel => texts[channel]).map(channel => [word('message_channel', channel), texts[channel]])
}
