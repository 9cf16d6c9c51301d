#!/usr/bin/python3 -B
"""Turn HQ's contract into a daemon's table of routes, with the schemas that its validator checks.

usage: routes.py CONTRACT.json hq|crm ROUTES.c HANDLERS.h DEPFILE
       routes.py CONTRACT.json schemas SCHEMAS.c      only HQ's schemas, without handlers: for tests of the validator

docs/internals/project/hq-api.md describes the keywords. This script fails on a keyword that the validator would not
enforce, on an argument without bounds, and on a statement's parameter that nothing supplies.
"""

import json
import pathlib
import re
import sys

TOP = pathlib.Path(__file__).resolve().parent.parent
sys.path.insert(0, str(TOP / "common"))
from sql_header import SqlError, SqlFile, c_string

RESERVED = {"caller", "caller_regions", "caller_store", "caller_staff", "now", "now_ms", "request_body"}
FOLDERS = {"hq": "hq/api", "crm": "crm/io/api"}
READERS = {"reader", "quick_reader", "replica"}  # the connections of HQ that hide other regions
STAFF_RIGHTS = set(json.loads((TOP / "api/words.json").read_text("utf-8"))["staff_right"])
MAX_PROPERTIES = 40  # BODY_SCOPE_MAX_FIELDS

CALL_KEYWORDS = {
    "operationId", "tags", "summary", "description", "security", "parameters", "requestBody", "responses", "x-title",
    "x-rights", "x-flags", "x-handler", "x-statement", "x-crm-handler", "x-crm-statement", "x-connection", "x-answer",
    "x-arguments", "x-counter",
}
PARAMETER_KEYWORDS = {"name", "in", "description", "required", "schema", "explode"}
SCHEMA_KEYWORDS = {"type", "description", "default", "examples"}
TYPE_KEYWORDS = {
    "null": set(),
    "boolean": set(),
    "integer": {"minimum", "maximum", "format"},
    "number": {"minimum", "maximum"},
    "string": {"minLength", "maxLength", "x-max-bytes", "x-multiline", "enum", "pattern", "x-hint", "format",
               "contentEncoding"},
    "array": {"items", "minItems", "maxItems"},
    "object": {"properties", "required", "additionalProperties"},
}

# What a call with x-counter may have. A stolen host can make it, so it must move no value and return no phone number.
COUNTER_FLAGS = {"regional", "reads", "logged", "costly", "summed"}
COUNTER_RIGHTS = {"stores", "propose"}  # of users who make the same call
COUNTER_BARRED_FORMATS = {"account", "card-number", "password"}
COUNTER_BARRED_NAMES = re.compile(r"(^|_)(phones?|mobile|accounts?|cards?|pin|password)($|_)")

PRINTABLE = ("只能是英文字母、数字和符号，不能有空格", "must be printable ASCII without spaces")
STORE_CODE = ("STORE_CODE", 15, ("须为门店编号，如 0101", "must be a store's code, such as 0101"))
FORMATS = {  # of strings: (the validator's constant, the most characters, what the user is told)
    "date": ("DATE", 10, ("须为日期，如 2027-01-31", "must be a date such as 2027-01-31")),
    "month": ("MONTH", 7, ("须为月份，如 2026-12", "must be a month such as 2026-12")),
    "account": ("ACCOUNT", 26, ("须为 26 位的账户编号", "must be an account's id of 26 characters")),
    "store-code": STORE_CODE,
    "store": STORE_CODE,
    "card-number": ("CARD_NUMBER", 64, PRINTABLE),
    "not-blank": ("NOT_BLANK", None, ("必须填写，不能只有空格", "must not be empty or only spaces")),
    "password": ("PLAIN", None, None),
    None: ("PLAIN", None, None),
}
HINTS = {  # of the usual patterns, which repeat one class of characters
    "[!-~]": PRINTABLE,
    "[0-9]": ("只能是数字", "must be digits"),
    "[A-Za-z0-9_.-]": ("只能是英文字母、数字、“_”、“.”或“-”", "must be letters, digits, '_', '.' or '-'"),
}
INTEGER_FORMATS = {"int32": 2**31 - 1, "int64": 2**63 - 1}


class ContractError(Exception):
    """A mistake in the contract. The message begins with the call."""


def require(condition, where, problem):
    if not condition:
        raise ContractError(f"{where}: {problem}")


def check_keywords(thing, known, where):
    require(set(thing) <= known, where, f"unknown keyword {', '.join(sorted(set(thing) - known))}")


def initializer(fields):
    return "{ " + ", ".join(f".{name} = {value}" for name, value in fields.items() if value) + " }"


def c_json(value):
    return c_string(json.dumps(value, ensure_ascii=False))


