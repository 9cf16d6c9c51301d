-- Online payments: their states, and the step that each state waits for. docs/internals/payments/payments.md has the
-- design.
--
--   closed <──close── created ──query──> paid ──credit──> credited
--      └──a callback────^                  │ ONLINE refuses   │ support, or the member
--                                          └──> refunding <───┘
--                                                   └──cancel or refund at ONLINE, then pay_out──> refunded
--
-- Invariants
--   CR18 A payment is committed before its order exists at the gateway. Only a query of the gateway makes it `paid`,
--        and only the process that has got the answer credits it.
--   CR19 A payment is credited once or refunded once. The gateway pays out only after ONLINE has ended the order or
--        taken its value back.
--   CR25 A payment is in trib-crm's data folder before its order exists at the gateway, and a renewal's before it is
--        credited. A refund is there too. So a restore loses neither.
--   CR27 A refund also takes the store credit that a cancellation has made of the payment. Its row and its line name
--        that credit, so each repeat makes the same calls. The gateway pays all that these calls have taken,
--        after ONLINE has cancelled those that it refused.
--   CR28 Without support, a member gets back only the whole of an unused payment, within seven days.

-- Creates a payment, and returns its line for the file payments. Returns null if the account has ten unpaid ones.
CREATE OR REPLACE FUNCTION crm.create_payment(
	its_number text, its_gateway text, its_account uuid, its_amount bigint, its_package text, at timestamptz,
	its_plan text, its_terms jsonb, its_merchant text
)
RETURNS json
LANGUAGE plpgsql AS $$
DECLARE
	line json;
BEGIN
	INSERT INTO crm.payment (
		number, gateway, merchant, account, amount, package, plan, expected_terms, created_at, due_at
	)
	SELECT its_number, its_gateway, its_merchant, its_account, its_amount, its_package, its_plan, its_terms, at,
		at + interval '10 seconds'
	WHERE (SELECT count(*) FROM crm.payment WHERE account = its_account AND state = 'created') < 10
	RETURNING json_strip_nulls(json_build_object(
		'number', number, 'gateway', gateway, 'account', account, 'amount', amount, 'package', package,
		'plan', plan, 'expected_terms', expected_terms, 'created_at', created_at, 'merchant', merchant
	))
	INTO line;
	RETURN line;
END
$$;

-- Begins the refund of a payment that is credited, and returns its new row; otherwise no row. `who` is the user, or
-- null for the member. Locks the payment.
CREATE OR REPLACE FUNCTION crm.begin_refund(its_number text, its_cause text, who text, at timestamptz)
RETURNS SETOF crm.payment
LANGUAGE sql AS $$
	UPDATE crm.payment p
	SET state = 'refunding', step = 'refund', due_at = at, waits_since = at, refunded_by = who, cause = its_cause,
		credits = (SELECT c.credits FROM book.membership_credits(book.txn_of_payment(p), true) c),
		reason = NULL, refunds = refunds + 1
	WHERE number = its_number AND state = 'credited'
	RETURNING *
$$;

-- Returns the line of a payment's refund for the file payments.
CREATE OR REPLACE FUNCTION crm.refund_line(p crm.payment) RETURNS json LANGUAGE sql STABLE AS $$
	SELECT json_strip_nulls(json_build_object(
		'number', p.number, 'refunded_by', p.refunded_by, 'cause', p.cause, 'refunds', p.refunds,
		'credits', p.credits
	))
$$;

-- Returns why the member needs support for a payment's refund (CR28), or null. 'unbooked' passes by itself.
CREATE OR REPLACE FUNCTION crm.own_refund_obstacle(p crm.payment, at timestamptz) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN p.gateway = 'stored_value' THEN 'no_payer'
		WHEN p.refunds > 0 THEN 'refused'
		WHEN p.created_at <= at - interval '7 days' THEN 'too_old'
		WHEN book.is_closed(p.account)
			OR book.member_page(book.remaining_account(p.account), at::date)->>'is_blocked' = 'true'
			THEN 'blocked'
		ELSE CASE book.is_unused(p, at::date) WHEN true THEN NULL WHEN false THEN 'used' ELSE 'unbooked' END
	END
