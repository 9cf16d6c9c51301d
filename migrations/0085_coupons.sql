-- schema: f7d5189053e13cf2369f0938bf43c5eef1b6aed93b423b39f2fc6006dc4f454a
-- Counted coupons: see schema/52_coupons.sql.
INSERT INTO trib.kind VALUES (124, 'coupon_issued');

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('coupons', 'user', 'count', 'day', 'refused', 200, 207);

ALTER TYPE trib.card_item ADD ATTRIBUTE rule text, ADD ATTRIBUTE issued_on integer;

-- Each coupon that HQ has issued. `account` is the one to which it was issued; a merge does not change it. A key is
-- there twice only if operators gave up on a relay after a restore, and its note came back later.
CREATE TABLE trib.coupon (
	lot bigint PRIMARY KEY,
	account uuid NOT NULL,
	issued_on date NOT NULL, -- in the chain's time zone
	last_day date,
	store integer,           -- at whose till it was claimed
	rule text NOT NULL,
	key text NOT NULL,
	by text,
	reason text
);
CREATE INDEX ON trib.coupon USING hash (key);
CREATE INDEX ON trib.coupon (rule, account);

-- Each sale that has taken a coupon. `is_back`: a refund has returned the coupon (EN7).
CREATE TABLE trib.coupon_use (
	lot bigint,
	store integer,
	incarnation integer,
	seq bigint,
	day date NOT NULL, -- the sale's business day
	is_back boolean NOT NULL DEFAULT false,
	PRIMARY KEY (store, incarnation, seq, lot)
);
CREATE INDEX ON trib.coupon_use (lot);

-- For each rule, its rows of trib.coupon, and those of trib.coupon_use that are not back.
CREATE TABLE trib.coupon_count (
	rule text PRIMARY KEY,
	issued bigint NOT NULL,
	used bigint NOT NULL DEFAULT 0
);
