-- The statement that reads accounts for wants and for facts, in four variants at the end of this file.
--
-- Its plan is tuned: run `tests/bench/run foreign` before and after a change. `OFFSET 0` keeps the planner from merging
-- a subquery into the query around it, so that it is computed once for each account, with lookups by index.
-- PostgreSQL plans and starts every subquery, even one that never runs. So what few accounts need is in functions.
--
-- `v` is what the caller asks, `a` the account, `reader` the active incarnation of the store that asks, and `w` what
-- that store wants. `kin.accounts` are `a` and the accounts merged with it. `r` is a slice. Unit 1 is value and unit 2
-- is points; node 0 is the pool.

-- include: hq/io/db/fragments.sql

-- fragment: ACCOUNT_MAX_SLICES
1024

-- fragment: IS_LIVE
-- Whether the principal of `r` can still be spent on `w.today`, as slice_live() says. The number of a points lot is the
-- negative of its last month.
CASE r.unit
	WHEN 2 THEN -r.lot >= w.month
	WHEN 1 THEN coalesce(r.principal_expires >= w.today, true)
	ELSE coalesce(r.expires >= w.today, true)
END

-- fragment: IS_BONUS_LIVE
coalesce(r.expires >= w.today, true)

-- fragment: HAS_SOME(slice)
-- Principal or bonus is above zero, and neither is below zero (B61).
({slice}.principal | {slice}.bonus) > 0

-- fragment: IS_OF_LOT
-- `r` is of the wanted lot, or of its credit lot (H4). The mask clears bit 62, which marks a credit lot.
w.lot IN (r.lot, r.lot & -4611686018427387905)

-- fragment: HAS_ITEM
-- `r` is of a lot with an item. It is no part of the balance, and moves only if its lot is named (EN1, H6).
(w.has_items AND EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = r.lot OFFSET 0))

-- fragment: DAY(last_day)
-- As struct slice has it; the number is LOT_NEVER.
coalesce({last_day} - date '1970-01-01', 2147483647)

-- fragment: SUMS
-- For each holder and unit, a row with the sums of what is live, of what is wanted (`moved`), and of the part of that
-- which the reader issued (`own`). Slices in transit count for the store that gets them; their lots' terms are in the
-- pool's row. Unless a lot is wanted, a store's `entries` lists the wanted slices for read_slice() in account_view.c.
-- As rows of their own, they would need another subquery. The column `issuer` has the number of slices.
SELECT r.node, NULL::int8 AS lot, r.unit,
	least(sum(s.p), {HELD_MAX})::int8 AS principal,
	least(sum(s.b), {HELD_MAX})::int8 AS bonus,
	NULL::date AS expires, count(*)::int4 AS issuer, NULL::timestamptz AS issued_at,
	NULL::int8 AS issued_principal, NULL::int8 AS issued_bonus,
	least(sum(m.wanted), {HELD_MAX})::int8 AS moved,
	string_agg(concat_ws(' ', r.lot, s.p, s.b, {DAY(r.expires)}, {DAY(r.principal_expires)},
		coalesce((extract(epoch FROM r.issued_at) * 1000)::int8, 0), r.issued_principal, r.issued_bonus), ' ')
		FILTER (WHERE m.wanted > 0 AND w.lot = 0 AND r.node <> 0) AS entries,
	NULL::date AS principal_expires,
	least(sum(CASE trib.lot_issuer(r.lot) WHEN v.reader THEN m.wanted ELSE 0 END), {HELD_MAX})::int8 AS own
FROM (
	SELECT h.node, h.unit, h.lot, h.principal, h.bonus, h.expires, h.principal_expires,
		h.issued_at, h.issued_principal, h.issued_bonus
	FROM trib.holding h
	WHERE h.account = a.account AND NOT h.is_empty AND {HAS_SOME(h)}
	UNION ALL
	SELECT trib.holder_of(t.store, t.incarnation), t.unit, t.lot, t.principal, t.bonus,
		p.expires, p.principal_expires, p.issued_at, p.issued_principal, p.issued_bonus
	FROM trib.transit t
	JOIN trib.holding p ON p.node = 0 AND p.account = t.account AND p.lot = t.lot AND p.unit = t.unit
	WHERE t.account = a.account
) r
CROSS JOIN LATERAL (
	SELECT CASE WHEN {IS_LIVE} AND NOT {HAS_ITEM} THEN r.principal ELSE 0 END AS p,
		CASE WHEN {IS_BONUS_LIVE} AND NOT {HAS_ITEM} THEN r.bonus ELSE 0 END AS b
) s
CROSS JOIN LATERAL (
	SELECT CASE
		WHEN r.unit <> w.unit THEN 0
		WHEN w.lot = 0 THEN s.p + s.b
		WHEN {IS_OF_LOT} THEN r.principal + r.bonus
		ELSE 0
	END AS wanted
) m
WHERE size.is_read
GROUP BY r.node, r.unit

