-- Lots that pay only for one item, such as packages. common/core/ledger/items.h has their invariants, EN1 to EN3.
--
-- Their slices are in trib.holding and trib.transit like all others, and trib.lot_terms marks their lots. So each sum
-- that means the balance must leave out the lots of that table. Sums of what the chain owes include them.

-- Each slice of such a lot that has something left, with the lot's terms. A slice in transit counts for the holder
-- that gets it; its other terms are in the pool's row.
--
-- Read it by account. OFFSET 0 keeps the terms a lookup by index: after an import the tables have no statistics yet,
-- and the planner would scan all of trib.lot_terms for each account.
CREATE OR REPLACE VIEW trib.item_slice AS
	SELECT s.*, t.item, t.per_use, t.last_day
	FROM (
		SELECT account, lot, unit, node AS holder, principal, bonus, expires, issuer, issued_at,
			issued_principal, issued_bonus
		FROM trib.holding
		WHERE NOT is_empty
		UNION ALL
		SELECT w.account, w.lot, w.unit, trib.holder_of(w.store, w.incarnation), w.principal, w.bonus,
			p.expires, p.issuer, p.issued_at, p.issued_principal, p.issued_bonus
		FROM trib.transit w
		JOIN trib.holding p ON (p.account, p.lot, p.node, p.unit) = (w.account, w.lot, 0, w.unit)
	) s
	CROSS JOIN LATERAL (SELECT * FROM trib.lot_terms WHERE lot = s.lot OFFSET 0) t
	WHERE (s.principal | s.bonus) > 0;

-- Returns whether one of these accounts has ever bought or received a lot with an item.
CREATE OR REPLACE FUNCTION trib.has_any_item(accounts uuid[]) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (SELECT FROM trib.lot_terms WHERE account = ANY (accounts))
		OR EXISTS (SELECT FROM trib.transfer WHERE receiver = ANY (accounts) AND lot IS NOT NULL);
END
$$;

-- Returns the slices of these accounts' lots with an item: of each unit, those of the `most` lots that end first.
-- Coupons (unit 3) are listed for one day after their end, because the reader's time zone may be behind.
CREATE OR REPLACE FUNCTION trib.first_item_slices(accounts uuid[], today date, most integer)
RETURNS SETOF trib.item_slice
LANGUAGE plpgsql STABLE ROWS 1 AS $$
BEGIN
	RETURN QUERY
	SELECT (r.slice).*
	FROM (
		SELECT slice, dense_rank() OVER (PARTITION BY unit ORDER BY last_day, issued_at, lot) AS ordinal
		FROM unnest(accounts) k,
			LATERAL (SELECT i AS slice, i.* FROM trib.item_slice i WHERE i.account = k OFFSET 0) s
		WHERE (unit = 3 AND last_day < today - 1) IS NOT TRUE
	) r
	WHERE r.ordinal <= most;
END
$$;

-- Each pause and extension that has days, after its early end if it had one. See common/core/ledger/pause.h.
-- Each sale that was added later has a further row with the same number. After a restore, HQ may have added it twice.
CREATE OR REPLACE VIEW trib.pause AS
	SELECT coalesce(p.adds_to, p.no) AS no, p.account, p.first_day, e.last_day, p.action = 'extend' AS is_free,
		p.periods, p.lots
	FROM trib.pause_change p
	CROSS JOIN LATERAL (
		SELECT least(p.last_day, min(r.last_day))
		FROM trib.pause_change r
		WHERE r.ended @> ARRAY[coalesce(p.adds_to, p.no)]
	) e(last_day)
	WHERE p.action <> 'resume' AND e.last_day >= p.first_day
		AND (p.adds_to IS NULL OR NOT EXISTS (
			SELECT FROM trib.pause_change x
			WHERE (x.adds_to, x.periods, x.lots) = (p.adds_to, p.periods, p.lots) AND x.no < p.no
		));

