-- include: hq/io/db/fragments.sql

-- fragment: MERCHANT
-- A row of trib.merchant as JSON.
json_build_object(
	'channel', channel, 'merchant', merchant,
	'tender', array_to_string(tenders, ','),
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

-- name: set_merchant(channel, merchant, tender, entity, top_up_numbers, until)
-- Adds or changes a merchant, and has its bills matched again. A setting that is null stays as it is, and an empty one
-- is removed. Returns the answer, or an error's name. No row: the merchant is new, and has no tender.
WITH ok AS (
	SELECT coalesce(@entity::text, '') = '' OR EXISTS (SELECT FROM trib.store WHERE entity = @entity) AS is_ok,
		coalesce(
			string_to_array(@tender::text, ','),
			(SELECT tenders FROM trib.merchant WHERE channel = @channel AND merchant = @merchant),
			CASE WHEN @channel IN ('wechat', 'alipay', 'unionpay', 'bank_card', 'other') THEN
				ARRAY[@channel]
			END
		) AS new_tenders
), m AS (
	INSERT INTO trib.merchant AS o (channel, merchant, tenders, entity, top_ups, last_day)
	SELECT @channel, @merchant, new_tenders, nullif(@entity, ''), nullif(@top_up_numbers::text, ''),
		nullif(@until::text, '')::date
	FROM ok
	WHERE is_ok AND new_tenders IS NOT NULL
	ON CONFLICT (channel, merchant) DO UPDATE
	SET tenders = excluded.tenders,
		entity = nullif(coalesce(@entity, o.entity), ''),
		top_ups = nullif(coalesce(@top_up_numbers, o.top_ups), ''),
		last_day = CASE WHEN @until IS NULL THEN o.last_day ELSE excluded.last_day END
	RETURNING *
), b AS (
	UPDATE trib.bill
	SET basis = NULL
	WHERE merchant = (SELECT id FROM m)
)
SELECT (SELECT {MERCHANT} FROM m), CASE WHEN NOT is_ok THEN 'no_such_entity' END AS error, durably
FROM ok, {DURABLY} AS durably
WHERE new_tenders IS NOT NULL;

-- fragment: BILL_FIELDS
-- A row of BILL_FROM, as arguments of json_build_object().
'id', b.id,
'channel', m.channel, 'merchant', m.merchant, 'day', b.day,
'is_fetched', b.is_fetched,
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

-- name: begin_bill(channel, merchant, day, digest, count, amount, caller, day_ends, has_total, is_fetched)
-- Begins the upload of a bill. Returns the answer, or an error's name.
SELECT answer, refusal AS error
FROM trib.begin_bill(@channel, @merchant, @day, @digest, @count, @amount, @caller, @day_ends, @has_total, @is_fetched);

-- name: add_bill_lines(bill, lines, is_fetched)
-- No row: the bill is unknown. Neither trib-crm nor a user can reach the other's bill.
SELECT json_build_object('id', b.id)
FROM trib.bill b, trib.add_bill_lines(b, @lines)
WHERE b.id = @bill::int8 AND b.is_fetched = @is_fetched::bool;

-- name: end_bills(bill, with, is_fetched)
-- columns: bills, error
-- Ends the upload of a file's bills, and matches them. @with is a JSON array of ids, or null. No row: @bill is unknown.
SELECT x.bills, trib.end_bills(x.bills) AS error
FROM trib.bill b,
LATERAL (
	SELECT array_agg(id) AS bills
	FROM (SELECT b.id::int8 UNION SELECT value::int8 FROM jsonb_array_elements(@with::jsonb)) i(id)
) x
WHERE b.id = @bill::int8 AND (b.is_fetched OR NOT @is_fetched::bool);

-- name: matched_bills(bills)
-- The sums of a file's bills, with the count and amount of each result of their matching. The answer names a single
-- bill by id, merchant and day, and lists several under `bills`.
WITH g AS MATERIALIZED (
	SELECT b.id, m.channel, m.merchant, b.day, b.n_lines, b.amount, t.discount, t.fee,
		json_build_object({BILL_FIELDS}) AS bill
	{BILL_FROM}
	WHERE b.is_whole AND b.id = ANY (@bills::int8[])
), f AS MATERIALIZED (
	SELECT f.*
	FROM trib.bill_findings((SELECT min(day) FROM g), (SELECT max(day) FROM g)) f
	JOIN g USING (channel, merchant, day)
)
SELECT json_strip_nulls(json_build_object(
	'id', CASE count(*) WHEN 1 THEN min(id) END,
	'channel', min(channel),
	'merchant', CASE count(DISTINCT merchant) WHEN 1 THEN min(merchant) END,
	'day', CASE count(DISTINCT day) WHEN 1 THEN min(day) END,
	'count', sum(n_lines),
	'amount', sum(amount), 'discount', sum(discount), 'fee', sum(fee),
	'paid', sum(amount - discount - fee),
	'open', (SELECT count(*) FROM f WHERE explanation IS NULL),
	'bills', CASE WHEN count(*) > 1 THEN json_agg(bill ORDER BY day, merchant) END,
	'results', (
		SELECT coalesce(json_agg(r ORDER BY r.result), '[]')
		FROM (
			SELECT result, sum(count) AS count, sum(amount) AS amount
			FROM trib.bill_sum
			WHERE bill = ANY (@bills)
			GROUP BY result
			UNION ALL
			SELECT result, count(*), sum(booked)
			FROM f
			WHERE result = 'booked_not_paid'
			GROUP BY result
		) r
	)
))
FROM g
HAVING count(*) > 0;

-- name: withdraw_bill(bill)
-- Withdraws a bill, unless its month is closed. Returns the answer, or an error's name.
SELECT json_build_object('id', b.id, 'channel', m.channel, 'merchant', m.merchant, 'day', b.day),
	CASE WHEN is_closed THEN 'bill_closed' END AS error,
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

-- name: list_bill_fees(cursor, limit, from, to)
-- A page of the sums of these days' complete bills, for each merchant and store. The store is null for lines that name
-- none of ours.
SELECT f.n, json_build_object(
	'channel', channel, 'merchant', merchant, 'store', code,
	'count', count,
	'amount', amount, 'discount', discount, 'fee', fee,
	'paid', amount - discount - fee
)
FROM (
	SELECT m.channel, m.merchant, s.code, sum(t.count) AS count, sum(t.amount) AS amount,
		sum(t.discount) AS discount, sum(t.fee) AS fee,
		row_number() OVER (ORDER BY m.channel, m.merchant, s.code) AS n
	FROM trib.bill b
	JOIN trib.bill_sum t ON t.bill = b.id
	JOIN trib.merchant m ON m.id = b.merchant
	LEFT JOIN trib.store s ON s.store = t.store
	WHERE b.is_whole AND b.day BETWEEN @from::date AND @to::date
	GROUP BY m.channel, m.merchant, s.code
) f
WHERE f.n > @cursor::int8
ORDER BY f.n
LIMIT @limit::int4;

-- fragment: ITEM_FIELDS
-- The row `f` of trib.bill_findings(), as arguments of json_build_object().
'item', f.item,
'day', f.day, 'channel', f.channel, 'merchant', f.merchant,
'result', f.result, 'because', f.because, 'detail', f.detail,
'store', f.code,
'at', trib.rfc3339(f.at),
'order_no', f.order_no, 'channel_no', f.channel_no,
'billed', f.billed, 'books', f.booked,
'perhaps', f.like_line

-- name: list_bill_items(cursor, limit, from, to, state)
-- A page of the items in which the bills of these days differ from the books.
SELECT f.n, json_build_object({ITEM_FIELDS}, 'reason', f.explanation, 'by', f.explained_by)
FROM (
	SELECT *, row_number() OVER (ORDER BY day, channel, at, item) AS n
	FROM trib.bill_findings(@from::date, @to::date)
	WHERE @state::text = 'all' OR explanation IS NULL
) f
WHERE f.n > @cursor::int8
ORDER BY f.n
LIMIT @limit::int4;

-- name: explain_bill_item(item, reason, caller, needs_second_user)
-- Records why an item differs. Returns the answer, or an error's name.
WITH f AS (
	SELECT f.*, @needs_second_user::bool AND trib.is_own_refund_item(f.item, @caller::text) AS is_own
	FROM trib.day_of_item(@item) d, trib.bill_findings(d, d + 1) f
	WHERE d IS NOT NULL AND f.item = @item
), x AS (
	INSERT INTO trib.bill_explanation (item, result, text, given_by, last_payment)
	SELECT item, result, @reason, @caller, (SELECT max(id) FROM trib.payment)
	FROM f
	WHERE NOT is_own
)
SELECT json_build_object({ITEM_FIELDS}, 'reason', @reason::text, 'by', @caller::text),
	CASE WHEN f.item IS NULL THEN 'nothing_to_explain' WHEN f.is_own THEN 'own_refund_item' END AS error,
	durably
FROM {DURABLY} AS durably
LEFT JOIN f ON true;
