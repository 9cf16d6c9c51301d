-- Days are counted from 1970.

-- include: hq/io/db/fragments.sql

-- name: update_histories
SELECT trib.update_tier_histories()

-- name: read(limit, accounts, now_ms)
-- columns: account, tier, tier_no, memberships, today, top_up_no, receipts, stores, earned_tier, paid_tiers,
--   other_tiers
-- A row for each account whose tier review is due, and for each of @accounts. `tier` is null if there is no such
-- account. `today` is the day at its home store. The receipts, memberships and awards are those of all merged accounts.
-- They count only for the remaining account, which also stands for a merged one in @accounts.
SELECT d.account, a.tier, s.tier_no,
	{MEMBERSHIPS(a, s, card)},
	(to_timestamp(@now_ms::int8 / 1000) AT TIME ZONE home.time_zone)::date - date '1970-01-01',
	d.top_up_no,
	CASE WHEN a.merged_into IS NULL THEN d.receipts END,
	d.stores, s.earned_tier, array_to_string(s.paid_tiers, chr(10)),
	array_to_string(trib.tiers_beside(a.tier, s.paid_tiers, s.earned_tier), chr(10))
FROM trib.read_tier_histories(@limit::int4, @accounts::uuid[]) d
LEFT JOIN trib.account a ON a.account = d.account
LEFT JOIN trib.tier_status s ON s.account = d.account
LEFT JOIN LATERAL (SELECT c.card FROM trib.card_state c WHERE c.card = d.account OFFSET 0) card ON true
LEFT JOIN trib.store home ON home.store = a.home_store

-- fragment: NEW_STATUS
(excluded.tier_no, excluded.tier_until, excluded.has_bought, excluded.holds_from, excluded.holds_to,
	excluded.earned_tier, excluded.paid_tiers)

-- name: put(accounts, tiers, old_tier_nos, tier_nos, until_days, from_days, to_days, has_bought, top_up_nos,
--   earned_tiers, paid_tiers, known_accounts, known_stores, known_sold, done_accounts)
-- Writes the results of tier reviews, and which stores know each account. The largest and the smallest int4 stand for
-- "no such day". Returns a row for each account, unless its tier status has changed since HQ read it. That happens by
-- a commit whose answer HQ did not get.
WITH d AS (
	SELECT d.*, convert_from(d.name, 'UTF8') AS tier, home.time_zone, convert_from(d.earned, 'UTF8') AS earned_tier,
		string_to_array(convert_from(d.paid, 'UTF8'), chr(10)) AS paid_tiers
	FROM unnest(@accounts::uuid[], @tiers::bytea[], @old_tier_nos::int8[], @tier_nos::int8[], @until_days::int4[],
		@from_days::int4[], @to_days::int4[], @has_bought::bool[], @top_up_nos::int8[],
		@earned_tiers::bytea[], @paid_tiers::bytea[])
		AS d(account, name, was_no, tier_no, until, from_day, to_day, has_bought, top_up_no, earned, paid)
	JOIN trib.account a USING (account)
	JOIN trib.store home ON home.store = a.home_store
), s AS (
	INSERT INTO trib.tier_status AS s (
		account, earned_tier, paid_tiers, tier_no, tier_until, has_bought, holds_from, holds_to
	)
	SELECT account, earned_tier, paid_tiers, tier_no, date '1970-01-01' + nullif(until, 2147483647),
		has_bought OR trib.has_phone_bought(account),
		(date '1970-01-01' + nullif(from_day, -2147483648))::timestamp AT TIME ZONE time_zone,
		(date '1970-01-02' + nullif(to_day, 2147483647))::timestamp AT TIME ZONE time_zone -- that day's end
	FROM d
	ON CONFLICT (account) DO UPDATE
	SET (tier_no, tier_until, has_bought, holds_from, holds_to, earned_tier, paid_tiers) = {NEW_STATUS}
	WHERE (s.tier_no, s.tier_until, s.has_bought, s.holds_from, s.holds_to, s.earned_tier, s.paid_tiers)
		IS DISTINCT FROM {NEW_STATUS}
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
	UNION
	SELECT account, unnest(trib.tiers_beside(tier, paid_tiers, earned_tier))
	FROM d
	ON CONFLICT DO NOTHING
), t AS (
	DELETE FROM trib.tier_top_up t
	USING d
	WHERE t.account = d.account AND t.no <= d.top_up_no
		AND t.account = ANY (@accounts::uuid[]) -- so that no plan reads the whole queue
), k AS (
	INSERT INTO trib.account_known AS k
	SELECT n.account, n.store, 0, CASE WHEN n.sold OR n.store = a.home_store THEN n.sold END
	FROM unnest(@known_accounts::uuid[], @known_stores::int4[], @known_sold::bool[]) AS n(account, store, sold)
	JOIN trib.account a USING (account)
	UNION ALL (
		-- The home of an imported account may know it without having written an entry.
		SELECT account, a.home_store, 0, true
		FROM d
		JOIN trib.account a USING (account)
		WHERE a.is_taken_over AND a.home_store <> 0 AND d.tier_no <> d.was_no
		EXCEPT
		SELECT n.*, 0, true FROM unnest(@known_accounts::uuid[], @known_stores::int4[]) n
	)
	ON CONFLICT (account, store) DO UPDATE
	SET has_bought = true
	WHERE excluded.has_bought AND k.has_bought IS NOT TRUE
), r AS (
	DELETE FROM trib.tier_review_due
	WHERE account = ANY (@done_accounts::uuid[])
)
SELECT 1
FROM d
WHERE d.was_no = coalesce((SELECT o.tier_no FROM trib.tier_status o WHERE o.account = d.account), 0)

