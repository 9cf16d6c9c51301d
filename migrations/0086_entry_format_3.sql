-- schema: 76b8693846622c99d569ef3706d567967fa0a85a33d106d0e6bcd7c7dc8ef4fd
-- The new trib-hq announces entry format 3 to each store: see finish_upgrade in hq/load.sql.
INSERT INTO trib.upgrade_due (step)
SELECT 'entry_format'
FROM trib.chain
ON CONFLICT DO NOTHING;
