// The menu. An item has one or more pages, which appear as tabs. A page is `{path, screen, rights, title?}`, and a user
// sees it with any one of its `rights`. A page with another condition has `isShown()` instead of `rights`. A relay
// serves only the pages that are marked `isAtRelay`.
import { Appointments } from './service/appointments.js'
import { Campaigns } from './marketing/campaigns.js'
import { FollowUps } from './marketing/follow-ups.js'
import { Payments } from './payments/payments.js'
import { Integrations } from './marketing/integrations.js'
import { Brand } from './service/brand.js'
import { Posters } from './service/posters.js'
import { Messages } from './marketing/messages.js'
import { needingCrm } from './parts/crm.js'
import { Providers, providersTitle } from './payments/providers.js'
import { Renewals } from './payments/renewals.js'
import { Stages } from './marketing/stages.js'
import { Tickets } from './service/tickets.js'
import { Balances } from './finance/balances.js'
import { Bills } from './finance/bills.js'
import { BooksCheck } from './ledger/books-check.js'
import { Custody } from './finance/custody.js'
import { Expenses } from './finance/expenses.js'
import { Merchants } from './payments/merchants.js'
import { Refunds } from './payments/refunds.js'
import { Shifts } from './stores/shifts.js'
import { Vouchers } from './finance/vouchers.js'
import { Import } from './members/import/screen.js'
import { t } from './language.js'
import { Privacy } from './members/privacy.js'
import { mayExamine } from './parts/findings.js'
import { mayReadLog } from './parts/log-words.js'
import { LossPrevention } from './reports/loss-prevention.js'
import { Members as MembersReport } from './reports/members.js'
import { Result } from './finance/result.js'
import { ArticleSales, Promotions, Sales, TopUps } from './reports/sales.js'
import { StaffCredit } from './reports/staff.js'
import { Stock, StockMovements } from './goods/stock.js'
import { StoredValue } from './reports/stored-value.js'
import { hasScope, may, user } from './session.js'
import { Transactions } from './reports/transactions/list.js'
import { Alerts } from './operation/alerts.js'
import { Approvals } from './access/approvals.js'
import { Articles } from './goods/articles.js'
import { OptionsScreen, optionsTitle } from './goods/options.js'
import { AuditLog } from './access/audit-log.js'
import { Cards } from './members/cards.js'
import { Days } from './finance/days.js'
import { Doctor } from './operation/doctor.js'
import { Exceptions } from './access/exceptions.js'
import { Liability } from './finance/liability.js'
import { Offers } from './offers/offers.js'
import { Quotas } from './access/quotas.js'
import { Settlement } from './finance/settlement.js'
import { StoreSettings } from './stores/store-settings.js'
import { Stores } from './stores/stores.js'
import { Today } from './reports/today.js'
import { Upgrades } from './operation/upgrades.js'
import { Users } from './access/users.js'

const transactions = isShown => ({
  icon: 'transactions',
  title: () => t('交易明细', 'Transactions'),
  pages: [{ path: '/transactions', isShown, screen: Transactions }],
})

const members = isShown => ({
  icon: 'members',
  title: () => t('会员', 'Members'),
  pages: [{ path: '/cards', isShown, screen: Cards }],
})

/* Without trib-crm, only the users who plan offers see the page, which then says what it needs. */
const crmPage = (path, rights, title, screen) => ({
  path,
  title,
  isShown: () => rights.some(may) && (user.value.has_crm || may('rules')),
  screen: needingCrm(title, screen),
})

