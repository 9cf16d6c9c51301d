-- Gateway refunds: of online payments, of voided store payments, and of the payouts that the books have of store
-- payments. docs/internals/payments/refunds.md has the design.
--
--   invalid <── new ──> requested ──> accepted ──> refunded
--              │ ^ ^      │  ^          │  │          ^
--              v │ │      v  │          │  └──> abnormal
--             held │    refused         │
--                  └─ closed by the gateway: the next number
--
-- Finance ends one that is invalid, held, refused or abnormal: it becomes `paid_by_hand` or `declined`. See
-- refunds.sql.
--
-- Invariants
--   SP7  A payout's payment must be the one that its booked receipt has used. A refund's number comes from the payout's
--        txn, and changes only after the gateway has closed it. Refunds never exceed the payment.
--   SP8  Beyond the quota `gateway_refunds`, and for late entries, a refund waits for finance.
--   SP10 A refund is requested, held or refused only after a query has not found its number. A request is committed
--        before it is sent. So neither trib-crm nor finance pays what the gateway has paid, even after a restore.
--   SP13 After HQ's machine was lost, a payout or void of an older payment waits for finance. Its store may have
--        refunded the same before, under a txn and so a number that is lost.
--   SP14 A payout is requested only with the payment and the amount of its booked entry, and under a later number only
--        if the gateway has closed the one before.

-- Returns the txn of the sale or top-up that has taken the money which a payout returns. It is null unless that entry
-- names the payment. The kinds are 35 top_up, 36 sale, 37 refund and 38 refund_top_up. The last may pay back store
-- credit, whose refund then leads to the sale. A store pays back only its own lots, whichever node its entry names.
CREATE OR REPLACE FUNCTION trib.receipt_of_payout(node integer, kind integer, bytes bytea, ref text)
RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
	origin bigint[] := trib.origin_of(ARRAY[node::bigint], kind, bytes);
	e record;
BEGIN
	IF kind = trib.kind_no('refund_top_up') AND node <> 0 THEN
		origin[1] := node;
	END IF;
	IF NOT (origin[1] BETWEEN 1 AND 1048575 AND origin[2] BETWEEN 1 AND 1048575 AND origin[3] > 0) THEN
		RETURN NULL;
	END IF;
	SELECT x.store, x.kind, x.bytes INTO e FROM trib.entry_at(origin[1]::integer, origin[2]::integer, origin[3]) x;
	IF kind = trib.kind_no('refund_top_up') AND e.kind = trib.kind_no('refund') THEN
		RETURN trib.receipt_of_payout(e.store, e.kind, e.bytes, ref);
	END IF;
	RETURN (
		SELECT DISTINCT concat_ws('-', trib.party_name(e.store), origin[2], origin[3])
		FROM trib.tenders_of(e.bytes, e.kind) t
		WHERE e.kind = ANY (trib.kind_nos('top_up', 'sale')) AND t.payment_ref = ref
	);
END
$$;

