-- Store payments: the rows of crm.payment that have a `node`. docs/internals/payments/store-payments.md has the design.
--
--   created ──the charge or a query──> paid ──the books use it──> credited
--      │ a query finds it unpaid        ^ └──a void──> refunding ──> refunded
--      v                                │ a later query
--    failed ────────────────────────────┘
--      └──reverse──> closed
--
-- An online order's payment has a link instead of a charge. The member's page creates the gateway's order, which can be
-- paid for five minutes, and is then closed instead of reversed.
--
-- For the host, a payment stays failed even if a later query finds it paid. Its void then leads to a refund.
--
-- Invariants
--   SP1  Only the question that creates the row sends a charge, once, after the commit. No statement gets the code.
--   SP3  Only a signed answer with our number, merchant and amount makes a payment paid. trib-crm reports that to
--        a store only if the running process has got such an answer.
--   SP4  A payment fails only after a query has found it unpaid. That is committed before the reversing call.
--   SP5  A void has ended when the gateway holds none of its money. "No such order" counts only after an hour.
--   SP6  A voided payment is refunded if it is paid, and otherwise reversed. The refund waits until the void's seq is
--        booked, and is dropped if the books use the payment.
--   SP9  A number from a host or the books that has no row gets one, and a query. If the books use a payment that has
--        failed, `booked_not_paid` opens.

-- Returns the store payments of their own stores that the entries of these ranges use: 35 top_up and 36 sale. An entry
-- in quarantine counts too, because its customer has the goods. Parsing is slow, so only entries whose bytes contain
-- the beginning of such a number are parsed. Each OFFSET 0 keeps a subquery as it is written.
CREATE OR REPLACE FUNCTION book.used_store_payments(ranges crm.range[])
RETURNS TABLE (
	number text, node integer, incarnation integer, store text, txn text, order_no text, gateway text, amount bigint
)
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET jit = off
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off AS $$
BEGIN
	RETURN QUERY
	SELECT t.payment_ref, r.node, r.incarnation, s.code, concat_ws('-', s.code, r.incarnation, e.seq), e.order_no,
		t.tender, t.amount
	FROM unnest(ranges) r
	JOIN trib.store s ON s.store = r.node
	CROSS JOIN concat('SP', lpad(r.node::text, 7, '0')) prefix
	CROSS JOIN LATERAL (
		SELECT j.first_seq + x.n - 1 AS seq, x.kind, x.order_no, x.bytes
		FROM trib.whole_journal j
		CROSS JOIN unnest(j.kind, j.order_no, j.bytes) WITH ORDINALITY x(kind, order_no, bytes, n)
		WHERE j.store = r.node AND j.incarnation = r.incarnation
			AND j.first_seq BETWEEN r.from_seq - 511 AND r.to_seq AND j.last_seq >= r.from_seq
			AND j.first_seq + x.n - 1 BETWEEN r.from_seq AND r.to_seq
			AND x.kind = ANY (trib.kind_nos('top_up', 'sale'))
			AND position(convert_to(prefix, 'UTF8') IN x.bytes) > 0
		OFFSET 0
	) e
	CROSS JOIN trib.tenders_of(e.bytes, e.kind) t
	WHERE trib.is_store_payment(t.payment_ref) AND starts_with(t.payment_ref, prefix) AND r.node <> 0
		AND t.tender IN ('wechat', 'alipay') AND t.amount > 0 AND (SELECT trib.sees_chain())
	ORDER BY r.node, r.incarnation, e.seq;
END
$$;

-- Returns whether a host can no longer ask HQ, so that it cannot void its payments.
CREATE OR REPLACE FUNCTION book.is_fenced(node integer, incarnation integer)
RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT EXISTS (
		SELECT
		FROM trib.incarnation i
		JOIN trib.store s ON s.store = i.store
		WHERE (i.store, i.incarnation) = ($1, $2)
			AND (i.state <> 'active' OR i.fence_due IS NOT NULL OR s.state = 'closed')
	) AND trib.sees_chain()
