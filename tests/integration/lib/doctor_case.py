"""Base class for tests that run `tribctl doctor` and read its findings."""

import json
import os
import subprocess
import unittest

from harness import BUILD, TOP, wait_until

TRIBCTL = os.path.join(BUILD, "ctl/tribctl")


def run_doctor(*args, token="", **env):
    """Run tribctl with no other environment; returns (exit status, output)."""
    done = subprocess.run([TRIBCTL, *args], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, timeout=60, check=False,
                          env={"PATH": os.environ["PATH"], "TRIB_TOKEN": token, **env})
    return done.returncode, done.stdout


def run_alerts(*nodes, **env):
    """One run of trib-alerts on a machine with these nodes, HQ first. Returns its exit status."""
    done = subprocess.run([f"{TOP}/deploy/system/alerts/trib-alerts", "run",
                           *(word for node in nodes for word in ("--config", node["config"]))],
                          env={"PATH": f"{BUILD}/ctl:{BUILD}/hq:{BUILD}/relay:{BUILD}/store-agent:{os.environ['PATH']}",
                               **env}, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
    assert "Traceback" not in done.stderr, done.stderr
    return done.returncode


class Examining(unittest.TestCase):
    """What all examinations share."""

    def examine(self, *args, token=""):
        """Run the doctor in both languages; returns {code: finding}. Each finding that is not ok
        must name its cause and what to do, and the exit status must be right."""
        found = {}
        for lang in ("en", "zh"):
            status, output = run_doctor("doctor", *args, "--lang", lang, "-o", "json", token=token)
            findings = json.loads(output)
            self.assertEqual(status, any(f["state"] == "problem" for f in findings), output)
            for f in findings:
                self.assertLessEqual({"service", "name", "at", "check", "state", "code", "found"},
                                     set(f))
                self.assertEqual("cause" in f and "fix" in f, f["state"] != "ok", f)
                # These end with a provider's own message, in its language.
                is_quoting = f["code"] in ("crm_refusals", "crm_gateway_refuses")
                for text in (f["found"].partition(": ")[0] if is_quoting else f["found"],
                             f.get("cause", ""), f.get("fix", "")):
                    self.assertNotRegex(text, r"[{}]|\?$|unknown to this|不认识：")
                    self.assertEqual(any("一" <= c <= "鿿" for c in text),
                                     lang == "zh" and text != "", text)
                found[f["code"]] = f
        return found

    def examine_store(self, store):
        return self.examine("--store", store.url, token=store.admin)

    def wait_for(self, code, store):
        """Wait until the store has a finding of that code; returns it."""
        return wait_until(lambda: self.examine_store(store).get(code), 60, f"{code} is found, which")
