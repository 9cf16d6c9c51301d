-- The statements that book one group of ingest. The table in book_sql.c gives their order, and the functions that fill
-- their parameters. Most parameters are arrays with one element for each row of `d`.
--
-- Their plans are tuned: run `tests/bench/run ingest` before and after a change. `OFFSET 0` keeps the planner from
-- merging a subquery into a join, so that it stays one lookup by index for each row.
--
-- trib.expect() raises the error that it is given unless exactly @expected rows passed the statement's conditions.

-- include: hq/io/db/fragments.sql

-- name: old(stores, incarnations, covered_seqs, earliest_ms)
-- Checks the dates of entries against the down messages that they cover (G16).
SELECT trib.check_date(store, incarnation_no, covered, ms)
FROM unnest(@stores::int8[], @incarnations::int8[], @covered_seqs::int8[], @earliest_ms::int8[])
	AS d(store, incarnation_no, covered, ms)

-- name: cursor(stores, incarnations, from_seqs, to_seqs, heads, expected, newest_rules, lowest_rules, covered_seqs,
--   signed_stores, signed_incarnations, signed_seqs, signed_heads)
-- Advances each journal's booked position, and records the booking and the stores' signatures.
-- TB001: a position is not what ingest assumed.
WITH u AS (
	UPDATE trib.incarnation i
	SET booked_seq = d.to_seq, booked_head = d.head, rules_newest = d.newest, rules_lowest = d.lowest,
		covered_seq = greatest(i.covered_seq, d.covered)
	FROM unnest(@stores::int4[], @incarnations::int4[], @from_seqs::int8[], @to_seqs::int8[], @heads::bytea[],
		@newest_rules::int8[], @lowest_rules::int8[], @covered_seqs::int8[])
		AS d(store, incarnation, from_seq, to_seq, head, newest, lowest, covered)
	WHERE i.store = d.store AND i.incarnation = d.incarnation AND i.booked_seq = d.from_seq
	RETURNING i.store, i.incarnation, d.from_seq, d.to_seq
), b AS (
	INSERT INTO trib.booking (store, incarnation, from_seq, to_seq)
	SELECT store, incarnation, from_seq + 1, to_seq
	FROM u
	ORDER BY store
), s AS (
	INSERT INTO trib.signed_head
	SELECT *
	FROM unnest(@signed_stores::int4[], @signed_incarnations::int4[], @signed_seqs::int8[], @signed_heads::bytea[])
)
SELECT trib.expect('TB001', count(*), @expected::int8)
FROM u

-- name: transit(stores, incarnations, covered_seqs, expected)
-- Deletes the granted slices that have arrived. Facts become due for the home and the usual stores of their accounts.
WITH t AS (
	DELETE FROM trib.transit t
	USING unnest(@stores::int4[], @incarnations::int4[], @covered_seqs::int8[]) AS d(store, incarnation, seq)
	WHERE t.store = d.store AND t.incarnation = d.incarnation AND t.seq <= d.seq
	RETURNING t.store, t.account
), f AS (
	INSERT INTO trib.facts_due
	SELECT DISTINCT s.store, t.account
	FROM t
	JOIN trib.account a USING (account), LATERAL (VALUES (a.home_store), (a.usual_store)) s(store)
	WHERE s.store <> t.store
	ON CONFLICT (store, account) DO UPDATE
	SET turn = facts_due.turn + 1
)
SELECT trib.expect('TB006', count(*), @expected::int8)
FROM t

-- Accounts and cards

-- name: account(accounts, types, stores, masked_cards, opened_at, has_pin, sealed_pins, has_member, homes)
-- Opens accounts. The first opening, in the order of trib.booking, gives an account its home store, or that store's
-- successor. ONLINE may name the store that the member has chosen (MC7). Facts become due for that store, and for every
-- store that opens the account and is not its home. Returns rows if facts may be due.
WITH d AS (
	SELECT *
	FROM unnest(@accounts::uuid[], @types::text[], @stores::int4[], @masked_cards::text[],
		@opened_at::timestamptz[], @has_pin::bool[], @sealed_pins::bytea[], @has_member::bool[], @homes::text[])
		WITH ORDINALITY AS d(account, type, store, masked, at, has_pin, sealed, member, home, n)
), i AS (
	INSERT INTO trib.account (account, account_type, home_store, card_no_masked, opened_at,
		has_pin, pin_sealed, has_member, is_home_chosen)
	SELECT account, type,
		coalesce(chosen.node, (SELECT s.successor_store FROM trib.store s WHERE s.store = d.store), store),
		masked, at, has_pin, sealed, member, chosen.node IS NOT NULL
	FROM d
	LEFT JOIN LATERAL (
		SELECT coalesce(s.successor_store, s.store)
		FROM trib.store s
		WHERE d.store = (SELECT o.store FROM trib.store o WHERE o.code = 'ONLINE')
			AND s.code = d.home AND s.store > 0 AND s.state <> 'new'
		OFFSET 0 -- so that other stores' openings cost no lookup
	) chosen(node) ON true
	ORDER BY store, n
	ON CONFLICT (account) DO NOTHING
	RETURNING account, home_store, is_home_chosen
), f AS (
	INSERT INTO trib.facts_due
	SELECT store, account
	FROM d
	WHERE CASE
		WHEN (account, store) IN (SELECT account, home_store FROM i) THEN false
		ELSE NOT EXISTS (
			SELECT FROM trib.account a WHERE a.account = d.account AND a.home_store = d.store OFFSET 0
		)
	END
	UNION
	SELECT home_store, account FROM i WHERE is_home_chosen
	ON CONFLICT (store, account) DO UPDATE
	SET turn = facts_due.turn + 1
	RETURNING 1
)
SELECT
FROM f
UNION ALL
SELECT
FROM (SELECT *, row_number() OVER (PARTITION BY account ORDER BY store, n) AS nth FROM d) x
-- This is evaluated once, and saves the rest if each opening has created an account.
WHERE (SELECT count(*) FROM i) < cardinality(@accounts::uuid[])
	AND CASE
		WHEN nth > 1 OR account NOT IN (SELECT account FROM i)
			THEN trib.note_second_opening(account, store, member IS TRUE, has_pin IS TRUE)
	END