$$;

-- Opens the exception `booked_not_paid` or `used_payment_voided`, once, about the entry p.txn and its payment. Of
-- `trib`, it writes nothing else (CR1).
CREATE OR REPLACE FUNCTION crm.report_payment(its_kind text, p crm.payment)
RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT its_kind, s.store,
		jsonb_build_object('payment_ref', p.number, 'txn', p.txn, 'tender', p.gateway, 'amount', p.amount)
	FROM trib.store s
	WHERE s.store = p.node AND its_kind IN ('booked_not_paid', 'used_payment_voided')
	ON CONFLICT DO NOTHING
$$;

-- Opens the exception `payment_left` for each unused payment of a fenced host, and closes it when that payment is used,
-- is being refunded, or has a new host. Of `trib`, it writes nothing else.
CREATE OR REPLACE FUNCTION crm.report_left_payments()
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	WITH unused AS MATERIALIZED (
		SELECT number, node, incarnation, gateway, amount
		FROM crm.payment
		WHERE node > 0 AND state = 'paid' AND book.is_fenced(node, incarnation)
	), closed AS (
		UPDATE trib.exception
		SET state = 'closed', closed_at = now()
		WHERE kind = 'payment_left' AND state = 'open'
			AND evidence->>'payment_ref' NOT IN (SELECT number FROM unused)
	)
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'payment_left', node,
		jsonb_build_object(
			'payment_ref', number, 'incarnation', incarnation, 'tender', gateway, 'amount', amount
		)
	FROM unused u
	WHERE NOT EXISTS (
		SELECT FROM trib.exception e
		WHERE e.kind = 'payment_left' AND e.evidence->>'payment_ref' = u.number
			AND e.evidence->>'incarnation' = u.incarnation::text
	);
END
$$;

-- Returns whether a store has 2,000 unpaid payments that still need queries, and then opens the exception
-- `wants_flood`. Only a host that invents numbers gets that far. Links count apart, so that nobody can stop a store's
-- tills by ordering online.
CREATE OR REPLACE FUNCTION crm.check_payment_flood(of_node integer, of_links boolean)
RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	PERFORM FROM crm.payment
	WHERE node = of_node AND state IN ('created', 'failed') AND txn IS NULL AND is_link = of_links
	OFFSET 1999;
	IF NOT FOUND THEN
		RETURN false;
	END IF;
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'wants_flood', of_node, '{}'
	WHERE NOT EXISTS (SELECT FROM trib.exception WHERE kind = 'wants_flood' AND store = of_node AND state = 'open');
	RETURN true;
END
$$;

-- Returns why a payment waits or has failed, in a word for cashiers; or null. `reason` has the gateway's own code.
CREATE OR REPLACE FUNCTION crm.store_payment_reason(p crm.payment) RETURNS text LANGUAGE sql IMMUTABLE AS $$
	SELECT CASE
		WHEN p.state = 'credited' THEN NULL
		WHEN p.failed_at IS NOT NULL OR p.state = 'closed' THEN coalesce(p.refusal, 'voided')
		WHEN p.voided_at IS NOT NULL THEN 'voided'
		WHEN p.state <> 'created' THEN NULL
		WHEN p.refusal = 'merchant_refused' THEN p.refusal
		WHEN p.failures > 0 THEN 'gateway_unreachable'
		WHEN p.refusal IS NULL AND p.reason IN ('USERPAYING', 'WAIT_BUYER_PAY', '10003') THEN 'confirming'
	END
$$;