-- Returns what the booked entries of these ranges refund to payers. `key` identifies the entry also after a restore,
-- when HQ writes its own entries again at other positions, with the same Decision (27). An entry counts as late if it
-- has late_of (20), or if its host is fenced by now.
--
-- The tenders are field 6 of a refund (37), and field 5 of a refund_top_up (38). Each has type (1), amount (2),
-- payment_ref (3) and is_to_payer (5). Each OFFSET 0 keeps the lookup by index, and the slow parsing for the end.
CREATE OR REPLACE FUNCTION book.payouts_to_payers(ranges crm.range[])
RETURNS TABLE (key text, store text, txn text, receipt text, payment text, gateway text, amount bigint, is_late boolean)
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET jit = off
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off AS $$
BEGIN
	RETURN QUERY
	WITH refunds AS MATERIALIZED (
		SELECT r.node, r.incarnation, e.kind, e.bytes,
			concat_ws('-', trib.party_name(r.node), r.incarnation, j.first_seq + e.n - 1) AS name
		FROM unnest(ranges) r
		CROSS JOIN LATERAL (
			SELECT j.first_seq, j.kind, j.bytes
			FROM trib.whole_journal j
			WHERE j.store = r.node AND j.incarnation = r.incarnation
				AND j.kind && trib.kind_nos('refund', 'refund_top_up')
				AND j.first_seq BETWEEN r.from_seq - 511 AND r.to_seq AND j.last_seq >= r.from_seq
			OFFSET 0
		) j
		CROSS JOIN LATERAL unnest(j.kind, j.bytes) WITH ORDINALITY e(kind, bytes, n)
		WHERE j.first_seq + e.n - 1 BETWEEN r.from_seq AND r.to_seq
			AND e.kind = ANY (trib.kind_nos('refund', 'refund_top_up'))
			AND position('SP' IN e.bytes) > 0 AND (SELECT trib.sees_chain())
			AND trib.is_booked(r.node, r.incarnation, j.first_seq + e.n - 1)
	)
	SELECT CASE e.node WHEN 0 THEN encode(trib.field_of(e.bytes, 27), 'hex') ELSE e.name END,
		CASE WHEN e.node <> 0 THEN trib.party_name(e.node) END,
		e.name, trib.receipt_of_payout(e.node, e.kind, e.bytes, t.ref), t.ref, t.type, t.fen,
		i.state <> 'active' OR i.fence_due IS NOT NULL OR trib.field_of(e.bytes, 20) IS NOT NULL
	FROM refunds e
	JOIN trib.incarnation i ON i.store = e.node AND i.incarnation = e.incarnation
	CROSS JOIN LATERAL (
		SELECT trib.ascii_of(trib.field_of(x, 1)) AS type, trib.int_of(x, 2) AS fen,
			trib.ascii_of(trib.field_of(x, 3)) AS ref
		FROM trib.fields_of(
			trib.field_of(e.bytes, e.kind), CASE e.kind WHEN trib.kind_no('refund') THEN 6 ELSE 5 END
		) x
		WHERE trib.int_of(x, 5) <> 0
		OFFSET 0
	) t
	WHERE t.fen > 0 AND t.type IN ('wechat', 'alipay') AND trib.is_store_payment(t.ref);
END
$$;

-- Returns the id of the refund of a row of book.payouts_to_payers().
CREATE OR REPLACE FUNCTION crm.payout_id(key text, payment text) RETURNS text LANGUAGE sql STABLE
	RETURN 'RF' || upper(left(encode(sha256(convert_to(key || ' ' || payment, 'UTF8')), 'hex'), 24));

-- Returns whether a payment is older than the last restore of HQ's machine (SP13). A restore may have lost the
-- payment's row too, so the time of its receipt counts as well. `receipt` may be null.
CREATE OR REPLACE FUNCTION book.precedes_machine_restore(its_number text, receipt text)
RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
DECLARE
	restored_at timestamptz := (SELECT machine_restored_at FROM trib.chain WHERE trib.sees_chain());
BEGIN
	RETURN restored_at IS NOT NULL AND (
		EXISTS (SELECT FROM crm.payment WHERE number = its_number AND created_at < restored_at)
		OR EXISTS (
			SELECT
			FROM trib.position_of_txn(receipt) p
			CROSS JOIN trib.entry_at(p.store, p.incarnation, p.seq) e
			WHERE e.at < restored_at
		)
	);
END
$$;

-- Creates the refunds of the payouts in these ranges. A repeat changes nothing. Two users have approved HQ's own
-- payouts, so no quota holds those.
CREATE OR REPLACE FUNCTION crm.follow_payouts(ranges crm.range[], at timestamptz) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO crm.refund (id, kind, payment, gateway, amount, store, txn, receipt, hold, created_at, step, due_at)
	SELECT crm.payout_id(key, payment), 'payout', payment, gateway, amount, store, txn, receipt,
		CASE
			WHEN book.precedes_machine_restore(payment, receipt) THEN 'machine_restored'
			WHEN store IS NULL THEN NULL
			WHEN is_late THEN 'late_entry'
			ELSE 'quota'
		END,
		at, 'check', at
	FROM book.payouts_to_payers(ranges)
	ON CONFLICT (id) DO NOTHING;
