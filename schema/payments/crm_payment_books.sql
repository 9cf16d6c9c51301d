-- What trib-crm reads of the books before it refunds an online payment. Each function of `book` is SECURITY DEFINER,
-- and returns nothing unless the login sees the whole chain (B12). `txn` is the payment's top-up or sale.

-- Returns the lot that an entry issues, as lot_id() of common/core/ids.h does.
CREATE OR REPLACE FUNCTION trib.lot_at(store integer, incarnation integer, seq bigint)
RETURNS bigint
LANGUAGE sql IMMUTABLE
	RETURN (store::bigint << 42) | (incarnation::bigint << 32) | seq;

-- Returns what all holders have of these accounts' lot, with what is in transit. Unit 1 is value. Unit 2 is points,
-- and a null lot means all of them.
CREATE OR REPLACE FUNCTION trib.left_of_lot(accounts uuid[], of_unit integer, of_lot bigint)
RETURNS bigint
LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(principal + bonus), 0)::bigint
	FROM (
		SELECT account, lot, unit, principal, bonus FROM trib.holding
		UNION ALL
		SELECT account, lot, unit, principal, bonus FROM trib.transit
	) s
	WHERE account = ANY (accounts) AND unit = of_unit AND lot = coalesce(of_lot, lot)
$$;

-- Returns the txn that a payment's order has in the books. That differs from the txn that ONLINE has answered if its
-- host then ran on an old copy of its journal (MD26). Null: the books have another member's membership under that txn,
-- and do not have this order yet.
CREATE OR REPLACE FUNCTION book.txn_of_payment(payment crm.payment)
RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT coalesce(
		(
			SELECT trib.txn_name(o.store, o.incarnation, o.seq)
			FROM trib.ambiguous_txn a
			JOIN trib.late_order o ON o.store = trib.store_of(a.holder)
				AND o.order_no = coalesce(payment.order_no, payment.number)
			WHERE (a.code, a.incarnation) = (s.code, p.incarnation)
				AND p.seq BETWEEN a.first_seq AND a.last_seq
				AND trib.holder_of(o.store, o.incarnation) = a.holder AND o.verb > 0
			LIMIT 1
		),
		CASE WHEN m.account IS NULL OR m.account = ANY (trib.kin(payment.account)) THEN payment.txn END
	)
	FROM trib.position_of_txn(payment.txn) p
	JOIN trib.store s USING (store)
	LEFT JOIN trib.membership m USING (store, incarnation, seq)
	WHERE trib.sees_chain()
$$;

-- Returns, for a membership's sale: the txns of its own store's refunds that have `credited` (10) money to the card,
-- what is left of that store credit, and all that a refund for the merchant's cause would pay: the rest of the price
-- if a gateway has paid, and otherwise the days left. No row: the sale is not booked.
CREATE OR REPLACE FUNCTION book.membership_credits(txn text, is_by_gateway boolean)
RETURNS TABLE (credits text[], store_credit bigint, merchant_refund bigint)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT c.txns, c.rest, CASE WHEN is_by_gateway THEN c.rest + m.paid - coalesce(r.refunded, 0) ELSE (
		SELECT coalesce(sum(trib.unearned(paid, refunded, days, paid_days, trib.chain_today(), 0)), 0)::bigint
		FROM trib.membership_now n
		WHERE (n.account, n.store, n.incarnation, n.seq) = (m.account, m.store, m.incarnation, m.seq)
	) END
	FROM trib.position_of_txn(txn) p
	JOIN trib.membership m USING (store, incarnation, seq)
	LEFT JOIN trib.receipt r USING (store, incarnation, seq)
	CROSS JOIN LATERAL (
		SELECT array_agg(concat_ws('-', s.code, f.incarnation, f.seq) ORDER BY f.incarnation, f.seq),
			coalesce(sum(trib.left_of_lot(
				trib.kin(m.account), 1, trib.lot_at(f.store, f.incarnation, f.seq)
			)), 0)::bigint
		FROM trib.membership_refund f
		JOIN trib.store s ON s.store = f.store
		CROSS JOIN trib.entry_at(f.store, f.incarnation, f.seq) e
		WHERE (f.of_store, f.of_incarnation, f.of_seq, f.store) = (m.store, m.incarnation, m.seq, m.store)
			AND trib.field_of(trib.field_of(e.bytes, trib.kind_no('refund')), 10) IS NOT NULL
	) c(txns, rest)
	WHERE trib.sees_chain()
$$;

