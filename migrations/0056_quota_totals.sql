-- schema: fa9661cee45b8cc2fddde91b59cde20fd12d983b89507b037c63c01756c6d99b
-- The stores' daily totals that count against quotas. schema/82_quota_totals.sql fills these tables.

-- How far HQ has read each incarnation's journal. `day` is the newest business day up to there.
CREATE TABLE trib.quota_cursor (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	day date,
	PRIMARY KEY (store, incarnation)
);

CREATE TABLE trib.quota_day (
	day date NOT NULL,
	store integer NOT NULL,
	quota text NOT NULL,
	seen numeric NOT NULL,         -- the total that the books had for this day when HQ last read it
	used numeric NOT NULL,         -- what counts against the quota on this day
	PRIMARY KEY (day, store, quota)
);

-- What was booked before the upgrade opens no alert.
INSERT INTO trib.quota_cursor (store, incarnation, seq, day)
SELECT i.store, i.incarnation, i.booked_seq, (SELECT max(t.business_day) FROM trib.day_total t WHERE t.store = i.store)
FROM trib.incarnation i
WHERE i.store > 0;

-- The limits of searches are no longer parameters.
DROP FUNCTION IF EXISTS trib.search_phone(integer, bigint, bigint, text, bytea, integer, integer);

-- Proposals to change a store's limit become proposals about its quota `fetched`.
UPDATE trib.proposal
SET kind = 'quota',
	subject = 'fetched' || CASE subject WHEN '' THEN '' ELSE ' store ' || subject END,
	terms = jsonb_strip_nulls(jsonb_build_object(
		'quota', 'fetched',
		'store', nullif(subject, ''),
		'limit', coalesce(nullif(terms->'away_limit', 'null'), '"default"')
	))
WHERE kind = 'limit';
