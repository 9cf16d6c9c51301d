-- schema: 68e1eb3ec6ff1438fa2c4dc166fa782b1c4741f3b3d79ba6e56529b77f5fe7d0
-- A count's change is now computed from the level, when its movement is added.
DROP FUNCTION IF EXISTS trib.settle_counts(trib.stock_movement[]);