-- fragment: FITTING(part, issued_part)
-- After a loss, the pool may have more of a lot than was issued (B23). No store may hold that much, so the reader gets
-- only what fits beside what it has.
CASE
	WHEN r.excess IS NULL THEN r.{part}
	ELSE least(r.{part}, greatest(0, r.{issued_part} - coalesce(
		(trib.slice_at(trib.holder_of(reader.store, reader.incarnation), r.account, r.lot, r.unit)).{part}, 0
	)))
END

-- fragment: POOL
-- For a want: the pool's slices that can serve it. The largest ones are enough, however many tiny ones there are,
-- because a grant has at most HOLDINGS_MAX_MOVES.
SELECT 0, r.lot, r.unit, {FITTING(principal, issued_principal)}, {FITTING(bonus, issued_bonus)},
	r.expires, r.issuer, r.issued_at, r.issued_principal, r.issued_bonus, r.moved, NULL, r.principal_expires, NULL
FROM trib.holding r
WHERE size.is_read AND r.node = 0 AND r.account = a.account AND r.unit = w.unit AND NOT r.is_empty AND {HAS_SOME(r)}
	AND CASE
		WHEN w.lot <> 0 THEN {IS_OF_LOT}
		ELSE ({IS_LIVE} OR r.bonus > 0 AND {IS_BONUS_LIVE}) AND NOT {HAS_ITEM}
	END
ORDER BY r.principal + r.bonus DESC, r.lot
LIMIT {ACCOUNT_MAX_SLICES}

-- fragment: ITEMS_LISTED
64

-- fragment: ITEMS
-- Rows of node -2 list the slices of lots with an item, each with its holder in `moved`. Of each unit, they have the
-- lots that end first. Slices of merged accounts count too; those at the reader are on their way to the pool.
SELECT -2, r.lot, r.unit, r.principal, r.bonus, r.expires, r.issuer, r.issued_at, r.issued_principal, r.issued_bonus,
	CASE WHEN r.account <> a.account AND r.holder = trib.holder_of(reader.store, reader.incarnation) THEN 0
		ELSE r.holder END,
	NULL, NULL, NULL
FROM trib.first_item_slices(
	CASE WHEN a.merged_into IS NULL THEN kin.accounts ELSE ARRAY[a.account] END, w.today, {ITEMS_LISTED}
) r
WHERE w.has_items

-- fragment: UNION_LOT_ENTRIES
-- If the reader asks for lots, a row of node -1 lists the entries that lot_records.h needs. The list is null if they
-- are too many: then the store keeps to what it knows.
UNION ALL
SELECT -1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, (
	SELECT CASE
		WHEN count(*) <= 1000 AND sum(length(e.bytes)) < 4000000 THEN string_agg(encode(e.bytes, 'hex'), ',')
	END
	FROM (
		SELECT j.bytes
		FROM unnest(kin.accounts) k(account), LATERAL (
			SELECT store, incarnation, seq, bytes
			FROM trib.account_entry
			WHERE of = k.account
				AND kind = ANY (trib.kind_nos('refund', 'refund_top_up', 'expired', 'reversal',
					'revived', 'booked_late', 'adjusted', 'issued', 'booked_out'))
			UNION ALL
			SELECT * FROM trib.givers_refunds(k.account) WHERE w.has_items
			OFFSET 0
		) j
		WHERE (j.store, j.incarnation) IS DISTINCT FROM (reader.store, reader.incarnation)
			AND NOT EXISTS (
				SELECT 1
				FROM trib.quarantine q
				WHERE q.store = j.store AND q.incarnation = j.incarnation AND q.seq = j.seq
			)
		LIMIT 1001
	) e
), NULL, NULL
WHERE w.needs_lots
UNION ALL
-- Another one, with a unit, has what receivers' refunds add to the records. A giver is in trib.card_state (B81).
SELECT -1, NULL, 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, trib.receivers_records(kin.accounts), NULL, NULL
WHERE w.needs_lots AND card.card IS NOT NULL

-- fragment: OR_HAS_MANY_ENTRIES
OR v.needs_lots AND (
	SELECT count(*)
	FROM (
		SELECT
		FROM unnest(kin.accounts) k(account),
			LATERAL (SELECT FROM trib.account_entry WHERE of = k.account OFFSET 0) j
		LIMIT 4097
	) c
) > 4096

