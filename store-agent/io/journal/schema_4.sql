-- Version 4 of a store's journal: what went back to HQ.
-- returned: the entries that gave value of an account back. What HQ reports of the account
-- may not include the latest of them.
CREATE TABLE returned (
  account BLOB NOT NULL,
  seq INTEGER NOT NULL REFERENCES entry (seq),
  PRIMARY KEY (account, seq)
) STRICT, WITHOUT ROWID;
-- account.facts_down_seq: how far the down log went when HQ gathered the facts kept here.
ALTER TABLE account ADD COLUMN facts_down_seq INTEGER NOT NULL DEFAULT 0;
