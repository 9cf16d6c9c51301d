-- include: hq/io/check/check_run.sql

-- name: taken
-- columns: card, ref, lot, hash
SELECT card, ref, lot, {ROW_HASH(t)}
FROM trib.taken_package t

-- name: back
-- columns: account, lot, principal, bonus, hash
SELECT account, lot, principal, bonus, {ROW_HASH(b)}
FROM trib.package_back b
