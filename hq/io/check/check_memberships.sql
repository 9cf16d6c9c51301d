-- include: hq/io/check/check_run.sql

-- fragment: DAYS
'on ' || to_char(business_day, 'YYYY-MM-DD') || ', posted ' || to_char(posting_day, 'YYYY-MM-DD')

-- name: memberships(sale_changed %s, refund_changed %s, pause_changed %s)
-- columns: store, incarnation, seq, is_sale, text, hash
-- The rows of all three tables, by the entries that they stand for. `text` is as in describe_sale() and its like.
-- It is null if the last proof has seen the row.
SELECT store, incarnation, seq, true,
	CASE WHEN @sale_changed THEN concat(
		plan, ' for ', paid, ' ', {DAYS}, ': ', tier, ' from ', to_char(first_day, 'YYYY-MM-DD'),
		' to ', to_char(last_day, 'YYYY-MM-DD'), ', at once: ', gives_tier::integer,
		', points: ', rate_num, '/', rate_den, ', account ', encode(uuid_send(account), 'hex'),
		', not before day ', coalesce(not_before - date '1970-01-01', 0), ', ordinal ', ordinal
	) END,
	{ROW_HASH(m)}
FROM trib.membership m
UNION ALL
SELECT store, incarnation, seq, false,
	CASE WHEN @refund_changed THEN concat(
		amount, ' back ', {DAYS}, ', of sale ', of_store, '-', of_incarnation, '-', of_seq,
		', by refund ', refund_incarnation, '-', refund_seq, ', days used: ', coalesce(days_used, -1),
		', saved: ', coalesce(saved, -1)
	) END,
	{ROW_HASH(r)}
FROM trib.membership_refund r
UNION ALL
SELECT 0, 0, no, false,
	CASE WHEN @pause_changed THEN concat(
		action, ' from ', to_char(first_day, 'YYYY-MM-DD'), ' to ', to_char(last_day, 'YYYY-MM-DD'),
		', account ', encode(uuid_send(account), 'hex'),
		', of ', encode(sha256(convert_to(concat(periods, lots, ended), 'UTF8')), 'hex'),
		', tier ', coalesce(tier, '-'), ', lot ', coalesce(lot, 0), ', adds to ', coalesce(adds_to, 0)
	) END,
	{ROW_HASH(p)}
FROM trib.pause_change p

-- name: savings
-- columns: store, incarnation, seq, amount
-- An amount that does not fit a bigint is a difference, and must not fail the statement.
SELECT store, incarnation, seq, least(greatest(amount, -9e18), 9e18)::int8
FROM trib.membership_saving