-- name: card_uses(accounts, holders, seqs, paid_with)
-- Notes the entries of those accounts about whose cards HQ has decided something (B81).
SELECT
FROM unnest(@accounts::uuid[]) WITH ORDINALITY AS d(card, n),
	LATERAL (SELECT c FROM trib.card_state c WHERE c.card = d.card OFFSET 0) x
-- This is evaluated once, and saves all lookups while the table is empty.
WHERE EXISTS (SELECT FROM trib.card_state ORDER BY card LIMIT 1 OFFSET 0)
	AND trib.note_cards(x.c, (@holders::int4[])[n], (@seqs::int8[])[n], (@paid_with::uuid[])[n])

-- name: member(accounts)
-- Another store may name the member of an account that was opened without one.
UPDATE trib.account a
SET has_member = true
FROM unnest(@accounts::uuid[]) AS d(account)
WHERE a.account = d.account AND a.has_member IS DISTINCT FROM true

-- name: card(masked_cards, sealed_cards, accounts)
INSERT INTO trib.card (card, account, sealed, masked)
SELECT account, account, sealed, masked
FROM unnest(@masked_cards::text[], @sealed_cards::bytea[], @accounts::uuid[]) AS d(masked, sealed, account)
ON CONFLICT (card) DO NOTHING

-- Holdings
--
-- A row of `d` is the sum of a group's changes to one slice. `min_p` and `max_p` are the lowest and the highest value
-- that the running sum of the principal had, so that a bound holds after each entry (G7). `day_p` is the last day on
-- which principal was spent. The columns that end in `_b` are the same for the bonus.

-- fragment: HOLDING_ARRAYS
@holders::int4[], @accounts::uuid[], @lots::int8[], @units::int2[], @principals::int8[], @bonuses::int8[]

-- fragment: HOLDING_COLUMNS
node, account, lot, unit, principal, bonus

-- fragment: HOLDING_CHANGES
unnest({HOLDING_ARRAYS}, @min_p::int8[], @max_p::int8[], @min_b::int8[], @max_b::int8[], @day_p::date[], @day_b::date[],
	@is_plain::bool[])
	AS d({HOLDING_COLUMNS}, min_p, max_p, min_b, max_b, day_p, day_b, is_plain)

-- fragment: HOLDING_KEY_IS_D
h.node = d.node AND h.account = d.account AND h.lot = d.lot AND h.unit = d.unit

-- fragment: TERMS_COLUMNS
{HOLDING_COLUMNS}, issuer, expires, issued_at, issued_principal, issued_bonus, principal_expires

-- fragment: TERMS_ARE_D
-- `t` is the issuer's row of d's lot, which has the lot's terms and stays even when it holds nothing. A credit lot has
-- no such row: its terms are those of the lot that it belongs to, except for bonus and last day.
t.node = trib.lot_holder(d.lot) AND t.account = d.account AND t.lot = d.lot & {UNCREDIT_MASK} AND t.unit = d.unit

-- fragment: TERMS_PRINCIPAL
(t.issued_principal + CASE WHEN t.lot = d.lot THEN 0 ELSE t.issued_bonus END)

-- fragment: TERMS_BONUS
CASE WHEN t.lot = d.lot THEN t.issued_bonus ELSE 0 END

-- fragment: MOST_PRINCIPAL
-- After a loss, a lot may have more than was issued (B23).
{TERMS_PRINCIPAL} + coalesce(t.excess, 0)

-- fragment: MOST_BONUS
{TERMS_BONUS} + coalesce(t.excess, 0)

-- fragment: IS_IN_TIME(row)
-- Nothing was spent after its last day.
({row}.principal_expires < d.day_p OR {row}.expires < d.day_b) IS NOT TRUE

-- fragment: IS_COVERED
-- The pool may be below zero already (B61), so only a change that takes something is checked.
(d.min_p = 0 OR h.principal + d.min_p >= 0)

-- fragment: KEEPS_ITEM
-- No entry has treated a lot with an item as money (EN1). The first subquery runs once for the statement, so a chain
-- without such lots makes no lookup for each slice.
CASE
	WHEN d.is_plain AND (SELECT min(lot) FROM trib.lot_terms) IS NOT NULL
		THEN NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = d.lot OFFSET 0)
	ELSE true
END

-- fragment: IS_WITHIN_LOT
h.principal + d.max_p <= h.issued_principal + coalesce(h.excess, 0)
AND {IS_COVERED}
AND (d.min_b = 0 OR h.bonus + d.min_b >= 0)
AND h.bonus + d.max_b <= h.issued_bonus + coalesce(h.excess, 0)
AND {IS_IN_TIME(h)}
AND {KEEPS_ITEM}

