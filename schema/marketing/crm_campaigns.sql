-- Campaigns: who is enrolled, and what they get. docs/internals/marketing/campaigns.md has the design. trib-crm calls
-- crm.next_campaign_work(), makes the call to HQ that it returns, and passes the answer to the function on the right.
--
--   search ──> candidates ──contacts──> crm.enrol() ──rewards──> crm.note_rewards() ──> messages and follow-ups
--   birthdays ──> crm.note_birthdays() ──^
--
-- Each of these functions locks crm.campaigner, because the last statement of a killed trib-crm may still be running.
-- `at` is the daemon's time. Statements on a page of enrolments turn enable_seqscan off, and name the page by
-- `id = ANY (ids)`, because a search has often just made the planner's statistics wrong.
--
-- Invariants
--   CR11 Only reachable members are enrolled, once in `repeat_days`. Without it, `once` and `daily` enrol a member
--        once, and other triggers once for each occurrence. A member waits while the store of their last visit is late.
--   CR12 The hash of campaign and account decides the control group, and the order of enrolment.

-- Returns h of CR12.
CREATE OR REPLACE FUNCTION crm.enrolment_hash(campaign text, account uuid)
RETURNS bytea
LANGUAGE sql STABLE PARALLEL SAFE
	RETURN sha256(convert_to(campaign, 'UTF8') || uuid_send(account));

-- Returns whether h puts a member into the control group: its first four bytes, big-endian, modulo 100.
CREATE OR REPLACE FUNCTION crm.is_control(h bytea, percent integer) RETURNS boolean LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN (get_byte(h, 0)::bigint * 16777216 + get_byte(h, 1) * 65536 + get_byte(h, 2) * 256 + get_byte(h, 3))
		% 100 < coalesce(percent, 0);

-- Returns when a day ends. The daemon's sessions have the chain's time zone.
CREATE OR REPLACE FUNCTION crm.end_of(day date) RETURNS timestamptz LANGUAGE sql STABLE
	RETURN (day + 1)::timestamptz;

-- Returns fen as a message's parameter: 20, or 20.50.
CREATE OR REPLACE FUNCTION crm.yuan(fen bigint) RETURNS text LANGUAGE sql IMMUTABLE
	RETURN round(fen / 100.0, CASE WHEN fen % 100 = 0 THEN 0 ELSE 2 END)::text;

-- Returns a last day as a message's parameters. Some providers allow only 6 characters.
CREATE OR REPLACE FUNCTION crm.day_parameters(day date) RETURNS jsonb LANGUAGE sql STABLE
	RETURN jsonb_strip_nulls(
		jsonb_build_object('last_day', to_char(day, 'YYYY-MM-DD'), 'month_day', to_char(day, 'FMMM月FMDD日'))
	);

-- Returns whether orders trigger the campaign.
CREATE OR REPLACE FUNCTION crm.is_on_orders(terms jsonb) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN terms->>'trigger' IN ('sale', 'top_up', 'package_use');

-- Returns whether the member's page promises the reward. schema/marketing/crm_joiners.sql enrols the members of such a
-- campaign.
CREATE OR REPLACE FUNCTION crm.is_promised(terms jsonb) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN terms->>'trigger' IN ('joined', 'referred');

-- Returns how long the reward and the marketing message of an order wait for its cancellation. A till may cancel its
-- own top-up for ten minutes.
CREATE OR REPLACE FUNCTION crm.cancel_wait(terms jsonb) RETURNS interval LANGUAGE sql IMMUTABLE
	RETURN make_interval(
		mins => CASE WHEN terms->>'trigger' = 'top_up' THEN 10 WHEN crm.is_on_orders(terms) THEN 1 ELSE 0 END
	);

-- Returns whether the enrolment itself waits so long, because neither a reward nor a follow-up is taken back.
CREATE OR REPLACE FUNCTION crm.enrols_late(terms jsonb) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN crm.is_on_orders(terms) AND (terms ? 'reward' OR (terms->>'follow_up')::boolean IS TRUE);

-- Returns whether the order of an event no longer counts for a campaign with these terms. The books decide, because
-- the feed may not have the cancellation yet. A package's receipt in the books does not have the balance's part, so
-- the message about that part is always sent.
CREATE OR REPLACE FUNCTION crm.is_undone(its_id text, terms jsonb) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN book.is_undone((
		SELECT data->>'txn'
		FROM crm.event
		WHERE id = its_id AND (type, terms->>'trigger') <> ('entry.top_up', 'sale')
	), (terms->>'min_amount')::bigint);
END
$$;

-- Returns whether entries, or other events, trigger the campaign.
CREATE OR REPLACE FUNCTION crm.is_on_entries(terms jsonb) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN crm.is_on_orders(terms) OR terms->>'trigger' = 'no_show';

-- Returns whether the campaign's messages are receipts.
CREATE OR REPLACE FUNCTION crm.is_receipt(c crm.campaign) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN crm.is_on_entries(c.terms) AND c.template->>'class' IS NOT DISTINCT FROM 'service';

-- Returns from when on a campaign acts: its approval, the end of its last pause, or the start of its first day.
CREATE OR REPLACE FUNCTION crm.start_of(c crm.campaign) RETURNS timestamptz LANGUAGE sql STABLE
	RETURN greatest(c.started_at, (c.terms->>'starts')::date::timestamptz);

-- Returns whether a campaign's first day is still to come.
CREATE OR REPLACE FUNCTION crm.is_scheduled(c crm.campaign, at timestamptz) RETURNS boolean LANGUAGE sql STABLE
	RETURN ((c.terms->>'starts')::date::timestamptz > at) IS TRUE;

