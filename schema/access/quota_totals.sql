-- Watches each store's daily totals (IC5): the quotas `issued`, `paid_out`, `cash_refunds`, `points_earned`,
-- `points_debt`, `subsidies` and `unverifiable`. Ingest does no work for them. docs/internals/access/quotas.md has the
-- design.
--
--   the entries after trib.quota_cursor ──> the days that they have changed ──> how much each total has grown
--                                                                           ──> trib.quota_day ──> trib.quota_alert()
--
-- Invariants
--   B160 What a total has grown by counts exactly once, on a day from the newest business day that the incarnation had
--        delivered before, up to today. So a host cannot spread one day's trade over past or future days.

-- Returns six of a store's totals for one day. Nothing is subtracted for what was undone, so a cancel hides nothing.
-- The kinds of totals are 2 top_up, 3 sale, 5 refund_top_up, 20 refund_to_card, 21 reversal_refund_to_card and
-- 22 top_up_without_bonus. The units are 1 money and 3 points.
CREATE OR REPLACE FUNCTION trib.quota_totals(node integer, day date)
RETURNS TABLE (quota text, total numeric)
LANGUAGE sql STABLE AS $$
	SELECT q.quota, sum(t.amount)
	FROM (
		SELECT store, business_day, kind, unit, amount FROM trib.day_total
		UNION ALL
		-- The refund of another store's service (7 revenue) counts like that of a top-up. ONLINE pays none out.
		SELECT p.store, p.business_day, 5::smallint, p.unit, p.debit
		FROM trib.posting p
		WHERE p.ledger_account = 7 AND p.party1 <> p.store
			AND (SELECT code FROM trib.store WHERE store = node) <> 'ONLINE'
		UNION ALL
		-- So does the refund or cancel of an own membership, which needs neither the card nor any goods.
		SELECT r.store, r.business_day, 5::smallint, 1::smallint, r.amount
		FROM trib.membership_refund r
		WHERE r.of_store = r.store AND r.amount > 0
			AND (SELECT code FROM trib.store WHERE store = node) <> 'ONLINE'
	) t
	JOIN (
		VALUES ('issued', 2, 1), ('issued', 20, 1), ('issued', 22, 1),
			('paid_out', 5, 1), ('paid_out', 21, 1),
			('points_earned', 2, 3), ('points_earned', 3, 3)
	) q(quota, kind, unit) ON q.kind = t.kind AND q.unit = t.unit
	WHERE t.store = node AND t.business_day = day
	GROUP BY q.quota
	UNION ALL
	SELECT 'subsidies', sum(p.debit)
	FROM trib.posting p
	WHERE p.store = node AND p.business_day = day AND p.unit = 1 AND p.party1 <> node
		AND p.ledger_account = 8 -- 8 promotion_cost; party1 is the bearer
	UNION ALL
	SELECT 'cash_refunds', sum(t.amount)
	FROM trib.day_total t
	WHERE t.store = node AND t.business_day = day AND t.unit = 1 AND t.tender = 2 -- tender 2 cash
		AND t.kind = trib.total_kind_no('refund')
	UNION ALL
	SELECT 'unverifiable', sum(t.amount)
	FROM trib.day_total t
	WHERE t.store = node AND t.business_day = day AND t.unit = 1 AND t.tender = 7 -- tender 7 other
		AND t.kind = ANY (trib.total_kind_nos('top_up', 'sale', 'reversal_refund', 'reversal_refund_top_up',
			'top_up_without_bonus'))
$$;

-- Returns the points debt that a range of booked entries has left, by business day. It has a row for each day of the
-- range. No total has the debt, so this reads the field `points_owed` (16) of the kinds 37 refund, 38 refund_top_up and
-- 51 reversal. Parsing is slow, so it first looks for the bytes with which that field's key can begin.
CREATE OR REPLACE FUNCTION trib.points_debt_left(
	node integer, of_incarnation integer, from_seq bigint, to_seq bigint
)
RETURNS TABLE (day date, debt numeric)
LANGUAGE sql STABLE AS $$
	SELECT j.business_day,
		sum(CASE WHEN j.kind && trib.kind_nos('refund', 'refund_top_up', 'reversal') THEN (
			SELECT sum(greatest(trib.sint_of(e.bytes, 16), 0))
			FROM unnest(j.kind, j.bytes) WITH ORDINALITY e(kind, bytes, n)
			WHERE e.kind = ANY (trib.kind_nos('refund', 'refund_top_up', 'reversal'))
				AND j.first_seq + e.n - 1 BETWEEN from_seq AND to_seq
				AND (position('\x8001' IN e.bytes) > 0 OR position('\x8081' IN e.bytes) > 0)
				AND trib.is_booked(node, of_incarnation, j.first_seq + e.n - 1)
		) END)
	FROM trib.journal j
	WHERE j.store = node AND j.incarnation = of_incarnation AND j.business_day IS NOT NULL
		AND j.first_seq <= to_seq
		AND j.first_seq >= (
			SELECT max(f.first_seq)
			FROM trib.journal f
			WHERE f.store = node AND f.incarnation = of_incarnation AND f.first_seq <= from_seq
		)
	GROUP BY j.business_day