-- fragment: HAS_ACCOUNT
-- If the group itself opens the account, no lookup is needed.
(d.is_opened OR EXISTS (SELECT FROM trib.account a WHERE a.account = d.account OFFSET 0))

-- name: lot_terms(holders, accounts, lots, items, per_uses, last_days, is_issue, is_disputed, principals, bonuses,
--   skews, skews_before)
-- For slices whose entries name an item: saves the terms of new lots, and checks those of the others (EN1). All
-- stores that know the account are notified, because their tills show how many uses are left. `principal` and
-- `bonus` are what the entries say was issued; the skews are those of G20.
WITH d AS (
	SELECT *
	FROM unnest(@holders::int4[], @accounts::uuid[], @lots::int8[], @items::text[], @per_uses::int8[],
		@last_days::date[], @is_issue::bool[], @is_disputed::bool[], @principals::int8[], @bonuses::int8[],
		@skews::int8[], @skews_before::int8[])
		AS d(holder, account, lot, item, per_use, last_day, is_issue, is_disputed, principal, bonus, skew,
			skew_before)
), i AS (
	INSERT INTO trib.lot_terms (lot, account, item, per_use, last_day, booked_at)
	SELECT lot, account, item, per_use, last_day, now() FROM d WHERE is_issue
	RETURNING *
), missed AS (
	-- A lot's number ends with its entry's incarnation (10 bits) and seq (32 bits).
	INSERT INTO trib.card_due (what, account, pause_no, sold)
	SELECT 'pause', account, no, ARRAY[lot]
	FROM i, trib.pauses_after(account, trib.lot_issuer(lot), ((lot >> 32) & 1023)::int4, lot & 4294967295) no
	WHERE last_day IS NOT NULL
)
SELECT CASE
	WHEN EXISTS (
		SELECT
		FROM trib.holding t
		WHERE t.account = d.account AND t.lot = d.lot AND t.node = trib.lot_holder(d.lot)
			AND (t.issued_principal, t.issued_bonus) <> (d.principal, d.bonus)
		OFFSET 0
	) THEN trib.refuse('the lot was not issued as the entry says')
	WHEN d.skew > 0 AND d.skew > abs(d.skew_before + coalesce((
		SELECT h.bonus - (h.principal + h.bonus)::numeric * d.bonus / (d.principal + d.bonus)
		FROM trib.holding h
		WHERE h.account = d.account AND h.lot = d.lot AND h.node = d.holder AND h.unit = 1
	), 0)) THEN trib.refuse('the entry does not take the package pro rata')
	WHEN NOT d.is_disputed AND EXISTS (
		SELECT
		FROM (SELECT * FROM trib.lot_terms WHERE lot = d.lot UNION ALL SELECT * FROM i WHERE lot = d.lot) t
		WHERE (t.item, t.per_use, t.last_day) IS NOT DISTINCT FROM (d.item, d.per_use, d.last_day)
	) THEN trib.notify_holders(d.account)
	ELSE trib.refuse('the lot is not the package or coupon that the entry says')
END, trib.notify_store(trib.store_of(d.holder), d.account) -- which may have no row of trib.holding yet
FROM d

-- name: holding_excess(accounts, lots, amounts)
-- Raises the bound of lots by what a late entry adds beyond it (B23).
SELECT trib.raise_lot(account, lot, fen)
FROM unnest(@accounts::uuid[], @lots::int8[], @amounts::int8[]) AS d(account, lot, fen)
WHERE fen <> 0

-- name: holding_issue(holders, accounts, lots, units, principals, bonuses, issuers, expires, issued_at,
--   issued_principals, issued_bonuses, principal_expires, hq_bears, issuer_bears, expected, is_opened)
-- Inserts new lots with their terms. Facts become due for the home and the usual store of an account that has got a
-- lot elsewhere. Returns one row, and one more for each such store and account. TB003: an account is unknown.
-- OFFSET 0 keeps the lookup by index.
WITH i AS (
	INSERT INTO trib.holding ({TERMS_COLUMNS}, hq_bears, issuer_bears)
	SELECT {TERMS_COLUMNS}, hq_bears, issuer_bears
	FROM unnest({HOLDING_ARRAYS}, @issuers::int4[], @expires::date[], @issued_at::timestamptz[],
		@issued_principals::int8[], @issued_bonuses::int8[], @principal_expires::date[],
		@hq_bears::int8[], @issuer_bears::int8[], @is_opened::bool[])
		AS d({TERMS_COLUMNS}, hq_bears, issuer_bears, is_opened)
	WHERE {HAS_ACCOUNT}
	RETURNING node, account
), f AS (
	INSERT INTO trib.facts_due AS f (store, account)
	SELECT DISTINCT s.store, i.account
	FROM i, LATERAL (SELECT home_store, usual_store FROM trib.account WHERE account = i.account OFFSET 0) a,
		LATERAL (VALUES (a.home_store), (a.usual_store)) s(store)
	WHERE s.store <> trib.store_of(i.node)
	ON CONFLICT (store, account) DO UPDATE
	SET turn = f.turn + 1
	RETURNING 1
)
SELECT trib.expect('TB003', count(*), @expected::int8)
FROM i
UNION ALL
SELECT NULL
FROM f

