-- schema: 8a0257aca47267f3e56bb3f79d68dbd568c586fd6f1b5aac8beb8c234333eac1
-- The stores' reception pages. schema/crm/82_reception.sql has the functions.

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('revealed_phones', 'store', 'count', 'day', 'refused', 50, 228);

-- A browser that may use a store's reception page, or the code with which it will be paired.
CREATE TABLE crm.reception (
	id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
	store text NOT NULL,
	name text NOT NULL,
	added_by text NOT NULL,
	code bytea UNIQUE,             -- its keyed hash; null once it is used
	code_ends_at timestamptz NOT NULL,
	token bytea UNIQUE,            -- the keyed hash of the cookie
	used_on date,
	posts integer NOT NULL DEFAULT 0, -- forms that were sent on that day
	CHECK ((code IS NULL) <> (token IS NULL)),
	UNIQUE (store, name)
);

-- Of a note from a reception page: the keyed hash of its text, by which a repeated form is found.
ALTER TABLE crm.follow_up ADD COLUMN digest bytea;

CREATE INDEX ON crm.follow_up (store, id) WHERE closed_at IS NULL;
