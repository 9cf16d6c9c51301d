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

-- name: decide_refunds(ids, action, caller, reason, now)
SELECT json_build_object('count', cardinality(ids)),
	crm.decide_refunds(ids, @action::text, @caller::text, @reason::text, @now::timestamptz) AS error
FROM (SELECT ARRAY(SELECT DISTINCT jsonb_array_elements_text(@ids::jsonb))) named(ids)
