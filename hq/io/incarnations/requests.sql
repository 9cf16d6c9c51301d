-- name: look(store, incarnation, sign_key, carrier_key, stopped_run, other_run, unbooked, alive_ms_ago, only_damaged)
-- columns: is_promised, is_carrier, has_clone, entity, time_zone, cutoff_min, misses_limit, allows_top_ups, is_repaired
-- What HQ must know to decide on a host's request for a new incarnation. Unless the next incarnation is promised to one
-- of the two keys, or @stopped_run is null, this also records the request.
SELECT successor = @sign_key::bytea,
	successor = @carrier_key::bytea,
	CASE
		WHEN successor IN (@sign_key::bytea, @carrier_key::bytea) OR @stopped_run::text IS NULL
		THEN NOT EXISTS (
			SELECT FROM trib.incarnation_request r
			WHERE r.store = @store::int4 AND r.incarnation = @incarnation::int4
				AND r.sign_key = @sign_key::bytea AND NOT r.has_clone
		)
		ELSE trib.note_incarnation_request(@store::int4, @incarnation::int4, @sign_key::bytea, @stopped_run,
			@other_run, @unbooked::int8, now() - @alive_ms_ago::int8 * interval '1 millisecond',
			@only_damaged::bool)
	END,
	entity, time_zone, cutoff_min, coalesce(trib.store_quota('misses', store), -1), allows_top_ups,
	(SELECT is_repaired FROM trib.incarnation WHERE store = @store::int4 AND incarnation = @incarnation::int4)
FROM trib.store
WHERE store = @store::int4

-- name: damage(store, incarnation, host, entries, is_end_unknown, unread)
-- Opens the exception for a salvaged journal. The bits of @unread are those of the enum Unread in wire.proto.
SELECT trib.note_damage('journal_damaged', @store::int4, jsonb_strip_nulls(jsonb_build_object(
	'incarnation', @incarnation::int4, 'stopped_host', @host::text, 'entries', @entries::text,
	'is_end_unknown', nullif(@is_end_unknown::bool, false), 'unread', string_agg(u.name, ' ' ORDER BY u.no),
	'has_lost_entries', @entries::text IS NOT NULL OR @is_end_unknown::bool
)))
FROM unnest(ARRAY['lanes', 'staff_pins', 'drafts', 'members', 'card_blocks', 'queued_orders', 'shifts', 'other'])
	WITH ORDINALITY AS u(name, no)
WHERE (@unread::int8 >> (u.no::int4 - 1)) & 1 = 1
