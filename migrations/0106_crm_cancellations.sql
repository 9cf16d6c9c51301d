-- schema: 4c7a9ca0d86cb7faf88bd1320e39aee3415a288cbbdb189bc6de5745ddfcbc37
-- Members cancel packages on the member's page. The quota counts uses at their list price.

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('page_packages', 'user', 'fen', 'day', 'refused', 10000000, 230);
