"""Debian's Chromium before the console of a real chain. Skipped without Chromium, its driver or npm.

Each page that a test looks at must have no script error, no violation of its content security policy and no serious
finding of axe-core. Its picture is kept in build/pictures. With TRIB_TEST_JITTER_MS=500, each call, answer and frame
of a page is late by a random time up to that, which shows where a test does not wait for what it looks at."""

import contextlib
import csv
import datetime
import io
import itertools
import os
import pathlib
import re
import shutil
import subprocess
import unittest
import urllib.parse
import warnings
import zoneinfo

import console
import sheets
from harness import TOP, Chain, http, scratch_dir, wait_until
from hq_case import totp_code

try:
    from selenium import webdriver
    from selenium.common.exceptions import WebDriverException
    from selenium.webdriver.chrome.service import Service
    from selenium.webdriver.common.keys import Keys
    from selenium.webdriver.support.select import Select
except ImportError:
    webdriver = None

HEADLESS_SHELL = "/usr/lib/chromium/chromium-headless-shell"
FLAGS = ("--headless=new", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--force-prefers-reduced-motion",
         # Chromium draws its own toolbar as web pages, which takes more time than the pages under test.
         "--disable-features=InitialWebUI,WebUIReloadButton,WebUIOmniboxPopup,WebUIOmniboxAimPopup,"
         "PreloadTopChromeWebUI,SpareRendererForSitePerProcess,ProactivelySwapBrowsingInstance,RenderDocument",
         # These flags and the last three features save processes, and the messages between them.
         "--disable-site-isolation-trials", "--enable-features=NetworkServiceInProcess2", "--in-process-gpu",
         # A test's page is open too briefly to gain from the optimising compilers.
         "--js-flags=--no-turbofan --no-maglev --no-flush-bytecode --single-threaded-gc --min-semi-space-size=16",
         "--host-resolver-rules=MAP 127.1.* 127.0.0.1",  # more addresses of a chain, each with its own cookies
         "--ignore-certificate-errors", *(("--no-sandbox",) if os.geteuid() == 0 else ()))
DESKTOP, PHONE = (1366, 800), (390, 800)
EVERYTHING = ["Home", "Orders", "Articles", "Members", "Marketing", "Stores", "Reports", "Finance", "Settings"]
MENUS = {"finance": EVERYTHING, "approver": EVERYTHING, "auditor": EVERYTHING, "region": EVERYTHING,
         "author": ["Orders", "Articles", "Members", "Marketing", "Reports", "Settings"],
         "support": ["Orders", "Members", "Marketing"]}
AXE = """const done = arguments[0]
axe.run({ resultTypes: ['violations'] }).then(all => done(all.violations.filter(v =>
    ['serious', 'critical'].includes(v.impact))
  .map(v => `${v.id}: ${v.nodes[0].html.slice(0, 200)} ${v.nodes[0].failureSummary}`)))"""
# The visible one that is on top: a dialog comes later in the page than what it covers. It has the text, or one
# of a list of texts, unless that is null. With `row`, it is in a table's row that has these words.
FIND = """const [selector, text, row] = arguments
const root = [...document.querySelectorAll('dialog[open]')].at(-1) ?? document
const name = e =>
  [e.innerText, e.getAttribute('aria-label'), e.placeholder, ...[...e.labels ?? []].map(l => l.innerText)]
return [...root.querySelectorAll(selector)].filter(e => e.checkVisibility() &&
  (text === null || name(e).some(n => [text].flat().includes(n?.trim()))) &&
  (!row || e.closest('tr')?.textContent.includes(row))).at(-1)"""
BEGIN_TEXT = f"""const field = (() => {{ {FIND} }})(), text = arguments[3]
if (!text || !['text', 'password', 'textarea'].includes(field?.type)) return [field, false]
field.focus()
field.select()
return [field, document.activeElement === field && document.execCommand('insertText', false, text)]"""
# The user whom the page shows, unless a dialog covers it or the server has ended the session.
PRESENT_USER = """const done = arguments[0], name = document.querySelector('.me b')?.textContent
if (!name || document.querySelector('.el-dialog, dialog')) done(null)
else fetch('/v1/session', { headers: { 'Trib-Console': 'click' } }).then(r => done(r.ok && name), () => done(null))"""
TYPED_KEYS = 2
NEXT_FRAME = "requestAnimationFrame(() => requestAnimationFrame(arguments[0]))"
CLICKABLE = "button, a, label, [role=option]"
# It runs before each page, so that the outcome of a test does not depend on the machine's speed.
PROBE = pathlib.Path(__file__).with_name("console_probe.js")


