-- The member's page, tickets, appointments and the reception. schema/service/ has the functions. A `recipient` is the
-- keyed hash of a phone number or of a mail address (CR6).

-- The codes that were asked for in the last day (CR16).
CREATE TABLE crm.code (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	at timestamptz NOT NULL,
	tries_left integer NOT NULL,   -- 0 after the right code
	recipient bytea NOT NULL,
	browser bytea NOT NULL,        -- the keyed hash of the id in the cookie that has asked for it,
	address bytea NOT NULL,        -- of the client's IP address,
	network bytea NOT NULL,        -- and of its /24 or /48
	is_to_member boolean,          -- null: no SMS was sent
	secret bytea NOT NULL          -- the keyed hash of the code
);
CREATE INDEX ON crm.code (recipient, at);
CREATE INDEX ON crm.code (network, at);
CREATE INDEX ON crm.code (at);

-- How many codes were sent by SMS on each day.
CREATE TABLE crm.code_day (
	day date PRIMARY KEY,
	sent integer NOT NULL DEFAULT 0,
	to_others integer NOT NULL DEFAULT 0 -- of them, to numbers without an account
) WITH (fillfactor = 10);

-- A browser in which somebody has entered the right code (CR17).
CREATE TABLE crm.session (
	token bytea PRIMARY KEY,       -- the keyed hash of the cookie
	recipient bytea NOT NULL,
	account uuid,                  -- null: the session may only use what belongs to the number
	account_mac bytea,             -- the keyed hash of cookie and account; without it trib-crm ignores the latter
	opened_at timestamptz NOT NULL DEFAULT now(),
	last_decision bigint NOT NULL, -- book.last_card_decision() at its code, or before its last proof
	is_by_wechat boolean NOT NULL DEFAULT false, -- a link has opened it, and no code (MC9)
	shell_user bytea,              -- the keyed hash of the openid whose number has opened it, and no code (MP7)
	ends_at timestamptz NOT NULL,
	referrer uuid,                 -- whose code its registration form has had
	posts_on date,
	posts integer NOT NULL DEFAULT 0 -- forms that were sent on that day
);
CREATE INDEX ON crm.session (account);
CREATE INDEX ON crm.session (ends_at);

-- The full sign-ins of the last 90 days, and the attempts at one that have failed or are under way (CR17). A row with
-- a `stamp` is a link to WeChat instead: `recipient` is the openid's keyed hash, and `at` its last use (MC9).
CREATE TABLE crm.sign_in (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	at timestamptz NOT NULL,
	account uuid,                  -- null: it has not succeeded
	last_decision bigint NOT NULL, -- as in crm.session
	stamp bytea,                   -- book.credential_stamp() when WeChat was linked
	shell_user bytea,              -- as in crm.session; the row counts only for sessions with the same value
	recipient bytea NOT NULL
);
CREATE INDEX ON crm.sign_in (recipient);
CREATE INDEX ON crm.sign_in (account);
CREATE INDEX ON crm.sign_in (at);
CREATE UNIQUE INDEX ON crm.sign_in (account) WHERE stamp IS NOT NULL;

-- Who has first sent the registration form for a number on a day. Only they may repeat it (MP7).
CREATE TABLE crm.registration (
	day date,
	recipient bytea,
	shell_user bytea NOT NULL,     -- as in crm.session, or empty
	PRIMARY KEY (day, recipient)
);

-- Each sign-in of the last six months. crm.sign_in has only what decides about the next one.
CREATE TABLE crm.sign_in_log (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	at timestamptz NOT NULL,
	account uuid NOT NULL,
	method text NOT NULL,          -- a `sign_in_method` of api/words.json
	address text NOT NULL
);
CREATE INDEX ON crm.sign_in_log (account, at);
CREATE INDEX ON crm.sign_in_log (at);

-- The last birthday that each member has entered on the page.
CREATE TABLE crm.birthday_change (
	account uuid PRIMARY KEY,
	at timestamptz NOT NULL,
	birthday bytea NOT NULL        -- its keyed hash
);

