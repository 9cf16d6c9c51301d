-- name: journal_head(store, incarnation, seq)
-- The rows from which journal_head() computes the head of an entry.
SELECT head, bytes
FROM trib.chain_to(@store::int4, @incarnation::int4, @seq::int8)
ORDER BY n
