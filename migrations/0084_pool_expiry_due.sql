-- schema: 1ad2a3355f792c2bb8a85a5daddf4c7c3b43c8407e2306a4b6c26815a71dfd8c
-- A row replaces the table that marked trib.pool_expiry as still to be filled. trib-hq dropped that table soon after
-- its first start, and a pg_dump that ran at that moment failed.
INSERT INTO trib.upgrade_due (step)
SELECT 'pool_expiry'
FROM trib.chain
WHERE to_regclass('trib.pool_expiry_gap') IS NOT NULL;

DROP TABLE IF EXISTS trib.pool_expiry_gap;
