-- name: list_stores(account, search, skip, limit)
-- columns: name_zh, name_en, address, phone, city, hours
-- The open stores whose name, city or address has a text, beginning with those that the member knows, and then by
-- their cities. @account may be null.
SELECT s.names->>'zh', s.names->>'en', s.address, s.phone, s.city, s.hours
FROM book.premises(NULL) s
LEFT JOIN crm.member m ON m.account = @account
WHERE s.is_open
	AND strpos(lower(concat_ws(' ', s.names->>'zh', s.names->>'en', s.city, s.address)), lower(@search)) > 0
ORDER BY (s.code = m.last_store) IS NOT TRUE, (s.code = m.home_store) IS NOT TRUE, s.city, s.code
OFFSET @skip::int4
LIMIT @limit::int4

-- name: choices(store)
-- columns: code, name_zh, name_en, is_open
-- The store @store, even if it is closed, and then the open ones. More would make the page too large.
SELECT code, names->>'zh', names->>'en', is_open
FROM book.premises(NULL)
WHERE is_open OR code = @store
ORDER BY code <> @store, code
LIMIT 200
