"""A real purchase history, and the balances that must result from it."""

import os

from harness import DATA

TRAVELS = os.path.join(DATA, "cdnow-replay.csv.gz")  # one purchase in five is made elsewhere


def expected_accounts(rows):
    """What the rows leave on each card under the base rules: {card_no: (principal, points)}. Owed
    points are subtracted.

    One point per whole 100 fen of a receipt's net; a refund claws back earned(before) −
    earned(after)."""
    accounts = {}
    nets = {}
    for row in rows:
        principal, points = accounts.get(row["card_no"], (0, 0))
        amount = int(row["amount"])
        if row["kind"] == "topup":
            principal += amount
        elif row["kind"] == "spend":
            nets[row["order_no"]] = amount
            principal -= amount
            points += amount // 100
        else:
            before = nets[row["of_order"]]
            nets[row["of_order"]] = before - amount
            principal += amount
            points -= before // 100 - (before - amount) // 100
        accounts[row["card_no"]] = (principal, points)
    return accounts
