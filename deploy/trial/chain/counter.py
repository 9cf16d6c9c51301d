"""The counter of a chain on this machine: a manager, and the code with which they pair a browser."""

from cluster import REASON
from text import ChainError, tr

MANAGER = "1"


def open_to_manager(chain):
    """Issue a new code for the first store's manager, who is added if the store has no staff.

    Returns "counter" of chain.json. That is None if the store serves no counter, or if HQ refuses."""
    store, counter = chain.stores()[0], None
    code = store["store"]
    if store["settings"].get("counter") == "yes":
        try:
            if not chain.tribctl("staff", "list", code):
                chain.tribctl("staff", "add", code, MANAGER, "--name", tr("Manager", "店长"), "--rights", "all",
                              *REASON)
            counter = {"url": store["url"] + "/", "store": code, "staff": MANAGER,
                       "code": chain.tribctl("staff", "code", code, MANAGER, *REASON)["code"]}
            chain.wait_settings(code)
        except ChainError:
            counter = None
    chain.note_counter(counter)
    return counter


def words(counter):
    """How to begin, in English and in Chinese."""
    return (f"counter: {counter['url']}  Store {counter['store']}; the code of manager {counter['staff']} is "
            f"{counter['code']}",
            f"收银端：{counter['url']}  门店 {counter['store']}，工号 {counter['staff']} 的店长码为 {counter['code']}")