-- name: holding_terms(accounts, lots)
-- For lots that get value back: a refund under the account that remains after a merge may need their terms (B83).
SELECT trib.copy_terms(d.account, d.lot)
FROM unnest(@accounts::uuid[], @lots::int8[]) AS d(account, lot)
WHERE EXISTS (SELECT FROM trib.card_state c WHERE c.card = d.account OFFSET 0) -- B81

-- name: holding_change(holders, accounts, lots, units, principals, bonuses, min_p, max_p, min_b, max_b,
--   expected, day_p, day_b, is_plain)
-- Changes slices whose rows must exist. TB002: a row is missing, or a change breaks a bound.
WITH u AS (
	UPDATE trib.holding h
	SET principal = h.principal + d.principal, bonus = h.bonus + d.bonus
	FROM {HOLDING_CHANGES}
	WHERE {HOLDING_KEY_IS_D} AND {IS_WITHIN_LOT}
	RETURNING 1
)
SELECT trib.expect('TB002', count(*), @expected::int8)
FROM u

-- name: holding_arrival(holders, accounts, lots, units, principals, bonuses, min_p, max_p, min_b, max_b,
--   expected, day_p, day_b, is_plain)
-- Changes slices whose rows may be missing. A new row copies its terms from the issuer's row. `next` is the next day
-- after which a part of the slice has expired; it is recorded for value (unit 1) in the pool (node 0).
WITH d AS (
	SELECT *
	FROM {HOLDING_CHANGES}
), u AS (
	UPDATE trib.holding h
	SET principal = h.principal + d.principal, bonus = h.bonus + d.bonus
	FROM d
	WHERE {HOLDING_KEY_IS_D} AND {IS_WITHIN_LOT}
	RETURNING h.node, h.account, h.lot, h.unit,
		least(CASE WHEN h.bonus > 0 THEN h.expires END,
			CASE WHEN h.principal > 0 THEN h.principal_expires END) AS next
), i AS (
	INSERT INTO trib.holding ({TERMS_COLUMNS}, excess)
	SELECT d.node, d.account, d.lot, d.unit, d.principal, d.bonus,
		t.issuer, CASE WHEN t.lot = d.lot THEN t.expires END, t.issued_at, {TERMS_PRINCIPAL}, {TERMS_BONUS},
		CASE WHEN t.lot = d.lot THEN t.principal_expires END, t.excess
	FROM d
	JOIN trib.holding t ON {TERMS_ARE_D}
	WHERE d.min_p >= 0 AND d.max_p <= {MOST_PRINCIPAL}
		AND d.min_b >= 0 AND d.max_b <= {MOST_BONUS}
		AND (t.lot <> d.lot OR {IS_IN_TIME(t)})
		AND {KEEPS_ITEM}
		AND NOT EXISTS (SELECT 1 FROM trib.holding h WHERE {HOLDING_KEY_IS_D})
	RETURNING node, account, lot, unit,
		least(CASE WHEN bonus > 0 THEN expires END,
			CASE WHEN principal > 0 THEN principal_expires END) AS next
), e AS (
	INSERT INTO trib.pool_expiry
	SELECT next, account, lot
	FROM (SELECT * FROM u UNION ALL SELECT * FROM i) x
	WHERE node = 0 AND unit = 1 AND next IS NOT NULL
	ON CONFLICT DO NOTHING
)
SELECT trib.expect('TB002', (SELECT count(*) FROM u) + (SELECT count(*) FROM i), @expected::int8)

-- name: holding_sum(accounts, lots, units, more_p, more_b, expected)
-- Checks G10 for lots that got value back. Within the group, the lot's sum was higher by `more_p` and `more_b`.
SELECT trib.expect('TB002', count(*), @expected::int8)
FROM unnest(@accounts::uuid[], @lots::int8[], @units::int2[], @more_p::int8[], @more_b::int8[])
	AS d(account, lot, unit, more_p, more_b)
JOIN trib.holding t ON {TERMS_ARE_D}
CROSS JOIN LATERAL (
	-- Few accounts are merged, and a call of trib.kin() costs more than these two lookups.
	SELECT CASE
		WHEN (SELECT merged_into FROM trib.account WHERE account = d.account) IS NULL
			AND NOT EXISTS (SELECT FROM trib.account WHERE merged_into = d.account OFFSET 0)
		THEN ARRAY[d.account]
		ELSE trib.kin(d.account)
	END
	OFFSET 0
) k(kin)
CROSS JOIN LATERAL (
	SELECT sum(x.principal) AS p, sum(x.bonus) AS b
	FROM (
		SELECT h.principal, h.bonus
		FROM trib.holding h
		WHERE h.account = ANY (kin) AND h.lot = d.lot AND h.unit = d.unit
		UNION ALL
		SELECT w.principal, w.bonus
		FROM trib.transit w
		WHERE w.account = ANY (kin) AND w.lot = d.lot AND w.unit = d.unit
	) x
) s
WHERE s.p + d.more_p <= {MOST_PRINCIPAL} AND s.b + d.more_b <= {MOST_BONUS}

-- name: holding_expire(holders, accounts, lots, expires, principal_expires, expected)
-- Checks G15: no value (unit 1) expired before its last day. By now each slice has its row, with its issuer's terms.
SELECT trib.expect('TB002', count(*), @expected::int8)
FROM unnest(@holders::int4[], @accounts::uuid[], @lots::int8[], @expires::date[], @principal_expires::date[])
	AS d(node, account, lot, expires, principal_expires)
