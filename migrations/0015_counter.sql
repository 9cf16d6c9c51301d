-- Staff, shifts and stock. See schema/stores/staff.sql, schema/stores/shifts.sql and schema/goods/stock.sql. A
-- `position` is an entry's incarnation * 2^32 + its seq. Quantities are thousandths.

-- The employees of each store, for its counter. Their PINs exist only on the store's host.
CREATE TABLE trib.staff (
	store integer NOT NULL REFERENCES trib.store ON DELETE CASCADE,
	staff text NOT NULL CHECK (staff ~ '^[0-9]{1,12}$'),
	name text NOT NULL CHECK (octet_length(name) BETWEEN 1 AND 160),
	rights text[] NOT NULL,
	is_disabled boolean NOT NULL DEFAULT false,
	pin_no bigint NOT NULL,        -- a new number makes the host forget the employee's PIN
	changed_ms bigint NOT NULL,    -- rises with each change
	code_hash bytea,               -- of a manager's one-time code
	code_expires_ms bigint,
	code_incarnation integer,      -- only this host gets the code, because only a host knows that it was used
	PRIMARY KEY (store, staff)
);

-- The entries of the kind `shift`, decoded. A shift is named by the position of the entry that opens it.
CREATE TABLE trib.shift_entry (
	id bigint GENERATED ALWAYS AS IDENTITY UNIQUE, -- the cursor of the API's lists
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	shift_incarnation integer NOT NULL,
	shift_seq bigint NOT NULL,
	action text NOT NULL CHECK (action IN ('open', 'cash_in', 'cash_out', 'close')),
	lane integer NOT NULL,
	business_day date NOT NULL,
	at timestamptz NOT NULL,
	operator text,
	approved_by text,
	amount bigint NOT NULL,
	reason text,
	expected bigint,               -- of a close, as the host has computed it
	PRIMARY KEY (store, shift_incarnation, shift_seq, incarnation, seq)
);
CREATE INDEX ON trib.shift_entry (business_day, store);

-- The cash of each shift's orders. The sums are numeric, so that no host can make them overflow.
CREATE TABLE trib.shift_cash (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	sales numeric NOT NULL,
	top_ups numeric NOT NULL,
	refunds numeric NOT NULL,
	PRIMARY KEY (store, incarnation, seq)
);

-- The catalog of the rules in force. `store` is a store's code, or '' in the general row.
CREATE TABLE trib.article (
	sku text,
	store text,                    -- '-': the article has left the catalog, and only its cost counts
	name text NOT NULL,
	name_en text,
	category text,
	cost bigint,                   -- of one piece
	min_stock bigint,              -- in pieces; null also if it is not stocked, or not on sale
	is_stocked boolean NOT NULL,
	unit text,
	is_option boolean NOT NULL DEFAULT false,
	is_online boolean NOT NULL DEFAULT false, -- false also if it is not on sale
	PRIMARY KEY (sku, store)
);

-- What HQ keeps of an article outside the rules, because hosts keep their down logs for ever. The article may be one
-- that waits for approval, or that has left the catalog.
CREATE TABLE trib.article_detail (
	sku text PRIMARY KEY,
	description text,
	picture text,                  -- a hash of the two JPEGs; null: it has none
	small bytea,
	large bytea,
	CHECK (num_nulls(picture, small, large) IN (0, 3))
);
CREATE INDEX ON trib.article_detail (picture);

-- The only row has the version of the rules whose catalog trib.article has.
CREATE TABLE trib.article_version (version bigint NOT NULL);
INSERT INTO trib.article_version VALUES (0);

-- What each entry does to each article. A count's `change` is its difference from the level before it.
CREATE TABLE trib.stock_movement (
	store integer,
	business_day date NOT NULL,
	position bigint,
	at timestamptz NOT NULL,
	change bigint NOT NULL,
	counted bigint,
	sku text,
	action text NOT NULL,
	queued bigint,                 -- the part of `counted` that had left with unpaid queued orders, if any
	PRIMARY KEY (store, sku, position)
);
CREATE INDEX ON trib.stock_movement (store, sku, position) WHERE action = 'count';
CREATE INDEX ON trib.stock_movement (store, business_day) WHERE action NOT IN ('sale', 'redemption', 'return');

-- The texts of each entry of the kind `stock` that has any.
CREATE TABLE trib.stock_note (
	store integer,
	position bigint,
	operator text,
	approved_by text,
	reason text,
	PRIMARY KEY (store, position)
);

-- The sum of an article's changes, its last count, and the last entry that took it off sale or put it on sale. These
-- positions are 0 if there is no such entry.
CREATE TABLE trib.stock_level (
	store integer,
	level bigint NOT NULL,
	count_position bigint NOT NULL,
	counted_at timestamptz,
	off_sale_position bigint NOT NULL,
	is_off_sale boolean NOT NULL,
	sku text,
	PRIMARY KEY (store, sku)
) WITH (fillfactor = 80);

-- The staff log: sign-ins and sensitive acts at counters and reception pages. See StaffEvent in member.proto.
CREATE TABLE trib.staff_event (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	id bigint NOT NULL,            -- chosen by the sender
	at timestamptz NOT NULL,
	received_at timestamptz NOT NULL DEFAULT now(),
	times bigint NOT NULL,
	lane bigint,
	store integer NOT NULL,
	business_day date NOT NULL,
	kind text NOT NULL,
	staff text,
	approved_by text,
	colleague text,
	detail text,
	address text,
	UNIQUE (store, id)
);
CREATE INDEX ON trib.staff_event (store, received_at);
CREATE INDEX ON trib.staff_event (store, at, no);
CREATE INDEX ON trib.staff_event (at, no);
