-- schema: aa51ff5d24b8c2a46ca69bdb6916ad4dfcd5184d5da7f38728ef1b12d6973b25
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

-- One payment may pay for several top-ups of an account, such as a package and money for the card (B103).
ALTER TABLE trib.payment
	ADD COLUMN account bytea,       -- only of a top-up with a payment_ref
	ADD COLUMN joint_amount bigint, -- the sum of such top-ups, in the first of them
	ADD COLUMN joint_with bigint;   -- in the others: the id of the first
