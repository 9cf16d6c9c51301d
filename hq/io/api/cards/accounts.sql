-- include: hq/io/db/fragments.sql

-- name: account(account)
-- columns: account, account_type, tier, status, home_code, card_no_masked, points_owed, opened, holder_code, lot, unit,
--   principal, bonus, issuer_code, expires, is_under_way, n_slices, held_principal, held_bonuses, held_points,
--   held_uses, in_transit, merged_into, old_system, may_have_member, memberships, has_items, payout_stores, cards_json
-- An account, with a row for each slice that is held or in transit to a store. Only the largest 1000 slices are
-- listed. The sums are the same in each row, and include all slices. Packages are left out (EN1).
-- Units: 1 is value, 2 is points, 3 is uses. Node 0 is HQ's pool.
SELECT a.account, a.account_type, a.tier, trib.status_of(@account::uuid), s.code, a.card_no_masked, a.points_owed,
	trib.rfc3339(a.opened_at),
	hs.code, h.lot, h.unit, h.principal, h.bonus, issuer.code, h.expires, h.is_under_way,
	h.n, h.held, h.bonuses, h.points, h.uses, h.in_transit,
	a.merged_into, trib.party_name(a.old_system), {MAY_HAVE_MEMBER},
	(SELECT trib.memberships_of(@account::uuid)) AS memberships,
	(SELECT EXISTS (SELECT FROM trib.lot_terms WHERE account = ANY (trib.kin(@account::uuid)))),
	(
		SELECT jsonb_object_agg(lot, trib.payout_store(lot))
		FROM trib.lot_terms
		WHERE account = ANY (trib.kin(@account::uuid))
	),
	(SELECT jsonb_strip_nulls(jsonb_build_object(
		-- This includes what is still to come from merged accounts.
		'held', trib.held_json(trib.kin(@account::uuid)),
		'tier_until', (SELECT tier_until FROM trib.tier_status WHERE account = @account::uuid),
		'cards', (
			SELECT jsonb_agg(jsonb_build_object(
				'card_no', masked,
				'since', trib.rfc3339(since),
				'card_id', replace(card::text, '-', ''),
				'status', (ARRAY['active', 'blocked', 'replaced'])[state + 1]
			) ORDER BY since, state DESC, card)
			FROM trib.cards_of(@account::uuid)
		),
		'changes', (
			SELECT jsonb_agg(jsonb_build_object(
				'at', trib.rfc3339(at),
				'action', action,
				'store', trib.party_name(store),
				'lane', coalesce(lane, trib.lane_of(request)),
				'by', by, 'reason', reason
			) ORDER BY no)
			FROM (
				SELECT *
				FROM trib.card_decision
				WHERE account = ANY (trib.kin(@account::uuid)) AND action <> 'debt'
				ORDER BY no DESC
				LIMIT 100
			) d
		)
	)))
FROM trib.account a
LEFT JOIN trib.store s ON s.store = a.home_store
LEFT JOIN LATERAL (
	SELECT *,
		count(*) OVER () AS n,
		coalesce(sum(principal) FILTER (WHERE NOT is_under_way AND unit = 1) OVER (), 0) AS held,
		coalesce(sum(principal) FILTER (WHERE NOT is_under_way AND unit = 2) OVER (), 0) AS points,
		coalesce(sum(principal) FILTER (WHERE NOT is_under_way AND unit = 3) OVER (), 0) AS uses,
		coalesce(sum(bonus) FILTER (WHERE NOT is_under_way) OVER (), 0) AS bonuses,
		coalesce(sum(principal + bonus) FILTER (WHERE is_under_way AND unit = 1) OVER (), 0) AS in_transit
	FROM (
		SELECT node, lot, unit, principal, bonus, issuer, expires, false AS is_under_way
		FROM trib.holding
		WHERE account = a.account AND (principal <> 0 OR bonus <> 0)
		UNION ALL
		SELECT t.store, t.lot, t.unit, t.principal, t.bonus, p.issuer, p.expires, true
		FROM trib.transit t
		JOIN trib.holding p ON p.node = 0 AND p.account = t.account AND p.lot = t.lot AND p.unit = t.unit
		WHERE t.account = a.account
	) x
	WHERE NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = x.lot)
	ORDER BY principal + bonus DESC, lot
	LIMIT 1000
) h ON true
LEFT JOIN trib.store hs ON hs.store = trib.store_of(h.node)
LEFT JOIN trib.store issuer ON issuer.store = h.issuer
WHERE a.account = @account::uuid
ORDER BY h.node <> 0, hs.code, h.is_under_way, h.unit, h.expires, h.lot;

-- name: by_card(card_no)
-- columns: account, card_no_masked, account_type, tier, status, home_store, principal, bonus, points, points_owed,
--   in_transit
-- The account of a card, with its balance. A join instead of the subquery would make the view sum up every account.
SELECT v.account, v.card_no_masked, v.account_type, v.tier, v.status, v.home_store,
	v.principal, v.bonus, v.points, v.points_owed, v.in_transit
FROM book.account_balance v
WHERE v.account = (SELECT account FROM trib.card WHERE card_no = @card_no);