$$;

-- Returns the store credit that a range of booked entries has made of other stores' sales, by the store that sold. A
-- refund (37) has that store (3), and the credited tenders (10) with their amounts (2).
CREATE OR REPLACE FUNCTION trib.credit_by_seller(node integer, of_incarnation integer, from_seq bigint, to_seq bigint)
RETURNS TABLE (seller integer, credit numeric)
LANGUAGE sql STABLE AS $$
	WITH refund AS MATERIALIZED (
		SELECT trib.field_of(j.bytes[p], 37) AS body
		FROM trib.journal j, unnest(array_positions(j.kind, trib.kind_no('refund'))) p
		WHERE j.store = node AND j.incarnation = of_incarnation
			AND j.first_seq BETWEEN from_seq - 511 AND to_seq
			AND j.first_seq + p - 1 BETWEEN from_seq AND to_seq
			AND trib.is_booked(node, of_incarnation, j.first_seq + p - 1)
	)
	SELECT s.store, sum(trib.int_of(tender, 2))
	FROM refund
	JOIN trib.store s ON s.store = trib.int_of(body, 3) AND s.store NOT IN (0, node),
		trib.fields_of(body, 10) tender
	GROUP BY s.store
$$;

-- Returns the entries that trib.watch_totals() has not read: at most 20,000 of each incarnation. What they add may
-- count from `first_day` to `today` (B160).
CREATE OR REPLACE VIEW trib.unwatched AS
	SELECT i.store, i.incarnation,
		coalesce(c.seq, 0) + 1 AS from_seq,
		least(i.booked_seq, coalesce(c.seq, 0) + 20000) AS to_seq,
		least(coalesce(c.day, trib.day_at(s, i.created_at)), trib.day_at(s, now())) AS first_day,
		trib.day_at(s, now()) AS today
	FROM trib.incarnation i
	JOIN trib.store s ON s.store = i.store
	LEFT JOIN trib.quota_cursor c ON c.store = i.store AND c.incarnation = i.incarnation
	WHERE i.store > 0 AND i.booked_seq > coalesce(c.seq, 0);

