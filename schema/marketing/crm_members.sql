-- Members' figures, risks and stages, and the segments that select by them. docs/internals/marketing/statistics.md has
-- the design.
--
-- Invariants
--   CR3  A member's row depends only on the books, the day, the model and crm.follower.big_from. So neither the order
--        in which entries arrive nor a rebuild changes it. Only `tags` and `stage_changes` are not derived.
--   CR8  A segment is evaluated when it is used. Who is in it is never stored.

-- Returns the probability of no visit in the next 90 days by MBG/NBD, to four decimals. `x` counts the visits after the
-- first. `last` and `today` are the days from the first visit to the last one and to today. The exponents are clamped,
-- because PostgreSQL raises an error on overflow and on underflow.
CREATE OR REPLACE FUNCTION crm.risk(r float8, alpha float8, a float8, b float8, x integer, last integer, today integer)
RETURNS float8
LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN CASE WHEN r IS NOT NULL AND last IS NOT NULL THEN round(10000 * (
		1 - (1 - exp(greatest((r + x) * ln((7 * alpha + today) / (7 * alpha + today + 90)), -50)))
			/ (1 + a / (b + x) * exp(least((r + x) * ln((7 * alpha + today) / (7 * alpha + last)), 100)))
	)) / 10000 END;

-- Returns the stage of a member whose last visit was `days` ago. `risk` is null if there is no model.
CREATE OR REPLACE FUNCTION crm.stage(visits integer, days integer, risk float8)
RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN CASE
		WHEN days >= 365 OR days >= 90 AND risk >= 0.9 THEN 'lost'
		WHEN visits >= 3 AND (risk >= 0.5 OR days >= 90) THEN 'at_risk'
		WHEN visits >= 6 AND (risk IS NULL OR risk < 1 / 3.0::float8) THEN 'loyal'
		WHEN visits >= 2 THEN 'returning'
		WHEN visits = 1 THEN 'new'
		ELSE 'none'
	END;

