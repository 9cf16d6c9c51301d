-- What the doctor and `tribctl renewal check` find about renewals. docs/internals/payments/renewal-checks.md has the
-- design.

-- ---- the books ----
-- Each function is SECURITY DEFINER, and returns nothing unless the login sees the whole chain (B12).

-- Returns ONLINE's quota `fetched` on a day, or null if it has no limit.
CREATE OR REPLACE FUNCTION book.online_limit(day date)
RETURNS bigint
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT (trib.quota_in_force('fetched', 'store', 'ONLINE', day)).most WHERE trib.sees_chain()
$$;

-- Returns the memberships that ONLINE has sold from a day on, under the number of a renewal's order (RN2). Only the
-- journal has that number. It is read once, because each lookup would unpack a row of the journal again.
CREATE OR REPLACE FUNCTION book.renewal_sales(since date)
RETURNS TABLE (
	order_no text, account uuid, txn text, at timestamptz, paid bigint, is_refunded boolean, is_forgotten boolean
)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
#variable_conflict use_column
DECLARE
	online integer := (SELECT store FROM trib.store WHERE code = 'ONLINE' AND trib.sees_chain());
BEGIN
	RETURN QUERY
	WITH ordered AS MATERIALIZED (
		SELECT incarnation, seq, at, split_part(order_no, ' ', 1) AS order_no
		FROM trib.entry
		WHERE store = online AND business_day >= since AND order_no LIKE 'R%'
	), forgotten AS MATERIALIZED (
		SELECT k.account, max(f.at) AS at
		FROM trib.member_forgotten f
		CROSS JOIN unnest(trib.kin(f.account)) k(account)
		WHERE f.at >= since
		GROUP BY k.account
	)
	SELECT o.order_no, m.account, concat_ws('-', 'ONLINE', incarnation, seq), o.at, m.paid, m.ended_on IS NOT NULL,
		coalesce(f.at >= o.at, false)
	FROM ordered o
	JOIN trib.membership_held m USING (incarnation, seq)
	LEFT JOIN forgotten f ON f.account = m.account
	WHERE m.store = online AND m.transfer_no = 0 AND o.order_no ~ '^R[a-z2-7]{20}[0-9]{8,9}$';
END
$$;

-- Returns whether an entry of ONLINE, such as ONLINE-1-42, may still be on its way to the books.
CREATE OR REPLACE FUNCTION book.is_awaited(txn text)
RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT EXISTS (
		SELECT
		FROM regexp_match(txn, '^ONLINE-([0-9]{1,4})-([0-9]{1,18})$') part
		JOIN trib.incarnation i ON i.incarnation = part[1]::integer AND i.booked_seq < part[2]::bigint
		JOIN trib.store s USING (store)
		WHERE s.code = 'ONLINE' AND i.state = 'active' AND trib.sees_chain()
	)
$$;

-- ---- the doctor ----

-- Returns how many subscriptions have waited for their worker for 15 minutes, and the oldest due time. A subscription's
-- call yields to the payments' calls, so it does not count while one of these is due.
CREATE OR REPLACE FUNCTION crm.overdue_subscriptions(at timestamptz, OUT n bigint, OUT since timestamptz)
LANGUAGE sql STABLE AS $$
	SELECT count(*), min(due_at)
	FROM (
		SELECT due_at FROM crm.subscription WHERE step IS NULL AND due_at < at - interval '15 minutes'
		UNION ALL
		SELECT due_at
		FROM crm.subscription
		WHERE step IS NOT NULL AND due_at < at - interval '15 minutes'
			AND NOT EXISTS (SELECT FROM crm.payment WHERE due_at <= at AND node IS NULL)
	) overdue
$$;

