-- name: resume_books(override, reason, first_rules)
SELECT trib.resume(@override::int4, @reason, @first_rules::int8)