-- The last day of each lot with an item. A pause moves it, unless the pause begins after the day that the earlier
-- pauses and the extensions have led to (EN10).
CREATE OR REPLACE VIEW trib.lot_last_day AS
	SELECT t.lot, extended.last_day + (
		SELECT coalesce(sum(x.days), 0)::integer
		FROM (
			SELECT lower(r), trib.count_days(r), sum(trib.count_days(r)) OVER (ORDER BY r)::integer
			FROM unnest((
				SELECT range_agg(daterange(p.first_day, p.last_day, '[]'))
				FROM trib.pause p
				WHERE p.lots @> ARRAY[t.lot] AND NOT p.is_free
			)) r
		) x(first_day, days, days_so_far)
		WHERE x.first_day <= extended.last_day + x.days_so_far - x.days
	) AS last_day
	FROM trib.lot_terms t
	LEFT JOIN LATERAL (
		SELECT t.last_day + coalesce(sum(p.last_day - p.first_day + 1), 0)::integer
		FROM trib.pause p
		WHERE p.lots @> ARRAY[t.lot] AND p.is_free
	) extended(last_day) ON true;

-- Returns that day for a lot whose terms have `by_terms`. Unlike the view, it adds nothing to its caller's plan.
CREATE OR REPLACE FUNCTION trib.package_last_day(of_lot bigint, by_terms date)
RETURNS date
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
	IF NOT EXISTS (SELECT FROM trib.pause_change WHERE lots @> ARRAY[of_lot]) THEN
		RETURN by_terms;
	END IF;
	RETURN (SELECT last_day FROM trib.lot_last_day WHERE lot = of_lot);
END
$$;

-- Returns the pauses and extensions that were decided for the buyer after this sale was made. They include those of
-- the account into which the buyer's was merged by then. HQ waits for the entries of the host that asks, so a sale of
-- that host is later than the decision, whatever its clock says, unless it was in quarantine. So is a sale that
-- covers a down message which HQ wrote after the decision. Booking queues each in trib.card_due (EN10).
CREATE OR REPLACE FUNCTION trib.pauses_after(buyer uuid, of_store integer, of_incarnation integer, of_seq bigint)
RETURNS SETOF bigint
LANGUAGE plpgsql STABLE ROWS 1 AS $$
DECLARE
	kin uuid[] := trib.kin(trib.root(buyer));
	sold_at timestamptz;
BEGIN
	IF NOT EXISTS (SELECT FROM trib.pause_change WHERE account = ANY (kin)) THEN
		RETURN;
	END IF;
	-- Field 12 is the entry's down_seq, and 4 the message's wall_ms. Unlike m.at, that survives a restore.
	SELECT greatest(e.at, to_timestamp(trib.number_of(trib.field_of(m.bytes, 4)) / 1000.0)) INTO sold_at
	FROM trib.entry_at(of_store, of_incarnation, of_seq) e
	LEFT JOIN LATERAL (
		SELECT bytes
		FROM trib.down_log
		WHERE store = of_store AND incarnation = of_incarnation AND is_time_verified AND part IS NULL
			AND seq <= trib.number_of(trib.field_of(e.bytes, 12))
		ORDER BY seq DESC
		LIMIT 1
	) m ON true;
	RETURN QUERY
	WITH RECURSIVE owner(account, since_no) AS (
		SELECT buyer, 0::bigint
		UNION
		SELECT m.stays, d.no
		FROM owner o
		JOIN trib.account_merge m ON m.gone = o.account
		JOIN trib.card_decision d ON d.account = o.account AND d.action = 'merge'
	)
	SELECT p.no
	FROM owner o
	JOIN trib.pause_change p ON p.account = o.account AND p.no > o.since_no
	JOIN trib.card_decision d ON d.no = p.no
	WHERE p.action <> 'resume' AND p.adds_to IS NULL AND d.at > sold_at
		AND (
			(d.store = of_store AND trib.is_active(trib.holder_of(of_store, of_incarnation))) IS NOT TRUE
			OR EXISTS (
				SELECT FROM trib.exception e
				WHERE e.kind = 'quarantined' AND e.store = of_store
					AND (e.evidence->>'seq')::bigint = of_seq
					AND (e.evidence->>'incarnation')::integer = of_incarnation
			)
		)
	ORDER BY p.no;
END
$$;

