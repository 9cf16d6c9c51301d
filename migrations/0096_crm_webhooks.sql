-- schema: b34b6f32676bbbdaa2696932751a0b67a191b9c76ff5c47c099c6dfc673f6902
-- Readers of the event feed, and webhook endpoints. docs/internals/crm/events.md has the design.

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

ALTER TABLE crm.outbox
	ADD COLUMN webhook uuid REFERENCES crm.webhook (id) ON DELETE CASCADE,
	ADD COLUMN event_no bigint;
CREATE INDEX outbox_webhook ON crm.outbox (webhook, state, due_at) WHERE webhook IS NOT NULL;
