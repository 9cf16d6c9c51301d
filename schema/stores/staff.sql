-- The stores' staff, for the counter. docs/internals/stores/counter.md has the design.

-- Returns an employee as HQ's API shows them.
CREATE OR REPLACE FUNCTION trib.staff_json(e trib.staff) RETURNS json LANGUAGE sql STABLE AS $$
	SELECT json_build_object(
		'store', s.code,
		'staff', e.staff,
		'name', e.name,
		'rights', e.rights,
		'state', CASE WHEN e.is_disabled THEN 'disabled' ELSE 'enabled' END
	)
	FROM trib.store s
	WHERE s.store = e.store
$$;

-- Returns what a host gets as its StoreStaff, or null if the store has neither staff nor a till's code. Disabled
-- employees are in it so that recovery finds them, but only the latest: a down message has room for 200 employees.
CREATE OR REPLACE FUNCTION trib.staff_of_host(node integer, host integer) RETURNS text LANGUAGE sql STABLE AS $$
	WITH sent AS (
		SELECT staff, name, rights, is_disabled, pin_no, changed_ms, code_expires_ms,
			CASE WHEN code_incarnation = host THEN encode(code_hash, 'hex') END AS code_hash
		FROM trib.staff
		WHERE store = node
		ORDER BY is_disabled, changed_ms DESC, staff
		LIMIT 200
	)
	SELECT jsonb_build_object(
		'name', n.zh,
		'name_en', n.en,
		'phone', s.phone,
		'address', s.address,
		'city', s.city,
		'hours', s.hours,
		'employees', (SELECT jsonb_agg(sent ORDER BY length(staff), staff) FROM sent),
		'till_code', i.till_code
	)::text
	FROM trib.store s
	LEFT JOIN trib.store_name n ON n.store = s.store
	LEFT JOIN trib.incarnation i ON i.store = s.store AND i.incarnation = host
	WHERE s.store = node AND (EXISTS (SELECT FROM sent) OR i.till_code IS NOT NULL)
$$;

-- Returns the name of the error that forbids an action (add, set, disable or code) on an employee, or null.
CREATE OR REPLACE FUNCTION trib.staff_obstacle(node integer, number text, action text)
RETURNS text
LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN action = 'add' AND NOT e.is_disabled THEN 'staff_exists'
		WHEN action = 'add' THEN (
			SELECT 'staff_full' FROM trib.staff WHERE store = node AND NOT is_disabled OFFSET 149 LIMIT 1
		)
		WHEN e.staff IS NULL THEN 'no_such_staff'
		WHEN action <> 'disable' AND e.is_disabled THEN 'staff_is_disabled'
		WHEN action = 'code' AND 'manage' <> ALL (e.rights) THEN 'staff_is_no_manager'
	END
	FROM (SELECT) one
	LEFT JOIN trib.staff e ON e.store = node AND e.staff = number
$$;

-- Carries out an action that trib.staff_obstacle() allows, and makes the store's settings due. `terms` has the name,
-- the rights, or the code's hash and expiry; `now_ms` is by HQ's clock. Returns the employee, or the name of an error.
--
-- A new employee, and one who gains `manage`, gets a new pin_no. So that right is of no use until the employee has
-- redeemed a code, which needs approval (CT13).
CREATE OR REPLACE FUNCTION trib.change_staff(
	node integer, number text, action text, terms jsonb, now_ms bigint, OUT employee json, OUT error text
) LANGUAGE plpgsql AS $$
DECLARE
	e trib.staff;
	was_manager boolean;
BEGIN
	error := trib.staff_obstacle(node, number, action);
	IF error IS NOT NULL THEN
		RETURN;
	END IF;

	DELETE FROM trib.staff WHERE store = node AND staff = number RETURNING * INTO e;
	was_manager := 'manage' = ANY (e.rights);
	e.store := node;
	e.staff := number;
	e.name := coalesce(terms->>'name', e.name);
	e.is_disabled := action = 'disable';
	e.changed_ms := greatest(e.changed_ms + 1, now_ms);
	IF terms ? 'rights' THEN
		e.rights := ARRAY(SELECT jsonb_array_elements_text(terms->'rights'));
	END IF;
	IF action = 'add' OR 'manage' = ANY (e.rights) AND NOT was_manager THEN
		e.pin_no := e.changed_ms;
	END IF;
	IF action = 'code' THEN
		e.code_hash := (terms->>'code_hash')::bytea;
		e.code_expires_ms := terms->>'code_expires_ms';
		SELECT coalesce(max(incarnation) FILTER (WHERE state = 'active'), max(incarnation) + 1, 1)
		INTO e.code_incarnation
		FROM trib.incarnation
		WHERE store = node;
	ELSIF e.is_disabled OR 'manage' <> ALL (e.rights) THEN
		e.code_hash := NULL;
	END IF;
	INSERT INTO trib.staff SELECT e.*;

	UPDATE trib.incarnation SET announced_kinds = NULL WHERE store = node AND state = 'active';
	employee := trib.staff_json(e);
END
$$;

-- Gives a code to the manager with this number, who is added with these rights if the number is free. `name` may be
-- null. Returns whether the manager has got the code.
CREATE OR REPLACE FUNCTION trib.give_manager_code(
	node integer, number text, name text, rights jsonb, code_hash text, expires_ms bigint, now_ms bigint
) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	IF NOT EXISTS (SELECT FROM trib.staff e WHERE e.store = node AND e.staff = number) THEN
		PERFORM trib.change_staff(
			node, number, 'add',
			jsonb_build_object('name', coalesce(name, '店长 Manager'), 'rights', rights), now_ms
		);
	END IF;
	RETURN (trib.change_staff(
		node, number, 'code',
		jsonb_build_object('name', name, 'code_hash', code_hash, 'code_expires_ms', expires_ms), now_ms
	)).error IS NULL;
