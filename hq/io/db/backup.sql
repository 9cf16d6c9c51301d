-- fragment: RECEIVER
-- The application name of the process that receives the WAL for the backups.
'trib_backup'

-- name: look
-- columns: awaited, written, received, hours, save_error, is_local, has_books, trial_days, trial_error, copy_minutes
-- The standbys that commits wait for, how far the WAL is written and received, and the state of one tool's backups.
-- There is always a row for each tool, in the order of enum backup_tool.
SELECT current_setting('synchronous_standby_names'),
	pg_current_wal_flush_lsn() - '0/0',
	(SELECT max(flush_lsn) - '0/0' FROM pg_stat_replication WHERE application_name = {RECEIVER}),
	extract(epoch FROM now() - b.saved_at)::int8 / 3600,
	coalesce(b.save_error, b.copy_error), b.is_local, b.has_books,
	extract(epoch FROM now() - b.trial_at)::int8 / 86400,
	b.trial_error,
	coalesce(extract(epoch FROM now() - b.copied_at)::int8 / 60, 0)
FROM unnest(ARRAY['restic', 'barman']) WITH ORDINALITY AS t(tool, no)
LEFT JOIN trib.backup b USING (tool)
ORDER BY t.no

-- name: await_receiver
ALTER SYSTEM SET synchronous_standby_names = {RECEIVER}