def start_chromium(folder, flags=FLAGS, home=None, logs=("browser",)):
    """Returns its driver. The profile and the downloads are in the folder.

    It is Chromium's headless shell, which has the same engine and needs half the CPU time. With `home` it is the whole
    browser, and trusts the certificates in that folder."""
    options = webdriver.ChromeOptions()
    options.binary_location = shutil.which("chromium") if home else HEADLESS_SHELL
    options.set_capability("browserName", "chrome" if home else "chrome-headless-shell")
    for flag in (*flags, f"--user-data-dir={folder}/profile"):
        options.add_argument(flag)
    options.add_experimental_option("prefs", {"download": {"default_directory": f"{folder}/downloads"}})
    options.set_capability("goog:loggingPrefs", dict.fromkeys(logs, "ALL"))
    environment = {**os.environ, "TMPDIR": str(folder), **({"HOME": home} if home else {})}
    # Linux may divide the CPU by setsid(), which each daemon calls. Without it, all browsers would share one part.
    service = Service(shutil.which("chromedriver"), env=environment, popen_kw={"start_new_session": True})
    driver = webdriver.Chrome(service=service, options=options)
    allow_downloads(driver, f"{folder}/downloads")
    return driver


def allow_downloads(driver, folder):
    """The driver applies its preference only when it opens a further window, and only until that window is closed."""
    driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(folder)})


