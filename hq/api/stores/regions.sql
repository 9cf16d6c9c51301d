-- name: regions(region)
-- columns: region, name, state, listen_endpoint, enroll_endpoint, software, seen, stores
-- One region; without @region, all. `seen` is the number of milliseconds since its relay was last seen.
SELECT r.region, r.name, r.state, r.listen_endpoint, r.enroll_endpoint, r.software,
	(extract(epoch FROM now() - least(r.last_seen, now())) * 1000)::bigint,
	(SELECT count(*) FROM trib.store s WHERE s.region = r.region)
FROM trib.region r
WHERE @region::int IS NULL OR r.region = @region::int
ORDER BY r.region;

-- name: rename_region(region, name)
-- No row: there is no such region.
UPDATE trib.region
SET name = @name
WHERE region = @region::int
RETURNING region;
