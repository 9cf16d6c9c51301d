"""Shows that api/routes.py makes a route of the recipe's example, and that the build refuses a contract with a
mistake."""

import json
import pathlib
import re
import sys
import tempfile
import unittest

from harness import BUILD, TOP

sys.path.insert(0, f"{TOP}/api")
import contracts  # noqa: E402
import routes  # noqa: E402

RECIPE = pathlib.Path(TOP, "docs/internals/project/hq-api.md").read_text("utf-8").partition("## Adding a call")[2]
EXAMPLE = dict(re.findall(r"```(\w+)\n(.*?)```", RECIPE, re.DOTALL))
CALL = contracts.merge({"example": EXAMPLE["yaml"]}) | {"responses": {"200": {}}}


def with_filter(name, **schema):
    return CALL | {"parameters": [*CALL["parameters"], {"name": name, "in": "query", "schema": schema}]}


class Merge(unittest.TestCase):
    def test_files_add_to_paths_and_components(self):
        merged = contracts.merge({"a/b.yaml": "paths: {/b: 2}\ncomponents: {schemas: {B: 2}}",
                                  "a/base.yaml": "openapi: 3.1.0\npaths: {/a: 1}\ncomponents: {schemas: {A: 1}}"})

        self.assertEqual(json.dumps(merged), json.dumps(
            {"openapi": "3.1.0", "paths": {"/a": 1, "/b": 2}, "components": {"schemas": {"A": 1, "B": 2}}}))

    def test_only_what_json_reads_otherwise_is_no_string(self):
        merged = contracts.merge({"a.yaml": "200: [no, 0101, 2027-01-31, 12:30, '7', 7, -0.5, true, null]"})

        self.assertEqual(merged, {"200": ["no", "0101", "2027-01-31", "12:30", "7", 7, -0.5, True, None]})

    def test_each_mistake_is_named_with_its_file(self):
        first = "info: 1\npaths: {/a: {get: 1}}\ncomponents: {schemas: {A: 1}}"
        mistakes = {"x:\n  y: 1\n  y: 2": ":3: the key y is repeated",
                    "x: {description: One, and two}": ":1: the key and two has no value",
                    "paths: {/a: {post: 1}}": ": another file defines /a too",
                    "components: {schemas: {A: 1}}": ": another file defines A too",
                    "info: 1": ": another file defines info too",
                    "x: [": ": while parsing",
                    "# nothing": ": it must have"}

        for text, words in mistakes.items():
            with self.assertRaisesRegex(contracts.MergeError, f"^b.yaml{words}", msg=words):
                contracts.merge({"a.yaml": first, "b.yaml": text})


def unbounded(contract, node, where, seen):
    """The places in a part of a contract whose strings may have any length."""
    if isinstance(node, dict) and "$ref" in node and node["$ref"] not in seen:
        _, _, kind, name = node["$ref"].split("/")
        yield from unbounded(contract, contract["components"][kind][name], name, seen | {node["$ref"]})
    if isinstance(node, dict) and node.get("in") != "header":  # all headers together have a bound
        is_bounded = (node.keys() & {"maxLength", "enum", "const"} or routes.FORMATS.get(str(node.get("format")),
                      (None, None))[1] or not re.search(r"[*+]|,}|[^$]$", str(node.get("pattern"))))
        if "string" in node.get("type", ()) and not is_bounded:
            yield where
        for key in node.keys() - {"examples", "example"}:
            yield from unbounded(contract, node[key], f"{where}.{key}", seen)
    for item in node if isinstance(node, list) else ():
        yield from unbounded(contract, item, where, seen)


class Bounds(unittest.TestCase):
    def test_each_string_of_a_request_has_a_bound(self):
        """Also where a handler checks it in place of the validator, and in the tills' contract."""
        for contract in map(contracts.load, ("hq", "till")):
            requests = {f"{method} {path}": [call.get("parameters"), call.get("requestBody")]
                        for path, calls in contract["paths"].items() for method, call in calls.items()}

            self.assertEqual(set(unbounded(contract, requests | {"seed": {"type": "string"}}, "", set())), {".seed"})