class Browser:
    """A Chromium. Texts are those that the user sees; the language is English unless a test changes it."""

    flags = FLAGS

    def __init__(self, chain, folder):
        self.chain = chain
        self.recovery_codes = {}  # the unused ones of each user who has TOTP
        self.downloads = pathlib.Path(folder, "downloads")
        self.pictures = pathlib.Path(chain.programs, "pictures")
        self.axe = pathlib.Path(chain.programs, "console/.axe.js").read_text("utf-8")
        self.driver = self.start(folder)
        self.driver.set_script_timeout(120)
        self.first_window = self.driver.current_window_handle
        self.windows = {}  # the handle and the URL of each user's window
        self._addresses = itertools.count(1)
        self._prepare_window()

    def start(self, folder):
        return start_chromium(folder, self.flags)

    def _prepare_window(self):
        self.driver.execute_cdp_cmd("Emulation.setTimezoneOverride", {"timezoneId": "America/Lima"})
        self.probe_tab()
        self.resize(DESKTOP)

    def probe_tab(self):
        """Each page that this tab loads from now on has `probe`."""
        self.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {
            "source": f"const JITTER_MS = {int(os.environ.get('TRIB_TEST_JITTER_MS', '0'))};\n"
                      f"{PROBE.read_text('utf-8')}"})

    def enter_window(self, user, node=None):
        """Go to that user's window. Returns whether it is new: then it shows the sign-in form of HQ, or of that node.
        Each window has an address of its own, and so its own cookies."""
        if user in self.windows:
            self.driver.switch_to.window(self.windows[user][0])
            return False
        port = urllib.parse.urlsplit((node or self.chain.hq())["url"]).port
        url = "http://127.1.{}.{}:{}/".format(*divmod(next(self._addresses), 256), port)
        self.driver.switch_to.new_window("window")
        self.windows[user] = self.driver.current_window_handle, url
        self._prepare_window()
        self._load_form(url)
        return True

    def close_windows(self, *users):
        for user in set(users) & set(self.windows):
            self.driver.switch_to.window(self.windows.pop(user)[0])
            self.close_window(then=self.first_window)

    def close_window(self, then):
        """Close the present window, and go to the one with the handle `then`."""
        self.driver.close()
        self.driver.switch_to.window(then)
        allow_downloads(self.driver, self.downloads)

    def js(self, script, *args):
        return self.driver.execute_script(script, *args)

    def resize(self, size):
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                                    {"width": size[0], "height": size[1], "deviceScaleFactor": 1, "mobile": False})

    # What the user does

    def _load_form(self, url):
        self.driver.get(url)
        wait_until(lambda: self.js("return document.querySelector('#name')"), what="the form")
        self.speak("en")

    def begin_anew(self, url=None):
        """Drop all users' windows and cookies, and open the sign-in form at HQ or at another address."""
        self.close_windows(*self.windows)
        self.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
        self._load_form(url or self.chain.state["console"]["url"])

    def sign_in(self, name, url=None):
        """Begin anew as that user of the chain."""
        self.begin_anew(url)
        self._send_credentials(name)

    def become(self, name):
        """Go to that user's window. Returns whether they had to sign in there."""
        if not self.enter_window(name):
            if self.driver.execute_async_script(PRESENT_USER) == name:
                return False
            self.driver.delete_all_cookies()  # only those of this address
            self._load_form(self.windows[name][1])
        self._send_credentials(name)
        return True

    def _send_credentials(self, name):
        self.type("User name", name)
        self.type("Password", self.chain.state["console"]["users"][0]["password"] + Keys.ENTER)
        if name in self.recovery_codes:
            self.type("Verification or recovery code", self.recovery_codes[name].pop() + Keys.ENTER)
        self.settle()

    def go(self, address):
        """Open a screen anew, such as "/stores?store=0101", and wait for its figures or its error."""
        self.js("location.hash = arguments[0]; location.reload(); document.body.replaceChildren()", address)
        self.settle()

    def move(self, address):
        """The same without loading the page, which is quicker. The screen is left first, so that it reads anew."""
        if self.texts(".editor h1"):  # it would ask about the draft
            self.go(address)
            return
        self.driver.execute_async_script("""const [address, done] = arguments
            const away = [...document.querySelectorAll('.me a, .menu a, .tabs a')].map(a => a.hash.slice(1))
                .find(path => !address.startsWith(path))
            const step = to => new Promise(next => {
                addEventListener('hashchange', () => setTimeout(next), { once: true }); location.hash = to })
            step(away + '?' + Math.random()).then(() => step(address)).then(done)""", address)
        self.settle()

    def refresh(self):
        """Have the page do what it does each minute. In a test, its minute passes only by this call."""
        self.js("probe.passMinute()")

    def speak(self, language):
        self.driver.execute_async_script("pageModule('language').then(m => arguments[1](m.speak(arguments[0])))",
                                         language)

    def _until_done(self, act, what):
        """An element may still be moving in, or be drawn anew."""
        def is_done():
            with contextlib.suppress(WebDriverException):
                return act()
            return False
        try:
            return wait_until(is_done, what=what)
        except AssertionError as error:
            raise AssertionError(f"{error}\n{self.text()}\n{self.errors()}") from None

    def click(self, text, selector=CLICKABLE, row=None):
        """With the mouse. The element may move between aiming and pressing: then nothing is clicked, and we aim
        again. WebDriver's own click would take three times the CPU time."""
        def has_hit():
            point = self.js(f"return probe.aim((() => {{ {FIND} }})())", selector, text, row)
            if not point:
                return False
            try:
                for kind in ("mousePressed", "mouseReleased"):
                    self.driver.execute_cdp_cmd("Input.dispatchMouseEvent",
                                                {"type": kind, "button": "left", "clickCount": 1, **point})
            finally:
                is_missed = False
                with contextlib.suppress(WebDriverException):  # the click has loaded another page
                    is_missed = self.js("return probe.endAim()")
            return not is_missed
        self._until_done(has_hit, f"a click on {text}")

    def click_in_user_menu(self, text):
        self.click(None, ".me summary")
        self.click(text, ".me a, .me button")

    def type(self, label, keys):
        """Replace what the field has. The page is drawn after each key, so the beginning of a long text is entered at
        once, as by an input method."""
        beginning = re.match("[ -\ud7ff]*", str(keys))[0][:-TYPED_KEYS]

        def fill():
            field, is_begun = self.js(BEGIN_TEXT, "input, textarea", label, None, beginning)
            rest = [str(keys)[len(beginning):]] if is_begun else [Keys.CONTROL, "a", Keys.NULL, keys]
            return field and (field.send_keys(*rest) or True)
        self._until_done(fill, f"the field {label}")

    def choose(self, label, text):
        """Choose an option of a list."""
        def pick():
            field = self.js(FIND, "select", label)
            return field and (Select(field).select_by_visible_text(text) or True)
        self._until_done(pick, f"the option {text} of {label}")

    def pick_date(self, label, date):
        """Choose a date such as "2027-01-31". The keys for it would depend on the browser's locale."""
        def pick():
            field = self.js(FIND, "input[type=date]", label)
            return field and self.js("const [field, date] = arguments; field.value = date;"
                                     " return field.dispatchEvent(new Event('input', { bubbles: true }))", field, date)
        self._until_done(pick, f"the date {label}")

    def upload(self, label, *paths):
        wait_until(lambda: self.js(FIND, "input[type=file]", label), what=label).send_keys("\n".join(map(str, paths)))

    def open_tooltip(self):
        """Move the mouse over the chart's last bar. Returns the chart's texts, once its tooltip has added some."""
        def texts():
            return self.js("return [...document.querySelectorAll('.plot text')].map(e => e.textContent)")

        def is_open():
            x, y = self.js("""const plot = document.querySelector('.plot'), chart = echarts.getInstanceByDom(plot)
                plot.scrollIntoView({ block: 'center' })
                const rect = plot.getBoundingClientRect(), last = chart.getOption().xAxis[0].data.length - 1
                return [rect.x + chart.convertToPixel({ xAxisIndex: 0 }, last), rect.y + rect.height / 2]""")
            self.driver.execute_cdp_cmd("Input.dispatchMouseEvent", {"type": "mouseMoved", "x": x, "y": y})
            return self.js("const chart = echarts.getInstanceByDom(document.querySelector('.plot'));"
                           " return chart.getZr().storage.getRoots().some(e => e.type === 'text' && !e.ignore)")
        self._until_done(is_open, "a tooltip")
        self.driver.execute_async_script(NEXT_FRAME)
        return texts()

    def press(self, *keys):
        webdriver.ActionChains(self.driver).send_keys(*keys).perform()

    def download(self, text, selector="button, a"):
        """The bytes of the file that a click saves."""
        shutil.rmtree(self.downloads, ignore_errors=True)
        self.click(text, selector)
        return self.downloaded("[!.]*")

    def saved(self, host="main"):
        """The rows of the list in that part of the page, on which its XLSX and its CSV agree. Money is in fen, and all
        is text, as Chain.sql() gives it; a lower bound begins with ≥. Only XLSX may have a row of totals, which must
        be right."""
        with warnings.catch_warnings(action="error", category=UserWarning):
            head, *rows = sheets.values(self.download("Export XLSX", f"{host} button"))["Sheet1"]
        lines = list(csv.reader(io.StringIO(self.download("Export CSV", f"{host} button").decode("utf-8-sig"))))

        def in_fen(cell):
            return "≥" * str(cell).startswith("≥") + str(sheets.fen(float(str(cell).lstrip("≥"))))

        def plain(row):
            return ["" if cell in (None, "") else in_fen(cell) if title.endswith("(yuan)") else str(cell)
                    for title, cell in zip(head, row, strict=True)]
        rows = list(map(plain, rows))
        if rows[-1][0] == "Total":
            for total, *cells in list(zip(rows.pop(), *rows))[1:]:
                is_bound = any(cell.startswith("≥") for cell in cells)
                assert not total or (total.startswith("≥") or not is_bound) and \
                    int(total.lstrip("≥")) == sum(int(cell.lstrip("≥") or 0) for cell in cells), (total, cells)
        assert [head, *rows] == [lines[0], *map(plain, lines[1:])], (head, rows, lines)
        return rows

    def submit(self, reason="checked by phone", refused=None):
        """Send the form that is open. It must close, or else say the words `refused`."""
        self.type(["Reason", "Note"], reason)
        self.click("Submit")
        if refused:
            self.see(refused, ".change-form .note")
        else:
            self._until_done(lambda: not self.texts(".change-form"), "a form that is done")

    @contextlib.contextmanager
    def without_server(self):
        """Meanwhile no call of the page gets an answer."""
        self.driver.execute_cdp_cmd("Network.enable", {})
        self.driver.execute_cdp_cmd("Network.setBlockedURLs", {"urls": ["*/v1/*"]})
        try:
            yield
        finally:
            self.driver.execute_cdp_cmd("Network.setBlockedURLs", {"urls": []})
            self.driver.execute_cdp_cmd("Network.disable", {})

    def tab_to(self, words):
        """Press Tab until the focus is on what has this text or label."""
        for _ in range(200):
            if self.js("const e = document.activeElement;"
                       " return [e.innerText, e.ariaLabel].some(n => n?.trim() === arguments[0])", words):
                return
            self.press(Keys.TAB)
        raise AssertionError(f"Tab does not reach {words}")

    def downloaded(self, pattern):
        return wait_until(lambda: [p for p in self.downloads.glob(pattern) if p.suffix != ".crdownload" and
                                   p.stat().st_size],
                          what="the download")[0].read_bytes()

    # What the user sees

    def settle(self):
        """Wait until the page has all that it has asked for."""
        self._until_done(lambda: self.js("return document.querySelector('nav')"
                                         " && !document.querySelector('[aria-busy=true]')"
                                         " && probe.calls === 0"), "a screen")

    def text(self, selector="body"):
        return "\n".join(self.texts(selector))

    def texts(self, selector):
        return self.js("return [...document.querySelectorAll(arguments[0])].map(e => e.innerText.trim())", selector)

    def rows(self, selector="table"):
        """The cells of the rows of a table's body."""
        return self.js("return [...document.querySelector(arguments[0]).querySelectorAll('tbody tr')]"
                       ".map(r => [...r.cells].map(c => c.innerText.trim()))", selector)

    def metrics(self):
        """{title: value} of the page's main figures."""
        return dict(zip(self.texts(".metric dt"), self.texts(".metric dd:not(.hint)")))

    def see(self, words, selector="body"):
        self._until_done(lambda: words in self.text(selector), f"the text {words}")

    def errors(self):
        """What the browser has logged since the last call. An API's refusal is no error of the page."""
        return [e["message"] for e in self.driver.get_log("browser") if e["level"] in ("SEVERE", "WARNING")
                and not (e["source"] == "network" and "/v1/" in e["message"])]

    def faults(self):
        """What is wrong with the page, as far as that is quick to find."""
        return self.errors() + self.js(r"""const text = document.body.innerText
            return [document.documentElement.scrollWidth > innerWidth && 'the page is wider than the screen',
                /\bundefined\b|\bNaN\b|\[object |(^|\t)false(\t|$)/m.test(text) && 'a value is missing: ' + text
            ].filter(Boolean)""")

    def look(self, name, phone=False):
        """Judge the page as it is in both languages, and keep the pictures NAME.zh.png and NAME.en.png. axe-core
        takes most of the time, and both languages have the same markup, so it runs only in English."""
        self.resize(PHONE if phone else DESKTOP)
        self.js("ElementPlus.ElMessage.closeAll()")  # they would fade while the page is judged
        wait_until(lambda: not self.texts(".el-message"), what="a page without messages")
        if not self.js("return 'axe' in window"):
            self.js(self.axe)
        for language in ("zh", "en"):
            self.speak(language)
            wait_until(lambda: self.js("return probe.calls === 0 && probe.isStill()"), what="a still page")
            self.draw(f"{name}.{language}.png")
            wrong = (self.driver.execute_async_script(AXE) if language == "en" else []) + self.faults()
            assert not wrong, f"{name}.{language}: {wrong}"
        self.resize(DESKTOP)

    def look_printed(self, name):
        """Keep the picture of the page on paper; returns its text there."""
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"media": "print"})
        self.resize((703, 1000))  # A4 within its margins
        self.keep(f"{name}.print.png")
        text = self.text()
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"media": ""})
        self.resize(DESKTOP)
        return text

    def draw(self, file):
        """Wait until the page is drawn, and keep its picture. In continuous integration nobody would look at that."""
        if os.environ.get("CI"):
            self.driver.execute_async_script(NEXT_FRAME)
        else:
            self.keep(file)

    def keep(self, file):
        """Keep a picture of the page."""
        self.pictures.mkdir(exist_ok=True)
        (self.pictures / file).write_bytes(self.driver.get_screenshot_as_png())


