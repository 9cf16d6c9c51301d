-- Appointments: stores' calendars, free times, bookings and marks. docs/internals/service/appointments.md has the
-- design. `at` is the daemon's time, and its sessions have the chain's time zone. `who` names a user or a reception's
-- device, and is null for the member. A `wish` is {"store", "service", "resource", "day", "time", "id"}, with a text or
-- nothing for each; the caller has only checked that `day` is a date. With `id`, it moves that appointment.
--
--   booked <──> arrived <──> no_show <──> booked        each of them ──> cancelled
--
-- Each function that changes something locks crm.calendar, so the members' limits hold for parallel requests too. Its
-- `error` is a code of crm/io/appointment_errors.h, `not_found`, or null.
--
-- Invariants
--   CR21  An exclusion constraint keeps the appointments of one seat from overlapping. Only staff mark a no-show,
--         since a store may have been offline. A no-show never costs money.

-- Returns a time as members and staff read it.
CREATE OR REPLACE FUNCTION crm.clock(at timestamptz) RETURNS text LANGUAGE sql STABLE
	RETURN to_char(at, 'HH24:MI');

-- Returns two times as 10:00–11:00, with their days if these differ. An end at midnight is 24:00 of the day before.
CREATE OR REPLACE FUNCTION crm.span_text(start timestamptz, finish timestamptz) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN last_day = start::date THEN crm.clock(start) || '–' || until
		ELSE to_char(start, 'MM-DD HH24:MI – ') || to_char(last_day, 'MM-DD ') || until
	END
	FROM CAST(finish - interval '1 second' AS date) last_day, replace(crm.clock(finish), '00:00', '24:00') until
$$;

-- Returns the id that a form has sent, or null if the text is none.
CREATE OR REPLACE FUNCTION crm.id_of(given text) RETURNS bigint LANGUAGE sql IMMUTABLE
	RETURN substring(given FROM '^[0-9]{1,18}$')::bigint;

-- Returns whether the chain has this store, and members can go there.
CREATE OR REPLACE FUNCTION crm.has_premises(code text) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT code <> 'ONLINE' AND EXISTS (SELECT FROM book.store_status WHERE store = code AND state <> 'closed')
$$;

-- Returns the names of stores in both languages, as an object by their codes.
CREATE OR REPLACE FUNCTION crm.names_of_stores(codes text[]) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT jsonb_object_agg(code, book.store_names(code)) FROM unnest(codes) code
$$;

-- Returns a service of a calendar, or null.
CREATE OR REPLACE FUNCTION crm.service_of(terms jsonb, name text) RETURNS jsonb LANGUAGE sql IMMUTABLE AS $$
	SELECT service FROM jsonb_array_elements(terms->'services') service WHERE service->>'name' = name
$$;

-- Returns a resource's item of `resource_details`, or null.
CREATE OR REPLACE FUNCTION crm.details_of(terms jsonb, name text) RETURNS jsonb LANGUAGE sql IMMUTABLE AS $$
	SELECT details FROM jsonb_array_elements(terms->'resource_details') details WHERE details->>'name' = name
$$;

-- Returns how many appointments a resource takes at a time.
CREATE OR REPLACE FUNCTION crm.seats_of(terms jsonb, name text) RETURNS integer LANGUAGE sql IMMUTABLE
	RETURN coalesce((crm.details_of(terms, name)->>'seats')::integer, 1);

-- Returns the names of the resources that can give a service, in the calendar's order. One with several seats gives
-- only the services that name it, or a haircut could be booked into a class.
CREATE OR REPLACE FUNCTION crm.resources_for(terms jsonb, service jsonb) RETURNS text[] LANGUAGE sql IMMUTABLE
	RETURN CASE WHEN service IS NOT NULL THEN coalesce(crm.texts_of(service->'resources'), ARRAY(
		SELECT jsonb_array_elements_text((terms->'resources') - crm.texts_of(
			jsonb_path_query_array(terms, '$.resource_details ? (@.seats > 1).name')
		))
	)) END;

