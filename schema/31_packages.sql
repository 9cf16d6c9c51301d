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
		UNION ALL
		SELECT w.account, w.lot, w.unit, trib.holder_of(w.store, w.incarnation), w.principal, w.bonus,
			p.expires, p.issuer, p.issued_at, p.issued_principal, p.issued_bonus
		FROM trib.transit w
		JOIN trib.holding p ON (p.account, p.lot, p.node, p.unit) = (w.account, w.lot, 0, w.unit)
	) s
	CROSS JOIN LATERAL (SELECT * FROM trib.lot_terms WHERE lot = s.lot OFFSET 0) t
	WHERE (s.principal | s.bonus) > 0;

-- Returns what the packages of these accounts are worth at their list prices. Unit 1 is value.
CREATE OR REPLACE FUNCTION trib.package_value(accounts uuid[]) RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(s.principal + s.bonus), 0)::bigint
	FROM unnest(accounts) k(account),
		LATERAL (SELECT * FROM trib.item_slice WHERE account = k.account AND unit = 1 OFFSET 0) s
$$;

-- Returns whether a customer can go to the store, and have its lots paid out. HQ pays for all others. ONLINE has no
-- till, and its gateways refund a payment only once, and only for a year.
CREATE OR REPLACE FUNCTION trib.pays_out(s trib.store) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
	SELECT s.store <> 0 AND s.state <> 'closed' AND s.code <> 'ONLINE'
$$;

-- Returns the code of the store that can pay a package out: its issuer, or null.
CREATE OR REPLACE FUNCTION trib.payout_store(lot bigint) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT code FROM trib.store s WHERE store = trib.lot_issuer(lot) AND trib.pays_out(s)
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
