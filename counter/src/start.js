// Starts a page of the counter, or says that the browser is too old. Old browsers must be able to parse this file, so
// it is ES5. `console/bundle.py` defines OLDEST_CHROME.
var chromium = /Chrome\/(\d+)/.exec(navigator.userAgent)
var hasFeatures = window.HTMLDialogElement && window.BroadcastChannel && window.CSS && CSS.supports('inset', '0')

/* core-js has only the language's own objects. The counter also needs these two of the browser's. */
function addBrowserFunctions() {
  AbortSignal.timeout =
    AbortSignal.timeout ||
    function (ms) {
      var controller = new AbortController()
      setTimeout(controller.abort.bind(controller), ms)
      return controller.signal
    }
  window.reportError = window.reportError || console.error
}

function addScript(type, src) {
  var script = document.createElement('script')
  script.type = type
  script.src = src
  return document.head.appendChild(script)
}

function startBundle() {
  addBrowserFunctions()
  addScript('module', document.getElementById('bundle').href)
}

if (!hasFeatures || (chromium && Number(chromium[1]) < OLDEST_CHROME)) {
  document.getElementById('app').setAttribute('hidden', '')
  document.getElementById('too-old').removeAttribute('hidden')
} else if ('toSorted' in []) {
  startBundle() // it is Chrome 110 or later, and has all that the counter calls
} else {
  addScript('text/javascript', '/vendor/core-js-bundle-3.52.0.js').onload = function () {
    this.remove() // or `isOutdated()` would look for it in the page
    startBundle()
  }
}
