-- Accounts, their value, and the postings. Value and receipts move between stores through HQ:
--
--   holding(A) ──slices returned──> holding(0), the pool ──granted──> transit ──covered──> holding(B)
--
-- Each key contains the store or the account, so that the tables could be distributed over several servers.
--
-- Invariants
--   B2   holding, posting, day_total and points_owed equal the fold of the journal in the order of booking, without
--        the quarantined entries.
--   B3   A holding's principal and bonus are at least 0, and at most what was issued. B23 and B61 have the exceptions.
--   B4   For each store, day and unit, the sum of the debits equals the sum of the credits.
--   B5   receipt.refunded is the sum of the refunds of that sale or top-up, less the reversed ones. It is never below
--        0 or above the receipt's amount.
--   B7   For each lot, what was issued, less what was spent, refunded or has expired, equals the sum of its holdings,
--        including the pool's, and of its transit.
--   B8   transit has exactly the granted slices that no entry covers. An entry covers the messages up to its down
--        position that existed when it was booked.
--   B9   Only a receipt's holder can refund it or hand it over.
--   B10  A lot's holdings and transit together never exceed what was issued of it.

-- Each customer's account.
CREATE TABLE trib.account (
	account uuid PRIMARY KEY,
	account_type text NOT NULL,
	tier text NOT NULL DEFAULT '',
	status text NOT NULL DEFAULT 'active' CHECK (status IN ('active', 'blocked', 'closed')),
	home_store integer NOT NULL,
	card_no_masked text NOT NULL,
	points_owed bigint NOT NULL DEFAULT 0 CHECK (points_owed >= 0),
	opened_at timestamptz NOT NULL,
	has_pin boolean NOT NULL DEFAULT false,
	pin_sealed bytea,              -- the PIN's verifier, encrypted
	has_member boolean,            -- its limits depend on this; null: the opening does not say
	merged_into uuid CHECK (merged_into <> account),
	pin_no bigint,                 -- of the decision that set the PIN; an empty pin_sealed: one must be set
	unproven_at timestamptz,       -- of its last change without the customer's proof or an approval (IC8)
	is_taken_over boolean NOT NULL DEFAULT false,
	old_system integer,            -- the store in whose old system its money is
	is_sent_back boolean NOT NULL DEFAULT false,
	is_home_chosen boolean NOT NULL DEFAULT false, -- ONLINE has opened it, for the store that the member chose
	-- As in struct usual. These are hints, which the books check does not prove (AV1).
	usual_store integer,           -- null: none is named yet, and refills go to the home. 0: no store
	last_seller integer NOT NULL DEFAULT 0,
	last_granted integer NOT NULL DEFAULT 0,
	usual_moved_on date            -- the last day on which a store ceased to be the usual one (MC3)
);
CREATE INDEX ON trib.account (home_store);
CREATE INDEX ON trib.account (merged_into) WHERE merged_into IS NOT NULL;
-- The list's usual order. Neither column changes, so ingest touches this index only when it opens an account, or when
-- a changed row has to move to another page.
CREATE INDEX ON trib.account (opened_at, account);

-- Each card. The database has no key for its number: see common/core/card_seal.h.
CREATE TABLE trib.card (
	card uuid PRIMARY KEY,         -- the keyed hash of its number, as in trib.card_state
	account uuid NOT NULL,         -- after all merges
	sealed bytea NOT NULL,         -- its number, encrypted
	masked text NOT NULL,
	linked_at timestamptz          -- null: it has opened an account
);
CREATE INDEX ON trib.card (account);
CREATE INDEX ON trib.card (right(masked, 4));

-- What each holder has of each lot. Only the books check and regional logins read by holder. A sale changes no indexed
-- column unless it empties a row, so with free space on the page it touches no index.
CREATE TABLE trib.holding (
	node integer NOT NULL,
	account uuid NOT NULL,
	lot bigint NOT NULL,
	unit smallint NOT NULL,
	principal bigint NOT NULL CONSTRAINT holding_principal_check CHECK (principal >= 0 OR node = 0),
	bonus bigint NOT NULL CONSTRAINT holding_bonus_check CHECK (bonus >= 0 OR node = 0),
	issuer integer NOT NULL,
	expires date,                  -- last day it may be spent; null: never
	issued_at timestamptz,
	issued_principal bigint NOT NULL,
	issued_bonus bigint NOT NULL,
	-- In the pool: the fen granted so far, which determine the shares of bonus.
	moved bigint NOT NULL DEFAULT 0 CHECK (moved >= 0),
	-- For a lot of value, `expires` is the last day of its bonus, and this is that of its principal. Null: never.
	principal_expires date,
	-- Who bears the lot's bonus, in hundredths of a fen of the whole bonus; null: nothing. Only the issuer's row
	-- has these two, and it stays when it is empty.
	hq_bears bigint,
	issuer_bears bigint,
	-- What was spent twice can also be refunded twice. So each loss lets its lot hold that much more.
	excess bigint,
	is_empty boolean GENERATED ALWAYS AS (principal = 0 AND bonus = 0) STORED,
	PRIMARY KEY (account, lot, node, unit),
	CHECK (unit = 2 OR (principal <= issued_principal + coalesce(excess, 0)
		AND bonus <= issued_bonus + coalesce(excess, 0))) -- points lots gather
) WITH (fillfactor = 60);
-- An empty row stays, because a refund needs its terms. What runs for each sale skips such rows with this index. If its
-- condition named the amounts, each sale would write to all indexes.
CREATE INDEX holding_not_empty ON trib.holding (account) WHERE NOT is_empty;
-- Reminders and reports ask what expires soon. Few lots have a last day.
CREATE INDEX ON trib.holding (expires) WHERE expires IS NOT NULL;
CREATE INDEX ON trib.holding (principal_expires) WHERE principal_expires IS NOT NULL;

