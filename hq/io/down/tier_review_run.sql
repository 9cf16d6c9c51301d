-- Days are counted from 1970.

-- include: hq/io/db/fragments.sql

-- fragment: MONEY_OF(entry_kind)
-- The sum of a day's entries of one kind, and the largest of them.
least(coalesce(sum(net) FILTER (WHERE kind = {entry_kind}), 0), {AMOUNT_MAX}),
coalesce(max(net) FILTER (WHERE kind = {entry_kind}), 0)

-- name: read(limit, accounts, now_ms)
-- columns: account, tier, tier_no, memberships, today, top_up_no, days, stores
-- A row for each account whose tier review is due, and for each of @accounts. `tier` is null if there is no such
-- account. `today` is the day at its home store, and `top_up_no` its last row of trib.tier_top_up. `days` and `stores`
-- are lists of numbers. No entry is unpacked: the journal has the amounts, and trib.receipt what was refunded of them.
-- A package that HQ has cancelled and paid out has no refund in trib.receipt, so trib.paid_by_hq() reads that entry.
-- The entries, memberships and awards are those of all merged accounts. They count only for the remaining account,
-- which also stands for a merged one in @accounts. A sale that cost nothing is fully refunded if it has any refund.
-- Kind 35 is a top-up, 36 a sale, and 38 the refund of a top-up. `OFFSET 0` keeps a subquery one lookup by index for
-- each row.
SELECT d.account, a.tier, s.tier_no,
	CASE WHEN a.merged_into IS NULL THEN trib.memberships_of(d.account) END,
	(to_timestamp(@now_ms::int8 / 1000) AT TIME ZONE home.time_zone)::date - date '1970-01-01',
	(SELECT max(t.no) FROM trib.tier_top_up t WHERE t.account = d.account),
	x.days, x.stores
FROM (
	(SELECT account FROM trib.review_due ORDER BY no LIMIT @limit::int4)
	UNION ALL
	SELECT trib.root(unnest(@accounts::uuid[]))
) d
LEFT JOIN trib.account a ON a.account = d.account
LEFT JOIN trib.standing s ON s.account = d.account
LEFT JOIN trib.store home ON home.store = a.home_store
CROSS JOIN LATERAL (
	WITH j AS (
		SELECT j.*
		FROM unnest(trib.kin(d.account)) k, LATERAL (
			SELECT store, incarnation, seq, kind, business_day, amount
			FROM trib.account_entry
			WHERE of = k
			OFFSET 0
		) j
	), by_hq AS MATERIALIZED (
		SELECT p.of_store, p.of_incarnation, p.of_seq, sum(j.amount)::int8 AS paid
		FROM j, trib.paid_by_hq(j.incarnation, j.seq) p
		WHERE j.store = 0 AND j.kind = 38
		GROUP BY 1, 2, 3
	), e AS (
		SELECT j.store, j.kind, j.business_day - date '1970-01-01' AS day,
			j.amount - coalesce(r.refunded, 0) - coalesce(h.paid, 0) AS net,
			j.kind = 36 AND coalesce(r.refunded < j.amount, true) AS is_purchase
		FROM j
		LEFT JOIN by_hq h ON (h.of_store, h.of_incarnation, h.of_seq) = (j.store, j.incarnation, j.seq)
		LEFT JOIN LATERAL (
			SELECT refunded
			FROM trib.receipt r
			WHERE (r.store, r.incarnation, r.seq) = (j.store, j.incarnation, j.seq)
			OFFSET 0
		) r ON true
		WHERE j.store <> 0 AND NOT EXISTS (
			SELECT
			FROM trib.quarantine q
			WHERE (q.store, q.incarnation, q.seq) = (j.store, j.incarnation, j.seq)
			OFFSET 0
		)
	)
	SELECT (
		SELECT string_agg(store || ' ' || sold::int4, ' ')
		FROM (SELECT store, bool_or(kind = 36) AS sold FROM e GROUP BY store) y
	) AS stores, (
		SELECT string_agg(sums, ' ' ORDER BY day)
		FROM (
			SELECT day,
				concat_ws(' ', day, {MONEY_OF(36)}, {MONEY_OF(35)}, bool_or(is_purchase)::int4) AS sums
			FROM e
			WHERE kind IN (35, 36) AND a.merged_into IS NULL
			GROUP BY day
		) y
	) AS days
) x

-- fragment: NEW_STATUS
(excluded.tier_no, excluded.tier_until, excluded.has_bought, excluded.holds_from, excluded.holds_to)

