-- The daily close, and the bills of payment channels. See schema/finance/days.sql and schema/finance/bills.sql.
--
-- Invariants
--   B16  trib.day_seal has a row for each entry that seals a day.

-- The entries that seal a day (B16).
CREATE TABLE trib.day_seal (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,           -- of the entry
	business_day date NOT NULL,    -- that it seals
	at timestamptz NOT NULL,
	operator text,
	pos_stored_value bigint,       -- the till system's own figures; null: it gave none
	pos_count bigint,
	is_mismatch boolean NOT NULL,
	PRIMARY KEY (store, incarnation, seq)
);
CREATE INDEX ON trib.day_seal (store, business_day);

-- The last list of a till's orders that a user has uploaded for the day. It replaces the seal's list.
CREATE TABLE trib.day_list (
	store integer NOT NULL REFERENCES trib.store,
	business_day date NOT NULL,
	orders jsonb COMPRESSION lz4 NOT NULL, -- [{verb, name, amount}]
	given_by text NOT NULL,
	given_at timestamptz NOT NULL DEFAULT now(),
	booked numeric,                -- the sum of the day totals' counts when it was compared
	PRIMARY KEY (store, business_day)
);

-- The orders in which that list and the books differ.
CREATE TABLE trib.day_difference (
	store integer NOT NULL,
	business_day date NOT NULL,
	verb smallint NOT NULL,
	name text NOT NULL,
	tills bigint,                  -- null: the list lacks the order
	books bigint,                  -- null: the day lacks it
	PRIMARY KEY (store, business_day, verb, name)
);

-- Users' explanations of a day's differences.
CREATE TABLE trib.day_explanation (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	store integer NOT NULL REFERENCES trib.store,
	business_day date NOT NULL,
	basis text NOT NULL,           -- B101
	text text NOT NULL,
	given_by text NOT NULL,
	given_at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX ON trib.day_explanation (store, business_day);

-- The chain's accounts at payment channels.
CREATE TABLE trib.merchant (
	id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	channel text NOT NULL,
	merchant text NOT NULL,        -- its number at the channel
	tenders text[] NOT NULL,       -- under which tills book its payments
	entity text,                   -- whose stores use it; null: all do
	top_ups text,                  -- the order numbers of top-ups, with * and ?
	last_day date,                 -- after which no bill is expected
	added_on date NOT NULL DEFAULT (now() AT TIME ZONE interval '8 hours')::date, -- the first day to fetch
	-- The legal entities whose stores take store payments with it. Unlike `entity`, this changes only by approval.
	collects_for text[] NOT NULL DEFAULT '{}',
	UNIQUE (channel, merchant)
);

CREATE TABLE trib.bill (
	id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	merchant integer NOT NULL REFERENCES trib.merchant,
	day date NOT NULL,
	digest text NOT NULL,          -- of its lines, however they were packed
	n_lines integer NOT NULL,
	amount bigint NOT NULL,
	is_whole boolean NOT NULL DEFAULT false, -- until then it counts nowhere
	basis text,                    -- B104
	given_by text NOT NULL,
	given_at timestamptz NOT NULL DEFAULT now(),
	day_ends time NOT NULL DEFAULT '24:00', -- it has the 24 hours before this time of its day
	has_total boolean NOT NULL DEFAULT false, -- its file states a total, which confirms equal lines
	is_fetched boolean NOT NULL DEFAULT false, -- by trib-crm; otherwise a user has uploaded it
	difference jsonb,              -- from the fetched bill that it has replaced: see trib.replace_fetched_bill()
	UNIQUE (merchant, day, is_fetched)
);
CREATE UNIQUE INDEX ON trib.bill (merchant, day) WHERE is_whole;

CREATE TABLE trib.bill_line (
	bill integer NOT NULL,
	line integer NOT NULL,         -- in the file
	at timestamptz NOT NULL,
	amount bigint NOT NULL,        -- of the order; a refund's is below 0
	discount bigint NOT NULL,      -- the part of it that the merchant does not get
	fee bigint NOT NULL,
	store_code text NOT NULL,      -- may be a store's code
	channel_no text NOT NULL,
	merchant_no text NOT NULL,
	refund_no text NOT NULL,
	PRIMARY KEY (bill, line)
);
-- text_pattern_ops compares bytes, which is faster than the database's collation.
CREATE INDEX ON trib.bill_line (channel_no text_pattern_ops);
CREATE INDEX ON trib.bill_line (merchant_no text_pattern_ops) WHERE merchant_no <> '';

-- What booked entries took in or paid out by other tenders than cash and stored value, on days near a bill.
CREATE TABLE trib.payment (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	business_day date NOT NULL,
	day date NOT NULL,             -- of the bill that should have it
	at timestamptz NOT NULL,
	tender text NOT NULL,
	amount bigint NOT NULL,
	verb smallint NOT NULL,
	name text NOT NULL,            -- of the order; if its number starts anew each day, with lane and day
	order_no text NOT NULL,        -- without them
	payment_ref text,              -- a refund has that of its receipt
	like_line text,                -- a line that matches only by amount and time
	received_by integer,           -- of a refund: the store that received the payment, if it is another one
	-- One payment may pay for several top-ups (B103). The first of them has their sum.
	joint_amount bigint,
	joint_with bigint              -- in the others: the id of the first
);
CREATE INDEX ON trib.payment (store, incarnation, seq);
CREATE INDEX ON trib.payment (business_day);
CREATE INDEX ON trib.payment (day);
CREATE INDEX ON trib.payment USING hash (coalesce(payment_ref, order_no));

CREATE TABLE trib.payments_read (
	business_day date NOT NULL,
	store integer NOT NULL,
	count numeric NOT NULL,        -- the sum of the day totals' counts at that time
	PRIMARY KEY (business_day, store)
);

-- A line without a row here is a sale without a card.
CREATE TABLE trib.bill_result (
	bill integer NOT NULL,
	line integer NOT NULL,
	result text NOT NULL,
	store integer,
	payment bigint UNIQUE,         -- B103
	because text,                  -- why it is paid_not_booked
	-- How good a pair is: 0 for equal amounts and 2 for others, plus 1 if line and payment are days apart.
	rank smallint NOT NULL DEFAULT 0,
	PRIMARY KEY (bill, line)
);
CREATE INDEX ON trib.bill_result (bill) WHERE result IN ('paid_not_booked', 'other_amount');
CREATE INDEX ON trib.bill_result (payment) WHERE rank > 0;

CREATE TABLE trib.bill_sum (
	bill integer NOT NULL,
	store integer,                 -- null: the bill names none that we know
	result text NOT NULL,
	count bigint NOT NULL,
	amount bigint NOT NULL,
	discount bigint NOT NULL,
	fee bigint NOT NULL
);
CREATE INDEX ON trib.bill_sum (bill);

CREATE TABLE trib.bill_explanation (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	item text NOT NULL,
	result text NOT NULL,          -- it holds only for this one
	text text NOT NULL,
	given_by text NOT NULL,
	given_at timestamptz NOT NULL DEFAULT now(),
	-- The highest id in trib.payment when the explanation was given. It explains no top-up that HQ reads later.
	last_payment bigint
);
CREATE INDEX ON trib.bill_explanation (item);

-- The open items of all bills, for the console's to-do list. The table has at most one row, which a worker replaces.
CREATE TABLE trib.open_bill_cache (
	basis text PRIMARY KEY,        -- trib.bill_findings_basis() when the items were found
	items jsonb NOT NULL           -- [{item, day, result}]
);
