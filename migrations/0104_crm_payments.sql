-- schema: 7fada9eb8a7fb816aec0787f8e0ef8da801754c52cdf2c37f4aef59b6cbea5be
-- Online payments. schema/crm/85_payments.sql has their states and functions.

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('online_refunds', 'user', 'count', 'day', 'refused', 20, 229);

CREATE TABLE crm.payment (
	number text PRIMARY KEY,       -- "OL…": the order's number at the gateway and at ONLINE
	account uuid NOT NULL,
	gateway text NOT NULL CHECK (gateway IN ('wechat', 'alipay')),
	amount bigint NOT NULL CHECK (amount > 0),
	package text,
	created_at timestamptz NOT NULL,
	state text NOT NULL DEFAULT 'created'
		CHECK (state IN ('created', 'paid', 'credited', 'refunding', 'refunded', 'closed')),
	step text DEFAULT 'query' CHECK (step IN ('query', 'close', 'credit', 'cancel', 'refund', 'pay_out')),
	peer text GENERATED ALWAYS AS (
		CASE WHEN step IN ('credit', 'cancel', 'refund') THEN 'online' ELSE gateway END
	) STORED,
	due_at timestamptz,
	failures integer NOT NULL DEFAULT 0,  -- in a row
	callbacks integer NOT NULL DEFAULT 0,
	waits_since timestamptz,       -- since when money may have been neither credited nor refunded
	reason text,                   -- the code of the last failure or refusal
	transaction text,              -- the gateway's number
	txn text,                      -- of the top-up
	-- It is derived, so a refund that a restore has lost cannot be paid again.
	refund_number text GENERATED ALWAYS AS ('RF' || substr(number, 3)) STORED,
	refunded_by text,              -- the user; null if ONLINE has refused the top-up
	cause text,
	paid_out bigint CHECK (paid_out BETWEEN 0 AND amount),
	CHECK ((step IS NULL) = (due_at IS NULL) AND (step IS NULL) = (state IN ('credited', 'refunded', 'closed')))
);
CREATE INDEX ON crm.payment (peer, due_at) WHERE due_at IS NOT NULL;
CREATE INDEX ON crm.payment (account);
CREATE INDEX ON crm.payment (created_at, number);
CREATE INDEX ON crm.payment (transaction);
