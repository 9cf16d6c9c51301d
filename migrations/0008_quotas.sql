-- Quotas, and what counts against them. See schema/access/quotas.sql, schema/ledger/limits.sql and
-- schema/access/quota_totals.sql.

-- All limits on what one store or user may do. Those of loss prevention have `beyond` = 'report': they refuse nothing,
-- and open no alert.
CREATE TABLE trib.quota (
	quota text NOT NULL,
	scope text NOT NULL CHECK (scope IN ('store', 'user')),
	unit text NOT NULL CHECK (unit IN ('fen', 'points', 'count', 'percent', 'minutes')),
	period text NOT NULL CHECK (period IN ('day', 'hour', 'ten_minutes', 'order', 'unpaid')),
	beyond text NOT NULL CHECK (beyond IN ('refused', 'alert', 'report')),
	default_limit bigint NOT NULL CHECK (default_limit >= 0),
	position integer NOT NULL,     -- in lists
	PRIMARY KEY (quota, scope)
);
INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position) VALUES
	('fetched', 'store', 'fen', 'day', 'refused', 1000000, 10),
	('fetched_own', 'store', 'fen', 'day', 'refused', 10000000, 20),
	('fetched_points', 'store', 'points', 'day', 'refused', 500000, 30),
	('refilled', 'store', 'fen', 'day', 'refused', 2000000, 35),
	('queued', 'store', 'fen', 'unpaid', 'refused', 0, 37), -- 0: the store queues no orders
	('queued_per_card', 'store', 'fen', 'unpaid', 'refused', 20000, 38),
	('receipts', 'store', 'count', 'hour', 'refused', 60, 40),
	('online_orders', 'store', 'fen', 'day', 'refused', 1000000, 42), -- at shelf prices
	('ordered_per_account', 'store', 'fen', 'day', 'refused', 200000, 43), -- value and points, for each account
	('issued', 'store', 'fen', 'day', 'alert', 10000000, 50),
	('unverifiable', 'store', 'fen', 'day', 'alert', 200000, 55), -- collected by the tender `other`
	('paid_out', 'store', 'fen', 'day', 'alert', 500000, 60),
	('cash_refunds', 'store', 'fen', 'day', 'alert', 500000, 62), -- of sales
	('gateway_refunds', 'store', 'fen', 'day', 'refused', 500000, 65), -- beyond it, they wait for finance
	('order_refunds', 'store', 'fen', 'day', 'refused', 1000000, 67), -- the same, of online orders before Start
	('points_earned', 'store', 'points', 'day', 'alert', 500000, 70),
	('points_debt', 'store', 'points', 'day', 'alert', 10000, 80),
	('subsidies', 'store', 'fen', 'day', 'alert', 200000, 90),
	('rewards', 'store', 'count', 'day', 'alert', 50, 95), -- for the accounts that it has opened lately
	('small_changes', 'store', 'fen', 'day', 'refused', 200000, 100),
	('card_changes', 'store', 'count', 'day', 'refused', 200, 110),
	('awards', 'store', 'fen', 'day', 'refused', 100000, 115), -- extensions
	('blocks', 'store', 'count', 'day', 'refused', 200, 120),
	('added_pins', 'store', 'count', 'day', 'refused', 10, 125), -- by opening existing cards again
	('wrong_pins', 'store', 'count', 'hour', 'refused', 20, 130),
	('phone_searches', 'store', 'count', 'day', 'refused', 1000, 140),
	('phone_searches_hour', 'store', 'count', 'hour', 'refused', 200, 150),
	('misses', 'store', 'count', 'ten_minutes', 'refused', 100, 160), -- for each lane of the store
	('staff_events', 'store', 'count', 'day', 'refused', 20000, 163), -- beyond it, they wait on the host
	('reception_uses', 'store', 'count', 'day', 'alert', 50, 166), -- for each device; beyond it, none is logged
	('loss_refunds', 'store', 'count', 'day', 'report', 5, 170),
	('loss_refund_percent', 'store', 'percent', 'day', 'report', 20, 172),
	('loss_cancel_minutes', 'store', 'minutes', 'order', 'report', 10, 174),
	('loss_account_sales', 'store', 'count', 'day', 'report', 10, 176),
	('small_changes', 'user', 'fen', 'day', 'refused', 1000000, 200),
	('revived', 'user', 'fen', 'day', 'refused', 200000, 203), -- expired principal
	('cancelled_packages', 'user', 'fen', 'day', 'refused', 1000000, 204), -- at HQ, without approval
	('paid_by_hand', 'user', 'fen', 'day', 'refused', 500000, 205), -- refunds that are marked so without approval
	('awards', 'user', 'fen', 'day', 'refused', 400000, 206), -- tiers given by hand, and extensions
	('coupons', 'user', 'count', 'day', 'refused', 200, 207),
	('member_records', 'user', 'count', 'day', 'refused', 50, 210),
	('member_lookups', 'user', 'count', 'day', 'refused', 1000, 215), -- searches by phone, and records viewed
	('revealed_phones', 'user', 'count', 'day', 'refused', 50, 216),
	('failed_sign_ins', 'user', 'count', 'day', 'alert', 50, 220),
	('contacts', 'user', 'count', 'day', 'refused', 200000, 225),
	('page_members', 'user', 'count', 'day', 'refused', 50000, 226),
	('page_guesses', 'user', 'count', 'day', 'refused', 5000, 227),
	('revealed_phones', 'store', 'count', 'day', 'refused', 50, 228),
	('online_refunds', 'user', 'count', 'day', 'refused', 20, 229),
	('page_blocks', 'user', 'count', 'day', 'refused', 200, 231),
	('page_packages', 'user', 'fen', 'day', 'refused', 10000000, 230); -- cancelled uses, at their list price