$$;

-- Takes lines of the file payments, and creates the payments and begins the refunds that a restore has lost (CR25).
-- Each later step is idempotent. A refund whose payment is not credited yet begins after that. The position moves only
-- if `from_mark` shows that no restore has come in between. Returns how many lines were missing. Locks their payments.
CREATE OR REPLACE FUNCTION crm.copy_payments(from_mark text, lines jsonb, to_bytes bigint, to_mark text, at timestamptz)
RETURNS integer
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	line jsonb;
	l crm.payment;
	n_missing integer := 0;
BEGIN
	FOR line IN SELECT * FROM jsonb_array_elements(lines) LOOP
		BEGIN
			l := jsonb_populate_record(NULL::crm.payment, line);
			IF line ? 'refund' THEN
				PERFORM WHERE crm.copy_refund(line->'refund', at);
			ELSIF l.subscription IS NOT NULL THEN
				PERFORM crm.note_renewal_callback(l.gateway, '', l.number, l.amount, at)
				WHERE NOT EXISTS (SELECT FROM crm.payment WHERE number = l.number);
				n_missing := n_missing + FOUND::integer;
				-- It has a digit after a refund (RN2), which a callback that came first could not know.
				UPDATE crm.payment SET order_no = l.order_no
				WHERE number = l.number AND state = 'created' AND order_no <> l.order_no;
				CONTINUE;
			ELSIF l.cause IS NULL THEN
				-- An erasure has deleted the member's finished payments (CR6).
				CONTINUE WHEN EXISTS (
					SELECT FROM crm.erasure e
					WHERE e.account = l.account AND e.at > l.created_at + interval '1 day'
				);
				INSERT INTO crm.payment (
					number, gateway, account, amount, package, plan, expected_terms, created_at,
					due_at, merchant
				)
				VALUES (
					l.number, l.gateway, l.account, l.amount, l.package, l.plan, l.expected_terms,
					l.created_at, at, l.merchant
				)
				ON CONFLICT (number) DO NOTHING;
			ELSE
				UPDATE crm.payment
				SET refunded_by = l.refunded_by, cause = l.cause, refunds = l.refunds, reason = NULL,
					credits = l.credits, state = replace(state, 'credited', 'refunding'),
					step = coalesce(step, 'refund'), due_at = at,
					waits_since = coalesce(waits_since, at)
				WHERE number = l.number AND refunds < l.refunds
					AND (state IN ('created', 'paid', 'credited') OR step = 'refund');
			END IF;
			n_missing := n_missing + FOUND::integer;
		EXCEPTION WHEN data_exception OR integrity_constraint_violation THEN
			RAISE WARNING 'a line of the file payments is damaged: %', SQLERRM;
		END;
	END LOOP;

	UPDATE crm.payment_file SET bytes = to_bytes, mark = to_mark WHERE mark = from_mark;
	RETURN n_missing;
END
$$;

-- Makes the query of a payment due, after a verified callback. It reopens a closed payment, and creates one that a
-- restore has lost. Returns false, and changes nothing, if the payment has another gateway or amount.
CREATE OR REPLACE FUNCTION crm.note_callback(
	its_number text, its_gateway text, its_account uuid, its_amount bigint, its_package text, at timestamptz,
	its_plan text, its_merchant text
)
RETURNS boolean
LANGUAGE sql AS $$
	INSERT INTO crm.payment AS p (
		number, gateway, merchant, account, amount, package, plan, created_at, due_at, waits_since
	)
	VALUES (its_number, its_gateway, its_merchant, its_account, its_amount, its_package, its_plan, at, at, at)
	ON CONFLICT (number) DO UPDATE
	SET state = 'created', step = 'query', due_at = at, callbacks = p.callbacks + 1,
		waits_since = coalesce(p.waits_since, at)
	WHERE p.state IN ('created', 'closed') AND (p.gateway, p.amount) = (its_gateway, its_amount);

	SELECT (gateway, amount) = (its_gateway, its_amount) FROM crm.payment WHERE number = its_number;
