-- name: open_exception(kind, store, evidence)
-- Opens an exception unless the store has an open one of this kind. The cause is often reported only once, so the
-- commit waits for the server's disk. It waits for no standby.
INSERT INTO trib.exception (kind, store, evidence)
SELECT @kind, @store::int4, @evidence::jsonb
FROM set_config('synchronous_commit', 'local', true)
WHERE NOT EXISTS (SELECT 1 FROM trib.exception WHERE kind = @kind AND store = @store::int4 AND state = 'open')

-- name: report_killed_parser(who, file)
-- Opens the exception `parser_killed`, unless one is open for this user and this kind of file.
INSERT INTO trib.exception (kind, store, evidence)
SELECT 'parser_killed', 0, facts
FROM jsonb_build_object('user', @who::text, 'parsed_file', @file::text) facts
WHERE NOT EXISTS (SELECT FROM trib.exception WHERE kind = 'parser_killed' AND state = 'open' AND evidence = facts)

-- name: report_enrolled_twice(store, incarnation, issued_ms)
-- Opens the exception `enrolled_twice` once for each lost host. Its relay presents it again with each new link, and a
-- user who saw the exception again might enter its trade twice.
INSERT INTO trib.exception (kind, store, evidence)
SELECT 'enrolled_twice', @store::int4, facts
FROM jsonb_build_object(
	'incarnation', @incarnation::int4, 'enrolled_at', trib.rfc3339(to_timestamp(@issued_ms::int8 / 1000))
) facts
WHERE NOT EXISTS (SELECT FROM trib.exception WHERE kind = 'enrolled_twice' AND store = @store AND evidence = facts)
