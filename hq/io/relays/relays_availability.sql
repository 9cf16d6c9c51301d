-- name: write_availability(store, was_off, holders)
-- Replaces a store's report.
INSERT INTO trib.availability (store, was_off, holders, reported_at)
VALUES (@store::int4, @was_off::boolean, @holders::jsonb, now())
ON CONFLICT (store) DO UPDATE
SET was_off = excluded.was_off, holders = excluded.holders, reported_at = excluded.reported_at
