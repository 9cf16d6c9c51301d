-- The basic reports: balances, cards, holdings, stores, day totals, the trial balance and exceptions. Ingest keeps the
-- tables behind them; their invariants B1 to B10 are in migrations 0004 and 0005.
--
-- Invariants
--   B11  Each slice in the pool that may expire has a row in trib.pool_expiry until it has expired.

-- One row for each account. `in_transit` is value that is in no holding, because it is on its way to a store.
-- Packages are no part of the balance (EN1).
CREATE OR REPLACE VIEW book.account_balance AS
	SELECT a.account, a.card_no_masked, a.account_type, a.tier,
		-- Most accounts have no decision about a card (B81), and need no call.
		CASE
			WHEN EXISTS (SELECT FROM trib.card_state c WHERE c.card = a.account)
				OR EXISTS (SELECT FROM trib.card_due d WHERE d.account = a.account)
				THEN trib.status_of(a.account)
			ELSE a.status
		END AS status,
		s.code AS home_store,
		coalesce(h.principal, 0)::bigint AS principal,
		coalesce(h.bonus, 0)::bigint AS bonus,
		coalesce(h.points, 0)::bigint AS points,
		a.points_owed,
		coalesce(t.value, 0)::bigint AS in_transit
	FROM trib.account a
	JOIN trib.store s ON s.store = a.home_store
	LEFT JOIN LATERAL (
		SELECT sum(principal) FILTER (WHERE unit = 1) AS principal, -- unit 1 value
			sum(bonus) FILTER (WHERE unit = 1) AS bonus,
			sum(principal) FILTER (WHERE unit = 2) AS points -- unit 2 points
		FROM trib.holding
		WHERE holding.account = a.account
			AND NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = holding.lot)
	) h ON true
	LEFT JOIN LATERAL (
		SELECT sum(principal + bonus) AS value
		FROM trib.transit
		WHERE transit.account = a.account AND unit = 1
			AND NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = transit.lot)
	) t ON true
	WHERE trib.sees_store(a.home_store);
SELECT trib.publish_view('account_balance', 'tributary_report');

-- The cards of each account. Only the finance role may read it.
CREATE OR REPLACE VIEW book.card AS
	SELECT c.account, c.card, c.masked AS card_no_masked
	FROM trib.card c
	WHERE trib.sees_store((SELECT a.home_store FROM trib.account a WHERE a.account = c.account));
SELECT trib.publish_view('card', 'tributary_finance');

-- One row for each slice. schema/stores/incarnations.sql explains how `h.node` encodes the store and the incarnation.
CREATE OR REPLACE VIEW book.holding AS
	SELECT trib.party_name(h.node & 1048575) AS node,
		h.account, h.lot, trib.unit_name(h.unit) AS unit, h.principal, h.bonus,
		trib.party_name(h.issuer) AS issuer, h.expires, i.incarnation,
		coalesce(i.state <> 'active', false) AS stranded
	FROM trib.holding h
	LEFT JOIN trib.incarnation i
		ON h.node <> 0 AND i.store = h.node & 1048575 AND i.incarnation = (h.node >> 20) + 1
	WHERE trib.sees_store(h.node & 1048575);
SELECT trib.publish_view('holding', 'tributary_report');

-- One row for each store.
CREATE OR REPLACE VIEW book.store_status AS
	SELECT s.code AS store, s.region, s.entity,
		CASE
			WHEN s.state <> 'enrolled' THEN s.state
			WHEN i.last_seen > trib.as_of() - interval '30 seconds' THEN 'online'
			ELSE 'offline'
		END AS state,
		i.incarnation,
		greatest(i.stored_seq, i.booked_seq) AS stored_seq,
		greatest(i.relayed_seq, i.booked_seq) AS relayed_seq,
		i.booked_seq, i.last_seen, i.rules_version
	FROM trib.store s
	LEFT JOIN trib.incarnation_status i ON i.store = s.store AND i.state = 'active'
	WHERE s.store <> 0 AND trib.sees_store(s.store);
