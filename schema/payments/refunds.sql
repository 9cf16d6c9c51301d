-- The one list of what HQ owes to customers: the gateway refunds of crm_refunds.sql, and what finance pays by hand for
-- HQ's own entries. It works without trib-crm. docs/internals/payments/refunds.md has the design.
--
--   HQ's entry ──> owed ──finance──> paid_by_hand
--                    │ a restore        ^
--                    └──> held ─────────┘
--
-- Invariants
--   SP11 Each tender that an entry of HQ pays out is in exactly one row of trib.refund. A row that finance may have
--        paid before a restore is held. A row is marked as paid only with the amount of its entries.
--   SP12 Under dual approval, one user marks at most the quota `paid_by_hand` as paid. No user both stops a refund and
--        explains its item on a bill.

-- Returns what finance must pay for an entry of HQ, or nulls. A Tender has type (1), amount (2), payment_ref (3) and
-- is_to_payer (5); see book.payouts_to_payers() for its place.
CREATE OR REPLACE FUNCTION trib.due_by_hand(
	kind integer, bytes bytea, OUT tender text, OUT amount bigint, OUT payment_ref text
)
LANGUAGE sql STABLE AS $$
	SELECT min(t.type), sum(t.fen)::bigint, min(t.ref)
	FROM trib.fields_of(trib.field_of(bytes, kind), CASE kind WHEN trib.kind_no('refund') THEN 6 ELSE 5 END) x
	CROSS JOIN LATERAL (
		SELECT trib.ascii_of(trib.field_of(x, 1)), trib.int_of(x, 2), trib.ascii_of(trib.field_of(x, 3))
	) t(type, fen, ref)
	WHERE t.fen > 0 AND t.type <> 'stored_value' AND trib.int_of(x, 5) = 0
$$;

-- Returns whether a row's amount is what its entries pay out to its account.
CREATE OR REPLACE FUNCTION trib.matches_entries(p trib.hq_payout) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN p.amount IS NOT DISTINCT FROM (
		SELECT sum(due.amount)
		FROM (SELECT DISTINCT unnest(p.seqs)) s(seq)
		CROSS JOIN trib.entry_at(0, 1, s.seq) e
		CROSS JOIN trib.due_by_hand(e.kind, e.bytes) due
		WHERE e.account = p.account
	);
END
$$;

