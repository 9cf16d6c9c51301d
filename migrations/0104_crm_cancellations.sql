-- schema: 53e62394e4342cfa41505c0c4b1ccd2efaf208d514879f125a9ee64fd99c9eaf
-- Members cancel packages on the member's page. The quota counts uses at their list price.

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('page_packages', 'user', 'fen', 'day', 'refused', 10000000, 228);
