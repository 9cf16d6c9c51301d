-- fragment: FILTER
jsonb_populate_record(NULL::trib.member_filter, @filter::jsonb)

-- name: list_members(filter, sort, cursor, limit)
-- columns: key, account, changes, card_no_masked, home_store, tier, status, principal, bonus, points,
--   opened_at, opened_on, last_sale
-- A page of members and one more, or all if @limit is null. A cursor is "KEY.ACCOUNT"; the contract bounds the key, so
-- that it is a valid time in microseconds. The card is the oldest that is in use.
SELECT n.key, n.account, trib.member_of(n.account) AS changes,
	CASE
		WHEN d.has_decision
			THEN (SELECT masked FROM trib.cards_of(a.account) ORDER BY state, since LIMIT 1)
		ELSE a.card_no_masked
	END AS card_no_masked,
	(SELECT code FROM trib.store WHERE store = a.home_store) AS home_store,
	a.tier,
	CASE WHEN d.has_decision THEN trib.status_of(a.account) ELSE a.status END AS status,
	x.principal, x.bonus, x.points,
	trib.rfc3339(a.opened_at) AS opened_at,
	(a.opened_at AT TIME ZONE (SELECT trib.chain_zone()))::date AS opened_on,
	x.last_sale
FROM trib.next_members(
	{FILTER}, coalesce(@sort::text, 'opened'),
	split_part(@cursor::text, '.', 1)::int8, trib.parse_account(split_part(@cursor, '.', 2)), @limit::int4 + 1
) n
-- Each OFFSET 0 keeps its subquery one lookup by index.
CROSS JOIN LATERAL (SELECT * FROM trib.account WHERE account = n.account OFFSET 0) a
CROSS JOIN trib.member_figures(n.account) x
CROSS JOIN LATERAL (
	-- Most accounts have no decision about a card (B81), and need neither of the slow calls above.
	SELECT EXISTS (SELECT FROM trib.card_state WHERE card = n.account OFFSET 0)
		OR EXISTS (SELECT FROM trib.card_due WHERE account = n.account OFFSET 0)
	OFFSET 0
) d(has_decision)
ORDER BY n.key DESC, n.account DESC;

-- name: count_members(filter)
-- columns: n
SELECT trib.count_members({FILTER});
