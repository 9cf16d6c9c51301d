-- schema: 2ac5a047f4dc00f49ac43d1de77f62d3fb47ffd55bdaf46e0187e7a07a0af557
-- `tribctl store set --top-ups no` forbids top-ups in a store.
-- PostgreSQL 17 refuses to add a column with a default to a table whose row type a function's body uses.
ALTER TABLE trib.store ADD allows_top_ups boolean;
UPDATE trib.store SET allows_top_ups = true;
ALTER TABLE trib.store ALTER allows_top_ups SET DEFAULT true, ALTER allows_top_ups SET NOT NULL;
ALTER TYPE trib.back ADD ATTRIBUTE allows_top_ups boolean;

-- The grant of a walk-in sale's receipt has no account.
ALTER TABLE trib.redo ALTER account DROP NOT NULL;

-- For a quarantined walk-in sale or its refund: the key that stands for that sale, in place of an account (G4).
ALTER TABLE trib.quarantine ADD walk_in uuid;
ALTER TABLE trib.exception ADD walk_in uuid;
