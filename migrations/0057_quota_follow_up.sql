-- schema: ccae8a91ea73a5de3edeacedc1cde3530961ce52be81f77a06f1e0dbbb9509a4
-- True: the total has grown after users closed its alert, and the next alert may not open yet.
ALTER TABLE trib.quota_day ADD is_unreported boolean NOT NULL DEFAULT false;
CREATE INDEX ON trib.quota_day (day) WHERE is_unreported;

-- This function now has a result.
DROP FUNCTION IF EXISTS trib.quota_alert(text, text, text, bigint, jsonb, date);
