-- A store's reception page. docs/internals/service/reception.md has the design. `revoked` has the ids of the devices
-- that users have revoked, because a restore may bring their rows back.
--
-- Invariants
--   CR22  A device reaches only its store's appointments, follow-ups and tickets, and the members of those. It gets a
--         name only masked, and a phone number only through HQ, which logs and counts it.

-- Returns a device as the API shows it.
CREATE OR REPLACE FUNCTION crm.reception_json(r crm.reception) RETURNS jsonb LANGUAGE sql STABLE
	RETURN jsonb_build_object(
		'store', r.store, 'name', r.name, 'added_by', r.added_by, 'used_on', r.used_on,
		'state', CASE WHEN r.token IS NULL THEN 'unpaired' ELSE 'paired' END
	);

-- Adds a device with a code that lasts an hour. It replaces one of the same name that is not paired.
CREATE OR REPLACE FUNCTION crm.add_reception(
	of_store text, its_name text, hash bytea, revoked uuid[], who text, at timestamptz,
	OUT answer jsonb, OUT error text
)
LANGUAGE plpgsql AS $$
BEGIN
	IF NOT crm.has_premises(of_store) THEN
		error := 'no_such_store';
		RETURN;
	END IF;
	DELETE FROM crm.reception WHERE store = of_store AND name = its_name AND (token IS NULL OR id = ANY (revoked));

	INSERT INTO crm.reception AS r (store, name, added_by, code, code_ends_at)
	VALUES (of_store, its_name, who, hash, at + interval '1 hour')
	ON CONFLICT DO NOTHING
	RETURNING crm.reception_json(r) || jsonb_build_object('expires_at', crm.rfc3339(r.code_ends_at)) INTO answer;
	error := CASE WHEN NOT FOUND THEN 'name_taken' END;
END
$$;

-- Returns a cookie's device, and whether it may send one more form today. Counts that form if `is_post`. Each search
-- by number counts against a quota of the whole chain, which one device must not use up.
CREATE OR REPLACE FUNCTION crm.use_reception(cookie bytea, revoked uuid[], is_post boolean, at timestamptz, peer text)
RETURNS TABLE (device jsonb, may_post boolean)
LANGUAGE sql AS $$
	UPDATE crm.reception
	SET posts = CASE WHEN used_on = at::date THEN posts ELSE 0 END + is_post::integer, used_on = at::date,
		address = peer
	WHERE token = cookie AND (is_post OR (used_on, address) IS DISTINCT FROM (at::date, peer));

	SELECT jsonb_build_object(
		'store', store, 'who', concat('(', store, ' ', name, ')'), 'name', book.store_names(store),
		'id', id, 'counter', counter
	), NOT is_post OR posts <= 1000
	FROM crm.reception
	WHERE token = cookie AND id <> ALL (revoked) AND crm.has_premises(store)
$$;

-- The trigger `logged` on crm.reception. It writes a device's pairing to the staff log, and its first request of each
-- day from each address: the event's id follows from these. Beyond the quota `reception_uses`, it opens the alert
-- instead.
CREATE OR REPLACE FUNCTION trib.log_reception()
RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
DECLARE
	node integer := (SELECT store FROM trib.store WHERE code = NEW.store);
	used bigint := (
		SELECT count(*)
		FROM trib.staff_event e
		WHERE e.store = node AND e.received_at BETWEEN now() - interval '1 day' AND now()
			AND e.kind = 'reception_used' AND e.detail = NEW.name
	);
BEGIN
	IF NEW.used_on IS NOT NULL AND used >= trib.store_quota('reception_uses', node) THEN
		PERFORM trib.quota_alert('reception_uses', 'store', NEW.store, used + 1);
		RETURN NULL;
	END IF;

	PERFORM trib.keep_staff_events(node, jsonb_build_array(jsonb_build_object(
		'id', hashtextextended(concat_ws(' ', NEW.id, NEW.used_on, NEW.address), 0),
		'kind', CASE WHEN NEW.used_on IS NULL THEN 'reception_paired' ELSE 'reception_used' END,
		'about', NEW.name, 'address', NEW.address
	)), false);
	RETURN NULL;
END
$$;

CREATE OR REPLACE TRIGGER logged AFTER UPDATE ON crm.reception
	FOR EACH ROW WHEN ((OLD.used_on, OLD.address) IS DISTINCT FROM (NEW.used_on, NEW.address))
	EXECUTE FUNCTION trib.log_reception();

-- Returns a store's open follow-ups.
CREATE OR REPLACE FUNCTION crm.store_follow_ups(code text) RETURNS SETOF crm.follow_up LANGUAGE sql STABLE AS $$
	SELECT * FROM crm.follow_up WHERE store = code AND closed_at IS NULL
$$;

-- Returns a store's tickets that are not closed, without members' requests about their data.
CREATE OR REPLACE FUNCTION crm.store_tickets(code text) RETURNS SETOF crm.ticket LANGUAGE sql STABLE AS $$
	SELECT * FROM crm.ticket WHERE store = code AND state <> 'closed' AND kind NOT IN ('not_my_account', 'erasure')
$$;

