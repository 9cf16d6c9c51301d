"""The console and the counter load with few requests and bytes, and an upgrade never mixes two versions of a page.

Chromium's own log counts the requests. For an upgrade, the real bundler makes a second version of the pages, in which
the tender `cash` has another name. It replaces the first one in the folder that the running daemons serve."""

import gzip
import json
import pathlib
import re
import shutil
import socket
import subprocess
import unittest
import urllib.parse
import urllib.request

import pytest

from console_case import lacking, open_browser, require_libraries, start_chromium
from counter_case import CounterChain
from counter_page_case import RULES, TEA, PageCase
from harness import BUILD, TOP, http, scratch_dir, wait_until
from page_visits import visit

WORDS = pathlib.Path(BUILD, "common/io/words.js")
PAGES = {"console": ["index.html"], "counter": ["index.html", "enroll.html", "display.html"]}
NAME_OF_CASH = "return pageModule('language').then(({ word }) => word('tender', 'cash'))"


def bundle(site, folder, name_of_cash="Cash"):
    """As the build does it."""
    folder.mkdir(exist_ok=True)
    (folder / "words.js").write_text(WORDS.read_text("utf-8").replace('"Cash"', f'"{name_of_cash}"'), "utf-8")
    subprocess.run([f"{TOP}/console/bundle.py", "/usr/bin/esbuild", folder / "words.js", folder / "pages.d", folder,
                    *(f"{TOP}/{site}/{page}" for page in PAGES[site])], check=True)


def get(url, **headers):
    """Returns the headers and the bytes."""
    with urllib.request.urlopen(urllib.request.Request(url, headers=headers)) as answer:
        return answer.headers, answer.read()


def files_of(url):
    """The paths that the page at this server names."""
    return re.findall(r'"(/(?:assets|vendor)/[^"]+)"', get(url + "/")[1].decode())


def private_bytes(node):
    status = pathlib.Path(f"/proc/{node['pid']}/status").read_text("ascii")
    return 1024 * int(re.search(r"RssAnon:\s*(\d+)", status)[1])


@pytest.mark.slow
class Build(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(scratch_dir())
        self.addCleanup(shutil.rmtree, self.folder)

    def test_another_build_folder_gets_the_same_bytes(self):
        def contents(folder):
            return {path.name: path.read_bytes() for path in (*folder.glob("*.html"), *folder.glob("assets/*"))}

        bundle("counter", self.folder)

        self.assertTrue(contents(self.folder) == contents(pathlib.Path(BUILD, "counter")))

    def test_no_page_calls_a_method_that_chrome_109_lacks(self):
        newer = re.compile(r"\.(toSorted|toReversed|toSpliced|with|groupBy|withResolvers|fromAsync|isWellFormed|"
                           r"toWellFormed|union|intersection|isSubsetOf|canParse|showPopover)\(|AbortSignal\.any")

        found = [f"{path.name}: {match[0]}" for top in ("console", "counter", "crm")
                 for path in pathlib.Path(TOP, top).rglob("*.js") if "node_modules" not in path.parts
                 for match in newer.finditer(path.read_text("utf-8"))]

        self.assertEqual(found, [])

    def test_the_build_knows_the_modules_styles_and_icon_of_a_page(self):
        bundle("counter", self.folder)

        named = (self.folder / "pages.d").read_text("utf-8")
        for path in "counter/src/sell/sale.js", "console/src/language.js", "counter/styles.css", "counter/icon.svg":
            self.assertIn(path, named)


@unittest.skipIf(lacking(), lacking())
class Visits(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        require_libraries(BUILD)
        cls.chain = cls.enterClassContext(CounterChain(stores=1))
        cls.urls = {"console": cls.chain.hq()["url"], "counter": cls.chain.store("0101")["url"]}

    def test_a_first_visit_and_a_later_one_keep_their_budgets(self):
        folder = scratch_dir()
        self.addCleanup(shutil.rmtree, folder, ignore_errors=True)
        driver = start_chromium(folder, logs=("performance",))
        self.addCleanup(driver.quit)

        for site, url in self.urls.items():
            with self.subTest(site):
                first, later = visit(driver, url + "/"), visit(driver, url + "/")

                self.assertLessEqual({url + path for path in ("/", *files_of(url))}, set(first.urls))
                self.assertLessEqual(len(first.urls), 12, first)
                self.assertLessEqual(first.received_bytes, 750_000, first)
                self.assertIn(url + "/", later.urls)
                self.assertLessEqual(len(later.urls), 4, later)
                self.assertLessEqual(later.received_bytes, 20_000, later)

    def test_a_bundle_is_compressed_only_on_request_and_names_its_source_map(self):
        for site, url in self.urls.items():
            path, = (path for path in files_of(url) if "/main-" in path)

            plain_headers, plain = get(url + path)
            headers, packed = get(url + path, **{"Accept-Encoding": "gzip, br"})
            source_map = json.loads(get(f"{url}/assets/{plain.decode().split('sourceMappingURL=')[-1].strip()}")[1])

            self.assertEqual(gzip.decompress(packed), plain)
            self.assertEqual([one["Content-Encoding"] for one in (plain_headers, headers)], [None, "gzip"])
            self.assertEqual([one["Vary"] for one in (plain_headers, headers)], ["Accept-Encoding"] * 2)
            self.assertIn("immutable", headers["Cache-Control"])
            self.assertEqual(source_map["sourcesContent"][source_map["sources"].index(f"/{site}/src/main.js")],
                             pathlib.Path(TOP, site, "src/main.js").read_text("utf-8"))

    def test_connections_that_do_not_read_a_large_file_share_its_memory(self):
        host = self.chain.store("0101")
        path, = (path + ".map" for path in files_of(host["url"]) if "/main-" in path)
        address, size, before = urllib.parse.urlsplit(host["url"]), len(get(host["url"] + path)[1]), private_bytes(host)

        for _ in range(100):
            client = self.enterContext(socket.socket())
            client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)  # or the kernel buffers the whole file
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)
            client.settimeout(60)
            client.connect((address.hostname, address.port))
            client.sendall(f"GET {path} HTTP/1.1\r\nHost: {address.netloc}\r\n\r\n".encode())
            self.assertEqual(client.recv(12), b"HTTP/1.1 200")

        self.assertLess(private_bytes(host) - before, 20 * size)
        self.assertEqual(http(host["url"] + path.replace("/main", "//main"))[0], 404)  # that would be another copy


