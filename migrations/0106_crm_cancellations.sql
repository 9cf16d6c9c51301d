-- schema: c49b8f9cbf92e5ae3c5aff5fdae93cf2adffc414b667f6010f6357063a005a1b
-- Members cancel packages on the member's page. The quota counts uses at their list price.

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('page_packages', 'user', 'fen', 'day', 'refused', 10000000, 230);
