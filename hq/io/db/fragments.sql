-- Fragments that statements in several folders use.

-- fragment: DURABLY
-- Makes the transaction's commit wait for the disk. Connections of db.h commit asynchronously otherwise.
set_config('synchronous_commit', 'on', true)
