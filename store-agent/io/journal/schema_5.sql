-- Version 5 of a store's journal: what became of lots apart from sales; business days that begin
-- twice; what a lane may do; whether an account has a member.
-- lot_change: the entries by which value of the account expired, or a top-up was refunded.
CREATE TABLE lot_change (
  account BLOB NOT NULL,
  seq INTEGER NOT NULL REFERENCES entry (seq),
  PRIMARY KEY (account, seq)
) STRICT, WITHOUT ROWID;
-- lot_elsewhere: the sums of the same by other nodes' entries, as HQ last reported them.
CREATE TABLE lot_elsewhere (
  account BLOB NOT NULL REFERENCES account (account),
  lot INTEGER NOT NULL,
  lapsed INTEGER NOT NULL,
  refunds INTEGER NOT NULL,
  by_merchant INTEGER NOT NULL,
  gone INTEGER NOT NULL,
  given INTEGER NOT NULL,
  lapsed_on INTEGER NOT NULL,
  lapsed_gift INTEGER NOT NULL,
  PRIMARY KEY (account, lot)
) STRICT, WITHOUT ROWID;
ALTER TABLE foreign_receipt DROP COLUMN closed;
-- slice: `expires` is the last day of a lot's bonus, principal_expires that of its principal.
ALTER TABLE slice ADD COLUMN principal_expires INTEGER NOT NULL DEFAULT 2147483647;
-- day_run: the first entry of each run of entries of one business day. A day has more than one run
-- if the host's clock was days ahead once. It replaces business_day.
CREATE TABLE day_run (
  first_seq INTEGER PRIMARY KEY,
  day INTEGER NOT NULL
) STRICT;
CREATE INDEX day_run_day ON day_run (day);
INSERT INTO day_run (first_seq, day) SELECT first_seq, day FROM business_day;
DROP TABLE business_day;
-- lane.numbers: 0 its order numbers are never used again, 1 they start anew each business day.
-- lane.is_manager: it may close a day before the day ends.
ALTER TABLE lane ADD COLUMN numbers INTEGER NOT NULL DEFAULT 0;
ALTER TABLE lane ADD COLUMN is_manager INTEGER NOT NULL DEFAULT 0;
ALTER TABLE pairing ADD COLUMN numbers INTEGER NOT NULL DEFAULT 0;
ALTER TABLE pairing ADD COLUMN is_manager INTEGER NOT NULL DEFAULT 0;
-- account.has_member: enum account_member; limits depend on it. Of another store's account we don't
-- know it before HQ reports it.
ALTER TABLE account ADD COLUMN has_member INTEGER NOT NULL DEFAULT 0;
UPDATE account SET has_member = CASE WHEN account IN (SELECT account FROM member) THEN 2
  WHEN home_store = '' THEN 1 ELSE 0 END;
