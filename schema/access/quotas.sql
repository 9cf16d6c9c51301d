-- Quotas: the limits on what one store or user may do, their use, and their alerts. docs/internals/access/quotas.md has
-- the design. A quota's scope is 'store' or 'user', and its subject is a store's code or a user's name.
--
-- The limit in force is the first of these that exists:
--
--   the subject's temporary limit, its permanent limit, the chain's temporary limit, the chain's permanent limit,
--   and trib.quota.default_limit.
--
-- Invariants
--   B40  Only an operator changes a limit. If a limit grew with trade, a host could invent that trade.

-- Returns the subject's present day: a store's business day, and otherwise today in the chain's time zone.
CREATE OR REPLACE FUNCTION trib.quota_today(of_scope text, of_subject text) RETURNS date LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN coalesce(
		(SELECT trib.day_at(s, now()) FROM trib.store s WHERE of_scope = 'store' AND s.code = of_subject),
		trib.chain_today()
	);
END
$$;

-- Returns the setting that applies to the subject on a day, which is today by default. If no setting applies, it
-- returns the quota's default, with a null `subject`. Raises P0002 for an unknown quota, so that a typing error in a
-- caller cannot switch a limit off.
CREATE OR REPLACE FUNCTION trib.quota_in_force(of_quota text, of_scope text, of_subject text, on_day date DEFAULT NULL)
RETURNS trib.quota_setting
LANGUAGE plpgsql STABLE AS $$
DECLARE
	setting trib.quota_setting;
BEGIN
	SELECT *
	INTO setting
	FROM trib.quota_setting
	WHERE quota = of_quota AND scope = of_scope AND subject IN (of_subject, '')
		AND (until IS NULL OR until >= coalesce(on_day, trib.quota_today(of_scope, of_subject)))
	ORDER BY subject = '', until IS NULL
	LIMIT 1;

	IF NOT FOUND THEN
		SELECT quota, scope, NULL, default_limit, NULL
		INTO STRICT setting
		FROM trib.quota
		WHERE quota = of_quota AND scope = of_scope;
	END IF;
	RETURN setting;
END
$$;

-- Returns the subject's limit today, or null if it has none.
CREATE OR REPLACE FUNCTION trib.quota_limit(of_quota text, of_scope text, of_subject text)
RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (trib.quota_in_force(of_quota, of_scope, of_subject)).most;
END
$$;

-- Returns trib.quota_limit() of the store with this number.
CREATE OR REPLACE FUNCTION trib.store_quota(of_quota text, node integer) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
DECLARE
	its_code text := (SELECT code FROM trib.store WHERE store = node);
BEGIN
	RETURN (trib.quota_in_force(of_quota, 'store', its_code)).most;
END
$$;

-- Returns a store's quotas `queued` and `queued_per_card` as its settings have them: -1 for no limit, and both 0 if
-- it may queue no orders.
CREATE OR REPLACE FUNCTION trib.queue_limits(node integer) RETURNS bigint[] LANGUAGE plpgsql STABLE AS $$
DECLARE
	most bigint := coalesce(trib.store_quota('queued', node), -1);
BEGIN
	IF most = 0 THEN
		RETURN '{0, 0}';
	END IF;
	RETURN ARRAY[most, coalesce(trib.store_quota('queued_per_card', node), -1)];
END
$$;

-- Returns a store's OrderingSettings, or null if it takes no online orders. `most` is its quota `online_orders`.
CREATE OR REPLACE FUNCTION trib.ordering_settings(s trib.store, most bigint) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT CASE WHEN s.takes_orders AND s.hours IS NOT NULL THEN jsonb_build_object(
		'hours', s.hours, 'prepare_min', s.prepare_min, 'orders_per_quarter', s.orders_per_quarter,
		'daily_limit', coalesce(most, -1)
	) END
$$;

-- Returns the quotas that a change to `new_value` is about. A null quota or scope means all of them. But lifting all
-- quotas leaves the limits of loss prevention: these hinder nobody, and without them its report would be empty.
-- It also leaves those of queued orders, so that nobody takes on their risk by accident.
CREATE OR REPLACE FUNCTION trib.quotas_named(of_quota text, of_scope text, new_value text)
RETURNS SETOF trib.quota
LANGUAGE sql STABLE AS $$
	SELECT *
	FROM trib.quota
	WHERE quota = coalesce(of_quota, quota) AND scope = coalesce(of_scope, scope)
		AND (of_quota IS NOT NULL OR new_value = 'default' OR beyond <> 'report' AND period <> 'unpaid')
