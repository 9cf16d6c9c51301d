-- Version 11 of a store's journal: promotions have budgets.

-- budget_use: the fen and the receipts that a rule has given under a budget, in each period (budget.h).
-- every: enum budget_every. The columns earlier_* have what HQ reports of earlier incarnations.
CREATE TABLE budget_use (
  every INTEGER NOT NULL,
  first_day INTEGER NOT NULL,
  rule TEXT NOT NULL,
  amount INTEGER NOT NULL DEFAULT 0,
  count INTEGER NOT NULL DEFAULT 0,
  earlier_amount INTEGER NOT NULL DEFAULT 0,
  earlier_count INTEGER NOT NULL DEFAULT 0,
  PRIMARY KEY (first_day, every, rule)
) STRICT, WITHOUT ROWID;
