-- schema: 93f4b56db1ca8a90faf593ad42b65d80241293e94793f5407d9d35c2dc704007
-- A count's change is now computed from the level, when its movement is added.
DROP FUNCTION IF EXISTS trib.settle_counts(trib.stock_movement[]);