$$;

-- Changes the limit of a subject, or of the chain if `of_subject` is ''. A null quota or scope means all of them.
-- `new_value` is a number, 'none', or 'default', which removes the subject's own limits. With `last_day` the limit is
-- temporary. A permanent limit ends the temporary one, so that a lower limit applies at once. Returns how many
-- quotas it has changed. Locks trib.quota_change against other changes.
CREATE OR REPLACE FUNCTION trib.set_quota(
	of_quota text, of_scope text, of_subject text, new_value text, last_day date, why text
)
RETURNS bigint
LANGUAGE sql AS $$
	LOCK TABLE trib.quota_change IN SHARE ROW EXCLUSIVE MODE;

	INSERT INTO trib.quota_change (quota, scope, subject, value, until, reason)
	VALUES (of_quota, of_scope, of_subject, new_value, last_day, why);

	DELETE FROM trib.quota_setting
	WHERE (quota, scope) IN (SELECT quota, scope FROM trib.quotas_named(of_quota, of_scope, new_value))
		AND subject = of_subject
		AND (last_day IS NULL OR until IS NOT NULL);

	INSERT INTO trib.quota_setting (quota, scope, subject, most, until)
	SELECT quota, scope, of_subject, nullif(nullif(new_value, 'none'), 'default')::bigint, last_day
	FROM trib.quotas_named(of_quota, of_scope, new_value)
	WHERE new_value <> 'default';

	SELECT count(*) FROM trib.quotas_named(of_quota, of_scope, new_value);
$$;

-- Returns the scope and the subject that the terms of a change name; hq/io/approvals/approvals.h describes the terms.
-- There is no row if they name an unknown store or user.
CREATE OR REPLACE FUNCTION trib.quota_subject(terms jsonb)
RETURNS TABLE (scope text, subject text)
LANGUAGE sql STABLE AS $$
	SELECT 'store', code FROM trib.store WHERE store > 0 AND code = terms->>'store'
	UNION ALL
	SELECT 'user', name FROM trib.hq_user WHERE name = terms->>'user'
	UNION ALL
	SELECT terms->>'scope', '' WHERE NOT terms ?| '{store, user}'
$$;

-- Returns the name of the API's error that forbids a change, or null. There is no row for an unknown store or user.
CREATE OR REPLACE FUNCTION trib.quota_obstacle(terms jsonb) RETURNS SETOF text LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN q.n = 0 THEN 'no_such_quota'
		WHEN q.n > 1 AND jsonb_typeof(terms->'limit') = 'number' THEN 'quota_needs_scope'
		-- A limit for the whole chain may end on a day that still runs in some store.
		WHEN (terms->>'until')::date < CASE s.subject
			WHEN '' THEN (
				SELECT min(trib.quota_today('store', code)) FROM trib.store WHERE state <> 'closed'
			)
			ELSE trib.quota_today(s.scope, s.subject)
		END THEN 'quota_day_passed'
	END
	FROM trib.quota_subject(terms) s, LATERAL (
		SELECT count(*)
		FROM trib.quota
		WHERE quota = coalesce(terms->>'quota', quota) AND scope = coalesce(s.scope, scope)
	) q(n)
$$;

-- Carries out the terms of a change, and returns how many quotas it has changed.
CREATE OR REPLACE FUNCTION trib.change_quota(terms jsonb, why text) RETURNS bigint LANGUAGE sql AS $$
	SELECT coalesce(
		sum(trib.set_quota(terms->>'quota', scope, subject, terms->>'limit', (terms->>'until')::date, why)), 0
	)::bigint
	FROM trib.quota_subject(terms)
$$;

-- Opens the exception `quota_exceeded`, unless the same one is open, or was opened for the same day within 24 hours.
-- Two are the same if they have the same quota, subject and `lane`. An open one records the highest use instead, so
-- that a small excess cannot hide a later large one. `used` includes what was refused, and may be null. `more` is added
-- to the evidence. Returns whether such an alert is open now.
--
-- A host can stay in one business day for ever, hence the 24 hours. It can also invent lanes, so a store has at most 16
-- alerts of a quota open. Locks the quota's row of trib.quota.
CREATE OR REPLACE FUNCTION trib.quota_alert(
	of_quota text, of_scope text, of_subject text, used bigint, more jsonb DEFAULT '{}', on_day date DEFAULT NULL
)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	node integer := (SELECT store FROM trib.store WHERE of_scope = 'store' AND code = of_subject);
	day date := coalesce(on_day, trib.quota_today(of_scope, of_subject));
	most bigint := (trib.quota_in_force(of_quota, of_scope, of_subject, day)).most;
	its_unit text;
	open_id bigint;
	n_open bigint;
	is_reported boolean;
