-- The quota for a user's searches by phone number, and for the members whose records the user looks at.
INSERT INTO trib.quota (quota, scope, unit, period, beyond, default_limit, position)
VALUES ('member_lookups', 'user', 'count', 'day', 'refused', 1000, 215);
