-- The journals and the down logs. Only trib-hq writes them. See schema/ledger/journal.sql.
--
--   journal ──fold──> holding, account.points_owed, posting, day_total, receipt
--      └── incarnation.booked_seq: the cursor, in the same transaction
--
-- Invariants
--   B1   trib.journal has exactly the sequence numbers 1..booked_seq of each incarnation.
--   B6   The down log has exactly the sequence numbers 1..down_seq of each incarnation.
--   B20  A booked reversal has exactly the body of the entry that it undoes, and no entry is undone twice.

-- The names of entry kinds, day totals and ledger accounts. schema/common/base.sql generates a function from each
-- table.
CREATE TABLE trib.kind (kind smallint PRIMARY KEY, name text NOT NULL UNIQUE);
INSERT INTO trib.kind (kind, name) VALUES
	(32, 'account_opened'),
	(33, 'card_linked'),
	(34, 'card_blocked'),
	(35, 'top_up'),
	(36, 'sale'),
	(37, 'refund'),
	(38, 'refund_top_up'),
	(39, 'points_redeemed'),
	(41, 'expired'),
	(42, 'slices_returned'),
	(43, 'receipt_handed_over'),
	(44, 'recall_refused'),
	(45, 'order_cancelled'),
	(47, 'day_sealed'),
	(48, 'shift'),
	(49, 'stock'),
	(50, 'pin_event'),
	(51, 'reversal'),
	(52, 'incarnation_ended'),
	(56, 'debt_returned'),
	(100, 'certificate_issued'),
	(101, 'quarantined'),
	(102, 'rule_set_published'),
	(103, 'granted'),
	(107, 'tier_changed'),
	(109, 'repaired'),
	(110, 'revived'),
	(111, 'fenced'),
	(112, 'released'),
	(113, 'booked_late'),
	(114, 'store_closed'),
	(115, 'redated'),
	(116, 'adjusted'),
	(117, 'period_closed'),
	(119, 'made_good'),
	(120, 'card_changed'),
	(121, 'moved'),
	(122, 'issued'),
	(123, 'booked_out'),
	(124, 'coupon_issued'),
	(125, 'rewarded'),
	(126, 'recouped');

CREATE TABLE trib.total_kind (LIKE trib.kind INCLUDING ALL);
INSERT INTO trib.total_kind (kind, name) VALUES
	(1, 'account_opened'),
	(2, 'top_up'),
	(3, 'sale'),
	(4, 'refund'),
	(5, 'refund_top_up'),
	(6, 'redemption'),
	(7, 'reversal_refund'),
	(8, 'reversal_refund_top_up'),
	(9, 'reversal_redemption'),
	(10, 'expired'),
	(11, 'revived'),
	(12, 'issued'),
	(13, 'booked_out'),
	(14, 'adjusted_up'),
	(15, 'adjusted_down'),
	(20, 'refund_to_card'),
	(21, 'reversal_refund_to_card'),
	(22, 'top_up_without_bonus'),
	(23, 'rewarded');

CREATE TABLE trib.ledger_account (LIKE trib.kind INCLUDING ALL);
INSERT INTO trib.ledger_account (kind, name) VALUES
	(1, 'tender_clearing'),
	(2, 'principal'),
	(3, 'bonus'),
	(4, 'points'),
	(5, 'uses'),
	(6, 'deferred_membership'),
	(7, 'revenue'),
	(8, 'promotion_cost'),
	(9, 'clearing'),
	(10, 'breakage'),
	(11, 'rounding'),
	(12, 'receivable'),
	(13, 'chain_loss'),
	(14, 'issued'),
	(15, 'opening_balance');

-- A row has up to 512 entries of one store and one business day. That takes a quarter of the space of single rows, and
-- a fifth of the work to write them. schema/ledger/journal.sql has the views that unpack the rows.
CREATE TABLE trib.journal (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	first_seq bigint NOT NULL,
	last_seq bigint NOT NULL,
	business_day date,             -- null: the entry is malformed
	is_loose boolean NOT NULL,     -- may be joined with its neighbours when the day is over
	head bytea NOT NULL,           -- of the last entry
	bytes bytea[] COMPRESSION lz4 NOT NULL, -- the entries: what was hashed and signed
	-- One element for each entry; the array is null if all its elements are.
	kind smallint[] COMPRESSION lz4 NOT NULL, -- the body's field number; 0 unknown
	at timestamptz[] COMPRESSION lz4,
	account uuid[] COMPRESSION lz4,
	amount bigint[] COMPRESSION lz4 NOT NULL, -- paid, payable or refunded; 0 where none applies
	order_no text[] COMPRESSION lz4,
	operator text[] COMPRESSION lz4,
	cancels smallint[] COMPRESSION lz4, -- the verb whose order the entry cancels
	-- JSON, as journal_prices.h of trib-hq describes it. As text, every query of the journal would read it; as
	-- json, PostgreSQL would parse it during booking.
	prices bytea[] COMPRESSION lz4,
	-- Set once a row's contents are in the archive. It is their key there, and their checksum.
	archive_hash bytea,
	PRIMARY KEY (store, incarnation, first_seq),
	CHECK (last_seq - first_seq BETWEEN 0 AND 511 AND cardinality(bytes) = last_seq - first_seq + 1)
);
ALTER TABLE trib.journal
	ALTER head SET STATISTICS 0, ALTER bytes SET STATISTICS 0, ALTER at SET STATISTICS 0,
	ALTER amount SET STATISTICS 0, ALTER prices SET STATISTICS 0;