-- Returns a payment's row as JSON, with the `answer` for its host.
CREATE OR REPLACE FUNCTION crm.store_payment_row(p crm.payment) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT to_jsonb(p) || jsonb_build_object('answer', jsonb_build_object(
		'state', CASE
			WHEN p.txn IS NOT NULL THEN 'used'
			WHEN p.state IN ('closed', 'refunded') THEN 'ended'
			WHEN p.failed_at IS NOT NULL OR p.voided_at IS NOT NULL THEN 'failed'
			WHEN p.state = 'created' THEN 'pending'
			ELSE 'paid'
		END,
		'reason', crm.store_payment_reason(p)
	))
$$;

-- Takes a host's question, which has columns of crm.payment. Returns crm.store_payment_row(), with `is_new` if this
-- question has created a payment that may be charged. A `refusal` in the question says that trib-crm cannot charge it.
-- The query still follows, because a restore may have lost an earlier charge. Locks the payment if it changes.
CREATE OR REPLACE FUNCTION crm.ask_store_payment(question jsonb, confirm_s integer, at timestamptz)
RETURNS jsonb
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	q crm.payment := jsonb_populate_record(NULL::crm.payment, question);
	p crm.payment;
	is_new boolean := false;
BEGIN
	SELECT * INTO p FROM crm.payment WHERE number = q.number;
	IF NOT FOUND THEN
		q.is_link := q.is_merchant_guessed AND q.order_no ~ '^OD[0-9A-F]{24}$';
		IF q.is_link THEN
			confirm_s := 300;
			-- No restore has lost the first question about an order that was just confirmed.
			q.is_merchant_guessed := NOT EXISTS (
				SELECT FROM crm.online_order
				WHERE number = q.order_no AND node = q.node AND created_at > at - interval '1 minute'
			);
		END IF;
		IF crm.check_payment_flood(q.node, q.is_link) THEN
			RETURN '{"answer": {"state": "busy"}}';
		END IF;
		SELECT 'created', 'query', at + CASE WHEN q.is_link THEN interval '2 seconds' ELSE '0' END
		INTO q.state, q.step, q.due_at;
		IF q.merchant IS NULL AND NOT q.is_merchant_guessed THEN
			SELECT 'closed', NULL, NULL, 'no_merchant' INTO q.state, q.step, q.due_at, q.refusal;
		ELSIF q.refusal IS NOT NULL THEN
			SELECT 'failed', at INTO q.state, q.failed_at;
		END IF;
		INSERT INTO crm.payment (
			number, node, incarnation, store, order_no, gateway, merchant, amount, created_at, pay_by,
			state, step, due_at, refusal, reason, failed_at, is_merchant_guessed, is_link
		)
		VALUES (
			q.number, q.node, q.incarnation, q.store, q.order_no, q.gateway, q.merchant, q.amount, at,
			at + confirm_s * interval '1 second', q.state, q.step, q.due_at, q.refusal, q.reason,
			q.failed_at, q.is_merchant_guessed, q.is_link
		)
		RETURNING * INTO p;
		is_new := p.state = 'created' AND q.void_seq IS NULL;
	ELSIF (p.node, p.order_no, p.gateway, p.amount) IS DISTINCT FROM (q.node, q.order_no, q.gateway, q.amount) THEN
		RETURN '{"answer": {"state": "ended", "reason": "conflict"}}';
	END IF;

	-- A host keeps its payments in its next incarnation. The old journal may end before the seq of an earlier void.
	IF q.incarnation > p.incarnation THEN
		UPDATE crm.payment
		SET incarnation = q.incarnation,
			void_seq = CASE WHEN voided_at IS NOT NULL THEN coalesce(q.void_seq, 0) END
		WHERE number = p.number
		RETURNING * INTO p;
	END IF;
	IF p.txn IS NULL AND q.void_mac <> coalesce(p.void_mac, '') THEN -- SP15
		UPDATE crm.payment SET void_mac = q.void_mac WHERE number = p.number;
	END IF;
	IF q.void_seq IS NOT NULL AND p.voided_at IS NULL THEN
		UPDATE crm.payment
		SET voided_at = at, void_seq = q.void_seq, incarnation = q.incarnation, pay_by = least(pay_by, at),
			due_at = CASE state WHEN 'created' THEN at ELSE due_at END
		WHERE number = p.number
		RETURNING * INTO p;
		PERFORM crm.report_payment('used_payment_voided', p) WHERE p.txn IS NOT NULL;
	END IF;
	RETURN crm.store_payment_row(p) || jsonb_build_object('is_new', is_new);
