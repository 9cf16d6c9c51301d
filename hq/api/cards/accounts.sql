-- include: hq/io/db/fragments.sql

-- name: account(account, differences)
-- columns: figures, moved_to, account_type, may_have_member, memberships, has_items, payout_stores, cards_json
-- An account, with the slices that are held or in transit to a store. Only the largest 1000 slices are listed, but the
-- sums include all. They are of what is held: `in_transit` is value that nobody holds yet, and the reporting view
-- counts in the same way. Packages are left out (EN1). Units: 1 is value, 2 is points, 3 is uses. Node 0 is HQ's pool.
-- @differences are those of the last books check. Their texts name accounts by their ids.
WITH slices AS (
	SELECT *
	FROM (
		SELECT node, lot, unit, principal, bonus, issuer, expires, false AS is_under_way
		FROM trib.holding
		WHERE account = @account::uuid AND (principal <> 0 OR bonus <> 0)
		UNION ALL
		SELECT t.store, t.lot, t.unit, t.principal, t.bonus, p.issuer, p.expires, true
		FROM trib.transit t
		JOIN trib.holding p ON p.node = 0 AND p.account = t.account AND p.lot = t.lot AND p.unit = t.unit
		WHERE t.account = @account::uuid
	) x
	WHERE NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = x.lot)
), held AS (
	SELECT coalesce(sum(principal) FILTER (WHERE unit = 1), 0) AS principal,
		coalesce(sum(bonus), 0) AS bonus,
		coalesce(sum(principal) FILTER (WHERE unit = 2), 0) AS points,
		coalesce(sum(principal) FILTER (WHERE unit = 3), 0) AS uses
	FROM slices
	WHERE NOT is_under_way
), listed AS (
	SELECT count(*) AS n, coalesce(json_agg(json_build_object(
		'store', holder.code,
		'state', CASE WHEN h.is_under_way THEN 'in_transit' ELSE 'held' END,
		'lot', h.lot::text,
		'unit', (ARRAY['value', 'points', 'uses'])[h.unit],
		'principal', h.principal, 'bonus', h.bonus, 'issuer', issuer.code, 'expires', h.expires
	) ORDER BY h.node <> 0, holder.code, h.is_under_way, h.unit, h.expires, h.lot), '[]') AS holdings
	FROM (SELECT * FROM slices ORDER BY principal + bonus DESC, lot LIMIT 1000) h
	JOIN trib.store holder ON holder.store = trib.store_of(h.node)
	LEFT JOIN trib.store issuer ON issuer.store = h.issuer
)
SELECT
	json_build_object(
		'account', trib.format_account(a.account), 'card_no_masked', a.card_no_masked,
		'account_type', a.account_type, 'tier', a.tier, 'status', trib.status_of(@account::uuid),
		'home_store', s.code, 'opened_at', trib.rfc3339(a.opened_at),
		'principal', held.principal, 'bonus', held.bonus, 'points', held.points, 'uses', held.uses,
		'points_owed', a.points_owed,
		'in_transit', (SELECT coalesce(sum(principal + bonus), 0) FROM slices WHERE is_under_way AND unit = 1),
		'balance', to_json(held),
		'holdings', listed.holdings,
		'holdings_left_out', (SELECT count(*) FROM slices) - listed.n
	),
	json_strip_nulls(json_build_object(
		'merged_into', trib.format_account(a.merged_into),
		'in_old_system', trib.party_name(a.old_system),
		'is_in_doubt', (
			SELECT true
			FROM unnest(trib.kin(@account::uuid)) kin
			WHERE strpos(@differences::text, trib.format_account(kin)) > 0
			LIMIT 1
		)
	)),
	a.account_type, trib.may_have_member(a.account),
	(SELECT trib.memberships_of(@account::uuid)) AS memberships,
	(SELECT EXISTS (SELECT FROM trib.item_lot WHERE account = ANY (trib.kin(@account::uuid)))),
	(
		SELECT jsonb_object_agg(lot, trib.payout_store(lot))
		FROM trib.item_lot
		WHERE account = ANY (trib.kin(@account::uuid))
	),
	(SELECT jsonb_strip_nulls(jsonb_build_object(
		-- This includes what is still to come from merged accounts.
		'held', trib.held_json(trib.kin(@account::uuid)),
		'usual_store', (
			SELECT code
			FROM trib.account
			JOIN trib.store ON store = coalesce(usual_store, home_store)
			WHERE account = @account::uuid AND store > 0 AND code <> 'ONLINE'
		),
		'other_tiers', ARRAY(SELECT tier FROM trib.other_tier WHERE account = @account::uuid),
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
			) || trib.transfer_json(no, action) ORDER BY no)
			FROM (
				SELECT *
				FROM trib.card_decision
				WHERE account = ANY (trib.kin(@account::uuid)) AND action NOT IN ('debt', 'refund')
				ORDER BY no DESC
				LIMIT 100
			) d
		)
	)))
FROM trib.account a
LEFT JOIN trib.store s ON s.store = a.home_store
CROSS JOIN held
CROSS JOIN listed
WHERE a.account = @account::uuid;

-- name: by_card(card)
-- columns: account, item
-- The account of a card, with its balance. A join instead of the subquery would make the view sum up every account.
SELECT v.account, json_build_object(
	'account', trib.format_account(v.account), 'card_no_masked', v.card_no_masked,
	'account_type', v.account_type, 'tier', v.tier, 'status', v.status, 'home_store', v.home_store,
	'principal', v.principal, 'bonus', v.bonus, 'points', v.points, 'points_owed', v.points_owed,
	'in_transit', v.in_transit
)
FROM book.account_balance v
WHERE v.account = (SELECT account FROM trib.card WHERE card = @card::uuid);
