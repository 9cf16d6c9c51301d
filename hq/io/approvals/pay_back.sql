-- name: top_up(exception)
-- columns: bytes, account, is_by_merchant, is_by_bank
-- The top-up that an open exception `refund_claimed` names. Only the claim's account is paid, whoever has the lot now.
SELECT j.bytes, e.account, e.evidence->>'cause' = 'merchant',
	trib.party_name(e.store) = 'ONLINE' OR trib.package_receiver(j.store, j.incarnation, j.seq) IS NOT NULL
FROM trib.exception e
CROSS JOIN trib.entry_at(e.store, (e.evidence->>'incarnation')::int4, (e.evidence->>'seq')::int8) j
WHERE e.id = @exception::int8 AND e.state = 'open'

-- name: outcome(exception, why)
-- The proposal's outcome. @why is null, or the reason why the refund failed.
SELECT jsonb_strip_nulls(jsonb_build_object(
	'closed', (state <> 'open')::int4,
	'amount', evidence->'amount',
	'refunded_to_payer', evidence->'refunded_to_payer',
	'stopped_at', CASE state WHEN 'open' THEN id END,
	'why', @why::text
))
FROM trib.exception
WHERE id = @exception::int8
