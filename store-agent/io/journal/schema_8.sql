-- Version 8 of a store's journal: cards and members are known in the whole chain.

-- card_state: the cards that HQ has reported, or that were blocked here. card: the keyed hash of
-- its number. no: of the last decision. blocked_seq: our own block, until HQ has booked it.
CREATE TABLE card_state (
	card BLOB PRIMARY KEY CHECK (length(card) = 16),
	account BLOB NOT NULL CHECK (length(account) = 16),
	state INTEGER NOT NULL DEFAULT 0,
	no INTEGER NOT NULL DEFAULT 0,
	masked TEXT NOT NULL,
	blocked_seq INTEGER
) STRICT, WITHOUT ROWID;
CREATE INDEX card_state_account ON card_state (account);

-- account_cards: as struct account_cards. Most accounts have no row.
CREATE TABLE account_cards (
	account BLOB PRIMARY KEY,
	merged_into BLOB CHECK (length(merged_into) = 16),
	pin_no INTEGER NOT NULL DEFAULT 0,
	needs_pin INTEGER NOT NULL DEFAULT 0,
	old_system TEXT,
	is_sent_back INTEGER NOT NULL DEFAULT 0,
	placed_ms INTEGER NOT NULL DEFAULT 0
) STRICT, WITHOUT ROWID;

-- member_change: what our tills recorded of a member, sealed for HQ. It stays after it was sent,
-- in case HQ is restored. `sealed` is NULL for a member that is older than this table.
CREATE TABLE member_change (
  account BLOB PRIMARY KEY,
  sealed BLOB,
  is_sent INTEGER NOT NULL DEFAULT 0
) STRICT;
CREATE INDEX member_unsent ON member_change (account) WHERE is_sent = 0;
INSERT INTO member_change (account) SELECT account FROM member;
