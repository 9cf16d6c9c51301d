#!/usr/bin/python3 -B
"""Bundle the pages of the console or the counter with esbuild. docs/internals/project/bundles.md has the design.

usage: bundle.py ESBUILD WORDS.js DEPFILE FOLDER PAGE.html...

Each page is written to FOLDER. Each script and style sheet that it names by a relative path becomes one file in
FOLDER/assets, with a hash in its name, a source map, and compressed copies of both. The result depends only on the
sources and on esbuild's version.
"""

import base64
import gzip
import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

TOP = pathlib.Path(__file__).resolve().parent.parent
# esbuild writes only syntax that this version knows, and the counter refuses an older browser.
OLDEST_CHROME = 87
CONSOLE_CHROME = 109  # the console needs top-level await
OWN_FILE = re.compile(r'(<(?:script|link) [^>]*(?:src|href)=")([^"/][^"]*)(">)')


def write(path, content):
    """A running daemon reads the whole file, or the previous one."""
    new = path.with_name(f".{path.name}")
    new.write_bytes(content)
    new.replace(path)


class Site:
    """The pages of one folder, with their assets."""

    def __init__(self, esbuild, words):
        self.esbuild, self.words = esbuild, words
        self.assets = {}  # the content of each name
        self.sources = set()

    def compile(self, entry, is_classic):
        """Returns the code, its source map, and the libraries that it imports at once."""
        chrome = CONSOLE_CHROME if entry.is_relative_to(TOP / "console") else OLDEST_CHROME
        form, target = ("iife", "es5") if is_classic else ("esm", f"chrome{chrome}")
        with tempfile.TemporaryDirectory() as scratch:
            out, facts = pathlib.Path(scratch, entry.name).resolve(), pathlib.Path(scratch, "facts.json")
            if subprocess.call([self.esbuild, entry, "--bundle", "--minify", "--charset=utf8",
                                f"--format={form}", f"--target={target}",
                                "--sourcemap=external", "--external:/vendor/*", f"--alias:words={self.words}",
                                "--loader:.svg=dataurl", f"--define:OLDEST_CHROME={OLDEST_CHROME}",
                                "--log-level=warning", f"--outfile={out}", f"--metafile={facts}"], cwd=TOP) != 0:
                sys.exit(1)
            code, source_map = out.read_bytes(), json.loads(pathlib.Path(f"{out}.map").read_bytes())
            facts = json.loads(facts.read_bytes())
        self.sources |= {(TOP / path).resolve() for path in facts["inputs"]}
        source_map["sources"] = [self.source_name((out.parent / path).resolve()) for path in source_map["sources"]]
        libraries = {one["path"] for output in facts["outputs"].values() for one in output["imports"]
                     if one["kind"] == "import-statement"}
        return code, json.dumps(source_map, ensure_ascii=False).encode(), sorted(libraries)

    def source_name(self, path):
        """The place of the build folder must not change the result."""
        return f"/{path.name if path == self.words else path.relative_to(TOP)}"

    def add_asset(self, entry, is_classic):
        """Returns its address, and the libraries that it imports at once."""
        code, source_map, libraries = self.compile(entry, is_classic)
        name = f"{entry.stem}-{hashlib.sha256(code + source_map).hexdigest()[:16]}{entry.suffix}"
        link = f"/*# sourceMappingURL={name}.map */" if entry.suffix == ".css" else f"//# sourceMappingURL={name}.map"
        self.assets |= {name: code + f"{link}\n".encode(), f"{name}.map": source_map}
        return f"/assets/{name}", libraries

    def page(self, path):
        """Returns its text, which names the assets."""
        libraries = []

        def replace(tag):
            source = path.parent / tag[2]
            if source.suffix == ".svg":
                self.sources.add(source)
                return f"{tag[1]}data:image/svg+xml;base64,{base64.b64encode(source.read_bytes()).decode()}{tag[3]}"
            address, imported = self.add_asset(source, is_classic=source.suffix == ".js" and "module" not in tag[1])
            libraries.extend(imported)
            return tag[1] + address + tag[3]

        text = OWN_FILE.sub(replace, path.read_text("utf-8")).replace("@OLDEST_CHROME@", str(OLDEST_CHROME))
        # Otherwise the browser would ask for these only when it has the whole bundle.
        hints = "".join(f'<link rel="modulepreload" href="{library}">\n' for library in libraries)
        return text.replace("</head>", f"{hints}</head>")


def main(esbuild, words, depfile, folder, *paths):
    site = Site(esbuild, pathlib.Path(words).resolve())
    pages = {path.name: site.page(path.resolve()) for path in map(pathlib.Path, paths)}
    files = site.assets | {f"{name}.gz": gzip.compress(content, mtime=0) for name, content in site.assets.items()}

    # In this order, a daemon that serves the folder never has a page without its assets.
    assets = pathlib.Path(folder, "assets")
    assets.mkdir(exist_ok=True)
    for name, content in files.items():
        write(assets / name, content)
    for name, text in pages.items():
        write(assets.parent / name, text.encode())
    for name in set(os.listdir(assets)) - set(files):
        (assets / name).unlink()

    first_page = assets.parent / next(iter(pages))
    target, *sources = (str(path).replace(" ", "\\ ") for path in (first_page, *sorted(site.sources)))
    pathlib.Path(depfile).write_text(f"{target}: {' '.join(sources)}\n", "utf-8")


if __name__ == "__main__":
    if len(sys.argv) < 6:
        sys.exit(__doc__)
    main(*sys.argv[1:])