END
$$;

-- Returns a payment after a query has found it unpaid. `is_last` says that the query began at `pay_by` or later.
CREATE OR REPLACE FUNCTION crm.after_unpaid(
	p crm.payment, outcome text, code text, is_last boolean, reverse_after_s integer, at timestamptz
)
RETURNS crm.payment
LANGUAGE plpgsql AS $$
DECLARE
	is_declined boolean := outcome = 'refused' OR code = 'PAYERROR' OR p.merchant IS NULL;
	-- The gateways reverse for a week. A payment that the books use is never reversed.
	may_reverse boolean := outcome = 'open' AND p.txn IS NULL AND at < p.created_at + interval '7 days';
	reverse_at timestamptz := p.created_at + CASE WHEN p.is_link THEN 0 ELSE reverse_after_s END * interval '1 s';
	-- Until then, the gateway may still get the order.
	unknown_until timestamptz := p.created_at + CASE WHEN p.is_link THEN interval '7 minutes' ELSE '1 hour' END;
BEGIN
	IF p.state = 'created' AND NOT (is_last OR is_declined) THEN
		p.due_at := least(at + greatest('2 seconds', (at - p.created_at) / 30), p.pay_by);
		RETURN p;
	END IF;
	IF p.state = 'created' THEN
		SELECT 'failed', at INTO p.state, p.failed_at;
		p.refusal := coalesce(p.refusal, CASE
			WHEN p.voided_at IS NOT NULL THEN 'voided'
			WHEN p.merchant IS NULL THEN 'no_merchant'
			WHEN is_declined THEN 'declined'
			ELSE 'not_confirmed'
		END);
		PERFORM crm.report_payment('booked_not_paid', p) WHERE p.txn IS NOT NULL;
	END IF;

	IF may_reverse AND p.gateway = 'wechat' AND at < reverse_at THEN
		p.due_at := reverse_at;
	ELSIF may_reverse THEN
		SELECT 'reverse', at INTO p.step, p.due_at;
	ELSIF outcome = 'refused' OR p.merchant IS NULL OR at >= unknown_until THEN
		SELECT 'closed', NULL INTO p.state, p.step;
	ELSE -- the charge may still arrive; each pause doubles the payment's age
		p.due_at := least(at + greatest(at - p.created_at, '2 seconds'), unknown_until);
	END IF;
	RETURN p;
END
$$;

-- Records the outcome of the call `charge`, `query` or `reverse`, as in gateway.h; `returned` is `done` for an order
-- with refunds. `seen` is the row with which the call began, `value` a number or a code, and `its_refusal` the word for
-- a charge's refusal. Returns crm.store_payment_row(). Locks the payment.
CREATE OR REPLACE FUNCTION crm.end_store_payment_call(
	seen jsonb, call text, outcome text, value text, its_refusal text, reverse_after_s integer, at timestamptz
)
RETURNS jsonb
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	p crm.payment;
	is_last boolean := (seen->>'due_at')::timestamptz >= (seen->>'pay_by')::timestamptz;
	has_failed boolean := call = 'query' AND outcome = 'failed' OR call = 'reverse' AND outcome <> 'done';
