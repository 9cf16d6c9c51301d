-- include: hq/io/check/check_run.sql

-- name: terms
-- columns: lot, account, item, per_use, last_day, hash
SELECT lot, account, item, per_use, last_day, {ROW_HASH(t)}
FROM trib.lot_terms t
