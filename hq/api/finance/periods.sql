-- name: list_periods
-- All months with their states, newest first. A franchisee does not get who closed a month, when and why.
SELECT jsonb_build_object(
	'as_of', trib.rfc3339(now()),
	'next', NULL,
	'items', coalesce(jsonb_agg(jsonb_build_object(
		'period', to_char(m.month, 'YYYY-MM'),
		'state', trib.period_state(m.month),
		'closed_at', trib.rfc3339(p.closed_at),
		'by', proposed_by, 'approved_by', approved_by, 'reason', reason
	) ORDER BY m.month DESC), '[]')
)
FROM trib.months() m(month)
LEFT JOIN trib.period p ON p.month = m.month AND trib.sees_chain();

-- fragment: HEAD
-- The fields that begin an answer about @month, whose row of trib.period is `p`. The answer for a closed month never
-- changes, so it is as of the closing.
jsonb_build_object(
	'period', to_char(@month::date, 'YYYY-MM'),
	'state', trib.period_state(@month),
	'as_of', CASE WHEN p.hash IS NULL THEN trib.rfc3339(now()) ELSE trib.rfc3339(p.closed_at) END,
	'closed', CASE WHEN p.month IS NOT NULL THEN jsonb_build_object(
		'at', trib.rfc3339(p.closed_at),
		'by', p.proposed_by, 'approved_by', p.approved_by, 'reason', p.reason,
		'hash', encode(p.hash, 'hex')
	) END,
	'blockers', trib.period_blockers(@month)
)

-- fragment: COVERAGE
-- Arguments of jsonb_build_object(): while @month is open, the stores whose latest entries a total may lack.
'coverage', CASE trib.period_state(@month) WHEN 'open' THEN trib.coverage() END

-- name: period(month)
-- A month, with the entries that post in it because their own month was closed.
SELECT {HEAD} || jsonb_build_object(
	{COVERAGE},
	'carried', (
		SELECT coalesce(jsonb_agg(c ORDER BY business_day, store COLLATE "C", kind COLLATE "C"), '[]')
		FROM trib.carried_into(@month) c
	)
)
FROM (SELECT) one
LEFT JOIN trib.period p ON p.month = @month;

-- name: settlement(month)
-- Who owes whom for a month: for each pair of stores, and netted for each pair of entities.
WITH s AS MATERIALIZED (
	SELECT *
	FROM trib.settlement_in(@month::date)
)
SELECT {HEAD} || jsonb_build_object(
	'stores', (
		SELECT coalesce(jsonb_agg(jsonb_build_object(
			'store', code,
			'name', jsonb_build_object('zh', code, 'en', code),
			'entity', jsonb_build_object('zh', entity, 'en', entity)
		) ORDER BY code COLLATE "C"), '[]')
		FROM trib.store
		WHERE store IN (SELECT debtor FROM s UNION SELECT creditor FROM s)
	),
	-- No order is due more than 32 days after its sale. report_rows.h describes the item.
	'prepaid', (
		SELECT coalesce(jsonb_agg(jsonb_build_object('store', code, 'amount', amount) ORDER BY code), '[]')
		FROM (
			SELECT t.code, sum(r.n2) AS amount
			FROM trib.month_after(@month) e(first_day)
			JOIN trib.store t ON t.store > 0 AND trib.sees_store(t.store)
			JOIN trib.report_sum r ON (r.topic, r.period, r.store) = ('prepaid', 'day', t.store)
				AND r.day >= e.first_day - 33 AND r.day < e.first_day
				AND r.item >= to_char(e.first_day - date '1970-01-01', 'FM000000')
			GROUP BY t.code
			HAVING sum(r.n2) <> 0
		) due_later
	),
	'cells', (
		SELECT coalesce(jsonb_agg(jsonb_build_object(
			'debtor', d.code, 'creditor', c.code,
			'principal', principal, 'bonus', bonus
		) ORDER BY d.code COLLATE "C", c.code COLLATE "C"), '[]')
		FROM s
		JOIN trib.store d ON d.store = debtor
		JOIN trib.store c ON c.store = creditor
	),
	'entities', (
		SELECT coalesce(jsonb_agg(to_jsonb(n) - 'amount' || jsonb_build_object(
			'net', amount,
			'debtor', jsonb_build_object(
				'id', debtor,
				'name', jsonb_build_object('zh', debtor, 'en', debtor)
			),
			'creditor', jsonb_build_object(
				'id', creditor,
				'name', jsonb_build_object('zh', creditor, 'en', creditor)
			)
		) ORDER BY debtor COLLATE "C", creditor COLLATE "C"), '[]')
		FROM trib.netted_debts(@month, true) n
	),
	{COVERAGE}
)
FROM (SELECT) one
LEFT JOIN trib.period p ON p.month = @month;

-- name: list_debts(month, by, method)
-- A month's debts: netted for each pair of entities or of stores, or as the amount that each of them pays into a common
-- pool, or receives from it.
SELECT jsonb_build_object(
	'period', to_char(@month::date, 'YYYY-MM'),
	'state', trib.period_state(@month),
	'next', NULL,
	'items', CASE @method::text WHEN 'netted' THEN (
		SELECT coalesce(jsonb_agg(x ORDER BY debtor COLLATE "C", creditor COLLATE "C"), '[]')
		FROM trib.netted_debts(@month, @by::text = 'entity') x
	) ELSE (
		SELECT coalesce(jsonb_agg(x ORDER BY party COLLATE "C"), '[]')
		FROM trib.pooled_debts(@month, @by = 'entity') x
	) END
);
