-- The baseline of a relay's spool.
-- The file records a hash of these statements (common/io/sqlite/schema.h). Before you change them, read
-- "Changing the journal or the spool" in docs/internals/operation/upgrades.md.

CREATE TABLE store(
  node        INTEGER NOT NULL,
  incarnation INTEGER NOT NULL,
  certificate BLOB NOT NULL,              -- Signed Certificate
  booked_seq  INTEGER NOT NULL DEFAULT 0,
  booked      BLOB,                       -- Signed BookedAck at booked_seq
  PRIMARY KEY (node, incarnation)
) STRICT, WITHOUT ROWID;

-- One direction of one (node, incarnation): the spool holds items (base_seq, end_seq].
CREATE TABLE stream(
  no        INTEGER PRIMARY KEY,          -- node << 11 | incarnation << 1 | 1 if down
  base_seq  INTEGER NOT NULL,
  base_head BLOB NOT NULL,
  end_seq   INTEGER NOT NULL CHECK (end_seq >= base_seq),
  end_head  BLOB NOT NULL,
  is_forked INTEGER NOT NULL DEFAULT 0
) STRICT;

CREATE TABLE item(
  stream INTEGER NOT NULL,
  seq    INTEGER NOT NULL,
  head   BLOB NOT NULL,                   -- after this item
  item   BLOB NOT NULL,
  signed BLOB,                            -- Signed SignedHead, where one came
  PRIMARY KEY (stream, seq)
) STRICT, WITHOUT ROWID;

-- Items above the position at which a stream had to start again, because HQ was restored to it. The
-- store sends them again; if its host is lost, this is the only copy.
CREATE TABLE left_item(
  stream INTEGER NOT NULL,
  at_ms  INTEGER NOT NULL,
  seq    INTEGER NOT NULL,
  head   BLOB NOT NULL,
  item   BLOB NOT NULL,
  signed BLOB
) STRICT;

-- Batches that prove a fork, as they came.
CREATE TABLE evidence(
  no     INTEGER PRIMARY KEY,
  stream INTEGER NOT NULL,
  at_ms  INTEGER NOT NULL,
  batch  BLOB NOT NULL                    -- Batch
) STRICT;

CREATE TABLE roster(
  id      INTEGER PRIMARY KEY CHECK (id = 1),
  version INTEGER NOT NULL,
  roster  BLOB NOT NULL                   -- Signed Roster
) STRICT;

-- The region view (region.h): sums over the spool's items, from which it can be computed again.

-- One view of one incarnation of a store. Only the newest one is used: when the spool had to start
-- again, a new view follows, and nothing uses the sums of the older ones.
CREATE TABLE region_view(
  no           INTEGER PRIMARY KEY,
  node         INTEGER NOT NULL,
  incarnation  INTEGER NOT NULL,
  base_seq     INTEGER NOT NULL,          -- entries (base_seq, up_seq] are counted
  up_seq       INTEGER NOT NULL,
  up_head      BLOB NOT NULL,
  down_seq     INTEGER NOT NULL,          -- and down messages up to this one
  covered_seq  INTEGER,                   -- but no grant up to this one; null: not known yet
  liability    INTEGER NOT NULL,
  skipped      INTEGER NOT NULL,
  business_day INTEGER,                   -- of the last entry; null: none yet
  seen_ms      INTEGER NOT NULL           -- when the store last surely ran: heard, or it wrote
) STRICT;
CREATE INDEX region_view_incarnation ON region_view(node, incarnation, no);

CREATE TABLE region_day(
  view          INTEGER NOT NULL,
  business_day  INTEGER NOT NULL,
  top_up_count  INTEGER NOT NULL,
  top_ups       INTEGER NOT NULL,
  sale_count    INTEGER NOT NULL,
  sales         INTEGER NOT NULL,
  refund_count  INTEGER NOT NULL,
  refunds       INTEGER NOT NULL,
  PRIMARY KEY (view, business_day)
) STRICT, WITHOUT ROWID;

-- What an account holds at a store, or has under way to it. It may be below zero if the view started
-- in the middle of a journal.
CREATE TABLE region_holding(
  account   BLOB NOT NULL,
  view      INTEGER NOT NULL,
  principal INTEGER NOT NULL,
  bonus     INTEGER NOT NULL,
  points    INTEGER NOT NULL,
  is_home   INTEGER NOT NULL,             -- the account was opened there
  packages  INTEGER NOT NULL DEFAULT 0,   -- their principal and bonus: in the liability, but not in the balance
  PRIMARY KEY (account, view)
) STRICT, WITHOUT ROWID;

-- How stores closed their days, for the region view. state: enum region_seal. A day without a row is not closed.
CREATE TABLE region_seal(
  view          INTEGER NOT NULL,
  business_day  INTEGER NOT NULL,
  state         INTEGER NOT NULL,
  PRIMARY KEY (view, business_day)
) STRICT, WITHOUT ROWID;