@pytest.mark.extended
class Upgrade(PageCase):
    """Each test installs a version of its own. HQ and the store serve the folder `self.pages`."""

    rules = {**RULES, "tiers": [{"id": "gold", "name": "金卡"}],
             "memberships": [{"id": "year", "name": "年卡", "tier": "gold", "months": 12, "price": 366000,
                              "includes": [{"sku": "A1", "per_day": 2}]}]}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.pages = pathlib.Path(cls.chain.dir, "pages")
        for site in PAGES:
            shutil.copytree(f"{BUILD}/{site}", cls.pages / site, symlinks=True)
        for node in cls.chain.hq(), cls.host:
            cls.chain.restart_with(node, f"console_dir = {cls.pages}/console")
        cls.page.wait_for(".gate")
        cls.console = open_browser(cls.chain, cls.addClassCleanup)
        cls.url = cls.chain.hq()["url"]

    def tearDown(self):
        """The browser logs each request that a restart has cut off."""
        self.assertEqual([fault for fault in self.page.faults() if "net::ERR_CONNECTION" not in fault], [])

    def install(self, site, version):
        """Replace the files as a package does. The name of cash is now the version."""
        bundle(site, self.pages / site, name_of_cash=version)
        (self.pages / "console/version").write_text(version + "\n", "ascii")

    def restart(self, node):
        self.chain.kill(node)
        self.chain.start(node)

    def name_of_cash(self, page):
        return page._until_done(lambda: page.js(NAME_OF_CASH), "a page that has started")

    def member_for_a_year(self):
        """The card of a member who may check in twice a day."""
        card = self.member()
        self.till("POST sales", {"order_no": f"Y{card}", "card_no": card, "membership": "year",
                                 "tenders": [{"type": "cash", "amount": 366000}]})
        return card

    def check_in(self, card, outcome):
        self.page.scan(card)
        self.page.press(" ")
        self.page.see(outcome, ".check-in")

    def test_hq_serves_its_own_page_until_it_is_restarted(self):
        self.console.begin_anew()
        old_name, old_files = self.name_of_cash(self.console), files_of(self.url)

        self.install("console", "9.0.1")
        self.console.driver.execute_cdp_cmd("Network.clearBrowserCache", {})
        self.console.begin_anew()
        before_restart = self.name_of_cash(self.console)
        self.restart(self.chain.hq())
        self.console.begin_anew()

        self.assertEqual([before_restart, self.name_of_cash(self.console)], [old_name, "9.0.1"])
        gone, = set(old_files) - set(files_of(self.url))
        self.assertEqual(http(self.url + gone)[0], 404)

    def test_a_new_build_of_the_same_version_needs_no_restart(self):
        shutil.copy(f"{BUILD}/console/version", self.pages / "console")

        bundle("console", self.pages / "console", name_of_cash="edited")
        self.console.begin_anew()

        self.assertEqual(self.name_of_cash(self.console), "edited")

    def test_an_open_console_keeps_its_version_and_offers_the_new_one(self):
        self.console.sign_in("finance1")
        old_name = self.name_of_cash(self.console)
        self.assertNotIn("another version", self.console.text())

        self.install("console", "9.0.2")
        self.restart(self.chain.hq())
        self.console.refresh()
        self.console.see("Your session has ended", "dialog")
        self.console.type("Password", self.chain.state["console"]["users"][0]["password"] + "\n")
        self.console.see("The server has another version now")
        self.console.look("another-version")
        self.console.move("/liability")
        kept_name = self.name_of_cash(self.console)
        self.console.click("reload the page")

        self.assertEqual(kept_name, old_name)
        wait_until(lambda: self.name_of_cash(self.console) == "9.0.2", what="the new version")

    def test_a_counter_takes_the_new_version_at_the_sign_in_and_keeps_its_sale(self):
        self.page.scan(TEA)
        wait_until(lambda: self.page.texts(".lines li") and self.page.js("return probe.calls === 0"), what="a draft")
        old_name = self.name_of_cash(self.page)

        self.install("counter", "9.0.3")
        self.restart(self.host)
        self.page.wait_for(".gate")
        name_at_gate = self.name_of_cash(self.page)
        self.sign_in("周敏")

        self.assertEqual(name_at_gate, old_name)
        wait_until(lambda: self.name_of_cash(self.page) == "9.0.3", what="the new version")
        self.page.see("Oolong tea", ".lines")
        self.discard()

    def test_a_counter_keeps_an_appointment_s_link_through_the_sign_in(self):
        old_name = self.name_of_cash(self.page)
        self.install("counter", "9.0.5")
        self.restart(self.host)
        self.page.wait_for(".gate")

        self.page.js("location.hash = '#/sell?appointment=1&account=unknown'")
        wait_until(lambda: self.page.js("return location.hash") == "#/sell")
        self.sign_in("周敏")

        self.page.see("cannot find the member")
        self.assertEqual(self.name_of_cash(self.page), old_name)

    def test_a_check_in_whose_answer_was_lost_is_booked_once_across_an_upgrade(self):
        card = self.member_for_a_year()
        self.page.lose("POST /v1/sales", "answer")
        self.check_in(card, "does not answer")

        self.install("counter", "9.0.6")
        self.restart(self.host)
        self.sign_in("周敏")
        self.check_in(card, "Checked in")

        self.assertEqual(len(self.sales(card)), 2)  # the membership, and one visit

    def test_a_check_in_that_the_browser_sends_again_to_a_restarted_agent_is_booked_once(self):
        card = self.member_for_a_year()
        self.page.lose("POST /v1/sales", "resent")
        self.page.scan(card)
        self.page.press(" ")

        self.sign_in("周敏")
        self.check_in(card, "Checked in")

        self.assertEqual(len(self.sales(card)), 2)

    def test_a_refused_check_in_does_not_keep_the_old_version(self):
        card = self.member_for_a_year()
        for outcome in "Checked in", "Checked in", "Not checked in":
            self.check_in(card, outcome)
            self.page.click(None, ".check-in button")

        self.install("counter", "9.0.7")
        self.restart(self.host)
        self.sign_in("周敏")

        wait_until(lambda: self.name_of_cash(self.page) == "9.0.7", what="the new version")
        self.page.wait_for(".frame")

    def test_an_idle_counter_whose_tab_is_shown_again_takes_a_version_with_only_another_style_sheet(self):
        index = self.pages / "counter/index.html"
        old, = (path for path in files_of(self.host["url"]) if path.endswith(".css"))
        shutil.copy(self.pages / f"counter{old}", self.pages / "counter/assets/new.css")
        index.write_text(index.read_text("utf-8").replace(old, "/assets/new.css"), "utf-8")
        show_tab = """const before = probe.calls
            document.dispatchEvent(new Event('visibilitychange'))
            return probe.calls - before"""

        self.page.scan(TEA)
        self.page.see("Oolong tea", ".lines")
        self.page.settle()
        checks_during_work = self.page.js(show_tab)
        self.discard()
        self.page.settle()
        checks_when_idle = self.page.js(show_tab)

        self.assertEqual((checks_during_work, checks_when_idle), (0, 1))
        self.page.wait_for_answer("return document.querySelector('[href$=\"new.css\"]') && probe")
        self.page.wait_for(".frame")

    def test_a_counter_opens_although_its_reload_was_stopped(self):
        old_name = self.name_of_cash(self.page)
        self.addCleanup(self.page.reload)
        self.page.js("navigation.onnavigate = event => event.navigationType === 'reload' && event.preventDefault()")

        self.install("counter", "9.0.8")
        self.restart(self.host)
        self.sign_in("周敏")

        self.assertEqual(self.name_of_cash(self.page), old_name)

    def test_a_counter_is_not_reloaded_while_the_host_lacks_its_order(self):
        old_name = self.name_of_cash(self.page)
        self.page.lose("PUT /v1/drafts", "request", times=1000)
        self.page.scan(TEA)
        self.page.wait_for_answer("return network.hits > 0")

        self.install("counter", "9.0.4")
        self.restart(self.host)
        self.page.wait_for(".gate")
        self.page.js("network.fault = null")
        self.sign_in("周敏")

        self.page.see("Oolong tea", ".lines")
        self.assertEqual(self.name_of_cash(self.page), old_name)
        self.discard()
        self.page.click("Lock")
        self.sign_in("周敏")
        wait_until(lambda: self.name_of_cash(self.page) == "9.0.4", what="the new version")
        self.page.wait_for(".frame")
