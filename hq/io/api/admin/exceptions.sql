-- include: hq/io/db/fragments.sql
-- include: hq/io/approvals/exceptions.sql
-- include: hq/io/api/admin/proposals.sql

-- fragment: EXCEPTION
-- The exception `e` as JSON, without its account. `u` is the first unbooked entry behind it. `behind` is the exception
-- that must end first.
jsonb_build_object(
	'id', e.id,
	'kind', e.kind,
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

-- name: oldest_exceptions(cursor, state, limit)
-- columns: id, account, item
-- A page of the exceptions in a state, or of 'all', oldest first.
SELECT e.id, e.account, {EXCEPTION}
FROM trib.exception e
LEFT JOIN LATERAL trib.first_unbooked(e) u ON true
WHERE @state IN (e.state, 'all') AND e.id > @cursor::int8
ORDER BY e.id
LIMIT @limit::int4;

-- name: newest_exceptions(cursor, state, limit)
-- The same columns, newest first.
SELECT e.id, e.account, {EXCEPTION}
FROM trib.exception e
LEFT JOIN LATERAL trib.first_unbooked(e) u ON true
WHERE @state IN (e.state, 'all') AND e.id < @cursor::int8
ORDER BY e.id DESC
LIMIT @limit::int4;

-- name: show_exception(id)
-- columns: entry_exception, entry_store, entry_incarnation, entry_seq, entry_account, blocked, entry_reason,
--   entry_bytes, held, account, item, id, mac, contents
-- One exception, with its evidence, the actions that a user may propose, and its proposals. The row is repeated for
-- each open proposal, whose SIGNED columns come last. The caller must verify them (IC14).
SELECT {REPAIR_COLUMNS}, e.account, {EXCEPTION} || jsonb_strip_nulls(jsonb_build_object(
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

-- name: claim_refund(store, incarnation, seq, reason)
-- Opens an exception for the refund of a closed store's top-up or store credit, and returns its id. A repeated request
-- gets the exception that it has opened. There is no row if the entry is neither of these, or is not booked.
WITH t AS (
	SELECT j.*, p.paid, p.tender, p.payment_ref
	FROM trib.store s, trib.entry_at(s.store, @incarnation::int4, @seq::int8) j,
		LATERAL (
			-- As in refund_as_top_up(), store credit of several tenders is paid back in cash.
			SELECT sum(x.amount) AS paid,
				CASE count(*) WHEN 1 THEN min(x.tender) ELSE 'cash' END AS tender,
				CASE count(*) WHEN 1 THEN min(x.payment_ref) END AS payment_ref
			FROM (
				SELECT tender, amount, payment_ref
				FROM trib.tenders_of(j.bytes, j.kind)
				WHERE j.kind = 35 -- top_up
				UNION ALL
				-- Store credit is field 10 of a refund (37): type (1), amount (2), payment_ref (3).
				SELECT trib.ascii_of(trib.field_of(c, 1)), trib.int_of(c, 2),
					trib.ascii_of(trib.field_of(c, 3))
				FROM trib.fields_of(trib.field_of(j.bytes, 37), 10) c
			) x
		) p
	WHERE s.code = @store AND s.state = 'closed'
		AND p.paid > 0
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
	SELECT 'refund_claimed', store, account,
		jsonb_strip_nulls(jsonb_build_object(
			'incarnation', @incarnation, 'seq', @seq, 'paid', paid, 'tender', tender,
			'payment_ref', payment_ref, 'reason', @reason::text
		))
	FROM t, {DURABLY}
	WHERE NOT EXISTS (SELECT FROM o)
	RETURNING id
)
SELECT id FROM o
UNION ALL
SELECT id FROM i;
