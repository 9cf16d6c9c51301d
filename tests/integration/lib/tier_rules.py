"""A rule set with tiers, for the tests that publish it."""

import json
import os

from harness import wait_until

RULES = {
    "name": "tiers", "account_types": [{"name": "default", "idle_days": 2000}],
    "tiers": [{"name": "vip", "reach": {"top_up": 50000}, "keep": {"spent": 3000, "days": 10},
               "days": 3},
              {"name": "gold", "reach": {"spent": 100000, "days": 365}, "days": 365}],
    "prices": [{"id": "vip", "tiers": ["vip"], "type": "percentage", "value": 5},
               {"id": "gold", "tiers": ["gold"], "type": "percentage", "value": 10}]}
TEA = [{"sku": "tea", "qty": 1000, "amount": 10000}]


def publish(chain, rules):
    path = os.path.join(chain.dir, "tiers.json")
    with open(path, "w", encoding="ascii") as f:
        json.dump(rules, f)
    version = chain.publish_rules(path)
    wait_until(lambda: all(chain.health(s)["rules_version"] == version for s in chain.stores()),
               30, "the rules at every store")
    return version


def wait_queued(chain):
    """Wait until SQL has the queues of all booked memberships. The review finds a merge only by its entry."""
    wait_until(lambda: not chain.sql(
        "SELECT 1 FROM trib.tier_top_up UNION SELECT 1 FROM trib.tier_review_due"
        " UNION SELECT 1 FROM trib.tier_review r JOIN trib.booking b ON b.no > r.booking,"
        " trib.entries_of(b.store, b.incarnation, b.from_seq, b.to_seq) e WHERE e.kind = trib.kind_no('card_changed')"),
        60, "the memberships' tier review")


def wait_reviewed(chain, bound=60):
    """Wait until the tier review has seen all that is booked."""
    wait_until(lambda: chain.sql(
        "SELECT 1 FROM trib.tier_review WHERE booking = (SELECT max(no) FROM trib.booking) AND swept IS NULL"
        " AND NOT EXISTS (SELECT FROM trib.tier_review_due) AND NOT EXISTS (SELECT FROM trib.tier_correction)"),
        bound, "the end of the tier review")