-- Queues what booking could not, because a restore had lost a pause, an extension or a merge of this account. `since`
-- is the time of that decision, which has just been recovered. It has seen the sales that were booked before then.
CREATE OR REPLACE FUNCTION trib.queue_missed_pauses(of uuid, since timestamptz) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.card_due (what, account, pause_no, sold)
	SELECT 'pause', account, no, sold
	FROM trib.kin(trib.root(of)) kin,
		LATERAL (
			SELECT account, store, incarnation, seq, ARRAY[store, incarnation, seq, 0] AS sold
			FROM trib.membership
			WHERE account = ANY (kin) AND booked_at > since
			UNION ALL
			SELECT account, trib.lot_issuer(lot), ((lot >> 32) & 1023)::int4, lot & 4294967295, ARRAY[lot]
			FROM trib.lot_terms
			WHERE account = ANY (kin) AND booked_at > since AND last_day IS NOT NULL
		) sale,
		trib.pauses_after(account, store, incarnation, seq) no
	WHERE NOT EXISTS (
		SELECT FROM trib.card_due d WHERE (d.account, d.pause_no, d.sold) = (sale.account, no, sale.sold)
	)
	ORDER BY no, seq DESC -- free days follow the last period
$$;

-- Returns what trib-hq needs to add `sold` to a pause or extension, as numbers with spaces between them: the pause's
-- number, 1 if it is free, its first and last day, and `sold`. That is a lot, or the four numbers of a period. Returns
-- null if the request did not mean it, if it had ended before an extension, or if it has the days already.
CREATE OR REPLACE FUNCTION trib.missed_pause(pause_no bigint, sold bigint[])
RETURNS text
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
	epoch date := '1970-01-01';
	p trib.pause_change := (SELECT x FROM trib.pause_change x WHERE no = pause_no);
	kin uuid[] := trib.kin(trib.root(p.account));
	is_for_all boolean := p.tier IS NULL AND p.lot IS NULL;
	is_free boolean := p.action = 'extend';
BEGIN
	IF cardinality(sold) = 1 THEN
		PERFORM
		FROM trib.lot_last_day l
		WHERE l.lot = sold[1] AND (is_for_all OR l.lot = p.lot) AND trib.lot_receiver(l.lot) IS NULL
			AND (l.last_day >= p.first_day OR NOT is_free)
			AND NOT EXISTS (SELECT FROM trib.pause x WHERE x.lots @> sold AND x.no = p.no);
	ELSE
		PERFORM
		FROM (
			WITH period AS (
				SELECT ARRAY[m.store, m.incarnation, m.seq, m.transfer_no] AS key, m.tier, m.last_day,
					daterange(m.receipt_first_day, m.receipt_first_day + m.days) AS as_sold,
					m.ended_on IS NULL AND m.given_on IS NULL
						AND (m.refunded = 0 OR m.refunded < m.paid) AS is_held
				FROM trib.membership_held m
				WHERE m.account = ANY (kin)
			), named AS (
				SELECT m.*
				FROM trib.pause x
				CROSS JOIN generate_series(1, cardinality(x.periods), 4) i
				JOIN period m ON m.key = x.periods[i : i + 3]
				WHERE x.account = ANY (kin) AND x.no = p.no
			)
			SELECT
			FROM period m
			WHERE m.key = sold AND m.is_held AND (is_for_all OR m.tier = p.tier)
				-- The tier review may not have moved `last_day` yet by a pause that was just added.
				AND (m.last_day >= p.first_day OR NOT is_free OR p.first_day - upper(m.as_sold) < (
					SELECT sum(x.last_day - greatest(x.first_day, lower(m.as_sold)) + 1)
					FROM trib.pause x
					WHERE x.account = ANY (kin) AND x.periods = sold
						AND daterange(x.first_day, x.last_day, '[]') && m.as_sold
				))
				-- Each tier gets the free days only once. They end with a later period that had them.
				AND NOT EXISTS (
					SELECT
					FROM named n
					WHERE n.key = m.key OR is_free AND n.tier = m.tier
						AND (n.is_held OR lower(n.as_sold) > lower(m.as_sold))
				)
		) missed;
	END IF;
	IF NOT FOUND OR NOT EXISTS (SELECT FROM trib.pause WHERE account = p.account AND no = p.no) THEN
		RETURN NULL;
	END IF;
	RETURN array_to_string(ARRAY[p.no, is_free::integer, p.first_day - epoch, p.last_day - epoch] || sold, ' ');
END
$$;

-- Returns whether the package has a pause that is neither over nor free.
CREATE OR REPLACE FUNCTION trib.is_package_paused(of_lot bigint) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (
		SELECT FROM trib.pause WHERE lots @> ARRAY[of_lot] AND NOT is_free AND last_day >= trib.chain_today()
	);
