-- name: move_store(store, reason, region)
-- Moves a store and its unused enrolment codes to another region. All its incarnations move too, because one that is
-- ending also needs a relay. Clearing `announced_kinds` makes the store's settings due, which name its region's rules.
WITH s AS (
	SELECT store, region
	FROM trib.store
	WHERE code = @store AND store > 0
), m AS (
	INSERT INTO trib.store_move (store, from_region, to_region, reason)
	SELECT store, region, @region::int, @reason
	FROM s
	WHERE region <> @region::int
	RETURNING store
), i AS (
	UPDATE trib.incarnation
	SET moved_to = moved_to || @region::int, announced_kinds = NULL
	WHERE store IN (SELECT store FROM m)
), c AS (
	UPDATE trib.enroll_code
	SET region = @region::int
	WHERE store IN (SELECT store FROM m) AND used_at IS NULL
)
UPDATE trib.store
SET region = @region::int
WHERE store IN (SELECT store FROM s);

-- name: remove_store(store, reason)
-- Deletes a store that never had a host, with its enrolment codes and its limits, and records the removal.
WITH s AS (
	DELETE FROM trib.store
	WHERE code = @store AND store > 0
	RETURNING store, code
), c AS (
	DELETE FROM trib.enroll_code
	WHERE store IN (SELECT store FROM s)
), q AS (
	DELETE FROM trib.quota_setting
	WHERE scope = 'store' AND subject IN (SELECT code FROM s)
)
INSERT INTO trib.removed_store (store, code, reason)
SELECT store, code, @reason
FROM s;
