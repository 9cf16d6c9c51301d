"""What the tests of campaigns share: deploy/examples/crm, and a trib-crm that sends to the test providers."""

import json
import pathlib

from harness import TOP, wait_until
from message_providers import Providers
from ports import free_port

EXAMPLES = pathlib.Path(TOP, "deploy/examples/crm")


def example(name, **changes):
    """An example campaign. It acts at any time of day, and a change to None removes a field."""
    terms = {**json.loads((EXAMPLES / "campaigns" / f"{name}.json").read_bytes()), "at": None, **changes}
    return {field: value for field, value in terms.items() if value is not None}


def templates():
    return [json.loads(path.read_bytes()) for path in sorted(EXAMPLES.glob("templates/*.json"))]


def start_crm(case, add_crm):
    """Give a test class its `providers`, and start trib-crm with add_crm(**settings)."""
    case.providers = Providers(case.chain.dir)
    case.providers.start()
    case.addClassCleanup(case.providers.stop)
    crm = add_crm(**case.providers.settings(), public_listen=f"127.0.0.1:{free_port()}",
                  public_url="https://m.example.com", message_poll_ms=200)
    case.providers.write_keys(crm["data"])
    wait_until(lambda: case.chain.sql("SELECT 1 FROM crm.follower WHERE state = 'following'"))