-- fragment: ELSE_HAS_SALE
-- Only the journal shows that there was no sale. One to the same phone number counts too.
ELSE EXISTS (
	SELECT
	FROM unnest(kin.accounts) k(account), LATERAL (
		SELECT FROM trib.archived_account WHERE account = k.account AND has_sale
		UNION ALL
		SELECT FROM trib.account_entry WHERE of = k.account AND kind = trib.kind_no('sale')
		OFFSET 0
	) j
) OR trib.has_phone_bought(a.account)

-- fragment: KIN_HAS(flag)
-- The account, or one that was merged with it, has this flag.
(a.{flag} OR cardinality(kin.accounts) > 1 AND (trib.flags_of_any(kin.accounts)).{flag})

-- fragment: VIEW(else_has_sale, or_has_many_entries, union_lot_entries)
-- The arguments are the parts that read the journal. A variant without them does not wait for a lock on the journal.
SELECT w.n, a.account_type, trib.earned_tier(a.tier, st.paid_tiers, st.earned_tier),
	array_to_string(st.paid_tiers, chr(10)),
	-- Null if a top-up at the reader gave a tier, and no tier review has seen that yet.
	CASE
		WHEN NOT EXISTS (
			SELECT FROM trib.tier_top_up t WHERE t.account = a.account AND t.store = v.reader OFFSET 0
		) THEN coalesce(st.tier_no, 0)
	END,
	CASE WHEN st.has_bought OR {KIN_HAS(is_taken_over)} THEN true {else_has_sale} END, -- null: not known
	a.status, home.code, a.has_pin, a.pin_sealed,
	pin.failures, -- null: there never was one
	trib.pin_lock_ms(pin.failures, pin.failed_at),
	home.store = v.reader,
	{KIN_HAS(has_member)}, -- null: not reported
	home.store,
	(SELECT code FROM trib.store WHERE store = a.usual_store),
	coalesce(a.usual_store, home.store) = v.reader,
	(
		SELECT nullif(o.passed, 0)
		FROM trib.points_debt o
		WHERE o.account = a.account AND o.node = trib.holder_of(reader.store, reader.incarnation)
	),
	a.account, -- not the one that was asked for, if that is the hash of a linked card
	-- Null if nothing was decided about the account's cards, and no block is due.
	CASE
		WHEN card.card IS NOT NULL
			OR EXISTS (SELECT FROM trib.card_due WHERE account = a.account AND what = 'block' OFFSET 0)
			THEN trib.card_lines(a.account)
		WHEN a.is_taken_over THEN ''
	END,
	a.merged_into, a.pin_no, a.pin_sealed = '', (SELECT code FROM trib.store WHERE store = a.old_system),
	a.is_sent_back, (extract(epoch FROM a.unproven_at) * 1000)::int8,
	-- The slices include the reader's journal and its down log up to these positions.
	reader.booked_seq, reader.down_seq,
	-- The columns above describe the account, and most of those below a slice. If `lot` is null, the row is a sum.
	x.node, x.lot, x.unit, x.principal, x.bonus, x.expires - date '1970-01-01', x.issuer,
	(extract(epoch FROM x.issued_at) * 1000)::int8, x.issued_principal, x.issued_bonus, x.moved, x.entries,
	x.principal_expires - date '1970-01-01', NOT size.is_read, terms.hq_bears, terms.issuer_bears,
	x.own, away.fetched, away.fetched_own, away.fetched_points,
	-- Whether a merged account still has something of what is wanted, which a sweep will bring.
	CASE WHEN a.merged_into IS NULL AND cardinality(kin.accounts) > 1 THEN EXISTS (
		SELECT
		FROM unnest(kin.accounts[2:]) k(account), LATERAL (
			SELECT unit, lot, principal, bonus FROM trib.holding WHERE account = k.account AND NOT is_empty
			UNION ALL
			SELECT unit, lot, principal, bonus FROM trib.transit WHERE account = k.account
			OFFSET 0
		) r
		WHERE r.unit = w.unit AND {HAS_SOME(r)}
			AND CASE WHEN w.lot = 0 THEN NOT {HAS_ITEM} ELSE {IS_OF_LOT} END
	) END,
	CASE WHEN w.has_items AND w.lot <> 0 THEN trib.lot_receiver(w.lot) IS NOT NULL END,
	paid.memberships, item.item, item.per_use, item.last_day - date '1970-01-01',
	CASE WHEN x.node = -2 AND x.unit = 1 AND card.card IS NOT NULL THEN trib.lot_receiver(x.lot) IS NOT NULL END
