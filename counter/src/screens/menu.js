// The counter's screens, in the order of the menu. A screen with a `right` is only for employees who have it,
// or one of them. `isShown()` can hide it, and `badge()` is a count beside its icon.
import { bell, hasBoard } from '../board/bell.js'
import { Board } from '../board/screen.js'
import { Members } from '../members/screen.js'
import { Orders } from '../orders/screen.js'
import { Sell } from '../sell/screen.js'
import { SERVING, may } from '../session.js'
import { route, t } from '../shared.js'
import { Shift } from '../shift/screen.js'
import { Stock } from '../stock/screen.js'
import { Settings } from './settings.js'

const SCREENS = [
  { path: '/sell', icon: 'sell', title: () => t('收银', 'Sell'), right: 'sell', view: Sell },
  {
    path: '/board',
    icon: 'board',
    title: () => t('接单', 'Board'),
    right: 'sell',
    view: Board,
    isShown: () => hasBoard.value,
    badge: () => bell.value.due,
  },
  { path: '/members', icon: 'members', title: () => t('会员', 'Members'), right: SERVING, view: Members },
  { path: '/orders', icon: 'orders', title: () => t('订单', 'Orders'), right: SERVING, view: Orders },
  { path: '/stock', icon: 'stock', title: () => t('库存', 'Stock'), right: 'stock', view: Stock },
  { path: '/shift', icon: 'shift', title: () => t('交班', 'Shift'), right: SERVING, view: Shift },
  { path: '/settings', icon: 'settings', title: () => t('设置', 'Settings'), view: Settings },
]

export const visibleScreens = () =>
  SCREENS.filter(({ right, isShown }) => (!right || [right].flat().some(may)) && (!isShown || isShown()))

export const currentScreen = () => visibleScreens().find(screen => screen.path === route.path) ?? visibleScreens()[0]