-- name: put(accounts, tiers, old_tier_nos, tier_nos, until_days, from_days, to_days, has_bought, top_up_nos,
--   known_accounts, known_stores, known_sold, done_accounts)
-- Writes the results of tier reviews, and which stores know each account. The largest and the smallest int4 stand for
-- "no such day". Returns a row for each account, unless its tier status has changed since HQ read it. That happens by
-- a commit whose answer HQ did not get.
WITH d AS (
	SELECT d.*, convert_from(d.name, 'UTF8') AS tier, home.time_zone
	FROM unnest(@accounts::uuid[], @tiers::bytea[], @old_tier_nos::int8[], @tier_nos::int8[], @until_days::int4[],
		@from_days::int4[], @to_days::int4[], @has_bought::bool[], @top_up_nos::int8[])
		AS d(account, name, was_no, tier_no, until, from_day, to_day, has_bought, top_up_no)
	JOIN trib.account a USING (account)
	JOIN trib.store home ON home.store = a.home_store
), s AS (
	INSERT INTO trib.standing AS s
	SELECT account, tier_no, date '1970-01-01' + nullif(until, 2147483647), has_bought,
		(date '1970-01-01' + nullif(from_day, -2147483648))::timestamp AT TIME ZONE time_zone,
		(date '1970-01-02' + nullif(to_day, 2147483647))::timestamp AT TIME ZONE time_zone -- that day's end
	FROM d
	ON CONFLICT (account) DO UPDATE
	SET (tier_no, tier_until, has_bought, holds_from, holds_to) = {NEW_STATUS}
	WHERE (s.tier_no, s.tier_until, s.has_bought, s.holds_from, s.holds_to) IS DISTINCT FROM {NEW_STATUS}
), a AS (
	UPDATE trib.account a
	SET tier = d.tier
	FROM d
	WHERE a.account = d.account AND a.tier <> d.tier
	RETURNING a.account, a.tier
), h AS (
	INSERT INTO trib.tier_had
	SELECT *
	FROM a
	WHERE tier <> ''
	ON CONFLICT DO NOTHING
), t AS (
	DELETE FROM trib.tier_top_up t
	USING d
	WHERE t.account = d.account AND t.no <= d.top_up_no
), k AS (
	INSERT INTO trib.account_known AS k
	SELECT n.account, n.store, 0, CASE WHEN n.sold OR n.store = a.home_store THEN n.sold END
	FROM unnest(@known_accounts::uuid[], @known_stores::int4[], @known_sold::bool[]) AS n(account, store, sold)
	JOIN trib.account a USING (account)
	ON CONFLICT (account, store) DO UPDATE
	SET has_bought = true
	WHERE excluded.has_bought AND k.has_bought IS NOT TRUE
), r AS (
	DELETE FROM trib.review_due
	WHERE account = ANY (@done_accounts::uuid[])
)
SELECT 1
FROM d
WHERE d.was_no = coalesce((SELECT o.tier_no FROM trib.standing o WHERE o.account = d.account), 0)

-- name: notify(accounts, with_purchases)
-- Facts become due for the stores that do not have an account's present tier status (B19). With @with_purchases, they
-- must also know whether the member has bought.
WITH k AS (
	UPDATE trib.account_known k
	SET tier_no = s.tier_no, has_bought = CASE WHEN @with_purchases::bool THEN s.has_bought ELSE k.has_bought END
	FROM trib.standing s
	WHERE s.account = ANY (@accounts::uuid[]) AND k.account = s.account
		AND k.account = ANY (@accounts::uuid[]) -- repeated, so that both tables can be read by index
		AND (k.tier_no <> s.tier_no OR @with_purchases::bool AND k.has_bought IS DISTINCT FROM s.has_bought)
	RETURNING k.store, k.account
)
INSERT INTO trib.facts_due AS f
SELECT *
FROM k
ON CONFLICT (store, account) DO UPDATE SET turn = f.turn + 1

-- name: give(accounts, tier, until_day, reason)
-- Records a tier that a user gives by hand. If an export has named the card, no later export replaces this award.
-- It also replaces the awards of merged accounts.
WITH merged AS (
	UPDATE trib.standing
	SET given = NULL, given_until = NULL, given_reason = NULL
	WHERE account = ANY (ARRAY(SELECT account FROM trib.account WHERE merged_into = ANY (@accounts::uuid[])))
)
UPDATE trib.standing s
SET given = @tier, given_until = date '1970-01-01' + @until_day::int4, given_reason = @reason,
	given_by = (SELECT 'user' FROM trib.account a WHERE a.account = s.account AND a.is_taken_over)
WHERE account = ANY (@accounts::uuid[])
