-- name: restrict_to_user(regions)
-- From now on the connection can only read, and sees only these regions: '1,2', 'all', or null for none.
SELECT set_config('role', 'tributary_users', false),
	set_config('default_transaction_read_only', 'on', false),
	set_config('trib.regions', coalesce(@regions, ''), false)
