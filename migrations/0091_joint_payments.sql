-- schema: e04b45b22cc8ee5828e09f073720beab12dabad70a856b69d83bde96a21bfd80
-- Top-ups that were paid together are now found by their reference.
DROP FUNCTION IF EXISTS trib.join_payments(integer, date);
