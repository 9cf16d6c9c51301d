-- name: follow(now, with_chores)
-- columns: state, has_more, n_events, n_booked
-- `n_booked` counts all entries of the books.
SELECT state, has_more, n_events, (SELECT sum(seq) FROM book.journal_heads())
FROM crm.follow(@now::timestamptz, @with_chores::boolean)

-- name: list_histories(now)
-- columns: repeats, last_days, today_days, members
-- The histories of at most 50,000 buyers. An account's id is a hash, so the first ones are a random sample.
SELECT visits - 1 AS repeats, last_visit - first_visit AS last_days,
	greatest((SELECT book.day_of(@now::timestamptz)), last_visit) - first_visit AS today_days,
	count(*) AS members
FROM (SELECT * FROM crm.member WHERE visits > 0 ORDER BY account LIMIT 50000) m
GROUP BY 1, 2, 3
ORDER BY 1, 2, 3;

-- name: save_model(now, members, r, alpha, a, b, log_likelihood)
-- The parameters are null if the fit has failed.
SELECT crm.save_model((
	true, book.day_of(@now::timestamptz), @members::integer, @r::float8, @alpha::float8, @a::float8, @b::float8,
	@log_likelihood::float8
)::crm.model);