END
$$;

-- Returns what the packages of these accounts are worth at their list prices. Unit 1 is value.
CREATE OR REPLACE FUNCTION trib.package_value(accounts uuid[])
RETURNS bigint
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
	RETURN (
		SELECT coalesce(sum(s.principal + s.bonus), 0)::bigint
		FROM unnest(accounts) k(account),
			LATERAL (SELECT * FROM trib.item_slice WHERE account = k.account AND unit = 1 OFFSET 0) s
	);
END
$$;

-- Returns what was paid for the uses that the packages of these accounts have left. Unit 1 is value.
CREATE OR REPLACE FUNCTION trib.package_principal(accounts uuid[])
RETURNS bigint
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
	RETURN (
		SELECT coalesce(sum(s.principal), 0)::bigint
		FROM unnest(accounts) k(account),
			LATERAL (SELECT * FROM trib.item_slice WHERE account = k.account AND unit = 1 OFFSET 0) s
	);
END
$$;

-- The lots with an item that each account has had: those that were issued to it, and those that it has received.
CREATE OR REPLACE VIEW trib.item_lot AS
	SELECT account, lot FROM trib.lot_terms
	UNION ALL
	SELECT receiver, lot FROM trib.transfer WHERE lot IS NOT NULL;

-- Each transfer of a period: the receiver has its days after `day`.
CREATE OR REPLACE VIEW trib.membership_transfer AS
	SELECT no, store, incarnation, seq, giver, receiver, day, days_used FROM trib.transfer WHERE seq IS NOT NULL;

-- Returns the account that has a transferred package now, after merges. Returns null if it was never transferred.
CREATE OR REPLACE FUNCTION trib.lot_receiver(of_lot bigint) RETURNS uuid LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (SELECT trib.root(receiver) FROM trib.transfer WHERE lot = of_lot ORDER BY no DESC LIMIT 1);
END
$$;

-- The same, given the store, incarnation and seq of its top-up.
CREATE OR REPLACE FUNCTION trib.package_receiver(integer, integer, bigint) RETURNS uuid LANGUAGE sql STABLE AS $$
	SELECT trib.lot_receiver(($1::bigint << 42) | ($2::bigint << 32) | $3)
$$;

-- The same for a membership, given the store, incarnation and seq of its sale.
CREATE OR REPLACE FUNCTION trib.membership_receiver(integer, integer, bigint)
RETURNS uuid
LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (
		SELECT trib.root(receiver)
		FROM trib.transfer
		WHERE (store, incarnation, seq) = ($1, $2, $3)
		ORDER BY no DESC
		LIMIT 1
	);
END
$$;

-- Returns the slices that refunds of uses have put on an account after it gave their package away. They must follow
-- the package. There are none while a restore has not booked all of the account's decisions again.
CREATE OR REPLACE FUNCTION trib.given_slices(of uuid)
RETURNS TABLE (lot bigint, holder integer, receiver uuid)
LANGUAGE plpgsql STABLE ROWS 1 AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN QUERY
	SELECT s.lot, s.holder, trib.lot_receiver(s.lot)
	FROM (SELECT DISTINCT t.lot FROM trib.transfer t WHERE t.giver = ANY (kin)) given,
		LATERAL (SELECT * FROM trib.item_slice i WHERE i.account = of AND i.lot = given.lot OFFSET 0) s
	WHERE trib.lot_receiver(s.lot) <> kin[1]
		AND NOT EXISTS (SELECT FROM trib.card_redo_open WHERE account = ANY (kin) OR s.lot = ANY (lots));
END
$$;

-- An offline seller can pay the buyer for refunded uses of a transferred package. Returns these refunds (38) and their
-- reversals (51, 4) for the packages that the account has received last, so that their records include them. An effect
-- (15) has a lot (1), and bit 62 marks a credit lot.
CREATE OR REPLACE FUNCTION trib.givers_refunds(of uuid)
RETURNS TABLE (store integer, incarnation integer, seq bigint, bytes bytea)
LANGUAGE plpgsql STABLE ROWS 1 AS $$
DECLARE
	p record;
