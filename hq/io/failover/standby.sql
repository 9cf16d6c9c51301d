-- name: report(name, process, version, sign_key, keys_mac, last_us, approvals_version)
-- columns: seen_us, has_same_keys, is_open, term, approvals
-- The standby's report. `seen_us` is null if the database lacks its last one. `is_open`: another process has the books
-- open. `approvals` is null unless it is newer than ours.
SELECT trib.note_standby(@name, @process::int4, @version, has_same_keys, @last_us::int8),
	has_same_keys,
	trib.writers() > 0,
	term,
	CASE WHEN approvals_version > @approvals_version::int8 THEN approvals END
FROM trib.failover, trib.has_same_keys(decode(@sign_key, 'hex'), decode(@keys_mac, 'hex')) has_same_keys

-- name: survey(process)
-- columns: name, version, has_same_keys, replicas, source, approvals_version
-- A row for each standby that has reported in the last minute, or one row with a null name. `replicas` are those that
-- commits wait for. `source` is the file that names them: '' if there is none, and null if the role may not see it.
SELECT s.name, s.version, s.has_same_keys,
	p.setting AS replicas,
	CASE WHEN p.source = 'configuration file' THEN p.sourcefile ELSE '' END,
	f.approvals_version
FROM trib.failover f
JOIN pg_settings p ON p.name = 'synchronous_standby_names'
LEFT JOIN trib.standby s ON s.process <> @process::int4 AND s.seen_at > now() - interval '1 minute'
ORDER BY s.name
