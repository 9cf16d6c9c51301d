-- Version 3 of a store's journal: value and receipts that come from other stores and go there.
-- account: elsewhere_* is what other nodes hold of it; facts_* was what all nodes hold.
ALTER TABLE account RENAME COLUMN facts_principal TO elsewhere_principal;
ALTER TABLE account RENAME COLUMN facts_bonus TO elsewhere_bonus;
ALTER TABLE account RENAME COLUMN facts_points TO elsewhere_points;
UPDATE account SET elsewhere_principal = max(0, elsewhere_principal + elsewhere_bonus - facts_here),
  elsewhere_bonus = 0, elsewhere_points = 0;
ALTER TABLE account DROP COLUMN facts_here;
ALTER TABLE holder ADD COLUMN points INTEGER NOT NULL DEFAULT 0;
-- slice.moved: how much of it went to other nodes so far.
ALTER TABLE slice ADD COLUMN moved INTEGER NOT NULL DEFAULT 0;
-- receipt.place: 0 it never left; 1 another node refunds from it now; 2 it came back.
ALTER TABLE receipt ADD COLUMN place INTEGER NOT NULL DEFAULT 0;
-- foreign_receipt: other stores' sales that are refunded here. entry: the sale's entry without its
-- lines. closed: the lots, 8 bytes each, whose top-up was refunded.
CREATE TABLE foreign_receipt (
  no INTEGER PRIMARY KEY,
  store TEXT NOT NULL,
  node INTEGER NOT NULL,
  incarnation INTEGER NOT NULL,
  seq INTEGER NOT NULL,
  order_no TEXT,
  entry BLOB NOT NULL,
  closed BLOB NOT NULL,
  refunded INTEGER NOT NULL CHECK (refunded >= 0),
  is_away INTEGER NOT NULL DEFAULT 0,
  UNIQUE (node, incarnation, seq)
) STRICT;
CREATE INDEX foreign_receipt_order ON foreign_receipt (store, order_no);
-- question: down messages of HQ that still have to be answered by an entry.
CREATE TABLE question (
  down_seq INTEGER PRIMARY KEY REFERENCES down (seq)
) STRICT;
-- surplus: accounts that may have more value here than the keep rules let stay. They are looked at
-- once the entry after_seq is booked. is_idle: nobody used the account here for long.
CREATE TABLE surplus (
  account BLOB PRIMARY KEY REFERENCES account (account),
  after_seq INTEGER NOT NULL,
  is_idle INTEGER NOT NULL DEFAULT 0
) STRICT, WITHOUT ROWID;
