// The names of the rights that a store's employees can have at the counter.
import { t } from '../language.js'

export const RIGHTS = {
  sell: () => t('收银', 'Sell'),
  top_up: () => t('充值', 'Top up'),
  refund: () => t('退款', 'Refund'),
  change_price: () => t('改价', 'Change prices'),
  stock: () => t('库存', 'Stock'),
  manage: () => t('店长', 'Manage'),
}