$$;

-- Records the outcome of a step: `done`, `open`, `refused` or `failed`, as in gateway.h. `seen` is the row with which
-- the step began, and `value` is a number or an error's code. Returns the new state, or null if it has not changed.
-- Locks the payment.
CREATE OR REPLACE FUNCTION crm.end_payment_step(seen jsonb, outcome text, value text, at timestamptz)
RETURNS text
LANGUAGE plpgsql AS $$
DECLARE
	p crm.payment;
	renewed crm.payment;
	was text := seen->>'state';
	retry_at timestamptz;
BEGIN
	SELECT * INTO p FROM crm.payment WHERE number = seen->>'number' AND step = seen->>'step' FOR UPDATE;
	-- A callback that came during a query may be newer than the query's answer. So the query stays due.
	IF NOT FOUND OR (p.callbacks <> (seen->>'callbacks')::integer AND (p.step, outcome) <> ('query', 'done')) THEN
		RETURN NULL;
	END IF;
	retry_at := at + least(2 ^ least(p.failures, 6), 60) * interval '1 second';
	p.due_at := at;

	IF p.subscription IS NOT NULL THEN
		renewed := crm.after_renewal_step(p, outcome, value, at);
	END IF;

	CASE (CASE
		WHEN renewed.number IS NOT NULL THEN 'renewal'
		WHEN outcome = 'failed' THEN outcome
		ELSE p.step || ' ' || outcome
	END)
	WHEN 'renewal' THEN
		p := renewed;
	WHEN 'failed' THEN
		-- The gateway refuses to close an order that was paid meanwhile, so a query comes first again.
		SELECT replace(p.step, 'close', 'query'), retry_at, value INTO p.step, p.due_at, p.reason;
	WHEN 'query open' THEN
		SELECT CASE WHEN min(t) IS NULL THEN 'close' ELSE 'query' END, coalesce(min(t), at), NULL
		INTO p.step, p.due_at, p.reason
		FROM unnest('{10, 60, 300, 900}'::integer[]) s
		CROSS JOIN LATERAL (SELECT p.created_at + s * interval '1 second') x(t)
		WHERE t > at;
	WHEN 'query refused', 'close done' THEN
		SELECT 'closed', NULL, NULL INTO p.state, p.step, p.reason;
		IF p.cause IS NOT NULL THEN -- a restore has lost it, and Alipay closes an order that is wholly refunded
			SELECT 'refunded', p.amount INTO p.state, p.paid_out;
		END IF;
	WHEN 'query done' THEN
		SELECT 'paid', 'credit', value, NULL INTO p.state, p.step, p.transaction, p.reason;
	WHEN 'credit open' THEN -- trib-crm has started anew since the query
		SELECT 'created', 'query' INTO p.state, p.step;
	WHEN 'credit done' THEN
		SELECT 'credited', NULL, value, NULL INTO p.state, p.step, p.txn, p.reason;
		IF p.cause IS NOT NULL THEN -- see crm.copy_payments()
			SELECT 'refunding', 'refund' INTO p.state, p.step;
		END IF;
	WHEN 'credit refused' THEN
		SELECT 'refunding', 'cancel', value INTO p.state, p.step, p.reason;
		-- Another payment has made the sale under this order number, so this one can never make it.
		IF value = 'order_conflict' AND p.plan IS NOT NULL THEN
			SELECT 'pay_out', p.amount INTO p.step, p.paid_out;
		END IF;
	WHEN 'cancel done' THEN
		SELECT 'pay_out', p.amount INTO p.step, p.paid_out;
	WHEN 'cancel refused' THEN
		-- An earlier request has arrived late, and its order stands. Its repeat gets that answer.
		SELECT 'paid', 'credit', retry_at INTO p.state, p.step, p.due_at;
	WHEN 'refund done' THEN
		SELECT value::bigint, CASE p.reason WHEN 'order_conflict' THEN 'other_cause' END
		INTO p.paid_out, p.reason;
		p.state := CASE WHEN p.paid_out = 0 THEN 'refunded' ELSE 'refunding' END;
		p.step := CASE WHEN p.paid_out > 0 THEN 'pay_out' END;
	WHEN 'refund refused' THEN
		IF value = 'order_conflict' THEN
			-- A restore has lost a refund with another cause, or a thief has made one. Its value has left
			-- the card, so it must be paid out. That may be less than support has promised.
			PERFORM crm.open_refund_ticket(p, at) WHERE p.cause = 'merchant';
			p.cause := CASE p.cause
				WHEN 'merchant' THEN 'customer' WHEN 'customer' THEN 'unused' ELSE 'merchant'
			END;
			SELECT retry_at, value INTO p.due_at, p.reason;
		ELSE
			PERFORM crm.open_refund_ticket(p, at) WHERE p.refunded_by IS NULL;
			SELECT 'credited', NULL, value, NULL, NULL
			INTO p.state, p.step, p.reason, p.refunded_by, p.cause;
		END IF;
	WHEN 'pay_out open' THEN
		-- The end of this refund ends the step.
		PERFORM crm.add_refund(p, 'online', NULL, at);
		p.due_at := 'infinity';
	WHEN 'pay_out done' THEN
		SELECT 'refunded', NULL INTO p.state, p.step;
	END CASE;

	UPDATE crm.payment
	SET state = p.state, step = p.step, reason = p.reason, transaction = p.transaction, txn = p.txn,
		refunded_by = p.refunded_by, cause = p.cause, paid_out = p.paid_out, is_unused = p.is_unused,
		due_at = CASE WHEN p.step IS NOT NULL THEN p.due_at END,
		failures = CASE
			WHEN outcome = 'failed' OR p.reason = 'order_conflict' THEN failures + 1
			WHEN p.step = 'close' THEN failures
			ELSE 0
		END,
		waits_since = CASE
			WHEN p.state = 'created' AND (outcome = 'open' OR p.subscription IS NOT NULL) THEN NULL
			WHEN p.step IS NOT NULL THEN coalesce(waits_since, at)
		END
	WHERE number = p.number;

	IF p.subscription IS NOT NULL AND p.step IS NULL THEN
		PERFORM crm.end_attempt(p, at);
	END IF;
	IF p.state = 'refunded' AND p.paid_out > 0 THEN
		INSERT INTO crm.outbox (
			key, class, created_at, due_at, deadline, account, template, parameters, channels
		)
		SELECT 'notice:' || p.refund_number, 'required', at, at, at + interval '3 days', p.account,
			'notice-refunded', jsonb_build_object('amount', round(p.paid_out / 100.0, 2)::text),
			'{sms, wechat, mail}'
		WHERE EXISTS (SELECT FROM book.members_among(ARRAY[book.remaining_account(p.account)]))
		ON CONFLICT (key) DO NOTHING;
	END IF;
	RETURN CASE WHEN p.state <> was AND outcome = 'done' THEN p.state END;
END
$$;

-- Returns whether a payment has waited for too long. WeChat Pay may need days for a refund that it has accepted.
CREATE OR REPLACE FUNCTION crm.is_overdue(p crm.payment, at timestamptz) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT coalesce(coalesce(p.waits_since, CASE p.state WHEN 'paid' THEN p.voided_at END) < at - CASE
		WHEN EXISTS (SELECT FROM crm.refund WHERE id = p.refund_number AND state = 'accepted') THEN '3 days'
		ELSE interval '10 minutes'
	END, false)
$$;

-- Returns a member's payments, for their export. HQ reads for its users with a role that has no right on `crm`.
CREATE OR REPLACE FUNCTION trib.online_payments_of(of uuid)
RETURNS json
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT coalesce(json_agg(json_build_object(
		'number', number, 'at', trib.rfc3339(created_at), 'gateway', gateway, 'amount', amount,
		'package', package, 'plan', plan, 'state', state, 'transaction', transaction, 'paid_out', paid_out
	) ORDER BY created_at), '[]')
	FROM crm.payment
	WHERE account = ANY (trib.kin(of))
$$;