-- Returns what users call a campaign.
CREATE OR REPLACE FUNCTION crm.campaign_name(of_campaign text) RETURNS text LANGUAGE sql STABLE
	RETURN coalesce((SELECT terms->>'name' FROM crm.campaign WHERE id = of_campaign), of_campaign);

-- Returns how many more members the campaign may treat, or null if it has no limit. After a restore, HQ may have given
-- more rewards than the enrolments show.
CREATE OR REPLACE FUNCTION crm.room_of(c crm.campaign) RETURNS bigint LANGUAGE sql IMMUTABLE
	RETURN (c.terms->>'limit')::bigint - greatest(c.treated, c.rewards);

-- Returns whether the template still has the wording that the approver saw.
CREATE OR REPLACE FUNCTION crm.has_approved_text(c crm.campaign) RETURNS boolean LANGUAGE sql STABLE
	RETURN crm.template_wording(c.template) IS NOT DISTINCT FROM (
		SELECT crm.template_wording(definition) FROM crm.template WHERE id = c.terms->>'template'
	);

-- Returns whether a campaign may act now. What the page has promised is also given after the last day.
CREATE OR REPLACE FUNCTION crm.is_running(c crm.campaign, at timestamptz) RETURNS boolean LANGUAGE sql STABLE
	RETURN NOT (c.is_paused OR c.lacks_coupon OR crm.is_scheduled(c, at))
		AND (NOT c.has_ended OR crm.is_promised(c.terms))
		AND crm.has_approved_text(c);

-- Returns for how many days an enrolment rules out the next one (CR11). 100,000 stands for ever.
CREATE OR REPLACE FUNCTION crm.repeat_days(terms jsonb) RETURNS integer LANGUAGE sql IMMUTABLE
	RETURN coalesce((terms->>'repeat_days')::integer,
		CASE WHEN terms->>'trigger' IN ('once', 'daily') THEN 100000 END);

-- Returns whether an enrolment is too recent for another one. A reward that came late counts from its own day, as it
-- does at HQ.
CREATE OR REPLACE FUNCTION crm.is_recent(e crm.enrolment, repeat_days integer, today date)
RETURNS boolean
LANGUAGE sql IMMUTABLE
	RETURN e.state = 'due' AND repeat_days IS NOT NULL
		OR e.state IN ('control', 'done') AND today - greatest(e.day, e.rewarded_on) < repeat_days;

-- Returns a member's enrolments in all campaigns. The planner inlines it, and OFFSET 0 keeps it a lookup by account.
CREATE OR REPLACE FUNCTION crm.enrolments_of(member uuid) RETURNS SETOF crm.enrolment LANGUAGE sql STABLE AS $$
	SELECT * FROM crm.enrolment WHERE account = member OFFSET 0
$$;

-- Marks the rewarded enrolments of these accounts whose order no longer stands, or stands again.
CREATE OR REPLACE FUNCTION crm.mark_undone_rewards(accounts uuid[])
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
BEGIN
	IF NOT EXISTS (SELECT FROM crm.campaign WHERE terms ? 'reward' AND crm.is_on_orders(terms)) THEN
		RETURN;
	END IF;
	UPDATE crm.enrolment
	SET is_undone = NOT is_undone
	WHERE id = ANY (ARRAY(
		SELECT e.id
		FROM unnest(accounts) a
		CROSS JOIN book.remaining_account(a) member
		CROSS JOIN crm.enrolments_of(member) e
		JOIN crm.campaign c ON c.id = e.campaign
		WHERE e.rewarded_on IS NOT NULL AND e.reason IS NULL
			AND (SELECT true FROM crm.event WHERE id = e.occurrence)
			AND e.is_undone <> crm.is_undone(e.occurrence, c.terms)
	));
END
$$;

-- Lets each offered order take the place of an undone one whose reward the member has kept. It then gets no reward.
CREATE OR REPLACE FUNCTION crm.offset_rewards(c crm.campaign, offered crm.occurrence[])
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
	o crm.occurrence;
	kept bigint;
BEGIN
	FOREACH o IN ARRAY offered LOOP
		kept := (SELECT min(id) FROM crm.enrolments_of(o.account) WHERE campaign = c.id AND is_undone);
		IF kept IS NOT NULL AND NOT crm.is_undone(o.name, c.terms) THEN
			UPDATE crm.enrolment SET occurrence = o.name, is_undone = false WHERE id = kept;
		END IF;
	END LOOP;
END
$$;

-- Adds those of the offered occurrences as candidates whose accounts have a member. A member whom
-- `daily` has found unreachable is left out for a week, because reading contacts counts against a quota.
CREATE OR REPLACE FUNCTION crm.add_candidates(c crm.campaign, offered crm.occurrence[], today date)
RETURNS void
LANGUAGE plpgsql SET plan_cache_mode = force_custom_plan SET enable_seqscan = off SET work_mem = '64MB' AS $$
DECLARE
	repeat_days integer := crm.repeat_days(c.terms);
	members uuid[] := ARRAY(SELECT book.members_among(ARRAY(SELECT account FROM unnest(offered))));
BEGIN
	INSERT INTO crm.enrolment (campaign, account, occurrence, deadline, parameters, day, hash)
	SELECT c.id, o.account, o.name, o.deadline, o.parameters, today, crm.enrolment_hash(c.id, o.account)
	FROM unnest(offered) o
	JOIN unnest(members) known(account) ON known.account = o.account
	WHERE NOT EXISTS (
		SELECT FROM crm.enrolments_of(o.account) e
		WHERE e.campaign = c.id
			AND (
				e.occurrence = o.name OR crm.is_recent(e, repeat_days, today)
				OR e.state = 'unreachable' AND c.terms->>'trigger' = 'daily' AND e.day > today - 7
			)
	);
