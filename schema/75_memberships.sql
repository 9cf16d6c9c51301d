-- Paid memberships: what trib-hq needs to queue them, and what is not earned of them yet. The queue itself is in
-- common/core/ledger/membership.c. SQL only reads its result (EN4).
--
--   trib.membership, _imported, _refund ──trib.memberships_of()──> tier review ──> trib.membership_period
--   all four ──> trib.membership_now ──> renewals, the member's page, limits
--           └──> trib.membership_month ──> book.membership, trib.deferrals()

-- Returns the price of a period's days after `day`, rounded up, less its refunds. A refund on that day pays as much.
CREATE OR REPLACE FUNCTION trib.unearned(
	paid bigint, refunded bigint, first_day date, days integer, pause daterange, day date
) RETURNS bigint
LANGUAGE sql IMMUTABLE
	RETURN greatest(
		paid - refunded - paid * least(
			greatest(day - first_day + 1 - trib.count_days(pause * daterange(NULL, day, '[]')), 0), days
		) / days,
		0
	);

-- Replaces the imported periods of cards that are taken over, and makes their tier reviews due. A period of the same
-- tier keeps its first day, and thus its place in the queue. After a restore, `items` may have several exports.
CREATE OR REPLACE FUNCTION trib.import_memberships(items trib.card_item[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	WITH item AS (
		SELECT DISTINCT ON (card) card, account, no, paid_tier, paid_until,
			min(paid_from) OVER (PARTITION BY card, paid_tier) AS paid_from
		FROM unnest(items)
		ORDER BY card, no DESC
	), removed AS (
		DELETE FROM trib.membership_imported m
		USING item i
		WHERE m.card = i.card AND m.no < i.no AND i.paid_tier IS NULL
		RETURNING m.account
	), added AS (
		INSERT INTO trib.membership_imported AS m (card, account, no, tier, first_day, last_day)
		SELECT card, account, no, paid_tier, date '1970-01-01' + paid_from, date '1970-01-01' + paid_until
		FROM item
		WHERE paid_tier IS NOT NULL
		ON CONFLICT (card) DO UPDATE
		SET account = excluded.account, no = excluded.no, tier = excluded.tier, last_day = excluded.last_day,
			first_day = least(excluded.first_day, CASE m.tier WHEN excluded.tier THEN m.first_day END)
		WHERE m.no < excluded.no
		RETURNING m.account
	)
	UPDATE trib.tier_status
	SET holds_to = '-infinity'
	WHERE account = ANY (ARRAY(SELECT trib.root(account) FROM (TABLE removed UNION TABLE added) x));
END
$$;

-- The refunds of memberships. `undone_on` is the posting day of a refund's reversal, or infinity.
CREATE OR REPLACE VIEW trib.membership_end AS
	SELECT r.of_store, r.of_incarnation, r.of_seq, r.business_day, r.posting_day, r.amount, r.days_used,
		coalesce(u.posting_day, 'infinity') AS undone_on
	FROM trib.membership_refund r
	LEFT JOIN trib.membership_refund u
		ON (u.of_store, u.of_incarnation, u.of_seq) = (r.of_store, r.of_incarnation, r.of_seq)
			AND (u.store, u.refund_incarnation, u.refund_seq) = (r.store, r.incarnation, r.seq)
			AND u.amount < 0
	WHERE r.amount > 0;

-- Each sold or imported period, with its days in the queue and the refunds that stand now. A lost host may have
-- refunded it a second time. Until the tier review has seen a sale, it has the days that the store's queue gave it.
-- An imported period that HQ has ended counts as refunded in full; the queue lowers its `days_used` (EN5).
CREATE OR REPLACE VIEW trib.membership_now AS
	SELECT m.account, m.plan, m.tier, store, incarnation, seq, m.business_day, m.ordinal, m.not_before,
		m.gives_tier, m.paid, m.rate_num, m.rate_den, m.first_day AS receipt_first_day,
		m.last_day - m.first_day + 1 AS days, p.pause,
		coalesce(p.first_day, m.first_day) AS first_day, coalesce(p.last_day, m.last_day) AS last_day,
		coalesce(p.is_last, store <> 0 AND e.ended_on IS NULL) AS is_last,
		CASE WHEN p.is_last IS NULL THEN m.last_day ELSE p.paid_until END AS paid_until,
		least(coalesce(e.refunded, 0), m.paid)::bigint AS refunded,
		coalesce(m.ended_on, e.ended_on) AS ended_on,
		CASE WHEN m.ended_on IS NULL THEN e.days_used ELSE m.last_day - m.first_day + 1 END AS days_used
	FROM (
		SELECT account, plan, tier, store, incarnation, seq, business_day, ordinal, not_before, first_day,
			last_day, gives_tier, paid, rate_num, rate_den, NULL::date AS ended_on
		FROM trib.membership
		UNION ALL
		SELECT account, '', tier, 0, 0, no, first_day, 0, NULL, first_day,
			last_day, true, 0::bigint, 0::bigint, 1::bigint, ended_on
		FROM trib.membership_imported
	) m
	LEFT JOIN trib.membership_period p USING (store, incarnation, seq)
	CROSS JOIN LATERAL (
		SELECT sum(amount) AS refunded, min(days_used) AS days_used, coalesce(
			min(business_day) FILTER (WHERE days_used IS NOT NULL),
			CASE WHEN sum(amount) >= m.paid THEN max(business_day) END
		) AS ended_on
		FROM trib.membership_end
		WHERE (of_store, of_incarnation, of_seq) = (m.store, m.incarnation, m.seq) AND undone_on = 'infinity'
	) e;

-- Returns the newest 1024 memberships, the awards and the merges of an account and of those merged with it, as JSON for
-- hq/io/down/membership_rows.c. Days count from 1970-01-01, and an account is its position among the kin. Returns null
-- if there is neither a membership nor an award.
CREATE OR REPLACE FUNCTION trib.memberships_of(of uuid) RETURNS json LANGUAGE plpgsql STABLE AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	epoch date := '1970-01-01';
	sold json := (
		SELECT json_agg(
			json_build_array(
				store, trib.party_name(store), incarnation, seq, plan, tier, receipt_first_day - epoch,
				receipt_first_day + days - 1 - epoch, gives_tier, paid, rate_num, rate_den, refunded,
				coalesce(ended_on - epoch, 0), business_day - epoch, coalesce(days_used, -1),
				coalesce(not_before - epoch, 0), ordinal,
				(SELECT NOT s.allows_top_ups FROM trib.store s WHERE s.store = m.store),
				array_position(kin, account)
			) ORDER BY business_day, ordinal
		)
		FROM (
			SELECT m.*
			FROM unnest(kin) k, LATERAL (SELECT * FROM trib.membership_now WHERE account = k OFFSET 0) m
			ORDER BY business_day DESC, ordinal DESC, store, incarnation, seq
			LIMIT 1024
		) m
	);
	awards json := (
		SELECT json_agg(json_build_array(g.given, g.given_until - epoch) ORDER BY g.given_until DESC)
		FROM unnest(kin) k, LATERAL (SELECT * FROM trib.tier_status WHERE account = k OFFSET 0) g
		WHERE g.given IS NOT NULL
	);
	merges json;
BEGIN
	IF coalesce(sold, awards) IS NULL THEN
		RETURN NULL;
	END IF;
	IF cardinality(kin) > 1 THEN
		SELECT json_agg(
			json_build_array(array_position(kin, gone), array_position(kin, stays), merged_on - epoch)
			ORDER BY position
		)
		INTO merges
		FROM trib.account_merge
		WHERE gone = ANY (kin);
	END IF;
	RETURN json_build_object('sold', sold, 'awards', awards, 'merges', merges);
END
$$;

-- Returns what refunds of the memberships of an account, and of those merged with it, would pay today.
CREATE OR REPLACE FUNCTION trib.refundable_memberships(of uuid) RETURNS numeric LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(trib.unearned(paid, refunded, first_day, days, pause, trib.chain_today())), 0)
	FROM unnest(trib.kin(of)) k, LATERAL (SELECT * FROM trib.membership_now WHERE account = k OFFSET 0) m
$$;

-- Returns what is not earned yet of all memberships, at the end of today.
CREATE OR REPLACE FUNCTION trib.unearned_now() RETURNS numeric LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(trib.unearned(paid, refunded, first_day, days, pause, today)), 0)
	FROM trib.chain_today() today
	JOIN trib.membership_now ON last_day > today
