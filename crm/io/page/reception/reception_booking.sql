-- name: offer(wish, who, at)
-- For a new appointment whose resource and time are chosen, `fitting` has the services that can begin then.
SELECT answer || jsonb_build_object('fitting', ARRAY(
	SELECT service
	FROM crm.calendar c, jsonb_array_elements(c.terms->'services') service, CAST(answer->>'day' AS date) day
	WHERE c.store = answer->>'store' AND answer ?& '{resource, time}' AND NOT answer ? 'id'
		AND crm.time_of(day, answer->>'time') IN (
			SELECT starts_at
			FROM crm.free_times(
				c, @wish::jsonb || jsonb_build_object('service', service->'name'), day,
				crm.earliest_start(@who, @at::timestamptz)
			)
		)
)), error
FROM crm.offer(NULL, @wish::jsonb, @who, @at::timestamptz)

-- name: book(account, wish, who, at, note, digest)
-- The first column is the page that shows the appointment.
SELECT concat('/reception?saved&day=', @wish::jsonb->>'day', '&id=', answer->>'id'), error
FROM crm.book(@account::uuid, @wish::jsonb, @who, @at::timestamptz, decode(@note, 'hex'), @digest::bytea)

-- name: add_time_off(wish, note, who, at)
-- The first column has what is in the way, and the third is the page that shows the time off.
SELECT jsonb_build_object('items', ARRAY(SELECT crm.reception_item(a, @at::timestamptz) FROM unnest(in_the_way) a)),
	error, concat('/reception?saved&day=', greatest((@wish::jsonb->>'day')::date, @at::timestamptz::date))
FROM crm.add_time_off(@wish::jsonb, decode(@note, 'hex'), @who, @at::timestamptz)
