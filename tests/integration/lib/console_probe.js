// Runs before each page in the tests' Chromium; `console_case.py` injects it and defines `JITTER_MS`. It reports to a
// test what the page is still waiting for. It also removes three sources of randomness: the page's refresh each
// minute, a click that misses because its element moves, and a download that Chromium drops because it comes too soon.
window.probe = (() => {
  const { clearInterval, fetch, requestAnimationFrame, setInterval } = window
  const MINUTE_MS = 60_000
  const minutes = new Map()
  let target = null

  const late = () => JITTER_MS && new Promise(resolve => setTimeout(resolve, Math.random() * JITTER_MS))
  if (JITTER_MS) window.requestAnimationFrame = draw => requestAnimationFrame(time => late().then(() => draw(time)))

  /* A call counts until the page has had its turn to show the answer, or to make the next call. Each call
   * but a GET is also listed in `sessionStorage.sent`, which outlasts a reload. */
  window.fetch = async (...call) => {
    probe.calls++
    const { method = 'GET' } = call[1] ?? {}
    if (method !== 'GET') sessionStorage.sent = `${sessionStorage.sent ?? ''}${method} ${call[0]}\n`
    try {
      await late()
      const response = await fetch(...call)
      const body = await response.blob()
      const text = await body.text()
      await late()
      return Object.assign(response, {
        json: async () => JSON.parse(text),
        text: async () => text,
        blob: async () => body,
      })
    } finally {
      setTimeout(() => probe.calls--)
    }
  }

  window.setInterval = (act, ms, ...rest) => {
    if (ms !== MINUTE_MS) return setInterval(act, ms, ...rest)
    const id = setInterval(() => {}, ms)
    minutes.set(id, act)
    return id
  }
  window.clearInterval = id => {
    minutes.delete(id)
    clearInterval(id)
  }

  /* Chromium drops a page's eleventh download within a second, without a message. No user clicks that fast, but a
   * test on an idle machine does. */
  const BURST_DOWNLOADS = 10
  const BURST_MS = 1100
  const downloads = []
  const { click } = HTMLElement.prototype
  HTMLAnchorElement.prototype.click = function () {
    click.call(this)
    if (this.download) downloads.push(performance.now())
  }
  const mayDownload = () => performance.now() - (downloads.at(-BURST_DOWNLOADS) ?? -Infinity) > BURST_MS

  for (const kind of ['pointerdown', 'mousedown', 'pointerup', 'mouseup', 'click']) {
    addEventListener(
      kind,
      event => {
        if (!target || !event.isTrusted) return
        if (!target.contains(event.target)) {
          event.stopImmediatePropagation()
          event.preventDefault()
        } else if (kind === 'click') target = null
      },
      true,
    )
  }

  /* The "in-view center point" of the WebDriver standard. */
  function visibleCentre(element) {
    const { left, right, top, bottom } = [...element.getClientRects()].find(rect => rect.width && rect.height)
    const middle = (from, to, limit) => Math.floor((Math.max(from, 0) + Math.min(to, limit)) / 2)
    return { x: middle(left, right, innerWidth), y: middle(top, bottom, innerHeight) }
  }

  return {
    calls: 0,
    passMinute: () => minutes.forEach(act => act()),
    /* Vue marks what comes or goes two frames before its animation begins. */
    isStill: () =>
      document.getAnimations().length === 0 &&
      !document.querySelector('[class*=-enter-active], [class*=-leave-active]'),
    /* Until this element is clicked, the mouse does nothing elsewhere. It scrolls as for the keyboard's focus,
     * but avoids the screen's upper third, which notifications and the editor's findings may cover. Returns the
     * point to click, or null while the element is covered or Chromium would drop a download. */
    aim(element) {
      if (!element || !mayDownload()) return null
      element.scrollIntoView({ block: 'nearest' })
      if (element.getBoundingClientRect().top < innerHeight / 3) element.scrollIntoView({ block: 'center' })
      const point = visibleCentre(element)
      if (!element.contains(document.elementFromPoint(point.x, point.y))) return null
      target = element
      return point
    },
    /* Returns true if it was not clicked. */
    endAim() {
      const isMissed = Boolean(target)
      target = null
      return isMissed
    },
  }
})()

/* Resolves to a module that the page's `exports.js` names. The browser runs a bundle only once, so this is the page's
 * own instance. */
window.pageModule = async name => (await import(document.querySelector('script[type=module]').src))[name]
