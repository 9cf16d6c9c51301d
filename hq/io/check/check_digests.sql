-- The rows of the tables that a full proof compares by digests. All statements but `queues` have the columns of
-- `report_sum`, which are those of struct check_row. `is_found` is false in a row that is expected: the table follows
-- from other tables there, which are proven. What is expected of the entries comes from check_sums.c and
-- check_decisions.c.

-- fragment: HEX(id)
encode(uuid_send({id}), 'hex')

-- fragment: DAYS(day)
({day} - date '1970-01-01')

-- fragment: AHEAD(cursors)
-- A worker with such a position would skip entries that are yet to come.
SELECT true, 'positions', c.store, NULL, c.incarnation::text, NULL, c.seq, 0, 0, 0, 0
FROM trib.{cursors} c
LEFT JOIN trib.incarnation i USING (store, incarnation)
WHERE c.seq > coalesce(i.booked_seq, 0)

-- name: report_sum
-- columns: is_found, topic, store, day, item, member, n1, n2, n3, n4, n5
-- A store's time zone and an account's home may have changed since the worker used them. So the time of day is left
-- out, and the store of an online top-up.
SELECT true, topic, CASE WHEN topic <> 'online_top_up' THEN store END, day,
	CASE WHEN topic NOT IN ('time', 'top_up_time') THEN item END, NULL::uuid, n1, n2, n3, n4, n5
FROM trib.report_sum
WHERE period = 'day' AND store >= 0
UNION ALL
SELECT false, 'members', store, day, '', NULL, (NOT is_import)::integer, is_import::integer, 0, 0, 0
FROM trib.account_opening
UNION ALL
-- The months, and the whole chain (B171).
SELECT true, topic || ' in total', store, day, period || item, NULL, n1, n2, n3, n4, n5
FROM trib.report_sum
WHERE period <> 'day' OR store < 0
UNION ALL
SELECT false, x.topic || ' in total', p.store, p.day, p.period || x.item, NULL, n1, n2, n3, n4, n5
FROM trib.report_sum x
LEFT JOIN trib.report_month m USING (store)
CROSS JOIN trib.sums_with(x.topic, x.store, x.day, m.days_from) p
WHERE x.period = 'day' AND x.store >= 0 AND (p.period <> 'day' OR p.store < 0)
UNION ALL
-- The active accounts, as trib.count_active() defines them.
SELECT false, 'active in total', -1, day, period || rule, NULL, count(*), count(*) FILTER (WHERE is_repeat), 0, 0, 0
FROM (
	SELECT v.rule, p.period, trib.period_start(p.period, v.day) AS day,
		sum(v.orders) > 1
			AND min(v.day) FILTER (WHERE v.orders > 0) < max(v.day) FILTER (WHERE v.orders > 0) AS is_repeat
	FROM trib.account_visit v
	CROSS JOIN (VALUES ('day'), ('week'), ('month')) p(period)
	GROUP BY v.account, 1, 2, 3
	HAVING sum(v.orders) > 0
) a
GROUP BY rule, period, day
UNION ALL
{AHEAD(report_cursor)}

-- fragment: IS_LEFT_BEHIND
-- The worker moves the rows of a merged account when it reads the merge in HQ's journal.
account IN (SELECT account FROM trib.account WHERE merged_into IS NOT NULL)
AND NOT EXISTS (SELECT FROM trib.report_backlog WHERE store = 0)

-- name: account_sum
SELECT true, '', store, day, rule, account, orders, spend, 0, 0, 0
FROM trib.account_visit
UNION ALL
SELECT true, 'merged', store, last_day, rule, account, 1, 0, 0, 0, 0
FROM trib.account_sum
WHERE {IS_LEFT_BEHIND}
UNION ALL
-- The columns that only repeat what the arrays and the account's other rows say.
SELECT true, 'ends', store, last_day, rule, account, 1, 0, 0, 0, 0
FROM (
	SELECT *, count(*) OVER (PARTITION BY account, rule) AS n_rows,
		count(*) OVER (PARTITION BY account, rule, store) AS n_in_store
	FROM trib.account_sum
) s
WHERE until < last_day OR (
	first_day, last_day, all_orders, all_spend, first_order, last_order, is_alone, is_alone_in_store,
	0, 0, order_days
) IS DISTINCT FROM (
	days[1], days[cardinality(days)], orders[cardinality(days) + 1], spend[cardinality(days) + 1], order_days[1],
	order_days[cardinality(order_days)], n_rows = 1, n_in_store = 1, orders[1], spend[1],
	ARRAY(SELECT days[i] FROM generate_subscripts(days, 1) i WHERE orders[i + 1] > orders[i])
)

