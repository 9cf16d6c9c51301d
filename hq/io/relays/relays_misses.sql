-- name: alert(store, lanes, times_ms)
-- Opens the alert of the quota `misses` for these lanes. Each alert is dated by its refusal, so a report that is
-- repeated on a later day opens no second one.
SELECT trib.quota_alert(
	'misses', 'store', s.code, NULL, jsonb_build_object('lane', r.lane),
	trib.day_at(s, least(to_timestamp(r.at_ms / 1000), now()))
)
FROM trib.store s, unnest(@lanes::bigint[], @times_ms::bigint[]) AS r(lane, at_ms)
WHERE s.store = @store::int
