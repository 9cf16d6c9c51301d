-- name: directory
-- columns: kind, region, name, name_zh, name_en, day_shift
-- What the relays' directories list besides users. `kind` is 'r' for a region, and 's' for a store.
-- `day_shift` is the number of seconds by which the store's business day is ahead of UTC.
SELECT 'r', region, name, NULL, NULL, 0
FROM trib.region
UNION ALL
SELECT 's', region, code, trib.name_of(s)->>'zh', trib.name_of(s)->>'en',
	extract(epoch FROM (now() AT TIME ZONE time_zone) - (now() AT TIME ZONE 'UTC'))::int - 60 * cutoff_min
FROM trib.store s
WHERE store > 0
ORDER BY 1, 2, 3
