-- Time off: a row of crm.appointment without a service, which keeps all seats of a resource from being booked.
-- schema/service/crm_appointments.sql explains `who`, `at` and `error`.

-- Enters time off, unless something is in its way. `given` is {"store", "resource", "day", "time", "last_day",
-- "until"}; without the last three it is all of `day`. It begins now at the earliest, so the morning's appointments do
-- not keep an employee from going home at noon. A running appointment that is marked cannot be moved, so the time off
-- begins after it. A repeated call changes nothing.
--
-- `in_the_way` has the first 20 appointments that overlap it. Locks crm.calendar.
CREATE OR REPLACE FUNCTION crm.add_time_off(
	given jsonb, sealed bytea, who text, at timestamptz,
	OUT answer jsonb, OUT error text, OUT in_the_way crm.appointment[]
)
LANGUAGE plpgsql AS $$
DECLARE
	last_day date := coalesce(given->>'last_day', given->>'day');
	start timestamptz := crm.time_of((given->>'day')::date, coalesce(given->>'time', '00:00'));
	finish timestamptz := crm.time_of(last_day, coalesce(given->>'until', '24:00'));
	first_seat integer;
	a crm.appointment;
BEGIN
	LOCK TABLE crm.calendar IN SHARE ROW EXCLUSIVE MODE;
	SELECT r.id
	INTO first_seat
	FROM crm.calendar c
	JOIN crm.resource r ON r.store = c.store AND c.terms->'resources' ? r.name
	WHERE c.store = given->>'store' AND crm.has_premises(c.store) AND r.name = given->>'resource' AND r.seat = 1;

	error := CASE
		WHEN first_seat IS NULL THEN 'no_such_resource'
		WHEN start IS NULL OR finish IS NULL THEN 'bad_time'
		WHEN finish <= start THEN 'ends_before_start'
		WHEN finish <= at THEN 'time_passed'
		WHEN last_day > crm.last_booking_day(NULL, NULL, who, at) THEN 'too_far_ahead'
	END;
	IF error IS NOT NULL THEN
		RETURN;
	END IF;

	start := greatest(start, date_trunc('minute', at));
	start := greatest(start, (
		SELECT max(o.ends_at)
		FROM crm.appointments_during(first_seat, tstzrange(at, at, '[]')) o
		WHERE o.state <> 'booked' AND o.ends_at < finish
	));
	in_the_way := ARRAY(
		SELECT o
		FROM crm.appointments_during(first_seat, tstzrange(start, finish)) o
		ORDER BY o.starts_at, o.id
		LIMIT 20
	);
	a := in_the_way[1];
	IF a.id IS NULL THEN
		INSERT INTO crm.appointment (starts_at, ends_at, resource, store, note, changed_by)
		VALUES (start, finish, first_seat, given->>'store', sealed, who)
		RETURNING * INTO a;
	ELSIF a.service IS NOT NULL OR a.starts_at > start OR a.ends_at < finish THEN
		error := 'time_off_overlaps';
		RETURN;
	END IF;
	answer := crm.appointment_json(a);
END
$$;