class Table:
    """The C definitions of one daemon's routes."""

    def __init__(self, contract, daemon, statements):
        self.contract, self.daemon, self.statements = contract, daemon, statements
        self.definitions, self.handlers = {}, set()

    def define(self, declaration, value):
        """The name of a static object, for which the declaration has `{}`. Equal objects are defined once."""
        return self.definitions.setdefault((declaration, value), f"part{len(self.definitions)}")

    def names(self, names):
        return self.define("const char *const {}[]", "{ " + "".join(f"{c_string(n)}, " for n in names) + "NULL }")

    def resolve(self, thing):
        if "$ref" not in thing:
            return thing
        _, _, kind, name = thing["$ref"].split("/")
        return self.resolve(self.contract["components"][kind][name]) | {k: v for k, v in thing.items() if k != "$ref"}

    def schema(self, schema, where):
        s = self.resolve(schema)
        types = s["type"] if isinstance(s.get("type"), list) else [s.get("type")]
        require(types and set(types) <= set(TYPE_KEYWORDS), where, f"the type {s.get('type')} is not supported")
        fields = {"types": " | ".join(f"SCHEMA_{t.upper()}" for t in types)}
        if "x-checked-by" in s:
            require("string" not in types, where, "x-checked-by is for objects and lists")
            fields["is_opaque"] = "true"
        else:
            check_keywords(s, SCHEMA_KEYWORDS.union(*(TYPE_KEYWORDS[t] for t in types)), where)
            for name in types:
                if TYPE_KEYWORDS[name]:
                    fields |= getattr(self, f"{name}_fields")(s, where)
        return "&" + self.define("const struct schema {}", initializer(fields))

    def integer_fields(self, s, where):
        maximum = s.get("maximum", INTEGER_FORMATS.get(s.get("format")))
        require("minimum" in s and maximum is not None, where, "an integer needs a minimum, and a maximum or a format")
        return {"minimum": s["minimum"], "maximum": maximum}

    def number_fields(self, s, where):
        bounds = {name: s.get(name) for name in ("minimum", "maximum")}
        require(all(isinstance(n, int) for n in bounds.values()), where, "a number needs a whole minimum and maximum")
        return bounds

    def string_fields(self, s, where):
        if "enum" in s:
            return {"words": self.names(word for word in s["enum"] if word is not None)}
        require(s.get("format") in FORMATS, where, f"unknown format {s.get('format')}")
        constant, longest, hint = FORMATS[s.get("format")]
        fields = {"format": f"SCHEMA_{constant}", "min_length": s.get("minLength", 1 if longest else 0),
                  "max_length": s.get("maxLength", longest), "max_bytes": s.get("x-max-bytes"),
                  "is_multiline": s.get("x-multiline") and "true"}
        require(fields["max_length"], where, "a string needs maxLength, enum or a format of a fixed length")
        if "pattern" in s:
            require(re.fullmatch(r"\^[ -\[\]-~]*\$", s["pattern"]) and "(?" not in s["pattern"], where,
                    "a pattern is ASCII between ^ and $, without a backslash or (?, so that POSIX reads it alike")
            fields["pattern"] = "&" + self.define("struct schema_pattern {}", f"{{ .text = {c_string(s['pattern'])} }}")
            hint = s.get("x-hint", hint or HINTS.get(s["pattern"][1:-2]))
            require(hint, where, "this pattern needs x-hint")
        if hint:
            fields["hint_zh"], fields["hint_en"] = map(c_string, s.get("x-hint", hint))
        return fields

    def array_fields(self, s, where):
        require("items" in s and "maxItems" in s, where, "a list needs items and maxItems")
        return {"min_items": s.get("minItems"), "max_items": s["maxItems"],
                "items": self.schema(s["items"], f"{where}[]")}

    def object_fields(self, s, where):
        properties, required = s.get("properties", {}), s.get("required", [])
        require(s.get("additionalProperties") is False, where, "an object needs additionalProperties: false")
        require(set(required) <= set(properties), where, "a required property is not described")
        require(len(properties) <= MAX_PROPERTIES, where, "too many properties")
        rows = [initializer({"name": c_string(name), "schema": self.schema(p, f"{where}.{name}"),
                             "is_required": name in required and "true",
                             "fallback": "default" in p and c_json(p["default"])})
                for name, p in zip(properties, map(self.resolve, properties.values()))]
        return {"properties": self.define("const struct schema_property {}[]", f"{{ {', '.join(rows + ['{ 0 }'])} }}")}

    def parts(self, path, call, where):
        """The schemas of a call's path, query and body. Each is an object."""
        parts = {part: {"type": "object", "properties": {}, "required": [], "additionalProperties": False}
                 for part in ("path", "query", "body")}
        for p in map(self.resolve, call.get("parameters", [])):
            check_keywords(p, PARAMETER_KEYWORDS, where)
            if p["in"] != "header":  # the gate checks Idempotency-Key, which is the only one
                parts[p["in"]]["properties"][p["name"]] = p["schema"]
                parts[p["in"]]["required"] += [p["name"]] if p.get("required") else []
        require(list(parts["path"]["properties"]) == re.findall(r"\{(\w+)\}", path), where,
                "the path's parameters must be listed, in their order")
        if "requestBody" in call:
            parts["body"] = self.resolve(call["requestBody"]["content"]["application/json"]["schema"])
            require(parts["body"].get("type") == "object" and "x-checked-by" not in parts["body"], where,
                    "a body is an object whose members are listed")
        return parts

    def action(self, method, call, supplied, where):
        """The fields that say what a route runs: a handler, or a statement."""
        prefix = "x-crm-" if self.daemon == "crm" else "x-"
        handler, name = call.get(prefix + "handler"), call.get(prefix + "statement")
        require(not (handler and name), where, "it has both a handler and a statement")
        if not name:
            require(handler or is_of_crm(call), where, "it needs x-handler or x-statement")
            self.handlers.add(handler or "call_forward_to_crm")
            return {"handler": handler or "call_forward_to_crm"}
        found = [s for s in self.statements if s.name == name]
        require(len(found) == 1, where, f"{FOLDERS[self.daemon]} has {len(found)} statements named {name}")
        missing = sorted(set(found[0].parameters) - set(supplied))
        require(not missing, where, f"nothing supplies {', '.join(missing)} to the statement {name}")
        connection, answer = call.get("x-connection", "reader"), call.get("x-answer", "row")
        require(self.daemon == "crm" or method != "get" or connection in READERS, where,
                "a GET must read on a connection that hides other regions")
        require(answer == "row" or (answer == "page" and "limit" in supplied), where,
                "x-answer is row, or page with the parameter limit")
        # Only HQ's readers hide the other stores by themselves.
        require("x-counter" not in call or (self.daemon == "hq" and connection in READERS)
                or {"caller_store", "caller_regions"} & set(found[0].parameters), where,
                f"with x-counter, the statement {name} must use caller_store or caller_regions")
        return {"handler": f"call_run_for_{answer}", "connection": f"via_{connection}",
                "statement": f"{{ {c_string(found[0].text)}, {self.names(found[0].parameters)} }}"}

    def schemas_in(self, schema, name=""):
        """(name, schema) of a schema and of all that it contains."""
        s = self.resolve(schema)
        yield name, s
        for member, inner in s.get("properties", {}).items():
            yield from self.schemas_in(inner, member)
        for keyword in ("items", "additionalProperties", "allOf", "anyOf", "oneOf"):
            for inner in s[keyword] if isinstance(s.get(keyword), list) else [s.get(keyword)]:
                if isinstance(inner, dict):
                    yield from self.schemas_in(inner, name)

    def check_counter(self, method, call, parts, where):
        """Refuse x-counter on a call whose description shows that a stolen host must not make it."""
        where, flags = f"{where} x-counter", set(call.get("x-flags", []))
        require(call["x-counter"] in {"any", *STAFF_RIGHTS}, where, "it must be an employee's right, or any")
        require("regional" in flags, where, "it needs the flag regional")
        barred = sorted(flags - COUNTER_FLAGS | set(call["x-rights"]) - COUNTER_RIGHTS)
        require(not barred, where, f"it excludes the flag or right {', '.join(barred)}")
        require("202" not in call["responses"], where, "it excludes dual approval")
        headers = [p["name"] for p in map(self.resolve, call.get("parameters", [])) if p["in"] == "header"]
        require(not is_write(method, call) or "Idempotency-Key" in headers, where, "a write needs Idempotency-Key")
        content = self.resolve(call["responses"][min(call["responses"])]).get("content", {})
        require(list(content) == ["application/json"], where, "the answer must be JSON")
        for part in (*parts.values(), content["application/json"]["schema"]):
            for name, s in self.schemas_in(part):
                require(is_described(s), where, f"the type and members of {name or 'the answer'} must be described")
                require(s.get("format") not in COUNTER_BARRED_FORMATS and not COUNTER_BARRED_NAMES.search(name),
                        where, f"{name} may be an account, a card, a secret or a phone number")

    def route(self, method, path, call):
        where = f"{method.upper()} {path}"
        check_keywords(call, CALL_KEYWORDS, where)
        require("x-rights" in call, where, "it has no x-rights")
        flags = call.get("x-flags", [])
        fields = {"method": c_string(method.upper()), "pattern": c_string(re.sub(r"\{\w+\}", "{}", path))}
        if self.daemon == "hq":
            fields["rights"] = " | ".join(f"RIGHT_{right.upper()}" for right in call["x-rights"])
            fields["flags"] = " | ".join(f"ROUTE_{flag.upper()}" for flag in flags)
            fields["counter_right"] = "x-counter" in call and c_string(call["x-counter"])
        parts = self.parts(path, call, where)
        if "x-counter" in call:
            self.check_counter(method, call, parts, where)
        arguments = [(name, self.resolve(s)) for p in parts.values() for name, s in p.get("properties", {}).items()]
        supplied = [name for name, _ in arguments] + [*call.get("x-arguments", {}), *RESERVED]
        twice = sorted({name for name in supplied if supplied.count(name) > 1})
        require(not twice, where, f"{', '.join(twice)} is reserved, or is given twice")
        stores = [name for name, s in arguments if s.get("format") == "store"]
        require(len(stores) <= 1, where, "only one argument can have the format store")
        fields |= {part: self.schema(s, f"{where} {part}") for part, s in parts.items()}
        fields |= {"is_upload": "upload" in flags and "true", "store": stores and c_string(stores[0]),
                   "constants": "x-arguments" in call and c_json(call["x-arguments"]),
                   "status": min(call["responses"])}
        if self.daemon in FOLDERS:
            fields |= self.action(method, call, supplied, where)
        return initializer(fields)

    def source(self):
        """The text of ROUTES.c. Raises ContractError, with a line for each call that has a mistake."""
        paths = self.contract["paths"] | (self.contract["x-crm-paths"] if self.daemon == "crm" else {})
        routes, errors = [], []
        # The daemon takes the first route that matches, and a literal path wins over one with a parameter.
        for path in sorted(paths, key=lambda path: path.count("{")):
            for method, call in paths[path].items():
                try:
                    if self.daemon != "crm" or is_of_crm(call):
                        routes.append(f"\t{self.route(method, path, call)},")
                except ContractError as error:
                    errors.append(str(error))
        if errors:
            raise ContractError("\n".join(errors))
        header = f"{FOLDERS[self.daemon]}/routes.h" if self.daemon in FOLDERS else "common/io/call/call.h"
        return "\n".join([
            f'#include "{header}"', '#pragma GCC diagnostic ignored "-Woverlength-strings"',
            *(f"static {kind.format(name)} = {value};" for (kind, value), name in self.definitions.items()),
            "const struct route api_routes[] = {", *routes, "\t{ 0 },", "};", ""])

    def header(self):
        """The text of HANDLERS.h. Call source() first."""
        return "#pragma once\n" + "".join(f"call_handler {name};\n" for name in sorted(self.handlers))