BEGIN
	SELECT * INTO STRICT p FROM crm.payment WHERE number = seen->>'number' FOR UPDATE;
	IF p.state <> seen->>'state' THEN
		RETURN crm.store_payment_row(p);
	END IF;
	p.step := 'query';
	IF p.is_merchant_guessed AND NOT has_failed THEN -- the worker has asked all merchants, if it had to
		SELECT seen->>'merchant', false INTO p.merchant, p.is_merchant_guessed;
	END IF;
	IF outcome NOT IN ('done', 'returned') AND (p.refusal IS NULL OR has_failed AND p.node <> 0) THEN
		p.reason := value;
	END IF;
	-- After a restore, the refunds of a used or voided payment run again, under their old numbers. But Alipay also
	-- reports a reversed payment as returned, and would refuse its refund.
	IF outcome = 'returned' AND p.state = 'created'
		AND (p.txn IS NOT NULL OR p.voided_at IS NOT NULL AND p.gateway = 'wechat')
	THEN
		outcome := 'done';
	END IF;

	IF has_failed THEN
		p.due_at := at + CASE
			WHEN at < p.pay_by THEN interval '2 seconds'
			ELSE least(greatest((at - p.pay_by) / 4, '2 seconds'), '10 minutes')
		END;
	ELSIF call = 'charge' AND outcome = 'done' AND p.node = 0 THEN -- a merchant check tests the query too
		SELECT value, at INTO p.transaction, p.due_at;
	ELSIF call = 'charge' AND outcome <> 'done' THEN
		p.refusal := its_refusal;
		p.pay_by := CASE WHEN its_refusal IS NULL THEN p.pay_by ELSE at END;
		p.due_at := CASE outcome WHEN 'open' THEN least(at + interval '2 seconds', p.pay_by) ELSE at END;
	ELSIF call = 'reverse' OR outcome = 'returned' THEN
		SELECT 'closed', NULL INTO p.state, p.step;
	ELSIF outcome = 'done' THEN
		SELECT CASE WHEN p.txn IS NULL THEN 'paid' ELSE 'credited' END, NULL, value, NULL
		INTO p.state, p.step, p.transaction, p.reason;
		IF p.node = 0 THEN
			SELECT at, 0 INTO p.voided_at, p.void_seq;
		END IF;
	ELSE
		p := crm.after_unpaid(p, outcome, value, is_last, reverse_after_s, at);
	END IF;

	UPDATE crm.payment
	SET state = p.state, step = p.step, reason = p.reason, refusal = p.refusal, transaction = p.transaction,
		merchant = p.merchant, is_merchant_guessed = p.is_merchant_guessed,
		pay_by = p.pay_by, failed_at = p.failed_at, voided_at = p.voided_at, void_seq = p.void_seq,
		due_at = CASE WHEN p.step IS NOT NULL THEN p.due_at END,
		failures = CASE WHEN has_failed THEN failures + 1 ELSE 0 END,
		waits_since = CASE WHEN has_failed OR p.step = 'reverse' THEN coalesce(waits_since, at) END
	WHERE number = p.number
	RETURNING * INTO p;
	IF p.is_link AND p.state <> 'created' THEN -- its host waits for a request
		UPDATE crm.online_order
		SET ask_at = at, paid_at = CASE p.state WHEN 'paid' THEN at END
		WHERE number = p.order_no AND node = p.node AND state IN ('sending', 'unpaid');
	END IF;
	RETURN crm.store_payment_row(p);
END
$$;

-- Makes the query of an online order's payment due, after a verified callback or the customer's return. A callback
-- also reopens a closed payment. Locks the payment.
CREATE OR REPLACE FUNCTION crm.hurry_link_payment(its_number text, is_callback boolean, at timestamptz)
RETURNS boolean
LANGUAGE sql AS $$
	UPDATE crm.payment
	SET state = CASE state WHEN 'closed' THEN 'failed' ELSE state END, step = 'query', due_at = at, asked_at = at
	WHERE number = its_number AND is_link AND CASE
		WHEN is_callback THEN state IN ('created', 'failed') OR state = 'closed' AND merchant IS NOT NULL
		ELSE state = 'created' AND coalesce(asked_at < at - interval '3 seconds', true)
	END;

	SELECT true;