-- Returns how many active subscriptions have waited for their notice for a day. The worker replaces a notice that has
-- failed on the next morning, so the notices before the last one count too.
CREATE OR REPLACE FUNCTION crm.count_unsent_notices(at timestamptz) RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT count(*)
	FROM crm.subscription s
	JOIN crm.outbox o ON o.id = s.notice
	WHERE s.state = 'active' AND o.state <> 'sent' AND EXISTS (
		SELECT
		FROM crm.outbox x
		WHERE x.account = s.account AND starts_with(x.key, 'renewal-notice:' || s.id) AND x.state <> 'sent'
			AND x.created_at BETWEEN o.created_at - interval '4 days' AND at - interval '1 day'
	)
$$;

-- Returns that one of today and the next 7 days on which ONLINE's limit leaves the least room for the renewals from
-- stored value, with their sum and the limit.
CREATE OR REPLACE FUNCTION crm.tightest_renewal_day(today date, OUT day date, OUT amount bigint, OUT most bigint)
LANGUAGE sql STABLE AS $$
	WITH due AS (
		SELECT greatest(due_on, today) AS day, sum(coalesce(notice_price, price))::bigint AS amount
		FROM crm.subscription
		WHERE state = 'active' AND method = 'stored_value' AND due_on <= today + 7
		GROUP BY 1
	)
	SELECT today + n, coalesce(due.amount, 0), most
	FROM generate_series(0, 7) n
	CROSS JOIN book.online_limit(today + n) most
	LEFT JOIN due ON due.day = today + n
	ORDER BY most - coalesce(due.amount, 0), n
	LIMIT 1
$$;

-- ---- the check ----

-- Returns where the payments and ONLINE's sales from `since` on differ. A payment that has a step is under way.
CREATE OR REPLACE FUNCTION crm.renewal_money_differences(since timestamptz, at timestamptz)
RETURNS TABLE (kind text, account uuid, subscription text, number text, txn text)
LANGUAGE sql STABLE SET work_mem = '64MB' AS $$
	-- After a restore, a payment may be made again up to 60 days after its sale.
	WITH sale AS MATERIALIZED (SELECT * FROM book.renewal_sales(since::date - 61)),
	kept AS MATERIALIZED ( -- the payments whose money the member has not got back
		SELECT p.account, p.subscription, p.number, p.txn, p.created_at, p.amount, p.state, s.paid,
			s.is_refunded
		FROM crm.payment p
		LEFT JOIN sale s ON s.order_no = p.order_no
		WHERE p.node IS NULL AND p.subscription IS NOT NULL AND p.created_at >= since AND p.step IS NULL
			AND (p.state = 'credited' OR p.transaction IS NOT NULL AND coalesce(p.paid_out, 0) < p.amount)
	),
	unpaid AS MATERIALIZED (
		SELECT s.*
		FROM sale s
		WHERE s.at >= since AND NOT s.is_refunded
			AND NOT s.is_forgotten -- a forgotten member's payments may be deleted
			AND NOT EXISTS (
				SELECT
				FROM crm.payment p
				WHERE p.node IS NULL AND p.order_no = s.order_no AND (
					p.state = 'credited' OR p.step IS NOT NULL
					-- ONLINE has taken the sale back, and that entry may not be booked yet.
					OR p.state = 'refunded' AND p.txn IS NOT NULL
					OR (p.state = 'refunded' OR p.reason = 'order_cancelled')
						AND p.created_at > $2 - interval '1 day'
				)
			)
			AND NOT EXISTS (
				SELECT FROM crm.renewal_attempt a
				WHERE a.number = s.order_no AND a.outcome = 'handed_over'
			)
	)
	SELECT 'payment_without_sale', account, subscription, number, txn
	FROM kept
	WHERE CASE
		WHEN paid IS NOT NULL THEN state = 'closed'
		ELSE NOT (created_at > $2 - interval '7 days' AND book.is_awaited(txn))
	END
	UNION ALL
	SELECT 'amount_differs', account, subscription, number, txn FROM kept WHERE amount <> paid
	UNION ALL
	SELECT 'paid_twice', account, max(subscription), max(number), NULL
	FROM kept
	WHERE state = 'credited' AND is_refunded IS NOT TRUE
	GROUP BY account, left(number, 29) -- the cycle's part of the number (RN2)
	HAVING count(*) > 1
	UNION ALL
	SELECT 'sale_without_payment', account, NULL, order_no, txn FROM unpaid