def yuan(fen):
    """As the pages write it."""
    fen = int(fen)
    return f"{'−' if fen < 0 else ''}¥{abs(fen) // 100:,}.{abs(fen) % 100:02}"


def lacking():
    """Why the pages cannot be opened on this machine, or None."""
    if webdriver is None or not all(map(shutil.which, ("chromium", HEADLESS_SHELL, "chromedriver"))):
        return "Chromium, its headless shell, its driver or python3-selenium is not installed"
    return None if shutil.which("npm") else "npm is not installed"


def require_libraries(build):
    """Skip the test if tests/prepare.py could not download the console's libraries. Outside the suite, as in a
    benchmark, fetch them."""
    if "TRIB_TEST_RUN" not in os.environ:
        subprocess.run([os.path.join(TOP, "deploy/console.sh"), build], check=True)
    if not os.path.exists(os.path.join(build, "console/vendor")):
        raise unittest.SkipTest("the console's libraries are missing; tests/prepare.py says why")


def open_browser(chain, add_cleanup, make=Browser, has_users=True):
    """Give the chain its users unless it is to have none, and return a browser."""
    if lacking():
        raise unittest.SkipTest(lacking())
    require_libraries(chain.programs)
    if has_users:
        console.open_to_users(chain)
    folder = scratch_dir()
    add_cleanup(shutil.rmtree, folder, ignore_errors=True)
    browser = make(chain, folder)
    add_cleanup(lambda: browser.driver.quit())  # a test may have started another one
    return browser


