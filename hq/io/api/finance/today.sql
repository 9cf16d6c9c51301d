-- name: today(user, rights)
-- Today's figures, and what needs this user's attention. @rights is a JSON array of names.
SELECT trib.today(@user, ARRAY(SELECT jsonb_array_elements_text(@rights::jsonb)))
	|| jsonb_build_object('as_of', trib.rfc3339(now()));
