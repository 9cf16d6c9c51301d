-- The new trib-hq announces entry format 3 to each store: see finish_upgrade in hq/load.sql.
INSERT INTO trib.upgrade_due (step)
SELECT 'entry_format'
FROM trib.chain
ON CONFLICT DO NOTHING;
