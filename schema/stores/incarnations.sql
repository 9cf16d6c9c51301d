-- Incarnations of a store: fencing one, releasing its stranded value, booking its late entries, and detecting clones.
--
-- Value, points debt and receipts belong to an incarnation, not to its store. The number of such a holder is store +
-- (incarnation - 1) * 2^20, and holder 0 is HQ's pool. So `(holder >> 20) + 1` is the incarnation, and
-- `holder & 1048575` is the store.
--
-- A lot of value has a positive number: the store from bit 42, the incarnation from bit 32, and the sequence number of
-- the top-up below. Bit 62 marks the credit lot that belongs to a lot. Lots of points are negative. In parameters, `p`
-- is principal or points, and `b` is bonus.
--
--   active ──fenced──> ending ──its last entry is booked──> ended
--                         └── what it holds is stranded, until it ends or an operator releases it
--
-- Invariants
--   B21  Nothing is in transit to an incarnation that is not active, and HQ holds the receipts that it held.
--   B22  account.points_owed is the sum of the account's rows in trib.points_debt.
--   B23  All rows of a lot and of its credit lot have the same `excess`. The limits B3 and B10 (see migration
--        0005) allow that much more, because value that was spent twice can also be refunded twice.

-- Returns the holder number of an incarnation.
CREATE OR REPLACE FUNCTION trib.holder_of(store integer, incarnation integer) RETURNS integer LANGUAGE sql IMMUTABLE
	RETURN store + ((incarnation - 1) << 20);

-- Returns the store of a holder.
CREATE OR REPLACE FUNCTION trib.store_of(holder integer) RETURNS integer LANGUAGE sql IMMUTABLE
	RETURN holder & 1048575;

-- Returns the store that issued a lot of value.
CREATE OR REPLACE FUNCTION trib.lot_issuer(lot bigint) RETURNS integer LANGUAGE sql IMMUTABLE
	RETURN ((lot >> 42) & 1048575)::integer;

-- Returns the holder that issued a lot, whose row in trib.holding has the lot's terms. For a lot of incarnation 0,
-- that is the pool.
CREATE OR REPLACE FUNCTION trib.lot_holder(lot bigint) RETURNS integer LANGUAGE sql IMMUTABLE
	RETURN greatest(trib.holder_of(((lot >> 42) & 1048575)::integer, ((lot >> 32) & 1023)::integer), 0);

-- Returns whether the holder is an active incarnation of a store.
CREATE OR REPLACE FUNCTION trib.is_active(holder integer) RETURNS boolean LANGUAGE sql STABLE
	RETURN holder <> 0
		AND EXISTS (
			SELECT FROM trib.incarnation i
			WHERE i.store = trib.store_of(holder)
				AND i.incarnation = (holder >> 20) + 1
				AND i.state = 'active'
		);

-- Raises the `excess` of a lot and of its credit lot by `fen`, in all merged accounts (B23).
CREATE OR REPLACE FUNCTION trib.raise_lot(of uuid, raised bigint, fen bigint) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.holding
	SET excess = coalesce(excess, 0) + fen
	WHERE account = ANY (trib.kin(of)) AND lot IN (raised & ~(1::bigint << 62), raised | (1::bigint << 62))
$$;

-- Raises the `excess` of a lot until it covers what all holders have of it, with what is in transit.
CREATE OR REPLACE FUNCTION trib.raise_overfull_lot(of uuid, of_lot bigint) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	fen bigint;
BEGIN
	SELECT greatest(sum(principal) - max(issued_principal), sum(bonus) - max(issued_bonus)) - max(excess)
	INTO fen
	FROM (
		SELECT principal, bonus, issued_principal, issued_bonus, coalesce(excess, 0) AS excess
		FROM trib.holding
		WHERE account = ANY (kin) AND lot = of_lot
		UNION ALL
		SELECT principal, bonus, 0, 0, 0
		FROM trib.transit
		WHERE account = ANY (kin) AND lot = of_lot
	) s;
	PERFORM trib.raise_lot(of, of_lot, fen) WHERE fen > 0;
END
$$;

-- Adds to a holder's slice. If the holder has no row for the lot yet, the new row copies the terms from the row of
-- `like_holder`.
CREATE OR REPLACE FUNCTION trib.add_slice(
	holder integer, like_holder integer, of uuid, of_lot bigint, of_unit smallint, p bigint, b bigint
)
RETURNS void
LANGUAGE sql AS $$
	INSERT INTO trib.holding AS h (
		node, account, lot, unit, principal, bonus, issuer, expires, issued_at, issued_principal, issued_bonus,
		principal_expires, excess
	)
	SELECT holder, account, lot, unit, p, b, issuer, expires, issued_at, issued_principal, issued_bonus,
		principal_expires, excess
	FROM trib.holding
	WHERE node = like_holder AND account = of AND lot = of_lot AND unit = of_unit
	ON CONFLICT (account, lot, node, unit) DO UPDATE
	SET principal = h.principal + p, bonus = h.bonus + b
$$;

-- Records that a late entry has used value which was already released from its holder. `is_lost` is 1 if the chain has
-- lost that value, and otherwise 0. trib.release() calls it with negative amounts.
CREATE OR REPLACE FUNCTION trib.note_lacked(of uuid, of_lot bigint, holder integer, p bigint, b bigint, is_lost bigint)
RETURNS void
LANGUAGE sql AS $$
	INSERT INTO trib.released AS r
	VALUES (of, of_lot, holder, -p, -b, p * is_lost, b * is_lost)
	ON CONFLICT (account, lot, node) DO UPDATE
	SET principal = r.principal - p, bonus = r.bonus - b,
		lost_principal = r.lost_principal + p * is_lost,
		lost_bonus = r.lost_bonus + b * is_lost