-- Returns the remaining account of the member whom a form names, if the store has to do with them: by an open
-- follow-up or ticket, or by an appointment that is at most 180 days old. Otherwise returns null (CR22).
-- A follow-up that a device has written does not count, or the device could extend its own access.
CREATE OR REPLACE FUNCTION crm.store_member(code text, given text, at timestamptz)
RETURNS uuid
LANGUAGE sql STABLE AS $$
	SELECT book.remaining_account(member)
	FROM CAST(substring(given FROM '^[0-9a-f]{32}$') AS uuid) member, book.kin(member) kin
	WHERE EXISTS (
			SELECT FROM crm.appointment
			WHERE account = ANY (kin) AND store = code AND starts_at >= at::date - 179
		)
		OR EXISTS (SELECT FROM crm.store_follow_ups(code) WHERE account = ANY (kin) AND digest IS NULL)
		OR EXISTS (SELECT FROM crm.store_tickets(code) WHERE account = ANY (kin))
$$;

-- Returns what the reception page shows of a member, except the name. `member` is how its forms name them.
CREATE OR REPLACE FUNCTION crm.member_view(of uuid) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT jsonb_build_object(
		'account', crm.format_account(of), 'member', encode(uuid_send(of), 'hex'), 'stage', m.stage,
		'tags', left(array_to_string(m.tags, ' · '), 80), -- for the page's 50 KB
		'has_flag', EXISTS (SELECT FROM crm.appointment WHERE account = of AND flag = 'set')
	)
	FROM (SELECT) one
	LEFT JOIN crm.member m ON m.account = of
$$;

-- Returns an appointment as the reception page shows it, with its member if it has one.
CREATE OR REPLACE FUNCTION crm.reception_item(a crm.appointment, at timestamptz) RETURNS jsonb LANGUAGE sql STABLE
	RETURN crm.appointment_view(a, at) || CASE WHEN a.account IS NULL THEN '{}' ELSE crm.member_view(a.account) END;

-- Returns a follow-up as the reception page shows it. Its text is still encrypted. `bonus`, `points` and `coupon` are
-- what its campaign gives. Amounts are in yuan.
CREATE OR REPLACE FUNCTION crm.follow_up_view(f crm.follow_up) RETURNS jsonb LANGUAGE sql STABLE
	RETURN jsonb_build_object(
		'id', f.id::text, 'day', coalesce(f.due_on, f.opened_on), 'campaign', crm.campaign_name(f.campaign),
		'by', f.written_by, 'text', encode(f.note, 'hex')
	) || coalesce((
		SELECT jsonb_build_object(
			'last_visit', m.last_visit, 'balance', crm.yuan(m.balance),
			'bonus', crm.yuan((c.terms#>>'{reward,bonus}')::bigint), 'points', c.terms#>>'{reward,points}',
			'coupon', book.display_name('rule', c.terms#>>'{reward,coupon}')
		)
		FROM crm.member m
		LEFT JOIN crm.campaign c ON c.id = f.campaign
		WHERE m.account = f.account
	), '{}');

-- Returns the `items` of one of a store's lists, from `skip` on, each with its member; and in `next` the `skip` of the
-- next page. The list `day` has the appointments of `day`, or only `chosen` and those that share its resource and
-- time. The lists of texts have 15 to a page, to stay within 50 KB.
CREATE OR REPLACE FUNCTION crm.reception_list(
	code text, list text, day date, chosen bigint, skip bigint, at timestamptz
)
RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
	most integer := CASE list WHEN 'print' THEN 200 WHEN 'day' THEN 25 ELSE 15 END;
	items jsonb[];
BEGIN
	day := coalesce(day, at::date);
	skip := coalesce(skip, 0);
	CASE list
	WHEN 'day', 'print' THEN
		items := ARRAY(
			SELECT crm.reception_item(a, at)
			FROM crm.appointments_on(code, day) a
			WHERE (list = 'day' OR a.state <> 'cancelled') AND (chosen IS NULL OR a.id = chosen OR a.id IN (
				SELECT other.id
				FROM crm.appointment o,
					crm.appointments_during(o.resource, tstzrange(o.starts_at, o.ends_at)) other
				WHERE o.id = chosen
			))
			ORDER BY a.starts_at, a.id
			OFFSET skip
			LIMIT most + 1
		);
	WHEN 'follow-ups' THEN
		items := ARRAY(
			SELECT crm.follow_up_view(f) || crm.member_view(f.account)
			FROM (
				SELECT *
				FROM crm.store_follow_ups(code)
				ORDER BY coalesce(due_on, opened_on), id
				OFFSET skip
				LIMIT most + 1
			) f
		);
	WHEN 'tickets' THEN
		items := ARRAY(
			SELECT crm.member_view(book.remaining_account(t.account)) || jsonb_build_object(
				'day', t.opened_at::date, 'state', t.state,
				'text', (
					SELECT encode(text, 'hex')
					FROM crm.ticket_message
					WHERE ticket = t.id AND author IS NULL
					ORDER BY id
					LIMIT 1
				)
			)
			FROM crm.store_tickets(code) t
			ORDER BY t.id DESC
			OFFSET skip
			LIMIT most + 1
		);
	END CASE;
	RETURN jsonb_build_object(
		'items', items[:most], 'next', CASE WHEN cardinality(items) > most THEN (skip + most)::text END,
		'day', day, 'id', chosen::text
	);
END
$$;