class OneDayChain(Chain):
    """Its stores' business day does not end under a test: shortly before midnight in China, they are an hour further
    west."""

    def __init__(self, **shape):
        super().__init__(**shape)
        is_late = datetime.datetime.now(zoneinfo.ZoneInfo("Asia/Shanghai")).time() >= datetime.time(23, 30)
        self.zone = "Asia/Bangkok" if is_late else "Asia/Shanghai"

    def _issue_code(self, code, region, *options):
        return super()._issue_code(code, region, "--time-zone", self.zone, *options)


@unittest.skipIf(lacking(), lacking())
class ConsoleCase(unittest.TestCase):
    """self.chain has the users of deploy/trial/chain/console.py, and self.page is a browser. Tests share both."""

    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=4, regions=2, online_wait_ms=5000)

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(cls.make_chain())
        cls.page = open_browser(cls.chain, cls.addClassCleanup)
        cls.tokens = {}

    def tearDown(self):
        self.assertEqual(self.page.errors(), [])

    @classmethod
    def till(cls, store, path, **body):
        """An order that must succeed; returns its answer."""
        status, _, answer = cls.chain.till(store, "POST", f"/v1/{path}", body)
        assert status in (200, 201), answer
        return answer

    @classmethod
    def session_of(cls, name):
        """The token of a new session."""
        body = {"user": name, "password": cls.chain.state["console"]["users"][0]["password"]}
        if name in cls.page.recovery_codes:
            body["code"] = cls.page.recovery_codes[name].pop()
        return http(f"{cls.chain.hq()['url']}/v1/session", "POST", None, body)[2]["token"]

    @classmethod
    def renew_totp(cls):
        """Afterwards approver1 can sign in ten times, with the recovery codes."""
        url, session = f"{cls.chain.hq()['url']}/v1/users/approver1/totp", cls.session_of("approver1")
        code = totp_code(http(url, "POST", session, {})[2]["secret"])
        user = http(f"{url}/confirmation", "POST", session, {"code": code})[2]
        cls.page.recovery_codes["approver1"] = user["recovery_codes"]

    @classmethod
    def require_approval(cls):
        """Switch dual approval on. approver1 then needs TOTP."""
        cls.renew_totp()
        cls.chain.restart_with(cls.chain.hq(), "dual_approval = yes")

    def ask(self, name, call, body=None):
        """Make a call such as "GET today" as that user, without the browser. Returns (status, answer)."""
        url, (method, path) = self.chain.hq()["url"], call.split()
        if name in self.tokens:
            status, _, answer = http(f"{url}/v1/{path}", method, self.tokens[name], body)
            if status != 401:
                return status, answer
        self.tokens[name] = self.session_of(name)
        status, _, answer = http(f"{url}/v1/{path}", method, self.tokens[name], body)
        return status, answer

    def refuse(self, names, call, body=None):
        for name in names:
            self.assertEqual(self.ask(name, call, body)[0], 403, f"{name}: {call}")

    def visit(self, name, address):
        """Open a screen as that user. Signing in and loading the page cost time, so each user keeps a window."""
        if self.page.become(name):
            self.assertEqual(self.page.texts(".menu .item"), MENUS[name.rstrip("12")])
        self.page.move(address)

    def begin_draft(self):
        """As author1, open the editor with all rules of the newest version."""
        self.visit("author1", "/versions")
        self.page.click("New version")
        self.page.see("No changes yet")

    def add_rule(self, section, kind):
        """In that editor, which opens its fields. Returns the id that the rule gets."""
        host = self.page.driver.find_element("css selector", f"[data-section={section}]")
        host.find_element("xpath", f".//*[@class='section-head']//option[.='{kind}']").click()
        return host.find_elements("css selector", "[data-rule]")[-1].get_attribute("data-rule")

    def number(self, query):
        return int(self.chain.sql(f"SELECT coalesce(({query}), 0)")[0][0])
