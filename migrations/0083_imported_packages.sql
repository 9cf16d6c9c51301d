-- schema: aa312f2612ec827e7a1b031b8a38c5c85d63db71021502254bf4c8f5c1ed298c
-- The packages that were taken over with a card of trib.taken. `ref` is the old system's id. The amounts are the lot's
-- terms.
CREATE TABLE trib.taken_package (
	card uuid NOT NULL,
	ref text NOT NULL,
	lot bigint NOT NULL,
	PRIMARY KEY (card, ref)
);

-- What was booked out of each package since its account was sent back to the old system.
CREATE TABLE trib.package_back (
	account uuid NOT NULL,
	lot bigint NOT NULL,
	principal bigint NOT NULL,
	bonus bigint NOT NULL,
	PRIMARY KEY (account, lot)
);

-- The lot of a package that is to be granted as a whole; 0: a part of the balance.
ALTER TABLE trib.place_due
	ADD COLUMN lot bigint NOT NULL DEFAULT 0,
	DROP CONSTRAINT place_due_pkey,
	ADD PRIMARY KEY (store, account, lot);

DROP FUNCTION IF EXISTS trib.next_card_dues(integer);
DROP FUNCTION IF EXISTS trib.placed(integer, uuid[]);
