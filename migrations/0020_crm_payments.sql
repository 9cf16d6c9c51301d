-- Online payments, store payments and automatic renewals. schema/payments/crm_payments.sql and
-- schema/payments/crm_store_payments.sql have the states and functions of payments.

CREATE TABLE crm.payment (
	number text PRIMARY KEY,       -- "OL…": the order's number at the gateway and at ONLINE; "SP…" in a store
	account uuid CHECK ((account IS NULL) = (node IS NOT NULL)),
	gateway text NOT NULL,
	amount bigint NOT NULL CHECK (amount > 0),
	package text,
	created_at timestamptz NOT NULL,
	state text NOT NULL DEFAULT 'created'
		CHECK (state IN ('created', 'paid', 'credited', 'refunding', 'refunded', 'failed', 'closed')),
	step text DEFAULT 'query'
		CHECK (step IN ('charge', 'query', 'close', 'reverse', 'credit', 'cancel', 'refund', 'pay_out')),
	peer text GENERATED ALWAYS AS (
		CASE
			WHEN node IS NOT NULL AND txn IS NOT NULL THEN 'books ' || gateway
			WHEN node IS NOT NULL THEN 'store ' || gateway
			WHEN step IN ('credit', 'cancel', 'refund') THEN 'online'
			ELSE gateway
		END
	) STORED,
	due_at timestamptz,
	failures integer NOT NULL DEFAULT 0, -- in a row
	callbacks integer NOT NULL DEFAULT 0,
	asked_at timestamptz,          -- for when the result page has last made its query due
	waits_since timestamptz,       -- since when money may have been neither credited nor refunded
	reason text,                   -- the code of the last failure or refusal
	transaction text,              -- the gateway's number
	txn text,                      -- of the top-up, or of the entry that uses a store payment
	-- It is derived, so a refund that a restore has lost cannot be paid again.
	refund_number text GENERATED ALWAYS AS ('RF' || substr(number, 3)) STORED,
	refunded_by text,              -- the user; null if the member has asked, or ONLINE has refused the top-up
	cause text,                    -- 'customer', 'merchant', or 'unused': the customer's, and all or nothing
	credits text[],                -- the txns of the store credit that the refund takes too (CR27)
	refunds integer NOT NULL DEFAULT 0, -- how many were begun; ONLINE has refused all but the last
	paid_out bigint CHECK (paid_out BETWEEN 0 AND amount),
	plan text,                     -- the membership that it buys
	expected_terms jsonb,          -- of the plan, package or bonus, to which the member has agreed
	order_no text,                 -- the order's number at ONLINE; null: `number`
	subscription text,             -- of a renewal. A payment that is under way outlasts a forgotten member's row.
	merchant text,                 -- its number at the gateway, which stays if the chain changes its merchant
	is_unused boolean NOT NULL DEFAULT false, -- the gateway or ONLINE has no order with its number

	-- Only in a store payment
	node integer,                  -- the store; 0: a merchant check
	incarnation integer,           -- of the last host that has asked about it
	store text,                    -- its code
	is_link boolean NOT NULL DEFAULT false, -- it is of an online order, whose customer pays by a link
	is_merchant_guessed boolean NOT NULL DEFAULT false, -- a restore may have lost its charge (SP9)
	pay_by timestamptz,            -- a query from then on that finds it unpaid makes it fail (SP4)
	refusal text,                  -- why it fails, in a word for cashiers
	failed_at timestamptz,
	voided_at timestamptz,
	void_seq bigint,               -- the refund waits until the host's journal is booked up to here (SP6)
	void_mac text,                 -- shows that trib-crm has got the void (SP15)
	CHECK ((step IS NULL) = (due_at IS NULL)),
	CHECK (node IS NOT NULL OR (step IS NULL) = (state IN ('credited', 'refunded', 'closed'))),
	CHECK (plan IS NULL OR package IS NULL),
	CHECK (gateway IN ('wechat', 'alipay') OR gateway = 'stored_value' AND subscription IS NOT NULL)
);
CREATE INDEX ON crm.payment (account);
CREATE INDEX ON crm.payment (created_at, number);
CREATE INDEX ON crm.payment (created_at, number) WHERE node IS NULL;
CREATE INDEX ON crm.payment (transaction);
CREATE INDEX ON crm.payment (order_no) WHERE is_link;
CREATE INDEX ON crm.payment (node) WHERE state IN ('created', 'failed') AND txn IS NULL;
CREATE INDEX ON crm.payment (voided_at) WHERE node IS NOT NULL AND state = 'paid';
CREATE INDEX ON crm.payment (peer, (subscription IS NULL), due_at) WHERE due_at IS NOT NULL;

