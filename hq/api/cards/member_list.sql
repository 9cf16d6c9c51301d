-- fragment: FILTER
trib.member_filter_of(@conditions::jsonb, trib.segment_accounts(trib.crm_conditions(@conditions::jsonb)))

-- name: obstacles(conditions)
-- columns: needs_crm, is_loading, has_unknown_store, unsummed_count
SELECT trib.crm_conditions(@conditions::jsonb) IS NOT NULL, trib.is_crm_loading(),
	NOT (trib.member_filter_of(@conditions::jsonb, NULL)).stores <@ ARRAY(SELECT code FROM trib.store),
	(SELECT coalesce(sum(to_seq - from_seq + 1), 0) FROM trib.report_backlog);

-- name: list_members(conditions, sort, cursor, limit, lang, has_figures)
-- columns: key, account, changes, card_no_masked, home_store, tier, status, principal, bonus, points,
--   opened_at, opened_on, last_sale, home_store_name, tier_name, stage, visits, spend, tags
-- A page of members and one more, or all if @limit is null. A cursor is "KEY.ACCOUNT"; the contract bounds the key, so
-- that it is a valid time in microseconds. The card is the oldest that is in use. Only an export gives @lang, and gets
-- the names.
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
	x.last_sale,
	(SELECT trib.name_of(s) ->> @lang::text FROM trib.store s WHERE store = a.home_store AND @lang IS NOT NULL),
	CASE WHEN @lang IS NOT NULL THEN trib.display_name_of('tier', a.tier) ->> @lang END,
	c.stage, c.visits, c.spend, c.tags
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
LEFT JOIN trib.figures_of(CASE WHEN @has_figures::bool THEN n.account END) c ON true
ORDER BY n.key DESC, n.account DESC;

-- name: count_members(conditions)
-- columns: n
SELECT trib.count_members({FILTER});

-- name: member_names(accounts)
-- columns: account, changes, card_no_masked
SELECT a.account, trib.member_of(a.account), a.card_no_masked
FROM trib.account a
WHERE a.account IN (SELECT trib.parse_account(jsonb_array_elements_text(@accounts::jsonb)));

-- name: list_condition_choices()
SELECT json_build_object(
	'tiers', coalesce(json_agg(item ORDER BY id) FILTER (WHERE kind = 'tier'), '[]'),
	'categories', coalesce(json_agg(item ORDER BY id) FILTER (WHERE kind = 'category'), '[]')
)
FROM (
	SELECT kind, id, json_build_object('id', id, 'name', trib.display_name_of(kind, id)) AS item
	FROM (
		SELECT kind, id FROM trib.display_name WHERE kind IN ('tier', 'category')
		UNION
		SELECT 'tier', book.tier_names()
		UNION
		-- A till may send categories that no catalog has. The store -1 is the whole chain.
		SELECT 'category', item COLLATE "default"
		FROM trib.report_sum
		WHERE topic = 'category' AND period = 'month' AND store = -1
			AND item NOT IN ('', 'package', 'membership')
	) known
	ORDER BY kind DESC, id
	LIMIT 2000
) n;