JOIN trib.holding h USING (node, account, lot)
WHERE h.unit = 1
	AND (d.expires IS NULL OR h.expires <= d.expires)
	AND (d.principal_expires IS NULL OR h.principal_expires <= d.principal_expires)

-- name: holding_bearers(accounts, lots, bonuses, hq_bears, issuer_bears)
-- Fails if a sale lets others bear a bonus, and not as the lot's terms say.
SELECT trib.refuse_bearers(d.lot)
FROM unnest(@accounts::uuid[], @lots::int8[], @bonuses::int8[], @hq_bears::int8[], @issuer_bears::int8[])
	AS d(account, lot, bonus, hq, issuer)
WHERE NOT EXISTS (
	SELECT
	FROM trib.holding t
	WHERE t.account = d.account AND t.lot = d.lot AND t.issued_bonus = d.bonus
		AND coalesce(t.hq_bears, 0) = d.hq AND coalesce(t.issuer_bears, 0) = d.issuer
	OFFSET 0
)

-- name: holding_points(holders, accounts, lots, units, principals, bonuses, min_p, max_earned, expected, is_opened)
-- Changes points lots. A lot without a row is inserted, but only if its running sum never was below 0. `earned` is
-- null if no points were given.
WITH d AS (
	SELECT *
	FROM unnest({HOLDING_ARRAYS}, @min_p::int8[], @max_earned::int8[], @is_opened::bool[])
		WITH ORDINALITY AS d({HOLDING_COLUMNS}, min_p, earned, is_opened, no)
), u AS (
	UPDATE trib.holding h
	SET principal = h.principal + d.principal
	FROM d
	WHERE {HOLDING_KEY_IS_D} AND {IS_COVERED} AND (d.earned IS NULL OR h.principal + d.earned <= {HELD_MAX})
	RETURNING d.no
), i AS (
	INSERT INTO trib.holding
	SELECT d.node, d.account, d.lot, d.unit, d.principal, 0, 0, NULL, NULL, 0, 0
	FROM d
	WHERE d.min_p >= 0 AND (d.earned IS NULL OR d.earned <= {HELD_MAX})
		AND CASE WHEN d.no NOT IN (SELECT no FROM u) THEN {HAS_ACCOUNT} END
	RETURNING 1
)
SELECT trib.expect('TB003', (SELECT count(*) FROM u) + (SELECT count(*) FROM i), @expected::int8)

-- name: owed(accounts, holders, owed, min_owed, expected)
-- Changes the points debt of each account, and its part at each holder. No part may fall below 0.
WITH d AS (
	SELECT *
	FROM unnest(@accounts::uuid[], @holders::int4[], @owed::int8[], @min_owed::int8[])
		AS d(account, node, owed, min_owed)
), u AS (
	UPDATE trib.account a
	SET points_owed = a.points_owed + s.owed
	FROM (SELECT account, sum(owed) AS owed FROM d GROUP BY account) s
	WHERE a.account = s.account
), i AS (
	INSERT INTO trib.points_debt
	SELECT account, node, coalesce(x.owed, 0) + d.owed
	FROM d
	JOIN trib.account USING (account)
	LEFT JOIN trib.points_debt x USING (account, node)
	WHERE coalesce(x.owed, 0) + d.min_owed >= 0
	ON CONFLICT (account, node) DO UPDATE SET owed = excluded.owed
	RETURNING 1
)
SELECT trib.expect('TB003', count(*), @expected::int8)
FROM i

-- Receipts

-- fragment: RECEIPT_KEY_IS_D
r.store = d.store AND r.incarnation = d.incarnation AND r.seq = d.seq

-- name: receipt(stores, incarnations, seqs, kinds, accounts, refunded, min_refunded, max_refunded, by, handed,
--   returned, points, min_points, max_points, expected)
-- The holder `by` refunds the receipt, or hands it over to HQ (holder 0) after `handed` was refunded in all. No more
-- money comes back than the receipt's amount, and no more points than paid for the sale. TB004 otherwise.
WITH d AS (
	SELECT d.*, j.amount,
		CASE WHEN d.handed IS NOT NULL THEN j.order_no END AS order_no,
		trib.holder_of(d.store, d.incarnation) AS sold_by,
		CASE WHEN d.max_p > 0 THEN (trib.read_prices(j.prices) -> 'points' ->> 0)::int8 END AS points_used
	FROM unnest(@stores::int4[], @incarnations::int4[], @seqs::int8[], @kinds::int2[], @accounts::uuid[],
		@refunded::int8[], @min_refunded::int8[], @max_refunded::int8[], @by::int4[], @handed::int8[],
		@returned::bytea[], @points::int8[], @min_points::int8[], @max_points::int8[])
		AS d(store, incarnation, seq, kind, account, refunded, min_r, max_r, by, handed,
			returned, points, min_p, max_p)
	JOIN LATERAL trib.entry_at(d.store, d.incarnation, d.seq) j
		-- What a refund put onto the card is refunded like a top-up.
		ON (j.kind = d.kind OR j.kind = trib.kind_no('refund') AND d.kind = trib.kind_no('top_up'))
			AND trib.are_kin(j.account, d.account)
), u AS (
	UPDATE trib.receipt r
	SET refunded = r.refunded + d.refunded,
		points_returned = r.points_returned + d.points,
		returned = d.returned,
		holder = CASE WHEN d.handed IS NULL THEN r.holder ELSE 0 END,
		order_no = CASE WHEN d.handed IS NULL THEN r.order_no ELSE d.order_no END
	FROM d
	WHERE {RECEIPT_KEY_IS_D} AND coalesce(r.holder, d.sold_by) = d.by
		AND r.refunded + d.min_r >= 0 AND r.refunded + d.max_r <= r.amount
		AND r.points_returned + d.min_p >= 0 AND (d.max_p = 0 OR r.points_returned + d.max_p <= d.points_used)
		AND (d.handed IS NULL OR d.handed = r.refunded + d.refunded)
	RETURNING 1
), i AS (
	INSERT INTO trib.receipt
	SELECT d.store, d.incarnation, d.seq, d.amount, d.refunded,
		CASE WHEN d.handed IS NOT NULL THEN 0 END,
		CASE WHEN d.handed IS NOT NULL THEN d.order_no END,
		d.returned, d.points
	FROM d
	WHERE d.by = d.sold_by
		AND d.min_r >= 0 AND d.max_r <= d.amount
		AND d.min_p >= 0 AND (d.max_p = 0 OR d.max_p <= d.points_used)
		AND (d.handed IS NULL OR d.handed = d.refunded)
		AND NOT EXISTS (SELECT 1 FROM trib.receipt r WHERE {RECEIPT_KEY_IS_D})
	RETURNING 1
)
SELECT trib.expect('TB004', (SELECT count(*) FROM u) + (SELECT count(*) FROM i), @expected::int8)