class Generator(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        path = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()), "example.sql")
        path.write_text(EXAMPLE["sql"])
        cls.statements = routes.SqlFile(str(path)).statements
        cls.contract = json.loads(pathlib.Path(BUILD, "api/hq.json").read_text("utf-8"))

    def source(self, call, method="get"):
        return routes.Table(self.contract | {"paths": {"/v1/codes": {method: call}}}, "hq", self.statements).source()

    def test_a_list_needs_only_the_contract_and_a_statement(self):
        self.assertRegex(self.source(CALL), r'"/v1/codes".*RIGHT_STORES.*call_run_for_page.*via_reader.*LIMIT \$3')

    def test_a_literal_path_comes_before_one_with_a_parameter(self):
        code = {"name": "code", "in": "path", "schema": {"type": "string", "maxLength": 9}}
        paths = {"/v1/codes/{code}": {"get": CALL | {"parameters": [*CALL["parameters"], code]}},
                 "/v1/codes/export": {"get": CALL}}

        source = routes.Table(self.contract | {"paths": paths}, "hq", self.statements).source()

        self.assertEqual(re.findall(r'"/v1/codes/(.*?)"', source), ["export", "{}"])

    def test_each_mistake_is_named_with_its_call(self):
        mistakes = {
            "no x-rights": {k: v for k, v in CALL.items() if k != "x-rights"},
            "unknown keyword x-flag": CALL | {"x-flag": []},
            "0 statements named nothing": CALL | {"x-statement": "nothing"},
            "nothing supplies region": CALL | {"parameters": CALL["parameters"][1:]},
            "hides other regions": CALL | {"x-connection": "finance"},
            "a string needs maxLength": with_filter("a", type="string"),
            "an integer needs a minimum": with_filter("a", type="integer", maximum=1),
            "a list needs items and maxItems": with_filter("a", type="array", items={"type": "boolean"}),
            "additionalProperties": with_filter("a", type="object"),
            "unknown keyword multipleOf": with_filter("a", type="integer", minimum=0, maximum=4, multipleOf=2),
            "without a backslash": with_filter("a", type="string", maxLength=1, pattern=r"^\d$"),
            "needs x-hint": with_filter("a", type="string", maxLength=1, pattern="^a$"),
            "caller is reserved": with_filter("caller", type="boolean"),
        }

        for words, call in mistakes.items():
            with self.assertRaisesRegex(routes.ContractError, f"^GET /v1/codes.*{words}", msg=words):
                self.source(call)

    def test_a_call_is_refused_for_counters_if_a_stolen_host_must_not_make_it(self):
        def answer(schema, status="200", kind="application/json"):
            return {"responses": {status: {"content": {kind: {"schema": schema}}}}}

        def rows(**properties):
            items = {"allOf": [{"type": "object", "properties": properties}]}
            return {"type": "object", "properties": {"items": {"type": "array", "items": items}}}

        sound = {"x-counter": "stock", "x-flags": ["regional"], **answer(rows(store={"type": "string"}))}
        keyed = {"parameters": [*CALL["parameters"], {"$ref": "#/components/parameters/key"}]}
        mistakes = [
            ("an employee's right", "get", {"x-counter": "stores"}),
            ("needs the flag regional", "get", {"x-flags": []}),
            ("excludes the flag or right open", "get", {"x-flags": ["regional", "open"]}),
            ("excludes the flag or right cards", "get", {"x-rights": ["cards"]}),
            ("excludes dual approval", "post", keyed | answer(rows(), "202")),
            ("a write needs Idempotency-Key", "post", {}),
            ("must use caller_store", "post", keyed | {"x-connection": "writer"}),
            ("must be JSON", "get", answer(rows(), kind="text/csv")),
            ("members of the answer", "get", answer({"type": "object"})),
            *(("members of extra", "get", answer(rows(extra=schema)))
              for schema in ({}, {"type": ["object", "null"]}, {"type": "object", "additionalProperties": True},
                             {"type": "array"})),
            *((f"{name} may be", "get", answer(rows(**{name: {"type": "string"}})))
              for name in ("member_phone", "account", "card_no", "cards", "password")),
            ("whose may be", "get", with_filter("whose", type="string", format="account") | sound),
        ]

        self.assertIn('.counter_right = "stock"', self.source(CALL | sound))
        for words, method, change in mistakes:
            with self.assertRaisesRegex(routes.ContractError, f"/v1/codes.*x-counter.*{words}", msg=words):
                self.source(CALL | sound | change, method)

    def test_a_call_gives_no_more_coupons_than_one_transaction_can_hold(self):
        most = re.search(r"#define COUPON_PAGE (\d+)", pathlib.Path(TOP, "hq/io/cards/coupons.h").read_text("utf-8"))
        table = routes.Table(self.contract, "hq", [])

        body = table.parts("/v1/coupons", self.contract["paths"]["/v1/coupons"]["post"], "")["body"]

        self.assertEqual({p["maxItems"] for p in body["properties"].values() if "items" in p}, {int(most[1])})
