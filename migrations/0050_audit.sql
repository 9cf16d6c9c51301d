-- schema: 331da27d220dade67b6c04494af052e618f01bf33d316046a0f28b453f8cbb00
-- The audit log names what each call touched (IC16), and its rows form a chain of MACs (IC17).

-- trib-hq chooses each id, because the row's MAC covers it.
ALTER TABLE trib.action
	ALTER id DROP IDENTITY,
	ADD store text,          -- a store's code
	ADD accounts uuid[];     -- that the request names

ALTER TABLE trib.action_end
	ADD accounts uuid[];     -- that a search has found

-- One row for each row of trib.action and trib.action_end, in the order in which trib-hq wrote them. Row 0 stands for
-- all rows from before this migration. See hq/io/action_chain.h.
CREATE TABLE trib.action_mac (
	seq bigint PRIMARY KEY,
	id bigint,               -- of the call; null in row 0
	is_end boolean,          -- the row is in trib.action_end
	n_older bigint,          -- in row 0: how many rows it stands for
	mac bytea NOT NULL,
	UNIQUE (id, is_end)
);
CREATE TRIGGER only_grows BEFORE UPDATE OR DELETE OR TRUNCATE ON trib.action_mac EXECUTE FUNCTION trib.keep_log();

DROP FUNCTION IF EXISTS trib.begin_action(text, text, text, text, text, bytea);
DROP FUNCTION IF EXISTS trib.end_action(bigint, integer, bytea, json);

-- The lane that asked for a change of a card. trib.lane_of() finds that of a block.
ALTER TABLE trib.card_decision ADD lane bigint;
ALTER TYPE trib.card_item ADD ATTRIBUTE lane bigint;

-- The latest withdrawal of a consent, and the latest erasure, of each member. HQ compares these with the file in its
-- data folder (IC18).
CREATE TABLE trib.member_opt_out (
	account uuid NOT NULL,
	is_erasure boolean NOT NULL,
	at timestamptz NOT NULL,
	PRIMARY KEY (account, is_erasure)
);