SELECT trib.publish_view('store_status', 'tributary_report');

-- The totals of each store's business days.
CREATE OR REPLACE VIEW book.store_day AS
	SELECT s.code AS store, t.business_day, trib.total_kind_name(t.kind) AS kind,
		trib.tender_name(t.tender) AS tender, trib.ledger_unit_name(t.unit) AS unit, t.count, t.amount
	FROM trib.day_total t
	JOIN trib.store s USING (store)
	WHERE trib.sees_store(t.store);
SELECT trib.publish_view('store_day', 'tributary_report');

-- The postings by store and posting day. A ledger account's name includes its party, and tender_clearing (1) also its
-- tender. The ledger accounts points (4) and uses (5) have no party.
CREATE OR REPLACE VIEW book.trial_balance AS
	SELECT s.code AS store, p.business_day,
		trib.ledger_account_name(p.ledger_account) || CASE p.ledger_account
			WHEN 1 THEN '(' || trib.party_name(p.party1) || ', ' || trib.tender_name(p.party2) || ')'
			WHEN 4 THEN ''
			WHEN 5 THEN ''
			ELSE '(' || trib.party_name(p.party1) || ')'
		END AS ledger_account,
		trib.ledger_unit_name(p.unit) AS unit, p.debit, p.credit
	FROM trib.posting p
	JOIN trib.store s USING (store)
	WHERE trib.sees_store(p.store);
SELECT trib.publish_view('trial_balance', 'tributary_report');

-- One row for each exception, open or closed.
CREATE OR REPLACE VIEW book.exception AS
	SELECT e.id, e.kind, s.code AS store, e.account, e.opened_at, e.owner, e.state, e.evidence
	FROM trib.exception e
	LEFT JOIN trib.store s USING (store)
	WHERE trib.sees_store(e.store);
SELECT trib.publish_view('exception', 'tributary_report');

-- Usual stores and their refills. trib-hq decides both; hq/core/refill.h has the invariants.

-- Saves what trib-hq has made of the bookings up to `last_booking`, and notifies the old and the new usual store of a
-- change. Store 0 is none. A change is skipped if one of these stores has lost its host since trib-hq read the account.
CREATE OR REPLACE FUNCTION trib.save_usual_stores(last_booking bigint, changes jsonb)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off AS $$
BEGIN
	UPDATE trib.refill_cursor SET booking = last_booking;

	-- One statement for all accounts, because entries and grants wait for the writer meanwhile.
	WITH saved AS (
		UPDATE trib.account a
		SET usual_store = CASE c.store WHEN c.old_store THEN a.usual_store ELSE c.store END,
			last_seller = c.last_seller, last_granted = c.last_granted
		FROM jsonb_to_recordset(changes) AS c(
			account uuid, old_store integer, store integer, last_seller integer, last_granted integer,
			is_due boolean
		)
		-- ANY keeps the lookup by index: only a nested loop can join by it.
		WHERE a.account = ANY (ARRAY[c.account]) AND coalesce(a.usual_store, 0) = c.old_store
			AND (
				c.store IN (c.old_store, a.home_store)
				OR (SELECT state FROM trib.store WHERE store = c.store) = 'enrolled'
			)
		RETURNING c.*, a.home_store
	), notified AS (
		INSERT INTO trib.facts_due AS f (store, account)
		SELECT DISTINCT node, account
		FROM saved, LATERAL (VALUES (store), (coalesce(nullif(old_store, 0), home_store))) s(node)
		WHERE store <> old_store AND node <> 0
		ON CONFLICT (store, account) DO UPDATE
		SET turn = f.turn + 1
	)
	INSERT INTO trib.refill_due AS d (store, account)
	SELECT store, account
	FROM saved
	WHERE is_due
	ON CONFLICT (store, account, lot) DO UPDATE
	SET turn = d.turn + 1;
END
$$;

