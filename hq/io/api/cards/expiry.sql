-- name: expiring(after_day, after_account, last_day, now_ms, days, limit)
-- columns: account, card_no_masked, account_type, home_code, day, bonus, principal, day_number
-- A page of the value that expires within @days days, by day and account. These days count from today at the account's
-- home store. The page begins after (@after_day, @after_account), and @last_day bounds the search in all time zones.
-- Both days count from 1970. Unit 1 is value, and node 0 is HQ's pool.
SELECT a.account, a.card_no_masked, a.account_type, s.code, x.day, x.bonus, x.principal, x.day - date '1970-01-01'
FROM (
	SELECT day, account, sum(bonus)::int8 AS bonus, sum(principal)::int8 AS principal
	FROM (
		-- Bonus that is held.
		SELECT expires AS day, account, bonus AS bonus, 0::int8 AS principal
		FROM trib.holding
		WHERE unit = 1
			AND (expires, account) > (date '1970-01-01' + @after_day::int4, @after_account::uuid)
			AND expires <= date '1970-01-01' + @last_day::int4
			AND bonus + 0::int8 > 0
		UNION ALL
		-- Principal that is held.
		SELECT principal_expires AS day, account, 0::int8 AS bonus, principal AS principal
		FROM trib.holding
		WHERE unit = 1
			AND (principal_expires, account)
				> (date '1970-01-01' + @after_day::int4, @after_account::uuid)
			AND principal_expires <= date '1970-01-01' + @last_day::int4
			AND 0::int8 + principal > 0
		UNION ALL
		-- Bonus in transit to a store.
		SELECT p.expires, t.account, t.bonus, 0::int8
		FROM trib.transit t
		JOIN trib.holding p ON p.node = 0 AND p.account = t.account AND p.lot = t.lot AND p.unit = t.unit
		WHERE t.unit = 1
			AND (p.expires, t.account) > (date '1970-01-01' + @after_day::int4, @after_account::uuid)
			AND p.expires <= date '1970-01-01' + @last_day::int4
			AND t.bonus + 0::int8 > 0
		UNION ALL
		-- Principal in transit to a store.
		SELECT p.principal_expires, t.account, 0::int8, t.principal
		FROM trib.transit t
		JOIN trib.holding p ON p.node = 0 AND p.account = t.account AND p.lot = t.lot AND p.unit = t.unit
		WHERE t.unit = 1
			AND (p.principal_expires, t.account)
				> (date '1970-01-01' + @after_day::int4, @after_account::uuid)
			AND p.principal_expires <= date '1970-01-01' + @last_day::int4
			AND 0::int8 + t.principal > 0
	) e
	GROUP BY day, account
) x
JOIN trib.account a USING (account)
JOIN trib.store s ON s.store = a.home_store
CROSS JOIN LATERAL (
	SELECT ((timestamptz 'epoch' + @now_ms::int8 * interval '1 millisecond')
		AT TIME ZONE s.time_zone)::date AS today
) t
WHERE x.day BETWEEN t.today AND t.today + @days::int4
ORDER BY x.day, x.account
LIMIT @limit::int4;
