-- schema: 26517ec1596c059d2b399e6d7853f4f93361a10334d3479d35680e77a8d2f018
-- Members cancel packages on the member's page. The quota counts uses at their list price.

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('page_packages', 'user', 'fen', 'day', 'refused', 10000000, 230);