-- Moves the visits and tags of merged accounts to these remaining accounts, and deletes their rows of crm.member. The
-- remaining account's row gets its figures from crm.count_members().
CREATE OR REPLACE FUNCTION crm.merge_members(remaining uuid[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	m record;
BEGIN
	FOR m IN SELECT * FROM book.merges(remaining) LOOP
		PERFORM crm.merge_enrolments(m.account, m.merged_into);
		PERFORM crm.merge_joiners(m.account, m.merged_into);

		WITH moved AS (DELETE FROM crm.birthday_change WHERE account = m.account RETURNING *)
		INSERT INTO crm.birthday_change (account, at, birthday)
		SELECT m.merged_into, at, birthday
		FROM moved
		ON CONFLICT (account) DO NOTHING;

		WITH moved AS (DELETE FROM crm.visit WHERE account = m.account RETURNING *)
		INSERT INTO crm.visit AS v (account, day, store, orders, spend, taken_back)
		SELECT m.merged_into, day, store, orders, spend, taken_back
		FROM moved
		ON CONFLICT (account, day, store) DO UPDATE
		SET orders = v.orders + excluded.orders, spend = v.spend + excluded.spend,
			taken_back = v.taken_back + excluded.taken_back;

		WITH moved AS (DELETE FROM crm.member WHERE account = m.account RETURNING *)
		INSERT INTO crm.member AS stays (account, opened_on, home_store, tags)
		SELECT m.merged_into, opened_on, home_store, tags
		FROM moved
		ON CONFLICT (account) DO UPDATE
		SET tags = ARRAY(SELECT DISTINCT unnest(stays.tags || excluded.tags) ORDER BY 1);
	END LOOP;
END
$$;

-- Writes the figures of these distinct accounts, from the books and crm.visit. It skips an account that was merged
-- meanwhile, because the entry of that merge follows. Among several stores of the last day, the lowest code counts.
--
-- `added` are the entries that crm.visit has got since the members' rows were written. The function then reads only
-- their days, and those that have entered or left the last year. It reads all days if `added` is null, if a member has
-- no row, and after an entry card_changed, which may be a merge. Each OFFSET 0 keeps one lookup by index.
CREATE OR REPLACE FUNCTION crm.count_members(accounts uuid[], today date, added crm.entry[])
RETURNS void
LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan SET enable_bitmapscan = off AS $$
BEGIN
	WITH changes AS (
		SELECT e.account, array_agg(e) AS entries, bool_or(e.kind = 'card_changed') AS may_be_merged
		FROM unnest(added) e
		GROUP BY e.account
	),
	members AS MATERIALIZED (
		-- A full join is never a nested loop, whatever the planner assumes about the arrays.
		SELECT f.*, c.entries, added IS NOT NULL AND c.may_be_merged IS NOT TRUE AS is_continued
		FROM book.member_figures(accounts) f
		FULL JOIN changes c ON c.account = f.account
	)
	INSERT INTO crm.member AS m (
		account, home_store, tier, opened_on, balance, points, has_package, other_tiers,
		visits, first_visit, last_visit, last_store, spend, spend_until
	)
	SELECT f.account, f.home_store, f.tier, f.opened_on, f.balance, f.points, f.has_package, f.other_tiers,
		n.visits, ends.first_visit, ends.last_visit,
		(SELECT min(store) FROM crm.visit WHERE account = f.account AND day = ends.last_visit AND orders > 0),
		n.spend + (
			SELECT coalesce(sum(CASE WHEN day > today - 365 THEN spend ELSE -spend END), 0)
			FROM crm.visit
			WHERE account = f.account AND day >= least(n.spend_from, today - 364)
				AND day < greatest(n.spend_from, today - 364)
		),
		(
			SELECT day + 364
			FROM crm.visit
			WHERE account = f.account AND day > today - 365
			GROUP BY day
			HAVING sum(spend) <> 0
			ORDER BY day
			LIMIT 1
		)
	FROM members f
	LEFT JOIN LATERAL (
		SELECT visits, spend, spend_until - 364 AS spend_from
		FROM crm.member
		WHERE account = f.account AND f.is_continued
		OFFSET 0
	) was ON true
	CROSS JOIN LATERAL (
		-- `spend` is the sum of the days from `spend_from` on.
		SELECT coalesce(was.spend_from, 'infinity') AS spend_from,
			coalesce(was.spend, 0) + coalesce(sum(d.spend) FILTER (WHERE d.day >= was.spend_from), 0)
				AS spend,
			coalesce(
				was.visits + coalesce(sum(change.visits), 0),
				(SELECT count(DISTINCT day) FROM crm.visit WHERE account = f.account AND orders > 0)
			) AS visits
		FROM (
			SELECT day, sum(spend) AS spend, array_agg(store) AS stores, array_agg(orders) AS orders
			FROM (
				SELECT day, store, sum(orders) AS orders, sum(spend) AS spend
				FROM unnest(f.entries)
				WHERE day IS NOT NULL AND was.visits IS NOT NULL
				GROUP BY day, store
			) e
			GROUP BY day
		) d, LATERAL (
			-- Whether the day is a visit now, less whether it was one before.
			SELECT bool_or(v.orders > 0)::integer
				- bool_or(v.orders > coalesce(d.orders[array_position(d.stores, v.store)], 0))::integer
			FROM crm.visit v
			WHERE v.account = f.account AND v.day = d.day
		) change(visits)
	) n
	CROSS JOIN LATERAL (
		WITH days AS NOT MATERIALIZED (
			SELECT day FROM crm.visit WHERE account = f.account AND orders > 0 AND n.visits > 0
		)
		SELECT (TABLE days ORDER BY day LIMIT 1) AS first_visit,
			(TABLE days ORDER BY day DESC LIMIT 1) AS last_visit
		OFFSET 0
	) ends
	WHERE f.account IS NOT NULL
	ON CONFLICT (account) DO UPDATE
	SET home_store = excluded.home_store, tier = excluded.tier, opened_on = excluded.opened_on,
		balance = excluded.balance, points = excluded.points, has_package = excluded.has_package,
		other_tiers = excluded.other_tiers,
		visits = excluded.visits, first_visit = excluded.first_visit, last_visit = excluded.last_visit,
		last_store = excluded.last_store, spend = excluded.spend, spend_until = excluded.spend_until;
END
$$;

-- Writes the risk, the stage and the flags of these members, where they have changed. Returns an event for each new
-- stage, except in the first load or a rebuild. A store's business day may be ahead of `today`.
CREATE OR REPLACE FUNCTION crm.stage_members(accounts uuid[], today date)
RETURNS crm.new_event[]
LANGUAGE plpgsql AS $$
DECLARE
	f crm.follower := (SELECT x FROM crm.follower x);
	model crm.model := (SELECT x FROM crm.model x);
	events crm.new_event[];
BEGIN
	WITH risks AS MATERIALIZED (
		SELECT m.account, m.stage AS was, m.visits, today - m.last_visit AS days,
			crm.risk(
				model.r, model.alpha, model.a, model.b, m.visits - 1, m.last_visit - m.first_visit,
				greatest(today, m.last_visit) - m.first_visit
			) AS risk,
			coalesce(m.spend >= f.big_from, false) AS is_big,
			(m.balance > 0 OR m.has_package)
				AND today - coalesce(m.last_visit, m.opened_on) >= 180 AS is_dormant
		FROM crm.member m
		WHERE m.account = ANY (accounts)
	),
	changed AS (
		UPDATE crm.member m
		SET risk = x.risk, stage = x.stage, is_big = x.is_big, is_dormant = x.is_dormant,
			stage_changes = m.stage_changes + (x.stage <> x.was AND NOT f.is_loading)::integer
		FROM (SELECT *, crm.stage(visits, days, risk) AS stage FROM risks) x
		WHERE m.account = x.account
			AND (m.risk, m.stage, m.is_big, m.is_dormant)
				IS DISTINCT FROM (x.risk, x.stage, x.is_big, x.is_dormant)
		RETURNING m.account, m.stage, x.was, m.risk, m.stage_changes
	)
	SELECT array_agg((
		crm.event_id(concat_ws(' ', 'stage', account, stage_changes, was, stage, today - date '1970-01-01')),
		'member.stage_changed', now(), account, jsonb_build_object('stage', stage, 'was', was, 'risk', risk)
	)::crm.new_event)
	INTO events
	FROM changed
	WHERE stage <> was AND NOT f.is_loading
		AND account NOT IN (
			SELECT e.account
			FROM crm.erasure e
			WHERE e.account = ANY (accounts) AND book.is_forgotten(e.account)
		);

	RETURN events;
END
$$;

-- Returns whether the books have enough for a model: 500 buyers, and 180 days since the first visit.
CREATE OR REPLACE FUNCTION crm.has_history(today date) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT count(*) >= 500 AND min(first_visit) <= today - 180 FROM crm.member WHERE visits > 0
$$;

-- Saves the present risks by decile, unless this month has its predictions. Later ones come from a wrong clock.
CREATE OR REPLACE FUNCTION crm.save_predictions(today date)
RETURNS void
LANGUAGE plpgsql SET work_mem = '128MB' AS $$
BEGIN
	DELETE FROM crm.prediction WHERE day > today AND absent IS NULL;
	IF EXISTS (SELECT FROM crm.prediction WHERE date_trunc('month', day) = date_trunc('month', today)) THEN
		RETURN;
	END IF;

	INSERT INTO crm.prediction (day, decile, members, risk, accounts)
	SELECT today, decile, count(*), avg(risk), array_agg(account)
	FROM (
		SELECT account, risk, ntile(10) OVER (ORDER BY risk, account) AS decile
		FROM crm.member
		WHERE risk IS NOT NULL
	) m
	GROUP BY decile;
END
$$;

-- Counts what has happened to one decile whose 90 days are over. It waits 7 more days for offline stores. Returns
-- whether there was such a decile. OFFSET 0 makes the planner look up each account by index.
CREATE OR REPLACE FUNCTION crm.check_prediction(today date) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	UPDATE crm.prediction p
	SET accounts = NULL, absent = (
		SELECT count(*)
		FROM (
			SELECT CASE
				WHEN EXISTS (SELECT FROM crm.member m WHERE m.account = a OFFSET 0) THEN a
				ELSE book.remaining_account(a)
			END AS account
			FROM unnest(p.accounts) a
			OFFSET 0
		) m
		WHERE NOT EXISTS (
			SELECT FROM crm.visit v
			WHERE v.account = m.account AND v.day BETWEEN p.day + 1 AND p.day + 90 AND v.orders > 0
			OFFSET 0
		)
	)
	WHERE (day, decile) = (
		SELECT day, decile FROM crm.prediction WHERE absent IS NULL AND day < today - 97 ORDER BY 1, 2 LIMIT 1
	);
	RETURN FOUND;
END
$$;

-- Returns the items of a JSON array as texts, or null if it is no array.
CREATE OR REPLACE FUNCTION crm.texts_of(list jsonb) RETURNS text[] LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN CASE WHEN jsonb_typeof(list) = 'array' THEN ARRAY(SELECT jsonb_array_elements_text(list)) END;

-- Returns whether a value is between two bounds, each of which may be null. A null value meets no bound.
CREATE OR REPLACE FUNCTION crm.is_within(value anyelement, low anyelement, high anyelement)
RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
	SELECT (low IS NULL OR value >= low) AND (high IS NULL OR value <= high)
$$;

-- Returns the conditions of a segment that segment_read() has accepted. It is planned once for a connection,
-- because planning takes longer than checking one member.
CREATE OR REPLACE FUNCTION crm.conditions_of(segment jsonb, today date)
RETURNS crm.conditions
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan AS $$
BEGIN
	RETURN ROW(
		crm.texts_of(segment->'stage'), crm.texts_of(segment->'tier'), crm.texts_of(segment->'tags'),
		crm.texts_of(segment->'store'),
		CASE WHEN crm.texts_of(segment->'region') IS NOT NULL THEN ARRAY(
			SELECT store FROM book.store_status WHERE region::text = ANY (crm.texts_of(segment->'region'))
		) END,
		(segment->>'big')::boolean, (segment->>'dormant')::boolean,
		(segment#>>'{risk,min}')::float8, (segment#>>'{risk,max}')::float8,
		(segment#>>'{visits,min}')::integer, (segment#>>'{visits,max}')::integer,
		today - (segment#>>'{days_since_visit,max}')::integer,
		today - (segment#>>'{days_since_visit,min}')::integer,
		(segment#>>'{spend,min}')::bigint, (segment#>>'{spend,max}')::bigint,
		(segment#>>'{balance,min}')::bigint, (segment#>>'{balance,max}')::bigint,
		(segment#>>'{points,min}')::bigint, (segment#>>'{points,max}')::bigint,
		(segment#>>'{no_shows,min}')::integer, (segment#>>'{no_shows,max}')::integer,
		(today - 179)::timestamptz,
		crm.texts_of(segment->'home_store'), crm.texts_of(segment->'status'), crm.texts_of(segment->'category'),
		(segment#>>'{opened,min}')::date, (segment#>>'{opened,max}')::date,
		(segment#>>'{last_sale,min}')::date, (segment#>>'{last_sale,max}')::date
	);
END
$$;

-- Returns the members who meet all conditions (CR8). A member's store is that of the last visit, or else the home
-- store. The planner inlines the call.
CREATE OR REPLACE FUNCTION crm.members_meeting(s crm.conditions) RETURNS SETOF crm.member LANGUAGE sql STABLE AS $$
	SELECT m.*
	FROM crm.member m
	WHERE (s.stages IS NULL OR m.stage = ANY (s.stages))
		AND (s.is_big IS NULL OR m.is_big = s.is_big)
		AND (s.is_dormant IS NULL OR m.is_dormant = s.is_dormant)
		AND crm.is_within(m.risk, s.min_risk, s.max_risk)
		AND crm.is_within(m.visits, s.min_visits, s.max_visits)
		AND crm.is_within(m.last_visit, s.first_day, s.last_day)
		AND crm.is_within(m.spend, s.min_spend, s.max_spend)
		AND crm.is_within(m.balance, s.min_balance, s.max_balance)
		AND crm.is_within(m.points, s.min_points, s.max_points)
		AND (s.tiers IS NULL OR m.tier = ANY (s.tiers) OR m.other_tiers && s.tiers)
		AND (s.tags IS NULL OR m.tags && s.tags)
		AND (s.stores IS NULL OR coalesce(m.last_store, m.home_store) = ANY (s.stores))
		AND (s.region_stores IS NULL OR coalesce(m.last_store, m.home_store) = ANY (s.region_stores))
		AND (s.home_stores IS NULL OR m.home_store = ANY (s.home_stores))
		AND crm.is_within(m.opened_on, s.opened_from, s.opened_to)
		AND crm.is_within(coalesce(m.last_visit, '-infinity'), s.last_sale_from, s.last_sale_to)
		AND (
			s.statuses IS NULL AND s.categories IS NULL
			OR book.member_meets(m.account, s.statuses, s.categories)
		)
		AND (s.min_no_shows IS NULL AND s.max_no_shows IS NULL OR (
			SELECT count(*) >= coalesce(s.min_no_shows, 0) AND (count(*) > s.max_no_shows) IS NOT TRUE
			FROM crm.appointment a
			WHERE a.account = m.account AND a.state = 'no_show' AND a.starts_at >= s.no_shows_from
		))
$$;

-- Returns the members of a segment. The planner inlines the call unless an argument has a subquery, so a condition on
-- the account uses the index. With ROW(), it takes the conditions apart once, and not for each member.
CREATE OR REPLACE FUNCTION crm.segment_members(segment jsonb, today date)
RETURNS SETOF crm.member
LANGUAGE sql STABLE AS $$
	SELECT m.* FROM crm.conditions_of(segment, today) c, crm.members_meeting(ROW(c.*)::crm.conditions) m
$$;

-- Returns only their accounts.
CREATE OR REPLACE FUNCTION crm.segment_accounts(segment jsonb, today date) RETURNS SETOF uuid LANGUAGE sql STABLE AS $$
	SELECT account FROM crm.segment_members(segment, today)
$$;

-- Returns how many members a segment has. In a custom plan, the planner drops the conditions that the segment does not
-- have, and hashes long lists. It uses one process, so that ingest keeps the other cores.
CREATE OR REPLACE FUNCTION crm.count_segment(segment jsonb, today date)
RETURNS bigint
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_custom_plan SET max_parallel_workers_per_gather = 0 AS $$
DECLARE
	conditions crm.conditions := crm.conditions_of(segment, today);
BEGIN
	RETURN (SELECT count(*) FROM crm.members_meeting(conditions));
END
$$;

-- Returns an error with the name of a tier or store in a segment that the chain does not have, or null. Members may
-- still have a tier that the rules have dropped, and HQ may be their home.
CREATE OR REPLACE FUNCTION crm.segment_obstacle(segment jsonb) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT coalesce(
		(
			SELECT 'no_such_tier ' || min(name)
			FROM unnest(crm.texts_of(segment->'tier')) name
			WHERE CASE WHEN name <> '' AND name NOT IN (SELECT book.tier_names()) THEN
				name NOT IN (SELECT DISTINCT tier FROM crm.member)
			END
		),
		(
			SELECT 'no_such_store ' || min(code)
			FROM unnest(crm.texts_of(segment->'store') || crm.texts_of(segment->'home_store')) code
			WHERE code <> 'HQ' AND code NOT IN (SELECT store FROM book.store_status)
		)
	)
$$;

-- Returns a saved segment as the API shows it.
CREATE OR REPLACE FUNCTION crm.segment_json(s crm.segment, today date) RETURNS json LANGUAGE sql STABLE
	RETURN json_build_object(
		'id', s.id, 'name', s.name, 'conditions', s.conditions,
		'member_count', crm.count_segment(s.conditions, today),
		'saved_by', s.saved_by, 'saved_at', trib.rfc3339(s.saved_at)
	);

-- Returns a member's stage, risk and tags for the member's export (CR6), or null. HQ reads for its users with a role
-- that has no right on `crm`; only that role and the owner can reach a function of `trib`.
CREATE OR REPLACE FUNCTION trib.profile_of(of uuid)
RETURNS json
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT json_build_object('stage', stage, 'risk', risk, 'tags', tags)
	FROM crm.member
	WHERE account = trib.root(of)
$$;

-- Returns a member's figures as the API shows them.
CREATE OR REPLACE FUNCTION crm.member_json(m crm.member) RETURNS json LANGUAGE sql STABLE
	RETURN json_build_object(
		'account', trib.format_account(m.account), 'stage', m.stage, 'risk', m.risk,
		'is_big', m.is_big, 'is_dormant', m.is_dormant, 'tags', m.tags, 'visit_count', m.visits,
		'first_visit', m.first_visit, 'last_visit', m.last_visit, 'last_store', m.last_store, 'spend', m.spend,
		'referral_count', (SELECT count(*) FROM crm.joiner WHERE referrer = m.account),
		'no_show_count', (
			SELECT count(*)
			FROM crm.appointment
			WHERE account = m.account AND state = 'no_show' AND starts_at >= current_date - 179
		),
		'has_no_show_flag', EXISTS (SELECT FROM crm.appointment WHERE account = m.account AND flag = 'set')
	);
