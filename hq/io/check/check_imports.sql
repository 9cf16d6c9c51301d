-- include: hq/io/check/check_run.sql

-- name: taken
-- columns: card, ref, lot, hash
SELECT card, ref, lot, {ROW_HASH(t)}
FROM trib.taken_package t

-- name: back
-- columns: account, lot, principal, bonus, hash
SELECT account, lot, principal, bonus, {ROW_HASH(b)}
FROM trib.package_back b

-- name: periods
-- columns: card, account, no, tier, first_day, last_day, hash
SELECT card, account, no, tier, first_day - date '1970-01-01', last_day - date '1970-01-01', {ROW_HASH(m)}
FROM trib.membership_imported m
