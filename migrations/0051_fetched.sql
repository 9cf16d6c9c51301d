-- schema: 7f4d2d16c85b4b403efa17bc9dc2ade807560101dc291e042242eea3a657f193
-- Counts a store's own lots and points apart from other issuers' lots. Also, trib.check_date() now ignores down
-- messages whose time was not verified.

-- From now on, `fen` has only value of other issuers' lots. In trib.away_lot, `fen` has points if the lot is below 0.
ALTER TABLE trib.away ADD own_fen bigint NOT NULL DEFAULT 0, ADD points bigint NOT NULL DEFAULT 0;

-- Bits 42 to 61 of a lot are its issuer. The low 20 bits of a holder are its store, and the others its incarnation - 1.
UPDATE trib.away a
SET fen = a.fen - own.fen, own_fen = own.fen
FROM (
	SELECT holder, minute, sum(fen) AS fen
	FROM trib.away_lot
	WHERE (lot >> 42) & 1048575 = holder & 1048575
	GROUP BY holder, minute
) own
WHERE (a.store, a.minute, a.incarnation) = (own.holder & 1048575, own.minute, (own.holder >> 20) + 1);

-- For trib.fetched_evidence(), which runs in the transaction of a grant. The index has only other issuers' lots.
-- Without that condition the planner would prefer it to the primary key, and each return would read a minute's grants.
CREATE INDEX away_lot_fetched ON trib.away_lot (holder, minute)
WHERE ((lot >> 42) & 1048575)::integer <> holder & 1048575;

DROP FUNCTION IF EXISTS trib.away_now(integer);

-- The field of the same name in the message. The messages of an older trib-hq lack it, and count as verified.
ALTER TABLE trib.down_log ADD is_time_verified boolean NOT NULL DEFAULT true;
CREATE INDEX ON trib.down_log (store, incarnation, seq) WHERE is_time_verified;
