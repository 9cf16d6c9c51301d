-- schema: 8a0257aca47267f3e56bb3f79d68dbd568c586fd6f1b5aac8beb8c234333eac1
-- Members cancel packages on the member's page. The quota counts uses at their list price.

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('page_packages', 'user', 'fen', 'day', 'refused', 10000000, 228);
