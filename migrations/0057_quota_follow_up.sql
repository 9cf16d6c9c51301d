-- schema: 01e722da27c0e0b36faaf89aef22f29b4f9b29b5aa02ce9099f6a7926e6158d7
-- True: the total has grown after users closed its alert, and the next alert may not open yet.
ALTER TABLE trib.quota_day ADD is_unreported boolean NOT NULL DEFAULT false;
CREATE INDEX ON trib.quota_day (day) WHERE is_unreported;

-- This function now has a result.
DROP FUNCTION IF EXISTS trib.quota_alert(text, text, text, bigint, jsonb, date);

-- The limit on PINs that a store adds by opening existing cards again was a constant.
INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('added_pins', 'store', 'count', 'day', 'refused', 10, 125);
