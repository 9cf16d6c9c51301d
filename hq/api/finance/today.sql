-- name: today(caller, rights, cursor, limit)
-- Today's figures, what needs this user's attention, and the newest hits of loss prevention in the last seven days.
-- @rights is a JSON array of names.
SELECT trib.today(
		@caller, ARRAY(SELECT jsonb_array_elements_text(@rights::jsonb)), coalesce(@cursor, ''), @limit::int4
	) || jsonb_build_object(
		'as_of', trib.rfc3339(now()),
		'loss_prevention', (
			SELECT trib.loss_list(r.to_day - 6, r.to_day, r.stores, 20, @rights::jsonb ? 'cards')
			FROM trib.read_report_request(NULL, NULL, 'day', NULL, NULL) r
		)
	);
