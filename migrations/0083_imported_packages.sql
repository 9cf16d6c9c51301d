-- schema: a2ba8fbf216a31c6357784c431da815a261af4777c30f59b70d4afaae9c9a7ab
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
