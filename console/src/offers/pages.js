// The three pages that list offers, by their paths. Each has some `sections` of the rule file, and the button `add`.
import { t } from '../language.js'

export const OFFER_PAGES = {
  '/offers': {
    title: () => t('优惠', 'Offers'),
    add: () => t('新建优惠', 'New offer'),
    sections: ['top_ups', 'promotions', 'prices'],
  },
  '/tiers': {
    title: () => t('等级与积分', 'Tiers and points'),
    add: () => t('新建等级或积分规则', 'New tier or points rule'),
    sections: ['tiers', 'points', 'points_pay', 'points_expiry', 'account_types'],
  },
  '/packages': {
    title: () => t('次卡与付费会员', 'Packages and plans'),
    add: () => t('新建次卡或付费会员', 'New package or plan'),
    sections: ['packages', 'memberships'],
  },
}

/* The path of the page that has a section. */
export const pathOf = section => Object.keys(OFFER_PAGES).find(path => OFFER_PAGES[path].sections.includes(section))