$$;

-- Returns the holder that collects the points debt of a store's old incarnations. That is the store's active or next
-- incarnation, which may not be enrolled yet. For a closed store, it is that of the successor store.
CREATE OR REPLACE FUNCTION trib.collector(node integer) RETURNS integer LANGUAGE sql STABLE
	RETURN (
		SELECT trib.holder_of(n.store, n.incarnation + (n.state <> 'active')::integer)
		FROM trib.store s
		JOIN trib.incarnation n ON n.store = coalesce(s.successor_store, s.store)
		WHERE s.store = node
		ORDER BY n.incarnation DESC
		LIMIT 1
	);

-- Moves an account's points debt from `holder` to the holder `collector`, and queues a notification for the latter.
CREATE OR REPLACE FUNCTION trib.pass_debt(holder integer, collector integer, of uuid, points bigint)
RETURNS void
LANGUAGE sql AS $$
	UPDATE trib.points_debt SET owed = owed - points WHERE account = of AND node = holder;

	INSERT INTO trib.points_debt AS d
	VALUES (of, collector, points, points)
	ON CONFLICT (account, node) DO UPDATE
	SET owed = d.owed + points, passed = d.passed + points;

	INSERT INTO trib.facts_due AS f
	VALUES (trib.store_of(collector), of)
	ON CONFLICT (store, account) DO UPDATE
	SET turn = f.turn + 1;
$$;

-- Opens the exception `left_on_host` if an incarnation has queued orders or open shifts, as far as HQ knows. One that
-- only carries a branch (field 13 of its certificate) has nothing of its own.
CREATE OR REPLACE FUNCTION trib.report_left_on_host(node integer, incarnation_no integer)
RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'left_on_host', node,
		jsonb_strip_nulls(jsonb_build_object(
			'incarnation', incarnation_no, 'queued_count', q.queued_count, 'queued_amount', q.queued_amount,
			'reported_at', trib.rfc3339(q.last_seen), 'open_shifts', s.lanes
		))
	FROM trib.incarnation i
	LEFT JOIN trib.reported_status q
		ON (q.store, q.incarnation) = (i.store, i.incarnation) AND q.queued_count > 0
	CROSS JOIN LATERAL (
		SELECT string_agg(lane::text, ', ' ORDER BY lane)
		FROM trib.shift
		WHERE store = node AND incarnation <= incarnation_no AND state = 'open'
	) s(lanes)
	WHERE (i.store, i.incarnation) = (node, incarnation_no) AND (q.store IS NOT NULL OR s.lanes IS NOT NULL)
		AND trib.int_of(trib.field_of(i.certificate, 1), 13) = 0;
END
$$;

-- Fences an active incarnation at its booked position, and cancels the store's enrollment codes. Value in transit to
-- it is stranded with the rest, because nobody knows whether it has arrived (B21). Raises TB001 if the incarnation is
-- not active, or is not booked exactly up to `seq`. `is_repaired` is as in trib.incarnation.
CREATE OR REPLACE FUNCTION trib.fence(node integer, incarnation_no integer, seq bigint, is_repaired boolean)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	t trib.transit;
BEGIN
	PERFORM trib.renew_queued_pins(node) FROM trib.store WHERE store = node AND successor IS NOT NULL;
	PERFORM trib.report_left_on_host(node, incarnation_no) WHERE NOT fence.is_repaired;

	UPDATE trib.incarnation
	SET state = 'ending', fenced_at = now(), is_stranded = true, is_repaired = fence.is_repaired
	WHERE store = node AND incarnation = incarnation_no AND state = 'active' AND booked_seq = fence.seq;

	PERFORM trib.expect('TB001', FOUND::integer, 1);

	FOR t IN DELETE FROM trib.transit WHERE store = node AND incarnation = incarnation_no RETURNING * LOOP
		PERFORM trib.add_slice(trib.holder_of(node, incarnation_no), 0, t.account, t.lot, t.unit, t.principal,
			t.bonus);
	END LOOP;
	UPDATE trib.store SET state = 'fenced' WHERE store = node;
	UPDATE trib.enroll_code SET expires_at = now() WHERE store = node AND expires_at > now();
	UPDATE trib.chain SET roster_version = roster_version + 1;
END
$$;

