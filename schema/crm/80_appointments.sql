-- Appointments: stores' calendars, free times, bookings and marks. docs/internals/crm/appointments.md has the design.
-- `at` is the daemon's time, and its sessions have the chain's time zone. `who` names a user or a reception's device,
-- and is null for the member. A `wish` is {"store", "service", "resource", "day", "time", "id"}, with a text or nothing
-- for each; the caller has only checked that `day` is a date. With `id`, the member moves that appointment.
--
--   booked <──> arrived <──> no_show <──> booked        each of them ──> cancelled
--
-- Each function that changes something locks crm.calendar, so the members' limits hold for parallel requests too. Its
-- `error` is a code of crm/io/appointment_errors.h, `not_found`, or null.
--
-- Invariants
--   CR21  An exclusion constraint keeps the appointments of one resource from overlapping. Only staff mark a no-show,
--         since a store may have been offline. A no-show never costs money.

-- Returns a time as members and staff read it.
CREATE OR REPLACE FUNCTION crm.clock(at timestamptz) RETURNS text LANGUAGE sql STABLE
	RETURN to_char(at, 'HH24:MI');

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

-- Returns the names of the resources that can give a service, in the calendar's order.
CREATE OR REPLACE FUNCTION crm.resources_for(terms jsonb, service jsonb) RETURNS text[] LANGUAGE sql IMMUTABLE
	RETURN CASE WHEN service IS NOT NULL THEN
		coalesce(crm.texts_of(service->'resources'), crm.texts_of(terms->'resources'))
	END;

-- Returns when a store is open on a day.
CREATE OR REPLACE FUNCTION crm.open_hours(terms jsonb, day date) RETURNS SETOF tstzrange LANGUAGE sql STABLE AS $$
	SELECT tstzrange(day + left(hours, 5)::interval, day + right(hours, 5)::interval)
	FROM unnest(crm.texts_of(terms->'hours'->to_char(day, 'dy'))) hours
	WHERE (terms->'closed' ? to_char(day, 'YYYY-MM-DD')) IS NOT TRUE
$$;

-- Returns the future times of a day at which a wish could begin, each with that free resource which has the
-- fewest minutes on the day. Times are 15 minutes apart, from each opening. The appointment that is being moved does
-- not count.
CREATE OR REPLACE FUNCTION crm.free_times(c crm.calendar, wish jsonb, day date, at timestamptz)
RETURNS TABLE (starts_at timestamptz, ends_at timestamptz, resource integer)
LANGUAGE sql STABLE SET jit = off AS $$
	WITH taken AS MATERIALIZED (
		SELECT a.resource, range_agg(tstzrange(a.starts_at, a.ends_at)) AS times,
			sum(a.ends_at - a.starts_at) AS busy
		FROM crm.appointment a
		WHERE a.store = c.store AND a.starts_at >= day AND a.starts_at < day + 1 AND a.state <> 'cancelled'
			AND a.id IS DISTINCT FROM crm.id_of(wish->>'id')
		GROUP BY a.resource
	)
	SELECT DISTINCT ON (start) start, start + duration, r.id
	FROM crm.service_of(c.terms, wish->>'service') service
	CROSS JOIN LATERAL make_interval(mins => (service->>'minutes')::integer) duration
	CROSS JOIN LATERAL unnest(crm.resources_for(c.terms, service)) WITH ORDINALITY offered(name, no)
	JOIN crm.resource r ON r.store = c.store AND r.name = offered.name
	LEFT JOIN taken t ON t.resource = r.id
	CROSS JOIN crm.open_hours(c.terms, day) hours
	CROSS JOIN LATERAL generate_series(lower(hours), upper(hours) - duration, '15 minutes') start
	WHERE start > at AND r.name = coalesce(wish->>'resource', r.name)
		AND (t.times && tstzrange(start, start + duration)) IS NOT TRUE
	ORDER BY start, t.busy NULLS FIRST, offered.no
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

-- Returns an appointment as the pages show it.
CREATE OR REPLACE FUNCTION crm.appointment_view(a crm.appointment, at timestamptz) RETURNS jsonb LANGUAGE sql STABLE
	RETURN crm.appointment_json(a) || jsonb_build_object(
		'id', a.id::text, 'day', a.starts_at::date,
		'time', crm.clock(a.starts_at) || '–' || crm.clock(a.ends_at),
		'name_en', (SELECT crm.service_of(terms, a.service)->'name_en' FROM crm.calendar WHERE store = a.store),
		'can_change', crm.can_change(a, at), 'has_begun', a.starts_at <= at,
		'is_due', a.starts_at::date <= at::date
	);

