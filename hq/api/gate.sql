-- name: find_store(named_store)
-- No row: there is no such store, or it is in a region that the caller may not see.
SELECT 1 FROM trib.store WHERE code = @named_store