BEGIN
	FOR p IN
		SELECT lot, unnest(trib.kin(i.account)) AS buyer
		FROM trib.transfer t
		JOIN trib.lot_terms i USING (lot)
		WHERE t.receiver = $1 AND NOT trib.are_kin(i.account, $1)
			AND t.no = (SELECT max(no) FROM trib.transfer WHERE lot = t.lot)
	LOOP
		RETURN QUERY
		SELECT e.store, e.incarnation, e.seq, e.bytes
		FROM trib.account_entry e
		WHERE e.of = p.buyer AND e.kind = ANY (trib.kind_nos('refund_top_up', 'reversal')) AND CASE
			WHEN trib.is_booked(e.store, e.incarnation, e.seq) THEN
				(e.kind = trib.kind_no('refund_top_up')
					OR trib.field_of(trib.field_of(e.bytes, 51), 4) IS NOT NULL)
				AND p.lot IN (
					SELECT trib.sint_of(x, 1) & ~(1::bigint << 62)
					FROM trib.fields_of(e.bytes, 15) x
				)
		END;
	END LOOP;
END
$$;

-- Returns whether a customer can go to the store, and have its lots paid out. HQ pays for all others. ONLINE has no
-- till, and its gateways refund a payment only once, and only for a year.
CREATE OR REPLACE FUNCTION trib.pays_out(s trib.store) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
	SELECT s.store <> 0 AND s.state <> 'closed' AND s.code <> 'ONLINE'
$$;

-- Returns the code of the store that can pay a package out: its issuer, or null. The issuer's receipt names the buyer,
-- so no store pays out a transferred package.
CREATE OR REPLACE FUNCTION trib.payout_store(lot bigint) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT code
	FROM trib.store s
	WHERE store = trib.lot_issuer(lot) AND trib.pays_out(s) AND trib.lot_receiver(lot) IS NULL
$$;

-- Returns the top-up (35) that sold a package, or no row for any other lot. A lot's number is its entry's position.
CREATE OR REPLACE FUNCTION trib.package_top_up(lot bigint) RETURNS TABLE (account uuid, bytes bytea)
LANGUAGE plpgsql STABLE ROWS 1 AS $$
BEGIN
	IF trib.lot_holder($1) <> 0 AND EXISTS (SELECT FROM trib.lot_terms t WHERE t.lot = $1) THEN
		RETURN QUERY
			SELECT e.account, e.bytes
			FROM trib.entry_at(trib.lot_issuer($1), (($1 >> 32) & 1023)::integer, $1 & 4294967295) e
			WHERE e.kind = trib.kind_no('top_up');
	END IF;
END
$$;

-- Returns the top-up that HQ has paid out by this entry of its own, or no row if the amount went onto the card. The
-- body (38) has of_node (40), of_incarnation (1), of_seq (2), and a tender (5) with its type (1).
CREATE OR REPLACE FUNCTION trib.paid_by_hq(incarnation integer, seq bigint)
RETURNS TABLE (of_store bigint, of_incarnation bigint, of_seq bigint)
LANGUAGE plpgsql STABLE ROWS 1 AS $$
BEGIN
	RETURN QUERY
		SELECT trib.int_of(body, 40), trib.int_of(body, 1), trib.int_of(body, 2)
		FROM trib.entry_at(0, $1, $2) e, trib.field_of(e.bytes, 38) body
		WHERE trib.field_of(trib.field_of(body, 5), 1) <> 'stored_value';
END
$$;

-- Returns the buyers of the packages that an account or its kin have received.
CREATE OR REPLACE FUNCTION trib.buyers_for(of uuid) RETURNS SETOF uuid LANGUAGE plpgsql STABLE STRICT ROWS 1 AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN QUERY
		SELECT DISTINCT i.account
		FROM trib.transfer t
		JOIN trib.lot_terms i USING (lot)
		WHERE t.receiver = ANY (kin);
END
$$;

-- Returns HQ's refunds of top-ups (38) to all who have received a package that these accounts gave away. Such a payout
-- lowers the buyer's top-ups, or two members could earn a tier for nothing.
CREATE OR REPLACE FUNCTION trib.receivers_payouts(kin uuid[])
RETURNS TABLE (store integer, incarnation integer, seq bigint, kind smallint, amount bigint)
LANGUAGE plpgsql STABLE ROWS 1 AS $$
DECLARE
	other uuid;
