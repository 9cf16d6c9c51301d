-- schema: 228e889c7e8cde5e824ae567e8e6d04e418ce1bbcb15fc2355e59436cfa45377
-- A count's change is now computed from the level, when its movement is added.
DROP FUNCTION IF EXISTS trib.settle_counts(trib.stock_movement[]);
