-- schema: e8568d5c569b3fada96fd47497e0d39813ea3d3569e532f4f7214353612445f6
-- HQ continues by itself after a restart of PostgreSQL, although a region is offline.

-- The value of trib.database_id() when trib-hq last knew that the books were complete.
ALTER TABLE trib.chain ADD database_id text;

-- HQ has skipped store numbers and rule versions for this region, and its relay has not connected since.
ALTER TABLE trib.region ADD is_skipped boolean NOT NULL DEFAULT false;

-- Revocations that users have ordered while HQ could not decide. HQ deletes a row when it carries it out.
CREATE TABLE trib.stored_revocation (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	means_newest boolean NOT NULL, -- the user named no incarnation, and a recovery may bring back a newer one
	stored_ms bigint NOT NULL, -- by the clock of trib-hq, which also dates certificates
	booked_seq bigint NOT NULL, -- of `incarnation`, when the row was stored
	reason text NOT NULL,
	PRIMARY KEY (store, incarnation, means_newest)
);