-- name: put_back(stores, incarnations, seqs, lots, amounts, principals, holder)
-- B42: the refunds of a sale put at most into a lot what the sale took from it. `max_fen` and `max_p` are the highest
-- running sums, so the bound holds after each refund (G7). The lot 0 stands for the sale's services (B43), and its
-- `principal` for discounts and points. A lot below 0 is a store, negated, and has what that store has paid back of
-- HQ's part of the discounts. These sums may not fall below 0: a refund that counted on no receipt is not in them, and
-- HQ's own entry has already made up for it.
WITH d AS (
	SELECT store::int4, incarnation_no::int4, seq, lot, sum(fen) AS fen, sum(p) AS p,
		min(way_fen) AS min_fen, min(way_p) AS min_p, max(way_fen) AS max_fen, max(way_p) AS max_p
	FROM (
		SELECT *, sum(fen) OVER w AS way_fen, sum(p) OVER w AS way_p
		FROM unnest(@stores::int8[], @incarnations::int8[], @seqs::int8[], @lots::int8[], @amounts::int8[],
			@principals::int8[]) WITH ORDINALITY AS x(store, incarnation_no, seq, lot, fen, p, n)
		WINDOW w AS (PARTITION BY store, incarnation_no, seq, lot ORDER BY n)
	) y
	GROUP BY 1, 2, 3, 4
), i AS (
	INSERT INTO trib.put_back AS b
	SELECT store, incarnation_no, seq, lot, @holder::int8, fen, p
	FROM d
	ON CONFLICT (store, incarnation, seq, lot, holder)
	DO UPDATE SET fen = b.fen + excluded.fen, principal = b.principal + excluded.principal
)
SELECT trib.refuse(CASE sign(d.lot)
	WHEN -1 THEN 'the discounts that HQ bears do not fit its sale'
	WHEN 0 THEN 'it refunds goods at the cost of the store that sold them'
	ELSE 'it puts more into a lot than its sale took from it'
END)
FROM (
	-- The sales are grouped by their row of trib.journal, so that each row's bytes are read once.
	SELECT store, incarnation_no, (SELECT first_seq FROM trib.entry_at(store, incarnation_no, seq)),
		array_agg(seq) AS seqs, array_agg(lot) AS lots, array_agg(max_fen) AS fens, array_agg(max_p) AS ps,
		array_agg(min_fen) AS min_fens, array_agg(min_p) AS min_ps
	FROM d
	GROUP BY 1, 2, 3
) r,
	trib.bytes_of_row(r.store, r.incarnation_no, r.first_seq) j(bytes),
	unnest(r.seqs, r.lots, r.fens, r.ps, r.min_fens, r.min_ps) AS d(seq, lot, max_fen, max_p, min_fen, min_p)
	LEFT JOIN LATERAL (
		SELECT fen, principal
		FROM trib.put_back b
		WHERE (b.store, b.incarnation, b.seq, b.lot, b.holder)
			= (r.store, r.incarnation_no, d.seq, d.lot, @holder::int8)
		OFFSET 0
	) b ON true,
	coalesce(j.bytes[d.seq - r.first_seq + 1],
		(SELECT bytes FROM trib.entry_at(r.store, r.incarnation_no, d.seq))) sale,
	LATERAL (
		SELECT * FROM trib.taken_by(sale, d.lot) WHERE d.lot > 0
		UNION ALL
		SELECT trib.borne_by_hq(sale), 0 WHERE d.lot < 0
		UNION ALL
		SELECT * FROM trib.services_of(sale) WHERE d.lot = 0
	) t
WHERE coalesce(b.fen, 0) + d.max_fen > t.fen OR coalesce(b.principal, 0) + d.max_p > t.principal
	OR d.lot <= 0 AND @holder::int8 = 0
		AND (coalesce(b.fen, 0) + d.min_fen < 0 OR coalesce(b.principal, 0) + d.min_p < 0)

