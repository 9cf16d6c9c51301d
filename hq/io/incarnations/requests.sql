-- name: look(store, incarnation, sign_key, carrier_key, stopped_run, other_run, unbooked, alive_ms_ago)
-- columns: is_promised, is_carrier, has_clone, entity, time_zone, cutoff_min, misses_limit, allows_top_ups
-- What HQ must know to decide on a host's request for a new incarnation. Unless the next incarnation is promised to one
-- of the two keys, or @stopped_run is null, this also records the request.
SELECT successor = @sign_key::bytea,
	successor = @carrier_key::bytea,
	CASE
		WHEN successor IN (@sign_key::bytea, @carrier_key::bytea) OR @stopped_run::text IS NULL THEN true
		ELSE trib.note_incarnation_request(@store::int4, @incarnation::int4, @sign_key::bytea, @stopped_run,
			@other_run, @unbooked::int8, now() - @alive_ms_ago::int8 * interval '1 millisecond')
	END,
	entity, time_zone, cutoff_min, coalesce(trib.store_quota('misses', store), -1), allows_top_ups
FROM trib.store
WHERE store = @store::int4