def is_described(schema):
    """False if the schema admits values about whose contents it says nothing."""
    types = schema.get("type", [])
    if "object" in types:
        others = schema.get("additionalProperties")
        return others is not True and ("properties" in schema or others is not None)
    if "array" in types:
        return "items" in schema
    return bool(types or set(schema) & {"enum", "const", "allOf", "anyOf", "oneOf"})


def is_write(method, call):
    """As route_changes() in HQ's gate."""
    return method != "get" and "reads" not in call.get("x-flags", [])


def is_of_crm(call):
    return "x-crm-handler" in call or "x-crm-statement" in call


def write(path, text):
    """An unchanged file keeps its time, so that nothing that includes it is compiled again."""
    path, text = pathlib.Path(path), f"/* Generated from api/hq/ by api/routes.py. */\n{text}"
    if not path.exists() or path.read_text("utf-8") != text:
        path.write_text(text, "utf-8")


def main(contract_path, daemon, source, header=None, depfile=None):
    tree = [TOP / FOLDERS[daemon], *sorted((TOP / FOLDERS[daemon]).rglob("*"))] if daemon in FOLDERS else []
    files = [SqlFile(str(path)) for path in tree if path.suffix == ".sql"]
    contract = json.loads(pathlib.Path(contract_path).read_text("utf-8"))
    table = Table(contract, daemon, [statement for file in files for statement in file.statements])
    write(source, table.source())
    if header:
        write(header, table.header())
        # With the folders among the inputs, the build notices a new .sql file.
        inputs = [str(path) for path in tree if path.is_dir()] + [path for file in files for path in file.paths]
        with open(depfile, "w", encoding="utf-8") as file:
            print(f"{source}:", *(path.replace(" ", "\\ ") for path in inputs), file=file)


if __name__ == "__main__":
    if len(sys.argv) not in (4, 6):
        sys.exit(__doc__)
    try:
        main(*sys.argv[1:])
    except (ContractError, SqlError) as mistake:
        sys.exit(str(mistake))
