-- Rule sets and tiers. schema/offers/rules.sql has the functions and the invariants.

-- Each published version of the rules.
CREATE TABLE trib.rule_set (
	version bigint PRIMARY KEY,
	name text NOT NULL,
	signed bytea NOT NULL,         -- Signed RuleSet, as sent
	source text NOT NULL,          -- the JSON that it was compiled from
	reason text NOT NULL,
	published_at timestamptz NOT NULL DEFAULT now(),
	parts bytea,                   -- its top, and `source` is empty; null: a plain set
	coupon_rules text[],           -- the ids of its rules with `issue`; null: a restore has lost its parts
	plans jsonb,                   -- its `memberships`, if it has any; a trigger sets it
	starts_at timestamp,           -- in store time; null: at once
	effective_at timestamptz,      -- when that is in the last of the stores
	proposal bigint,               -- whose changes have made it; null: a file, or a recovery
	is_recovered boolean NOT NULL DEFAULT false -- from a down log, after a restore
);
CREATE INDEX ON trib.rule_set (proposal) WHERE proposal IS NOT NULL;

-- The lists of changes that users have proposed (CG1). A proposal's subject names its list.
CREATE TABLE trib.rule_change (
	list text COLLATE "C",         -- the SHA-256 of the list as compact JSON, in hex
	n integer,                     -- its position in the list
	object text COLLATE "C" NOT NULL, -- see trib.changed_object()
	change json NOT NULL,          -- not jsonb, whose text would have another hash
	PRIMARY KEY (list, n)
);
CREATE INDEX ON trib.rule_change (object);

-- The parts of rule sets; common/io/rules/rule_source.h describes source, index and top. Each part is stored once,
-- however many versions have it.
CREATE TABLE trib.rule_part (
	hash bytea PRIMARY KEY CHECK (hash = sha256(bytes)),
	bytes bytea NOT NULL CHECK (length(bytes) BETWEEN 1 AND 16384)
);

-- The budgets of each published rule set, so that no report has to parse rule files. trib.budgets_of() reads them.
CREATE TABLE trib.rule_budget (
	version bigint NOT NULL,
	rule text COLLATE "C" NOT NULL,
	amount bigint,                 -- null: no limit
	count bigint,                  -- of receipts; null: no limit
	every text,                    -- 'day' or 'month'; null: for ever
	stores jsonb,                  -- these two as in the rule; null: all
	regions jsonb,
	PRIMARY KEY (version, rule)
);

-- What users call the things that rule sets and their catalogs define. A thing keeps the last name that it had, so
-- reports still name it after it has left the rules.
CREATE TABLE trib.display_name (
	kind text CHECK (kind IN ('rule', 'tier', 'account_type', 'article', 'category')),
	id text,                       -- of an article: its SKU. Packages and plans are rules
	zh text NOT NULL,
	en text NOT NULL,
	version bigint NOT NULL,       -- of the rule set that has given it this name; 0: it waits, or is built in
	PRIMARY KEY (kind, id)
);
INSERT INTO trib.display_name (kind, id, zh, en, version) VALUES
	('account_type', 'default', '默认卡种', 'Default', 0),
	('rule', 'base-points', '消费积分', 'Points for spending', 0),
	('rule', 'manual_off', '整单优惠', 'Order discount', 0),
	('rule', 'rounding', '抹零', 'Rounding', 0),
	('rule', 'points_pay', '积分抵现', 'Paid with points', 0);

