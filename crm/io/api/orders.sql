-- name: list_orders(caller_regions, state, store, cursor, limit, now)
-- The orders that were paid, the newest first, and how many of the last 24 hours or still open are in each state. Each
-- filter may be null. No order has its account here, so that each user with the right `stores` may read them.
WITH seen AS NOT MATERIALIZED (
	SELECT *
	FROM crm.online_order o
	WHERE (txn IS NOT NULL OR paid_at IS NOT NULL) AND (@store::text IS NULL OR store = @store)
		AND (@caller_regions::text = 'all' OR store IN (SELECT book.stores_in(@caller_regions)))
), page AS (
	SELECT *
	FROM seen
	WHERE (@state::text IS NULL OR state = @state) AND (
		@cursor::text IS NULL
		OR (created_at, number) < (SELECT created_at, number FROM crm.online_order WHERE number = @cursor)
	)
	ORDER BY created_at DESC, number DESC
	LIMIT @limit::int4
)
SELECT jsonb_build_object(
	'items', coalesce(jsonb_agg(
		crm.order_json(ROW(p.*)::crm.online_order) - 'account' ORDER BY created_at DESC, number DESC
	), '[]'),
	'next', CASE WHEN count(*) = @limit THEN (array_agg(number ORDER BY created_at, number))[1] END,
	'as_of', crm.rfc3339(@now),
	'counts', (
		SELECT coalesce(jsonb_object_agg(state, n), '{}')
		FROM (
			SELECT state, count(*) AS n
			FROM seen
			WHERE ask_at IS NOT NULL OR created_at > @now::timestamptz - interval '24 hours'
			GROUP BY state
		) counted
	)
)
FROM page p

-- name: list_account_orders(account, limit)
SELECT jsonb_build_object(
	'items', ARRAY(
		SELECT crm.order_json(o) || jsonb_build_object('note', note)
		FROM crm.online_order o
		WHERE account = ANY ((SELECT book.kin(@account::uuid))::uuid[])
		ORDER BY created_at DESC
		LIMIT @limit::int4
	),
	'usual', book.usual_articles(@account),
	'wants_suggestions', crm.wants_suggestions(book.kin(@account))
)