-- name: put_periods(numbers)
-- Writes the queues of memberships. @numbers has ten numbers for each range of a period's paid days: the table's first
-- eight columns, and the range's first and last day.
INSERT INTO trib.membership_period AS p (
	store, incarnation, seq, first_day, last_day, is_last, paid_until, transfer_no, paid_days
)
SELECT n[1], n[2], n[3], epoch + n[4]::int4, epoch + n[5]::int4, n[6] = 1, epoch + nullif(n[7], -2147483648)::int4,
	n[8], range_agg(daterange(epoch + n[9]::int4, epoch + n[10]::int4 + 1))
FROM generate_series(1, cardinality(@numbers::int8[]), 10) i,
	LATERAL (SELECT (@numbers::int8[])[i : i + 9], date '1970-01-01') x(n, epoch)
GROUP BY 1, 2, 3, 4, 5, 6, 7, 8
ON CONFLICT (store, incarnation, seq, transfer_no) DO UPDATE
SET (first_day, last_day, is_last, paid_until, paid_days)
	= (excluded.first_day, excluded.last_day, excluded.is_last, excluded.paid_until, excluded.paid_days)
WHERE p IS DISTINCT FROM excluded

-- name: compare_refunds(numbers)
-- Compares the refunds of the periods that `put_periods` has written with their days.
SELECT trib.compare_membership_refund(m)
FROM generate_series(1, cardinality(@numbers::int8[]), 10) i,
	LATERAL (SELECT (@numbers::int8[])[i : i + 2]) x(n),
	LATERAL (
		SELECT m
		FROM trib.membership_refund r
		JOIN trib.membership m ON (m.store, m.incarnation, m.seq) = (r.of_store, r.of_incarnation, r.of_seq)
		WHERE (r.of_store, r.of_incarnation, r.of_seq) = (n[1], n[2], n[3])
		LIMIT 1
	) refunded

-- name: notify(accounts, with_purchases)
-- Facts become due for the stores that do not have an account's present tier status (B19). With @with_purchases, they
-- must also know whether the member has bought.
WITH k AS (
	UPDATE trib.account_known k
	SET tier_no = s.tier_no, has_bought = CASE WHEN @with_purchases::bool THEN s.has_bought ELSE k.has_bought END
	FROM trib.tier_status s
	WHERE s.account = ANY (@accounts::uuid[]) AND k.account = s.account
		AND k.account = ANY (@accounts::uuid[]) -- repeated, so that both tables can be read by index
		AND (k.tier_no <> s.tier_no OR @with_purchases::bool AND k.has_bought IS DISTINCT FROM s.has_bought)
	RETURNING k.store, k.account
)
INSERT INTO trib.facts_due AS f
SELECT *
FROM k
ON CONFLICT (store, account) DO UPDATE SET turn = f.turn + 1

-- name: notify_same_phone(accounts)
-- A purchase also ends the first purchase of the other accounts with that phone number.
SELECT trib.notify_same_phone(account)
FROM trib.tier_status
WHERE account = ANY (@accounts::uuid[]) AND has_bought

-- name: give(accounts, tier, until_day, reason)
-- Records a tier that a user gives by hand. If an export has named the card, no later export replaces this award.
-- It also replaces the awards of merged accounts.
WITH merged AS (
	UPDATE trib.tier_status
	SET given = NULL, given_until = NULL, given_reason = NULL
	WHERE account = ANY (ARRAY(SELECT account FROM trib.account WHERE merged_into = ANY (@accounts::uuid[])))
)
UPDATE trib.tier_status s
SET given = @tier, given_until = date '1970-01-01' + @until_day::int4, given_reason = @reason,
	given_by = (SELECT 'user' FROM trib.account a WHERE a.account = s.account AND a.is_taken_over)
WHERE account = ANY (@accounts::uuid[])

-- name: end_imported(account, today)
-- Ends the imported memberships of an account, and of those merged into it.
SELECT trib.end_imported_memberships(@account::uuid, date '1970-01-01' + @today::int4)
