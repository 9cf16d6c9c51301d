-- schema: 084c72cbd166a1fb04c7dbe4d8e4d52f8105b8dce9c43653ec827c4db76f21ec
-- Tickets and surveys. schema/crm/78_tickets.sql has the functions and the states.

CREATE TABLE crm.ticket (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	account uuid NOT NULL,          -- as it was then; a merge does not change it
	opened_at timestamptz NOT NULL,
	waits_since timestamptz,        -- the member's first message that has no reply
	score smallint,                 -- of a survey
	kind text NOT NULL
		CHECK (kind IN ('feedback', 'complaint', 'cancellation', 'survey', 'not_my_account', 'erasure')),
	state text NOT NULL CHECK (state IN ('open', 'answered', 'closed')),
	store text,                     -- null: it is about no store
	owner text,                     -- a user
	CHECK ((state = 'open') = (waits_since IS NOT NULL))
);
CREATE INDEX ON crm.ticket (account);
CREATE INDEX ON crm.ticket (id) WHERE state <> 'closed';

CREATE TABLE crm.ticket_message (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	ticket bigint NOT NULL REFERENCES crm.ticket ON DELETE CASCADE,
	at timestamptz NOT NULL,
	author text,                    -- a user; null: the member
	text bytea NOT NULL,            -- encrypted by trib-crm (CR6)
	digest bytea NOT NULL           -- the keyed hash of the text, by which a repeat is found
);
CREATE INDEX ON crm.ticket_message (ticket);

-- The question about one sale.
CREATE TABLE crm.survey (
	sale text PRIMARY KEY,          -- the id of its event
	account uuid NOT NULL,
	sold_at timestamptz NOT NULL,
	answered_at timestamptz,
	score smallint CHECK (score BETWEEN 1 AND 5),
	store text NOT NULL,
	campaign text NOT NULL,
	CHECK ((score IS NULL) = (answered_at IS NULL))
);
CREATE INDEX ON crm.survey (account);
CREATE INDEX ON crm.survey (sold_at);
