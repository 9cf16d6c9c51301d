-- schema: f7b331527855d5d3c0cefa9f8bc04f34ab94dcf5513887a46c4e5cfc52ea4ba5
-- Messages to members: templates, opt-outs, and the outbox's columns. schema/crm/45_messages.sql has the functions.

-- A template never changes, because an approved campaign names it. `definition` is the JSON that the API has accepted.
CREATE TABLE crm.template (
	id text PRIMARY KEY,
	class text NOT NULL CHECK (class IN ('marketing', 'service', 'required')),
	definition jsonb NOT NULL,
	created_by text NOT NULL DEFAULT '',
	created_at timestamptz NOT NULL DEFAULT now()
);

-- To queue a message, insert a row with key, class, deadline, account, template, parameters and channels.
ALTER TABLE crm.outbox
	ADD COLUMN account uuid,
	ADD COLUMN template text,
	ADD COLUMN parameters jsonb,   -- an object; never the member's name, which the sender reads from HQ
	ADD COLUMN channels text[] CHECK (channels <@ '{sms, mail, wechat}' AND cardinality(channels) > 0), -- in order
	ADD COLUMN campaign text,
	ADD COLUMN to_previous boolean NOT NULL DEFAULT false, -- a required SMS to the member's previous number
	ADD COLUMN at_any_hour boolean NOT NULL DEFAULT false, -- a receipt or a test
	ADD COLUMN tested_by text,     -- the user who has sent this test message
	ADD COLUMN channel text,       -- of the last attempt or the next one; null: the first of `channels`
	ADD COLUMN recipient bytea,    -- the keyed hash of the number, or of another contact if there is no number
	ADD COLUMN sent_at timestamptz; -- when the last attempt began
CREATE INDEX ON crm.outbox (coalesce(channel, channels[1]), class, at_any_hour, due_at)
	WHERE state = 'queued' AND account IS NOT NULL;
CREATE INDEX ON crm.outbox (deadline) WHERE state = 'queued' AND account IS NOT NULL;
CREATE INDEX ON crm.outbox (id) WHERE state = 'sending' AND account IS NOT NULL;
CREATE INDEX ON crm.outbox (account) WHERE account IS NOT NULL;
CREATE INDEX ON crm.outbox (recipient, sent_at) WHERE recipient IS NOT NULL;
CREATE INDEX ON crm.outbox (tested_by, created_at) WHERE tested_by IS NOT NULL;

-- The contacts that want no messages of a class (CR7). It is a copy of the file opt-outs of trib-crm.
CREATE TABLE crm.opt_out (
	recipient bytea NOT NULL,      -- the keyed hash of a number or of a mail address
	class text NOT NULL CHECK (class IN ('marketing', 'service')),
	source text NOT NULL CHECK (source IN ('reply', 'link', 'user')),
	at timestamptz NOT NULL,
	PRIMARY KEY (recipient, class)
);

-- One row, by which trib-crm notices that the database is behind its data folder (CR5).
CREATE TABLE crm.sender (
	is_only_row boolean PRIMARY KEY DEFAULT true CHECK (is_only_row),
	last_send_us bigint NOT NULL DEFAULT 0,
	opt_out_bytes bigint NOT NULL DEFAULT 0, -- how much of the file opt-outs is in crm.opt_out
	restored_until timestamptz     -- the last send that a restore has lost
);
INSERT INTO crm.sender DEFAULT VALUES;

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('contacts', 'user', 'count', 'day', 'refused', 200000, 225);
