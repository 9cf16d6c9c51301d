// Finds out whether the server was upgraded or rolled back since this page was loaded. Either restarts the daemon,
// which ends all sessions. So the console and the counter need to ask only at a sign-in.
const TIMEOUT_MS = 2000

/* True if the server's page names another bundle than the one that runs here. False if the server does not answer. */
export async function isOutdated() {
  try {
    const response = await fetch('/', { signal: AbortSignal.timeout(TIMEOUT_MS) })
    return response.ok && !(await response.text()).includes(new URL(import.meta.url).pathname)
  } catch {
    return false
  }
}