-- name: received_by(stores, incarnations, seqs, receivers)
-- Fails if a store pays back a receipt of its own from another store's merchant account, unless that receipt is store
-- credit for a sale of the other store. Kind and field 37 are a refund, whose field 3 is the store that sold.
SELECT trib.refuse('its tender names a store that did not receive the payment')
FROM unnest(@stores::int8[], @incarnations::int8[], @seqs::int8[], @receivers::int8[])
	AS d(store, incarnation, seq, receiver)
WHERE NOT EXISTS (
	SELECT
	FROM trib.entry_at(d.store::int4, d.incarnation::int4, d.seq) j
	WHERE CASE j.kind WHEN trib.kind_no('refund') THEN trib.int_of(trib.field_of(j.bytes, 37), 3) END = d.receiver
)

-- name: undone(stores, incarnations, seqs, accounts, kinds, reversal_fields, reversals, expected)
-- B20: a reversal carries the body of a booked entry, and undoes that entry only once. Field 51 of an entry is its
-- reversal.
WITH i AS (
	INSERT INTO trib.undone
	SELECT d.store, d.incarnation, d.seq
	FROM unnest(@stores::int4[], @incarnations::int4[], @seqs::int8[], @accounts::uuid[], @kinds::int4[],
		@reversal_fields::int4[], @reversals::bytea[]) AS d(store, incarnation, seq, account, kind, what, bytes)
	JOIN LATERAL trib.entry_at(d.store, d.incarnation, d.seq) j ON trib.are_kin(j.account, d.account)
		AND trib.field_of(j.bytes, d.kind) = trib.field_of(trib.field_of(d.bytes, 51), d.what)
	WHERE trib.is_booked(d.store, d.incarnation, d.seq)
	ON CONFLICT DO NOTHING
	RETURNING 1
)
SELECT trib.expect('TB004', count(*), @expected::int8)
FROM i

-- Tiers, sums and verdicts

-- name: tier(accounts, tiers, givers)
-- See struct tier_row. `giver` is the store whose top-up gives the tier, or 0 if the entry only uses the tier. Fails if
-- an account uses a tier that it never had. The check does not see the rows that this statement adds, so it looks only
-- at tiers that the group uses before it gives them.
WITH d AS (
	SELECT *
	FROM unnest(@accounts::uuid[], @tiers::text[], @givers::int4[]) WITH ORDINALITY AS d(account, tier, giver, n)
), h AS (
	INSERT INTO trib.tier_had
	SELECT account, tier
	FROM d
	WHERE giver > 0
	ON CONFLICT DO NOTHING
), t AS (
	INSERT INTO trib.tier_top_up
	SELECT DISTINCT account, giver
	FROM d
	WHERE giver > 0
)
SELECT trib.refuse_tier(x.tier)
FROM (
	SELECT account, tier
	FROM d
	GROUP BY account, tier
	HAVING min(n) = min(n) FILTER (WHERE giver = 0)
) x
WHERE NOT EXISTS (SELECT FROM trib.tier_had o WHERE o.account = x.account AND o.tier = x.tier OFFSET 0)

-- name: membership(accounts, plans, tiers, numbers)
-- Records sales of memberships. @numbers has 12 for each: the table's columns from `store` to `ordinal`, without the
-- posting day. The rows of trib.tier_top_up make the tier review send new facts to all stores that know the account.
WITH m AS (
	INSERT INTO trib.membership (
		account, plan, tier, store, incarnation, seq, business_day, posting_day, first_day, last_day,
		gives_tier, paid, rate_num, rate_den, not_before, ordinal
	)
	SELECT d.account, d.plan, d.tier, n[1], n[2], n[3], day, trib.posting_day(n[1]::int4, n[2]::int4, n[3], day),
		date '1970-01-01' + n[5]::int4, date '1970-01-01' + n[6]::int4, n[7] = 1, n[8], n[9], n[10],
		date '1970-01-01' + nullif(n[11], 0)::int4, n[12]
	FROM unnest(@accounts::uuid[], @plans::text[], @tiers::text[]) WITH ORDINALITY AS d(account, plan, tier, i),
		LATERAL (SELECT (@numbers::int8[])[12 * i - 11 : 12 * i]) x(n),
		LATERAL (SELECT date '1970-01-01' + n[4]::int4) y(day)
	RETURNING account, store, incarnation, seq
), reviews AS (
	INSERT INTO trib.tier_top_up (account, store)
	SELECT DISTINCT trib.root(account), store
	FROM m
)
INSERT INTO trib.card_due (what, account, pause_no, sold)
SELECT 'pause', account, no, ARRAY[store, incarnation, seq, 0]
FROM m, trib.pauses_after(account, store, incarnation, seq) no
ORDER BY no, seq DESC -- free days follow the last period

-- name: membership_refund(numbers)
-- Records those refunds and reversals whose sale is a membership. @numbers has 12 for each: the table's columns,
-- without the posting day.
WITH d AS MATERIALIZED (
	SELECT n, m.account, date '1970-01-01' + n[4]::int4 AS day
	FROM generate_series(1, cardinality(@numbers::int8[]), 12) i,
		LATERAL (SELECT (@numbers::int8[])[i : i + 11]) x(n),
		LATERAL (
			SELECT account FROM trib.membership
			WHERE (store, incarnation, seq) = (n[5], n[6], n[7]) OFFSET 0
		) m
), r AS (
	INSERT INTO trib.membership_refund (
		store, incarnation, seq, business_day, posting_day, of_store, of_incarnation, of_seq, amount,
		refund_incarnation, refund_seq, days_used, saved
	)
	SELECT n[1], n[2], n[3], day, trib.posting_day(n[1]::int4, n[2]::int4, n[3], day), n[5], n[6], n[7], n[8],
		n[9], n[10], nullif(n[11], -1), nullif(n[12], -1)
	FROM d
)
INSERT INTO trib.tier_top_up (account, store)
SELECT DISTINCT trib.root(account), n[1]
FROM d

