-- include: hq/io/db/fragments.sql
-- include: hq/io/approvals/exceptions.sql
-- include: hq/api/admin/proposals.sql

-- fragment: EXCEPTION
-- The exception `e` as JSON. `u` is the first unbooked entry behind it. `behind` is the exception that must end first.
jsonb_build_object(
	'id', e.id,
	'kind', e.kind,
	'account', trib.format_account(e.account),
	'opened_at', trib.rfc3339(e.opened_at),
	'store', (SELECT code FROM trib.store s WHERE s.store = e.store),
	'state', CASE WHEN EXISTS (
		SELECT
		FROM trib.proposal p
		WHERE p.kind = 'exception' AND p.subject = e.id::text AND p.state = 'waiting'
	) THEN 'proposed' ELSE e.state END,
	'reason', CASE e.kind WHEN 'quota_exceeded' THEN e.evidence->'quota' ELSE e.evidence->'reason' END,
	'behind', CASE WHEN e.state = 'open' THEN nullif(u.exception, e.id) END
)

-- fragment: IS_ITS_PROPOSAL
-- Whether the proposal `p` is shown with the exception `e`.
(p.kind = 'exception' AND p.subject = e.id::text OR p.id = e.closed_by)

-- name: list_exceptions(state, order, cursor, limit)
-- A page of the exceptions in a state, or of 'all'. Each order has a query of its own, so that both use the index.
WITH oldest AS (
	SELECT id
	FROM trib.exception
	WHERE @order::text = 'oldest' AND @state::text IN (state, 'all') AND id > @cursor::int8
	ORDER BY id
	LIMIT @limit::int4
), newest AS (
	SELECT id
	FROM trib.exception
	WHERE @order = 'newest' AND @state IN (state, 'all') AND (@cursor = 0 OR id < @cursor)
	ORDER BY id DESC
	LIMIT @limit::int4
)
SELECT e.id, {EXCEPTION}
FROM trib.exception e
LEFT JOIN LATERAL trib.first_unbooked(e) u ON true
WHERE e.id IN (SELECT id FROM oldest UNION ALL SELECT id FROM newest)
ORDER BY CASE @order WHEN 'oldest' THEN e.id ELSE -e.id END;

-- name: show_exception(id)
-- columns: entry_exception, entry_store, entry_incarnation, entry_seq, entry_account, blocked, entry_reason,
--   entry_bytes, held, item, id, mac, contents
-- One exception, with its evidence, the actions that a user may propose, and its proposals. The row is repeated for
-- each open proposal, whose SIGNED columns come last. The caller must verify them (IC14).
SELECT {REPAIR_COLUMNS}, {EXCEPTION} || jsonb_strip_nulls(jsonb_build_object(
	'owner', e.owner,
	'evidence', (
		SELECT coalesce(jsonb_agg(jsonb_build_object('name', key, 'value', value)), '[]')
		FROM jsonb_each_text(e.evidence)
	),
	'entry', CASE WHEN u.exception = e.id THEN jsonb_build_object(
		'kind', trib.kind_name(j.kind),
		'order_no', j.order_no,
		'business_day', j.business_day
	) END,
	'choices', CASE
		WHEN u.exception = e.id THEN ARRAY['judge_anew', 'write_off'] || ARRAY(
			SELECT 'discard'
			FROM trib.incarnation i
			WHERE i.store = u.store AND i.incarnation = u.incarnation AND i.state = 'revoked'
		)
		WHEN e.state = 'open' AND e.kind = 'refund_claimed' THEN ARRAY['refund', 'close']
		WHEN e.state = 'open' AND u.seq IS NULL THEN ARRAY['close']
		ELSE '{}'
	END,
	'proposals', (
		SELECT coalesce(jsonb_agg({PROPOSAL} ORDER BY p.id), '[]')
		FROM trib.proposal p
		WHERE {IS_ITS_PROPOSAL}
	)
)), {SIGNED}
{REPAIR_FROM}
LEFT JOIN trib.proposal p ON {IS_ITS_PROPOSAL} AND {IS_OPEN}
WHERE e.id = @id::int8;

-- name: claim_refund(store, incarnation, seq, cause, reason, confirmed)
-- Opens an exception for the refund of a top-up or store credit whose store pays nothing out, and returns its id. A
-- repeated request gets the exception that it has opened. It is an error if the entry is neither, or is not booked.
-- No store pays out a transferred package either; that claim is its receiver's. An ambiguous txn must be confirmed.
WITH doubt AS (
	SELECT FROM trib.ambiguity(@store, @incarnation::int4, @seq::int8) WHERE @confirmed::bool IS NOT TRUE
), t AS (
	SELECT j.*, p.paid, receiver,
		CASE WHEN is_by_bank THEN 'bank_card' ELSE p.tender END AS tender, -- as pay_back.c chooses
		CASE WHEN NOT is_by_bank THEN p.payment_ref END AS payment_ref,
		coalesce(@cause::text, CASE s.state WHEN 'closed' THEN 'merchant' ELSE 'customer' END) AS cause
	FROM trib.store s, trib.entry_at(s.store, @incarnation::int4, @seq::int8) j,
		trib.package_receiver(j.store, j.incarnation, j.seq) receiver,
		LATERAL (SELECT s.code = 'ONLINE' OR receiver IS NOT NULL) b(is_by_bank),
		LATERAL (
			-- As in refund_as_top_up(), store credit of several tenders is paid back in cash.
			SELECT sum(x.amount) AS paid,
				CASE count(*) WHEN 1 THEN min(x.tender) ELSE 'cash' END AS tender,
				CASE count(*) WHEN 1 THEN min(x.payment_ref) END AS payment_ref
			FROM (
				SELECT tender, amount, payment_ref
				FROM trib.tenders_of(j.bytes, j.kind)
				WHERE j.kind = trib.kind_no('top_up')
				UNION ALL
				-- Store credit is field 10 of a refund (37): type (1), amount (2), payment_ref (3).
				SELECT trib.ascii_of(trib.field_of(c, 1)), trib.int_of(c, 2),
					trib.ascii_of(trib.field_of(c, 3))
				FROM trib.fields_of(trib.field_of(j.bytes, 37), 10) c
			) x
		) p
	WHERE s.code = @store AND (NOT trib.pays_out(s) OR receiver IS NOT NULL)
		AND p.paid > 0 AND NOT EXISTS (TABLE doubt)
		AND NOT EXISTS (
			SELECT
			FROM trib.quarantine q
			WHERE (q.store, q.incarnation, q.seq) = (j.store, j.incarnation, j.seq)
		)
), o AS (
	SELECT e.id
	FROM trib.exception e
	JOIN t USING (store)
	WHERE e.kind = 'refund_claimed' AND e.state = 'open'
		AND e.evidence @> jsonb_build_object('incarnation', @incarnation, 'seq', @seq)
), i AS (
	INSERT INTO trib.exception (kind, store, account, evidence)
	SELECT 'refund_claimed', store, coalesce(receiver, account),
		jsonb_strip_nulls(jsonb_build_object(
			'incarnation', @incarnation, 'seq', @seq, 'paid', paid, 'tender', tender,
			'payment_ref', payment_ref, 'cause', cause, 'reason', @reason::text
		))
	FROM t, {DURABLY}
	WHERE NOT EXISTS (SELECT FROM o)
	RETURNING id
)
SELECT json_build_object('exception', min(id)),
	CASE WHEN EXISTS (TABLE doubt) THEN 'txn_ambiguous' WHEN count(*) = 0 THEN 'no_closed_top_up' END AS error
FROM (SELECT id FROM o UNION ALL SELECT id FROM i) claimed;
