-- Version 6 of a store's journal: rules price receipts.
-- rule_part: which message of the down log has the part of a rule set with this SHA-256.
CREATE TABLE rule_part (
  hash BLOB PRIMARY KEY CHECK (length(hash) = 32),
  down_seq INTEGER NOT NULL REFERENCES down (seq)
) STRICT, WITHOUT ROWID;
-- An older program left such parts unread; down_read_again() looks for them up to this message.
INSERT OR REPLACE INTO meta SELECT 'down_unread', seq FROM down ORDER BY seq DESC LIMIT 1;
-- returned: what has come back of each line of the sale, as a packed message Returned.
ALTER TABLE receipt ADD COLUMN returned BLOB;
ALTER TABLE foreign_receipt ADD COLUMN returned BLOB;
-- lane.prices: 0 the till prices a sale that has only an amount, 1 the chain's rules do.
ALTER TABLE lane ADD COLUMN prices INTEGER NOT NULL DEFAULT 0;
ALTER TABLE pairing ADD COLUMN prices INTEGER NOT NULL DEFAULT 0;
-- account.tier_no, tier_seq: as in struct account. has_bought: null if we don't know.
ALTER TABLE account ADD COLUMN tier_no INTEGER NOT NULL DEFAULT 0;
ALTER TABLE account ADD COLUMN tier_seq INTEGER NOT NULL DEFAULT 0;
ALTER TABLE account ADD COLUMN has_bought INTEGER;
-- If HQ has reported an account, it may have reported a sale, which older versions ignored.
UPDATE account SET has_bought = 0 WHERE home_store = '' AND facts_as_of_ms = 0;
UPDATE account SET has_bought = 1 WHERE account IN (SELECT account FROM account_entry
  WHERE seq IN (SELECT seq FROM order_record WHERE verb = 3 AND status = 201));
-- slice: who bears the lot's bonus, as in struct bearers.
ALTER TABLE slice ADD COLUMN hq_bears INTEGER NOT NULL DEFAULT 0;
ALTER TABLE slice ADD COLUMN issuer_bears INTEGER NOT NULL DEFAULT 0;
