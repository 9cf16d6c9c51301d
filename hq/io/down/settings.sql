-- fragment: SETTINGS_CHECK_ZONE
-- Fails (ERR_INVALID) unless @time_zone is the name of a time zone, or null. PostgreSQL itself also accepts "CST" and
-- "asia/shanghai", but a store's host needs the exact name.
SELECT now() AT TIME ZONE coalesce(
	(SELECT name FROM pg_timezone_names WHERE name = @time_zone),
	CASE WHEN @time_zone IS NULL THEN 'UTC' ELSE 'no such zone' END
)