END
$$;

-- Creates the refund for which a payment's step `pay_out` waits. After a restore, finance's decision may have come back
-- first. That refund then ends again, and with it the payment.
CREATE OR REPLACE FUNCTION crm.add_refund(p crm.payment, its_kind text, its_store text, at timestamptz)
RETURNS void
LANGUAGE sql AS $$
	INSERT INTO crm.refund AS r (id, kind, payment, gateway, amount, store, hold, created_at, step, due_at)
	VALUES (
		p.refund_number, its_kind, p.number, p.gateway, p.paid_out, its_store,
		CASE
			WHEN its_store IS NULL THEN NULL
			WHEN book.precedes_machine_restore(p.number, NULL) THEN 'machine_restored'
			ELSE 'quota'
		END,
		at, 'query', at
	)
	ON CONFLICT (id) DO UPDATE
	SET step = 'end', due_at = at
	WHERE r.state IN ('refunded', 'paid_by_hand', 'declined')
$$;

-- Begins to return all of a voided store payment. A merchant check has no store, and so no quota.
CREATE OR REPLACE FUNCTION crm.begin_void_refund(p crm.payment, at timestamptz) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	UPDATE crm.payment
	SET state = 'refunding', step = 'pay_out', due_at = 'infinity', paid_out = amount, waits_since = NULL
	WHERE number = p.number
	RETURNING * INTO p;
	PERFORM crm.add_refund(p, 'void', CASE WHEN p.node <> 0 THEN p.store END, at);
END
$$;

-- Deletes the refund of a void, because the books use its payment (SP6). Returns false if money may have left.
CREATE OR REPLACE FUNCTION crm.drop_void_refund(of_payment text) RETURNS boolean LANGUAGE sql AS $$
	DELETE FROM crm.refund
	WHERE payment = of_payment AND kind = 'void' AND state IN ('new', 'held', 'refused', 'declined');

	SELECT NOT EXISTS (SELECT FROM crm.refund WHERE payment = of_payment AND kind = 'void');
$$;

-- Counts a refund against a store's quota, as trib.quota_take() does. It writes nothing else of `trib`. Any
-- customer can cause the refund of an online order that nobody has started, so those have a quota of their own.
CREATE OR REPLACE FUNCTION crm.take_refund_quota(of_store text, amount bigint, id text)
RETURNS boolean
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT trib.quota_take(
		CASE WHEN EXISTS (
			SELECT
			FROM crm.refund r
			JOIN crm.payment p ON p.number = r.payment AND p.is_link
			JOIN crm.online_order o ON o.number = p.order_no AND o.node = p.node
			WHERE r.id = $3 AND o.started_at IS NULL
				AND o.state IN ('unpaid', 'closed', 'placed', 'cancelled')
		) THEN 'order_refunds' ELSE 'gateway_refunds' END,
		'store', code, $2, $3
	)
	FROM trib.store
	WHERE code = of_store
$$;

-- Returns why a payout must not be refunded (SP7), or null. 'unconfirmed' may pass: the gateway has not answered yet,
-- or the follower has read the payout before another store's receipt.
CREATE OR REPLACE FUNCTION crm.payout_obstacle(r crm.refund, p crm.payment) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN r.receipt IS NULL OR r.receipt <> p.txn OR r.gateway <> p.gateway THEN 'other_order'
		WHEN p.state = 'closed' THEN 'not_paid'
		WHEN p.state IN ('refunding', 'refunded') THEN 'exceeds_payment'
		WHEN p.state IS DISTINCT FROM 'credited' THEN 'unconfirmed'
		WHEN p.amount - r.amount < (
			SELECT coalesce(sum(o.amount), 0)
			FROM crm.refund o
			WHERE o.payment = r.payment AND o.receipt = r.receipt AND o.state NOT IN ('invalid', 'declined')
				AND o.step IS DISTINCT FROM 'check'
		) THEN 'exceeds_payment'
	END
