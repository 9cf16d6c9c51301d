// Starts the counter, or says that the browser is too old. Old browsers must be able to parse this file, so it is ES5.
var chromium = /Chrome\/(\d+)/.exec(navigator.userAgent)
var hasFeatures = window.HTMLDialogElement && Object.hasOwn && window.CSS && CSS.supports('height', '1dvh')

if (hasFeatures && (!chromium || Number(chromium[1]) >= 109)) {
  var main = document.createElement('script')
  main.type = 'module'
  main.src = 'src/main.js'
  document.head.appendChild(main)
} else {
  document.getElementById('app').setAttribute('hidden', '')
  document.getElementById('too-old').removeAttribute('hidden')
}
