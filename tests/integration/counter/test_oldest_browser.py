"""The counter's scripts and styles use only what the oldest browser that it accepts has, by MDN's data.

esbuild takes care of the syntax of scripts. These tests look up names. A method counts as known if any object had one
of that name, because JavaScript has no types to ask."""

import functools
import json
import pathlib
import re
import unittest

import pytest

import npm
from counter_page_case import TEA, PageCase
from harness import BUILD, TOP

OLDEST = int(re.search(r"OLDEST_CHROME = (\d+)", pathlib.Path(TOP, "console/bundle.py").read_text("utf-8"))[1])
POLYFILLED = 109  # up to this version, start.js loads core-js for the language's own objects
ADDED = {"AbortSignal.timeout", "reportError"}  # by start.js
HARMLESS = {"scrollbar-width"}  # a browser without it shows its usual scroll bars
NEVER = 10 ** 6


@functools.cache
def mdn():
    return json.loads(pathlib.Path(npm.packages(), "node_modules/@mdn/browser-compat-data/data.json").read_bytes())


def since(feature):
    """The first version of Chrome that has it under its own name."""
    support = feature["__compat"]["support"]["chrome"]
    added = [str(one["version_added"]).lstrip("≤") for one in (support if isinstance(support, list) else [support])
             if not one.keys() & {"flags", "prefix", "alternative_name"}]
    return min((int(version) for version in added if version.isdigit()), default=NEVER)


def first_versions(pairs):
    found = {}
    for name, version in pairs:
        found[name] = min(version, found.get(name, NEVER))
    return found


def features(tree):
    """(name, feature) at all depths."""
    for name, feature in tree.items():
        if name != "__compat":
            if "__compat" in feature:
                yield name, feature
            yield from features(feature)


def script_names():
    """`Name`, `Name.member` and `.member`, each with its first version."""
    for tree, is_core_js in (mdn()["api"], False), (mdn()["javascript"]["builtins"], True):
        def version(feature, is_core_js=is_core_js):
            return 0 if is_core_js and since(feature) <= POLYFILLED else since(feature)
        for name, owner in tree.items():
            yield name, version(owner)
            for member, feature in owner.items():
                if member != "__compat" and "__compat" in feature:
                    member = member.removesuffix("_static")
                    yield f"{name}.{member}", version(feature)
                    yield f".{member}", version(feature)
                    if name == "Window":
                        yield member, version(feature)


def newer_in_script(text):
    versions = first_versions(script_names())
    text = re.sub(r"(?s)/\*.*?\*/|(?<!:)//[^\n]*|'[^'\n]*'", "", text)
    own = set(re.findall(r"(?:function|const|let) (\w+)", text) + re.findall(r"\.(\w+) = ", text) +
              re.findall(r"(?m)(?:^|[{,])\s*(\w+)(?=[:,(]| })", text))
    used = re.findall(r"\b[A-Z]\w+\.\w+|(?<=new )\w+|(?<![\w.])\w+(?=\()", text)
    used += re.findall(r"(?<!\.)\.(?:\w+(?=\()|[a-z]+[A-Z]\w+)", re.sub(r"\b[A-Z]\w+\.(\w+)", "x.x", text))
    return sorted({name for name in used if versions.get(name, 0) > OLDEST and name.lstrip(".") not in own} - ADDED)


def newer_in_styles(text):
    css, text = mdn()["css"], re.sub(r"(?s)/\*.*?\*/", "", text)
    types = first_versions((name, since(feature)) for name, feature in features(css["types"]))
    types |= {unit: types["viewport_percentage_units_dynamic"] for unit in ("dvh", "dvw", "svh", "svw", "lvh", "lvw")}
    types |= {unit: types["container_query_length_units"] for unit in ("cqw", "cqh", "cqi", "cqb")}
    used = []
    for head in re.findall(r"([^{};]+)\{", text):
        for tree, pattern in ("at-rules", r"@([\w-]+)"), ("selectors", r":([\w-]+)"):
            used += [(name, since(css[tree][name])) for name in re.findall(pattern, head) if name in css[tree]]
        if re.search(r":not\([^)]*,", head):
            used.append((":not(a, b)", since(css["selectors"]["not"]["selector_list"])))
    if re.search(r";[^{}]*\{", text):
        used.append(("nesting", since(css["selectors"]["nesting"])))
    for name, value in re.findall(r"(?<![\w-])([a-z][\w-]*):([^;{}]+);", text):
        if name not in HARMLESS:
            feature = css["properties"][name]
            used.append((name, since(feature)))
            used += [(f"{name}: {word}", since(feature[word])) for word in value.split() if word in feature]
            used += [(one, types.get(one, 0)) for one in re.findall(r"[a-z][\w-]*(?=\()|(?<=\d)[a-z]+\b", value)]
    return sorted({name for name, version in used if version > OLDEST})


@pytest.mark.slow
class Names(unittest.TestCase):
    def sources(self, ending):
        """The texts of the files in the counter's bundles."""
        maps = [json.loads(path.read_bytes()) for path in pathlib.Path(BUILD, "counter/assets").glob(f"*{ending}.map")]
        self.assertTrue(maps)
        return "\n".join({text for one in maps for text in one["sourcesContent"]})

    def test_the_scripts_call_nothing_newer(self):
        sample = "\nx = structuredClone(a.toSorted()); URL.canParse(a); e.showPopover(); new CompressionStream(a.at(0))"

        self.assertEqual(newer_in_script(self.sources(".js") + sample),
                         [".showPopover", ".toSorted", "URL.canParse", "structuredClone"])

    def test_the_styles_use_nothing_newer(self):
        sample = """a:has(b) { aspect-ratio: 1; top: 1dvh; color: color-mix(in srgb, red, red); overflow: clip; }
            @layer a { b:not(c, d) { inset: 0; e { gap: 0; } } }"""

        self.assertEqual(newer_in_styles(self.sources(".css")), [])
        self.assertEqual(newer_in_styles(sample), [":not(a, b)", "aspect-ratio", "color-mix", "dvh", "has", "layer",
                                                   "nesting", "overflow: clip"])


@pytest.mark.extended
class Polyfills(PageCase):
    def test_a_browser_without_the_newer_functions_gets_them_and_sells(self):
        self.page.cdp("Page.addScriptToEvaluateOnNewDocument", source="""
            for (const name of ['at', 'findLast', 'toSorted']) delete Array.prototype[name]
            delete String.prototype.at; delete Object.hasOwn; delete AbortSignal.timeout; delete window.reportError""")
        self.page.reload()

        self.to_payment(self.member(), TEA)
        self.page.press("Enter")

        self.page.see("20.00", ".paid")
        self.assertTrue(self.page.js("return '__core-js_shared__' in window"))
