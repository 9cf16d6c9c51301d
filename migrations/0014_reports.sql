-- The sums behind the dashboard and the reports. Workers of trib-hq fill these tables from the journals: see
-- schema/reports/dashboard.sql and schema/reports/report_sums.sql.

-- Sums by five minutes and by hours of UTC (B150). Each order counts in one slot of each length.
CREATE TABLE trib.slot_total (
	minutes integer NOT NULL,      -- 5 or 60
	business_day date NOT NULL,
	store integer NOT NULL,
	slot timestamptz NOT NULL,     -- its start
	kind smallint NOT NULL,        -- 35 top-ups, 36 sales, 37 refunds of both less their reversals
	count bigint NOT NULL,
	amount numeric NOT NULL,
	PRIMARY KEY (minutes, business_day, slot, store, kind)
) WITH (fillfactor = 80);
-- For a store's first and last order of a day. The kinds are top_up and sale.
CREATE INDEX ON trib.slot_total (store, business_day, slot) WHERE minutes = 5 AND kind IN (35, 36);

CREATE TABLE trib.slot_cursor (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	PRIMARY KEY (store, incarnation)
) WITH (autovacuum_analyze_scale_factor = 10);

-- Entries that were in quarantine when the cursor passed them. They get their amounts only if they are repaired.
CREATE TABLE trib.slot_skipped (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	business_day date NOT NULL,
	PRIMARY KEY (store, incarnation, seq)
);

-- The orders of a store's hour. For last week's orders, `is_elapsed` holds up to the last whole five minutes.
CREATE TYPE trib.store_hour AS (
	store integer, is_today boolean, is_elapsed boolean, hour integer, kind smallint, count numeric, amount numeric
);

-- How far each journal is summed.
CREATE TABLE trib.report_cursor (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	PRIMARY KEY (store, incarnation)
) WITH (autovacuum_analyze_scale_factor = 10);

-- The entries that were in quarantine when the cursor passed them, until they are repaired and summed.
CREATE TABLE trib.report_skipped (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	PRIMARY KEY (store, incarnation, seq)
);

-- hq/core/reports/report_rows.h lists the topics, with the meaning of their items and numbers. SQL adds two more:
-- `members` (opened, imported), and `active` (active accounts, repeat accounts), whose item is a rule or ''.
CREATE TABLE trib.report_sum (
	n1 bigint NOT NULL,
	n2 bigint NOT NULL,
	n3 bigint NOT NULL,
	n4 bigint NOT NULL,
	n5 bigint NOT NULL,
	store integer NOT NULL,        -- -1: the whole chain
	day date NOT NULL,             -- the first day of the period
	topic text COLLATE "C" NOT NULL,
	period text COLLATE "C" NOT NULL, -- 'day' or 'month'; of the topic `active`, also 'week'
	item text COLLATE "C" NOT NULL,
	PRIMARY KEY (topic, period, store, day, item)
) WITH (fillfactor = 90);

-- How far each store's days are added to its months, for the topics of trib.deferred_topics() (B171).
CREATE TABLE trib.report_month (
	store integer PRIMARY KEY,
	days_from date NOT NULL,       -- this month and the later ones have only days; without a row, all months
	latest date NOT NULL           -- the latest month for which trib.sum_months() has looked at the store
);

-- The days on which an account has traded in a store. `orders` and `spend` are running totals: each begins with 0, and
-- has one more element for each of `days`. So two binary searches give the sums of any range. A long history
-- has several rows, so that a sale need not copy all of it. A day belongs to the first row whose `until` it has not
-- passed.
CREATE TABLE trib.account_sum (
	account uuid NOT NULL,
	store integer NOT NULL,
	until date NOT NULL,           -- 'infinity' until the row is full
	first_day date NOT NULL,       -- this and the next five repeat the ends of the arrays, to save most searches
	last_day date NOT NULL,
	all_orders integer NOT NULL,
	all_spend bigint NOT NULL,
	first_order date,
	last_order date,
	is_alone boolean NOT NULL,     -- the account has no other row of this rule
	is_alone_in_store boolean NOT NULL,
	rule text COLLATE "C" NOT NULL, -- the orders that a rule has applied to; '': all sales
	days date[] NOT NULL,
	orders integer[] NOT NULL,     -- less cancellations
	spend bigint[] NOT NULL,       -- less cancellations and refunds; of a rule, 0
	order_days date[] NOT NULL,    -- those days that have more orders than cancellations
	PRIMARY KEY (account, rule, until, store)
) PARTITION BY LIST (rule);
CREATE TABLE trib.account_sum_of_sales PARTITION OF trib.account_sum FOR VALUES IN ('') WITH (fillfactor = 90);
CREATE TABLE trib.account_sum_of_rules PARTITION OF trib.account_sum DEFAULT;
CREATE INDEX ON trib.account_sum (last_day) WHERE NOT is_alone;