-- name: account_busy_day
SELECT true, '', store, day, '', account, orders, in_chain, 0, 0, 0
FROM trib.account_busy_day
UNION ALL
SELECT false, '', store, day, '', account, orders, in_chain, 0, 0, 0
FROM (
	SELECT *, sum(orders) OVER (PARTITION BY account, day) AS in_chain
	FROM trib.account_visit
	WHERE rule = '' AND orders > 0
) v
WHERE in_chain >= 2

-- name: account_category
SELECT true, '', 0, NULL::date, category, account, 0, quantity, 0, 0, 0
FROM trib.account_category
UNION ALL
SELECT true, 'merged', 0, NULL, category, account, 1, 0, 0, 0, 0
FROM trib.account_category
WHERE {IS_LEFT_BEHIND}

-- fragment: SLOTS(entries, from_seq)
-- The slots of each range in a table of positions. The table keeps nine days, and the dashboard reads eight.
m, s.business_day, s.store, date_bin(m * interval '1 minute', s.slot, '2000-01-01Z'), s.kind, s.count, s.amount
FROM trib.{entries} x
CROSS JOIN trib.slots_of(x.store, x.incarnation, {from_seq}, x.seq, current_date - 8) s
CROSS JOIN unnest(ARRAY[5, 60]) m

-- name: slot_total
SELECT is_found, '', store, business_day, concat_ws(' ', minutes, slot, kind), NULL::uuid, count, trib.bounded(amount),
	0, 0, 0
FROM (
	SELECT true AS is_found, * FROM trib.slot_total WHERE business_day >= current_date - 8
	UNION ALL
	SELECT true, {SLOTS(slot_skipped, x.seq)}
	UNION ALL
	SELECT false, {SLOTS(slot_cursor, 1)}
) s
UNION ALL
{AHEAD(slot_cursor)}

-- name: saved_member
-- The balances, except those that entries have changed which the reports' worker has not reached.
WITH waiting AS MATERIALIZED (
	SELECT DISTINCT coalesce(a.merged_into, a.account) AS root
	FROM trib.report_backlog b
	CROSS JOIN trib.entries_of(b.store, b.incarnation, b.from_seq, b.to_seq) e
	JOIN trib.account a USING (account)
	WHERE e.seq >= b.from_seq
)
SELECT is_found, '', 0, NULL::date, root::text, NULL::uuid, fen, 0, 0, 0, 0
FROM (
	SELECT true, coalesce(a.merged_into, account), m.balance
	FROM trib.saved_member m
	LEFT JOIN trib.account a USING (account)
	UNION ALL
	SELECT false, coalesce(a.merged_into, account), s.principal + s.bonus
	FROM trib.any_slice s
	JOIN trib.account a USING (account)
	WHERE s.unit = 1 -- value
) x(is_found, root, fen)
WHERE NOT EXISTS (SELECT FROM waiting w WHERE w.root = x.root)

-- name: saved_charge
-- B143
SELECT is_found, '', store, posting_day, concat_ws(' ', incarnation, seq, debtor, creditor), NULL::uuid, fen, 0, 0, 0, 0
FROM (
	SELECT true AS is_found, * FROM trib.saved_charges('-infinity', 'infinity')
	UNION ALL
	SELECT false, * FROM trib.bonus_charges('-infinity', 'infinity')
) c
UNION ALL
-- Most charges have no shares, and show nothing above.
SELECT true, 'entries', c.store, c.posting_day, concat_ws(' ', c.incarnation, c.seq), NULL, 1, 0, 0, 0, 0
FROM trib.saved_charge c
LEFT JOIN LATERAL trib.entry_at(c.store, c.incarnation, c.seq) e ON true
WHERE (c.posting_day, c.account, trib.kind_no(CASE WHEN c.is_reversal THEN 'reversal' ELSE 'refund_top_up' END))
		IS DISTINCT FROM (trib.posting_day(c.store, c.incarnation, c.seq, e.business_day), e.account, e.kind)
	OR cardinality(c.creditors) <> cardinality(c.fen) OR cardinality(c.creditors) = 0 AND c.debtor IS NOT NULL