$$;

-- Returns the entry with this txn as a range.
CREATE OR REPLACE FUNCTION book.range_of_txn(txn text)
RETURNS crm.range[]
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT array_agg(jsonb_populate_record(NULL::crm.range, jsonb_build_object(
		'node', store, 'incarnation', incarnation, 'from_seq', seq, 'to_seq', seq
	)))
	FROM trib.position_of_txn(txn)
	WHERE trib.sees_chain()
$$;

-- Returns the amount to request for a refund, or null if nothing shows that it is due. A payout's is that of its entry
-- (SP14). Any other refund is the only one of a payment that waits for it; refund_check.h then verifies that.
CREATE OR REPLACE FUNCTION crm.amount_due(r crm.refund, p crm.payment) RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT e.amount
	FROM book.payouts_to_payers(book.range_of_txn(r.txn)) e
	WHERE r.kind = 'payout' AND e.receipt IS NOT NULL
		AND (crm.payout_id(e.key, e.payment), e.payment, e.gateway) = (r.id, r.payment, r.gateway)
	UNION ALL
	SELECT p.paid_out
	WHERE r.kind <> 'payout' AND r.id = p.refund_number AND p.step = 'pay_out'
$$;

-- Returns what finance may do with a refund. While calls fail, nobody knows whether the gateway has paid. So a decision
-- then needs 10,000 failures, which take a week, as with a merchant that was closed. It is never possible while a
-- request is on its way or accepted. An online payment's value has left the card, so it must be paid.
CREATE OR REPLACE FUNCTION crm.refund_actions(r crm.refund, at timestamptz) RETURNS text[] LANGUAGE sql STABLE AS $$
	SELECT array_remove(CASE
		WHEN r.state = 'invalid' AND r.reason = 'not_due' THEN '{decline}'
		WHEN r.state IN ('held', 'refused') THEN '{release, pay_by_hand, decline}'::text[]
		WHEN r.state IN ('invalid', 'abnormal') THEN '{pay_by_hand, decline}'
		WHEN r.failures >= 10000 AND (r.state = 'new' OR r.state = 'requested' AND r.due_at > at)
			THEN '{pay_by_hand, decline}'
		ELSE '{}'
	END, CASE WHEN r.reason IS DISTINCT FROM 'not_due' THEN CASE r.kind WHEN 'online' THEN 'decline' END END)
$$;

-- Returns whether a refund is on finance's list. 60 failures in a row take an hour. The first condition is an index's.
CREATE OR REPLACE FUNCTION crm.needs_finance(state text, failures integer) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN state NOT IN ('refunded', 'paid_by_hand', 'declined')
		AND (state IN ('invalid', 'held', 'refused', 'abnormal') OR failures >= 60);

-- Ends the payment that has waited for a refund. A payout's payment stays as it is.
CREATE OR REPLACE FUNCTION crm.end_refunded_payment(r crm.refund, at timestamptz) RETURNS void LANGUAGE sql AS $$
	SELECT crm.end_payment_step(to_jsonb(p), 'done', NULL, at)
	FROM crm.payment p
	WHERE r.kind = 'online' AND p.number = r.payment AND p.step = 'pay_out';

	UPDATE crm.payment
	SET state = 'refunded', step = NULL, due_at = NULL, waits_since = NULL,
		paid_out = CASE r.state WHEN 'declined' THEN 0 ELSE r.amount END
	WHERE r.kind = 'void' AND number = r.payment AND state = 'refunding';
$$;