$$;

-- Returns where the attempts from `since` on differ from their payments and notices.
CREATE OR REPLACE FUNCTION crm.renewal_attempt_differences(since timestamptz, notice_days integer)
RETURNS TABLE (kind text, account uuid, subscription text, number text, txn text)
LANGUAGE sql STABLE SET work_mem = '64MB' AS $$
	WITH known AS NOT MATERIALIZED (
		SELECT id, account FROM crm.subscription WHERE reason IS DISTINCT FROM 'forgotten'
	),
	attempt AS MATERIALIZED (
		SELECT s.account, a.*
		FROM crm.renewal_attempt a
		JOIN known s ON s.id = a.subscription
		WHERE a.at >= since AND a.number IS NOT NULL -- without a number, nothing was charged
	)
	SELECT CASE WHEN o.ended_at > a.at THEN 'charge_before_notice' ELSE 'charge_without_notice' END,
		a.account, a.subscription, a.number, NULL
	FROM attempt a
	LEFT JOIN crm.outbox o
		ON o.id = a.notice AND o.state = 'sent' AND starts_with(o.key, 'renewal-notice:' || a.subscription)
	WHERE (a.at::date - o.ended_at::date BETWEEN least(notice_days, 5) AND 14) IS NOT TRUE -- RN1
	UNION ALL
	SELECT 'attempt_without_payment', a.account, a.subscription, a.number, NULL
	FROM attempt a
	LEFT JOIN crm.payment p ON p.number = a.number
	WHERE a.outcome = 'pending' AND p.step IS NULL OR a.outcome = 'paid' AND coalesce(p.state, 'closed') = 'closed'
	UNION ALL
	SELECT 'payment_without_attempt', p.account, p.subscription, p.number, p.txn
	FROM crm.payment p
	JOIN known s ON s.id = p.subscription
	WHERE p.node IS NULL AND p.created_at >= since AND p.state = 'credited'
		AND NOT EXISTS (SELECT FROM crm.renewal_attempt a WHERE a.number = p.number AND a.outcome = 'paid')
$$;

-- Returns the active subscriptions that have no notice for the books' `paid_until`, although its day is over.
CREATE OR REPLACE FUNCTION crm.renewal_cycle_differences(at timestamptz, notice_days integer)
RETURNS TABLE (kind text, account uuid, subscription text, number text, txn text)
LANGUAGE sql STABLE SET work_mem = '64MB' AS $$
	WITH bought AS MATERIALIZED (
		SELECT * FROM book.last_memberships(ARRAY(SELECT account FROM crm.subscription WHERE state = 'active'))
	)
	SELECT 'due_without_cycle', s.account, s.id, NULL, NULL
	FROM crm.subscription s
	JOIN bought b ON (b.account, b.tier) = (s.account, s.tier)
	LEFT JOIN crm.outbox o ON o.id = s.notice AND s.paid_until = b.paid_until
	WHERE s.state = 'active' AND o.id IS NULL AND b.paid_until - notice_days - 2 < $1::date
		AND s.agreed_at < $1 - interval '2 days' -- a signature takes a day, and a notice a night
		AND coalesce(s.reason, '') NOT IN ('price_raised', 'plan_removed') AND NOT crm.is_cancelled(s.id)
		AND NOT EXISTS (SELECT FROM crm.renewal_attempt a WHERE a.subscription = s.id AND a.outcome = 'pending')
		AND NOT ( -- the books have changed since the last decision, and the next one is near (RN8)
			(s.plan, s.paid_until, false) IS DISTINCT FROM (b.plan, b.paid_until, b.is_refunded)
			AND s.due_at BETWEEN $1 - interval '15 minutes' AND $1 + interval '1 day'
		)
$$;
