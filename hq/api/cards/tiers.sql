-- name: list_tiers(tiers)
-- The answer to `GET /v1/tiers`. @tiers has the items without their names and counts.
WITH counted AS (
	SELECT tier, count(*)
	FROM (SELECT tier FROM trib.account WHERE tier <> '' UNION ALL SELECT tier FROM trib.other_tier) t
	GROUP BY tier
)
SELECT jsonb_build_object('as_of', trib.rfc3339(now()), 'items', coalesce(jsonb_agg(
	t.item || jsonb_build_object(
		'tier_name', trib.display_name_of('tier', t.item->>'tier'), 'accounts', coalesce(c.count, 0)
	) ORDER BY t.position
), '[]'))
FROM jsonb_array_elements(@tiers::jsonb) WITH ORDINALITY t(item, position)
LEFT JOIN counted c ON c.tier = t.item->>'tier';

-- fragment: PAGE
5000

-- name: in_tier(tier, after)
-- A page of the accounts in a tier. `reason` is set if a user assigned the tier by hand.
-- The tier review computes only the end of an account's highest tier, so another one has its paid or given days.
WITH page AS (
	SELECT a.account, a.card_no_masked, @tier::text AS tier, home.code,
		CASE WHEN a.tier = @tier THEN s.tier_until ELSE greatest(
			CASE WHEN s.given = @tier AND s.given_until >= trib.chain_today() THEN s.given_until END,
			(
				SELECT max(m.last_day)
				FROM trib.membership_now m
				WHERE m.account = ANY (trib.kin(a.account)) AND m.tier = @tier
					AND m.tier = ANY (s.paid_tiers) AND m.last_day >= m.first_day
			)
		) END AS tier_until,
		(
			SELECT min(g.given_reason)
			FROM trib.tier_status g
			WHERE g.account = ANY (
				a.account || ARRAY(SELECT account FROM trib.account WHERE merged_into = a.account)
			)
				AND g.given = @tier
				AND CASE
					WHEN a.tier = @tier THEN g.given_until = s.tier_until
					ELSE g.given_until >= trib.chain_today()
				END
		) AS reason
	FROM trib.account a
	JOIN trib.store home ON home.store = a.home_store
	LEFT JOIN trib.tier_status s USING (account)
	WHERE (a.tier = @tier OR @tier = ANY (trib.tiers_beside(a.tier, s.paid_tiers, s.earned_tier)))
		AND a.account > coalesce(@after::uuid, '00000000-0000-0000-0000-000000000000')
	ORDER BY a.account
	LIMIT {PAGE}
)
SELECT json_build_object(
	'items', coalesce(json_agg(json_build_object(
		'account', trib.format_account(account), 'card_no_masked', card_no_masked, 'tier', tier,
		'home_store', code, 'until', tier_until, 'reason', reason
	) ORDER BY account), '[]'),
	'next', trib.format_account((SELECT account FROM page ORDER BY account OFFSET {PAGE} - 1))
)
FROM page;

-- name: count_award(caller, account, tier, until)
-- Returns whether the user's quota `awards` allows the award. An account counts once a day, with its largest one.
SELECT trib.count_award(
	'user', @caller, trib.price_of_days(@tier, @until::date - trib.chain_today() + 1),
	trib.format_account(@account::uuid)
);