-- Returns whether the member has had nothing from a top-up, package or membership that would outlast its refund (CR28).
-- Null: the order is not booked, or an offline store may grant its tier. A welcome coupon does not depend on the order,
-- but any other reward from its day on may.
--
-- A top-up has its `gives` (4) with their `points` (3), and the `tier` (7) before it. A sale has its `points_earned`
-- (6), and the `tier` (8) that priced it. Bit 62 marks a credit lot, into which a package's cancellation pays.
CREATE OR REPLACE FUNCTION book.is_unused(payment crm.payment, today date)
RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
DECLARE
	o record;
	m record;
	kin uuid[];
	later bytea[];
	is_rewarded boolean;
	is_unused boolean;
	gives_tier boolean;
	own_tier bytea;
	points bigint;
BEGIN
	SELECT p.*, e.account, e.amount, e.at, trib.lot_at(p.store, p.incarnation, p.seq) AS lot,
		trib.field_of(e.bytes, trib.kind_no('top_up')) AS top_up,
		trib.field_of(e.bytes, trib.kind_no('sale')) AS sale
	INTO o
	FROM trib.position_of_txn(book.txn_of_payment(payment)) p
	CROSS JOIN trib.entry_at(p.store, p.incarnation, p.seq) e
	WHERE e.order_no = coalesce(payment.order_no, payment.number);
	IF NOT FOUND OR NOT trib.sees_chain() THEN
		RETURN NULL;
	END IF;

	kin := trib.kin(o.account);
	later := ARRAY(
		SELECT e.bytes
		FROM trib.account_entry e -- no entry of the last days is archived
		WHERE e.of = ANY (kin) AND e.at >= o.at
			AND (e.store, e.incarnation, e.seq) <> (o.store, o.incarnation, o.seq)
			AND e.kind = ANY (trib.kind_nos('sale', 'top_up', 'points_redeemed'))
	);
	is_rewarded := EXISTS (
		SELECT
		FROM trib.reward w
		LEFT JOIN crm.campaign c ON c.id = w.campaign
		WHERE w.account = ANY (kin) AND w.given_on >= book.day_of(o.at)
			AND c.terms->>'trigger' IS DISTINCT FROM 'joined'
	);

	IF o.top_up IS NULL THEN
		SELECT * INTO m
		FROM trib.membership_held h
		WHERE h.account = ANY (kin) AND h.transfer_no = 0
			AND (h.store, h.incarnation, h.seq) = (o.store, o.incarnation, o.seq);
		is_unused := FOUND AND m.refunded = 0 AND m.ended_on IS NULL AND m.given_on IS NULL
			AND (m.first_day > today OR cardinality(later) = 0 AND NOT is_rewarded);
		gives_tier := m.first_day <= today;
		points := trib.int_of(o.sale, 6);
	ELSE
		-- After a refund, the tier that the member had before may rest on this top-up alone.
		own_tier := CASE WHEN EXISTS (
			SELECT
			FROM trib.account_entry e
			WHERE e.of = ANY (kin) AND e.at >= o.at
				AND e.kind = ANY (trib.kind_nos('refund', 'refund_top_up'))
		) THEN '' ELSE coalesce(trib.field_of(o.top_up, 7), '') END;
		is_unused := NOT is_rewarded
			AND (
				trib.left_of_lot(kin, 1, o.lot | (1::bigint << 62)) = o.amount
				OR EXISTS (
					SELECT FROM trib.holding h
					WHERE h.account = ANY (kin) AND h.lot = o.lot AND h.unit = 1
						AND h.issued_principal + h.issued_bonus
							= trib.left_of_lot(kin, 1, o.lot)
				)
			)
			AND NOT EXISTS (
				SELECT
				FROM unnest(later) entry
				CROSS JOIN (VALUES ('sale', 8), ('top_up', 7)) k(kind, tier)
				CROSS JOIN trib.field_of(entry, trib.kind_no(k.kind)) body
				WHERE body IS NOT NULL AND coalesce(trib.field_of(body, k.tier), '') <> own_tier
			);
		gives_tier := EXISTS (
			SELECT FROM trib.account a
			WHERE a.account = trib.root(o.account) AND convert_to(coalesce(a.tier, ''), 'UTF8') <> own_tier
		);
		points := (SELECT sum(trib.int_of(give, 3)) FROM trib.fields_of(o.top_up, 4) give);
	END IF;

	IF NOT is_unused OR trib.left_of_lot(kin, 2, NULL) < coalesce(points, 0) THEN
		RETURN false;
	END IF;
	PERFORM
	FROM trib.account_known k
	JOIN trib.incarnation_status i ON i.store = k.store AND i.state = 'active'
	WHERE gives_tier AND k.account = ANY (kin) AND k.store <> o.store AND i.last_seen < now() - interval '30 s';
	RETURN CASE WHEN NOT FOUND THEN true END;
END
$$;
