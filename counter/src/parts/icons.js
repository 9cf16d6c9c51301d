// The counter's icons, by name. Each is an SVG path on a grid of 20 by 20.
import { html } from '../shared.js'

const PATHS = {
  sell: 'M2 3.5h2.5l2 9h8.5l2-6.5H5M7.5 16h.1M14.5 16h.1',
  board: 'M4 14h12l-1.5-2V8a4.5 4.5 0 0 0-9 0v4zM8.5 16.5h3',
  orders: 'M5 2.5h10v15l-2.5-1.5-2.5 1.5L7.5 16 5 17.5zM8 7h4M8 10.5h4',
  shift: 'M3 10h14v6.5H3zM6 10V4h6v6M8 6.5h2M8.5 13.2h3',
  members: 'M7 6.5a3 3 0 1 0 6 0 3 3 0 1 0-6 0M4 17a6 5 0 0 1 12 0',
  settings: 'M3 6h8M15 6h2M3 14h2M9 14h8M11 6a2 2 0 1 0 4 0 2 2 0 1 0-4 0M5 14a2 2 0 1 0 4 0 2 2 0 1 0-4 0',
  stock: 'M10 2.5 17 6v8l-7 3.5L3 14V6zM3 6l7 3.5L17 6M10 9.5v8',
  reception: 'M3 5h14v12H3zM3 8.5h14M7 3v3M13 3v3',
  lock: 'M4.5 9h11v8h-11zM7 9V6.5a3 3 0 0 1 6 0V9',
  scan: 'M3 6V3.5h3M14 3.5h3V6M17 14v2.5h-3M6 16.5H3V14M7 7v6M10 7v6M13 7v6',
  camera: 'M2.5 6h3.2L7 4h6l1.3 2h3.2v10h-15zM7 10.8a3 3 0 1 0 6 0 3 3 0 1 0-6 0',
  warning: 'M10 3 18 17H2zM10 8v4M10 14.4v.1',
  done: 'm5 10.5 3.5 3.5L15 6.5',
  erase: 'M7 5h10v10H7l-4.5-5zM9.5 8l4 4M13.5 8l-4 4',
  points: 'm10 3 2.2 4.6 5 .7-3.6 3.5.8 5-4.4-2.4-4.4 2.4.8-5L2.8 8.3l5-.7z',
  stored_value: 'M3 6h12v11H3zM3 6l9-3v3M15 10h2v3.5h-2',
  cash: 'M2.5 5.5h15v9h-15zM8 10a2 2 0 1 0 4 0 2 2 0 1 0-4 0',
  wechat: 'M3.5 3.5h5v5h-5zM11.5 3.5h5v5h-5zM3.5 11.5h5v5h-5zM11.5 11.5h2v2M16.5 12v4.5H12',
  alipay: 'M5.5 2.5h9v15h-9zM8 6l2 3 2-3M10 9v5M8 11h4',
  bank_card: 'M2.5 5h15v10h-15zM2.5 8.2h15M5 12h4',
  other: 'M4.5 10h.5M9.7 10h.5M15 10h.5',
}

export const Icon = ({ of }) =>
  html`<svg class=${`icon ${of}-icon`} viewBox="0 0 20 20" aria-hidden="true"><path d=${PATHS[of]} /></svg>`
