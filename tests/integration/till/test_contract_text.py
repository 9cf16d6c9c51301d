"""Checks the text of the tills' contract: by itself, against the guide, with Redocly, and by a client
that a generator made of it."""

import json
import os
import re
import shutil
import tempfile
import unittest

import pytest

import npm
from contract_case import CONTRACT, ELSEWHERE, Case
from harness import BUILD, TOP, scratch_dir


class Document(unittest.TestCase):
    """The contract's codes and examples."""

    def test_it_has_every_code_of_the_agent_and_no_other(self):
        with open(os.path.join(TOP, "common/core/code.h"), encoding="utf-8") as f:
            codes = dict(re.findall(r'X\(\w+, "(\w+)", (\d+)\)', f.read()))
        del codes["ok"]
        said = {(code, str(status)) for op in CONTRACT.operations.values()
                for status, code in op.answers()
                if code is not None and (status, code) != (403, "unauthorized")}
        said |= {(code, codes[code]) for code in CONTRACT.doc["x-codes-of-any-address"]}
        said |= {(code, codes[code]) for code in CONTRACT.doc["x-codes-reserved"]}
        self.assertEqual(said, set(codes.items()))

    def test_each_answer_and_request_has_examples_that_are_right(self):
        for op in CONTRACT.operations.values():
            if op.content():
                for name in op.content()["examples"]:
                    with self.subTest(operation=op.name, request=name):
                        self.assertEqual(CONTRACT.request_errors(op, op.example(name)), [])
            for status in map(int, op.spec["responses"]):
                response = op.response(status)
                if status == 304:
                    self.assertNotIn("content", response)
                    continue
                media = response["content"]["application/json"]
                if op.name == "getContract" and status == 200:
                    continue  # the example is the contract itself
                with self.subTest(operation=op.name, status=status):
                    self.assertTrue(media["examples"])
                    headers = {name: "1.1.0123456789abcdef" if name == "Trib-Witness" else "Bearer"
                               for name in response.get("headers", {})
                               if name in ("Trib-Witness", "WWW-Authenticate")}
                    for example in media["examples"].values():
                        CONTRACT.check(op, status, headers, CONTRACT.resolve(example)["value"])
                if status >= 400:
                    self.assertEqual(list(media["examples"]), CONTRACT.codes_of(response))

    def test_its_requests_suit_generators(self):
        """A field with a default is compulsory in generated types, and an alternative without fields
        of its own lets any field pass. A Postman collection sends every optional parameter, with its
        example or else its default: so that must change nothing."""
        for op in CONTRACT.operations.values():
            for parameter in map(CONTRACT.resolve, op.spec.get("parameters", [])):
                with self.subTest(operation=op.name, parameter=parameter["name"]):
                    schema = CONTRACT.resolve(parameter["schema"])
                    is_optional = not parameter.get("required", False)
                    self.assertEqual("example" in parameter, not is_optional)
                    if parameter["in"] == "header":
                        self.assertEqual(schema["default"], "")
            if op.content():
                with self.subTest(operation=op.name):
                    self.check_request(op.content()["schema"])

    def check_request(self, schema):
        """The same for a request's schema and all below it."""
        schema = CONTRACT.resolve(schema)
        self.assertFalse({"default", "anyOf", "allOf", "not", "if"} & set(schema), schema)
        for one in schema.get("oneOf", []):
            self.assertIn("properties", CONTRACT.resolve(one))
        for below in (*schema.get("oneOf", []), *schema.get("properties", {}).values(),
                      *([schema["items"]] if "items" in schema else [])):
            self.check_request(below)

    def test_what_no_client_can_cause_is_tested_where_it_is_said(self):
        for answer, (path, name) in ELSEWHERE.items():
            with self.subTest(answer=answer), open(os.path.join(TOP, path), encoding="utf-8") as f:
                self.assertRegex(f.read(), rf"\b{name}\(")


class Guide(Case):
    """docs/guides/developer/till.md and its Chinese translation against the contract."""

    ROW = re.compile(r"^\| (\d+) \| `(\w+)` \| (\S+) \| (.*?) \| .+ \|$", re.M)
    TEXTS = (("docs/guides/developer/till.md", "en", {True: "yes", False: "no"}),
             ("docs/guides/developer/till.zh-CN.md", "zh", {True: "是", False: "否"}))

    def errors(self):
        """{code: (lowest status, error)} of the contract's examples, and of two wrong requests."""
        found = {}
        for op in CONTRACT.operations.values():
            for status, code in op.answers():
                if code is not None:
                    error = CONTRACT.doc["components"]["examples"][code]["value"]["error"]
                    found[code] = (min(status, found.get(code, (999,))[0]), error)
        for method, target in (("GET", "/v1/nothing"), ("PUT", "/v1/sales")):
            status, value, _ = self.send(method, target)
            found[value["error"]["code"]] = (status, value["error"])
        return found

    def test_its_table_of_codes_is_the_contract_s(self):
        errors = self.errors()
        self.assertLessEqual(set(CONTRACT.doc["x-codes-of-any-address"]), set(errors))
        for path, language, words in self.TEXTS:
            with open(os.path.join(TOP, path), encoding="utf-8") as f:
                rows = self.ROW.findall(f.read())
            said = [(str(status), code, words[error["retryable"]], error["message"][language])
                    for code, (status, error) in errors.items()]
            self.assertEqual(sorted(rows), sorted(said), path)

    def test_both_languages_have_the_same_parts(self):
        shapes = []
        for path, _, _ in self.TEXTS:
            with open(os.path.join(TOP, path), encoding="utf-8") as f:
                lines = f.read().splitlines()
            shapes.append([re.match(r"#+|\d+\.|[*|]|```\w*|$", line)[0] for line in lines
                           if re.match(r"#+ |\d+\. |[*|] |```", line)])
        self.assertEqual(*shapes)

    def test_its_bodies_are_right(self):
        paths = ("sales", "refunds", "cards/search", "points/redemptions", "days/2026-11-22/close")
        for path, _, _ in self.TEXTS:
            with open(os.path.join(TOP, path), encoding="utf-8") as f:
                text = re.search(r"```json\n({\"order_no.*?)```", f.read(), re.S)[1].strip()
            for target in paths:
                body, end = json.JSONDecoder().raw_decode(text)
                text = text[end:].strip()
                op = CONTRACT.find("POST", f"/v1/{target}")
                with self.subTest(path=path, target=target):
                    self.assertEqual(CONTRACT.request_errors(op, body), [])
            self.assertEqual(text, "")

    def test_its_table_of_calls_is_whole(self):
        for path, _, _ in self.TEXTS:
            with open(os.path.join(TOP, path), encoding="utf-8") as f:
                rows = re.findall(r"^\| `(\w+ /v1/\S+)` \|", f.read(), re.M)
            self.assertEqual(sorted(rows), sorted(
                f"{method.upper()} {target}" for target, item in CONTRACT.doc["paths"].items()
                for method in item if method in ("get", "post", "put", "delete")))

    def test_its_calls_are_in_the_contract(self):
        for path, _, _ in self.TEXTS:
            with open(os.path.join(TOP, path), encoding="utf-8") as f:
                calls = re.findall(r"`(GET|POST|DELETE) (/v1/[^` ]+)", f.read())
            self.assertTrue(calls)
            for method, target in calls:
                CONTRACT.find(method, re.sub(r"{\w+}", "x", target))


