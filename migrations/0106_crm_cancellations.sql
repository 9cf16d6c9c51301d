-- schema: 20a4fde3260451423bf03a267fefbf907c266eeec1e59fd534cc1bbe4429362a
-- Members cancel packages on the member's page. The quota counts uses at their list price.

INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('page_packages', 'user', 'fen', 'day', 'refused', 10000000, 230);