-- fragment: QUEUED
-- `period` has each period of a membership with its holder, and `settled` those holders for whom the tier review has no
-- work. trib.memberships_of() returns only an account's newest 1024 periods.
period AS (
	SELECT store, incarnation, seq, transfer_no, coalesce(a.merged_into, account) AS root
	FROM (
		SELECT store, incarnation, seq, 0::bigint AS transfer_no, account FROM trib.membership
		UNION ALL
		SELECT 0, 0, no, 0, account FROM trib.membership_imported
		UNION ALL
		SELECT store, incarnation, seq, no, receiver FROM trib.membership_transfer
	) p
	JOIN trib.account a USING (account)
),
waiting AS (
	SELECT account FROM trib.tier_top_up
	UNION SELECT account FROM trib.tier_review_due
	UNION SELECT account FROM trib.tier_review_postponed
	UNION SELECT account FROM trib.tier_correction
	UNION SELECT account FROM trib.tier_status WHERE holds_to = '-infinity'
	UNION SELECT root FROM period JOIN trib.tier_review r ON root > r.swept
	UNION
	SELECT e.account
	FROM trib.tier_review r
	JOIN trib.booking b ON b.no > r.booking AND r.asked <> ''
	CROSS JOIN trib.entries_of(b.store, b.incarnation, b.from_seq, b.to_seq) e
	WHERE e.seq >= b.from_seq
),
settled AS (
	SELECT root FROM period GROUP BY root HAVING count(*) <= 1024
	EXCEPT
	SELECT coalesce(a.merged_into, account) FROM waiting JOIN trib.account a USING (account)
)

-- name: queues
WITH {QUEUED}
SELECT trib.memberships_of(root)::text FROM settled

-- name: membership_period
-- The numbers are those of expect_period(). A new import leaves the row of the period that it has replaced.
WITH {QUEUED}
SELECT true, '', store, NULL::date, concat_ws(' ', incarnation, seq, transfer_no), NULL::uuid, {DAYS(first_day)},
	{DAYS(last_day)}, is_last::integer, sum(d.after - d.first)::bigint,
	trib.bounded(coalesce(sum(d.after * d.after - d.first * d.first), 0))
FROM trib.membership_period
LEFT JOIN period USING (store, incarnation, seq, transfer_no)
LEFT JOIN LATERAL (
	SELECT {DAYS(begins)}::bigint AS first, {DAYS(ends)}::bigint AS after
	FROM unnest(paid_days) r, lower(r) begins, upper(r) ends
) d ON true
WHERE root IN (TABLE settled) OR root IS NULL AND store <> 0
GROUP BY store, incarnation, seq, transfer_no

-- name: put_back
SELECT true, '', store, NULL::date, concat_ws(' ', incarnation, seq, lot), NULL::uuid, fen, principal, 0, 0, 0
FROM trib.put_back
UNION ALL
-- Only an incarnation that has ended has rows of its own.
SELECT true, 'holders', store, NULL, holder::text, NULL, 1, 0, 0, 0, 0
FROM trib.put_back
WHERE holder <> 0 AND holder NOT IN (
	SELECT trib.holder_of(store, incarnation) FROM trib.incarnation WHERE state <> 'active'
)

-- name: period
SELECT true, '', 0, month, concat(proposed_by, '|', approved_by, '|', reason), NULL::uuid, 1, 0, 0, 0, 0
FROM trib.period
WHERE hash IS NOT NULL

-- name: card_decision
SELECT true, '', 0, (at AT TIME ZONE 'UTC')::date,
	concat(
		no, '|', {HEX(account)}, '|', {HEX(card)}, '|', action, '|', round(extract(epoch FROM at) * 1000), '|',
		store, '|', request, '|', by, '|', reason, '|', lane
	),
	NULL::uuid, 1, 0, 0, 0, 0
FROM trib.card_decision

-- name: account_merge
-- The chain's time zone may have changed since a merge, so its day may differ by one.
SELECT false, '', 0, NULL::date, account::text, merged_into, 1, 1, 0, 0, 0
FROM trib.account
WHERE merged_into IS NOT NULL
UNION ALL
SELECT true, '', 0, NULL, m.gone::text, m.stays, 1,
	EXISTS (
		SELECT
		FROM unnest(trib.kin(m.gone)) k(account)
		JOIN trib.card_decision d USING (account)
		WHERE d.action = 'merge' AND abs(trib.chain_day(d.at) - m.merged_on) <= 1 AND m.stays <> m.gone
	)::integer, 0, 0, 0
FROM trib.account_merge m

-- name: coupon
SELECT true, '', 0, issued_on,
	concat(lot, '|', {HEX(account)}, '|', {DAYS(last_day)}, '|', store, '|', rule, '|', key, '|', by, '|', reason),
	NULL::uuid, 1, 0::bigint, 0, 0, 0
