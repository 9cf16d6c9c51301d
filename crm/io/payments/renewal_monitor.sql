-- name: count_renewals(now, noted_bytes)
-- columns: obstacle, overdue, since, unsent, pending, limited, is_short, day, yuan, most, retried, retry_reason
-- `obstacle` is null if there is none, or if no subscription could be held up. `limited` counts the renewals that
-- ONLINE's limit has refused, and `is_short` says whether that limit, `most`, is below the `yuan` of `day`.
-- `retried` counts those whose attempt was void (RN7), or whose call has failed five times in a row.
WITH waiting AS (
	SELECT count(*) FILTER (WHERE created_at < @now::timestamptz - interval '1 day') AS pending,
		count(*) FILTER (WHERE reason = 'store_limit_reached') AS limited
	FROM crm.payment
	WHERE due_at IS NOT NULL AND subscription IS NOT NULL AND state IN ('created', 'paid')
), retried AS (
	SELECT count(*) AS n, mode() WITHIN GROUP (ORDER BY reason) AS reason
	FROM crm.subscription
	WHERE state = 'active' AND reason NOT IN ('price_raised', 'plan_removed', 'store_limit_reached')
		AND failures NOT BETWEEN 1 AND 4
)
SELECT CASE
		WHEN EXISTS (SELECT FROM crm.subscription WHERE state <> 'ended')
			THEN crm.renewal_obstacle(@now::timestamptz, @noted_bytes::bigint)
	END AS obstacle,
	o.n AS overdue, crm.local_seconds(o.since) AS since, crm.count_unsent_notices(@now::timestamptz) AS unsent,
	w.pending,
	w.limited + (SELECT count(*) FROM crm.subscription WHERE state = 'active' AND reason = 'store_limit_reached')
		AS limited,
	coalesce(t.amount > t.most, false)::integer AS is_short, t.day, round(t.amount / 100.0, 2) AS yuan,
	coalesce(round(t.most / 100.0, 2)::text, '-') AS most, r.n AS retried, r.reason AS retry_reason
FROM waiting w, retried r, crm.overdue_subscriptions(@now::timestamptz) o,
	crm.tightest_renewal_day(@now::timestamptz::date) t
