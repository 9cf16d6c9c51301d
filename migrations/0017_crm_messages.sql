-- trib-crm's active instance, its webhooks and its messages to members. docs/internals/operation/crm.md has the design.

-- The connection of the trib-crm that is active. It has one row; see crm.take_turn().
CREATE TABLE crm.instance (
	is_only boolean PRIMARY KEY DEFAULT true CHECK (is_only),
	pid integer,
	backend_start timestamptz,
	trusted_at timestamptz -- the last time of PostgreSQL's clock that was plausible; see crm.has_clock_jumped()
);
INSERT INTO crm.instance DEFAULT VALUES;

-- The keys of trib-crm's data folder on which rows of this schema depend (CR26).
CREATE TABLE crm.data_key (
	file text PRIMARY KEY,
	fingerprint text NOT NULL
);

-- A copy of each file in trib-crm's folder `settings`, which only trib-crm can open (PV1).
CREATE TABLE crm.settings_copy (
	name text PRIMARY KEY,
	sealed text NOT NULL
);

-- Readers of the event feed, and webhook endpoints. docs/internals/marketing/events.md has the design.
CREATE TABLE crm.reader (
	name text PRIMARY KEY,
	id uuid NOT NULL UNIQUE DEFAULT gen_random_uuid(), -- a name may be used again, and an id never is
	token_hash bytea NOT NULL UNIQUE,
	added_by text NOT NULL,
	added_at timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE crm.webhook (
	name text PRIMARY KEY,
	id uuid NOT NULL UNIQUE DEFAULT gen_random_uuid(),
	url text NOT NULL,
	types text[] NOT NULL,         -- a type, or a prefix and '*'
	state text NOT NULL DEFAULT 'enabled' CHECK (state IN ('enabled', 'disabled')),
	salt uuid NOT NULL DEFAULT gen_random_uuid(), -- trib-crm derives the secret from this and its own key
	old_salt uuid,                 -- deliveries are also signed with the previous secret, until old_until
	old_until timestamptz,
	after bigint NOT NULL,         -- the events up to this `no` have been queued
	replays integer NOT NULL DEFAULT 0, -- part of the outbox's keys, so that a replay queues an event again
	failures integer NOT NULL DEFAULT 0, -- attempts that have failed since the last success
	failing_since timestamptz,     -- when the first of them ended
	last_error text,
	resume_at timestamptz NOT NULL DEFAULT '-infinity', -- after many failures, no attempt begins before this
	added_by text NOT NULL,
	added_at timestamptz NOT NULL DEFAULT now()
) WITH (fillfactor = 50);

-- The outcome of an attempt. `status` is that of HTTP, or 0.
CREATE TYPE crm.attempt AS (id bigint, status integer, error text);

-- `definition` is the JSON that the API has accepted. crm.save_template() says what may change.
CREATE TABLE crm.template (
	id text PRIMARY KEY,
	class text NOT NULL CHECK (class IN ('marketing', 'service', 'required')),
	definition jsonb NOT NULL,
	delivered_until timestamptz NOT NULL DEFAULT '-infinity', -- when the newest delivered SMS was sent
	created_by text NOT NULL DEFAULT '',
	created_at timestamptz NOT NULL DEFAULT now()
);

-- All messages and webhook deliveries.
--
--   queued ──> sending ──> sent | failed | unknown
--     │ ^         │
--     │ └─────────┘ a retry
--     └──> skipped
CREATE TABLE crm.outbox (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	key text NOT NULL UNIQUE,      -- names the occasion, so that it is queued once
	class text NOT NULL CHECK (class IN ('marketing', 'service', 'required', 'code', 'webhook')),
	state text NOT NULL DEFAULT 'queued'
		CHECK (state IN ('queued', 'sending', 'sent', 'failed', 'unknown', 'skipped')),
	reason text,                   -- why it waits, has failed or was skipped
	attempts integer NOT NULL DEFAULT 0,
	created_at timestamptz NOT NULL DEFAULT now(),
	due_at timestamptz NOT NULL DEFAULT now(),
	deadline timestamptz NOT NULL,
	ended_at timestamptz,
	-- To queue a message, insert a row with key, class, deadline, account, template, parameters and channels.
	account uuid,
	template text,
	parameters jsonb,              -- an object; never the member's name, which the sender reads from HQ
	channels text[] CHECK (channels <@ '{sms, mail, wechat}' AND cardinality(channels) > 0), -- in order
	campaign text,
	to_previous boolean NOT NULL DEFAULT false, -- a required SMS to the member's previous number
	at_any_hour boolean NOT NULL DEFAULT false, -- a receipt or a test
	tested_by text,                -- the user who has sent this test message
	channel text,                  -- of the last attempt or the next one; null: the first of `channels`
	recipient bytea,               -- the keyed hash of the number, or of another contact if there is no number
	sent_at timestamptz,           -- when the last attempt began
	serial_no text,                -- of an SMS that Tencent Cloud has accepted
	webhook uuid REFERENCES crm.webhook (id) ON DELETE CASCADE,
	event_no bigint
);
CREATE INDEX ON crm.outbox (coalesce(channel, channels[1]), class, at_any_hour, due_at)
	WHERE state = 'queued' AND account IS NOT NULL;
CREATE INDEX ON crm.outbox (deadline) WHERE state = 'queued' AND account IS NOT NULL;
CREATE INDEX ON crm.outbox (id) WHERE state = 'sending' AND account IS NOT NULL;
CREATE INDEX ON crm.outbox (account) WHERE account IS NOT NULL;
CREATE INDEX ON crm.outbox (recipient, sent_at) WHERE recipient IS NOT NULL;
CREATE INDEX ON crm.outbox (tested_by, created_at) WHERE tested_by IS NOT NULL;
CREATE INDEX outbox_webhook ON crm.outbox (webhook, state, due_at) WHERE webhook IS NOT NULL;
CREATE INDEX ON crm.outbox (campaign, state) WHERE campaign IS NOT NULL;

-- One row, by which trib-crm notices that the database is behind its data folder (CR5).
CREATE TABLE crm.sender (
	is_only_row boolean PRIMARY KEY DEFAULT true CHECK (is_only_row),
	last_send_us bigint NOT NULL DEFAULT 0,
	opt_out_bytes bigint NOT NULL DEFAULT 0, -- how much of the file opt-outs is in crm.opt_out
	restored_until timestamptz     -- the last send that a restore has lost
);
INSERT INTO crm.sender DEFAULT VALUES;

-- The contacts that want no messages of a class (CR7). It is a copy of the file opt-outs of trib-crm. The class
-- `account` means "not my account"; its recipient is the keyed hash of number and account. `suggest` means "no
-- suggestions from my purchases"; its recipient is the account.
CREATE TABLE crm.opt_out (
	recipient bytea NOT NULL,      -- the keyed hash of a number or of a mail address
	class text NOT NULL CHECK (class IN ('marketing', 'service', 'account', 'renewal', 'suggest')),
	source text NOT NULL CHECK (source IN ('reply', 'link', 'user', 'page')),
	at timestamptz NOT NULL,
	PRIMARY KEY (recipient, class)
);

-- Each line of a file opt-outs that crm.opt_out has taken into account. Two trib-crm exchange their records through
-- this table and the next (CR5).
CREATE TABLE crm.opt_out_line (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, -- in the order of the commits
	line text COLLATE "C" NOT NULL UNIQUE,
	recipient bytea NOT NULL,      -- as in crm.opt_out, or the account whose member has lifted their opt-outs
	class text NOT NULL,
	is_lift boolean NOT NULL,
	at timestamptz NOT NULL
);
CREATE INDEX ON crm.opt_out_line (recipient);

-- The ids of the files `revoked`. Only a trib-crm with `failover` writes them here.
CREATE TABLE crm.revoked (
	id uuid PRIMARY KEY
);
