-- name: benefits(account, now, purchase_days, top_up_days)
-- What the member owns, and what counts for the next tier by purchases and for that by top-ups. 0 days: nothing does.
SELECT book.member_page(@account::uuid, today) || jsonb_build_object('progress', ARRAY(
	SELECT CASE WHEN days > 0 THEN book.tier_progress(@account::uuid, today - days + 1) END
	FROM unnest(ARRAY[@purchase_days::integer, @top_up_days::integer]) days
))
FROM CAST(@now::timestamptz AS date) today
