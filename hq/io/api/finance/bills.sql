-- include: hq/io/db/fragments.sql

-- fragment: MERCHANT
-- A row of trib.merchant as JSON.
json_build_object(
	'channel', channel, 'merchant', merchant,
	'tender', tender,
	'entity', entity,
	'top_up_numbers', top_ups,
	'until', last_day
)

-- name: list_merchants(cursor, limit)
-- A page of the chain's merchant numbers at the payment channels.
SELECT id, {MERCHANT}
FROM trib.merchant
WHERE id > @cursor::int8
ORDER BY id
LIMIT @limit::int4;

-- name: set_merchant(channel, merchant, tender, entity, top_ups, last_day)
-- Adds or changes a merchant, and has its bills matched again. A setting that is null stays as it is, and an empty one
-- is removed. Returns the answer, or an error's name.
WITH ok AS (
	SELECT coalesce(@entity::text, '') = '' OR EXISTS (SELECT FROM trib.store WHERE entity = @entity) AS is_ok
), m AS (
	INSERT INTO trib.merchant AS o (channel, merchant, tender, entity, top_ups, last_day)
	SELECT @channel, @merchant, @tender, nullif(@entity, ''), nullif(@top_ups::text, ''),
		nullif(@last_day::text, '')::date
	FROM ok
	WHERE is_ok
	ON CONFLICT (channel, merchant) DO UPDATE
	SET tender = @tender,
		entity = nullif(coalesce(@entity, o.entity), ''),
		top_ups = nullif(coalesce(@top_ups, o.top_ups), ''),
		last_day = CASE WHEN @last_day IS NULL THEN o.last_day ELSE excluded.last_day END
	RETURNING *
), b AS (
	UPDATE trib.bill
	SET basis = NULL
	WHERE merchant = (SELECT id FROM m)
)
SELECT (SELECT {MERCHANT} FROM m), CASE WHEN NOT is_ok THEN 'no_such_entity' END, durably
FROM ok, {DURABLY} AS durably;

-- fragment: BILL_FIELDS
-- A row of BILL_FROM, as arguments of json_build_object().
'id', b.id,
'channel', m.channel, 'merchant', m.merchant, 'day', b.day,
'count', b.n_lines,
'amount', b.amount, 'discount', t.discount, 'fee', t.fee,
'paid', b.amount - t.discount - t.fee

-- fragment: BILL_FROM
-- Each bill `b` with its merchant `m` and its totals `t`.
FROM trib.bill b
JOIN trib.merchant m ON m.id = b.merchant,
LATERAL (
	SELECT coalesce(sum(discount), 0) AS discount, coalesce(sum(fee), 0) AS fee
	FROM trib.bill_sum
	WHERE bill = b.id
) t

-- name: matched_bill(bill)
-- A bill, with the count and amount of each result of its matching.
WITH f AS MATERIALIZED (
	SELECT f.*
	FROM trib.bill b
	JOIN trib.merchant m ON m.id = b.merchant,
	trib.bill_findings(b.day, b.day) f
	WHERE b.id = @bill::int8 AND f.channel = m.channel AND f.merchant = m.merchant
)
SELECT json_build_object(
	{BILL_FIELDS},
	'open', (SELECT count(*) FROM f WHERE explanation IS NULL),
	'results', (
		SELECT coalesce(json_agg(r ORDER BY r.result), '[]')
		FROM (
			SELECT result, sum(count) AS count, sum(amount) AS amount
			FROM trib.bill_sum
			WHERE bill = b.id
			GROUP BY result
			UNION ALL
			SELECT result, count(*), sum(booked)
			FROM f
			WHERE result = 'booked_not_paid'
			GROUP BY result
		) r
	)
)
{BILL_FROM}
WHERE b.is_whole AND b.id = @bill;

-- name: withdraw_bill(bill)
-- Withdraws a bill, unless its month is closed. Returns the answer, or an error's name.
SELECT json_build_object('id', b.id, 'channel', m.channel, 'merchant', m.merchant, 'day', b.day),
	CASE WHEN is_closed THEN 'bill_closed' END,
	(SELECT trib.withdraw_bill(b) WHERE NOT is_closed)
FROM trib.bill b
JOIN trib.merchant m ON m.id = b.merchant,
LATERAL (SELECT b.day < trib.first_open_day() IS TRUE) x(is_closed)
WHERE b.id = @bill::int8;

-- name: list_bills(cursor, limit, from, to)
-- A page of the complete bills of these days.
SELECT b.id, json_build_object({BILL_FIELDS})
{BILL_FROM}
WHERE b.is_whole AND b.id > @cursor::int8 AND b.day BETWEEN @from::date AND @to::date
ORDER BY b.id
LIMIT @limit::int4;

-- fragment: ITEM_FIELDS
-- The row `f` of trib.bill_findings(), as arguments of json_build_object().
'item', f.item,
'day', f.day, 'channel', f.channel, 'merchant', f.merchant,
'result', f.result, 'because', f.because,
'store', f.code,
'at', trib.rfc3339(f.at),
'order_no', f.order_no, 'channel_no', f.channel_no,
'billed', f.billed, 'books', f.booked,
'perhaps', f.like_line

-- name: list_bill_items(cursor, limit, from, to, with_explained)
-- A page of the items in which the bills of these days differ from the books.
SELECT f.n, json_build_object({ITEM_FIELDS}, 'reason', f.explanation, 'by', f.explained_by)
FROM (
	SELECT *, row_number() OVER (ORDER BY day, channel, at, item) AS n
	FROM trib.bill_findings(@from::date, @to::date)
	WHERE @with_explained::bool OR explanation IS NULL
) f
WHERE f.n > @cursor::int8
ORDER BY f.n
LIMIT @limit::int4;

-- name: explain_bill_item(item, reason, user)
-- Records why an item differs. Returns the answer, or an error's name.
WITH f AS (
	SELECT f.*
	FROM trib.day_of_item(@item) d, trib.bill_findings(d, d) f
	WHERE d IS NOT NULL AND f.item = @item
), x AS (
	INSERT INTO trib.bill_explanation (item, result, text, given_by)
	SELECT item, result, @reason, @user
	FROM f
)
SELECT json_build_object({ITEM_FIELDS}, 'reason', @reason::text, 'by', @user::text),
	CASE WHEN f.item IS NULL THEN 'nothing_to_explain' END,
	durably
FROM {DURABLY} AS durably
LEFT JOIN f ON true;
