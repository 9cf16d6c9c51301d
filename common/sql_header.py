#!/usr/bin/python3
"""Turn a file of SQL statements into a C header. The build runs this for each NAME.sql beside C code.

usage: sql_header.py NAME.sql NAME.sql.h DEPFILE

These lines structure the file:

  -- name: list_days(cursor, limit)   Begins a statement, which C knows as `list_days_sql`. In its text, `@cursor`
                                      becomes $1 and `@limit` $2. Each parameter must be used. `list_days_parameters`
                                      has their names, by which a call of the API binds them.
  -- columns: store, day              Optional, below `-- name:`. Declares the columns of the result in their order, as
                                      the enum constants LIST_DAYS_STORE and LIST_DAYS_DAY.
  -- fragment: DAY_FIELDS             Begins a piece of SQL that later statements and fragments include as {DAY_FIELDS}.
  -- include: hq/io/db/fragments.sql  Makes that file's fragments known. The path begins at the top-level folder.

A long list of names continues on the following comment lines, after a comma. The header's text has no comments, no
final semicolon, and one space for each run of white space. Quoted text stays as it is.

A few statements need more:

  -- name: obstacle(subject, _, kind)   `_` stands for a parameter that the caller passes and the text does not use.
  -- name: postings(store %d, rows %s)  Makes the constant a format for printf(), for where PostgreSQL takes no
                                        parameter: `@store` becomes %d. The text uses these once each, in this order.
  -- fragment: DIGEST(table)            Has arguments: {DIGEST(card)} puts `card` in place of {table}. An argument is a
                                        word, the name of a fragment, or `-` for nothing.

If a fragment is just a number or a quoted word, C knows it as NAME_IN_SQL, so that a static assertion can compare it.
"""

import os
import re
import sys
from typing import NamedTuple

TOP = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
DIRECTIVE = re.compile(r"^-- (name|columns|fragment|include): *((?:.*,\n--)*.*)\n?", re.MULTILINE)
QUOTED = r"""'[^']*'|"[^"]*"|\$\$.*?\$\$"""


class Statement(NamedTuple):
    name: str
    parameters: list
    columns: list  # empty if the file does not declare them
    text: str
    formats: tuple = ()  # the printf() conversions in the text


class Fragment(NamedTuple):
    arguments: list
    text: str


class SqlError(Exception):
    """A mistake in a file. The message begins with the file's path and line."""


def replace_unquoted(pattern, replace, text):
    """Like re.sub() with a function, but leaves quoted text alone."""
    return re.sub(f"(?P<quoted>{QUOTED})|{pattern}", lambda m: m["quoted"] or replace(m), text, flags=re.DOTALL)


def split_call(text):
    """("f", ["a", "b"]) for "f(a, b)", which may continue on comment lines. The list is optional. Raises ValueError."""
    match = re.fullmatch(r"(\w+) *(?:\((.*)\))?", text.replace("\n--", " "))
    if not match:
        raise ValueError(f"expected NAME or NAME(a, b, ...), not {text!r}")
    return match[1], [item.strip() for item in match[2].split(",")] if match[2] else []


def compact(text, fragments):
    """The text on one line, without comments, and with its fragments included. Raises ValueError."""
    def argument(word):
        return "" if word == "-" else fragments[word].text if word in fragments else word

    def fragment(match):
        name, words = split_call(match["call"])
        if name not in fragments:
            raise ValueError(f"no fragment {name} is defined above")
        if len(words) != len(fragments[name].arguments):
            raise ValueError(f"the fragment {name} takes {len(fragments[name].arguments)} arguments")
        given = dict(zip(fragments[name].arguments, map(argument, words)))
        return replace_unquoted(r"\{(?P<name>\w+)\}", lambda m: given.get(m["name"], m[0]), fragments[name].text)

    text = replace_unquoted(r"(?:\s|--[^\n]*)+", lambda _: " ", text).strip().removesuffix(";")
    return replace_unquoted(r"\{(?P<call>\w+(?:\([^()]*\))?)\}", fragment, text)