END
$$;

-- Adds the employee of an approved proposal, and returns its outcome. If the number was used since the proposal was
-- made, it changes nothing: either this call is repeated, or the approver has not seen who had the number. So it never
-- enables an employee who was disabled meanwhile.
CREATE OR REPLACE FUNCTION trib.add_proposed_employee(proposal_id bigint, terms jsonb, now_ms bigint)
RETURNS jsonb
LANGUAGE plpgsql AS $$
DECLARE
	node integer := (SELECT store FROM trib.store WHERE code = terms->>'store' AND store > 0);
	made_ms bigint := (SELECT extract(epoch FROM proposed_at) * 1000 FROM trib.proposal WHERE id = proposal_id);
	e trib.staff := (SELECT x FROM trib.staff x WHERE store = node AND staff = terms->>'staff');
	why text;
BEGIN
	IF node IS NULL THEN
		why := 'no_such_store';
	ELSIF e.changed_ms IS NULL OR e.changed_ms < made_ms THEN
		why := (trib.change_staff(node, terms->>'staff', 'add', terms, now_ms)).error;
	ELSIF e.is_disabled OR e.name <> terms->>'name' OR to_jsonb(e.rights) <> terms->'rights' THEN
		why := 'staff_exists';
	END IF;
	RETURN CASE WHEN why IS NULL THEN '{"changed": 1}' ELSE jsonb_build_object('why', why) END;
END
$$;

-- Recovers the StoreStaff that a host was sent, as recovery_items.c writes it. A row that is newer stays, so an
-- employee who was disabled after the restore remains so.
CREATE OR REPLACE FUNCTION trib.take_staff(node integer, host integer, sent jsonb) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.staff AS kept (
		store, staff, name, rights, is_disabled, pin_no, changed_ms, code_hash, code_expires_ms,
		code_incarnation
	)
	SELECT node, staff, name, rights, is_disabled, pin_no, changed_ms, code_hash, code_expires_ms, host
	FROM jsonb_populate_recordset(NULL::trib.staff, sent->'employees')
	ON CONFLICT (store, staff) DO UPDATE
	SET name = excluded.name, rights = excluded.rights, is_disabled = excluded.is_disabled,
		pin_no = excluded.pin_no, changed_ms = excluded.changed_ms, code_hash = excluded.code_hash,
		code_expires_ms = excluded.code_expires_ms, code_incarnation = excluded.code_incarnation
	WHERE kept.changed_ms < excluded.changed_ms;

	WITH s AS (
		UPDATE trib.store
		SET phone = sent->>'phone', address = sent->>'address', city = sent->>'city',
			hours = nullif(translate(sent->>'hours', '[]', '{}')::int2[], '{}')
		WHERE store = node AND host = (SELECT max(incarnation) FROM trib.incarnation WHERE store = node)
		RETURNING store
	)
	INSERT INTO trib.store_name (store, zh, en)
	SELECT store, sent->>'name', sent->>'name_en'
	FROM s
	ON CONFLICT (store) DO UPDATE
	SET zh = excluded.zh, en = excluded.en
$$;

-- Adds events to a store's staff log. Of one that it has, only `times` can grow. A time that cannot be right becomes
-- the present. If the store has used up its quota `staff_events` and the sender can retry, it only opens the alert,
-- and returns false.
--
-- Each event also deletes up to two of the chain's that are a year old. So a clock that jumps ahead deletes few.
CREATE OR REPLACE FUNCTION trib.keep_staff_events(node integer, events jsonb, can_retry boolean DEFAULT true)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	its_code text := (SELECT code FROM trib.store WHERE store = node);
	used bigint := trib.quota_used('staff_events', 'store', its_code, node);
BEGIN
	IF can_retry AND used >= trib.store_quota('staff_events', node) THEN
		PERFORM trib.quota_alert('staff_events', 'store', its_code, used + jsonb_array_length(events));
		RETURN false;
	END IF;

	DELETE FROM trib.staff_event
	WHERE no = ANY (ARRAY(
		SELECT no
		FROM trib.staff_event
		WHERE at < now() - interval '1 year'
		ORDER BY at
		LIMIT 2 * jsonb_array_length(events)
		FOR UPDATE SKIP LOCKED
	));

	INSERT INTO trib.staff_event AS kept (
		id, at, times, lane, store, business_day, kind, staff, approved_by, colleague, detail, address
	)
	SELECT DISTINCT ON (e.id) e.id, t.at, greatest(e.times, 1), nullif(e.lane, 0), node, trib.day_at(s, t.at),
		left(coalesce(e.kind, '?'), 24), left(e.staff, 12), left(e.approved_by, 12), left(e.colleague, 12),
		left(e.about, 64), left(btrim(e.address, '[]'), 64)
	FROM jsonb_to_recordset(events) e(
		id bigint, at_ms numeric, times bigint, lane bigint, kind text, staff text, approved_by text,
		colleague text, about text, address text
	)
	JOIN trib.store s ON s.store = node
	CROSS JOIN LATERAL (
		SELECT CASE
			WHEN (extract(epoch FROM now()) - e.at_ms / 1000) / 86400 BETWEEN -1 AND 180 -- days of age
			THEN to_timestamp(e.at_ms / 1000)
			ELSE now()
		END AS at
	) t
	ON CONFLICT (store, id) DO UPDATE
	SET times = excluded.times
	WHERE kept.times < excluded.times;
	RETURN true;
END
$$;
