-- The quota for the expired principal that a user revives.
INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('revived', 'user', 'fen', 'day', 'refused', 200000, 203);

-- The quota for the accounts to which a user gives a tier by hand.
INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('awards', 'user', 'count', 'day', 'refused', 20, 206);
