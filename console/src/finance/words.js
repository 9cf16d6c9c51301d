// What the pages of finance share: the payment channels, and the list of legal entities.
import { get } from '../api.js'
import { local } from '../format.js'
import { may } from '../session.js'

export const CHANNEL_TENDERS = ['wechat', 'alipay', 'unionpay', 'bank_card', 'other']

/* HQ reads these channels' files without a mapping. */
export const isBuiltIn = channel => ['wechat', 'alipay'].includes(channel)

export const mayChangeBooks = () => may('books') && may('propose')

export const today = () => local(new Date().toISOString()).slice(0, 10)

/* The stores' legal entities, and HQ. */
export async function readEntities(options) {
  const { entities } = await get('/stores?limit=1', options)
  return [...new Set([...entities.sort(), 'HQ'])]
}