BEGIN
	SELECT unit INTO its_unit FROM trib.quota WHERE quota = of_quota AND scope = of_scope FOR NO KEY UPDATE;

	SELECT max(id) FILTER (WHERE is_same AND state = 'open'), count(*) FILTER (WHERE state = 'open'),
		bool_or(is_same AND evidence->'day' = to_jsonb(day) AND opened_at > now() - interval '1 day')
	INTO open_id, n_open, is_reported
	FROM trib.exception, LATERAL (SELECT evidence->'lane' IS NOT DISTINCT FROM more->'lane') x(is_same)
	WHERE kind = 'quota_exceeded' AND evidence->>'quota' = of_quota AND evidence->>of_scope = of_subject;

	IF open_id IS NOT NULL THEN
		UPDATE trib.exception
		SET evidence = evidence || jsonb_build_object('highest_used', used, 'highest_day', day)
		WHERE id = open_id AND used > coalesce(evidence->>'highest_used', evidence->>'used')::bigint;
	ELSIF is_reported IS NOT TRUE AND n_open < 16 THEN
		INSERT INTO trib.exception (kind, store, evidence)
		VALUES ('quota_exceeded', node, more || jsonb_strip_nulls(jsonb_build_object(
			'quota', of_quota, of_scope, of_subject, 'day', day,
			'used', used, 'limit', most, 'unit', its_unit
		)));
	ELSE
		RETURN false;
	END IF;
	RETURN true;
END
$$;

-- Returns what trib.quota_take() has counted for the subject in the last 24 hours: in all, or for one item. Rows that
-- lie more than an hour ahead were counted by a wrong clock, and are ignored.
CREATE OR REPLACE FUNCTION trib.quota_taken(of_quota text, of_scope text, of_subject text, of_item text DEFAULT NULL)
RETURNS bigint
LANGUAGE sql STABLE AS $$
	-- With OR in place of UNION ALL, an item would not use its index.
	SELECT coalesce(sum(amount), 0)::bigint
	FROM (
		SELECT * FROM trib.quota_use WHERE of_item IS NULL
		UNION ALL
		SELECT * FROM trib.quota_use WHERE item = of_item
	) u
	WHERE quota = of_quota AND scope = of_scope AND subject = of_subject
		AND at BETWEEN now() - interval '1 day' AND now() + interval '1 hour'
$$;

-- Returns how much of `wanted` is still to be counted. An item counts once in 24 hours, with its highest amount.
CREATE OR REPLACE FUNCTION trib.quota_uncounted(
	of_quota text, of_scope text, of_subject text, wanted bigint, of_item text
)
RETURNS bigint
LANGUAGE sql STABLE
	RETURN CASE
		WHEN of_item IS NULL THEN greatest(wanted, 0)
		ELSE greatest(wanted - trib.quota_taken(of_quota, of_scope, of_subject, of_item), 0)
	END;

-- Returns whether trib.quota_take() would return true now. It counts nothing, and opens no exception.
CREATE OR REPLACE FUNCTION trib.quota_fits(
	of_quota text, of_scope text, of_subject text, wanted bigint, of_item text DEFAULT NULL
)
RETURNS boolean
LANGUAGE sql STABLE AS $$
	SELECT added = 0 OR most IS NULL OR trib.quota_taken(of_quota, of_scope, of_subject) + added <= most
	FROM trib.quota_uncounted(of_quota, of_scope, of_subject, wanted, of_item) added,
		trib.quota_limit(of_quota, of_scope, of_subject) most
$$;

-- Counts `wanted` against the subject's last 24 hours, and returns true, if it fits. Otherwise it opens the alert and
-- returns false; then it counts the amount only for a quota that refuses nothing. The caller must commit in both cases.
-- Locks the quota's row of trib.quota, so two requests cannot both take what is left.
CREATE OR REPLACE FUNCTION trib.quota_take(
	of_quota text, of_scope text, of_subject text, wanted bigint, of_item text DEFAULT NULL
)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	refuses boolean;
	fits boolean;
	added bigint;
