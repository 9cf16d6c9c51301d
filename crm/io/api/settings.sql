-- name: list_collecting()
-- The legal entities of each merchant, by "GATEWAY NUMBER".
SELECT coalesce(json_object_agg(channel || ' ' || merchant, entities), '{}')
FROM book.collecting_merchants();

-- name: check_merchant_idle(gateway, merchant)
-- A merchant's keys must stay while a store, a payment, a refund or an agreement needs them (PV3).
SELECT CASE WHEN EXISTS (
	SELECT FROM book.collecting_merchants() WHERE channel = @gateway AND merchant = @merchant
) OR EXISTS (
	SELECT
	FROM crm.payment
	WHERE gateway = @gateway AND merchant = @merchant
		AND (due_at IS NOT NULL OR node IS NOT NULL AND state = 'paid')
) OR EXISTS (
	SELECT
	FROM crm.refund r
	JOIN crm.payment p ON p.number = r.payment
	WHERE p.gateway = @gateway AND p.merchant = @merchant
		AND r.state NOT IN ('refunded', 'paid_by_hand', 'declined')
) OR EXISTS (
	SELECT FROM crm.subscription WHERE method = @gateway AND merchant = @merchant AND state <> 'ended'
) THEN 'merchant_busy' END AS error;