-- How much of each category a member has bought and not returned, in thousandths. A merge moves the rows.
CREATE TABLE trib.account_category (
	account uuid NOT NULL,
	quantity bigint NOT NULL,
	category text COLLATE "C" NOT NULL,
	PRIMARY KEY (account, category)
) WITH (fillfactor = 90);
CREATE INDEX ON trib.account_category (category);

-- A copy of what the list of members filters and sorts by, for each remaining account: see
-- schema/members/member_list.sql. The figures have no index, so a sale writes only the row.
CREATE TABLE trib.saved_member (
	account uuid PRIMARY KEY,
	opened_at timestamptz NOT NULL,
	balance bigint NOT NULL,
	last_sale date NOT NULL,       -- '-infinity': none
	home_store integer NOT NULL,   -- may have been closed since
	status text NOT NULL,
	tier text NOT NULL
) WITH (fillfactor = 90);

-- The days on which an account has two or more sales in the whole chain, with a row for each store.
CREATE TABLE trib.account_busy_day (
	account uuid NOT NULL,
	day date NOT NULL,
	store integer NOT NULL,
	orders integer NOT NULL,
	in_chain integer NOT NULL,
	PRIMARY KEY (account, day, store)
);
CREATE INDEX ON trib.account_busy_day (in_chain, day);

-- The first opening of each account, or of any account that was merged into it.
CREATE TABLE trib.account_opening (
	account uuid PRIMARY KEY,
	at_ms bigint NOT NULL,
	day date NOT NULL,
	store integer NOT NULL,
	is_import boolean NOT NULL
);

-- The stores and business days that have an order number or a payment reference with this hash. The worker that sums
-- entries for the reports fills it: see schema/reports/transactions.sql.
CREATE TABLE trib.order_key (
	key integer NOT NULL,
	day date NOT NULL,
	store integer NOT NULL,
	PRIMARY KEY (key, day, store)
);

-- A row that entries add to the sums. SQL fills in `root`: the account into which `account` was merged, or itself.
CREATE TYPE trib.report_row AS (
	topic text, store integer, day date, item text, account uuid, root uuid,
	n1 bigint, n2 bigint, n3 bigint, n4 bigint, n5 bigint
);

-- One day of a row of trib.account_sum.
CREATE TYPE trib.visit AS (
	account uuid, root uuid, rule text, store integer, until date, day date, orders bigint, spend bigint
);

-- What a report is asked for.
CREATE TYPE trib.report_request AS (
	from_day date,
	to_day date,
	grouped_by text,     -- as in the API; or 'total'
	stores integer[],    -- in rising order
	regions integer[],   -- of each of `stores`; 0: none
	is_chain boolean,    -- these are all stores, and HQ
	is_previous boolean, -- it is the range for the comparison
	keys integer[],      -- the groups that get a row even if they are empty
	until_minute integer -- if `to_day` is today: the minutes of it that are over, in steps of five
);

-- Which members are listed. A null is no condition, and both ends of a range are included.
CREATE TYPE trib.member_filter AS (
	stores text[],       -- the home store's code
	tiers text[],        -- '': no tier
	statuses text[],
	categories text[],
	accounts uuid[],     -- that meet the conditions of trib-crm
	min_balance bigint,
	max_balance bigint,
	opened_from date,
	opened_to date,
	last_sale_from date,
	last_sale_to date    -- also matches members without any sale
);
