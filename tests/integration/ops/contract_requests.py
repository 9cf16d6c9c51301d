"""Makes valid and wrong requests for a call of api/hq/ from its schemas. It shares no code with api/routes.py.

A request is {"path": {…}, "query": {…}, "body": {…}}. An argument's place is a tuple such as ("body", "rows", 0)."""

import copy
import json
import re
import urllib.parse

from hq_case import HQ

RESERVED = ("caller", "caller_regions", "now", "now_ms", "request_body")
FORMAT_LENGTHS = {"date": 10, "month": 7, "account": 26, "store": 15, "store-code": 15, "card-number": 64}
FORMAT_MAXIMA = {"int32": 2**31 - 1, "int64": 2**63 - 1}
MAX_BYTES = {"path": 127, "query": 15000, "body": 1 << 20}  # beyond these, the server answers before the validator
ABSENT = object()


def resolve(schema):
    return {**HQ.resolve(schema), **{key: value for key, value in schema.items() if key != "$ref"}}


def types_of(schema):
    return [schema["type"]] if isinstance(schema["type"], str) else schema["type"]


def maximum_of(schema):
    return schema.get("maximum", FORMAT_MAXIMA.get(schema.get("format")))


def param_of(place):
    """As HQ names an argument: rows[0].store."""
    return "".join(f"[{step}]" if isinstance(step, int) else f".{step}" for step in place[1:])[1:]


def in_url(value):
    if isinstance(value, list):
        return ",".join(map(in_url, value))
    return urllib.parse.quote(value if isinstance(value, (str, bytes)) else json.dumps(value), safe="")


def can_be_sent(place, value):
    return value is ABSENT or len(json.dumps(value) if place[0] == "body" else in_url(value)) <= MAX_BYTES[place[0]]


def fits(schema, text):
    return (schema.get("minLength", 0) <= len(text) <= schema.get("maxLength", len(text)) and
            re.search(schema.get("pattern", ""), text) is not None)