FROM trib.coupon
UNION ALL
SELECT true, 'uses', store, day, concat_ws(' ', incarnation, seq, lot), NULL, 1, 0, 0, 0, 0
FROM trib.coupon_use
UNION ALL
SELECT true, 'counts', 0, NULL, rule, NULL, issued, used, 0, 0, 0
FROM trib.coupon_count
UNION ALL
SELECT false, 'counts', 0, NULL, rule, NULL, 1,
	(SELECT count(*) FROM trib.coupon_use u WHERE u.lot = c.lot AND NOT u.is_back), 0, 0, 0
FROM trib.coupon c

-- name: reward
SELECT true, '', 0, given_on,
	concat(no, '|', {HEX(account)}, '|', {DAYS(last_day)}, '|', campaign, '|', coupon, '|', key, '|', by),
	NULL::uuid, 1::bigint, bonus, points, 0, 0
FROM trib.reward
UNION ALL
SELECT true, 'counts', 0, NULL, campaign, NULL, given, 0, 0, 0, 0
FROM trib.reward_count
UNION ALL
SELECT false, 'counts', 0, NULL, campaign, NULL, 1, 0, 0, 0, 0
FROM trib.reward

-- name: hq_payout
SELECT true, '', 0, NULL::date, {HEX(account)}, NULL::uuid, amount, 0, 0, 0, 0
FROM trib.hq_payout

-- name: payment
-- The days of the open months of which trib.read_payments() has read all. Tenders above 2 are those with a bill.
WITH is_read AS MATERIALIZED (
	SELECT r.store, r.business_day
	FROM trib.payments_read r
	WHERE r.business_day >= trib.first_open_day() AND r.count = (
		SELECT sum(d.count)
		FROM trib.day_total d
		WHERE (d.store, d.business_day) = (r.store, r.business_day) AND d.tender > 2
	)
)
SELECT true, '', store, business_day, concat_ws(' ', incarnation, seq, day, at, tender, verb, payment_ref, received_by),
	NULL::uuid, amount, 0, 0, 0, 0
FROM trib.payment
JOIN is_read USING (store, business_day)
UNION ALL
SELECT false, '', r.store, r.business_day,
	concat_ws(' ', e.incarnation, e.seq, trib.bill_day(e.at), e.at, t.tender, e.verb, t.payment_ref, t.received_by),
	NULL, t.amount, 0, 0, 0, 0
FROM is_read r
CROSS JOIN LATERAL (
	SELECT * FROM trib.order_entries(r.store, r.business_day) e WHERE trib.may_be_billed(e.bytes) OFFSET 0
) e
CROSS JOIN trib.tenders_of(e.bytes, e.kind) t
WHERE t.tender NOT IN ('cash', 'stored_value')
UNION ALL
SELECT true, 'joint', 0, NULL, id::text, NULL, joint_amount - amount, 0, 0, 0, 0
FROM trib.payment
WHERE joint_amount IS NOT NULL
UNION ALL
SELECT false, 'joint', 0, NULL, joint_with::text, NULL, amount, 0, 0, 0, 0
FROM trib.payment
WHERE joint_with IS NOT NULL

-- name: bill_sum
-- The bills that are matched. A line may name a store that the chain did not have yet when that was done.
SELECT true, '', x.store, b.day, b.id || x.result, NULL::uuid, x.count, x.amount, x.discount, x.fee, 0
FROM trib.bill b
JOIN trib.bill_sum x ON x.bill = b.id
WHERE b.is_whole AND b.basis IS NOT NULL
UNION ALL
SELECT false, '', coalesce(r.store, s.store), b.day, b.id || coalesce(r.result, 'without_card'), NULL, 1, l.amount,
	l.discount, l.fee, 0
FROM trib.bill b
JOIN trib.bill_line l ON l.bill = b.id
LEFT JOIN trib.bill_result r USING (bill, line)
LEFT JOIN (
	SELECT DISTINCT x.bill, store, s.code FROM trib.bill_sum x JOIN trib.store s USING (store)
) s ON (s.bill, s.code) = (b.id, l.store_code)
WHERE b.is_whole AND b.basis IS NOT NULL

-- name: day_difference
-- The lists of the open months that were compared with all that is booked.
SELECT d.is_found, '', l.store, l.business_day, concat_ws(' ', d.verb, d.name), NULL::uuid, 1, d.tills, d.books, 0, 0
FROM trib.day_list l
CROSS JOIN LATERAL (
	SELECT true AS is_found, *
	FROM trib.day_difference x
	WHERE (x.store, x.business_day) = (l.store, l.business_day)
	UNION ALL
	SELECT false, * FROM trib.list_differences(l.store, l.business_day)
) d
WHERE l.business_day >= trib.first_open_day() AND l.booked = trib.day_count(l.store, l.business_day)
