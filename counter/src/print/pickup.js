// Says which orders get a pick-up number, and what the bar's slip shows.
import { clock } from '../api.js'
import { articleName, articleOfSku, optionsOf } from '../catalog.js'
import { qtyInWords } from '../parts/weight.js'
import { t } from '../shared.js'

/* The number by which the customer is called, or undefined. `when` is the device's setting. */
export function pickupNoOf(order, lines, when) {
  const isPrepared = line => line.option || line.note || optionsOf(line.sku).length > 0
  const isWanted = when === 'always' ? lines.length > 0 : when === 'options' && lines.some(isPrepared)
  return isWanted ? order.pickup_no : undefined
}

export const pickupRows = no => [{ centred: t('取餐号', 'Pick-up number') }, { centred: no, style: 'huge' }, null]

function lineRows({ sku, qty, unit, option, note }) {
  const name = articleName(articleOfSku(sku))
  if (option) return [[name, '', 'indented']]
  return [[name, qtyInWords(qty, unit), 'large'], ...(note ? [[`＊ ${note}`, '', 'indented']] : [])]
}

const onlineRows = (pickupAt, digits) => [
  [t('线上点单', 'Online order'), `${pickupAt.slice(5, 10)} ${clock(pickupAt)}`],
  ...(digits ? [[t('核对码', 'Check code'), digits]] : []),
  null,
]

export const barTitle = ({ isCancel }) => (isCancel ? t('撤单', 'Cancelled') : t('制作单', 'Bar slip'))

/* A sheet without prices. */
export const barRows = ({ pickupNo, at, pickupAt, digits, lines, note, isReprint, isCancel }) => [
  { centred: `${t('制作单', 'Bar slip')}  ${at ? clock(at) : ''}` },
  ...(isCancel ? [{ centred: t('＊ 已撤单，请勿制作 ＊', 'CANCELLED: do not make'), style: 'large' }] : []),
  ...(isReprint ? [{ centred: t('＊ 补打 ＊', '* REPRINT *'), style: 'large' }] : []),
  ...pickupRows(pickupNo),
  ...(pickupAt ? onlineRows(pickupAt, digits) : []),
  ...lines.flatMap(lineRows),
  ...(note ? [null, [note, '', 'large']] : []),
]
