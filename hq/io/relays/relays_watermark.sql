-- include: hq/io/db/fragments.sql

-- name: write_tick(tick)
UPDATE trib.watermark SET tick = greatest(tick, @tick::int8), at = now(), skipped = 0 FROM {ON_DISK}
