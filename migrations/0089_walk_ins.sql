-- schema: c75836d4374640b97376ba4fbf8992637f3c9935e8e12e1fa094e2fb7bb3a49a
-- `tribctl store set --top-ups no` forbids top-ups in a store.
-- PostgreSQL 17 refuses to add a column with a default to a table whose row type a function's body uses.
ALTER TABLE trib.store ADD allows_top_ups boolean;
UPDATE trib.store SET allows_top_ups = true;
ALTER TABLE trib.store ALTER allows_top_ups SET DEFAULT true, ALTER allows_top_ups SET NOT NULL;
ALTER TYPE trib.back ADD ATTRIBUTE allows_top_ups boolean;