FROM unnest(@accounts::uuid[], @readers::int[], @needs_lots::bool[], @units::int[], @lots::int8[], @days::int[])
	WITH ORDINALITY AS v(account, reader, needs_lots, unit, lot, today, n)
LEFT JOIN trib.card_state card ON card.card = v.account
JOIN trib.account a ON a.account = CASE
	WHEN card.account <> v.account
	THEN coalesce((SELECT o.account FROM trib.account o WHERE o.account = v.account), trib.root(card.account))
	ELSE v.account
END
JOIN trib.store home ON home.store = a.home_store
LEFT JOIN trib.pin_count pin ON pin.account = a.account
LEFT JOIN trib.tier_status st ON st.account = a.account
LEFT JOIN trib.incarnation reader ON reader.store = v.reader AND reader.state = 'active'
CROSS JOIN LATERAL (
	-- An account without a row of trib.card_state has never been merged (B81).
	SELECT CASE WHEN card.card IS NULL THEN ARRAY[a.account] ELSE trib.kin(a.account) END AS accounts
	OFFSET 0
) kin
CROSS JOIN LATERAL (
	SELECT {MEMBERSHIPS(a, st, card)} AS memberships
	OFFSET 0
) paid
CROSS JOIN LATERAL trib.away_left(v.reader, CASE WHEN v.unit IN (1, 2) THEN v.unit END) away
CROSS JOIN LATERAL (
	-- An account with more slices than these is crowded, and only a patient caller gets them.
	SELECT @is_patient::bool OR NOT (
		EXISTS (SELECT FROM trib.holding c WHERE c.account = a.account AND NOT c.is_empty OFFSET 512)
		{or_has_many_entries}
	) AS is_read
	OFFSET 0
) size
CROSS JOIN LATERAL (
	SELECT v.n, v.needs_lots AND size.is_read AS needs_lots, v.unit, v.lot, d.today,
		(extract(year FROM d.today) * 100 + extract(month FROM d.today))::int8 AS month,
		EXISTS (SELECT FROM trib.lot_terms WHERE account = a.account OFFSET 0)
			OR card.card IS NOT NULL AND trib.has_any_item(kin.accounts) AS has_items -- B81
	FROM (SELECT date '1970-01-01' + v.today AS today) d
	OFFSET 0
) w
LEFT JOIN LATERAL (
	{SUMS}
	UNION ALL ({POOL})
	UNION ALL {ITEMS}
	{union_lot_entries}
) x ON true
LEFT JOIN LATERAL (
	-- The issuer's row says who bears the bonus.
	SELECT t.hq_bears, t.issuer_bears
	FROM trib.holding t
	WHERE x.issued_bonus > 0 AND t.account = a.account AND t.lot = x.lot AND t.node = trib.lot_holder(x.lot)
		AND t.unit = x.unit
	OFFSET 0
) terms ON true
LEFT JOIN LATERAL (SELECT * FROM trib.lot_terms i WHERE w.has_items AND i.lot = x.lot OFFSET 0) item ON true
ORDER BY w.n, x.node

-- name: view(accounts, readers, needs_lots, units, lots, days, is_patient)
-- columns: n, account_type, tier, paid_tiers,
--   tier_no, has_bought, status, home_code, has_pin, pin_sealed, pin_failures,
--   pin_lock_ms, is_home, has_member, home_store, usual_code, is_usual, points_passed, account, cards, merged_into,
--   pin_no, needs_pin, old_system_code, is_sent_back, unproven_ms, booked_seq, down_seq,
--   node, lot, unit, principal, bonus, expires, issuer, issued_ms, issued_principal, issued_bonus, moved, entries,
--   principal_expires, is_crowded, hq_bears, issuer_bears, own, fetched_left, fetched_own_left, fetched_points_left,
--   is_sweep_awaited, is_lot_given, memberships, item, per_use, last_day, is_transferred
-- The other variants have the same columns.
{VIEW(-, -, -)}

-- name: view_with_sales(accounts, readers, needs_lots, units, lots, days, is_patient)
-- For rules that depend on whether the member has bought before.
{VIEW(ELSE_HAS_SALE, -, -)}

-- name: view_with_lots(accounts, readers, needs_lots, units, lots, days, is_patient)
-- For readers that ask what became of the lots.
{VIEW(-, OR_HAS_MANY_ENTRIES, UNION_LOT_ENTRIES)}

-- name: view_with_sales_and_lots(accounts, readers, needs_lots, units, lots, days, is_patient)
{VIEW(ELSE_HAS_SALE, OR_HAS_MANY_ENTRIES, UNION_LOT_ENTRIES)}