BEGIN
	FOR other IN
		SELECT DISTINCT unnest(trib.kin(later.receiver))
		FROM trib.transfer t
		JOIN trib.transfer later USING (lot)
		WHERE t.giver = ANY (kin)
	LOOP
		RETURN QUERY
		SELECT e.store, e.incarnation::integer, e.seq, e.kind, e.amount
		FROM trib.entries_of_account(other) e
		WHERE e.store = 0 AND e.kind = trib.kind_no('refund_top_up');
	END LOOP;
END
$$;

-- Returns whether a credit lot has paid for the buyer's entry, whose value may once have been bonus. An effect (15) has
-- a lot (1), and bit 62 marks a credit lot. A top-up (35) says what the balance has paid (18). That part reaches the
-- credit lot only by a refund (37) whose slice (5) is of a closed lot (7).
CREATE OR REPLACE FUNCTION trib.has_doubtful_credit(buyer uuid, entry bytea)
RETURNS boolean
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
	RETURN EXISTS (
		SELECT
		FROM trib.fields_of(entry, 15) effect, trib.sint_of(effect, 1) paying(lot),
			trib.package_top_up(paying.lot & ~(1::bigint << 62)) t
		WHERE paying.lot >> 62 = 1 AND trib.int_of(trib.field_of(t.bytes, 35), 18) > 0
			AND EXISTS (
				SELECT
				FROM unnest(trib.kin(buyer)) k, LATERAL (
					SELECT e.bytes
					FROM trib.account_entry e
					WHERE e.of = k AND e.kind = trib.kind_no('refund')
						AND trib.is_booked(e.store, e.incarnation, e.seq)
					OFFSET 0 -- an entry in quarantine may be malformed
				) r, trib.fields_of(trib.field_of(r.bytes, 37), 5) back
				WHERE trib.sint_of(back, 1) = paying.lot AND trib.int_of(back, 7) > 0
			)
	);
END
$$;

-- Returns what an entry takes from each lot of value. An effect (15) has a lot (1), a unit (2), principal (3) and
-- bonus (4).
CREATE OR REPLACE FUNCTION trib.lots_taken(entry bytea) RETURNS TABLE (lot bigint, fen bigint, bonus bigint)
LANGUAGE plpgsql IMMUTABLE ROWS 2 AS $$
BEGIN
	RETURN QUERY
	SELECT trib.sint_of(x, 1), -p - b, -b
	FROM trib.fields_of(entry, 15) x, trib.sint_of(x, 3) p, trib.sint_of(x, 4) b
	WHERE trib.int_of(x, 2) = 1 AND p + b < 0;
END
$$;

-- Returns the struct buyer of hq/core/payout.h for the refund of the buyer's entry to the accounts `kin`, or null if
-- the buyer is one of them.
CREATE OR REPLACE FUNCTION trib.other_buyer(buyer uuid, entry bytea, kin uuid[])
RETURNS json
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
	buyers uuid[];
BEGIN
	IF buyer = ANY (kin) THEN
		RETURN NULL;
	END IF;
	buyers := trib.kin(buyer);
	RETURN json_build_object(
		'has_doubtful_credit', trib.has_doubtful_credit(buyer, entry),
		'lots', (
			SELECT json_agg(json_build_object('lot', t.lot, 'is_held', t.lot IN (
				SELECT lot FROM trib.holding WHERE account = ANY (buyers) AND (principal | bonus) > 0
				UNION ALL
				SELECT lot FROM trib.transit WHERE account = ANY (buyers) AND (principal | bonus) > 0
			)))
			FROM trib.lots_taken(entry) t
		),
		'entries', (
			SELECT json_agg(encode(e.bytes, 'hex'))
			FROM unnest(buyers) k, LATERAL (
				SELECT bytes
				FROM trib.account_entry
				WHERE of = k
					AND kind = ANY (trib.kind_nos('refund', 'refund_top_up', 'expired', 'reversal',
						'revived', 'booked_late', 'adjusted', 'booked_out'))
					AND trib.is_booked(store, incarnation, seq)
				OFFSET 0
			) e
		)
	);
END
$$;