def number_parameters(text, parameters, formats):
    """The text with $1, $2, ... in place of the parameters' names, and with the conversions that `formats` has for
    other names. Raises ValueError."""
    used = []

    def number(match):
        name = match[0].removeprefix("@")
        if name not in parameters and name not in formats:
            raise ValueError(f"{match[0]} is not a named parameter of this statement")
        used.append(name)
        return formats.get(name) or f"${parameters.index(name) + 1}"

    text = replace_unquoted(r"@\w+|\$\d+", number, text.replace("%", "%%") if formats else text)
    named = [name for name in parameters if name != "_"]
    wrong = sorted({name for name in named if name not in used or named.count(name) > 1})
    if wrong:
        raise ValueError(f"a parameter is unused or declared twice: {', '.join(wrong)}")
    if [name for name in used if name in formats] != list(formats):
        raise ValueError(f"printf() needs these once each, in this order: {', '.join(formats)}")
    return text


class SqlFile:
    """The statements and fragments of a file. `paths` lists the file and all that it includes."""

    def __init__(self, path):
        self.statements, self.fragments, self.paths = [], {}, [path]
        with open(path, encoding="utf-8") as file:
            source = file.read()
        heads = [m for m in DIRECTIVE.finditer(source) if m[1] != "columns"]
        for head, end in zip(heads, [m.start() for m in heads[1:]] + [len(source)]):
            try:
                self._add(head[1], head[2].strip(), source[head.end():end])
            except (ValueError, OSError) as error:
                line = source.count("\n", 0, head.start()) + 1
                raise SqlError(f"{path}:{line}: {error}") from None

    def _add(self, directive, argument, body):
        if directive == "include":
            if compact(body, self.fragments):
                raise ValueError("SQL follows without `-- name:` or `-- fragment:`")
            included = SqlFile(os.path.join(TOP, argument))
            self.fragments.update(included.fragments)
            self.paths += included.paths
            return
        name, items = split_call(argument)
        # A fragment's arguments stay in its text until it is included.
        own = {item: Fragment([], f"{{{item}}}") for item in items if directive == "fragment"}
        text = compact(body, self.fragments | own)
        if not text:
            raise ValueError(f"{name} has no text")
        if directive == "fragment":
            if name in self.fragments:
                raise ValueError(f"the fragment {name} is defined twice")
            self.fragments[name] = Fragment(items, text)
        else:
            parameters = [item for item in items if " " not in item]
            formats = dict(item.split(maxsplit=1) for item in items if " " in item)
            columns = [column for m in DIRECTIVE.finditer(body) for column in re.findall(r"\w+", m[2])]
            text = number_parameters(text, parameters, formats)
            self.statements.append(Statement(name, parameters, columns, text, tuple(formats.values())))


def c_string(text):
    return '"' + re.sub(r'["\\]|(?<=\?)\?', r"\\\g<0>", text).replace("\n", r"\n") + '"'


def header(sql):
    # As a system header, the file may have strings that are longer than the 4,095 bytes which ISO C guarantees.
    lines = ["/* Generated by common/sql_header.py. */", "#pragma once", "#pragma GCC system_header"]
    for name, fragment in sql.fragments.items():
        if re.fullmatch(r"\d+|'\w+'", fragment.text):
            lines.append(f"#define {name}_IN_SQL " + fragment.text.replace("'", '"'))
    for statement in sql.statements:
        lines += ["", f"static const char {statement.name}_sql[] = {c_string(statement.text)};"]
        names = "".join(f'"{name}", ' for name in statement.parameters)
        lines.append(f"static const char *const {statement.name}_parameters[] = {{ {names}0 }};")
        if statement.columns:
            constants = ", ".join(f"{statement.name}_{column}".upper() for column in statement.columns)
            lines.append(f"enum {{ {constants} }};")
    return "\n".join(lines) + "\n"


def main():
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    source, target, depfile = sys.argv[1:]
    try:
        sql = SqlFile(source)
    except SqlError as error:
        sys.exit(str(error))
    with open(target, "w", encoding="utf-8") as file:
        file.write(header(sql))
    with open(depfile, "w", encoding="utf-8") as file:
        print(f"{target}:", *(path.replace(" ", "\\ ") for path in sql.paths), file=file)


if __name__ == "__main__":
    main()
