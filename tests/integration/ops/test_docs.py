"""The commands in README and the guides work. Each is run as a reader types it (see pages.py).
The pages also make a site whose links and search work."""

import functools
import glob
import http.server
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import threading
import unittest
import urllib.parse

import pytest

import console_case
import pages
from harness import BUILD, TOP, cluster, processes_of, scratch_dir, template_cluster, wait_until
from machine import Machine

# Swagger UI renders only the visible part of a long list.
SCROLL_TO = "return document.querySelector(arguments[0]) ?? window.scrollBy(0, 300)"

# Commands that cannot run here unchanged, what runs instead, and why.
STAND_INS = {
    "deploy/demo": ("deploy/demo --seconds 8", "the same story, but faster"),
    "tests/run": ("tests/run --list", "this test is a part of it"),
    "deploy/chain up --sample": ("deploy/chain up --sample --dir /tmp/chain --days 7 --weeks 0 --members 20",
                                 "a small one, in the test's folder"),
    "deploy/chain down": ("deploy/chain down --dir /tmp/chain", "the same folder"),
    "apt install tributary-hq": ("meson install -C build", "tests/debian has the packages"),
    "apt install tributary-relay": ("echo '[relay]' >/etc/tributary/relay.conf", "what its package adds"),
    "apt install tributary-crm tributary-relay tributary-store": ("echo '[crm]' >/etc/tributary/crm.conf",
                                                                  "what its package adds"),
    "apt install tributary-store": ("echo '[store]' >/etc/tributary/store.conf && systemctl enable --now trib-store",
                                    "what its package adds"),
    "trib-upgrade install 1.1.0": ("trib-upgrade --help", "there is no repository"),
}

# Pages in English for developers who work on the code. Their commands take minutes or are this suite,
# so we only check that the programs, options and names in them exist.
ENGINEERS = ["HACKING.md", "docs/internals/project/benchmarks.md", "docs/internals/project/testing.md"]

# Pages that change the machine they are followed on.
INSTALLING = {"docs/guides/operator/admin.md", "docs/guides/operator/source.md", "docs/runbooks/lost-machine.md"}

# Pages whose commands need the packages or the image. tests/debian tests these.
PACKAGED = {"docs/guides/operator/debian.md", "docs/guides/start/container.md"}

# This page needs three machines. test_three_machines.py follows it.
FAILOVER = "docs/guides/operator/failover.md"


def translation_of(path):
    """The page in Chinese."""
    return path.replace(".md", ".zh-CN.md")


def find(pattern):
    """The files that match a pattern, from the top folder."""
    return sorted(glob.glob(pattern, root_dir=TOP, recursive=True))


def all_pages():
    """README, the guides and the runbooks in English, from the top folder."""
    found = ["README.md", *find("docs/guides/**/*.md"), *find("docs/runbooks/*.md")]
    return [path for path in found if not path.endswith(".zh-CN.md")]


def anchors_of(path):
    """The names that a page's headings have for links."""
    with open(path, encoding="utf-8") as f:
        headings = re.findall(r"^#+ (.+)$", f.read(), re.M)
    return [re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings]


def positions_of(directory):
    """[(what pages call a location, where it is here)] for a page that uses a chain in the folder."""
    positions = [("$PWD/build", BUILD), ("/tmp/chain", directory)]
    chain = cluster.Chain(directory)
    if chain.state is not None:
        store = chain.stores()[0]
        with open(os.path.join(store["data"], "endpoints.json"), encoding="ascii") as f:
            endpoints = json.load(f)
        positions += [("/var/lib/trib-store", store["data"]),
                      ("/etc/tributary/relay.conf", chain.relay(1)["config"]),
                      ("http://127.0.0.1:7311", endpoints["http"]),
                      ("https://192.168.1.5:7312", endpoints.get("https", ""))]
    return positions


