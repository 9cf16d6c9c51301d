-- schema: bf9997c27963ece9c884e70d0750f2df60c954ae2b2248b1f92f47a662eea1d0
-- A count's change is now computed from the level, when its movement is added.
DROP FUNCTION IF EXISTS trib.settle_counts(trib.stock_movement[]);
