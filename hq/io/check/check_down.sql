-- include: hq/io/db/fragments.sql

-- name: messages(store %d, is_unproven %s)
-- columns: incarnation, seq, bytes, head, signed, is_unbooked
-- A store's down messages. check_beyond() writes the condition.
SELECT incarnation, seq, {DOWN_BYTES}, head, signed, r.seq IS NOT NULL
FROM trib.down_log
LEFT JOIN trib.redo r USING (store, incarnation, seq)
WHERE store = @store AND @is_unproven
ORDER BY incarnation, seq
