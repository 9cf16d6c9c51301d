-- Finding transactions, which are the booked entries of orders and of their cancellations.
-- docs/internals/reports/transactions.md has the design.
--
-- The kinds are 35 top_up, 36 sale, 37 refund, 38 refund_top_up, 39 points_redeemed and 51 reversal.
--
-- Invariants
--   B180 trib.order_key has the order number and the payment references of each transaction that is not in
--        trib.report_backlog. The refund of a walk-in sale, and its reversal, also have the sale's position as
--        0-INCARNATION-SEQ.

-- Returns the key of an order number or a payment reference. PostgreSQL's own hash functions may differ between
-- machines, so a restored dump could not use them.
CREATE OR REPLACE FUNCTION trib.key_of(number text) RETURNS integer LANGUAGE sql STABLE
	RETURN ('x' || encode(substr(sha256(convert_to(number, 'UTF8')), 1, 4), 'hex'))::bit(32)::integer;

-- Returns the business days that may have transactions of these stores, newest first, each with the stores to look
-- at. With a number or with accounts, these are few, and the range may be open. Otherwise they are all of the range.
CREATE OR REPLACE FUNCTION trib.transaction_days(
	from_day date, to_day date, of_stores integer[], number text, accounts uuid[]
)
RETURNS TABLE (day date, stores integer[])
LANGUAGE plpgsql STABLE ROWS 30 AS $$
BEGIN
	IF number IS NULL AND accounts IS NULL THEN
		RETURN QUERY SELECT to_day - n, of_stores FROM generate_series(0, to_day - from_day) n;
		RETURN;
	END IF;

	-- Each OFFSET 0 makes the planner use the index that fits its subquery.
	RETURN QUERY
	SELECT c.day, array_agg(DISTINCT c.store)
	FROM (
		SELECT k.day, k.store FROM trib.order_key k WHERE k.key = trib.key_of(number)
		UNION ALL
		-- A receipt's number is the position of its entry.
		SELECT e.business_day, e.store
		FROM regexp_match(number, '^(.+)-([0-9]{1,9})-([0-9]{1,18})$') m
		JOIN trib.store s ON s.code = m[1]
		CROSS JOIN trib.entry_at(s.store, m[2]::integer, m[3]::bigint) e
		UNION ALL
		SELECT j.business_day, j.store
		FROM trib.report_backlog b, LATERAL (
			SELECT j.business_day, j.store
			FROM trib.journal j
			WHERE j.store = b.store AND j.incarnation = b.incarnation
				AND j.first_seq BETWEEN b.from_seq - 511 AND b.to_seq AND j.last_seq >= b.from_seq
			OFFSET 0
		) j
		WHERE number IS NOT NULL
		UNION ALL
		SELECT j.business_day, j.store
		FROM unnest(accounts) a, LATERAL (
			SELECT j.business_day, j.store FROM trib.journal j WHERE j.account @> ARRAY[a] OFFSET 0
		) j
		WHERE number IS NULL
		UNION ALL
		SELECT e.business_day, e.store
		FROM unnest(accounts) a, trib.archived_entries(a, from_day) e
		WHERE number IS NULL
		OFFSET 0
	) c
	WHERE c.store = ANY (of_stores)
		AND c.day BETWEEN coalesce(from_day, '-infinity') AND coalesce(to_day, 'infinity')
	GROUP BY c.day
	ORDER BY c.day DESC;
END
$$;

-- Returns the kind of the order that a transaction is, or cancels. `cancels` is a verb: 2 top-up, 3 sale, 5 redemption.
-- A reversal has a refund of a top-up in its field 4.
CREATE OR REPLACE FUNCTION trib.order_kind(kind smallint, cancels smallint, bytes bytea)
RETURNS integer
LANGUAGE sql IMMUTABLE
	RETURN CASE
		WHEN cancels = 2 THEN trib.kind_no('top_up')
		WHEN cancels = 3 THEN trib.kind_no('sale')
		WHEN cancels = 5 THEN trib.kind_no('points_redeemed')
		WHEN kind <> trib.kind_no('reversal') THEN kind
		WHEN trib.field_of(trib.field_of(bytes, 51), 4) IS NOT NULL THEN trib.kind_no('refund_top_up')
		ELSE trib.kind_no('refund')
	END;

-- Returns the position {store, incarnation, seq} of the sale, top-up or redemption that a transaction belongs to. That
-- is its own position, unless it refunds or cancels. report_refs() finds the same in C.
CREATE OR REPLACE FUNCTION trib.origin_of(own bigint[], kind integer, bytes bytea)
RETURNS bigint[]
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
	body bytea := trib.field_of(bytes, kind);
	node bytea;
BEGIN
	IF kind = ANY (trib.kind_nos('top_up', 'sale', 'points_redeemed')) THEN
		RETURN own;
	END IF;
	-- A reversal has a refund in its field 3, or that of a top-up in its field 4. Otherwise it undoes a redemption.
	IF kind = trib.kind_no('reversal') AND trib.field_of(body, 5) IS NULL THEN
		kind := CASE
			WHEN trib.field_of(body, 3) IS NOT NULL THEN trib.kind_no('refund')
			ELSE trib.kind_no('refund_top_up')
		END;
		body := trib.field_of(body, kind - 34);
	END IF;
	-- Each of these bodies begins with of_incarnation and of_seq. Refunds may have of_node too.
	node := CASE kind
		WHEN trib.kind_no('refund') THEN trib.field_of(body, 3)
		WHEN trib.kind_no('refund_top_up') THEN trib.field_of(body, 40)
	END;
	RETURN ARRAY[coalesce(trib.number_of(node), own[1]), trib.int_of(body, 1), trib.int_of(body, 2)];
END
$$;
