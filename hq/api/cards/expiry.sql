-- fragment: PAGE
5000

-- fragment: START
-- The day and the account after which the page begins. A store's date differs from that in UTC by at most one day.
(
	coalesce(
		date '1970-01-01' + split_part(@after::text, '.', 1)::int4,
		(@now::timestamptz AT TIME ZONE 'UTC')::date - 1
	),
	(SELECT coalesce(trib.parse_account(split_part(@after, '.', 2)), '00000000-0000-0000-0000-000000000000'))
)

-- fragment: LAST_DAY
-- Bounds the search in all time zones.
(@now::timestamptz AT TIME ZONE 'UTC')::date + 1 + @expiring::int4

-- name: list_expiring(expiring, after, now)
-- A page of the value that expires within @expiring days, by day and account. These days count from today at the
-- account's home store. A cursor is "DAY.ACCOUNT", with the day since 1970. Unit 1 is value, and node 0 is HQ's pool.
WITH page AS (
	SELECT x.*, a.card_no_masked, a.account_type, s.code
	FROM (
		SELECT day, account, sum(bonus)::int8 AS bonus, sum(principal)::int8 AS principal
		FROM (
			-- Bonus that is held.
			SELECT expires AS day, account, bonus AS bonus, 0::int8 AS principal
			FROM trib.holding
			WHERE unit = 1
				AND (expires, account) > {START}
				AND expires <= {LAST_DAY}
				AND bonus + 0::int8 > 0
			UNION ALL
			-- Principal that is held.
			SELECT principal_expires AS day, account, 0::int8 AS bonus, principal AS principal
			FROM trib.holding
			WHERE unit = 1
				AND (principal_expires, account) > {START}
				AND principal_expires <= {LAST_DAY}
				AND 0::int8 + principal > 0
			UNION ALL
			-- Bonus in transit to a store.
			SELECT p.expires, t.account, t.bonus, 0::int8
			FROM trib.transit t
			JOIN trib.holding p
				ON p.node = 0 AND p.account = t.account AND p.lot = t.lot AND p.unit = t.unit
			WHERE t.unit = 1
				AND (p.expires, t.account) > {START}
				AND p.expires <= {LAST_DAY}
				AND t.bonus + 0::int8 > 0
			UNION ALL
			-- Principal in transit to a store.
			SELECT p.principal_expires, t.account, 0::int8, t.principal
			FROM trib.transit t
			JOIN trib.holding p
				ON p.node = 0 AND p.account = t.account AND p.lot = t.lot AND p.unit = t.unit
			WHERE t.unit = 1
				AND (p.principal_expires, t.account) > {START}
				AND p.principal_expires <= {LAST_DAY}
				AND 0::int8 + t.principal > 0
		) e
		GROUP BY day, account
	) x
	JOIN trib.account a USING (account)
	JOIN trib.store s ON s.store = a.home_store
	CROSS JOIN LATERAL (SELECT (@now::timestamptz AT TIME ZONE s.time_zone)::date AS today) t
	WHERE x.day BETWEEN t.today AND t.today + @expiring::int4
	ORDER BY x.day, x.account
	LIMIT {PAGE}
)
SELECT json_build_object(
	'items', coalesce(json_agg(json_build_object(
		'expires', day, 'account', trib.format_account(account), 'card_no_masked', card_no_masked,
		'account_type', account_type, 'home_store', code, 'bonus', bonus, 'principal', principal
	) ORDER BY day, account), '[]'),
	'next', (
		SELECT (day - date '1970-01-01') || '.' || trib.format_account(account)
		FROM (SELECT day, account FROM page ORDER BY day, account OFFSET {PAGE} - 1) last_row
	)
)
FROM page;