-- Revokes a fenced incarnation, which can then no longer connect. An enrollment code that waits for the next host may
-- have been stolen too, so it is cancelled. Raises TB001 if the incarnation is not in the state `ending`.
CREATE OR REPLACE FUNCTION trib.revoke(node integer, incarnation_no integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	UPDATE trib.incarnation
	SET state = 'revoked'
	WHERE store = node AND incarnation = incarnation_no AND state = 'ending';

	PERFORM trib.expect('TB001', FOUND::integer, 1);
	PERFORM trib.forget_usual_store(node) FROM trib.store WHERE store = node AND state = 'fenced'; -- no new host
	UPDATE trib.enroll_code SET expires_at = now() WHERE store = node AND expires_at > now();
	UPDATE trib.chain SET roster_version = roster_version + 1;
END
$$;

-- Closes a fenced store. The successor store `home` takes over its accounts and its points debt. Raises TB001 if the
-- store is not fenced.
CREATE OR REPLACE FUNCTION trib.close_store(node integer, home integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	unborn integer := trib.collector(node);
BEGIN
	UPDATE trib.store
	SET state = 'closed', successor_store = home
	WHERE store = node AND state = 'fenced';

	PERFORM trib.expect('TB001', FOUND::integer, 1);
	UPDATE trib.store SET successor_store = home WHERE successor_store = node;

	PERFORM trib.pass_debt(unborn, trib.collector(home), d.account, d.owed)
	FROM trib.points_debt d
	WHERE d.node = unborn AND d.owed > 0;

	UPDATE trib.enroll_code SET expires_at = now() WHERE store = node AND expires_at > now();

	WITH a AS (
		UPDATE trib.account
		SET home_store = home
		WHERE home_store = node
		RETURNING account
	)
	INSERT INTO trib.facts_due
	SELECT home, account
	FROM a
	ON CONFLICT (store, account) DO UPDATE
	SET turn = facts_due.turn + 1;

	PERFORM trib.forget_usual_store(node);
END
$$;

-- Moves a stranded slice into the pool. With lot 0, it moves points debt to the holder `collector` instead, and raises
-- TB001 if that holder is no longer the collector. The tables' CHECK constraints fail if a late entry has taken some
-- of the slice in the meantime.
CREATE OR REPLACE FUNCTION trib.release(
	holder integer, collector integer, of uuid, of_lot bigint, of_unit smallint, p bigint, b bigint
)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	home integer := (SELECT home_store FROM trib.account WHERE account = of);
BEGIN
	PERFORM trib.note_lacked(of, of_lot, holder, -p, -b, 0);
	IF of_lot = 0 THEN
		PERFORM trib.expect('TB001', collector, trib.collector(trib.store_of(holder)));
		PERFORM trib.pass_debt(holder, collector, of, p);
	ELSE
		WITH u AS (
			UPDATE trib.holding
			SET principal = principal - p, bonus = bonus - b
			WHERE node = holder AND account = of AND lot = of_lot AND unit = of_unit
			RETURNING least(
				CASE WHEN b > 0 THEN expires END, CASE WHEN p > 0 THEN principal_expires END
			) AS next
		)
		INSERT INTO trib.pool_expiry
		SELECT next, of, of_lot
		FROM u
		WHERE of_unit = 1 AND next IS NOT NULL -- unit 1 value
		ON CONFLICT DO NOTHING;
		PERFORM trib.add_slice(0, holder, of, of_lot, of_unit, p, b);
	END IF;

	INSERT INTO trib.facts_due AS f
	VALUES (home, of)
	ON CONFLICT (store, account) DO UPDATE
	SET turn = f.turn + 1;
END
$$;

-- Returns the entry and the holder of a receipt of store `node`, or no row if there is no such receipt. The caller
-- names the receipt by its entry (`incarnation_no`, `entry`), or else by its order (`ordered`). Holder 0 is HQ. If only
-- the store's active host can know the order's entry, `incarnation` and `seq` are null.
--
-- An entry that put value onto a card (a top-up or a refund) can be refunded only by the store that took it, which
-- names it by its entry. A walk-in sale, which has no account, can be refunded only by the store that sold.
-- So can an open online order (OD6).
-- For other stores, such a receipt of an earlier host `is_reserved`, and `holder` is its store's active host.
CREATE OR REPLACE FUNCTION trib.find_receipt(
	node integer, asker integer, incarnation_no integer, entry bigint, ordered text
)
RETURNS TABLE (incarnation integer, seq bigint, holder integer, is_reserved boolean)
LANGUAGE plpgsql STABLE AS $$
BEGIN
	IF entry IS NULL THEN
		SELECT r.incarnation, r.seq
		INTO incarnation_no, entry
		FROM trib.receipt r
		WHERE r.store = node
			AND r.order_no = ordered
			AND (SELECT e.kind FROM trib.entry_at(node, r.incarnation, r.seq) e) = trib.kind_no('sale')
		LIMIT 1;
	END IF;
	IF entry IS NULL AND EXISTS (SELECT FROM trib.incarnation i WHERE i.store = node AND i.state <> 'active') THEN
		SELECT j.incarnation, j.first_seq + p - 1
		INTO incarnation_no, entry
		FROM (
			SELECT j.*
			FROM trib.journal j
			WHERE j.store = node
				AND j.incarnation <= (
					SELECT max(i.incarnation)
					FROM trib.incarnation i
					WHERE i.store = node AND i.state <> 'active'
				)
			ORDER BY j.incarnation DESC, j.first_seq DESC
		) j,
			unnest(array_positions(j.order_no, ordered)) p
		WHERE j.kind[p] = trib.kind_no('sale')
		LIMIT 1;
	END IF;
	IF entry IS NULL AND EXISTS (SELECT FROM trib.archive) THEN
		-- A number that restarts each day is on many days, so its own day chooses the rows. The limit is for
		-- a store that asks for such a number without its day.
		SELECT j.incarnation, j.first_seq + p - 1
		INTO incarnation_no, entry
		FROM (
			SELECT k.day
			FROM trib.order_key k
			WHERE k.key = trib.key_of(split_part(ordered, ' ', 1)) AND k.store = node
				AND split_part(ordered, ' ', 3) IN (
					SELECT ''
					UNION ALL
					SELECT to_char(k.day + n, 'YYYY-MM-DD') FROM generate_series(-2, 2) n
				)
			ORDER BY k.day DESC
			LIMIT 5
		) k, LATERAL (
			SELECT j.incarnation, j.first_seq, j.kind, j.order_no
			FROM trib.whole_journal j
			WHERE j.business_day = k.day AND j.store = node AND j.archive_hash IS NOT NULL
			OFFSET 0
		) j,
			unnest(array_positions(j.order_no, ordered)) p
		WHERE j.kind[p] = trib.kind_no('sale')
		LIMIT 1;
	END IF;
	IF entry IS NULL THEN
		RETURN QUERY
		SELECT NULL::integer, NULL::bigint, trib.holder_of(node, i.incarnation), false
		FROM trib.incarnation i
		WHERE i.store = node AND i.state = 'active';
		RETURN;
	END IF;
	-- If the archive cannot return the entry, no store may be asked to hand it over: that store would have to wait.
	PERFORM e.amount FROM trib.entry_at(node, incarnation_no, entry) e;
	holder := coalesce(
		(
			SELECT r.holder
			FROM trib.receipt r
			WHERE (r.store, r.incarnation, r.seq) = (node, incarnation_no, entry)
		),
		trib.holder_of(node, incarnation_no)
	);

	IF trib.is_active(holder) OR holder = 0 AND NOT trib.is_open_order(node, incarnation_no, entry) THEN
		RETURN QUERY SELECT incarnation_no, entry, holder, false;
	ELSE
		RETURN QUERY
		SELECT incarnation_no, entry, coalesce(trib.holder_of(node, i.incarnation), 0), NOT may_take
		FROM trib.entry_at(node, incarnation_no, entry) e
		CROSS JOIN LATERAL (
			SELECT asker = node OR e.kind = trib.kind_no('sale') AND e.account IS NOT NULL
				AND NOT trib.is_open_order(node, incarnation_no, entry)
		) x(may_take)
		LEFT JOIN trib.incarnation i ON NOT may_take AND i.store = node AND i.state = 'active'
		WHERE e.kind = ANY (trib.kind_nos('top_up', 'sale', 'refund')) AND (may_take OR i.store IS NOT NULL)
			AND NOT EXISTS (
				SELECT FROM trib.quarantine q
				WHERE (q.store, q.incarnation, q.seq) = (node, incarnation_no, entry)
			);
	END IF;
END
$$;

-- Counts a late refund of a receipt in trib.receipt_left. That table has the receipt as the fenced host `refunder`
-- sees it, after HQ has given the receipt to another holder.
CREATE OR REPLACE FUNCTION trib.note_refund(
	node bigint, incarnation_no bigint, entry bigint, refunder bigint, fen bigint, points_back bigint,
	hands_over boolean
)
RETURNS void
LANGUAGE sql AS $$
	INSERT INTO trib.receipt_left AS l
	VALUES (node, incarnation_no, entry, refunder, fen, points_back, hands_over)
	ON CONFLICT (store, incarnation, seq, holder) DO UPDATE
	SET refunded = l.refunded + fen, points = l.points + points_back, is_handed_over = hands_over
$$;

-- The seals of days, without those whose entry is in quarantine.
CREATE OR REPLACE VIEW trib.booked_seal AS
	SELECT d.*
	FROM trib.day_seal d
	WHERE NOT EXISTS (
		SELECT FROM trib.quarantine q WHERE (q.store, q.incarnation, q.seq) = (d.store, d.incarnation, d.seq)
	);

-- Returns the first day from `day` on that no other incarnation of the store has sealed.
CREATE OR REPLACE FUNCTION trib.open_day(node integer, incarnation_no integer, day date)
RETURNS date
LANGUAGE sql STABLE AS $$
	WITH sealed AS (
		SELECT business_day AS d
		FROM trib.booked_seal
		WHERE store = node AND incarnation <> incarnation_no AND business_day >= day
	)
	SELECT min(d)
	FROM (SELECT day AS d UNION SELECT d + 1 FROM sealed EXCEPT SELECT d FROM sealed) x
$$;

-- Returns the name of an entry as users see it, such as 0101-1-42: store, incarnation and sequence number.
CREATE OR REPLACE FUNCTION trib.txn_name(node integer, incarnation_no integer, seq bigint)
RETURNS text
LANGUAGE sql STABLE
	RETURN trib.party_name(node) || '-' || incarnation_no || '-' || seq;

-- Compares the orders of newer incarnations with those of late entries, and opens an exception for each order that was
-- taken twice or cancelled. The arrays are the stores, incarnations, sequence numbers, verbs and order numbers. A
-- negative verb is a cancel, which is recorded because its order may still arrive late.
CREATE OR REPLACE FUNCTION trib.note_orders(integer[], integer[], bigint[], smallint[], text[])
RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	WITH d AS (SELECT * FROM unnest($1, $2, $3, $4, $5) AS d(store, incarnation_no, seq, verb, order_no)),
	c AS (
		INSERT INTO trib.late_order
		SELECT store, order_no, verb, incarnation_no, seq
		FROM d
		WHERE verb < 0
	)
	INSERT INTO trib.exception (kind, store, account, evidence)
	SELECT CASE WHEN d.verb < 0 THEN 'cancelled_order' ELSE 'double_order' END,
		store,
		(SELECT account FROM trib.entry_at(store, o.incarnation, o.seq)),
		jsonb_build_object(
			'txn', trib.txn_name(store, o.incarnation, o.seq),
			'order_no', order_no,
			'other', trib.txn_name(store, d.incarnation_no, d.seq)
		)
	FROM d
	JOIN trib.late_order o USING (store, order_no)
	WHERE o.verb = abs(d.verb);
END
$$;

-- Returns the journal's rows in which another of the store's incarnations may repeat a walk-in order of that day
-- (B180). A till repeats an order later, so older days are left out. A number that restarts each day, which has a space
-- before its lane and day, is accepted only within a day of that day. Each OFFSET 0 makes the planner use the index
-- that fits its subquery.
CREATE OR REPLACE FUNCTION trib.rows_with_order(node integer, incarnation_no integer, number text, of_day date)
RETURNS TABLE (
	store integer, incarnation integer, first_seq bigint, kind smallint[], order_no text[], cancels smallint[]
)
LANGUAGE plpgsql STABLE ROWS 1 AS $$
DECLARE
	last_day date := CASE WHEN strpos(number, ' ') > 0 THEN of_day + 2 ELSE 'infinity' END;
	wanted integer := trib.key_of(split_part(number, ' ', 1));
BEGIN
	RETURN QUERY
	SELECT j.store, j.incarnation, j.first_seq, j.kind, j.order_no, j.cancels
	FROM trib.order_key k, LATERAL (
		SELECT * FROM trib.journal j WHERE j.business_day = k.day AND j.store = k.store OFFSET 0
	) j
	WHERE k.key = wanted AND k.day BETWEEN of_day - 1 AND last_day AND k.store = node
		AND j.incarnation <> incarnation_no
	UNION ALL
	SELECT j.store, j.incarnation, j.first_seq, j.kind, j.order_no, j.cancels
	FROM trib.report_backlog b, LATERAL (
		SELECT *
		FROM trib.journal j
		WHERE j.store = b.store AND j.incarnation = b.incarnation
			AND j.first_seq BETWEEN b.from_seq - 511 AND b.to_seq AND j.last_seq >= b.from_seq
		OFFSET 0
	) j
	WHERE b.store = node AND b.incarnation <> incarnation_no AND j.business_day BETWEEN of_day - 1 AND last_day;
END
$$;

-- Returns the number of the last change of trib.ambiguous_txn that hosts must get, or 0.
CREATE OR REPLACE FUNCTION trib.ambiguous_change_no() RETURNS bigint LANGUAGE sql STABLE
	RETURN (SELECT coalesce(max(change_no), 0) FROM trib.ambiguous_txn);

-- Returns a row if another order may have been printed with this txn (MD26), with that order's txn if it is known.
CREATE OR REPLACE FUNCTION trib.ambiguity(store_code text, incarnation_no integer, seq bigint)
RETURNS TABLE (other_txn text)
LANGUAGE sql STABLE AS $$
	SELECT booked_code || '-' || incarnation_no || '-' || seq
	FROM trib.ambiguous_txn
	WHERE (code, incarnation) = (store_code, incarnation_no) AND seq BETWEEN first_seq AND last_seq
	ORDER BY booked_code
	LIMIT 1
$$;

-- Records the txn that a fenced host has printed for an entry, if the books have the entry under another txn (MD26).
-- The entry may be in quarantine, but not malformed. The range begins where the incarnation's first entry was, because
-- the calls need not come in order. Each change of `sent_seq` costs a message to every store, so the range doubles when
-- it grows. It becomes exact with the incarnation's last entry.
CREATE OR REPLACE FUNCTION trib.note_printed_txn(e trib.entry) RETURNS void LANGUAGE sql AS $$
	-- A certificate has the store's code (5) and `branch_of` (13). Field 20 of an entry is `late_of`.
	WITH printed AS (
		SELECT convert_from(trib.field_of(trib.field_of(i.certificate, 1), 5), 'UTF8') AS code,
			coalesce(trib.number_of(trib.field_of(late_of, 1)), e.incarnation) AS incarnation,
			coalesce(trib.number_of(trib.field_of(late_of, 2)) & 4294967295, e.seq) AS seq,
			CASE WHEN late_of IS NULL THEN s.code END AS booked_code
		FROM trib.incarnation i
		JOIN trib.store s USING (store)
		CROSS JOIN trib.field_of(e.bytes, 20) late_of
		WHERE (i.store, i.incarnation) = (e.store, e.incarnation) AND i.state <> 'active'
			AND e.order_no IS NOT NULL
			AND (late_of IS NULL
				OR trib.int_of(late_of, 1) = trib.int_of(trib.field_of(i.certificate, 1), 13))
	)
	INSERT INTO trib.ambiguous_txn AS a (
		holder, code, incarnation, first_seq, last_seq, sent_seq, booked_code, change_no
	)
	SELECT trib.holder_of(e.store, e.incarnation), code, incarnation, greatest(seq - e.seq + 1, 1), seq, seq,
		booked_code, trib.ambiguous_change_no() + 1
	FROM printed
	WHERE code IS DISTINCT FROM booked_code
	ON CONFLICT (holder) DO UPDATE
	SET last_seq = excluded.last_seq,
		sent_seq = CASE WHEN excluded.last_seq > a.sent_seq THEN 2 * excluded.last_seq - a.first_seq
			ELSE a.sent_seq END,
		change_no = CASE WHEN excluded.last_seq > a.sent_seq THEN excluded.change_no ELSE a.change_no END
	WHERE excluded.last_seq > a.last_seq;

	UPDATE trib.ambiguous_txn
	SET sent_seq = last_seq, change_no = trib.ambiguous_change_no() + 1
	WHERE holder = trib.holder_of(e.store, e.incarnation) AND e.kind = trib.kind_no('incarnation_ended')
		AND sent_seq > last_seq
$$;

-- Records that a late entry is being booked against what `holder` holds, and opens the exceptions that follow from it.
-- The chain loses `value` and `points` by the entry, or gets them back if they are negative. `refunded` is what the
-- entry refunded of a receipt that is elsewhere, and `collected` is points debt that had been passed on. `ordered` is
-- the verb of its order, negative for a cancel, or 0.
CREATE OR REPLACE FUNCTION trib.note_late(
	node integer, incarnation_no integer, entry bigint, holder integer, ordered smallint, value bigint,
	points bigint, refunded bigint, collected bigint
)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	e trib.entry := (SELECT x FROM trib.entry_at(node, incarnation_no, entry) x);
	txn jsonb := jsonb_build_object('txn', trib.txn_name(node, incarnation_no, entry), 'order_no', e.order_no);
	loss jsonb := jsonb_strip_nulls(
		jsonb_build_object(
			'value', nullif(greatest(value, 0), 0),
			'points', nullif(greatest(points, 0), 0),
			'refunded', nullif(refunded, 0)
		)
	);
BEGIN
	UPDATE trib.incarnation
	SET is_stranded = true, stranded_no = stranded_no + 1,
		state = CASE
			WHEN e.kind = trib.kind_no('incarnation_ended') AND state = 'ending' THEN 'ended'
			ELSE state
		END
	WHERE store = node AND incarnation IN (incarnation_no, (holder >> 20) + 1);
	PERFORM trib.note_printed_txn(e);

	IF loss <> '{}' THEN
		INSERT INTO trib.exception (kind, store, account, evidence)
		VALUES (
			CASE WHEN loss ? 'refunded' THEN 'refunded_twice' ELSE 'spent_twice' END,
			node, e.account, txn || loss
		);
	END IF;
	IF value < 0 THEN
		UPDATE trib.exception
		SET evidence = evidence
			|| jsonb_build_object('came_back', coalesce((evidence->>'came_back')::bigint, 0) - value)
		WHERE id = (
			SELECT max(id)
			FROM trib.exception
			WHERE kind = 'spent_twice' AND store = node AND account = e.account
		);
	END IF;
	IF collected > 0 THEN
		INSERT INTO trib.exception (kind, store, account, evidence)
		VALUES ('collected_twice', node, e.account, txn || jsonb_build_object('points', collected));
	END IF;
	IF ordered <> 0 THEN
		INSERT INTO trib.late_order
		VALUES (node, e.order_no, ordered, incarnation_no, entry)
		ON CONFLICT DO NOTHING;
	END IF;
	IF ordered > 0 THEN
		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'cancelled_order', node, e.account,
			txn || jsonb_build_object('other', trib.txn_name(node, o.incarnation, o.seq))
		FROM trib.late_order o
		WHERE (o.store, o.order_no, o.verb) = (node, e.order_no, -ordered)
		LIMIT 1;
		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'double_order', node, e.account,
			txn || jsonb_build_object('other', trib.txn_name(node, o.incarnation, o.seq))
		FROM (
			SELECT store, incarnation, seq, kind, order_no, cancels
			FROM trib.account_entry
			WHERE of = e.account
			UNION ALL
			SELECT j.store, j.incarnation, j.first_seq + p - 1, j.kind[p], j.order_no[p], j.cancels[p]
			FROM trib.rows_with_order(node, incarnation_no, e.order_no, e.business_day) j,
				unnest(array_positions(j.order_no, e.order_no)) p
			WHERE e.account IS NULL
		) o
		WHERE o.store = node
			AND o.incarnation <> incarnation_no
			AND o.kind = e.kind
			AND o.order_no = e.order_no
			AND o.cancels IS NULL
		LIMIT 1;
	END IF;
END
$$;

-- Returns the exception whose entry a proposal repairs next, or null if none is left: see repair_run(). The proposal
-- covers the exceptions from `subject` to `through` of one incarnation. `through` is 0 if it covers only `subject`.
CREATE OR REPLACE FUNCTION trib.next_to_repair(subject bigint, through bigint) RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN through = 0 AND i.state <> 'revoked' THEN subject
		ELSE (
			SELECT min(x.id)
			FROM trib.exception x
			WHERE x.id BETWEEN subject AND greatest(subject, through)
				AND x.kind = e.kind
				AND x.store = e.store
				AND x.evidence->'incarnation' = e.evidence->'incarnation'
				AND x.closed_by IS NULL
		)
	END
	FROM trib.exception e
	JOIN trib.incarnation i ON i.store = e.store AND i.incarnation = (e.evidence->>'incarnation')::integer
	WHERE e.id = subject
$$;

-- Returns whether a fenced incarnation may still pass points debt of the account on to `collector`, an active one.
-- A closing that a recovery has yet to book may lead there too, also by way of further closings.
CREATE OR REPLACE FUNCTION trib.may_inherit_debt(collector integer, of uuid) RETURNS boolean LANGUAGE sql STABLE AS $$
	WITH RECURSIVE source(node) AS (
		SELECT node FROM trib.points_debt WHERE account = of AND owed > 0
		UNION
		SELECT trib.holder_of(store, incarnation) FROM trib.unbooked WHERE account = of
	), reached(store) AS (
		SELECT trib.store_of(node) FROM source WHERE node <> collector
		UNION
		SELECT coalesce(s.successor_store, i.successor_store_due)
		FROM reached r
		JOIN trib.store s ON s.store = r.store
		LEFT JOIN trib.incarnation i ON i.store = s.store AND (SELECT is_restored FROM trib.chain)
	)
	SELECT trib.is_active(collector) IS TRUE AND EXISTS (SELECT FROM reached WHERE store = trib.store_of(collector))
$$;

-- The `points` of debt that HQ had sent to an active host, and that the fenced `holder` has collected too (MD16).
-- `owed` is what the books let that host collect. A debt that may still come from elsewhere is left out.
CREATE OR REPLACE VIEW trib.debt_short AS
	SELECT max(earlier.node) AS holder, sent.node AS collector, sent.account,
		least(sent.passed - coalesce(d.passed, 0), 1000000000000) AS points, coalesce(d.owed, 0) AS owed
	FROM trib.debt_sent sent
	LEFT JOIN trib.points_debt d USING (account, node)
	JOIN trib.points_debt earlier USING (account)
	JOIN trib.store s ON s.store = trib.store_of(earlier.node)
	JOIN trib.incarnation o ON o.store = s.store AND o.incarnation = (earlier.node >> 20) + 1
	WHERE sent.passed > coalesce(d.passed, 0)
		AND o.state <> 'active' AND trib.is_active(sent.node)
		AND trib.store_of(sent.node) IN (s.store, s.successor_store)
		AND NOT trib.may_inherit_debt(sent.node, sent.account)
		AND NOT EXISTS (SELECT FROM trib.card_redo WHERE debt IS NOT NULL AND sent.account = ANY (accounts))
		AND NOT EXISTS (
			SELECT FROM trib.card_due x
			WHERE x.what = 'debt' AND trib.root(x.account) = sent.account
				AND NOT EXISTS (SELECT FROM trib.card_decision c WHERE c.request = x.request)
		)
	GROUP BY sent.account, sent.node, sent.passed, d.passed, d.owed;

-- Returns what an incarnation holds of an account, as numbers separated by spaces. The first is the points debt, and
-- the second is 1 if it may inherit more. Seven follow for each lot: the lot, the principal and bonus of this holder,
-- those of all holders, and the most principal and bonus that the lot may have. The sums of a lot include all merged
-- accounts.
CREATE OR REPLACE FUNCTION trib.held_of(store integer, incarnation_no integer, account uuid)
RETURNS text
LANGUAGE sql STABLE AS $$
	-- Field 13 of a certificate is `branch_of`: the incarnation whose wrong branch this one carries.
	WITH o AS (
		SELECT trib.holder_of($1, $2) AS own,
			trib.holder_of(
				$1,
				coalesce(
					trib.number_of(trib.field_of(trib.field_of(i.certificate, 1), 13))::integer, $2
				)
			) AS other
		FROM trib.incarnation i
		WHERE i.store = $1 AND i.incarnation = $2
	)
	SELECT concat_ws(
		' ',
		coalesce(
			(
				SELECT d.owed
				FROM trib.points_debt d
				WHERE d.account = $3 AND d.node = (SELECT other FROM o)
			),
			0
		),
		(
			trib.may_inherit_debt(trib.holder_of($1, $2), $3)
			OR EXISTS ( -- a recovery may still book the entry that brought a debt which the host was sent
				SELECT
				FROM trib.debt_sent s
				LEFT JOIN trib.points_debt d USING (account, node)
				WHERE (s.node, s.account) = (trib.holder_of($1, $2), $3)
					AND trib.is_active(s.node) AND s.passed > coalesce(d.passed, 0)
			)
		)::integer,
		string_agg(numbers, ' ' ORDER BY lot)
	)
	FROM (
		SELECT lot,
			concat_ws(
				' ', lot, sum(principal * here), sum(bonus * here), sum(principal), sum(bonus),
				max(issued_principal + excess),
				max(issued_bonus + excess * (issued_bonus > 0)::integer)
			) AS numbers
		FROM (
			SELECT lot,
				(
					h.account = $3
					AND node = CASE
						WHEN lot > 0 AND trib.lot_holder(lot) = own THEN own
						ELSE other
					END
				)::integer AS here,
				principal, bonus, issued_principal, issued_bonus, coalesce(excess, 0) AS excess
			FROM trib.holding h, o
			WHERE h.account = ANY (trib.kin($3))
			UNION ALL
			SELECT lot, 0, principal, bonus, 0, 0, 0
			FROM trib.transit t
			WHERE t.account = ANY (trib.kin($3))
		) s
		GROUP BY lot
	) l
$$;

-- Opens or updates the exception `journal_copied` for a host that was stopped as a clone. A hostile host can invent
-- names, so a store has at most 16 open exceptions of this kind.
CREATE OR REPLACE FUNCTION trib.note_clone(
	node integer, incarnation_no integer, stopped text, other text, unbooked bigint
)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	which jsonb := jsonb_build_object('incarnation', incarnation_no, 'stopped_host', stopped);
	more jsonb := jsonb_strip_nulls(jsonb_build_object('other_host', nullif(other, ''), 'unbooked', unbooked));
BEGIN
	UPDATE trib.exception
	SET evidence = evidence || more
	WHERE kind = 'journal_copied' AND store = node AND evidence @> which;

	IF NOT FOUND THEN
		INSERT INTO trib.exception (kind, store, evidence)
		SELECT 'journal_copied', node, which || more
		FROM trib.exception
		WHERE kind = 'journal_copied' AND store = node AND state = 'open'
		HAVING count(*) < 16;
	END IF;
END
$$;

-- Opens the exception `journal_damaged`, `journal_corrected` or, without a store, `spool_damaged`, unless one has had
-- these facts. A host repeats its report, and a hostile one can vary it. So new facts replace those of an open
-- exception of the same incarnation or region.
CREATE OR REPLACE FUNCTION trib.note_damage(of_kind text, node integer, facts jsonb)
RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	IF EXISTS (
		SELECT FROM trib.exception
		WHERE kind = of_kind AND store IS NOT DISTINCT FROM node AND evidence @> facts
	) THEN
		RETURN;
	END IF;

	UPDATE trib.exception
	SET evidence = facts
	WHERE kind = of_kind AND store IS NOT DISTINCT FROM node AND state = 'open'
		AND evidence->'region' IS NOT DISTINCT FROM facts->'region'
		AND evidence->'incarnation' IS NOT DISTINCT FROM facts->'incarnation';

	IF NOT FOUND THEN
		INSERT INTO trib.exception (kind, store, evidence) VALUES (of_kind, node, facts);
	END IF;
END
$$;

-- Records a host's request for the next incarnation, at most 64 for each incarnation. Returns whether the host has a
-- clone; it also returns true for a request beyond that limit. `alive` is a time at which another host is known to
-- have run. A host that `is_only_damaged` is reported as a copy only once it has a clone.
CREATE OR REPLACE FUNCTION trib.note_incarnation_request(
	node integer, incarnation_no integer, key bytea, stopped text, other text, unbooked bigint, alive timestamptz,
	is_only_damaged boolean
)
RETURNS boolean
LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.incarnation_request (store, incarnation, sign_key, host)
	SELECT node, incarnation_no, key, stopped
	FROM trib.incarnation_request
	WHERE store = node AND incarnation = incarnation_no
	HAVING count(*) < 64
	ON CONFLICT DO NOTHING;

	IF FOUND AND NOT is_only_damaged THEN
		PERFORM trib.note_clone(node, incarnation_no, stopped, other, unbooked);
	END IF;

	UPDATE trib.incarnation_request
	SET has_clone = true
	WHERE (store, incarnation, sign_key) = (node, incarnation_no, key) AND NOT has_clone AND asked_at <= alive;

	IF FOUND AND is_only_damaged THEN
		PERFORM trib.note_clone(node, incarnation_no, stopped, other, unbooked);
	END IF;

	RETURN NOT EXISTS (
		SELECT FROM trib.incarnation_request
		WHERE (store, incarnation, sign_key) = (node, incarnation_no, key) AND NOT has_clone
	);
END
$$;

-- Records the changed status of some incarnations; a null time or count keeps the old one. Unless `all_seen_at` is
-- null, it becomes the shared time of the `n_reporting` incarnations that report. Returns false if the database may
-- lack earlier changes, so that trib-hq must write all rows again. Locks trib.status_time against other writers.
CREATE OR REPLACE FUNCTION trib.write_status(
	changed trib.reported_status[], all_seen_at timestamptz, n_reporting bigint
)
RETURNS boolean
LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET jit = off AS $$
DECLARE
	own_session text := pg_backend_pid() || ' ' || extract(epoch FROM pg_postmaster_start_time());
	is_continued boolean;
BEGIN
	LOCK TABLE trib.status_time IN SHARE ROW EXCLUSIVE MODE;
	is_continued := EXISTS (SELECT FROM trib.status_time WHERE session = own_session);

	-- After a restart, a crash or a failover, any of the marked incarnations may have gone offline.
	IF NOT is_continued THEN
		UPDATE trib.reported_status r
		SET is_reporting = false, last_seen = (
			SELECT i.last_seen
			FROM trib.incarnation_status i
			WHERE i.store = r.store AND i.incarnation = r.incarnation
		)
		WHERE r.is_reporting;

		UPDATE trib.status_time SET session = own_session;
	END IF;

	INSERT INTO trib.reported_status AS r
	SELECT * FROM unnest(changed)
	ON CONFLICT (store, incarnation) DO UPDATE
	SET stored_seq = excluded.stored_seq, relayed_seq = excluded.relayed_seq, down_applied = excluded.down_applied,
		rules_version = excluded.rules_version, rules_format = excluded.rules_format,
		is_reporting = excluded.is_reporting, last_seen = coalesce(excluded.last_seen, r.last_seen),
		queued_count = coalesce(excluded.queued_count, r.queued_count),
		queued_amount = coalesce(excluded.queued_amount, r.queued_amount),
		queued_refused = coalesce(excluded.queued_refused, r.queued_refused);

	IF all_seen_at IS NULL THEN
		RETURN is_continued;
	END IF;
	IF is_continued AND n_reporting <> (SELECT count(*) FROM trib.reported_status WHERE is_reporting) THEN
		UPDATE trib.status_time SET session = ''; -- somebody else has changed the rows
		RETURN false;
	END IF;
	UPDATE trib.status_time SET seen_at = all_seen_at;
	RETURN is_continued;
END
$$;
