-- schema: 53e62394e4342cfa41505c0c4b1ccd2efaf208d514879f125a9ee64fd99c9eaf
-- Appointments. schema/crm/80_appointments.sql has the functions.

-- What a store offers, and when. `terms` is the JSON that the API has accepted.
CREATE TABLE crm.calendar (
	store text PRIMARY KEY,
	terms jsonb NOT NULL
);

-- Each employee or room that a calendar has ever named.
CREATE TABLE crm.resource (
	id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	store text NOT NULL,
	name text NOT NULL,
	UNIQUE (store, name)
);

CREATE TABLE crm.appointment (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	account uuid NOT NULL,         -- the remaining account; a merge changes it
	starts_at timestamptz NOT NULL,
	ends_at timestamptz NOT NULL CHECK (ends_at > starts_at),
	resource integer NOT NULL REFERENCES crm.resource,
	version integer NOT NULL DEFAULT 1, -- each move and each mark adds 1
	store text NOT NULL,
	service text NOT NULL,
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
CREATE INDEX ON crm.appointment (account, starts_at) WHERE state = 'no_show';

ALTER TYPE crm.conditions
	ADD ATTRIBUTE min_no_shows integer,
	ADD ATTRIBUTE max_no_shows integer,
	ADD ATTRIBUTE no_shows_from timestamptz;