-- Returns a resource's hours on a day. Its own week replaces the store's.
CREATE OR REPLACE FUNCTION crm.open_hours(terms jsonb, name text, day date)
RETURNS SETOF tstzrange
LANGUAGE sql STABLE AS $$
	SELECT tstzrange(day + left(hours, 5)::interval, day + right(hours, 5)::interval)
	FROM coalesce(crm.details_of(terms, name)->'hours', terms->'hours') week,
		unnest(crm.texts_of(week->to_char(day, 'dy'))) hours
	WHERE (terms->'closed' ? to_char(day, 'YYYY-MM-DD')) IS NOT TRUE
$$;

-- Returns a day's time that a form has sent as 10:00, or null if the text is none.
CREATE OR REPLACE FUNCTION crm.time_of(day date, given text) RETURNS timestamptz LANGUAGE sql STABLE
	RETURN day + substring(given FROM '^(?:(?:[01][0-9]|2[0-3]):[0-5][0-9]|24:00)$')::interval;

-- Returns the time after which a new appointment must begin. Staff may still take the quarter of an hour that has
-- begun, for a customer who has just come in.
CREATE OR REPLACE FUNCTION crm.earliest_start(who text, at timestamptz) RETURNS timestamptz LANGUAGE sql STABLE
	RETURN CASE WHEN who IS NULL THEN at ELSE at - interval '15 minutes' END;

-- Returns a store's appointments and time off on a day. Only time off can span days.
CREATE OR REPLACE FUNCTION crm.appointments_on(code text, day date)
RETURNS SETOF crm.appointment
LANGUAGE sql STABLE AS $$
	SELECT *
	FROM crm.appointment
	WHERE store = code AND service IS NOT NULL AND starts_at >= day AND starts_at < day + 1
	UNION ALL
	SELECT *
	FROM crm.appointment
	WHERE store = code AND service IS NULL AND ends_at > day AND starts_at < day + 1 AND state <> 'cancelled'
$$;

-- Returns what takes any seat of a resource at some of these times.
CREATE OR REPLACE FUNCTION crm.appointments_during(of_resource integer, times tstzrange)
RETURNS SETOF crm.appointment
LANGUAGE sql STABLE AS $$
	SELECT a.*
	FROM crm.resource named
	JOIN crm.resource r USING (store, name)
	JOIN crm.appointment a ON int4range(a.resource, a.resource, '[]') && int4range(r.id, r.id, '[]') -- as the index
	WHERE named.id = of_resource AND tstzrange(a.starts_at, a.ends_at) && times AND a.state <> 'cancelled'
$$;

-- Returns the times of a day after `at` at which a wish could begin, each with a seat of that free resource which has
-- the fewest booked minutes on the day. Times are 15 minutes apart, from each opening. The appointment that is being
-- moved does not count. `seats_left` is null for a resource with one seat.
CREATE OR REPLACE FUNCTION crm.free_times(c crm.calendar, wish jsonb, day date, at timestamptz)
RETURNS TABLE (starts_at timestamptz, ends_at timestamptz, resource integer, seats_left integer)
LANGUAGE sql STABLE SET jit = off AS $$
	WITH taken AS MATERIALIZED (
		SELECT a.resource, range_agg(tstzrange(a.starts_at, a.ends_at)) AS times,
			range_agg(tstzrange(a.starts_at, a.ends_at)) FILTER (WHERE a.service IS NULL) AS time_off,
			sum(a.ends_at - a.starts_at) FILTER (WHERE a.service IS NOT NULL) AS busy
		FROM crm.appointments_on(c.store, day) a
		WHERE a.state <> 'cancelled' AND a.id IS DISTINCT FROM crm.id_of(wish->>'id')
		GROUP BY a.resource
	), offered AS MATERIALIZED (
		SELECT name, no, crm.seats_of(c.terms, name) AS seats, hours,
			make_interval(mins => (service->>'minutes')::integer) AS duration
		FROM crm.service_of(c.terms, wish->>'service') service
		CROSS JOIN LATERAL unnest(crm.resources_for(c.terms, service)) WITH ORDINALITY giving(name, no)
		CROSS JOIN LATERAL crm.open_hours(c.terms, name, day) hours
		WHERE name = coalesce(wish->>'resource', name)
	), counted AS ( -- a seat that the calendar has dropped counts while it is taken
		SELECT span, o.no, o.seats, sum(t.busy) AS busy,
			o.seats - count(*) FILTER (WHERE t.times && span) AS n_free,
			min(r.id) FILTER (WHERE (t.times && span) IS NOT TRUE) AS free_seat
		FROM offered o
		CROSS JOIN LATERAL generate_series(lower(o.hours), upper(o.hours) - o.duration, '15 minutes') start
		CROSS JOIN LATERAL tstzrange(start, start + o.duration) span
		JOIN crm.resource r ON r.store = c.store AND r.name = o.name
		LEFT JOIN taken t ON t.resource = r.id
		WHERE start > at
		GROUP BY span, o.no, o.seats
		HAVING bool_or(t.time_off && span) IS NOT TRUE
	)
	SELECT DISTINCT ON (span) lower(span), upper(span), free_seat, CASE WHEN seats > 1 THEN n_free END
	FROM counted
	WHERE n_free > 0
	ORDER BY span, busy NULLS FIRST, no
