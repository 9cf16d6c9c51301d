-- schema: 23f3bac68c5216cc1cae7dab12121fa34a79b1dd3e0dfed2381ed9eb9b9ece0a
-- A row replaces the table that marked trib.pool_expiry as still to be filled. trib-hq dropped that table soon after
-- its first start, and a pg_dump that ran at that moment failed.
INSERT INTO trib.upgrade_due (step)
SELECT 'pool_expiry'
FROM trib.chain
WHERE to_regclass('trib.pool_expiry_gap') IS NOT NULL;

DROP TABLE IF EXISTS trib.pool_expiry_gap;
