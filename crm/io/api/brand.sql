-- name: read_gift(at)
-- The rule of the coupon that somebody who joins now is promised, and who reads it.
SELECT json_build_object(
	'coupon', crm.promise('joined', @at::timestamptz)->'reward'->'coupon',
	'reader', book.offer_reader(NULL, @at::timestamptz)
)

-- name: list_posters(store, cursor, limit, url, can_register, gift)
-- A page of the open stores. @store, @cursor and @gift may be null.
WITH page AS (
	SELECT *
	FROM book.premises(@store)
	WHERE is_open AND code > coalesce(@cursor::text, '')
	ORDER BY code
	LIMIT @limit::int4
)
SELECT json_build_object(
		'items', coalesce(json_agg(json_build_object(
			'store', code, 'name', names, 'address', address, 'phone', phone,
			'url', rtrim(@url, '/') || '/?store=' || code,
			'order_url', (
				SELECT rtrim(@url, '/') || '/menu?store=' || o.code
				FROM book.ordering_stores(page.code) o
				WHERE o.is_on
			)
		) ORDER BY code), '[]'),
		'can_register', @can_register::bool,
		'gift', CASE WHEN @can_register::bool THEN @gift::json END,
		'next', CASE WHEN count(*) = @limit THEN max(code) END
	),
	CASE
		WHEN @store IS NULL THEN NULL
		WHEN NOT EXISTS (SELECT FROM book.premises(@store)) THEN 'poster_store_not_open'
		WHEN NOT (SELECT is_open FROM book.premises(@store)) THEN 'poster_store_closed'
	END AS error
FROM page

-- name: report_logo(caller)
SELECT crm.report_killed_parser('logo', @caller, NULL);