END
$$;

-- Searches for the day's candidates, except by birthday or by entries. 29 February counts as the 28th in other years.
CREATE OR REPLACE FUNCTION crm.search_day(c crm.campaign, today date) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	segment jsonb := coalesce(c.terms->'segment', '{}');
	tonight timestamptz := crm.end_of(today);
	offered crm.occurrence[];
BEGIN
	CASE c.terms->>'trigger'
	WHEN 'once', 'daily' THEN
		offered := ARRAY(
			SELECT (account, today, CASE c.terms->>'trigger' WHEN 'daily' THEN tonight END,
				'{}')::crm.occurrence
			FROM crm.segment_members(segment, today)
		);
	WHEN 'anniversary' THEN
		offered := ARRAY(
			SELECT (account, extract(year FROM today), tonight,
				jsonb_build_object('years', years))::crm.occurrence
			FROM crm.member,
				CAST(extract(year FROM today) - extract(year FROM opened_on) AS integer) years
			WHERE years > 0 AND (opened_on + make_interval(years))::date = today
		);
	WHEN 'expiry' THEN
		offered := ARRAY(
			SELECT (account, last_day, crm.end_of(last_day), crm.day_parameters(last_day))::crm.occurrence
			FROM book.endings(crm.texts_of(c.terms->'expiring'), today,
				today + (c.terms->>'days_before')::integer)
		);
	WHEN 'referred' THEN
		PERFORM crm.enrol_referrers(c, today);
	ELSE
		NULL;
	END CASE;
	PERFORM crm.add_candidates(c, offered, today);
END
$$;

-- Returns the parameters of an event's message, or null if it does not trigger the campaign. The use of a package
-- is a sale, but takes no money, so it gets no sale's receipt. A package that the balance pays for gets one. A sale of
-- ONLINE is no visit, so it gets only a receipt that neither rewards nor asks for a score.
CREATE OR REPLACE FUNCTION crm.event_parameters(c crm.campaign, e crm.event) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
	its_trigger text := c.terms->>'trigger';
	amount bigint := e.data->>'amount';
	used jsonb;
