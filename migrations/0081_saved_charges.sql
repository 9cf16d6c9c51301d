-- schema: 778bd7c0177e4cb6702dce1627d61e3a1cae6d876ed088e5ea9cbd095400274f
-- The result and the vouchers read the charges for used bonus from a table: see schema/76_result.sql.

-- Its result has the new column `debtor`.
DROP FUNCTION IF EXISTS trib.gift_charges(date, date);

-- One row for each booked refund of a top-up, and for each reversal. The reports' worker keeps it.
CREATE TABLE trib.saved_charge (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	posting_day date NOT NULL,
	account uuid,
	is_reversal boolean NOT NULL,
	debtor integer,
	creditors integer[],  -- null: the shares have yet to be computed
	fen bigint[],         -- what the debtor owes to each of the creditors
	PRIMARY KEY (store, incarnation, seq)
);
CREATE INDEX ON trib.saved_charge (account);
CREATE INDEX ON trib.saved_charge (posting_day) WHERE creditors IS NULL;

-- The worker may have passed these entries already. Entries of kind 38 are refund_top_up, and of kind 51 reversal.
INSERT INTO trib.saved_charge (store, incarnation, seq, posting_day, account, is_reversal)
SELECT j.store, j.incarnation, e.seq, coalesce(r.posting_day, j.business_day), j.account[p], j.kind[p] = 51
FROM trib.journal j
CROSS JOIN unnest(array_positions(j.kind, 38::smallint) || array_positions(j.kind, 51::smallint)) p
CROSS JOIN LATERAL (SELECT j.first_seq + p - 1) e(seq)
LEFT JOIN LATERAL (
	SELECT r.last_seq, r.posting_day
	FROM trib.posting_run r
	WHERE r.store = j.store AND r.incarnation = j.incarnation AND r.first_seq <= e.seq
	ORDER BY r.first_seq DESC
	LIMIT 1
) r ON r.last_seq >= e.seq
WHERE (j.store, j.business_day) IN (
	-- 5 refund_top_up, 8 reversal_refund_top_up
	SELECT store, business_day FROM trib.day_total WHERE kind IN (5, 8)
)
	AND NOT EXISTS (
		SELECT FROM trib.quarantine q WHERE (q.store, q.incarnation, q.seq) = (j.store, j.incarnation, e.seq)
	);