const MENU = [
  {
    icon: 'today',
    title: () => t('今日', 'Today'),
    pages: [{ path: '/today', rights: ['stores'], screen: Today, isAtRelay: true }],
  },
  {
    icon: 'reports',
    title: () => t('报表', 'Reports'),
    pages: [
      { path: '/reports/sales', rights: ['stores'], title: () => t('销售', 'Sales'), screen: Sales },
      {
        path: '/reports/stored-value',
        rights: ['stores'],
        title: () => t('储值', 'Stored value'),
        screen: StoredValue,
      },
      { path: '/reports/top-ups', rights: ['stores'], title: () => t('充值', 'Top-ups'), screen: TopUps },
      { path: '/reports/members', rights: ['stores'], title: () => t('会员', 'Members'), screen: MembersReport },
      {
        path: '/reports/promotions',
        rights: ['stores', 'rules'],
        title: () => t('促销', 'Promotions'),
        screen: Promotions,
      },
      {
        path: '/reports/articles',
        isShown: () => may('rules') && !may('stores'),
        title: () => t('商品销售', 'Sales by article'),
        screen: ArticleSales,
      },
      {
        path: '/reports/staff',
        rights: ['stores'],
        title: () => t('员工业绩', 'Sales by employee'),
        screen: StaffCredit,
      },
      { path: '/reports/result', rights: ['books'], title: () => t('损益', 'Profit and loss'), screen: Result },
      {
        path: '/reports/loss-prevention',
        rights: ['stores'],
        title: () => t('防损', 'Loss prevention'),
        screen: LossPrevention,
      },
    ],
  },
  transactions(() => may('stores')),
  members(() => may('cards')),
  // A user's first item is their home page, and that of support is Members.
  transactions(() => may('cards') && !may('stores')),
  {
    icon: 'offers',
    title: () => t('营销', 'Offers'),
    pages: [{ path: '/offers', isShown: () => may('rules') || hasScope(), screen: Offers }],
  },
  // A rule author sees no member, but counts and saves segments there.
  members(() => may('rules') && !may('cards') && user.value.has_crm),
  {
    icon: 'articles',
    title: () => t('商品', 'Articles'),
    pages: [
      { path: '/articles', rights: ['rules'], title: () => t('全部商品', 'All articles'), screen: Articles },
      { path: '/options', rights: ['rules'], title: optionsTitle, screen: OptionsScreen },
    ],
  },
  {
    icon: 'crm',
    title: () => t('客户关系', 'CRM'),
    pages: [
      crmPage('/stages', ['rules', 'stores'], () => t('会员阶段', 'Stages'), Stages),
      crmPage('/campaigns', ['rules'], () => t('营销活动', 'Campaigns'), Campaigns),
      crmPage('/messages', ['rules', 'cards'], () => t('消息', 'Messages'), Messages),
      crmPage('/tickets', ['cards', 'stores'], () => t('会员反馈', 'Feedback'), Tickets),
      crmPage('/follow-ups', ['cards'], () => t('回访', 'Follow-ups'), FollowUps),
      crmPage('/appointments', ['cards', 'rules'], () => t('预约', 'Appointments'), Appointments),
      crmPage('/payments', ['cards'], () => t('支付记录', 'Payments'), Payments),
      crmPage('/renewals', ['cards'], () => t('自动续费', 'Renewals'), Renewals),
      crmPage('/brand', ['rules'], () => t('品牌与章程', 'Brand and terms'), Brand),
      crmPage('/posters', ['rules'], () => t('门店海报', 'Posters'), Posters),
      crmPage('/integrations', ['books'], () => t('系统对接', 'Integrations'), Integrations),
    ],
  },
  {
    icon: 'stores',
    title: () => t('门店', 'Stores'),
    pages: [
      { path: '/stores', rights: ['stores'], title: () => t('门店', 'Stores'), screen: Stores, isAtRelay: true },
      { path: '/stock', rights: ['stores'], title: () => t('库存', 'Stock'), screen: Stock },
      {
        path: '/stock/movements',
        rights: ['stores'],
        title: () => t('库存变动', 'Stock movements'),
        screen: StockMovements,
      },
    ],
  },
  {
    icon: 'finance',
    title: () => t('财务', 'Finance'),
    pages: [
      { path: '/days', rights: ['stores'], title: () => t('日结', 'Day close'), screen: Days },
      { path: '/shifts', rights: ['stores'], title: () => t('交班', 'Shifts'), screen: Shifts },
      { path: '/bills', rights: ['books'], title: () => t('渠道对账', 'Bills'), screen: Bills },
      { path: '/merchants', rights: ['books'], title: () => t('商户号', 'Merchants'), screen: Merchants },
      { path: '/refunds', rights: ['books'], title: () => t('顾客退款', 'Refunds'), screen: Refunds },
      { path: '/expenses', rights: ['books'], title: () => t('费用与预算', 'Expenses'), screen: Expenses },
      { path: '/liability', rights: ['books'], title: () => t('储值余额', 'Liability'), screen: Liability },
      { path: '/custody', rights: ['books'], title: () => t('资金存管', 'Custody'), screen: Custody },
      {
        path: '/settlements',
        isShown: () => may('books') || Boolean(user.value.entity),
        title: () => t('跨店结算', 'Settlement'),
        screen: Settlement,
      },
      { path: '/vouchers', rights: ['books'], title: () => t('记账凭证', 'Vouchers'), screen: Vouchers },
      { path: '/balances', rights: ['books'], title: () => t('资产负债', 'Balances'), screen: Balances },
      { path: '/books-check', rights: ['books'], title: () => t('账目核对', 'Books check'), screen: BooksCheck },
    ],
  },
  {
    icon: 'exceptions',
    title: () => t('异常', 'Exceptions'),
    pages: [{ path: '/exceptions', rights: ['exceptions'], screen: Exceptions }],
  },
  {
    icon: 'approvals',
    title: () => t('审批', 'Approvals'),
    // An auditor cannot propose anything, but may read what others have decided.
    pages: [{ path: '/approvals', rights: ['propose', 'books'], screen: Approvals }],
  },
  {
    icon: 'settings',
    title: () => t('设置', 'Settings'),
    pages: [
      {
        path: '/store-settings',
        isShown: () => may('stores') && may('propose'),
        title: () => t('门店与区域', 'Stores and regions'),
        screen: StoreSettings,
      },
      { path: '/import', rights: ['approve'], title: () => t('导入旧会员', 'Import members'), screen: Import },
      { path: '/users', isShown: mayReadLog, title: () => t('用户', 'Users'), screen: Users },
      { path: '/quotas', rights: ['stores'], title: () => t('限额', 'Quotas'), screen: Quotas },
      {
        path: '/upgrades',
        isShown: () => may('stores') && !hasScope(),
        title: () => t('升级', 'Upgrades'),
        screen: Upgrades,
      },
      crmPage('/providers', ['books'], providersTitle, Providers),
      { path: '/privacy', rights: ['books'], title: () => t('个人信息保护', 'Privacy'), screen: Privacy },
      { path: '/log', isShown: mayReadLog, title: () => t('操作日志', 'Audit log'), screen: AuditLog },
      { path: '/alerts', isShown: mayExamine, title: () => t('告警', 'Alerts'), screen: Alerts },
      { path: '/doctor', isShown: mayExamine, title: () => t('诊断', 'Diagnostics'), screen: Doctor },
    ],
  },
]

const isShown = page => (page.isAtRelay || !user.value.is_relay) && (page.isShown?.() ?? page.rights.some(may))

/* The items and pages that the user may see. */
export const visibleMenu = () =>
  MENU.map(item => ({ ...item, pages: item.pages.filter(isShown) })).filter(item => item.pages.length > 0)