$$;

-- Returns each tier with the number of accounts that have paid for it for today or later.
CREATE OR REPLACE FUNCTION trib.paid_tiers() RETURNS TABLE (tier text, members bigint) LANGUAGE sql STABLE AS $$
	SELECT m.tier, count(DISTINCT coalesce(a.merged_into, a.account))
	FROM trib.membership_now m
	JOIN trib.account a USING (account)
	WHERE m.last_day >= greatest(m.first_day, (SELECT trib.chain_today()))
	GROUP BY m.tier
$$;

-- Each sold membership at the end of each month, from the month in which it posts to that of its last day. Only entries
-- that were posted until then count, and a closed month has its saved days, so its rows never change. No row of a
-- membership has a last day after `latest_day`; a condition on that column skips old memberships early.
CREATE OR REPLACE VIEW trib.membership_month AS
	SELECT m.account, m.plan, m.tier, m.store, m.incarnation, m.seq, m.business_day, m.posting_day, m.paid,
		s.code, s.entity, t.month::date AS month, x.first_day, z.last_day,
		n.latest_day, e.refunded, e.ended_on,
		trib.unearned(m.paid, e.refunded, x.first_day, n.days, x.pause, x.day) AS unearned
	FROM trib.membership m
	LEFT JOIN trib.membership_period p USING (store, incarnation, seq)
	LEFT JOIN (
		SELECT store, incarnation, seq, max(first_day + trib.count_days(pause)) AS first_day
		FROM trib.membership_closed
		GROUP BY 1, 2, 3
	) latest USING (store, incarnation, seq)
	JOIN trib.store s USING (store)
	CROSS JOIN LATERAL (
		SELECT m.last_day - m.first_day + 1,
			greatest(m.first_day, p.first_day + trib.count_days(p.pause), latest.first_day)
				+ (m.last_day - m.first_day)
	) n(days, latest_day)
	CROSS JOIN generate_series(
		date_trunc('month', m.posting_day::timestamp),
		greatest(m.posting_day, n.latest_day)::timestamp, '1 month'
	) t(month)
	LEFT JOIN trib.membership_closed c
		ON (c.store, c.incarnation, c.seq, c.month) = (m.store, m.incarnation, m.seq, t.month::date)
	CROSS JOIN (SELECT max(month) FROM trib.period WHERE hash IS NOT NULL) closed(month)
	CROSS JOIN LATERAL (
		SELECT (t.month + interval '1 month')::date - 1,
			coalesce(CASE WHEN t.month <= closed.month THEN c.first_day ELSE p.first_day END, m.first_day),
			CASE WHEN t.month <= closed.month THEN c.pause ELSE p.pause END
	) x(day, first_day, pause)
	CROSS JOIN LATERAL (SELECT x.first_day + n.days - 1 + trib.count_days(x.pause)) z(last_day)
	CROSS JOIN LATERAL (
		SELECT least(coalesce(sum(amount), 0), m.paid)::bigint AS refunded, coalesce(
			min(business_day) FILTER (WHERE days_used IS NOT NULL),
			CASE WHEN sum(amount) >= m.paid THEN max(business_day) END
		) AS ended_on
		FROM trib.membership_end
		WHERE (of_store, of_incarnation, of_seq) = (m.store, m.incarnation, m.seq)
			AND posting_day <= x.day AND undone_on > x.day
	) e
	WHERE t.month <= greatest(m.posting_day, z.last_day);

CREATE OR REPLACE VIEW book.membership AS
	SELECT to_char(month, 'YYYY-MM') AS period, entity, code AS store,
		code || '-' || incarnation || '-' || seq AS txn,
		account, business_day, plan AS membership, tier, first_day, last_day, paid, refunded, ended_on, unearned
	FROM trib.membership_month m
	WHERE trib.sees_store(m.store);
SELECT trib.publish_view('membership', 'tributary_report');