class Packages(Case):
    """What others make of the contract; skipped, with the reason, where npm's registry cannot be
    reached."""

    @classmethod
    def setUpClass(cls):
        cls.folder = npm.packages()
        super().setUpClass()


@pytest.mark.slow
class Redocly(Packages):
    """Redocly's own judgement."""

    def problems(self, path):
        """Redocly compares only the top level of a oneOf's alternatives. So it reports that two errors overlap,
        although their `error.code` differs. Such reports are left out."""
        def is_false_overlap(problem):
            names = re.findall(r"`#/components/schemas/(Error\w+)`", problem["message"])
            errors = [CONTRACT.doc["components"]["schemas"][name]["properties"]["error"] for name in names]
            return (problem["ruleId"] == "no-illogical-composition-keywords"
                    and len({error["properties"]["code"]["const"] for error in errors}) == 2)

        _, output = npm.run(self.folder, npm.REDOCLY, "lint", "--config", "redocly.yaml", "--format", "json",
                            "--max-problems", "1000000", path)
        report, _ = json.JSONDecoder().raw_decode(output, output.index("{"))
        return [(x["ruleId"], x["message"]) for x in report["problems"] if not is_false_overlap(x)]

    def test_the_contract_is_clean_by_the_recommended_rules(self):
        for path in (os.path.join(BUILD, "api/openapi.json"), os.path.join(BUILD, "api/hq.json"), "till.arazzo.yaml"):
            self.assertEqual(self.problems(path), [], path)

    def test_a_seeded_error_is_found(self):
        doc = json.loads(json.dumps(CONTRACT.doc))
        del doc["paths"]["/v1/sales"]["post"]["operationId"]
        with tempfile.TemporaryDirectory() as folder:
            path = os.path.join(folder, "openapi.json")
            with open(path, "w", encoding="utf-8") as f:
                json.dump(doc, f)
            self.assertEqual([rule for rule, _ in self.problems(path)], ["operation-operationId"])

    def test_a_till_s_day_goes_as_the_workflow_says(self):
        self.card()
        journal = self.expect(200, None, "GET", "/v1/journal", token="admin")["items"]
        status, output = npm.run(
            self.folder, npm.REDOCLY, "respect", "till.arazzo.yaml", "--server", f"store={self.store.url}",
            "--input", f"admin={self.store.admin}", "--input", "run=1",
            "--input", f"day={journal[-1]['business_day']}")
        self.assertEqual(status, 0, output)
        self.assertRegex(output, r"Workflows: 1 passed, 1 total")


@pytest.mark.slow
class GeneratedClient(Packages):
    """A client that openapi-typescript made of the contract, in TypeScript's strictest mode."""

    def test_it_compiles_and_sells_and_no_misspelt_field_compiles(self):
        """misspelt.ts lists wrong requests; one that compiles is an error there."""
        folder = scratch_dir()
        self.addCleanup(shutil.rmtree, folder)
        for name in ("till.ts", "misspelt.ts", "tsconfig.json"):
            shutil.copy(os.path.join(npm.HOME, "client", name), folder)
        with open(os.path.join(folder, "package.json"), "w", encoding="ascii") as f:
            json.dump({"type": "module"}, f)
        os.symlink(os.path.join(self.folder, "node_modules"), os.path.join(folder, "node_modules"))
        status, output = npm.run(self.folder, npm.GENERATOR, os.path.join(BUILD, "api/openapi.json"),
                                 "-o", "contract.ts", cwd=folder)
        self.assertEqual(status, 0, output)
        self.assertEqual(npm.run(self.folder, npm.COMPILER, cwd=folder), (0, ""))
        number = self.order("62228000")
        status, output = npm.run(self.folder, os.path.join(folder, "till.js"), self.store.url,
                                 self.store.token, number)
        self.assertEqual(status, 0, output)
        self.assertEqual(json.loads(output), {"payable": 12000, "left": 38000, "refused": 37500})
        got = self.expect(200, None, "POST", "/v1/cards/search", {"card_no": number})
        self.assertEqual(got["accounts"][0]["balance"]["principal"], 38000)