$$;

-- Returns the last day that can be booked. Staff may book a year ahead.
CREATE OR REPLACE FUNCTION crm.last_booking_day(terms jsonb, member uuid, who text, at timestamptz)
RETURNS date
LANGUAGE sql STABLE AS $$
	SELECT at::date + CASE WHEN who IS NOT NULL THEN 365 ELSE greatest(
		coalesce((terms->>'days_ahead')::integer, 30),
		(
			SELECT max((terms->'tier_days_ahead'->>held)::integer)
			FROM book.member_figures(ARRAY[member]) f, unnest(f.tier || f.other_tiers) held
		)
	) END
$$;

-- Returns whether an appointment is still marked as missed.
CREATE OR REPLACE FUNCTION crm.is_no_show(its_id text) RETURNS boolean LANGUAGE sql STABLE
	RETURN EXISTS (SELECT FROM crm.appointment WHERE id = crm.id_of(its_id) AND state = 'no_show');

-- Returns whether a member may still move or cancel an appointment.
CREATE OR REPLACE FUNCTION crm.can_change(a crm.appointment, at timestamptz) RETURNS boolean LANGUAGE sql STABLE
	RETURN a.state = 'booked' AND at <= a.starts_at - interval '2 hours';

-- Returns an appointment as the API shows it.
CREATE OR REPLACE FUNCTION crm.appointment_json(a crm.appointment) RETURNS jsonb LANGUAGE sql STABLE
	RETURN jsonb_build_object(
		'id', a.id, 'account', trib.format_account(a.account), 'store', a.store, 'service', a.service,
		'resource', (SELECT name FROM crm.resource WHERE id = a.resource), 'state', a.state,
		'starts_at', crm.rfc3339(a.starts_at), 'ends_at', crm.rfc3339(a.ends_at), 'changed_by', a.changed_by
	);

-- Returns an appointment as the pages show it. Its `text` is still encrypted.
CREATE OR REPLACE FUNCTION crm.appointment_view(a crm.appointment, at timestamptz) RETURNS jsonb LANGUAGE sql STABLE
	RETURN crm.appointment_json(a) || jsonb_build_object(
		'id', a.id::text, 'day', a.starts_at::date, 'text', encode(a.note, 'hex'),
		'time', crm.span_text(a.starts_at, a.ends_at),
		'can_change', crm.can_change(a, at), 'has_begun', a.starts_at <= at,
		'is_due', a.starts_at::date <= at::date
	) || coalesce((
		SELECT jsonb_build_object('name_en', service->'name_en', 'sku', service->'sku')
		FROM crm.calendar, crm.service_of(terms, a.service) service
		WHERE store = a.store
	), '{}');

-- Returns the future appointments that do not fit their store's calendar any more. Where seats are too few,
-- those are the ones that were booked last.
CREATE OR REPLACE FUNCTION crm.conflicts(c crm.calendar, at timestamptz)
RETURNS SETOF crm.appointment
LANGUAGE sql STABLE SET jit = off AS $$
	SELECT a.*
	FROM crm.appointment a
	JOIN crm.resource r ON r.id = a.resource
	WHERE a.store = c.store AND a.starts_at > at AND a.state = 'booked' AND a.service IS NOT NULL AND (
		r.name = ANY (crm.resources_for(c.terms, crm.service_of(c.terms, a.service)))
		AND tstzrange(a.starts_at, a.ends_at)
			<@ (SELECT range_agg(hours) FROM crm.open_hours(c.terms, r.name, a.starts_at::date) hours)
		AND (
			(SELECT max(seat) FROM crm.resource WHERE store = c.store AND name = r.name)
				<= crm.seats_of(c.terms, r.name)
			OR (
				SELECT count(*)
				FROM crm.appointments_during(r.id, tstzrange(a.starts_at, a.starts_at, '[]')) o
				WHERE (o.starts_at, o.id) <= (a.starts_at, a.id)
			) <= crm.seats_of(c.terms, r.name)
		)
	) IS NOT TRUE