-- With fastupdate, writers would wait in turn while PostgreSQL empties the index's pending list.
CREATE INDEX journal_account ON trib.journal USING gin (account) WITH (fastupdate = off);
CREATE INDEX journal_loose ON trib.journal (business_day, store, incarnation, first_seq) WHERE is_loose;
-- The list of transactions reads the journal day by day.
CREATE INDEX journal_day ON trib.journal (business_day, store);

-- The stores' signatures of their journals.
CREATE TABLE trib.signed_head (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	signed bytea NOT NULL,         -- Signed SignedHead, as received
	PRIMARY KEY (store, incarnation, seq)
);
ALTER TABLE trib.signed_head ALTER signed SET STATISTICS 0;

-- The order in which HQ has booked the entries of all journals.
CREATE TABLE trib.booking (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	store integer NOT NULL,
	incarnation integer NOT NULL,
	from_seq bigint NOT NULL,
	to_seq bigint NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);

-- HQ's messages to each incarnation.
CREATE TABLE trib.down_log (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	bytes bytea NOT NULL,          -- DownMessage
	head bytea NOT NULL,
	signed bytea NOT NULL,         -- Signed SignedHead for this seq
	at timestamptz NOT NULL DEFAULT now(),
	-- A message with a part is `bytes`, followed by the bytes of this part.
	part bytea,
	is_time_verified boolean NOT NULL DEFAULT true, -- as in the message
	PRIMARY KEY (store, incarnation, seq)
);
ALTER TABLE trib.down_log
	ALTER bytes SET STATISTICS 0, ALTER head SET STATISTICS 0, ALTER signed SET STATISTICS 0;
CREATE INDEX ON trib.down_log (store, incarnation, part) WHERE part IS NOT NULL;
CREATE INDEX ON trib.down_log (store, incarnation, seq) WHERE is_time_verified;

-- The entries that were reversed (B20). A reversal posts the opposite of the body that it carries. If a store could
-- invent that body, it could give itself points and discounts that no rule gives.
CREATE TABLE trib.undone (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	PRIMARY KEY (store, incarnation, seq)
);

-- Derived from HQ's own journal entries of kind `quarantined`.
CREATE TABLE trib.quarantine (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	account uuid,
	reason text NOT NULL,
	detail text,
	-- A repair deletes the entry's row. A void entry keeps its row, so that no report counts the entry.
	is_void boolean NOT NULL DEFAULT false,
	-- For a quarantined walk-in sale or its refund: the key that stands for that sale, in place of an account (G4).
	walk_in uuid,
	PRIMARY KEY (store, incarnation, seq)
);
CREATE INDEX ON trib.quarantine (account, store, incarnation, seq);

-- Batches that are not part of a journal, but are evidence of a fault or an attack.
CREATE TABLE trib.evidence (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	kind text NOT NULL,
	store integer NOT NULL,
	incarnation integer NOT NULL,
	first_seq bigint NOT NULL,
	region integer NOT NULL,       -- whose relay brought it
	batch bytea NOT NULL,          -- Batch: its items and signed head as received
	at timestamptz NOT NULL DEFAULT now()
);

-- trib-hq moves old rows of trib.signed_head, trib.down_log and trib.booking into the next three tables. So whole pages
-- of the first tables' indexes become empty, and PostgreSQL can reuse them. This table has the signed heads that
-- packing has kept. The hash chain links the entries before each of them to it.
CREATE TABLE trib.packed_head (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	signed bytea NOT NULL,         -- Signed SignedHead, as received
	PRIMARY KEY (store, incarnation, seq)
);

-- Consecutive down messages that end at last_seq.
CREATE TABLE trib.packed_down_log (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	last_seq bigint NOT NULL,
	head bytea NOT NULL,           -- these two of the last message
	signed bytea,
	messages bytea[] COMPRESSION lz4 CHECK (cardinality(messages) BETWEEN 1 AND 200),
	-- down_log.at of each message whose time was verified, else null. The array is null if all its elements are.
	verified_at timestamptz[] COMPRESSION lz4,
	archive_hash bytea,
	PRIMARY KEY (store, incarnation, last_seq)
);

-- Consecutive bookings of all stores, with one element in each array for each booking.
CREATE TABLE trib.packed_booking (
	last_no bigint PRIMARY KEY,
	hash bytea NOT NULL,           -- trib.hash_bookings() of this row
	nos bigint[] COMPRESSION lz4,
	stores integer[] COMPRESSION lz4,
	incarnations integer[] COMPRESSION lz4,
	from_seqs bigint[] COMPRESSION lz4,
	counts integer[] COMPRESSION lz4, -- of entries
	ats timestamptz[] COMPRESSION lz4,
	archive_hash bytea
);

-- How far packing has come.
CREATE TABLE trib.packing (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	packed_until date,             -- of the last finished pass
	store integer NOT NULL,        -- the present pass continues at this incarnation, or at the next that exists
	incarnation integer NOT NULL
);
INSERT INTO trib.packing (store, incarnation) VALUES (0, 0);
