// Runs before each page of the tests of faults. The page's poll, its retries and its notices then wait for
// `pageClock.pass()`. So the test decides what a tab has learned, and 8 seconds of retries take no time.
window.pageClock = (() => {
  const { clearTimeout, setTimeout } = window
  const now = performance.now.bind(performance)
  const timers = new Map()
  let passed = 0
  let lastId = 0

  performance.now = () => now() + passed
  window.setTimeout = (act, ms, ...rest) => {
    if (!(ms >= 400 && ms <= 10_000)) return setTimeout(act, ms, ...rest)
    timers.set(--lastId, { act, due: passed + ms })
    return lastId
  }
  window.clearTimeout = id => timers.delete(id) || clearTimeout(id)

  return {
    pass(ms) {
      passed += ms
      for (const [id, { act, due }] of [...timers]) if (due <= passed && timers.delete(id)) act()
    },
  }
})()
