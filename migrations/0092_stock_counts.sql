-- schema: bd53f666cf1728f96d7a9e2fe053480b433750fd2009967583d2ba2f3720ec43
-- A count's change is now computed from the level, when its movement is added.
DROP FUNCTION IF EXISTS trib.settle_counts(trib.stock_movement[]);
