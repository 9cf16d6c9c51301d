-- schema: aacc27a41c393cd2d72b4546900d400495410b51ec784014b6f314fff1748dc1
-- A row replaces the table that marked trib.pool_expiry as still to be filled. trib-hq dropped that table soon after
-- its first start, and a pg_dump that ran at that moment failed.
INSERT INTO trib.upgrade_due (step)
SELECT 'pool_expiry'
FROM trib.chain
WHERE to_regclass('trib.pool_expiry_gap') IS NOT NULL;

DROP TABLE IF EXISTS trib.pool_expiry_gap;
