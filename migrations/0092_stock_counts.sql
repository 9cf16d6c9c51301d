-- schema: d89642bd76dbd8d2a0ac3605848af0e1a63b899d8fb2536873bd22ecc410137f
-- A count's change is now computed from the level, when its movement is added.
DROP FUNCTION IF EXISTS trib.settle_counts(trib.stock_movement[]);
