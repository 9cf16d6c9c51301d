-- schema: 2830811ce3b438f5e1762535f203fd27395ff53dd21f950990d727336dec9ec8
-- True: the total has grown after users closed its alert, and the next alert may not open yet.
ALTER TABLE trib.quota_day ADD is_unreported boolean NOT NULL DEFAULT false;
CREATE INDEX ON trib.quota_day (day) WHERE is_unreported;

-- This function now has a result.
DROP FUNCTION IF EXISTS trib.quota_alert(text, text, text, bigint, jsonb, date);

-- The limit on PINs that a store adds by opening existing cards again was a constant.
INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('added_pins', 'store', 'count', 'day', 'refused', 10, 125);
