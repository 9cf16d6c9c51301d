-- name: history(answer, account, now)
-- Returns the items of HQ's answer, each with its store's name and its time in the chain's time zone; and what the
-- member owns. An entry in quarantine has not changed the account.
SELECT jsonb_agg(item || jsonb_build_object(
	'store_name', book.store_names(item->>'store'),
	'month', to_char((item->>'at')::timestamptz, 'YYYY-MM'),
	'local_time', to_char((item->>'at')::timestamptz, 'MM-DD HH24:MI')
) ORDER BY no), book.member_page(@account::uuid, @now::timestamptz::date)
FROM jsonb_array_elements(@answer::jsonb->'items') WITH ORDINALITY i(item, no)
WHERE item->>'quarantined' IS NULL

-- name: news(answer, now)
-- Returns the newest sale or top-up in HQ's answer, unless it is older than three minutes or was taken back. An older
-- one, such as an offline store's, would look like a payment that the member has not made.
SELECT item || jsonb_build_object(
	'store_name', book.store_names(item->>'store'), 'local_time', to_char((item->>'at')::timestamptz, 'HH24:MI')
)
FROM (
	SELECT item
	FROM jsonb_array_elements(@answer::jsonb->'items') WITH ORDINALITY i(item, no)
	WHERE item->>'quarantined' IS NULL
		AND (item->>'kind' IN ('sale', 'top_up', 'refund', 'refund_top_up') OR item->>'cancelled_kind' <> '')
	ORDER BY no
	LIMIT 1
) newest
WHERE item->>'kind' IN ('sale', 'top_up') AND item->>'is_check_in' IS DISTINCT FROM 'true'
	AND (item->>'at')::timestamptz > @now::timestamptz - interval '3 minutes'