@pytest.mark.slow
class Languages(unittest.TestCase):
    """Both languages have the same commands, and what the pages name exists."""

    @pytest.mark.quick
    def test_both_have_the_same_commands(self):
        translated = [path for path in ENGINEERS if os.path.exists(os.path.join(TOP, translation_of(path)))]
        for path in all_pages() + translated:
            with self.subTest(page=path):
                english, chinese = ([c.text for c in pages.read(page) if not c.is_hidden]
                                    for page in (path, translation_of(path)))
                self.assertEqual(english, chinese)

    def test_a_store_s_page_quotes_what_tills_say(self):
        with open(os.path.join(BUILD, "api/openapi.json"), encoding="utf-8") as f:
            parts = json.load(f)["components"]
        said = [e["value"]["error"]["message"] for e in parts["examples"].values()
                if "error" in e["value"]]
        said += [m for s in parts["schemas"].values() for m in s.get("x-other-messages", [])]
        for path, language in (("docs/guides/cashier/store.md", "en"), ("docs/guides/cashier/store.zh-CN.md", "zh")):
            with open(os.path.join(TOP, path), encoding="utf-8") as f:
                quoted = re.findall(r"^\| ([^|]+[.。]) \|", f.read(), re.M)
            self.assertEqual(len(quoted), 22)
            self.assertLessEqual(set(quoted), {message[language] for message in said})

    def test_engineers_commands_have_what_they_name(self):
        @functools.cache
        def output(*argv):
            return subprocess.run(argv, cwd=TOP, capture_output=True, text=True, check=True).stdout

        for path in ENGINEERS:
            for command in pages.read(path):
                program, *words = shlex.split(command.text)
                reported = "".join(output(program, option)
                                   for option in ("--help", "--list") if option in ("--help", *words) or
                                   program.startswith("tests/bench/"))
                for word in words:
                    with self.subTest(page=path, command=command.text, word=word):
                        self.assertTrue(word.isdigit() or os.path.exists(os.path.join(TOP, word)) or
                                        re.search(rf"(?<![\w-]){word}(?![\w-])", reported))

    def test_every_body_that_curl_sends_is_called_json(self):
        for path in all_pages():
            for command in pages.read(path):
                if re.search(r"\bcurl\b.* -d ", command.text):
                    with self.subTest(page=path, command=command.text):
                        self.assertRegex(command.text, r"Content-Type: application/json|\$JSON")

    @pytest.mark.quick
    def test_links_lead_somewhere(self):
        for path in sorted({*all_pages(), *map(translation_of, all_pages()), *ENGINEERS, "ARCHITECTURE.md",
                            "CHANGELOG.md", "CONTRIBUTING.md", *find("SECURITY*.md"), *find("*/README.md"),
                            *find("docs/**/*.md")}):
            with open(os.path.join(TOP, path), encoding="utf-8") as f:
                links = re.findall(r"\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)", f.read())
            self.assertTrue(links or path.startswith("docs/internals/"), path)
            for target, anchor in links:
                there = os.path.normpath(os.path.join(TOP, os.path.dirname(path), target)) \
                    if target else os.path.join(TOP, path)
                with self.subTest(page=path, link=f"{target}#{anchor}"):
                    self.assertTrue(os.path.exists(there))
                    self.assertTrue(anchor == "" or anchor in anchors_of(there))


