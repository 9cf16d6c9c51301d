-- schema: 12e9b281d5e2c828f6b70216b5057e63c5b31ed857c502cb2934d7026718fb94
-- The terms of lots that pay only for one item, such as packages: see common/core/ledger/items.h. The other terms are
-- in trib.holding. `account` is the one to which the lot was issued; a merge does not change it.
CREATE TABLE trib.lot_terms (
	lot bigint PRIMARY KEY,
	account uuid NOT NULL,
	item text NOT NULL,
	per_use bigint NOT NULL CHECK (per_use > 0),
	last_day date
);
CREATE INDEX ON trib.lot_terms (account);
