-- schema: 372f11a47a37822510927f26d49507b591b3b7f6cc2e02bebf110bd1af31c073
-- The quota for the packages that a user cancels at HQ without approval.
INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('cancelled_packages', 'user', 'fen', 'day', 'refused', 1000000, 204);

-- Its result has the new column `payer`.
DROP FUNCTION IF EXISTS trib.gift_shares(integer, integer, bigint);
