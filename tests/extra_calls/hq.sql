-- test_hq_calls.py creates the table.

-- name: add_note(caller_store, caller_staff, text)
INSERT INTO trib.test_note (store, staff, text)
SELECT store, @caller_staff::text, @text::text
FROM trib.store
WHERE code = @caller_store::text
RETURNING json_build_object('no', no)

-- name: list_notes(times)
-- Each text is repeated @times times, so that a test can ask for a long answer.
SELECT json_build_object('items', coalesce(json_agg(
	json_build_object('store', s.code, 'staff', n.staff, 'text', repeat(n.text, @times::int4))
	ORDER BY n.no
), '[]'))
FROM trib.test_note n
JOIN trib.store s ON s.store = n.store
WHERE trib.sees_store(n.store)
