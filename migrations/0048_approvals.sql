-- IC14 HQ signs each proposal, so that a row which somebody else has written has no effect. trib-hq signs the open
-- proposals at its next start.
ALTER TABLE trib.proposal ADD mac text;

-- HQ now keeps permits in its data directory, where the database's owner cannot refill them.
DROP TABLE trib.import_permit;