$$;

-- Returns a store's calendar as the API shows it. Its conflicts name no member, because rule authors read them too.
CREATE OR REPLACE FUNCTION crm.calendar_json(code text, at timestamptz) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT jsonb_build_object(
		'calendar', coalesce(c.terms, '{"services": [], "resources": [], "hours": {}}'),
		'conflicts', ARRAY(
			SELECT crm.appointment_json(a) - 'account'
			FROM crm.conflicts(c, at) a
			ORDER BY a.starts_at, a.id
		)
	)
	FROM (SELECT) one
	LEFT JOIN crm.calendar c ON c.store = code
$$;

-- Returns whether a new calendar may be a renaming that does not say so: it adds a resource, and drops one that has
-- open appointments. One employee could then be booked under both names.
CREATE OR REPLACE FUNCTION crm.may_hide_renaming(code text, given jsonb, at timestamptz)
RETURNS boolean
LANGUAGE sql STABLE AS $$
	SELECT EXISTS (
		SELECT
		FROM crm.calendar c
		JOIN crm.resource r ON r.store = c.store AND c.terms->'resources' ? r.name
		JOIN crm.appointment a ON a.store = c.store AND a.resource = r.id
		WHERE c.store = code AND a.ends_at > at AND a.state <> 'cancelled'
			AND NOT given->'resources' ? r.name AND r.name IS DISTINCT FROM given#>>'{renamed,from}'
			AND NOT c.terms->'resources' @> ((given->'resources') - coalesce(given#>>'{renamed,to}', ''))
	)
$$;

-- Replaces a store's calendar. With `renamed`, the appointments that are not over go to the resource's new name.
CREATE OR REPLACE FUNCTION crm.save_calendar(code text, given jsonb, at timestamptz, OUT answer jsonb, OUT error text)
LANGUAGE plpgsql AS $$
BEGIN
	LOCK TABLE crm.calendar IN SHARE ROW EXCLUSIVE MODE;
	given := jsonb_strip_nulls(given);
	error := CASE
		WHEN NOT crm.has_premises(code) THEN 'no_such_store'
		WHEN crm.may_hide_renaming(code, given, at) THEN 'resource_replaced'
		ELSE crm.segment_obstacle(
			jsonb_build_object('tier', ARRAY(SELECT jsonb_object_keys(given->'tier_days_ahead')))
		)
	END;
	IF error IS NOT NULL THEN
		RETURN;
	END IF;

	INSERT INTO crm.calendar (store, terms)
	VALUES (code, given - 'renamed')
	ON CONFLICT (store) DO UPDATE
	SET terms = excluded.terms;

	INSERT INTO crm.resource (store, name, seat)
	SELECT code, name, generate_series(1, crm.seats_of(given, name))
	FROM unnest(crm.texts_of(given->'resources')) name
	UNION
	SELECT code, given#>>'{renamed,to}', seat
	FROM crm.resource
	WHERE store = code AND name = given#>>'{renamed,from}'
	EXCEPT
	SELECT store, name, seat FROM crm.resource WHERE store = code
	ORDER BY 2, 3;

	UPDATE crm.appointment a
	SET resource = renamed.id
	FROM crm.resource former
	JOIN crm.resource renamed ON renamed.store = code AND renamed.name = given#>>'{renamed,to}'
		AND renamed.seat = former.seat
	WHERE former.name = given#>>'{renamed,from}' AND a.store = code AND a.resource = former.id AND a.ends_at > at;

	answer := crm.calendar_json(code, at);
EXCEPTION WHEN exclusion_violation THEN
	error := 'resource_overlaps';
END
$$;

-- Ends a change: replaces the appointment's reminder, and emits its event. The reminder is due at 10:00 of the day
-- before, so an appointment for today gets none. A cancellation that is not the member's own has a message too. A
-- member gets at most 5 of each for a day, because each move could otherwise cost the chain an SMS. Without an
-- account, there is neither a message nor an event.
CREATE OR REPLACE FUNCTION crm.announce_appointment(a crm.appointment, was text, at timestamptz)
RETURNS jsonb
LANGUAGE plpgsql AS $$
DECLARE
	its_key text := concat_ws(':', 'appointment', a.id, a.version);
	day date := a.starts_at::date;
	its_template text := CASE
		WHEN a.state = 'booked' AND day > at::date THEN 'appointment-reminder'
		WHEN (was, a.state) = ('booked', 'cancelled') AND a.starts_at > at AND a.changed_by <> '(member)'
			THEN 'appointment-cancelled'
	END;
BEGIN
	IF a.account IS NULL THEN
		RETURN crm.appointment_json(a);
	END IF;

	UPDATE crm.outbox
	SET state = 'skipped', reason = 'appointment_changed', ended_at = at
	WHERE key = concat_ws(':', 'appointment', a.id, a.version - 1) AND state = 'queued';

	INSERT INTO crm.outbox (key, class, created_at, due_at, deadline, account, template, parameters, channels)
	SELECT its_key, 'service', at, greatest(at, CASE a.state WHEN 'booked' THEN day - 1 + time '10:00' END),
		a.starts_at, a.account, its_template,
		crm.day_parameters(day)
			|| jsonb_build_object('time', crm.clock(a.starts_at), 'store', book.store_name(a.store)),
		'{sms, wechat, mail}'
	WHERE its_template IS NOT NULL AND (
		SELECT count(*) < 5
		FROM crm.outbox o
		WHERE o.account = a.account AND o.template = its_template AND o.state <> 'skipped'
			AND o.deadline::date = day
	);

	PERFORM crm.emit_events(ARRAY[(
		crm.event_id(concat_ws(' ', its_key, extract(epoch FROM at))), 'appointment.changed', at, a.account,
		crm.appointment_json(a) - '{account, changed_by}'::text[]
			|| jsonb_build_object('was', was, 'version', a.version)
	)::crm.new_event]);
	RETURN crm.appointment_json(a);
END
$$;

-- Returns why a message must not be sent, if it is a reminder to come to a store that is closed for good or on that
-- day; otherwise null (CR15).
CREATE OR REPLACE FUNCTION crm.reminder_obstacle(m crm.outbox) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
	IF m.template <> 'appointment-reminder' THEN
		RETURN NULL;
	END IF;
	RETURN (
		SELECT 'store_closed'
		FROM crm.appointment a
		JOIN crm.calendar c ON c.store = a.store
		JOIN crm.resource r ON r.id = a.resource
		WHERE a.id = crm.id_of(split_part(m.key, ':', 2)) AND (
			a.store IN (SELECT store FROM book.closed_stores())
			OR NOT EXISTS (SELECT FROM crm.open_hours(c.terms, r.name, a.starts_at::date))
		)
	);
END
$$;

-- Returns why a member may not book online now, or may not move the appointment `moved`; or null.
CREATE OR REPLACE FUNCTION crm.member_obstacle(member uuid, moved text, at timestamptz)
RETURNS text
LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN moved IS NOT NULL AND bool_or(a.id = crm.id_of(moved)) IS NOT TRUE THEN 'not_found'
		WHEN bool_or(a.id = crm.id_of(moved) AND NOT crm.can_change(a, at)) THEN 'too_late_to_change'
		WHEN bool_or(a.flag = 'set') THEN 'booking_stopped'
		WHEN moved IS NULL AND count(*) FILTER (WHERE a.state = 'booked' AND a.ends_at > at) >= 3
			THEN 'too_many_appointments'
	END
	FROM crm.appointment a
	WHERE a.account = ANY ((SELECT book.kin(member))::uuid[])
$$;

-- Returns why a wish cannot be considered, or null. Staff move only an open appointment of the wish's store (CR22).
CREATE OR REPLACE FUNCTION crm.wish_obstacle(member uuid, wish jsonb, who text, at timestamptz)
RETURNS text
LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN who IS NULL THEN crm.member_obstacle(member, wish->>'id', at)
		WHEN NOT wish ? 'id' THEN NULL
		WHEN a.service IS NULL THEN 'not_found'
		WHEN a.state <> 'booked' THEN 'appointment_marked'
	END
	FROM (SELECT) one
	LEFT JOIN crm.appointment a ON a.id = crm.id_of(wish->>'id') AND a.store = wish->>'store'
$$;

-- Books an appointment, or moves one within its store. For a walk-in, staff give no member, but an encrypted note and
-- its keyed hash.
CREATE OR REPLACE FUNCTION crm.book(
	member uuid, wish jsonb, who text, at timestamptz, sealed bytea = NULL, hash bytea = NULL,
	OUT answer jsonb, OUT error text
)
LANGUAGE plpgsql AS $$
DECLARE
	day date := wish->>'day';
	start timestamptz := crm.time_of(day, wish->>'time');
	a crm.appointment;
	c crm.calendar;
	chosen jsonb;
	free record;
BEGIN
	LOCK TABLE crm.calendar IN SHARE ROW EXCLUSIVE MODE;
	error := crm.wish_obstacle(member, wish, who, at);
	SELECT * INTO a FROM crm.appointment WHERE id = crm.id_of(wish->>'id');
	member := book.remaining_account(coalesce(member, a.account));
	wish := wish || jsonb_strip_nulls(jsonb_build_object('store', a.store, 'service', a.service));
	SELECT * INTO c FROM crm.calendar WHERE store = wish->>'store' AND crm.has_premises(wish->>'store');
	chosen := crm.service_of(c.terms, wish->>'service');
	SELECT * INTO free FROM crm.free_times(c, wish, day, crm.earliest_start(who, at)) WHERE starts_at = start;

	error := coalesce(error, CASE
		WHEN member IS NOT NULL
			AND (NOT EXISTS (SELECT FROM book.member_figures(ARRAY[member])) OR book.is_forgotten(member))
			THEN 'no_such_member'
		WHEN chosen IS NULL OR wish->>'resource' <> ALL (crm.resources_for(c.terms, chosen))
			THEN 'no_such_service'
		WHEN start IS NULL THEN 'bad_time'
		WHEN start <= crm.earliest_start(who, at) THEN 'time_passed'
		WHEN day > crm.last_booking_day(c.terms, member, who, at) THEN 'too_far_ahead'
		WHEN EXISTS (
			SELECT FROM crm.appointment o
			WHERE o.account = ANY ((SELECT book.kin(member))::uuid[]) AND o.state = 'booked'
				AND o.id IS DISTINCT FROM a.id
				AND o.ends_at > start AND o.starts_at < coalesce(free.ends_at, start + '1 minute')
		) THEN 'already_booked'
		WHEN EXISTS (
			SELECT FROM crm.appointment
			WHERE store = c.store AND starts_at = start AND digest = hash AND state <> 'cancelled'
		) THEN 'walk_in_booked'
		WHEN free.resource IS NULL THEN 'time_not_free'
	END);
	IF error IS NOT NULL THEN
		RETURN;
	ELSIF a.id IS NULL THEN
		INSERT INTO crm.appointment (
			account, starts_at, ends_at, resource, store, service, note, digest, changed_by
		)
		VALUES (
			member, start, free.ends_at, free.resource, c.store, chosen->>'name', sealed, hash,
			coalesce(who, '(member)')
		)
		RETURNING * INTO a;
		answer := crm.announce_appointment(a, NULL, at);
	ELSIF (a.starts_at, a.resource) = (start, free.resource) THEN
		answer := crm.appointment_json(a);
	ELSE
		UPDATE crm.appointment
		SET starts_at = start, ends_at = free.ends_at, resource = free.resource, version = version + 1,
			changed_by = coalesce(who, '(member)')
		WHERE id = a.id
		RETURNING * INTO a;
		answer := crm.announce_appointment(a, 'booked', at);
	END IF;
END
$$;

-- Returns what a form offers for a wish: the `stores` until one is chosen, then its `services` and `resources`, and for
-- a service the free `times` of `day`. Without a day, that is the day of the appointment that is being moved, or the
-- first one with a free time. At most 500 stores fit a page, so the member's own come first.
-- `seats_left` is an object by time.
CREATE OR REPLACE FUNCTION crm.offer(
	member uuid, wish jsonb, who text, at timestamptz, OUT answer jsonb, OUT error text
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
	day date := wish->>'day';
	last date;
	c crm.calendar;
	stores text[];
	earliest timestamptz := crm.earliest_start(who, at);
	is_opening boolean := NOT wish ?| '{service, resource}'; -- a form that was sent has the service
BEGIN
	error := crm.wish_obstacle(member, wish, who, at);
	IF error IS NOT NULL THEN
		RETURN;
	END IF;
	wish := wish || coalesce((
		SELECT jsonb_build_object(
			'store', store, 'service', service, 'booked_for', to_char(starts_at, 'YYYY-MM-DD HH24:MI')
		)
		FROM crm.appointment
		WHERE id = crm.id_of(wish->>'id')
	), '{}');
	SELECT * INTO c FROM crm.calendar WHERE store = wish->>'store' AND crm.has_premises(wish->>'store');
	IF NOT FOUND THEN
		stores := ARRAY(
			SELECT store
			FROM crm.calendar
			JOIN book.store_status s USING (store)
			LEFT JOIN crm.member m ON m.account = member
			WHERE terms->'services' <> '[]' AND s.state <> 'closed'
			ORDER BY store IS DISTINCT FROM m.last_store, store IS DISTINCT FROM m.home_store, store
			LIMIT 500
		);
		answer := jsonb_build_object('stores', stores, 'store_names', crm.names_of_stores(stores));
		RETURN;
	END IF;

	-- A move begins with the appointment's own resource, if that still gives the service.
	wish := wish || coalesce((
		SELECT jsonb_build_object('resource', r.name)
		FROM crm.appointment a
		JOIN crm.resource r ON r.id = a.resource
		WHERE is_opening AND a.id = crm.id_of(wish->>'id')
			AND r.name = ANY (crm.resources_for(c.terms, crm.service_of(c.terms, a.service)))
	), '{}');
	last := crm.last_booking_day(c.terms, member, who, at);
	day := coalesce(day, left(wish->>'booked_for', 10)::date, (
		SELECT at::date + n
		FROM generate_series(0, least(last - at::date, 14)) n
		WHERE EXISTS (SELECT FROM crm.free_times(c, wish, at::date + n, earliest))
		LIMIT 1
	), at::date);
	answer := wish || jsonb_build_object(
		'store_names', crm.names_of_stores(ARRAY[c.store]), 'services', c.terms->'services',
		'resources', c.terms->'resources', 'first_day', at::date, 'last_day', last, 'day', day
	);
	IF crm.service_of(c.terms, wish->>'service') IS NOT NULL THEN
		SELECT answer || jsonb_build_object(
			'times', coalesce(array_agg(crm.clock(starts_at) ORDER BY starts_at), '{}'),
			'seats_left', jsonb_object_agg(crm.clock(starts_at), seats_left::text)
		)
		INTO answer
		FROM crm.free_times(c, wish, day, earliest)
		WHERE day <= last;
	END IF;
END
$$;

-- Sets a member's flag if three no-shows that have led to none yet are within 180 days, and opens a follow-up with the
-- encrypted note `sealed`. Takes back a flag that corrections have left with fewer than three.
CREATE OR REPLACE FUNCTION crm.check_no_shows(a crm.appointment, sealed bytea, who text, at timestamptz)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	kin uuid[] := book.kin(a.account);
	counted bigint[] := ARRAY(
		SELECT id
		FROM crm.appointment
		WHERE account = ANY (kin) AND state = 'no_show'
			AND (flag = 'set' OR flag IS NULL AND starts_at >= at::date - 179)
	);
	task bigint := (SELECT max(follow_up) FROM crm.appointment WHERE account = ANY (kin) AND flag = 'set');
BEGIN
	IF cardinality(counted) < 3 THEN
		UPDATE crm.appointment SET flag = NULL, follow_up = NULL WHERE id = ANY (counted) AND flag = 'set';
		UPDATE crm.follow_up SET closed_at = at, closed_by = who WHERE id = task AND closed_at IS NULL;
		RETURN;
	END IF;
	IF task IS NULL THEN
		INSERT INTO crm.follow_up (account, store, opened_on, due_on, note, written_by)
		VALUES (a.account, a.store, at::date, at::date, sealed, '(no-shows)')
		RETURNING id INTO task;
	END IF;
	UPDATE crm.appointment SET flag = 'set', follow_up = task WHERE id = ANY (counted);
END
$$;

-- Gives an appointment a state. A repeated call changes nothing. Unless `member` or `code` is null, the appointment
-- must be that member's, or that store's. `sealed` is for crm.check_no_shows().
CREATE OR REPLACE FUNCTION crm.mark(
	its_id text, to_state text, member uuid, code text, sealed bytea, who text, at timestamptz,
	OUT answer jsonb, OUT error text
)
LANGUAGE plpgsql AS $$
DECLARE
	a crm.appointment;
	was text;
BEGIN
	LOCK TABLE crm.calendar IN SHARE ROW EXCLUSIVE MODE;
	SELECT *
	INTO a
	FROM crm.appointment
	WHERE id = crm.id_of(its_id) AND store = coalesce(code, store)
		AND (member IS NULL OR account = ANY (book.kin(member)));
	was := a.state;
	error := CASE
		WHEN was IS NULL OR to_state NOT IN ('booked', 'arrived', 'cancelled', 'no_show') THEN 'not_found'
		WHEN was = to_state THEN NULL
		WHEN was = 'cancelled' THEN 'appointment_cancelled'
		WHEN a.service IS NULL AND to_state <> 'cancelled' THEN 'is_time_off'
		WHEN who IS NULL AND NOT (to_state = 'cancelled' AND crm.can_change(a, at)) THEN 'too_late_to_change'
		WHEN to_state = 'no_show' AND at < a.starts_at OR to_state = 'arrived' AND at::date < a.starts_at::date
			THEN 'too_early_to_mark'
	END;
	IF error IS NOT NULL OR was = to_state THEN
		answer := CASE WHEN error IS NULL THEN crm.appointment_json(a) END;
		RETURN;
	END IF;

	UPDATE crm.appointment
	SET state = to_state, flag = NULL, follow_up = NULL, version = version + 1,
		changed_by = coalesce(who, '(member)')
	WHERE id = a.id
	RETURNING * INTO a;
	IF 'no_show' IN (was, to_state) AND a.account IS NOT NULL THEN
		PERFORM crm.check_no_shows(a, sealed, who, at);
	END IF;
	answer := crm.announce_appointment(a, was, at);
END
$$;

-- Passes the open follow-ups of closed stores to their successors, and cancels up to 200 of their future appointments.
-- Returns the number of these.
CREATE OR REPLACE FUNCTION crm.follow_closed_stores(at timestamptz) RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
	closed text[] := ARRAY(SELECT store FROM book.closed_stores());
	ids text[] := ARRAY(
		SELECT id FROM crm.appointment WHERE store = ANY (closed) AND starts_at > at AND state = 'booked'
		ORDER BY starts_at
		LIMIT 200
	);
BEGIN
	PERFORM crm.mark(id, 'cancelled', NULL, NULL, NULL, '(store closed)', at) FROM unnest(ids) id;

	UPDATE crm.follow_up f
	SET store = s.successor_store
	FROM book.closed_stores() s
	WHERE f.store = ANY (closed) AND f.closed_at IS NULL AND f.store = s.store AND s.successor_store IS NOT NULL;
	RETURN cardinality(ids);
END
$$;

-- Lifts a member's flag, and closes its follow-up. Its no-shows do not count towards the next flag.
CREATE OR REPLACE FUNCTION crm.lift_flag(member uuid, who text) RETURNS void LANGUAGE sql AS $$
	LOCK TABLE crm.calendar IN SHARE ROW EXCLUSIVE MODE;

	WITH lifted AS (
		UPDATE crm.appointment
		SET flag = 'lifted'
		WHERE account = ANY ((SELECT book.kin(member))::uuid[]) AND flag = 'set'
		RETURNING follow_up
	)
	UPDATE crm.follow_up
	SET closed_at = now(), closed_by = who
	WHERE id IN (SELECT follow_up FROM lifted) AND closed_at IS NULL
$$;

-- Returns a member's appointments, for their export. HQ reads for its users with a role that has no right on `crm`.
CREATE OR REPLACE FUNCTION trib.appointments_of(of uuid)
RETURNS jsonb[]
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT ARRAY(
		SELECT crm.appointment_json(a) - 'changed_by'
		FROM crm.appointment a
		WHERE account = ANY (trib.kin(of))
		ORDER BY starts_at, id
	)
$$;
