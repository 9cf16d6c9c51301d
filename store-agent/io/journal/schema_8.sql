-- member_change: what our tills were told of a member, sealed for headquarters. It stays after it was sent,
-- for a headquarters that is set back. `sealed` is NULL for a member that is older than this table.
CREATE TABLE member_change (
  account BLOB PRIMARY KEY,
  sealed BLOB,
  is_sent INTEGER NOT NULL DEFAULT 0
) STRICT;
CREATE INDEX member_unsent ON member_change (account) WHERE is_sent = 0;
INSERT INTO member_change (account) SELECT account FROM member;
