-- Version 12 of a store's journal: memberships.

-- membership_facts: HQ's last report of an account's memberships and awards, as a packed message
-- MembershipFacts. It includes this journal up to booked_seq.
CREATE TABLE membership_facts (
  account BLOB PRIMARY KEY REFERENCES account (account),
  facts BLOB NOT NULL,
  booked_seq INTEGER NOT NULL
) STRICT;

-- membership_entry: the entries that sell or refund a membership, or undo such a refund.
CREATE TABLE membership_entry (
  account BLOB NOT NULL,
  seq INTEGER NOT NULL,
  PRIMARY KEY (account, seq)
) STRICT, WITHOUT ROWID;