-- Returns the bodies of these accounts' refunds of top-ups (38), and with the sign -1 those of their reversals (51, 4).
-- The first effect (15) has the lot (1) or its credit lot. `to_tender` is the amount (3), without what an earlier
-- refund had put into the credit lot.
CREATE OR REPLACE FUNCTION trib.top_up_refunds(accounts uuid[])
RETURNS TABLE (lot bigint, sign integer, body bytea, to_tender bigint)
LANGUAGE plpgsql STABLE ROWS 2 AS $$
BEGIN
	RETURN QUERY
	SELECT f.lot, e.sign, b, e.sign * greatest(trib.int_of(b, 3) - coalesce((
		SELECT max(-e.sign * trib.sint_of(x, 3))
		FROM trib.fields_of(e.bytes, 15) x
		WHERE trib.sint_of(x, 1) = f.lot | (1::bigint << 62) AND e.sign * trib.sint_of(x, 3) < 0
	), 0), 0)
	FROM (SELECT DISTINCT unnest(accounts)) k(account), LATERAL (
		SELECT bytes, CASE kind WHEN trib.kind_no('refund_top_up') THEN 1 ELSE -1 END AS sign
		FROM trib.account_entry
		WHERE of = k.account AND kind = ANY (trib.kind_nos('refund_top_up', 'reversal'))
			AND trib.is_booked(store, incarnation, seq)
		OFFSET 0 -- an entry in quarantine may be malformed
	) e, coalesce(trib.field_of(e.bytes, 38), trib.field_of(trib.field_of(e.bytes, 51), 4)) b,
		LATERAL (
			SELECT trib.sint_of(x, 1) & ~(1::bigint << 62) FROM trib.fields_of(e.bytes, 15) x LIMIT 1
		) f(lot)
	WHERE b IS NOT NULL;
END
$$;

-- Returns the fen by which the refunds of a transferred package to all its holders exceed what its tender has paid.
CREATE OR REPLACE FUNCTION trib.tender_overpaid(package bigint, paid bigint)
RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (
		SELECT greatest(sum(r.to_tender) - paid, 0)
		FROM trib.top_up_refunds(ARRAY(
			SELECT unnest(trib.kin(giver) || trib.kin(receiver)) FROM trib.transfer WHERE lot = package
		)) r
		WHERE r.lot = package
	);
END
$$;

-- Returns each PayingLot of HQ's refunds to those who have received a purchase that these accounts gave away. A refund
-- (37) or a top-up's refund (38) has one slice (5, 17), with the new lot (1) and these messages (10).
CREATE OR REPLACE FUNCTION trib.paying_lots(givers uuid[])
RETURNS TABLE (new_lot bigint, lot bigint, above_share bigint, uncharged bigint, final_refunds bigint)
LANGUAGE plpgsql STABLE ROWS 1 AS $$
DECLARE
	other uuid;
BEGIN
	FOR other IN
		SELECT DISTINCT unnest(trib.kin(later.receiver))
		FROM trib.transfer t, LATERAL (
			SELECT x.receiver FROM trib.transfer x WHERE x.lot = t.lot
			UNION ALL
			SELECT x.receiver
			FROM trib.transfer x
			WHERE (x.store, x.incarnation, x.seq) = (t.store, t.incarnation, t.seq)
		) later
		WHERE t.giver = ANY (givers)
	LOOP
		RETURN QUERY
		SELECT trib.sint_of(back, 1), trib.sint_of(p, 1), trib.sint_of(p, 2), trib.sint_of(p, 3),
			trib.int_of(p, 4)
		FROM (
			SELECT trib.field_of(bytes, kind) AS body,
				CASE kind WHEN trib.kind_no('refund') THEN 5 ELSE 17 END AS field
			FROM trib.account_entry
			WHERE of = other AND store = 0 AND kind = ANY (trib.kind_nos('refund', 'refund_top_up'))
			OFFSET 0
		) e, trib.fields_of(e.body, e.field) back, trib.fields_of(back, 10) p;
	END LOOP;
END
$$;

-- Returns what these add to the records of the accounts' lots: lot, above_share and final_refunds of each, all
-- separated by spaces.
CREATE OR REPLACE FUNCTION trib.receivers_records(givers uuid[]) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN array_to_string(ARRAY(
		SELECT concat_ws(' ', p.lot, sum(p.above_share), max(p.final_refunds))
		FROM trib.paying_lots(givers) p
		WHERE EXISTS (SELECT FROM trib.holding h WHERE h.account = ANY (givers) AND h.lot = p.lot OFFSET 0)
		GROUP BY p.lot
	), ' ');
