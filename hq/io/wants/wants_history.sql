-- fragment: MORE_IN_ROW
-- How many entries may follow the first one in a row of trib.journal: JOURNAL_ROW_MAX - 1.
511

-- name: index(store, incarnation, first_seq, last_seq)
-- columns: seq, kind, cancels, order_no, opened, day, sealed_day
-- What the index of a store's history needs of each entry. What a revoked host has sent since takes no order number,
-- and belongs to no day: its row has only the seq.
SELECT e.seq, x.*
FROM trib.entries_of(@store::int4, @incarnation::int4, @first_seq::int8, @last_seq::int8) e
LEFT JOIN LATERAL (
	SELECT e.kind, e.cancels, e.order_no,
		CASE e.kind WHEN trib.kind_no('account_opened') THEN e.account END,
		e.business_day - date '1970-01-01',
		CASE e.kind WHEN trib.kind_no('day_sealed') THEN (
			SELECT d.business_day - date '1970-01-01'
			FROM trib.day_seal d
			WHERE (d.store, d.incarnation, d.seq) = (e.store, e.incarnation, e.seq)
		) END
	WHERE e.seq NOT IN (
		SELECT q.seq
		FROM trib.quarantine q
		WHERE q.store = @store AND q.incarnation = @incarnation AND q.seq BETWEEN @first_seq AND @last_seq
			AND q.reason = 'revoked'
	)
) x ON true
WHERE e.seq >= @first_seq
ORDER BY 1

-- name: entries(store, incarnation, first_seq, last_seq)
-- columns: seq, head_or_bytes
-- Entries of a store's history. Only the last entry of a row of trib.journal has its head, so the result begins where
-- such a row begins. Before the entries comes the head of the row before, which is null if there is none.
WITH f AS (
	SELECT coalesce(min(first_seq), 1) AS seq
	FROM trib.journal
	WHERE store = @store::int4 AND incarnation = @incarnation::int4
		AND first_seq BETWEEN @last_seq::int8 - {MORE_IN_ROW} AND @last_seq AND last_seq >= @first_seq::int8
)
SELECT f.seq - 1, (
	SELECT p.head
	FROM trib.journal p
	WHERE p.store = @store AND p.incarnation = @incarnation AND p.first_seq < f.seq
	ORDER BY p.first_seq DESC
	LIMIT 1
)
FROM f
UNION ALL
SELECT j.first_seq + e.n - 1, e.bytes
FROM trib.whole_journal j, unnest(j.bytes[1:@last_seq - j.first_seq + 1]) WITH ORDINALITY AS e(bytes, n)
WHERE j.store = @store AND j.incarnation = @incarnation
	AND j.first_seq BETWEEN @last_seq - {MORE_IN_ROW} AND @last_seq AND j.last_seq >= @first_seq
ORDER BY 1

-- name: earlier_budgets(store, incarnation, after, rules)
-- columns: rule, every, first_day, amount, count, has_more
-- What the incarnations before this one have used of budgets, for the next @rules rules after @after: for ever, and in
-- the days and months that a host may still sell in. If there is nothing, the only row has no rule. There is no row
-- while the reports' sums lack entries of these incarnations. `every` is as in enum budget_every.
WITH uses AS (
	SELECT *, dense_rank() OVER (ORDER BY rule) AS n
	FROM trib.budget_use
	WHERE period IN ('day', 'month') AND store = @store::int4 AND incarnation < @incarnation::int4
		AND rule > @after::text
),
sums AS (
	SELECT rule, 0 AS every, 0 AS first_day, sum(amount) AS amount, sum(count) AS count
	FROM uses
	WHERE n <= @rules::int4 AND period = 'month'
	GROUP BY rule
	UNION ALL
	SELECT rule, CASE period WHEN 'day' THEN 1 ELSE 2 END, day - date '1970-01-01', sum(amount), sum(count)
	FROM uses
	WHERE n <= @rules AND day BETWEEN trib.period_start(period, current_date - 3) AND current_date + 3
	GROUP BY rule, period, day
)
SELECT s.rule, s.every, s.first_day, least(s.amount, 4e18)::int8, least(s.count, 4e18)::int8,
	EXISTS (SELECT FROM uses WHERE n > @rules)
FROM (SELECT) one
LEFT JOIN sums s ON true
WHERE NOT EXISTS (
	SELECT FROM trib.report_backlog b
	WHERE b.store = @store AND b.incarnation < @incarnation
)
ORDER BY s.rule