-- Slices on their way to a store. Their lot's terms are in the pool's row. Ingest deletes the rows that an entry
-- covers, and gets TB006 if they are not the expected ones.
CREATE TABLE trib.transit (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,           -- of the down message that carries it
	account uuid NOT NULL,
	lot bigint NOT NULL,
	unit smallint NOT NULL,
	principal bigint NOT NULL CHECK (principal >= 0),
	bonus bigint NOT NULL CHECK (bonus >= 0),
	want bigint NOT NULL,          -- the store's number of what it asked for
	PRIMARY KEY (store, incarnation, seq, account, lot, unit)
);
CREATE INDEX ON trib.transit (account, lot);

-- The pool's slices, by the next day after which a part of them has expired (B11).
CREATE TABLE trib.pool_expiry (
	expires date NOT NULL,
	account uuid NOT NULL,
	lot bigint NOT NULL,
	PRIMARY KEY (expires, account, lot)
);

-- The points that an account owes, by the holder that collects them.
CREATE TABLE trib.points_debt (
	account uuid NOT NULL,
	node integer NOT NULL,         -- the holder that collects it
	owed bigint NOT NULL CHECK (owed >= 0),
	passed bigint NOT NULL DEFAULT 0, -- the sum taken over from other incarnations; HQ sends it to the host
	PRIMARY KEY (account, node)
);

-- The receipts that have had a refund, or have left the store that issued them. A row stays when all its refunds are
-- reversed.
CREATE TABLE trib.receipt (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,           -- of the sale's entry
	amount bigint NOT NULL,
	refunded bigint NOT NULL CHECK (refunded <= amount),
	holder integer,                -- who has it; 0: HQ; null: the incarnation that issued it
	order_no text,                 -- by which HQ finds it after it has left its store
	returned bytea,                -- the message Returned of its last refund or handover
	points_returned bigint NOT NULL DEFAULT 0, -- at most the points that paid
	PRIMARY KEY (store, incarnation, seq),
	CHECK (refunded >= 0)
);
CREATE INDEX ON trib.receipt (store, order_no) WHERE order_no IS NOT NULL;

-- What refunds have put into a lot and its credit lot, and how much of that as principal into the lot itself. Refunds
-- by a fenced host that has lost the receipt count separately: then `holder` is not 0. The lot 0 has what was refunded
-- of the sale's services, and as `principal` the discounts that these refunds have reversed (B43). A lot below 0 is a
-- store, negated, and has HQ's part of the discounts that were reversed at this store's cost.
CREATE TABLE trib.put_back (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	lot bigint NOT NULL,
	holder integer NOT NULL,
	fen bigint NOT NULL,
	principal bigint NOT NULL,
	PRIMARY KEY (store, incarnation, seq, lot, holder)
);

-- The debits and credits of each store and day.
CREATE TABLE trib.posting (
	store integer NOT NULL,
	business_day date NOT NULL,
	ledger_account smallint NOT NULL,
	party1 integer NOT NULL,
	party2 integer NOT NULL,
	unit smallint NOT NULL,
	debit bigint NOT NULL CHECK (debit >= 0),
	credit bigint NOT NULL CHECK (credit >= 0),
	PRIMARY KEY (store, business_day, ledger_account, party1, party2, unit)
);

-- Consecutive entries that are posted on another day than their business day (B120).
CREATE TABLE trib.posting_run (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	first_seq bigint NOT NULL,
	last_seq bigint NOT NULL,
	posting_day date NOT NULL,
	is_carried boolean NOT NULL,   -- the entries would belong to a month that was closed
	PRIMARY KEY (store, incarnation, first_seq)
);
CREATE INDEX ON trib.posting_run (posting_day);

-- The counts and amounts of each store's day, by trib.total_kind.
CREATE TABLE trib.day_total (
	store integer NOT NULL,
	business_day date NOT NULL,
	kind smallint NOT NULL,
	tender smallint NOT NULL,
	unit smallint NOT NULL,
	count bigint NOT NULL,
	amount bigint NOT NULL,
	PRIMARY KEY (store, business_day, kind, tender, unit)
);

-- The stores to which HQ must send the facts of an account.
CREATE TABLE trib.facts_due (
	store integer NOT NULL,
	account uuid NOT NULL,
	-- Rises when the facts become due again, so that HQ does not delete the row after sending older facts.
	turn integer NOT NULL DEFAULT 0,
	PRIMARY KEY (store, account)
);
