-- schema: edf5a54c59ffc00e189f511bc8de5590e34bb04e5b3b940891a62cd2fc81c350
-- The employees of each store, for its counter. Their PINs exist only on the store's host.
CREATE TABLE trib.staff (
	store integer NOT NULL REFERENCES trib.store ON DELETE CASCADE,
	staff text NOT NULL CHECK (staff ~ '^[0-9]{1,12}$'),
	name text NOT NULL CHECK (octet_length(name) BETWEEN 1 AND 160),
	rights text[] NOT NULL,
	is_disabled boolean NOT NULL DEFAULT false,
	pin_no bigint NOT NULL, -- a new number makes the host forget the employee's PIN
	changed_ms bigint NOT NULL, -- rises with each change
	code_hash bytea, -- of a manager's one-time code
	code_expires_ms bigint,
	code_incarnation integer, -- only this host gets the code, because only a host knows that it was used
	PRIMARY KEY (store, staff)
);

ALTER TYPE trib.back ADD ATTRIBUTE staff jsonb;