class Indexes(unittest.TestCase):
    """Each folder's README.md leads to all that belongs to it."""

    AREAS = {os.path.basename(os.path.dirname(path)) for path in find("docs/internals/*/README.md")} - {"project"}

    @staticmethod
    def paths_of(area):
        """The paths and patterns in the tables of an area's page."""
        text = pathlib.Path(TOP, "docs/internals", area, "README.md").read_text("utf-8")
        return re.findall("`(.+?)`", "".join(re.findall(r"(?m)^\| (?!design|see also).*", text)))

    def test_each_page_is_in_its_folder_s_index(self):
        for path in find("docs/**/*.md"):
            folder, name = os.path.split(path)
            index = "README.zh-CN.md" if "zh-CN" in name and "internals" not in folder else "README.md"
            if not name.startswith("README") and name != "benchmarks.zh-CN.md":
                self.assertIn(f"]({name}", pathlib.Path(TOP, folder, index).read_text("utf-8"), path)

    def test_each_path_on_an_area_s_page_exists(self):
        self.assertEqual([(area, path) for area in self.AREAS for path in self.paths_of(area) if not find(path)], [])

    def test_each_file_of_contract_schema_and_console_is_in_an_area_and_on_a_page(self):
        named = {file for area in self.AREAS for path in self.paths_of(area)
                 for file in find(path + "**" * path.endswith("/"))}

        for top in ("api/hq", "schema", "console/src"):
            folders = {path.split("/")[-2] for path in find(f"{top}/*/")} - {"common", "parts"}
            self.assertLessEqual(folders, self.AREAS, top)
            self.assertEqual({file for area in folders for file in find(f"{top}/{area}/**/*.*")} - named, set())


@pytest.mark.extended
@unittest.skipUnless(os.path.exists("/var/lib/dpkg/info/mkdocs-material.list"), "mkdocs-material is not installed")
class Site(unittest.TestCase):
    """deploy/site builds the site once, strictly."""

    @classmethod
    def setUpClass(cls):
        cls.dir = pathlib.Path(scratch_dir())
        cls.addClassCleanup(shutil.rmtree, cls.dir, ignore_errors=True)
        cls.site = cls.dir / "site"
        built = subprocess.run([os.path.join(TOP, "deploy/site"), "build", "-d", cls.site], capture_output=True,
                               text=True, stdin=subprocess.DEVNULL, check=False)
        assert built.returncode == 0, built.stderr
        cls.html = {path: path.read_text("utf-8") for path in cls.site.rglob("*.html") if path.name != "404.html"}

    def browse(self):
        """Serve the site; returns (a browser, the site's address)."""
        server = self.enterContext(http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), functools.partial(http.server.SimpleHTTPRequestHandler, directory=self.site)))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        driver = console_case.start_chromium(self.dir)
        self.addCleanup(driver.quit)
        driver.set_window_size(1366, 800)
        return driver, f"http://127.0.0.1:{server.server_port}"

    def test_each_link_leads_to_a_file_and_a_heading_of_the_site(self):
        links = {(os.path.normpath(path.parent / target) if target else str(path), urllib.parse.unquote(anchor))
                 for path, html in self.html.items()
                 for target, anchor in re.findall(r'<[^<>]* (?:href|src)="(?!https?:)([^"#]*)#?([^"]*)"', html)}

        broken = [(target, anchor) for target, anchor in links if not os.path.exists(target) or
                  anchor and f'id="{anchor}"' not in self.html[pathlib.Path(target)]]

        self.assertEqual(broken, [])
        self.assertIn((str(self.site / "api/openapi.json"), ""), links)

    def test_the_navigation_has_each_page_of_docs(self):
        navigation = re.findall(r'<a href="([^"]+)" class="md-nav__link', self.html[self.site / "index.html"])

        self.assertLessEqual({path.replace("README.md", "index.md")[:-3] + ".html" for path in find("docs/**/*.md")},
                             set(navigation))

    def test_no_page_loads_anything_from_another_host(self):
        for path, html in self.html.items():
            self.assertNotRegex(html, r'<(script|link|img)[^>]*(src|href)="(https?:)?//', path)

    @unittest.skipIf(console_case.lacking(), console_case.lacking())
    def test_the_indexes_lead_to_a_reference_page_of_each_contract(self):
        driver, url = self.browse()

        def shows(words):
            return words in driver.execute_script("return document.querySelector('main').innerText")

        for name, path, summary, field in (("hq", "/v1/doctor", "(rights: stores)", "findings"),
                                           ("openapi", "/v1/doctor", "(token: admin)", "findings")):
            with self.subTest(contract=name):
                driver.get(f"{url}/api/{name}.html")
                call = wait_until(lambda: driver.execute_script(SCROLL_TO, f'[data-path="{path}"]'), what=path)
                driver.execute_script("arguments[0].scrollIntoView(); arguments[0].click()", call)

                wait_until(lambda: shows(f'"{field}":') and shows(summary), 180, f"the description of {path}")
                self.assertEqual(driver.get_log("browser"), [])
                self.assertFalse(shows("Resolver error"))
                self.assertEqual({url}, set(driver.execute_script(
                    "return performance.getEntriesByType('resource').map(r => new URL(r.name).origin)")))
                for index in ("index", "README.zh-CN"):
                    self.assertIn(f'href="../api/{name}.html"', self.html[self.site / f"docs/{index}.html"])

    @unittest.skipIf(console_case.lacking(), console_case.lacking())
    def test_the_search_finds_words_of_both_languages(self):
        driver, url = self.browse()

        # The Chinese word stands in the middle of a phrase there.
        for page, words, expected in (("index", "电子钱包", "docs/alternatives.zh-CN.html"),
                                      ("README.zh-CN", "电子钱包", "docs/alternatives.zh-CN.html"),
                                      ("README.zh-CN", "pngquant", "docs/internals/project/site.html")):
            with self.subTest(page=page, words=words):
                if driver.current_url != f"{url}/{page}.html":
                    driver.get(f"{url}/{page}.html")
                query = driver.find_element("name", "query")
                driver.execute_script("arguments[0].value = ''", query)
                query.send_keys(words)

                wait_until(lambda: expected in driver.execute_script("""
                    document.querySelector('[name=query]').dispatchEvent(new Event('keyup'))
                    return [...document.querySelectorAll('.md-search-result__link')].map(a => a.href).join()"""),
                           bound=180, what=f"a result in {expected}")  # each page first builds the whole index


