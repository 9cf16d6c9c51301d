-- name: menu_stores(search, skip, limit)
-- columns: code, name_zh, name_en, address, city, hours
-- The stores that take online orders, and whose name, city or address has a text.
SELECT s.code, s.names->>'zh', s.names->>'en', s.address, s.city, s.hours
FROM book.ordering_stores(NULL) s
WHERE s.is_on AND strpos(lower(concat_ws(' ', s.names->>'zh', s.names->>'en', s.city, s.address)), lower(@search)) > 0
ORDER BY s.city, s.code
OFFSET @skip::int4
LIMIT @limit::int4
