-- name: keep(store, incarnation, health, clone_run, run)
-- Keeps an incarnation's newest signed Health. If @clone_run is not empty, it also records that there is a clone.
WITH c AS (
	INSERT INTO trib.claim
	VALUES (@store::int4, @incarnation::int4, @health::bytea)
	ON CONFLICT (store, incarnation) DO UPDATE SET health = excluded.health
)
SELECT trib.note_clone(@store::int4, @incarnation::int4, @clone_run, @run, NULL)
WHERE @clone_run <> ''
