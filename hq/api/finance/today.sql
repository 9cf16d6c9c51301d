-- fragment: RIGHTS
-- @rights is a JSON array of names.
ARRAY(SELECT jsonb_array_elements_text(@rights::jsonb))

-- name: today(caller, rights, proof_tasks, store, cursor, limit)
-- Today's figures, what needs this user's attention, and the newest hits of loss prevention in the last seven days.
-- @proof_tasks come from the books check, whose result is not in the database.
SELECT today || trib.day_details(r) || jsonb_build_object(
		'tasks', @proof_tasks::jsonb || (today->'tasks'),
		'as_of', trib.rfc3339(now()),
		'loss_prevention', trib.loss_list(r.to_day - 6, r.to_day, r.stores, 20, @rights::jsonb ? 'cards')
	)
FROM trib.today(@caller, {RIGHTS}, @store, coalesce(@cursor, ''), @limit::int4) today,
	trib.read_report_request(NULL, NULL, 'day', @store, NULL) r;

-- name: inbox(caller, rights)
SELECT jsonb_build_object(
	'proposals', coalesce(sum(n) FILTER (WHERE link = '/approvals'), 0),
	'exceptions', coalesce(sum(n) FILTER (WHERE link = '/exceptions'), 0),
	'tickets', coalesce(sum(n) FILTER (WHERE link = '/complaints'), 0)
)
FROM trib.inbox(@caller, {RIGHTS});

-- name: first_steps(outside_books)
-- Which of a new chain's first steps are done. @outside_books has those that the database does not know. In the
-- reports' sums, store -1 is the whole chain. Names of version 0 are built in.
WITH sales AS (
	SELECT min(day) AS first_day
	FROM trib.report_sum
	WHERE topic = 'sales' AND period = 'day' AND store = -1
)
SELECT jsonb_build_object(
	'is_new', coalesce(first_day >= trib.chain_today() - 30, true),
	'done', @outside_books::jsonb || jsonb_build_object(
		'stores', EXISTS (SELECT FROM trib.store WHERE store > 0 AND code <> 'ONLINE' AND state <> 'new'),
		'articles', EXISTS (SELECT FROM trib.display_name WHERE kind = 'article' AND id <> 'item'),
		'offers', EXISTS (SELECT FROM trib.display_name WHERE kind = 'rule' AND version > 0),
		'staff', EXISTS (SELECT FROM trib.staff WHERE 'manage' = ANY (rights)),
		'members', EXISTS (SELECT FROM trib.account),
		'sale', first_day IS NOT NULL
	)
)
FROM sales;
