// Finds out whether the server was upgraded or rolled back since this page was loaded. Either restarts the daemon,
// which ends all sessions. So a page needs to ask only at a sign-in, or if it may have missed one.
const TIMEOUT_MS = 2000

/* The addresses of the scripts and style sheets that this page's HTML names. */
const files = [...document.querySelectorAll('script[src^="/"], link[href^="/"]')].map(
  tag => tag.getAttribute('src') ?? tag.getAttribute('href'),
)

/* True if the server's page names other files than this one. False if the server does not answer. */
export async function isOutdated() {
  try {
    const response = await fetch('/', { signal: AbortSignal.timeout(TIMEOUT_MS) })
    const page = await response.text()
    return response.ok && !files.every(file => page.includes(file))
  } catch {
    return false
  }
}
