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