-- Money that a gateway returns to a payer. schema/payments/crm_refunds.sql has the states and functions.
CREATE TABLE crm.refund (
	id text PRIMARY KEY,           -- "RF…". It is derived, so a refund that a restore has lost is not paid again.
	attempt integer NOT NULL DEFAULT 1, -- the gateway has closed the earlier ones
	number text GENERATED ALWAYS AS (CASE attempt WHEN 1 THEN id ELSE id || 'N' || attempt::text END) STORED,
	kind text NOT NULL CHECK (kind IN ('online', 'void', 'payout')),
	payment text NOT NULL,         -- after a restore, its row may come back later
	gateway text NOT NULL,
	amount bigint NOT NULL CHECK (amount > 0),
	store text,                    -- the code of the store that has refunded or voided; null: HQ or trib-crm
	txn text,                      -- of a payout
	receipt text,                  -- the txn of the sale or top-up that it refunds, if that names the payment
	created_at timestamptz NOT NULL,
	state text NOT NULL DEFAULT 'new' CHECK (state IN (
		'new', 'invalid', 'held', 'requested', 'refused', 'accepted', 'abnormal',
		'refunded', 'paid_by_hand', 'declined'
	)),
	step text CHECK (step IN ('check', 'query', 'request', 'end')),
	due_at timestamptz CHECK ((step IS NULL) = (due_at IS NULL)),
	hold text,                     -- why it needs finance before a request; with 'quota', only beyond the quota
	requested_at timestamptz,
	refusal text,                  -- the code with which the gateway has refused the last request
	failures integer NOT NULL DEFAULT 0, -- since the last progress
	reason text,                   -- why it has not ended
	decided_by text,               -- the user who has released or ended it
	note text                      -- their reason
);
CREATE INDEX ON crm.refund (payment);
CREATE INDEX ON crm.refund (created_at, id);
CREATE INDEX ON crm.refund (decided_by) WHERE decided_by IS NOT NULL;
CREATE INDEX ON crm.refund (gateway, due_at) WHERE due_at IS NOT NULL;
CREATE INDEX ON crm.refund (created_at) WHERE state NOT IN ('refunded', 'paid_by_hand', 'declined');

-- One row: how much of trib-crm's file payments the database has had (CR25).
CREATE TABLE crm.payment_file (
	is_only_row boolean PRIMARY KEY DEFAULT true CHECK (is_only_row),
	bytes bigint NOT NULL DEFAULT 0,
	mark text NOT NULL DEFAULT ''  -- a hash of the last of these bytes
);
INSERT INTO crm.payment_file DEFAULT VALUES;

-- The bills that HQ lacks and trib-crm tries to fetch. See schema/payments/crm_bills.sql.
CREATE TABLE crm.bill_fetch (
	gateway text NOT NULL,
	merchant text NOT NULL,
	day date NOT NULL CHECK (day BETWEEN '2020-01-01' AND '2099-12-31'),
	due_at timestamptz NOT NULL DEFAULT now(),
	attempts integer NOT NULL DEFAULT 0,
	reason text NOT NULL DEFAULT 'not_fetched' CHECK (
		reason IN ('not_fetched', 'not_ready', 'gateway_refuses', 'gateway_unreachable', 'file_damaged')
	),
	detail text CHECK (length(detail) <= 300), -- the gateway's code and message, or what is wrong with the file
	PRIMARY KEY (gateway, merchant, day)
);

