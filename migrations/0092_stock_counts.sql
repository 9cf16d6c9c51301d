-- schema: dcafea06974482db3bd3dd2c87bf0aebebcb683fbc2087add4179ca53da17252
-- A count's change is now computed from the level, when its movement is added.
DROP FUNCTION IF EXISTS trib.settle_counts(trib.stock_movement[]);
