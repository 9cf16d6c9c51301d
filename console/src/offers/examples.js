// Example articles and offers, with which a new chain begins its first draft.
import { t } from '../language.js'
import { newId } from '../parts/new-id.js'
import { setCatalog } from '../goods/catalog.js'
import { draft, writeText } from './draft.js'

const HEADINGS = 'sku,name,name_en,category,category_name,category_name_en,price_yuan,stocked'

const named = (kind, name, nameEn, terms) => ({ id: newId(kind), name, name_en: nameEn, ...terms })

/* Each step is [paid, bonus], in yuan. */
const topUp = (...steps) =>
  named('top-up', '充值有礼', 'Top-up bonus', {
    steps: steps.map(([paid, bonus]) => ({ paid: paid * 100, bonus: bonus * 100 })),
  })

/* Receipts show only a package's `name`, so that is in the author's language. */
const tenUses = (name, nameEn, terms) =>
  named('package', t(name, nameEn), nameEn, { uses: 10, valid_days: 365, ...terms })

function goldTier(topUpYuan, percent) {
  const tier = named('tier', '金卡', 'Gold', { reach: { top_up: topUpYuan * 100 } })
  const terms = { tiers: [tier.id], type: 'percentage', value: percent }
  return { tiers: [tier], prices: [named('price', '金卡会员价', 'Gold member price', terms)] }
}

/* `rules()` returns new rules by section. */
export const EXAMPLES = [
  {
    title: () => t('咖啡店', 'Café'),
    articles: [
      '100001,美式咖啡,Americano,C01,咖啡,Coffee,18,',
      '100002,拿铁,Latte,C01,咖啡,Coffee,24,',
      '100003,卡布奇诺,Cappuccino,C01,咖啡,Coffee,24,',
      '100004,乌龙茶,Oolong tea,C02,茶饮,Tea,16,',
      '100005,可颂,Croissant,C03,烘焙,Bakery,12,',
      '100006,芝士蛋糕,Cheesecake,C03,烘焙,Bakery,28,',
    ],
    rules: () => ({
      top_ups: [topUp([200, 20], [500, 60])],
      promotions: [
        named('promotion', '咖啡第二杯半价', 'Second coffee at half price', {
          type: 'percentage',
          value: 50,
          buy: 1,
          get: 1,
          categories: ['C01'],
        }),
      ],
      packages: [tenUses('拿铁 10 杯卡', 'Ten lattes', { sku: '100002', list: 2400, price: 19900 })],
    }),
  },
  {
    title: () => t('零售店', 'Retail store'),
    articles: [
      '100001,矿泉水,Mineral water,C01,饮料,Drinks,2,yes',
      '100002,纯牛奶,Milk,C01,饮料,Drinks,4.50,yes',
      '100003,薯片,Crisps,C02,零食,Snacks,7.50,yes',
      '100004,每日坚果,Mixed nuts,C02,零食,Snacks,29.90,yes',
      '100005,抽纸,Tissues,C03,日用品,Household,12.90,yes',
      '100006,洗衣液,Laundry detergent,C03,日用品,Household,39.90,yes',
    ],
    rules: () => ({
      top_ups: [topUp([300, 10], [1000, 50])],
      promotions: [
        named('promotion', '满 99 减 10', '¥10 off ¥99', { type: 'fixed', steps: [{ min: 9900, value: 1000 }] }),
      ],
      ...goldTier(1000, 2),
    }),
  },
  {
    title: () => t('美发美容店', 'Salon'),
    articles: [
      '100001,洗剪吹,Cut and blow-dry,C01,美发,Hair,68,',
      '100002,染发,Colouring,C01,美发,Hair,298,',
      '100003,烫发,Perm,C01,美发,Hair,398,',
      '100004,面部护理,Facial,C02,美容,Beauty,198,',
      '100005,美甲,Manicure,C02,美容,Beauty,128,',
      '100006,洗发水,Shampoo,C03,产品,Products,89,yes',
    ],
    rules: () => ({
      top_ups: [topUp([1000, 100], [3000, 500])],
      packages: [tenUses('洗剪吹 10 次卡', 'Ten haircuts', { sku: '100001', list: 6800, price: 58000 })],
      ...goldTier(3000, 10),
    }),
  },
]

/* Adds an example's rules to the draft, and makes its articles the draft's catalog. */
export function addExample({ articles, rules }) {
  const { file } = draft.value
  for (const [key, added] of Object.entries(rules())) file[key] = [file[key] ?? [], added].flat()
  setCatalog(draft.value, [HEADINGS, ...articles, ''].join('\n'))
  writeText()
}
