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
