// Starts the counter, or says that the browser is too old. Old browsers must be able to parse this file, so it is ES5.
// `console/bundle.py` defines OLDEST_CHROME.
var chromium = /Chrome\/(\d+)/.exec(navigator.userAgent)
var hasFeatures = window.HTMLDialogElement && Object.hasOwn && window.CSS && CSS.supports('height', '1dvh')

if (hasFeatures && (!chromium || Number(chromium[1]) >= OLDEST_CHROME)) {
  var main = document.createElement('script')
  main.type = 'module'
  main.src = document.getElementById('bundle').href
  document.head.appendChild(main)
} else {
  document.getElementById('app').setAttribute('hidden', '')
  document.getElementById('too-old').removeAttribute('hidden')
}