-- Tickets and surveys. schema/service/crm_tickets.sql has the functions and the states.
CREATE TABLE crm.ticket (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	account uuid NOT NULL,         -- as it was then; a merge does not change it
	opened_at timestamptz NOT NULL,
	waits_since timestamptz,       -- the member's first message that has no reply
	score smallint,                -- of a survey
	kind text NOT NULL
		CHECK (kind IN (
			'feedback', 'complaint', 'cancellation', 'access', 'survey', 'not_my_account', 'erasure'
		)),
	state text NOT NULL CHECK (state IN ('open', 'answered', 'closed')),
	store text,                    -- null: it is about no store
	owner text,                    -- a user
	payment text,                  -- the number of the online payment whose refund the member wants
	CHECK ((state = 'open') = (waits_since IS NOT NULL))
);
CREATE INDEX ON crm.ticket (account);
CREATE INDEX ON crm.ticket (id) WHERE state <> 'closed';

CREATE TABLE crm.ticket_message (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	ticket bigint NOT NULL REFERENCES crm.ticket ON DELETE CASCADE,
	at timestamptz NOT NULL,
	author text,                   -- a user; null: the member
	text bytea NOT NULL,           -- encrypted by trib-crm (CR6)
	digest bytea NOT NULL          -- the keyed hash of the text, by which a repeat is found
);
CREATE INDEX ON crm.ticket_message (ticket);

-- The question about one sale.
CREATE TABLE crm.survey (
	sale text PRIMARY KEY,         -- the id of its event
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

-- What a store offers, and when. `terms` is the JSON that the API has accepted.
CREATE TABLE crm.calendar (
	store text PRIMARY KEY,
	terms jsonb NOT NULL
);

-- Each employee or room that a calendar has ever named. One with several seats has a row for each.
CREATE TABLE crm.resource (
	id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	store text NOT NULL,
	name text NOT NULL,
	seat integer NOT NULL DEFAULT 1,
	UNIQUE (store, name, seat)
);

-- A walk-in's appointment has no account. Time off has no service either.
CREATE TABLE crm.appointment (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	account uuid,                  -- the remaining account; a merge changes it
	starts_at timestamptz NOT NULL,
	ends_at timestamptz NOT NULL CHECK (ends_at > starts_at),
	resource integer NOT NULL REFERENCES crm.resource,
	version integer NOT NULL DEFAULT 1, -- each move and each mark adds 1
	store text NOT NULL,
	service text CHECK (service IS NOT NULL OR account IS NULL),
	note bytea,                    -- encrypted: who the walk-in is, or the reason for time off
	digest bytea,                  -- the keyed hash of a walk-in's note, which shows a repeated form
	state text NOT NULL DEFAULT 'booked' CHECK (state IN ('booked', 'arrived', 'cancelled', 'no_show')),
	flag text CHECK (flag IS NULL OR flag IN ('set', 'lifted') AND state = 'no_show'), -- that it has led to
	follow_up bigint,              -- which that flag has opened
	changed_by text NOT NULL,      -- a user, a reception's device, or `(member)`
	-- CR21. GiST compares integers only with the extension btree_gist, so a range of one integer stands for it.
	EXCLUDE USING gist (int4range(resource, resource, '[]') WITH &&, tstzrange(starts_at, ends_at) WITH &&)
		WHERE (state <> 'cancelled')
);
CREATE INDEX ON crm.appointment (account);
CREATE INDEX ON crm.appointment (store, starts_at);
CREATE INDEX ON crm.appointment (store, ends_at) WHERE service IS NULL;
CREATE INDEX ON crm.appointment (ends_at) WHERE note IS NOT NULL;
CREATE INDEX ON crm.appointment (account, starts_at) WHERE state = 'no_show';

-- A browser that may use a store's reception page, or the code with which it will be paired.
CREATE TABLE crm.reception (
	id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
	store text NOT NULL,
	name text NOT NULL,
	added_by text NOT NULL,
	code bytea UNIQUE,             -- its keyed hash; null once it is used
	code_ends_at timestamptz NOT NULL,
	token bytea UNIQUE,            -- the keyed hash of the cookie
	counter text,                  -- the address at which this device opens the store's counter
	address text,                  -- the IP address of its last request
	used_on date,
	posts integer NOT NULL DEFAULT 0, -- forms that were sent on that day
	CHECK ((code IS NULL) <> (token IS NULL)),
	UNIQUE (store, name)
);

-- What counts of a slice on a day, for book.member_page(). Store 0 is the pool.
CREATE TYPE trib.shown_slice AS (
	store integer, unit smallint, item text, last_day date,
	principal bigint, bonus bigint, points bigint, uses bigint
);
