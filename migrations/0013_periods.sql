-- Closed months, settlement, expenses, liability and custody. schema/finance/ has the functions and the invariants.

-- The closed months.
CREATE TABLE trib.period (
	month date PRIMARY KEY,        -- its first day
	closed_at timestamptz NOT NULL,
	proposed_by text NOT NULL,
	approved_by text NOT NULL,
	reason text NOT NULL,
	lacks jsonb,                   -- what was missing at that time
	hash bytea,                    -- null: it is closing
	lost_hash bytea,               -- that it had before a restore
	is_redone boolean NOT NULL DEFAULT false -- its entries are being booked again
);

-- How far each incarnation was booked when the month was closed.
CREATE TABLE trib.period_cut (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	month date NOT NULL,
	seq bigint NOT NULL,
	PRIMARY KEY (store, incarnation, month)
);

-- The debts of closed months. `bonus` is what the debtor bears of bonuses and discounts; `principal` is all else.
CREATE TABLE trib.settlement (
	month date NOT NULL,           -- its first day
	debtor integer NOT NULL,
	creditor integer NOT NULL,
	principal bigint NOT NULL,
	bonus bigint NOT NULL,
	PRIMARY KEY (month, debtor, creditor)
);

-- One row for each booked refund of a top-up, and for each reversal. The reports' worker keeps it.
CREATE TABLE trib.saved_charge (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	posting_day date NOT NULL,
	account uuid,
	is_reversal boolean NOT NULL,
	debtor integer,
	creditors integer[],           -- null: the shares have yet to be computed
	fen bigint[],                  -- what the debtor owes to each of the creditors
	PRIMARY KEY (store, incarnation, seq)
);
CREATE INDEX ON trib.saved_charge (account);
CREATE INDEX ON trib.saved_charge (posting_day) WHERE creditors IS NULL;

-- The rates of output VAT. A rate holds from its month until the entity's next row (B141).
CREATE TABLE trib.vat_rate (
	entity text NOT NULL,
	month date NOT NULL,           -- its first day
	percent numeric(4, 2) NOT NULL CHECK (percent >= 0), -- 0: none
	set_by text NOT NULL,
	reason text NOT NULL,
	at timestamptz NOT NULL DEFAULT now(),
	PRIMARY KEY (entity, month)
);

-- The codes of each legal entity's accounting program, which the console puts into its files of vouchers. Both columns
-- are objects, as `accounts` and `parties` of a voucher mapping.
CREATE TABLE trib.voucher_codes (
	entity text PRIMARY KEY,
	format text NOT NULL,          -- the name of an example in deploy/examples/vouchers
	accounts jsonb NOT NULL,
	parties jsonb NOT NULL
);

-- Each change of what a store or HQ has spent in a month, or of its budget. Rows never change: the view trib.expense
-- has the latest of each store, month and category.
CREATE TABLE trib.expense_change (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	month date NOT NULL,           -- its first day
	store integer NOT NULL REFERENCES trib.store,
	category text NOT NULL,
	amount bigint NOT NULL,
	budget bigint NOT NULL CHECK (budget >= 0), -- 0: none
	set_by text NOT NULL,
	reason text NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX ON trib.expense_change (month, store, category, no DESC);

-- The cost of goods of closed months, at the catalog's costs when they were closed.
CREATE TABLE trib.goods_cost (
	month date NOT NULL,           -- its first day
	store integer NOT NULL,
	cost bigint NOT NULL,
	PRIMARY KEY (month, store)
);

-- The latest liability report for each month with which its movement begins. There are rows only while computing the
-- report takes longer than `liability_wait_s`. Nothing else reads them, and they can be deleted at any time.
CREATE TABLE trib.saved_liability (
	month date PRIMARY KEY,
	as_of timestamptz NOT NULL,
	took interval NOT NULL,
	report jsonb NOT NULL
);

-- The settings of custody reports. A row applies from its quarter on; a null in it keeps the earlier value. Rows never
-- change.
CREATE TABLE trib.custody_setting (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	entity text NOT NULL,
	basis_day date NOT NULL,       -- the quarter's last day
	settings jsonb NOT NULL,       -- as in POST /v1/custody/{quarter}/settings
	set_by text NOT NULL,
	reason text NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE trib.custody_trace (
	basis_day date PRIMARY KEY,
	at timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE trib.custody_account (
	basis_day date NOT NULL,
	no bigint NOT NULL,
	issuer integer NOT NULL,       -- the first store of the legal entity
	account uuid NOT NULL,         -- all zeroes: the entry names none
	principal bigint NOT NULL,
	expired bigint NOT NULL,
	PRIMARY KEY (basis_day, no)
);