BEGIN
	IF its_trigger = 'sale' AND e.type = 'entry.top_up' THEN
		amount := book.paid_from_balance(e.account, e.data->>'txn');
	ELSIF its_trigger = 'package_use' OR its_trigger = 'sale' AND crm.is_receipt(c) THEN
		used := book.package_use(e.account, e.data->>'txn');
	END IF;
	IF (its_trigger = 'package_use') <> (used IS NOT NULL) OR amount < (c.terms->>'min_amount')::bigint
		OR its_trigger IN ('sale', 'top_up') AND amount = 0 -- a check-in, or a package from the balance
		OR its_trigger = 'no_show' AND e.data->>'state' <> 'no_show'
		OR its_trigger = 'sale' AND e.data->>'store' = 'ONLINE'
			AND (NOT crm.is_receipt(c) OR c.terms ? 'reward' OR c.terms @> '{"survey": true}')
	THEN
		RETURN NULL;
	ELSIF used IS NULL THEN
		RETURN jsonb_build_object('amount', crm.yuan(amount), 'store', e.data->>'store');
	END IF;

	RETURN used || jsonb_build_object('store', e.data->>'store', 'package', left(
		book.display_name('rule', used->>'package')->>'zh', (c.template#>>'{parameters,package}')::integer
	));
END
$$;

-- Searches the next events for candidates. An entry counts for 3 days, or as a receipt for 2 hours, so a store that was
-- offline sends no old receipts. Entries from before the campaign's start, or from a pause, never count. An
-- appointment is one occurrence, however often it is marked. Returns whether more events wait.
CREATE OR REPLACE FUNCTION crm.search_events(c crm.campaign, at timestamptz) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	lifetime interval := CASE WHEN crm.is_receipt(c) THEN '2 hours' ELSE '3 days' END;
	its_type text := CASE c.terms->>'trigger'
		WHEN 'no_show' THEN 'appointment.changed' WHEN 'top_up' THEN 'entry.top_up' ELSE 'entry.sale'
	END;
	reports_payments boolean := c.terms->>'trigger' = 'sale' AND crm.is_receipt(c) AND NOT c.terms ? 'reward';
	offered crm.occurrence[];
	e crm.event;
	given jsonb;
	last bigint;
	n integer := 0;
BEGIN
	FOR e IN SELECT * FROM crm.event WHERE no > c.events_after ORDER BY no LIMIT 5000 LOOP
		IF (e.type = its_type OR reports_payments AND e.type = 'entry.top_up')
			AND e.at >= crm.start_of(c) AND e.at + lifetime > at
		THEN
			-- The search stops at an order that is too new. `no` is when the event arrived. That and the
			-- upper bound keep a wrong clock from stopping it for long.
			EXIT WHEN crm.enrols_late(c.terms)
				AND least(e.at, to_timestamp(e.no / 1e6))
					BETWEEN at - crm.cancel_wait(c.terms) AND at + interval '1 hour';
			given := crm.event_parameters(c, e);
			IF given IS NOT NULL THEN
				offered := array_append(offered, (
					e.account,
					CASE e.type WHEN 'appointment.changed' THEN e.data->>'id' ELSE e.id END,
					least(e.at, at) + lifetime, given
				)::crm.occurrence);
			END IF;
		END IF;
		last := e.no;
		n := n + 1;
	END LOOP;

	IF offered IS NOT NULL THEN
		PERFORM crm.offset_rewards(c, offered) WHERE c.terms ? 'reward';
		PERFORM crm.add_candidates(c, offered, book.day_of(at));
	END IF;
	UPDATE crm.campaign SET events_after = last WHERE id = c.id AND n > 0;
	RETURN n = 5000;
END
$$;

-- Deletes the candidates whose occurrence is over, and the old enrolments that neither CR11 nor the effect needs.
CREATE OR REPLACE FUNCTION crm.prune_enrolments(c crm.campaign, at timestamptz) RETURNS void LANGUAGE sql AS $$
	DELETE FROM crm.enrolment
	WHERE campaign = c.id AND state IN ('candidate', 'waiting') AND deadline <= at;

	DELETE FROM crm.enrolment
	WHERE campaign = c.id AND state = 'unreachable' AND day <= (SELECT book.day_of(at)) - 7
		AND (deadline IS NULL OR deadline <= at);

	DELETE FROM crm.enrolment
	WHERE campaign = c.id AND state = 'done' AND crm.is_on_entries(c.terms) AND NOT is_undone
		AND (rewarded_on IS NULL OR NOT EXISTS (SELECT FROM crm.event v WHERE v.id = occurrence))
		AND day < (SELECT book.day_of(at)) - greatest(crm.repeat_days(c.terms), 30) - 7
		AND NOT EXISTS (SELECT FROM crm.enrolment WHERE campaign = c.id AND state = 'control')
$$;

-- Takes HQ's list of the members whose birthday is on `day`.
CREATE OR REPLACE FUNCTION crm.note_birthdays(of_campaign text, day date, accounts uuid[], at timestamptz)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	c crm.campaign;
BEGIN
	LOCK TABLE crm.campaigner IN SHARE ROW EXCLUSIVE MODE;
	-- Around midnight, HQ's day may differ from the daemon's.
	IF day <> book.day_of(at) THEN
		PERFORM crm.note_campaign_failure(of_campaign, 'clock', at);
		RETURN;
	END IF;
	UPDATE crm.campaign SET searched_on = day, obstacle = NULL WHERE id = of_campaign RETURNING * INTO c;
	PERFORM crm.add_candidates(
		c,
		ARRAY(
			SELECT (a, extract(year FROM day), crm.end_of(day), '{}')::crm.occurrence
			FROM unnest(accounts) a
		),
		day
	);
END
$$;

-- Keeps crm.late_store. A store is late from its 24th hour offline until the follower has taken all of its entries.
-- Otherwise its regulars would look like members who have left. Its members then stop waiting.
CREATE OR REPLACE FUNCTION crm.watch_stores() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	stores text[];
BEGIN
	INSERT INTO crm.late_store (store)
	SELECT store FROM book.store_journals() WHERE is_late
	ON CONFLICT DO NOTHING;

	WITH back AS (
		DELETE FROM crm.late_store l
		WHERE NOT EXISTS (
			SELECT FROM book.store_journals() s
			LEFT JOIN crm.cursor r ON (r.reader, r.node, r.incarnation) = ('visits', s.node, s.incarnation)
			WHERE s.store = l.store AND (s.is_late OR coalesce(r.seq, 0) < s.stored_seq)
		)
		RETURNING store
	)
	SELECT array_agg(store) INTO stores FROM back;

	IF stores IS NOT NULL THEN
		UPDATE crm.enrolment
		SET state = 'candidate'
		WHERE campaign = ANY (ARRAY(SELECT id FROM crm.campaign))
			AND state = 'waiting' AND store = ANY (stores);
		UPDATE crm.campaign SET searched_on = NULL WHERE terms->>'trigger' = 'referred';
	END IF;
END
$$;

-- Checks candidates again, because time has passed since they were found. Returns those that may be enrolled now, at
-- most one for each member unless the campaign takes each occurrence. The others wait, or are deleted.
CREATE OR REPLACE FUNCTION crm.check_candidates(c crm.campaign, ids bigint[], at timestamptz)
RETURNS bigint[]
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
	today date := book.day_of(at);
	segment jsonb := coalesce(c.terms->'segment', '{}');
	repeat_days integer := crm.repeat_days(c.terms);
	accounts uuid[] := ARRAY(SELECT account FROM crm.enrolment WHERE id = ANY (ids));
	fit bigint[];
BEGIN
	accounts := ARRAY(SELECT account FROM crm.segment_members(segment, today) WHERE account = ANY (accounts));

	SELECT array_agg(id)
	INTO fit
	FROM (
		SELECT e.id,
			row_number() OVER (
				PARTITION BY e.account, CASE WHEN repeat_days IS NULL THEN e.occurrence END
				ORDER BY e.deadline, e.id
			) AS n
		FROM crm.enrolment e
		WHERE e.id = ANY (ids) AND e.state = 'candidate' AND coalesce(e.deadline > at, true)
			AND array_position(accounts, e.account) > 0
			AND NOT (crm.is_on_orders(c.terms) AND crm.is_undone(e.occurrence, c.terms))
			AND (c.terms->>'trigger' <> 'no_show' OR crm.is_no_show(e.occurrence))
			AND NOT EXISTS (
				SELECT FROM crm.enrolments_of(e.account) o
				WHERE o.campaign = c.id AND o.state IN ('control', 'due', 'done')
					AND (o.occurrence = e.occurrence OR crm.is_recent(o, repeat_days, today))
			)
	) e
	WHERE n = 1;

	DELETE FROM crm.enrolment WHERE id = ANY (ids) AND state = 'candidate' AND id <> ALL (coalesce(fit, '{}'));

	-- The store of a sale has just delivered it, so its receipt does not wait.
	UPDATE crm.enrolment e
	SET state = 'waiting', store = (SELECT last_store FROM crm.member m WHERE m.account = e.account)
	WHERE e.id = ANY (fit) AND NOT crm.is_receipt(c)
		AND (SELECT last_store FROM crm.member m WHERE m.account = e.account)
			= ANY (ARRAY(SELECT store FROM crm.late_store));

	RETURN ARRAY(SELECT id FROM crm.enrolment WHERE id = ANY (fit) AND state = 'candidate');
END
$$;

-- Ends due enrolments: queues their messages and opens their follow-ups and surveys, unless the reward was refused.
CREATE OR REPLACE FUNCTION crm.finish_enrolments(c crm.campaign, ids bigint[], at timestamptz)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
BEGIN
	INSERT INTO crm.outbox (
		key, class, created_at, due_at, deadline, account, template, parameters, channels, campaign, at_any_hour
	)
	SELECT concat_ws(':', 'campaign', c.id, e.account, e.occurrence), c.template->>'class', at,
		CASE WHEN crm.is_receipt(c) OR crm.enrols_late(c.terms) THEN at ELSE at + crm.cancel_wait(c.terms) END,
		least(at + interval '3 days', CASE WHEN c.terms->>'trigger' <> 'daily' THEN e.deadline END),
		e.account, c.terms->>'template',
		(
			SELECT coalesce(jsonb_object_agg(
				key, CASE key WHEN 'store' THEN book.store_name(value) ELSE value END
			), '{}')
			FROM jsonb_each_text(e.parameters)
			WHERE c.template->'parameters' ? key
		),
		crm.texts_of(c.terms->'channels'), c.id, crm.is_receipt(c)
	FROM crm.enrolment e
	WHERE e.id = ANY (ids) AND e.state = 'due' AND e.reason IS NULL AND NOT e.skips_message
		AND c.template IS NOT NULL
	ORDER BY e.id
	ON CONFLICT (key) DO NOTHING;

	INSERT INTO crm.follow_up (account, opened_on, campaign, store)
	SELECT e.account, book.day_of(at), c.id, coalesce(m.last_store, m.home_store)
	FROM crm.enrolment e
	CROSS JOIN LATERAL (SELECT * FROM crm.member WHERE account = e.account OFFSET 0) m -- a lookup by index
	WHERE e.id = ANY (ids) AND e.state = 'due' AND e.reason IS NULL AND (c.terms->>'follow_up')::boolean
	ORDER BY e.id;

	INSERT INTO crm.survey (sale, account, sold_at, store, campaign)
	SELECT e.occurrence, e.account, v.at, e.parameters->>'store', c.id
	FROM crm.enrolment e
	CROSS JOIN LATERAL (SELECT * FROM crm.event WHERE id = e.occurrence OFFSET 0) v -- a lookup by index
	WHERE e.id = ANY (ids) AND e.state = 'due' AND e.reason IS NULL AND (c.terms->>'survey')::boolean
	ON CONFLICT (sale) DO NOTHING;

	UPDATE crm.enrolment SET state = 'done', parameters = NULL, key = NULL WHERE id = ANY (ids) AND state = 'due';
END
$$;

-- Enrols these checked candidates in the order of CR12, until the limit is reached. Without a reward, that ends them.
CREATE OR REPLACE FUNCTION crm.enrol_candidates(c crm.campaign, ids bigint[], at timestamptz)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
	call_key text := gen_random_uuid();
	today date := book.day_of(at);
	n_treated bigint;
BEGIN
	WITH split AS (
		SELECT id, substr(hash, 5) AS sort_key,
			crm.is_control(hash, (c.terms->>'control_percent')::integer) AS is_control
		FROM crm.enrolment
		WHERE id = ANY (ids)
	),
	counted AS (
		SELECT id, is_control,
			count(*) FILTER (WHERE NOT is_control)
				OVER (ORDER BY sort_key, id ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)
				AS treated_before
		FROM split
	),
	enrolled AS (
		UPDATE crm.enrolment e
		SET state = CASE WHEN x.is_control THEN 'control' ELSE 'due' END, day = today, store = NULL,
			key = CASE WHEN NOT x.is_control THEN call_key END,
			parameters = CASE WHEN NOT x.is_control THEN e.parameters END
		FROM counted x
		WHERE e.id = x.id AND e.id = ANY (ids) AND coalesce(x.treated_before < crm.room_of(c), true)
		RETURNING x.is_control
	)
	SELECT count(*) INTO n_treated FROM enrolled WHERE NOT is_control;

	UPDATE crm.campaign SET treated = greatest(treated, rewards) + n_treated, obstacle = NULL WHERE id = c.id;
	IF NOT c.terms ? 'reward' THEN
		PERFORM crm.finish_enrolments(c, ids, at);
	END IF;
END
$$;

-- Enrols the candidates whose contacts the daemon has just read. `contacts` is as for crm.claim_messages(), with the
-- ids of enrolments. Both groups pass the same test, or they could not be compared.
CREATE OR REPLACE FUNCTION crm.enrol(of_campaign text, contacts jsonb, at timestamptz)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
	c crm.campaign;
	its_class text;
	ids bigint[] := ARRAY(SELECT id FROM jsonb_to_recordset(contacts) x(id bigint));
BEGIN
	LOCK TABLE crm.campaigner IN SHARE ROW EXCLUSIVE MODE;
	SELECT * INTO c FROM crm.campaign WHERE id = of_campaign AND NOT (SELECT must_pause FROM crm.campaigner);
	IF NOT FOUND THEN
		RETURN;
	END IF;
	its_class := coalesce(c.template->>'class', 'marketing');

	UPDATE crm.enrolment e
	SET state = 'unreachable', parameters = NULL
	FROM jsonb_to_recordset(contacts) x(
		id bigint, hashes bytea[], former bytea[], has_consent boolean, reachable text[]
	)
	WHERE e.id = x.id AND e.id = ANY (ids) AND e.state = 'candidate' AND NOT (
		(x.has_consent OR its_class <> 'marketing')
		AND coalesce(x.reachable && crm.texts_of(c.terms->'channels'), cardinality(x.hashes) > 0)
		AND NOT crm.has_opted_out(e.account, x.hashes, x.former, its_class)
	);

	PERFORM crm.enrol_candidates(c, crm.check_candidates(c, ids, at), at);
END
$$;

-- Takes HQ's answer for the rewards of these enrolments, in the same order. A reward with another key is not this
-- enrolment's: a restore has lost the enrolment that got it, and its message may have been sent.
CREATE OR REPLACE FUNCTION crm.note_rewards(of_campaign text, ids bigint[], items jsonb, at timestamptz)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
	c crm.campaign;
BEGIN
	LOCK TABLE crm.campaigner IN SHARE ROW EXCLUSIVE MODE;
	UPDATE crm.campaign SET obstacle = NULL WHERE id = of_campaign RETURNING * INTO c;

	UPDATE crm.enrolment e
	SET rewarded_on = x.given_on,
		is_undone = x.why IS NULL AND x.key IS NOT DISTINCT FROM e.key
			AND crm.is_on_orders(c.terms) AND crm.is_undone(e.occurrence, c.terms),
		reason = coalesce(x.why, CASE WHEN x.key IS DISTINCT FROM e.key THEN 'rewarded_before' END),
		parameters = crm.day_parameters(x.last_day) || e.parameters
			|| jsonb_strip_nulls(jsonb_build_object('bonus', crm.yuan(x.bonus), 'points', x.points))
	FROM ROWS FROM (
		unnest(ids),
		jsonb_to_recordset(items)
			AS (why text, key text, given_on date, last_day date, bonus bigint, points bigint)
	) x(id, why, key, given_on, last_day, bonus, points)
	WHERE e.id = x.id AND e.id = ANY (ids) AND e.state = 'due';

	-- A joiner who was blocked after their enrolment waits again.
	UPDATE crm.joiner
	SET welcome_due = of_campaign
	WHERE c.terms->>'trigger' = 'joined' AND account = ANY (ARRAY(
		SELECT account FROM crm.enrolment WHERE id = ANY (ids) AND state = 'due' AND reason = 'blocked'
	));

	-- `treated` has these members twice: in HQ's count of rewards, and as new enrolments. A promise lasts until
	-- `limit` rewards are given, so none of its refusals counts.
	UPDATE crm.campaign
	SET treated = treated - (
		SELECT count(*)
		FROM crm.enrolment
		WHERE id = ANY (ids) AND state = 'due'
			AND (reason IN ('rewarded_before', 'same_phone') OR reason <> '' AND crm.is_promised(c.terms))
	)
	WHERE id = of_campaign;

	PERFORM crm.finish_enrolments(c, ids, at);
END
$$;

-- Records that HQ has refused a campaign's call. The campaign then rests for 5 seconds, and delays no other.
CREATE OR REPLACE FUNCTION crm.note_campaign_failure(of_campaign text, code text, at timestamptz)
RETURNS void
LANGUAGE sql AS $$
	UPDATE crm.campaign SET obstacle = code, failed_at = at WHERE id = of_campaign
$$;

-- Copies HQ's campaigns. A new version begins its search anew. The messages of a paused campaign are not due until it
-- runs again, so they stay in nobody's way.
CREATE OR REPLACE FUNCTION crm.copy_campaigns(items jsonb, at timestamptz) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	x record;
	was crm.campaign;
BEGIN
	-- HQ knows no such campaign if its data folder was put back.
	UPDATE crm.campaign
	SET is_paused = true
	WHERE NOT is_paused AND id NOT IN (SELECT item#>>'{campaign,id}' FROM jsonb_array_elements(items) item);

	FOR x IN
		SELECT i.campaign->>'id' AS id, i.proposal, i.campaign AS terms, i.template,
			i.paused_by IS NOT NULL AS is_paused,
			i.state = 'ended' AS has_ended, i.started_at, i.reward_count AS rewards,
			i.lacks_coupon IS TRUE AS lacks_coupon
		FROM jsonb_to_recordset(items) i(
			campaign jsonb, proposal bigint, template jsonb, state text, paused_by text,
			started_at timestamptz, reward_count bigint, lacks_coupon boolean
		)
		EXCEPT
		SELECT id, proposal, terms, template, is_paused, has_ended, started_at, rewards, lacks_coupon
		FROM crm.campaign
	LOOP
		SELECT * INTO was FROM crm.campaign WHERE id = x.id;

		INSERT INTO crm.campaign AS c (id, proposal, terms, template, is_paused, has_ended, started_at, rewards)
		VALUES (x.id, x.proposal, x.terms, x.template, x.is_paused, x.has_ended, x.started_at, x.rewards)
		ON CONFLICT (id) DO UPDATE
		SET proposal = x.proposal, terms = x.terms, template = x.template, is_paused = x.is_paused,
			has_ended = x.has_ended, started_at = x.started_at, rewards = x.rewards,
			searched_on = CASE WHEN c.terms = x.terms THEN c.searched_on END;

		UPDATE crm.campaign SET lacks_coupon = x.lacks_coupon WHERE id = x.id;

		-- Entries from before the start never count, so the search need not page through them.
		UPDATE crm.campaign
		SET events_after = greatest(events_after, (
			SELECT coalesce(min(e.no) FILTER (WHERE e.at >= x.started_at) - 1, max(e.no)) FROM crm.event e
		))
		WHERE id = x.id AND crm.is_on_entries(x.terms) AND was.started_at IS DISTINCT FROM x.started_at;

		DELETE FROM crm.enrolment
		WHERE campaign = x.id AND state IN ('candidate', 'waiting') AND was.terms <> x.terms
			AND NOT (crm.is_on_entries(x.terms) AND was.terms->'trigger' = x.terms->'trigger');

		UPDATE crm.outbox
		SET due_at = CASE WHEN x.is_paused THEN deadline ELSE at END,
			reason = CASE WHEN x.is_paused THEN 'campaign_paused' END
		WHERE campaign = x.id AND state = 'queued' AND was.is_paused <> x.is_paused;
	END LOOP;
END
$$;

-- Returns a campaign's first enrolments in a state, in the order of CR12. The settings make the planner use the index.
CREATE OR REPLACE FUNCTION crm.next_enrolments(of_campaign text, in_state text, most integer)
RETURNS bigint[]
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET enable_sort = off SET jit = off AS $$
BEGIN
	RETURN ARRAY(
		SELECT id
		FROM crm.enrolment
		WHERE campaign = of_campaign AND state = in_state
		ORDER BY substr(hash, 5)
		LIMIT most
	);
END
$$;

-- Does a bounded step of one running campaign. Returns rows as crm.next_campaign_work() does, or none if it is idle.
CREATE OR REPLACE FUNCTION crm.step_campaign(c crm.campaign, at timestamptz)
RETURNS TABLE (step text, detail text, enrolment bigint, member uuid)
LANGUAGE plpgsql AS $$
DECLARE
	today date := book.day_of(at);
	ids bigint[];
BEGIN
	PERFORM crm.enrol_joiners(c, today) WHERE c.terms->>'trigger' = 'joined';
	PERFORM crm.end_recovered_referrals(c, today) WHERE c.terms->>'trigger' = 'referred';
	ids := crm.next_enrolments(c.id, 'due', 250);
	IF cardinality(ids) > 0 THEN
		detail := (SELECT key FROM crm.enrolment WHERE id = ids[1]);
		IF c.terms ? 'reward' THEN
			RETURN QUERY
			SELECT 'rewards', detail, id, account FROM crm.enrolment WHERE id = ANY (ids) AND key = detail;
		ELSE -- a change of the campaign has removed it
			PERFORM crm.finish_enrolments(c, ids, at);
			RETURN QUERY SELECT 'more', NULL, NULL::bigint, NULL::uuid;
		END IF;
		RETURN;
	END IF;
	IF crm.room_of(c) <= 0 THEN
		DELETE FROM crm.enrolment WHERE campaign = c.id AND state IN ('candidate', 'waiting');
		RETURN;
	END IF;

	IF (c.searched_on IS NULL OR c.searched_on <> today AND c.terms->>'trigger' <> 'once')
		AND to_char(at, 'HH24:MI') >= coalesce(c.terms->>'at', '00:00')
	THEN
		PERFORM crm.prune_enrolments(c, at);
		IF c.terms->>'trigger' = 'birthday' THEN
			RETURN QUERY SELECT 'birthdays', NULL, NULL::bigint, NULL::uuid;
			RETURN;
		END IF;
		PERFORM crm.search_day(c, today);
		UPDATE crm.campaign SET searched_on = today WHERE id = c.id;
	END IF;
	IF crm.is_on_entries(c.terms) AND crm.search_events(c, at) THEN
		step := 'more';
	END IF;

	-- Enrolling and sending share the quota of contacts. If enrolling ran ahead, it would use up the quota every
	-- day, and the messages would expire.
	ids := crm.next_enrolments(c.id, 'candidate', 500);
	IF cardinality(ids) > 0 AND NOT crm.is_receipt(c)
		AND EXISTS (SELECT FROM crm.outbox WHERE campaign = c.id AND state = 'queued' OFFSET 19999)
	THEN
		ids := '{}';
	END IF;
	IF cardinality(ids) > 0 THEN
		step := 'more';
		ids := crm.check_candidates(c, ids, at);
	END IF;

	-- A reward without a message or follow-up needs no contact. For a plain receipt, the sender's check is enough.
	IF cardinality(ids) > 0 AND (c.template IS NOT NULL OR (c.terms->>'follow_up')::boolean IS TRUE)
		AND NOT (crm.is_receipt(c) AND NOT c.terms ?| '{limit, control_percent, repeat_days}')
	THEN
		RETURN QUERY
		SELECT 'contacts', coalesce(c.template->>'class', 'marketing'), id, account
		FROM crm.enrolment
		WHERE id = ANY (ids);
	ELSIF step IS NOT NULL THEN
		PERFORM crm.enrol_candidates(c, ids, at) WHERE cardinality(ids) > 0;
		RETURN NEXT;
	END IF;
END
$$;

-- Takes HQ's answer to GET /v1/crm/approved-campaigns, and returns what the daemon must do next. No row: nothing.
--
--   step        the daemon                              detail
--   pause       has HQ pause all campaigns
--   birthdays   reads today's birthdays
--   contacts    reads the contacts of the rows' members   the purpose
--   rewards     asks for the rows' rewards                the call's key
--   more        calls again at once
--
-- Nothing is enrolled or given while a clock may be wrong, or while the members' figures are not up to date. A
-- welcome coupon does not depend on these figures.
CREATE OR REPLACE FUNCTION crm.next_campaign_work(approved jsonb, at timestamptz)
RETURNS TABLE (step text, campaign text, detail text, enrolment bigint, member uuid)
LANGUAGE plpgsql AS $$
DECLARE
	c crm.campaign;
	held text;
BEGIN
	LOCK TABLE crm.campaigner IN SHARE ROW EXCLUSIVE MODE;
	PERFORM crm.copy_campaigns(approved->'items', at);
	IF (SELECT must_pause FROM crm.campaigner) THEN
		step := 'pause';
		RETURN NEXT;
		RETURN;
	END IF;
	IF NOT EXISTS (SELECT FROM crm.campaign) THEN
		RETURN;
	END IF;

	PERFORM crm.watch_stores();
	held := CASE
		WHEN NOT (approved->>'is_clock_agreed')::boolean OR crm.has_clock_jumped()
			OR abs(extract(epoch FROM at - (approved->>'now')::timestamptz)) > 3600 THEN 'clock'
		WHEN NOT (approved->>'are_books_verified')::boolean THEN 'books_unverified'
		WHEN crm.backlog() > 5000 OR EXISTS (
			SELECT FROM crm.follower WHERE state <> 'following' OR day IS DISTINCT FROM book.day_of(at)
		) THEN 'statistics_behind'
	END;
	UPDATE crm.campaigner SET obstacle = held WHERE obstacle IS DISTINCT FROM held;

	FOR c IN
		SELECT *
		FROM crm.campaign x
		WHERE (held IS NULL OR held = 'statistics_behind' AND x.terms->>'trigger' = 'joined')
			AND crm.is_running(x, at)
			AND (x.obstacle IS NULL OR x.failed_at NOT BETWEEN at - interval '5 seconds' AND at)
		ORDER BY x.served_at, x.id
	LOOP
		RETURN QUERY SELECT s.step, c.id, s.detail, s.enrolment, s.member FROM crm.step_campaign(c, at) s;
		IF FOUND THEN
			UPDATE crm.campaign SET served_at = clock_timestamp() WHERE id = c.id;
			RETURN;
		END IF;
	END LOOP;
END
$$;

-- Called for a restore that has lost sends (CR5). No campaign works until HQ has paused them all. A pause hides
-- when a message was due, so all queued messages of campaigns count as sent.
CREATE OR REPLACE FUNCTION crm.stop_campaigns(at timestamptz) RETURNS void LANGUAGE sql AS $$
	UPDATE crm.campaigner SET must_pause = true;

	UPDATE crm.outbox
	SET state = 'skipped', reason = 'restored', ended_at = at
	WHERE state = 'queued' AND campaign IN (SELECT id FROM crm.campaign);

	UPDATE crm.enrolment SET skips_message = true WHERE state = 'due'
$$;

-- Returns why a campaign's message must not be sent any more, or null (CR15). The reward itself has changed the
-- member's balance or points, so these conditions no longer count.
CREATE OR REPLACE FUNCTION crm.campaign_obstacle(message crm.outbox, now timestamptz)
RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
	c crm.campaign;
	segment jsonb;
	today date;
BEGIN
	SELECT * INTO c FROM crm.campaign WHERE id = message.campaign;
	IF NOT FOUND THEN
		RETURN NULL;
	END IF;
	IF (SELECT must_pause FROM crm.campaigner) THEN
		RETURN 'restored';
	ELSIF c.is_paused THEN
		RETURN 'campaign_paused';
	ELSIF message.template IS DISTINCT FROM c.terms->>'template' OR NOT crm.has_approved_text(c) THEN
		RETURN 'campaign_changed';
	END IF;

	-- The key ends with the occurrence, which for this trigger is the last day.
	IF c.terms->>'trigger' = 'expiry' AND NOT book.has_ending(
		message.account, crm.texts_of(c.terms->'expiring'), substring(message.key FROM '\d{4}-\d\d-\d\d$')::date
	) THEN
		RETURN 'used_up';
	END IF;
	IF c.terms->>'trigger' = 'no_show' AND NOT crm.is_no_show(split_part(message.key, ':', 4)) THEN
		RETURN 'appointment_changed';
	END IF;
	IF crm.is_on_orders(c.terms) AND crm.is_undone(split_part(message.key, ':', 4), c.terms) THEN
		RETURN 'order_cancelled';
	END IF;

	segment := coalesce(c.terms->'segment', '{}')
		- CASE WHEN c.terms ? 'reward' THEN '{balance, points}' ELSE '{}' END::text[];
	IF segment <> '{}' AND NOT crm.is_on_entries(c.terms) THEN
		today := book.day_of(now);
		message.account := book.remaining_account(message.account);
		IF NOT EXISTS (SELECT FROM crm.segment_members(segment, today) m WHERE m.account = message.account) THEN
			RETURN 'left_segment';
		END IF;
	END IF;
	RETURN NULL;
END
$$;

-- Moves the enrolments, appointments and follow-ups of an account that was merged.
CREATE OR REPLACE FUNCTION crm.merge_enrolments(gone uuid, stays uuid) RETURNS void LANGUAGE sql AS $$
	UPDATE crm.enrolment SET account = stays WHERE account = gone;
	UPDATE crm.appointment SET account = stays WHERE account = gone;
	UPDATE crm.follow_up SET account = stays WHERE account = gone
$$;
