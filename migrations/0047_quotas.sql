-- schema: 7570c698d546dbd859124103030971b0eddb22dc613750352c77064e2007fdfc
-- Quotas: all limits on what one store or user may do. schema/15_quotas.sql has the functions that read these tables.

CREATE TABLE trib.quota (
	quota text NOT NULL,
	scope text NOT NULL CHECK (scope IN ('store', 'user')),
	unit text NOT NULL CHECK (unit IN ('fen', 'points', 'count')),
	period text NOT NULL CHECK (period IN ('day', 'hour', 'ten_minutes')),
	beyond text NOT NULL CHECK (beyond IN ('refused', 'alert')),
	default_limit bigint NOT NULL CHECK (default_limit >= 0),
	position integer NOT NULL,     -- in lists
	PRIMARY KEY (quota, scope)
);

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position) VALUES
	('fetched', 'store', 'fen', 'day', 'refused', 1000000, 10),
	('fetched_own', 'store', 'fen', 'day', 'refused', 10000000, 20),
	('fetched_points', 'store', 'points', 'day', 'refused', 500000, 30),
	('receipts', 'store', 'count', 'hour', 'refused', 60, 40),
	('issued', 'store', 'fen', 'day', 'alert', 10000000, 50),
	('paid_out', 'store', 'fen', 'day', 'alert', 500000, 60),
	('points_earned', 'store', 'points', 'day', 'alert', 500000, 70),
	('points_debt', 'store', 'points', 'day', 'alert', 10000, 80),
	('subsidies', 'store', 'fen', 'day', 'alert', 200000, 90),
	('small_changes', 'store', 'fen', 'day', 'refused', 200000, 100),
	('card_changes', 'store', 'count', 'day', 'refused', 200, 110),
	('blocks', 'store', 'count', 'day', 'refused', 200, 120),
	('wrong_pins', 'store', 'count', 'hour', 'refused', 20, 130),
	('phone_searches', 'store', 'count', 'day', 'refused', 1000, 140),
	('phone_searches_hour', 'store', 'count', 'hour', 'refused', 200, 150),
	('misses', 'store', 'count', 'ten_minutes', 'refused', 100, 160), -- for each lane of the store
	('small_changes', 'user', 'fen', 'day', 'refused', 1000000, 200),
	('member_records', 'user', 'count', 'day', 'refused', 50, 210),
	('failed_sign_ins', 'user', 'count', 'day', 'alert', 50, 220);

-- The limits that users have set. A subject has at most one permanent limit and one temporary limit for each quota.
CREATE TABLE trib.quota_setting (
	quota text NOT NULL,
	scope text NOT NULL,
	subject text NOT NULL,         -- a store's code, a user's name, or '' for the chain
	most bigint CHECK (most >= 0), -- null: no limit
	until date,                    -- the last day of a temporary limit; null: the permanent limit
	FOREIGN KEY (quota, scope) REFERENCES trib.quota
);
CREATE UNIQUE INDEX ON trib.quota_setting (quota, scope, subject, (until IS NULL));

-- Each change of trib.quota_setting, with its reason.
CREATE TABLE trib.quota_change (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	quota text,                    -- null: all quotas
	scope text,                    -- null: both scopes
	subject text NOT NULL,
	value text NOT NULL,           -- a number, 'none' or 'default'
	until date,
	reason text NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);

-- What trib.quota_take() has counted in the last day.
CREATE TABLE trib.quota_use (
	quota text NOT NULL,
	scope text NOT NULL,
	subject text NOT NULL,
	at timestamptz NOT NULL DEFAULT now(),
	amount bigint NOT NULL,
	item text
);
CREATE INDEX ON trib.quota_use (quota, scope, subject, at);

CREATE INDEX ON trib.exception ((evidence->>'quota'), store) WHERE kind = 'quota_exceeded';

-- The limit of `misses` in the last settings that HQ has sent to the incarnation. Null: no limit.
ALTER TABLE trib.incarnation ADD announced_misses bigint DEFAULT 100;

-- A store's `away_limit` becomes its quota `fetched`. A high limit also allowed more of the store's own value, and 60
-- receipts an hour for each 10,000 yuan, so these two quotas keep what the store had.
WITH old AS (
	SELECT CASE s.store WHEN 0 THEN '' ELSE s.code END AS subject, s.away_limit,
		CASE s.store WHEN 0 THEN 1000000 ELSE coalesce(hq.away_limit, 1000000) END AS inherited
	FROM trib.store s
	JOIN trib.store hq ON hq.store = 0
	WHERE s.away_limit IS NOT NULL
)
INSERT INTO trib.quota_setting (quota, scope, subject, most)
SELECT q.quota, 'store', old.subject, q.most
FROM old, LATERAL (
	VALUES ('fetched', away_limit, NULL),
		('fetched_own', greatest(away_limit, 10000000), greatest(inherited, 10000000)),
		('receipts', 60 * greatest(away_limit / 1000000, 1), 60 * greatest(inherited / 1000000, 1))
) q(quota, most, inherited)
WHERE q.most IS DISTINCT FROM q.inherited;

INSERT INTO trib.quota_change (quota, scope, subject, value, reason, at)
SELECT 'fetched', 'store', CASE s.store WHEN 0 THEN '' ELSE s.code END, coalesce(c.away_limit::text, 'default'),
	c.reason, c.at
FROM trib.limit_change c
JOIN trib.store s USING (store)
ORDER BY c.no;

DROP TABLE trib.limit_change;
ALTER TABLE trib.store DROP away_limit;
