-- schema: 5f65062fa6b6c6eb698474762ecfdbeef17e302a24f00e949b2b5c22f6bdf0c1
-- Shifts at the counter: see schema/83_shifts.sql. The worker of the reports fills both tables.
INSERT INTO trib.kind VALUES (48, 'shift');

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
	cash_unit integer NOT NULL,
	business_day date NOT NULL,
	at timestamptz NOT NULL,
	operator text,
	approved_by text,
	amount bigint NOT NULL,
	reason text,
	expected bigint, -- of a close, as the host has computed it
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
	rounding numeric NOT NULL,
	PRIMARY KEY (store, incarnation, seq)
);