BEGIN
	SELECT beyond = 'refused'
	INTO STRICT refuses
	FROM trib.quota
	WHERE quota = of_quota AND scope = of_scope
	FOR NO KEY UPDATE;

	DELETE FROM trib.quota_use
	WHERE quota = of_quota AND scope = of_scope AND subject = of_subject AND at < now() - interval '1 day';

	added := trib.quota_uncounted(of_quota, of_scope, of_subject, wanted, of_item);
	fits := trib.quota_fits(of_quota, of_scope, of_subject, wanted, of_item);
	IF NOT fits THEN
		PERFORM trib.quota_alert(
			of_quota, of_scope, of_subject, trib.quota_taken(of_quota, of_scope, of_subject) + added
		);
	END IF;

	INSERT INTO trib.quota_use (quota, scope, subject, amount, item)
	SELECT of_quota, of_scope, of_subject, added, of_item
	WHERE added > 0 AND (fits OR NOT refuses);

	RETURN fits;
END
$$;

-- Counts contacts as trib.quota_take() does. Marketing may not use the last quarter of the quota, and service
-- messages not its last tenth, so that a large campaign cannot hold back receipts or required notices (CR1).
CREATE OR REPLACE FUNCTION trib.take_contacts(who text, wanted bigint, purpose text)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	share numeric := CASE purpose WHEN 'marketing' THEN 0.25 WHEN 'service' THEN 0.1 END;
	reserve bigint := ceil(trib.quota_limit('contacts', 'user', who) * share);
BEGIN
	IF reserve IS NOT NULL AND NOT trib.quota_fits('contacts', 'user', who, wanted + reserve) THEN
		PERFORM trib.quota_alert('contacts', 'user', who, trib.quota_taken('contacts', 'user', who) + wanted);
		RETURN false;
	END IF;
	RETURN trib.quota_take('contacts', 'user', who, wanted);
END
$$;

-- Returns how much of a quota the subject has used in the quota's present period, for `tribctl quota list`. Returns
-- null if HQ does not know it. A quota that has a counter of its own needs a branch here. `node` is the store's number.
CREATE OR REPLACE FUNCTION trib.quota_used(of_quota text, of_scope text, of_subject text, node integer)
RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
	CASE of_quota
	WHEN 'fetched' THEN
		RETURN (trib.away_now(node)).in_day;
	WHEN 'fetched_own' THEN
		RETURN (trib.away_now(node)).own_in_day;
	WHEN 'fetched_points' THEN
		RETURN (trib.away_now(node)).points_in_day;
	WHEN 'receipts' THEN
		RETURN (trib.away_now(node)).receipts_in_hour;
	WHEN 'issued', 'unverifiable', 'paid_out', 'cash_refunds', 'points_earned', 'points_debt', 'subsidies' THEN
		RETURN (
			SELECT least(coalesce(sum(used), 0), 9e18)
			FROM trib.quota_day
			WHERE day = trib.quota_today(of_scope, of_subject) AND store = node AND quota = of_quota
		);
	WHEN 'card_changes', 'blocks' THEN
		RETURN trib.changes_in_a_day(node, of_quota = 'blocks');
	WHEN 'added_pins' THEN
		RETURN trib.added_pins(node, now());
	WHEN 'wrong_pins' THEN
		RETURN trib.wrong_pins(node);
	WHEN 'phone_searches' THEN
		RETURN (trib.phone_searches(node)).in_day;
	WHEN 'phone_searches_hour' THEN
		RETURN (trib.phone_searches(node)).in_hour;
	WHEN 'staff_events' THEN
		RETURN (
			SELECT count(*)
			FROM trib.staff_event
			WHERE store = node AND received_at BETWEEN now() - interval '1 day' AND now()
		);
	WHEN 'reception_uses' THEN
		RETURN NULL; -- It is about single devices.
	WHEN 'queued' THEN
		RETURN (
			SELECT coalesce(sum(queued_amount), 0)
			FROM trib.incarnation_status
			WHERE store = node AND state = 'active'
		) + (
			SELECT least(coalesce(sum(n3), 0), 9e15)
			FROM trib.report_sum
			WHERE topic = 'queued_unpaid' AND period = 'day' AND store = node
				AND day > trib.quota_today(of_scope, of_subject) - 30
		);
	WHEN 'misses', 'queued_per_card', 'online_orders' THEN
		RETURN NULL; -- Only the agent counts them.
	WHEN 'ordered_per_account' THEN
		RETURN NULL; -- It is about single accounts.
	WHEN 'loss_refunds', 'loss_refund_percent', 'loss_cancel_minutes', 'loss_account_sales' THEN
		RETURN NULL; -- They are about single cashiers, orders and accounts.
	ELSE
		RETURN trib.quota_taken(of_quota, of_scope, of_subject);
	END CASE;
END
$$;