-- Each account's tier status.
CREATE TABLE trib.tier_status (
	account uuid PRIMARY KEY,
	tier_no bigint NOT NULL,       -- rises with each decision that HQ must send to stores
	tier_until date,               -- null: no tier, or one for ever
	has_bought boolean NOT NULL,   -- false: it had no sale at its last tier review
	holds_from timestamptz,        -- outside of these times, by trib-hq's clock, the tier must be
	holds_to timestamptz,          -- decided anew
	-- The tiers of the running memberships. While there is one, account.tier is the highest of these and of
	-- `earned_tier`, which may also be a given one. Otherwise only account.tier has that tier.
	paid_tiers text[] NOT NULL DEFAULT '{}',
	earned_tier text NOT NULL DEFAULT '',
	given text,                    -- the tier that a user or an import gave last
	given_until date,
	given_reason text,
	-- The export that brings a card's money replaces the tier of an earlier export, but not one that a user gave
	-- since. `given_by` says who set `given` last: 'export', or 'user' after the card's first import. Otherwise it
	-- is null.
	given_by text CHECK (given_by IN ('export', 'user'))
);
CREATE INDEX ON trib.tier_status (holds_from) WHERE holds_from IS NOT NULL;
CREATE INDEX ON trib.tier_status (holds_to) WHERE holds_to IS NOT NULL;
CREATE INDEX ON trib.tier_status (account) WHERE paid_tiers <> '{}';

-- Each tier that an account has ever had.
CREATE TABLE trib.tier_had (
	account uuid NOT NULL,
	tier text NOT NULL,
	PRIMARY KEY (account, tier)
);

-- Top-ups that gave a tier, until a tier review has read them. Until then, their store has a newer tier than HQ.
CREATE TABLE trib.tier_top_up (
	account uuid NOT NULL,
	store integer NOT NULL,
	no bigint GENERATED ALWAYS AS IDENTITY,
	PRIMARY KEY (account, no)
);

-- The stores that know an account, because they asked for it or wrote an entry of it.
CREATE TABLE trib.account_known (
	account uuid NOT NULL,
	store integer NOT NULL,
	tier_no bigint NOT NULL,       -- the last one that HQ has sent to the store
	has_bought boolean,            -- null: the store does not have this fact
	PRIMARY KEY (account, store)
);

-- The progress of the tier review. The table has one row.
CREATE TABLE trib.tier_review (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	asked bytea NOT NULL,          -- a hash of what the rules ask for; empty: nothing
	booking bigint NOT NULL,       -- the last one whose accounts were gathered
	swept uuid,                    -- all accounts after this one are still to be gathered; null: none
	generation integer NOT NULL DEFAULT 0, -- rises when the histories must be built again
	counts_points boolean NOT NULL DEFAULT false, -- the histories have the points of each receipt
	top_up_no bigint NOT NULL DEFAULT 0 -- the histories have the top-ups of trib.tier_top_up up to this one
);
INSERT INTO trib.tier_review (asked, booking) VALUES ('', 0);

-- The accounts that wait for a tier review.
CREATE TABLE trib.tier_review_due (
	account uuid PRIMARY KEY,
	no bigint GENERATED ALWAYS AS IDENTITY UNIQUE
);

-- What the tier review needs of each account's entries, so that it need not read the journal. trib-hq fills the table
-- in the background.
CREATE TABLE trib.tier_history (
	account uuid PRIMARY KEY,      -- as in its entries: a merged account keeps its own row
	booking bigint NOT NULL,       -- the newest booking when the row was built
	generation integer NOT NULL,   -- the row is valid while trib.tier_review has the same number
	has_payout boolean NOT NULL,   -- HQ has cancelled one of its packages, and paid it out
	stores integer[] NOT NULL,     -- those that have an entry of the account
	sold_in integer[] NOT NULL,    -- those that have a sale
	recent bytea NOT NULL,         -- the latest receipts; a sale rewrites only these
	older bytea NOT NULL           -- the others; each has 8 bytes: see trib.tier_receipt()
) WITH (fillfactor = 85);
ALTER TABLE trib.tier_history ALTER recent SET STATISTICS 0, ALTER older SET STATISTICS 0;
ALTER TABLE trib.tier_history ALTER older SET STORAGE EXTERNAL, ALTER recent SET STORAGE MAIN;

-- Changes of receipts that the histories do not have yet.
CREATE TABLE trib.tier_correction (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	account uuid NOT NULL,
	store integer,                 -- this and the next three: the entry of the sale or top-up
	incarnation integer,
	seq bigint,
	kind smallint,
	receipts bytea                 -- to be appended; null: the history must be built again
);
CREATE INDEX ON trib.tier_correction (account);
