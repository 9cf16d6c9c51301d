-- schema: 2b2c28d0c56cdb01508d39a3a98ee1dc5807b385d27d2d7beb5be09b5e7a93ae
-- The member's page. schema/crm/75_page.sql has the functions. A `recipient` is the keyed hash of a phone number or
-- of a mail address (CR6).

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('page_members', 'user', 'count', 'day', 'refused', 50000, 226),
	('page_guesses', 'user', 'count', 'day', 'refused', 5000, 227);

CREATE INDEX ON trib.phone_change (account);
CREATE INDEX ON trib.quota_use (item, quota, scope, subject) WHERE item IS NOT NULL;

-- The codes that were asked for in the last day (CR16).
CREATE TABLE crm.code (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	at timestamptz NOT NULL,
	tries_left integer NOT NULL,   -- 0 after the right code
	recipient bytea NOT NULL,
	address bytea NOT NULL,        -- the keyed hash of the client's IP address
	secret bytea NOT NULL          -- the keyed hash of the code
);
CREATE INDEX ON crm.code (recipient, at);
CREATE INDEX ON crm.code (address, at);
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
	opened_at timestamptz NOT NULL DEFAULT now(),
	ends_at timestamptz NOT NULL,
	posts_on date,
	posts integer NOT NULL DEFAULT 0 -- forms that were sent on that day
);
CREATE INDEX ON crm.session (account);
CREATE INDEX ON crm.session (ends_at);

-- The full sign-ins of the last 90 days, and the attempts at one that have failed or are under way (CR17).
CREATE TABLE crm.sign_in (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	at timestamptz NOT NULL,
	account uuid,                  -- null: it has not succeeded
	recipient bytea NOT NULL
);
CREATE INDEX ON crm.sign_in (recipient);
CREATE INDEX ON crm.sign_in (account);
CREATE INDEX ON crm.sign_in (at);

-- The last birthday that each member has entered on the page.
CREATE TABLE crm.birthday_change (
	account uuid PRIMARY KEY,
	at timestamptz NOT NULL,
	birthday bytea NOT NULL        -- its keyed hash
);

-- What the rules call packages, memberships, tiers and coupons. A name outlives its rule.
CREATE TABLE crm.rule_name (
	kind text NOT NULL,            -- `packages`, `memberships`, `labels`; `version` has the version that was read
	id text NOT NULL,
	name jsonb NOT NULL,           -- {"zh", "en"}
	PRIMARY KEY (kind, id)
);

-- An opt-out of the class `account` says "not my account". Its recipient is the keyed hash of number and account.
ALTER TABLE crm.opt_out
	DROP CONSTRAINT opt_out_class_check,
	DROP CONSTRAINT opt_out_source_check,
	ADD CHECK (class IN ('marketing', 'service', 'account')),
	ADD CHECK (source IN ('reply', 'link', 'user', 'page'));
