// The counter's screens, in the order of the menu. A screen with a `right` is only for employees who have it.
import { Sell } from '../sell/screen.js'
import { may } from '../session.js'
import { route, t } from '../shared.js'
import { Settings } from './settings.js'

const SCREENS = [
  { path: '/sell', icon: 'sell', title: () => t('收银', 'Sell'), right: 'sell', view: Sell },
  { path: '/settings', icon: 'settings', title: () => t('设置', 'Settings'), view: Settings },
]

export const visibleScreens = () => SCREENS.filter(screen => !screen.right || may(screen.right))

export const currentScreen = () => visibleScreens().find(screen => screen.path === route.path) ?? visibleScreens()[0]
