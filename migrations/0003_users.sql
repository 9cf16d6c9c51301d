-- Users, proposals, exceptions and the audit log. A proposal has these states:
--
--   waiting ──another user──> approved ──trib-hq has carried it out──> approved, with its outcome
--      ├──any user──> rejected
--      └──its subject has ended otherwise──> `expired`
--
-- Invariants
--   B30  No user approves their own proposal.
--   B31  A subject has at most one proposal that waits or is being carried out.

-- HQ's users. The administrator has no row.
CREATE TABLE trib.hq_user (
	name text PRIMARY KEY,
	token_hash bytea CHECK (length(token_hash) = 32), -- null: the user has no token
	created_at timestamptz NOT NULL DEFAULT now(),
	role text NOT NULL DEFAULT 'operations',
	-- The user's scope is one of these three. If all are null, it is the whole chain.
	regions integer[],
	store_codes text[],
	entity text,
	rights_ever integer NOT NULL DEFAULT 0, -- of all roles so far, as bits of enum right
	is_disabled boolean NOT NULL DEFAULT false,
	verifier text,                 -- of the password
	token_ends_ms bigint NOT NULL DEFAULT extract(epoch FROM now() + interval '90 days') * 1000,
	version bigint NOT NULL DEFAULT 0, -- rises with each change of the row
	mac bytea,                     -- of all other columns, except created_at (IC14)
	invitation_hash bytea,         -- IC13
	invitation_ends_ms bigint NOT NULL DEFAULT 0,
	totp_secret bytea,             -- sealed
	totp_step bigint NOT NULL DEFAULT 0, -- of the last code that was used
	recovery_hashes bytea          -- of the recovery codes; zeros in place of a used one
);
CREATE UNIQUE INDEX ON trib.hq_user (lower(name));

-- What needs dual approval.
CREATE TABLE trib.proposal (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	kind text NOT NULL,
	subject text NOT NULL,
	action text NOT NULL,
	terms jsonb NOT NULL,          -- what else the action needs
	reason text NOT NULL,
	proposed_by text NOT NULL,
	proposed_at timestamptz NOT NULL DEFAULT now(),
	state text NOT NULL DEFAULT 'waiting' CHECK (state IN ('waiting', 'approved', 'rejected', 'expired')),
	decided_by text,
	decided_at timestamptz,
	decided_reason text,
	outcome jsonb,
	proposed_from text,
	decided_from text,
	is_alone boolean NOT NULL DEFAULT false, -- nobody else could approve, so B30 does not hold
	mac text,                      -- so that a row which HQ has not written has no effect (IC14)
	CHECK (state <> 'approved' OR is_alone OR coalesce(decided_by <> proposed_by, false))
);
CREATE INDEX ON trib.proposal (kind, subject);
CREATE UNIQUE INDEX ON trib.proposal (kind, subject)
	WHERE state IN ('waiting', 'approved') AND outcome IS NULL;

-- What needs an operator's attention.
CREATE TABLE trib.exception (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	kind text NOT NULL,
	store integer,
	account uuid,
	opened_at timestamptz NOT NULL DEFAULT now(),
	owner text,
	state text NOT NULL DEFAULT 'open',
	evidence jsonb NOT NULL,
	closed_at timestamptz,
	closed_by bigint REFERENCES trib.proposal,
	written_off bigint NOT NULL DEFAULT 0, -- fen
	walk_in uuid
);
CREATE INDEX ON trib.exception (store) WHERE kind IN ('rules_unknown', 'rules_outdated');
CREATE INDEX ON trib.exception (account) WHERE kind = 'granted_twice';
CREATE INDEX ON trib.exception (closed_by) WHERE closed_by IS NOT NULL;
CREATE INDEX ON trib.exception (account) WHERE account IS NOT NULL AND closed_at IS NULL;
CREATE INDEX ON trib.exception (store, ((evidence->>'seq')::bigint)) WHERE kind = 'quarantined';
CREATE INDEX ON trib.exception (store, (evidence->>'day')) WHERE kind = 'day_not_closed';
CREATE INDEX ON trib.exception ((evidence->>'quota'), store) WHERE kind = 'quota_exceeded';
CREATE UNIQUE INDEX ON trib.exception (kind, (evidence->>'payment_ref'), (evidence->>'txn'))
	WHERE kind IN ('booked_not_paid', 'used_payment_voided');
CREATE UNIQUE INDEX ON trib.exception ((evidence->>'payment_ref'), (evidence->>'incarnation'))
	WHERE kind = 'payment_left';

-- The audit log. It names what each call touched (IC16).
CREATE TABLE trib.action (
	id bigint PRIMARY KEY,         -- trib-hq chooses it, because the row's MAC covers it
	at timestamptz NOT NULL DEFAULT now(),
	who text NOT NULL,
	address text NOT NULL,
	call text NOT NULL,
	reason text,
	store text,                    -- a store's code
	accounts uuid[]                -- that the request names
);

-- The answer to each call. A call without a row was not answered, but may have had its effect.
CREATE TABLE trib.action_end (
	id bigint PRIMARY KEY REFERENCES trib.action,
	status integer NOT NULL,
	request json,                  -- its other fields, if they are valid, small and not secret
	accounts uuid[]                -- that a search has found
);

-- A chain of MACs (IC17), with one row for each row of trib.action and trib.action_end, in the order in which trib-hq
-- wrote them. Row 0 begins the chain. See hq/io/action_chain.h.
CREATE TABLE trib.action_mac (
	seq bigint PRIMARY KEY,
	id bigint,                     -- of the call; null in row 0
	is_end boolean,                -- the row is in trib.action_end
	n_older bigint,                -- in row 0: how many rows it stands for
	mac bytea NOT NULL,
	UNIQUE (id, is_end)
);

-- Each Idempotency-Key of the last week. Answers have tokens and codes, so they are sealed.
CREATE TABLE trib.action_key (
	who text NOT NULL,
	key text NOT NULL,
	id bigint NOT NULL UNIQUE,
	at timestamptz NOT NULL DEFAULT now(),
	fingerprint bytea NOT NULL,
	answer bytea,
	PRIMARY KEY (who, key)
);
CREATE INDEX ON trib.action_key (at);
