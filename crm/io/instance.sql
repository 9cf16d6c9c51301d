-- name: take_turn(migrations, agreed)
-- columns: is_active, can_read_cards, has_clock_jumped
-- `is_active` is null if the database has fewer migrations than this program knows.
SELECT CASE WHEN crm.migrations() >= @migrations::int THEN crm.take_turn() END,
	has_table_privilege('book.card', 'SELECT'),
	crm.watch_clock(@agreed::timestamptz)
