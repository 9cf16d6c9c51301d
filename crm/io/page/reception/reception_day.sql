-- name: day(store, day, who, at)
SELECT crm.day_table(c, day, @who, @at::timestamptz) || jsonb_build_object(
	'day', day, 'day_before', day - 1, 'day_after', day + 1, 'weekday', extract(dow FROM day)::integer,
	'conflict_days', (
		SELECT left(string_agg(DISTINCT a.starts_at::date::text, ', '), 118) -- ten days
		FROM crm.conflicts(c, @at::timestamptz) a
	)
)
FROM coalesce(@day::date, @at::timestamptz::date) day
LEFT JOIN crm.calendar c ON c.store = @store

-- name: set_counter(device, counter)
UPDATE crm.reception SET counter = @counter WHERE id = @device::uuid
