"""The hooks with which MkDocs makes the site of mkdocs.yml. docs/internals/project/site.md has the design."""

import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tarfile
import tempfile

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, Files

TOP = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TOP / "api"))
sys.dont_write_bytecode = True
import contracts

LINK = re.compile(r"\[([^\]]*)\]\((?!https?:)([^)#\s]+)[^)]*\)")
HAN = "\u4e00-\u9fff"
HAN_OR_PUNCTUATION = f"{HAN}\u3000-\u303f\uff00-\uffef“”"
# The search of Material 8 shows so many characters of a text, and finds a Chinese phrase of up to so many.
TEASER_LENGTH, PHRASE_LENGTH = 320, 8

INTERNALS = "docs/internals/README.md"  # the index of a tab of its own
CONTRACTS = {"hq": "hq", "till": "openapi"}  # {the folder in api/: the name of its files on the site}
RENDERER = "swagger-ui-dist@5.36.1"
RENDERER_SHA256 = "00ddfbbc95b0146270b25a5286ddd95daff233e5efc149431e5f89ee1e6de9c4"
RENDERER_FILES = ("swagger-ui-bundle.js", "swagger-ui.css", "swagger-ui-bundle.js.LICENSE.txt", "LICENSE", "NOTICE")


def links_of(path, text):
    """[(title, path)] of the links in a part of a page. All paths are from the top folder."""
    return [(title, os.path.normpath(os.path.join(os.path.dirname(path), target)))
            for title, target in LINK.findall(text)]


def read(path):
    return (TOP / path).read_text("utf-8")


def linked_files():
    """README, the pages in docs/, and all files to which a chain of links leads from them."""
    found, waiting = set(), ["README.md", *(str(page.relative_to(TOP)) for page in TOP.glob("docs/**/*.md"))]
    while waiting:
        path = waiting.pop()
        if path not in found and (TOP / path).is_file():
            found.add(path)
            if path.endswith(".md"):
                waiting += [target for _, target in links_of(path, read(path))]
    return sorted(found)


def section_of(index):
    """A folder's part of the navigation: its index, and the folder's pages in the order in which that names them."""
    text = read(index)
    pages = {path: title for title, path in links_of(index, text)
             if os.path.dirname(path) == os.path.dirname(index) and "/README" not in path}
    return {text.partition("\n")[0].lstrip("# "): [index, *({title: path} for path, title in pages.items())]}


def sections_of(index):
    """The sections of the other indexes to which this one links."""
    indexes = [path for _, path in links_of(index, read(index))
               if path.startswith(os.path.dirname(index)) and path.endswith("/" + os.path.basename(index))]
    return [section_of(path) for path in indexes if path != INTERNALS]


def fetch_renderer():
    """The path of the renderer's package in the cache. npm only downloads it, without dependencies or scripts."""
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "tributary")
    package = cache / f"site-{RENDERER_SHA256[:16]}.tgz"
    if package.exists():
        return package
    cache.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=cache) as scratch:
        try:
            subprocess.run(["npm", "pack", "--ignore-scripts", "--loglevel=error", "--fetch-retries=1", RENDERER],
                           cwd=scratch, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, timeout=400, check=True)
        except (OSError, subprocess.SubprocessError) as error:
            raise PluginError(f"npm could not fetch {RENDERER}: {error}") from error
        fetched, = pathlib.Path(scratch).glob("*.tgz")
        if hashlib.sha256(fetched.read_bytes()).hexdigest() != RENDERER_SHA256:
            raise PluginError(f"{RENDERER} does not have the expected hash")
        return fetched.rename(package)


def for_readers(contract):
    """The contract with each call's rights behind its summary, where the list of calls shows them. The tills' API has
    kinds of tokens instead."""
    for item in contract["paths"].values():
        for call in (item[method] for method in ("get", "post", "put", "delete") if method in item):
            tokens = [name for way in call.get("security", contract.get("security", [])) for name in way]
            if call.get("x-rights"):
                call["summary"] += f" (rights: {', '.join(call['x-rights'])})"
            else:
                right = "; rights: manager" if call.get("x-manager") else ""
                call["summary"] += f" (token: {' or '.join(tokens) or 'none'}{right})"
    return contract


