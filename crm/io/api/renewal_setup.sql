-- name: read_renewal_setup()
-- The plans that are on sale at ONLINE, and the templates that are missing.
SELECT json_build_object(
	'plans', ARRAY(
		SELECT json_build_object('id', id, 'name', coalesce(name, id), 'price', price)
		FROM book.membership_plans()
		WHERE price > 0
	),
	'templates', crm.missing_renewal_templates(),
	'needs_balance', EXISTS (SELECT FROM crm.subscription WHERE state = 'active' AND method = 'stored_value'),
	'has_webhook', EXISTS (
		SELECT FROM crm.webhook w, unnest(w.types) t
		WHERE w.state = 'enabled' AND 'renewal.due' LIKE replace(t, '*', '%')
	)
);
