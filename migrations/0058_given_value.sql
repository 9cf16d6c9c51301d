-- The quota for the expired principal that a user revives.
INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('revived', 'user', 'fen', 'day', 'refused', 200000, 203);
