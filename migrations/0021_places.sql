-- Shops are moved to other regions, relays are replaced, and shops that never had a box are removed.

-- A life's entries may be priced by the rules of its certificate's region, or of one of these.
ALTER TABLE trib.incarnation ADD COLUMN moved_to integer[] NOT NULL DEFAULT '{}';

CREATE TABLE trib.store_move (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	store integer NOT NULL,
	from_region integer NOT NULL,
	to_region integer NOT NULL,
	reason text NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);

-- With these keys a relay may still deliver its spool.
CREATE TABLE trib.replaced_relay (
	curve_key bytea PRIMARY KEY CHECK (length(curve_key) = 32),
	sign_key bytea NOT NULL CHECK (length(sign_key) = 32),
	region integer NOT NULL REFERENCES trib.region,
	at timestamptz NOT NULL DEFAULT now()
);

-- Lots are named by their shop's number, so no number is given twice. The code is free again.
CREATE TABLE trib.removed_store (
	store integer PRIMARY KEY,
	code text NOT NULL,
	reason text NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);

-- Each shop gets its settings once more: they now say where it can ask for its relay.
UPDATE trib.incarnation SET announced_kinds = NULL WHERE store <> 0;
