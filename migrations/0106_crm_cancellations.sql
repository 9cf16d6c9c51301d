-- schema: 05bf06fe668a5f37a731cac00a5beb54e1bb2185f90e8e0227fce570c9e9415d
-- Members cancel packages on the member's page. The quota counts uses at their list price.

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('page_packages', 'user', 'fen', 'day', 'refused', 10000000, 230);
