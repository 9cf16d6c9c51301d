-- include: hq/io/check/check_run.sql

-- name: heads(store %d, is_unproven %s)
-- columns: incarnation, seq, signed
-- A store's signed heads, in the order of its entries. check_beyond() writes the condition.
SELECT incarnation, seq, signed
FROM trib.signed_head
WHERE store = @store AND @is_unproven
ORDER BY incarnation, seq

-- name: seals(store %d, is_unproven %s)
-- columns: incarnation, seq, business_day, at, operator, pos_stored_value, pos_count, is_mismatch, hash
-- The same for its seals. The first two columns must be those of `heads`, because the same code reads them.
SELECT incarnation, seq, business_day, at, operator, pos_stored_value, pos_count, is_mismatch, {ROW_HASH(d)}
FROM trib.day_seal d
WHERE store = @store AND @is_unproven
ORDER BY incarnation, seq