-- Returns the future appointments that do not fit their store's calendar any more.
CREATE OR REPLACE FUNCTION crm.conflicts(c crm.calendar, at timestamptz)
RETURNS SETOF crm.appointment
LANGUAGE sql STABLE SET jit = off AS $$
	SELECT a.*
	FROM crm.appointment a
	JOIN crm.resource r ON r.id = a.resource
	WHERE a.store = c.store AND a.starts_at > at AND a.state = 'booked' AND (
		r.name = ANY (crm.resources_for(c.terms, crm.service_of(c.terms, a.service)))
		AND tstzrange(a.starts_at, a.ends_at)
			<@ (SELECT range_agg(hours) FROM crm.open_hours(c.terms, a.starts_at::date) hours)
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

	INSERT INTO crm.resource (store, name)
	SELECT code, unnest(crm.texts_of(given->'resources'))
	EXCEPT
	SELECT store, name FROM crm.resource WHERE store = code;

	UPDATE crm.appointment a
	SET resource = renamed.id
	FROM crm.resource former
	JOIN crm.resource renamed ON renamed.store = code AND renamed.name = given#>>'{renamed,to}'
	WHERE former.name = given#>>'{renamed,from}' AND a.store = code AND a.resource = former.id AND a.ends_at > at;

	answer := crm.calendar_json(code, at);
EXCEPTION WHEN exclusion_violation THEN
	error := 'resource_overlaps';
END
$$;

-- Ends a change: replaces the appointment's reminder, and emits its event. The reminder is due at 10:00 of the day
-- before, so an appointment for today gets none. A cancellation that is not the member's own has a message too. A
-- member gets at most 5 of each for a day, because each move could otherwise cost the chain an SMS.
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
		WHERE a.id = crm.id_of(split_part(m.key, ':', 2)) AND (
			a.store IN (SELECT store FROM book.closed_stores())
			OR NOT EXISTS (SELECT FROM crm.open_hours(c.terms, a.starts_at::date))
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

-- Books an appointment, or moves one within its store.
CREATE OR REPLACE FUNCTION crm.book(member uuid, wish jsonb, who text, at timestamptz, OUT answer jsonb, OUT error text)
LANGUAGE plpgsql AS $$
DECLARE
	day date := wish->>'day';
	start timestamptz := day + substring(wish->>'time' FROM '^(?:[01][0-9]|2[0-3]):[0-5][0-9]$')::time;
	a crm.appointment;
	c crm.calendar;
	chosen jsonb;
	free record;
BEGIN
	LOCK TABLE crm.calendar IN SHARE ROW EXCLUSIVE MODE;
	member := book.remaining_account(member);
	SELECT * INTO a FROM crm.appointment WHERE id = crm.id_of(wish->>'id');
	wish := wish || jsonb_strip_nulls(jsonb_build_object('store', a.store, 'service', a.service));
	SELECT * INTO c FROM crm.calendar WHERE store = wish->>'store' AND crm.has_premises(wish->>'store');
	chosen := crm.service_of(c.terms, wish->>'service');
	SELECT * INTO free FROM crm.free_times(c, wish, day, at) WHERE starts_at = start;

	error := coalesce(CASE WHEN who IS NULL THEN crm.member_obstacle(member, wish->>'id', at) END, CASE
		WHEN NOT EXISTS (SELECT FROM book.member_figures(ARRAY[member])) OR book.is_forgotten(member)
			THEN 'no_such_member'
		WHEN chosen IS NULL OR wish->>'resource' <> ALL (crm.resources_for(c.terms, chosen))
			THEN 'no_such_service'
		WHEN start IS NULL THEN 'bad_time'
		WHEN start <= at THEN 'time_passed'
		WHEN day > crm.last_booking_day(c.terms, member, who, at) THEN 'too_far_ahead'
		WHEN EXISTS (
			SELECT FROM crm.appointment o
			WHERE o.account = ANY ((SELECT book.kin(member))::uuid[]) AND o.state = 'booked'
				AND o.id IS DISTINCT FROM a.id
				AND o.ends_at > start AND o.starts_at < coalesce(free.ends_at, start + '1 minute')
		) THEN 'already_booked'
		WHEN free.resource IS NULL THEN 'time_not_free'
	END);
	IF error IS NOT NULL THEN
		RETURN;
	ELSIF a.id IS NULL THEN
		INSERT INTO crm.appointment (account, starts_at, ends_at, resource, store, service, changed_by)
		VALUES (member, start, free.ends_at, free.resource, c.store, chosen->>'name', coalesce(who, '(member)'))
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
CREATE OR REPLACE FUNCTION crm.offer(
	member uuid, wish jsonb, who text, at timestamptz, OUT answer jsonb, OUT error text
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
	day date := wish->>'day';
	last date;
	c crm.calendar;
	stores text[];
	is_opening boolean := NOT wish ?| '{service, resource}'; -- a form that was sent has the service
BEGIN
	error := CASE WHEN who IS NULL THEN crm.member_obstacle(member, wish->>'id', at) END;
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
		WHERE EXISTS (SELECT FROM crm.free_times(c, wish, at::date + n, at))
		LIMIT 1
	), at::date);
	answer := wish || jsonb_build_object(
		'store_names', crm.names_of_stores(ARRAY[c.store]), 'services', c.terms->'services',
		'resources', c.terms->'resources', 'first_day', at::date, 'last_day', last, 'day', day,
		'times', CASE WHEN crm.service_of(c.terms, wish->>'service') IS NOT NULL THEN ARRAY(
			SELECT crm.clock(starts_at) FROM crm.free_times(c, wish, day, at) WHERE day <= last
		) END
	);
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
	IF 'no_show' IN (was, to_state) THEN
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