class Judgement(unittest.TestCase):
    """What pages.py finds wrong, and what it lets pass."""

    def follow(self, page):
        """What is wrong with a page, or None."""
        reader = pages.Reader(lambda: [("/a/place", "/another")], {})
        try:
            for command in pages.parse(page):
                reader.follow(command)
        except pages.Wrong as wrong:
            return str(wrong)
        finally:
            reader.close()
        return None

    def expect(self, page, wrong=None):
        """The page must be right, or wrong with these words."""
        said = self.follow(page)
        self.assertEqual(said is None, wrong is None, said)
        self.assertIn(wrong or "", said or "")

    def test_a_status_is_expected_only_where_it_is_said(self):
        self.expect("```sh\ntrue\nfalse\n```\n", "status 1: false")
        self.expect("```sh\nfalse    # status 1\n```\n")
        self.expect("```sh\ntrue     # status 1\n```\n", "status 0: true")

    def test_a_refusal_is_expected_only_where_its_code_is_said(self):
        refused = """echo '{"error":{"type":"refused","code":"pin_wrong"}}'"""
        self.expect(f"```sh\n{refused}\n```\n", "refused")
        self.expect(f"```sh\n{refused}    # pin_wrong\n```\n")
        self.expect(f"```sh\n{refused}    # card_blocked\n```\n", "refused")

    def test_what_is_shown_is_printed_with_other_numbers(self):
        page = "```sh\nprintf 'a  12,345\\nb  2026-12-17\\nc\\nd\\n'\n```\n\n```\n%s\n```\n"
        for shown in ("a 7\nb 2027-01-01", "b  2026-12-17", "a 1\n…\nd", "…  1\nb …\nc"):
            self.expect(page % shown)
        for shown in ("a", "a 7\nc", "b x", "a 1\n…\na 1", "e"):
            self.expect(page % shown, "this is shown")

    def test_a_reader_copies_what_was_printed(self):
        self.expect("""```sh\necho '{"code":"ABCD"}'\ntest CODE = ABCD && test -z "$CODE"\n```\n""")
        self.expect("```sh\necho CODE\n```\n", "what CODE is")

    def test_commands_may_have_lines_and_share_a_shell(self):
        self.expect("```sh\na=1\ncat <<'END' &&\nx # y\nEND\n  test $a = 1\n```\n")
        self.expect("```sh\necho /a/place\n```\n\n```\n/another\n```\n")
        self.expect("<!-- sh\nb=2\n-->\n```sh\ntest $b = 2\nexit\n```\n", "ended the shell")


