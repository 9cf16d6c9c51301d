-- name: begin_trace
-- The lock comes before the snapshot, so that this trace sees what another one has written.
SET statement_timeout = 0;
SET cursor_tuple_fraction = 1;
BEGIN ISOLATION LEVEL REPEATABLE READ;
LOCK trib.custody_trace IN EXCLUSIVE MODE

-- name: replace_lines(basis_day %d, same_day %d)
-- Deletes the lines of an earlier trace of this day, and begins to copy the new ones.
DELETE FROM trib.custody_account
WHERE basis_day = date '1970-01-01' + @basis_day;

INSERT INTO trib.custody_trace
VALUES (date '1970-01-01' + @same_day)
ON CONFLICT (basis_day) DO UPDATE SET at = now();

COPY trib.custody_account FROM STDIN (FORMAT binary)