-- Adds what finance must pay for one of HQ's entries, which is in the journal by now. The entries of one closing share
-- a row until it is paid. An entry's order number begins with its cause.
--
-- Finance may have paid a recovered entry already. The same holds for a new entry that repeats a lost one: the
-- account then has entries that cannot be booked again, or the entry was lost with HQ's machine.
CREATE OR REPLACE FUNCTION trib.note_hq_payout(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	p trib.hq_payout;
	e record;
BEGIN
	SELECT x.kind, x.bytes, x.order_no INTO STRICT e FROM trib.entry_at(0, 1, i.seq) x;
	SELECT * INTO p.tender, p.amount, p.payment_ref FROM trib.due_by_hand(e.kind, e.bytes);
	IF p.amount IS NULL THEN
		RETURN;
	END IF;

	p.is_held := i.is_again IS TRUE
		OR EXISTS (SELECT FROM trib.chain WHERE now() < machine_restored_at + interval '30 days')
		OR EXISTS (SELECT FROM trib.card_redo WHERE account = ANY (trib.kin(i.account)));

	INSERT INTO trib.hq_payout AS o (
		id, kind, request, account, tender, amount, payment_ref, seqs, order_nos, created_at, is_held
	)
	VALUES (
		'RF' || upper(left(encode(sha256(trib.field_of(e.bytes, 27)), 'hex'), 24)),
		replace(split_part(e.order_no, '-', 1), 'exception', 'claim'), i.request, i.account, p.tender, p.amount,
		p.payment_ref, ARRAY[i.seq], ARRAY[e.order_no], to_timestamp(i.at_ms / 1000.0), p.is_held
	)
	ON CONFLICT (account, request) WHERE decided_by IS NULL DO UPDATE
	SET amount = o.amount + excluded.amount, seqs = o.seqs || excluded.seqs,
		order_nos = o.order_nos || excluded.order_nos;
END
$$;

-- The list. `number` is the refund's number at its channel, and `bill_keys` are the numbers by which trib.payment may
-- know it. A WHERE inside the union would keep the planner from reading a page by index.
CREATE OR REPLACE VIEW trib.refund AS
	SELECT *
	FROM (
		SELECT r.id, r.created_at,
			CASE WHEN r.kind = 'void' AND r.store IS NULL THEN 'check' ELSE r.kind END AS kind,
			r.store, NULL::uuid AS account, r.gateway AS tender, r.amount, r.state,
			CASE
				-- SP13 These are not held, but finance may have paid them by hand.
				WHEN r.state IN ('invalid', 'abnormal') AND r.reason <> 'not_due'
					AND r.created_at < (SELECT machine_restored_at FROM trib.chain)
					THEN 'may_be_paid'
				ELSE r.reason
			END AS reason,
			r.payment AS payment_ref, r.number, r.txn, r.receipt, r.decided_by, r.note,
			true AS is_by_gateway, crm.needs_finance(r.state, r.failures) AS is_waiting,
			crm.refund_actions(r, now()) AS actions, ARRAY[r.payment] AS bill_keys
		FROM crm.refund r
		UNION ALL
		SELECT p.id, p.created_at, p.kind, NULL, p.account, p.tender, p.amount, s.state,
			CASE s.state WHEN 'held' THEN 'may_be_paid' END,
			p.payment_ref, p.order_nos[1], 'HQ-1-' || p.seqs[1], NULL, p.decided_by, p.note,
			false, p.decided_by IS NULL,
			CASE WHEN p.decided_by IS NULL THEN '{pay_by_hand}'::text[] ELSE '{}' END,
			p.order_nos || p.payment_ref
		FROM trib.hq_payout p
		CROSS JOIN LATERAL (
			SELECT CASE
				WHEN p.decided_by IS NOT NULL THEN 'paid_by_hand'
				WHEN p.is_held THEN 'held'
				ELSE 'owed'
			END
		) s(state)
	) both_kinds
	WHERE (SELECT trib.sees_chain());

-- Returns what the bills show of a payment: its refunds, and the last day for which its merchant has a bill. A refund
-- that is not `is_listed` was lost in a restore, or made on the merchant platform.
CREATE OR REPLACE FUNCTION trib.billed_refunds(of_payment text) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT jsonb_build_object(
		'bill_refunds', (
			SELECT coalesce(jsonb_agg(jsonb_build_object(
				'at', trib.rfc3339(l.at), 'amount', -l.amount,
				'is_listed', EXISTS (
					SELECT FROM crm.refund r WHERE r.payment = of_payment AND r.number = l.refund_no
				)
			) ORDER BY l.at, l.line), '[]')
			FROM trib.bill_line l
			JOIN trib.bill b ON b.id = l.bill
			WHERE l.merchant_no = of_payment AND l.merchant_no <> '' AND l.amount < 0 AND b.is_whole
		),
		'bills_until', (
			SELECT max(b.day)
			FROM crm.payment p
			JOIN trib.merchant m ON m.channel = p.gateway AND m.merchant = p.merchant
			JOIN trib.bill b ON b.merchant = m.id AND b.is_whole
			WHERE p.number = of_payment
		)
	)
$$;

-- Returns a page of the list, as the API's answer: the newest rows before the one with the id `after`, which is '0' for
-- the first page. `of_store` and `of_number` may be null. See trib.open_tickets() for the role.
CREATE OR REPLACE FUNCTION trib.list_refunds(
	only_waiting boolean, of_store text, of_number text, after text, most integer
)
RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan SET jit = off AS $$
BEGIN
	RETURN (
		SELECT json_build_object(
			'items', coalesce(json_agg(
				jsonb_build_object(
					'id', id, 'at', trib.rfc3339(created_at), 'kind', kind, 'store', store,
					'account', trib.format_account(account), 'tender', tender, 'amount', amount,
					'state', state, 'reason', reason, 'payment_ref', payment_ref, 'number', number,
					'txn', txn, 'decided_by', decided_by, 'note', note, 'actions', actions
				) || CASE
					WHEN is_by_gateway AND is_waiting THEN trib.billed_refunds(payment_ref)
					ELSE '{}'
				END
				ORDER BY created_at DESC, id DESC
			), '[]'),
			'next', CASE WHEN count(*) = most THEN (array_agg(id ORDER BY created_at, id))[1] END
		)
		FROM (
			SELECT *
			FROM trib.refund
			WHERE (is_waiting OR NOT only_waiting)
				AND (of_store IS NULL OR store = of_store)
				AND (of_number IS NULL OR of_number IN (payment_ref, id, number, txn, receipt))
				AND (
					after = '0'
					OR (created_at, id) < (SELECT created_at, id FROM trib.refund WHERE id = after)
				)
			ORDER BY created_at DESC, id DESC
			LIMIT most
		) listed
	);
END
$$;

-- Returns the names that a refund's item may have in trib.bill_findings(): those of its entries' payments, and, because
-- a void has no entry, those of its payment's lines.
CREATE OR REPLACE FUNCTION trib.bill_items_of(r trib.refund) RETURNS SETOF text LANGUAGE sql STABLE AS $$
	SELECT 'P' || p.id
	FROM unnest(r.bill_keys || (SELECT transaction FROM crm.payment WHERE number = r.payment_ref)) key
	JOIN trib.payment p ON coalesce(p.payment_ref, p.order_no) = key
	WHERE p.amount < 0
	UNION ALL
	SELECT l.bill || '-' || l.line
	FROM trib.bill_line l
	WHERE l.merchant_no = r.payment_ref AND l.merchant_no <> ''
$$;

-- Returns whether a bill's item is about a refund that this user has marked as paid by hand, or declined (SP12).
CREATE OR REPLACE FUNCTION trib.is_own_refund_item(item text, who text) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT EXISTS (
		SELECT
		FROM trib.refund r
		WHERE r.decided_by = who AND r.state IN ('paid_by_hand', 'declined')
			AND item IN (SELECT trib.bill_items_of(r))
	)
$$;

-- Carries out one of the `actions` for all these refunds, or for none. `error` is null, or the name of the API's error.
-- If `who` may not decide alone and a second user is needed (SP12), it changes nothing and returns the `terms` to
-- propose. Locks the refunds.
--
-- trib-crm keeps the end of a gateway refund in its file payments, so that no restore loses it. So it must be running.
CREATE OR REPLACE FUNCTION trib.decide_refunds(
	ids text[], action text, who text, why text, may_decide_alone boolean, OUT terms jsonb, OUT error text
)
LANGUAGE plpgsql AS $$
DECLARE
	named trib.refund[];
	total bigint;
	uncounted bigint;
BEGIN
	PERFORM FROM crm.refund WHERE id = ANY (ids) ORDER BY id FOR UPDATE;
	PERFORM FROM trib.hq_payout WHERE id = ANY (ids) ORDER BY id FOR UPDATE;
	named := ARRAY(SELECT r FROM trib.refund r WHERE id = ANY (ids));
	error := CASE
		WHEN EXISTS (SELECT unnest(ids) EXCEPT SELECT id FROM unnest(named)) THEN 'no_such_refund'
		WHEN EXISTS (SELECT FROM unnest(named) WHERE action <> ALL (actions)) THEN 'refund_not_waiting'
		WHEN EXISTS (SELECT FROM trib.hq_payout p WHERE id = ANY (ids) AND NOT trib.matches_entries(p))
			THEN 'refund_differs'
		WHEN EXISTS (SELECT FROM unnest(named) WHERE is_by_gateway)
			AND NOT EXISTS (SELECT FROM crm.instance JOIN pg_stat_activity USING (pid))
			THEN 'crm_unavailable'
	END;
	IF error IS NOT NULL THEN
		RETURN;
	END IF;

	IF action <> 'release' AND NOT may_decide_alone THEN
		total := (SELECT sum(amount) FROM unnest(named));
		uncounted := CASE action WHEN 'pay_by_hand' THEN total ELSE 0 END;
		IF NOT trib.quota_fits('paid_by_hand', 'user', who, uncounted) OR EXISTS (
			SELECT
			FROM trib.refund r
			CROSS JOIN trib.bill_items_of(r) its_item
			JOIN trib.bill_explanation x ON x.item = its_item
			WHERE r.id = ANY (ids) AND x.given_by = who
		) THEN
			terms := jsonb_build_object(
				'ids', ARRAY(SELECT id FROM unnest(named) ORDER BY id), 'amount', total
			);
			RETURN;
		END IF;
		PERFORM trib.quota_take('paid_by_hand', 'user', who, uncounted);
	END IF;

	UPDATE trib.hq_payout SET decided_by = who, note = why WHERE id = ANY (ids);
	UPDATE crm.refund
	SET state = CASE action WHEN 'release' THEN 'new' WHEN 'decline' THEN 'declined' ELSE 'paid_by_hand' END,
		step = CASE action WHEN 'release' THEN 'query' ELSE 'end' END,
		due_at = least(now(), created_at), -- at once, also by trib-crm's clock
		hold = NULL, refusal = NULL, reason = NULL, failures = 0, decided_by = who, note = why
	WHERE id = ANY (ids);
END
$$;
