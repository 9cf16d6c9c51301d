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

-- The counter. A lane with is_counter is a browser, whose token is in a cookie.
ALTER TABLE lane ADD COLUMN is_counter INTEGER NOT NULL DEFAULT 0;
ALTER TABLE pairing ADD COLUMN is_counter INTEGER NOT NULL DEFAULT 0;
-- staff_pin: as in struct journal_staff_pin.
CREATE TABLE IF NOT EXISTS staff_pin (
  staff TEXT PRIMARY KEY,
  pin_no INTEGER NOT NULL,
  verifier TEXT NOT NULL,
  failures INTEGER NOT NULL,
  locked_until_ms INTEGER NOT NULL,
  used_code BLOB NOT NULL
) STRICT, WITHOUT ROWID;
-- draft: as in struct journal_draft.
CREATE TABLE IF NOT EXISTS draft (
  order_no TEXT PRIMARY KEY,
  rev INTEGER NOT NULL,
  verb INTEGER NOT NULL,
  lane INTEGER NOT NULL,
  staff TEXT NOT NULL,
  is_sent INTEGER NOT NULL,
  is_held INTEGER NOT NULL,
  saved_ms INTEGER NOT NULL,
  data TEXT NOT NULL
) STRICT;
