-- fragment: RECEIVER
-- The application name of the process that receives the WAL for the backups.
'trib_backup'

-- name: look
-- columns: awaited, written, received, base_hours, trial_days, trial_error
-- The standbys that commits wait for, how far the WAL is written and received, and the ages of the last base backup and
-- of the last trial restore. There is always one row.
SELECT current_setting('synchronous_standby_names'),
	pg_current_wal_flush_lsn() - '0/0',
	(SELECT max(flush_lsn) - '0/0' FROM pg_stat_replication WHERE application_name = {RECEIVER}),
	extract(epoch FROM now() - base_at)::int8 / 3600,
	extract(epoch FROM now() - trial_at)::int8 / 86400,
	trial_error
FROM (SELECT) one
LEFT JOIN trib.backup ON true

-- name: await_receiver
ALTER SYSTEM SET synchronous_standby_names = {RECEIVER}
