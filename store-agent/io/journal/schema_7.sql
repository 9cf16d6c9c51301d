-- Version 7 of a store's journal: a host may follow another one.
-- account.points_passed: the part of all that the member ever owed which came from earlier hosts.
ALTER TABLE account ADD COLUMN points_passed INTEGER NOT NULL DEFAULT 0;
-- The history: what HQ has sent of the store's earlier incarnations. A ref is incarnation * 2^32 + seq. In meta,
-- past_unproven is the entry from which the proof goes on backwards, past_head its head, and past_indexed
-- says that the index was whole once.
-- past_life: how far its index goes, and where it was fenced, once the proof has come there.
CREATE TABLE past_life (
  life INTEGER PRIMARY KEY,
  indexed_seq INTEGER NOT NULL DEFAULT 0,
  fence_seq INTEGER,
  fence_head BLOB
) STRICT;
-- past_name: as in history_name.h.
CREATE TABLE past_name (
  name BLOB NOT NULL,
  ref INTEGER NOT NULL,
  PRIMARY KEY (name, ref)
) STRICT, WITHOUT ROWID;
-- past_day: the first and the last entry that an incarnation has of a business day.
CREATE TABLE past_day (
  day INTEGER NOT NULL,
  life INTEGER NOT NULL,
  first_seq INTEGER NOT NULL,
  last_seq INTEGER NOT NULL,
  PRIMARY KEY (day, life)
) STRICT, WITHOUT ROWID;
CREATE TABLE past_seal (
  day INTEGER PRIMARY KEY,
  ref INTEGER NOT NULL
) STRICT;
-- past_entry.back is the ref times -1: entries come newest first, and SQLite fills its pages best when keys rise.
CREATE TABLE past_entry (
  back INTEGER PRIMARY KEY,
  bytes BLOB NOT NULL,
  head BLOB NOT NULL CHECK (length(head) = 32)
) STRICT;
-- branch: the refs that tills were told on a wrong branch (branch.h). Other entries have them in the books.
CREATE TABLE branch (
  first_ref INTEGER PRIMARY KEY,
  last_ref INTEGER NOT NULL
) STRICT;
-- account.pin_seq: our last entry that changed the count of wrong PINs. Other hosts' verifiers go.
ALTER TABLE account ADD COLUMN pin_seq INTEGER NOT NULL DEFAULT 0;
PRAGMA secure_delete = ON;
UPDATE account SET pin_verifier = '' WHERE pin_verifier <> '' AND home_store <> '';
UPDATE down SET bytes = without_pin(bytes) WHERE bytes <> without_pin(bytes);

-- HQ's signed head, on the last message of each batch. With it the messages can be handed back.
ALTER TABLE down ADD COLUMN signed BLOB;