-- The trigger `usual_moved` on trib.account. Each usual store counts `code_limit` for itself, so the next one gets no
-- tags on the day of a move (MC3). An account's first usual store is no move.
CREATE OR REPLACE FUNCTION trib.note_usual_move() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	IF EXISTS (
		SELECT FROM trib.store
		WHERE store = coalesce(OLD.usual_store, OLD.home_store) AND store > 0 AND code <> 'ONLINE'
	) THEN
		NEW.usual_moved_on := trib.chain_today();
	END IF;
	RETURN NEW;
END
$$;

CREATE OR REPLACE TRIGGER usual_moved BEFORE UPDATE OF usual_store, home_store ON trib.account
	FOR EACH ROW WHEN (coalesce(OLD.usual_store, OLD.home_store) <> coalesce(NEW.usual_store, NEW.home_store))
	EXECUTE FUNCTION trib.note_usual_move();

-- Makes the home the usual store again of each account that had this store, which is closed or whose host is revoked.
-- It reads all accounts, because an index would cost more than these rare calls.
CREATE OR REPLACE FUNCTION trib.forget_usual_store(node integer) RETURNS void LANGUAGE sql AS $$
	WITH changed AS (
		UPDATE trib.account a
		SET usual_store = (
			SELECT store FROM trib.store WHERE store = a.home_store AND store > 0 AND code <> 'ONLINE'
		)
		WHERE usual_store = node AND home_store <> node
		RETURNING account, usual_store
	), dropped AS (
		DELETE FROM trib.refill_due WHERE store = node AND lot = 0 AND account IN (SELECT account FROM changed)
	)
	SELECT count(trib.notify_store(usual_store, account)) FROM changed WHERE usual_store IS NOT NULL
$$;

-- Returns what is left of a store's quota `refilled`, in fen. Without a limit, it returns more than any refill needs.
CREATE OR REPLACE FUNCTION trib.refill_quota_left(node integer) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (
		SELECT greatest(
			coalesce(trib.store_quota('refilled', node)
				- trib.quota_taken('refilled', 'store', code), 1e15),
			0
		)
		FROM trib.store
		WHERE store = node
	);
END
$$;

-- Records a store's refills, of which `counted` fen count against its quota. Deletes these rows of trib.refill_due if
-- they still have these turns. The facts in the grants were read earlier. So the store is notified again of each of the
-- accounts `granted` that may since have been blocked, locked or given another usual store.
CREATE OR REPLACE FUNCTION trib.note_refilled(
	node integer, accounts uuid[], lots bigint[], turns integer[], granted uuid[], counted bigint
)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	its_code text := (SELECT code FROM trib.store WHERE store = node);
BEGIN
	DELETE FROM trib.refill_due
	WHERE ctid = ANY (ARRAY(
		-- One lookup for each row. Without statistics, a join would scan all rows of the store.
		SELECT (
			SELECT ctid
			FROM trib.refill_due
			WHERE (store, account, lot, turn) = (node, k.account, k.lot, k.turn)
		)
		FROM unnest(accounts, lots, turns) k(account, lot, turn)
	));

	-- The limit may have been lowered meanwhile, which is no reason for an alert (AV7).
	PERFORM trib.quota_take('refilled', 'store', its_code, least(counted, trib.refill_quota_left(node)))
	WHERE counted > 0;

	PERFORM trib.notify_store(node, id)
	FROM unnest(granted) id
	WHERE (SELECT true FROM trib.card_state WHERE card = id)
		OR (SELECT failures > 0 FROM trib.pin_count WHERE account = id)
		OR (SELECT usual_store <> node FROM trib.account WHERE account = id);
END
$$;

-- Returns what a holder has of a lot, or nulls.
CREATE OR REPLACE FUNCTION trib.slice_at(
	holder integer, of uuid, of_lot bigint, of_unit smallint, OUT principal bigint, OUT bonus bigint
)
LANGUAGE plpgsql STABLE AS $$
BEGIN
	SELECT h.principal, h.bonus
	INTO principal, bonus
	FROM trib.holding h
	WHERE (h.account, h.lot, h.node, h.unit) = (of, of_lot, holder, of_unit);
END
$$;
