-- schema: 2fbcb42f9fb06cd400a937ea7d1eb4e982548bd5938993e3a85b4c520c6a401b
-- A row replaces the table that marked trib.pool_expiry as still to be filled. trib-hq dropped that table soon after
-- its first start, and a pg_dump that ran at that moment failed.
INSERT INTO trib.upgrade_due (step)
SELECT 'pool_expiry'
FROM trib.chain
WHERE to_regclass('trib.pool_expiry_gap') IS NOT NULL;

DROP TABLE IF EXISTS trib.pool_expiry_gap;