def write_reference_pages(folder):
    """Write each contract as NAME.json, and its page as NAME.html."""
    (folder / "swagger-ui").mkdir(parents=True, exist_ok=True)
    with tarfile.open(fetch_renderer()) as package:
        for name in RENDERER_FILES:
            (folder / "swagger-ui" / name).write_bytes(package.extractfile(f"package/{name}").read())
    for source, name in CONTRACTS.items():
        contract = contracts.load(source)
        (folder / f"{name}.json").write_text(contracts.text_of(contract), "utf-8")
        contract = for_readers(contract)
        page = read("deploy/site_reference.html").replace("@NAME@", name).replace("@TITLE@", contract["info"]["title"])
        text = json.dumps(contract, ensure_ascii=False).replace("<", r"\u003c")
        (folder / f"{name}.html").write_text(page.replace("@CONTRACT@", text), "utf-8")


def on_config(config):
    def topics(language):
        return [f"{page}{language}.md" for page in ("docs/guarantees", "SECURITY", "docs/threat-model",
                                                    "docs/alternatives")]

    config["nav"] = [
        {"English": [{"Tributary": "README.md"}, "docs/README.md", *sections_of("docs/README.md"), *topics(""),
                     "docs/glossary.md", "CHANGELOG.md"]},
        {"中文": [{"百川归海": "README.zh-CN.md"}, "docs/README.zh-CN.md", *sections_of("docs/README.zh-CN.md"),
                *topics(".zh-CN"), "docs/internals/project/benchmarks.zh-CN.md"]},
        {"Internals": [INTERNALS, "CONTRIBUTING.md", "ARCHITECTURE.md", "HACKING.md", "proto/PROTOCOL.md",
                       "api/README.md", "schema/README.md", *sections_of(INTERNALS)]}]


def on_files(files, config):
    """Give the site the layout of the repository, so that links which leave docs/ work as they are written."""
    theme = [file for file in files if not file.abs_src_path.startswith(config["docs_dir"] + os.sep)]
    return Files(theme + [File(path, str(TOP), config["site_dir"], False) for path in linked_files()])


def on_page_content(html, **_):
    """Lead each link to a contract to its reference page, and join Chinese lines. A browser shows a line break as a
    space, which is wrong in Chinese and would split a word for the search."""
    html = re.sub(r'(href="[./]*api/)(\w+)/base\.yaml"', lambda link: f'{link[1]}{CONTRACTS[link[2]]}.html"', html)
    return re.sub(f"(?s)(<pre.*?</pre>)|(?<=[{HAN_OR_PUNCTUATION}])\n *(?=[{HAN_OR_PUNCTUATION}])", r"\1", html)


def on_page_context(context, page, config, **_):
    config["theme"]["language"] = "zh" if page.file.src_path.endswith(".zh-CN.md") else "en"


def on_post_page(html, **_):
    """Material 8 takes these settings of the search from the page's language. With those of English it drops Chinese
    words, and with those of Chinese it splits them as Japanese."""
    html = re.sub(r'("search\.config\.pipeline": )"[^"]*"', r'\1"stopWordFilter"', html)
    return re.sub(r'("search\.config\.lang": )"[^"]*"', r'\1"en"', html)


def on_post_build(config):
    write_reference_pages(pathlib.Path(config["site_dir"], "api"))
    index_chinese(config)


def index_chinese(config):
    """Material 9 has a search plugin that splits Chinese into words. Material 8 finds only the beginning of a run of
    characters, so we add each run's suffixes to the index, behind the text that a result shows."""
    if "material/search" in config["plugins"]:
        return
    path = pathlib.Path(config["site_dir"], "search/search_index.json")
    index = json.loads(path.read_text("utf-8"))
    previous = None
    for entry in index["docs"]:
        suffixes = re.findall(f"(?=([{HAN}]{{2,{PHRASE_LENGTH}}}))", f"{entry['title']} {entry['text']}")
        # A page's own entry repeats the text of its sections, and the search shows it in place of the first one.
        if suffixes and "#" in entry["location"]:
            shown = entry if "#" in previous["location"] else previous
            shown["text"] = " ".join([shown["text"].ljust(TEASER_LENGTH), *sorted(set(suffixes))])
        previous = entry
    path.write_text(json.dumps(index, ensure_ascii=False), "utf-8")
