-- schema: a3ed61a4410ca7ced0cea244cc3d15167bcc6e04a20773a05d2e88be6f017e89
-- Memberships that renew automatically. schema/crm/87_renewals.sql has their states and functions.

CREATE TABLE crm.subscription (
	id text PRIMARY KEY CHECK (id ~ '^[0-9a-f]{32}$'), -- random; also the agreement's code at the gateway
	account uuid NOT NULL,
	plan text NOT NULL,
	method text NOT NULL CHECK (method IN ('stored_value', 'wechat', 'alipay', 'external')),
	merchant text CHECK ((merchant IS NOT NULL) = (method IN ('wechat', 'alipay'))),
	price bigint NOT NULL CHECK (price > 0),
	months integer NOT NULL,       -- that this price buys
	terms text NOT NULL,           -- the text to which the member has agreed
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

	-- The work: a call or else a decision is due. Neither is, once it has ended and its agreement is terminated.
	due_at timestamptz CHECK (due_at IS NOT NULL OR state = 'ended'),
	step text CHECK (step IN ('check', 'announce', 'move', 'quote', 'terminate')),
	peer text GENERATED ALWAYS AS (
		CASE WHEN step = 'quote' THEN 'online' WHEN step IS NOT NULL THEN method END
	) STORED,
	failures integer NOT NULL DEFAULT 0, -- of calls in a row
	version bigint NOT NULL DEFAULT 0 -- counts the changes that make a decision or a call obsolete
);
CREATE UNIQUE INDEX subscription_one_for_account ON crm.subscription (account) WHERE state <> 'ended';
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

ALTER TABLE crm.payment
	ADD subscription text,         -- of a renewal. A payment that is under way outlasts a forgotten member's row.
	ADD merchant text,             -- likewise
	ADD is_unused boolean NOT NULL DEFAULT false, -- the gateway or ONLINE has no order with its number
	DROP CONSTRAINT payment_gateway_check,
	DROP CONSTRAINT payment_step_check,
	ADD CHECK (gateway IN ('wechat', 'alipay') OR gateway = 'stored_value' AND subscription IS NOT NULL),
	ADD CHECK (step IN ('charge', 'query', 'close', 'credit', 'cancel', 'refund', 'pay_out'));
DROP INDEX crm.payment_peer_due_at_idx;
CREATE INDEX ON crm.payment (peer, (subscription IS NULL), due_at) WHERE due_at IS NOT NULL;

ALTER TABLE crm.opt_out
	DROP CONSTRAINT opt_out_class_check,
	ADD CHECK (class IN ('marketing', 'service', 'account', 'renewal'));