-- name: typed(holders, seqs, accounts, types)
-- Fails if a top-up names a type that its account never had (G19). Offline stores may each have opened the account
-- with a type of their own, so the types of all openings count.
SELECT trib.refuse('wrong_account_type')
FROM unnest(@holders::int4[], @seqs::int8[], @accounts::uuid[], @types::text[]) AS d(holder, seq, account, type)
WHERE CASE
	WHEN EXISTS (SELECT FROM trib.account a WHERE a.account = d.account AND a.account_type = d.type OFFSET 0)
	THEN false
	ELSE NOT EXISTS (
		SELECT
		FROM trib.account_entry j
		WHERE j.of = d.account
			AND (trib.holder_of(j.store, j.incarnation) <> d.holder OR j.seq < d.seq)
			-- Field 32 is the AccountOpened, whose field 1 is the type.
			AND CASE j.kind WHEN trib.kind_no('account_opened') THEN
				trib.field_of(trib.field_of(j.bytes, 32), 1)
			END = convert_to(d.type, 'UTF8')
		OFFSET 0
	)
END

-- name: posting(stores, business_days, ledger_accounts, parties1, parties2, units, debits, credits,
--   total_stores, total_days, kinds, tenders, total_units, counts, amounts)
-- Adds to the postings, and to the days' totals.
WITH postings AS (
	INSERT INTO trib.posting AS p
	SELECT *
	FROM unnest(@stores::int4[], @business_days::date[], @ledger_accounts::int2[], @parties1::int4[],
		@parties2::int4[], @units::int2[], @debits::int8[], @credits::int8[])
	ON CONFLICT (store, business_day, ledger_account, party1, party2, unit)
	DO UPDATE SET debit = p.debit + excluded.debit, credit = p.credit + excluded.credit
)
INSERT INTO trib.day_total AS t
SELECT *
FROM unnest(@total_stores::int4[], @total_days::date[], @kinds::int2[], @tenders::int2[], @total_units::int2[],
	@counts::int8[], @amounts::int8[])
ON CONFLICT (store, business_day, kind, tender, unit)
DO UPDATE SET count = t.count + excluded.count, amount = t.amount + excluded.amount

-- name: quarantine(stores, incarnations, seqs, accounts, walk_ins, reasons, details)
-- Puts entries into quarantine, and opens an exception for each.
WITH q AS (
	INSERT INTO trib.quarantine (store, incarnation, seq, account, walk_in, reason, detail)
	SELECT *
	FROM unnest(@stores::int4[], @incarnations::int4[], @seqs::int8[], @accounts::uuid[], @walk_ins::uuid[],
		@reasons::text[], @details::text[])
	RETURNING *, trib.make_room(quarantine),
		CASE WHEN reason <> 'malformed' THEN (
			SELECT trib.note_printed_txn(e)
			FROM trib.entry_at(quarantine.store, quarantine.incarnation, quarantine.seq) e
		) END
)
INSERT INTO trib.exception (kind, store, account, walk_in, evidence)
SELECT 'quarantined', store, account, walk_in,
	jsonb_build_object('incarnation', incarnation, 'seq', seq, 'reason', reason, 'detail', detail)
FROM q

-- name: late(store, incarnation, seq, holder, ordered, value, points, refunded, collected)
-- Records that a late entry is booked. These parameters are single numbers.
SELECT trib.note_late(@store::int8::int4, @incarnation::int8::int4, @seq::int8, @holder::int8::int4,
	@ordered::int8::int2, @value::int8, @points::int8, @refunded::int8, @collected::int8)

-- name: lacked(lots, principals, bonuses, account, holder, is_lost)
-- Records what the holder lacked for a late entry. Points debt has the lot 0.
SELECT trib.note_lacked((@account::uuid[])[1], lot, @holder::int8::int4, p, b, @is_lost::int8)
FROM unnest(@lots::int8[], @principals::int8[], @bonuses::int8[]) AS d(lot, p, b)
WHERE p + b <> 0

-- name: rules_note(numbers)
-- Notes entries that name a lost or replaced rule set. The array has five numbers for each: store, incarnation, seq,
-- version, and 1 if the entry could not be priced.
SELECT trib.note_rules(n[i]::int4, n[i + 1]::int4, n[i + 2], n[i + 3], n[i + 4] = 1)
FROM (SELECT @numbers::int8[] AS n) d, generate_series(1, cardinality(n), 5) i

-- name: day_seal(stores, incarnations, seqs, business_days, sealed_at, operators, pos_stored_values, pos_counts,
--   is_mismatch)
INSERT INTO trib.day_seal
SELECT *
FROM unnest(@stores::int4[], @incarnations::int4[], @seqs::int8[], @business_days::date[], @sealed_at::timestamptz[],
	@operators::text[], @pos_stored_values::int8[], @pos_counts::int8[], @is_mismatch::bool[])