END
$$;

-- Returns at most how much of the principal that receivers have got for a purchase should have been bonus. A store that
-- did not know of their refunds may have reversed a top-up's refund, or made one for the merchant's cause (9) that
-- deducted too little (19).
-- A reversal is harmless if a refund that closes the lot (not 12) stands, and leaves the receivers as much: it has the
-- merchant's cause, or has paid money and so voided all bonus, or has the cause and the use (10) of the reversed ones.
CREATE OR REPLACE FUNCTION trib.bonus_uncharged(purchase record) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
DECLARE
	kin uuid[] := trib.kin(purchase.account);
BEGIN
	RETURN (
		SELECT coalesce(sum(greatest(
			CASE WHEN r.is_reversed AND r.is_harmless IS NOT TRUE THEN p.uncharged END,
			CASE WHEN r.by_merchant > 0 THEN least(p.above_share, p.above_in_all - r.deducted) END,
			0
		)), 0)
		FROM (SELECT *, sum(above_share) OVER (PARTITION BY lot) AS above_in_all FROM trib.paying_lots(kin)) p
		JOIN (
			SELECT lot, bool_or(sign < 0) AS is_reversed,
				sum(sign) FILTER (WHERE closes) > 0 AND (
					sum(sign) FILTER (WHERE closes AND cause = 2) > 0
					OR sum(to_tender) FILTER (WHERE closes) > 0
					OR count(DISTINCT (cause, trib.int_of(body, 10))) FILTER (WHERE closes) = 1
				) AS is_harmless,
				sum(sign) FILTER (WHERE cause = 2) AS by_merchant,
				max(trib.int_of(body, 19)) FILTER (WHERE cause = 2) AS deducted
			FROM trib.top_up_refunds(kin), trib.int_of(body, 9) cause,
				LATERAL (SELECT coalesce(trib.int_of(body, 12), 0) = 0) c(closes)
			GROUP BY lot
		) r USING (lot)
		WHERE p.new_lot IN (
			SELECT lot
			FROM trib.put_back
			WHERE (store, incarnation, seq) = (purchase.store, purchase.incarnation, purchase.seq)
		)
	);
END
$$;

-- Opens the exception `transfer_overpaid` for each purchase that the account has given away, if both sides together
-- have got too much. A store can cause that offline. A second exception has only what the first one lacks.
-- It reads only live entries, because blocks wait for the same job (B214).
CREATE OR REPLACE FUNCTION trib.sweep_giver(of uuid) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	has_refunds boolean;
	given record;
	e record;
	txn text;
	fen bigint;
BEGIN
	FOR given IN
		SELECT DISTINCT lot, coalesce(store, trib.lot_issuer(lot)) AS store,
			coalesce(incarnation, (lot >> 32) & 1023)::integer AS incarnation,
			coalesce(seq, lot & 4294967295) AS seq
		FROM trib.transfer
		WHERE giver = ANY (kin)
	LOOP
		has_refunds := coalesce(has_refunds, EXISTS (SELECT FROM trib.top_up_refunds(kin)));
		EXIT WHEN NOT has_refunds;
		SELECT a.account, a.store, a.incarnation, a.seq, a.amount, a.bytes
		INTO e
		FROM trib.account_entry a
		WHERE a.of = ANY (kin)
			AND (a.store, a.incarnation, a.seq) = (given.store, given.incarnation, given.seq);
		CONTINUE WHEN NOT FOUND OR NOT EXISTS (SELECT FROM trib.lots_taken(e.bytes));
		fen := trib.tender_overpaid(given.lot, e.amount) + trib.bonus_uncharged(e);
		CONTINUE WHEN fen = 0;

		txn := trib.txn_name(e.store, e.incarnation, e.seq);
		SELECT fen - coalesce(sum((evidence->>'amount')::bigint), 0)
		INTO fen
		FROM trib.exception
		WHERE kind = 'transfer_overpaid' AND evidence->>'txn' = txn;
		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'transfer_overpaid', e.store, kin[1], jsonb_build_object('txn', txn, 'amount', fen)
		WHERE fen > 0;
	END LOOP;
END
$$;