-- Counts what at most 100,000 new entries have added to the totals, and moves the cursors. Returns the changed rows of
-- trib.quota_day. Short ranges come first, so that one host's flood delays no other store's alert. Each OFFSET 0 makes
-- the planner look up one store's rows by index.
CREATE OR REPLACE FUNCTION trib.count_totals() RETURNS SETOF trib.quota_day LANGUAGE plpgsql SET jit = off AS $$
BEGIN
	RETURN QUERY
	WITH next AS MATERIALIZED (
		SELECT *
		FROM (
			SELECT *, sum(to_seq - from_seq + 1) OVER (ORDER BY to_seq - from_seq, store, incarnation) AS n
			FROM trib.unwatched
		) u
		WHERE n <= 100000
	),
	business_days AS MATERIALIZED (
		SELECT n.store, n.incarnation, n.first_day, n.today, d.day, d.debt
		FROM next n, trib.points_debt_left(n.store, n.incarnation, n.from_seq, n.to_seq) d
	),
	-- Subsidies are postings, and a late entry posts on another day than its business day.
	posting_days AS (
		SELECT n.store, n.first_day, n.today, p.day
		FROM next n, LATERAL (
			SELECT * FROM trib.posting_days(n.store, n.incarnation, n.from_seq, n.to_seq, NULL) OFFSET 0
		) p
		WHERE p.day IS NOT NULL
	),
	changed_days AS (
		SELECT store, day, least(greatest(day, min(first_day)), min(today)) AS counted_on, sum(debt) AS debt
		FROM (
			SELECT store, first_day, today, day, debt FROM business_days
			UNION ALL
			SELECT store, first_day, today, day, 0 FROM posting_days
		) d
		GROUP BY store, day
	),
	growth AS (
		SELECT c.store, c.day, c.counted_on, g.quota, g.added
		FROM changed_days c, LATERAL (
			SELECT t.quota, t.total - coalesce((
				SELECT d.seen
				FROM trib.quota_day d
				WHERE d.day = c.day AND d.store = c.store AND d.quota = t.quota
			), 0)
			FROM trib.quota_totals(c.store, c.day) t
			UNION ALL
			SELECT 'points_debt', c.debt
			OFFSET 0
		) g(quota, added)
		WHERE g.added > 0
	),
	-- Store credit that a member has ordered at ONLINE also counts for the store that sold, whose totals lack it.
	counted(day, store, quota, seen, used) AS (
		SELECT x.day, g.store, g.quota, x.seen, x.used
		FROM growth g, LATERAL (VALUES (g.day, g.added, 0), (g.counted_on, 0, g.added)) x(day, seen, used)
		UNION ALL
		SELECT trib.day_at(s, now()), s.store, 'issued', 0, c.credit
		FROM (SELECT * FROM next WHERE store = (SELECT store FROM trib.store WHERE code = 'ONLINE') OFFSET 0) n
		CROSS JOIN trib.credit_by_seller(n.store, n.incarnation, n.from_seq, n.to_seq) c
		JOIN trib.store s ON s.store = c.seller
	),
	moved AS (
		INSERT INTO trib.quota_cursor (store, incarnation, seq, day)
		SELECT n.store, n.incarnation, n.to_seq, least(greatest(n.first_day, max(b.day)), n.today)
		FROM next n
		LEFT JOIN business_days b ON b.store = n.store AND b.incarnation = n.incarnation
		GROUP BY n.store, n.incarnation, n.to_seq, n.first_day, n.today
		ON CONFLICT (store, incarnation) DO UPDATE
		SET seq = excluded.seq, day = excluded.day
	)
	INSERT INTO trib.quota_day AS d (day, store, quota, seen, used)
	SELECT day, store, quota, sum(seen), sum(used)
	FROM counted
	GROUP BY day, store, quota
	ON CONFLICT (day, store, quota) DO UPDATE
	SET seen = d.seen + excluded.seen, used = d.used + excluded.used
	RETURNING d.*;
END
$$;

-- Counts new entries, and opens an alert for each total that has grown beyond its limit. Forgets days after 90 days.
-- Returns whether many entries are left. It takes no lock against itself, so only one connection may call it.
--
-- A closed alert keeps the next one from opening for up to 24 hours. A total that grows meanwhile is marked
-- `is_unreported`, and each run tries again. Otherwise a store could take any amount for the rest of that day.
CREATE OR REPLACE FUNCTION trib.watch_totals() RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	x record;
	must_wait boolean;
BEGIN
	DELETE FROM trib.quota_day WHERE day < (SELECT trib.chain_today()) - 90;

	FOR x IN
		-- A row may come twice: as it was, and as it has grown.
		SELECT DISTINCT ON (d.quota, d.day, d.store) d.*, s.code, d.used > f.most AS is_beyond
		FROM (
			SELECT * FROM trib.count_totals() WHERE EXISTS (SELECT FROM trib.unwatched) -- slow to plan
			UNION ALL
			SELECT * FROM trib.quota_day WHERE is_unreported
		) d
		JOIN trib.store s ON s.store = d.store,
			trib.quota_in_force(d.quota, 'store', s.code, d.day) f
		WHERE d.used > f.most OR d.is_unreported
		ORDER BY d.quota, d.day, d.store, d.used DESC
	LOOP
		must_wait := CASE
			WHEN x.is_beyond THEN NOT trib.quota_alert(
				x.quota, 'store', x.code, least(x.used, 9e18)::bigint, '{}', x.day
			)
			ELSE false
		END;
		UPDATE trib.quota_day
		SET is_unreported = must_wait
		WHERE (day, store, quota) = (x.day, x.store, x.quota) AND is_unreported <> must_wait;
	END LOOP;

	RETURN (SELECT coalesce(sum(to_seq - from_seq + 1), 0) >= 10000 FROM trib.unwatched);
END
$$;
