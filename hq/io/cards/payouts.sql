-- name: holdings(request)
-- columns: account, home_store, is_closed, is_in_old_system, is_recovering, is_done, lots, slices, holders, entries,
--   memberships, receipts, request, sale, points, top_ups, receivers, with_savings
-- What a payout must know of an account and of those merged with it. There is no row if the account is unknown. Days
-- count from 1970-01-01, and 2147483647 is LOT_NEVER. The units are 1 value, 2 points and 3 uses, and bit 62 marks a
-- credit lot. OFFSET 0 keeps the lookups by index, for one account at a time.
--
-- If the request names a sale, `slices` has only the pool's points, and `points` has those of the other holders.
WITH asked AS MATERIALIZED (
	SELECT trib.root(r.account) AS root, trib.kin(r.account) AS kin, r.lot, r.store, r.incarnation, r.seq,
		(SELECT trib.request_of(p) FROM trib.proposal p WHERE p.id = r.proposal) AS request,
		date '1970-01-01' + r.day AS day
	FROM jsonb_to_record(@request::jsonb)
		AS r(account uuid, lot int8, day int4, proposal int8, store text, incarnation int4, seq int8)
),
held AS MATERIALIZED (
	SELECT s.*, i.item, i.per_use, i.last_day
	FROM asked
	CROSS JOIN unnest(asked.kin) k
	CROSS JOIN LATERAL (
		SELECT account, node AS holder, lot, unit, principal, bonus
		FROM trib.holding
		WHERE account = k
		UNION ALL
		SELECT account, trib.holder_of(store, incarnation), lot, unit, principal, bonus
		FROM trib.transit
		WHERE account = k
		OFFSET 0
	) s
	LEFT JOIN LATERAL (SELECT * FROM trib.lot_terms WHERE lot = s.lot OFFSET 0) i ON true
	WHERE (s.principal | s.bonus) <> 0
		AND asked.lot IN (0, s.lot & ~(1::int8 << 62))
		AND (i.lot IS NULL OR coalesce(trib.lot_receiver(s.lot) = asked.root, true)) -- else it must move on
		AND (s.unit <> 3 OR coalesce(i.last_day >= asked.day, true))
),
issued AS MATERIALIZED (
	SELECT DISTINCT ON (h.lot) h.*
	FROM asked, unnest(asked.kin) k, LATERAL (SELECT * FROM trib.holding WHERE account = k OFFSET 0) h
	WHERE h.lot >> 62 = 0 AND h.node = trib.lot_holder(h.lot)
	ORDER BY h.lot
)
SELECT a.account, a.home_store, a.status = 'closed', a.old_system IS NOT NULL,
	EXISTS (SELECT FROM trib.card_redo_open r WHERE r.account = ANY (asked.kin))
		OR EXISTS (SELECT FROM trib.recoupment r WHERE r.account = ANY (asked.kin))
		OR EXISTS (SELECT FROM held WHERE (principal | bonus) < 0),
	EXISTS (SELECT FROM trib.card_decision d WHERE d.account = ANY (asked.kin) AND d.request = asked.request),
	(
		SELECT json_agg(json_build_object('lot', lot, 'principal', issued_principal, 'bonus', issued_bonus))
		FROM issued
		WHERE unit = 1
	),
	(
		SELECT json_agg(json_build_object(
			'lot', s.lot, 'unit', s.unit, 'principal', s.principal, 'bonus', s.bonus,
			'issued_ms', (extract(epoch FROM t.issued_at) * 1000)::int8,
			'issued_principal', t.issued_principal, 'issued_bonus', t.issued_bonus,
			'hq_bears', t.hq_bears, 'issuer_bears', t.issuer_bears,
			'expires', coalesce(t.expires - date '1970-01-01', 2147483647),
			'principal_expires', coalesce(t.principal_expires - date '1970-01-01', 2147483647),
			'item', s.item, 'per_use', s.per_use,
			'last_day', coalesce(s.last_day - date '1970-01-01', 2147483647)
		))
		FROM (
			SELECT lot, unit, item, per_use, last_day, sum(principal) AS principal, sum(bonus) AS bonus
			FROM held
			WHERE asked.seq = 0 OR unit <> 2 OR holder = 0 AND account = a.account
			GROUP BY lot, unit, item, per_use, last_day
		) s
		LEFT JOIN issued t ON t.lot = s.lot & ~(1::int8 << 62)
	),
	(
		-- One recall brings the whole balance, or all points. A package or coupon needs its own.
		SELECT jsonb_agg(DISTINCT jsonb_build_object(
			'account', trib.format_account(s.account), 'holder', s.holder, 'unit', s.unit,
			'lot', CASE WHEN s.item IS NULL THEN asked.lot ELSE s.lot END
		))
		FROM held s
		WHERE s.holder <> 0 OR s.account <> a.account
	),
	(
		SELECT json_agg(encode(e.bytes, 'hex'))
		FROM unnest(asked.kin) k, LATERAL (
			SELECT bytes
			FROM trib.account_entry
			WHERE of = k
				AND kind = ANY (trib.kind_nos('refund', 'refund_top_up', 'expired', 'reversal',
					'revived', 'booked_late', 'adjusted', 'booked_out'))
				AND trib.is_booked(store, incarnation, seq)
			UNION ALL
			SELECT g.bytes FROM trib.givers_refunds(k) g
			OFFSET 0
		) e
	),
	trib.memberships_of(a.account),
	(
		SELECT json_agg(json_build_object(
			'sale', encode(e.bytes, 'hex'), 'account', trib.format_account(a.account),
			'store', trib.party_name(m.store), 'incarnation', m.incarnation, 'seq', m.seq,
			'refunded', r.refunded,
			'buyer', trib.other_buyer(e.account, e.bytes, asked.kin),
			'holder', coalesce(r.holder, trib.holder_of(m.store, m.incarnation))
		) ORDER BY m.first_day DESC, m.store, m.incarnation, m.seq)
		FROM unnest(asked.kin) k
		CROSS JOIN LATERAL (
			SELECT *
			FROM trib.membership_now
			WHERE account = k AND refunded < paid AND (last_day >= asked.day OR saved_at_refund > 0)
				AND asked.lot = 0
			OFFSET 0
		) m
		CROSS JOIN trib.entry_at(m.store, m.incarnation, m.seq) e
		LEFT JOIN trib.receipt r ON (r.store, r.incarnation, r.seq) = (m.store, m.incarnation, m.seq)
	),
	asked.request,
	(
		SELECT json_build_object(
			'sale', encode(e.bytes, 'hex'), 'account', trib.format_account(e.account),
			'store', s.code, 'incarnation', e.incarnation, 'seq', e.seq, 'allows_top_ups', s.allows_top_ups,
			'refunded', r.refunded, 'returned', encode(r.returned, 'hex'),
			'buyer', trib.other_buyer(e.account, e.bytes, asked.kin),
			'holder', coalesce(r.holder, trib.holder_of(e.store, e.incarnation))
		)
		FROM trib.store s
		CROSS JOIN trib.entry_at(s.store, asked.incarnation, asked.seq) e
		LEFT JOIN trib.receipt r ON (r.store, r.incarnation, r.seq) = (e.store, e.incarnation, e.seq)
		WHERE s.code = asked.store AND e.kind = trib.kind_no('sale')
			AND coalesce(trib.membership_receiver(e.store, e.incarnation, e.seq), e.account)
				= ANY (asked.kin)
			AND trib.is_booked(e.store, e.incarnation, e.seq)
	),
	(
		SELECT json_agg(p ORDER BY p.points DESC, p.holder)
		FROM (
			SELECT trib.format_account(account) AS account, holder, unit, sum(principal) AS points
			FROM held
			-- The number of a lot of points is the month in which they expire, with a minus.
			WHERE unit = 2 AND -lot >= to_char(asked.day, 'YYYYMM')::int8
				AND (holder <> 0 OR account <> a.account)
			GROUP BY 1, 2, 3
		) p
	),
	(
		SELECT json_agg(json_build_object(
			'top_up', encode(e.bytes, 'hex'), 'buyer', trib.other_buyer(e.account, e.bytes, asked.kin)
		) ORDER BY t.lot)
		FROM issued t, trib.package_top_up(t.lot) e
		WHERE asked.seq = 0
	),
	trib.receivers_records(asked.kin),
	(
		-- The top-ups that have savings (30), of the lots that are left.
		SELECT json_agg(encode(e.bytes, 'hex'))
		FROM issued t,
			trib.entry_at(trib.lot_issuer(t.lot), ((t.lot >> 32) & 1023)::integer, t.lot & 4294967295) e
		WHERE asked.seq = 0 AND t.unit = 1 AND t.issued_bonus > 0 AND t.lot IN (SELECT lot FROM held)
			AND e.kind = trib.kind_no('top_up') AND trib.field_of(e.bytes, 30) IS NOT NULL
	)
FROM asked
JOIN trib.account a ON a.account = asked.root

-- name: end_claim(exception, proposal, amount, to_payer)
-- Records what HQ pays for an exception `refund_claimed`, and closes it. There is no row if it is closed already.
WITH paid AS (
	UPDATE trib.exception
	SET evidence = evidence
		|| jsonb_strip_nulls(jsonb_build_object('amount', @amount::int8, 'refunded_to_payer', @to_payer::int8))
	WHERE id = @exception::int8 AND state = 'open'
	RETURNING id
)
SELECT trib.close_exception(id, @proposal::int8, 0)
FROM paid
