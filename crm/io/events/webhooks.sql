-- name: claim_deliveries(ended, under_way, revoked)
-- columns: id, url, salt, old_salt, event, body
-- `ended` is a JSON array of crm.attempt.
SELECT *
FROM crm.claim_deliveries(
	ARRAY(SELECT a FROM json_populate_recordset(NULL::crm.attempt, @ended::json) a),
	@under_way::bigint[],
	@revoked::uuid[]
)

-- name: tend_webhooks(revoked)
SELECT crm.tend_webhooks(@revoked::uuid[])

-- name: sum_webhooks()
-- columns: enabled, n_failing, failing, n_disabled, disabled
-- `failing` and `disabled` list the endpoints' names, or are null.
SELECT count(*) FILTER (WHERE state = 'enabled'),
	count(*) FILTER (WHERE state = 'enabled' AND failures >= 10),
	string_agg(name, ', ' ORDER BY name) FILTER (WHERE state = 'enabled' AND failures >= 10),
	count(*) FILTER (WHERE state = 'disabled'),
	string_agg(name, ', ' ORDER BY name) FILTER (WHERE state = 'disabled')
FROM crm.webhook
