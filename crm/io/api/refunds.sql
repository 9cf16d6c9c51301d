-- name: list_refunds(only, store, number, cursor, limit, now)
-- The newest refunds before the one with the id @cursor. The first three parameters may be null. @number is that of a
-- payment, a refund or a receipt. Unless @only is null, they are only those that need finance.
SELECT json_build_object(
	'items', coalesce(json_agg(json_build_object(
		'id', id, 'at', to_char(created_at, 'YYYY-MM-DD"T"HH24:MI:SS.MSTZH:TZM'), 'store', store,
		'kind', CASE WHEN kind = 'void' AND store IS NULL THEN 'check' ELSE kind END,
		'gateway', gateway, 'amount', amount, 'state', state, 'reason', reason, 'payment_ref', payment,
		'number', number, 'txn', txn, 'decided_by', decided_by, 'note', note, 'actions', actions
	) ORDER BY created_at DESC, id DESC), '[]'),
	'next', CASE WHEN count(*) = @limit::int4 THEN (array_agg(id ORDER BY created_at, id))[1] END
)
FROM (
	SELECT r.*, actions
	FROM crm.refund r, crm.refund_actions(r, @now::timestamptz) actions
	WHERE (@only::text IS NULL OR crm.needs_finance(state, failures))
		AND (@store::text IS NULL OR store = @store)
		AND (@number::text IS NULL OR @number IN (payment, id, number, txn, receipt))
		AND (
			@cursor::text = '0'
			OR (created_at, id) < (SELECT created_at, id FROM crm.refund WHERE id = @cursor)
		)
	ORDER BY created_at DESC, id DESC
	LIMIT @limit::int4
) listed

-- name: show_payer_refunds(payment_ref, caller_store)
-- A store gets the receipt and all refunds of its own payment. Of another store's, it gets only its own refunds.
SELECT json_build_object(
	'txn', p.txn,
	'refunds', (
		SELECT coalesce(json_agg(json_build_object(
			'txn', r.txn, 'gateway', r.gateway, 'amount', r.amount, 'state', r.state, 'reason', r.reason
		) ORDER BY r.created_at, r.id), '[]')
		FROM crm.refund r
		WHERE r.payment = asked.number AND asked.store IN (r.store, p.store)
	)
)
FROM (SELECT @payment_ref::text, @caller_store::text) asked(number, store)
LEFT JOIN crm.payment p ON p.number = asked.number AND p.store = asked.store

-- name: decide_refunds(ids, action, caller, reason, now)
SELECT json_build_object('count', cardinality(ids)),
	crm.decide_refunds(ids, @action::text, @caller::text, @reason::text, @now::timestamptz) AS error
FROM (SELECT ARRAY(SELECT DISTINCT jsonb_array_elements_text(@ids::jsonb))) named(ids)
