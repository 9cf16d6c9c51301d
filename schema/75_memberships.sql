-- Paid memberships: what trib-hq needs to queue them, and what is not earned of them yet. The queue itself is in
-- common/core/ledger/membership.c. All amounts here follow from the days in the sale's own entry (EN5).
--
--   trib.membership, trib.membership_refund ──> trib.membership_month ──> book.membership, trib.deferrals()

-- Returns the part of `paid` that is for the days after `day`, rounded up.
CREATE OR REPLACE FUNCTION trib.unearned(paid bigint, first_day date, last_day date, day date)
RETURNS bigint
LANGUAGE sql IMMUTABLE
	RETURN paid - paid * greatest(least(day, last_day) - first_day + 1, 0) / (last_day - first_day + 1);

-- The refunds of memberships. `undone_on` is the posting day of a refund's reversal, or infinity.
CREATE OR REPLACE VIEW trib.membership_end AS
	SELECT r.of_store, r.of_incarnation, r.of_seq, r.business_day, r.posting_day, r.amount,
		coalesce(u.posting_day, 'infinity') AS undone_on
	FROM trib.membership_refund r
	LEFT JOIN trib.membership_refund u
		ON (u.of_store, u.of_incarnation, u.of_seq) = (r.of_store, r.of_incarnation, r.of_seq)
			AND (u.store, u.refund_incarnation, u.refund_seq) = (r.store, r.incarnation, r.seq)
			AND u.amount < 0
	WHERE r.amount > 0;

-- Each membership with the refunds that stand now. A lost host may have refunded it a second time.
CREATE OR REPLACE VIEW trib.membership_now AS
	SELECT m.*, least(coalesce(e.refunded, 0), m.paid)::bigint AS refunded, e.ended_on
	FROM trib.membership m, LATERAL (
		SELECT sum(amount) AS refunded, min(business_day) AS ended_on
		FROM trib.membership_end
		WHERE (of_store, of_incarnation, of_seq) = (m.store, m.incarnation, m.seq) AND undone_on = 'infinity'
	) e;

-- Returns the newest 1024 memberships and the awards of an account and of those merged with it, as JSON for
-- hq/io/down/membership_rows.c. Days count from 1970-01-01. Returns null if there are none.
CREATE OR REPLACE FUNCTION trib.memberships_of(of uuid) RETURNS json LANGUAGE plpgsql STABLE AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	epoch date := '1970-01-01';
	sold json := (
		SELECT json_agg(
			json_build_array(
				store, trib.party_name(store), incarnation, seq, plan, tier, first_day - epoch,
				last_day - epoch, gives_tier, paid, rate_num, rate_den, refunded,
				coalesce(ended_on - epoch, 0), business_day - epoch
			) ORDER BY first_day
		)
		FROM (
			SELECT m.*
			FROM unnest(kin) k, LATERAL (SELECT * FROM trib.membership_now WHERE account = k OFFSET 0) m
			ORDER BY first_day DESC, store, incarnation, seq
			LIMIT 1024
		) m
	);
	awards json := (
		SELECT json_agg(json_build_array(g.given, g.given_until - epoch) ORDER BY g.given_until DESC)
		FROM unnest(kin) k, LATERAL (SELECT * FROM trib.tier_status WHERE account = k OFFSET 0) g
		WHERE g.given IS NOT NULL
	);
BEGIN
	RETURN CASE WHEN coalesce(sold, awards) IS NOT NULL THEN json_build_object('sold', sold, 'awards', awards) END;
END
$$;

-- Returns what refunds of the memberships of an account, and of those merged with it, would pay today.
CREATE OR REPLACE FUNCTION trib.refundable_memberships(of uuid) RETURNS numeric LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(greatest(trib.unearned(paid, first_day, last_day, trib.chain_today()) - refunded, 0)), 0)
	FROM unnest(trib.kin(of)) k, LATERAL (SELECT * FROM trib.membership_now WHERE account = k OFFSET 0) m
$$;

-- Returns what is not earned yet of all memberships that no refund has ended, at the end of today.
CREATE OR REPLACE FUNCTION trib.unearned_now() RETURNS numeric LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(trib.unearned(paid, first_day, last_day, today)), 0)
	FROM trib.chain_today() today
	JOIN trib.membership_now ON last_day > today AND refunded = 0
$$;

-- Returns each tier with the number of accounts that have paid for it for today or later. A queue ends where the
-- period that it has last begun on time ends, plus the days of all later ones (EN4).
CREATE OR REPLACE FUNCTION trib.paid_tiers() RETURNS TABLE (tier text, members bigint) LANGUAGE sql STABLE AS $$
	SELECT tier, count(DISTINCT account)
	FROM (
		SELECT m.tier, x.account, m.first_day - 1 + sum(least(m.last_day, m.ended_on) - m.first_day + 1) OVER (
			PARTITION BY x.account, m.tier ORDER BY m.first_day DESC
		)::integer AS until
		FROM trib.membership_now m
		JOIN trib.account a USING (account),
			LATERAL (SELECT coalesce(a.merged_into, a.account)) x(account)
		WHERE m.refunded < m.paid AND coalesce(m.ended_on >= m.first_day, true)
	) q
	WHERE until >= trib.chain_today()
	GROUP BY tier
$$;

-- Each membership at the end of each month, from the month in which it posts to that of its last day. Only entries
-- that were posted until then count, so the rows of a closed month never change.
CREATE OR REPLACE VIEW trib.membership_month AS
	SELECT m.*, s.code, s.entity, t.month::date AS month,
		least(coalesce(e.refunded, 0), m.paid)::bigint AS refunded,
		e.ended_on,
		CASE WHEN e.ended_on IS NULL THEN trib.unearned(m.paid, m.first_day, m.last_day, x.day)
			ELSE 0 END AS unearned
	FROM trib.membership m
	JOIN trib.store s USING (store),
		generate_series(
			date_trunc('month', m.posting_day::timestamp),
			greatest(m.posting_day, m.last_day)::timestamp, '1 month'
		) t(month),
		LATERAL (SELECT (t.month + interval '1 month')::date - 1) x(day),
		LATERAL (
			SELECT sum(amount) AS refunded, min(business_day) AS ended_on
			FROM trib.membership_end
			WHERE (of_store, of_incarnation, of_seq) = (m.store, m.incarnation, m.seq)
				AND posting_day <= x.day AND undone_on > x.day
		) e;

CREATE OR REPLACE VIEW book.membership AS
	SELECT to_char(month, 'YYYY-MM') AS period, entity, code AS store,
		code || '-' || incarnation || '-' || seq AS txn,
		account, business_day, plan AS membership, tier, first_day, last_day, paid, refunded, ended_on, unearned
	FROM trib.membership_month m
	WHERE trib.sees_store(m.store);
SELECT trib.publish_view('membership', 'tributary_report');
