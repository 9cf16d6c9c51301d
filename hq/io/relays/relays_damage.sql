-- name: note(store, incarnation, corrected_ms, has_damaged_page)
SELECT trib.note_damage(r.kind, @store::int4, r.facts)
FROM (
	SELECT 'journal_corrected', jsonb_build_object('at', to_timestamp(@corrected_ms::int8 / 1000))
	WHERE @corrected_ms::int8 > 0
	UNION ALL
	SELECT 'journal_damaged', jsonb_build_object('incarnation', @incarnation::int4)
	WHERE @has_damaged_page::bool
) AS r(kind, facts)

-- name: note_spool(region, corrected_ms, has_damaged_page)
-- A damaged page is dated now, so that a later one is reported too.
SELECT trib.note_damage('spool_damaged', NULL, jsonb_build_object(
	'region', @region::int4,
	'at', CASE WHEN @has_damaged_page::bool THEN now() ELSE to_timestamp(@corrected_ms::int8 / 1000) END
))
WHERE @has_damaged_page::bool OR @corrected_ms::int8 > 0
