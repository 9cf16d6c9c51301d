-- schema: 011adf1cd2cde415ef8ca08543e5732d004b85490d6e86530812c49625c36abd
-- A count's change is now computed from the level, when its movement is added.
DROP FUNCTION IF EXISTS trib.settle_counts(trib.stock_movement[]);
