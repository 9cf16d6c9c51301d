// The names of what changes an article's stock. The counter uses them too.
import { t } from '../language.js'

export const STOCK_ACTIONS = {
  delivery: () => t('入库', 'Delivery'),
  count: () => t('盘点', 'Count'),
  write_off: () => t('报损', 'Write-off'),
  off_sale: () => t('下架', 'Off sale'),
  on_sale: () => t('上架', 'On sale'),
  sale: () => t('销售', 'Sale'),
  redemption: () => t('积分兑换', 'Redemption'),
  return: () => t('退货', 'Return'),
}