-- The limits that users have set. A subject has at most one permanent limit and one temporary limit for each quota.
CREATE TABLE trib.quota_setting (
	quota text NOT NULL,
	scope text NOT NULL,
	subject text NOT NULL,         -- a store's code, a user's name, or '' for the chain
	most bigint CHECK (most >= 0), -- null: no limit
	until date,                    -- the last day of a temporary limit; null: the permanent limit
	FOREIGN KEY (quota, scope) REFERENCES trib.quota
);
CREATE UNIQUE INDEX ON trib.quota_setting (quota, scope, subject, (until IS NULL));

-- Each change of trib.quota_setting, with its reason.
CREATE TABLE trib.quota_change (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	quota text,                    -- null: all quotas
	scope text,                    -- null: both scopes
	subject text NOT NULL,
	value text NOT NULL,           -- a number, 'none' or 'default'
	until date,
	reason text NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);

-- What trib.quota_take() has counted in the last day.
CREATE TABLE trib.quota_use (
	quota text NOT NULL,
	scope text NOT NULL,
	subject text NOT NULL,
	at timestamptz NOT NULL DEFAULT now(),
	amount bigint NOT NULL,
	item text
);
CREATE INDEX ON trib.quota_use (quota, scope, subject, at);
CREATE INDEX ON trib.quota_use (item, quota, scope, subject) WHERE item IS NOT NULL;

-- How far HQ has read each incarnation's journal. `day` is the newest business day up to there.
CREATE TABLE trib.quota_cursor (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	day date,
	PRIMARY KEY (store, incarnation)
) WITH (autovacuum_analyze_scale_factor = 10);

CREATE TABLE trib.quota_day (
	day date NOT NULL,
	store integer NOT NULL,
	quota text NOT NULL,
	seen numeric NOT NULL,         -- the total that the books had for this day when HQ last read it
	used numeric NOT NULL,         -- what counts against the quota on this day
	-- True: the total has grown after users closed its alert, and the next alert may not open yet.
	is_unreported boolean NOT NULL DEFAULT false,
	PRIMARY KEY (day, store, quota)
);
CREATE INDEX ON trib.quota_day (day) WHERE is_unreported;

-- The sums of HQ's entries `granted` of the last four weeks. Each grant's transaction updates them.
CREATE TABLE trib.away (
	store integer NOT NULL,
	minute timestamptz NOT NULL,
	incarnation integer NOT NULL,
	fen bigint NOT NULL,           -- of other issuers' lots, less what was returned
	receipts bigint NOT NULL,      -- of other stores
	own_fen bigint NOT NULL DEFAULT 0, -- of the store's own lots
	points bigint NOT NULL DEFAULT 0,
	PRIMARY KEY (store, minute, incarnation)
);

-- What a holder got of a lot in each minute of the last day. All minutes are kept, because a recovery books grants
-- ahead of their returns.
CREATE TABLE trib.away_lot (
	account uuid NOT NULL,
	lot bigint NOT NULL,
	holder integer NOT NULL,
	minute timestamptz NOT NULL,
	fen bigint NOT NULL,           -- points, if the lot is below 0
	PRIMARY KEY (account, lot, holder, minute)
);
-- For trib.fetched_evidence(), which runs in the transaction of a grant. The index has only other issuers' lots.
-- Without that condition the planner would prefer it to the primary key, and each return would read a minute's grants.
CREATE INDEX away_lot_fetched ON trib.away_lot (holder, minute)
WHERE ((lot >> 42) & 1048575)::integer <> holder & 1048575;