@pytest.mark.extended
class Commands(unittest.TestCase):
    """A test for each page; see the end of this file."""

    def reader_of(self, path, home, locale):
        """The reader of a page. If the page installs things they get a machine of their own; else they work here, with
        the programs that were built."""
        if path == "docs/runbooks/lost-machine.md" and not shutil.which("barman"):
            self.skipTest("Barman is not installed")
        if path in INSTALLING and not shutil.which("restic"):
            self.skipTest("restic is not installed")
        if path in INSTALLING:
            there = Machine(self)
            # A new machine has no PostgreSQL data, but this one may have some.
            there.run("rm -rf /etc/postgresql/* /var/lib/postgresql/*")
            return pages.Reader(lambda: [("deploy/build.sh", f"deploy/build.sh {BUILD}"),
                                         ("-C build", f"-C {BUILD}"), ("allow 192.0.2.7", "allow 127.0.0.1"),
                                         ("sftp:li@nas.lan:/backups/hq", "/srv/backups"),
                                         ("/usr/share/doc/tributary", "/usr/local/share/doc/tributary")],
                                {"HOME": "/root"}, there.command())
        has_sample = "--sample" in pathlib.Path(TOP, path).read_text("utf-8")
        rooms = [os.path.join(BUILD, room) for room in ("ctl", "hq", "crm", "relay", "store-agent")]
        return pages.Reader(lambda: positions_of(os.path.join(home, "chain")),
                            {"HOME": home, "TRIB_BUILD": BUILD, "LC_ALL": locale,
                             "TRIB_PG_TEMPLATE": "" if has_sample else template_cluster(),
                             "PATH": ":".join([*rooms, os.environ["PATH"]])})

    def follow(self, path, locale="C.UTF-8"):
        """Do what the page says, in a folder of its own. Returns all that was printed."""
        home = scratch_dir()
        self.addCleanup(self.end, home)
        reader = self.reader_of(path, home, locale)
        self.addCleanup(reader.close)
        translations = iter([c for c in pages.read(translation_of(path)) if not c.is_hidden])
        for command in pages.read(path):
            translation = None if command.is_hidden else next(translations)
            if command.text in STAND_INS:
                command.text, why = STAND_INS[command.text]
                print(f"{path}:{command.line}: run as: {command.text}: {why}", flush=True)
            try:
                reader.follow(command, translation)
            except pages.Wrong as wrong:
                self.fail(f"{path}:{command.line}: {wrong}")
        return reader.printed

    def test_readme_in_a_chinese_locale(self):
        printed = self.follow("README.md", "zh_CN.UTF-8")  # its translation has the same commands

        self.assertRegex(printed, "(?s)门店打烊.*可查看所有页面")
        self.assertNotIn("收银请求被拒绝", printed)

    def end(self, home):
        """End all that the page started, and remove its folder."""
        cluster.Chain(os.path.join(home, "chain")).end()
        try:
            wait_until(lambda: not processes_of(home), 10, "all processes ended, which")
        finally:
            shutil.rmtree(home, ignore_errors=True)


def make_test(path):
    """A test that follows a page."""
    def test(self):
        self.follow(path)
    return test


for _path in sorted(set(all_pages()) - PACKAGED - {FAILOVER, *find("docs/**/README.md")}):
    _name = re.sub(r"\W", "_", os.path.basename(_path)[:-3]).lower()
    setattr(Commands, f"test_{_name}", make_test(_path))