def longest_text(schema):
    """In Chinese if the schema allows that, with a character of four bytes. None if the text has a fixed form."""
    if "enum" in schema or "contentEncoding" in schema or schema.get("format") in ("date", "month", "account"):
        return None
    length = schema.get("maxLength") or FORMAT_LENGTHS[schema["format"]]
    letters = "z" if schema.get("format") in FORMAT_LENGTHS else "𠮷z9"
    texts = (c * min(length, 20000, schema.get("x-max-bytes", 4 * length) // len(c.encode())) for c in letters)
    return next((text for text in texts if fits(schema, text)), None)


class Requests:
    """Those of one call. `formats` has a value for each format of a text. `given` has arguments by their names, which
    the valid request has even if they are optional."""

    def __init__(self, op, formats, given):
        self.op, self.formats, self.given = op, formats, given
        parts = {part: {"type": "object", "properties": {}, "required": []} for part in MAX_BYTES}
        for parameter in map(resolve, op.spec.get("parameters", [])):
            if parameter["in"] in parts:
                parts[parameter["in"]]["properties"][parameter["name"]] = parameter["schema"]
                parts[parameter["in"]]["required"] += [parameter["name"]] if parameter.get("required") else []
        if op.content():
            parts["body"] = op.content()["schema"]
        elif op.method == "GET":
            del parts["body"]
        self.schemas = {}  # by place
        for part, schema in parts.items():
            self._add((part,), resolve(schema))
        self.valid = {part: self._value((part,)) for part in parts}

    def _add(self, place, schema):
        self.schemas[place] = schema
        if "x-checked-by" not in schema:
            for step, inner in ({0: schema["items"]} if "items" in schema else schema.get("properties", {})).items():
                self._add((*place, step), resolve(inner))

    def _value(self, place):
        schema = self.schemas[place]
        kind = types_of(schema)[0]
        if len(place) == 2 and place[1] in self.given:
            return copy.deepcopy(self.given[place[1]])
        if "examples" in schema or "enum" in schema:
            return copy.deepcopy((schema.get("examples") or schema["enum"])[0])
        if "x-checked-by" in schema:
            return {} if kind == "object" else []
        if kind == "object":
            names = {*schema.get("required", []), *(self.given if len(place) == 1 else [])}
            return {name: self._value((*place, name)) for name in schema.get("properties", {}) if name in names}
        if kind == "array":
            return [self._value((*place, 0)) for _ in range(schema.get("minItems") or 1)]
        if kind in ("integer", "number"):
            return min(max(schema["minimum"], 1), maximum_of(schema))
        if kind == "boolean":
            return True
        if schema.get("format") in self.formats:
            return self.formats[schema["format"]]
        for text in (schema.get("default"), "aaaa", "0", "R1", "1234".ljust(schema.get("minLength", 0), "5")):
            if text is not None and fits(schema, text):
                return text
        raise AssertionError(f"{self.op.name}: the contract needs `examples` for {param_of(place)}")

    def changed(self, changes):
        """The valid request with {place: value}, and with the optional objects and lists that contain these places."""
        request = copy.deepcopy(self.valid)
        for place, value in changes.items():
            parent = request
            for depth, step in enumerate(place[:-1], 1):
                if isinstance(parent, dict) and step not in parent:
                    parent[step] = self._value(place[:depth])
                parent = parent[step]
            if value is ABSENT:
                del parent[place[-1]]
            else:
                parent[place[-1]] = value
        return request

    def target(self, request):
        path = self.op.path.format(**{name: in_url(value) for name, value in request["path"].items()})
        query = "&".join(f"{name}={in_url(value)}" for name, value in request["query"].items())
        return f"{path}?{query}" if query else path

    def _arguments(self, *kinds):
        return [(place, schema) for place, schema in self.schemas.items()
                if len(place) > 1 and (not kinds or set(kinds) & set(types_of(schema)))]

    def _objects(self):
        return [(place, schema) for place, schema in self.schemas.items()
                if "object" in types_of(schema) and "x-checked-by" not in schema and place != ("path",)]

    # Each of the following returns or yields (place, value).

    def missing(self):
        return [((*place, name), ABSENT) for place, schema in self._objects() for name in schema.get("required", [])]

    def unknown(self):
        return [((*place, "mistyped"), "1") for place, _ in self._objects()]

    def reserved(self):
        return [((*place, name), "1") for place, _ in self._objects() if len(place) == 1
                for name in (*RESERVED, *self.op.spec.get("x-arguments", {}))]

    def overlong(self):
        for place, schema in self._arguments("string"):
            if "enum" in schema:
                yield place, max(filter(None, schema["enum"]), key=len) + "1"
            else:
                yield place, "1" * ((schema.get("maxLength") or FORMAT_LENGTHS[schema["format"]]) + 1)
            if "x-max-bytes" in schema:
                yield place, "长" * (schema["x-max-bytes"] // 3 + 1)
        for place, schema in self._arguments("array"):
            if "x-checked-by" not in schema:
                yield place, [self._value((*place, 0))] * (schema["maxItems"] + 1)

    def out_of_range(self):
        """In a body, a number beyond 64 bits is an error of the JSON parser, which names a column instead."""
        return [(place, number) for place, schema in self._arguments("integer", "number")
                for number in (schema["minimum"] - 1, maximum_of(schema) + 1)
                if place[0] != "body" or -2**63 <= number < 2**63]

    def wrongly_typed(self):
        """All of a URL is text, so there a string gets bytes that are not UTF-8."""
        for place, schema in self._arguments():
            types = types_of(schema)
            if place[0] == "body":
                yield place, 1.5 if "string" in types else "1"
            elif "string" not in types and "array" not in types:
                yield place, "x"
            elif len(place) == 2:
                yield place, b"\xff" * 30

    def blank_reasons(self):
        return [(place, text) for place, _ in self._arguments("string") if place[-1] == "reason"
                for text in (" ", "\u3000", " \u00a0\u3000\u200b")]

    def unknown_stores(self):
        return [(place, "9999") for place, schema in self._arguments("string")
                if place == ("query", "store") or schema.get("format") == "store"]

    def longest(self):
        return [(place, text) for place, schema in self._arguments("string") if (text := longest_text(schema))]

    def bounds(self):
        return [(place, number) for place, schema in self._arguments("integer", "number")
                for number in (schema["minimum"], maximum_of(schema))]

    def choices(self):
        """Each argument once, and each word of an enum. A handler may choose its statement by them."""
        return [(place, value) for place, schema in self._arguments()
                for value in schema.get("enum") or [self._value(place)]]
