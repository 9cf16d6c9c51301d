"""Counts what a visit of a page takes from the network until its first input shows, by Chromium's own log."""

import json
import typing

from harness import wait_until

WATCH = """new MutationObserver(() => {
  if (document.querySelector('input')) window.firstInput ??= { at: Date.now(), after: performance.now() }
}).observe(document, { childList: true, subtree: true })"""


class Visit(typing.NamedTuple):
    urls: list  # of the requests that the browser's cache did not answer alone
    received_bytes: int  # with the headers
    duration_ms: float


def visit(driver, url):
    """Open the page as a new visitor of this browser would. The driver must keep the log `performance`."""
    driver.get("about:blank")
    driver.get_log("performance")
    watch = driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": WATCH})
    driver.get(url)
    shown = wait_until(lambda: driver.execute_script("return window.firstInput"), what="the first input")
    driver.execute_cdp_cmd("Page.removeScriptToEvaluateOnNewDocument", watch)
    urls, sizes = {}, {}

    def have_all_ended():
        for entry in driver.get_log("performance"):
            event = json.loads(entry["message"])["message"]
            facts = event["params"]
            if event["method"] == "Network.requestWillBeSent":
                # The counter repeats its calls while it is open.
                is_later_call = facts["type"] == "Fetch" and facts["wallTime"] * 1000 > shown["at"]
                if facts["request"]["url"].startswith("http") and not is_later_call:
                    urls[facts["requestId"]] = facts["request"]["url"]
            elif event["method"] in ("Network.loadingFinished", "Network.loadingFailed"):
                sizes[facts["requestId"]] = facts.get("encodedDataLength")
        return urls.keys() <= sizes.keys()

    wait_until(have_all_ended, what="the end of each request")
    sent = [request for request in urls if sizes[request] != 0]
    return Visit([urls[request] for request in sent], sum(sizes[request] or 0 for request in sent), shown["after"])