-- Memberships that renew automatically. schema/payments/crm_renewals.sql has their states and functions.
CREATE TABLE crm.subscription (
	id text PRIMARY KEY CHECK (id ~ '^[0-9a-f]{32}$'), -- random; also the agreement's code at the gateway
	account uuid NOT NULL,
	plan text NOT NULL,
	tier text NOT NULL,
	order_key uuid,                -- stands for the account in the numbers of orders, from its second tier on (RN2)
	method text NOT NULL CHECK (method IN ('stored_value', 'wechat', 'alipay', 'external')),
	merchant text CHECK ((merchant IS NOT NULL) = (method IN ('wechat', 'alipay'))),
	price bigint NOT NULL CHECK (price > 0),
	months integer NOT NULL,       -- that this price buys
	terms text NOT NULL,           -- the text to which the member has agreed
	notice_days integer NOT NULL DEFAULT 0, -- that the terms promise
	agreed_at timestamptz NOT NULL,
	state text NOT NULL CHECK (state IN ('pending', 'active', 'ended')),
	ended_at timestamptz CHECK ((ended_at IS NOT NULL) = (state = 'ended')),
	ended_by text,                 -- the user who has cancelled it
	reason text,                   -- why it has ended, or what holds it up

	-- The agreement
	agreement_id text,             -- the gateway's
	checked_at timestamptz,
	is_doubted boolean NOT NULL DEFAULT false,
	next_date date,                -- Alipay's

	-- The cycle: what was done for this `paid_until`
	paid_until date,
	due_on date,                   -- the day of the next attempt, if it is known
	notice bigint,                 -- the last one, in crm.outbox
	notice_price bigint,
	announced_on date,
	quoted_at timestamptz,
	quoted_price bigint,
	is_warned boolean NOT NULL DEFAULT false,
	rejections integer NOT NULL DEFAULT 0, -- of charges with an unknown code, since the last attempt that counted

	-- The work: a call or else a decision is due. Neither is, once it has ended and its agreement is terminated.
	due_at timestamptz CHECK (due_at IS NOT NULL OR state = 'ended'),
	step text CHECK (step IN ('check', 'announce', 'move', 'quote', 'terminate')),
	peer text GENERATED ALWAYS AS (
		CASE WHEN step = 'quote' THEN 'online' WHEN step IS NOT NULL THEN method END
	) STORED,
	failures integer NOT NULL DEFAULT 0, -- of calls in a row
	version bigint NOT NULL DEFAULT 0 -- counts the changes that make a decision or a call obsolete
);
CREATE UNIQUE INDEX subscription_one_for_tier ON crm.subscription (account, tier) WHERE state <> 'ended';
CREATE INDEX ON crm.subscription (account);
CREATE INDEX ON crm.subscription (due_at) WHERE step IS NULL;
CREATE INDEX ON crm.subscription (peer, due_at) WHERE step IS NOT NULL;

CREATE TABLE crm.renewal_attempt (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	subscription text NOT NULL REFERENCES crm.subscription ON DELETE CASCADE,
	paid_until date NOT NULL,
	at timestamptz NOT NULL,
	amount bigint NOT NULL,
	notice bigint,                 -- in crm.outbox; null if a restore has lost it
	number text,                   -- of its payment, which attempts may share; or the order's number for `external`
	outcome text NOT NULL CHECK (outcome IN ('pending', 'paid', 'failed', 'refunded', 'handed_over')),
	reason text
);
CREATE INDEX ON crm.renewal_attempt (subscription, paid_until);
CREATE INDEX ON crm.renewal_attempt (number);
CREATE INDEX ON crm.renewal_attempt (at);
