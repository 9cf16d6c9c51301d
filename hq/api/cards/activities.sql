-- name: activities(account, before, limit)
-- columns: n, store, incarnation, seq, bytes, code, item, principal, bonus, points
-- A page of the entries of an account and of those that were merged with it, newest first. @before counts from the
-- oldest entry, so a new sale does not shift the later pages. An account without entries gives one row of nulls, and
-- an unknown account gives no row. The last three columns are the present balance, with what is in transit. Units: 1 is
-- value, 2 is points.
SELECT p.*, b.principal, b.bonus, b.points
FROM trib.account a
CROSS JOIN LATERAL (
	SELECT sum(principal) FILTER (WHERE unit = 1) AS principal, sum(bonus) AS bonus,
		sum(principal) FILTER (WHERE unit = 2) AS points
	FROM unnest(trib.kin(a.account)) kin, LATERAL (
		SELECT * FROM trib.any_slice WHERE account = kin
		OFFSET 0 -- as below
	) h
) b
LEFT JOIN LATERAL (
	SELECT n, store, incarnation, seq, e.bytes, s.code, json_build_object(
		'at', trib.rfc3339(e.at),
		'kind', trib.kind_name(e.kind),
		'store', trib.party_name(store),
		'order_no', split_part(e.order_no, ' ', 1),
		'operator', e.operator,
		'amount', e.amount,
		-- The bytes of an entry in quarantine may be malformed.
		'of', CASE WHEN e.kind = ANY (trib.kind_nos('refund', 'refund_top_up', 'reversal'))
			AND q.reason IS NULL THEN (
			SELECT trib.party_name(o[1]::integer) || '-' || o[2] || '-' || o[3]
			FROM trib.origin_of(ARRAY[store, incarnation, seq], e.kind, e.bytes) o
		) END,
		'quarantined', q.reason
	)
	FROM (
		SELECT *
		FROM (
			SELECT row_number() OVER (ORDER BY at, store, incarnation, seq) AS n, j.*
			FROM unnest(trib.kin(a.account)) kin, LATERAL (
				SELECT at, store, incarnation, seq
				FROM trib.entries_of_account(kin) x
				-- These kinds only move value between holders, or concern a card or its PIN.
				WHERE kind <> ALL (trib.kind_nos('card_linked', 'card_blocked', 'slices_returned',
					'receipt_handed_over', 'recall_refused', 'pin_event', 'debt_returned',
					'quarantined', 'granted', 'redated', 'card_changed', 'moved'))
					-- Field 70 of a card's change is a transfer.
					OR CASE WHEN kind = trib.kind_no('card_changed') AND store = 0 THEN (
						SELECT trib.field_of(trib.field_of(bytes, 120), 70) IS NOT NULL
						FROM trib.entry_at(x.store, x.incarnation, x.seq)
					) END
				OFFSET 0 -- keeps the subquery apart, so that it is run for one account at a time
			) j
		) j
		WHERE @before::int8 = 0 OR n < @before
		ORDER BY n DESC
		LIMIT @limit::int4
	) j
	JOIN trib.store s USING (store)
	LEFT JOIN trib.quarantine q USING (store, incarnation, seq)
	CROSS JOIN LATERAL (
		SELECT bytes, at, kind, order_no, operator, amount
		FROM trib.entry_at(j.store, j.incarnation, j.seq)
	) e
) p ON true
WHERE a.account = @account::uuid
ORDER BY n DESC;