$$;

-- Records that the entry u.txn uses a payment. `u` has what the entry says about the payment. Locks the payment.
CREATE OR REPLACE FUNCTION crm.use_store_payment(u crm.payment, at timestamptz) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	p crm.payment;
BEGIN
	INSERT INTO crm.payment (number, node, incarnation, store, order_no, gateway, amount, created_at, state, step)
	VALUES (u.number, u.node, u.incarnation, u.store, u.order_no, u.gateway, u.amount, at, 'closed', NULL)
	ON CONFLICT (number) DO NOTHING;

	SELECT * INTO p FROM crm.payment WHERE number = u.number FOR UPDATE;
	IF (p.order_no, p.gateway, p.amount, coalesce(p.txn, u.txn))
		IS DISTINCT FROM (u.order_no, u.gateway, u.amount, u.txn)
	THEN
		PERFORM crm.report_payment('booked_not_paid', u);
		RETURN;
	END IF;

	IF p.state = 'closed' AND p.failed_at IS NULL THEN -- no query has found it unpaid
		p.is_merchant_guessed := p.merchant IS NULL;
		p.merchant := coalesce(p.merchant, book.store_merchant(p.node, p.gateway));
		SELECT 'created', 'query', at, at, NULL INTO p.state, p.step, p.due_at, p.pay_by, p.refusal;
	ELSIF p.state = 'paid' THEN
		p.state := 'credited';
	ELSIF p.state IN ('refunding', 'refunded') THEN -- finance may have declined the refund
		IF crm.drop_void_refund(p.number) THEN
			SELECT 'credited', NULL, NULL, NULL, NULL
			INTO p.state, p.step, p.due_at, p.paid_out, p.waits_since;
		END IF;
	END IF;

	UPDATE crm.payment
	SET txn = u.txn, merchant = p.merchant, state = p.state, step = p.step,
		due_at = p.due_at, pay_by = p.pay_by, refusal = p.refusal, paid_out = p.paid_out,
		waits_since = p.waits_since, is_merchant_guessed = p.is_merchant_guessed
	WHERE number = p.number;
	IF p.state NOT IN ('created', 'credited') THEN
		PERFORM crm.report_payment('booked_not_paid', u);
	ELSIF p.voided_at IS NOT NULL THEN
		PERFORM crm.report_payment('used_payment_voided', u);
	END IF;
END
$$;

-- Follows the entries that use payments, and then begins the refunds of voids (SP6). A restored host names too low a
-- seq, so a void also waits until the follower has taken all booked entries of its store. Locks these payments.
CREATE OR REPLACE FUNCTION crm.follow_store_payments(ranges crm.range[], at timestamptz)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	p crm.payment;
BEGIN
	IF ranges IS NOT NULL THEN
		PERFORM crm.use_store_payment(jsonb_populate_record(NULL::crm.payment, to_jsonb(u)), at)
		FROM book.used_store_payments(ranges) u;
	END IF;

	FOR p IN
		WITH journal AS MATERIALIZED (
			SELECT h.node, h.incarnation, h.seq AS booked, coalesce(c.seq, 0) AS taken
			FROM book.journal_heads() h
			LEFT JOIN crm.cursor c ON (c.reader, c.node, c.incarnation) = ('events', h.node, h.incarnation)
		)
		SELECT x.*
		FROM crm.payment x
		WHERE x.node IS NOT NULL AND x.state = 'paid' AND x.voided_at IS NOT NULL AND (x.node = 0 OR (
			SELECT bool_and(
				j.taken >= j.booked AND (j.incarnation <> x.incarnation OR j.taken >= x.void_seq)
			)
			FROM journal j
			WHERE j.node = x.node
		))
		ORDER BY x.voided_at
		LIMIT 100
		FOR UPDATE OF x
	LOOP
		PERFORM crm.begin_void_refund(p, at);
	END LOOP;
END
$$;