-- Records the outcome of a step, as in gateway.h. The step began at `at`, with the row `seen`. `value` is a state or an
-- error's code. Returns whether the gateway has paid the refund now. Locks the refund, and then its payment.
CREATE OR REPLACE FUNCTION crm.end_refund_step(seen jsonb, outcome text, value text, at timestamptz)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	r crm.refund;
	its_step text := seen->>'step';
BEGIN
	SELECT * INTO r
	FROM crm.refund
	WHERE id = seen->>'id' AND number = seen->>'number' AND state = seen->>'state'
	FOR UPDATE;
	IF NOT FOUND THEN
		RETURN false;
	END IF;
	r.due_at := at;

	CASE
	WHEN outcome = 'failed' THEN
		r.due_at := at + least(2 ^ least(r.failures, 6), 60) * interval '1 second';
		SELECT r.failures + 1, value INTO r.failures, r.reason;
	WHEN its_step = 'end' THEN
		r.step := NULL;
	WHEN its_step = 'check' AND outcome = 'done' THEN
		SELECT 'query', NULL, 0 INTO r.step, r.reason, r.failures;
	WHEN its_step = 'check' THEN
		SELECT 'invalid', NULL, value INTO r.state, r.step, r.reason;
	WHEN outcome = 'done' THEN
		SELECT 'refunded', NULL, NULL, 0 INTO r.state, r.step, r.reason, r.failures;
	WHEN outcome = 'open' THEN
		-- The merchant can also finish an abnormal refund at the gateway, so the queries go on.
		r.state := CASE value WHEN 'ABNORMAL' THEN 'abnormal' ELSE 'accepted' END;
		r.due_at := at + least(greatest(at - coalesce(r.requested_at, r.created_at), '2 seconds'), '1 hour');
		SELECT value, NULL, NULL, 0 INTO r.reason, r.refusal, r.hold, r.failures;
	WHEN its_step = 'request' THEN
		SELECT value, value, 0 INTO r.refusal, r.reason, r.failures; -- A query must confirm the refusal.
	WHEN outcome = 'refused' THEN
		-- The gateway has closed it. A payment has only 50 refunds, so finance looks at each third one.
		r.hold := CASE WHEN r.attempt % 3 = 0 THEN value END;
		SELECT 'new', r.attempt + 1, value, NULL, 0 INTO r.state, r.attempt, r.reason, r.refusal, r.failures;
	WHEN r.refusal IS NOT NULL THEN
		r.due_at := coalesce(r.requested_at, at);
		r.due_at := r.due_at + least(greatest(r.due_at - r.created_at, '1 minute'), '1 hour');
		SELECT 'refused', 'request', r.refusal, 0 INTO r.state, r.step, r.reason, r.failures;
		r.requested_at := NULL; -- It delays no other part.
	WHEN (CASE r.hold WHEN 'quota' THEN crm.take_refund_quota(r.store, r.amount, r.id) ELSE r.hold IS NULL END) THEN
		SELECT 'request', NULL INTO r.step, r.hold;
	ELSE
		SELECT 'held', NULL, r.hold, 0 INTO r.state, r.step, r.reason, r.failures;
	END CASE;

	UPDATE crm.refund
	SET state = r.state, step = r.step, due_at = CASE WHEN r.step IS NOT NULL THEN r.due_at END, hold = r.hold,
		attempt = r.attempt, failures = r.failures, reason = r.reason, refusal = r.refusal,
		requested_at = r.requested_at
	WHERE id = r.id;

	IF r.step IS NULL AND r.state IN ('refunded', 'paid_by_hand', 'declined') THEN
		PERFORM crm.end_refunded_payment(r, at);
	END IF;
	RETURN r.state = 'refunded' AND its_step <> 'end';
END
$$;

