"""Debian's Chromium as a phone before the pages of trib-crm. Skipped without Chromium, its driver or npm.

Each page that a test looks at must fit the screen, and have no finding of axe-core and no violation of its content
security policy. Its picture is kept in build/pictures."""

import base64
import pathlib

from console_case import start_chromium
from harness import wait_until

SCREEN = {"width": 360, "height": 740, "deviceScaleFactor": 1, "mobile": True}
AGENT = {"userAgent": "Mozilla/5.0 (Linux; Android 14) Chrome/130.0 Mobile Safari/537.36"}
AXE = """const done = arguments[0]
axe.run({ resultTypes: ['violations'] }).then(all => done(all.violations.map(v =>
  `${v.id}: ${v.nodes[0].html.slice(0, 200)} ${v.nodes[0].failureSummary}`)))"""
FILL = """const [form, name, value] = arguments, fields = [...form.elements].filter(e => e.name === name)
if (['checkbox', 'radio'].includes(fields[0].type)) fields.find(e => e.value === value).click()
else fields[0].value = value"""


class Phone:
    """Finds links and forms by their paths, so one flow runs in each language. console_case.open_browser() makes it."""

    def __init__(self, chain, folder):
        self.pictures = pathlib.Path(chain.programs, "pictures")
        self.downloads = pathlib.Path(folder, "downloads")
        self.axe = pathlib.Path(chain.programs, "console/.axe.js").read_text("utf-8")
        self.language = "en"
        self.driver = start_chromium(folder)
        self.driver.set_script_timeout(120)
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", SCREEN)
        self.driver.execute_cdp_cmd("Emulation.setUserAgentOverride", AGENT)

    def begin(self, url, language):
        """Open a page without cookies."""
        self.language = language
        self.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
        self.driver.get(f"{url}?lang={language}")

    def find(self, selector):
        return self.driver.find_element("css selector", selector)

    @property
    def text(self):
        return " ".join(self.find("body").text.split())

    def click(self, element):
        """Click, and wait for the next page."""
        self.driver.execute_script("window.isOld = true")
        element.click()
        wait_until(lambda: self.driver.execute_script("return !window.isOld && document.readyState === 'complete'"),
                   what="the next page")

    def follow(self, href):
        """Follow the first link that begins so."""
        self.click(self.find(f'a[href^="{href}"]'))

    def submit(self, action, /, **fields):
        """Fill in the first form with this action, and press its button."""
        form = self.find(f'form[action="{action}"]')
        for name, value in fields.items():
            self.driver.execute_script(FILL, form, name, str(value))
        self.click(form.find_element("css selector", "button"))

    def look(self, name):
        """Judge the page, and keep the picture page-NAME.LANGUAGE.png. Returns its text."""
        self.driver.execute_script(self.axe)
        width, height, language = self.driver.execute_script(
            "const e = document.documentElement; return [e.scrollWidth, e.scrollHeight, e.lang]")
        picture = self.driver.execute_cdp_cmd("Page.captureScreenshot", {
            "captureBeyondViewport": True, "clip": {"x": 0, "y": 0, "width": width, "height": height, "scale": 1}})
        self.pictures.mkdir(exist_ok=True)
        (self.pictures / f"page-{name}.{self.language}.png").write_bytes(base64.b64decode(picture["data"]))
        wrong = self.driver.execute_async_script(AXE) + [
            line["message"] for line in self.driver.get_log("browser") if line["source"] != "network"]
        assert (wrong, width, language[:2]) == ([], SCREEN["width"], self.language), (name, wrong, width, language)
        return self.text
