// Runs before each page of the counter in the tests' Chromium, after console_probe.js. It stands for a bad network.
//
// `network.fault = {call, kind, times}` hits the next calls that begin with `call`, such as "POST /v1/sales". A lost
// `request` never reaches the host, and a lost `answer` does. A `late` request reaches it at `network.deliver()`.
// So does a `slow` one, for whose answer the page still waits. A `resent` one is done, but the browser sends it again
// when the session has ended, as after a crash of the agent. With `network.renumbers`, each attempt at an order gets a
// new order number.
window.network = (() => {
  const { fetch } = window
  const late = []
  let attempts = 0

  window.fetch = async (path, options) => {
    const { fault, renumbers } = network
    if (renumbers) options.body &&= options.body.replace(/"order_no":"/, `$&${++attempts}-`)
    if (!fault?.times || !`${options.method} ${path}`.startsWith(fault.call)) return fetch(path, options)
    fault.times--
    if (['answer', 'resent'].includes(fault.kind)) await fetch(path, options)
    network.hits++
    network.body = options.body
    if (fault.kind === 'resent') {
      await fetch('/v1/session', { method: 'DELETE', headers: { 'Trib-Console': '1' } })
      return fetch(path, options)
    }
    if (fault.kind === 'slow') return new Promise(go => late.push(() => go(fetch(path, { ...options, signal: null }))))
    if (fault.kind === 'late') late.push(() => fetch(path, { ...options, signal: null }))
    throw new TypeError('Failed to fetch')
  }

  return {
    fault: null,
    renumbers: false,
    hits: 0,
    body: null, // of the last call that was hit
    deliver: () => Promise.all(late.splice(0).map(send => send())),
  }
})()