-- Returns the steps that are due, and does those that need no call. `room` says how many each gateway can take, and
-- `busy` has the ids whose calls are under way. Nothing is due until the database has had `noted_bytes` of the file
-- payments, since a restore may have lost finance's decisions. Locks the refunds.
CREATE OR REPLACE FUNCTION crm.due_refunds(at timestamptz, room jsonb, busy jsonb, noted_bytes bigint)
RETURNS SETOF jsonb
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
	r crm.refund;
	p crm.payment;
	obstacle text;
	free_at timestamptz;
BEGIN
	FOR r IN
		SELECT x.*
		FROM jsonb_each_text(room) g
		CROSS JOIN LATERAL (
			SELECT *
			FROM crm.refund
			WHERE gateway = g.key AND due_at <= at AND NOT busy ? id
			ORDER BY due_at
			LIMIT g.value::integer
			FOR UPDATE SKIP LOCKED
		) x
		WHERE (SELECT bytes FROM crm.payment_file) >= noted_bytes
	LOOP
		SELECT * INTO p FROM crm.payment WHERE number = r.payment;
		IF r.step = 'check' THEN
			obstacle := crm.payout_obstacle(r, p);
			PERFORM crm.end_refund_step(to_jsonb(r), CASE
				WHEN obstacle IS NULL THEN 'done'
				WHEN obstacle = 'unconfirmed' THEN 'failed'
				ELSE 'refused'
			END, obstacle, at);
			CONTINUE WHEN obstacle IS NOT NULL;
			r.step := 'query';
		ELSIF r.step = 'request' THEN
			-- The gateways refuse a payment's next refund if it comes sooner than this.
			SELECT max(requested_at) + CASE r.gateway WHEN 'wechat' THEN interval '63 s' ELSE '4 s' END
			INTO free_at
			FROM crm.refund
			WHERE payment = r.payment AND (id <> r.id OR r.state = 'new') AND requested_at <= at;
			IF free_at > at THEN
				UPDATE crm.refund SET due_at = free_at WHERE id = r.id;
				CONTINUE;
			END IF;
			BEGIN
				r.amount := crm.amount_due(r, p);
			EXCEPTION WHEN SQLSTATE 'TB012' OR SQLSTATE 'TB013' OR SQLSTATE 'TB014' THEN
				PERFORM crm.end_refund_step(to_jsonb(r), 'failed', 'archive_unavailable', at);
				CONTINUE;
			END;
			IF r.amount IS NULL THEN
				UPDATE crm.refund
				SET state = 'invalid', reason = 'not_due', step = NULL, due_at = NULL
				WHERE id = r.id;
				CONTINUE;
			END IF;
			r.state := 'requested';
			UPDATE crm.refund
			SET state = r.state, amount = r.amount, step = 'query', requested_at = at, refusal = NULL
			WHERE id = r.id;
		END IF;
		RETURN NEXT to_jsonb(r) || jsonb_build_object(
			'merchant', p.merchant, 'total', p.amount, 'credits', p.credits, 'void_mac', p.void_mac,
			'former_number',
			CASE r.attempt WHEN 1 THEN NULL WHEN 2 THEN r.id ELSE r.id || 'N' || r.attempt - 1 END
		);
	END LOOP;
END
$$;

-- Takes the line of a refund that finance has ended, from the file payments. Returns whether a restore had lost that.
CREATE OR REPLACE FUNCTION crm.copy_refund(line jsonb, at timestamptz) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO crm.refund AS r (
		id, kind, payment, gateway, amount, store, txn, receipt, created_at, state, decided_by
	)
	SELECT id, kind, payment, gateway, amount, store, txn, receipt, created_at, state, decided_by
	FROM jsonb_populate_record(NULL::crm.refund, line)
	ON CONFLICT (id) DO UPDATE
	SET state = excluded.state, decided_by = excluded.decided_by, step = 'end', due_at = at, failures = 0
	WHERE r.state NOT IN ('refunded', 'paid_by_hand', 'declined');
	RETURN FOUND;
END
$$;
